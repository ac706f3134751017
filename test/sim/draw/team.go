package draw

import (
	"slices"
	"strings"
)

// Team owns groups, and is paged for their outages. No seed changes the teams.
type Team struct {
	Name string
	// OnCall is the Slack id of the one whom its outages mention.
	OnCall string
	// Services begin the names of its groups.
	Services []string
}

// Platform is the team that owns the brokers. It has no group, and calls the site's own on-call.
const Platform = "platform"

// ListTeams returns the two teams that own the groups between them.
func ListTeams() []Team {
	return []Team{
		{Name: "shop", OnCall: "U0SHOP0001", Services: []string{"billing", "search", "mailer", "shipping"}},
		{Name: "finance", OnCall: "U0FINANCE1", Services: []string{"ledger", "fraud", "pricing", "audit"}},
	}
}

// FindOwner returns the name of the team that owns a group.
func FindOwner(group string) string {
	for _, team := range ListTeams() {
		if slices.ContainsFunc(team.Services, func(service string) bool { return strings.HasPrefix(group, service) }) {
			return team.Name
		}
	}

	return Platform
}
