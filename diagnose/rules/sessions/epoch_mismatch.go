package sessions

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func epochMismatchRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.EpochMismatch,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
			Conditions: []string{
				"errors 71 in three scrapes of the last 5 min, over a minute or more",
				"more than 1 error 71 in 10 min, and at least 1 in 100,000 consumer fetches: below that it is noise",
				"provisional for the first 5 min, or while the broker is young: versions mix in an upgrade",
			},
			Corroboration: []string{
				"the number of consumer fetches is exported",
				"no error 106, which mixes with 71 while versions change",
			},
			Source: "KIP-227; KAFKA-8052; measured: one error 71 for each duplicated request, with evictions, errors 70 and sessions unmoved",
			Provides: []diagnose.FactSpec{
				{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 71 in the window"},
				{Name: "per_minute", Unit: diagnose.UnitCount, Meaning: "errors 71 a minute, at least 1; 0 where a log tells of a few"},
				{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time range that was checked"},
				{Name: "suspect", Unit: diagnose.UnitText, Meaning: "the client library that is not the Apache Kafka one, when there is one", Optional: true},
				{Name: "suspect_connections", Unit: diagnose.UnitCount, Meaning: "its connections here", Optional: true},
				{Name: "client_id", Unit: diagnose.UnitText, Meaning: "the client id that a log names", Optional: true},
			},
		},
		Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeEpochs) },
	}
}

const (
	// epochPeriod is how long a network fault or a rolling upgrade may give INVALID_FETCH_SESSION_EPOCH. So the errors
	// count only if epochScrapes of the last such period show them, over epochSpread or more.
	epochPeriod  = 5 * time.Minute
	epochScrapes = 3
	epochSpread  = time.Minute

	// epochNoiseCount is the number of epoch errors in a window that means nothing.
	epochNoiseCount = 1
	// epochNoiseShare is the share of consumer fetches below which they mean nothing.
	epochNoiseShare = 1e-5
)

// judgeEpochs decides whether INVALID_FETCH_SESSION_EPOCH errors keep coming, and are more than noise.
func judgeEpochs(broker *facts.Broker) diagnose.Outcome {
	counter := broker.Counter(diagnose.SignalErrors71)
	if !counter.Known {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, wrongEpoch+" errors are not visible")
	}

	errors := countInWindow(broker, diagnose.SignalErrors71)
	fetches := countInWindow(broker, diagnose.SignalFetchRequests)
	areFew := errors <= epochNoiseCount && counter.Covers(broker.Facts.CacheFrom())
	areRare := errors < epochNoiseShare*fetches

	now := broker.Facts.At()
	recent := counter.Within(now.Add(-epochPeriod), now)
	keepComing := len(recent) >= epochScrapes && recent[len(recent)-1].At.Sub(recent[0].From) >= epochSpread

	count := say.Plural(errors, wrongEpoch, wrongEpoch)
	switch {
	case areFew || areRare:
		return diagnose.Excluded("%s (71) in %s", count, broker.SeenFor(diagnose.SignalErrors71))
	case keepComing:
		return describeEpochErrors(broker, errors, fetches)
	default:
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: count + " in " + broker.SeenFor(diagnose.SignalErrors71) + ": whether they go on is not known yet",
		}
	}
}

// describeEpochErrors words recurring INVALID_FETCH_SESSION_EPOCH errors among a number of consumer fetches.
func describeEpochErrors(broker *facts.Broker, errors, fetches float64) diagnose.Outcome {
	window := measureSampledWindow(broker, diagnose.SignalErrors71)
	counted := fmt.Sprintf("%s in %s, and they keep coming", say.Plural(errors, wrongEpoch, wrongEpoch), say.Span(window))

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("A client of broker %d keeps getting INVALID_FETCH_SESSION_EPOCH", broker.ID),
		Past:      fmt.Sprintf("A client of broker %d kept getting INVALID_FETCH_SESSION_EPOCH", broker.ID),
		Summary:   "No records are lost. The client, or a proxy in front of it, sends requests twice.",
		Citations: []diagnose.Citation{broker.Cite(diagnose.SignalErrors71, counted)},
		Facts: []diagnose.Fact{
			diagnose.FactCount("errors", errors),
			diagnose.FactCount("per_minute", max(1, roundCount(errors/window.Minutes()))),
			diagnose.FactSeconds("window_seconds", window),
		},
	}

	firstError := listStepsInWindow(broker, diagnose.SignalErrors71)[0].At
	if broker.Facts.At().Sub(firstError) < epochPeriod || broker.Young() {
		outcome.Provisional = true
		outcome.Decides = "whether the errors go on for another 10 min"
		outcome.NextCheckSeconds = wholeSeconds(epochPeriod)
	}

	if _, isAgeKnown := broker.Age(); !isAgeKnown {
		outcome.Missing = append(outcome.Missing, "the broker's start time")
	}

	if fetches > 0 {
		sampled := measureSampledWindow(broker, diagnose.SignalFetchRequests)
		words := say.Plural(fetches, "consumer fetch", "consumer fetches") + " in " + say.Span(sampled)
		outcome.Citations = append(outcome.Citations, broker.Cite(diagnose.SignalFetchRequests, words))
	} else {
		outcome.Missing = append(outcome.Missing, "the number of consumer fetches")
	}

	if topicIDErrors := countInWindow(broker, diagnose.SignalErrors106); topicIDErrors > 0 {
		outcome.Missing = append(outcome.Missing,
			"the cause of "+say.Count(topicIDErrors)+" FETCH_SESSION_TOPIC_ID_ERROR beside them: versions may be changing")
	}

	// The Apache Kafka client is no suspect, as it was fixed in 2.3 (KAFKA-8052).
	if suspects := listLibraries(broker, isThirdPartyWithSessions); len(suspects) > 0 {
		citeSuspectLibrary(broker, suspects[0], &outcome)
	}

	return outcome
}
