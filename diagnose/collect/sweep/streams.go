package sweep

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// listTaskPartitions returns the partitions that tasks read. A subtopology's topics may have fewer than it has tasks.
func listTaskPartitions(tasks []kmsg.TaskIDs, reads map[string][]string, topo *cluster.Topology) []topicPartitions {
	var assignment []topicPartitions
	for _, task := range tasks {
		for _, topic := range reads[task.SubtopologyID] {
			isMissing := func(partition int32) bool { return int(partition) >= topo.CountPartitions(topic) }
			partitions := slices.DeleteFunc(slices.Clone(task.Partitions), isMissing)
			assignment = append(assignment, topicPartitions{topic: topic, partitions: partitions})
		}
	}

	return assignment
}

// streamsTopics lists the topics of an application, and how many partitions the brokers want
// the internal ones to have (Kafka's InternalTopicManager): a changelog one for each task of
// its part, a repartition topic as many as the largest topic of the parts that write it.
func streamsTopics(parts []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology, count func(string) int) []diagnose.StreamsTopic {
	var out []diagnose.StreamsTopic
	needs := map[string]int{}
	for _, s := range parts {
		for _, t := range s.SourceTopics {
			needs[t] = count(t)
			out = append(out, diagnose.StreamsTopic{Topic: t, Role: diagnose.StreamsSource, Part: s.SubtopologyID, Partitions: count(t)})
		}

		for _, t := range s.RepartitionSourceTopics {
			needs[t.Topic] = int(t.NumPartitions)
		}
	}

	// A part that reads a repartition topic may write another: as many rounds as parts settle it.
	for range parts {
		for _, s := range parts {
			most := largest(s, needs)
			for _, t := range s.RepartitionSinkTopics {
				if fixed := fixedPartitions(parts, t); fixed == 0 {
					needs[t] = max(needs[t], most)
				}
			}
		}
	}

	for _, s := range parts {
		add := func(role string, t kmsg.TopicInfo, need int) {
			out = append(out, diagnose.StreamsTopic{Topic: t.Topic, Role: role, Part: s.SubtopologyID, Partitions: count(t.Topic), Needs: need, Copies: int(max(0, t.ReplicationFactor))})
		}
		tasks := largest(s, needs)

		for _, t := range s.RepartitionSourceTopics {
			need := needs[t.Topic]
			if t.NumPartitions == 0 && slices.ContainsFunc(s.SourceTopics, func(src string) bool { return count(src) != need }) {
				need, tasks = 0, 0 // it is joined with them, or not: the answer does not say
			}
			add(diagnose.StreamsRepartition, t, need)
		}

		for _, t := range s.StateChangelogTopics {
			add(diagnose.StreamsChangelog, t, tasks)
		}
	}

	return out
}

// largest is the number of tasks of a part, 0 while one of its topics is unknown.
func largest(s kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology, needs map[string]int) int {
	most := 0
	for _, t := range s.SourceTopics {
		if needs[t] == 0 {
			return 0
		}
		most = max(most, needs[t])
	}

	for _, t := range s.RepartitionSourceTopics {
		if needs[t.Topic] == 0 {
			return 0
		}
		most = max(most, needs[t.Topic])
	}

	return most
}

// fixedPartitions is the number that the application itself sets, 0 when it leaves it open.
func fixedPartitions(parts []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology, topic string) int {
	for _, s := range parts {
		for _, t := range s.RepartitionSourceTopics {
			if t.Topic == topic {
				return int(t.NumPartitions)
			}
		}
	}

	return 0
}
