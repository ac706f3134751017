package diagnose

// Inventory holds the names by which alerts may refer to a cluster and its parts.
type Inventory struct {
	// ID is Kafka's cluster id.
	ID string
	// Selectors are the configured ones: of the brokers first, then of exporters and clients.
	Selectors []Selector
	// Labels are the values that its scrape targets and its Prometheus' external labels
	// have. Nil until Prometheus has answered.
	Labels map[string][]string
	// Brokers are each broker's hosts, pods and scrape targets, by id.
	Brokers map[int32][]string
	// Rules are the expressions of its Prometheus' alert rules, by alert name.
	Rules map[string][]string
	// HasGroup and HasTopic are nil where Kafka wasn't read.
	HasGroup, HasTopic func(name string) bool
}

// Selector tells, by label name, whether a value is selected.
type Selector map[string]func(value string) bool

// Names are what a cluster holds, to match against what people type.
type Names struct {
	Groups []string
	// Topics has each topic's number of partitions. It is nil where Kafka wasn't read.
	Topics map[string]int
	// Brokers are each broker's addresses, pods and scrape targets, by id.
	Brokers map[int32][]string
	// Sources has a topic of each source connector that was seen to stop. That topic's answer tells of the connector.
	Sources map[string]string
}
