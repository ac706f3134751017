package wording

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// What a card and its thread say of the incident's alerts.

// maxUnexplainedAlerts bounds the unexplained alerts that a card names.
const maxUnexplainedAlerts = 2

// describeUnexplainedAlerts writes the card's ⚪ line on the alerts that nothing explains. It is nil without any.
func describeUnexplainedAlerts(alerts []string) Rich {
	if len(alerts) == 0 {
		return nil
	}
	return T(marks[diagnose.UrgencyUnknown].symbol + " " + sayUnexplained(alerts))
}

func sayUnexplained(alerts []string) string {
	sorted := slices.Sorted(slices.Values(alerts))

	var names []string
	for _, name := range slices.Compact(sorted) {
		names = append(names, Clean(name, richtext.MaxName))
	}

	noun := say.Fitting(len(names), "alert ", "alerts ")
	return "I can't explain " + noun + richtext.ListNames(names, maxUnexplainedAlerts) + "."
}

// firingAlertDetail lists the firing alerts for the first reply, with their summaries and links.
func firingAlertDetail(view View) []Detail {
	var lines []Rich
	for _, alert := range view.Alerts {
		if alert.Firing {
			alert.Labels = ""
			alert.Summary = Clean(alert.Summary, maxHeadline)
			lines = append(lines, alertLine(alert))
		}
	}

	if len(lines) == 0 {
		return nil
	}

	return []Detail{{
		Title: fmt.Sprintf("Alerts (%d)", max(view.Firing, len(lines))),
		Lines: cutLines(lines, maxFiring, view.Firing+view.Truncated),
	}}
}

// alertDetails lists all alerts in full, those that fire apart from those that have ended.
func alertDetails(view View) []Detail {
	var firing, resolved []Rich
	for _, alert := range view.Alerts {
		if alert.Firing {
			firing = append(firing, alertLine(alert))
		} else {
			resolved = append(resolved, alertLine(alert))
		}
	}

	var sections []Detail
	if len(firing) > 0 {
		sections = append(sections, Detail{
			Title: fmt.Sprintf("Firing alerts (%d)", max(view.Firing, len(firing))),
			Lines: cutLines(firing, maxAlerts, view.Firing+view.Truncated),
		})
	}
	if len(resolved) > 0 {
		sections = append(sections, Detail{
			Title: fmt.Sprintf("Resolved alerts (%d)", max(view.Resolved, len(resolved))),
			Lines: cutLines(resolved, maxAlerts, view.Resolved),
		})
	}

	return sections
}

func alertLine(alert AlertLine) Rich {
	line := richtext.InBold(Clean(alert.Name, richtext.MaxName))

	if alert.Severity != "" {
		line = append(line, Span{Text: " (" + Clean(alert.Severity, maxLabel) + ")"})
	}
	if alert.Quiet != "" {
		line = append(line, Span{Text: ", " + alert.Quiet})
	}
	if alert.Summary != "" {
		line = append(line, Span{Text: ": " + Clean(alert.Summary, richtext.MaxLine)})
	}
	if alert.Labels != "" {
		line = append(line, Span{Text: " "}, Span{Text: Clean(alert.Labels, richtext.MaxLine), Style: Code})
	}

	line = append(line, richtext.LinkTo(alert.SourceURL, " ▸")...)
	return append(line, richtext.LinkTo(alert.RunbookURL, " runbook ▸")...)
}

// nameFiringAlerts names each kind of firing alert once, and counts them all.
func nameFiringAlerts(view View) Rich {
	var names []string
	for _, alert := range view.Alerts {
		name := Clean(alert.Name, richtext.MaxName)
		if alert.Firing && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return T(richtext.ListNames(names, maxFiring) + " (" + Count(view.Firing+view.Truncated, "alert") + ")")
}
