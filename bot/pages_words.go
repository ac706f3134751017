package bot

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	// PageAlert is the alertname under which incidents are posted to Alertmanager.
	PageAlert = "KafkaIncident"
	// PageLabel holds the incident's id in those alerts.
	PageLabel = "incident"

	annotationCause   = "cause"
	annotationRunbook = "runbook_url"

	classPages = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/"
)

// isPage reports whether an alert is one that the bot has posted.
func isPage(labels map[string]string) bool {
	return labels["alertname"] == PageAlert && labels[PageLabel] != ""
}

func (c Config) listPageLabels(p incident.PageLabels) map[string]string {
	labels := map[string]string{"alertname": PageAlert, PageLabel: p.Incident, "severity": string(p.Severity), "team": p.Team}
	// A client chooses its group's id, and Alertmanager refuses a label that isn't UTF-8. The store replaces the same bytes.
	labels[string(p.Subject.Kind)], labels["cluster"] = string([]rune(p.Subject.Name)), c.nameCluster(p.Cluster)
	return dropEmpty(labels)
}

func dropEmpty(m map[string]string) map[string]string {
	maps.DeleteFunc(m, func(_, value string) bool { return value == "" })
	return m
}

// wordPages gives an incident's pages what its card says.
func (s *Server) wordPages(st incident.State) (all []page) {
	st = dropLogQuotes(st)

	for _, p := range st.Pages {
		card, class, links := s.describePaged(st, p)
		annotations := map[string]string{
			"summary":       s.tagCluster(p.Cluster) + card.Headline().String(),
			"description":   describeInPlainText(card),
			annotationCause: string(class), "next_step": say.Upper(spellLinks(card.Next)),
			"playbook_url": classPages + cmp.Or(string(class), "the-bot-itself") + ".md",
		}
		annotations[annotationRunbook] = annotations["playbook_url"]
		if card.Command != "" { // never apart from its preconditions
			annotations["next_step"] += "\n" + card.Command
		}
		for _, l := range links {
			annotations[l.name+"_url"] = l.url
		}
		all = append(all, page{Page: p, thread: st.ID, labels: s.cfg().listPageLabels(p.PageLabels), annotations: dropEmpty(annotations)})
	}
	return all
}

// describePaged returns the card of what a page is about. A subject without a thread of its own has only a headline.
func (s *Server) describePaged(st incident.State, p incident.Page) (playbooks.Message, diagnose.Class, []teamLink) {
	if !st.Gathers() {
		class := diagnose.Undecided
		if st.Diagnosis != nil {
			class = st.Diagnosis.Primary().Class
		}
		return playbooks.Root(s.view(st)), class, s.cfg().listTeamLinks(st)
	}
	x := incident.Standing{Headline: say.Upper(p.Subject.String()), Class: diagnose.Undecided}
	if i := slices.IndexFunc(st.Standings, func(x incident.Standing) bool { return x.Subject == p.Subject && x.Cluster == p.Cluster }); i >= 0 {
		x = st.Standings[i]
	}
	card := playbooks.Message{Title: playbooks.Marked(diagnose.Today, x.Headline), Summary: playbooks.T("Many incidents began at once, so this one has no diagnosis of its own yet.")}
	if p.Subject.Kind == subjectUnseen {
		wordUnseen(&card, st)
	}
	return card, x.Class, s.cfg().findTeamNamed(p.Team).fillLinks(p.Cluster, p.Subject, "")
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

// listPageMatchers returns what silences an incident's pages. They name the severity, so that worse trouble still pages.
func listPageMatchers(st incident.State) (sets []matchers) {
	for _, p := range st.ListFiringPages() {
		sets = append(sets, matchers{{Name: "alertname", Value: PageAlert}, {Name: PageLabel, Value: p.Incident}, {Name: "severity", Value: string(p.Severity)}})
	}
	return sets
}
