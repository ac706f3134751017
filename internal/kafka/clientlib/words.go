package clientlib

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

// Words are what a library calls things.
type Words struct {
	// Terms holds the library's own names. A term that is missing has Java's name, or doesn't exist.
	Terms map[Term]string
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

// Assign gives a setting a number of milliseconds, in the library's syntax.
func (w Words) Assign(name, milliseconds string) string {
	return w.BeginAssignment(name) + milliseconds + w.After
}

// BeginAssignment is the part of [Words.Assign] before the number.
func (w Words) BeginAssignment(name string) string { return name + cmp.Or(w.Before, "=") }
