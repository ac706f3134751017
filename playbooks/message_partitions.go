package playbooks

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// TitlePartitions heads the partitions of a group.
const TitlePartitions = "Partitions"

// maxPartitions bounds those that a message names.
const maxPartitions = 3

// partitionDetail names the partitions that matter; a group that moves everywhere has none.
func partitionDetail(d diagnose.Diagnosis) []Detail {
	all := slices.DeleteFunc(slices.Clone(d.Partitions), func(l diagnose.PartitionLine) bool { return !l.StandsOut })
	if len(all) == 0 {
		return nil
	}

	out := Detail{Title: TitlePartitions, Lines: PartitionLines(first(maxPartitions, all)), Table: partitionTable(first(maxRows, all))}
	if more := len(all) - maxPartitions; more > 0 {
		out.Lines = append(out.Lines, T(say.Plural(more, "other partition lags", "other partitions lag")+" too"))
	}

	return []Detail{out}
}

// maxRows bounds a table in the first reply; people turn its pages.
const maxRows = 20

// partitionTable holds what partitionDetail says, of more partitions.
func partitionTable(ls []diagnose.PartitionLine) *Table {
	if len(ls) == 0 {
		return nil
	}

	number := func(text string, n float64) Cell { return Cell{Text: text, Number: &n} }
	t := &Table{Columns: []string{"Partition", "Lag", "Behind", "Growth", "Consumer"}}
	if ls[0].Memberless { // they are of one group
		t.Columns = t.Columns[:len(t.Columns)-1]
	}

	for _, l := range ls {
		behind := "–"
		pace := "–"
		if l.Waiting > 0 && l.BehindSeconds > 0 {
			behind = say.Span(time.Duration(l.BehindSeconds) * time.Second)
		}

		gains, known := lagGrowth(l)
		if known {
			pace = formatGrowth(gains)
		}

		reader := Clean(cmp.Or(l.Member, l.Consumer), maxName)
		if reader == "" {
			reader = "unassigned"
		}

		t.Rows = append(t.Rows, []Cell{
			{Text: Clean(l.Partition, maxName)}, number(say.Count(l.Waiting), float64(l.Waiting)), number(behind, float64(l.BehindSeconds)), number(pace, gains), {Text: reader},
		}[:len(t.Columns)])
	}

	return t
}

// chartDetail is the chart of a diagnosis with its words.
func chartDetail(d diagnose.Diagnosis) []Detail {
	if d.Chart == nil {
		return nil
	}
	return []Detail{{Title: d.Chart.Title + ":", Text: T(d.Chart.Words), Chart: d.Chart}}
}

// PartitionLines says how far a group is in each partition, as in
// "pay-0: lag 2,832 (24 min), +118/min · stuck since 11:02 · consumer pay-1".
func PartitionLines(ls []diagnose.PartitionLine) []Rich {
	var out []Rich
	for _, l := range ls {
		var line dottedLine
		lag := "lag " + say.Count(l.Waiting)
		if l.Waiting > 0 && l.BehindSeconds >= 60 {
			lag += " (oldest record: " + say.Span(time.Duration(l.BehindSeconds)*time.Second) + ")"
			if gains, ok := lagGrowth(l); ok && int(gains) != 0 {
				lag += ", " + formatGrowth(gains)
			}
		}

		line.addText(lag)
		if l.StillSince.IsZero() {
			line.addTime("should catch up by ", l.LevelAt)
		}

		line.addTime("stuck since ", l.StillSince)
		if l.Consumer != "" {
			line.addText("consumer " + Clean(cmp.Or(l.Member, l.Consumer), maxName))
		} else if !l.Memberless {
			line.addText("unassigned")
		}

		out = append(out, append(Rich{{Text: l.Partition + ": "}}, line.spans...))
	}

	return out
}

// lagGrowth is in records a minute. A stuck partition's lag can't shrink: such a rate was
// measured before it got stuck.
func lagGrowth(l diagnose.PartitionLine) (float64, bool) {
	if l.Gains == nil || (*l.Gains < 0 && !l.StillSince.IsZero()) {
		return 0, false
	}
	return *l.Gains, true
}

func formatGrowth(perMinute float64) string {
	if perMinute < 0 {
		return say.Count(perMinute) + "/min"
	}
	return "+" + say.Count(perMinute) + "/min"
}
