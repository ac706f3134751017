package probe

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	minInSyncConfig = "min.insync.replicas"
	srcMinInSync    = "kafka: DescribeConfigs of topics"
	// maxMinTopics bounds the topics whose min.insync.replicas is asked for; the
	// broker's own value stands in for the rest.
	maxMinTopics = 1000
)

// ReadPartitions sums up the partitions of a topology. A healthy cluster costs no
// request; where replicas are missing, one asks for min.insync.replicas and observers, and
// one for running reassignments.
func (pr *Prober) ReadPartitions(ctx context.Context, topo *cluster.Topology, now func() time.Time) diagnose.Partitions {
	out := diagnose.Partitions{Reading: readkafka.ReadingOK(cluster.SrcMetadata, topo.At), Total: topo.PartitionCount}
	if len(topo.Faults) == 0 {
		out.MinReading = readkafka.ReadingSkipped("every replica is in sync")
		return out
	}

	wanted, reading := pr.readReplication(ctx, topo, topo.Faults, maxMinTopics, now)
	out.MinReading = reading
	moving := pr.readMoving(ctx, topo.Faults)

	for _, p := range topo.Faults {
		p.MinInSync = cmp.Or(wanted.minInSync[p.Topic], wanted.usualMin)
		p.Moving = moving[p.TopicPartition]
		if p.Replicas = wanted.placements[p.Topic].dropObservers(p, topo); !cluster.LacksReplica(p) {
			continue
		}

		out.Faulty = append(out.Faulty, p)
		switch {
		case p.Leader < 0:
			out.Leaderless++
		case len(p.InSync) < len(p.Replicas):
			out.UnderReplicated++
		}

		if refusesWrites(p) {
			out.BelowMin++
		}
	}

	return out
}

func refusesWrites(p diagnose.FaultyPartition) bool {
	return p.Leader >= 0 && len(p.InSync) < p.MinInSync
}

// WorstFirst orders the partitions by what is asked about and by what they cost,
// and cuts the list.
func WorstFirst(ps []diagnose.FaultyPartition, asked func(diagnose.FaultyPartition) bool) []diagnose.FaultyPartition {
	rank := func(p diagnose.FaultyPartition) int {
		n := 0
		if !asked(p) {
			n += 4
		}

		switch {
		case p.Leader < 0:
		case refusesWrites(p):
			n++
		default:
			n += 2
		}

		if strings.HasPrefix(p.Topic, "__") {
			return 2*n + 1 // or the 50 partitions of __consumer_offsets crowd out users' topics
		}

		return 2 * n
	}

	slices.SortFunc(ps, func(a, b diagnose.FaultyPartition) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})

	return ps[:min(len(ps), diagnose.MaxFaulty)]
}

// replication is what topics ask of their replicas. What is unknown is zero.
type replication struct {
	minInSync map[string]int
	// usualMin is the brokers' own min.insync.replicas.
	usualMin   int
	placements map[string]placement
}

// readReplication reads the settings of some partitions' topics.
func (pr *Prober) readReplication(
	ctx context.Context, topo *cluster.Topology, partitions []diagnose.FaultyPartition, mostTopics int, now func() time.Time,
) (replication, diagnose.Reading) {
	var topics []string
	for _, p := range partitions {
		topics = append(topics, p.Topic)
	}

	slices.Sort(topics)
	topics = slices.Compact(topics)
	if len(topo.Brokers) == 0 {
		return replication{}, diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: topo.At, Source: cluster.SrcMetadata, Error: "the cluster lists no broker to ask"}
	}

	start := now()
	resp, err := pr.client.TopicConfigs(ctx, topo.Brokers[0].ID, topics[:min(mostTopics, len(topics))], minInSyncConfig, placementConfig)
	at := now()
	const need = "DescribeConfigs on the topics"
	if err != nil {
		return replication{}, readkafka.WithDuration(readkafka.NewFailure(err, need).Reading(srcMinInSync, at), start, at)
	}

	byTopic, usual, refused := minInSync(resp)
	reading := readkafka.WithDuration(readkafka.ReadingOK(srcMinInSync, at), start, at)
	if lacking := len(topics) - len(byTopic); lacking > 0 {
		reading.Status, reading.Error = diagnose.StatusPartial, minInSyncConfig+" of "+say.Plural(lacking, "topic", "topics")+" was not read: the brokers' own value is used"
		if refused != nil {
			reading.Hint = readkafka.NewFailure(refused, need).Hint
		}

		if usual == 0 {
			reading.Error = minInSyncConfig + " of " + say.Plural(lacking, "topic", "topics") + " was not read"
		}
		if usual == 0 && len(byTopic) == 0 && refused != nil {
			reading = readkafka.WithDuration(readkafka.NewFailure(refused, need).Reading(srcMinInSync, at), start, at)
		}
	}

	return replication{byTopic, usual, findPlacements(resp)}, reading
}

// minInSync reads the answer: the value of each topic, that of the broker, and why a
// topic was refused.
func minInSync(resp *kmsg.DescribeConfigsResponse) (byTopic map[string]int, usual int, refused error) {
	byTopic = map[string]int{}
	for _, r := range resp.Resources {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			refused = err
			continue
		}

		for _, c := range r.Configs {
			if c.Name != minInSyncConfig || c.Value == nil {
				continue
			}

			n, err := strconv.Atoi(*c.Value)
			switch {
			case err != nil:
			case r.ResourceType == kmsg.ConfigResourceTypeTopic:
				byTopic[r.ResourceName] = n
			default:
				usual = n
			}
		}
	}

	return byTopic, usual, refused
}

// readMoving tells which of the partitions a reassignment copies. Without an answer none is known to move.
func (pr *Prober) readMoving(ctx context.Context, faults []diagnose.FaultyPartition) map[diagnose.TopicPartition]bool {
	var asked kadm.TopicsSet
	for _, p := range faults {
		asked.Add(p.Topic, p.Partition)
	}

	reassignments, err := pr.client.Reassignments(ctx, asked, quorumTime)
	if err != nil {
		return nil
	}

	moving := map[diagnose.TopicPartition]bool{}
	reassignments.Each(func(r kadm.ListPartitionReassignmentsResponse) {
		moving[diagnose.TopicPartition{Topic: r.Topic, Partition: r.Partition}] = true
	})

	return moving
}
