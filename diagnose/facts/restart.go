package facts

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// leadership is how the broker's partitions came back after its last start.
// Session errors of a restart are timed by it, not by the process start: a
// client's next fetch with its dead session happens when leadership returns.
type leadership struct {
	// Known is false when the number of leaders is not exported.
	Known bool
	// Before is the number of partitions led before the start, -1 if unknown.
	Before float64
	// Now is the present number.
	Now float64
	// Rises are the increases after the start, in order; the first is the
	// return. Empty when the return is older than the samples, or still to
	// come (now is 0).
	Rises []Step
	// all are the increases in the samples, those of earlier processes too.
	all []Step
}

func newLeadership(b *Broker) leadership {
	ch := b.Gauge(diagnose.SignalLeaders)
	l := leadership{Before: -1}
	if len(ch) == 0 {
		return l
	}

	l.Known = true
	l.Now = ch[len(ch)-1].V
	prev := diagnose.Sample{}
	follow := false

	if s, ok := b.Scrapes.StartIn(b.Scrapes.first().Add(-b.Scrapes.Every), ch[0].T); ok {
		prev = diagnose.Sample{T: s}
		follow = true
	}

	for _, s := range ch {
		if at, ok := b.Scrapes.StartIn(prev.T, s.T); ok && follow {
			prev = diagnose.Sample{T: at}
		}
		if s.T.Before(b.Start) {
			l.Before = max(l.Before, s.V)
		}
		if follow && s.V > prev.V {
			l.all = append(l.all, Step{From: prev.T, At: s.T, N: s.V - prev.V})
		}

		prev = s
		follow = true
	}

	i := slices.IndexFunc(l.all, func(s Step) bool { return s.At.After(b.Start) })
	if i >= 0 {
		l.Rises = l.all[i:]
	}

	return l
}

// Explains reports whether an increase belongs to a return of leadership: it
// came after the last scrape without it and within two scrapes plus the poll
// gap of slow clients (measured 8.1 s for a 3 s poll).
func (l leadership) Explains(s Step, every, pollGap time.Duration) bool {
	for _, r := range l.all {
		if s.At.After(r.From) && !s.At.After(r.At.Add(2*every+pollGap)) {
			return true
		}
	}
	return false
}

// Settled is when errors of the last rise must have shown.
func (l leadership) Settled(every, pollGap time.Duration) time.Time {
	if len(l.Rises) == 0 {
		return time.Time{}
	}
	return l.Rises[len(l.Rises)-1].At.Add(2*every + pollGap)
}

// Back returns the moment of the first rise; zero if none was seen.
func (l leadership) Back() time.Time {
	if len(l.Rises) == 0 {
		return time.Time{}
	}
	return l.Rises[0].At
}

// Plateau reports whether as many partitions are led as before the start. With
// no number from before, any leader counts.
func (l leadership) Plateau() bool {
	if l.Before > 0 {
		return l.Now >= leadersBack*l.Before
	}
	return l.Now > 0
}

// leadersBack is the share of the earlier leaders that counts as all back; the
// cluster may have moved a few for good (imbalance up to 10 % is left alone,
// leader.imbalance.per.broker.percentage).
const leadersBack = 0.9

// LeadersBack says whether the broker leads partitions again; unknown counts
// as yes.
func (b *Broker) LeadersBack() bool { return !b.Leaders.Known || b.Leaders.Now > 0 }
