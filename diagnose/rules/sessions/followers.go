package sessions

import (
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// overrun is a span with more evictions than consumers can cause.
//
// Whoever wants a slot may evict a session that was unused for 120 s; a consumer
// may otherwise only evict one that was created more than 120 s ago (KIP-227,
// FetchSessionCacheShard). So each session that consumers evict in a span of
// 120 s was in the cache all through the time from 120 s before the end of the
// span to its begin, and they cannot evict more than were there then. A replica
// fetcher evicts consumers of any age.
type overrun struct {
	// n evictions came after from and not later than at; consumers can have
	// caused most of them.
	n, most  float64
	from, at time.Time
}

const (
	// stopping is how long before its last scrape a broker hands its leaders over: a
	// controlled shutdown does that first.
	stopping = 30 * time.Second
	// startedTogether: a broker that started before this one, or so soon after it,
	// found its cache empty and evicted nobody.
	startedTogether = 10 * time.Second
	// scrapeJitter is by how much the time of a sample may be ahead of its
	// values: an exporter reads them after it was asked.
	scrapeJitter = 5 * time.Second
	// overrunShare is what the number of sessions and that of the evictions may
	// differ by, since they are not read in the same instant.
	overrunShare = 0.05
)

// findOverrun finds the span of up to 120 s in which evictions most exceed what consumers can cause; ok is false if
// they never do.
func findOverrun(b *facts.Broker, c cache) (worst overrun, ok bool) {
	steps := c.evictions
	if b.Capacity <= 0 {
		return worst, false
	}

	sessions := b.Gauge(diagnose.SignalSessions)
	sum := 0.0
	first := 0

	for i, s := range steps {
		sum += s.N
		for first < i && s.At.Sub(steps[first].From) > b.Facts.Wave()-scrapeJitter {
			sum -= steps[first].N
			first++
		}

		if s.At.Sub(steps[first].From) > b.Facts.Wave()-scrapeJitter {
			continue // a gap between scrapes: its evictions cannot be dated
		}
		if start := b.Scrapes.StartBy(s.At); s.At.Sub(start) < b.Facts.Wave() && !b.Scrapes.Before(start).IsZero() {
			continue // after its own restart every follower opens new sessions, as leadership returns
		}

		x := overrun{n: sum, most: countEvictableSessions(b, sessions, steps[first].From, s.At), from: steps[first].From, at: s.At}
		if x.n > x.most+max(1, overrunShare*x.most) && x.n-x.most > worst.n-worst.most {
			worst = x
			ok = true
		}
	}

	return worst, ok
}

// isFromOneRestart reports whether an overrun is only what another broker's restart adds to a cache that was crowded anyway.
func isFromOneRestart(b *facts.Broker, c cache, excess overrun) bool {
	span := facts.Step{From: excess.from, At: excess.at}
	cameWithStart := slices.ContainsFunc(listPeerRestarts(b), func(restart peerRestart) bool { return restart.covers(span, 0) })
	wasCrowded := c.takeover != nil || (c.isTooSmall() && cameWithStart)
	return wasCrowded && excess.n-excess.most <= maxEvictionsPerRestart(b)
}

// countEvictableSessions returns the most sessions that consumers can evict in (from, at]. They evict only sessions that are 120
// s old, so it is the lowest session count between 120 s before at and from.
func countEvictableSessions(b *facts.Broker, sessions facts.Chain, from, at time.Time) float64 {
	since := at.Add(-b.Facts.Wave())
	if !b.Estimated && b.Scrapes.StartBy(at).After(since) {
		return 0 // the cache is younger than that
	}

	most := float64(b.Capacity)
	i, _ := slices.BinarySearchFunc(sessions, since, func(s diagnose.Sample, t time.Time) int { return s.T.Compare(t) })
	for ; i < len(sessions) && !sessions[i].T.After(from); i++ {
		most = min(most, sessions[i].V)
	}

	return most
}

// peerRestart is a restart of another broker, with which replica fetchers open new
// sessions here.
type peerRestart struct {
	peer *facts.Broker
	// from and to bound its evictions. When a broker stops, others follow its
	// partitions from this one and open sessions; when it starts, it does. Its old
	// sessions hold slots until they were unused for 120 s; then refused consumers
	// take them.
	from, to time.Time
	// slots is how many more evictions it can account for, taken how many it does.
	slots, taken float64
}

// covers reports whether a counter's increase falls within the restart's span, whose end is moved by slack.
func (v peerRestart) covers(s facts.Step, slack time.Duration) bool {
	return !s.At.Before(v.from) && !s.From.After(v.to.Add(slack))
}

// findExplainingRestarts returns the restarts of other brokers that together account for all evictions of the window, or nil
// if they don't. A restart evicts up to as many consumers as there are replica fetchers (measured: +4 and +3 at each
// start, on 3.9.2 up to 4 more at a stop, one error each), and the fetchers' old sessions are evicted afterwards.
func findExplainingRestarts(b *facts.Broker, c cache) []peerRestart {
	all := listPeerRestarts(b)
	early := func(s facts.Step) bool {
		return slices.ContainsFunc(all, func(v peerRestart) bool { return v.covers(s, b.Scrapes.Every-b.Facts.Wave()) })
	}
	inUse := c.errors

	if !countsErrors(b) {
		inUse = c.evictions[:min(1, len(c.evictions))]
	}
	if len(inUse) == 0 || slices.ContainsFunc(inUse, func(s facts.Step) bool { return !early(s) }) {
		return nil // sessions in use go when the new ones are opened, or not at all
	}

	for _, s := range c.evictions {
		left := s.N
		for i := len(all) - 1; i >= 0; i-- {
			if v := &all[i]; v.covers(s, b.Scrapes.Every) {
				n := min(left, v.slots)
				left = left - n
				v.slots = v.slots - n
				v.taken = v.taken + n
			}
		}

		if left > 0 {
			return nil
		}
	}

	return slices.DeleteFunc(all, func(v peerRestart) bool { return v.taken == 0 })
}

// unreadThreads stands for the replica fetchers where the topology was not read:
// num.replica.fetchers is 1 by default, and a few in larger clusters.
const unreadThreads = 4

// maxEvictionsPerRestart returns the most evictions that one restart of a follower can cause: two for each replica fetcher of
// this broker.
func maxEvictionsPerRestart(b *facts.Broker) float64 {
	if boundDemand(b).low < 0 {
		return 2 * unreadThreads
	}
	return float64(2 * b.Demand.Followers)
}

// listPeerRestarts lists the restarts of other brokers that may have caused evictions in the window, oldest first.
func listPeerRestarts(b *facts.Broker) []peerRestart {
	var out []peerRestart
	for _, other := range b.Facts.Brokers {
		for _, s := range other.Scrapes.Starts {
			inWindow := !s.Before(b.Facts.CacheFrom().Add(-2*b.Facts.Wave())) && !s.After(b.Facts.At())
			if other == b || !inWindow || s.Before(b.Start.Add(startedTogether)) {
				continue
			}

			down := s
			if t := other.Scrapes.Before(s); !t.IsZero() && s.Sub(t) < b.Facts.Grace() {
				down = t
			}

			out = append(out, peerRestart{peer: other, from: down.Add(-stopping), to: s.Add(2 * b.Facts.Wave()), slots: maxEvictionsPerRestart(b)})
		}
	}

	slices.SortStableFunc(out, func(x, y peerRestart) int { return x.to.Compare(y.to) })
	return out
}

// lossSpan is from the first scrape to the last that shows under-replicated partitions.
type lossSpan struct{ from, to time.Time }

// listUnderReplicatedSpans lists the spans in which the broker had under-replicated partitions, except one that began before the
// samples.
func listUnderReplicatedSpans(b *facts.Broker) []lossSpan {
	var out []lossSpan
	was := math.Inf(1)
	for _, s := range b.Gauge(diagnose.SignalUnderReplicated) {
		switch {
		case s.V > 0 && was == 0:
			out = append(out, lossSpan{from: s.T, to: s.T})
		case s.V > 0 && len(out) > 0:
			out[len(out)-1].to = s.T
		}

		was = s.V
	}

	return out
}

// findExplainingUnderReplication returns the window's spans of under-replication if every eviction came during one or up to 240 s after it,
// else nil. They stand in for the restarts of a broker that is down now, whose metrics aren't read.
func findExplainingUnderReplication(b *facts.Broker, c cache) []lossSpan {
	out := slices.DeleteFunc(listUnderReplicatedSpans(b), func(x lossSpan) bool { return x.to.Before(b.Facts.CacheFrom()) })
	for _, s := range c.evictions {
		if !slices.ContainsFunc(out, func(x lossSpan) bool {
			return !s.At.Before(x.from.Add(-stopping)) && !s.From.After(x.to.Add(2*b.Facts.Wave()))
		}) {
			return nil
		}
	}

	return out
}
