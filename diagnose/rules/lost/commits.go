package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// autoCommit is the default time between two automatic commits.
	autoCommit = 5 * time.Second
	// fullBatch is the default of max.poll.records.
	fullBatch = 500
	// longBatch is the least time for which a member with an unknown poll limit must have been behind to have crawled.
	longBatch = 30 * time.Second
)

// ending holds the moments at which a member was last alive, and at which it last got on with its records.
type ending struct{ alive, working timeline.Span }

// readWork measures how the member's work had ended when it was dropped, and compares that with its timers.
func (g *Group) readWork(f *Features) {
	var end ending
	if g.HasRecords() {
		end = g.readCommits(f)
	} else {
		end = g.readSamples(f)
	}

	if !f.Joined.From.IsZero() {
		f.Stayed = between(f.Joined, f.Out)
	}
	if end.alive.From.IsZero() {
		return
	}

	if g.wasIdle(f.Departure) {
		end.alive.To, end.working.To = f.Out.To, f.Out.To
	}
	f.Silence, f.Stall = between(end.alive, f.Out), between(end.working, f.Out)

	// The last heartbeat may be older than the stop. A classic coordinator mostly takes a commit for one.
	session := f.Session.Duration
	soonest := session - min(classicHeartbeat, session/15)
	if f.KIP848 || f.Sampled {
		soonest = session - min(heartbeat, session/3)
	}
	f.AtSession = f.Silence.compare(soonest, session)

	if f.Stayed.isKnown() && f.Stayed.Max < session-slack && f.Sampled { // its join began a session
		f.AtSession = TooShort
	}

	// Each end of a sampled silence is uncertain by one interval.
	if f.Sampled && f.AtSession == Possible && f.Waited == yes && f.Silence.Min >= session/2 && f.Silence.Max <= session+2*WatchInterval {
		f.AtSession = Due
	}

	f.AtPoll = comparePollLimit(f, end.working.Length())
}

// comparePollLimit says whether a poll timeout can have ended the member's stall. A member that doesn't leave at its
// limit is dropped a session later. pace is the time between its commits, since a timer may commit after the last poll.
func comparePollLimit(f *Features, pace time.Duration) Fit {
	soonest, latest := f.Poll.Duration, f.Poll.Duration
	if f.Static {
		soonest += f.Session.Duration - max(heartbeat, f.Session.Duration/3)
	}
	if f.OnLatePoll == clients.PollTimerSilent {
		latest += f.Session.Duration
	}

	if f.Stayed.isKnown() && f.Stayed.Max < soonest-slack {
		return TooShort
	}

	return f.Stall.compare(soonest-min(pace, 2*autoCommit, soonest/5), latest)
}

// wasIdle reports whether a member was given no partitions, so that it had nothing to commit.
func (g *Group) wasIdle(d Departure) bool {
	return len(d.Member.Partitions) == 0 && slices.ContainsFunc(g.stay(d), timeline.Listing.IsSettled)
}

// readCommits bounds when the member stopped: after its last commit or rebalance, and before its next commit was due.
// No commit is due until a record waits, unless a timer repeats the same offsets.
func (g *Group) readCommits(f *Features) ending {
	requests := g.commits.ListRequestTimes(f.Member.ID, f.Out.To)
	assigned := g.findLastAssignment(f.Departure)

	var last time.Time
	if len(requests) > 0 {
		// Java's classic consumer joins only within a poll.
		polledToJoin := f.Library.Name == diagnose.LibraryJava && !f.KIP848 && f.Out.To.Sub(assigned) < f.Poll.known()-heartbeat

		last = requests[len(requests)-1]
		f.Crawled = !polledToJoin && g.mayHaveBeenInOneBatch(f, last)
	}

	if !assigned.IsZero() {
		mayBeFormerOwners := f.Library.Name == diagnose.LibraryKafkaGo && last.Sub(assigned) < lateCommit
		f.NeverCommitted = !last.After(assigned) || mayBeFormerOwners
		f.Rejoined = between(exactly(assigned), f.Out)
	}

	f.LastCommit, f.Assigned, f.Pace = last, assigned, g.measurePace(requests)
	if f.KIP848 && !last.IsZero() {
		assigned = time.Time{} // its background thread takes an assignment, even while the application hangs
	}

	wentAfterReading := !f.IsRecorded() && g.History.AsOf.Before(f.Out.To)
	if wentAfterReading && g.History.AsOf.Sub(last) < f.Session.Duration/2 {
		return ending{} // it may have committed since the topic was read
	}

	pace := f.Pace
	waited, since := g.Timeline.FindWaiting(f.Member.Partitions, f.Out.To)
	moved := g.commits.FindLastMove(f.Member.ID, f.Out.To)

	wasIdle := waited == no || (waited != yes && g.commits.NextOwnersReadNothing(f.Member.ID, f.Out.To))
	commitsByTimer := len(requests) >= timeline.MinRequests && last.Sub(moved) > 2*pace
	if wasIdle && !commitsByTimer {
		pace = max(pace, f.Out.To.Sub(last))
	}

	// A member that closes commits until it goes, so the records must have waited for most of a timeout.
	f.Waited = waited
	if waited == yes && f.Out.To.Sub(since) < min(f.Session.Duration, f.Rebalance.Duration)*2/3 {
		f.Waited = no

		if !commitsByTimer { // the member may have been idle until the waiting records came
			pace += max(0, since.Sub(timeline.Later(last, assigned)))
		}
	}

	stopAfter := func(from time.Time) timeline.Span {
		return timeline.Span{From: from, To: timeline.Later(from, g.findFirstArrival(f, from)).Add(pace)}
	}
	end := ending{alive: stopAfter(timeline.Later(last, assigned))}
	if f.KIP848 && last.IsZero() && !f.Joined.From.IsZero() { // it may have hung since its first assignment
		end.alive.From = timeline.Earlier(end.alive.From, f.Joined.To)
	}
	end.working = end.alive

	// aiokafka goes on committing the same offsets while the application hangs.
	if f.Library.Name == diagnose.LibraryAiokafka && !moved.IsZero() {
		end.working = stopAfter(moved)
	}

	return end
}

// measurePace returns the usual time between a member's commits. With too few of its own, that is the group's.
func (g *Group) measurePace(requests []time.Time) time.Duration {
	pace := cmp.Or(facts.MedianGap(requests), facts.MedianGap(g.commits.ListRecentRequests()), autoCommit)
	if len(requests) < timeline.MinRequests {
		return max(pace, autoCommit)
	}

	return pace
}

// lateCommit is for how long after a rebalance a commit may be the former owner's. Kafka takes a member's commit for any
// partition, and kafka-go sends the last ones of an assignment in the next generation.
const lateCommit = 2 * time.Second

// mayHaveBeenInOneBatch reports whether a member spent a whole poll limit on fewer old records than one poll returns.
// Its commits then prove no poll, since an application or a timer may commit in the middle of a batch.
func (g *Group) mayHaveBeenInOneBatch(f *Features, lastCommit time.Time) bool {
	batch := timeline.Span{From: f.Out.To.Add(-f.Poll.Duration), To: lastCommit}
	if !f.Poll.Known {
		batch.From = lastCommit.Add(-longBatch)
	}
	if batch.Length() <= 0 || f.Joined.To.After(batch.From) {
		return false
	}

	work := g.Timeline.MeasureWork(f.Member.Partitions, batch)
	batch.From = batch.From.Add(heartbeat)

	return work.HadBacklog && work.Records < fullBatch && !g.Timeline.ReadNewRecords(f.Member.Partitions, batch)
}

// findLastAssignment returns when the newest rebalance that included the member ended, zero if none was seen.
func (g *Group) findLastAssignment(d Departure) time.Time {
	for _, listing := range slices.Backward(g.stay(d)) {
		switch {
		case isRecord(listing) && listing.KIP848:
			return listing.Member(d.Member.ID).StateAt
		case isRecord(listing):
			return listing.From
		}
	}

	return time.Time{}
}

// findFirstArrival returns when the first record after a moment came for the member, if that was looked up.
func (g *Group) findFirstArrival(f *Features, after time.Time) (first time.Time) {
	for _, partition := range g.listProgress(f.Member.Partitions) {
		for _, arrival := range partition.Arrivals {
			if arrival.After.Sub(after).Abs() <= autoCommit {
				first = timeline.EarliestKnown(first, cmp.Or(arrival.At, f.Out.To))
			}
		}
	}

	return first
}
