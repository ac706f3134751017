package slackdouble

import (
	"fmt"
	"html"
	"slices"
	"strings"
)

// Tables and charts: what Slack takes of them, and how the page draws them.

// dataTable checks a data_table. Its first row is the header.
func (c *blockCheck) dataTable(path string, b object) {
	if !c.keys(path, b, "caption rows", "block_id page_size row_header_column_index") {
		return
	}
	before := c.total
	c.str(path+"/caption", b["caption"], 1, c.lim.TableText)
	columns := 0
	for y, r := range c.list(path+"/rows", b["rows"], 2, c.lim.TableRows) {
		at := fmt.Sprintf("%s/rows/%d", path, y)
		row := c.list(at, r, 1, c.lim.TableColumns)
		if y == 0 {
			columns = len(row)
		} else if len(row) != columns {
			c.fail(at, "must have as many cells as the header")
		}
		for x, cell := range row {
			c.cell(fmt.Sprintf("%s/%d", at, x), cell, y == 0)
		}
	}
	if c.total-before > c.lim.TableText {
		c.fail(path+"/rows", "no more than %d characters allowed in all tables", c.lim.TableText)
	}
	if n, there := b["page_size"]; there {
		c.number(path+"/page_size", n, 1, 100)
	}
	if n, there := b["row_header_column_index"]; there {
		c.number(path+"/row_header_column_index", n, 0, float64(columns-1))
	}
}

func (c *blockCheck) cell(path string, v any, header bool) {
	o, _ := v.(object)
	switch kind := o["type"]; {
	case kind == "raw_text":
		c.keys(path, o, "text", "")
		c.str(path+"/text", o["text"], 1, c.lim.TableText)
	case kind == "raw_number" && !header:
		c.keys(path, o, "value", "text")
		if _, ok := o["value"].(float64); !ok {
			c.fail(path+"/value", "must be a number")
		}
		if text, there := o["text"]; there {
			c.str(path+"/text", text, 1, c.lim.TableText)
		}
	default:
		c.fail(path+"/type", "unsupported type: %v", kind)
	}
}

func (c *blockCheck) number(path string, v any, least, most float64) {
	if n, ok := v.(float64); !ok || n < least || n > most || n != float64(int(n)) {
		c.fail(path, "must be a whole number from %v to %v", least, most)
	}
}

// dataVisualization checks a chart with axes; the bot draws no pies.
func (c *blockCheck) dataVisualization(path string, b object) {
	if !c.keys(path, b, "title chart", "block_id") {
		return
	}
	c.str(path+"/title", b["title"], 1, c.lim.ChartTitle)
	chart, _ := b["chart"].(object)
	at := path + "/chart"
	if kind := chart["type"]; kind != "line" && kind != "bar" && kind != "area" {
		c.fail(at+"/type", "unsupported type: %v", kind)
		return
	}
	if !c.keys(at, chart, "series axis_config", "") {
		return
	}
	axes, _ := chart["axis_config"].(object)
	c.keys(at+"/axis_config", axes, "categories", "x_label y_label")
	categories := c.list(at+"/axis_config/categories", axes["categories"], 1, c.lim.ChartPoints)
	for i, x := range categories {
		c.str(fmt.Sprintf("%s/axis_config/categories/%d", at, i), x, 1, c.lim.ChartLabel)
		if slices.Index(categories, x) != i {
			c.fail(fmt.Sprintf("%s/axis_config/categories/%d", at, i), "must be unique")
		}
	}
	for _, label := range []string{"x_label", "y_label"} {
		if x, there := axes[label]; there {
			c.str(at+"/axis_config/"+label, x, 1, c.lim.ChartTitle)
		}
	}
	names := map[any]bool{}
	for i, s := range c.list(at+"/series", chart["series"], 1, c.lim.ChartSeries) {
		c.series(fmt.Sprintf("%s/series/%d", at, i), s, categories, names)
	}
}

// series has one point for each category.
func (c *blockCheck) series(path string, v any, categories []any, names map[any]bool) {
	o, _ := v.(object)
	if !c.keys(path, o, "name data", "") {
		return
	}
	if c.str(path+"/name", o["name"], 1, c.lim.ChartLabel); names[o["name"]] {
		c.fail(path+"/name", "must be unique")
	}
	names[o["name"]] = true
	var labels []any
	for i, p := range c.list(path+"/data", o["data"], 1, c.lim.ChartPoints) {
		at := fmt.Sprintf("%s/data/%d", path, i)
		point, _ := p.(object)
		c.keys(at, point, "label value", "")
		if _, ok := point["value"].(float64); !ok {
			c.fail(at+"/value", "must be a number")
		}
		if !slices.Contains(categories, point["label"]) || slices.Contains(labels, point["label"]) {
			c.fail(at+"/label", "must be one of the categories, once")
		}
		labels = append(labels, point["label"])
	}
	if len(labels) != len(categories) {
		c.fail(path+"/data", "must have a point for each category")
	}
}

// rows are the texts of a table, the header first.
func rows(b object) [][]string {
	var out [][]string
	all, _ := b["rows"].([]any)
	for _, r := range all {
		cells, _ := r.([]any)
		var row []string
		for _, v := range cells {
			o, _ := v.(object)
			text, ok := o["text"].(string)
			if !ok {
				text = fmt.Sprint(o["value"])
			}
			row = append(row, text)
		}
		out = append(out, row)
	}
	return out
}

// tableHTML draws the first page of a table; the others fold out.
func tableHTML(b *strings.Builder, block object) {
	page := 5
	if n, ok := block["page_size"].(float64); ok {
		page = int(n)
	}
	caption, _ := block["caption"].(string)
	fmt.Fprintf(b, `<div class="data"><table><caption>%s</caption>`, html.EscapeString(caption))
	all := rows(block)
	for y, row := range all {
		tag := "td"
		if y == 0 {
			tag = "th"
		}
		if y > page {
			b.WriteString(`<tr class="later">`)
		} else {
			b.WriteString("<tr>")
		}
		for _, text := range row {
			fmt.Fprintf(b, "<%s>%s</%s>", tag, html.EscapeString(text), tag)
		}
		b.WriteString("</tr>")
	}
	b.WriteString("</table>")
	if n := len(all) - 1; n > page {
		fmt.Fprintf(b, `<details class="context"><summary>All %d rows</summary></details>`, n)
	}
	b.WriteString("</div>")
}

// The size of a chart's drawing.
const (
	chartWide = 330.0
	chartHigh = 90.0
)

// chartHTML draws the lines of a chart.
func chartHTML(b *strings.Builder, block object) {
	title, _ := block["title"].(string)
	chart, _ := block["chart"].(object)
	axes, _ := chart["axis_config"].(object)
	series, _ := chart["series"].([]any)
	most := 1.0
	for _, s := range series {
		for _, v := range values(s) {
			most = max(most, v)
		}
	}
	fmt.Fprintf(b, `<figure class="data"><figcaption>%s</figcaption><svg viewBox="-45 -10 %.0f %.0f" role="img" aria-label="%s">`,
		html.EscapeString(title), chartWide+60, chartHigh+50, html.EscapeString(title))
	fmt.Fprintf(b, `<path class="axes" d="M0 0V%.0fH%.0f"/><text x="-6" y="8" text-anchor="end">%s</text><text x="-6" y="%.0f" text-anchor="end">0</text>`,
		chartHigh, chartWide, html.EscapeString(fmt.Sprintf("%.0f", most)), chartHigh)
	categories, _ := axes["categories"].([]any)
	for i, label := range categories {
		if every := max(1, len(categories)/5); (len(categories)-1-i)%every == 0 {
			fmt.Fprintf(b, `<text x="%.1f" y="%.0f" text-anchor="middle">%s</text>`, across(i, len(categories)), chartHigh+15, html.EscapeString(fmt.Sprint(label)))
		}
	}
	label, _ := axes["x_label"].(string)
	fmt.Fprintf(b, `<text x="%.0f" y="%.0f" text-anchor="middle">%s</text>`, chartWide/2, chartHigh+32, html.EscapeString(label))
	for n, s := range series {
		var at []string
		all := values(s)
		for i, v := range all {
			at = append(at, fmt.Sprintf("%.1f,%.1f", across(i, len(all)), chartHigh*(1-v/most)))
		}
		fmt.Fprintf(b, `<polyline class="line%d" points="%s"/>`, n, strings.Join(at, " "))
	}
	b.WriteString(`</svg><p class="context">`)
	for n, s := range series {
		o, _ := s.(object)
		fmt.Fprintf(b, `<span class="line%d">%s</span> `, n, html.EscapeString(fmt.Sprint(o["name"])))
	}
	b.WriteString("</p></figure>")
}

func across(i, n int) float64 { return chartWide * float64(i) / float64(max(1, n-1)) }

func values(series any) []float64 {
	o, _ := series.(object)
	data, _ := o["data"].([]any)
	var out []float64
	for _, p := range data {
		point, _ := p.(object)
		v, _ := point["value"].(float64)
		out = append(out, v)
	}
	return out
}
