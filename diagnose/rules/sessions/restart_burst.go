package sessions

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A restart empties a broker's session cache. When the broker leads partitions again, each of their consumers comes
// back with a session that is gone, and gets one error. That burst is harmless, and this rule tells it from thrashing.

func restartBurstRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.RestartBurst,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
			Conditions: []string{
				"the broker's process started, or its leaders rose from about 0, within the last 15 min",
				"errors 70 since the start are not more than the clients with partitions here",
				"at least 90 % of them came within two scrapes and a poll gap of a return of leadership, or 120 s later while they are fewer than the sessions before the restart",
				"provisional until leadership is at its plateau (or 15 min after the start) and two silent 120 s periods and a scrape have passed",
			},
			Corroboration: []string{
				"the return of leadership was seen",
			},
			Source: "KIP-227; measured: 20 of 20, 12 of 12 and 4 of 4 Java consumers got one error each, within 98 ms of the return of leadership; none after kill -9 for clients with a fetch in flight",
			// A restart moves leaders and coordinators: rebalances of the next minutes
			// in the groups that it coordinates belong to it.
			Explains: []diagnose.Class{diagnose.RebalanceStorm},
			Provides: []diagnose.FactSpec{
				{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 since the process start"},
				{Name: "up_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long the broker has been up"},
				{Name: "leadership_back", Unit: diagnose.UnitText, Meaning: "yes or no: does the broker lead partitions again"},
				{Name: "silent_seconds", Unit: diagnose.UnitSeconds, Meaning: "time without a new error, up to the last scrape"},
				{Name: "over", Unit: diagnose.UnitText, Meaning: "yes when the burst is confirmed to be over, else no"},
			},
		},
		Judge:  func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeBurst) },
		Covers: RestartCovers,
	}
}

// burstShare is the share of errors that must come with the return of leadership. The rest is left to clients that
// were slow or had stale metadata (measured: 1 of 2 in one run of slow consumers, 0 elsewhere).
const burstShare = 0.9

// errorsSinceStart splits the session errors since the broker's start by when they came.
type errorsSinceStart struct {
	// total is their number, less those that evictions explain. It comes from the counter's raw value, since
	// increase() misses the first value of a series.
	total float64
	// inBurst came with a return of leadership.
	inBurst float64
	// outsideBurst came at other times.
	outsideBurst float64
	// undated came before the first sample.
	undated float64
}

// splitErrorsSinceStart tells which of the errors since the broker's start came with the return of leadership.
func splitErrorsSinceStart(broker *facts.Broker) errorsSinceStart {
	counter := broker.Counter(diagnose.SignalErrors70)
	fromEvictions := countErrorsFromEvictions(broker)
	errors := errorsSinceStart{total: counter.Raw, undated: counter.Older}

	for _, step := range counter.Steps {
		if !step.At.After(broker.Start) {
			continue
		}

		if belongsToRestart(broker, step) {
			errors.total -= fromEvictions[step.At]
			errors.inBurst += step.N - fromEvictions[step.At]
		} else {
			errors.outsideBurst += step.N
		}
	}

	return errors
}

// boundRestartedClients bounds the clients that a restart can have given one error each: the consumers in groups, or
// the peak of sessions since shortly before the start, whichever is larger.
func boundRestartedClients(broker *facts.Broker) (clients float64, known bool) {
	if boundDemand(broker).hasLow() {
		clients = float64(countConsumers(broker))
		known = true
	}

	shortlyBeforeStart := broker.Start.Add(-broker.Facts.Wave())
	if sessions, found := broker.Peak(diagnose.SignalSessions, shortlyBeforeStart); found {
		clients = max(clients, sessions)
		known = true
	}

	return clients, known
}

// hasMoreErrorsThanClients reports whether the burst has more than one error for each client. It allows a tenth more,
// and two, for clients that were not counted.
func hasMoreErrorsThanClients(broker *facts.Broker) (clients float64, tooMany bool) {
	clients, known := boundRestartedClients(broker)
	return clients, known && splitErrorsSinceStart(broker).inBurst > 1.1*clients+2
}

// judgeBurst decides whether the broker's session errors are only those of its restart.
func judgeBurst(broker *facts.Broker) diagnose.Outcome {
	if !exportsErrors(broker) {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "fetch session errors are not visible")
	}

	age, isAgeKnown := broker.Age()
	if !isAgeKnown {
		return judgeBurstWithoutStart(broker)
	}

	errors := splitErrorsSinceStart(broker)
	grace := broker.Facts.Grace()
	window := broker.Facts.CacheWindow()

	graceEndedBeforeWindow := age > grace+window
	graceEndedWithoutBurst := age > grace && errors.inBurst+errors.undated == 0
	if graceEndedBeforeWindow || graceEndedWithoutBurst {
		return diagnose.Excluded("up for %s: no fetch session error of the last %s is from a restart",
			say.Span(age), say.Span(window))
	}

	if !broker.LeadersBack() || errors.total == 0 {
		return judgeExpectedBurst(broker, errors, age)
	}

	if errors.outsideBurst > (1-burstShare)*errors.total {
		return diagnose.Excluded("%s of its %s errors came too long after its start",
			say.Count(errors.outsideBurst), say.Count(errors.total))
	}

	if clients, tooMany := hasMoreErrorsThanClients(broker); tooMany {
		return diagnose.Excluded("%s errors since the restart, more than one for each of %s",
			say.Count(errors.total), say.Plural(clients, "client", "clients"))
	}

	return describeBurst(broker, errors, age)
}

// judgeBurstWithoutStart judges a broker whose start time is unknown. Only the absence of errors excludes a burst then.
func judgeBurstWithoutStart(broker *facts.Broker) diagnose.Outcome {
	counter := broker.Counter(diagnose.SignalErrors70)
	watched := counter.Last.Sub(counter.Since)

	// Errors from before the samples may be of a recent start, unless the samples outlast a restart's grace.
	hasNoRecentUndatedErrors := counter.Older == 0 || watched >= broker.Facts.Grace()
	if len(counter.Steps) == 0 && hasNoRecentUndatedErrors {
		return diagnose.Excluded("no fetch session error in the %s that can be seen", say.Span(watched))
	}

	return diagnose.Blind(diagnose.NeedBrokerMetrics, "the broker's start time")
}

// judgeExpectedBurst decides whether a burst is still to come. The restart has caused no errors so far, or only the
// few that come before leadership is back (measured: one client with stale metadata).
func judgeExpectedBurst(broker *facts.Broker, errors errorsSinceStart, age time.Duration) diagnose.Outcome {
	leaders := broker.Leaders
	isLeading := broker.LeadersBack()
	awaitsNoPartition := broker.Awaited != nil && *broker.Awaited == 0

	errorsDue := leaders.Settled(broker.Scrapes.Every, broker.Facts.PollGap())
	errorsMayStillShow := leaders.Known && broker.Scrapes.Last().Before(errorsDue)

	switch {
	case !isLeading && len(leaders.Rises) > 0:
		return diagnose.Excluded("it has led partitions since its start, so that isn't why it leads none")
	case !isLeading && !leadsByTopology(broker) && awaitsNoPartition:
		return diagnose.Excluded("no partition is to come back to it: it is the preferred leader of none that another broker leads")
	case isLeading && !errorsMayStillShow:
		return diagnose.Excluded("started %s ago and leads partitions again, without a fetch session error of its own",
			say.Span(age))
	case isLeading && leaders.Before <= 0:
		return diagnose.Excluded("no fetch session error, and it is not known to have led partitions before its start: these may be new ones")
	default:
		return describeExpectedBurst(broker, errors)
	}
}

// describeExpectedBurst words a restart whose errors are still to come.
func describeExpectedBurst(broker *facts.Broker, errors errorsSinceStart) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:           diagnose.Yes,
		Provisional:      true,
		NextCheckSeconds: diagnose.DefaultNextCheck,
		Headline:         fmt.Sprintf("Broker %d restarted and leads no partition yet", broker.ID),
		Past:             fmt.Sprintf("Broker %d restarted", broker.ID),
		Summary:          "When its partitions return, each consumer may get one harmless FETCH_SESSION_ID_NOT_FOUND. No records are lost.",
		Decides:          "the return of leadership (preferred leader election), and silence after it",
		Citations:        citeBurst(broker, errors),
		Facts:            burstFactValues(broker, errors, false),
		Touched:          listTouchedByStart(broker),
		Alternatives: []diagnose.Alternative{{
			Class:   diagnose.Quiet,
			Because: "there may be no error at all: after a kill hardly any client gets one, nor do clients without fetch sessions",
		}},
	}

	if broker.LeadersBack() || leadsByTopology(broker) {
		outcome.Headline = fmt.Sprintf("Broker %d restarted and leads partitions again", broker.ID)
		outcome.Summary = "Each consumer may now get one harmless FETCH_SESSION_ID_NOT_FOUND. No records are lost."
		outcome.Decides = "the next two scrapes show the errors, or there are none"
	}

	return outcome
}

// describeBurst words errors that fit a restart. The outcome is provisional until the leaders have settled, and the
// errors have stayed away for longer than they do between the waves of thrashing.
func describeBurst(broker *facts.Broker, errors errorsSinceStart, age time.Duration) diagnose.Outcome {
	leaders := broker.Leaders
	haveLeadersSettled := (leaders.Known && hasLeadersBack(broker)) || age >= broker.Facts.Grace()

	silence := broker.Counter(diagnose.SignalErrors70).Silent()
	isOver := haveLeadersSettled && silence >= quietToEnd(broker)

	outcome := diagnose.Outcome{
		Answer:      diagnose.Yes,
		Provisional: !isOver,
		Headline:    fmt.Sprintf("Broker %d restarted; its fetch session errors are harmless", broker.ID),
		Past:        fmt.Sprintf("Broker %d restarted; its clients have new fetch sessions", broker.ID),
		Inferred:    []string{"harmless", "have new"},
		Summary:     summariseBurst(broker, errors),
		Missing:     listBurstGaps(broker, errors),
		Citations:   citeBurst(broker, errors),
		Facts:       burstFactValues(broker, errors, isOver),
		Touched:     listTouchedByStart(broker),
	}

	silenceNeeded := say.Span(quietToEnd(broker))
	switch {
	case isOver:
		outcome.Headline = outcome.Past
	case haveLeadersSettled:
		silenceLeft := quietToEnd(broker) - silence
		outcome.Decides = fmt.Sprintf("no new error until %s, which makes %s without one",
			say.Clock(broker.Facts.At().Add(silenceLeft)), silenceNeeded)
		outcome.NextCheckSeconds = max(minNextCheckSeconds, wholeSeconds(silenceLeft)+wholeSeconds(broker.Scrapes.Every)+1)
	default:
		outcome.Decides = fmt.Sprintf("leadership at its earlier number (now %s of %s), then %s without a new error",
			say.Count(leaders.Now), say.Count(max(leaders.Before, leaders.Now)), silenceNeeded)
		outcome.NextCheckSeconds = diagnose.DefaultNextCheck
	}

	return outcome
}

// summariseBurst says how many consumers got the error, where the counter shows that.
func summariseBurst(broker *facts.Broker, errors errorsSinceStart) string {
	const harmless = " That loses no record and stops no consumer."

	if broker.Counter(diagnose.SignalErrors70).AtLeast {
		return "Consumers got one FETCH_SESSION_ID_NOT_FOUND each; Prometheus doesn't show how many." + harmless
	}

	return say.Plural(errors.total,
		"consumer got one FETCH_SESSION_ID_NOT_FOUND.",
		"consumers got one FETCH_SESSION_ID_NOT_FOUND each.") + harmless
}

// listBurstGaps lists what the evidence lacks to tie the errors to the restart.
func listBurstGaps(broker *facts.Broker, errors errorsSinceStart) []string {
	var gaps []string

	if len(broker.Leaders.Rises) == 0 {
		gaps = append(gaps, "the return of leadership is not in the samples")
	}
	if errors.undated > 0 {
		gaps = append(gaps, say.Plural(errors.undated, "error", "errors")+" happened before the samples begin")
	}
	if broker.Estimated {
		gaps = append(gaps, "the broker's start time is not exported; it was inferred from counters that fell")
	}

	return gaps
}

// citeBurst cites the errors, the start, the return of leadership, and the cache since then.
func citeBurst(broker *facts.Broker, errors errorsSinceStart) []diagnose.Citation {
	citations := []diagnose.Citation{citeErrorsSinceStart(broker, errors)}

	if !broker.Estimated {
		citations = append(citations, citeStart(broker))
	}

	citations = append(citations, citeLeadersReturn(broker)...)

	if evictions := broker.Counter(diagnose.SignalEvictions); evictions.Known {
		words := describeEvictions(evictions.Raw) + " since the restart"
		citations = append(citations, broker.Cite(diagnose.SignalEvictions, words))
	}
	if sessions, known := broker.Now(diagnose.SignalSessions); known {
		citations = append(citations, broker.Cite(diagnose.SignalSessions, describeSlotsInUse(broker, sessions)))
	}

	return citations
}

func citeErrorsSinceStart(broker *facts.Broker, errors errorsSinceStart) diagnose.Citation {
	if errors.total <= 0 {
		return broker.Cite(diagnose.SignalErrors70, "no FETCH_SESSION_ID_NOT_FOUND since the restart")
	}

	counter := broker.Counter(diagnose.SignalErrors70)
	words := say.Count(errors.total) + " FETCH_SESSION_ID_NOT_FOUND since the restart"

	if counter.AtLeast {
		words = "at least " + words
	}
	if counter.Silent() >= time.Minute {
		words += ", none in the last " + say.Span(counter.Silent())
	}

	return broker.Cite(diagnose.SignalErrors70, words)
}

// citeLeadersReturn cites when the broker's partitions came back, or else how many it leads.
func citeLeadersReturn(broker *facts.Broker) []diagnose.Citation {
	leaders := broker.Leaders

	if returned := leaders.Back(); !returned.IsZero() {
		words := fmt.Sprintf("partitions it leads: 0 → %s at %s", say.Count(leaders.Rises[0].N), say.Clock(returned))
		return []diagnose.Citation{broker.Cite(diagnose.SignalLeaders, words)}
	}

	if !leaders.Known {
		return nil
	}

	byMetrics := say.Plural(leaders.Now, "partition", "partitions") + " led"
	if broker.LeadersBack() || !leadsByTopology(broker) {
		return []diagnose.Citation{broker.Cite(diagnose.SignalLeaders, byMetrics)}
	}

	// The partitions have come back since the last scrape.
	byMetrics += fmt.Sprintf(" at the last scrape, %s by now", say.Count(*broker.Leading))
	byKafka := "Kafka names it as the leader of " + say.Plural(*broker.Leading, "partition", "partitions")

	return []diagnose.Citation{
		facts.Cite(broker.Path("leading"), byKafka, broker.Facts.Evidence.Cluster.Reading),
		broker.Cite(diagnose.SignalLeaders, byMetrics),
	}
}

// burstFactValues fills in the facts that the rule provides.
func burstFactValues(broker *facts.Broker, errors errorsSinceStart, isOver bool) []diagnose.Fact {
	age, _ := broker.Age()

	return []diagnose.Fact{
		diagnose.FactCount("errors", errors.total),
		diagnose.FactSeconds("up_seconds", age),
		diagnose.FactYes("leadership_back", broker.LeadersBack() || leadsByTopology(broker)),
		diagnose.FactSeconds("silent_seconds", broker.Counter(diagnose.SignalErrors70).Silent()),
		diagnose.FactYes("over", isOver),
	}
}
