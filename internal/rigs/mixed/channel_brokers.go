package mixed

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// The script of ChannelBrokers, which begins with a rolling restart.
const (
	evictionAt stage.Seconds = 360
	thrashAt   stage.Seconds = 480
	fixAt      stage.Seconds = thrashAt + 4*stage.Wave
	fixedSlots               = 1000
	// resetWaves is how many waves of evictions may stay away before the card must be green.
	resetWaves = 3
)

// checkBrokersScript refuses numbers that the script doesn't fit into.
func (p Plan) checkBrokersScript(s Spec) error {
	const (
		longestWarmUp = evictionAt / 2
		leastLength   = fixAt + resetWaves*stage.Wave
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
	java.libraries = []stage.Library{stage.Spring}

	return []form{java, plain}
}

// playBrokers restarts the brokers, thrashes one's cache, and restarts them with a larger one.
func (s *drawStage) playBrokers(ctx context.Context, fixedAt *atomic.Int64) error {
	if err := s.rollBrokers(ctx); err != nil {
		return err
	}

	s.WaitUntil(ctx, thrashAt)
	stop, err := s.Cluster.ThrashCache(ctx, thrashSlots)
	if err != nil {
		return err
	}
	defer stop()

	s.WaitUntil(ctx, fixAt)
	if err := s.Cluster.Reconfigure(cacheSlots(fixedSlots)); err != nil {
		return err
	}
	if err := s.rollBrokers(ctx); err != nil {
		return err
	}
	fixedAt.Store(int64(s.Now() - rollPause))

	// The clients stay, so that only the fix can end the thrashing.
	s.WaitUntil(ctx, s.plan.Length)
	return nil
}

func (c reading) scoreBrokers() []*stage.Bar {
	apart := &stage.Bar{Demand: "a restart, an eviction and thrashing are three threads"}
	apart.Judge(len(c.threads) == 3, fmt.Sprintf("%d threads", len(c.threads)))

	fixed := &stage.Bar{Demand: `the last thread ends with "Fixed"`}
	if len(c.threads) == 0 || c.FixedAt == 0 {
		fixed.Judge(false, "no thread, or no fix yet")
		return []*stage.Bar{apart, fixed}
	}

	last := c.threads[len(c.threads)-1]
	ending := last.LastCard().Lines[0]
	if len(last.Replies) > 0 {
		ending += " / " + last.Replies[len(last.Replies)-1].Lines[0]
	}
	fixed.Judge(strings.Contains(ending, "Fixed"), ending)

	reset := &stage.Bar{Demand: fmt.Sprintf("reset: seconds from the fix to green: %d waves of %d", resetWaves, stage.Wave)}
	reset.LimitReset(last, c.FixedAt, resetWaves*stage.Wave)
	return []*stage.Bar{apart, fixed, reset}
}
