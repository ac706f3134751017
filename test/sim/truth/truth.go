// Package truth is what the producers and consumers of a run really did, as plain data. The model fills it in.
// All times count from the run's start.
package truth

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// Run is the truth of a scenario.
type Run struct {
	Seed         uint64
	BrokerEvents []draw.Event
	BotFailures  []draw.BotFailure
	Groups       []Group
	// Actions are in order of time.
	Actions []Action
	// Paging is empty for a run without a pager.
	Paging Paging
	// Diagnoses are in order of time. Only a simulated run has them.
	Diagnoses []Diagnosis
}

// Action is a drawn act that a responder has carried out. Its At is when that happened. An act that found no card,
// or that the bot refused, has no action.
type Action struct {
	draw.Act
	Group string
	// By is the responder's name in Slack.
	By string
	// Thread is that of the group's card, and Step what that card gave as the next step. A change has neither.
	Thread, Step string
	// Answer is the id of the message that answered a question or More, if one came.
	Answer string
	// Loss is the one that a pasted log is about.
	Loss Loss
}

// AddActions keeps the actions in order.
func (r *Run) AddActions(actions ...Action) {
	r.Actions = append(r.Actions, actions...)
	slices.SortStableFunc(r.Actions, func(a, b Action) int { return cmp.Compare(a.At, b.At) })
}

// Group is the truth of one group.
type Group struct {
	draw.Group
	Partitions []Partition
	// CommitTimes are the moments of its accepted commits, in order.
	CommitTimes []time.Duration
	Losses      []Loss
	// Silences are the spans of over a minute in which a consumer had work in hand, and committed nothing.
	Silences []Span
	// ProcessCounts are of the consumers that run, and MemberCounts of those that the coordinator lists.
	// Only the model knows them.
	ProcessCounts, MemberCounts Counts
}

// Counts has a number for each second of the run, or none at all.
type Counts []int

// At returns the number at a moment. Outside the run, it is that of the nearest end.
func (c Counts) At(at time.Duration) (n int, isKnown bool) {
	if len(c) == 0 {
		return 0, false
	}
	return c[max(0, min(int(at/time.Second), len(c)-1))], true
}

// Partition has offsets at each second of the run.
type Partition struct {
	// Processed is the first record that no consumer has finished. Doing one again doesn't move it.
	Written, Processed, Committed Offsets
}

// Offsets has an offset for each second, and never falls.
type Offsets []int64

// At returns the offset at a moment. Outside the run, it is that of the nearest end.
func (o Offsets) At(at time.Duration) int64 { return o[max(0, min(int(at/time.Second), len(o)-1))] }

// Count returns how far the offset has moved in a span.
func (o Offsets) Count(s Span) int64 { return o.At(s.To) - o.At(s.From) }

// MeasureAge returns how old the record at an offset is at a moment, and 0 before it is written.
func (p Partition) MeasureAge(offset int64, at time.Duration) time.Duration {
	if offset >= p.Written.At(at) {
		return 0
	}
	return at - time.Duration(sort.Search(len(p.Written), func(s int) bool { return p.Written[s] > offset }))*time.Second
}

// MeasureWait returns the age of the group's oldest unprocessed record.
func (g *Group) MeasureWait(at time.Duration) (age time.Duration) {
	for _, p := range g.Partitions {
		age = max(age, p.MeasureAge(p.Processed.At(at), at))
	}
	return age
}

// Span is a stretch of time with both of its ends.
type Span struct{ From, To time.Duration }

// Has reports whether a moment is in the span.
func (s Span) Has(at time.Duration) bool { return s.From <= at && at <= s.To }

// Overlaps reports whether the spans share a moment.
func (s Span) Overlaps(other Span) bool { return s.From <= other.To && other.From <= s.To }

// Loss is a member that dropped out other than by closing and leaving.
type Loss struct {
	At     time.Duration
	Reason Reason
	Client string
	// ClientID is what its log calls it. Only the model knows that.
	ClientID string
}

// Reason is why a member was lost.
type Reason string

// The reasons.
const (
	Died             Reason = "its process died"
	CrashedAndLeft   Reason = "it crashed, and left the group"
	ClosedSilently   Reason = "it had closed, and its session expired"
	SessionTimeout   Reason = "it stood still for the session timeout"
	PollTimeout      Reason = "it exceeded max.poll.interval.ms"
	MissingSync      Reason = "it sent no SyncGroup"
	RebalanceTimeout Reason = "it missed the rebalance timeout"
	BlockedByHandler Reason = "its handler held up its heartbeats for the session timeout"
	StalledInJoin    Reason = "its session expired while it assigned the partitions"
	LostCoordinator  Reason = "it gave up on its coordinator, and its old id expired"
)
