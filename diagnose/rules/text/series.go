package text

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// The two errors of fetch sessions, as clients and as brokers log them.
var (
	notFoundErrors = []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogSessionUnknown}
	epochErrors    = []diagnose.LogKind{diagnose.LogFetchEpoch, diagnose.LogDuplicateFetch}
)

// longestBurst is how long the clients of a restarted broker may take to notice, if some are busy with a batch.
const longestBurst = 4 * time.Minute

// series is one fetch session error at one broker, from all of its clients. Each broker has its own cache and its own
// restarts, so the rules judge each series by itself.
type series struct {
	first, last time.Time
	count       int
	// clients is how many clients are known to have had the error, and young how many sessions were only just opened.
	clients, young int
	// hitTwice says that a client had it more than once, and repeats that one had it more than a restart explains.
	hitTwice, repeats bool
	namesBroker       bool
}

// listSeries returns an error's series. Lines that name no broker make one together.
func (c Scope) listSeries(kinds ...diagnose.LogKind) []*series {
	var all []*series
	byBroker := map[int32]*series{}

	for _, i := range c.Only(kinds...) {
		line := c.S.All[i]

		broker := int32(-1)
		if line.Node != nil {
			broker = *line.Node
		}

		if byBroker[broker] == nil {
			byBroker[broker] = &series{namesBroker: line.Node != nil}
			all = append(all, byBroker[broker])
		}

		byBroker[broker].add(toSeries(line))
	}

	return all
}

func toSeries(line diagnose.LogFinding) *series {
	own := &series{first: line.First, last: line.Last, count: line.Count, clients: 1}
	if line.High > 0 && line.High <= fewFetches {
		own.young = line.Count
	}

	switch {
	case line.By == "broker": // it doesn't say whose session it was
	case line.IsSum:
		own.clients = line.Count
		own.repeats = slices.ContainsFunc(line.ListEpisodes(), func(e diagnose.LogEpisode) bool { return e.Repeats > 0 })
		own.hitTwice = own.repeats
	case isFromReplicas(line):
		own.clients = line.Count
	default:
		own.hitTwice = line.Count > 1 && line.Client != ""
		own.repeats = logs.IsRepeatedLoss(diagnose.LogEpisode{First: line.First, Last: line.Last, Count: line.Count})
	}

	return own
}

func (s *series) add(other *series) {
	if s.first.IsZero() || (!other.first.IsZero() && other.first.Before(s.first)) {
		s.first = other.first
	}

	s.last = timeline.Later(s.last, other.last)
	s.count += other.count
	s.clients += other.clients
	s.young += other.young
	s.hitTwice = s.hitTwice || other.hitTwice
	s.repeats = s.repeats || other.repeats
}

func sumSeries(all []*series) *series {
	sum := &series{}
	for _, one := range all {
		sum.add(one)
	}
	return sum
}

func (s *series) duration() time.Duration { return s.last.Sub(s.first) }

func (s *series) isMostlyYoung() bool { return 2*s.young >= s.count }

// fitsRestart reports whether the broker's clients lost one old session each, at about the same time.
func (s *series) fitsRestart() bool {
	return !s.repeats && !s.isMostlyYoung() && s.duration() <= longestBurst
}

// goesOn reports whether the error has outlasted any burst, and on average came at least that often.
func (s *series) goesOn(every time.Duration) bool {
	const leastErrors = 5

	return s.count >= leastErrors && s.duration() > longestBurst && s.duration() <= time.Duration(s.count-1)*every
}

// lostSessionsTogether reports whether several clients of each broker lost one old session each, within seconds.
func (c Scope) lostSessionsTogether() bool {
	const leastClients = 3

	all := c.listSeries(diagnose.LogFetchUnknown)
	sum := sumSeries(all)

	isSpreadOut := func(s *series) bool { return !s.namesBroker || s.first.IsZero() || s.duration() > logs.BurstWithin }
	if sum.hitTwice || sum.isMostlyYoung() || slices.ContainsFunc(all, isSpreadOut) {
		return false
	}

	return sum.clients >= max(leastClients, 2*len(all))
}

// keepsLosingSessions reports whether FETCH_SESSION_ID_NOT_FOUND recurs at the brokers whose restart can't explain it.
func (c Scope) keepsLosingSessions() bool {
	unexplained := sumSeries(slices.DeleteFunc(c.listSeries(notFoundErrors...), (*series).fitsRestart))

	return unexplained.repeats || unexplained.goesOn(logs.CausePause)
}

// keepsGettingEpochErrors reports whether INVALID_FETCH_SESSION_EPOCH is more than a stray resend, however many
// clients and brokers share it.
func (c Scope) keepsGettingEpochErrors() bool {
	sum := sumSeries(c.listSeries(epochErrors...))
	isFlood := sum.count >= persistentCount && (sum.first.IsZero() || sum.duration() > logs.BurstWithin)

	return isFlood || sum.goesOn(epochPause) || c.Where(repeatsOften).Has(epochErrors...)
}
