package sessions

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// CallsVisible reports whether the broker's count of UNKNOWN_MEMBER_ID on OffsetCommit was read.
func CallsVisible(b *facts.Broker) bool {
	if b == nil {
		return false
	}
	_, stop := b.Unreadable()
	return !stop && b.Counter(diagnose.SignalOffsetCommit25).Known
}

// QuietMissing lists what a quiet answer could not check of a broker's fetch sessions.
func QuietMissing(b *facts.Broker) []string {
	if _, stop := b.Unreadable(); stop {
		return nil
	}

	var out []string
	watched := append(routingSignals(), diagnose.SignalErrors71, diagnose.SignalEvictions)
	if unseen := listMissingCounters(b, watched...); len(unseen) > 0 {
		out = append(out, b.Subject()+": not visible: "+strings.Join(unseen, ", "))
	}

	if e := b.Counter(diagnose.SignalErrors70); !e.Covers(b.Facts.CacheFrom()) {
		out = append(out, b.Subject()+": seen for "+say.Span(b.Watched(e))+" only")
	}

	age, known := b.Age()
	if !known {
		out = append(out, b.Subject()+": its start time is not visible")
	}

	if !b.Leaders.Known && known && age <= b.Facts.Grace() {
		out = append(out, b.Subject()+": it restarted, and whether it leads its partitions again is not visible")
	}

	c := measureCache(b)
	if c.isFull(b.Facts.Limits) && !c.isDemandWithin(b.Facts.Limits.NearShare) {
		words := ": clients outside groups are not counted"
		if c.demand.high >= 0 {
			words += ", only its " + say.Plural(c.demand.high, "connection", "connections")
		}
		out = append(out, b.Subject()+words)
	}

	if c.demand.low < 0 && (b.Young() || c.sessions >= b.Facts.Limits.NearShare*c.capacity) {
		out = append(out, b.Subject()+": the number of clients that need a session is not known")
	}

	return out
}

// Normal cites in one line that a broker's fetch sessions are normal.
func Normal(b *facts.Broker) []diagnose.Citation {
	w := b.SeenFor(diagnose.SignalErrors70)
	words := b.Subject() + ": no fetch session error in " + w
	if e := b.Counter(diagnose.SignalErrors70); len(e.Within(b.Facts.CacheFrom(), b.Facts.At())) > 0 {
		words = fmt.Sprintf("%s: no fetch session error in the last %s that a restart does not explain", b.Subject(), say.Span(e.Silent()))
	}

	if b.Counter(diagnose.SignalEvictions).Known {
		words += ", no eviction"
	}
	if n, ok := b.Now(diagnose.SignalSessions); ok {
		words += ", " + describeSlotsInUse(b, n)
	}

	return []diagnose.Citation{b.Cite(diagnose.SignalErrors70, words)}
}

// Rules are the rules about fetch sessions.
func Rules() []facts.Rule {
	return []facts.Rule{
		restartBurstRule(), cacheThrashRule(), cacheSaturatedRule(), cacheNearLimitRule(), deadSessionTurnoverRule(),
		followerChurnRule(), leakingClientRule(), epochMismatchRule(), misroutedSessionsRule(), sessionsDisabledRule(),
	}
}
