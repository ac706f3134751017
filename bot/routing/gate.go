package routing

import (
	"context"
	"log/slog"
	"net/http"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// This file decides who may do what. Buttons, forms, typed commands, shortcuts, the API and MCP all ask [Gate.Check].
// Their tables, in packages chat and httpapi, say which right each needs.

// Gate checks requests against the current settings.
type Gate struct {
	Settings *CurrentSettings
	Log      *slog.Logger
	// People is nil if the members of user groups can't be looked up.
	People People
}

// AccessRequest is what somebody wants to do.
type AccessRequest struct {
	// User and Channel say who asks in Slack, and where. HTTP is set instead for a script.
	User    string
	Channel string
	HTTP    *http.Request

	// Needs is the required right. Checking a right may call Slack, so the worker leaves this zero.
	Needs Right

	// Incident, Subjects and Teams are what the request would show or change. Subjects are in Cluster.
	Incident *incident.State
	Cluster  string
	Subjects []incident.Subject
	Teams    []Team
}

// Refusal is why a request may not be carried out. It is zero if it may.
type Refusal struct {
	// Text is for whoever asked.
	Text string
	// Status is the HTTP status. It is set only for a script.
	Status int
}

// Check refuses a request that concerns a team which is hidden from its channel, or whose author lacks the right.
func (g *Gate) Check(ctx context.Context, request AccessRequest) Refusal {
	if request.HTTP != nil { // a token belongs to the operator, who may read about all teams
		return g.checkToken(request.HTTP, request.Needs)
	}

	for _, team := range g.ListOwners(request) {
		if team.IsHiddenFrom(request.Channel) {
			return Refusal{Text: ExplainPrivate(team)}
		}
	}

	return Refusal{Text: g.checkRight(ctx, request.User, request.Needs)}
}

// ListOwners returns the teams that a request concerns, each once.
func (g *Gate) ListOwners(request AccessRequest) (owners []Team) {
	cfg := g.Settings.Load()

	add := func(team Team) {
		isListed := slices.ContainsFunc(owners, func(other Team) bool { return other.Name == team.Name })
		if team.Name != "" && !isListed {
			owners = append(owners, team)
		}
	}

	if request.Incident != nil {
		add(cfg.FindTeamOf(*request.Incident))
	}

	for _, subject := range request.Subjects {
		add(cfg.FindOwningTeam(request.Cluster, subject))
	}

	for _, team := range request.Teams {
		add(team)
	}

	return owners
}
