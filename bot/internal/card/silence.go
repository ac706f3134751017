package card

import (
	"encoding/json"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// CanSilence reports whether there is anything to silence, and a form for it.
func (w *Writer) CanSilence(st incident.State) bool {
	sets, _ := w.ListMatchers(st)
	return w.HasForms && !st.Gathers() && ((w.HasSilencer && len(sets) > 0) || w.SilencesLocally(st))
}

// listPageMatchers returns what silences an incident's pages. They name the severity, so that worse trouble still pages.
// They also name the subject, because a page keeps its label incident when its subject moves to another card. Only a
// card with too many pages for that silences its own as a whole.
func (w *Writer) listPageMatchers(st incident.State) (sets []Matchers) {
	const mostBySubject = MaxSilences - 2 // which leaves room for the alerts

	pages := st.ListFiringPages()
	for _, page := range pages {
		labels := w.config().ListPageLabels(page.PageLabels)
		names := []string{"alertname", routing.PageLabel, "severity"}

		isCarried := page.Incident != st.ID
		if isCarried && page.Subject.Kind != incident.SubjectCluster {
			names = append(names, "cluster")
		}

		if isCarried || len(pages) <= mostBySubject {
			names = append(names, string(page.Subject.Kind))
		}

		var set Matchers
		for _, name := range names {
			if labels[name] != "" {
				set = append(set, alertmanager.Matcher{Name: name, Value: labels[name]})
			}
		}

		sets = append(sets, set)
	}

	return sets
}

// Matchers are those of one silence.
type Matchers []alertmanager.Matcher

// MaxSilences is how many silences one form makes, and silenceRoom what a form may
// carry of them: what is silenced is what was shown, to the letter.
const (
	MaxSilences = 10
	silenceRoom = slack.MaxFormState - 500
)

// ListMatchers are what would keep an incident's alerts quiet, and nothing else; left counts
// the firing alerts that they leave out.
func (w *Writer) ListMatchers(st incident.State) (sets []Matchers, left int) {
	wanted := w.listPageMatchers(st)
	for _, a := range inspect.WorstFirst(st.Alerts) {
		if a.Firing && !a.Watcher {
			wanted = append(wanted, w.config().Mapping.Identify(a))
		}
	}

	used := 0
	for _, set := range wanted {
		if slices.ContainsFunc(sets, func(m Matchers) bool { return slices.Equal(m, set) }) {
			continue
		}

		body, err := json.Marshal(set)
		if err != nil || len(set) == 0 || len(sets) >= MaxSilences || used+len(body) > silenceRoom {
			left++
			continue
		}

		used += len(body) + 1
		sets = append(sets, set)
	}

	return sets, left
}

// SilencesLocally reports whether the bot has to keep quiet by itself: there is no
// Alertmanager, or no alert of it to silence.
func (w *Writer) SilencesLocally(st incident.State) bool {
	firing, _ := st.Counts()
	return st.IsAiling() && (!w.HasSilencer || firing+len(st.ListFiringPages()) == 0)
}
