package slack

import (
	"slices"
	"strconv"
	"sync"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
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
func hasNatives(m playbooks.Message) bool {
	return slices.ContainsFunc(m.Details, func(d playbooks.Detail) bool { return d.Table != nil || d.Chart != nil })
}

// inText leaves tables and charts out: lines and words say the same.
func inText(m playbooks.Message) playbooks.Message {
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
func table(title string, t *playbooks.Table, room int) (block slackapi.Block, used, left int) {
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
	if text = plain(playbooks.T(text), most); text == "" {
		return "–"
	}
	return text
}

// chart draws the course. The alert's threshold is a second line, and a restart or a change a spike as high
// as the chart: Slack's charts have no markers.
func chart(c *diagnose.Chart) slackapi.Block {
	var at []string
	var course, limit []slackapi.DataVisualizationDataPoint
	for i := max(0, len(c.Values)-diagnose.MaxChart); i < len(c.Values); i++ {
		label := strconv.Itoa(c.MinutesAgo(i))
		at = append(at, label)
		course = append(course, slackapi.NewDataVisualizationDataPoint(label, c.Values[i]))

		if c.Limit != nil {
			limit = append(limit, slackapi.NewDataVisualizationDataPoint(label, *c.Limit))
		}
	}

	series := []slackapi.DataVisualizationDataSeries{slackapi.NewDataVisualizationDataSeries(something(c.Unit, maxChartName), course...)}
	if len(limit) > 0 {
		series = append(series, slackapi.NewDataVisualizationDataSeries("alert threshold", limit...))
	}

	// A spike as high as the peak would cover a burst in the same step.
	addSpike := func(name string, step *int, shareOfPeak float64) {
		if step == nil {
			return
		}

		var points []slackapi.DataVisualizationDataPoint
		for i, label := range at {
			height := 0.0
			if i+len(c.Values)-len(at) == *step {
				height = shareOfPeak * slices.Max(c.Values)
			}
			points = append(points, slackapi.NewDataVisualizationDataPoint(label, height))
		}

		series = append(series, slackapi.NewDataVisualizationDataSeries(name, points...))
	}

	addSpike("broker restart", c.Restart, 0.25)
	addSpike("change", c.Change, 0.125)
	axes := slackapi.NewDataVisualizationAxisConfig(at...).WithXLabel("minutes before the last check")

	return slackapi.NewDataVisualizationBlock(something(c.Title, maxChartTitle), slackapi.NewDataVisualizationLineChart(axes, series...))
}
