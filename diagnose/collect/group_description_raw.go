package collect

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func decodeClassicGroup(in *kmsg.DescribeGroupsResponseGroup) description {
	d := description{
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
func decodeAssignment(encoded []byte) kadm.TopicsList {
	var assignment kmsg.ConsumerMemberAssignment
	_ = assignment.ReadFrom(encoded) // it sets Topics only once it has read them all
	return listClassicAssignment(&assignment)
}

func listClassicAssignment(assignment *kmsg.ConsumerMemberAssignment) kadm.TopicsList {
	topics := make(kadm.TopicsList, len(assignment.Topics))
	for i, t := range assignment.Topics {
		topics[i] = kadm.TopicPartitions{Topic: t.Topic, Partitions: t.Partitions}
	}
	return topics
}

func decodeConsumerGroup(in *kmsg.ConsumerGroupDescribeResponseGroup, topo *topology) description {
	d := description{err: kerr.ErrorForCode(in.ErrorCode), state: in.State, assignor: in.AssignorName, epoch: in.Epoch}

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
			name := cmp.Or(t.Topic, topo.names[t.TopicID])
			member.assignment = append(member.assignment, kadm.TopicPartitions{Topic: name, Partitions: t.Partitions})
		}
		d.members = append(d.members, member)
	}
	return d
}

func decodeShareGroup(in *kmsg.ShareGroupDescribeResponseGroup) description {
	d := description{err: kerr.ErrorForCode(in.ErrorCode), state: in.GroupState, assignor: in.Assignor, epoch: in.GroupEpoch}

	for _, m := range in.Members {
		member := describedMember{
			Member:          diagnose.Member{ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, Epoch: m.MemberEpoch},
			hasSubscription: true,
			subscription:    m.SubscribedTopicNames,
		}
		for _, t := range m.Assignment.TopicPartitions {
			member.assignment = append(member.assignment, kadm.TopicPartitions{Topic: t.Topic, Partitions: t.Partitions})
		}
		d.members = append(d.members, member)
	}
	return d
}
