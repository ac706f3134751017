package watch

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// poller decides what each round reads, and reads it. It knows nothing of what the rounds have found.
type poller struct {
	cfg     *Config
	sweeper *sweep.Sweeper
	prober  *probe.Prober

	// topo is the topology of the last sweep.
	topo *cluster.Topology
	// staleTopo says that the next sweep has to read the topology again.
	staleTopo bool

	lastFull time.Time
	lastLag  time.Time
	// missedLag are the brokers that did not answer when the lag was last read.
	missedLag []int32
	// rebalanced are the groups of which the offsets topic has a new membership record.
	rebalanced map[string]time.Time

	// basicsAt and basicsBrokers are the moment and the brokers of the last sample of the basics.
	basicsAt      time.Time
	basicsBrokers []int32
	lastDisks     time.Time

	gaps gapTracker

	// clockSteps is the sum of the clock's steps that its moments allow for.
	clockSteps time.Duration
}

// round is what one round reads.
type round struct {
	at time.Time
	// full says that every group is described.
	full bool
	// lag says that every group's lag is read.
	lag bool
	// between says that neither is due, and that a topology is known.
	between bool
}

func (p *poller) planRound(now time.Time) round {
	plan := round{
		at:   now,
		full: now.Sub(p.lastFull) >= p.cfg.FullInterval,
		lag:  now.Sub(p.lastLag) >= p.cfg.LagInterval,
	}
	plan.between = p.topo != nil && !plan.full && !plan.lag

	return plan
}

func (p *poller) hasRebalanced(group string) bool {
	_, rebalanced := p.rebalanced[group]
	return rebalanced
}

// roundTimeout is the time that a round may take. A large cluster gets more, but less than would be a gap in the watch.
func (p *poller) roundTimeout() time.Duration {
	limit := max(p.cfg.Interval, 5*time.Second)
	if p.topo.IsLarge() {
		return max(limit, gapFactor*p.cfg.Interval*5/6)
	}

	return limit
}

// readGroups does a round's sweep. Between two full rounds it keeps the topology, unless that is in doubt.
func (p *poller) readGroups(ctx context.Context, plan round, want sweep.Want, brokersChanged bool) (*sweep.Sweep, error) {
	if (plan.full || plan.lag) && p.topo.IsLarge() {
		want.AtOnce = sweep.LargeAtOnce
	}

	var swept *sweep.Sweep
	var err error

	keepsTopology := plan.between && !p.staleTopo && !brokersChanged
	if keepsTopology {
		swept = p.sweeper.SweepGroups(ctx, p.topo, want, p.cfg.Now)
	} else {
		swept, err = p.sweeper.SweepAll(ctx, p.topo, want, p.cfg.Now)
	}

	if err != nil {
		return nil, err
	}

	p.topo = swept.Topology
	if plan.full {
		p.lastFull = plan.at
	}
	if plan.lag {
		p.lastLag = plan.at
	}

	return swept, nil
}

// planLagAfterGap makes the next round read the lag once a broker answers that missed the last reading.
func (p *poller) planLagAfterGap(swept *sweep.Sweep) {
	if swept.Ends != nil {
		p.missedLag = cluster.SubtractBrokers(swept.Topology.BrokerIDs(), swept.Answered())
		return
	}

	stillSilent := cluster.SubtractBrokers(p.missedLag, swept.Answered())
	if len(stillSilent) < len(p.missedLag) {
		p.lastLag = time.Time{}
	}
}

// areBasicsDue reports whether a sweep's topology is much newer than the last sample of the basics, or has other brokers.
func (p *poller) areBasicsDue(swept *sweep.Sweep) bool {
	topo := swept.Topology
	return topo.At.Sub(p.basicsAt) >= p.cfg.FullInterval/2 || !slices.Equal(topo.BrokerIDs(), p.basicsBrokers)
}

// readBasics costs one request to the controllers, and one to each broker when it is time for the disks.
func (p *poller) readBasics(ctx context.Context, swept *sweep.Sweep) (watchedBasics, []diagnose.Disk) {
	topo := swept.Topology
	p.basicsAt = topo.At
	p.basicsBrokers = topo.BrokerIDs()

	basics := watchedBasics{asked: true, reachable: true}
	basics.partitions = p.prober.ReadPartitions(ctx, topo, p.cfg.Now)

	quorum := probe.NoQuorum(readkafka.ReadingSkipped("no broker answered"))
	if kraft, known := p.prober.DetectKRaft(ctx, swept, p.cfg.Now); known {
		quorum = p.prober.ReadControllers(ctx, topo, kraft, p.cfg.Now)
	}

	basics.controllers = quorum.Unless(swept.SilentBrokers())
	for _, broker := range probe.AbsentBrokers(topo, quorum, swept.SilentBrokers()) {
		basics.absent = append(basics.absent, broker.ID)
	}

	now := p.cfg.Now()
	if now.Sub(p.lastDisks) < p.cfg.FullInterval {
		return basics, nil
	}

	p.lastDisks = now
	disks := p.prober.ReadDisks(ctx, swept.Answered(), p.cfg.Now)

	return basics, disks.List
}
