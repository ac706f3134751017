// Package gate decides who may do what. Buttons, forms, typed commands, shortcuts, the API and MCP all ask [Gate.Check].
// Their tables, in packages chat and httpapi, say which right each needs.
package gate

import (
	"context"
	"log/slog"
	"net/http"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
)

// Gate holds requests against the settings in force.
type Gate struct {
	Settings *settings.Current
	Log      *slog.Logger
	// People is nil where nobody knows who is in a user group.
	People People
}

// Request is what somebody wants to do.
type Request struct {
	// User and Channel say who asks in Slack, and where. HTTP is set instead for a script.
	User    string
	Channel string
	HTTP    *http.Request

	// Needs is the right that it takes. Only a right may need a call to Slack, so the worker leaves this zero.
	Needs Right

	// Incident, Subjects and Teams are what it would show or change. Subjects are in Cluster.
	Incident *incident.State
	Cluster  string
	Subjects []incident.Subject
	Teams    []routing.Team
}

// Refusal is why a request may not be carried out. It is zero if it may.
type Refusal struct {
	// Text is for whoever asked.
	Text string
	// Status is set for a script.
	Status int
}

// Check holds a request against the privacy of the teams that it concerns, and then against its right.
func (g *Gate) Check(ctx context.Context, r Request) Refusal {
	if r.HTTP != nil { // a token is the operator's, and reads about all teams
		return g.checkToken(r.HTTP, r.Needs)
	}

	for _, team := range g.ListOwners(r) {
		if team.IsHiddenFrom(r.Channel) {
			return Refusal{Text: routing.ExplainPrivate(team)}
		}
	}

	return Refusal{Text: g.checkRight(ctx, r.User, r.Needs)}
}

// ListOwners returns the teams that a request concerns, each once.
func (g *Gate) ListOwners(r Request) (owners []routing.Team) {
	cfg := g.Settings.Load()

	add := func(team routing.Team) {
		isListed := slices.ContainsFunc(owners, func(other routing.Team) bool { return other.Name == team.Name })
		if team.Name != "" && !isListed {
			owners = append(owners, team)
		}
	}

	if r.Incident != nil {
		add(cfg.FindTeamOf(*r.Incident))
	}

	for _, subject := range r.Subjects {
		add(cfg.FindOwningTeam(r.Cluster, subject))
	}

	for _, team := range r.Teams {
		add(team)
	}

	return owners
}
