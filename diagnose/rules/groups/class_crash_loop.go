package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// minCrashes is how many consumers have to be lost at the same offset. One is an accident, and a
// deploy replaces each consumer once.
const minCrashes = 2

func crashLoopRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.CrashLoop,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"a partition has lag, and its committed offset hasn't moved for 2 min, or for 3 of its usual pauses if that is longer",
			"since then, 2 or more consumers that had the partition were lost, and not because a batch took too long",
			"one that went on sending heartbeats for those 2 min had hung, and neither it nor an earlier one counts; after that, nor does one that lived for 30 s",
			"consumers that were members together and went within 12 s count as one",
			"none of these used its old member id again, and its coordinator wasn't in trouble: such a process lived",
			"2 of them show that they ended: they closed their consumer, were replaced, or didn't use their old member id again; or a pod or a log shows that one failed",
			"no more of its consumers rejoined just as their sessions ran out, as only a running one does",
			"its present owner, if any, hasn't run for 30 s and three times as long as each restarted one did, nor outlived the last by 2 min and a session timeout",
			"if another partition moved on after the first of them, a record is to blame; if none did, it may be the program's start",
		},
		Source: "whoever restarts after a crash reads again from the committed offset, and so the same record; measured on 4.4.0 with consumers that are started again 10 s, 20 s, 40 s … after they died",
		Explains: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.JoinSyncRace,
			diagnose.RollingDeploy, diagnose.RebalanceStorm, diagnose.StuckPartition, diagnose.SlowBatch, diagnose.LagStableGroup,
		},
		Provides: append([]diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "partitions", Unit: diagnose.UnitCount, Meaning: "on how many partitions consumers crash"},
			{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many consumers were lost on them"},
			{Name: "lost_consumers", Unit: diagnose.UnitCount, Meaning: "how many consumers those were, where one restarted and was lost again", Optional: true},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "where that ran", Optional: true},
			{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when the partition first lost a consumer after its last commit"},
		}, crashSiteSpecs()...),
	}
}

// crashSiteSpecs declares the facts that tell a playbook about a partition whose consumers keep crashing, such as its
// name and the offset at which it is stuck.
func crashSiteSpecs() []diagnose.FactSpec {
	return append([]diagnose.FactSpec{
		{Name: "partition", Unit: diagnose.UnitText, Meaning: "the partition whose consumers were lost most often, as topic-number"},
		{Name: "topic", Unit: diagnose.UnitText, Meaning: "its topic"},
		{Name: "number", Unit: diagnose.UnitCount, Meaning: "its number"},
		{Name: "offset", Unit: diagnose.UnitCount, Meaning: "the offset where it stands"},
		{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of the last one that was lost on that partition"},
		{Name: "last", Unit: diagnose.UnitTime, Meaning: "when that was lost"},
		{Name: "record_logged", Unit: diagnose.UnitText, Meaning: "yes where a log shows that a consumer fails on a record", Optional: true},
	}, facts.FailingRecordSpecs()...)
}

// judgeCrashLoops answers for each group whether its consumers keep crashing on one partition. It skips groups whose
// partitions the collector didn't try to read.
func judgeCrashLoops(f *Membership) []diagnose.Outcome {
	hasProgress := func(g *diagnose.Group) bool { return g.Progress.Known() != diagnose.StatusSkipped }
	judge := func(g *diagnose.Group) diagnose.Outcome { return f.History(g).judgeCrashLoop() }

	return f.judgeGroupsWhere(hasProgress, judge)
}

// crashSite is a stuck partition that keeps losing its consumer. lost has those consumers, oldest first.
type crashSite struct {
	diagnose.PartitionProgress
	lost []*loss
	// began is when the partition first lost an owner after its last commit.
	began time.Time
}

// offset returns the offset at which the partition is stuck, and which each new consumer therefore reads first. That is
// the committed offset, or the start of the log if that is higher.
func (c crashSite) offset() int64 { return max(c.Committed, c.Start) }

func (c crashSite) lastCrash() *loss { return c.lost[len(c.lost)-1] }

// showsCrashes reports whether the partition's consumers really crashed: a log or a pod shows a failure, or at least
// two processes were seen to end. One isn't enough, since somebody may have restarted it as a fix. Without such
// evidence only expired sessions are known, and a handler that blocks causes those too.
func (c crashSite) showsCrashes() bool {
	if c.isLoggedAsFailing() {
		return true
	}

	ended := 0
	for _, l := range c.lost {
		if l.isRecordedAsFailed() {
			return true
		}
		if l.showsEnd() {
			ended++
		}
	}

	return ended >= minCrashes
}

func (s *groupHistory) judgeCrashLoop() diagnose.Outcome {
	if !s.group.Progress.Usable() {
		return diagnose.Blind(diagnose.NeedLag, "the group's partitions could not be read")
	}

	sites := s.listCrashSites()
	if len(sites) == 0 {
		return diagnose.Excluded("no stuck partition keeps losing its consumer")
	}

	if !slices.ContainsFunc(sites, crashSite.showsCrashes) {
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: sites[0].Name() + " keeps losing its consumer, and nothing shows that a process ended",
		}
	}

	return s.buildCrashLoopOutcome(sites)
}

// listCrashSites returns the partitions whose committed offset is stuck while one consumer after another takes them
// over and is lost, as when a record crashes each consumer that reads it. It caches the result of findCrashSites.
func (s *groupHistory) listCrashSites() []crashSite {
	if !s.group.Progress.Usable() {
		return nil
	}

	return s.lossCache.crashSites.get(s.findCrashSites)
}

// isAtCrashSite reports whether this lost member held a partition whose committed offset is stuck and whose owners keep
// disappearing from the group. That is how it looks when one record crashes every consumer that reads it.
func (l *loss) isAtCrashSite() bool {
	return slices.ContainsFunc(l.history.listCrashSites(), func(site crashSite) bool { return slices.Contains(site.lost, l) })
}

// findCrashSites returns the partitions whose committed offset is stuck and whose consumers keep being lost, as when a
// bad record crashes each consumer that reads it. The partition with most crashes comes first, and among equals the one
// whose crashes began first.
//
// A healthy partition also stops once it is assigned to the same consumers as the partition with the bad record. So a
// partition is left out if it shares all its crashes with a worse one whose crashes began earlier.
func (s *groupHistory) findCrashSites() []crashSite {
	departed := s.listDeparted()
	if len(departed) < minCrashes {
		return nil
	}

	var candidates []crashSite
	for _, partition := range timeline.Of(s.facts, s.group).Partitions {
		crashes := s.findCrashesOn(partition)
		if len(crashes) < minCrashes || s.hasOutlivedCrashes(partition, crashes) {
			continue
		}

		first := slices.IndexFunc(departed, func(l *loss) bool {
			return l.droppedBy.After(partition.Still) && l.heldPartition(partition.TopicPartition)
		})
		began := departed[first].droppedBy

		// A deploy stops each consumer once, whatever record it is at. So it takes the loss of a consumer that joined
		// after the first loss to show a crash loop.
		joinedAfterwards := func(l *loss) bool { return !l.joined.Before(began) }
		if slices.ContainsFunc(crashes[1:], joinedAfterwards) {
			candidates = append(candidates, crashSite{PartitionProgress: partition.PartitionProgress, lost: crashes, began: began})
		}
	}

	slices.SortStableFunc(candidates, func(a, b crashSite) int {
		return cmp.Or(len(b.lost)-len(a.lost), a.began.Compare(b.began))
	})

	var sites []crashSite
	for _, candidate := range candidates {
		explainsIt := func(worse crashSite) bool {
			return worse.began.Before(candidate.began) && candidate.sharesCrashesWith(worse)
		}

		if !slices.ContainsFunc(sites, explainsIt) {
			sites = append(sites, candidate)
		}
	}

	return sites
}

// findCrashesOn returns the owners of a stuck partition that were lost while its first unread record was there.
// Those that sent LeaveGroup count too, since a consumer that closes on an exception does.
func (s *groupHistory) findCrashesOn(partition timeline.Partition) []*loss {
	if !partition.StandsAtRecord() {
		return nil
	}

	stuckSince := timeline.Later(partition.Still, partition.Arrived)
	if !partition.Misdated {
		stuckSince = timeline.Later(stuckSince, partition.Oldest)
	}

	var crashes []*loss
	hungAfter := min(partition.StallTimeout(), timeline.LongestBatch)
	rejoined := 0
	logShowsSurvivor := false

	for _, l := range slices.Concat(s.earlier, s.listDeparted()) {
		hadRecord := l.heldPartition(partition.TopicPartition) && l.droppedBy.After(stuckSince) && l.silence.waited != diagnose.No
		if !hadRecord || l.wasReplacedElsewhere() || (l.wasRestarted() && !l.outlivedRecord(stuckSince, hungAfter)) {
			continue
		}

		switch {
		case l.outlivedRecord(stuckSince, hungAfter):
			// The record makes its consumer hang, so the earlier losses were no crashes either. From now on a shorter
			// wait counts as a hang, because people restart the next consumers sooner.
			hungAfter = firstCommitDelay
			crashes = nil
		case l.droppedBy.Before(s.facts.From()):
			// A loss from before the window isn't counted as a crash. It matters only if it shows a hang.
		case l.logShowsProcessLived():
			logShowsSurvivor = true
		case l.rejoinedOnExpiry():
			rejoined++
		case l.processSurvived(), l.heldForPollLimit(partition.PartitionProgress):
			// The member was lost, but its process didn't crash.
		case !slices.ContainsFunc(crashes, l.stoppedTogetherWith):
			crashes = append(crashes, l)
		}
	}

	// If more processes clearly survived the record than seem to have crashed, the rest probably survived too.
	if rejoined > len(crashes) {
		return nil
	}

	// People paste the log of only one consumer. If that process survived, so did the others, unless they are known to
	// have died.
	if logShowsSurvivor && countDeaths(crashes) < minCrashes {
		return nil
	}

	return crashes
}

// countDeaths counts the lost members whose processes are known to have ended, because the coordinator got no further
// request with their ids. That takes its count of UNKNOWN_MEMBER_ID errors. Without the count, an evicted member that
// rejoins looks like a restarted process, and isn't counted.
func countDeaths(lost []*loss) (deaths int) {
	for _, l := range lost {
		if l.neverWokeUp() {
			deaths++
		}
	}

	return deaths
}

// hasOutlivedCrashes reports whether the crash loop is over, because the partition's present owner has lived far longer
// than the crashed ones did, and longer than a dead member stays listed. Commits can't show this, since a healthy
// owner's first commit may take a minute.
func (s *groupHistory) hasOutlivedCrashes(partition timeline.Partition, crashes []*loss) bool {
	const margin = 3

	joined := s.membership.FindJoin(partition.Owner)
	last := crashes[len(crashes)-1]

	// An owner that was a member before the last crash has only inherited the partition. It may work on its other
	// partitions first, so the time counts from that crash.
	if !joined.After(last.droppedBy) {
		isBeingRead := partition.Owner != "" && !partition.Queued

		return isBeingRead && last.timeSinceDrop() >= timeline.MinStallTimeout+cmp.Or(last.sessionTimeout(), defaultSession)
	}

	ownerAge := s.facts.At().Sub(joined)
	for _, restarted := range crashes[1:] {
		lifetime := restarted.droppedBy.Sub(restarted.assignedAt())
		if ownerAge < max(firstCommitDelay, margin*lifetime) {
			return false
		}
	}

	return true
}

// outlivedRecord reports whether the member hung on the record at which its partition is stuck, rather than crashing on
// it. A record that crashes a consumer does so at once. So the member counts as hung if it kept sending heartbeats for
// at least hungAfter once it had both the partition and the record.
func (l *loss) outlivedRecord(stuckSince time.Time, hungAfter time.Duration) bool {
	hadRecordSince := timeline.Later(stuckSince, l.assignedAt())

	return l.droppedAfter.Sub(hadRecordSince) >= hungAfter+l.minSilenceToExpire()
}

// heldForPollLimit reports whether the member may have left over a poll timeout, and so didn't crash. The member must
// have held the stuck partition for max.poll.interval.ms without a commit. The coordinator must also have counted a
// LeaveGroup request then, unless that counter can't be read.
func (l *loss) heldForPollLimit(partition diagnose.PartitionProgress) bool {
	mayHaveLeft := l.leave.n > 0 || l.leave.unreadable
	if !mayHaveLeft || l.pollLimit() == 0 || l.lacksPollLimit() {
		return false
	}

	heldSince := timeline.Later(partition.Still, l.assignedAt())
	batchBegan := timeline.Later(heldSince, l.silence.lastCommit)

	return l.droppedBy.Sub(batchBegan) >= l.pollLimit()-pollSlack
}

// stoppedTogetherWith reports whether both were members together and went within seconds, as when a service is
// stopped. The later one briefly inherits the other's partitions, which is no second crash.
func (l *loss) stoppedTogetherWith(other *loss) bool {
	return l.droppedBy.Sub(other.droppedBy) <= exactWithin && l.joined.Before(other.droppedBy)
}

// processSurvived reports whether the member's process outlived the loss: it sent requests afterwards, or the
// cause is one that kills no process.
func (l *loss) processSurvived() bool {
	// A member that never committed, and stayed for a rebalance timeout longer than its session, must have sent
	// heartbeats.
	sentHeartbeats := l.decision.is(diagnose.JoinSyncRace) &&
		l.expiredAtSyncDeadline() &&
		l.rebalanceTimeout() > l.sessionTimeout()+l.heartbeatInterval()
	if sentHeartbeats || l.usedOldID() || l.mayHaveLeftAtPollLimit() {
		return true
	}

	if l.rejoin != nil && l.rejoin.sameID {
		return true
	}

	killNoProcess := []diagnose.Class{
		diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout,
		diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost,
	}

	return slices.Contains(killNoProcess, l.decision.class())
}

// sharesCrashesWith reports whether every consumer that crashed on this partition also crashed on the other one. The
// bad record may then be in either.
func (c crashSite) sharesCrashesWith(other crashSite) bool {
	return !slices.ContainsFunc(c.lost, func(l *loss) bool { return !slices.Contains(other.lost, l) })
}

// listDeparted returns all members that left the group or were dropped from it in the period that this check examines,
// oldest first. Unlike s.losses, it includes static members whose group.instance.id passed to a new process without a
// rebalance, as when a crashed consumer restarts within its session timeout.
func (s *groupHistory) listDeparted() []*loss {
	departed := slices.Concat(s.losses, s.replaced)
	slices.SortStableFunc(departed, compareLossesByDroppedBy)

	return departed
}
