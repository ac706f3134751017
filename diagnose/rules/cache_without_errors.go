package rules

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Some exporters have the fetch session cache's metrics, but no request errors. That can't show a restart burst or its
// absence, so the answer stays undecided. This file words what the cache's own metrics do show.

// errorsMetric is the MBean that counts a broker's request errors.
const errorsMetric = "RequestMetrics ErrorsPerSec"

// unexportedErrors names the gap.
const unexportedErrors = "request errors (" + errorsMetric + " isn't exported)"

// tellCacheWithoutErrors rewords a blind answer about brokers whose caches can be read. It leaves any other as it is.
func tellCacheWithoutErrors(f *facts.Facts, answer diagnose.Outcome, gaps []gap) diagnose.Outcome {
	target := f.Evidence.Target
	cache, citations := describeCacheWithoutErrors(f)
	if cache == "" || target.Group != "" || target.Topic != "" {
		return answer
	}

	if target.Broker != nil {
		answer.Headline = "I can't see whether clients of " + answer.Subject + " get errors"
	}

	answer.Summary = say.Sentence(cache) + " I can't see " + unexportedErrors + "."
	answer.Citations = append(citations, answer.Citations...)

	otherGaps := slices.DeleteFunc(nameGaps(gaps), func(words string) bool { return words == unexportedErrors })
	answer.Missing = append([]string{unexportedErrors}, otherGaps...)

	return answer
}

// exportsCacheWithoutErrors reports whether a broker's cache can be read, while its exporter drops the request errors.
func exportsCacheWithoutErrors(broker *facts.Broker) bool {
	if broker == nil {
		return false
	}

	_, isCacheUnreadable := broker.CacheUnreadable()
	return !isCacheUnreadable && broker.Signals[diagnose.SignalErrorsAny].Known() == diagnose.StatusNotExported
}

// describeCacheWithoutErrors says what the cache of such a broker shows, and cites it. Of several brokers that were asked
// about, it takes the one that started last. The words are empty if there is none.
func describeCacheWithoutErrors(f *facts.Facts) (string, []diagnose.Citation) {
	brokers := slices.DeleteFunc(slices.Clone(f.BrokersAsked()), func(broker *facts.Broker) bool {
		return !exportsCacheWithoutErrors(broker)
	})
	if len(brokers) == 0 {
		return "", nil
	}

	broker := slices.MaxFunc(brokers, func(a, b *facts.Broker) int { return a.Start.Compare(b.Start) })
	cache := "the fetch session cache of " + broker.Subject()

	var citations []diagnose.Citation
	cite := func(signal diagnose.Signal, words string) {
		citation := broker.Cite(signal, words)
		citation.Restated = true
		citations = append(citations, citation)
	}

	opening := say.Upper(cache)
	if broker.Young() && !broker.Estimated {
		started := broker.Subject() + " started at " + say.Clock(broker.Start)
		opening = say.Upper(started) + ", which emptied its fetch session cache. The cache"
		cite(diagnose.SignalProcessStart, started)
	}

	state := describeCacheFill(broker)
	cite(diagnose.SignalSessions, cache+" "+state)

	if broker.Counter(diagnose.SignalEvictions).Known {
		evictions := describeCacheEvictions(broker)
		state += " and " + evictions
		cite(diagnose.SignalEvictions, "it "+evictions)
	}

	return opening + " " + state, citations
}

// describeCacheFill continues a sentence about a cache: "has room (14 of 1,000 sessions)".
func describeCacheFill(broker *facts.Broker) string {
	sessions, _ := broker.Now(diagnose.SignalSessions)
	_, isSampledSinceStart := broker.Peak(diagnose.SignalSessions, broker.Start)

	switch {
	case !isSampledSinceStart:
		return "held " + say.Plural(sessions, "session", "sessions") + " before the restart"
	case sessions < broker.Facts.Limits.NearShare*float64(broker.Capacity):
		return fmt.Sprintf("has room (%s of %s sessions)", say.Count(sessions), say.Count(broker.Capacity))
	default:
		return "holds " + say.Plural(sessions, "session", "sessions")
	}
}

// describeCacheEvictions continues a sentence about a cache: "evicted nothing in 10 min".
func describeCacheEvictions(broker *facts.Broker) string {
	from := timeline.Later(broker.Facts.CacheFrom(), broker.Start)

	evicted := "nothing"
	if evictions := broker.Counter(diagnose.SignalEvictions).Increase(from, broker.Facts.At()); evictions > 0 {
		evicted = say.Plural(evictions, "session", "sessions")
	}

	return "evicted " + evicted + " in " + broker.SeenFor(diagnose.SignalEvictions)
}
