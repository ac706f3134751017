package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A loop of evictions has phases: the group waits, evicts a member, works briefly, and waits again. These functions
// make a check give the same answer in whichever phase it runs.

// findNextWait reports whether the group is stuck in a rebalance again after one has timed out, and since when records
// have been waiting for it. A wait that is already longer than the rebalance timeout doesn't count, since it must have
// another reason.
func (p loop) findNextWait() (since time.Time, waits bool) {
	if len(p.losses) == 0 || p.cause.timer != rebalanceTimer {
		return since, false
	}

	last := p.lastLoss()
	past := last.history
	if !past.isRebalancing() || timeline.Of(past.facts, past.group).CountUnread() == 0 {
		return since, false
	}

	lastRecord, _ := diagnose.LastRecord(past.group)
	since = timeline.Later(past.findStallStart(), timeline.Later(last.droppedBy, lastRecord.At))

	waited := past.facts.At().Sub(since)
	timeout := cmp.Or(last.rebalanceTimeout(), defaultPollLimit)

	return since, waited >= timeline.UsualRebalance && waited <= timeout+exactWithin
}

func (p loop) waitsAgain() bool {
	_, waits := p.findNextWait()
	return waits
}

// findStallStart returns when the group stopped committing. That is the start of the stall that package health reports,
// or the group's last commit of a new offset if the pause is still too short for that.
func (s *groupHistory) findStallStart() (since time.Time) {
	if stall, stalled := s.findSign(diagnose.SignStalled); stalled {
		return stall.Since
	}

	for _, partition := range s.group.Progress.Partitions {
		since = timeline.Later(since, partition.Still)
	}

	return since
}

// describeNextWait returns a sentence for the card of a group that is stuck in a rebalance again, after an earlier
// rebalance timed out. The sentence says since when the new rebalance has been waiting, and for which consumer if that
// is known.
func (p loop) describeNextWait() string {
	since, _ := p.findNextWait()

	awaited := ""
	if member, found := p.lastLoss().history.findAwaitedMember(); found {
		awaited = ", for consumer " + member.ClientID + " on " + hostOf(member)
	}

	return "The next rebalance has been waiting since " + say.Clock(since) + awaited + "."
}

// findAwaitedMember returns the member that the present rebalance must be waiting for. A new member has sent its
// JoinGroup already, so this is the one member that is left from before the rebalance. found is false if several are
// left.
func (s *groupHistory) findAwaitedMember() (_ diagnose.RecordMember, found bool) {
	for _, listed := range slices.Backward(s.listings) {
		if !listed.IsSettled() {
			continue
		}

		stayed := timeline.Step{Before: listed, After: s.listings[len(s.listings)-1]}.ListStayed()
		if len(stayed) != 1 {
			break
		}

		return stayed[0], stayed[0].ClientID != "" && hostOf(stayed[0]) != ""
	}

	return diagnose.RecordMember{}, false
}

// hasConfirmedEviction reports whether a group's consumers keep being evicted, and at least one of the evictions in the
// diagnosed time window has all the evidence for its cause. The finding then needn't say that evidence is missing. The
// latest eviction alone often lacks some, until its member is back and the coordinator's metrics have been scraped.
func (p loop) hasConfirmedEviction(inWindow lossScope) bool {
	lacksNothing := func(l *loss) bool { return len(l.listMissingEvidence(p.cause)) == 0 }
	return p.ongoing && p.period > 0 && slices.ContainsFunc(inWindow, lacksNothing)
}
