package lost

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Features is everything that was measured of one departure. A zero value means that it wasn't seen.
type Features struct {
	Departure

	// What kind of member it was (timers.go).

	Library Library
	// Protocol is "classic", "consumer" or "streams". A log may not show it.
	Protocol string
	// KIP848 is false for a classic member of a KIP-848 group.
	Static, KIP848, Worker bool
	// OnLatePoll is what its library does when the application polls too late.
	OnLatePoll               clients.PollTimer
	Session, Poll, Rebalance Timer

	// How its work ended (commits.go, or else samples.go).

	// LastCommit and Assigned are when it last committed and got an assignment, and Pace is how often it committed.
	LastCommit, Assigned time.Time
	Pace                 time.Duration
	// Silence is the time from its last sign of life to the drop. AtSession compares that with its session.
	Silence   Bounds
	AtSession Fit
	// Stall is the time from the end of its work to the drop. That is longer than the silence if a timer goes on
	// committing the same offsets. AtPoll compares it with what a poll timeout would have taken.
	Stall  Bounds
	AtPoll Fit
	// Sampled says that both come from samples of the offsets, and not from the commits themselves.
	Sampled bool
	// Waited says whether records waited for it for longer than a normal close explains.
	Waited diagnose.Answer
	// NeverCommitted says that it committed nothing after its last rebalance.
	NeverCommitted bool
	// Crawled says that it committed slowly through a backlog.
	Crawled bool
	// Stayed is for how long it had been a member, and Rejoined how long ago its last rebalance had ended.
	Stayed, Rejoined Bounds

	// What the rest of the group did (rebalance.go).

	// HeldUp is for how long a rebalance had waited for it. AtRebalance compares that with its rebalance timeout.
	HeldUp      time.Duration
	AtRebalance Fit
	// AwaitedLeader says that its group was waiting for an assignment.
	AwaitedLeader bool
	// NeverSynced says that the member was alone in its group, and went between its JoinGroup and its SyncGroup.
	NeverSynced bool
	// Led says that it sent the assignment of its last rebalance.
	Led bool

	// Who came after it (returns.go).

	// NewHost says that a host which the group had never had came at about that time, and HostGoesOn that a member has
	// joined from its own host since.
	NewHost, HostGoesOn bool
	// RolledOut says that it had run for minutes and gave way to a new host, and ScaledIn that it undid a scale-up.
	RolledOut, ScaledIn bool
	// LongGone says that it has been away for longer than a pause takes.
	LongGone bool

	// What other departures share with it (repeats.go).

	// MayBeAbandoned says that its library gives up a JoinGroup that takes long, and that its last rebalance ended with
	// another member's drop. The id of such a request expires, though no consumer is lost with it.
	MayBeAbandoned bool
	// SameOffset says that another member was lost while the same records waited, and SameStall that it took as long.
	SameOffset, SameStall bool
	// PassedOn says that the other member was another consumer's, so that the trouble follows the records.
	PassedOn bool

	// What its coordinator counted (counters.go), and whether that was there (coordinator.go).

	SentLeave, UsedOldID, SyncRejected diagnose.Answer
	// MayHaveUsedOldID says that a request was rejected after its drop, and CameBackWithRejection that a SyncGroup was as
	// it came back. Either may be a neighbour's.
	MayHaveUsedOldID, CameBackWithRejection bool
	Coordinator                             Coordinator
	// StateLost says that the group began anew.
	StateLost bool

	// Process is what its own metrics show (process.go), Pod what those of Kubernetes do (pod.go), and Log what its
	// lines say (log.go).
	Process Process
	Pod     Pod
	Log     Log

	// Stored is its entry from an earlier check, and Answer what a person found in its log (stored.go).
	Stored diagnose.EarlierLoss
	Answer eviction.LogSign

	// The rest is measured once each loss has a row by the features above, which is Alone.

	Alone Row
	// Restart is the evidence that somebody restarted it in answer to the group's trouble (restarts.go).
	Restart diagnose.DepartureBasis
	// InSilentDeploy says that it went in one deploy of software that closes without a LeaveGroup (restarts.go).
	InSilentDeploy bool
	// Series is the trigger of the evictions that it repeats or is repeated by, and Loops says that those have hit its
	// host too often for a deploy and a rollback (series.go).
	Series diagnose.Class
	Loops  bool
	// SeriesClass is the reason that the other session timeouts of its series show, or SessionTimeout for none (series.go).
	SeriesClass diagnose.Class
	// AtCrashSite says that it held a stuck partition which keeps losing its consumer (crash_site.go).
	AtCrashSite bool
	// InPattern says that it is one of many restarts or scale-ins (pattern.go).
	InPattern bool
	// Work is what shows why its poll was late (late_work.go). Samples fill in the backlog before that.
	Work Work

	// closedForRestart says that it closed and came back while its group was in trouble.
	isPending, closedForRestart bool
}

// lastSession is the time in which the member's heartbeats were missing, if its session ran out.
func (f *Features) lastSession() timeline.Span { return widen(f.Out, f.Session.Duration+heartbeat, 0) }

// silentSince is the member's last sign of life, at the earliest.
func (f *Features) silentSince() time.Time {
	if !f.Silence.isKnown() {
		return f.lastSession().From
	}

	return f.Out.To.Add(-f.Silence.Max)
}

// polledAt estimates the last poll of a member that exceeded its limit.
func (f *Features) polledAt() time.Time {
	if f.Static || f.SentLeave == no || (f.isSilentAtPollLimit() && f.SentLeave != yes) {
		return f.Out.To.Add(-f.Poll.Duration - f.Session.Duration)
	}

	return f.Out.To.Add(-f.Poll.Duration)
}

// wentWithAll reports whether several members went at once, and none stayed.
func (f *Features) wentWithAll() bool { return f.Together > 1 && f.Survivors == 0 }

// hung reports whether the member stayed in its group for minutes while its records waited.
func (f *Features) hung() bool { return f.Waited != no && f.Stall.Min >= timeline.MinStallTimeout }

// HadStalled reports whether the member's commits had stopped for most of a session, which those of one that closes don't.
func (f *Features) HadStalled() bool {
	return !f.Sampled && f.Waited != no && f.Stall.Min >= f.Session.Duration*2/3 && !f.LastCommit.IsZero()
}

// lived reports whether something shows that the member's process outlived the drop.
func (f *Features) lived() bool {
	isAlive := f.Process.RanOn || (f.Process.Did != "" && f.Process.Did != Ended)
	return isAlive || f.keptID() || f.UsedOldID == yes || f.said(SawEviction) || f.rejoinedOnExpiry()
}

// ended reports whether something shows that the member's process ended.
func (f *Features) ended() bool {
	return f.said(Crashed) || ((f.Pod.Ended == yes || f.Process.Did == Ended) && !f.lived())
}

// rejoinedOnExpiry reports whether the member's session ran out, and its client was back within a second, as a running
// one is when a late heartbeat is rejected (measured: 0.2 to 0.6 s).
func (f *Features) rejoinedOnExpiry() bool {
	isAtOnce := f.isBackOnItsHost() && !f.wasSwapped() && f.Back.At.Sub(f.Out.To) <= slack
	isExact := (f.Silence.Max - f.Session.Duration).Abs() <= slack

	return isAtOnce && isExact && f.IsRecorded() && f.SentLeave != yes && f.UsedOldID != no && f.SyncRejected != yes
}

func (f *Features) said(statements Statements) bool { return f.Log.Said&statements != 0 }

func (f *Features) profile() clients.Profile { return clients.ProfileOf(f.Library.Name) }

// handlerBlocksHeartbeats holds for a library whose session runs out under slow processing alone.
func (f *Features) handlerBlocksHeartbeats() bool {
	return f.profile().IsKnown() && f.profile().HandlerCanBlockHeartbeats()
}
