package scriptedkafka

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Protocol is a group's type, as ListGroups names it.
type Protocol string

// The protocols. The offsets topic gets the members of classic groups, and the commits of all but share groups.
const (
	Classic Protocol = "classic"
	// Consumer is the protocol of KIP-848.
	Consumer Protocol = "consumer"
	Share    Protocol = "share"
	Streams  Protocol = "streams"
)

// AddGroupOf adds a group of a protocol that begins now.
func (c *Cluster) AddGroupOf(p Protocol, id, topic string, members int, speed int64) *Group {
	return c.addGroup(&Group{ID: id, protocol: p, topic: topic, speed: speed}, members, time.Now())
}

// AddGroupWithoutMembers adds a group that commits without joining, and stays a number of records behind in each partition.
func (c *Cluster) AddGroupWithoutMembers(id, topic string, behind int64) *Group {
	return c.addGroup(&Group{ID: id, protocol: Classic, topic: topic, neverJoins: true, behind: behind}, 0, time.Now())
}

// SetBehind says how far behind a group without members stays from now on.
func (g *Group) SetBehind(records int64) { g.change(func(time.Time) { g.behind = records }) }

func (g *Group) protocolType() string {
	if g.neverJoins {
		return ""
	}
	if g.protocol == Classic {
		return "consumer"
	}
	return string(g.protocol)
}

func (g *Group) record(key string, value []byte, at time.Time) {
	if g.protocol == Classic && !g.neverJoins || g.protocol != Share && key != g.metadataKey {
		g.log.append(key, value, at)
	}
}

// findGroup returns a group of a protocol, or the error code in its place.
func (c *Cluster) findGroup(id string, p Protocol) (*Group, int16) {
	if g := c.groups[id]; g != nil && g.protocol == p {
		return g, g.refusal
	}
	return nil, kerr.GroupIDNotFound.Code
}

func (c *Cluster) describeConsumerGroups(req *kmsg.ConsumerGroupDescribeRequest) kmsg.Response {
	resp := kmsg.NewPtrConsumerGroupDescribeResponse()

	for _, id := range req.Groups {
		g, code := c.findGroup(id, Consumer)
		out := kmsg.ConsumerGroupDescribeResponseGroup{Group: id, ErrorCode: code}
		if code == 0 {
			out.State = g.state()
			out.Epoch = g.generation
			out.AssignorName = "uniform"
			for _, m := range g.members {
				out.Members = append(out.Members, g.describeConsumerMember(m))
			}
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}

func (g *Group) describeConsumerMember(m member) kmsg.ConsumerGroupDescribeResponseGroupMember {
	assigned := kmsg.Assignment{
		TopicPartitions: []kmsg.AssignmentTopicPartition{{TopicID: deriveTopicID(g.topic), Topic: g.topic, Partitions: m.partitions}},
	}
	return kmsg.ConsumerGroupDescribeResponseGroupMember{
		MemberID: m.id, ClientID: m.clientID, ClientHost: m.host, MemberEpoch: g.generation, MemberType: 1,
		SubscribedTopics: []string{g.topic}, Assignment: assigned, TargetAssignment: assigned,
	}
}

func (c *Cluster) describeShareGroups(req *kmsg.ShareGroupDescribeRequest) kmsg.Response {
	resp := kmsg.NewPtrShareGroupDescribeResponse()
	for _, id := range req.GroupIDs {
		g, code := c.findGroup(id, Share)
		out := kmsg.ShareGroupDescribeResponseGroup{GroupID: id, ErrorCode: code}
		if code == 0 {
			out.GroupState, out.GroupEpoch = g.state(), g.generation
			for _, m := range g.members {
				member := kmsg.ShareGroupDescribeResponseGroupMember{MemberID: m.id, ClientID: m.clientID, ClientHost: m.host, SubscribedTopicNames: []string{g.topic}}
				member.Assignment.TopicPartitions = []kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition{{Topic: g.topic, Partitions: m.partitions}}
				out.Members = append(out.Members, member)
			}
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}

func (c *Cluster) describeShareOffsets(req *kmsg.DescribeShareGroupOffsetsRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeShareGroupOffsetsResponse()
	for _, asked := range req.Groups {
		g, code := c.findGroup(asked.GroupID, Share)
		out := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: asked.GroupID, ErrorCode: code}
		if code == 0 {
			t, end := kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: g.topic}, c.endAt(c.topics[g.topic], time.Now())
			for p, offset := range g.committed {
				t.Partitions = append(t.Partitions, kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{Partition: int32(p), StartOffset: offset, Lag: end - offset})
			}
			out.Topics = append(out.Topics, t)
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}

func (c *Cluster) describeStreamsGroups(req *kmsg.StreamsGroupDescribeRequest) kmsg.Response {
	const subtopology = "0"
	resp := kmsg.NewPtrStreamsGroupDescribeResponse()
	for _, id := range req.Groups {
		g, code := c.findGroup(id, Streams)
		out := kmsg.StreamsGroupDescribeResponseGroup{Group: id, ErrorCode: code}
		if code == 0 {
			out.State, out.Epoch = g.state(), g.generation
			out.Topology = &kmsg.StreamsGroupDescribeResponseGroupTopology{
				Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{{SubtopologyID: subtopology, SourceTopics: []string{g.topic}}},
			}
			for _, m := range g.members {
				member := kmsg.StreamsGroupDescribeResponseGroupMember{MemberID: m.id, ClientID: m.clientID, ClientHost: m.host}
				member.Assignment.ActiveTasks = []kmsg.TaskIDs{{SubtopologyID: subtopology, Partitions: m.partitions}}
				out.Members = append(out.Members, member)
			}
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}
