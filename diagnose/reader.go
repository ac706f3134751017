package diagnose

// ReaderKind is the kind of software behind a group. The empty kind is a plain consumer that nobody has stated.
type ReaderKind string

// The kinds of readers, as clusters[].groups names them.
const (
	ReaderConsumer ReaderKind = "consumer"
	ReaderConsole  ReaderKind = "console"
	ReaderSink     ReaderKind = "connect-sink"
	// ReaderSource has no group: only Connect shows it.
	ReaderSource  ReaderKind = "connect-source"
	ReaderMirror  ReaderKind = "mirror"
	ReaderStreams ReaderKind = "streams"
	// ReaderJob commits without joining its group, as Flink does.
	ReaderJob   ReaderKind = "job"
	ReaderRetry ReaderKind = "retry"
)

// Reader is the software that a finding is about. It is zero for a plain consumer.
type Reader struct {
	Kind ReaderKind `json:"kind"`
	// Name is a connector's, where that is known.
	Name string `json:"name,omitempty"`
	// Sure is false where only a convention suggests the kind.
	Sure bool `json:"sure"`
	// OwnProtocol says that its group is a streams group (KIP-1071), which has a tool of its own.
	OwnProtocol bool `json:"own_protocol,omitempty"`
}

// Diversion compares the writes to a retry or dead-letter topic with those to the topic that it is named after.
type Diversion struct {
	Topic  string `json:"topic"`
	Source string `json:"source"`
	// Records and SourceRecords were written in the last Seconds.
	Records       int64 `json:"records"`
	SourceRecords int64 `json:"source_records"`
	Seconds       int   `json:"seconds"`
	// Own says that a group named after this one reads it, or that the watcher knows no other reader of Source; otherwise
	// any of them may be writing there. It is looked up only where about every record goes there.
	Own bool `json:"own,omitempty"`
}
