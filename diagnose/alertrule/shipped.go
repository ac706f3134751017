package alertrule

// This file names the label by which the bot knows the alert rules of deploy/prometheus.
// Their names and runbook links can't tell, because users change both.

// ShippedLabel is on every shipped alert. Copies from earlier releases lack it.
const ShippedLabel = "kafka_oncall_rule"

// The values of ShippedLabel.
const (
	// ReadsBot marks a rule whose expression reads one of the bot's own metrics.
	ReadsBot = "bot"
	// ReadsKafka marks every other rule.
	ReadsKafka = "kafka"
)
