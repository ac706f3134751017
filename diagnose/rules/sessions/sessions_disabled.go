package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func sessionsDisabledRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
	}, Judge: judgeSessionsDisabled}
}

// judgeSessionsDisabled needs no metrics: the setting alone decides, and what
// the metrics show can only contradict or confirm it.
func judgeSessionsDisabled(f *facts.Facts) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, b := range f.BrokersAsked() {
		o := judgeDisabled(b)
		o.Subject = b.Subject()
		out = append(out, o)
	}
	return out
}

func judgeDisabled(b *facts.Broker) diagnose.Outcome {
	if b.Facts.NotApacheKafka() {
		o, _ := b.Unreadable()
		return o
	}

	n, seen := b.Peak(diagnose.SignalSessions, b.Facts.CacheFrom())
	switch {
	case seen && n > 0:
		return diagnose.Excluded("the cache holds %s", say.Plural(n, "session", "sessions"))
	case b.SlotCount < 0:
		return diagnose.Blind(diagnose.NeedSlots, "the number of session slots is not known")
	case b.SlotCount >= facts.Shards || b.Capacity > 0:
		return diagnose.Excluded("%s, enough for sessions", say.Plural(b.SlotCount, "slot", "slots"))
	case b.Capacity < 0 && !seen:
		return diagnose.Blind(diagnose.NeedAdmin, "whether the cache is sharded (Kafka 3.8 and newer) is not known, so neither is its capacity")
	default:
		return describeDisabledSessions(b, seen)
	}
}

func describeDisabledSessions(b *facts.Broker, seen bool) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Headline: fmt.Sprintf("Broker %d has fetch sessions turned off", b.ID), Past: fmt.Sprintf("Broker %d had fetch sessions turned off", b.ID),
		Summary:   "Every fetch is a full one, which costs CPU and network. Nothing is lost.",
		Citations: []diagnose.Citation{citeSlots(b)},
		Facts:     []diagnose.Fact{diagnose.FactCount("slots", float64(b.SlotCount))},
	}

	if b.SlotCount > 0 {
		o.Citations[0].Value += fmt.Sprintf(": %d shards share them, and none gets one", facts.Shards)
	}

	if seen {
		o.Citations = append(o.Citations, b.Cite(diagnose.SignalSessions, "0 sessions in the cache for "+say.Span(b.Facts.CacheWindow())))
	} else {
		o.Missing = append(o.Missing, "the number of sessions")
		o.Blind = append(o.Blind, diagnose.NeedBrokerMetrics)
	}

	if b.Capacity < 0 {
		o.Missing = append(o.Missing, "whether the cache is sharded (Kafka 3.8 and newer)")
		o.Blind = append(o.Blind, diagnose.NeedAdmin)
	}

	if boundDemand(b).low >= 0 {
		o.Facts = append(o.Facts, diagnose.FactCount("demand_consumers", float64(b.Demand.Consumers)), diagnose.FactCount("demand_followers", float64(b.Demand.Followers)))
	}

	return o
}
