package scriptedkafka

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sort"
	"strconv"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// ReplayPort is the port of a [Replay]'s first broker on 127.0.0.1. The others have the next ones.
const ReplayPort = 9092

// replaySettings are the defaults of Kafka 4.
var replaySettings = map[string]string{
	"min.insync.replicas": "1", "cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1",
	"group.min.session.timeout.ms": "6000", "group.max.session.timeout.ms": "1800000", "group.max.size": "2147483647",
	"group.consumer.session.timeout.ms": "45000", "group.consumer.heartbeat.interval.ms": "5000", "group.consumer.max.size": "2147483647",
	"consumer.session.timeout.ms": "45000", "consumer.heartbeat.interval.ms": "5000", "group.consumer.max.session.timeout.ms": "60000",
	"group.initial.rebalance.delay.ms": "3000", "offsets.topic.num.partitions": "50", "offsets.topic.replication.factor": "3",
}

// Replay is a cluster that shows a trace as far as the clock has got. It never changes, so it is safe for concurrent use.
type Replay struct {
	trace         *trace.Cluster
	start         time.Time
	port          int32
	byID, byTopic map[string]*trace.Group
	// logs have the records of the whole run.
	logs [trace.OffsetsPartitions]offsetsLog
}

// NewReplay returns a cluster whose run began at start.
func NewReplay(t *trace.Cluster, start time.Time) *Replay {
	r := &Replay{trace: t, start: start, port: ReplayPort, byID: map[string]*trace.Group{}, byTopic: map[string]*trace.Group{}}
	for i := range t.Groups {
		g := &t.Groups[i]
		r.byID[g.ID], r.byTopic[g.Topic] = g, g
		l := &r.logs[trace.FindOffsetsPartition(g.ID)]
		l.records = mergeRecords(l.records, encodeRecords(g, start))
	}
	return r
}

// Run has nothing to do: the trace is complete.
func (r *Replay) Run(context.Context) {}

// Dial connects in memory, so that it works in testing/synctest.
func (r *Replay) Dial(_ context.Context, network, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	broker := brokerID + int32(to.Port()) - r.port
	isUp := func() bool {
		at := time.Since(r.start)
		return r.trace.Answers(broker, at) && !r.trace.HasGap(at)
	}
	if !isUp() {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	client, server := net.Pipe()
	go serveRequests(server, isUp, func(req kmsg.Request) kmsg.Response {
		return replayMoment{r, broker, time.Since(r.start)}.answer(req)
	})
	return client, nil
}

// replayMoment is one broker at one moment of the run.
type replayMoment struct {
	*Replay
	broker int32
	at     time.Duration
}

func (m replayMoment) answer(req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		return m.listVersions()
	case *kmsg.MetadataRequest:
		return m.describeTopics(req)
	case *kmsg.ListGroupsRequest:
		return m.listGroups()
	case *kmsg.FindCoordinatorRequest:
		return answerLookups(req, m.listBrokers(), m.findCoordinator)
	case *kmsg.DescribeGroupsRequest:
		return m.describeClassicGroups(req)
	case *kmsg.ConsumerGroupDescribeRequest:
		return m.describeConsumerGroups(req)
	case *kmsg.OffsetFetchRequest:
		return m.fetchOffsets(req)
	case *kmsg.ListOffsetsRequest:
		return m.listOffsets(req)
	case *kmsg.FetchRequest:
		return answerFetch(req, func(p kmsg.FetchRequestTopicPartition) (batches []byte, end int64) {
			l := m.cutLog(p.Partition)
			return l.encodeFrom(p.FetchOffset, int(p.PartitionMaxBytes)), l.end
		})
	case *kmsg.DescribeConfigsRequest:
		return describeConfigs(req, m.listSettings())
	case *kmsg.DescribeProducersRequest:
		return describeNoProducers(req)
	case *kmsg.DescribeLogDirsRequest:
		return describeLogDirs()
	}
	return req.ResponseKind()
}

func (m replayMoment) listVersions() kmsg.Response {
	resp := listVersions()
	for i, api := range resp.ApiKeys {
		// Version 5 of ListGroups came with Kafka 3.8, as did the cache's shards.
		if m.trace.IsUnsharded && api.ApiKey == kmsg.ListGroups.Int16() {
			resp.ApiKeys[i].MaxVersion = 4
		}
	}
	return resp
}

func (m replayMoment) listSettings() map[string]string {
	slots, isSet := m.trace.FindSlots(m.broker, m.at)
	if !isSet {
		return replaySettings
	}

	settings := maps.Clone(replaySettings)
	settings["max.incremental.fetch.session.cache.slots"] = strconv.Itoa(slots)
	settings["num.replica.fetchers"] = "1"
	return settings
}

// cutLog returns a partition of __consumer_offsets without its future.
func (m replayMoment) cutLog(partition int32) *offsetsLog {
	whole := &m.logs[partition]
	end := whole.searchTime(m.start.Add(m.at).UnixMilli() + 1)
	return &offsetsLog{records: whole.records[:end], end: int64(end)}
}

func (m replayMoment) listReplicas(topic string, partition int32) []int32 {
	if topic == offsetsTopic {
		return m.trace.ListOffsetsReplicas(partition)
	}
	return m.byTopic[topic].Partitions[partition].Replicas
}

func (m replayMoment) listBrokers() []kmsg.MetadataResponseBroker {
	var live []kmsg.MetadataResponseBroker
	for id := int32(brokerID); id <= m.trace.Brokers; id++ {
		if !m.trace.IsFenced(id, m.at) {
			live = append(live, kmsg.MetadataResponseBroker{NodeID: id, Host: "127.0.0.1", Port: m.port + id - brokerID})
		}
	}
	return live
}

func (m replayMoment) describeTopics(req *kmsg.MetadataRequest) kmsg.Response {
	resp := &kmsg.MetadataResponse{ClusterID: new("scripted"), ControllerID: m.broker, Brokers: m.listBrokers()}
	describe := func(name string, partitions int) {
		if req.Topics != nil && !slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return *t.Topic == name }) {
			return
		}
		t := kmsg.MetadataResponseTopic{Topic: &name, TopicID: deriveTopicID(name), IsInternal: name == offsetsTopic}
		for p := range int32(partitions) {
			t.Partitions = append(t.Partitions, m.placePartition(p, m.listReplicas(name, p)))
		}
		resp.Topics = append(resp.Topics, t)
	}
	if !m.trace.HidesOffsetsTopic {
		describe(offsetsTopic, len(m.logs))
	}
	for i := range m.trace.Groups {
		if g := &m.trace.Groups[i]; m.byTopic[g.Topic] == g { // once for all its readers
			describe(g.Topic, len(g.Partitions))
		}
	}
	return resp
}

func (m replayMoment) placePartition(partition int32, replicas []int32) kmsg.MetadataResponseTopicPartition {
	p := kmsg.MetadataResponseTopicPartition{Partition: partition, Leader: m.trace.FindLeader(replicas, m.at), Replicas: replicas}
	for _, id := range replicas {
		if m.trace.IsFenced(id, m.at) {
			p.OfflineReplicas = append(p.OfflineReplicas, id)
		} else {
			p.ISR = append(p.ISR, id)
		}
	}
	if p.Leader < 0 { // Kafka keeps the last replica in the ISR
		p.ErrorCode, p.ISR = kerr.LeaderNotAvailable.Code, replicas[:1]
	}
	return p
}

func (m replayMoment) listOffsets(req *kmsg.ListOffsetsRequest) kmsg.Response {
	resp := answerOffsets(req, func(topic string, partition int32, timestamp int64) (offset, millis int64) {
		if topic == offsetsTopic {
			return m.cutLog(partition).findOffset(timestamp)
		}
		return m.findOffset(m.byTopic[topic].Partitions[partition].Ends, timestamp)
	})
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			if m.trace.FindLeader(m.listReplicas(t.Topic, p.Partition), m.at) != m.broker {
				t.Partitions[i] = kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: kerr.NotLeaderForPartition.Code, Offset: -1, Timestamp: -1}
			}
		}
	}
	return resp
}

// findOffset returns the first record at or after a timestamp, with its own; -1 where there is none.
func (m replayMoment) findOffset(ends []int64, timestamp int64) (offset, millis int64) {
	ends = ends[:min(len(ends), int(m.at/time.Second)+1)]
	end := ends[len(ends)-1]
	switch second := (timestamp - m.start.UnixMilli() + 999) / 1000; {
	case timestamp == atEnd:
		return end, -1
	case timestamp == atNewest:
		offset = end - 1
	case timestamp <= atStart:
		return 0, -1
	case second > 0:
		offset = ends[min(second, int64(len(ends)))-1]
	}
	if offset < 0 || offset >= end {
		return -1, -1
	}
	return offset, m.start.UnixMilli() + 1000*int64(sort.Search(len(ends), func(s int) bool { return ends[s] > offset }))
}

// describeNoProducers answers for topics whose producers are neither idempotent nor transactional.
func describeNoProducers(r *kmsg.DescribeProducersRequest) *kmsg.DescribeProducersResponse {
	resp := r.ResponseKind().(*kmsg.DescribeProducersResponse)
	for _, asked := range r.Topics {
		topic := kmsg.DescribeProducersResponseTopic{Topic: asked.Topic}
		for _, p := range asked.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.DescribeProducersResponseTopicPartition{Partition: p})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
