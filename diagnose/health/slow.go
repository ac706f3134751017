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
	// stateRunning is the value of the metric BrokerState while a broker runs.
	stateRunning = 3
)

// produceTails are the p99s of the stages of a Produce request.
var produceTails = []diagnose.Signal{
	diagnose.SignalProduceLocalP99,
	diagnose.SignalProduceQueueP99,
	diagnose.SignalProduceResponseP99,
	diagnose.SignalProduceRemoteP99,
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

// MeasureSlowness counts the symptoms of a slow broker. With a single one its sign can wait, since a busy minute may
// produce that.
func MeasureSlowness(broker *facts.Broker) Slowness {
	var slowness Slowness
	if !broker.Fresh() || IsOffline(broker.Facts, broker.ID) {
		return slowness
	}

	symptoms := 0
	since := broker.Scrapes.Last().Add(-TailMemory)

	for _, signal := range produceTails {
		if ms, failed := compareTail(broker, signal, since); failed > symptoms {
			slowness.Tail = signal
			slowness.TailMS = ms
			symptoms = failed
		}
	}

	slowness.Fencings = listFencings(broker)
	symptoms += len(slowness.Fencings)

	if len(slowness.Fencings) > 0 {
		first := slowness.Fencings[0]
		since = first.At

		if wereWritesSlow(broker, first.From) {
			symptoms++
		}
	}

	if symptoms == 0 {
		return slowness
	}

	urgency := diagnose.CanWait
	if symptoms > 1 {
		urgency = diagnose.Today
	}

	sign := diagnose.Sign{Kind: diagnose.SignSlow, Since: since, Count: len(slowness.Fencings)}
	slowness.Sign = withUrgency(sign, urgency)

	return slowness
}

// compareTail returns the least that a p99 has been since a moment, and how many of two comparisons
// it fails: with its own past, and with its peers.
func compareTail(broker *facts.Broker, signal diagnose.Signal, since time.Time) (ms float64, failed int) {
	f := broker.Facts

	ms, known := readLowest(broker, signal, since, f.At())
	if !known || ms < SlowTailMS {
		return 0, 0
	}

	// A broker that restarts or is away slows every broker's writes.
	anyRestarted := slices.ContainsFunc(f.Brokers, func(other *facts.Broker) bool {
		return other.Start.Add(RestartTime).After(since)
	})
	if anyRestarted || len(f.Evidence.Basics.Absent) > 0 {
		return 0, 0
	}

	writes := broker.Counter(diagnose.SignalProduceRequests)
	if !writes.Covers(since) || !isWrittenTo(broker) {
		return 0, 0
	}

	if past, known := readLowest(broker, signal, writes.Steps[0].At, since); known && ms >= slowerBy*past {
		failed++
	}

	if peers, known := findPeersMedian(broker, signal); known && ms >= slowerBy*peers {
		failed++
	}

	return ms, failed
}

// findPeersMedian returns the median of a signal on the other brokers that get writes.
func findPeersMedian(broker *facts.Broker, signal diagnose.Signal) (median float64, known bool) {
	var values []float64
	for _, peer := range broker.Facts.Brokers {
		if value, known := peer.Now(signal); known && peer != broker && isWrittenTo(peer) {
			values = append(values, value)
		}
	}

	if len(values) == 0 {
		return 0, false
	}

	slices.Sort(values)

	return values[len(values)/2], true
}

func isWrittenTo(broker *facts.Broker) bool {
	last := broker.Scrapes.Last()
	span := max(time.Minute, 2*broker.Scrapes.Every)
	writes := broker.Counter(diagnose.SignalProduceRequests)

	return writes.Increase(last.Add(-span), last) >= MinWrites
}

// readLowest returns the lowest value of a gauge from one moment to another.
func readLowest(broker *facts.Broker, signal diagnose.Signal, from, to time.Time) (lowest float64, known bool) {
	for _, sample := range broker.Gauge(signal) {
		if sample.T.Before(from) || sample.T.After(to) {
			continue
		}

		if !known || sample.V < lowest {
			lowest = sample.V
			known = true
		}
	}

	return lowest, known
}

// wereWritesSlow says that in the scrape up to a moment writes were slow on a broker, or waited for followers on another.
func wereWritesSlow(broker *facts.Broker, at time.Time) bool {
	for _, other := range broker.Facts.Brokers {
		for _, signal := range produceTails {
			if other != broker && signal != diagnose.SignalProduceRemoteP99 {
				continue
			}

			ms, _ := readLowest(other, signal, at.Add(-other.Scrapes.Every), at)
			if ms >= SlowTailMS {
				return true
			}
		}
	}

	return false
}

// listFencings finds where the running process lost every leadership in the window.
func listFencings(broker *facts.Broker) []facts.Step {
	if state, known := broker.Now(diagnose.SignalBrokerState); known && state != stateRunning {
		return nil
	}

	var fencings []facts.Step

	leaders := broker.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(leaders); i++ {
		step := facts.Step{From: leaders[i-1].T, At: leaders[i].T, N: leaders[i-1].V}
		if step.N == 0 || leaders[i].V > 0 || !step.At.After(broker.Facts.From()) {
			continue
		}

		mayBeStarting := !step.From.After(broker.Start.Add(RestartTime))
		mayBeStopping := broker.Scrapes.Last().Sub(step.At) < shutdownTime

		if !mayBeStarting && !mayBeStopping && lostLeadersUnplanned(broker, step) {
			fencings = append(fencings, step)
		}
	}

	return fencings
}

// lostLeadersUnplanned tells a fenced broker from one that was drained on purpose. A drained one is no longer the
// preferred leader, and never left an ISR.
func lostLeadersUnplanned(broker *facts.Broker, loss facts.Step) bool {
	if broker.Leaders.Now == 0 {
		return broker.Awaited != nil && *broker.Awaited > 0
	}

	return broker.Leaders.Now > 0 && didPeersLoseReplicas(broker, loss)
}

func didPeersLoseReplicas(broker *facts.Broker, during facts.Step) bool {
	for _, peer := range broker.Facts.Brokers {
		if peer == broker {
			continue
		}

		until := during.At.Add(peer.Scrapes.Every)

		for _, sample := range peer.Gauge(diagnose.SignalUnderReplicated) {
			if sample.V > 0 && sample.T.After(during.From) && sample.T.Before(until) {
				return true
			}
		}
	}

	return false
}

// answersSlowly says that Metadata and DescribeLogDirs were both slow, and no broker that is away accounts for it.
func answersSlowly(f *facts.Facts) bool {
	evidence := f.Evidence
	wereBothSlow := min(evidence.Cluster.DurationMS, evidence.Basics.DisksReading.DurationMS) >= SlowTailMS
	areAllThere := len(evidence.Basics.Absent)+len(evidence.Basics.Silent) == 0

	return evidence.Cluster.Usable() && wereBothSlow && areAllThere
}

// FindSlowAnswers names who is to blame where Kafka answers slowly and some reads got no answer in time:
// the coordinator of a group that couldn't be described, the only broker, or else the cluster.
func FindSlowAnswers(f *facts.Facts) (subject string, found bool) {
	if !answersSlowly(f) {
		return "", false
	}

	evidence := f.Evidence
	statuses := []diagnose.Status{
		evidence.GroupsReading.Status,
		evidence.Basics.Controllers.Status,
		evidence.Basics.DisksReading.Status,
	}

	for _, g := range evidence.Groups {
		if g.Status == diagnose.StatusTimeout && g.Coordinator >= 0 {
			return facts.OfBroker(g.Coordinator), true
		}

		statuses = append(statuses, g.LagReading.Status, g.Progress.Status, g.Progress.QuotasReading.Status)
	}

	subject = nameCluster(f)

	isAboutCluster := evidence.Target == diagnose.Target{Cluster: evidence.Target.Cluster}
	if isAboutCluster && len(evidence.Brokers) == 1 {
		subject = facts.OfBroker(evidence.Brokers[0].ID)
	}

	leftGroupsUnjudged := evidence.Cluster.Status == diagnose.StatusPartial && evidence.Survey.Unjudged > 0

	return subject, slices.Contains(statuses, diagnose.StatusTimeout) || leftGroupsUnjudged
}
