package rules

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// explainCacheAlert answers an alert on fetch sessions that no finding explains, where the reason for that is known.
func explainCacheAlert(f *facts.Facts) (diagnose.Outcome, bool) {
	if broker := findOutgrownThreshold(f); broker != nil {
		return describeOutgrownThreshold(broker), true
	}

	return describeUnseenCache(f)
}

// describeUnseenCache says why no cache could be judged. It leaves a failure of Prometheus to the general answer.
func describeUnseenCache(f *facts.Facts) (diagnose.Outcome, bool) {
	const consequence = ", so I can't tell a restart burst from thrashing."

	answer := diagnose.Outcome{
		Headline: "I can't see the fetch sessions that " + f.Evidence.Trigger.AlertName + " is about",
		Missing:  []string{diagnose.NeedBrokerMetrics.Words()},
	}

	brokers := f.BrokersAsked()
	seesAnyCache := slices.ContainsFunc(brokers, func(broker *facts.Broker) bool {
		_, isUnreadable := broker.CacheUnreadable()
		return !isUnreadable
	})

	switch {
	case seesAnyCache, len(brokers) == 0, f.NotApacheKafka(), hasFailed(f.Evidence.Metrics.Reading):
		return diagnose.Outcome{}, false
	case f.Evidence.HidesBrokers():
		answer.Summary = "This service shows nobody its brokers' caches" + consequence
	case f.Evidence.Metrics.Known() == diagnose.StatusSkipped:
		answer.Summary = "Without Prometheus I can't read the cache or its errors" + consequence
		answer.Facts = []diagnose.Fact{diagnose.FactText("lacks", "prometheus")}
	default:
		answer.Summary = "I find no fresh metrics of the cache of " + f.TargetSubject() + consequence
	}

	return answer, true
}

// sessionGauge matches the names that exporters and our recording rule give to NumIncrementalFetchSessions.
var sessionGauge = regexp.MustCompile(`(?i)num_?incremental_?fetch_?sessions|fetch_sessions:count`)

// notAnUpperLimit matches the expressions that look for a fall or a change.
var notAnUpperLimit = regexp.MustCompile(`<|\b(i?rate|i?delta|increase|deriv|changes|predict_linear)\(|\boffset\b`)

// findOutgrownThreshold returns a broker that is or was over the alert's limit on sessions, if all that were asked about have
// plenty of room.
func findOutgrownThreshold(f *facts.Facts) (over *facts.Broker) {
	alert := f.Evidence.Alert
	expression := cmp.Or(alert.Expression, f.Evidence.Trigger.Expression)
	if !sessionGauge.MatchString(expression) || notAnUpperLimit.MatchString(expression) {
		return nil
	}

	// A rule whose limit can't be read as a number of sessions is taken to be written for Kafka's default.
	limit := f.Limits.NearShare * kafkaconfig.DefaultSlots
	if countsSessions(alert) {
		limit = *alert.Threshold
	}

	for _, broker := range f.BrokersAsked() {
		sessions, isKnown := readSessions(broker)
		if !isKnown || sessions >= f.Limits.NearShare*float64(broker.Capacity) {
			return nil
		}

		// An alert lingers after the sessions have fallen below its limit.
		isNamed := f.Evidence.Target.Broker != nil && countsSessions(alert)
		wasOver := isNamed && limit < f.Limits.NearShare*float64(broker.Capacity)

		if sessions >= limit || wasOver {
			over = broker
		}
	}

	return over
}

// countsSessions reports whether an alert's value and threshold are numbers of sessions, and no share of the slots.
func countsSessions(alert diagnose.Alert) bool {
	const wholePercent = 100

	if alert.Value == nil || alert.Threshold == nil {
		return false
	}

	return *alert.Threshold > wholePercent || !strings.ContainsAny(alert.Expression, "/*")
}

// readSessions returns a broker's sessions. Where its series can't be told from another's, its alert has the number.
func readSessions(broker *facts.Broker) (float64, bool) {
	evidence := broker.Facts.Evidence

	sessions, isKnown := broker.Now(diagnose.SignalSessions)
	if !isKnown && evidence.Target.Broker != nil && countsSessions(evidence.Alert) {
		return *evidence.Alert.Value, true
	}

	return sessions, isKnown
}

func describeOutgrownThreshold(broker *facts.Broker) diagnose.Outcome {
	evidence := broker.Facts.Evidence
	sessions, _ := readSessions(broker)
	inUse := fmt.Sprintf("%s of %s slots are in use", say.Count(sessions), say.Count(broker.Capacity))
	fitting := math.Round(broker.Facts.Limits.FullShare * float64(broker.Capacity))

	fires := evidence.Trigger.AlertName + " fires"
	if alert := evidence.Alert; countsSessions(alert) {
		fires += " " + comparisonWords(alert.Comparison) + " " + say.Count(*alert.Threshold)
	}

	return diagnose.Outcome{
		Headline:  fmt.Sprintf("The alert's threshold is too low for broker %d's fetch session cache", broker.ID),
		Summary:   "Only " + inUse + ", but " + fires + ".",
		Citations: []diagnose.Citation{facts.Restated(broker.Cite(diagnose.SignalSessions, inUse))},
		Facts:     []diagnose.Fact{diagnose.FactCount("sessions_threshold", fitting)},
	}
}
