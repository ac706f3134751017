package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// passage is one entry of a story.
type passage struct {
	at        time.Duration
	who, text string
}

// Tell writes what happened to a group and what Slack said of it, in order of time, each line beside the group's true
// state: the age of its oldest unprocessed record, and the records written and processed in the last minute.
func Tell(run truth.Run, transcript []Message, group string) string {
	h := newHearing(run, transcript)
	g := h.groups[group]
	passages := slices.Concat(h.tellTruth(g), h.tellSlack(group), h.tellPaging(group))
	for _, c := range Judge(run, transcript).ListFailures() {
		if len(c.Groups) == 0 || slices.Contains(c.Groups, group) {
			passages = append(passages, passage{c.At, "JUDGE", c.Bar.describeFailure()})
		}
	}
	slices.SortStableFunc(passages, func(a, b passage) int { return cmp.Compare(a.at, b.at) })

	const row = "%-8s %7s %8s %9s  %-7s %s\n"
	var out strings.Builder
	fmt.Fprintf(&out, "seed %d, group %s, topic %s\n%s\n\n", run.Seed, g.Name, g.Topic, g.Group)
	fmt.Fprintf(&out, row, "time", "oldest", "written", "processed", "who", "what")
	for _, p := range passages {
		minute, written := truth.Span{From: p.at - time.Minute, To: p.at}, int64(0)
		for _, partition := range g.Partitions {
			written += partition.Written.Count(minute)
		}
		text := strings.ReplaceAll(p.text, "\n", "\n"+strings.Repeat(" ", len(fmt.Sprintf(row, "", "", "", "", "", ""))-1))
		fmt.Fprintf(&out, row, formatClock(p.at), g.MeasureWait(p.at).Round(time.Second), fmt.Sprint(written), fmt.Sprint(countRead(g.Partitions, minute)), p.who, text)
	}
	return out.String()
}

func (h *hearing) tellTruth(g *truth.Group) (all []passage) {
	for _, e := range slices.Concat(g.Events, h.BrokerEvents) {
		if e.Kind.IsFault() {
			all = append(all, passage{e.At, "FAULT", e.String()}, passage{e.End(), "truth", "mended: " + string(e.Kind)})
		} else if e.End() >= draw.LeadIn {
			all = append(all, passage{e.At, "truth", e.String()})
		}
	}
	for _, m := range h.BotFailures {
		all = append(all, passage{m.At, "MISHAP", m.String()})
	}
	for _, a := range h.Actions {
		if a.Group == g.Name {
			all = append(all, passage{a.At, "PERSON", a.Act.String()})
		}
	}
	for _, l := range g.Losses {
		if l.At >= draw.LeadIn {
			all = append(all, passage{l.At, "truth", fmt.Sprintf("lost %s: %s", l.Client, l.Reason)})
		}
	}
	for _, e := range h.episodes[g.Name] {
		for _, o := range e.outages {
			all = append(all, passage{o.From, "OUTAGE", "begins"}, passage{o.To, "truth", "the outage ends"})
		}
		if e.To < draw.End {
			all = append(all, passage{e.To, "truth", "recovered"})
		}
	}
	return all
}

// tellPaging gives the group's alerts, and each change of its series and its listed reasons.
func (h *hearing) tellPaging(group string) (all []passage) {
	for _, a := range h.Paging.Alerts {
		if a.Labels[string(GroupLabel)] == group || a.Labels[string(BrokerLabel)] != "" {
			all = append(all, passage{a.From, "pager", fmt.Sprint("fires: ", a.Labels)}, passage{a.To, "pager", fmt.Sprint("ends: ", a.Labels)})
		}
	}

	wasActNow := false
	for _, scrape := range h.Paging.Scrapes {
		if isActNow := slices.Contains(scrape.ActNow, group); isActNow != wasActNow {
			all = append(all, passage{scrape.At, "metric", fmt.Sprint("Act now: ", isActNow)})
			wasActNow = isActNow
		}
	}

	var before []reason
	for _, list := range h.Paging.Lists {
		reasons := slices.DeleteFunc(readReasons(list), func(r reason) bool { return r.subject != Subject{GroupLabel, group} })
		if slices.Equal(reasons, before) {
			continue
		}

		words := "no reason"
		if len(reasons) > 0 {
			words = reasons[0].words
		}
		all = append(all, passage{list.At, "list", words})
		before = reasons
	}

	return all
}

// tellSlack gives a card whenever its colour, cause or groups change, and each mention.
func (h *hearing) tellSlack(group string) (all []passage) {
	for n, t := range h.threads {
		if !slices.ContainsFunc(t.cards, func(c card) bool { return c.isAboutBrokers() || slices.Contains(c.groups, group) }) {
			continue
		}
		var last card
		for _, c := range t.cards {
			if c.colour != last.colour || c.class != last.class || !slices.Equal(c.groups, last.groups) {
				lines := slices.DeleteFunc(slices.Clone(c.Lines), func(line string) bool { return strings.HasPrefix(line, smallPrint) || strings.HasPrefix(line, "[ ") })
				lines[0] += fmt.Sprintf(" [%s]", cmp.Or(c.class, "no cause"))
				all = append(all, passage{c.At, fmt.Sprintf("card %d", n+1), strings.Join(lines[:min(len(lines), 3)], "\n")})
			}
			last = c
		}
		for _, m := range t.mentions {
			all = append(all, passage{m.At, "MENTION", fmt.Sprintf("in the thread of card %d", n+1)})
		}
	}
	return all
}
