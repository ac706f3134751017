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
	recent := slices.DeleteFunc(slices.Clone(restarts), now.Before)
	if len(recent) == 0 {
		return nil
	}

	// The window ends at the last restart, so that only calm ends a loop, and not the age of its first restart.
	last := recent[len(recent)-1]
	recent = slices.DeleteFunc(recent, func(at time.Time) bool { return last.Sub(at) > LoopWindow })

	if len(recent) < loopRestarts || now.Sub(last) > LoopCalm {
		return nil
	}

	return recent
}

// RestartLoop is a broker that keeps leaving the cluster and coming back.
type RestartLoop struct {
	Broker   int32
	Restarts []time.Time
	Citation diagnose.Citation
	// Restarted says whether its process started again meanwhile. A broker that hangs is fenced, and comes back too.
	Restarted diagnose.Answer
}

// RestartLoops takes for each broker the source that shows more restarts: its start times, or the watcher.
func RestartLoops(f *facts.Facts) map[int32]RestartLoop {
	loops := map[int32]RestartLoop{}

	for _, listed := range f.Evidence.Brokers {
		broker := f.Broker(listed.ID)
		if broker == nil || len(broker.Scrapes.Starts) <= 1 {
			continue
		}

		restarts := broker.Scrapes.Starts[1:] // the first may be its very first start

		loop := findLoop(f, listed.ID, restarts)
		if len(loop.Restarts) > len(loops[listed.ID].Restarts) {
			loop.Citation = broker.Cite(diagnose.SignalProcessStart, broker.Subject()+" started "+loop.describeTimes())
			loops[listed.ID] = loop
		}
	}

	for i, returns := range f.Evidence.Basics.Returns {
		loop := findLoop(f, returns.Broker, returns.At)
		if len(loop.Restarts) > len(loops[returns.Broker].Restarts) {
			text := facts.OfBroker(returns.Broker) + " came back into the cluster metadata " + loop.describeTimes()
			loop.Citation = facts.Cite(fmt.Sprintf("basics.returns[%d]", i), text, f.Evidence.Watcher.Reading)
			loops[returns.Broker] = loop
		}
	}

	return loops
}

// findLoop returns the loop in a broker's restarts, without its citation. It is zero if there is none.
func findLoop(f *facts.Facts, id int32, restarts []time.Time) RestartLoop {
	restarts = FindRestartLoop(restarts, f.At())
	if restarts == nil || isMostlyRolls(restarts, listOthersRestarts(f, id)) {
		return RestartLoop{}
	}

	return RestartLoop{
		Broker:    id,
		Restarts:  restarts,
		Restarted: hasStartedSince(f.Broker(id), restarts[0].Add(-RestartTime)),
	}
}

func (l RestartLoop) describeTimes() string {
	first := l.Restarts[0]
	last := l.Restarts[len(l.Restarts)-1]

	return fmt.Sprintf("%d times from %s to %s", len(l.Restarts), say.Clock(first), say.Clock(last))
}

// listOthersRestarts returns, for each other broker, when either source saw it start or come back.
func listOthersRestarts(f *facts.Facts, id int32) map[int32][]time.Time {
	others := map[int32][]time.Time{}
	for _, broker := range f.Brokers {
		others[broker.ID] = slices.Clone(broker.Scrapes.Starts)
	}

	for _, returns := range f.Evidence.Basics.Returns {
		others[returns.Broker] = append(others[returns.Broker], returns.At...)
	}

	delete(others, id)

	return others
}

// isMostlyRolls reports whether a broker's restarts are no loop once rolling restarts are left out, as when somebody
// restarts a broker and then rolls a setting out twice. A restart is part of a roll if every other broker took its turn
// after it. If that holds after each restart, they are no rolls: all brokers keep restarting.
func isMostlyRolls(restarts []time.Time, others map[int32][]time.Time) bool {
	rolls := 0
	for i := 1; i < len(restarts); i++ {
		if haveAllRestarted(others, restarts[i-1], restarts[i]) {
			rolls++
		}
	}

	allKeepRestarting := rolls >= len(restarts)-1

	return !allKeepRestarting && len(restarts)-rolls < loopRestarts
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

func hasStartedSince(broker *facts.Broker, since time.Time) diagnose.Answer {
	switch {
	case broker == nil || broker.Estimated || len(broker.Scrapes.Starts) == 0:
		return diagnose.Unknown
	case broker.Start.After(since):
		return diagnose.Yes
	case broker.Fresh():
		return diagnose.No
	}

	return diagnose.Unknown
}

// countLoops counts the brokers asked about that keep restarting.
func countLoops(f *facts.Facts, asked func(id int32) bool) (loops int) {
	for id := range RestartLoops(f) {
		if asked(id) {
			loops++
		}
	}

	return loops
}
