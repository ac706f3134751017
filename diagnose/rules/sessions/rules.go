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

// The candidates behind session errors and evictions, in words.
const (
	becauseThrash    = "live sessions are evicted because more clients need one than fit"
	becauseRouting   = "one address is spread over several brokers, so that fetches reach a broker that does not know the session"
	becauseFollowers = "replica fetchers reconnect and take slots from consumers"
	becauseDead      = "sessions nobody uses any more make room for new ones, which is harmless"
	becauseLeak      = "a client opens a new session for every fetch or run"
	becauseEpochs    = "the same session is used out of step: duplicated requests, an old or faulty client"
)

// unclearErrors is the headline of errors that have several causes. None loses records.
const unclearErrors = "Clients of broker %d get fetch session errors; I can't tell why"

// BrokerSymptoms are the observations about brokers that some class has to
// account for. Candidates that a rule excludes are not offered.
func BrokerSymptoms(f *facts.Facts) []facts.Symptom {
	var out []facts.Symptom
	for _, b := range f.BrokersAsked() {
		if _, stop := b.Unreadable(); stop {
			continue
		}
		c := measureCache(b)
		odd := func(s diagnose.Signal, n float64, headline, one, many, decides string, candidates []diagnose.Alternative, by ...diagnose.Class) {
			if n == 0 {
				return
			}
			words := say.Plural(n, one, many) + " in " + say.Span(f.CacheWindow())
			for _, a := range candidates {
				by = append(by, a.Class)
			}
			out = append(out, facts.Symptom{
				Subject: b.Subject(), Odd: fmt.Sprintf(headline, b.ID), Urgency: diagnose.CanWait, Text: words, Citations: []diagnose.Citation{facts.Restated(b.Cite(s, words))}, Candidates: candidates, Decides: decides, By: by,
			})
		}
		odd(diagnose.SignalErrors70, facts.Total(c.errors), unclearErrors, notFound+" that no restart explains", notFound+" that no restart explains",
			"whether one address leads to several brokers",
			[]diagnose.Alternative{{Class: diagnose.CacheThrash, Because: becauseThrash}, {Class: diagnose.MisroutedSessions, Because: becauseRouting}, {Class: diagnose.FollowerChurn, Because: becauseFollowers}}, diagnose.RestartBurst, diagnose.DeadSessionTurnover)
		odd(diagnose.SignalEvictions, facts.Total(c.evictions), "Broker %d evicts fetch sessions; I can't tell whose", "eviction", "evictions",
			"which clients keep reconnecting",
			[]diagnose.Alternative{{Class: diagnose.CacheThrash, Because: becauseThrash}, {Class: diagnose.FollowerChurn, Because: becauseFollowers}, {Class: diagnose.DeadSessionTurnover, Because: becauseDead}, {Class: diagnose.LeakingClient, Because: becauseLeak}}, diagnose.RestartBurst, diagnose.MisroutedSessions)
		if judgeEpochs(b).Answer != diagnose.No {
			odd(diagnose.SignalErrors71, b.Counter(diagnose.SignalErrors71).Increase(f.CacheFrom(), f.At()), unclearErrors, wrongEpoch, wrongEpoch,
				"whether the errors go on, and the client library behind them", []diagnose.Alternative{{Class: diagnose.EpochMismatch, Because: becauseEpochs}})
		}
		odd(diagnose.SignalErrors106, countTopicIDErrors(b), unclearErrors, "FETCH_SESSION_TOPIC_ID_ERROR", "FETCH_SESSION_TOPIC_ID_ERROR",
			"whether several brokers advertise one address", []diagnose.Alternative{{Class: diagnose.MisroutedSessions, Because: becauseRouting}}, diagnose.CacheThrash)
	}
	return out
}
