package collect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// A sweep looks at all groups of a cluster with a number of requests that does
// not depend on the number of groups: to each broker one each of ListGroups,
// DescribeGroups, ConsumerGroupDescribe, OffsetFetch and ListOffsets, and one
// Metadata. The broker that lists a group is its coordinator, so nobody has to
// be asked for it. The end offsets come after the commits, so that lag is never
// negative by order of reading.

// chunk is the largest number of groups in one request. A broker with more groups
// gets another one. An answer about so many takes 2 to 3 MB (measured, one member and
// 12 partitions each).
const chunk = 10_000

// sweepWant says what to read of which groups.
type sweepWant struct {
	// atOnce bounds the brokers that are asked at the same time; 0 = all.
	atOnce int
	// describe picks the listed groups to describe; nil = all.
	describe func(listedGroup) bool
	// offsets picks the groups whose lag is read; nil = none.
	offsets func(listedGroup) bool
	// expected are asked for by name if no broker lists them.
	expected []listedGroup
	// subject is the group that a diagnosis is about. Where a broker lists it, it is read through kadm.
	subject string
}

// everything describes all groups and reads their lag.
func everything() sweepWant {
	return sweepWant{offsets: func(listedGroup) bool { return true }}
}

// isSubject is false for the group without a name, which Kafka allows.
func (w sweepWant) isSubject(g listedGroup) bool { return w.subject != "" && g.id == w.subject }

func noGroup(listedGroup) bool { return false }

// The protocols of groups, as ListGroups names their types.
const (
	protocolClassic  = "classic"
	protocolConsumer = "consumer" // KIP-848
	protocolShare    = "share"    // KIP-932
	protocolStreams  = "streams"  // KIP-1071
)

// listedGroup is a group as its coordinator lists it.
type listedGroup struct {
	id           string
	coordinator  int32
	protocolType string
	// state is empty for brokers before Kafka 2.6.
	state groupstate.State
	// protocol is "classic", "consumer", "share" or "streams"; empty for
	// brokers before Kafka 3.8.
	protocol string
}

// sweep is the result: what was listed, what was described, and how each
// broker answered.
type sweep struct {
	// coordinatorLoading says that an unlisted group was asked for, and its coordinator was not ready.
	coordinatorLoading atomic.Bool
	at                 time.Time
	topo               *cluster.Topology
	brokers            []brokerSweep // by id
	groups             map[string]*sweptGroup
	// undecided are expected groups that are neither listed nor known to be deleted, with the answer that they got.
	undecided map[string]diagnose.Reading
	// ends are those of the partitions that groups commit to; nil where lag was not read.
	ends map[diagnose.TopicPartition]int64
	// endsAsked are those partitions, answered or not, and endsAt is when they were read.
	endsAsked []diagnose.TopicPartition
	endsAt    time.Time
	// requests is the number of requests that it took, retries left out.
	requests int
}

// brokerSweep is how one broker answered as a coordinator.
type brokerSweep struct {
	id      int32
	list    diagnose.Reading
	listErr error
	lists   []listedGroup
	listed  time.Time
	raw     rawAnswers
	// requests is the number sent to this broker, ListOffsets left out.
	requests int
}

// rawAnswers are kept until the topic names are known.
type rawAnswers struct {
	subject   subjectAnswers
	described []*kmsg.DescribeGroupsResponse
	consumer  []*kmsg.ConsumerGroupDescribeResponse
	newer     newerAnswers
	offsets   []*kmsg.OffsetFetchResponse
	// failed holds the failure of a whole request, by the groups it was for.
	describeFailed map[string]error
	offsetsFailed  map[string]error
	describedAt    time.Time
}

// sweptGroup is one group as one sweep saw it.
type sweptGroup struct {
	listedGroup
	// reading is how describing it went; skipped when it was not asked for.
	reading  diagnose.Reading
	snapshot diagnose.GroupSnapshot
	commits  []committed
	lag      diagnose.LagPoint
	// lagReading is skipped when lag was not asked for.
	lagReading diagnose.Reading
	// hidden names topics that are assigned but may not be seen.
	hidden []string
	// subscribers counts the members that subscribe to a topic; nil when they do not say.
	subscribers map[string]int
	// streams are the topics that a streams group needs.
	streams []diagnose.StreamsTopic
	// byPattern says that a member subscribes by a pattern that the broker matches: then
	// subscribers is not whole.
	byPattern bool
	// unlisted says that it was found only by its name.
	unlisted bool
}

type committed struct {
	diagnose.TopicPartition
	offset int64
	// end is the end of the log, 0 when unknown.
	end int64
}

// sweepAll reads topology and groups. With a topology that is still known from
// an earlier sweep, lists and metadata travel at the same time, unless the brokers take turns.
func (sw *sweeper) sweepAll(ctx context.Context, known *cluster.Topology, want sweepWant, now func() time.Time) (*sweep, error) {
	if known == nil || want.atOnce > 0 {
		topo, err := sw.client.ReadTopology(ctx, now())
		if err != nil {
			return nil, err
		}
		s := sw.sweepGroups(ctx, topo, want, now)
		s.requests++
		return s, nil
	}
	var fresh *cluster.Topology
	var err error
	s := sw.collectBrokers(ctx, known.BrokerIDs(), want, now, func() { fresh, err = sw.client.ReadTopology(ctx, now()) })
	if err != nil {
		return nil, err
	}
	s.topo = fresh
	s.requests++
	s.addBrokers(sw.collectBrokers(ctx, missing(fresh.BrokerIDs(), known.BrokerIDs()), want, now, nil))
	sw.finish(ctx, s, want, now)
	return s, nil
}

// sweepGroups reads groups with a topology that was just read.
func (sw *sweeper) sweepGroups(ctx context.Context, topo *cluster.Topology, want sweepWant, now func() time.Time) *sweep {
	s := sw.collectBrokers(ctx, topo.BrokerIDs(), want, now, nil)
	s.topo = topo
	sw.finish(ctx, s, want, now)
	return s
}

// collectBrokers asks the coordinators, and does beside in the meantime.
func (sw *sweeper) collectBrokers(ctx context.Context, ids []int32, want sweepWant, now func() time.Time, beside func()) *sweep {
	s := &sweep{at: now(), brokers: make([]brokerSweep, len(ids)), groups: map[string]*sweptGroup{}}
	var wg source.Group
	slots := make(chan struct{}, cmp.Or(want.atOnce, len(ids)))
	for i, id := range ids {
		slots <- struct{}{}
		wg.Go(func() {
			free := sync.OnceFunc(func() { <-slots })
			defer free()
			defer time.AfterFunc(brokerTurn, free).Stop()
			s.brokers[i] = sw.sweepBroker(ctx, id, want, now)
		})
	}
	if beside != nil {
		wg.Go(beside)
	}
	wg.Wait()
	return s
}

func (s *sweep) addBrokers(more *sweep) {
	s.brokers = append(s.brokers, more.brokers...)
	sort.Slice(s.brokers, func(i, j int) bool { return s.brokers[i].id < s.brokers[j].id })
}

// answered lists the brokers that are worth another question.
func (s *sweep) answered() []int32 {
	var out []int32
	for _, b := range s.brokers {
		if b.list.OK() {
			out = append(out, b.id)
		}
	}
	return out
}

// finish decodes the answers and reads the end offsets.
func (sw *sweeper) finish(ctx context.Context, s *sweep, want sweepWant, now func() time.Time) {
	for i := range s.brokers {
		s.merge(&s.brokers[i])
		s.brokers[i].raw = rawAnswers{}
		s.requests += s.brokers[i].requests
	}
	sw.findUnlisted(ctx, s, want.expected, now)
	if want.offsets != nil {
		sw.readLag(ctx, s, now)
		return
	}
	for _, g := range s.groups {
		if g.unlisted { // its offsets were read without the ends
			g.lagReading = outcome.Skipped("not asked for")
		}
	}
}

// sweepBroker asks one coordinator: list, then describe and fetch offsets at
// the same time.
func (sw *sweeper) sweepBroker(ctx context.Context, id int32, want sweepWant, now func() time.Time) brokerSweep {
	b := brokerSweep{id: id, requests: 1}
	start := now()
	resp, err := sw.client.ListGroups(ctx, id)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	b.listed, b.listErr = now(), err
	if err != nil {
		b.list = outcome.Took(outcome.KafkaFailure(err, "Describe on the groups").Reading("kafka: ListGroups", b.listed), start, b.listed)
		return b
	}
	b.list = outcome.Took(outcome.OK("kafka: ListGroups", b.listed), start, b.listed)
	b.lists = listed(id, resp)
	sw.askCoordinator(ctx, &b, want, now)
	return b
}

func listed(broker int32, resp *kmsg.ListGroupsResponse) []listedGroup {
	out := make([]listedGroup, 0, len(resp.Groups))
	for _, g := range resp.Groups {
		out = append(out, listedGroup{
			id: g.Group, coordinator: broker, protocolType: g.ProtocolType,
			state: groupstate.State(g.GroupState), protocol: strings.ToLower(g.GroupType),
		})
	}
	return out
}

// askCoordinator sends the requests that follow from a list.
func (sw *sweeper) askCoordinator(ctx context.Context, b *brokerSweep, want sweepWant, now func() time.Time) {
	raw := &b.raw
	raw.subject = subjectAnswers{}
	if i := slices.IndexFunc(b.lists, want.isSubject); i >= 0 {
		raw.subject = sw.readSubject(ctx, b.lists[i])
	}

	var classic, consumer, offsets, share, shareOffsets, streams []string
	for _, g := range b.lists {
		switch {
		case raw.subject.describes(g.id):
		case want.describe != nil && !want.describe(g):
		case g.protocol == protocolShare:
			share = append(share, g.id)
		case g.protocol == protocolStreams:
			streams = append(streams, g.id)
		case g.protocol == protocolConsumer:
			consumer = append(consumer, g.id)
		default:
			classic = append(classic, g.id)
		}
		switch {
		case raw.subject.hasOffsetsOf(g.id):
		case want.offsets == nil || !want.offsets(g):
		case g.protocol == protocolShare:
			shareOffsets = append(shareOffsets, g.id)
		default:
			offsets = append(offsets, g.id)
		}
	}
	b.requests += chunks(classic) + chunks(consumer) + chunks(offsets) + chunks(share) + chunks(shareOffsets) + chunks(streams)

	raw.describeFailed, raw.offsetsFailed = map[string]error{}, map[string]error{}
	var wg source.Group
	var mu sync.Mutex // describeFailed is shared by two of them
	wg.Go(func() {
		raw.described = inChunks(classic, raw.describeFailed, &mu, func(gs []string) (*kmsg.DescribeGroupsResponse, error) {
			return sw.client.DescribeGroups(ctx, b.id, gs)
		})
	})
	wg.Go(func() {
		raw.consumer = inChunks(consumer, raw.describeFailed, &mu, func(gs []string) (*kmsg.ConsumerGroupDescribeResponse, error) {
			return sw.client.ConsumerGroupDescribe(ctx, b.id, gs)
		})
	})
	wg.Go(func() { raw.offsets = sw.fetchOffsets(ctx, b.id, offsets, raw.offsetsFailed, now) })
	wg.Go(func() { raw.newer = sw.describeNewer(ctx, b.id, share, shareOffsets, streams) })
	wg.Wait()
	raw.describedAt = now()
}

// inChunks asks for at most chunk groups at a time and notes the groups of a
// request that failed as a whole.
func inChunks[R any](groups []string, failed map[string]error, mu *sync.Mutex, ask func([]string) (R, error)) []R {
	var out []R
	for len(groups) > 0 {
		n := min(chunk, len(groups))
		out = append(out, inHalves(groups[:n], failed, mu, ask)...)
		groups = groups[n:]
	}
	return out
}

// inHalves asks again for fewer where the answer is too large: clients write a part
// of it, and one of them must not hide the other groups.
func inHalves[R any](groups []string, failed map[string]error, mu *sync.Mutex, ask func([]string) (R, error)) []R {
	resp, err := ask(groups)
	if err == nil {
		return []R{resp}
	}
	if half := len(groups) / 2; half > 0 && errors.Is(err, readkafka.ErrTooLarge) {
		return append(inHalves(groups[:half], failed, mu, ask), inHalves(groups[half:], failed, mu, ask)...)
	}
	mu.Lock()
	defer mu.Unlock()
	for _, g := range groups {
		failed[g] = err
	}
	return nil
}

// chunks is the number of requests that inChunks makes.
func chunks(groups []string) int { return (len(groups) + chunk - 1) / chunk }

// batchedOffsets is the OffsetFetch version that takes many groups (Kafka 3.0).
const batchedOffsets = 8

// oldOffsetsAtOnce bounds the requests in flight to a broker that takes one
// group at a time.
const oldOffsetsAtOnce = 8

// fetchOffsets reads the commits of all groups of one coordinator.
func (sw *sweeper) fetchOffsets(ctx context.Context, broker int32, groups []string, failed map[string]error, now func() time.Time) []*kmsg.OffsetFetchResponse {
	if len(groups) == 0 {
		return nil
	}
	var mu sync.Mutex
	versions, err := sw.client.MaxVersions(ctx, broker, now())
	if err != nil {
		for _, g := range groups {
			failed[g] = err
		}
		return nil
	}
	if versions[kmsg.OffsetFetch.Int16()] >= batchedOffsets {
		return inChunks(groups, failed, &mu, func(gs []string) (*kmsg.OffsetFetchResponse, error) {
			return sw.client.OffsetFetch(ctx, broker, gs)
		})
	}
	var out []*kmsg.OffsetFetchResponse
	var wg source.Group
	slots := make(chan struct{}, oldOffsetsAtOnce)
	for _, g := range groups {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			resp, err := sw.client.OffsetFetchOne(ctx, broker, g)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed[g] = err
				return
			}
			out = append(out, asBatch(g, resp))
		})
	}
	wg.Wait()
	return out
}

// asBatch gives an answer for one group the shape of an answer for many.
func asBatch(group string, resp *kmsg.OffsetFetchResponse) *kmsg.OffsetFetchResponse {
	g := kmsg.NewOffsetFetchResponseGroup()
	g.Group, g.ErrorCode = group, resp.ErrorCode
	for _, t := range resp.Topics {
		gt := kmsg.NewOffsetFetchResponseGroupTopic()
		gt.Topic = t.Topic
		for _, p := range t.Partitions {
			gp := kmsg.NewOffsetFetchResponseGroupTopicPartition()
			gp.Partition, gp.Offset, gp.ErrorCode = p.Partition, p.Offset, p.ErrorCode
			gt.Partitions = append(gt.Partitions, gp)
		}
		g.Topics = append(g.Topics, gt)
	}
	out := kmsg.NewPtrOffsetFetchResponse()
	out.Groups = append(out.Groups, g)
	return out
}

// missing returns the ids of a that are not in b.
func missing(a, b []int32) []int32 {
	have := map[int32]bool{}
	for _, id := range b {
		have[id] = true
	}
	var out []int32
	for _, id := range a {
		if !have[id] {
			out = append(out, id)
		}
	}
	return out
}

// listGroupIDs asks one broker after the other for its groups. It leaves out those of a broker that fails.
func (sw *sweeper) listGroupIDs(ctx context.Context, topo *cluster.Topology) (ids []string) {
	for _, broker := range topo.BrokerIDs() {
		if resp, err := sw.client.ListGroups(ctx, broker); err == nil {
			for _, g := range resp.Groups {
				ids = append(ids, g.Group)
			}
		}
	}
	return ids
}
