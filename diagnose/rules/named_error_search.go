package rules

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// errorSignals are the brokers' counters of each error.
var errorSignals = map[diagnose.ErrorName][]diagnose.Signal{
	diagnose.FetchSessionIDNotFound:   {diagnose.SignalErrors70},
	diagnose.InvalidFetchSessionEpoch: {diagnose.SignalErrors71},
	diagnose.UnknownMemberID: {
		diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25, diagnose.SignalGroupBeat25, diagnose.SignalStreamsBeat25,
		diagnose.SignalSyncGroup25, diagnose.SignalJoinGroup25,
	},
}

// errorCount is how often one broker answered with the error that was asked about.
type errorCount struct {
	broker *facts.Broker
	// visible is false if its counters can't be read. The other fields then say nothing.
	visible bool
	errors  float64
	// signal is the counter to cite.
	signal diagnose.Signal
	// span is how far back the counters are known, within the window.
	span time.Duration
}

// windowOfError is the span in which the error is looked for.
func windowOfError(f *facts.Facts) time.Duration {
	if f.Evidence.ErrorName.IsAboutFetchSessions() {
		return f.CacheWindow()
	}
	return f.Window()
}

func countError(broker *facts.Broker) errorCount {
	f := broker.Facts
	count := errorCount{broker: broker, span: windowOfError(f)}
	if _, unreadable := broker.Unreadable(); unreadable {
		return count
	}

	from := f.At().Add(-count.span)
	for _, signal := range errorSignals[f.Evidence.ErrorName] {
		counter := broker.Counter(signal)
		if !counter.Known {
			continue
		}

		errors := counter.Increase(from, f.At())
		if !count.visible || errors > count.errors {
			count.signal = signal
		}

		count.visible = true
		count.errors += errors

		// A process without errors says nothing of the one before it, unless that was scraped too.
		knownSince := timeline.Earlier(counter.Since, broker.Scrapes.Times[0])
		if knownSince.Sub(from) > broker.Scrapes.Every {
			count.span = min(count.span, f.At().Sub(knownSince))
		}
	}

	return count
}

// errorSearch sorts the brokers by what their counters show of the error.
type errorSearch struct {
	// counted, clean and unseen are the brokers that can have sent the error to the subject.
	counted, clean, unseen []errorCount
	// elsewhere are the other brokers that counted it.
	elsewhere []errorCount
}

func searchError(f *facts.Facts) errorSearch {
	var search errorSearch
	senders := listErrorSenders(f)

	for _, broker := range f.Brokers {
		switch count := countError(broker); {
		case !slices.Contains(senders, broker):
			if count.errors > 0 {
				search.elsewhere = append(search.elsewhere, count)
			}
		case !count.visible:
			search.unseen = append(search.unseen, count)
		case count.errors > 0:
			search.counted = append(search.counted, count)
		default:
			search.clean = append(search.clean, count)
		}
	}

	return search
}

// listErrorSenders returns the brokers that can have sent the error to the subject.
func listErrorSenders(f *facts.Facts) []*facts.Broker {
	target := f.Evidence.Target
	if f.Evidence.ErrorName.IsAboutFetchSessions() || (target.Group == "" && target.Topic == "") {
		return f.BrokersAsked()
	}

	var coordinators []*facts.Broker
	for _, group := range f.GroupsAsked() {
		if broker := f.Broker(group.Coordinator); broker != nil {
			coordinators = append(coordinators, broker)
		}
	}

	if len(coordinators) == 0 {
		return f.Brokers
	}

	return coordinators
}

// isBlind reports whether the error wasn't found, and may have been sent unseen.
func (s errorSearch) isBlind() bool {
	return len(s.counted) == 0 && (len(s.unseen) > 0 || len(s.clean) == 0)
}

// describe words the search. The answer is Yes only if every broker in question is known not to have sent the error.
func (s errorSearch) describe(f *groups.Membership) diagnose.Outcome {
	var answer diagnose.Outcome
	switch {
	case len(s.counted) > 0:
		answer = s.describeCounted(f)
	case s.isBlind():
		answer = s.describeBlind(f)
	default:
		answer = s.describeNotFound(f)
	}

	answer.Subject = f.TargetSubject()
	for _, count := range slices.Concat(s.counted, s.clean) {
		words := fmt.Sprintf("%s: %s %s in %s",
			count.broker.Subject(), say.Count(count.errors), f.Evidence.ErrorName, sayShortestSpan(count))
		answer.Citations = append(answer.Citations, count.broker.Cite(count.signal, words))
	}

	return answer
}

func (s errorSearch) describeCounted(f *groups.Membership) diagnose.Outcome {
	name := f.Evidence.ErrorName
	return diagnose.Outcome{
		Answer:   diagnose.Unknown,
		Headline: fmt.Sprintf("%s sent %s; I can't tell why", say.Upper(nameBrokers(s.counted)), name),
		Summary: joinSentences([]string{
			fmt.Sprintf("I count %s in the last %s", sayTotal(s.counted), sayShortestSpan(s.counted...)),
			describeSenders(f.Facts),
			"a broker's counter doesn't say which client got the error",
			describeMembership(f),
		}),
		Decides: "which client logs " + string(name) + ", and the lines before it",
		Facts:   undecidedFacts(false),
	}
}

func (s errorSearch) describeBlind(f *groups.Membership) diagnose.Outcome {
	name := f.Evidence.ErrorName
	blind := diagnose.Blind(diagnose.NeedBrokerMetrics, "")
	blind.Subject = f.TargetSubject()

	where := "any broker"
	if len(s.unseen) > 0 {
		where = nameBrokers(s.unseen)
		blind.Subject = s.unseen[0].broker.Subject()
	}

	why := "I can't read the error counters of " + where
	if f.Evidence.Metrics.Known() == diagnose.StatusSkipped {
		why = "without Prometheus, " + why
	}

	if exportsCacheWithoutErrors(f.SubjectBroker(blind.Subject)) {
		why += ": " + errorsMetric + " isn't exported"
	}

	var cache string
	var citations []diagnose.Citation
	if name.IsAboutFetchSessions() {
		cache, citations = describeCacheWithoutErrors(f.Facts)
	}

	said := []string{why, describeSenders(f.Facts), cache}
	if len(s.clean) > 0 {
		said = append(said, fmt.Sprintf("%s sent none in the last %s", nameBrokers(s.clean), sayShortestSpan(s.clean...)))
	}

	return diagnose.Outcome{
		Answer:    diagnose.Unknown,
		Headline:  fmt.Sprintf("I can't see whether %s sent %s", where, name),
		Summary:   joinSentences(append(said, describeMembership(f))),
		Citations: citations,
		Decides:   "the error counters of " + where,
		Facts:     append(undecidedFacts(true), listGapFacts(f, listGapsOf(f, blind))...),
	}
}

func (s errorSearch) describeNotFound(f *groups.Membership) diagnose.Outcome {
	answer := diagnose.Outcome{
		Answer: diagnose.Yes,
		Headline: fmt.Sprintf("No %s on %s in the last %s",
			f.Evidence.ErrorName, nameBrokers(s.clean), sayShortestSpan(s.clean...)),
		Facts: []diagnose.Fact{diagnose.FactSeconds("window_seconds", windowOfError(f.Facts))},
	}

	said := []string{describeSenders(f.Facts), describeMembership(f)}

	// Leaders move, and a consumer with a client.rack fetches from followers.
	if len(s.elsewhere) > 0 && len(f.Evidence.FetchedFrom) > 0 {
		answer.Urgency = diagnose.UrgencyUnknown
		said = append(said, fmt.Sprintf("I count %s on %s, so ask about %s if your log names it",
			sayTotal(s.elsewhere), nameBrokers(s.elsewhere), s.elsewhere[0].broker.Subject()))
	}

	further := suggestLongerWindow(f.Facts)
	if slices.ContainsFunc(s.clean, func(count errorCount) bool { return count.span < windowOfError(f.Facts) }) {
		further = "the metrics reach no further back"
	}

	answer.Summary = joinSentences(append(said, further))
	return answer
}

// describeSenders says why the error was looked for on these brokers. It is empty where the question says so itself.
func describeSenders(f *facts.Facts) string {
	target := f.Evidence.Target
	hasLeaders := len(f.Evidence.FetchedFrom) > 0
	group := f.Group(target.Group)

	switch {
	case hasLeaders && target.Group != "":
		return "that is where group " + target.Group + " fetches from"
	case hasLeaders:
		return "that is where consumers of topic " + target.Topic + " fetch from"
	case f.Evidence.ErrorName.IsAboutFetchSessions():
		return ""
	case group != nil && f.Broker(group.Coordinator) != nil:
		return fmt.Sprintf("broker %d is the coordinator of group %s", group.Coordinator, group.ID)
	}

	return ""
}

// describeMembership says that the group which was asked about kept its members, if that bears on the error.
func describeMembership(f *groups.Membership) string {
	group := f.Group(f.Evidence.Target.Group)
	if group == nil || f.Evidence.ErrorName != diagnose.UnknownMemberID {
		return ""
	}

	if stability := f.Stability(group); stability.Known && !stability.Changed {
		return "the group lost no member"
	}

	return ""
}

// suggestLongerWindow is empty for an alert, which has its own time, and where the window can't be longer.
func suggestLongerWindow(f *facts.Facts) string {
	if f.Evidence.Trigger != nil {
		return ""
	}

	for _, hours := range []int{1, 6, 24} {
		if time.Duration(hours)*time.Hour > f.Window() {
			return fmt.Sprintf("if the error was logged earlier, ask again with “since %dh”", hours)
		}
	}

	return ""
}

// nameBrokers writes "broker 2" or "brokers 1, 2 and 3", and only counts many.
func nameBrokers(counts []errorCount) string {
	const mostNamed = 5
	if len(counts) > mostNamed {
		return say.Plural(len(counts), "broker", "brokers")
	}

	var ids []string
	for _, count := range counts {
		ids = append(ids, strconv.Itoa(int(count.broker.ID)))
	}

	return say.Fitting(len(ids), "broker ", "brokers ") + say.List(ids)
}

func sayTotal(counts []errorCount) string {
	total := 0.0
	for _, count := range counts {
		total += count.errors
	}
	return say.Plural(total, "error", "errors")
}

// sayShortestSpan is the span that all of these counts cover.
func sayShortestSpan(counts ...errorCount) string {
	shortest := counts[0].span
	for _, count := range counts {
		shortest = min(shortest, count.span)
	}

	if shortest > time.Minute {
		shortest = shortest.Round(time.Minute)
	}

	return say.WholeSpan(shortest)
}
