package clients

import "cmp"

// Term is a setting, callback or assignor under the name that it has in Java's client.
type Term string

// The terms that libraries name differently.
const (
	SessionTimeout    Term = "session.timeout.ms"
	HeartbeatInterval Term = "heartbeat.interval.ms"
	PollLimit         Term = "max.poll.interval.ms"
	BatchRecords      Term = "max.poll.records"
	RequestTimeout    Term = "request.timeout.ms"
	InstanceID        Term = "group.instance.id"
	Assignors         Term = "partition.assignment.strategy"
	RevokeCallback    Term = "onPartitionsRevoked"
	CooperativeSticky Term = "CooperativeStickyAssignor"
)

// The settings that only the advice on a logged error names. Two are a choice between Java's name and librdkafka's, as
// the advice writes them when the library isn't known.
const (
	offsetReset        Term = "auto.offset.reset"
	bootstrapServers   Term = "bootstrap.servers"
	producerBuffer     Term = "buffer.memory or queue.buffering.max.messages"
	deliveryTimeout    Term = "delivery.timeout.ms"
	maxRequestSize     Term = "max.request.size"
	saslMechanism      Term = "sasl.mechanism"
	securityProtocol   Term = "security.protocol"
	trustedCAs         Term = "ssl.truststore.location or ssl.ca.location"
	transactionTimeout Term = "transaction.timeout.ms"
)

// plainWords describe the settings in the advice on a logged error, for a library that has no name for them.
var plainWords = map[Term]string{
	offsetReset:        "reset policy",
	bootstrapServers:   "broker list",
	producerBuffer:     "producer's buffer size",
	deliveryTimeout:    "delivery timeout",
	maxRequestSize:     "producer's limit",
	Assignors:          "assignors",
	RequestTimeout:     "request timeout",
	saslMechanism:      "SASL mechanism",
	securityProtocol:   "TLS/SASL setup",
	trustedCAs:         "client's trusted CAs",
	transactionTimeout: "transaction timeout",
}

// Words are what a library calls things.
type Words struct {
	// Terms holds the library's own names. A term that is missing has Java's name, or doesn't exist.
	Terms map[Term]string
	// ErrorSettings holds the library's own names in the advice on a logged error. They are apart from Terms, because the
	// error may be a producer's, which has another request timeout than a consumer in some libraries.
	ErrorSettings map[Term]string
	// HasJavaSettings says that a setting which is missing in ErrorSettings has Java's name.
	HasJavaSettings bool
	// RebalanceTimeout names the setting that decides how long a rebalance waits for the member.
	RebalanceTimeout string
	// Before and After stand around a number of milliseconds that is given to a setting. An empty Before is "=".
	Before, After string
	// AutoCommitOff is how an application ends automatic commits.
	AutoCommitOff string
	// StackDump is what shows where a process is blocked.
	StackDump string
}

// Name returns what the library calls a term of Java's.
func (w Words) Name(term Term) string { return cmp.Or(w.Terms[term], string(term)) }

// NameInErrorAdvice returns what the advice on a logged error calls a setting of Java's. If the library has no name for
// the setting, the result is plain words, such as "broker list", and isName is false.
func (w Words) NameInErrorAdvice(setting Term) (words string, isName bool) {
	if name, isRenamed := w.ErrorSettings[setting]; isRenamed {
		return name, true
	}
	if plain, found := plainWords[setting]; found && !w.HasJavaSettings {
		return plain, false
	}

	return string(setting), true
}

// Assign gives a setting a number of milliseconds, in the library's syntax.
func (w Words) Assign(name, milliseconds string) string {
	return w.BeginAssignment(name) + milliseconds + w.After
}

// BeginAssignment is the part of [Words.Assign] before the number.
func (w Words) BeginAssignment(name string) string { return name + cmp.Or(w.Before, "=") }
