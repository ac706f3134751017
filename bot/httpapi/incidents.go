package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// listIncidents answers GET /api/v1/incidents, newest first.
func (a *api) listIncidents(w http.ResponseWriter, r *http.Request) (any, error) {
	query, err := a.readIncidentQuery(r.URL.Query())
	if err != nil {
		return nil, err
	}

	query.ReadTitle = a.server.Chat.Cards.ReadTitle
	incidents, err := history.List(r.Context(), a.server.Store, query, a.server.Now())
	if err != nil {
		return nil, err
	}

	// The body is a bare array, so only a header can say that it is cut.
	w.Header().Set("X-Truncated", strconv.FormatBool(len(incidents) > maxIncidentsListed))

	return incidents[:min(len(incidents), maxIncidentsListed)], nil
}

// readIncidentQuery reads the parameters of a list of incidents.
func (a *api) readIncidentQuery(params url.Values) (history.Query, error) {
	target, since, err := a.readFilter(params)

	query := history.Query{Cluster: params.Get("cluster"), Since: since, Most: maxIncidentsListed + 1}
	if !target.IsCluster() {
		query.Subject = incident.SubjectOf(target)
	}

	return query, err
}

// apiIncident is one incident with its timeline and the verdict that stands.
type apiIncident struct {
	history.Told
	Diagnosis *playbooks.Report `json:"diagnosis"`
}

// showIncident answers GET /api/v1/incidents/{id}.
func (a *api) showIncident(_ http.ResponseWriter, r *http.Request) (any, error) {
	id := r.PathValue("id")
	record, found, err := history.ReadWithoutEvidence(r.Context(), a.server.Store, id, a.server.Now())

	switch {
	case err != nil:
		return nil, err
	case !found:
		text := fmt.Sprintf("There is no incident %s. GET /api/v1/incidents lists those that are kept.", cleanInput(id))
		return nil, clientError{http.StatusNotFound, text}
	case record.Incident.Into != "":
		text := fmt.Sprintf("Incident %s was part of another one from the start: ask for %s.",
			cleanInput(id), record.Incident.Into)
		return nil, clientError{http.StatusNotFound, text}
	}

	cards := a.server.Chat.Cards
	if !record.Incident.IsList() {
		record.TakeCard(record.Incident, cards.ReadTitle(record.Incident))
	}

	return apiIncident{Told: record.Told(), Diagnosis: cards.Report(record.Incident)}, nil
}
