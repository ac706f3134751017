package paging

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

const (
	annotationCause = "cause"
	// AnnotationRunbook is where an alert links its runbook.
	AnnotationRunbook = "runbook_url"
	// ClassPages begins the address of each shipped runbook.
	ClassPages = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/"
)

// wordPages turns an incident's pages into alerts whose annotations say what its card says.
func (s *Service) wordPages(state incident.State) (alerts []Alert) {
	for _, page := range state.ListPages() {
		message, class, links := s.describePaged(state, page)
		annotations := map[string]string{
			"summary":       s.Cards.TagCluster(page.Cluster) + message.Headline().String(),
			"description":   describeInPlainText(message),
			annotationCause: string(class),
			"next_step":     say.Upper(expandLinks(message.Next)),
		}
		addRunbook(annotations, s.Config(), class)

		// A command is never shown apart from its step, which has the preconditions.
		for _, snippet := range message.Snippets() {
			annotations["next_step"] += "\n" + snippet.String()
		}

		for _, link := range links {
			annotations[link.Name+"_url"] = link.URL
		}

		alerts = append(alerts, Alert{
			Page:        page,
			Thread:      state.ID,
			Labels:      s.Config().ListPageLabels(page.PageLabels),
			annotations: routing.DropEmpty(annotations),
		})
	}

	return alerts
}

// describePaged returns the card, the cause and the team's links for what a page is about. A subject without a thread
// of its own has only a headline.
func (s *Service) describePaged(
	state incident.State, page incident.Page,
) (richtext.Message, diagnose.Class, []routing.TeamLink) {
	if !state.IsList() {
		class := diagnose.Undecided
		if state.Diagnosis() != nil {
			class = state.Diagnosis().Primary().Class
		}
		return wording.Card(s.Cards.View(state)), class, s.Config().ListTeamLinks(state)
	}

	health := incident.Reading{Headline: say.Upper(page.Subject.String()), Class: diagnose.Undecided}
	for _, c := range state.ListCases(func(c *incident.Case) bool { return slices.Contains(c.Pages, page) }) {
		health = c.Last
		if cause := c.Cause(); cause.Headline != "" { // as the list's card has it
			health.Headline, health.Class = cause.Headline, cause.Class
		}
	}

	message := richtext.Message{
		Title:   wording.Marked(diagnose.Today, health.Headline),
		Summary: richtext.T("Many incidents began at once, so this one has no diagnosis of its own yet."),
	}
	if page.Subject.Kind == card.SubjectUnseen {
		card.WordUnseen(&message, state)
	}

	team := s.Config().FindTeamNamed(page.Team)
	return message, health.Class, team.FillLinks(page.Cluster, page.Subject, "")
}

// expandLinks returns a rich text as plain text, with each link's URL behind its words.
func expandLinks(rich richtext.Rich) string {
	var text strings.Builder
	for _, span := range rich {
		text.WriteString(span.Text)
		if span.URL != "" && span.URL != span.Text {
			text.WriteString(" (" + span.URL + ")")
		}
	}

	return text.String()
}

// describeInPlainText returns a card's body, with a line for each paragraph.
func describeInPlainText(message richtext.Message) string {
	var lines []string
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+text)
		}
	}

	add("", message.Summary.String())
	add("", message.Before.String())
	add("Next: ", expandLinks(message.Next))
	for _, snippet := range message.Snippets() {
		add("", snippet.String())
	}

	add("", message.Avoid.String())

	for _, detail := range message.Details {
		for _, line := range detail.Lines {
			add("", line.String())
		}
	}

	return strings.Join(lines, "\n")
}
