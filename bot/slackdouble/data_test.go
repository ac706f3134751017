package slackdouble

import (
	"fmt"
	"strings"
	"testing"
)

// aTable has rows besides its header.
func aTable(rows, columns int, text string) object {
	var all []any
	for range rows + 1 {
		var row []any
		for range columns {
			row = append(row, object{"type": "raw_text", "text": text})
		}
		all = append(all, row)
	}
	return object{"type": "data_table", "caption": "c", "rows": all}
}

// aChart has series of points; name and label are how long those are.
func aChart(series, points, name, label int) object {
	var categories, data, all []any
	for i := range points {
		at := fmt.Sprintf("%0*d", label, i)
		categories = append(categories, at)
		data = append(data, object{"label": at, "value": 1.0})
	}
	for i := range series {
		all = append(all, object{"name": fmt.Sprintf("%0*d", name, i), "data": data})
	}
	return object{"type": "data_visualization", "title": "t", "chart": object{"type": "line", "series": all, "axis_config": object{"categories": categories}}}
}

func with(o object, key string, v any) object {
	o[key] = v
	return o
}

func withAxis(key string, v any) object {
	o := aChart(1, 2, 1, 1)
	axes, _ := o["chart"].(object)["axis_config"].(object)
	axes[key] = v
	return o
}

// brokenData breaks each constraint of tables and charts, by the names that others
// published.
func brokenData() map[string]object {
	x := func(n int) string { return strings.Repeat("x", n) }
	pie := with(aChart(1, 2, 1, 1), "chart", object{"type": "pie", "segments": []any{}}) // the double has none
	twice := aChart(1, 2, 1, 1)
	twice["chart"].(object)["axis_config"] = object{"categories": []any{"0", "0"}}
	ragged := aTable(2, 2, "x")
	ragged["rows"].([]any)[1] = []any{object{"type": "raw_text", "text": "x"}}
	numbered := aTable(1, 1, "x")
	numbered["rows"].([]any)[0] = []any{object{"type": "raw_number", "value": 1.0}}
	return map[string]object{
		"data_table.rows.min_items": aTable(0, 1, "x"), "data_table.rows.max_items": aTable(201, 1, "x"),
		"data_table.columns.min_items": aTable(1, 0, "x"), "data_table.columns.max_items": aTable(1, 21, "x"),
		"data_table.page_size.min": with(aTable(1, 1, "x"), "page_size", 0.0), "data_table.page_size.max": with(aTable(1, 1, "x"), "page_size", 101.0),
		"data_table.cell_text.min_length": aTable(1, 1, ""), "data_table.content.max_length": aTable(200, 1, x(100)),
		"data_visualization.title.max_length":   with(aChart(1, 2, 1, 1), "title", x(51)),
		"data_visualization.segments.min_items": pie, "data_visualization.segments.max_items": pie,
		"data_visualization.segment.label.max_length": pie, "data_visualization.segment.value.exclusive_min": pie,
		"data_visualization.series.min_items": aChart(0, 2, 1, 1), "data_visualization.series.max_items": aChart(7, 2, 1, 1),
		"data_visualization.series_name.max_length": aChart(1, 2, 21, 1),
		"data_visualization.data.min_items":         aChart(1, 0, 1, 1), "data_visualization.data.max_items": aChart(1, 21, 1, 2),
		"data_visualization.point_label.max_length": aChart(1, 2, 1, 21),
		"data_visualization.categories.min_items":   withAxis("categories", []any{}), "data_visualization.categories.max_items": aChart(1, 21, 1, 2),
		"data_visualization.category_label.max_length": aChart(1, 2, 1, 21), "data_visualization.axis_label.max_length": withAxis("x_label", x(51)),
		"a category twice": twice, "a point that is no category": withAxis("categories", []any{"0", "7"}),
		"rows of different length": ragged, "a number as header": numbered,
	}
}

func TestTablesAndCharts(t *testing.T) {
	for name, o := range map[string]object{"table": aTable(200, 20, "x"), "chart": aChart(6, 20, 20, 20)} {
		if err := checkBlocks([]object{o}, DefaultLimits()); err != nil {
			t.Errorf("a %s at its limits is refused: %v", name, err)
		}
	}
	for name, o := range brokenData() {
		if err := checkBlocks([]object{o}, DefaultLimits()); err == nil || err.word != "invalid_blocks" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The page shows them, and nothing in them is markup.
func TestTablesAndChartsAreDrawn(t *testing.T) {
	m := &Message{Blocks: []object{aTable(7, 2, "<b>x</b>"), with(aChart(2, 5, 1, 1), "title", "<i>Lag</i>")}}
	got := string(messageHTML(m))
	for _, want := range []string{"<td>&lt;b&gt;x&lt;/b&gt;</td>", "All 7 rows", `<tr class="later">`, "&lt;i&gt;Lag&lt;/i&gt;", `<polyline class="line1"`} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
}
