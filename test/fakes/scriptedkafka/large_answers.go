package scriptedkafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (c *Large) answer(req kmsg.Request, broker int32) kmsg.Response {
	c.mu.RLock()
	defer c.mu.RUnlock()
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		return listVersions()
	case *kmsg.MetadataRequest:
		return c.describeTopics(req)
	case *kmsg.ListGroupsRequest:
		return c.listGroups(broker)
	case *kmsg.FindCoordinatorRequest:
		return answerLookups(req, c.brokers, c.findCoordinator)
	case *kmsg.DescribeGroupsRequest:
		return c.describeGroups(req)
	case *kmsg.OffsetFetchRequest:
		return c.fetchOffsets(req)
	case *kmsg.ListOffsetsRequest:
		return c.listOffsets(req)
	case *kmsg.FetchRequest:
		return c.fetchRecords(req)
	case *kmsg.DescribeConfigsRequest:
		return describeConfigs(req, settings)
	case *kmsg.DescribeLogDirsRequest:
		return describeLogDirs()
	}
	return req.ResponseKind()
}

func (c *Large) describeTopics(req *kmsg.MetadataRequest) kmsg.Response {
	resp := &kmsg.MetadataResponse{ClusterID: new("scripted"), ControllerID: brokerID, Brokers: c.brokers}
	if req.Topics == nil {
		resp.Topics = c.topics
	}
	for _, asked := range req.Topics {
		t := kmsg.MetadataResponseTopic{Topic: asked.Topic, ErrorCode: kerr.UnknownTopicOrPartition.Code}
		if n, ok := c.topicAt[*asked.Topic]; ok {
			t = c.topics[n]
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp
}

func (c *Large) listGroups(broker int32) kmsg.Response {
	resp := kmsg.NewPtrListGroupsResponse()
	for _, g := range c.groups {
		if g.coordinator == broker {
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{Group: g.ID, ProtocolType: "consumer", GroupState: g.state(), GroupType: "classic"})
		}
	}
	return resp
}

func (c *Large) describeGroups(req *kmsg.DescribeGroupsRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeGroupsResponse()
	for _, id := range req.Groups {
		out := kmsg.DescribeGroupsResponseGroup{Group: id, State: "Dead"}
		if g := c.byID[id]; g != nil {
			out.State, out.ProtocolType = g.state(), "consumer"
			for _, m := range g.members {
				out.Protocol, out.Members = "range", append(out.Members, m.describe())
			}
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}

func (c *Large) fetchOffsets(req *kmsg.OffsetFetchRequest) kmsg.Response {
	resp := kmsg.NewPtrOffsetFetchResponse()
	for _, asked := range req.Groups {
		out := kmsg.OffsetFetchResponseGroup{Group: asked.Group}
		if g := c.byID[asked.Group]; g != nil {
			for n, t := range g.topics {
				partitions := make([]kmsg.OffsetFetchResponseGroupTopicPartition, topicPartitions)
				for p := range partitions {
					partitions[p].Partition, partitions[p].Offset, partitions[p].LeaderEpoch = int32(p), g.committed[n*topicPartitions+p], -1
				}
				out.Topics = append(out.Topics, kmsg.OffsetFetchResponseGroupTopic{Topic: *t.Topic, Partitions: partitions})
			}
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}

func (c *Large) listOffsets(req *kmsg.ListOffsetsRequest) kmsg.Response {
	return answerOffsets(req, func(name string, partition int32, timestamp int64) (offset, millis int64) {
		if name == offsetsTopic {
			return c.logs[partition].findOffset(timestamp)
		}
		return largeTopic.findOffset(c.created, timestamp)
	})
}

func (c *Large) fetchRecords(req *kmsg.FetchRequest) kmsg.Response {
	listKeys := func(group int32) []string { return c.groups[group].commitKeys }

	return answerFetch(req, func(p kmsg.FetchRequestTopicPartition) (batches []byte, end int64) {
		l := &c.logs[p.Partition]
		return l.encodeFrom(p.FetchOffset, int(p.PartitionMaxBytes), listKeys), l.end
	})
}
