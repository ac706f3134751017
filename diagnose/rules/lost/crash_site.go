package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// minCrashes is how many consumers must be lost at one offset. One is an accident, and a deploy stops each once.
const minCrashes = 2

// CrashSite is a stuck partition that keeps losing its consumer, as when a record crashes whoever reads it.
type CrashSite struct {
	diagnose.PartitionProgress
	// Crashes are oldest first, and Began is when it first lost an owner after its last commit.
	Crashes Losses
	Began   time.Time
}

// Offset is the one that each new owner reads first.
func (c CrashSite) Offset() int64 { return max(c.Committed, c.Start) }

// ShowsCrashes reports whether a log or a pod shows a failure, or two processes were seen to end. Somebody may have
// restarted one, and a handler that blocks lets sessions expire too.
func (c CrashSite) ShowsCrashes() bool {
	hasFailed := func(l *Loss) bool { return l.Pod.hasFailed() || l.said(Crashed) }
	showsEnd := func(l *Loss) bool {
		hasClosed := l.SentLeave == yes || l.Is(diagnose.RollingDeploy)
		wasReplaced := l.Is(diagnose.ProcessReplaced) && (l.Together <= minCrashes || l.Survivors == 0) // a probe kills many at once
		isNewProcess := l.isTakeover || wasReplaced || l.isBackElsewhere() || (l.KIP848 && l.IsBack() && !l.keptID())

		return hasClosed || isNewProcess || l.neverWokeUp() || l.ended() || l.Answer == eviction.SignRestart
	}

	return c.isLoggedAsFailing() || c.Crashes.Any(hasFailed) || len(c.Crashes.keep(showsEnd)) >= minCrashes
}

// ShowsDeaths reports whether the coordinator's counters show that the processes died.
func (c CrashSite) ShowsDeaths() bool { return len(c.Crashes.keep((*Loss).neverWokeUp)) >= minCrashes }

// neverWokeUp reports whether no request came with the old id, as one would from a frozen process.
func (l *Loss) neverWokeUp() bool {
	return l.UsedOldID == no && (l.IsBack() || l.hasSuccessor() || !l.handlerBlocksHeartbeats())
}

func (c CrashSite) findFailingRecord() facts.FailingRecord {
	g := c.Crashes[0].group
	record, _ := g.cluster.FindFailingRecord(g.ID, c.PartitionProgress)

	return record
}

// isLoggedAsFailing ignores a line that names another offset, such as one that was skipped earlier.
func (c CrashSite) isLoggedAsFailing() bool {
	namesNoRecord := func(l *Loss) bool {
		return slices.ContainsFunc(l.Log.own.of(diagnose.LogBadRecord), func(line diagnose.LogFinding) bool { return len(line.Records) == 0 })
	}

	return showsFailure(c.findFailingRecord()) || c.Crashes.Any(namesNoRecord)
}

func showsFailure(record facts.FailingRecord) bool {
	return record.Malformed > 0 || record.Kind == diagnose.LogBadRecord || record.Kind == diagnose.LogRecordFailed
}

// readCrashSites finds those partitions, the one with most crashes first. A sound partition stops too once it has the
// same owners as a bad one, so it is left out if its crashes began later.
func (g *Group) readCrashSites() {
	if !g.Progress.Usable() || len(g.Losses)+len(g.Takeovers) < minCrashes {
		return
	}

	owners := map[diagnose.TopicPartition]Losses{}
	for _, l := range g.all.keep(func(l *Loss) bool { return !l.isPending }) {
		for _, partition := range l.Member.Partitions {
			owners[partition] = append(owners[partition], l)
		}
	}

	var candidates []CrashSite
	for _, partition := range g.Timeline.Partitions {
		crashes := findCrashes(partition, owners[partition.TopicPartition])
		if len(crashes) < minCrashes || g.hasOutlived(partition, crashes) {
			continue
		}

		// A deploy stops each consumer once, so one must have joined after the first loss.
		began := owners[partition.TopicPartition].keep(func(l *Loss) bool { return !l.isEarlier() && l.Out.To.After(partition.Still) })[0].Out.To
		if crashes[1:].Any(func(l *Loss) bool {
			return !timeline.Later(l.Joined.To, g.Membership.FindJoin(l.Member.ID)).Before(began)
		}) {
			candidates = append(candidates, CrashSite{partition.PartitionProgress, crashes, began})
		}
	}

	slices.SortStableFunc(candidates, func(a, b CrashSite) int { return cmp.Or(len(b.Crashes)-len(a.Crashes), a.Began.Compare(b.Began)) })
	for _, candidate := range candidates {
		explainsIt := func(worse CrashSite) bool {
			return worse.Began.Before(candidate.Began) && candidate.Crashes.All(func(l *Loss) bool { return slices.Contains(worse.Crashes, l) })
		}
		if slices.ContainsFunc(g.CrashSites, explainsIt) {
			continue
		}

		g.CrashSites = append(g.CrashSites, candidate)
		for _, l := range candidate.Crashes {
			l.AtCrashSite = true
		}
	}
}

// findCrashes returns the owners that were lost while a partition's first unread record was there. Those that sent
// LeaveGroup count, since a consumer that closes on an exception does.
func findCrashes(partition timeline.Partition, owners Losses) (crashes Losses) {
	if !partition.StandsAtRecord() {
		return nil
	}

	stuckSince := timeline.Later(partition.Still, partition.Arrived)
	if !partition.Misdated {
		stuckSince = timeline.Later(stuckSince, partition.Oldest)
	}

	hungAfter := min(partition.StallTimeout(), timeline.LongestBatch)
	rejoined, logShowsSurvivor := 0, false

	for _, l := range owners {
		// A record crashes its consumer at once. One that sent heartbeats for long has hung.
		hasHung := l.Out.From.Sub(timeline.Later(stuckSince, l.Assigned)) >= hungAfter+l.Session.known()*2/3
		stoppedWithIt := func(other *Loss) bool {
			return l.Out.To.Sub(other.Out.To) <= sameMoment && l.Joined.To.Before(other.Out.To)
		}

		switch {
		case !l.Out.To.After(stuckSince), l.RolledOut, l.Restart != "" && !hasHung:
		case hasHung: // the earlier losses were no crashes either, and people restart the next ones sooner
			hungAfter, crashes = firstCommitDelay, nil
		case l.isEarlier():
		case l.said(SawEviction):
			logShowsSurvivor = true
		case l.rejoinedOnExpiry():
			rejoined++
		case l.keptID(), l.UsedOldID == yes, !l.mayHaveCrashed():
		case !crashes.Any(stoppedWithIt):
			crashes = append(crashes, l)
		}
	}

	// People paste one consumer's log. If that process survived, so did the others, unless they are known to have died.
	if rejoined > len(crashes) || (logShowsSurvivor && !(CrashSite{Crashes: crashes}).ShowsDeaths()) {
		return nil
	}

	return crashes
}

// mayHaveCrashed is false for the causes that kill no process. A crash at the first record looks like a late SyncGroup.
func (l *Loss) mayHaveCrashed() bool {
	survivable := []diagnose.Class{
		diagnose.RebalanceTimeout, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost,
	}
	isLatePoll := l.Row.Cause == diagnose.PollInterval || (l.AtPoll == Due && l.Poll.Known && l.mayHavePolledLate())

	return !isLatePoll && !slices.Contains(survivable, l.Row.Cause) && l.SyncRejected != yes
}

// hasOutlived reports whether the present owner has lived far longer than the crashed ones did. Commits can't show that,
// since a healthy owner's first may take a minute.
func (g *Group) hasOutlived(partition timeline.Partition, crashes Losses) bool {
	const margin = 3

	// An owner that has only inherited the partition may work on its other ones first.
	joined, last := g.Membership.FindJoin(partition.Owner), crashes.Last()
	if !joined.After(last.Out.To) {
		return partition.Owner != "" && !partition.Queued && last.Age() >= timeline.MinStallTimeout+last.Session.Duration
	}

	return crashes[1:].All(func(l *Loss) bool {
		return g.now().Sub(joined) >= max(firstCommitDelay, min(margin*l.Out.To.Sub(l.Assigned), timeline.LongestBatch))
	})
}

// ListFacts returns what a playbook needs to know of the partition and its record.
func (c CrashSite) ListFacts() []diagnose.Fact {
	var values facts.Values
	values.Text("partition", c.Name())
	values.Text("topic", c.Topic)
	values.Count("number", int(c.Partition))
	values.Time("last", c.Crashes.Last().Out.To)
	values.Text("record_logged", when(c.isLoggedAsFailing(), "yes"))
	values = append(values, diagnose.FactCount("offset", float64(c.Offset())), diagnose.FactText("client", c.Crashes.Last().Member.ClientID))

	return append(values, c.findFailingRecord().ListFacts()...)
}
