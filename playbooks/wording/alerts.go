package wording

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What a card and its thread say of the incident's alerts.

// maxUnexplainedAlerts bounds the unexplained alerts that a card names.
const maxUnexplainedAlerts = 2

// describeUnexplainedAlerts writes the card's ⚪ line on the alerts that nothing explains. It is nil without any.
func describeUnexplainedAlerts(alerts []string) richtext.Rich {
	if len(alerts) == 0 {
		return nil
	}
	return richtext.T(marks[diagnose.UrgencyUnknown].symbol + " " + sayUnexplained(alerts))
}

func sayUnexplained(alerts []string) string {
	sorted := slices.Sorted(slices.Values(alerts))

	var names []string
	for _, name := range slices.Compact(sorted) {
		names = append(names, richtext.Clean(name, richtext.MaxName))
	}

	noun := say.Fitting(len(names), "alert ", "alerts ")
	return "I can't explain " + noun + richtext.ListNames(names, maxUnexplainedAlerts) + "."
}

// firingAlertDetail lists the firing alerts for the first reply, with their summaries and links.
func firingAlertDetail(view View) []richtext.Detail {
	var lines []richtext.Rich
	for _, alert := range view.Alerts {
		if alert.Firing {
			alert.Labels = ""
			alert.Summary = richtext.Clean(alert.Summary, maxHeadline)
			lines = append(lines, alertLine(alert))
		}
	}

	if len(lines) == 0 {
		return nil
	}

	return []richtext.Detail{{
		Title: fmt.Sprintf("Alerts (%d)", max(view.Firing, len(lines))),
		Lines: cutLines(lines, maxFiring, view.Firing+view.Truncated),
	}}
}

// alertDetails lists all alerts in full, those that fire apart from those that have ended.
func alertDetails(view View) []richtext.Detail {
	var firing, resolved []richtext.Rich
	for _, alert := range view.Alerts {
		if alert.Firing {
			firing = append(firing, alertLine(alert))
		} else {
			resolved = append(resolved, alertLine(alert))
		}
	}

	var sections []richtext.Detail
	if len(firing) > 0 {
		sections = append(sections, richtext.Detail{
			Title: fmt.Sprintf("Firing alerts (%d)", max(view.Firing, len(firing))),
			Lines: cutLines(firing, maxAlerts, view.Firing+view.Truncated),
		})
	}
	if len(resolved) > 0 {
		sections = append(sections, richtext.Detail{
			Title: fmt.Sprintf("Resolved alerts (%d)", max(view.Resolved, len(resolved))),
			Lines: cutLines(resolved, maxAlerts, view.Resolved),
		})
	}

	return sections
}

func alertLine(alert AlertLine) richtext.Rich {
	line := richtext.InBold(richtext.Clean(alert.Name, richtext.MaxName))

	if alert.Severity != "" {
		line = append(line, richtext.Span{Text: " (" + richtext.Clean(alert.Severity, maxLabel) + ")"})
	}
	if alert.Quiet != "" {
		line = append(line, richtext.Span{Text: ", " + alert.Quiet})
	}
	if alert.Summary != "" {
		line = append(line, richtext.Span{Text: ": " + richtext.Clean(alert.Summary, richtext.MaxLine)})
	}
	if alert.Labels != "" {
		line = append(line, richtext.Span{Text: " "}, richtext.Span{Text: richtext.Clean(alert.Labels, richtext.MaxLine), Style: richtext.Code})
	}

	line = append(line, richtext.LinkTo(alert.SourceURL, " ▸")...)
	return append(line, richtext.LinkTo(alert.RunbookURL, " runbook ▸")...)
}

// nameFiringAlerts names each kind of firing alert once, and counts them all.
func nameFiringAlerts(view View) richtext.Rich {
	var names []string
	for _, alert := range view.Alerts {
		name := richtext.Clean(alert.Name, richtext.MaxName)
		if alert.Firing && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return richtext.T(richtext.ListNames(names, maxFiring) + " (" + richtext.Count(view.Firing+view.Truncated, "alert") + ")")
}
