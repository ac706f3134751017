package diagnose

// The metrics by which a running bot tells its coverage, also to check.
const (
	CoverageGroupsSeries  = "kafka_oncall_coverage_groups"
	CoverageBrokersSeries = "kafka_oncall_coverage_brokers"
	CoverageLostSeries    = "kafka_oncall_coverage_lost_groups"
)

// The values of their label "state".
const (
	CoverageJudged  = "judged"
	CoverageIgnored = "ignored"
	CoverageUnseen  = "unseen"
)
