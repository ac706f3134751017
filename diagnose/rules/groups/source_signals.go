package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// checkLeaveRequests tells from the coordinator's LeaveGroup counter whether the member left by itself. An
// expired session and a dead process send none. KIP-848 members leave by heartbeat, which only a static member's
// record shows.
func (l *loss) checkLeaveRequests() signalView {
	if view, found := l.findStaticLeave(); found {
		return view
	}
	if !l.history.isClassic() {
		return signalView{why: "KIP-848 members leave by heartbeat, which no counter shows", unreadable: true}
	}

	coordinator := l.history.coordinator()
	if coordinator == nil {
		return signalView{why: "the coordinator's metrics were not read", unreadable: true}
	}

	leaves := coordinator.Counter(diagnose.SignalLeaveRequests)

	switch {
	case !leaves.Known:
		return signalView{why: "LeaveGroup requests are not exported", unreadable: true}
	case leaves.Since.After(l.droppedBy):
		return signalView{why: "the coordinator was not scraped around the eviction", unreadable: true}
	case leaves.Last.Before(l.droppedBy):
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	default:
		return l.attributeLeaveRequests(coordinator, leaves)
	}
}

// attributeLeaveRequests tells whether one of the LeaveGroup requests that the coordinator counted around the drop was
// this member's. The counter names neither group nor member. So the answer is No if there was no request. It is Yes
// only if there was one for every member that the coordinator lost at the time, and no unseen member can have sent
// them.
func (l *loss) attributeLeaveRequests(coordinator *facts.Broker, leaves facts.Counter) signalView {
	past := l.history
	from := l.droppedAfter.Add(-clockSkew)
	to := l.droppedBy.Add(clockSkew)

	// The counter shows only the total between two scrapes. So any member of another group that was lost between those
	// scrapes may have sent one of the requests.
	all, neighbours := past.countCoordinatorLosses(from, to)
	_, neighboursInSteps := past.countCoordinatorLosses(widenToSteps(leaves.Steps, from, to))
	view := signalView{n: sumOverlappingSteps(leaves.Steps, from, to), rivals: all - neighbours + neighboursInSteps}

	// The sender may also be a member whose loss nobody saw.
	unknownSenderFitsBetter := l.onlySessionFits() && past.hasUnexplainedLeaves(leaves)
	hasSpareRequests := int(view.n) > view.rivals
	mayHaveExpired := l.matchesSession() && !past.facts.Evidence.Departures.OK()
	mayBeUnseenNeighbour := !past.knowsNeighboursSince(from) && (hasSpareRequests || mayHaveExpired)

	requests := say.Plural(view.n, "LeaveGroup request", "LeaveGroup requests")
	at := say.Clock(l.droppedBy)
	cite := func(words string) diagnose.Citation { return coordinator.Cite(diagnose.SignalLeaveRequests, words) }

	switch {
	case view.n == 0 && restartedBeforeNextScrape(coordinator, l.droppedBy):
		view.why = fmt.Sprintf("broker %d restarted before its next scrape", coordinator.ID)
		view.unreadable = true
	case view.n == 0:
		view.answer = diagnose.No
		view.cite = cite(fmt.Sprintf("it didn't leave by itself: no LeaveGroup request at broker %d", coordinator.ID))
		if !l.isStatic() { // a static member sends no LeaveGroup at a poll timeout either
			view.cite.Excludes = diagnose.PollInterval
		}
	case l.droppedBy.Sub(l.droppedAfter) > leaveWithin:
		view.why = fmt.Sprintf("%s at broker %d between %s and %s, too long a time to say whose",
			requests, coordinator.ID, say.Clock(l.droppedAfter), at)
		view.cite = cite(view.why)
	case past.noisyLeaves, unknownSenderFitsBetter, mayBeUnseenNeighbour:
		view.why = fmt.Sprintf("%s at broker %d around %s, which members of other groups may have sent",
			requests, coordinator.ID, at)
		view.cite = cite(view.why)
	case int(view.n) >= view.rivals:
		view.answer = diagnose.Yes
		view.cite = cite(fmt.Sprintf("%s at broker %d around %s", requests, coordinator.ID, at))
	default:
		view.why = fmt.Sprintf("%s for %d members lost at the same time on broker %d", requests, view.rivals, coordinator.ID)
		view.cite = cite(view.why)
	}

	return view
}

// restartedBeforeNextScrape reports whether the broker restarted between a moment and its next scrape, so that whatever
// it had counted at that moment was never scraped.
func restartedBeforeNextScrape(broker *facts.Broker, at time.Time) bool {
	next := slices.IndexFunc(broker.Scrapes.Times, at.Before)
	if next < 0 {
		return false
	}

	_, restarted := broker.Scrapes.StartIn(at, broker.Scrapes.Times[next])

	return restarted
}

// leaveWithin is how precisely the drop must be dated for a counted LeaveGroup request to be taken as the member's.
// Over a longer time, consumers that came and went unseen may have sent it.
const leaveWithin = time.Minute

// sumOverlappingSteps returns how much a scraped counter, such as a broker's count of LeaveGroup requests, may have
// risen in (from, to]. Each step is the increase between two scrapes, and counts in full if its interval overlaps that
// span.
func sumOverlappingSteps(steps []facts.Step, from, to time.Time) float64 {
	sum := 0.0
	for _, step := range steps {
		if step.At.After(from) && step.From.Before(to) {
			sum += step.N
		}
	}
	return sum
}

// widenToSteps extends the time range (from, to] to cover every overlapping Prometheus scrape interval in which a
// broker's counter rose. steps are those intervals. A counted request, such as a LeaveGroup, may have come at any time
// in its interval, so it has to be compared with the members that went in the wider range.
func widenToSteps(steps []facts.Step, from, to time.Time) (start, end time.Time) {
	start = from
	end = to
	for _, step := range steps {
		if step.At.After(from) && step.From.Before(to) {
			start = timeline.Earlier(start, step.From)
			end = timeline.Later(end, step.At)
		}
	}

	return start, end
}

// unknownMemberSignals are the counters of UNKNOWN_MEMBER_ID errors on heartbeats and commits. It is a race which of an
// evicted member's requests is rejected first, so only their sum means anything. A rejected commit counts once for each
// partition.
var unknownMemberSignals = [...]diagnose.Signal{
	diagnose.SignalHeartbeat25,
	diagnose.SignalOffsetCommit25,
	diagnose.SignalGroupBeat25,
	diagnose.SignalStreamsBeat25,
}

// oldIDSignals are unknownMemberSignals, and the same errors on JoinGroup and SyncGroup. A member that is dropped
// during a rebalance may send only those requests.
var oldIDSignals = append(unknownMemberSignals[:], diagnose.SignalJoinGroup25, diagnose.SignalSyncGroup25)

// checkOldIDUse tells from the coordinator's UNKNOWN_MEMBER_ID errors whether the member id was used after the
// drop, which shows that the process lived.
func (l *loss) checkOldIDUse() signalView {
	coordinator := l.history.coordinator()
	if coordinator == nil {
		return signalView{why: "the coordinator's metrics were not read", unreadable: true}
	}

	// An evicted KIP-848 member is first rejected on a ConsumerGroupHeartbeat. Without that counter, zero errors on
	// other requests prove nothing.
	if !l.history.isClassic() && !coordinator.Counter(diagnose.SignalGroupBeat25).Known {
		return signalView{why: "UNKNOWN_MEMBER_ID errors of ConsumerGroupHeartbeat are not exported", unreadable: true}
	}

	view := signalView{answer: diagnose.No}
	isExported := false
	var lastScrape time.Time
	var counted []rejection

	for _, signal := range oldIDSignals {
		counter := coordinator.Counter(signal)
		if !counter.Known || counter.Since.After(l.droppedAfter) {
			continue
		}

		if slices.Contains(unknownMemberSignals[:], signal) {
			isExported = true
			lastScrape = counter.Last
		}

		rejected := 0.0
		for _, step := range l.listPossiblyOwnErrors(counter.Steps...) {
			rejected += step.N
			counted = append(counted, rejection{Step: step, ofCommit: signal == diagnose.SignalOffsetCommit25})
		}

		view.n += rejected

		if rejected > 0 && signal != diagnose.SignalOffsetCommit25 {
			view.byHeartbeat = true
		}
		if view.cite.Path == "" || rejected > 0 {
			view.cite = coordinator.Cite(signal, "")
		}
	}

	switch {
	case !isExported:
		return signalView{why: "UNKNOWN_MEMBER_ID errors are not exported, or not since before the eviction", unreadable: true}
	case lastScrape.Before(l.droppedBy):
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	}

	if view.n == 0 {
		// A member that was frozen is rejected only when it wakes, right before it rejoins. So zero errors prove
		// nothing until the coordinator has been scraped after the rejoin.
		mayBeRejectedAtRejoin := l.rejoin != nil && (l.rejoin.sameID || !l.sentLeave())
		if mayBeRejectedAtRejoin && lastScrape.Before(l.rejoin.at) {
			return signalView{why: "the coordinator has not been scraped since its return"}
		}

		view.cite.Value = describeNoErrors(coordinator, "UNKNOWN_MEMBER_ID", l.droppedAfter, oldIDSignals...)
		return view
	}

	count := say.Plural(view.n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID")
	view.cite.Value = fmt.Sprintf("%s at broker %d since %s", count, coordinator.ID, say.Clock(l.droppedAfter))
	view.answer = diagnose.Yes

	if l.errorsMayBeNeighbours(counted) {
		view.answer = diagnose.Unknown
		view.why = fmt.Sprintf("UNKNOWN_MEMBER_ID at broker %d can come from other groups", coordinator.ID)
	}

	return view
}

// describeNoErrors words the evidence that the member got no error with the given code, such as "no UNKNOWN_MEMBER_ID
// at broker 1 in the 5 min after 13:05". If the coordinator did count such errors after from, the caller must have
// found them to be another member's. The words then end in "that can be tied to it".
func describeNoErrors(coordinator *facts.Broker, code string, from time.Time, signals ...diagnose.Signal) string {
	none := fmt.Sprintf("no %s at broker %d", code, coordinator.ID)
	var firstKnown, lastScrape time.Time

	for _, signal := range signals {
		counter := coordinator.Counter(signal)
		if !counter.Known {
			continue
		}
		if lastStepTime(counter.Steps).After(from) {
			return none + " that can be tied to it"
		}

		if firstKnown.IsZero() || counter.Since.Before(firstKnown) {
			firstKnown = counter.Since
		}
		lastScrape = timeline.Later(lastScrape, counter.Last)
	}

	from = timeline.Later(from, firstKnown)
	return none + " in the " + say.Span(lastScrape.Sub(from)) + " after " + say.Clock(from)
}

// rejection is a rise of one of the coordinator's UNKNOWN_MEMBER_ID counters.
type rejection struct {
	facts.Step
	ofCommit bool
}

// errorsMayBeNeighbours reports whether all of the UNKNOWN_MEMBER_ID errors that the coordinator counted may have gone
// to members of its other groups. They then don't show that this member's process was alive.
func (l *loss) errorsMayBeNeighbours(counted []rejection) bool {
	fitsNoNeighbour := func(rejected rejection) bool { return !l.history.mayHaveRejectedNeighbour(rejected) }
	if l.history.hasUnknownSenders || !slices.ContainsFunc(counted, fitsNoNeighbour) {
		return true
	}

	// A member that leaves at its poll limit forgets its id, and shouldn't be rejected. So the errors may as well be
	// from a group that nobody watched.
	return !l.history.knowsNeighboursSince(l.droppedAfter) && l.sentLeave() && l.matchesPollLimit()
}

func (l *loss) countOwnErrors(steps ...facts.Step) (sum float64) {
	for _, step := range l.listPossiblyOwnErrors(steps...) {
		sum += step.N
	}

	return sum
}

// listPossiblyOwnErrors filters the increases of a broker's error counter, and keeps those that may be this member's
// errors. A rejected client rejoins at once, so errors long after the member's return aren't its own. If it hasn't
// returned, its errors can only be right after the drop, or so recent that a process which has just woken up hasn't
// rejoined yet.
func (l *loss) listPossiblyOwnErrors(steps ...facts.Step) []facts.Step {
	slack := 2*l.history.coordinator().Scrapes.Every + l.heartbeatInterval()
	if !l.sentLeave() {
		slack += max(l.sessionTimeout(), defaultSession)
	}

	// Only a member that had fallen silent can wake up and be rejected minutes later. A member that was removed while
	// it worked is rejected at once.
	mayBePaused := !l.sentLeave() && !l.leftRightAfterCommit()

	canBeOwn := func(at time.Time) bool {
		if l.rejoin != nil {
			return !at.After(l.rejoin.at.Add(slack))
		}

		followsDrop := !at.After(l.droppedBy.Add(slack))
		mayHaveJustWoken := mayBePaused && at.After(l.history.facts.At().Add(-slack))

		return followsDrop || mayHaveJustWoken
	}

	var own []facts.Step
	for _, step := range steps {
		if step.At.After(l.droppedAfter) && canBeOwn(step.At) {
			own = append(own, step)
		}
	}

	return own
}

// lastStepTime returns the time of the last scrape at which a counter, such as a broker's count of rejected commits,
// had risen. steps are the counter's increases, oldest first. The result is zero if there are none.
func lastStepTime(steps []facts.Step) time.Time {
	if len(steps) == 0 {
		return time.Time{}
	}
	return steps[len(steps)-1].At
}
