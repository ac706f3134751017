package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// crashes is how many consumers have to be lost at the same offset. One is an accident, and a
// deploy replaces each consumer once.
const crashes = 2

func crashLoopRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.CrashLoop,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"a partition has lag, and its committed offset hasn't moved for 2 min",
			"since then, 2 or more consumers that had the partition were lost, and not because a batch took too long",
			"consumers that were members together and went within 12 s count as one",
			"none of these used its old member id again, and its coordinator wasn't in trouble: such a process lived",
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
			{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many consumers were lost there"},
			{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of the last of them"},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "where that ran", Optional: true},
			{Name: "last", Unit: diagnose.UnitTime, Meaning: "when that was lost"},
			{Name: "skippable", Unit: diagnose.UnitText, Meaning: "yes when the processes died, other partitions moved on, and no offset of the group is out of range"},
		},
	}
}

func judgeCrashLoops(f *Membership) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		if g.Progress.Known() == diagnose.StatusSkipped {
			continue // nobody asked about its partitions
		}
		o := f.History(g).judgeCrashLoop()
		o.Subject = facts.OfGroup(g.ID)
		out = append(out, o)
	}
	return out
}

func (s *groupHistory) judgeCrashLoop() diagnose.Outcome {
	p := s.g.Progress
	if !p.Usable() {
		return diagnose.Blind(diagnose.NeedLag, "the group's partitions could not be read")
	}
	worst, most := 0, []*loss(nil)
	for i := range p.Partitions {
		if lost := s.lostAt(p.Partitions[i]); len(lost) > len(most) {
			worst, most = i, lost
		}
	}
	if len(most) < crashes {
		return diagnose.Excluded("no partition is stuck that lost its consumer again and again")
	}
	return s.foundCrashLoop(worst, most)
}

// lostAt are the consumers that had a partition and were lost while its offset stood still
// and its first unread record was there: who is done before a deploy ends it, didn't die of
// one. Whoever closes on an error leaves like one that is stopped, so leaving is no sign of life.
func (s *groupHistory) lostAt(p diagnose.PartitionProgress) []*loss {
	if p.Waiting() == 0 || p.Committed >= 0 && (p.Committed < p.Start || p.Still.IsZero() || s.f.At().Sub(p.Still) < standsLong) {
		return nil
	}
	if p.Misdated {
		p.Oldest = time.Time{}
	}
	var out []*loss
	for _, l := range s.losses {
		if !l.livedOn() && !l.heldForPollLimit(p) && l.by.After(facts.Latest(p.Still, p.Oldest)) && l.had(p.TopicPartition) && !slices.ContainsFunc(out, l.wentWith) {
			out = append(out, l)
		}
	}
	return out
}

// heldForPollLimit says that it may have left by itself after it had the resting partition for
// its max.poll.interval.ms. That needs none of its commits.
func (l *loss) heldForPollLimit(p diagnose.PartitionProgress) bool {
	return l.leave.n > 0 && l.pollLimit() > 0 && !l.noPollLimit() && l.by.Sub(facts.Latest(facts.Latest(p.Still, l.assignedAt()), l.sil.last)) >= l.pollLimit()-pollSlack
}

// wentWith says that both were members together and went within seconds, as when a service is
// stopped. The later one holds the other's partitions for that moment.
func (l *loss) wentWith(other *loss) bool {
	return l.by.Sub(other.by) <= exactWithin && l.joined.Before(other.by)
}

// livedOn says that the member was lost, and its process wasn't: it called again, or what took
// it out leaves processes alone. A batch that takes too long repeats as well, and has its own class.
func (l *loss) livedOn() bool {
	spares := []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost}
	heartbeated := l.decision.is(diagnose.JoinSyncRace) && l.pendingFits() && l.rebalance() > l.session()+l.heartbeat()
	return heartbeated || l.calledBack() || l.mayHaveLeftAtPollLimit() || l.back != nil && l.back.sameID || slices.Contains(spares, l.decision.class())
}

// standsLong is how long a partition rests before that is news.
const standsLong = 2 * time.Minute

func (s *groupHistory) foundCrashLoop(worst int, lost []*loss) diagnose.Outcome {
	p, first, last := s.g.Progress.Partitions[worst], lost[0], lost[len(lost)-1]
	name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
	// Once a whole group can't start, every offset rests where its last good consumer left it.
	ended := slices.IndexFunc(s.losses, func(l *loss) bool { return l.by.After(p.Still) && l.had(p.TopicPartition) })
	moved := slices.ContainsFunc(s.g.Progress.Partitions, func(o diagnose.PartitionProgress) bool { return o.Still.After(s.losses[ended].by) })
	gone := last.dropCitation()
	gone.Value = fmt.Sprintf("%s, the last at %s", say.Plural(len(lost), "member dropped out at that offset", "members dropped out at that offset"), say.Clock(last.by))
	died := say.Count(len(lost)) + " have crashed since " + say.Clock(first.by)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: last.by,
		Headline: fmt.Sprintf("%s: consumers crash when they read %s", s.title(), name),
		Past:     fmt.Sprintf("%s: consumers crashed when they read %s", s.title(), name),
		Summary:  fmt.Sprintf("%s, all at offset %s. Most likely one bad record there crashes them. Lag is %s.", died, say.Count(max(p.Committed, p.Start)), say.Count(p.Waiting())),
		Decides:  "the last lines of " + last.m.ClientID + " before " + say.Clock(last.by),
		Facts: []diagnose.Fact{
			diagnose.FactText("group", s.g.ID), diagnose.FactText("partition", name), diagnose.FactText("topic", p.Topic), diagnose.FactCount("number", float64(p.Partition)),
			diagnose.FactCount("offset", float64(max(p.Committed, p.Start))), diagnose.FactCount("lost_members", float64(len(lost))),
			diagnose.FactText("client", last.m.ClientID), diagnose.FactTime("last", last.by),
		},
		Citations: []diagnose.Citation{
			facts.Cite(diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("progress.partitions[%d]", worst)), fmt.Sprintf("%s: offset %s since %s", name, say.Count(p.Committed), say.Clock(p.Still)), s.g.Progress.Reading),
			gone,
		},
	}
	if !moved {
		waiting := int64(0)
		for _, x := range s.g.Progress.Partitions {
			waiting += x.Waiting()
		}
		o.Headline, o.Past = s.title()+": all consumers are in a crash loop", s.title()+": all consumers were in a crash loop"
		o.Summary = fmt.Sprintf("%s. Nothing is read; lag is %s. Either a bad record crashes them, or they can't start.", died, say.Count(waiting))
	}
	// Without the refusals that a broker counts, a member that was dropped and came back looks
	// like a process that was started again.
	dead := 0
	for _, l := range lost {
		if l.called.answer == diagnose.No {
			dead++
		}
	}
	if dead < crashes {
		o.Missing = append(o.Missing, "whether its processes died")
		if s.current() == 0 {
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.GroupWithoutMembers, Because: "somebody may have stopped them"}}
			o.Summary, o.NamesOpen = o.Summary+" Less likely: somebody stopped them.", true
		}
	}
	// With auto.offset.reset=none, one offset out of range ends a consumer of many partitions.
	outOfRange := slices.ContainsFunc(s.g.Progress.Partitions, func(x diagnose.PartitionProgress) bool {
		return x.OffsetDeleted() || x.Committed > x.End
	})
	o.Facts = append(o.Facts, diagnose.FactYes("skippable", p.Jump.To >= p.Jump.From && p.OffsetInLog() && !outOfRange && moved && dead >= crashes))
	if h := hostOf(last.m); h != "" {
		o.Facts = append(o.Facts, diagnose.FactText("host", h))
	}
	return o
}
