package collect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A topic's past comes from the watcher's samples, and before those from its time index. A few moments are looked up
// for all topics of a question, and the others only where writes may have fallen. Each request is about all of those topics.

const srcFlows = "kafka: ListOffsets by time"

const (
	// maxScreened bounds the partitions whose past one question looks up, maxFlows the topics in its evidence.
	maxScreened, maxFlows = 5000, 50
	// watchedEnough is how far back the watcher's samples must reach to clear a topic by themselves.
	watchedEnough = 20 * time.Minute
)

// The ages, in minutes, at which topics are looked up.
var (
	coarseAges = []time.Duration{140, 60, 20, 8, 2}
	fineAges   = []time.Duration{
		240, 220, 200, 180, 160, 120, 110, 100, 90, 80, 70, 55, 50, 45, 40, 35, 30, 28, 26, 24, 22, 18, 16, 15, 14, 13, 12, 11, 10, 9, 7, 6, 5, 4, 3, 1,
	}
)

type flowsResult struct {
	reading diagnose.Reading
	flows   []diagnose.TopicFlow
}

// comparesWrites reports whether a person asks, or an alert on a topic's writes does.
func (c *collection) comparesWrites() bool {
	t := c.q.Trigger
	isAlerted := t != nil && c.q.Target.Topic != "" && c.q.Target.Group == "" && alertrule.MeasureAlert(t.Expression, t.Labels, t.AlertName).Has(alertrule.Silence)
	return (c.q.ComparesWrites || isAlerted) && c.q.Silence == nil && !c.q.past && !c.kafkaDown()
}

func (c *collection) beginFlows(ctx context.Context) section[flowsResult] {
	if !c.comparesWrites() {
		return never(flowsResult{reading: readkafka.ReadingSkipped("not needed for this question")})
	}

	topics := c.listComparedTopics()
	topo := c.topo.Without(c.deaf())
	fail := func(f readkafka.Failure) flowsResult { return flowsResult{reading: f.Reading(srcFlows, c.now())} }

	return begin(c.r, "topics' writes", fail, func() flowsResult {
		ctx, cancel := context.WithTimeout(ctx, c.r.cfg.Budget*2/3)
		defer cancel()
		return c.readFlows(ctx, topo, topics)
	})
}

// listComparedTopics returns the topic of the question, those that its group reads, or those that have a reader and a
// partition on its broker.
func (c *collection) listComparedTopics() []string {
	target := c.q.Target
	topics := map[string]bool{}

	if target.Topic != "" && target.Group == "" {
		topics[target.Topic] = true
	} else if c.sweep.Sweep != nil {
		for id, group := range c.sweep.Groups {
			isReading := len(group.Snapshot.Members) > 0 || group.Assigns()
			isAsked := id == target.Group || (target.Group == "" && isReading && !c.ignores(id))
			if !isAsked {
				continue
			}

			for _, name := range group.ListTopics() {
				topics[name] = true
			}
		}
	}

	names := slices.Sorted(maps.Keys(topics))
	return slices.DeleteFunc(names, func(name string) bool { return !c.mayCompareTopic(name) })
}

// mayCompareTopic reports whether a topic exists, isn't ignored, and has a leader on the question's broker,
// if it names one. A topic that the question names is never ignored.
func (c *collection) mayCompareTopic(name string) bool {
	topic := c.topo.Topics[name]
	if topic == nil {
		return false
	}

	target := c.q.Target
	watcher := c.r.watcher
	if name != target.Topic && watcher != nil && watcher.IsTopicIgnored(name) {
		return false
	}

	if target.Broker == nil {
		return true
	}

	return slices.ContainsFunc(topic.Partitions, func(p cluster.Partition) bool { return p.Leader == *target.Broker })
}

func (c *collection) readFlows(ctx context.Context, topo *cluster.Topology, topics []string) flowsResult {
	now := c.now()
	observed := c.r.watcher.ListTopicEnds(topics)
	out := flowsResult{reading: readkafka.ReadingOK(srcFlows, now)}
	unread := 0
	room := maxScreened
	topics = slices.DeleteFunc(topics, func(name string) bool {
		if ends := observed[name]; name != c.q.Target.Topic && len(ends) > 0 && now.Sub(ends[0].T) >= watchedEnough {
			if _, fell := topicwatch.FindFall(ends); !fell {
				return true
			}
		}

		if room -= len(topo.Topics[name].Partitions); room < 0 && name != c.q.Target.Topic {
			unread++
			return true
		}

		return false
	})

	logs := c.r.cfg.Kafka.prober.OpenLogs(ctx, topo, topics)
	coarse := logs.SumEndsAt(ctx, listMomentsAgo(topics, now, coarseAges))
	var suspects []string

	for _, name := range topics {
		ends, answered := coarse[name]
		if !answered {
			unread++
			continue
		}

		flow := joinEnds(name, append(ends, logs.SumPresentEnds(name, now)), observed[name])
		if _, fell := topicwatch.FindFall(observed[name]); fell || topicwatch.MayHaveFallen(append(ends, logs.SumPresentEnds(name, now))) {
			suspects = append(suspects, name)
		} else if name == c.q.Target.Topic {
			flow.DayBefore = logs.SumEndsAt(ctx, listMomentsAgo([]string{name}, now.Add(-24*time.Hour), []time.Duration{10, 0}))[name]
			out.flows = append(out.flows, flow)
		}
	}

	fine := logs.SumEndsAt(ctx, listMomentsAgo(suspects, now, fineAges))
	falls := map[string]topicwatch.Fall{}
	for _, name := range suspects {
		if _, answered := fine[name]; !answered || len(falls) == maxFlows {
			unread++
			continue
		}

		ends := slices.SortedFunc(slices.Values(slices.Concat(coarse[name], fine[name])), func(a, b diagnose.Sample) int { return a.T.Compare(b.T) })
		flow := joinEnds(name, append(ends, logs.SumPresentEnds(name, now)), observed[name])
		fall, fell := topicwatch.FindFall(flow.Ends)

		if fell {
			falls[name] = fall
		}
		if fell || name == c.q.Target.Topic {
			out.flows = append(out.flows, flow)
		}
	}

	logs.AddPrecedents(ctx, out.flows, falls)
	logs.MarkMisdated(ctx, out.flows, now)
	if out.reading = readkafka.WithDuration(out.reading, now, c.now()); unread > 0 {
		out.reading.Status, out.reading.Error = diagnose.StatusPartial, say.Plural(unread, "topic", "topics")+" could not be looked up"
	}

	return out
}

func listMomentsAgo(topics []string, now time.Time, minutes []time.Duration) map[string][]time.Time {
	var moments []time.Time
	for _, age := range minutes {
		moments = append(moments, now.Add(-age*time.Minute))
	}

	all := map[string][]time.Time{}
	for _, name := range topics {
		all[name] = moments
	}

	return all
}

// joinEnds puts what timestamps say before what the watcher has read, if they agree on the time that both cover.
func joinEnds(topic string, dated, observed []diagnose.Sample) diagnose.TopicFlow {
	flow := diagnose.TopicFlow{Topic: topic, Ends: dated}
	if len(observed) == 0 || observed[len(observed)-1].T.Sub(observed[0].T) < topicwatch.MinFall {
		return flow
	}

	first := observed[0]
	last := observed[len(observed)-1]
	present := dated[len(dated)-1]
	flow.ObservedFrom = first.T
	flow.Ends = observed
	before := slices.IndexFunc(dated, func(s diagnose.Sample) bool { return s.T.After(first.T) })

	if before < 1 {
		return flow
	}

	// Between two dated samples the log is taken to have grown evenly.
	a := dated[before-1]
	b := dated[before]
	atFirst := a.V + (b.V-a.V)*first.T.Sub(a.T).Seconds()/b.T.Sub(a.T).Seconds()

	if present.V-a.V < (last.V-first.V)/2 {
		return flow
	}

	flow.Ends = slices.Clone(dated[:before])
	for _, s := range observed {
		flow.Ends = append(flow.Ends, diagnose.Sample{T: s.T, V: s.V - first.V + atFirst})
	}

	return flow
}
