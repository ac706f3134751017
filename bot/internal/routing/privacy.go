package routing

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// IsSpokenOf reports whether a channel may hear of an incident.
func (c Config) IsSpokenOf(st incident.State, channel string) bool {
	return c.SpokenOf(c.RefIn(st, "").Cluster, channel) && !c.FindTeamOf(st).IsHiddenFrom(channel)
}

// ExplainPrivate is the answer to somebody who asks about a private team's incident elsewhere.
func ExplainPrivate(t Team) string {
	return "That belongs to team " + t.Name + ", which is private. Ask in its channel."
}

// HidesSubject reports whether a subject belongs to a team that is private, and has another channel.
func (c Config) HidesSubject(cluster string, sub incident.Subject, channel string) bool {
	return c.FindOwningTeam(cluster, sub).IsHiddenFrom(channel)
}

// DropHiddenEpisodes leaves out what private teams' groups went through.
func (c Config) DropHiddenEpisodes(all []ledger.Episode, channel string) []ledger.Episode {
	return slices.DeleteFunc(all, func(x ledger.Episode) bool {
		return c.HidesSubject(x.Cluster, Ref{Group: x.Group}.Subject(), channel)
	})
}

// HidePrivateLead keeps the cause and evidence of a private team's group out of an answer about a topic or the cluster.
// The urgency stays, so that the answer is no all-clear.
func (c Config) HidePrivateLead(d *diagnose.Diagnosis, channel string) (_ diagnose.Diagnosis, hidden bool) {
	findTeam := func(f diagnose.Finding) Team {
		name, isGroup := subjects.GroupName(f.Subject)
		if !isGroup {
			return Team{}
		}
		return c.FindOwningTeam(d.Target.Cluster, Ref{Group: name}.Subject())
	}

	if d == nil || !findTeam(d.Primary()).IsHiddenFrom(channel) || !d.Primary().Urgency.Exceeds(diagnose.UrgencyUnknown) {
		return diagnose.Diagnosis{}, false
	}

	lead := diagnose.Finding{
		Class: diagnose.Undecided, Confidence: diagnose.Open, Urgency: d.Primary().Urgency,
		Headline: "A private team's group needs attention", Summary: ExplainPrivate(findTeam(d.Primary())),
	}

	others := slices.DeleteFunc(slices.Clone(d.Findings), func(f diagnose.Finding) bool { return findTeam(f).IsHiddenFrom(channel) })
	return diagnose.Diagnosis{Schema: d.Schema, At: d.At, Target: d.Target, Findings: append([]diagnose.Finding{lead}, others...)}, true
}
