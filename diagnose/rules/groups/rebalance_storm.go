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
)

func rebalanceStormRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.RebalanceStorm,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
		Conditions: []string{
			"3 or more rebalances completed in the window: by the group's records (generation, KIP-848 epoch), the watcher's looks at its state, or rebalance-total of its clients",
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

func judgeStorms(f *Membership) []diagnose.Outcome { return f.eachGroup((*groupHistory).judgeStorm) }

// storm is a run of rebalances as one source shows it.
type storm struct {
	n        int
	from, to time.Time
	cite     diagnose.Citation
}

func (s *groupHistory) judgeStorm() diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "rebalances of the group are not visible", Blind: blind}
	}
	x := s.storm()
	if churn, ok := s.sign(diagnose.SignChurn); ok && x.n > 0 {
		w := health.Describe(facts.OfGroup(s.g.ID), churn, s.f.At())
		o := s.foundStorm(x)
		o.Headline, o.Summary = w.Headline, w.Detail
		if lag := s.formatHarmlessLag(); lag != "" && churn.Records == 0 {
			o.Summary += " It still keeps up: lag is " + lag + "."
		}
		if !s.hasRecords() && slices.ContainsFunc(s.losses, func(l *loss) bool { return l.leavesOpen(diagnose.JoinSyncRace) }) {
			o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.JoinSyncRace, Because: "a consumer whose SyncGroup keeps coming late is out as soon"})
		}
		o.Facts = append(o.Facts, diagnose.FactCount("short_lived", float64(churn.Count)))
		return o
	}
	switch {
	case !s.hasRecords() && s.joins() >= s.f.Limits.StormRebalances && (x.n < s.f.Limits.StormRebalances || s.started()):
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "members came one after the other, and each of them may have made a rebalance between two of my checks", Blind: []diagnose.Need{diagnose.NeedOffsets}}
	case x.n < s.f.Limits.StormRebalances && s.rebalancesVisible():
		return diagnose.Excluded("%s completed since %s", say.Plural(x.n, "rebalance", "rebalances"), say.Clock(s.f.From()))
	case x.n < s.f.Limits.StormRebalances:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "how often the group rebalanced", Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}}
	case len(s.losses) > 0:
		return diagnose.Excluded("members were lost, which explains the rebalances")
	case len(s.replaced) > 0:
		return diagnose.Excluded("a static member was replaced")
	case (s.started() || s.afterCoordinatorStart(x)) && s.sinceBurst() >= s.f.Limits.StormRebalances && s.f.At().Sub(x.to) <= time.Minute:
		o := s.foundStorm(x)
		o.Provisional = true
		o.Decides = "Whether the group still rebalances in a minute: it or its coordinator was started in the window, and a start ends when all members have come."
		return o
	case s.started():
		return diagnose.Excluded("the group was started in the window")
	case s.afterCoordinatorStart(x):
		return diagnose.Excluded("broker %d, the coordinator, started at %s, right before them", s.g.Coordinator, say.Clock(s.coordinator().Start))
	default:
		return s.foundStorm(x)
	}
}

// joins counts the looks in the window that show a member first.
func (s *groupHistory) joins() int {
	n := 0
	for i, x := range s.seen {
		if i > 0 && len(s.fresh[i]) > 0 && x.from.After(s.f.From()) {
			n++
		}
	}
	return n
}

// rebalancesVisible says that rebalances of the whole window would be seen.
func (s *groupHistory) rebalancesVisible() bool {
	h := s.g.History
	return h.Usable() && h.Baseline || s.birthRead() || s.watchedWhole() && len(s.g.Snapshots) > 0
}

// storm takes the source that shows most rebalances; records come first.
func (s *groupHistory) storm() storm {
	out := s.byRecords()
	for _, x := range []storm{s.bySnapshots(), s.byClients()} {
		if x.n > out.n {
			out = x
		}
	}
	return out
}

// byRecords counts the records of a higher generation or epoch.
func (s *groupHistory) byRecords() storm {
	h := s.g.History
	var x storm
	if !h.Usable() {
		return x
	}
	var first, last int32
	for i := 1; i < len(h.Records); i++ {
		a, b := h.Records[i-1], h.Records[i]
		if b.Generation <= a.Generation || b.Tombstone || b.At.Before(s.f.From()) || b.At.After(s.f.At()) {
			continue
		}
		if x.n == 0 {
			x.from, first = b.At, a.Generation
		}
		x.n, x.to, last = x.n+1, b.At, b.Generation
		x.cite = facts.Cite(diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("history.records[%d]", i)), fmt.Sprintf("%s %d to %d in %s", s.generationWord(), first, last, say.Span(b.At.Sub(x.from))), h.Reading)
	}
	return x
}

func (s *groupHistory) generationWord() string {
	if s.classic() {
		return "generation"
	}
	return "epoch"
}

// bySnapshots counts the times at which the group was seen out of Stable, or at a
// higher epoch.
func (s *groupHistory) bySnapshots() storm {
	var x storm
	for i := 1; i < len(s.g.Snapshots); i++ {
		a, b := s.g.Snapshots[i-1], s.g.Snapshots[i]
		began := a.State == "Stable" && (b.State == "PreparingRebalance" || b.State == "CompletingRebalance") || a.Epoch > 0 && b.Epoch > a.Epoch
		if !began || b.At.Before(s.f.From()) || b.At.After(s.f.At()) {
			continue
		}
		if x.n == 0 {
			x.from = b.At
		}
		x.n, x.to = x.n+1, b.At
		x.cite = facts.Cite(diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("snapshots[%d]", i)), fmt.Sprintf("seen rebalancing %s since %s", say.Plural(x.n, "time", "times"), say.Clock(x.from)), s.g.Reading)
	}
	return x
}

// byClients counts rebalance-total of the member that counts most.
func (s *groupHistory) byClients() storm {
	var out storm
	if !s.f.Evidence.ClientsReading.Usable() || len(s.seen) == 0 {
		return out
	}
	here := map[string]bool{}
	for _, m := range s.seen[len(s.seen)-1].members {
		here[m.ClientID] = true
	}
	for _, c := range s.f.Evidence.Clients {
		if !here[c.ClientID] {
			continue
		}
		if x := clientRebalances(c, s.f); x.n > out.n {
			out = x
		}
	}
	return out
}

func clientRebalances(c diagnose.Client, f *Membership) storm {
	var x storm
	m := c.Signals[diagnose.SignalRebalances]
	if !m.Usable() {
		return x
	}
	for _, ch := range facts.Chains(m) {
		for i := 1; i < len(ch); i++ {
			if d := ch[i].V - ch[i-1].V; d > 0 && ch[i].T.After(f.From()) && !ch[i].T.After(f.At()) {
				if x.n == 0 {
					x.from = ch[i-1].T
				}
				x.n, x.to = x.n+int(d), ch[i].T
			}
		}
	}
	x.cite = facts.Cite("clients["+c.ClientID+"]."+string(diagnose.SignalRebalances), fmt.Sprintf("%s since %s", say.Plural(x.n, "rebalance", "rebalances"), say.Clock(x.from)), m.Reading)
	return x
}

// started says that the group was made, or was empty, in the window: a group
// that starts up rebalances as its members come.
func (s *groupHistory) started() bool {
	// Membership is known and nothing was written before the window: the group began in it.
	// Its number doesn't tell, as KIP-848 groups begin at epoch 2 (measured on 4.4.0).
	if h := s.g.History; h.Usable() && h.Baseline && len(h.Records) > 0 && h.Records[0].At.After(s.f.From()) {
		return true
	}
	for _, x := range s.seen {
		if x.until.Before(s.f.From()) {
			continue
		}
		if len(x.ids) == 0 || x.rec >= 0 && x.from.After(s.f.From()) && s.g.History.Records[x.rec].Generation <= 1 {
			return true
		}
	}
	return false
}

// startBurst is how far apart the records of a group's start are: the broker
// waits 3 s for more members before the first one
// (group.initial.rebalance.delay.ms), and processes that are started together
// come within seconds.
const startBurst = 5 * time.Second

// sinceBurst counts the rebalances after the processes that were started together
// had come: later ones are started one by one.
func (s *groupHistory) sinceBurst() int {
	h := s.g.History
	if !h.Usable() {
		return 0
	}
	n := 0
	for i := s.burstEnd() + 1; i < len(h.Records); i++ {
		if h.Records[i].Generation > h.Records[i-1].Generation {
			n++
		}
	}
	return n
}

// burstEnd is the record at which the processes that were started together had
// come, the first one where there was no such start.
func (s *groupHistory) burstEnd() int {
	h := s.g.History
	end := 0
	for i := 1; i < len(h.Records); i++ {
		a, b := h.Records[i-1], h.Records[i]
		if len(b.Members) == 0 || end == i-1 && (len(a.Members) == 0 || b.At.Sub(a.At) <= startBurst) {
			end = i
		}
	}
	return end
}

func (s *groupHistory) afterCoordinatorStart(x storm) bool {
	b := s.coordinator()
	return b != nil && !b.Start.IsZero() && !x.from.Before(b.Start) && x.to.Sub(b.Start) <= facts.AfterStart
}

func (s *groupHistory) foundStorm(x storm) diagnose.Outcome {
	ch := s.changedIn()
	o := diagnose.Outcome{Answer: diagnose.Yes, Citations: append([]diagnose.Citation{x.cite}, ch.cites...)}
	if ch.kind == "unknown" {
		o.Missing = append(o.Missing, "what triggers the rebalances: members, topics and partitions are the same as far as is visible")
		o.Decides = "The reasons in the broker's log: “Preparing to rebalance group " + s.g.ID + " … (reason: …)”."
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
	v.Text("group", s.g.ID)
	v.Text("protocol", s.g.Protocol)
	v.Count("rebalances", x.n)
	v.Seconds("span_seconds", x.to.Sub(x.from))
	v.Text("changed", ch.kind)
	v.Text("what", ch.words)
	v.Count("joined_members", ch.joined)
	v.Count("members", max(0, s.current()))
	v.Library(s.library())
	v.Text("assignor", s.assignor())
	o.Facts = v
	o.Past = s.title() + " rebalanced " + say.Plural(x.n, "time", "times") + " in " + say.Ago(max(time.Second, x.to.Sub(x.from)))
	o.Headline = s.title() + " keeps rebalancing" + map[string]string{
		"scaling": ": consumers join one by one", "metadata": ": its topics change", "assignor": ": its assignor changes", "unknown": "; I can't see why",
	}[ch.kind]
	o.Summary = "All its consumers stop reading for a moment each time."
	if !s.classic() || strings.Contains(s.assignor(), "cooperative") {
		o.Summary = "Only the partitions that move pause for a moment each time."
	}
	if ch.kind == "unknown" && len(o.Alternatives) > 1 {
		o.NamesOpen = true
		o.Summary += " It may be a deploy, or consumers that time out."
	}
	return o
}

// assignor is the group's assignor as last seen.
func (s *groupHistory) assignor() string {
	for i := len(s.g.Snapshots) - 1; i >= 0; i-- {
		if a := s.g.Snapshots[i].Assignor; a != "" {
			return a
		}
	}
	if n := len(s.g.History.Records); n > 0 && s.g.History.Usable() {
		return s.g.History.Records[n-1].Assignor
	}
	return ""
}
