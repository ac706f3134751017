package sessions

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// mechanisms say how each class leads to session errors or evictions.
var mechanisms = map[diagnose.Class]string{
	diagnose.CacheThrash:         "live sessions are evicted because more clients need one than fit",
	diagnose.MisroutedSessions:   "one address is spread over several brokers, so that fetches reach a broker that does not know the session",
	diagnose.FollowerChurn:       "replica fetchers reconnect and take slots from consumers",
	diagnose.DeadSessionTurnover: "sessions nobody uses any more make room for new ones, which is harmless",
	diagnose.LeakingClient:       "a client opens a new session for every fetch or run",
	diagnose.EpochMismatch:       "the same session is used out of step: duplicated requests, an old or faulty client",
}

// BrokerSymptoms are the observations about brokers that some class has to
// account for. Candidates that a rule excludes are not offered.
func BrokerSymptoms(f *facts.Facts) []facts.Symptom {
	var out []facts.Symptom
	for _, b := range f.BrokersAsked() {
		if _, stop := b.CacheUnreadable(); !stop {
			out = slices.Concat(out, listLostSessionSymptoms(b), listOtherErrorSymptoms(b))
		}
	}
	return out
}

// listLostSessionSymptoms lists the broker's FETCH_SESSION_ID_NOT_FOUND errors and its evictions.
func listLostSessionSymptoms(b *facts.Broker) []facts.Symptom {
	var out []facts.Symptom
	c := measureCache(b)
	last := findLastEpisode(b)
	hasEnded := last.over && countsErrors(b)

	if len(c.errors) > 0 || hasEnded {
		errors := newSymptom(b, diagnose.SignalErrors70, countInWords(c.errors, notFound)+" that no restart explains in "+c.span())
		if hasEnded {
			errors = newSymptom(b, diagnose.SignalErrors70, countInWords(last.steps, notFound)+" that no restart explains until "+say.Clock(last.end())+", and none since")
			errors.Odd = fmt.Sprintf("Clients of broker %d got fetch session errors; I can't tell why", b.ID)
			errors.Urgency = diagnose.NothingToDo
			errors.Facts = []diagnose.Fact{diagnose.FactYes("over", true)}
		}

		errors.Decides = "whether one address leads to several brokers"
		if !b.Counter(diagnose.SignalEvictions).Known {
			errors.Decides = "the broker's evictions; `kafka-oncall check` prints the exporter rules that it lacks for them"
		}

		errors.By = []diagnose.Class{diagnose.RestartBurst, dead, saturated, nearLimit}
		out = append(out, withCandidates(errors, thrash, diagnose.MisroutedSessions, churn))
	}

	if len(c.evictions) > 0 {
		evictions := newSymptom(b, diagnose.SignalEvictions, citeEvictions(b, c).Value)
		evictions.Odd = fmt.Sprintf("Broker %d evicts fetch sessions; I can't tell whose", b.ID)
		evictions.Decides = "which clients keep reconnecting"
		evictions.By = []diagnose.Class{diagnose.RestartBurst, diagnose.MisroutedSessions, saturated, nearLimit}
		evictions = withCandidates(evictions, thrash, dead, churn, leak)

		if !countsErrors(b) {
			evictions.Decides = "the consumers' logs for " + notFound + ": without it the evicted sessions were unused"
			evictions = withCandidates(evictions, diagnose.MisroutedSessions)
		}

		out = append(out, evictions)
	}

	return out
}

// listOtherErrorSymptoms lists the broker's errors 71 and 106.
func listOtherErrorSymptoms(b *facts.Broker) []facts.Symptom {
	var out []facts.Symptom
	window := " in " + say.Span(b.Facts.CacheWindow())

	epochErrors := b.Counter(diagnose.SignalErrors71).Within(b.Facts.CacheFrom(), b.Facts.At())
	if len(epochErrors) > 0 && judgeEpochs(b).Answer != diagnose.No {
		epochs := newSymptom(b, diagnose.SignalErrors71, countInWords(epochErrors, wrongEpoch)+window)
		epochs.Decides = "whether the errors go on, and the client library behind them"
		out = append(out, withCandidates(epochs, diagnose.EpochMismatch))
	}

	if n := countTopicIDErrors(b); n > 0 {
		topicIDs := newSymptom(b, diagnose.SignalErrors106, say.Count(n)+" FETCH_SESSION_TOPIC_ID_ERROR"+window)
		topicIDs.Decides = "whether several brokers advertise one address"
		topicIDs.By = []diagnose.Class{thrash}
		out = append(out, withCandidates(topicIDs, diagnose.MisroutedSessions))
	}

	return out
}

func newSymptom(b *facts.Broker, signal diagnose.Signal, words string) facts.Symptom {
	return facts.Symptom{
		Subject:   b.Subject(),
		Odd:       fmt.Sprintf("Clients of broker %d get fetch session errors; I can't tell why", b.ID),
		Urgency:   diagnose.CanWait, // none of the causes loses records
		Text:      words,
		Citations: []diagnose.Citation{facts.Restated(b.Cite(signal, words))},
	}
}

// withCandidates adds the classes that may be behind a symptom, each of which also accounts for it.
func withCandidates(s facts.Symptom, classes ...diagnose.Class) facts.Symptom {
	for _, class := range classes {
		s.Candidates = append(s.Candidates, diagnose.Alternative{Class: class, Because: mechanisms[class]})
		s.By = append(s.By, class)
	}
	return s
}

func countInWords(errors []facts.Step, name string) string {
	return say.Count(facts.Total(errors)) + " " + name
}
