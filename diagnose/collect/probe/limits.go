package probe

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// What limits a group from outside: how long records are kept, transactions that
// nobody ends, and quotas.

// The sources of these readings.
const (
	SrcTransactions = "kafka: DescribeProducers, ListTransactions, DescribeTransactions"
	SrcQuotas       = "kafka: DescribeClientQuotas"
)

const (
	// maxQuotas bounds the quotas that may hold for one group.
	maxQuotas = 20
	// byteRate is the quota on what consumers read.
	byteRate = "consumer_byte_rate"
)

// readRetention reads how long the topics keep their records. What a topic does not say is
// the broker's; what could not be read stays 0.
func (pr *Prober) readRetention(ctx context.Context, topo *cluster.Topology, parts map[int32]map[string][]int32) map[string]diagnose.TopicProgress {
	out := map[string]diagnose.TopicProgress{}
	var topics []string
	for _, of := range parts {
		for t := range of {
			topics = append(topics, t)
		}
	}

	slices.Sort(topics)
	topics = slices.Compact(topics)
	if len(topo.Brokers) == 0 || len(topics) == 0 {
		return out
	}

	var resources []kmsg.DescribeConfigsResponseResource
	for batch := range slices.Chunk(topics, maxMinTopics) {
		resp, err := pr.client.TopicConfigs(ctx, topo.Brokers[0].ID, batch, "retention.ms", "retention.bytes", "cleanup.policy")
		if err != nil {
			break
		}

		resources = append(resources, resp.Resources...)
	}

	for _, r := range resources {
		if r.ResourceType != kmsg.ConfigResourceTypeTopic || r.ErrorCode != 0 {
			continue
		}

		t := diagnose.TopicProgress{Topic: r.ResourceName}
		for _, c := range r.Configs {
			if c.Value == nil {
				continue
			}

			n, _ := strconv.ParseInt(*c.Value, 10, 64)
			switch c.Name {
			case "retention.ms":
				t.RetentionMS = n
			case "retention.bytes":
				t.RetentionBytes = n
			case "cleanup.policy":
				t.Compacted = strings.Contains(*c.Value, "compact")
			}
		}

		out[r.ResourceName] = t
	}

	return out
}

// readTransactions finds out who holds back readers of committed records. Most of the time
// nobody does, and nothing is asked.
func (pr *Prober) readTransactions(ctx context.Context, topo *cluster.Topology, e *LogEnds) {
	var held []diagnose.TopicPartition
	for tp, stable := range e.stable {
		if stable >= 0 && stable < e.end[tp] {
			held = append(held, tp)
		}
	}

	if len(held) == 0 {
		e.transactionReading = diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: e.at, Source: SrcTransactions, Error: "no transaction is open there"}
		return
	}

	e.transactionReading = readkafka.ReadingOK(SrcTransactions, e.at)
	producers, err := pr.openProducers(ctx, cluster.ByLeader(topo, held))
	if err != nil {
		e.transactionReading = readkafka.NewFailure(err, "Read on the topics").Reading(SrcTransactions, e.at)
		return
	}

	ids := make([]int64, 0, len(producers))
	for _, t := range producers {
		ids = append(ids, t.ProducerID)
	}

	slices.Sort(ids)
	known, err := pr.transactionsOf(ctx, topo, slices.Compact(ids))
	if err != nil {
		f := readkafka.NewFailure(err, "Describe on the transactional ids")
		e.transactionReading.Status = diagnose.StatusPartial
		e.transactionReading.Error = "whose transactions they are: " + f.Text
		e.transactionReading.Hint = f.Hint
	}

	for i := range producers {
		t := &producers[i]
		if s, found := known[t.ProducerID]; found {
			t.ID = s.TransactionalID
			t.State = s.State
			t.TimeoutMS = s.TimeoutMillis
			t.Listed = new(listsPartition(s, t.TopicPartition))

			if s.StartTimestamp > 0 {
				t.Started = time.UnixMilli(s.StartTimestamp).UTC()
			}
		}
	}

	e.transactions = producers
}

func listsPartition(s kmsg.DescribeTransactionsResponseTransactionState, tp diagnose.TopicPartition) bool {
	return slices.ContainsFunc(s.Topics, func(t kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
		return t.Topic == tp.Topic && slices.Contains(t.Partitions, tp.Partition)
	})
}

// openProducers lists the producers with a transaction under way.
func (pr *Prober) openProducers(ctx context.Context, parts map[int32]map[string][]int32) ([]diagnose.Transaction, error) {
	partitions, failed := pr.client.Producers(ctx, parts)

	var open []diagnose.Transaction
	for _, p := range partitions {
		failed = cmp.Or(p.Err, failed)

		for _, producer := range p.ActiveProducers.Sorted() {
			if producer.CurrentTxnStartOffset < 0 {
				continue
			}

			open = append(open, diagnose.Transaction{
				TopicPartition: diagnose.TopicPartition{Topic: p.Topic, Partition: p.Partition},
				ProducerID:     producer.ProducerID,
				First:          producer.CurrentTxnStartOffset,
				Last:           time.UnixMilli(producer.LastTimestamp).UTC(),
			})
		}
	}

	if len(open) > 0 {
		return open, nil
	}

	return nil, failed
}

// transactionsOf asks every broker for the transactions of these producers that it
// coordinates.
func (pr *Prober) transactionsOf(ctx context.Context, topo *cluster.Topology, producers []int64) (map[int64]kmsg.DescribeTransactionsResponseTransactionState, error) {
	out := map[int64]kmsg.DescribeTransactionsResponseTransactionState{}
	if len(producers) == 0 {
		return out, nil
	}

	var failed error
	var mu sync.Mutex
	var wg source.Group

	for _, b := range topo.BrokerIDs() {
		wg.Go(func() {
			states, err := pr.client.Transactions(ctx, b, producers)
			mu.Lock()
			defer mu.Unlock()

			if err != nil {
				failed = err
			}

			for _, s := range states {
				if s.ErrorCode == 0 {
					out[s.ProducerID] = s
				}
			}
		})
	}

	wg.Wait()
	return out, failed
}

// readQuotas lists the limits that may hold for the groups' clients: those for their
// client ids, for any client, and for users, whom nobody but the broker knows.
func (pr *Prober) readQuotas(ctx context.Context, topo *cluster.Topology, groups []*sweep.Group, now time.Time) ([]diagnose.ClientQuota, diagnose.Reading) {
	if len(topo.Brokers) == 0 {
		return nil, readkafka.ReadingSkipped("there is no broker to ask")
	}

	clients := map[string]bool{"": true, "*": true}
	for _, g := range groups {
		for _, m := range g.Snapshot.Members {
			clients[m.ClientID] = true
		}
	}

	quotas, err := pr.listQuotas(ctx, now)
	if err != nil {
		return nil, readkafka.NewFailure(err, "DescribeConfigs on the Cluster").Reading(SrcQuotas, now)
	}

	var out []diagnose.ClientQuota
	for _, entry := range quotas {
		var q diagnose.ClientQuota
		ours := true
		for _, e := range entry.Entity {
			name := "*"
			if e.Name != nil {
				name = *e.Name
			}

			switch e.Type {
			case "client-id":
				q.ClientID = name
				ours = ours && clients[name]
			case "user":
				q.User = name
			default: // by address: for connections only
				ours = false
			}
		}

		for _, v := range entry.Values {
			if ours && (v.Key == byteRate || v.Key == "request_percentage") {
				out = append(out, diagnose.ClientQuota{User: q.User, ClientID: q.ClientID, Key: v.Key, Value: v.Value})
			}
		}
	}

	if len(out) == 0 {
		return nil, diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: now, Source: SrcQuotas, Error: "no quota holds for these clients"}
	}

	return boundQuotas(out, readkafka.ReadingOK(SrcQuotas, now))
}

// boundQuotas drops named users' quotas first, and never keeps one without those that override it.
func boundQuotas(all []diagnose.ClientQuota, r diagnose.Reading) ([]diagnose.ClientQuota, diagnose.Reading) {
	if len(all) <= maxQuotas {
		return all, r
	}

	slices.SortStableFunc(all, func(a, b diagnose.ClientQuota) int {
		return cmp.Or(source.TrueFirst(!a.OfNamedUser(), !b.OfNamedUser()), a.Precedence()-b.Precedence())
	})
	r.Status = diagnose.StatusPartial
	r.Error = strconv.Itoa(len(all)-maxQuotas) + " more quotas may hold"

	return all[:maxQuotas], r
}

// readRecordSizes works out how large the records of each topic are. Brokers send them as
// they store them, so that offsets tell bytes.
func (pr *Prober) readRecordSizes(ctx context.Context, parts map[int32]map[string][]int32, e *LogEnds) {
	bytes := map[string]int64{}
	records := map[string]int64{}

	// Sizes count local segments only. Brokers without tiered storage give the start, or an error.
	local := pr.client.MarksAt(ctx, parts, time.UnixMilli(readkafka.AtLocalStart))
	var mu sync.Mutex
	var wg source.Group

	for leader, of := range parts {
		wg.Go(func() {
			dirs, err := pr.client.PartitionSizes(ctx, leader, of)
			if err != nil {
				return // the sizes stay unknown
			}

			mu.Lock()
			defer mu.Unlock()

			for _, p := range ListCurrentLogs(dirs) {
				tp := diagnose.TopicPartition{Topic: p.Topic, Partition: p.Partition}
				if start := e.start(tp); start >= 0 {
					bytes[p.Topic] += p.Size
					records[p.Topic] += known(e.end, tp) - max(start, local[tp].Offset)
				}
			}
		})
	}

	wg.Wait()
	for topic, n := range records {
		if t := e.topics[topic]; n > 0 {
			t.RecordBytes = float64(bytes[topic]) / float64(n)
			e.topics[topic] = t
		}
	}
}
