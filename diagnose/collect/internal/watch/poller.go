package watch

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// poller decides what each round reads, and reads it. It knows nothing of what the rounds have found.
type poller struct {
	cfg     *Config
	sweeper *sweep.Sweeper
	prober  *probe.Prober

	// topo is that of the last sweep. staleTopo says that the next one has to read it anew.
	topo      *cluster.Topology
	staleTopo bool

	lastFull time.Time
	lastLag  time.Time
	// missedLag are the brokers that did not answer when the lag was last read.
	missedLag []int32
	// rebalanced are the groups of which the offsets topic has a new membership record.
	rebalanced map[string]time.Time

	// basicsAt and basicsOf are the moment and the brokers of the last sample at the basics.
	basicsAt  time.Time
	basicsOf  []int32
	lastDisks time.Time

	gaps gapTracker
}

// round is what one round reads.
type round struct {
	at time.Time
	// full says that every group is described, lag that every group's lag is read.
	full bool
	lag  bool
	// between says that neither is due, and that a topology is known.
	between bool
}

func (p *poller) planRound(now time.Time) round {
	r := round{
		at:   now,
		full: now.Sub(p.lastFull) >= p.cfg.FullInterval,
		lag:  now.Sub(p.lastLag) >= p.cfg.LagInterval,
	}
	r.between = p.topo != nil && !r.full && !r.lag
	return r
}

func (p *poller) hasRebalanced(group string) bool {
	_, rebalanced := p.rebalanced[group]
	return rebalanced
}

// limitRound is the time that a round may take. It stays short of a gap in the watch.
func (p *poller) limitRound() time.Duration {
	limit := max(p.cfg.Interval, 5*time.Second)
	if p.topo.IsLarge() {
		return max(limit, gapFactor*p.cfg.Interval*5/6)
	}
	return limit
}

// readGroups does a round's sweep. Between two full ones it keeps the topology, unless that is in doubt.
func (p *poller) readGroups(ctx context.Context, r round, want sweep.Want, brokersChanged bool) (s *sweep.Sweep, err error) {
	if (r.full || r.lag) && p.topo.IsLarge() {
		want.AtOnce = sweep.LargeAtOnce
	}

	if r.between && !p.staleTopo && !brokersChanged {
		s = p.sweeper.SweepGroups(ctx, p.topo, want, p.cfg.Now)
	} else if s, err = p.sweeper.SweepAll(ctx, p.topo, want, p.cfg.Now); err != nil {
		return nil, err
	}

	p.topo = s.Topology
	if r.full {
		p.lastFull = r.at
	}

	if r.lag {
		p.lastLag = r.at
	}

	return s, nil
}

// planLagAfterGap makes the next round read the lag once a broker answers that missed the last reading.
func (p *poller) planLagAfterGap(s *sweep.Sweep) {
	if s.Ends != nil {
		p.missedLag = cluster.SubtractBrokers(s.Topology.BrokerIDs(), s.Answered())
	} else if len(cluster.SubtractBrokers(p.missedLag, s.Answered())) < len(p.missedLag) {
		p.lastLag = time.Time{}
	}
}

// areBasicsDue reports whether a sweep has a topology that is new enough, or has other brokers.
func (p *poller) areBasicsDue(s *sweep.Sweep) bool {
	return s.Topology.At.Sub(p.basicsAt) >= p.cfg.FullInterval/2 || !slices.Equal(s.Topology.BrokerIDs(), p.basicsOf)
}

// readBasics takes one request to the controllers, and one to each broker when it is time for the disks.
func (p *poller) readBasics(ctx context.Context, s *sweep.Sweep) (watchedBasics, []diagnose.Disk) {
	p.basicsAt = s.Topology.At
	p.basicsOf = s.Topology.BrokerIDs()

	found := watchedBasics{asked: true, reachable: true}
	found.partitions = p.prober.ReadPartitions(ctx, s.Topology, p.cfg.Now)

	q := probe.NoQuorum(outcome.Skipped("no broker answered"))
	if kraft, known := p.prober.DetectKRaft(ctx, s, p.cfg.Now); known {
		q = p.prober.ReadControllers(ctx, s.Topology, kraft, p.cfg.Now)
	}

	found.controllers = q.Unless(s.SilentBrokers())
	for _, b := range probe.AbsentBrokers(s.Topology, q, s.SilentBrokers()) {
		found.absent = append(found.absent, b.ID)
	}

	now := p.cfg.Now()
	if now.Sub(p.lastDisks) < p.cfg.FullInterval {
		return found, nil
	}

	p.lastDisks = now
	return found, p.prober.ReadDisks(ctx, s.Answered(), p.cfg.Now).List
}
