package sessions

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func epochMismatchRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
	}, Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeEpochs) }}
}

const (
	// A network fault or a rolling upgrade gives INVALID_FETCH_SESSION_EPOCH once, for up to
	// epochPeriod. The errors count only if three scrapes of the last epochPeriod show them,
	// at least epochRecurs apart.
	epochPeriod = 5 * time.Minute
	epochRecurs = time.Minute
	// epochNoise is the number of epoch errors in a window that means nothing, epochFloor
	// the share of consumer fetches.
	epochNoise = 1
	epochFloor = 1e-5
)

func judgeEpochs(b *facts.Broker) diagnose.Outcome {
	e := b.Counter(diagnose.SignalErrors71)
	from := b.Facts.CacheFrom()
	at := b.Facts.At()
	n := e.Increase(from, at)
	fetches := b.Counter(diagnose.SignalFetchRequests).Increase(from, at)
	steps := e.Within(at.Add(-epochPeriod), at)

	switch few := say.Plural(n, wrongEpoch, wrongEpoch); {
	case !e.Known:
		return diagnose.Blind(diagnose.NeedBrokerMetrics, wrongEpoch+" errors are not visible")
	case n <= epochNoise && e.Covers(from), n < epochFloor*fetches:
		return diagnose.Excluded("%s (71) in %s", few, b.SeenFor(diagnose.SignalErrors71))
	case len(steps) >= 3 && steps[len(steps)-1].At.Sub(steps[0].From) >= epochRecurs:
		return describeEpochErrors(b, n, fetches)
	default:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: few + " in " + b.SeenFor(diagnose.SignalErrors71) + ": whether they go on is not known yet"}
	}
}

// describeEpochErrors words n recurring INVALID_FETCH_SESSION_EPOCH errors among a number of consumer fetches.
func describeEpochErrors(b *facts.Broker, n, fetches float64) diagnose.Outcome {
	w := b.Facts.CacheWindow()
	first := b.Counter(diagnose.SignalErrors71).Within(b.Facts.CacheFrom(), b.Facts.At())[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Provisional: b.Facts.At().Sub(first.At) < epochPeriod || b.Young(),
		Headline: fmt.Sprintf("A client of broker %d keeps getting INVALID_FETCH_SESSION_EPOCH", b.ID), Past: fmt.Sprintf("A client of broker %d kept getting INVALID_FETCH_SESSION_EPOCH", b.ID),
		Summary:   "No records are lost. The client, or a proxy in front of it, sends requests twice.",
		Citations: []diagnose.Citation{b.Cite(diagnose.SignalErrors71, fmt.Sprintf("%s in %s, and they keep coming", say.Plural(n, wrongEpoch, wrongEpoch), say.Span(w)))},
		Facts: []diagnose.Fact{
			diagnose.FactCount("errors", n), diagnose.FactCount("per_minute", max(1, float64(int(n/w.Minutes()+0.5)))), diagnose.FactSeconds("window_seconds", w),
		},
	}

	if o.Provisional {
		o.Decides = "whether the errors go on for another 10 min"
		o.NextLookSeconds = int(epochPeriod / time.Second)
	}

	if _, dated := b.Age(); !dated {
		o.Missing = append(o.Missing, "the broker's start time")
	}

	if fetches > 0 {
		o.Citations = append(o.Citations, b.Cite(diagnose.SignalFetchRequests, say.Plural(fetches, "consumer fetch", "consumer fetches")+" in "+say.Span(w)))
	} else {
		o.Missing = append(o.Missing, "the number of consumer fetches")
	}

	if n := b.Counter(diagnose.SignalErrors106).Increase(b.Facts.CacheFrom(), b.Facts.At()); n > 0 {
		o.Missing = append(o.Missing, "the cause of "+say.Count(n)+" FETCH_SESSION_TOPIC_ID_ERROR beside them: versions may be changing")
	}

	// The Apache Kafka client was fixed in 2.3 (KAFKA-8052).
	if strange := listLibraries(b, isThirdPartyWithSessions); len(strange) > 0 {
		citeSuspectLibrary(b, strange[0], &o)
	}

	return o
}
