package sweep

import (
	"cmp"
	"slices"
	"sort"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Want says what to read of which groups.
type Want struct {
	// AtOnce bounds the brokers that are asked at the same time; 0 = all.
	AtOnce int
	// Describe picks the listed groups to describe; nil = all.
	Describe func(Listing) bool
	// Offsets picks the groups whose lag is read; nil = none.
	Offsets func(Listing) bool
	// Expected are asked for by name if no broker lists them.
	Expected []Listing
	// Subject is the group that a diagnosis is about. Where a broker lists it, it is read through kadm.
	Subject string
	// AskEnds may be nil. It is given the subject with its commits, and returns how to ask for the logs' ends.
	AskEnds func(subject *Group) cluster.LeaderQuestion
}

// Everything describes all groups and reads their lag.
func Everything() Want {
	return Want{Offsets: func(Listing) bool { return true }}
}

// isSubject is false for the group without a name, which Kafka allows.
func (w Want) isSubject(g Listing) bool { return w.Subject != "" && g.ID == w.Subject }

// NoGroup picks none, for a [Want].
func NoGroup(Listing) bool { return false }

// Sweep is the result: what was listed, what was described, and how each
// broker answered.
type Sweep struct {
	// CoordinatorLoading says that an unlisted group was asked for, and its coordinator was not ready.
	CoordinatorLoading atomic.Bool
	At                 time.Time
	Topology           *cluster.Topology
	Brokers            []Coordinator // by id
	Groups             map[string]*Group
	// Undecided are expected groups that are neither listed nor known to be deleted, with the answer that they got.
	Undecided map[string]diagnose.Reading
	// Refused are the groups whose coordinator answers NOT_COORDINATOR, whether this sweep expected them or an earlier one.
	Refused map[string]Refusal
	// Ends are those of the partitions that groups commit to; nil where lag was not read.
	Ends map[diagnose.TopicPartition]int64
	// EndsAsked are those partitions, answered or not, and EndsAt is when they were read.
	EndsAsked []diagnose.TopicPartition
	EndsAt    time.Time
	// Requests is the number of requests that it took, retries left out.
	Requests int
}

// Coordinator is how one broker answered as a coordinator.
type Coordinator struct {
	ID      int32
	List    diagnose.Reading
	ListErr error
	lists   []Listing
	listed  time.Time
	raw     rawAnswers
	// requests is the number sent to this broker, ListOffsets left out.
	requests int
}

func (s *Sweep) addBrokers(more *Sweep) {
	s.Brokers = append(s.Brokers, more.Brokers...)
	sort.Slice(s.Brokers, func(i, j int) bool { return s.Brokers[i].ID < s.Brokers[j].ID })
}

// Answered lists the brokers that are worth another question.
func (s *Sweep) Answered() []int32 {
	var out []int32
	for _, b := range s.Brokers {
		if b.List.OK() {
			out = append(out, b.ID)
		}
	}
	return out
}

// SilentBrokers are those that did not answer as coordinators.
func (s *Sweep) SilentBrokers() map[int32]readkafka.Failure {
	out := map[int32]readkafka.Failure{}
	for _, b := range s.Brokers {
		if readkafka.IsSilence(b.List) {
			out[b.ID] = readkafka.Failure{Status: b.List.Status, Text: b.List.Error}
		}
	}
	return out
}

// ListUnread lists the groups without members that are behind, by name.
func (s *Sweep) ListUnread() []*Group {
	var out []*Group
	for _, g := range s.Groups {
		if g.IsUnread() {
			out = append(out, g)
		}
	}

	slices.SortFunc(out, func(a, b *Group) int { return cmp.Compare(a.ID, b.ID) })
	return out
}
