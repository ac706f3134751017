// Package trace is what a cluster shows of a run, as plain data: the model writes it, and scriptedkafka serves it.
// All times count from the run's start.
package trace

import "time"

// Group is the past of one consumer group and its topic.
type Group struct {
	ID, Topic string
	// KIP848 tells a group of the type "consumer" from a classic one, whose Assignor its members choose.
	KIP848                           bool
	Assignor                         string
	SessionTimeout, RebalanceTimeout time.Duration
	Partitions                       []Partition
	// Views and Records are in order of time. The group exists from its first view on.
	Views   []View
	Records []Record
}

// Partition is a partition of a group's topic.
type Partition struct {
	Replicas []int32
	// Ends has the end offset at each second, which is the timestamp of the records that it adds.
	Ends []int64
	// Commits are the group's commits that changed the offset.
	Commits []Commit
}

// Commit is a committed offset from a moment on.
type Commit struct {
	At     time.Duration
	Offset int64
}

// State is a group's state, as Kafka names it.
type State string

// The states. The last two are those of KIP-848.
const (
	Empty               State = "Empty"
	Stable              State = "Stable"
	PreparingRebalance  State = "PreparingRebalance"
	CompletingRebalance State = "CompletingRebalance"
	Assigning           State = "Assigning"
	Reconciling         State = "Reconciling"
)

// View is the group as its coordinator has it from a moment on.
type View struct {
	At    time.Duration
	State State
	// Epoch is the generation of a classic group.
	Epoch, TargetEpoch int32
	Leader             string
	// JoinedAt is when a classic group's last join phase ended.
	JoinedAt time.Duration
	Members  []Member
}

// MemberState is how far a KIP-848 member has got with its target assignment.
type MemberState int8

// The states of members, with Kafka's numbers.
const (
	Reconciled MemberState = iota
	Unrevoked
	Unreleased
)

// AwayEpoch is the epoch of a static KIP-848 member that has left for a while.
const AwayEpoch = -2

// Member is a member of a group. The fields after Partitions are those of KIP-848.
type Member struct {
	ID, InstanceID, ClientID, Host string
	Partitions                     []int32

	Epoch, PreviousEpoch int32
	State                MemberState
	Revoking, Target     []int32
}

// RecordKind is what a record of __consumer_offsets says.
type RecordKind int8

// The kinds, each with the fields of [Record] that it fills.
const (
	OffsetCommit     RecordKind = iota // Partition, Offset, and Producer in a transaction
	CommitMarker                       // Producer
	GroupMetadata                      // View
	GroupEpoch                         // Epoch
	TargetEpoch                        // Epoch
	MemberMetadata                     // Member
	MemberTarget                       // Member
	MemberAssignment                   // Member
	MemberTombstones                   // Member
)

// Record is a record of __consumer_offsets.
type Record struct {
	At               time.Duration
	Kind             RecordKind
	Partition, Epoch int32
	Offset, Producer int64
	View             *View
	Member           *Member
}
