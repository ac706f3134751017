package main

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// incidentsTimeout keeps a database that hangs from using up the time of a diagnosis.
const incidentsTimeout = 5 * time.Second

// readIncidents returns the bot's incidents that aren't closed. There are none without a configuration file.
func (s *assistant) readIncidents(ctx context.Context) (card.OpenIncidents, error) {
	isPosted := map[string]bool{}
	open := card.OpenIncidents{View: s.viewCard, FindThread: func(id string) (string, bool) { return "", isPosted[id] }}
	if s.flags.direct() {
		return open, nil
	}

	ctx, cancel := context.WithTimeout(ctx, incidentsTimeout)
	defer cancel()

	err := s.sources.readStore(ctx, func(db *store.Store) (err error) {
		if open.All, err = history.ReadUnclosed(ctx, db); err != nil {
			return err
		}

		for _, state := range open.All {
			thread, _, err := db.Thread(ctx, state.ID)
			if err != nil {
				return err
			}
			isPosted[state.ID] = thread.CardTS != ""
		}

		return nil
	})

	return open, err
}

func (s *assistant) viewCard(state incident.State) wording.View {
	return card.View(state, s.playbooks(), s.a.now())
}

// readTitle is what an assistant is told of an incident's card.
func (s *assistant) readTitle(state incident.State) wording.Title {
	title := card.ReadTitle(state, s.a.now())
	if hasNameToQuote(state) {
		title.Headline = nameIncident(state)
	}
	return title
}

// listOpen returns a target's open incidents. Of a card with a name to quote it keeps only the urgency.
func listOpen(incidents card.OpenIncidents, target diagnose.Target, d *diagnose.Diagnosis) []wording.OpenIncident {
	open := incidents.List(target, d)

	for _, state := range incidents.All {
		i := slices.IndexFunc(open, func(listed wording.OpenIncident) bool { return listed.ID == state.ID })
		if i >= 0 && hasNameToQuote(state) {
			open[i] = wording.OpenIncident{ID: state.ID, Urgency: open[i].Urgency, Headline: nameIncident(state)}
		}
	}

	return open
}

// nameIncident stands in for the headline of a card with a name to quote.
func nameIncident(state incident.State) string {
	subject := state.Lead().Subject
	subject.Name = quoted(subject.Name)

	return "An incident about " + subject.String()
}

// hasNameToQuote reports whether an incident's card may hold a name that could pass for words of ours. Its sentences
// were made before it was stored, and may have cut or reworded the name, so it is too late to quote it there.
func hasNameToQuote(state incident.State) bool {
	var names []string
	for _, subject := range state.ListSubjects() {
		names = append(names, subject.Name)
	}

	if !state.Cause().Class.Decides() { // the card then names the alert
		for _, alert := range state.ListAlerts() {
			names = append(names, alert.Name)
		}
	}

	for _, diagnosis := range []*diagnose.Diagnosis{state.Diagnosis(), state.Lead().Latest} {
		if diagnosis != nil {
			names = append(names, listNames(*diagnosis)...)
		}
	}

	return slices.ContainsFunc(names, func(name string) bool { return quoted(name) != name })
}

// listNames returns the groups and consumers that a diagnosis tells of. Kafka allows no sentence as a topic's name.
func listNames(d diagnose.Diagnosis) []string {
	names := slices.Clone(d.Blast.Groups)
	for _, partition := range d.Partitions {
		names = append(names, partition.Consumer)
	}

	for _, finding := range d.Findings {
		names = append(names, diagnose.ParseSubject(finding.Subject).Name, finding.Reader.Name)
		for _, member := range finding.Scope.Members {
			names = append(names, member.ID, member.Name, member.Host)
		}
	}

	return names
}
