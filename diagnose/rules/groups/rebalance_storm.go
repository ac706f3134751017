package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

func rebalanceStormRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.RebalanceStorm,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
		Conditions: []string{
			"3 or more rebalances completed in the window: by the group's records (generation, KIP-848 epoch), the watcher's samples of its state, or rebalance-total of its clients",
			"nobody was evicted and nobody left: every member of the beginning is one at the end; or members keep leaving within 20 s of joining",
			"the group was not started in the window, or it rebalances on after its members had come, or they still come one by one; and its coordinator did not start right before",
		},
		Corroboration: []string{
			"what changed is visible: members that joined, topics or partitions, the assignor",
			"membership before the window is known",
		},
		Source:   "Kafka GroupCoordinator: subscription and metadata changes and joins rebalance the whole group; measured: a new topic for a pattern gives one generation more with the same members",
		Explains: []diagnose.Class{diagnose.LagStableGroup},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			protocolSpec(),
			{Name: "rebalances", Unit: diagnose.UnitCount, Meaning: "rebalances completed in the window"},
			{Name: "span_seconds", Unit: diagnose.UnitSeconds, Meaning: "the first to the last of them"},
			{Name: "changed", Unit: diagnose.UnitText, Meaning: "scaling, metadata, assignor or unknown: what changed from one to the next"},
			{Name: "what", Unit: diagnose.UnitText, Meaning: "the same in words"},
			{Name: "joined_members", Unit: diagnose.UnitCount, Meaning: "members that joined in the window"},
			{Name: "short_lived", Unit: diagnose.UnitCount, Meaning: "how often members left within seconds of joining", Optional: true},
			{Name: "members", Unit: diagnose.UnitCount, Meaning: "members now"},
			{Name: "library", Unit: diagnose.UnitText, Meaning: "the client library of all its members", Optional: true},
			{Name: "library_by", Unit: diagnose.UnitText, Meaning: "what shows the library, as in: its client id", Optional: true},
			{Name: "assignor", Unit: diagnose.UnitText, Meaning: "the group's assignor", Optional: true},
		},
	}
}

func judgeStorms(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup((*groupHistory).judgeStorm)
}

// storm is a run of rebalances as one source shows it.
type storm struct {
	n        int
	from, to time.Time
	cite     diagnose.Citation
}

// judgeStorm answers whether the group keeps rebalancing for no reason that another class names: members that
// come and go within seconds, or rebalances without a loss.
func (s *groupHistory) judgeStorm() diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "rebalances of the group are not visible", Blind: blind}
	}

	x := s.countRebalances()
	if churn, ok := s.findSign(diagnose.SignChurn); ok && x.n > 0 {
		w := health.Describe(facts.OfGroup(s.group.ID), churn, s.facts.At())
		o := s.buildStormOutcome(x)
		o.Headline = w.Headline
		o.Summary = w.Detail

		if lag := s.formatHarmlessLag(); lag != "" && churn.Records == 0 {
			o.Summary += " It still keeps up: lag is " + lag + "."
		}
		if !s.hasRecords() && slices.ContainsFunc(s.losses, func(l *loss) bool { return l.mayBeCausedBy(diagnose.JoinSyncRace) }) {
			o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.JoinSyncRace, Because: "a consumer whose SyncGroup keeps coming late is out as soon"})
		}

		o.Facts = append(o.Facts, diagnose.FactCount("short_lived", float64(churn.Count)))
		return o
	}

	switch {
	case !s.hasRecords() && s.countJoins() >= s.facts.Limits.StormRebalances && (x.n < s.facts.Limits.StormRebalances || s.startedInWindow()):
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "members came one after the other, and each of them may have made a rebalance between two of my checks", Blind: []diagnose.Need{diagnose.NeedOffsets}}
	case x.n < s.facts.Limits.StormRebalances && s.rebalancesVisible():
		return diagnose.Excluded("%s completed since %s", say.Plural(x.n, "rebalance", "rebalances"), say.Clock(s.facts.From()))
	case x.n < s.facts.Limits.StormRebalances:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "how often the group rebalanced", Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}}
	case len(s.losses) > 0:
		return diagnose.Excluded("members were lost, which explains the rebalances")
	case len(s.replaced) > 0:
		return diagnose.Excluded("a static member was replaced")
	case (s.startedInWindow() || s.afterCoordinatorStart(x)) && s.membership.CountRebalancesAfterStart() >= s.facts.Limits.StormRebalances && s.facts.At().Sub(x.to) <= time.Minute:
		o := s.buildStormOutcome(x)
		o.Provisional = true
		o.Decides = "Whether the group still rebalances in a minute: it or its coordinator was started in the window, and a start ends when all members have come."
		return o
	case s.startedInWindow():
		return diagnose.Excluded("the group was started in the window")
	case s.afterCoordinatorStart(x):
		return diagnose.Excluded("broker %d, the coordinator, started at %s, right before them", s.group.Coordinator, say.Clock(s.coordinator().Start))
	default:
		return s.buildStormOutcome(x)
	}
}

// countJoins counts the listings in the window that have a new member.
func (s *groupHistory) countJoins() int {
	n := 0
	for i, x := range s.listings {
		if i > 0 && len(s.newMembers[i]) > 0 && x.From.After(s.facts.From()) {
			n++
		}
	}
	return n
}

// rebalancesVisible says that rebalances of the whole window would be seen.
func (s *groupHistory) rebalancesVisible() bool {
	h := s.group.History
	_, wasDescribed := history.LastSnapshot(s.group)
	return (h.Usable() && h.Baseline) || s.hasFirstRecord() || (s.watchedWholeWindow() && wasDescribed)
}

// countRebalances returns the window's rebalances.
func (s *groupHistory) countRebalances() storm { return s.countRebalancesSince(s.facts.From()) }

// countRebalancesSince goes by the source that shows most of them; records win a tie.
func (s *groupHistory) countRebalancesSince(from time.Time) storm {
	out := s.countRebalancesInRecords(from)
	for _, x := range []storm{s.countRebalancesInSnapshots(from), s.countRebalancesInClientMetrics(from)} {
		if x.n > out.n {
			out = x
		}
	}
	return out
}

// countRebalancesInRecords counts the records of a higher generation or epoch.
func (s *groupHistory) countRebalancesInRecords(from time.Time) storm {
	rebalances := s.keepStepsSince(from, s.membership.ListRecordedRebalances())
	if len(rebalances) == 0 {
		return storm{}
	}

	first := rebalances[0]
	last := rebalances[len(rebalances)-1].After
	x := storm{n: len(rebalances), from: first.After.At(), to: last.At()}

	span := say.Span(x.to.Sub(x.from))
	words := fmt.Sprintf("%s %d to %d in %s", s.generationWord(), first.Before.Generation, last.Generation, span)
	x.cite = facts.Cite(last.Path, words, last.Reading)

	return x
}

// keepStepsSince keeps the steps that ended between a moment and now.
func (s *groupHistory) keepStepsSince(from time.Time, steps []timeline.Step) []timeline.Step {
	return slices.DeleteFunc(steps, func(step timeline.Step) bool {
		return step.After.At().Before(from) || step.After.At().After(s.facts.At())
	})
}

// generationWord is what the group's protocol calls a generation.
func (s *groupHistory) generationWord() string {
	if s.isClassic() {
		return "generation"
	}
	return "epoch"
}

// countRebalancesInSnapshots counts how often snapshots show the group leaving Stable, or a higher epoch.
func (s *groupHistory) countRebalancesInSnapshots(from time.Time) storm {
	rebalances := s.keepStepsSince(from, s.membership.ListDescribedRebalances())
	if len(rebalances) == 0 {
		return storm{}
	}

	last := rebalances[len(rebalances)-1].After
	x := storm{n: len(rebalances), from: rebalances[0].After.At(), to: last.At()}

	words := fmt.Sprintf("seen rebalancing %s since %s", say.Plural(x.n, "time", "times"), say.Clock(x.from))
	x.cite = facts.Cite(last.Path, words, last.Reading)

	return x
}

// countRebalancesInClientMetrics takes the highest increase of rebalance-total among the group's members.
func (s *groupHistory) countRebalancesInClientMetrics(from time.Time) storm {
	var out storm
	if !s.facts.Evidence.ClientsReading.Usable() || len(s.listings) == 0 {
		return out
	}

	here := map[string]bool{}
	for _, m := range s.listings[len(s.listings)-1].Members {
		here[m.ClientID] = true
	}

	for _, c := range s.facts.Evidence.Clients {
		if !here[c.ClientID] {
			continue
		}
		if x := clientRebalances(c, from, s.facts.At()); x.n > out.n {
			out = x
		}
	}

	return out
}

// clientRebalances is the increase of one client's rebalance-total in a span.
func clientRebalances(c diagnose.Client, from, to time.Time) storm {
	var x storm
	m := c.Signals[diagnose.SignalRebalances]
	if !m.Usable() {
		return x
	}

	for _, ch := range facts.Chains(m) {
		for i := 1; i < len(ch); i++ {
			if d := ch[i].V - ch[i-1].V; d > 0 && ch[i].T.After(from) && !ch[i].T.After(to) {
				if x.n == 0 {
					x.from = ch[i-1].T
				}
				x.n = x.n + int(d)
				x.to = ch[i].T
			}
		}
	}

	x.cite = facts.Cite("clients["+c.ClientID+"]."+string(diagnose.SignalRebalances), fmt.Sprintf("%s since %s", say.Plural(x.n, "rebalance", "rebalances"), say.Clock(x.from)), m.Reading)
	return x
}

// startedInWindow says that the group was made, or was empty, in the window: a group
// that starts up rebalances as its members come.
func (s *groupHistory) startedInWindow() bool {
	// Membership is known and nothing was written before the window: the group began in it.
	// Its number doesn't tell, as KIP-848 groups begin at epoch 2 (measured on 4.4.0).
	if s.hasRecords() && s.group.History.Baseline && s.firstRecordAt().After(s.facts.From()) {
		return true
	}

	for _, x := range s.listings {
		if x.Until.Before(s.facts.From()) {
			continue
		}
		if len(x.IDs) == 0 || (x.Record >= 0 && x.From.After(s.facts.From()) && x.Generation <= 1) {
			return true
		}
	}

	return false
}

// afterCoordinatorStart reports whether all the rebalances came shortly after the coordinator started.
func (s *groupHistory) afterCoordinatorStart(x storm) bool {
	b := s.coordinator()
	return b != nil && !b.Start.IsZero() && !x.from.Before(b.Start) && x.to.Sub(b.Start) <= facts.AfterStart
}

// buildStormOutcome builds the finding about a run of rebalances, with what changed in them and what couldn't be
// seen.
func (s *groupHistory) buildStormOutcome(x storm) diagnose.Outcome {
	ch := s.findChanges()
	o := diagnose.Outcome{Answer: diagnose.Yes, Citations: append([]diagnose.Citation{x.cite}, ch.cites...)}
	if ch.kind == "unknown" {
		o.Missing = append(o.Missing, "what triggers the rebalances: members, topics and partitions are the same as far as is visible")
		o.Decides = "The reasons in the broker's log: “Preparing to rebalance group " + s.group.ID + " … (reason: …)”."
		if !s.isClassic() {
			o.Decides = "The lines before “[GroupId " + s.group.ID + "] Bumped group epoch” in the broker's log."
		}
	}

	if b := s.coordinator(); b == nil || b.Start.IsZero() || b.Estimated {
		o.Missing = append(o.Missing, "whether its coordinator started right before")
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.Quiet, Because: "its coordinator may have started right before: members come back one by one then"})
		o.Decides = "When the broker that coordinates the group started."
	}

	if !s.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
		o.Blind = append(o.Blind, diagnose.NeedOffsets, diagnose.NeedWatcher)
		o.Alternatives = append(o.Alternatives,
			diagnose.Alternative{Class: diagnose.RollingDeploy, Because: "members may have left and come back; who was a member before is not visible"},
			diagnose.Alternative{Class: diagnose.SessionTimeout, Because: "members may have been evicted; who was a member before is not visible"})
		o.Decides = "Who was a member before: a longer read of the offsets topic, or the bot running for longer."
	}

	var v facts.Values
	v.Text("group", s.group.ID)
	v.Text("protocol", s.group.Protocol)
	v.Count("rebalances", x.n)
	v.Seconds("span_seconds", x.to.Sub(x.from))
	v.Text("changed", ch.kind)
	v.Text("what", ch.words)
	v.Count("joined_members", ch.joined)
	v.Count("members", max(0, s.countMembers()))
	v.Library(s.findLibrary())
	v.Text("assignor", s.lastAssignor())
	o.Facts = v
	o.Past = s.title() + " rebalanced " + say.Plural(x.n, "time", "times") + " in " + say.Ago(max(time.Second, x.to.Sub(x.from)))
	o.Headline = s.title() + " keeps rebalancing" + map[string]string{
		"scaling": ": consumers join one by one", "metadata": ": its topics change", "assignor": ": its assignor changes", "unknown": "; I can't see why",
	}[ch.kind]

	if _, churns := s.findSign(diagnose.SignChurn); ch.kind == "scaling" && !churns {
		o.Urgency = diagnose.CanWait
	}

	o.Summary = "All its consumers stop reading for a moment each time."
	if !s.isClassic() || strings.Contains(s.lastAssignor(), "cooperative") {
		o.Summary = "Only the partitions that move pause for a moment each time."
	}

	if ch.kind == "unknown" && len(o.Alternatives) > 1 {
		o.NamesOpen = true
		o.Summary += " It may be a deploy, or consumers that time out."
	}

	return o
}
