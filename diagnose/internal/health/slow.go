package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

const (
	// SlowTailMS is a slow p99: a healthy write takes milliseconds, or tens of them between regions.
	SlowTailMS = 500
	// MinWrites a minute tell a percentile of the present from one that an idle broker has kept.
	MinWrites = 20
	// TailMemory is how long a percentile remembers a burst: Kafka halves a sample's weight every 46 s.
	TailMemory = 5 * time.Minute
	// slowerBy is the factor from which a tail differs from another.
	slowerBy = 4
	// shutdownTime is how long a broker that has handed over its partitions may still say that it runs.
	shutdownTime = 30 * time.Second
	stateRunning = 3
)

var produceTails = []diagnose.Signal{
	diagnose.SignalProduceLocalP99, diagnose.SignalProduceQueueP99, diagnose.SignalProduceResponseP99, diagnose.SignalProduceRemoteP99,
}

// Slowness is what shows that a running broker is slow. Its Sign is zero where nothing does.
type Slowness struct {
	diagnose.Sign
	// Tail is the p99 of Produce requests that has stayed at TailMS or more; empty when none has.
	Tail   diagnose.Signal
	TailMS float64
	// Fencings are the times that it lost all its leaderships without a restart, N of them.
	Fencings []facts.Step
}

// MeasureSlowness can wait while it rests on one observation, which a busy minute may produce.
func MeasureSlowness(b *facts.Broker) Slowness {
	var s Slowness
	if !b.Fresh() || IsOffline(b.Facts, b.ID) {
		return s
	}

	observations := 0
	since := b.Scrapes.Last().Add(-TailMemory)
	for _, signal := range produceTails {
		if ms, n := compareTail(b, signal, since); n > observations {
			s.Tail = signal
			s.TailMS = ms
			observations = n
		}
	}

	s.Fencings = listFencings(b)
	if observations += len(s.Fencings); len(s.Fencings) > 0 {
		if since = s.Fencings[0].At; wereWritesSlow(b, s.Fencings[0].From) {
			observations++
		}
	}

	if observations > 0 {
		s.Sign = withUrgency(diagnose.Sign{Kind: diagnose.SignSlow, Since: since, Count: len(s.Fencings)}, diagnose.CanWait)
	}
	if observations > 1 {
		s.Urgency = diagnose.Today
	}

	return s
}

// compareTail returns the least that a p99 has been since a moment, and how many of two comparisons
// it fails: with its own past, and with its peers. Restarts slow every broker's writes.
func compareTail(b *facts.Broker, signal diagnose.Signal, since time.Time) (ms float64, failed int) {
	f, writes := b.Facts, b.Counter(diagnose.SignalProduceRequests)
	restarted := slices.ContainsFunc(f.Brokers, func(x *facts.Broker) bool { return x.Start.Add(RestartTime).After(since) })
	ms, known := readLowest(b, signal, since, f.At())

	if !known || ms < SlowTailMS || restarted || len(f.Evidence.Basics.Absent) > 0 || !writes.Covers(since) || !isWrittenTo(b) {
		return 0, 0
	}
	if past, known := readLowest(b, signal, writes.Steps[0].At, since); known && ms >= slowerBy*past {
		failed++
	}

	var peers []float64
	for _, p := range f.Brokers {
		if now, known := p.Now(signal); known && p != b && isWrittenTo(p) {
			peers = append(peers, now)
		}
	}

	if slices.Sort(peers); len(peers) > 0 && ms >= slowerBy*peers[len(peers)/2] {
		failed++
	}

	return ms, failed
}

func isWrittenTo(b *facts.Broker) bool {
	last := b.Scrapes.Last()
	return b.Counter(diagnose.SignalProduceRequests).Increase(last.Add(-max(time.Minute, 2*b.Scrapes.Every)), last) >= MinWrites
}

func readLowest(b *facts.Broker, signal diagnose.Signal, from, to time.Time) (lowest float64, known bool) {
	for _, s := range b.Gauge(signal) {
		if !s.T.Before(from) && !s.T.After(to) && (!known || s.V < lowest) {
			lowest = s.V
			known = true
		}
	}
	return lowest, known
}

// wereWritesSlow says that in the scrape up to a moment writes were slow on a broker, or waited for followers on another.
func wereWritesSlow(b *facts.Broker, at time.Time) bool {
	return slices.ContainsFunc(b.Facts.Brokers, func(x *facts.Broker) bool {
		return slices.ContainsFunc(produceTails, func(signal diagnose.Signal) bool {
			ms, _ := readLowest(x, signal, at.Add(-x.Scrapes.Every), at)
			return ms >= SlowTailMS && (x == b || signal == diagnose.SignalProduceRemoteP99)
		})
	})
}

// listFencings finds where the running process lost every leadership in the window. A broker that
// was drained on purpose is no longer the preferred leader, and never left an ISR.
func listFencings(b *facts.Broker) []facts.Step {
	if state, known := b.Now(diagnose.SignalBrokerState); known && state != stateRunning {
		return nil
	}

	var out []facts.Step
	leaders := b.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(leaders); i++ {
		s := facts.Step{From: leaders[i-1].T, At: leaders[i].T, N: leaders[i-1].V}
		settled := s.From.After(b.Start.Add(RestartTime)) && b.Scrapes.Last().Sub(s.At) >= shutdownTime
		if s.N == 0 || leaders[i].V > 0 || !settled || !s.At.After(b.Facts.From()) {
			continue
		}

		if (b.Leaders.Now == 0 && b.Awaited != nil && *b.Awaited > 0) || (b.Leaders.Now > 0 && didPeersLoseReplicas(b, s)) {
			out = append(out, s)
		}
	}

	return out
}

// answersSlowly says that Metadata and DescribeLogDirs were both slow, and no broker that is away accounts for it.
func answersSlowly(f *facts.Facts) bool {
	e := f.Evidence
	return e.Cluster.Usable() && min(e.Cluster.DurationMS, e.Basics.DisksReading.DurationMS) >= SlowTailMS && len(e.Basics.Absent)+len(e.Basics.Silent) == 0
}

// FindSlowAnswers names who is to blame where Kafka answers slowly and some reads got no answer in time:
// the coordinator of a group that couldn't be described, the only broker, or else the cluster.
func FindSlowAnswers(f *facts.Facts) (subject string, found bool) {
	e := f.Evidence
	if !answersSlowly(f) {
		return "", false
	}

	all := []diagnose.Status{e.GroupsReading.Status, e.Basics.Controllers.Status, e.Basics.DisksReading.Status}
	for _, g := range e.Groups {
		if g.Status == diagnose.StatusTimeout && g.Coordinator >= 0 {
			return facts.OfBroker(g.Coordinator), true
		}
		all = append(all, g.LagReading.Status, g.Progress.Status, g.Progress.QuotasReading.Status)
	}

	if subject = nameCluster(f); len(e.Brokers) == 1 && e.Target == (diagnose.Target{Cluster: e.Target.Cluster}) {
		subject = facts.OfBroker(e.Brokers[0].ID)
	}

	return subject, slices.Contains(all, diagnose.StatusTimeout) || (e.Cluster.Status == diagnose.StatusPartial && e.Survey.Unjudged > 0)
}

func didPeersLoseReplicas(b *facts.Broker, during facts.Step) bool {
	return slices.ContainsFunc(b.Facts.Brokers, func(p *facts.Broker) bool {
		return p != b && slices.ContainsFunc(p.Gauge(diagnose.SignalUnderReplicated), func(s diagnose.Sample) bool {
			return s.V > 0 && s.T.After(during.From) && s.T.Before(during.At.Add(p.Scrapes.Every))
		})
	})
}
