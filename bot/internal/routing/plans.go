package routing

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// A plan's patterns are never compared with a team's. Whose a plan is follows from the subjects that it covers.

// ScopePlan notes in which channel a plan is made, and who owns what it covers. groups are those that its cluster has.
func (c Config) ScopePlan(p ledger.Plan, groups []string, channel string) ledger.Plan {
	p.Channel = channel
	if len(c.Teams) == 0 {
		return p
	}

	covered := ListNamedInPlan(p)
	for _, pattern := range p.Groups {
		alone := ledger.Plan{Groups: []string{pattern}}
		fitting := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return !alone.CoversGroup(id) })
		if len(fitting) == 0 { // of groups that are yet to come, its own text is the best guess
			fitting = []string{pattern}
		}

		for _, id := range fitting {
			covered = append(covered, Ref{Group: id}.Subject())
		}
	}

	for _, subject := range covered {
		p.Teams = append(p.Teams, c.FindOwner(p.Cluster, subject).Team)
	}

	slices.Sort(p.Teams)
	p.Teams = slices.Compact(p.Teams)

	return p
}

// ListNamedInPlan returns the subjects that a plan names one by one.
func ListNamedInPlan(p ledger.Plan) (named []incident.Subject) {
	for _, group := range p.Groups {
		isPattern := strings.Contains(group, "*")
		if !isPattern || p.Channel == "" { // an earlier release has noted no owners
			named = append(named, Ref{Group: group}.Subject())
		}
	}

	for _, topic := range p.Topics {
		named = append(named, Ref{Topic: topic}.Subject())
	}

	for _, id := range p.Brokers {
		named = append(named, incident.Broker(id))
	}

	return named
}

// ListTeamsOfPlan returns the teams that a plan concerns, as a channel may know them. It has private teams of other
// channels only if the plan concerns nobody else, so that it is theirs.
func (c Config) ListTeamsOfPlan(p ledger.Plan, channel string) []Team {
	var all []Team
	for _, name := range p.Teams {
		all = append(all, c.FindTeamNamed(name))
	}

	if p.Whole {
		all = slices.DeleteFunc(slices.Clone(c.Teams), func(t Team) bool { return !t.WorksIn(p.Cluster) })
		all = append(all, Team{}) // for what nobody owns
	}

	// A pattern that also fits others' groups just spares a private team's.
	isSpared := func(t Team) bool { return Spares(p, t) }
	if covered := slices.DeleteFunc(slices.Clone(all), isSpared); len(covered) > 0 {
		all = covered
	}

	isHidden := func(t Team) bool { return t.IsHiddenFrom(channel) }
	if shown := slices.DeleteFunc(slices.Clone(all), isHidden); len(shown) > 0 {
		return shown
	}

	return all
}

// Spares reports whether a plan leaves a team's trouble alone: that team is private, and the plan was made elsewhere.
func Spares(p ledger.Plan, owner Team) bool { return p.Channel != "" && owner.IsHiddenFrom(p.Channel) }
