package collect

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// maxAddresses bounds the bootstrap servers that an answer names.
const maxAddresses = 5

// addresses says how each bootstrap server answered, nil when one of them did as
// Kafka does.
func (pr *prober) addresses(ctx context.Context) []diagnose.Address {
	all := pr.probeBootstrap(ctx)
	if slices.ContainsFunc(all, func(a diagnose.Address) bool { return a.Said == "" }) {
		return nil
	}
	return all[:min(maxAddresses, len(all))]
}

// probeBootstrap says how each bootstrap server answered, with nothing said where it did as
// Kafka does.
func (pr *prober) probeBootstrap(ctx context.Context) []diagnose.Address {
	var out []diagnose.Address
	start := time.Now()
	for i, err := range pr.client.Bootstrap(ctx) {
		if err == nil {
			out = append(out, diagnose.Address{Address: pr.seeds[i]})
			continue
		}
		f := outcome.KafkaFailure(err, "")
		var op *net.OpError
		open := f.Status != diagnose.StatusTimeout && !(errors.As(err, &op) && op.Op == "dial")
		var fault diagnose.ConnectionFault
		if errors.Is(err, syscall.ECONNREFUSED) {
			fault = diagnose.ConnectionRefused
		}
		if outcome.FindLoginGap(err) == coverage.Login {
			fault = diagnose.ConnectionLoginRefused
		}
		if f.Status == diagnose.StatusTimeout {
			f.Text = fmt.Sprintf("no answer in %d s", int(time.Since(start).Round(time.Second).Seconds()))
			f.Hint = "a firewall may drop the connection, or the broker hangs"
			if i == 0 { // the answer is about the first, and each try may take a second
				fault = pr.findTimeoutFault(ctx, pr.seeds[i])
			}
		}
		out = append(out, diagnose.Address{Address: pr.seeds[i], Said: f.Text, Hint: outcome.FitHint(pr.client.Config, f.Hint), Open: open, Fault: fault})
	}
	return out
}

// findTimeoutFault tells a process that hangs, whose kernel still accepts a connection, from a host that is out of reach.
func (pr *prober) findTimeoutFault(ctx context.Context, address string) diagnose.ConnectionFault {
	switch err := pr.client.Dial(ctx, address); {
	case err == nil:
		return diagnose.ConnectionHung
	case ctx.Err() == nil && outcome.KafkaFailure(err, "").Status == diagnose.StatusTimeout:
		return diagnose.ConnectionDropped
	}
	return ""
}

// basicsResult is what was read of the basics beside the other sections; the
// controllers come with the brokers' settings.
type basicsResult struct {
	addresses  []diagnose.Address
	partitions diagnose.Partitions
	disks      disks
}

func (c *collection) beginBasics(ctx context.Context) section[basicsResult] {
	fail := func(f outcome.Failure) basicsResult {
		return basicsResult{partitions: noPartitions(f.Reading(cluster.SrcMetadata, c.now())), disks: disks{reading: f.Reading(srcDisks, c.now())}}
	}
	k := c.r.cfg.Kafka
	if c.kafkaDown() {
		return begin(c.r, "addresses", fail, func() basicsResult {
			return basicsResult{addresses: k.prober.addresses(ctx), partitions: noPartitions(c.topoRead), disks: disks{reading: c.topoRead}}
		})
	}
	return begin(c.r, "basics", fail, func() basicsResult {
		if c.sample != nil {
			return basicsResult{partitions: k.prober.readPartitions(ctx, c.topo, c.now), disks: disks{c.sample.disks.reading, slices.Clone(c.sample.disks.list)}}
		}
		var out basicsResult
		found := make(chan disks, 1)
		go func() { found <- k.prober.readDisks(ctx, c.topo.BrokerIDs(), c.now) }()
		out.partitions = k.prober.readPartitions(ctx, c.topo, c.now)
		out.disks = <-found
		return out
	})
}

// beginActivity follows up on the metrics and the disks. On a healthy cluster a question
// about a group costs no request.
func (c *collection) beginActivity(ctx context.Context) section[diagnose.Activity] {
	k, p, target := c.r.cfg.Kafka, c.r.cfg.Prometheus, c.q.Target
	unasked := outcome.Skipped("not needed for this question")
	known := diagnose.Activity{
		TrafficReading: unasked, Writes: diagnose.TopicWrites{Reading: unasked, MetersReading: unasked},
		Unclean: diagnose.UncleanElections{Counter: c.prom.UncleanElections, TopicsReading: unasked},
	}
	if known.Unclean.Counter.Status == "" {
		known.Unclean.Counter.Reading = c.prom.Source.Reading
	}
	if c.kafkaDown() || len(c.topo.Brokers) == 0 {
		return never(known)
	}
	var isrs cluster.ISRHistory
	if w := c.r.cfg.Watcher; w != nil {
		isrs = w.recallISRs()
	}
	until := c.q.At
	if !c.q.past {
		isrs, until = isrs.Add(c.topo), c.now()
	}
	known.Drops, known.Unclean.Changes = isrs.Within(c.q.sp.From, until)
	disks := slices.Clone(c.basics.disks.list)
	return begin(c.r, "activity", func(outcome.Failure) diagnose.Activity { return known }, func() diagnose.Activity {
		out := known
		if n, _ := out.Unclean.Count(c.q.sp.From); n > 0 {
			out.Unclean.Topics, out.Unclean.TopicsReading = k.prober.readUncleanTopics(ctx, c.topo, c.now)
		}
		if target.Group != "" {
			return out
		}
		var wg source.Group
		wg.Go(func() { out.Stored = k.prober.readLargestTopics(ctx, c.topo, disks, target.Broker) })
		if p != nil {
			wg.Go(func() { out.TrafficReading, out.Traffic = p.client.Traffic(ctx, c.q.At, prom.Result(c.prom)) })
		}
		if w := &out.Writes; c.topo.Topics[target.Topic] != nil && !c.q.past {
			*w, out.Partitions = k.prober.readWrites(ctx, c.topo, target.Topic, c.now())
			w.Overdue = slices.ContainsFunc(c.r.cfg.Watcher.SilentTopics(), func(s SilentTopic) bool { return s.Topic == target.Topic })
			if w.MetersReading = c.prom.Source.Reading; p != nil {
				var m prom.WriteMeters
				w.MetersReading, m = p.client.Writes(ctx, c.q.At, prom.Result(c.prom), target.Topic)
				w.Accepted, w.Rejected, w.Oversized, w.Failed = m.Accepted, m.Oversized || m.Failed, m.Oversized, m.Failed
			}
		}
		wg.Wait()
		return out
	})
}

func noPartitions(r diagnose.Reading) diagnose.Partitions {
	return diagnose.Partitions{Reading: r, MinReading: r}
}

// basicsSection joins what was read with what the watcher remembers.
func (c *collection) basicsSection() diagnose.Basics {
	out := diagnose.Basics{
		Addresses: c.basics.addresses, Partitions: c.basics.partitions, Activity: c.activity,
		DisksReading: c.basics.disks.reading, Disks: c.basics.disks.list,
		Controllers:   c.facts.quorum.unless(c.deaf()),
		UnreadReading: c.unread.reading, Unread: c.unread.groups, UnreadMore: c.unread.more,
	}
	out.Partitions.Faulty = worstFirst(out.Partitions.Faulty, c.isAsked())
	out.Absent, out.Silent, out.NoCoordinator = c.absent(), c.listSilentBrokers(), c.findMissingCoordinator()
	if w := c.r.cfg.Watcher; w != nil {
		w.remind(&out, c.q.At)
	}
	if c.q.past {
		for _, r := range []*diagnose.Reading{&out.Partitions.Reading, &out.DisksReading, &out.Controllers.Reading, &out.UnreadReading} {
			if r.OK() {
				r.Status, r.Error = diagnose.StatusPartial, presentOnly
			}
		}
	}
	return out
}

// absent lists the brokers that are missing, none when Kafka does not answer.
func (c *collection) absent() []diagnose.AbsentBroker {
	if c.kafkaDown() {
		return nil
	}
	return absentBrokers(c.topo, c.facts.quorum, c.deaf())
}

// deaf are the brokers that are listed and do not answer.
func (c *collection) deaf() map[int32]outcome.Failure {
	if c.sweep.Sweep == nil {
		return nil
	}
	return c.sweep.SilentBrokers()
}

// isAsked tells the partitions that the question is about: those of the topic, of
// the broker, or of the group, with the one that keeps the group's offsets.
func (c *collection) isAsked() func(diagnose.FaultyPartition) bool {
	t := c.q.Target
	topics := map[string]bool{t.Topic: true}
	offsets := int32(-1)
	if t.Group != "" && c.topo != nil {
		offsets, _, _ = cluster.FindOffsetsPartition(c.topo, t.Group)
		if c.sweep.Sweep != nil && c.sweep.Groups[t.Group] != nil {
			for _, cm := range c.sweep.Groups[t.Group].Commits {
				topics[cm.Topic] = true
			}
			for _, m := range c.sweep.Groups[t.Group].Snapshot.Members {
				for _, tp := range m.Partitions {
					topics[tp.Topic] = true
				}
			}
		}
	}
	return func(p diagnose.FaultyPartition) bool {
		return topics[p.Topic] || offsets >= 0 && p.Topic == cluster.OffsetsTopic && p.Partition == offsets ||
			t.Broker != nil && slices.Contains(p.Replicas, *t.Broker)
	}
}
