package diagnose

// Connect is what a Kafka Connect cluster says about its connectors.
type Connect struct {
	Reading
	// Connectors counts all of them.
	Connectors int `json:"connectors,omitempty"`
	// Failed are those that are FAILED or have a task that is, sorted by name.
	Failed []FailedConnector `json:"failed,omitempty"`
	// Paused are those that are PAUSED or STOPPED, sorted by name.
	Paused []PausedConnector `json:"paused,omitempty"`
	// Unsettled names the others that don't run whole, as while they are UNASSIGNED or RESTARTING.
	Unsettled []string `json:"unsettled,omitempty"`
	// Asked repeats [Request.Connectors], and Outputs are those of the stopped sources among them.
	Asked   []string          `json:"asked,omitempty"`
	Outputs []ConnectorOutput `json:"outputs,omitempty"`
}

// Connectors names some connectors.
type Connectors struct{ Names []string }

// ConnectorOutput is what depends on a source connector.
type ConnectorOutput struct {
	Name string `json:"name"`
	// Topics are those that it has written, and Groups read one of them.
	Topics []string `json:"topics"`
	Groups []string `json:"groups,omitempty"`
}

// PausedConnector is one that somebody has told to move no records.
type PausedConnector struct {
	Name string        `json:"name"`
	Type ConnectorType `json:"type,omitempty"`
	// Group is a sink's consumer group, where the brokers know one.
	Group string `json:"group,omitempty"`
	// UsesTopic says that it is a source that has written the topic of the question.
	UsesTopic bool `json:"uses_topic,omitempty"`
}

// ConnectorType is the direction in which a connector moves records.
type ConnectorType string

// The types. MirrorMaker's connectors are sources.
const (
	SinkConnector   ConnectorType = "sink"
	SourceConnector ConnectorType = "source"
)

// FailedConnector is a connector with its first failure.
type FailedConnector struct {
	Name string        `json:"name"`
	Type ConnectorType `json:"type,omitempty"`
	// Group is a sink's consumer group, where the brokers know one.
	Group string `json:"group,omitempty"`
	// UsesTopic says that it has read or written the topic of the question.
	UsesTopic    bool `json:"uses_topic,omitempty"`
	Tasks        int  `json:"tasks"`
	FailedTasks  int  `json:"failed_tasks"`
	RunningTasks int  `json:"running_tasks"`
	// Task is the first failed task. Without FailedTasks, what follows is about the connector itself.
	Task   int    `json:"task"`
	Worker string `json:"worker,omitempty"`
	// Exception is the class of the trace's root cause. Pattern is the fixed part of a known error in the trace, such
	// as "Connection refused". The trace's own words aren't kept, since they may quote a record or a password.
	Exception string `json:"exception,omitempty"`
	Pattern   string `json:"pattern,omitempty"`
	// InConverter says that a converter or a transform failed, which errors.tolerance covers.
	InConverter bool `json:"in_converter,omitempty"`
}

// Stops reports whether records are left where they are. A sink's running tasks take over a failed one's partitions; a
// source's don't.
func (c FailedConnector) Stops() bool {
	return c.RunningTasks == 0 || (c.FailedTasks > 0 && c.Type != SinkConnector)
}
