package diagnose

import (
	"cmp"
	"slices"
	"time"
)

// HealthState says how a group, a broker or the cluster is doing, whatever the cause.
type HealthState string

// The states of health.
const (
	// Healthy: it was measured, and does what it usually does.
	Healthy HealthState = "well"
	// Recovering: it is behind, and catches up by itself.
	Recovering HealthState = "recovering"
	// Unhealthy: at least one sign needs a person.
	Unhealthy HealthState = "unwell"
	// HealthUnknown: it could not be measured, or it is too early to tell.
	HealthUnknown HealthState = "unknown"
)

// SignKind is one way of not being well, or one harmless reason for lag.
type SignKind string

// The signs of a group.
const (
	// SignStalled: partitions have an owner and lag, and their offsets don't move.
	SignStalled SignKind = "stalled"
	// SignUnread: partitions have lag and no owner.
	SignUnread SignKind = "unread"
	// SignBehind: offsets move, minutes behind the end.
	SignBehind SignKind = "behind"
	// SignRewound and SignSkipped: a commit jumped back, or over unread records.
	SignRewound SignKind = "rewound"
	SignSkipped SignKind = "skipped"
	// SignDeleted: the log starts after the committed offset.
	SignDeleted SignKind = "deleted"
	// SignExpiring: retention is about to delete unread records.
	SignExpiring SignKind = "expiring"
	// SignChurn: members keep coming and going, or the same members keep rebalancing.
	SignChurn SignKind = "churn"
	// SignMembersLost: members stopped committing and then dropped out of the group.
	SignMembersLost SignKind = "members-lost"
	// SignUnsettled: a rebalance waits, or a member has just gone that may have been restarted. Health is unknown.
	SignUnsettled SignKind = "unsettled"
	// SignRepeatedStalls: it stalls again and again, each time too briefly for an outage.
	SignRepeatedStalls SignKind = "repeated-stalls"
	// SignTimedOut: Kafka didn't answer in time whether its offsets move.
	SignTimedOut SignKind = "timed-out"
	// SignPaused: Kafka Connect says that its connector is paused or stopped, and records wait.
	SignPaused SignKind = "paused"
	// SignDiverted: its retry or dead-letter topics get about as many records as it reads.
	SignDiverted SignKind = "diverted"
	// SignBetweenRuns and SignAbandoned are lag that nobody is expected to read now.
	SignBetweenRuns SignKind = "between-runs"
	SignAbandoned   SignKind = "abandoned"
)

// ChurnPattern is what keeps happening to the members of a group that has [SignChurn].
type ChurnPattern string

// The patterns.
const (
	// PatternRestarts: the same hosts keep leaving and coming back, and no timeout explains it.
	PatternRestarts ChurnPattern = "restarts"
	// PatternSwings: the group keeps growing on new hosts and shrinking again, and records wait each time.
	PatternSwings ChurnPattern = "swings"
	// PatternGrowth: one host keeps adding members.
	PatternGrowth ChurnPattern = "growth"
)

// SignNewLevel is a topic's: its writes fell so long ago that they count as its new level.
const SignNewLevel SignKind = "new-level"

// The signs of a broker and of the cluster.
const (
	// SignUnreachable: it is offline, or doesn't answer at its advertised address.
	SignUnreachable SignKind = "unreachable"
	// SignCutOff: it doesn't answer the bot, while commits advance on its partitions.
	// With a Due, those may still be of records that were fetched before.
	SignCutOff SignKind = "cut-off"
	// SignLeaderless and SignUnderReplicated are about partitions.
	SignLeaderless      SignKind = "leaderless"
	SignUnderReplicated SignKind = "under-replicated"
	// SignNoCoordinator: groups have no coordinator that answers.
	SignNoCoordinator SignKind = "no-coordinator"
	// SignNoController: no controller leads.
	SignNoController SignKind = "no-controller"
	// SignDisk: a log directory has failed or is nearly full.
	SignDisk SignKind = "disk"
	// SignSlow: a broker runs, and its slowest writes stay slow, or it was fenced.
	SignSlow SignKind = "slow"
	// SignRequestErrors: requests fail with an error code that is not routine.
	SignRequestErrors SignKind = "request-errors"
)

// Health is what was measured of one subject before any cause was considered.
type Health struct {
	// Subject is "group orders", "broker 3" or "cluster prod".
	Subject string `json:"subject"`
	// State and Urgency are those of the worst sign. A cause may raise the urgency.
	State   HealthState `json:"state"`
	Urgency Urgency     `json:"urgency"`
	// Signs has the worst first. It is empty where nothing stands out or nothing was read.
	Signs []Sign `json:"signs,omitempty"`
	// LacksOffsets says that a group has no committed offsets at all, or none in the log for a partition with lag. A
	// consumer that starts there goes by auto.offset.reset.
	LacksOffsets bool `json:"lacks_offsets,omitempty"`
}

// Sign returns the worst sign of a kind.
func (h Health) Sign(kind SignKind) (Sign, bool) {
	i := slices.IndexFunc(h.Signs, func(s Sign) bool { return s.Kind == kind })
	if i < 0 {
		return Sign{}, false
	}
	return h.Signs[i], true
}

// HealthOf returns what was measured of a subject. It is zero for one that wasn't looked at.
func (d Diagnosis) HealthOf(subject string) Health {
	if i := slices.IndexFunc(d.Health, func(h Health) bool { return h.Subject == subject }); i >= 0 {
		return d.Health[i]
	}
	return Health{}
}

// LacksOffsets reports whether a subject is a group that was measured to lack committed offsets.
func (d Diagnosis) LacksOffsets(subject string) bool { return d.HealthOf(subject).LacksOffsets }

// Healthy says that the subject was measured and needs nobody.
func (h Health) Healthy() bool { return h.State == Healthy || h.State == Recovering }

// Sign is one measurement that stands out. Numbers that don't apply to its kind are zero.
type Sign struct {
	Kind    SignKind    `json:"kind"`
	State   HealthState `json:"state"`
	Urgency Urgency     `json:"urgency"`
	// Since is when it began, at the latest.
	Since time.Time `json:"since,omitzero"`
	// Due is when the group will have caught up, when retention deletes its first unread
	// record, or when it is no longer too early to tell.
	Due time.Time `json:"due,omitzero"`
	// Count is the number of partitions, members or requests concerned.
	Count int `json:"count,omitempty"`
	// Partial says, of partitions that are stalled or unread, that the group still consumes others.
	Partial bool `json:"partial,omitempty"`
	// BrokersServed says that the brokers served other clients as it began, although the watcher has lately reached none.
	BrokersServed bool `json:"brokers_served,omitempty"`
	// SameMembers says, of churn, that no member comes or goes.
	SameMembers bool `json:"same_members,omitempty"`
	// Pattern says, of churn, what keeps happening to the members. It is empty if they only stay for seconds.
	Pattern ChurnPattern `json:"pattern,omitempty"`
	// Partition is the worst of the partitions.
	Partition TopicPartition `json:"partition,omitzero"`
	// Records is their lag, or how many records were rewound, skipped or deleted.
	Records int64 `json:"records,omitempty"`
	// GroupLag is the whole group's lag, where that is more than theirs.
	GroupLag int64 `json:"group_lag,omitempty"`
	// LagFalls says that the whole group's lag has lately fallen, whatever PerMinute says of these partitions.
	LagFalls bool `json:"lag_falls,omitempty"`
	// QueuedCount partitions of a group that catches up wait while their owners work off others. QueuedPartition has
	// waited longest.
	QueuedCount     int            `json:"queued_count,omitempty"`
	QueuedPartition TopicPartition `json:"queued_partition,omitzero"`
	// BehindSeconds is the lag as time.
	BehindSeconds int `json:"behind_seconds,omitempty"`
	// PerMinute is the growth of the lag, negative while it shrinks, or the rate of errors.
	PerMinute float64 `json:"per_minute,omitempty"`
	// UsualPauseSeconds is the group's usual pause between commits, or between runs.
	UsualPauseSeconds int `json:"habit_seconds,omitempty"`
	// UnprovenSince is set where a wait is left open because a server hasn't seen the group work since then.
	UnprovenSince time.Time `json:"unproven_since,omitzero"`
	// Expected is set where a wait is left open, or is healthy, because the group has had such waits before.
	Expected WaitBasis `json:"expected,omitempty"`
	// Request and Error name failing requests: Fetch, TOPIC_AUTHORIZATION_FAILED.
	Request string `json:"request,omitempty"`
	Error   string `json:"error,omitempty"`
}

// Lag is the group's lag, for the signs whose Records is a lag.
func (s Sign) Lag() int64 { return max(s.GroupLag, s.Records) }

// LagGrows reports whether the figure of [Sign.Lag] is growing.
func (s Sign) LagGrows() bool { return s.PerMinute >= 1 && !s.LagFalls }

// Exceeds says that u asks more of a person than other. Not knowing asks more than
// nothing, and less than any known harm.
func (u Urgency) Exceeds(other Urgency) bool {
	rising := []Urgency{NothingToDo, UrgencyUnknown, CanWait, Today, ActNow}
	return slices.Index(rising, u) > slices.Index(rising, other)
}

// Survey counts the groups of a cluster whose health was asked for.
type Survey struct {
	// Groups is their number, without those that the configuration ignores.
	Groups int `json:"groups"`
	// Unjudged of them could not be read, or stand out beyond what one answer holds.
	Unjudged int `json:"unjudged"`
}

// GroupLag is a group's lag in records.
type GroupLag struct {
	Group string `json:"group"`
	Lag   int64  `json:"lag"`
}

// maxFurthestBehind is how many groups an answer about the whole cluster names by their lag.
const maxFurthestBehind = 3

// PickFurthestBehind returns the three groups with the most lag, the worst first. Groups without lag are left out.
func PickFurthestBehind(lags []GroupLag) []GroupLag {
	var behind []GroupLag
	for _, group := range Ordered(lags, compareLags) {
		if group.Lag > 0 && len(behind) < maxFurthestBehind {
			behind = append(behind, group)
		}
	}

	return behind
}

func compareLags(a, b GroupLag) int {
	return cmp.Or(cmp.Compare(b.Lag, a.Lag), cmp.Compare(a.Group, b.Group))
}

// ByUrgency sorts the most urgent first.
func ByUrgency(a, b Urgency) int {
	switch {
	case a.Exceeds(b):
		return -1
	case b.Exceeds(a):
		return 1
	}
	return 0
}
