package bench

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// reloadCost is what happened in a span with reloads.
type reloadCost struct {
	applied, threads    int
	sweeps, leastJudged float64
}

func (c reloadCost) String() string {
	return fmt.Sprintf("%d applied, %.0f sweeps, at least %.0f groups judged, %d new threads", c.applied, c.sweeps, c.leastJudged, c.threads)
}

// measureReloads gives all incidents another team, and a group another rule, six times in a span.
func (s *site) measureReloads(b *testing.B, span time.Duration) reloadCost {
	const reloads, sweeps, reloaded = 6, `kafka_oncall_watcher_sweeps_total\{[^}]*result="ok"\}`, "kafka_oncall_config_last_reload_success_timestamp_seconds"
	countThreads := func() int {
		return len(slices.DeleteFunc(s.slack.Messages(slackdouble.DefaultChannel), func(m *slackdouble.Message) bool { return m.ThreadTS != "" && m.ThreadTS != m.TS }))
	}
	text, err := os.ReadFile(s.configFile)
	start, c := time.Now(), reloadCost{threads: -countThreads(), sweeps: -s.metric(b, sweeps), leastJudged: float64(s.size.Groups)}
	for n := range reloads {
		before := s.metric(b, reloaded)
		changed := fmt.Appendf(nil, "%s    groups: [{match: %q, max_lag: 1h}]\nteams: [{name: team-%d}]\n", text, s.kafka.Group(s.size.Groups-1-n).ID, n)
		if err := errors.Join(err, os.WriteFile(s.configFile, changed, 0o600), s.cmd.Process.Signal(syscall.SIGHUP)); err != nil {
			b.Error(err)
		}
		time.Sleep(time.Until(start.Add(span * time.Duration(n+1) / reloads)))
		c.leastJudged = min(c.leastJudged, s.metric(b, `kafka_oncall_coverage_groups\{[^}]*state="judged"\}`))
		if s.metric(b, reloaded) > before {
			c.applied++
		}
	}
	c.threads, c.sweeps = c.threads+countThreads(), c.sweeps+s.metric(b, sweeps)
	return c
}
