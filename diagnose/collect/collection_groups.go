package collect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// choice is which groups go into the evidence.
type choice struct {
	ids []string
	// withHistory are those of them whose log is still to be read.
	withHistory []string
	// why is the reading of a history that is not read.
	why string
}

// choose picks the groups: the target; the worst of a scan; those that consume
// the topic; or those that explain the broker's demand.
func (c *collection) choose() choice {
	switch t := c.q.Target; {
	case t.Group != "":
		return choice{ids: []string{t.Group}}
	case c.q.Scan:
		var ids []string
		for _, s := range c.scan.Suspects[:min(maxScanGroups, len(c.scan.Suspects))] {
			ids = append(ids, s.Group)
		}
		return choice{ids: ids, withHistory: ids}
	case c.sweep.Sweep == nil:
		return choice{}
	case t.Topic != "":
		ids := consumersOf(c.sweep.Groups, t.Topic)
		most := maxReported
		if c.q.past {
			most = probe.MaxByGroup
		}

		// The survey tells a person about all readers, and anybody about those that are left out.
		personAsks := c.q.Trigger == nil && !c.q.past
		if personAsks || len(ids) > most {
			c.survey = diagnose.Survey{Groups: len(ids), Unjudged: max(0, len(ids)-most)}
		}

		ids = ids[:min(most, len(ids))]
		return choice{ids: ids, withHistory: ids}
	case t.Broker != nil && !c.q.past:
		var ids []string
		for _, g := range probe.ListTopGroups(c.topo, c.sweep.Groups, *t.Broker) {
			ids = append(ids, g.Group)
		}
		return choice{ids: ids, why: "not read for a question about a broker"}
	}

	return choice{}
}

// consumersOf lists the groups that consume a topic, most members first, then
// by lag.
func consumersOf(groups map[string]*sweep.Group, topic string) []string {
	var ids []string
	members := map[string]int{}
	for id, g := range groups {
		uses := false
		for _, m := range g.Snapshot.Members {
			for _, tp := range m.Partitions {
				if tp.Topic == topic {
					members[id]++
					uses = true
					break
				}
			}
		}

		for _, cm := range g.Commits {
			uses = uses || cm.Topic == topic
		}

		if uses {
			ids = append(ids, id)
		}
	}

	sort.Slice(ids, func(i, j int) bool {
		a := ids[i]
		b := ids[j]
		if members[a] != members[b] {
			return members[a] > members[b]
		}

		if groups[a].Lag.Total != groups[b].Lag.Total {
			return groups[a].Lag.Total > groups[b].Lag.Total
		}

		return a < b
	})

	return ids
}

func (c *collection) buildGroups(ctx context.Context, ch choice, histories map[string]offsetstopic.Log) []diagnose.Group {
	out := make([]diagnose.Group, 0, len(ch.ids))
	for _, id := range ch.ids {
		g := c.buildGroup(ctx, id)
		policy := c.r.getPolicies().Find(id)
		g.MaxLagSeconds = int(policy.MaxLag.Seconds())
		g.Kind = policy.Kind
		g.SessionTimeoutMS = int32(policy.SessionTimeout.Milliseconds())   //nolint:gosec // it is at most a day
		g.MaxPollIntervalMS = int32(policy.MaxPollInterval.Milliseconds()) //nolint:gosec // it is at most a day
		why := readkafka.ReadingSkipped("the group's partitions were not asked about")
		g.Progress = diagnose.Progress{Reading: why, TransactionsReading: why, QuotasReading: why}
		h, read := histories[id]

		switch {
		case read:
			if h.Unproven && c.hasOffsets(id) {
				h = h.WithoutProof()
			}

			g.History = h.GroupHistory
			g.History.Reading = newerHistory(g.Protocol, h.Reading)
			c.addProgress(&g, h)
		case c.kafkaDown():
			g.History = diagnose.GroupHistory{Reading: c.topoRead, OffsetsPartition: -1}
		default:
			g.History = diagnose.GroupHistory{Reading: readkafka.ReadingSkipped(ch.why), OffsetsPartition: -1}
		}

		out = append(out, g)
	}

	sort.Slice(out, func(i, j int) bool { return out[i].ID < out[j].ID })
	return out
}

func (c *collection) hasOffsets(id string) bool {
	return c.sweep.Sweep != nil && c.sweep.Groups[id] != nil && len(c.sweep.Groups[id].Commits) > 0
}

// brokenGroups stands in when the groups could not be put together.
func (c *collection) brokenGroups(ch choice, f readkafka.Failure) []diagnose.Group {
	var out []diagnose.Group
	for _, id := range ch.ids {
		r := f.Reading("kafka: ListGroups", c.now())
		out = append(out, diagnose.Group{
			ID: id, Reading: r, Coordinator: -1, LagReading: r, History: diagnose.GroupHistory{Reading: r, OffsetsPartition: -1},
			Progress: diagnose.Progress{Reading: r, TransactionsReading: r, QuotasReading: r},
		})
	}

	return out
}

// buildGroup joins what the watcher remembers with the present sweep.
func (c *collection) buildGroup(ctx context.Context, id string) diagnose.Group {
	g := diagnose.Group{ID: id, Coordinator: -1, LagReading: readkafka.ReadingSkipped("the group was not read")}
	committed := 0
	if w := c.r.watcher; w != nil {
		// The whole memory: changes only, and what came before the window is
		// the baseline.
		if mem, known := w.RecallGroup(id, time.Time{}, c.q.At); known {
			g.Coordinator = mem.Coordinator
			g.Protocol = mem.Protocol
			g.ProtocolType = mem.ProtocolType
			g.Snapshots = mem.Snapshots
			g.Lag = mem.Lag
			g.Schedule = mem.Schedule
			committed = mem.Committed
			g.Outages = mem.Outages
			g.StoppedWith = mem.StoppedWith
		}
	}

	if c.sweep.Sweep == nil {
		g.Reading = c.sweep.failed
		g.LagReading = c.sweep.failed
		return g
	}

	swept := c.sweep.Groups[id]
	if swept == nil {
		if _, leader, ok := cluster.FindOffsetsPartition(c.topo, id); ok && g.Coordinator < 0 {
			g.Coordinator = leader
		}

		g.Reading = c.notListed(ctx, id)
		g.LagReading = g.Reading

		return g
	}

	if n := len(g.Lag); n > 0 && len(swept.Commits) > committed && swept.Lag.Total > g.Lag[n-1].Total {
		g.Lag = nil // sums of fewer partitions, which the watcher drops too
	}

	c.addSwept(&g, swept)
	if len(g.Snapshots) > 0 {
		g.LostMembers = c.r.watcher.RecallLostMembers(id, g.Snapshots[len(g.Snapshots)-1], c.q.At)
	}

	if (g.Protocol == sweep.ProtocolConsumer || g.Protocol == sweep.ProtocolShare) && g.Coordinator >= 0 && c.q.Target.Group == id {
		g.Settings = c.r.cfg.Kafka.prober.ReadGroupSettings(ctx, g.Coordinator, id, g.Protocol, c.now)
	}

	return g
}

// addSwept adds the present to a group.
func (c *collection) addSwept(g *diagnose.Group, swept *sweep.Group) {
	g.Reading = swept.Reading
	g.LagReading = swept.LagReading
	g.Streams = swept.Streams

	if swept.Protocol == sweep.ProtocolClassic {
		g.Streams = c.findOutgrownTopics(swept)
	}

	g.Coordinator = swept.Coordinator
	if swept.Protocol != "" {
		g.Protocol = swept.Protocol
	}

	if swept.ProtocolType != "" {
		g.ProtocolType = swept.ProtocolType
	}

	if len(swept.HiddenTopics) > 0 && g.Reading.OK() {
		g.Reading.Status = diagnose.StatusPartial
		g.Reading.Error = "assigned topics are not visible: " + readkafka.ListNames(swept.HiddenTopics)
		g.Reading.Hint = readkafka.AdviseACL("Describe on Topic " + readkafka.ListNames(swept.HiddenTopics))
	}

	if swept.Reading.Usable() && !swept.Snapshot.At.IsZero() {
		g.Snapshots = appendSnapshot(g.Snapshots, swept.Snapshot)
	}
	if swept.LagReading.Usable() && !swept.Lag.At.IsZero() {
		g.Lag = append(g.Lag, swept.Lag)
	}
}

// appendSnapshot adds a snapshot, joining it with the one before if nothing changed.
func appendSnapshot(have []diagnose.GroupSnapshot, s diagnose.GroupSnapshot) []diagnose.GroupSnapshot {
	n := len(have)
	if n > 0 && !s.At.After(have[n-1].At) {
		return have
	}

	if n > 0 && watch.SameSnapshot(have[n-1], s) {
		have[n-1].Until = s.At
		return have
	}

	return append(have, s)
}

// notListed tells a group that does not exist from one that may not be seen or
// whose coordinator did not answer. The broker checks the right before
// anything else, so any broker may be asked.
func (c *collection) notListed(ctx context.Context, id string) diagnose.Reading {
	for _, b := range c.sweep.Brokers {
		if _, leader, ok := cluster.FindOffsetsPartition(c.topo, id); !b.List.OK() && (!ok || leader == b.ID) {
			r := b.List
			r.Error = fmt.Sprintf("broker %d, its coordinator: %s", b.ID, r.Error)
			if !ok {
				r.Error = fmt.Sprintf("not listed by the brokers that answered; broker %d: %s", b.ID, b.List.Error)
			}

			return r
		}
	}

	if refusal, isRefused := c.sweep.Refused[id]; isRefused {
		return diagnose.Reading{Status: diagnose.StatusFailed, AsOf: refusal.Last, Source: sweep.SrcDescribe,
			Error: "its coordinator answers NOT_COORDINATOR"}
	}

	partition, broker, ok := cluster.FindOffsetsPartition(c.topo, id)
	if c.topo.Topics[cluster.OffsetsTopic] != nil && broker < 0 {
		return diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: c.topo.At, Source: cluster.SrcMetadata,
			Error: fmt.Sprintf("it has no coordinator: %s-%d has no leader", cluster.OffsetsTopic, partition)}
	}

	if !ok && len(c.topo.Brokers) > 0 {
		broker = c.topo.Brokers[0].ID
	}

	err := c.r.cfg.Kafka.sweeper.CheckGroup(ctx, broker, id)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		c.sweep.CoordinatorLoading.Store(errors.Is(err, kerr.CoordinatorLoadInProgress) || errors.Is(err, kerr.CoordinatorNotAvailable))

		// Only the coordinator can say that there is no such group. Where an ACL or another hash
		// hides which broker that is, it may be one that is offline or didn't list its groups.
		_, isUndecided := c.sweep.Undecided[id]
		askedCoordinator := ok && (isUndecided || !errors.Is(err, kerr.NotCoordinator))
		if f := readkafka.NewFailure(err, sweep.NeedGroup(id)); askedCoordinator || len(c.topo.Absent) > 0 || !c.listsReading().OK() || f.Status == diagnose.StatusForbidden {
			return f.Reading(sweep.SrcDescribe, c.now())
		}
	}

	return diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.now(), Source: "kafka: ListGroups",
		Error: "no broker lists this group: never used, deleted, expired, or misspelled"}
}

// addProgress adds where the group stands in its partitions, and from that its lag before
// anybody looked.
func (c *collection) addProgress(g *diagnose.Group, log offsetstopic.Log) {
	if c.ends == nil || !c.ends.Asked[g.ID] {
		return
	}

	swept := c.sweep.Groups[g.ID]
	g.Progress = c.ends.Progress(c.topo, swept, log)

	if w := c.r.watcher; w != nil {
		for i := range g.Progress.Partitions { // it may remember more than was read of the offsets topic
			p := &g.Progress.Partitions[i]
			if since, known := w.StillSince(g.ID, p.TopicPartition, p.Committed); known && (p.Still.IsZero() || (p.StillLonger && since.Before(p.Still))) {
				p.Still = since
				p.StillLonger = true
			}
		}
	}

	before := probe.LagBefore(g.Progress)
	if len(g.Lag) > 0 {
		before = slices.DeleteFunc(before, func(p diagnose.LagPoint) bool { return !p.At.Before(g.Lag[0].At) })
	}

	g.Lag = append(before, g.Lag...)

	timeline.FoldPartitions(g, g.Progress.AsOf)
	markCommitGaps(g.Progress.Partitions, log)
}

// withOffsets leaves out share groups: they have no offset in a partition that would move.
func (c *collection) withOffsets(ids []string) []string {
	return slices.DeleteFunc(ids, func(id string) bool {
		return c.sweep.Sweep != nil && c.sweep.Groups[id] != nil && c.sweep.Groups[id].Protocol == sweep.ProtocolShare
	})
}

// beginProgress asks the leaders about every partition of the groups.
func (c *collection) beginProgress(ctx context.Context, ids []string) section[*probe.LogEnds] {
	var groups []*sweep.Group
	if c.sweep.Sweep != nil && !c.q.past {
		for _, id := range ids {
			if g := c.sweep.Groups[id]; g != nil && g.LagReading.Usable() {
				groups = append(groups, g)
			}
		}
	}

	if len(groups) == 0 {
		return never[*probe.LogEnds](nil)
	}

	var withLosses []string
	for _, suspect := range c.scan.Suspects {
		withLosses = append(withLosses, suspect.Group)
	}

	none := func(readkafka.Failure) *probe.LogEnds { return nil }
	return begin(c.r, "partitions of the groups", none, func() *probe.LogEnds {
		return c.prober().ReadEnds(ctx, c.topo.Without(c.deaf()), groups, c.r.watcher.EndHistory(), c.now(), withLosses...)
	})
}

// asksOneGroup reports whether one group and its coordinator are all that has to be read.
func (c *collection) asksOneGroup() bool {
	if c.q.ErrorName.IsAboutFetchSessions() {
		return false // every group adds to the demand for a broker's sessions
	}

	return c.q.Target.Group != "" && c.q.Target.Broker == nil && !c.q.Scan
}

// sweepTarget reads only the group that was asked about; nil where all have to be listed.
func (c *collection) sweepTarget(ctx context.Context) *sweep.Sweep {
	if !c.asksOneGroup() {
		return nil
	}

	g := sweep.Listing{ID: c.q.Target.Group}
	_, g.Coordinator, _ = cluster.FindOffsetsPartition(c.topo, g.ID)
	if w := c.r.watcher; w != nil {
		mem, known := w.RecallGroup(g.ID, c.q.At, c.q.At)
		if g.Protocol = mem.Protocol; known && c.topo.Topics[cluster.OffsetsTopic] == nil {
			g.Coordinator = mem.Coordinator
		}
	}

	if !c.topo.HasBroker(g.Coordinator) || g.IsShareOrStreams() {
		return nil
	}

	want := sweep.Everything()
	if c.hasOffsetsTopic() {
		want.Subject = g.ID
	}
	if c.heard.OK() && !c.q.past {
		want.AskEnds = c.shareOffsets
	}

	s := c.r.cfg.Kafka.sweeper.SweepOne(ctx, c.topo, g, want, c.heard, c.now)

	// Which application owns a Streams topic follows from the other groups' names.
	alone := collection{topo: c.topo, sweep: sweepResult{Sweep: s}}
	if s != nil && s.Groups[g.ID] != nil && alone.findOutgrownTopics(s.Groups[g.ID]) != nil {
		return nil
	}

	return s
}

// hasOffsetsTopic reports whether __consumer_offsets is known to exist. Where an ACL hides it, a group that a broker
// has just listed shows that.
func (c *collection) hasOffsetsTopic() bool {
	if c.topo.Topics[cluster.OffsetsTopic] != nil {
		return true
	}
	return c.watcher.OK() && c.r.watcher.ListsGroup(c.q.Target.Group, c.topo)
}

// markCaughtUp looks up whether groups that ran only once had read everything when they left. No rule reads
// that any more, but evidence files keep the key.
func (c *collection) markCaughtUp(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	// inFlight is how long a record may take from its timestamp to a consumer that keeps up.
	const inFlight = 2 * time.Second
	asked := map[diagnose.TopicPartition]*diagnose.PartitionProgress{}
	for _, g := range groups {
		records := g.History.Records
		if n := len(records); n == 0 || len(records[n-1].Members) > 0 || records[n-1].Generation > 2 {
			continue
		}

		for i, p := range g.Progress.Partitions {
			if p.Waiting() > 0 && !p.CommitAt.IsZero() {
				asked[p.TopicPartition] = &g.Progress.Partitions[i]
			}
		}
	}

	atCommit := c.r.cfg.Kafka.client.AtMoments(func(tp diagnose.TopicPartition) time.Time { return asked[tp].CommitAt.Add(-inFlight) })
	marks, _ := cluster.AskLeaders(ctx, cluster.ByLeader(c.topo, slices.Collect(maps.Keys(asked))), atCommit, cluster.PickMark)
	for tp, m := range marks {
		if p := asked[tp]; p != nil {
			p.CaughtUpAtCommit = m.Offset >= 0 && m.Offset <= p.Committed
		}
	}

	return groups
}

// newerHistory says what is not looked at: the records of these groups in the offsets topic
// have a form of their own.
func newerHistory(protocol string, r diagnose.Reading) diagnose.Reading {
	looked := map[string]string{sweep.ProtocolShare: "members, lag and locks", sweep.ProtocolStreams: "members, topics and lag"}[protocol]
	if looked == "" || (!r.Usable() && r.Known() != diagnose.StatusEmpty) {
		return r
	}
	r.Status = diagnose.StatusUnsupported
	r.Error = "of " + protocol + " groups I look at " + looked + " only"
	return r
}
