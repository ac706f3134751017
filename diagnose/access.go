package diagnose

import "time"

// Access is what the bot can reach of a Kafka cluster and may read there, each thing
// tried once: for the time before an incident.
type Access struct {
	// Principal is who the brokers take the bot for, as their ACLs write it.
	Principal string
	// IAM says that an AWS IAM policy decides, and neither Principal nor ACLs do.
	IAM bool
	// Bootstrap says how each configured server answered, Said "" = as Kafka does.
	Bootstrap []Address
	// Brokers are the addresses that the cluster names for its brokers. Clients must
	// reach all of them, whatever they began with.
	Brokers []BrokerAddress
	// Rights are all that the bot makes use of. Where * is allowed, the names and prefixes
	// that aren't follow it.
	Rights []Right
	// ACLs are those on the cluster, groups and topics. ACLReading is empty without an authorizer.
	ACLs       []ACL
	ACLReading Reading
	// Ahead is how far a broker's clock was seen to be ahead, negative for behind; 0 if it was not.
	Ahead time.Duration
	// CheckpointTopic shows that MirrorMaker 2 may sync groups here. It is empty once any group is stated to be a mirror's.
	CheckpointTopic string
}

// BrokerAddress is an address that a broker advertises.
type BrokerAddress struct {
	ID int32
	Address
}

// Right is one operation on one kind of resource.
type Right struct {
	// Operation and Resource are Kafka's words: Describe, topic. Name is the resource's
	// name, * = all of them; a cluster has none.
	Operation, Resource, Name string
	// Prefixed makes Name stand for every name that starts with it.
	Prefixed bool
	// Reading is forbidden where the right is missing.
	Reading
}

// AlertRule is an alert rule of a Prometheus, with what its alerts would say if it fired.
type AlertRule struct {
	Name string
	// Labels are those of its alerts, one alert for each cluster. Empty where its series
	// aren't there.
	Labels []map[string]string
	// Trouble is why Prometheus can't evaluate it, "" if it can.
	Trouble string
	// Expression is its PromQL.
	Expression string
	// FixedLabels are those that its alerts have whatever the series.
	FixedLabels map[string]string
}
