package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// estimateStallFromLag estimates how long the member's partitions went unread, from the last minute of lag
// samples before its drop. It stands in for commits where __consumer_offsets can't be read.
func (l *loss) estimateStallFromLag() time.Duration {
	group := l.history.group
	held := len(l.member.Partitions)
	if group.History.Usable() || l.history.countMembers() <= 0 || held == 0 {
		return 0
	}

	dropped := l.droppedAfter.Add(2 * clockSkew)
	unreadShare, span := timeline.Of(l.history.facts, group).MeasureUnreadShare(dropped, time.Minute+clockSkew)
	heldShare := float64(held) / float64(max(held, len(group.Progress.Partitions)))

	return time.Duration(min(1, unreadShare/heldShare) * float64(span))
}

// longestUsualSession is how long a member with default settings can stay listed without a heartbeat.
const longestUsualSession = defaultSession + defaultGroupBeat

// stalledPastUsualSession reports whether the member's partitions went unread for longer than a session explains.
// A rebalance stops all members, so the group's lag then says nothing about one.
func (l *loss) stalledPastUsualSession() bool {
	if l.lastListing >= 0 && l.measureTimeInRebalance() > 0 {
		return false
	}

	return l.estimateStallFromLag() > max(l.sessionTimeout()+defaultGroupBeat, longestUsualSession)
}

// heldUpRebalanceForLong reports whether snapshots list a member, whose timeouts are unknown, in one rebalance for
// longer than a usual session, and that rebalance ended with its eviction.
func (l *loss) heldUpRebalanceForLong() bool {
	if l.rebalanceTimeout() > 0 || l.lastListing < 0 {
		return false
	}

	return l.measureTimeInRebalance() >= longestUsualSession-watcherInterval/2
}

// measureTimeInRebalance is how long the snapshots before its drop list the member in a group that rebalances.
func (l *loss) measureTimeInRebalance() time.Duration {
	if l.history.isClassic() {
		return l.wait.listedFor
	}

	last := l.history.listings[l.lastListing]
	began := last.Until

	for _, listed := range slices.Backward(l.history.listings[:l.lastListing+1]) {
		if listed.State != groupstate.Reconciling || !listed.Has(l.member.ID) {
			break
		}

		began = listed.From
	}

	return last.Until.Sub(began)
}

// findEpochJump finds a KIP-848 member that left and rejoined between two samples. It keeps
// its id, and each of the two raises the group epoch.
func (s *groupHistory) findEpochJump() []facts.Symptom {
	if s.hasRecords() || len(s.losses) > 0 || s.isClassic() {
		return nil
	}

	for _, step := range slices.Backward(s.membership.ListDescribedRebalances()) {
		a := step.Before
		b := step.After
		if a.Epoch <= 0 || b.Epoch < a.Epoch+2 || len(b.Members) != len(a.Members) || b.From.Before(s.facts.From()) {
			continue
		}

		words := fmt.Sprintf("group epoch rose from %d to %d by %s, with the same members", a.Epoch, b.Epoch, say.Clock(b.From))
		const because = "a member that is evicted and rejoins keeps its id"

		return []facts.Symptom{{
			Subject: facts.OfGroup(s.group.ID), Odd: s.title() + " may have lost a consumer for a moment", Urgency: diagnose.Today, Text: "Its " + words,
			Citations: []diagnose.Citation{facts.Cite(b.Path, words, b.Reading)}, ByAny: true,
			Candidates: []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: because}, {Class: diagnose.PollInterval, Because: because}},
			Decides:    "whether the coordinator's log says that a member was fenced or left",
		}}
	}

	return nil
}

func sampleTimes(in []diagnose.Sample) []time.Time {
	out := make([]time.Time, len(in))
	for i, s := range in {
		out[i] = s.T
	}
	return out
}

// longestOverlappingGap is the longest whole gap between two of the sorted times that overlaps a span.
func longestOverlappingGap(times []time.Time, from, to time.Time) (longest time.Duration) {
	for i := 1; i < len(times); i++ {
		if times[i].After(from) && times[i-1].Before(to) {
			longest = max(longest, times[i].Sub(times[i-1]))
		}
	}
	return longest
}

// longestPause is the longest part of a span without any of the sorted times.
func longestPause(times []time.Time, from, to time.Time) (longest time.Duration) {
	for _, t := range times {
		if t.After(from) && !t.After(to) {
			from, longest = t, max(longest, t.Sub(from))
		}
	}
	return max(longest, to.Sub(from))
}
