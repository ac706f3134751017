package groups

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// A client that does not poll in time leaves the group by itself.
var pollInterval = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.PollInterval,
		Corroboration: []string{
			"LeaveGroup requests at the coordinator, with no other group that lost members",
			"last-poll-seconds-ago or time-between-poll-max of the client reached max.poll.interval.ms",
			"the member came back",
		},
		Provides: batchSpecs(),
		Source:   "KIP-62; Java ConsumerCoordinator.maybeLeaveGroup; measured: drop 14.0 s after the last commit for 12 s (2.0 s of it the others' rejoin), no error 25 on classic groups",
	},
	returns: true, recurs: true, byBatch: true, otherwise: "how long it hadn't polled isn't visible",
	cause:         slowBatch,
	describeCheck: describePollCheck,
	missing: func(l *loss) []string {
		out := leaveUnseen(l)
		if lib, _ := l.library(); lib == "" && l.rebalance() == defaultRebalance && l.overslept() != diagnose.Yes {
			out = append(out, "whether its client has a max.poll.interval.ms at all: 60 s is also the fixed rebalance timeout of franz-go, Sarama and Connect")
		}
		if lib, _ := l.library(); lib == "" && l.sil.known && l.sil.hi < l.rebalance()-pollSlack {
			out = append(out, "its client library: only librdkafka commits after its last poll")
		}
		return append(out, returnUnseen(l)...)
	},
}

func batchSpecs() []diagnose.FactSpec {
	return append(lossSpecs(),
		diagnose.FactSpec{Name: "batches", Unit: diagnose.UnitText, Optional: true,
			Meaning: "full where it was behind at its last poll, small where it had kept up, finishing where restarted consumers work off the backlog"},
		diagnose.FactSpec{Name: "slowest_batch_seconds", Unit: diagnose.UnitSeconds, Optional: true,
			Meaning: "the longest time from an evicted member's last poll to its return; while none is back from a full batch, a quarter more than the limit"},
		diagnose.FactSpec{Name: "backlog_records", Unit: diagnose.UnitCount, Optional: true, Meaning: "about how many records were unread at its last poll, where batches is full"},
		diagnose.FactSpec{Name: "polled_at", Unit: diagnose.UnitTime, Optional: true, Meaning: "about when it last polled"},
	)
}

// batchFacts are the values that batchSpecs adds.
func (p loop) batchFacts() []diagnose.Fact {
	var v facts.Values
	backlog := p.findBacklog()
	switch {
	case p.batchesFinish():
		v.Text("batches", "finishing")
	case backlog == diagnose.Yes:
		v.Text("batches", "full")
	case backlog == diagnose.No:
		v.Text("batches", "small")
	}
	var slowest time.Duration
	var most float64
	for _, l := range p.losses {
		unread, _ := l.measureBacklog()
		most = max(most, unread)
		if l.back != nil && (l.sil.known || l.commitsVisible()) {
			slowest = max(slowest, l.back.at.Sub(l.lastActive()))
		}
	}
	if slowest == 0 && (backlog == diagnose.Yes || p.restartsBatch()) {
		slowest = p.last().pollLimit() * 5 / 4
	}
	if slowest > 0 {
		v.Seconds("slowest_batch_seconds", slowest)
	}
	if backlog == diagnose.Yes {
		v.Count("backlog_records", int(most))
	}
	if len(p.losses) > 0 && p.last().pollLimit() > 0 {
		v.Time("polled_at", p.last().polledAt())
	}
	return v
}

// smallBatch is the number of records that no max.poll.records would cut in time.
const smallBatch = 20

// polledAt is one poll limit before it fell silent.
func (l *loss) polledAt() time.Time {
	if l.static() {
		return l.by.Add(-l.pollLimit() - l.session())
	}
	return l.by.Add(-l.pollLimit())
}

// measureBacklog says how much was unread at its last poll, and whether that is more than arrives between two
// commits. The end offsets of that moment are worked out from later ones, so a burst in between counts as unread.
func (l *loss) measureBacklog() (unread float64, behind diagnose.Answer) {
	polled := l.polledAt()
	usual, seen := float64(smallBatch), 0
	for _, p := range l.s.g.Progress.Partitions {
		if !l.had(p.TopicPartition) {
			continue
		}
		ends := slices.DeleteFunc(append(slices.Clone(p.Ends), diagnose.Sample{T: l.s.f.At(), V: float64(p.End)}), func(e diagnose.Sample) bool { return e.T.Before(polled) })
		committed, known := l.s.committedBy(p, l.by)
		if len(ends) < 2 || !known || p.Misdated && !p.EndsObserved {
			continue
		}
		perSecond := math.Inf(1)
		for i, e := range ends[1:] {
			if span := e.T.Sub(ends[i].T); span >= takeOver {
				perSecond = min(perSecond, (e.V-ends[i].V)/span.Seconds())
			}
		}
		if math.IsInf(perSecond, 1) {
			continue
		}
		since := perSecond * ends[0].T.Sub(polled).Seconds()
		unread, usual, seen = unread+max(0, ends[0].V-since-float64(committed)), usual+since/10+perSecond*l.sil.rhythm.Seconds(), seen+1
	}
	switch {
	case l.pollLimit() == 0 || seen == 0:
		return 0, diagnose.Unknown
	case unread > 2*usual:
		return unread, diagnose.Yes
	case unread <= usual && seen == len(l.m.Partitions):
		return unread, diagnose.No
	}
	return unread, diagnose.Unknown
}

// committedBy is a partition's offset at a moment.
func (s *groupHistory) committedBy(p diagnose.PartitionProgress, at time.Time) (offset int64, known bool) {
	if p.Committed >= 0 && !p.Still.IsZero() && p.Still.Before(at) {
		return p.Committed, true
	}
	for _, c := range s.g.History.Commits {
		if c.TopicPartition == p.TopicPartition && c.At.Before(at) {
			offset, known = c.Offset, true
		}
	}
	return offset, known
}

func slowBatch(l *loss, n int) clause {
	return clause{itOrThey(n), l.fill("exceeded max.poll.interval.ms ({poll})")}
}

func describePollCheck(l *loss) string {
	line := "Consumer poll timeout has expired"
	if lib, _ := l.library(); lib == diagnose.LibraryLibrdkafka {
		line = "Application maximum poll interval"
	}
	return fmt.Sprintf("Whether client %s logs “%s”.", l.m.ClientID, line)
}

func leaveUnseen(l *loss) []string {
	if l.leave.answer != diagnose.Unknown || l.leave.why == "" {
		return nil
	}
	return []string{logUnseen + "whether it sent LeaveGroup is open (" + l.leave.why + ")"}
}

func returnUnseen(l *loss) []string {
	if l.back != nil {
		return nil
	}
	return []string{"whether it will rejoin"}
}

// tooSoonForPoll says that it was dropped sooner than its poll limit allows.
func (l *loss) tooSoonForPoll() bool {
	return l.sil.known && l.rebalance() > 0 && l.sil.hi < l.rebalance()-l.commitAfterPoll()
}

// matchesPollLimit says that a steady committer was out one max.poll.interval.ms after its last
// commit. Under KIP-848 librdkafka doesn't leave then, and its session runs out on top.
func (l *loss) matchesPollLimit() bool {
	most := l.rebalance() + l.noticedWithin()
	if !l.s.classic() && l.mayCommitByTimer() {
		most += l.session()
	}
	return l.stoppedCommitting() && !l.noPollLimit() && !l.static() && !l.tooSoonForPoll() && l.sil.hi > l.session()+l.noticedWithin() && l.sil.lo <= most
}

// commitAfterPoll is how long after its last poll a member may still have committed. Java
// commits inside poll; a timer commits once more, up to an interval later.
func (l *loss) commitAfterPoll() time.Duration {
	switch {
	case l.mayBeAiokafka():
		return l.rebalance() // it repeats unchanged offsets until it leaves
	case l.mayCommitByTimer():
		return pollSlack + cmp.Or(l.sil.rhythm, 5*time.Second)
	}
	return pollSlack
}

// defaultPollLimit is max.poll.interval.ms in every library that has it.
const defaultPollLimit = 5 * time.Minute

// mayBeAiokafka goes by its timeouts where nothing names the library: aiokafka sends its
// session timeout as its rebalance timeout.
func (l *loss) mayBeAiokafka() bool {
	lib, _ := l.library()
	return lib == diagnose.LibraryAiokafka || lib == "" && l.session() > 0 && l.rebalance() == l.session() && l.repeatedOffsets() > l.session()
}

// repeatedOffsets is for how long before the drop it committed without moving an offset.
func (l *loss) repeatedOffsets() time.Duration {
	var moved time.Time
	last := map[diagnose.TopicPartition]int64{}
	for _, i := range l.s.owned[l.m.ID] {
		c := l.s.g.History.Commits[i]
		// Of older requests only one partition is kept, so another may first be seen late.
		if was, seen := last[c.TopicPartition]; !c.At.After(l.by) && (moved.IsZero() || seen && was != c.Offset) {
			moved = c.At
		}
		last[c.TopicPartition] = c.Offset
	}
	return max(0, l.sil.last.Sub(moved))
}

// polledUntilSilent says that aiokafka's last commit before a session timeout of silence still moved an offset.
func (l *loss) polledUntilSilent() bool {
	return l.wasSilentForSession() && l.mayBeAiokafka() && l.repeatedOffsets() <= l.sil.rhythm
}

// repeatedForPollLimit says that a client whose limit is in no record went after the default one.
func (l *loss) repeatedForPollLimit() bool {
	return l.mayBeAiokafka() && !l.stayed() && (l.repeatedOffsets()-defaultPollLimit).Abs() <= l.sil.rhythm+l.noticedWithin()
}

// repeatedOnATimer says that a client whose limit is in no record stood still for as long twice in a row, and
// was back sooner than that. Neither a deploy nor a job does so.
func (l *loss) repeatedOnATimer() bool {
	if !l.mayBeAiokafka() || l.stayed() {
		return false
	}
	stall := l.repeatedOffsets()
	follows := func(first, next *loss) bool { return first.rejoinedAs(next) && first.back.at.Sub(first.by) < stall }
	return stall > 2*l.session() && slices.ContainsFunc(l.s.losses, func(other *loss) bool {
		return (follows(l, other) || follows(other, l)) && (other.repeatedOffsets()-stall).Abs() <= l.sil.rhythm+skew
	})
}

// pollLimit is its max.poll.interval.ms, 0 when that isn't known.
func (l *loss) pollLimit() time.Duration {
	switch {
	case l.repeatedForPollLimit():
		return defaultPollLimit
	case l.mayBeAiokafka():
		return 0
	}
	return l.rebalance()
}

// noPollLimit recognises clients that never leave because of slow processing. The
// 60 s rebalance timeout that they share does not tell: it may be a Java client's.
func (l *loss) noPollLimit() bool {
	lib, _ := l.library()
	return !lib.HasPollLimit() || l.s.g.ProtocolType == "connect" // workers consume nothing in their own group
}

// mayHaveLeftAtPollLimit says that its poll limit had run out and that it may have sent LeaveGroup.
// Such a client forgets its member id, so it comes back just as a new process does.
func (l *loss) mayHaveLeftAtPollLimit() bool {
	return l.s.classic() && l.leave.n > 0 && l.sil.known && l.rebalance() > 0 && !l.tooSoonForPoll() && !l.noPollLimit() && !l.static()
}
