package collect

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// skipSilentBrokers spares the collection the wait for brokers that let the watcher's last round time out, and
// don't answer on a new connection either. That wait would make every diagnosis slow while one broker is silent.
func (c *collection) skipSilentBrokers(ctx context.Context) context.Context {
	w := c.r.watcher
	if w == nil || c.kafkaDown() {
		return ctx
	}

	c.silent = map[int32]diagnose.Reading{}
	var mu sync.Mutex
	var wg source.Group

	for _, b := range c.topo.Brokers {
		if r := w.RecallFailure(b.ID); r.Status == diagnose.StatusTimeout {
			wg.Go(func() {
				if r = c.r.cfg.Kafka.prober.ConfirmSilence(ctx, b, r); readkafka.IsSilence(r) {
					mu.Lock()
					defer mu.Unlock()
					r.AsOf = c.now()
					c.silent[b.ID] = r
				}
			})
		}
	}

	wg.Wait()
	return readkafka.WithSilent(ctx, slices.Collect(maps.Keys(c.silent)))
}

// listSilentBrokers returns the listed brokers that answered neither ListGroups nor
// DescribeConfigs, also on a new connection. One slow request is not enough.
func (c *collection) listSilentBrokers() []diagnose.SilentBroker {
	if c.kafkaDown() {
		return nil
	}

	var out []diagnose.SilentBroker
	deaf := c.deaf()
	for _, b := range c.topo.Brokers {
		r := c.facts.Settings[b.ID].Reach
		if _, failed := deaf[b.ID]; failed && readkafka.IsSilence(r) {
			out = append(out, diagnose.SilentBroker{
				Reading: r, ID: b.ID, Host: b.Host, Port: b.Port,
				Since:   c.r.cfg.Kafka.sweeper.SilentSince(b.ID),
				Advance: c.advances[b.ID],
			})
		}
	}

	return out
}

// findMissingCoordinator says why the group asked about, or any group, has no coordinator.
func (c *collection) findMissingCoordinator() *diagnose.MissingCoordinator {
	if c.kafkaDown() || c.q.past || c.sweep.Sweep == nil {
		return nil
	}
	if refusing := c.findRefusingCoordinator(); refusing != nil {
		return refusing
	}
	if c.topo.Topics[cluster.OffsetsTopic] == nil {
		return c.checkOffsetsReplicas()
	}

	id := c.q.Target.Group
	if id == "" || c.sweep.Groups[id] != nil {
		return nil
	}

	partition, leader, _ := cluster.FindOffsetsPartition(c.topo, id)
	switch {
	case leader < 0:
		return &diagnose.MissingCoordinator{Reason: diagnose.CoordinatorLeaderless, Partition: partition}
	case c.sweep.CoordinatorLoading.Load():
		return &diagnose.MissingCoordinator{Reason: diagnose.CoordinatorLoading, Partition: partition}
	}

	return nil
}

// findRefusingCoordinator returns the longest refusal that concerns the question, nil without any.
func (c *collection) findRefusingCoordinator() *diagnose.MissingCoordinator {
	target := c.q.Target
	var longest *diagnose.MissingCoordinator

	for _, group := range slices.Sorted(maps.Keys(c.sweep.Refused)) {
		refusal := c.sweep.Refused[group]
		isOfOtherGroup := target.Group != "" && target.Group != group
		isOfOtherBroker := target.Group == "" && target.Broker != nil && *target.Broker != refusal.Leader
		if isOfOtherGroup || isOfOtherBroker {
			continue
		}

		seconds := int(refusal.Last.Sub(refusal.First).Seconds())
		if longest != nil && seconds <= longest.RefusedSeconds {
			continue
		}

		longest = &diagnose.MissingCoordinator{Reason: diagnose.CoordinatorRefusing, Partition: refusal.Partition, RefusedSeconds: seconds}
		if refusal.Leader >= 0 {
			longest.Leader = &refusal.Leader
		}
	}

	return longest
}

// checkOffsetsReplicas finds a cluster too small to create __consumer_offsets. Where a group
// is listed or a broker is offline, an ACL may merely hide the topic.
func (c *collection) checkOffsetsReplicas() *diagnose.MissingCoordinator {
	if len(c.sweep.Groups) > 0 || len(c.topo.Absent) > 0 || len(c.topo.Brokers) == 0 || !c.listsReading().OK() {
		return nil
	}

	replicas, err := strconv.Atoi(c.facts.Settings[c.topo.Brokers[0].ID].Others[probe.OffsetsReplicasConfig].Value)
	if err != nil || replicas <= len(c.topo.Brokers) {
		return nil
	}

	return &diagnose.MissingCoordinator{Reason: diagnose.CoordinatorUncreated, Replicas: replicas, Brokers: len(c.topo.Brokers)}
}

// hasDeniedClients says that a broker has counted a failed authorization, login or fetch, or still counts a routine error. A group's
// fetches are rejected by its partitions' leaders, not by its coordinator.
func hasDeniedClients(b *diagnose.Broker) bool {
	rose := func(s diagnose.Series) bool {
		return len(s.Samples) > 0 && s.Samples[len(s.Samples)-1].V != s.Samples[0].V
	}

	return slices.ContainsFunc(b.Signals[diagnose.SignalFailedLogins].Series, rose) ||
		slices.ContainsFunc(b.Signals[diagnose.SignalRequestErrors].Series, func(s diagnose.Series) bool {
			request := s.Labels["request"]
			errorName := s.Labels["error"]

			n := len(s.Samples)
			roseLately := n > 2 && s.Samples[n-1].V > s.Samples[n-3].V
			mayLast := health.HasExcuse(request, errorName) && request != "Metadata" && roseLately
			if mayLast || strings.HasSuffix(errorName, "_AUTHORIZATION_FAILED") {
				return true
			}

			isFailedFetch := request == "Fetch" && !health.IsRoutineError(errorName)
			return isFailedFetch && rose(s)
		})
}

// beginAdvances costs no request while every broker answers.
func (c *collection) beginAdvances(ctx context.Context) section[sweep.Advances] {
	silent := c.deaf()
	if len(silent) == 0 || c.q.past {
		return never[sweep.Advances](nil)
	}

	return begin(c.r, "commits on silent brokers", func(readkafka.Failure) sweep.Advances { return nil }, func() sweep.Advances {
		if found, read := c.history.FindAdvances(ctx, silent); read {
			return found
		}
		return c.r.cfg.Kafka.sweeper.PollAdvances(ctx, c.sweep.Sweep, c.now)
	})
}
