package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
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
			"no more of its consumers rejoined just as their sessions ran out, as only a running one does",
			"its present owner, if any, hasn't run for 30 s and three times as long as each restarted one did, nor outlived the last by 2 min and a session timeout",
			"if another partition moved on after the first of them, a record is to blame; if none did, it may be the program's start",
		},
		Source: "whoever restarts after a crash reads again from the committed offset, and so the same record; measured on 4.4.0 with consumers that are started again 10 s, 20 s, 40 s … after they died",
		Explains: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.JoinSyncRace,
			diagnose.RollingDeploy, diagnose.RebalanceStorm, diagnose.StuckPartition, diagnose.SlowBatch, diagnose.LagStableGroup,
		},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "partition", Unit: diagnose.UnitText, Meaning: "the partition whose consumers were lost most often, as topic-number"},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "its topic"},
			{Name: "number", Unit: diagnose.UnitCount, Meaning: "its number"},
			{Name: "offset", Unit: diagnose.UnitCount, Meaning: "the offset where it stands"},
			{Name: "partitions", Unit: diagnose.UnitCount, Meaning: "on how many partitions consumers crash"},
			{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many consumers were lost on them"},
			{Name: "lost_consumers", Unit: diagnose.UnitCount, Meaning: "how many consumers those were, where one restarted and was lost again", Optional: true},
			{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of the last one that was lost on that partition"},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "where that ran", Optional: true},
			{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when that partition first lost a consumer after its last commit"},
			{Name: "last", Unit: diagnose.UnitTime, Meaning: "when that was lost"},
			{Name: "undecided_end", Unit: diagnose.UnitText, Meaning: "yes when their sessions ran out, and nothing shows whether the processes crashed or only blocked", Optional: true},
			{Name: "record_logged", Unit: diagnose.UnitText, Meaning: "yes where a log shows that a consumer fails on a record", Optional: true},
			{Name: "logged_offset", Unit: diagnose.UnitCount, Meaning: "the first unread offset of that partition that an error in a log names", Optional: true},
			{Name: "skippable", Unit: diagnose.UnitText, Meaning: "yes when the processes died, other partitions moved on, they held no other stuck partition, and no offset of the group is out of range"},
		},
	}
}

// judgeCrashLoops leaves out groups whose partitions the collector didn't try to read.
func judgeCrashLoops(f *Membership) []diagnose.Outcome {
	hasProgress := func(g *diagnose.Group) bool { return g.Progress.Known() != diagnose.StatusSkipped }
	return f.judgeGroupsWhere(hasProgress, func(g *diagnose.Group) diagnose.Outcome { return f.History(g).judgeCrashLoop() })
}

// crashSite is a stuck partition with the consumers that were lost on it, oldest first.
type crashSite struct {
	diagnose.PartitionProgress
	lost []*loss
	// began is when it first lost an owner after its last commit.
	began time.Time
}

// offset is that of the record which each new consumer reads first.
func (c crashSite) offset() int64 { return max(c.Committed, c.Start) }

func (s *groupHistory) judgeCrashLoop() diagnose.Outcome {
	if !s.group.Progress.Usable() {
		return diagnose.Blind(diagnose.NeedLag, "the group's partitions could not be read")
	}
	if sites := s.findCrashSites(); len(sites) > 0 {
		return s.buildCrashLoopOutcome(sites)
	}
	return diagnose.Excluded("no stuck partition keeps losing its consumer")
}

// findCrashSites returns the partitions on which consumers die: most deaths first, then the one where they
// began. It leaves out a partition that only stopped later, when its owners inherited such a one.
func (s *groupHistory) findCrashSites() []crashSite {
	departed := s.listDeparted()
	if len(departed) < minCrashes {
		return nil
	}

	var all []crashSite
	for _, p := range timeline.Of(s.facts, s.group).Partitions {
		if lost := s.findCrashesOn(p); len(lost) >= minCrashes && !s.hasOutlivedCrashes(p, lost) {
			first := slices.IndexFunc(departed, func(l *loss) bool { return l.droppedBy.After(p.Still) && l.heldPartition(p.TopicPartition) })
			began := departed[first].droppedBy

			// A deploy stops each consumer once, whatever it has in hand.
			if slices.ContainsFunc(lost[1:], func(l *loss) bool { return !l.joined.Before(began) }) {
				all = append(all, crashSite{p.PartitionProgress, lost, began})
			}
		}
	}

	slices.SortStableFunc(all, func(a, b crashSite) int { return cmp.Or(len(b.lost)-len(a.lost), a.began.Compare(b.began)) })
	var sites []crashSite
	for _, c := range all {
		if !slices.ContainsFunc(sites, func(worse crashSite) bool { return worse.began.Before(c.began) && c.sharesCrashesWith(worse) }) {
			sites = append(sites, c)
		}
	}

	return sites
}

// findCrashesOn returns the owners of a stuck partition that were lost while its first unread record was there.
// Those that sent LeaveGroup count too, since a consumer that closes on an exception does.
func (s *groupHistory) findCrashesOn(p timeline.Partition) []*loss {
	if !p.StandsAtRecord() {
		return nil
	}

	since := facts.Latest(p.Still, p.Arrived)
	if !p.Misdated {
		since = facts.Latest(since, p.Oldest)
	}

	var out []*loss
	patience := min(p.Patience(), timeline.LongestBatch)
	rejoined := 0
	loggedOn := false

	for _, l := range slices.Concat(s.earlier, s.listDeparted()) {
		switch {
		case !l.heldPartition(p.TopicPartition) || !l.droppedBy.After(since) || l.silence.waited == diagnose.No || l.wasReplacedElsewhere():
		case l.outlivedRecord(since, patience): // the record makes its reader hang, and people restart the next ones sooner
			patience = firstCommitDelay
			out = nil
		case l.droppedBy.Before(s.facts.From()):
		case l.logShowsProcessLived():
			loggedOn = true
		case l.rejoinedOnExpiry():
			rejoined++
		case !l.processSurvived() && !l.heldForPollLimit(p.PartitionProgress) && !slices.ContainsFunc(out, l.stoppedTogetherWith):
			out = append(out, l)
		}
	}

	if rejoined > len(out) { // most lived with the record before them, and not every return is seen so well
		return nil
	}

	// A log is pasted for one consumer, and speaks for those that went alike unless they are known to have died.
	if loggedOn && countDeaths(out) < minCrashes {
		return nil
	}

	return out
}

// countDeaths counts the members whose processes are known to have ended. Without the coordinator's UNKNOWN_MEMBER_ID
// counts, an evicted member that rejoins looks like a restarted process.
func countDeaths(lost []*loss) (deaths int) {
	for _, l := range lost {
		if l.oldIDUse.answer == diagnose.No {
			deaths++
		}
	}

	return deaths
}

// hasOutlivedCrashes reports whether the partition's owner has run for far longer than the restarted ones before it did,
// and than a dead one stays listed. Its first commit may be a minute away.
func (s *groupHistory) hasOutlivedCrashes(p timeline.Partition, lost []*loss) bool {
	joined := s.membership.FindJoin(p.Owner)
	last := lost[len(lost)-1]
	if !joined.After(last.droppedBy) { // it inherited the partition, and may have other work first
		return p.Owner != "" && !p.Queued && last.timeSinceDrop() >= timeline.MinPatience+last.sessionTimeout()
	}

	const margin = 3
	return !slices.ContainsFunc(lost[1:], func(l *loss) bool {
		return s.facts.At().Sub(joined) < max(firstCommitDelay, margin*l.droppedBy.Sub(l.assignedAt()))
	})
}

// outlivedRecord reports whether the member sent heartbeats for that long with the record before it. It hung, and
// whatever ended it came later, such as somebody's restart.
func (l *loss) outlivedRecord(since time.Time, patience time.Duration) bool {
	return l.droppedAfter.Sub(facts.Latest(since, l.assignedAt())) >= patience+l.minSilenceToExpire()
}

// heldForPollLimit reports whether the member may have left at max.poll.interval.ms: a LeaveGroup was counted,
// and it had held the stuck partition for that long.
func (l *loss) heldForPollLimit(p diagnose.PartitionProgress) bool {
	return l.leave.n > 0 && l.pollLimit() > 0 && !l.lacksPollLimit() && l.droppedBy.Sub(facts.Latest(facts.Latest(p.Still, l.assignedAt()), l.silence.lastCommit)) >= l.pollLimit()-pollSlack
}

// stoppedTogetherWith reports whether both were members together and went within seconds, as when a service is
// stopped. The later one briefly inherits the other's partitions, which is no second crash.
func (l *loss) stoppedTogetherWith(other *loss) bool {
	return l.droppedBy.Sub(other.droppedBy) <= exactWithin && l.joined.Before(other.droppedBy)
}

// processSurvived reports whether the member's process outlived the loss: it sent requests afterwards, or the
// cause is one that kills no process.
func (l *loss) processSurvived() bool {
	spares := []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost}
	heartbeated := l.decision.is(diagnose.JoinSyncRace) && l.expiredAtRebalanceTimeout() && l.rebalanceTimeout() > l.sessionTimeout()+l.heartbeatInterval()
	return heartbeated || l.usedOldID() || l.mayHaveLeftAtPollLimit() || (l.rejoin != nil && l.rejoin.sameID) || slices.Contains(spares, l.decision.class())
}

// maxCitedSites bounds the partitions that a crash loop cites.
const maxCitedSites = 3

// buildCrashLoopOutcome builds the finding. The sites are its scope, worst first; the facts are those of the first.
func (s *groupHistory) buildCrashLoopOutcome(sites []crashSite) diagnose.Outcome {
	worst := sites[0]
	last := worst.lost[len(worst.lost)-1]
	lost := lossScope{last}

	for _, l := range slices.Backward(s.listDeparted()) {
		if l != last && slices.ContainsFunc(sites, func(c crashSite) bool { return slices.Contains(c.lost, l) }) {
			lost = append(lost, l)
		}
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: last.droppedBy, Scope: diagnose.Scope{Members: lost.toScope().Members},
		Decides: "the last lines of " + last.name() + " before " + say.Clock(last.droppedBy),
	}

	// If nothing was committed since the first crash, the program may fail at its start.
	othersMoved := slices.ContainsFunc(s.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Still.After(worst.began) })
	for i, c := range sites {
		if o.Scope.Partitions = append(o.Scope.Partitions, c.TopicPartition); i == 0 || (othersMoved && i < maxCitedSites) {
			o.Citations = append(o.Citations, s.citePartition(c.TopicPartition)...)
		}
	}

	o.Citations = slices.Insert(o.Citations, 1, lost.citeMembers())
	died := countDeaths(worst.lost) >= minCrashes
	mayHaveFrozen := !died && !slices.ContainsFunc(worst.lost, func(l *loss) bool { return !l.mayHaveOnlyFrozen() })
	s.writeCrashCard(&o, sites, lost, othersMoved, mayHaveFrozen)

	if !died {
		o.Missing = append(o.Missing, "the consumers' logs, which would confirm the crashes")
		switch {
		case mayHaveFrozen:
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: "a process that blocks or freezes for its session timeout goes and comes back alike"}}
			o.NamesOpen = true
		case s.countMembers() == 0:
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.GroupWithoutMembers, Because: "somebody may have stopped them"}}
			o.Summary = o.Summary + " Less likely: somebody stopped them."
			o.NamesOpen = true
		}
	}

	var v facts.Values
	v.Text("group", s.group.ID)
	v.Text("partition", worst.Name())
	v.Text("topic", worst.Topic)
	v.Count("number", int(worst.Partition))
	v.Count("partitions", len(sites))
	v.Count("lost_members", len(lost))

	if consumers := len(lost.keepLatest()); consumers < len(lost) {
		v.Count("lost_consumers", consumers)
	}

	v.Text("host", hostOf(last.member))
	v.Time("first_at", worst.began)
	v.Time("last", last.droppedBy)
	v = append(v, diagnose.FactCount("offset", float64(worst.offset())), diagnose.FactText("client", last.member.ClientID),
		diagnose.FactYes("skippable", died && othersMoved && s.isOnlySuspectRecord(sites)))

	if mayHaveFrozen {
		v.Text("undecided_end", "yes")
	}

	o.Facts = slices.Concat(v, worst.listCrashLogFacts(s.facts.Evidence))
	return o
}

// isOnlySuspectRecord reports whether nothing but the record at the first site's offset explains its crashes.
func (s *groupHistory) isOnlySuspectRecord(sites []crashSite) bool {
	// With auto.offset.reset=none, one offset out of range ends a consumer of many partitions.
	outOfRange := slices.ContainsFunc(s.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.OffsetDeleted() || p.Committed > p.End })
	worst := sites[0]
	rewound := worst.Jump.To < worst.Jump.From
	return worst.OffsetInLog() && !outOfRange && !rewound && !slices.ContainsFunc(sites[1:], worst.sharesCrashesWith)
}

// sharesCrashesWith reports whether each consumer that was lost here held the other partition too, so
// that the bad record may be in either.
func (c crashSite) sharesCrashesWith(other crashSite) bool {
	return !slices.ContainsFunc(c.lost, func(l *loss) bool { return !slices.Contains(other.lost, l) })
}

// writeCrashCard names the partitions only if others moved on; otherwise no record may be to blame.
func (s *groupHistory) writeCrashCard(o *diagnose.Outcome, sites []crashSite, lost lossScope, othersMoved, mayHaveFrozen bool) {
	lag, _ := health.FormatLag(timeline.Of(s.facts, s.group))
	first := slices.MinFunc(lost, func(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) })
	times := formatTimes(len(lost)) + " in the last " + say.Ago(s.facts.At().Sub(first.droppedBy))

	words := crashWords
	if mayHaveFrozen {
		words = crashOrBlockWords
	}

	if !othersMoved {
		o.Headline = s.title() + ": all consumers " + words.loop
		o.Past = s.title() + ": all consumers " + words.pastLoop
		o.Summary = fmt.Sprintf("%s %s. Nothing is committed; lag is %s. %s", words.lost, times, lag, words.reasons)

		return
	}

	var names []string
	for _, site := range sites {
		names = append(names, site.Name())
	}

	where := " when they read " + say.Some(names, len(names))
	o.Headline = s.title() + ": consumers " + words.fail + where
	o.Past = s.title() + ": consumers " + words.failed + where

	place := "all at offset " + say.Count(sites[0].offset())
	record := "one bad record there"

	if len(sites) > 1 {
		place = "always at the same offsets"
		record = "a bad record there"
	}

	o.Summary = fmt.Sprintf("%s %s, %s. Most likely %s %s them. Lag is %s.", words.lost, times, place, record, words.effect, lag)
}

// loopWords are the parts of a crash loop's card that depend on whether the processes are known to end.
type loopWords struct{ loop, pastLoop, fail, failed, lost, effect, reasons string }

var crashWords = loopWords{
	loop:     "are in a crash loop",
	pastLoop: "were in a crash loop",
	fail:     "crash",
	failed:   "crashed",
	lost:     "Consumers crashed",
	effect:   "crashes",
	reasons:  "Either a bad record crashes them, or they can't start.",
}

var crashOrBlockWords = loopWords{
	loop:     "crash or block, again and again",
	pastLoop: "crashed or blocked, again and again",
	fail:     "crash or block",
	failed:   "crashed or blocked",
	lost:     "Consumers were evicted",
	effect:   "crashes or blocks",
	reasons:  "Their heartbeats stop. I can't tell whether they crash, or a record or their start blocks them.",
}

// listDeparted returns the window's losses, and the static members whose successor came within their session.
func (s *groupHistory) listDeparted() []*loss {
	return slices.SortedStableFunc(slices.Values(slices.Concat(s.losses, s.replaced)), func(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) })
}

// mayHaveOnlyFrozen reports whether nothing shows that the member's process ended: it wasn't seen to leave, and no new
// host took its place.
func (l *loss) mayHaveOnlyFrozen() bool {
	return l.mayBeCausedBy(diagnose.SessionTimeout) && l.pod.ended != diagnose.Yes && (l.rejoin == nil || !l.rejoin.elsewhere)
}
