package wording

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// TitlePartitions heads the partitions of a group.
const TitlePartitions = "Partitions"

// maxPartitions bounds the partitions that the lines of a message name.
const maxPartitions = 3

// maxRows bounds a table in the first reply; people turn its pages.
const maxRows = 20

// partitionDetail names the partitions that stand out. A group that makes progress everywhere has none.
func partitionDetail(diagnosis diagnose.Diagnosis) []richtext.Detail {
	partitions := richtext.Without(diagnosis.Partitions, func(p diagnose.PartitionLine) bool { return !p.StandsOut })
	if len(partitions) == 0 {
		return nil
	}

	lines := PartitionLines(richtext.First(maxPartitions, partitions))
	if more := len(partitions) + diagnosis.MoreStandingOut - len(lines); more > 0 {
		lines = append(lines, richtext.T(say.Plural(more, "other partition lags", "other partitions lag")+" too"))
	}

	return []richtext.Detail{{Title: TitlePartitions, Lines: lines, Table: PartitionTable(richtext.First(maxRows, partitions))}}
}

// PartitionTable holds in columns what [PartitionLines] says.
func PartitionTable(partitions []diagnose.PartitionLine) *richtext.Table {
	if len(partitions) == 0 {
		return nil
	}

	columns := []string{"Partition", "Lag", "Behind", "Growth", "Consumer"}
	if partitions[0].Memberless { // all are of one group, so none has a consumer
		columns = columns[:len(columns)-1]
	}

	table := &richtext.Table{Columns: columns}
	for _, partition := range partitions {
		row := partitionRow(partition)
		table.Rows = append(table.Rows, row[:len(columns)])
	}

	return table
}

func partitionRow(partition diagnose.PartitionLine) []richtext.Cell {
	behind := "–"
	if partition.Waiting > 0 && partition.BehindSeconds > 0 {
		behind = formatBehind(partition)
	}

	growth := "–"
	perMinute, isKnown := lagGrowth(partition)
	if isKnown {
		growth = formatGrowth(perMinute)
	}

	numberCell := func(text string, n float64) richtext.Cell { return richtext.Cell{Text: text, Number: &n} }

	lag := say.Count(partition.Waiting)
	if partition.LagUnknown {
		lag = "–"
	}

	return []richtext.Cell{
		{Text: richtext.Clean(partition.Partition, richtext.MaxName)},
		numberCell(lag, float64(partition.Waiting)),
		numberCell(behind, float64(partition.BehindSeconds)),
		numberCell(growth, perMinute),
		{Text: cmp.Or(nameConsumer(partition), "unassigned")},
	}
}

// PartitionLines says how far a group is in each partition, as in
// "pay-0: lag 2,832 (24 min), +118/min · stuck since 11:02 · consumer pay-1".
func PartitionLines(ls []diagnose.PartitionLine) []richtext.Rich {
	var lines []richtext.Rich
	for _, partition := range ls {
		var line dottedLine
		line.addText(describePartitionLag(partition))

		if partition.StillSince.IsZero() {
			line.addTime("should catch up by ", partition.LevelAt)
		} else {
			line.addTime("stuck since ", partition.StillSince)
		}

		if partition.Consumer != "" {
			line.addText("consumer " + nameConsumer(partition))
		} else if !partition.Memberless {
			line.addText("unassigned")
		}

		lines = append(lines, append(richtext.T(partition.Partition+": "), line.spans...))
	}

	return lines
}

// describePartitionLag gives a partition's lag, with its age and growth once it is a minute old.
func describePartitionLag(partition diagnose.PartitionLine) string {
	if partition.LagUnknown {
		return "lag unknown"
	}

	words := "lag " + say.Count(partition.Waiting)
	if partition.Waiting <= 0 || partition.BehindSeconds < 60 {
		return words
	}

	words += " (" + formatBehind(partition) + " behind)"
	if perMinute, isKnown := lagGrowth(partition); isKnown && int(perMinute) != 0 {
		words += ", " + formatGrowth(perMinute)
	}

	return words
}

func nameConsumer(partition diagnose.PartitionLine) string {
	return richtext.Clean(cmp.Or(partition.Member, partition.Consumer), richtext.MaxName)
}

// lagGrowth returns how fast a partition's lag grows, in records a minute, and whether that is known. A stuck
// partition's lag can't shrink: such a rate was measured before it got stuck.
func lagGrowth(partition diagnose.PartitionLine) (float64, bool) {
	isStuck := !partition.StillSince.IsZero()
	if partition.Gains == nil || (isStuck && *partition.Gains < 0) {
		return 0, false
	}

	return *partition.Gains, true
}

func formatGrowth(perMinute float64) string {
	if perMinute < 0 {
		return say.Count(perMinute) + "/min"
	}
	return "+" + say.Count(perMinute) + "/min"
}

// formatBehind words the age of a partition's oldest unread record.
func formatBehind(partition diagnose.PartitionLine) string {
	return say.Span(time.Duration(partition.BehindSeconds) * time.Second)
}

// chartDetail is the chart of a diagnosis with its words.
func chartDetail(diagnosis diagnose.Diagnosis) []richtext.Detail {
	if diagnosis.Chart == nil {
		return nil
	}
	return []richtext.Detail{{Title: diagnosis.Chart.Title + ":", Text: richtext.T(diagnosis.Chart.Words), Chart: diagnosis.Chart}}
}
