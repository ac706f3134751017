package scriptedkafka

import (
	"slices"
	"sort"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// findView returns a group as this broker has it now. The view is nil where the group doesn't exist, or with an error code.
func (m replayMoment) findView(id string) (*trace.Group, *trace.View, int16) {
	if m.trace.FindCoordinator(id, m.at) != m.broker {
		return nil, nil, kerr.NotCoordinator.Code
	}
	g := m.byID[id]
	if g == nil || len(g.Views) == 0 || g.Views[0].At > m.at {
		return nil, nil, 0
	}
	return g, &g.Views[sort.Search(len(g.Views), func(i int) bool { return g.Views[i].At > m.at })-1], 0
}

func (m replayMoment) listGroups() kmsg.Response {
	resp := kmsg.NewPtrListGroupsResponse()
	for i := range m.trace.Groups {
		if g, v, _ := m.findView(m.trace.Groups[i].ID); v != nil {
			listed := kmsg.ListGroupsResponseGroup{Group: g.ID, ProtocolType: "consumer", GroupState: string(v.State), GroupType: string(Classic)}
			if g.KIP848 {
				listed.GroupType = "consumer"
			}
			resp.Groups = append(resp.Groups, listed)
		}
	}
	return resp
}

// describeClassicGroups gives the assignor and the subscriptions only of a stable group, as Kafka 4.4 does.
func (m replayMoment) describeClassicGroups(req *kmsg.DescribeGroupsRequest) kmsg.Response {
	resp := &kmsg.DescribeGroupsResponse{Groups: make([]kmsg.DescribeGroupsResponseGroup, len(req.Groups))}
	for i, id := range req.Groups {
		out := &resp.Groups[i]
		g, v, code := m.findView(id)
		if out.Group, out.State, out.ErrorCode = id, "Dead", code; v == nil || g.KIP848 {
			continue
		}
		out.State, out.ProtocolType = string(v.State), "consumer"
		for _, who := range v.Members {
			described := kmsg.DescribeGroupsResponseGroupMember{MemberID: who.ID, InstanceID: toNullable(who.InstanceID), ClientID: who.ClientID, ClientHost: who.Host}
			if described.MemberAssignment = encodeAssignment(g, who); v.State == trace.Stable {
				out.Protocol, described.ProtocolMetadata = g.Assignor, encodeSubscription(g)
			}
			out.Members = append(out.Members, described)
		}
	}
	return resp
}

func (m replayMoment) describeConsumerGroups(req *kmsg.ConsumerGroupDescribeRequest) kmsg.Response {
	resp := &kmsg.ConsumerGroupDescribeResponse{Groups: make([]kmsg.ConsumerGroupDescribeResponseGroup, len(req.Groups))}
	for i, id := range req.Groups {
		out := &resp.Groups[i]
		g, v, code := m.findView(id)
		if code == 0 && (v == nil || !g.KIP848) {
			code = kerr.GroupIDNotFound.Code
		}
		if out.Group, out.ErrorCode = id, code; code != 0 {
			continue
		}
		out.State, out.Epoch, out.AssignmentEpoch, out.AssignorName = string(v.State), v.Epoch, v.TargetEpoch, g.Assignor
		for _, who := range v.Members {
			out.Members = append(out.Members, kmsg.ConsumerGroupDescribeResponseGroupMember{
				MemberID: who.ID, InstanceID: toNullable(who.InstanceID), ClientID: who.ClientID, ClientHost: who.Host, MemberEpoch: who.Epoch, MemberType: 1,
				SubscribedTopics: []string{g.Topic}, Assignment: describeAssignment(g, who.Partitions), TargetAssignment: describeAssignment(g, who.Target),
			})
		}
	}
	return resp
}

func describeAssignment(g *trace.Group, partitions []int32) (a kmsg.Assignment) {
	if len(partitions) > 0 {
		a.TopicPartitions = []kmsg.AssignmentTopicPartition{{TopicID: deriveTopicID(g.Topic), Topic: g.Topic, Partitions: slices.Clone(partitions)}}
	}
	return a
}

func (m replayMoment) fetchOffsets(req *kmsg.OffsetFetchRequest) kmsg.Response {
	resp := &kmsg.OffsetFetchResponse{Groups: make([]kmsg.OffsetFetchResponseGroup, len(req.Groups))}
	for i, asked := range req.Groups {
		out := &resp.Groups[i]
		g, v, code := m.findView(asked.Group)
		if out.Group, out.ErrorCode = asked.Group, code; v == nil {
			continue
		}
		topic := kmsg.OffsetFetchResponseGroupTopic{Topic: g.Topic}
		for number, p := range g.Partitions {
			if n := sort.Search(len(p.Commits), func(i int) bool { return p.Commits[i].At > m.at }); n > 0 {
				topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: int32(number), Offset: p.Commits[n-1].Offset, LeaderEpoch: -1})
			}
		}
		if len(topic.Partitions) > 0 {
			out.Topics = append(out.Topics, topic)
		}
	}
	return resp
}

func toNullable(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
