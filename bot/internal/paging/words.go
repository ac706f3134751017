package paging

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	annotationCause = "cause"
	// AnnotationRunbook is where an alert links its runbook.
	AnnotationRunbook = "runbook_url"
	// ClassPages begins the address of each shipped runbook.
	ClassPages = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/"
)

// wordPages gives an incident's pages what its card says.
func (s *Service) wordPages(st incident.State) (all []Alert) {
	st = dropLogQuotes(st)

	for _, p := range st.Pages {
		card, class, links := s.describePaged(st, p)
		annotations := map[string]string{
			"summary":       s.Cards.TagCluster(p.Cluster) + card.Headline().String(),
			"description":   describeInPlainText(card),
			annotationCause: string(class), "next_step": say.Upper(spellLinks(card.Next)),
		}

		addRunbook(annotations, s.Config(), class)
		if card.Command != "" { // never apart from its preconditions
			annotations["next_step"] += "\n" + card.Command
		}

		for _, l := range links {
			annotations[l.Name+"_url"] = l.URL
		}

		all = append(all, Alert{Page: p, Thread: st.ID, Labels: s.Config().ListPageLabels(p.PageLabels), annotations: routing.DropEmpty(annotations)})
	}

	return all
}

// describePaged returns the card of what a page is about. A subject without a thread of its own has only a headline.
func (s *Service) describePaged(st incident.State, p incident.Page) (playbooks.Message, diagnose.Class, []routing.TeamLink) {
	if !st.Gathers() {
		class := diagnose.Undecided
		if st.Diagnosis != nil {
			class = st.Diagnosis.Primary().Class
		}
		return playbooks.Root(s.Cards.View(st)), class, s.Config().ListTeamLinks(st)
	}

	x := incident.Standing{Headline: say.Upper(p.Subject.String()), Class: diagnose.Undecided}
	if i := slices.IndexFunc(st.Standings, func(x incident.Standing) bool { return x.Subject == p.Subject && x.Cluster == p.Cluster }); i >= 0 {
		x = st.Standings[i]
	}

	m := playbooks.Message{Title: playbooks.Marked(diagnose.Today, x.Headline), Summary: playbooks.T("Many incidents began at once, so this one has no diagnosis of its own yet.")}
	if p.Subject.Kind == card.SubjectUnseen {
		card.WordUnseen(&m, st)
	}

	return m, x.Class, s.Config().FindTeamNamed(p.Team).FillLinks(p.Cluster, p.Subject, "")
}

// spellLinks is a text with each link's URL behind its words.
func spellLinks(r playbooks.Rich) string {
	var text strings.Builder
	for _, s := range r {
		if text.WriteString(s.Text); s.URL != "" && s.URL != s.Text {
			text.WriteString(" (" + s.URL + ")")
		}
	}
	return text.String()
}

// describeInPlainText is a card's body, a paragraph a line.
func describeInPlainText(card playbooks.Message) string {
	var lines []string
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+text)
		}
	}

	add("", card.Summary.String())
	add("", card.Before.String())
	add("Next: ", spellLinks(card.Next))
	add("", card.Command)
	add("", card.Avoid.String())

	for _, d := range card.Details {
		for _, line := range d.Lines {
			add("", line.String())
		}
	}

	return strings.Join(lines, "\n")
}
