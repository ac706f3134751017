package slackdouble

// Names in the workspace of [NewCompany]. The platform team has [DefaultChannel] and [DefaultUser].
const (
	PlatformGroup = "S0PLATFORM"

	OrdersChannel = "C0ORDERS1"
	OrdersUser    = "U0BEN00001"
	OrdersGroup   = "S0ORDERS01"

	PaymentsChannel = "C0PAYMENTS"
	PaymentsUser    = "U0CARLA001"
	PaymentsGroup   = "S0PAYMENTS"

	SearchChannel = "C0SEARCH1"
	SearchUser    = "U0DEV00001"
	SearchGroup   = "S0SEARCH01"
)

// NewCompany returns a workspace of four teams, each with a channel, a person and a user group. The channel of payments is private.
func NewCompany() Options {
	return Options{
		Channels: []Channel{
			{ID: DefaultChannel, Name: "kafka-alerts"},
			{ID: OrdersChannel, Name: "orders"},
			{ID: PaymentsChannel, Name: "payments", Private: true, Absent: []string{DefaultUser, OrdersUser, SearchUser}},
			{ID: SearchChannel, Name: "search"},
		},
		Users: []User{{ID: DefaultUser, Name: "anna"}, {ID: OrdersUser, Name: "ben"}, {ID: PaymentsUser, Name: "carla"}, {ID: SearchUser, Name: "dev"}},
		Groups: []Group{
			{ID: PlatformGroup, Handle: "platform-oncall", Users: []string{DefaultUser}},
			{ID: OrdersGroup, Handle: "orders-oncall", Users: []string{OrdersUser}},
			{ID: PaymentsGroup, Handle: "payments-oncall", Users: []string{PaymentsUser}},
			{ID: SearchGroup, Handle: "search-oncall", Users: []string{SearchUser}},
		},
	}
}
