package collect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// subject says whether what was asked about exists. A name with a typing error
// must never be answered with "nothing wrong": there is nothing to be wrong.
func (c *collection) subject(ctx context.Context) diagnose.Reading {
	if c.topo == nil || c.kafkaDown() {
		return readkafka.ReadingSkipped("the cluster's metadata was not read")
	}

	switch t := c.q.Target; {
	case t.Broker == nil && c.q.Unresolved != "":
		r := readkafka.ReadingOK(cluster.SrcMetadata, c.topo.At)
		r.Status, r.Error = diagnose.StatusPartial, "the alert names “"+source.Clip(c.q.Unresolved)+"”, which is not known to be a broker; all brokers were looked at"
		r.Hint = "map it under labels.brokers, or put a label broker_id on the scrape targets"
		return r
	case t.Broker != nil && !c.topo.HasBroker(*t.Broker):
		return c.noBroker(*t.Broker)
	case t.Group != "":
		return c.noGroup(t.Group)
	case t.Topic != "" && c.topo.Topics[t.Topic] == nil:
		return c.noTopic(ctx, t.Topic)
	default:
		return readkafka.ReadingOK(cluster.SrcMetadata, c.topo.At)
	}
}

// noBroker tells a broker that is down, to which partitions are still assigned,
// from one that there never was.
func (c *collection) noBroker(id int32) diagnose.Reading {
	ids := make([]string, 0, len(c.topo.Brokers))
	for _, b := range c.topo.Brokers {
		ids = append(ids, fmt.Sprint(b.ID))
	}

	have := "; the cluster has " + strings.Join(ids[:min(20, len(ids))], ", ")
	if n := c.topo.CountReplicas(id); n > 0 {
		return diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: c.topo.At, Source: cluster.SrcMetadata,
			Error: fmt.Sprintf("broker %d is down: the cluster does not list it, and %s assigned to it", id, say.Plural(n, "partition is", "partitions are"))}
	}

	if slices.ContainsFunc(c.absent(), func(a diagnose.AbsentBroker) bool { return a.ID == id }) {
		return diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: c.topo.At, Source: cluster.SrcMetadata,
			Error: fmt.Sprintf("broker %d is down: the controllers know it, and the cluster does not list it", id)}
	}

	return diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.topo.At, Source: cluster.SrcMetadata,
		Error: fmt.Sprintf("there is no broker %d%s", id, have)}
}

func (c *collection) noGroup(id string) diagnose.Reading {
	i := slices.IndexFunc(c.groups, func(g diagnose.Group) bool { return g.ID == id })
	if i < 0 {
		return readkafka.ReadingSkipped("the group was not read")
	}

	g := c.groups[i]
	if g.Status != diagnose.StatusEmpty || c.findMissingCoordinator() != nil {
		return readkafka.ReadingOK(cluster.SrcMetadata, c.topo.At)
	}

	r := g.Reading
	if at, gone := deletedAt(g); gone {
		r.Error = "group " + source.Clip(id) + " is gone: it was deleted, or it expired, by " + at.UTC().Format("15:04 UTC on 2 January") + ". It had no members then"
		return r
	}

	lost := slices.ContainsFunc(c.watcher.Losses, func(l diagnose.Loss) bool { return l.Group == id })
	if g.Seen() || lost {
		return readkafka.ReadingOK(cluster.SrcMetadata, c.topo.At)
	}

	r.Error = "there is no group " + source.Clip(id)
	if c.sweep.Sweep != nil {
		c.near = near(id, slices.Collect(maps.Keys(c.sweep.Groups)))
		r.Error += didYouMean(c.near)
	}

	return r
}

// deletedAt is when a group that no broker lists was seen to be gone: by the record
// of its end, or after a sample that showed it without members.
func deletedAt(g diagnose.Group) (time.Time, bool) {
	if n := len(g.History.Records); n > 0 {
		last := g.History.Records[n-1]
		return last.At, last.Tombstone
	}

	if n := len(g.Snapshots); n > 0 {
		return g.AsOf, len(g.Snapshots[n-1].Members) == 0
	}

	return time.Time{}, false
}

func (c *collection) noTopic(ctx context.Context, topic string) diagnose.Reading {
	c.near = near(topic, slices.Collect(maps.Keys(c.topo.Topics)))
	r := diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.topo.At, Source: cluster.SrcMetadata,
		Error: "there is no topic " + source.Clip(topic) + didYouMean(c.near)}
	if err := c.r.cfg.Kafka.client.TopicVisible(ctx, topic); errors.Is(err, kerr.TopicAuthorizationFailed) {
		r.Status, r.Error, r.Hint = diagnose.StatusForbidden, "topic "+source.Clip(topic)+" is hidden from the bot, or there is none", readkafka.AdviseACL("Describe on Topic "+source.Clip(topic))
	}
	return r
}

// near finds existing names that a typing error may have meant.
func near(name string, all []string) []string {
	slices.Sort(all)
	low := strings.ToLower(name)
	edits := min(2, len(low)/3)
	var out []string

	for _, n := range all {
		l := strings.ToLower(n)
		if strings.Contains(l, low) || (strings.Contains(low, l) && len(l) > 2) || say.EditDistance(low, l) <= edits {
			out = append(out, n)
		}
	}

	return out[:min(diagnose.MaxNear, len(out))]
}

// didYouMean asks about three names at most.
func didYouMean(names []string) string {
	if len(names) == 0 {
		return ""
	}

	var out []string
	for _, n := range names[:min(3, len(names))] {
		out = append(out, source.Clip(n))
	}

	return ". Did you mean " + strings.Join(out, " or ") + "?"
}
