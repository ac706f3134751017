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
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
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
		for _, s := range c.scan.suspects[:min(maxScanGroups, len(c.scan.suspects))] {
			ids = append(ids, s.group)
		}
		return choice{ids: ids, withHistory: ids}
	case c.sweep.sweep == nil:
		return choice{}
	case t.Topic != "":
		ids, most := consumersOf(c.sweep.groups, t.Topic), maxByGroup
		if c.q.Trigger == nil && !c.q.past { // a person asks about all of them
			most, c.survey = maxReported, diagnose.Survey{Groups: len(ids), Unjudged: max(0, len(ids)-maxReported)}
		}
		ids = ids[:min(most, len(ids))]
		return choice{ids: ids, withHistory: ids}
	case t.Broker != nil:
		members := membersByBroker(demandInput{topo: c.topo, groups: c.sweep.groups})
		var ids []string
		for _, g := range topGroups(members[*t.Broker]) {
			ids = append(ids, g.Group)
		}
		return choice{ids: ids, why: "not read for a question about a broker"}
	}
	return choice{}
}

// consumersOf lists the groups that consume a topic, most members first, then
// by lag.
func consumersOf(groups map[string]*sweptGroup, topic string) []string {
	var ids []string
	members := map[string]int{}
	for id, g := range groups {
		uses := false
		for _, m := range g.snapshot.Members {
			for _, tp := range m.Partitions {
				if tp.Topic == topic {
					members[id]++
					uses = true
					break
				}
			}
		}
		for _, cm := range g.commits {
			uses = uses || cm.Topic == topic
		}
		if uses {
			ids = append(ids, id)
		}
	}
	sort.Slice(ids, func(i, j int) bool {
		a, b := ids[i], ids[j]
		if members[a] != members[b] {
			return members[a] > members[b]
		}
		if groups[a].lag.Total != groups[b].lag.Total {
			return groups[a].lag.Total > groups[b].lag.Total
		}
		return a < b
	})
	return ids
}

func (c *collection) buildGroups(ctx context.Context, ch choice, histories map[string]groupLog) []diagnose.Group {
	out := make([]diagnose.Group, 0, len(ch.ids))
	for _, id := range ch.ids {
		g := c.buildGroup(ctx, id)
		policy := c.r.getPolicies().match(id)
		g.MaxLagSeconds, g.Kind = int(policy.MaxLag.Seconds()), policy.Kind
		why := outcome.Skipped("the group's partitions were not asked about")
		g.Progress = diagnose.Progress{Reading: why, TransactionsReading: why, QuotasReading: why}
		h, read := histories[id]
		switch {
		case read:
			if h.unproven && c.hasOffsets(id) {
				h = h.withoutProof()
			}
			g.History = h.GroupHistory
			g.History.Reading = newerHistory(g.Protocol, h.Reading)
			c.addProgress(&g, h)
		case c.kafkaDown():
			g.History = diagnose.GroupHistory{Reading: c.topoRead, OffsetsPartition: -1}
		default:
			g.History = diagnose.GroupHistory{Reading: outcome.Skipped(ch.why), OffsetsPartition: -1}
		}
		out = append(out, g)
	}
	sort.Slice(out, func(i, j int) bool { return out[i].ID < out[j].ID })
	return out
}

func (c *collection) hasOffsets(id string) bool {
	return c.sweep.sweep != nil && c.sweep.groups[id] != nil && len(c.sweep.groups[id].commits) > 0
}

// brokenGroups stands in when the groups could not be put together.
func (c *collection) brokenGroups(ch choice, f outcome.Failure) []diagnose.Group {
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
	g := diagnose.Group{ID: id, Coordinator: -1, LagReading: outcome.Skipped("the group was not read")}
	committed := 0
	if w := c.r.cfg.Watcher; w != nil {
		// The whole memory: changes only, and what came before the window is
		// the baseline.
		if mem, known := w.group(id, time.Time{}, c.q.At); known {
			g.Coordinator, g.Protocol, g.ProtocolType = mem.coordinator, mem.protocol, mem.protocolType
			g.Snapshots, g.Lag, g.Habit, committed = mem.snapshots, mem.lag, mem.habit, mem.committed
			g.Outages = mem.outages
		}
	}
	if c.sweep.sweep == nil {
		g.Reading, g.LagReading = c.sweep.failed, c.sweep.failed
		return g
	}
	swept := c.sweep.groups[id]
	if swept == nil {
		if _, leader, ok := cluster.FindOffsetsPartition(c.topo, id); ok && g.Coordinator < 0 {
			g.Coordinator = leader
		}
		g.Reading = c.notListed(ctx, id)
		g.LagReading = g.Reading
		return g
	}
	if n := len(g.Lag); n > 0 && !c.q.past && len(swept.commits) > committed && swept.lag.Total > g.Lag[n-1].Total {
		g.Lag = nil // sums of fewer partitions, as in groupRing.addLag
	}
	c.addSwept(&g, swept)
	if (g.Protocol == "consumer" || g.Protocol == protocolShare) && g.Coordinator >= 0 && !c.q.past && c.q.Target.Group == id {
		g.Settings = c.r.cfg.Kafka.prober.readGroupSettings(ctx, g.Coordinator, id, g.Protocol, c.now)
	}
	return g
}

// addSwept adds the present to a group, or only says so when the past was asked
// for.
func (c *collection) addSwept(g *diagnose.Group, swept *sweptGroup) {
	g.Reading, g.LagReading, g.Streams = swept.reading, swept.lagReading, swept.streams
	if swept.protocol == "classic" && !c.q.past {
		g.Streams = c.findOutgrownTopics(swept)
	}
	g.Coordinator = swept.coordinator
	if swept.protocol != "" {
		g.Protocol = swept.protocol
	}
	if swept.protocolType != "" {
		g.ProtocolType = swept.protocolType
	}
	if len(swept.hidden) > 0 && g.Reading.OK() {
		g.Reading.Status = diagnose.StatusPartial
		g.Reading.Error = "assigned topics are not visible: " + outcome.ListNames(swept.hidden)
		g.Reading.Hint = outcome.AdviseACL("Describe on Topic " + outcome.ListNames(swept.hidden))
	}
	if c.q.past {
		c.onlyPast(g, swept)
		return
	}
	if swept.reading.Usable() && !swept.snapshot.At.IsZero() {
		g.Snapshots = appendSnapshot(g.Snapshots, swept.snapshot)
	}
	if swept.lagReading.Usable() && !swept.lag.At.IsZero() {
		g.Lag = append(g.Lag, swept.lag)
	}
}

// presentOnly is added to what the admin API says when a past moment was asked
// for.
const presentOnly = "the admin API shows the present, not the moment asked for"

// onlyPast keeps the watcher's memory of that moment. Without it the present
// state is better than none, and marked.
func (c *collection) onlyPast(g *diagnose.Group, swept *sweptGroup) {
	g.LagReading = diagnose.Reading{Status: diagnose.StatusUnsupported, AsOf: swept.lag.At, Source: srcLag, Error: presentOnly}
	if len(g.Lag) > 0 {
		g.LagReading = outcome.OK("watcher: "+srcLag, g.Lag[len(g.Lag)-1].At)
	}
	if len(g.Snapshots) > 0 {
		g.Reading = outcome.OK("watcher: "+swept.describeSource(), g.Snapshots[len(g.Snapshots)-1].Until)
		return
	}
	if swept.reading.Usable() {
		g.Reading.Status, g.Reading.Error = diagnose.StatusPartial, presentOnly
		if !swept.snapshot.At.IsZero() {
			g.Snapshots = []diagnose.GroupSnapshot{swept.snapshot}
		}
	}
}

// appendSnapshot adds a snapshot, joining it with the one before if nothing changed.
func appendSnapshot(have []diagnose.GroupSnapshot, s diagnose.GroupSnapshot) []diagnose.GroupSnapshot {
	n := len(have)
	if n > 0 && !s.At.After(have[n-1].At) {
		return have
	}
	if n > 0 && sameSnapshot(have[n-1], s) {
		have[n-1].Until = s.At
		return have
	}
	return append(have, s)
}

// notListed tells a group that does not exist from one that may not be seen or
// whose coordinator did not answer. The broker checks the right before
// anything else, so any broker may be asked.
func (c *collection) notListed(ctx context.Context, id string) diagnose.Reading {
	for _, b := range c.sweep.brokers {
		if _, leader, ok := cluster.FindOffsetsPartition(c.topo, id); !b.list.OK() && (!ok || leader == b.id) {
			r := b.list
			r.Error = fmt.Sprintf("broker %d, its coordinator: %s", b.id, r.Error)
			if !ok {
				r.Error = fmt.Sprintf("not listed by the brokers that answered; broker %d: %s", b.id, b.list.Error)
			}
			return r
		}
	}
	partition, broker, ok := cluster.FindOffsetsPartition(c.topo, id)
	if c.topo.Topics[cluster.OffsetsTopic] != nil && broker < 0 {
		return diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: c.topo.At, Source: cluster.SrcMetadata,
			Error: fmt.Sprintf("it has no coordinator: %s-%d has no leader", cluster.OffsetsTopic, partition)}
	}
	if !ok && len(c.topo.Brokers) > 0 {
		broker = c.topo.Brokers[0].ID
	}
	err := c.r.cfg.Kafka.sweeper.checkGroup(ctx, broker, id)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		c.sweep.coordinatorLoading.Store(errors.Is(err, kerr.CoordinatorLoadInProgress) || errors.Is(err, kerr.CoordinatorNotAvailable))
		// Only the coordinator can say that there is no such group. Where an ACL or another hash
		// hides which broker that is, it may be one that is offline or didn't list its groups.
		askedCoordinator := ok && !errors.Is(err, kerr.NotCoordinator)
		if f := outcome.KafkaFailure(err, needGroup(id)); askedCoordinator || len(c.topo.Absent) > 0 || !c.listsReading().OK() || f.Status == diagnose.StatusForbidden {
			return f.Reading(srcDescribe, c.now())
		}
	}
	return diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.now(), Source: "kafka: ListGroups",
		Error: "no broker lists this group: never used, deleted, expired, or misspelled"}
}

// addProgress adds where the group stands in its partitions, and from that its lag before
// anybody looked.
func (c *collection) addProgress(g *diagnose.Group, log groupLog) {
	if c.ends == nil || !c.ends.of[g.ID] {
		return
	}
	swept := c.sweep.groups[g.ID]
	g.Progress = c.ends.progress(c.topo, swept, log)
	markCommitGaps(g.Progress.Partitions, log)
	if w := c.r.cfg.Watcher; w != nil {
		for i := range g.Progress.Partitions { // it may remember more than was read of the offsets topic
			p := &g.Progress.Partitions[i]
			if since, known := w.stillSince(g.ID, p.TopicPartition, p.Committed); known && (p.Still.IsZero() || p.StillLonger && since.Before(p.Still)) {
				p.Still, p.StillLonger = since, true
			}
		}
	}
	before := lagBefore(g.Progress)
	if len(g.Lag) > 0 {
		before = slices.DeleteFunc(before, func(p diagnose.LagPoint) bool { return !p.At.Before(g.Lag[0].At) })
	}
	g.Lag = append(before, g.Lag...)
}

// withOffsets leaves out share groups: they have no offset in a partition that would move.
func (c *collection) withOffsets(ids []string) []string {
	return slices.DeleteFunc(ids, func(id string) bool {
		return c.sweep.sweep != nil && c.sweep.groups[id] != nil && c.sweep.groups[id].protocol == protocolShare
	})
}

// beginProgress asks the leaders about every partition of the groups.
func (c *collection) beginProgress(ctx context.Context, ids []string) section[*logEnds] {
	var groups []*sweptGroup
	if c.sweep.sweep != nil && !c.q.past {
		for _, id := range ids {
			if g := c.sweep.groups[id]; g != nil && g.lagReading.Usable() {
				groups = append(groups, g)
			}
		}
	}
	if len(groups) == 0 {
		return never[*logEnds](nil)
	}
	none := func(outcome.Failure) *logEnds { return nil }
	return begin(c.r, "partitions of the groups", none, func() *logEnds {
		return c.r.cfg.Kafka.prober.readEnds(ctx, c.topo.Without(c.deaf()), groups, c.r.cfg.Watcher.endHistory(), c.now())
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
func (c *collection) sweepTarget(ctx context.Context) *sweep {
	if !c.asksOneGroup() {
		return nil
	}
	g := listedGroup{id: c.q.Target.Group}
	_, g.coordinator, _ = cluster.FindOffsetsPartition(c.topo, g.id)
	if w := c.r.cfg.Watcher; w != nil {
		mem, known := w.group(g.id, c.q.At, c.q.At)
		if g.protocol = mem.protocol; known && c.topo.Topics[cluster.OffsetsTopic] == nil {
			g.coordinator = mem.coordinator
		}
	}
	if !c.topo.HasBroker(g.coordinator) || g.isNewer() {
		return nil
	}

	want := everything()
	if c.hasOffsetsTopic() {
		want.subject = g.id
	}
	s := c.r.cfg.Kafka.sweeper.sweepOne(ctx, c.topo, g, want, c.heard, c.now)

	// Which application owns a Streams topic follows from the other groups' names.
	alone := collection{topo: c.topo, sweep: sweepResult{sweep: s}}
	if s != nil && s.groups[g.id] != nil && alone.findOutgrownTopics(s.groups[g.id]) != nil {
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
	return c.watcher.OK() && c.r.cfg.Watcher.listsGroup(c.q.Target.Group, c.topo)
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
