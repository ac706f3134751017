package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// A loop gets the same answer whichever of its phases a check falls into.

// findNextWait returns since when another rebalance has kept records waiting, after one that timed out. Once it has
// outlasted the rebalance timeout, it waits for another reason.
func (p loop) findNextWait() (since time.Time, waits bool) {
	if len(p.losses) == 0 || p.cause.timer != rebalanceTimer {
		return since, false
	}

	last := p.lastLoss()
	past := last.history
	if !past.isRebalancing() || timeline.Of(past.facts, past.group).CountUnread() == 0 {
		return since, false
	}

	lastRecord, _ := history.LastRecord(past.group)
	since = moment.Later(past.findStandstill(), moment.Later(last.droppedBy, lastRecord.At))

	waited := past.facts.At().Sub(since)
	timeout := cmp.Or(last.rebalanceTimeout(), defaultPollLimit)

	return since, waited >= timeline.UsualRebalance && waited <= timeout+exactWithin
}

func (p loop) waitsAgain() bool {
	_, waits := p.findNextWait()
	return waits
}

// findStandstill returns when the group's stall began. Until health calls it one, that is its last commit.
func (s *groupHistory) findStandstill() (since time.Time) {
	if stall, stalled := s.findSign(diagnose.SignStalled); stalled {
		return stall.Since
	}

	for _, partition := range s.group.Progress.Partitions {
		since = moment.Later(since, partition.Still)
	}

	return since
}

// describeNextWait says that the trouble has begun again, and with which member if that is known.
func (p loop) describeNextWait() string {
	since, _ := p.findNextWait()

	awaited := ""
	if member, found := p.lastLoss().history.findAwaitedMember(); found {
		awaited = ", for consumer " + member.ClientID + " on " + hostOf(member)
	}

	return "The next rebalance has been waiting since " + say.Clock(since) + awaited + "."
}

// findAwaitedMember returns the only member that is left from before the present rebalance. The newcomers have joined
// already.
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

// hasConfirmedEviction reports whether an eviction that has been repeated lacks no evidence. The latest one often does,
// until its member is back and the coordinator has been scraped.
func (p loop) hasConfirmedEviction(inWindow lossScope) bool {
	lacksNothing := func(l *loss) bool { return len(l.listMissingEvidence(p.cause)) == 0 }
	return p.ongoing && p.period > 0 && slices.ContainsFunc(inWindow, lacksNothing)
}
