package collect

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Recall answers a request about one group from the watcher's samples, without a request to any source. It does so only
// where they show the group stopped. Each source that Collect would have read is marked as failed, so that no rule
// takes it for one that showed nothing.
func (r *Runner) Recall(req diagnose.Request) (e diagnose.Evidence, stopped bool) {
	return r.recall(req, (*watch.Watcher).RecallStopped)
}

// RecallReading does the same where the samples show that the group reads and keeps up.
func (r *Runner) RecallReading(req diagnose.Request) (e diagnose.Evidence, reads bool) {
	return r.recall(req, (*watch.Watcher).RecallReading)
}

func (r *Runner) recall(req diagnose.Request, ask func(*watch.Watcher, string) (watch.LastSample, bool)) (e diagnose.Evidence, shown bool) {
	c := r.newCollection(req)
	w := r.watcher
	if w == nil || !c.asksOneGroup() || c.q.past {
		return e, false
	}

	last, shown := ask(w, req.Target.Group)
	if !shown {
		return e, false
	}

	g := last.Group
	at, topo := g.Lag[len(g.Lag)-1].At, w.Topology()
	late := readkafka.Failure{Status: diagnose.StatusFailed, Text: "not read yet: the bot is slow"}
	lateIf := func(configured bool, source string) diagnose.Reading {
		if !configured {
			return readkafka.ReadingSkipped("not configured")
		}
		return late.Reading(source, at)
	}

	g.History = diagnose.GroupHistory{Reading: late.Reading(offsetstopic.SrcOffsets, at), OffsetsPartition: -1}
	g.Progress.TransactionsReading, g.Progress.QuotasReading = late.Reading(probe.SrcTransactions, at), late.Reading(probe.SrcQuotas, at)
	for i := range g.Progress.Partitions {
		p := &g.Progress.Partitions[i]
		p.Leader = topo.Leader(p.TopicPartition)
		p.Start = -1
		p.Stable = -1
		p.StillLonger = p.Still.Before(at)
	}

	timeline.FoldPartitions(&g, at)

	c.ended, c.groups, c.watcher = at, []diagnose.Group{g}, w.Memory(c.q.Window, at, g.ID)
	c.topo, c.topoRead, c.exists = topo, readkafka.ReadingOK(cluster.SrcMetadata, topo.At), readkafka.ReadingOK(cluster.SrcMetadata, topo.At)
	c.facts.Quorum, c.sweep.failed = probe.NoQuorum(late.Reading(probe.SrcQuorum, at)), late.Reading(sweep.SrcDescribe, at)
	c.basics = basicsResult{partitions: noPartitions(late.Reading(cluster.SrcMetadata, at)), disks: probe.Disks{Reading: late.Reading(probe.SrcDisks, at)}}
	c.unread.reading = g.LagReading
	c.departures.Reading = g.History.Reading

	if len(g.Snapshots[len(g.Snapshots)-1].Members) == 0 {
		u := unreadGroup{UnreadGroup: last.Unread}
		u.take(w.LastStay(g.ID))
		c.unread.groups = []diagnose.UnreadGroup{u.UnreadGroup}
	}

	metrics := lateIf(r.metrics != nil, "prometheus")
	c.prom.Source.Reading = metrics
	c.exported.Reading = metrics
	c.clients.reading = metrics
	c.pods.reading = metrics
	c.alert.Reading, c.logs.Reading = lateIf(r.metrics != nil && req.Trigger != nil, "prometheus: rules"), lateIf(r.cfg.Loki != nil, "loki")
	c.connect.Reading = lateIf(r.cfg.Connect != nil && concernsConnect(req.Target, c.groups), "connect")
	e = c.evidence()
	e.GroupsReading = g.Reading // the watcher's sweep stands for the collection's
	c.addChanges(&e)

	return e, true
}
