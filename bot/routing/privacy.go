package routing

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// IsSpokenOf reports whether a channel may hear of an incident.
func (c Config) IsSpokenOf(state incident.State, channel string) bool {
	return c.SpokenOf(c.NameCluster(state.Cluster), channel) && !c.FindTeamOf(state).IsHiddenFrom(channel)
}

// ExplainPrivate is the answer to somebody who asks about a private team's incident elsewhere.
func ExplainPrivate(team Team) string {
	return "That belongs to team " + team.Name + ", which is private. Ask in its channel."
}

// HidesSubject reports whether a subject belongs to a team that is private, and has another channel.
func (c Config) HidesSubject(cluster string, subject incident.Subject, channel string) bool {
	return c.FindOwningTeam(cluster, subject).IsHiddenFrom(channel)
}

// DropHiddenEpisodes leaves out what private teams' groups went through.
func (c Config) DropHiddenEpisodes(episodes []ledger.Episode, channel string) []ledger.Episode {
	return slices.DeleteFunc(episodes, func(episode ledger.Episode) bool {
		return c.HidesSubject(episode.Cluster, Ref{Group: episode.Group}.Subject(), channel)
	})
}

// HidePrivateLead keeps the cause and evidence of a private team's group out of an answer about a topic or the cluster.
// The urgency stays, so that the answer is no all-clear.
func (c Config) HidePrivateLead(diagnosis *diagnose.Diagnosis, channel string) (_ diagnose.Diagnosis, hidden bool) {
	if diagnosis == nil {
		return diagnose.Diagnosis{}, false
	}

	findTeam := func(finding diagnose.Finding) Team {
		name, isGroup := diagnose.ParseGroupSubject(finding.Subject)
		if !isGroup {
			return Team{}
		}
		return c.FindOwningTeam(diagnosis.Target.Cluster, Ref{Group: name}.Subject())
	}

	lead := diagnosis.Primary()
	leadTeam := findTeam(lead)
	if !leadTeam.IsHiddenFrom(channel) || !lead.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		return diagnose.Diagnosis{}, false
	}

	findings := []diagnose.Finding{{
		Class:      diagnose.Undecided,
		Confidence: diagnose.Open,
		Urgency:    lead.Urgency,
		Headline:   "A private team's group needs attention",
		Summary:    ExplainPrivate(leadTeam),
	}}

	for _, finding := range diagnosis.Findings {
		if !findTeam(finding).IsHiddenFrom(channel) {
			findings = append(findings, finding)
		}
	}

	return diagnose.Diagnosis{Schema: diagnosis.Schema, At: diagnosis.At, Target: diagnosis.Target, Findings: findings}, true
}
