package facts

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Trouble is a state of a group that an error can cause.
type Trouble int

// The troubles, by what the group's clients can still send.
const (
	// Emptied: its last member left. Any error may have ended it, or keeps it from returning.
	Emptied Trouble = iota
	// Stuck: its members stay, and offsets don't move.
	Stuck
	// Shrunk: members left and aren't back, while the others read on.
	Shrunk
	// LockedOut: a reader that never joined has committed nothing since the group has members.
	LockedOut
)

// GroupTrouble is a trouble, and when it began.
type GroupTrouble struct {
	Trouble Trouble
	Began   time.Time
	// Topic is empty unless the trouble is about one. Partly says that its other partitions still move.
	Topic  string
	Partly bool
}

// GroupError is a broker's error that fits a group's trouble.
type GroupError struct {
	GroupTrouble
	Broker         *Broker
	Signal         diagnose.Signal
	Request, Error string
	// Steps are the errors from their onset on.
	Steps []Step
	// Rivals are the other groups that it fits as well.
	Rivals []string
}
