package mixed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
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
		fmt.Fprintf(&out, "\n== %s: %s\n", name, summarize(splitThreads(r.Channels[name])))
		bars := r.Score(name)
		w := tabwriter.NewWriter(&out, 0, 0, 3, ' ', 0)
		_, _ = fmt.Fprintln(w, "bar\tcases within it\tmedian, 90 %, most\t")
		for _, b := range bars {
			_, _ = fmt.Fprintf(w, "%s\t%d of %d\t%s\t%s\n", b.Demand, b.Cases-len(b.Misses), b.Cases, formatSpread(b.values), b.formatOutcome())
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

func (b *Bar) formatOutcome() string {
	switch {
	case b.Cases == 0:
		return "no case"
	case b.Met():
		return "met"
	}
	return "MISSED"
}

func summarize(threads []*thread) string {
	var messages, edits int
	var mentionCounts []int
	for _, t := range threads {
		mentions, others := t.listPosts()
		messages, edits, mentionCounts = messages+len(others), edits+len(t.cards)-1, append(mentionCounts, len(mentions))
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
func (r ChannelRun) Transcript(name SetupName) string {
	var out strings.Builder
	fmt.Fprintf(&out, "# %s, in seconds since %s, up to %d. A card stands here whenever its headline changed.\n\n", name, r.Start.UTC().Format("15:04:05 UTC"), r.Until)
	if r.Scenario == ChannelBrokers {
		fmt.Fprintf(&out, "rolling restart from %d; too many fetch sessions from %d; rolling restart with %d slots from %d, done at %d\n", r.WarmUp+15, thrashAt, fixedSlots, fixAt, r.FixedAt)
	}
	for _, g := range slices.SortedStableFunc(slices.Values(r.Groups), func(a, b Group) int { return cmp.Compare(b.FaultAt, a.FaultAt) }) {
		fmt.Fprintf(&out, "%s: %s\n", g.label(), r.describeTruth(g))
	}
	for _, t := range splitThreads(r.Channels[name]) {
		out.WriteString("\n============================== thread\n")
		for i, v := range t.cards {
			if i == 0 || v.Lines[0] != t.cards[i-1].Lines[0] {
				fmt.Fprintf(&out, "\n%s\n%s\n", v.caption("card"), strings.Join(v.Lines, "\n"))
			}
		}
		for _, v := range t.replies {
			if !v.Edit {
				fmt.Fprintf(&out, "\n    %s\n    %s\n", v.caption("reply"), strings.Join(v.Lines, "\n    "))
			}
		}
	}
	return out.String()
}

func (v version) caption(kind string) string {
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
	if g.Trigger != "" {
		text += fmt.Sprintf(", members lost at %v", r.Losses[g.Name])
	}
	if at, recovered := r.recoveredAt(g); recovered {
		text += fmt.Sprintf(", commits at %d", at)
	}
	return text
}
