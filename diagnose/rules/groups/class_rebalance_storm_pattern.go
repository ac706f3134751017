package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// patternWords holds the card's words for each way in which a group's members keep changing: consumers restart, an
// autoscaler adds and removes them, or a host keeps adding them. The words say what happened to a consumer each time,
// the headline in the past tense, and the likely reason.
var patternWords = map[diagnose.ChurnPattern]struct{ happened, past, reason string }{
	diagnose.PatternRestarts: {
		"left and came back",
		" had consumers that kept restarting",
		"I see no timeout behind it. A liveness probe may stop them, or they exit on an error.",
	},
	diagnose.PatternSwings: {
		"was added and removed again",
		" was scaled out and in, again and again",
		"An autoscaler does that. Records wait each time it removes consumers.",
	},
	diagnose.PatternGrowth: {
		"was joined by another from its host",
		" had a host that kept adding consumers",
		"A process does that when it doesn't close its old consumers.",
	},
}

func (s *groupHistory) buildPatternOutcome(rebalances storm, churn diagnose.Sign) diagnose.Outcome {
	found := s.pattern
	words := patternWords[found.kind]
	present := s.listings[len(s.listings)-1]

	who := "a consumer on " + hostOf(found.member)
	if found.kind == diagnose.PatternSwings {
		who = "a consumer on a new host"
	}

	seen := who + " " + words.happened + " " + say.Plural(churn.Count, "time", "times") + " since " + say.Clock(churn.Since)

	outcome := s.buildOutcomeOfChanges(rebalances, stormChanges{kind: string(found.kind), words: seen, joined: s.findChanges().joined})
	outcome.Citations = []diagnose.Citation{facts.Cite(present.Path, seen, present.Reading)}
	if rebalances.count > 0 { // snapshots may miss every rebalance, and still show the new members
		outcome.Citations = append(outcome.Citations, rebalances.cite)
	}

	outcome.Citations = append(outcome.Citations, found.pod.cites...)

	outcome.Headline = health.Describe(facts.OfGroup(s.group.ID), churn, s.facts.At()).Headline
	outcome.Past = s.title() + words.past
	outcome.Summary = words.reason
	outcome.Alternatives, outcome.Blind = nil, nil // neither a deploy nor a coordinator's start repeats like that
	outcome.Missing = []string{"why these consumers start and stop"}
	outcome.Decides = ""

	var values facts.Values
	values.Text("client", found.member.ClientID)
	values.Text("host", hostOf(found.member))
	outcome.Facts = append(outcome.Facts, values...)

	return outcome
}

// stormCovers reports whether a finding about frequent rebalances (cause) explains another finding (effect), which it
// does if both are about the same group. The exception is a consumer that seems stuck in a slow batch. Rebalances
// explain that only if a process keeps creating consumers and abandons the old ones, which then never poll.
func stormCovers(_ *facts.Facts, cause, effect diagnose.Finding) bool {
	mayExplain := effect.Class != diagnose.SlowBatch || eviction.ReadPattern(cause) == diagnose.PatternGrowth

	return cause.Subject == effect.Subject && mayExplain
}
