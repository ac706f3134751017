package scriptedkafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// answerLookups answers FindCoordinator. find gives each group's coordinator, or an error code. A coordinator that
// is not among the live brokers is not available.
func answerLookups(req *kmsg.FindCoordinatorRequest, live []kmsg.MetadataResponseBroker, find func(group string) (int32, int16)) kmsg.Response {
	resp := kmsg.NewPtrFindCoordinatorResponse()

	for _, group := range req.CoordinatorKeys {
		id, code := find(group)
		found := kmsg.FindCoordinatorResponseCoordinator{Key: group, NodeID: -1, Port: -1, ErrorCode: code}

		i := slices.IndexFunc(live, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == id })
		switch {
		case code != 0:
		case i < 0:
			found.ErrorCode = kerr.CoordinatorNotAvailable.Code
		default:
			found.NodeID = id
			found.Host = live[i].Host
			found.Port = live[i].Port
		}

		resp.Coordinators = append(resp.Coordinators, found)
	}
	return resp
}

func (c *Cluster) findCoordinator(group string) (int32, int16) {
	if g := c.groups[group]; g != nil && g.isDenied() {
		return -1, g.refusal
	}
	return brokerID, 0
}

func (c *Large) findCoordinator(group string) (int32, int16) {
	partition := offsets.Partition(group, offsetsPartitions)
	return c.topics[c.topicAt[offsetsTopic]].Partitions[partition].Leader, 0
}

func (m replayMoment) findCoordinator(group string) (int32, int16) {
	return m.trace.FindCoordinator(group, m.at), 0
}
