package wording

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// answerChanged answers "what changed?": first what came just before the trouble, then all else that was seen.
func (a answerer) answerChanged() reply {
	if !a.hasDiagnosis() {
		return a.answerWithoutDiagnosis()
	}

	report := cmp.Or(a.Changes, a.view.Diagnosis.Changes)
	if report == nil {
		return replyWith("I don't know what changed: the diagnosis of this incident compared nothing.")
	}

	answer := reply{lead: tellChanges("Just before it began:", keepBeginnings(report.JustBefore), len(report.JustBefore))}

	// Where the traffic has changed, the finding's summary begins with that.
	_, hasTrafficChanged := a.finding.Fact("rates_changed_at")
	switch {
	case len(answer.lead) == 0 && hasTrafficChanged:
		answer.lead = richtext.FirstSentence(markSentences(a.finding.Summary))
	case len(answer.lead) == 0:
		answer.lead = richtext.T(denyChanges(*report))
	case hasTrafficChanged:
		answer.details.addLine("Traffic:", richtext.FirstSentence(markSentences(a.finding.Summary)))
	}

	hasMoreChanges := len(report.List) > min(len(report.JustBefore), maxBefore) || report.Omitted > 0
	if hasMoreChanges {
		answer.details.addList("Changes around it", listChanges(*report, maxHappened))
	}

	answer.details.addComparisons(*report)
	return answer
}

// denyChanges says that no change is known to have come just before the trouble. It claims that only for as far back
// as there are readings.
func denyChanges(report diagnose.ChangeReport) string {
	var since time.Time
	for _, comparison := range report.Compared {
		if wasCompared(comparison) && comparison.Source == changelog.Source {
			since = timeline.EarliestKnown(since, comparison.Since)
		}
	}

	onset := report.Onset
	switch {
	case since.IsZero():
		return "I don't know what changed: I have no earlier readings to compare."
	case onset.IsZero() && len(report.List) > 0:
		return "I saw " + richtext.Count(len(report.List)+report.Omitted, "change") + "."
	case onset.IsZero():
		return "I saw no change in what I compared."
	case since.After(onset):
		return "I don't know what changed before it began at " + say.Clock(onset) +
			": my readings go back only to " + say.Clock(since) + "."
	}

	covered := min(changelog.Lead, onset.Sub(since))
	period := "in the " + say.Ago(covered) + " before it began at " + say.Clock(onset)

	if len(report.List) > 0 {
		return "I can't tie it to a change " + period + ". These are the changes that I saw."
	}
	return "I saw no change in what I compared, " + period + " or since."
}
