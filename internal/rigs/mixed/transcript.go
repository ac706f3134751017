package mixed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Report has a table of bars for each set-up, and the misses below it.
func (r ChannelRun) Report() string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s, seed %d, Kafka %s, %d groups, %d of %d s played\n", r.Scenario, r.Seed, r.Kafka, len(r.Groups), r.Until, r.Length)
	for _, g := range r.Groups {
		if doubt := r.findDoubt(g); doubt != "" {
			fmt.Fprintf(&out, "doubt: %s: %s\n", g.label(), doubt)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Channels)) {
		fmt.Fprintf(&out, "\n== %s: %s\n", name, summarize(stage.SplitThreads(r.Channels[name])))
		for _, d := range r.Deeds[name] {
			if d.Skipped != "" {
				fmt.Fprintf(&out, "skipped at %d s, %s: %s: %s\n", d.At, d.Group, d.Action, d.Skipped)
			}
		}
		bars := r.Score(name)
		w := tabwriter.NewWriter(&out, 0, 0, 3, ' ', 0)
		_, _ = fmt.Fprintln(w, "bar\tcases within it\tmedian, 90 %, most\t")
		for _, b := range bars {
			_, _ = fmt.Fprintf(w, "%s\t%d of %d\t%s\t%s\n", b.Demand, b.Cases-len(b.Misses), b.Cases, formatSpread(b.Values), b.FormatOutcome())
		}
		_ = w.Flush()
		for _, b := range bars {
			if len(b.Misses) > 0 {
				fmt.Fprintf(&out, "\nmisses of %s\n    %s\n", b.Demand, strings.Join(b.Misses, "\n    "))
			}
		}
	}
	return out.String()
}

func summarize(threads []*stage.Thread) string {
	var messages, edits int
	var mentionCounts []int
	for _, t := range threads {
		mentions, others := t.ListPosts()
		messages, edits, mentionCounts = messages+len(others), edits+len(t.Cards)-1, append(mentionCounts, len(mentions))
	}
	return fmt.Sprintf("%d threads, %d messages beside mentions, %d edits of cards; mentions in a thread: %s", len(threads), messages, edits, formatSpread(mentionCounts))
}

func formatSpread(values []int) string {
	if len(values) == 0 {
		return "-"
	}
	v := slices.Sorted(slices.Values(values))
	return fmt.Sprintf("%d, %d, %d", v[len(v)/2], v[len(v)*9/10], v[len(v)-1])
}

// Transcript is a set-up's channel for a person to read, below the truth.
func (r ChannelRun) Transcript(name stage.SetupName) string {
	var out strings.Builder
	fmt.Fprintf(&out, "# %s, in seconds since %s, up to %d. A card stands here whenever its headline, claim or step changed.\n\n", name, r.Start.UTC().Format("15:04:05 UTC"), r.Until)
	if r.Scenario == ChannelBrokers {
		fmt.Fprintf(&out, "rolling restart from %d; too many fetch sessions from %d; rolling restart with %d slots from %d, done at %d\n", r.WarmUp+15, thrashAt, fixedSlots, fixAt, r.FixedAt)
	}
	for _, g := range slices.SortedStableFunc(slices.Values(r.Groups), func(a, b Group) int { return cmp.Compare(b.FaultAt, a.FaultAt) }) {
		fmt.Fprintf(&out, "%s: %s\n", g.label(), r.describeTruth(g))
	}
	for _, t := range stage.SplitThreads(r.Channels[name]) {
		out.WriteString("\n============================== thread\n")
		passages := slices.Concat(r.tellActs(name, t), tellMessages(t))
		slices.SortStableFunc(passages, func(a, b stage.Passage) int { return cmp.Compare(a.At, b.At) })
		for _, p := range passages {
			fmt.Fprintf(&out, "\n%s%s\n", p.Indent, strings.Join(p.Lines, "\n"+p.Indent))
		}
	}
	return out.String()
}

func tellVersion(v stage.Version, kind, indent string) stage.Passage {
	return stage.Passage{At: v.At, Indent: indent, Lines: append([]string{formatCaption(v, kind)}, v.Lines...)}
}

func tellMessages(t *stage.Thread) (all []stage.Passage) {
	for i, v := range t.Cards {
		if i == 0 || digest(v) != digest(t.Cards[i-1]) {
			all = append(all, tellVersion(v, "card", ""))
		}
	}
	for _, v := range t.Replies {
		if !v.Edit {
			all = append(all, tellVersion(v, "reply", "    "))
		}
	}
	return all
}

// digest leaves out what changes with the figures alone.
func digest(v stage.Version) string {
	said, _ := findClaim(v)
	return v.Lines[0] + said.clause + findStep(v)
}

// tellActs gives what the responder did to the groups that a thread names, and on its card.
func (r ChannelRun) tellActs(name stage.SetupName, t *stage.Thread) (all []stage.Passage) {
	tell := func(a Act, group string) {
		all = append(all, stage.Passage{At: a.At, Indent: ">>> ", Lines: []string{fmt.Sprintf("at %d s, %s: the responder %s", a.At, group, a.Action.describe())}})
	}
	for _, g := range r.Groups {
		for _, a := range g.Acts {
			if !a.Action.isInSlack() && a.At <= r.Until && isAbout(t, g) {
				tell(a, g.Name)
			}
		}
	}
	for _, d := range r.Deeds[name] {
		if d.TS != t.Cards[0].TS || d.Skipped != "" {
			continue
		}
		tell(d.Act, d.Group)
		if v, found := findAnswer(r.Private[name], d.Group, d.At); found && d.Action.asks() {
			all = append(all, tellVersion(v, "private answer", "    "))
		}
	}
	return all
}

func formatCaption(v stage.Version, kind string) string {
	if v.Mentions {
		kind += " with a mention"
	}
	return fmt.Sprintf("%s at %d s", kind, v.At)
}

func (r ChannelRun) describeTruth(g Group) string {
	switch {
	case !g.Sick && g.Period > 0:
		return fmt.Sprintf("healthy, period %d", g.Period)
	case !g.Sick:
		return "healthy"
	case g.Lasts == 0:
		return fmt.Sprintf("fault at %d, due at %d, never mended", g.FaultAt, g.ScoredFrom)
	}
	text := fmt.Sprintf("fault at %d, due at %d, mended at %d", g.FaultAt, g.ScoredFrom, g.mendedAt())
	if g.FrozenAt > 0 {
		text = fmt.Sprintf("a member frozen at %d, %s", g.FrozenAt, text)
	}
	if g.Trigger != "" {
		text += fmt.Sprintf(", members lost at %v", r.Losses[g.Name])
	}
	if at, recovered := r.recoveredAt(g); recovered {
		text += fmt.Sprintf(", commits at %d", at)
	}
	return text
}
