package logs

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file makes evidence of the log lines that somebody gives in an incident's thread.

const (
	// maxLines bounds the kinds of lines that are kept of one log: they are stored with their incident.
	maxLines = 30
	// maxGivenOutline bounds the entries of each kind that are kept of its outline.
	maxGivenOutline = 8
	// lead is how long before a trouble its first lines may have been written.
	lead = 15 * time.Minute
	// A stamp without a zone is off by the greatest offset from UTC at most, and one without a day by a day more.
	maxZoneHours = int(MaxZoneOffset / time.Hour)
	maxDayHours  = maxZoneHours + 24

	source = "log text: given in Slack"
)

// Fit says whether a log can be about an incident.
type Fit int

// The fits.
const (
	Fits Fit = iota
	Unrecognised
	OtherGroup
	OtherTime
)

// SelectGiven returns the lines that can be about a trouble of a group, or of anything else if group is empty. The
// entries of the log's outline follow them.
func SelectGiven(text diagnose.LogText, group string, began, now time.Time) ([]diagnose.LogFinding, Fit) {
	lines := slices.Clone(text.Findings)
	outline := selectOutline(text, group, now)

	switch {
	case len(lines) == 0 && len(outline) == 0:
		return nil, Unrecognised
	case len(lines) == 0:
		return outline, Fits
	}

	isOthers := func(f diagnose.LogFinding) bool { return f.Group != "" && group != "" && f.Group != group }

	// In another group's log, the lines that name none are that group's too.
	if slices.ContainsFunc(lines, isOthers) && !slices.ContainsFunc(lines, func(f diagnose.LogFinding) bool { return f.Group == group }) {
		return nil, OtherGroup
	}

	for i, f := range lines {
		lines[i].GivenAt, lines[i].UncertainHours = now, measureUncertainty(f)
	}

	lines = slices.DeleteFunc(lines, func(f diagnose.LogFinding) bool {
		return isOthers(f) || !f.MayBeWithin(began.Add(-lead), now.Add(lead))
	})

	if len(lines) == 0 {
		return nil, OtherTime
	}

	return append(keepTelling(lines), outline...), Fits
}

// selectOutline returns the group's latest entries, however old: a consumer logs its settings only when it starts.
func selectOutline(text diagnose.LogText, group string, now time.Time) []diagnose.LogFinding {
	uncertainHours := maxDayHours
	for _, line := range text.Findings {
		if !line.First.IsZero() {
			uncertainHours = min(uncertainHours, measureUncertainty(line))
		}
	}

	var outline []diagnose.LogFinding
	kept := map[diagnose.LogKind]int{}

	for _, entry := range slices.Backward(text.Outline) {
		isOthers := entry.Group != "" && entry.Group != group
		isIncomplete := entry.Kind == diagnose.LogUnfiltered && text.Dropped > 0
		if isOthers || isIncomplete || kept[entry.Kind] == maxGivenOutline {
			continue
		}

		entry.GivenAt = now
		entry.UncertainHours = uncertainHours
		outline = append(outline, entry)
		kept[entry.Kind]++
	}

	slices.Reverse(outline)
	return outline
}

func measureUncertainty(f diagnose.LogFinding) (hours int) {
	switch {
	case f.First.IsZero(), f.HasExactStamp():
		return 0
	case f.Marks.Stamp == diagnose.LogStampDated:
		return maxZoneHours
	}
	return maxDayHours
}

// rebalanceLines are the lines of any rebalance.
var rebalanceLines = []diagnose.LogKind{
	diagnose.LogRebalanceBegan, diagnose.LogStabilized, diagnose.LogNewMember, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogRejoin,
	diagnose.LogHeartbeatOK, diagnose.LogHeartbeatRebal, diagnose.LogCoordinatorFound, diagnose.LogClientReady, diagnose.LogSoftwareVersion,
}

// keepTelling drops what is too much: routine first, and then the oldest of the most numerous kind, so that the one line
// which names the cause outlasts its many effects.
func keepTelling(lines []diagnose.LogFinding) []diagnose.LogFinding {
	counts := map[diagnose.LogKind]int{}
	for _, line := range lines {
		counts[line.Kind]++
	}

	for len(lines) > maxLines {
		i := slices.IndexFunc(lines, func(line diagnose.LogFinding) bool { return slices.Contains(rebalanceLines, line.Kind) })
		if i < 0 {
			most := slices.Max(slices.Collect(maps.Values(counts)))
			i = slices.IndexFunc(lines, func(line diagnose.LogFinding) bool { return counts[line.Kind] == most })
		}

		counts[lines[i].Kind]--
		lines = slices.Delete(lines, i, i+1)
	}

	return lines
}

// AttachGiven adds given lines to evidence, beside any log that it has. Without an answer from Kafka there is nothing to
// weigh them against, and they would be judged alone.
func AttachGiven(e diagnose.Evidence, lines []diagnose.LogFinding) diagnose.Evidence {
	if len(lines) == 0 || !e.Cluster.Usable() {
		return e
	}

	text := e.LogText
	from := source
	if text.Recognised > 0 {
		from = e.Logs.Source + ", and " + source
	}

	text.Findings = slices.Clone(text.Findings)
	text.Outline = slices.Clone(text.Outline)

	for _, f := range lines {
		if f.Kind.IsOutline() {
			text.Outline = append(text.Outline, f)
			continue
		}

		text.Findings = append(text.Findings, f)
		text.Lines += int64(f.Count)
		text.Recognised += int64(f.Count)
	}

	Attach(&e, text, from)
	return e
}

// Effect is what given lines do to a diagnosis.
type Effect string

// The effects.
const (
	// Decides: they change its cause, make that surer, or name the record that fails.
	Decides Effect = "decides"
	// Calms: they would make it less urgent, which only a measurement may do.
	Calms Effect = "calms"
	// None: it is the same without them.
	NoEffect Effect = "none"
)

// CompareFindings holds the leading finding of a diagnosis with the lines against that without them.
func CompareFindings(without, with diagnose.Finding) Effect {
	switch {
	case without.Urgency.Exceeds(with.Urgency):
		return Calms
	case addsFailingRecord(without, with):
		return Decides
	case !with.Class.Decides(), !slices.ContainsFunc(with.Citations, citesLog): // they may only have changed the findings' order
		return NoEffect
	case with.Class != without.Class, len(with.Alternatives) < len(without.Alternatives),
		with.Confidence == diagnose.Confirmed && without.Confidence != diagnose.Confirmed:
		return Decides
	}

	return NoEffect
}

// addsFailingRecord reports whether the lines name the record at which a partition is stuck, or first show that its
// content is to blame. The class stays the same, but other steps apply.
func addsFailingRecord(without, with diagnose.Finding) bool {
	return slices.ContainsFunc([]string{"logged_offset", "malformed_count"}, func(name string) bool {
		_, wasKnown := without.Fact(name)
		_, isKnown := with.Fact(name)

		return isKnown && !wasKnown
	})
}

func citesLog(c diagnose.Citation) bool { return strings.HasPrefix(c.Path, "logs.") }
