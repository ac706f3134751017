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

// BrokerSymptoms are the observations about brokers that some class has to account for. Candidates that a rule
// excludes are not offered.
func BrokerSymptoms(f *facts.Facts) []facts.Symptom {
	var symptoms []facts.Symptom
	for _, broker := range f.BrokersAsked() {
		if _, unreadable := broker.CacheUnreadable(); !unreadable {
			symptoms = slices.Concat(symptoms, listLostSessionSymptoms(broker), listOtherErrorSymptoms(broker))
		}
	}
	return symptoms
}

// listLostSessionSymptoms lists the broker's FETCH_SESSION_ID_NOT_FOUND errors and its evictions.
func listLostSessionSymptoms(broker *facts.Broker) []facts.Symptom {
	var symptoms []facts.Symptom
	cache := measureCache(broker)
	lastEpisode := findLastEpisode(broker)

	switch {
	case lastEpisode.over && exportsErrors(broker):
		symptoms = append(symptoms, newPastErrorSymptom(broker, lastEpisode))
	case len(cache.errors) > 0:
		words := countInWords(cache.errors, notFound) + " that no restart explains in " + cache.describeSpan()
		symptoms = append(symptoms, newErrorSymptom(broker, words))
	}

	if len(cache.evictions) > 0 {
		symptoms = append(symptoms, newEvictionSymptom(broker, cache))
	}

	return symptoms
}

// newErrorSymptom makes the symptom of session errors that no restart explains.
func newErrorSymptom(broker *facts.Broker, words string) facts.Symptom {
	symptom := newSymptom(broker, diagnose.SignalErrors70, words)
	symptom.By = []diagnose.Class{diagnose.RestartBurst, dead, saturated, nearLimit}

	symptom.Decides = "whether one address leads to several brokers"
	if !broker.Counter(diagnose.SignalEvictions).Known {
		symptom.Decides = "the broker's evictions; `kafka-oncall check` prints the exporter rules that it lacks for them"
	}

	return withCandidates(symptom, thrash, diagnose.MisroutedSessions, churn)
}

// newPastErrorSymptom is newErrorSymptom for an episode that is over.
func newPastErrorSymptom(broker *facts.Broker, past episode) facts.Symptom {
	words := countInWords(past.steps, notFound) + " that no restart explains until " + say.Clock(past.end()) +
		", and none since"

	symptom := newErrorSymptom(broker, words)
	symptom.Odd = fmt.Sprintf("Clients of broker %d got fetch session errors; I can't tell why", broker.ID)
	symptom.Urgency = diagnose.NothingToDo
	symptom.Facts = []diagnose.Fact{diagnose.FactYes("over", true)}

	return symptom
}

// newEvictionSymptom makes the symptom of a cache that evicts sessions.
func newEvictionSymptom(broker *facts.Broker, cache cacheState) facts.Symptom {
	symptom := newSymptom(broker, diagnose.SignalEvictions, citeEvictions(broker, cache).Value)
	symptom.Odd = fmt.Sprintf("Broker %d evicts fetch sessions; I can't tell whose", broker.ID)
	symptom.Decides = "which clients keep reconnecting"
	symptom.By = []diagnose.Class{diagnose.RestartBurst, diagnose.MisroutedSessions, saturated, nearLimit}
	symptom = withCandidates(symptom, thrash, dead, churn, leak)

	if !exportsErrors(broker) {
		symptom.Decides = "the consumers' logs for " + notFound + ": without it the evicted sessions were unused"
		symptom = withCandidates(symptom, diagnose.MisroutedSessions)
	}

	return symptom
}

// listOtherErrorSymptoms lists the broker's epoch errors (71) and topic id errors (106).
func listOtherErrorSymptoms(broker *facts.Broker) []facts.Symptom {
	var symptoms []facts.Symptom
	inWindow := func(signal diagnose.Signal) string { return " in " + say.Span(measureSampledWindow(broker, signal)) }

	epochErrors := listStepsInWindow(broker, diagnose.SignalErrors71)
	if len(epochErrors) > 0 && judgeEpochs(broker).Answer != diagnose.No {
		words := countInWords(epochErrors, wrongEpoch) + inWindow(diagnose.SignalErrors71)
		symptom := newSymptom(broker, diagnose.SignalErrors71, words)
		symptom.Decides = "whether the errors go on, and the client library behind them"
		symptoms = append(symptoms, withCandidates(symptom, diagnose.EpochMismatch))
	}

	if topicIDErrors := countTopicIDErrors(broker); topicIDErrors > 0 {
		words := say.Count(topicIDErrors) + " FETCH_SESSION_TOPIC_ID_ERROR" + inWindow(diagnose.SignalErrors106)
		symptom := newSymptom(broker, diagnose.SignalErrors106, words)
		symptom.Decides = "whether several brokers advertise one address"
		symptom.By = []diagnose.Class{thrash}
		symptoms = append(symptoms, withCandidates(symptom, diagnose.MisroutedSessions))
	}

	return symptoms
}

func newSymptom(broker *facts.Broker, signal diagnose.Signal, words string) facts.Symptom {
	return facts.Symptom{
		Subject:   broker.Subject(),
		Odd:       fmt.Sprintf("Clients of broker %d get fetch session errors; I can't tell why", broker.ID),
		Urgency:   diagnose.CanWait, // none of the causes loses records
		Text:      words,
		Citations: []diagnose.Citation{facts.Restated(broker.Cite(signal, words))},
	}
}

// withCandidates adds the classes that may be behind a symptom, each of which also accounts for it.
func withCandidates(symptom facts.Symptom, classes ...diagnose.Class) facts.Symptom {
	for _, class := range classes {
		symptom.Candidates = append(symptom.Candidates, diagnose.Alternative{Class: class, Because: mechanisms[class]})
		symptom.By = append(symptom.By, class)
	}
	return symptom
}

// countInWords writes the number of errors before their name.
func countInWords(errors []facts.Step, name string) string {
	return say.Count(facts.Total(errors)) + " " + name
}
