package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func sessionsDisabledRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.SessionsDisabled,
			Needs: []diagnose.Need{diagnose.NeedSlots},
			Conditions: []string{
				"max.incremental.fetch.session.cache.slots is 0, or below 8 on Kafka 3.8 and newer, whose 8 shards hold ⌊slots/8⌋ sessions each",
				"the cache holds no session",
			},
			Corroboration: []string{
				"the number of sessions is exported and stays 0",
				"the version tells whether the cache is sharded",
			},
			Source: "KIP-227; KAFKA-9401; measured: 7 slots gave 0 sessions on 3.9.2 and 4.4.0, and 5 of 5 on 3.7.2",
			Provides: []diagnose.FactSpec{
				{Name: "slots", Unit: diagnose.UnitCount, Meaning: "configured session slots"},
				{Name: "demand_consumers", Unit: diagnose.UnitCount, Meaning: "consumers in groups that would use a session here", Optional: true},
				{Name: "demand_followers", Unit: diagnose.UnitCount, Meaning: "replica fetchers that would use a session here", Optional: true},
			},
		},
		Judge: judgeSessionsDisabled,
	}
}

// judgeSessionsDisabled judges every broker that was asked about, even one without metrics: the setting alone decides,
// and metrics can only contradict or confirm it.
func judgeSessionsDisabled(f *facts.Facts) []diagnose.Outcome {
	var outcomes []diagnose.Outcome
	for _, broker := range f.BrokersAsked() {
		outcome := judgeSlotsSetting(broker)
		outcome.Subject = broker.Subject()
		outcomes = append(outcomes, outcome)
	}
	return outcomes
}

// judgeSlotsSetting decides whether a broker has too few slots for even one session.
func judgeSlotsSetting(broker *facts.Broker) diagnose.Outcome {
	if broker.Facts.NotApacheKafka() {
		outcome, _ := broker.Unreadable()
		return outcome
	}

	sessions, exportsSessions := broker.Peak(diagnose.SignalSessions, broker.Facts.CacheFrom())
	switch {
	case exportsSessions && sessions > 0:
		return diagnose.Excluded("the cache holds %s", say.Plural(sessions, "session", "sessions"))
	case broker.SlotCount < 0:
		return diagnose.Blind(diagnose.NeedSlots, "the number of session slots is not known")
	case broker.SlotCount >= facts.Shards || broker.Capacity > 0:
		return diagnose.Excluded("%s, enough for sessions", say.Plural(broker.SlotCount, "slot", "slots"))
	case broker.Capacity < 0 && !exportsSessions:
		return diagnose.Blind(diagnose.NeedAdmin,
			"whether the cache is sharded (Kafka 3.8 and newer) is not known, so neither is its capacity")
	default:
		return describeDisabledSessions(broker, exportsSessions)
	}
}

// describeDisabledSessions words a broker whose setting allows no session.
func describeDisabledSessions(broker *facts.Broker, exportsSessions bool) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Broker %d has fetch sessions turned off", broker.ID),
		Past:      fmt.Sprintf("Broker %d had fetch sessions turned off", broker.ID),
		Summary:   "Every fetch is a full one, which costs CPU and network. Nothing is lost.",
		Citations: []diagnose.Citation{citeSlots(broker)},
		Facts:     []diagnose.Fact{diagnose.FactCount("slots", float64(broker.SlotCount))},
	}

	if broker.SlotCount > 0 {
		outcome.Citations[0].Value += fmt.Sprintf(": %d shards share them, and none gets one", facts.Shards)
	}

	if exportsSessions {
		outcome.Citations = append(outcome.Citations, citeEmptyCache(broker))
	} else {
		outcome.Missing = append(outcome.Missing, "the number of sessions")
		outcome.Blind = append(outcome.Blind, diagnose.NeedBrokerMetrics)
	}

	if broker.Capacity < 0 {
		outcome.Missing = append(outcome.Missing, "whether the cache is sharded (Kafka 3.8 and newer)")
		outcome.Blind = append(outcome.Blind, diagnose.NeedAdmin)
	}

	if boundDemand(broker).hasLow() {
		outcome.Facts = append(outcome.Facts,
			diagnose.FactCount("demand_consumers", float64(broker.Demand.Consumers)),
			diagnose.FactCount("demand_followers", float64(broker.Demand.Followers)),
		)
	}

	return outcome
}

// citeEmptyCache cites for how long the samples show no session. There must be a sample in the window.
func citeEmptyCache(broker *facts.Broker) diagnose.Citation {
	samples := broker.Gauge(diagnose.SignalSessions)
	from := timeline.Later(timeline.Later(samples[0].T, broker.Start), broker.Facts.CacheFrom())

	words := "0 sessions in the cache"
	if sampled := samples[len(samples)-1].T.Sub(from); sampled > 0 {
		words += " for " + say.Span(sampled)
	}

	return broker.Cite(diagnose.SignalSessions, words)
}
