package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// loopRestarts within LoopWindow are a loop. An upgrade restarts each broker twice.
	loopRestarts = 3
	// LoopWindow is how long a broker's restart counts towards a loop.
	LoopWindow = 15 * time.Minute
	// LoopCalm is how long after its last restart a loop is over: Kubernetes waits no longer between two.
	LoopCalm = 5 * time.Minute
)

// FindRestartLoop returns those of a broker's restarts, given in order, that are a loop which goes on; else nil.
func FindRestartLoop(restarts []time.Time, now time.Time) []time.Time {
	recent := slices.DeleteFunc(slices.Clone(restarts), func(at time.Time) bool { return now.Sub(at) > LoopWindow || at.After(now) })
	if len(recent) < loopRestarts || now.Sub(recent[len(recent)-1]) > LoopCalm {
		return nil
	}
	return recent
}

// RestartLoop is a broker that keeps leaving the cluster and coming back.
type RestartLoop struct {
	Broker   int32
	Restarts []time.Time
	Citation diagnose.Citation
	// Restarted says whether its process started anew meanwhile. A broker that hangs is fenced, and comes back too.
	Restarted diagnose.Answer
}

// RestartLoops takes for each broker the source that shows more restarts: its start times, or the watcher.
func RestartLoops(f *facts.Facts) map[int32]RestartLoop {
	loops := map[int32]RestartLoop{}
	consider := func(id int32, restarts []time.Time, cite func(times string) diagnose.Citation) {
		restarts = FindRestartLoop(restarts, f.At())
		if restarts == nil || isMostlyRolls(restarts, listOthersRestarts(f, id)) {
			return
		}

		if len(restarts) > len(loops[id].Restarts) {
			times := fmt.Sprintf("%d times from %s to %s", len(restarts), say.Clock(restarts[0]), say.Clock(restarts[len(restarts)-1]))
			loops[id] = RestartLoop{id, restarts, cite(times), hasStartedSince(f.Broker(id), restarts[0].Add(-RestartTime))}
		}
	}

	for _, x := range f.Evidence.Brokers {
		if b := f.Broker(x.ID); b != nil && len(b.Scrapes.Starts) > 1 {
			consider(x.ID, b.Scrapes.Starts[1:], func(times string) diagnose.Citation { // the first may be its very first
				return b.Cite(diagnose.SignalProcessStart, b.Subject()+" started "+times)
			})
		}
	}

	for i, x := range f.Evidence.Basics.Returns {
		consider(x.Broker, x.At, func(times string) diagnose.Citation {
			return facts.Cite(fmt.Sprintf("basics.returns[%d]", i), facts.OfBroker(x.Broker)+" came back into the cluster metadata "+times, f.Evidence.Watcher.Reading)
		})
	}

	return loops
}

// listOthersRestarts returns, for each other broker, when either source saw it start or come back.
func listOthersRestarts(f *facts.Facts, id int32) map[int32][]time.Time {
	others := map[int32][]time.Time{}
	for _, b := range f.Brokers {
		others[b.ID] = slices.Clone(b.Scrapes.Starts)
	}

	for _, returns := range f.Evidence.Basics.Returns {
		others[returns.Broker] = append(others[returns.Broker], returns.At...)
	}

	delete(others, id)
	return others
}

// isMostlyRolls reports whether too few restarts for a loop are left without those after which every other broker took
// its turn, as when somebody restarts a broker and then rolls a setting out twice. If that holds after each of them,
// all brokers keep restarting.
func isMostlyRolls(restarts []time.Time, others map[int32][]time.Time) bool {
	rolls := 0
	for i := 1; i < len(restarts); i++ {
		if haveAllRestarted(others, restarts[i-1], restarts[i]) {
			rolls++
		}
	}
	return rolls < len(restarts)-1 && len(restarts)-rolls < loopRestarts
}

func haveAllRestarted(brokers map[int32][]time.Time, after, before time.Time) bool {
	isBetween := func(at time.Time) bool { return at.After(after) && at.Before(before) }
	for _, restarts := range brokers {
		if !slices.ContainsFunc(restarts, isBetween) {
			return false
		}
	}
	return len(brokers) > 0
}

func hasStartedSince(b *facts.Broker, since time.Time) diagnose.Answer {
	switch {
	case b == nil || b.Estimated || len(b.Scrapes.Starts) == 0:
		return diagnose.Unknown
	case b.Start.After(since):
		return diagnose.Yes
	case b.Fresh():
		return diagnose.No
	}

	return diagnose.Unknown
}

// countLoops counts the brokers asked about that keep restarting.
func countLoops(f *facts.Facts, asked func(id int32) bool) (n int) {
	for id := range RestartLoops(f) {
		if asked(id) {
			n++
		}
	}
	return n
}
