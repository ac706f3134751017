package routing

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// A plan's patterns are never compared with a team's. Whose a plan is follows from the subjects that it covers.

// ScopePlan notes in which channel a plan is made, and who owns what it covers. groups are those that its cluster has.
func (c Config) ScopePlan(plan ledger.Plan, groups []string, channel string) ledger.Plan {
	plan.Channel = channel
	if len(c.Teams) == 0 {
		return plan
	}

	covered := ListNamedInPlan(plan)
	for _, pattern := range plan.Groups {
		for _, id := range expandPattern(pattern, groups) {
			covered = append(covered, Ref{Group: id}.Subject())
		}
	}

	for _, subject := range covered {
		plan.Teams = append(plan.Teams, c.FindOwner(plan.Cluster, subject).Team)
	}

	slices.Sort(plan.Teams)
	plan.Teams = slices.Compact(plan.Teams)

	return plan
}

// ListNamedInPlan returns the subjects that a plan names one by one.
func ListNamedInPlan(plan ledger.Plan) (named []incident.Subject) {
	for _, group := range plan.Groups {
		isPattern := strings.Contains(group, "*")
		if !isPattern || plan.Channel == "" { // a plan of an earlier release has no channel, and no owners noted
			named = append(named, Ref{Group: group}.Subject())
		}
	}

	for _, topic := range plan.Topics {
		named = append(named, Ref{Topic: topic}.Subject())
	}

	for _, id := range plan.Brokers {
		named = append(named, incident.Broker(id))
	}

	return named
}

// ListTeamsOfPlan returns the teams that a plan concerns, as a channel may know them. It has private teams of other
// channels only if the plan concerns nobody else, so that it is theirs.
func (c Config) ListTeamsOfPlan(plan ledger.Plan, channel string) []Team {
	var teams []Team
	for _, name := range plan.Teams {
		teams = append(teams, c.FindTeamNamed(name))
	}

	if plan.Whole {
		teams = slices.DeleteFunc(slices.Clone(c.Teams), func(team Team) bool { return !team.WorksIn(plan.Cluster) })
		teams = append(teams, Team{}) // for what nobody owns
	}

	// A pattern that also fits others' groups just spares a private team's.
	isSpared := func(team Team) bool { return Spares(plan, team) }
	if covered := slices.DeleteFunc(slices.Clone(teams), isSpared); len(covered) > 0 {
		teams = covered
	}

	isHidden := func(team Team) bool { return team.IsHiddenFrom(channel) }
	if shown := slices.DeleteFunc(slices.Clone(teams), isHidden); len(shown) > 0 {
		return shown
	}

	return teams
}

// Spares reports whether a plan leaves a team's trouble alone: that team is private, and the plan was made elsewhere.
func Spares(plan ledger.Plan, owner Team) bool {
	return plan.Channel != "" && owner.IsHiddenFrom(plan.Channel)
}

// expandPattern returns the groups that a plan's pattern fits. If it fits none, they may be yet to come, and the
// pattern's own text is the best guess at their names.
func expandPattern(pattern string, groups []string) []string {
	plan := ledger.Plan{Groups: []string{pattern}}
	fitting := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return !plan.CoversGroup(id) })
	if len(fitting) == 0 {
		return []string{pattern}
	}
	return fitting
}
