package collect

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// shareOffsets lets the diagnosis of a watched group share the leaders' answers with others, once its commits are
// read. It returns how to ask for the logs' ends.
func (c *collection) shareOffsets(group *sweep.Group) cluster.LeaderQuestion {
	sharing := probe.Sharing{
		Memory:   c.r.logMemory,
		Topology: c.topo,
		Group:    group,
		Routine:  c.q.Routine,
		Watched:  c.r.watcher.EndHistory(),
		Now:      c.now,
	}

	now := c.now()
	if seen, _ := c.r.watcher.RecallGroup(group.ID, now.Add(-time.Minute), now); len(seen.Lag) > 0 {
		sharing.SampledAt = seen.Lag[len(seen.Lag)-1].At
	}

	c.sharingProber = c.r.cfg.Kafka.prober.Share(sharing)
	return c.sharingProber.AskEnds()
}

// prober returns the one that looks up the groups' offsets.
func (c *collection) prober() *probe.Prober { return cmp.Or(c.sharingProber, &c.r.cfg.Kafka.prober) }
