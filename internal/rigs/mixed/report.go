package mixed

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Report gives a line for each miss and each group in doubt, then the figures.
func Report(d Draw) string {
	ways := slices.DeleteFunc([]stage.Via{stage.ViaDiagnose, stage.ViaServe, stage.ViaRestricted}, func(v stage.Via) bool { return len(d.looksByGroup([]stage.Via{v})) == 0 })
	var lines []string
	for _, via := range ways {
		lines = append(lines, d.describeMisses(via)...)
	}
	var sick, healthy, doubted int
	for _, g := range d.Groups {
		switch {
		case g.Doubt != "":
			doubted++
			lines = append(lines, fmt.Sprintf("doubt %s: %s", g.describe(), g.Doubt))
		case g.Sick:
			sick++
		default:
			healthy++
		}
	}
	slices.Sort(lines)
	if d.Scenario.restarts() {
		lines = append(lines, d.describeRestart()...)
	}
	var late stage.Seconds
	for _, l := range d.Looks {
		late = max(late, l.At-l.Due)
	}
	summary := fmt.Sprintf("Seed %d, Kafka %s: %d sick and %d healthy groups, %d more in doubt and not scored. %d looks, at most %d s late.",
		d.Seed, d.Kafka, sick, healthy, doubted, len(d.Looks), late)
	if d.CommitRate > 0 {
		summary += fmt.Sprintf("\nNeighbours wrote %d commit records a second, and %d of their members left.", d.BusyCommits/int64(d.Length), d.Leaves)
	}
	return strings.Join(append(lines, "", summary, "", d.tabulate(ways)), "\n")
}

func (g Group) describe() string {
	traits := string(g.Library)
	if g.KIP848 {
		traits += ", KIP-848"
	}
	if g.Timestamps != "" {
		traits += ", " + string(g.Timestamps) + " timestamps"
	}
	return fmt.Sprintf("%s %s (%s)", g.Form, g.Name, traits)
}

// describeMisses names a look once, with all measures that it fails.
func (d Draw) describeMisses(via stage.Via) (lines []string) {
	figures := Score(d, via)
	failed := map[string][]string{}
	for _, m := range d.measures() {
		for _, miss := range figures[m.name].Misses {
			line := d.describeMiss(miss)
			failed[line] = append(failed[line], string(m.name))
		}
	}
	for line, names := range failed {
		lines = append(lines, line+" fails: "+strings.Join(names, "; "))
	}
	return lines
}

func (d Draw) describeMiss(m Miss) string {
	g, l, f := m.Group, m.Look, m.Look.lead()
	kind, said := "miss", fmt.Sprintf("%s, %s, %s, %s, %q", f.Class, f.Urgency, f.Confidence, l.stateOf(g), f.Headline)
	if l.Group == "" {
		kind, said = "cluster-miss", fmt.Sprintf("listed as %v", l.alarmsAbout(g))
	}
	if l.Error != "" {
		said = fmt.Sprintf("%q", l.Error)
	}
	file := l.evidenceFile()
	if l.Via != stage.ViaDiagnose {
		file = l.answerFile()
	}
	return fmt.Sprintf("%s %s, %s after %d s: %s %s", kind, g.describe(), l.Via, l.At-g.FaultAt, said, d.path(file))
}

func (d Draw) tabulate(ways []stage.Via) string {
	labels, bars := []string{""}, []string{"bar"}
	overall := Score(d, ways...)
	for _, m := range d.measures() {
		labels, bars = append(labels, string(m.name)), append(bars, m.formatBar(overall[m.name]))
	}
	columns := [][]string{append(labels, "faults detected", "time to detection: median, 90 %, most")}
	for _, via := range ways {
		columns = append(columns, d.formatColumn(string(via), via))
	}
	if len(ways) == 2 {
		columns = append(columns, d.formatColumn("worst of both", ways...))
	}
	if d.Scenario != Triggers { // whose bars differ by column
		columns = append(columns, append(bars, "", ""))
	}
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 3, ' ', 0)
	for row := range columns[0] {
		var cells []string
		for _, column := range columns {
			cells = append(cells, column[row])
		}
		_, _ = fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	_ = w.Flush()
	return out.String()
}

func (d Draw) formatColumn(title string, ways ...stage.Via) []string {
	cells, figures := []string{title}, Score(d, ways...)
	for _, m := range d.measures() {
		f := figures[m.name]
		count := len(f.Misses)
		if m.hits {
			count = f.Groups - count
		}
		cells = append(cells, formatShare(count, f.Groups))
	}
	times, spread := d.detectionTimes(ways), "-"
	if n := len(times); n > 0 {
		spread = fmt.Sprintf("%d, %d, %d s", times[n/2], times[n*9/10], times[n-1])
	}
	return append(cells, formatShare(len(times), figures[FalseAllClear].Groups), spread)
}

func formatShare(n, of int) string {
	if of == 0 {
		return "-"
	}
	return fmt.Sprintf("%d/%d (%.1f %%)", n, of, 100*float64(n)/float64(of))
}

func (m measure) formatBar(f Figure) string {
	if m.bar == nil || f.Groups == 0 {
		return ""
	}
	result := "met"
	if 100*len(f.Misses) > *m.bar*f.Groups {
		result = "MISSED"
	}
	switch {
	case m.hits:
		return fmt.Sprintf("≥ %d %% %s", 100-*m.bar, result)
	case *m.bar == 0:
		return "0 " + result
	}
	return fmt.Sprintf("≤ %d %% %s", *m.bar, result)
}
