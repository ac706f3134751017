package coverage

// The metrics by which a running bot tells its coverage, also to check.
const (
	GroupsSeries  = "kafka_oncall_coverage_groups"
	BrokersSeries = "kafka_oncall_coverage_brokers"
	LostSeries    = "kafka_oncall_coverage_lost_groups"
)

// The values of their label "state".
const (
	StateJudged  = "judged"
	StateIgnored = "ignored"
	StateUnseen  = "unseen"
)
