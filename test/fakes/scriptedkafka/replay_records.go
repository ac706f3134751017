package scriptedkafka

import (
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// The key types of a KIP-848 group's records, for which kmsg has no types.
const keyGroupEpoch, keyMember, keyTargetEpoch, keyTarget, keyAssignment = 3, 5, 6, 7, 8

// A commit marker has version 0 and type 1 in its key, and version 0 and the coordinator's epoch in its value.
const markerKey, markerValue = "\x00\x00\x00\x01", "\x00\x00\x00\x00\x00\x00"

// mergeRecords returns one log of two, in order of time.
func mergeRecords(a, b []record) []record {
	out := make([]record, 0, len(a)+len(b))
	for len(a)+len(b) > 0 {
		from := &a
		if len(a) == 0 || len(b) > 0 && b[0].millis < a[0].millis {
			from = &b
		}
		next := (*from)[0]
		next.offset, *from = int64(len(out)), (*from)[1:]
		out = append(out, next)
	}
	return out
}

// encodeRecords returns what a group writes to __consumer_offsets, without offsets.
func encodeRecords(g *trace.Group, start time.Time) []record {
	out := make([]record, 0, len(g.Records))
	commitKeys := encodeCommitKeys(g)
	for _, r := range g.Records {
		millis := start.Add(r.At).UnixMilli()
		add := func(key string, value []byte) {
			out = append(out, record{millis: millis, key: key, value: value, transaction: transaction{r.Producer, r.Kind == trace.CommitMarker}})
		}
		switch r.Kind {
		case trace.OffsetCommit:
			add(commitKeys[r.Partition], (&kmsg.OffsetCommitValue{Version: 3, Offset: r.Offset, LeaderEpoch: -1, CommitTimestamp: millis}).AppendTo(make([]byte, 0, 24)))
		case trace.CommitMarker:
			add(markerKey, []byte(markerValue))
		case trace.GroupMetadata:
			add(string((&kmsg.GroupMetadataKey{Version: 2, Group: g.ID}).AppendTo(nil)), encodeGeneration(g, r.View, start))
		case trace.GroupEpoch:
			add(encodeKey(keyGroupEpoch, g.ID), endValue(kbin.AppendInt32(beginValue(), r.Epoch)))
		case trace.TargetEpoch:
			add(encodeKey(keyTargetEpoch, g.ID), endValue(kbin.AppendInt32(beginValue(), r.Epoch)))
		case trace.MemberMetadata:
			add(encodeKey(keyMember, g.ID, r.Member.ID), encodeMember(g, r.Member))
		case trace.MemberTarget:
			add(encodeKey(keyTarget, g.ID, r.Member.ID), endValue(appendPartitions(beginValue(), g, r.Member.Target)))
		case trace.MemberAssignment:
			add(encodeKey(keyAssignment, g.ID, r.Member.ID), encodeCurrent(g, r.Member))
		case trace.MemberTombstones:
			for _, kind := range []int16{keyAssignment, keyTarget, keyMember} {
				add(encodeKey(kind, g.ID, r.Member.ID), nil)
			}
		}
	}
	return out
}

func encodeCommitKeys(g *trace.Group) []string {
	keys := make([]string, len(g.Partitions))
	for p := range keys {
		keys[p] = string((&kmsg.OffsetCommitKey{Version: 1, Group: g.ID, Topic: g.Topic, Partition: int32(p)}).AppendTo(nil))
	}
	return keys
}

func encodeGeneration(g *trace.Group, v *trace.View, start time.Time) []byte {
	out := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", Generation: v.Epoch, CurrentStateTimestamp: start.Add(v.JoinedAt).UnixMilli()}
	for _, m := range v.Members {
		out.Protocol, out.Leader = &g.Assignor, &v.Leader
		out.Members = append(out.Members, kmsg.GroupMetadataValueMember{
			MemberID: m.ID, InstanceID: toNullable(m.InstanceID), ClientID: m.ClientID, ClientHost: m.Host,
			Subscription: encodeSubscription(g), Assignment: encodeAssignment(g, m),
			RebalanceTimeoutMillis: int32(g.RebalanceTimeout.Milliseconds()), SessionTimeoutMillis: int32(g.SessionTimeout.Milliseconds()),
		})
	}
	return out.AppendTo(nil)
}

func encodeSubscription(g *trace.Group) []byte {
	return (&kmsg.ConsumerMemberMetadata{Topics: []string{g.Topic}}).AppendTo(nil)
}

func encodeAssignment(g *trace.Group, m trace.Member) []byte {
	var a kmsg.ConsumerMemberAssignment
	if len(m.Partitions) > 0 {
		a.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: g.Topic, Partitions: m.Partitions}}
	}
	return a.AppendTo(nil)
}

func encodeKey(kind int16, ids ...string) string {
	key := kbin.AppendInt16(nil, kind)
	for _, id := range ids {
		key = kbin.AppendString(key, id)
	}
	return string(key)
}

// beginValue writes version 0, and endValue that there are no tagged fields.
func beginValue() []byte       { return []byte{0, 0} }
func endValue(b []byte) []byte { return append(b, 0) }

func encodeMember(g *trace.Group, m *trace.Member) []byte {
	b := kbin.AppendCompactNullableString(beginValue(), toNullable(m.InstanceID))
	b = kbin.AppendCompactNullableString(b, nil) // the rack
	b = kbin.AppendCompactString(kbin.AppendCompactString(b, m.ClientID), m.Host)
	b = kbin.AppendCompactString(kbin.AppendCompactArrayLen(b, 1), g.Topic)
	b = kbin.AppendCompactString(b, "") // the regular expression
	b = kbin.AppendInt32(b, int32(g.RebalanceTimeout.Milliseconds()))
	b = kbin.AppendCompactNullableString(b, nil) // the assignor that it asks for
	return append(b, 1, 0, 1, 0)                 // one tagged field: number 0, of one byte, which says that it is no classic member
}

func encodeCurrent(g *trace.Group, m *trace.Member) []byte {
	b := kbin.AppendInt8(kbin.AppendInt32(kbin.AppendInt32(beginValue(), m.Epoch), m.PreviousEpoch), int8(m.State))
	return endValue(appendPartitions(appendPartitions(b, g, m.Partitions), g, m.Revoking))
}

func appendPartitions(b []byte, g *trace.Group, partitions []int32) []byte {
	if len(partitions) == 0 {
		return kbin.AppendCompactArrayLen(b, 0)
	}
	b = kbin.AppendCompactArrayLen(kbin.AppendUuid(kbin.AppendCompactArrayLen(b, 1), deriveTopicID(g.Topic)), len(partitions))
	for _, p := range partitions {
		b = kbin.AppendInt32(b, p)
	}
	return endValue(b)
}
