package scriptedkafka

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	brokerID     = 1
	offsetsTopic = "__consumer_offsets"
	// The timestamps by which ListOffsets asks for the end, the start and the newest record.
	atEnd, atStart, atNewest = -1, -2, -3
)

// maxVersions name topics, not their ids. Requests without a case in answer get an empty response.
var maxVersions = map[kmsg.Key]int16{
	kmsg.ApiVersions: 3, kmsg.Metadata: 12, kmsg.ListGroups: 5, kmsg.DescribeGroups: 5, kmsg.OffsetFetch: 8,
	kmsg.ListOffsets: 7, kmsg.Fetch: 12, kmsg.DescribeConfigs: 4, kmsg.DescribeLogDirs: 4,
	kmsg.ListPartitionReassignments: 0, kmsg.DescribeProducers: 0, kmsg.ListTransactions: 0, kmsg.DescribeClientQuotas: 1,
	kmsg.ShareGroupDescribe: 1, kmsg.DescribeShareGroupOffsets: 1, kmsg.StreamsGroupDescribe: 0,
	kmsg.ConsumerGroupDescribe: 1, kmsg.FindCoordinator: 4,
}

var settings = map[string]string{"min.insync.replicas": "1", "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1"}

// allDefaults make an answer with all settings as large as Kafka's: a topic has about 40, a broker 350.
var allDefaults = slices.Repeat([]kmsg.DescribeConfigsResponseResourceConfig{
	{Name: "message.timestamp.before.max.ms", Value: new("604800000"), Source: kmsg.ConfigSourceDefaultConfig},
}, 350)

// Dial connects in memory, so that it works in testing/synctest.
func (c *Cluster) Dial(_ context.Context, network, address string) (net.Conn, error) {
	id := int32(brokerID)
	if to, err := netip.ParseAddrPort(address); err == nil {
		id += int32(to.Port()) - c.port
	}
	if !c.answers(id) {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	client, server := net.Pipe()
	go c.serveConn(server, id)
	return client, nil
}

// Serve answers until the listener is closed.
func (c *Cluster) Serve(ln net.Listener) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		go c.serveConn(conn, brokerID)
	}
}

func (c *Cluster) serveConn(conn io.ReadWriteCloser, broker int32) {
	serveRequests(conn, func() bool { return c.answers(broker) }, func(req kmsg.Request) kmsg.Response {
		if c.isMuted(broker) {
			return nil
		}
		return c.answer(req, broker)
	})
}

// serveRequests closes the connection once its broker is down. It leaves a request unanswered where answer gives nil.
func serveRequests(conn io.ReadWriteCloser, isUp func() bool, answer func(kmsg.Request) kmsg.Response) {
	defer conn.Close()
	var out []byte
	for {
		req, correlationID, err := readRequest(conn)
		if err != nil || !isUp() {
			return
		}
		resp := answer(req)
		if resp == nil {
			continue
		}
		out = encodeResponse(out, req, withoutHiddenTopics(resp), correlationID)
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

// encodeResponse overwrites out.
func encodeResponse(out []byte, req kmsg.Request, resp kmsg.Response, correlationID int32) []byte {
	resp.SetVersion(req.GetVersion())
	out = kbin.AppendInt32(append(out[:0], 0, 0, 0, 0), correlationID)
	if resp.IsFlexible() && req.Key() != kmsg.ApiVersions.Int16() {
		out = append(out, 0) // no tagged fields
	}
	out = resp.AppendTo(out)
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	return out
}

func listVersions() *kmsg.ApiVersionsResponse {
	resp := kmsg.NewPtrApiVersionsResponse()
	for key, version := range maxVersions {
		resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: version})
	}
	return resp
}

func describeLogDirs() kmsg.Response {
	return &kmsg.DescribeLogDirsResponse{Dirs: []kmsg.DescribeLogDirsResponseDir{{Dir: "/data", TotalBytes: 1 << 40, UsableBytes: 1 << 39}}}
}

func readRequest(conn io.Reader) (req kmsg.Request, correlationID int32, err error) {
	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return nil, 0, err
	}
	r := kbin.Reader{Src: make([]byte, size)}
	if _, err := io.ReadFull(conn, r.Src); err != nil {
		return nil, 0, err
	}
	req = kmsg.RequestForKey(r.Int16())
	req.SetVersion(r.Int16())
	correlationID = r.Int32()
	r.NullableString() // the client id
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	return req, correlationID, req.ReadFrom(r.Src)
}

func (c *Cluster) answer(req kmsg.Request, broker int32) kmsg.Response {
	if broker != brokerID {
		if resp := answerAsOther(req); resp != nil {
			return resp
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		return listVersions()
	case *kmsg.MetadataRequest:
		if c.deniesRead {
			return withoutOffsetsTopic(c.describeTopics(req))
		}
		return c.describeTopics(req)
	case *kmsg.ListGroupsRequest:
		resp := &kmsg.ListGroupsResponse{Groups: make([]kmsg.ListGroupsResponseGroup, 0, len(c.groups))}
		for id, g := range c.groups {
			if !g.isHidden() && !g.isDenied() && !g.isUnloaded() {
				resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{Group: id, ProtocolType: g.protocolType(), GroupState: g.state(), GroupType: string(g.protocol)})
			}
		}
		return resp
	case *kmsg.FindCoordinatorRequest:
		return answerLookups(req, c.listBrokers(), c.findCoordinator)
	case *kmsg.DescribeGroupsRequest:
		return c.describeGroups(req)
	case *kmsg.ConsumerGroupDescribeRequest:
		return c.describeConsumerGroups(req)
	case *kmsg.ShareGroupDescribeRequest:
		return c.describeShareGroups(req)
	case *kmsg.DescribeShareGroupOffsetsRequest:
		return c.describeShareOffsets(req)
	case *kmsg.StreamsGroupDescribeRequest:
		return c.describeStreamsGroups(req)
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

func (c *Cluster) describeTopics(req *kmsg.MetadataRequest) kmsg.Response {
	resp := &kmsg.MetadataResponse{
		ClusterID: new("scripted"), ControllerID: brokerID, Brokers: c.listBrokers(),
	}
	describe := func(name string, partitions int) {
		if req.Topics != nil && !slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return *t.Topic == name }) {
			return
		}
		t := kmsg.MetadataResponseTopic{Topic: &name, TopicID: deriveTopicID(name), IsInternal: name == offsetsTopic}
		for p := range partitions {
			t.Partitions = append(t.Partitions, c.placePartition(c.topics[name], p))
		}
		resp.Topics = append(resp.Topics, t)
	}
	describe(offsetsTopic, len(c.logs))
	for name, t := range c.topics {
		describe(name, t.partitions)
	}
	return resp
}

func deriveTopicID(name string) [16]byte {
	sum := sha256.Sum256([]byte(name))
	return [16]byte(sum[:])
}

func (c *Cluster) describeGroups(req *kmsg.DescribeGroupsRequest) kmsg.Response {
	resp := &kmsg.DescribeGroupsResponse{Groups: make([]kmsg.DescribeGroupsResponseGroup, len(req.Groups))}
	for i, id := range req.Groups {
		out := &resp.Groups[i]
		out.Group, out.State = id, "Dead"
		g := c.groups[id]
		if g != nil && (g.isDenied() || g.isUnloaded()) { // whatever its protocol: both are checked first
			out.ErrorCode = g.refusal
			continue
		}
		if g == nil || g.isHidden() || g.protocol != Classic {
			continue
		}
		if out.ErrorCode = g.refusal; g.refusal != 0 {
			continue
		}
		out.State, out.ProtocolType = g.state(), g.protocolType()
		for _, m := range g.members {
			out.Protocol = "range"
			out.Members = append(out.Members, m.describe())
		}
	}
	return resp
}

func (c *Cluster) fetchOffsets(req *kmsg.OffsetFetchRequest) kmsg.Response {
	resp := &kmsg.OffsetFetchResponse{Groups: make([]kmsg.OffsetFetchResponseGroup, len(req.Groups))}
	for i, asked := range req.Groups {
		resp.Groups[i].Group = asked.Group
		if g := c.groups[asked.Group]; g != nil && g.refusal != 0 {
			resp.Groups[i].ErrorCode = g.refusal
		} else if g != nil && g.protocol != Share {
			partitions := make([]kmsg.OffsetFetchResponseGroupTopicPartition, len(g.committed))
			for p, offset := range g.committed {
				partitions[p] = kmsg.OffsetFetchResponseGroupTopicPartition{Partition: int32(p), Offset: offset, LeaderEpoch: -1}
			}
			resp.Groups[i].Topics = []kmsg.OffsetFetchResponseGroupTopic{{Topic: g.topic, Partitions: partitions}}
		}
	}
	return resp
}

func (c *Cluster) listOffsets(req *kmsg.ListOffsetsRequest) kmsg.Response {
	resp := answerOffsets(req, func(name string, partition int32, timestamp int64) (offset, millis int64) {
		if name == offsetsTopic {
			return c.logs[partition].findOffset(timestamp)
		}
		if partition == 0 && timestamp >= 0 && time.Since(time.UnixMilli(timestamp)) > 2*time.Hour {
			c.lookups++
		}
		return c.topics[name].findOffset(c.created, timestamp)
	})
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			if code := c.topics[t.Topic].refusal; code != 0 {
				t.Partitions[i] = kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: code, Offset: -1, Timestamp: -1}
			}
		}
	}
	return resp
}

func answerOffsets(req *kmsg.ListOffsetsRequest, find func(topic string, partition int32, timestamp int64) (offset, millis int64)) *kmsg.ListOffsetsResponse {
	resp := kmsg.NewPtrListOffsetsResponse()
	for _, t := range req.Topics {
		out := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			found := kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition}
			found.Offset, found.Timestamp = find(t.Topic, p.Partition, p.Timestamp)
			out.Partitions = append(out.Partitions, found)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// findOffset returns the first record at or after a timestamp, with its own; -1 where there is none.
func (t topic) findOffset(created time.Time, timestamp int64) (offset, millis int64) {
	end := t.endAfter(time.Since(created))
	switch {
	case timestamp == atEnd:
		return end, -1
	case timestamp == atNewest:
		offset = end - 1
	case timestamp <= atStart:
		return 0, -1
	default:
		offset = t.endAfter(time.UnixMilli(timestamp - 1).Sub(created))
	}
	if offset < 0 || offset >= end {
		return -1, -1
	}
	return offset, created.Add(t.findAge(time.Duration((offset+1)*1000/t.perSecond) * time.Millisecond)).UnixMilli()
}

func (l *offsetsLog) findOffset(timestamp int64) (offset, millis int64) {
	switch i := l.searchTime(timestamp); {
	case timestamp == atEnd:
		return l.end, -1
	case timestamp == atStart:
		return 0, -1
	case i < len(l.records):
		return l.records[i].offset, l.records[i].millis
	}
	return -1, -1
}

func (c *Cluster) fetchRecords(req *kmsg.FetchRequest) kmsg.Response {
	return answerFetch(req, func(p kmsg.FetchRequestTopicPartition) (batches []byte, end int64) {
		l := &c.logs[p.Partition]
		return l.encodeFrom(p.FetchOffset, int(p.PartitionMaxBytes)), l.end
	})
}

// answerFetch serves __consumer_offsets, and denies every other topic.
func answerFetch(req *kmsg.FetchRequest, read func(kmsg.FetchRequestTopicPartition) (batches []byte, end int64)) kmsg.Response {
	resp := kmsg.NewPtrFetchResponse()
	for _, t := range req.Topics {
		out := kmsg.FetchResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			got := kmsg.NewFetchResponseTopicPartition()
			got.Partition = p.Partition
			if t.Topic == offsetsTopic && read != nil {
				got.RecordBatches, got.HighWatermark = read(p)
				got.LastStableOffset, got.LogStartOffset = got.HighWatermark, 0
			} else {
				got.ErrorCode = kerr.TopicAuthorizationFailed.Code
			}
			out.Partitions = append(out.Partitions, got)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

func describeConfigs(req *kmsg.DescribeConfigsRequest, values map[string]string) kmsg.Response {
	resp := kmsg.NewPtrDescribeConfigsResponse()
	for _, r := range req.Resources {
		out := kmsg.DescribeConfigsResponseResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName}
		if r.ConfigNames == nil {
			out.Configs = allDefaults[:map[kmsg.ConfigResourceType]int{kmsg.ConfigResourceTypeTopic: 40, kmsg.ConfigResourceTypeBroker: len(allDefaults)}[r.ResourceType]]
		}
		for _, name := range r.ConfigNames {
			if value, ok := values[name]; ok {
				out.Configs = append(out.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDefaultConfig})
			}
		}
		resp.Resources = append(resp.Resources, out)
	}
	return resp
}
