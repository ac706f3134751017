package lost

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Features is everything that was measured of one departure. A zero value means that it wasn't seen.
type Features struct {
	Departure

	// What kind of member it was (timers.go).

	Library        diagnose.Library
	Static, KIP848 bool
	// OnLatePoll is what its library does when the application polls too late.
	OnLatePoll               clients.PollTimer
	Session, Poll, Rebalance Timer

	// How its work ended (commits.go, or else samples.go).

	// Silence is the time from its last sign of life to the drop. AtSession compares that with its session.
	Silence   Bounds
	AtSession Fit
	// Stall is the time from the end of its work to the drop. That is longer than the silence if a timer goes on
	// committing the same offsets. AtPoll compares it with what a poll timeout would have taken.
	Stall  Bounds
	AtPoll Fit
	// Sampled says that both come from samples of the offsets, and not from the commits themselves.
	Sampled bool
	// NeverCommitted says that it committed nothing after its last rebalance.
	NeverCommitted bool
	// Behind says that it had a backlog when it stopped, and Crawled that it committed slowly through one.
	Behind, Crawled bool
	// Stayed is for how long it had been a member, and Rejoined how long ago its last rebalance had ended.
	Stayed, Rejoined Bounds

	// What the rest of the group did (rebalance.go).

	// HeldUp is for how long a rebalance had waited for it. AtRebalance compares that with its rebalance timeout.
	HeldUp      time.Duration
	AtRebalance Fit
	// AwaitedLeader says that its group was waiting for an assignment.
	AwaitedLeader bool
	// Led says that it sent the assignment of its last rebalance.
	Led bool
	// WithAll says that several members went at once, and that none stayed.
	WithAll bool

	// Who came after it, and what became of the others (repeats.go).

	// Replaced says that a new member of its client and host had joined before the drop.
	Replaced bool
	// NewHost says that a host which the group had never had came at about that time.
	NewHost bool
	// Repeats says that its client and host were lost before or afterwards too.
	Repeats bool
	// MayBeAbandoned says that its library gives up a JoinGroup that takes long, and that its last rebalance ended with
	// another member's drop. The id of such a request expires, though no consumer is lost with it.
	MayBeAbandoned bool
	// SameOffset says that another member was lost while the same records waited.
	SameOffset bool

	// What the coordinator counted, and whether it was there (coordinator.go).

	SentLeave, UsedOldID, SyncRejected diagnose.Answer
	// CoordinatorFailed says that its coordinator was away or moved while its session ran out.
	CoordinatorFailed bool
	// StateLost says that the group began anew.
	StateLost bool

	// Process is what its own metrics or its pod show (process.go).
	Process Process
	// Said is what a log or a person says (statements.go).
	Said Statements
}

// lastSession is the time in which the member's heartbeats were missing, if its session ran out.
func (f *Features) lastSession() timeline.Span { return widen(f.Out, f.Session.Duration+heartbeat, 0) }

// measure asks each source about each departure. A log can also tell of a departure that Kafka doesn't show.
func (g group) measure(departures []Departure) []Features {
	if len(departures) == 0 {
		departures = g.listLoggedDepartures()
	}

	all := make([]Features, len(departures))
	for i, departure := range departures {
		f := &all[i]
		f.Departure = departure

		g.readTimers(f)
		g.readProcess(f)

		if f.isListed() {
			g.readWork(f)
			g.readRebalance(f)
		}

		g.readCoordinator(f)
	}

	g.readRepeats(all)
	g.readStatements(all)

	return all
}
