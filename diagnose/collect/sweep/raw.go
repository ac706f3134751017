package sweep

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

func decodeClassicGroup(in *kmsg.DescribeGroupsResponseGroup) description {
	d := description{
		protocol:     ProtocolClassic,
		err:          kerr.ErrorForCode(in.ErrorCode),
		message:      orEmpty(in.ErrorMessage),
		state:        in.State,
		protocolType: in.ProtocolType,
		assignor:     in.Protocol,
		epoch:        -1,
		members:      make([]describedMember, len(in.Members)),
	}

	for i, m := range in.Members {
		member := &d.members[i]
		member.Member = diagnose.Member{ID: m.MemberID, InstanceID: orEmpty(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost, Epoch: -1}

		// Connect and other users of groups put their own bytes there.
		if in.ProtocolType == "consumer" {
			member.subscription, member.hasSubscription = decodeSubscription(m.ProtocolMetadata)
			member.assignment = decodeAssignment(m.MemberAssignment)
		}
	}

	return d
}

// decodeSubscription reads any version as version 0, as the coordinator does: some clients
// state a version whose later fields they leave out.
func decodeSubscription(metadata []byte) ([]string, bool) {
	var sub kmsg.ConsumerMemberMetadata
	ok := len(metadata) > 2 && sub.ReadFrom(append([]byte{0, 0}, metadata[2:]...)) == nil
	return sub.Topics, ok
}

// decodeAssignment ignores what follows the partitions, as kadm does: those bytes belong to the assignor.
func decodeAssignment(encoded []byte) []topicPartitions {
	var assignment kmsg.ConsumerMemberAssignment
	_ = assignment.ReadFrom(encoded) // it sets Topics only once it has read them all
	return listClassicAssignment(&assignment)
}

func listClassicAssignment(assignment *kmsg.ConsumerMemberAssignment) []topicPartitions {
	topics := make([]topicPartitions, len(assignment.Topics))
	for i, t := range assignment.Topics {
		topics[i] = topicPartitions{topic: t.Topic, partitions: t.Partitions}
	}
	return topics
}

func decodeConsumerGroup(in *kmsg.ConsumerGroupDescribeResponseGroup, topo *cluster.Topology) description {
	d := description{
		protocol: ProtocolConsumer,
		err:      kerr.ErrorForCode(in.ErrorCode),
		state:    in.State,
		assignor: in.AssignorName,
		epoch:    in.Epoch,
	}

	for _, m := range in.Members {
		member := describedMember{
			Member: diagnose.Member{
				ID: m.MemberID, InstanceID: orEmpty(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost,
				Epoch: m.MemberEpoch, OldProtocol: m.MemberType == 0,
			},
			hasSubscription: true,
			subscription:    m.SubscribedTopics,
			byPattern:       orEmpty(m.SubscribedTopicRegex) != "",
		}

		for _, t := range m.Assignment.TopicPartitions {
			name := cmp.Or(t.Topic, topo.TopicNames[t.TopicID])
			member.assignment = append(member.assignment, topicPartitions{topic: name, partitions: t.Partitions})
		}

		d.members = append(d.members, member)
	}

	return d
}

func decodeShareGroup(in *kmsg.ShareGroupDescribeResponseGroup) description {
	d := description{
		protocol: ProtocolShare,
		err:      kerr.ErrorForCode(in.ErrorCode),
		state:    in.GroupState,
		assignor: in.Assignor,
		epoch:    in.GroupEpoch,
	}

	for _, m := range in.Members {
		member := describedMember{
			Member:          diagnose.Member{ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, Epoch: m.MemberEpoch},
			hasSubscription: true,
			subscription:    m.SubscribedTopicNames,
		}

		for _, t := range m.Assignment.TopicPartitions {
			member.assignment = append(member.assignment, topicPartitions{topic: t.Topic, partitions: t.Partitions})
		}

		d.members = append(d.members, member)
	}

	return d
}

func decodeStreamsGroup(in *kmsg.StreamsGroupDescribeResponseGroup, topo *cluster.Topology) description {
	d := description{
		protocol: ProtocolStreams,
		err:      kerr.ErrorForCode(in.ErrorCode),
		state:    in.State,
		epoch:    in.Epoch,
	}

	if d.err != nil {
		return d
	}

	if in.Topology != nil {
		d.streams = streamsTopics(in.Topology.Subtopologies, topo.CountPartitions)
	}

	reads := map[string][]string{} // topics by subtopology
	for _, t := range d.streams {
		if t.Role != diagnose.StreamsChangelog {
			reads[t.Part] = append(reads[t.Part], t.Topic)
		}
	}

	for _, m := range in.Members {
		d.members = append(d.members, describedMember{
			Member:     diagnose.Member{ID: m.MemberID, InstanceID: orEmpty(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost, Epoch: m.MemberEpoch},
			assignment: listTaskPartitions(m.Assignment.ActiveTasks, reads, topo),
		})
	}

	return d
}

// decodeCommits needs the topology, as topics come as ids from version 10 on.
func decodeCommits(in *kmsg.OffsetFetchResponseGroup, topo *cluster.Topology) groupOffsets {
	if err := kerr.ErrorForCode(in.ErrorCode); err != nil {
		return groupOffsets{err: err}
	}

	partitions := 0
	for _, t := range in.Topics {
		partitions += len(t.Partitions)
	}

	o := groupOffsets{commits: make([]Commit, 0, partitions)}
	for _, t := range in.Topics {
		name := cmp.Or(t.Topic, topo.TopicNames[t.TopicID])
		for _, p := range t.Partitions {
			o.addCommit(diagnose.TopicPartition{Topic: name, Partition: p.Partition}, p.Offset, kerr.ErrorForCode(p.ErrorCode))
		}
	}

	return o
}

func decodeShareOffsets(in *kmsg.DescribeShareGroupOffsetsResponseGroup) groupOffsets {
	o := groupOffsets{isShare: true, err: kerr.ErrorForCode(in.ErrorCode)}
	for _, t := range in.Topics {
		for _, p := range t.Partitions {
			o.shares = append(o.shares, shareOffset{start: p.StartOffset, lag: p.Lag, err: kerr.ErrorForCode(p.ErrorCode)})
		}
	}
	return o
}
