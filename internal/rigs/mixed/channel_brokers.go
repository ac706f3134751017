package mixed

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
)

// The script of ChannelBrokers, which begins with a rolling restart.
const (
	evictionAt Seconds = 360
	thrashAt   Seconds = 480
	fixAt      Seconds = thrashAt + 4*wave
	fixedSlots         = 1000
	// resetWaves is how many waves of evictions may stay away before the card must be green.
	resetWaves = 3
)

// checkBrokersScript refuses numbers that the script doesn't fit into.
func (p Plan) checkBrokersScript(s Spec) error {
	const (
		longestWarmUp = evictionAt / 2
		leastLength   = fixAt + resetWaves*wave
	)

	if s.Sick != 1 || p.Length < leastLength || p.WarmUp > longestWarmUp {
		return fmt.Errorf("%s wants one sick group, a warm-up of at most %d s and a length of at least %d s",
			s.Scenario, longestWarmUp, leastLength)
	}
	return nil
}

// listBystanderForms returns the healthy groups of ChannelBrokers. A clean restart raises fetch session errors,
// and so an alert, only with Java clients.
func listBystanderForms() []form {
	plain := channelHealthyForms()[0]
	java := plain
	java.libraries = []Library{spring}

	return []form{java, plain}
}

// playBrokers restarts the brokers, thrashes one's cache, and restarts them with a larger one.
func (s *stage) playBrokers(ctx context.Context, fixedAt *atomic.Int64) error {
	if err := s.rollBrokers(ctx); err != nil {
		return err
	}

	s.waitUntil(ctx, thrashAt)
	stop, err := s.cluster.ThrashCache(ctx, thrashSlots)
	if err != nil {
		return err
	}
	defer stop()

	s.waitUntil(ctx, fixAt)
	if err := s.cluster.Reconfigure(cacheSlots(fixedSlots)); err != nil {
		return err
	}
	if err := s.rollBrokers(ctx); err != nil {
		return err
	}
	fixedAt.Store(int64(s.now() - rollPause))

	// The clients stay, so that only the fix can end the thrashing.
	s.waitUntil(ctx, s.plan.Length)
	return nil
}

func (c reading) scoreBrokers() []*Bar {
	apart := &Bar{Demand: "a restart, an eviction and thrashing are three threads"}
	apart.judge(len(c.threads) == 3, fmt.Sprintf("%d threads", len(c.threads)))

	fixed := &Bar{Demand: `the last thread ends with "Fixed"`}
	if len(c.threads) == 0 || c.FixedAt == 0 {
		fixed.judge(false, "no thread, or no fix yet")
		return []*Bar{apart, fixed}
	}

	last := c.threads[len(c.threads)-1]
	ending := last.lastCard().Lines[0]
	if len(last.replies) > 0 {
		ending += " / " + last.replies[len(last.replies)-1].Lines[0]
	}
	fixed.judge(strings.Contains(ending, "Fixed"), ending)

	reset := &Bar{Demand: fmt.Sprintf("reset: seconds from the fix to green: %d waves of %d", resetWaves, wave)}
	reset.limitReset(last, c.FixedAt, resetWaves*wave)
	return []*Bar{apart, fixed, reset}
}
