package sessions

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// This file has what an answer says about a broker's fetch sessions when no rule has found anything.

// CallsVisible reports whether the broker's count of UNKNOWN_MEMBER_ID on OffsetCommit was read.
func CallsVisible(broker *facts.Broker) bool {
	if broker == nil {
		return false
	}

	_, unreadable := broker.Unreadable()
	return !unreadable && broker.Counter(diagnose.SignalOffsetCommit25).Known
}

// QuietMissing lists what a quiet answer could not check of a broker's fetch sessions.
func QuietMissing(broker *facts.Broker) []string {
	if _, unreadable := broker.Unreadable(); unreadable {
		return nil
	}

	var missing []string

	signals := append(routingSignals(), diagnose.SignalErrors71, diagnose.SignalEvictions)
	if unseen := listMissingCounters(broker, signals...); len(unseen) > 0 {
		missing = append(missing, broker.Subject()+": not visible: "+strings.Join(unseen, ", "))
	}

	errors := broker.Counter(diagnose.SignalErrors70)
	if !errors.Covers(broker.Facts.CacheFrom()) {
		missing = append(missing, broker.Subject()+": seen for "+say.Span(broker.Watched(errors))+" only")
	}

	age, isAgeKnown := broker.Age()
	switch {
	case !isAgeKnown:
		missing = append(missing, broker.Subject()+": its start time is not visible")
	case !broker.Leaders.Known && age <= broker.Facts.Grace():
		missing = append(missing, broker.Subject()+": it restarted, and whether it leads its partitions again is not visible")
	}

	limits := broker.Facts.Limits
	cache := measureCache(broker)
	if cache.isFull(limits) && !cache.isDemandWithin(limits.NearShare) {
		words := ": clients outside groups are not counted"
		if cache.demand.hasHigh() {
			words += ", only its " + say.Plural(cache.demand.high, "connection", "connections")
		}
		missing = append(missing, broker.Subject()+words)
	}

	mayRunOutOfSlots := broker.Young() || cache.sessions >= limits.NearShare*cache.capacity
	if !cache.demand.hasLow() && mayRunOutOfSlots {
		missing = append(missing, broker.Subject()+": the number of clients that need a session is not known")
	}

	return missing
}

// Normal cites in one line that a broker's fetch sessions are normal.
func Normal(broker *facts.Broker) []diagnose.Citation {
	words := broker.Subject() + ": no fetch session error in " + broker.SeenFor(diagnose.SignalErrors70)
	if len(listStepsInWindow(broker, diagnose.SignalErrors70)) > 0 {
		silence := broker.Counter(diagnose.SignalErrors70).Silent()
		words = fmt.Sprintf("%s: no fetch session error in the last %s that a restart does not explain",
			broker.Subject(), say.Span(silence))
	}

	if broker.Counter(diagnose.SignalEvictions).Known {
		words += ", no eviction"
	}
	if sessions, known := broker.Now(diagnose.SignalSessions); known {
		words += ", " + describeSlotsInUse(broker, sessions)
	}

	return []diagnose.Citation{broker.Cite(diagnose.SignalErrors70, words)}
}
