package service

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// brokerHistory is when each broker is away, from the start of the watch.
type brokerHistory map[int32][][2]time.Duration

// add lets a broker go n times, for between least and most each, and returns when it is last back.
func (h brokerHistory) add(r *rand.Rand, id int32, from time.Duration, n int, least, most time.Duration) time.Duration {
	for range n {
		to := from + least + time.Duration(r.Int64N(int64(most-least)))
		h[id] = append(h[id], [2]time.Duration{from, to})
		from = to + 10*time.Second + time.Duration(r.Int64N(int64(40*time.Second)))
	}
	return h[id][len(h[id])-1][1]
}

// play returns when trouble was first reported that began after the start; 0 if none was.
func (h brokerHistory) play(until time.Duration) time.Duration {
	began := time.Unix(1e9, 0)
	now := began
	l := newScanner(&cluster{name: "prod"}, diagnose.Limits{}, nil, func() time.Time { return now })
	seen, before := watch.Suspicion{Since: began}, 0
	for ; now.Sub(began) < until; now = now.Add(scanEvery) {
		x, away := assessment{Reading: incident.Reading{State: diagnose.Healthy}}, 0
		for _, id := range slices.Sorted(maps.Keys(h)) {
			for _, s := range h[id] {
				if at := now.Sub(began); s[0] <= at && at < s[1] {
					x.findings = append(x.findings, brokerFinding{faults: []brokerFault{{diagnose.BrokerDown, incident.Broker(id), gradePlain}}, leads: away == 0})
					x.State, away = diagnose.Unhealthy, away|1<<id
				}
			}
		}
		if seen.Cluster = away != 0; away != before {
			seen.ClusterChanged, before = now, away
		}
		for _, x.Subject = range l.listDue(seen, now) {
			l.keep(x)
		}
		if slices.ContainsFunc(l.report().Troubles, func(t watcher.Trouble) bool { return t.Found.After(began) }) {
			return now.Sub(began)
		}
	}
	return 0
}

// Whatever was wrong before and however the others restart: a broker that goes twice for less than the patience is never
// reported, and one that stays away or keeps going always is.
func TestEachBrokerHasAClockOfItsOwn(t *testing.T) {
	const end = time.Hour
	for seed := range sample.Size(uint64(200), 20) {
		r, h := rand.New(rand.NewPCG(seed, 0)), brokerHistory{}
		if r.IntN(2) == 0 {
			h[0] = [][2]time.Duration{{0, end}}
		}
		drawStart := func() time.Duration { return 5*time.Minute + time.Duration(r.Int64N(int64(10*time.Minute))) }
		for id := range r.Int32N(6) {
			h.add(r, id+1, drawStart(), 1+r.IntN(2), 10*time.Second, lasting-scanEvery)
		}
		if at := h.play(end); at != 0 {
			t.Fatalf("seed %d: restarts were reported after %s: %v", seed, at, h)
		}
		from := drawStart()
		h[9] = [][2]time.Duration{{from, end}}
		if late := h.play(end) - from - lasting; late < 0 || late > 2*scanEvery {
			t.Fatalf("seed %d: a failure was reported %s after its patience: %v", seed, late, h)
		}
		delete(h, 9)
		last := h.add(r, 9, from, 5, 50*time.Second, lasting-scanEvery)
		if at := h.play(end); at < h[9][episodesAddUp-1][0] || at > last {
			t.Fatalf("seed %d: five spells were reported after %s: %v", seed, at, h)
		}
	}
}
