package diagnose

import "time"

// Request asks for a diagnosis.
type Request struct {
	Target  Target
	Trigger *Trigger
	// ErrorName is the error that the question names, if any. Without one, that of the trigger counts.
	ErrorName ErrorName `json:",omitempty"`
	// Window is the span to judge; 0 = the configured default.
	Window time.Duration
	// At is the moment to look from; zero = now. A past moment reads metrics,
	// logs and the offsets topic as they were, and leaves out what only the admin API knows.
	// A moment of the last 30 s counts as now.
	At time.Time
	// Scan asks for the groups that lost members on the target broker (or, with
	// no broker, in the cluster): a membership alert that names no group.
	Scan bool
	// Unresolved is what the alert calls its broker, when that is no broker id:
	// all brokers are looked at instead, and the answer says so.
	Unresolved string
	// ComparesWrites asks whether the target's topics get fewer writes than before. The checks of a group's or a broker's
	// incident don't: a fall colours the topic, and not its readers.
	ComparesWrites bool `json:",omitempty"`
	// Silence asks only whether the topics that it lists as silent or fallen are written again. One of them becomes the target.
	Silence *Silence `json:",omitempty"`
	// Connectors asks only how these are doing.
	Connectors *Connectors `json:",omitempty"`
	// Listing asks for [Evidence.Overview].
	Listing Listing `json:",omitempty"`
	// Routine says that no person and no new alert asks. Such a check may share what other diagnoses have just read.
	Routine bool `json:",omitempty"`
}

// NewRequest is the request behind a question, however it was asked. One about the whole
// cluster surveys all groups.
func NewRequest(t Target, window time.Duration) Request {
	return Request{Target: t, Window: window, Scan: t.IsCluster(), ComparesWrites: true}
}

// IsCluster reports whether the target names no group, broker or topic.
func (t Target) IsCluster() bool { return t.Group == "" && t.Broker == nil && t.Topic == "" }

// Kind returns what the target is about. A group's incident may name its topic too, and is still about the group.
func (t Target) Kind() SubjectKind {
	switch {
	case t.Group != "":
		return SubjectGroup
	case t.Broker != nil:
		return SubjectBroker
	case t.Topic != "":
		return SubjectTopic
	}

	return SubjectCluster
}
