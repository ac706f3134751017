package card

import (
	"encoding/json"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// CanSilence reports whether there is anything to silence, and a form for it.
func (w *Writer) CanSilence(state incident.State) bool {
	if !w.HasForms || state.IsList() {
		return false
	}

	sets, _ := w.ListMatchers(state)
	return (w.HasSilencer && len(sets) > 0) || w.SilencesLocally(state)
}

// listPageMatchers returns what silences an incident's pages. They name the severity, so that worse trouble still pages.
// They also name the subject, because a page keeps its label incident when its subject moves to another card. Only a
// card with too many pages for that silences its own as a whole.
func (w *Writer) listPageMatchers(state incident.State) (sets []Matchers) {
	const mostBySubject = MaxSilences - 2 // which leaves room for the alerts

	pages := state.ListFiringPages()
	for _, page := range pages {
		labels := w.config().ListPageLabels(page.PageLabels)
		names := []string{"alertname", routing.PageLabel, "severity"}

		isCarried := page.Incident != state.ID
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

const (
	// MaxSilences is how many silences one form makes.
	MaxSilences = 10
	// silenceRoom is how many bytes of matchers a form may carry. It carries them so that what is silenced is exactly
	// what was shown.
	silenceRoom = slack.MaxFormState - 500
)

// ListMatchers returns the silences that would keep an incident's alerts quiet, and nothing else. left counts the
// firing alerts that they leave out.
func (w *Writer) ListMatchers(state incident.State) (sets []Matchers, left int) {
	wanted := w.listPageMatchers(state)
	for _, alert := range incident.WorstFirst(state.ListAlerts()) {
		if alert.Firing {
			wanted = append(wanted, w.config().Mapping.Identify(alert))
		}
	}

	usedBytes := 0
	for _, set := range wanted {
		isListed := slices.ContainsFunc(sets, func(listed Matchers) bool { return slices.Equal(listed, set) })
		if isListed {
			continue
		}

		body, err := json.Marshal(set)
		fitsInForm := len(sets) < MaxSilences && usedBytes+len(body) <= silenceRoom
		if err != nil || len(set) == 0 || !fitsInForm {
			left++
			continue
		}

		usedBytes += len(body) + 1
		sets = append(sets, set)
	}

	return sets, left
}

// SilencesLocally reports whether the bot has to keep quiet by itself: there is no
// Alertmanager, or no alert of it to silence.
func (w *Writer) SilencesLocally(state incident.State) bool {
	firing, _ := state.Counts()
	return state.IsInTrouble() && (!w.HasSilencer || firing+len(state.ListFiringPages()) == 0)
}
