package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// After each eviction, uncommitted records may be processed again. So minRepeatedEvictions evictions within
// repeatedWithin are trouble even if the group has no lag.
const (
	minRepeatedEvictions = 3
	repeatedWithin       = 15 * time.Minute
)

// stoppedTogether is how far apart the sessions of clients may expire although the clients were stopped at the same
// moment.
const stoppedTogether = 15 * time.Second

// isRepeatedEviction reports whether the loss is one of several recent evictions of consumers that come back each time.
// The newest eviction counts even before its consumer is back. Otherwise the trouble would seem to end whenever a
// consumer is evicted again.
func (l *loss) isRepeatedEviction() bool {
	past := l.history
	if len(past.earlier)+len(past.losses) < minRepeatedEvictions || !l.looksEvicted() {
		return false
	}

	repeated := past.lossCache.repeated.get(past.findRepeatedEvictions)
	if repeated.returned[l] {
		return true
	}

	// A deploy also stops the client that kept being evicted. If other clients went at the same time, this loss is that
	// deploy and no eviction.
	wentWithIt := func(dropped time.Time) bool { return dropped.Sub(l.droppedBy).Abs() <= stoppedTogether }

	return repeated.nextIDs[l.member.ID] && !slices.ContainsFunc(repeated.otherDrops, wentWithIt)
}

// repeatedEvictions holds a group's recent evictions of clients that came back on their hosts. It is zero if they are
// too few to be trouble, or if a job's runs or a deploy explain them.
type repeatedEvictions struct {
	returned map[*loss]bool
	// nextIDs are the member ids under which the evicted clients came back.
	nextIDs map[string]bool
	// otherDrops are the moments at which any other client was lost.
	otherDrops []time.Time
}

func (s *groupHistory) findRepeatedEvictions() repeatedEvictions {
	var returned []*loss
	for _, l := range slices.Concat(s.earlier, s.losses) {
		if l.timeSinceDrop() <= repeatedWithin && l.rejoinedFromSameHost() && l.looksEvicted() {
			returned = append(returned, l)
		}
	}

	if len(returned) < minRepeatedEvictions || s.findRole().IsJob() || mayBeRestartsOnPurpose(returned) {
		return repeatedEvictions{}
	}

	repeated := repeatedEvictions{returned: map[*loss]bool{}, nextIDs: map[string]bool{}}
	for _, l := range returned {
		next, _ := l.findNextID()
		repeated.nextIDs[next] = true
		repeated.returned[l] = true
	}

	for _, l := range s.losses {
		if !repeated.returned[l] && !repeated.nextIDs[l.member.ID] {
			repeated.otherDrops = append(repeated.otherDrops, l.droppedBy)
		}
	}

	repeated.otherDrops = slices.CompactFunc(repeated.otherDrops, time.Time.Equal)

	return repeated
}

// looksEvicted reports whether the member seems to have been put out of its group, for example by a poll or session
// timeout, so that it counts when the bot looks for repeated evictions. If the cause is undecided, the member counts
// unless something points to a normal close. A member that was lost in an outage of the coordinator never counts.
func (l *loss) looksEvicted() bool {
	if l.wasLostInOutage() {
		return false
	}
	if l.decision.lossCause == nil {
		return l.decision.assessmentOf(diagnose.RollingDeploy).fit < fits && !l.sentLeave()
	}
	return l.decision.assessmentOf(l.decision.class()).family() == diagnose.FamilyEvictionTrigger
}

// leftBetweenEvictions reports whether a consumer that is evicted at other times seems to have left by itself this
// time. It kept committing until it went, whereas before another loss its offsets stood still while records waited. So
// the sampled offsets do show this consumer's evictions, and show none here. For example, a consumer unsubscribes,
// joins again, and only then hangs.
func (l *loss) leftBetweenEvictions() bool {
	past := l.history

	return l.committedUntilItLeft() && past.lossCache.stalledClients.get(past.findStalledClients)[keyOfClientOnHost(l.member)]
}

// findStalledClients returns the consumers whose sampled offsets had stalled before one of their losses.
func (s *groupHistory) findStalledClients() map[clientKey]bool {
	stalled := map[clientKey]bool{}
	for _, l := range slices.Concat(s.earlier, s.losses) {
		if l.stall.Waiting.Length() >= shortestStall && !l.committedUntilItLeft() {
			stalled[keyOfClientOnHost(l.member)] = true
		}
	}

	return stalled
}

// mayBeRestartsOnPurpose reports whether a deploy and its rollback can explain the losses. Clients that stop without a
// LeaveGroup look like expired sessions. But a deploy and a rollback stop no client more than twice.
func mayBeRestartsOnPurpose(losses []*loss) bool {
	timesLost := map[string]int{}
	withOtherCause := 0

	for _, l := range losses {
		times := timesLost[l.member.ID] + 1
		if times >= minRepeatedEvictions {
			return false
		}

		timesLost[l.rejoin.id] = times // the count follows the client to its new member id

		if l.decision.lossCause != nil && !l.decision.class().Is(diagnose.FollowsRestart) {
			withOtherCause++
		}
	}

	return withOtherCause < minRepeatedEvictions
}
