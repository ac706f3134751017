package slack

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Slack's own tables and charts are new, and not every workspace takes them. The same is
// said in text wherever they can't be.

// natives remembers whether the workspace takes tables and charts.
type natives struct {
	mu  sync.Mutex
	off time.Time
}

// nativesAgain is how long a workspace that refused them isn't asked again.
const nativesAgain = 24 * time.Hour

func (n *natives) wanted() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.off.IsZero() || time.Since(n.off) > nativesAgain
}

func (n *natives) refused() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.off = time.Now()
}

// hasNatives says that a message holds a table or a chart.
func hasNatives(m richtext.Message) bool {
	return slices.ContainsFunc(m.Details, func(d richtext.Detail) bool { return d.Table != nil || d.Chart != nil })
}

// inText leaves tables and charts out: lines and words say the same.
func inText(m richtext.Message) richtext.Message {
	m.Details = slices.Clone(m.Details)
	for i := range m.Details {
		m.Details[i].Table, m.Details[i].Chart = nil, nil
	}
	return m
}

// Bounds of tables and charts (Slack's, but for the cell).
const (
	maxTableRows  = 200
	maxColumns    = 20
	maxCell       = 80
	tablePage     = 5
	maxChartTitle = 50
	maxChartName  = 20
)

// table sets as many rows as room has; left is how many it had not.
func table(title string, t *richtext.Table, room int) (block slackapi.Block, used, left int) {
	cell := func(text string) string { return something(text, maxCell) }
	caption := cell(title)
	b := slackapi.NewDataTableBlock(caption).WithPageSize(tablePage)
	var header []slackapi.DataTableCell
	used = size(caption)

	for _, c := range t.Columns[:min(len(t.Columns), maxColumns)] {
		header = append(header, slackapi.NewDataTableRawTextCell(cell(c)))
		used += size(cell(c))
	}

	b.AddRow(header...)
	for i, r := range t.Rows {
		var row []slackapi.DataTableCell
		need := 0
		for _, c := range r[:min(len(r), len(header))] {
			text := cell(c.Text)
			need += size(text)
			if c.Number == nil {
				row = append(row, slackapi.NewDataTableRawTextCell(text))
			} else {
				row = append(row, slackapi.NewDataTableRawNumberCell(*c.Number).WithText(text))
			}
		}

		if used+need+omission > room || i == maxTableRows || len(row) != len(header) {
			return b, used, len(t.Rows) - i
		}

		used += need
		b.AddRow(row...)
	}

	return b, used, 0
}

// something is a text that is never empty, since Slack wants one.
func something(text string, most int) string {
	if text = plain(richtext.T(text), most); text == "" {
		return "–"
	}
	return text
}

// chart draws the series, with the alert's threshold as a second line. A restart is left to the caption.
func chart(c *diagnose.Chart) slackapi.Block {
	first := max(0, len(c.Values)-diagnose.MaxChart)
	labels, axisTitle := labelSteps(c)

	var series []slackapi.DataVisualizationDataSeries
	addLine := func(name string, valueAt func(step int) float64) {
		var points []slackapi.DataVisualizationDataPoint
		for step := first; step < len(c.Values); step++ {
			points = append(points, slackapi.NewDataVisualizationDataPoint(labels[step], valueAt(step)))
		}

		series = append(series, slackapi.NewDataVisualizationDataSeries(name, points...))
	}

	addLine(something(c.Unit, maxChartName), func(step int) float64 { return c.Values[step] })

	if c.Limit != nil {
		addLine("alert threshold", func(int) float64 { return *c.Limit })
	}

	// Slack's charts have no markers, so a change is a low spike. Among scrapes of errors, it would pass for a burst.
	if c.Change != nil && c.StepSeconds == 0 {
		addLine("change", func(step int) float64 {
			if step != *c.Change {
				return 0
			}
			return slices.Max(c.Values) / 8
		})
	}

	axes := slackapi.NewDataVisualizationAxisConfig(labels[first:]...).WithXLabel(axisTitle)

	return slackapi.NewDataVisualizationBlock(something(c.Title, maxChartTitle), slackapi.NewDataVisualizationLineChart(axes, series...))
}

// labelSteps says of each step how long ago it ended. Slack refuses a label that repeats.
func labelSteps(c *diagnose.Chart) (labels []string, axisTitle string) {
	hasSeconds := c.StepLength()%time.Minute != 0

	for step := range c.Values {
		label := strconv.Itoa(c.MinutesAgo(step))
		if hasSeconds {
			label += fmt.Sprintf(":%02d", int(c.Ago(step).Seconds())%60)
		}

		labels = append(labels, label)
	}

	if c.StepSeconds > 0 {
		return labels, "minutes before the last scrape"
	}

	return labels, "minutes before the last check"
}
