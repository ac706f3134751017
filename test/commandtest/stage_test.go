//go:build lab

package commandtest

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// stage is one application: a topic, its producer and a group of consumers.
type stage struct {
	fixture
	running *lab.Cluster
	config  collect.RunnerConfig
	books   *playbooks.Set

	asking, pasting chan struct{}

	target diagnose.Target
	// givenLog is added to the evidence from the brokers, as a log that is pasted into a thread.
	givenLog string
	// readLog, if set, is all that a diagnosis gets, as with `diagnose --logs`.
	readLog func() []byte
	// unmetered keeps the metrics of clients out of the evidence.
	unmetered bool
	// worker is the address of Kafka Connect.
	worker string
	step   *richtext.Step

	recordBytes int
	// rates are the records a second of each partition.
	rates atomic.Pointer[[]int]
	// app is read when a consumer starts.
	app     app
	members []func()
	handled atomic.Int64
}

// app says how a consumer behaves.
type app struct {
	opts []kgo.Opt
	// batch is max.poll.records, and work the time that a record takes.
	batch int
	work  time.Duration
	// trouble may block, or say that the record isn't done. crash ends the process, which is started again.
	trouble func(life context.Context, cl *kgo.Client, r *kgo.Record, crash func()) bool
}

func (c *site) newStage(t *testing.T, name string) *stage {
	return &stage{
		fixture: fixture{T: t, cluster: c.cluster, topic: name + "-in", group: name},
		running: c.running, config: c.config, books: c.books, asking: c.asking, pasting: c.pasting,
		target: diagnose.Target{Group: name}, recordBytes: 50, app: app{batch: 10},
	}
}

func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// background runs work until stop is called or the test ends.
func (s *stage) background(work func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var done sync.WaitGroup
	done.Go(func() { work(ctx) })
	stop = func() { cancel(); done.Wait() }
	s.Cleanup(stop)
	return stop
}

// open creates the topic and feeds it, after a backlog of that age.
func (s *stage) open(backlog time.Duration, rates ...int) {
	s.createTopic(s.topic, int32(len(rates)))
	s.feed(s.topic, backlog, rates...)
}

func (s *stage) feed(topic string, backlog time.Duration, rates ...int) {
	s.rates.Store(&rates)
	cl := s.connect(kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(2048))
	value := make([]byte, s.recordBytes)
	next := time.Now().Add(-backlog)
	catchUp := func(ctx context.Context) {
		var records []*kgo.Record
		for ; next.Before(time.Now()); next = next.Add(time.Second) {
			for partition, n := range *s.rates.Load() {
				for range n {
					records = append(records, &kgo.Record{Topic: topic, Partition: int32(partition), Value: value, Timestamp: next})
				}
			}
		}
		cl.ProduceSync(ctx, records...)
	}
	catchUp(s.Context())
	s.background(func(ctx context.Context) {
		for pause(ctx, time.Second) {
			catchUp(ctx)
		}
	})
}

// start adds consumers.
func (s *stage) start(n int) {
	for range n {
		a := s.app
		a.opts = slices.Concat([]kgo.Opt{
			kgo.SeedBrokers(s.plaintext), kgo.ConsumerGroup(s.group), kgo.ConsumeTopics(s.topic), kgo.ClientID(s.group + "-app"),
			kgo.AutoCommitMarks(), kgo.FetchMaxPartitionBytes(4096),
		}, a.opts)
		s.members = append(s.members, s.background(func(ctx context.Context) {
			for s.consume(ctx, a); pause(ctx, 15*time.Second); {
				s.consume(ctx, a)
			}
		}))
	}
}

func (s *stage) consume(ctx context.Context, a app) {
	cl, err := kgo.NewClient(a.opts...)
	if err != nil {
		s.Error(err)
		return
	}
	defer cl.Close()
	life, crash := context.WithCancel(ctx)
	defer crash()
	for life.Err() == nil {
		var done []*kgo.Record
		fetches := cl.PollRecords(life, a.batch)
		for r := range fetches.RecordsAll() {
			if (a.trouble == nil || a.trouble(life, cl, r, crash)) && pause(life, a.work) {
				done = append(done, r)
			}
		}
		s.handled.Add(int64(len(done)))
		cl.MarkCommitRecords(done...)
		if fetches.Err() != nil {
			pause(life, time.Second)
		}
	}
}

func (s *stage) awaitMembers(n int) {
	s.poll("the members join", 2*time.Second, func() bool {
		classic, _ := s.admin.DescribeGroups(s.Context(), s.group) // the group may not exist yet
		newer, _ := s.admin.DescribeConsumerGroups(s.Context(), s.group)
		return max(len(classic[s.group].Members), len(newer[s.group].Members)) == n
	})
}

func (s *stage) stop() {
	for _, stop := range s.members {
		stop()
	}
	s.members = nil
}

// redeploy restarts the consumers with a change.
func (s *stage) redeploy(change func(*app)) {
	n := len(s.members)
	s.stop()
	change(&s.app)
	s.start(n)
}

func (s *stage) login(password string) []kgo.Opt {
	return []kgo.Opt{kgo.SeedBrokers(s.sasl), kgo.SASL(plain.Auth{User: lab.SASLUser, Pass: password}.AsMechanism())}
}

func (s *stage) allow(acl *kadm.ACLBuilder) {
	_, err := s.admin.CreateACLs(s.Context(), acl.Allow("User:"+lab.SASLUser))
	check(s.T, err)
}

func (s *stage) allowReading() {
	s.allow(kadm.NewACLs().Topics(s.topic).Groups(s.group).ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead))
}

func (s *stage) setConfig(kind kmsg.ConfigResourceType, name, key, value string) {
	resp, err := (&kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kind, ResourceName: name, Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}}).RequestWith(s.Context(), s.client)
	check(s.T, err)
	if r := resp.Resources[0]; r.ErrorCode != 0 {
		s.Fatalf("setting %s: error %d", key, r.ErrorCode)
	}
	s.expectConfig(kind, name, key, value)
}

// findNumber reads a number off the printed step.
func (s *stage) findNumber(pattern string) int {
	m := regexp.MustCompile(pattern).FindStringSubmatch(s.step.Title + " " + s.step.Text)
	if m == nil {
		s.Fatalf("the step doesn't match %s", pattern)
	}
	n, err := strconv.Atoi(regexp.MustCompile(`\D`).ReplaceAllString(m[1], ""))
	check(s.T, err)
	return n
}

// sumOffsets returns the group's committed offsets and its lag, over all its topics.
func (s *stage) sumOffsets() (committed, lag float64) {
	offsets, err := s.admin.FetchOffsets(s.Context(), s.group)
	check(s.T, err)
	ends, err := s.admin.ListEndOffsets(s.Context(), append(offsets.Partitions().Topics(), s.topic)...)
	check(s.T, err)
	ends.Each(func(end kadm.ListedOffset) {
		o, _ := offsets.Lookup(end.Topic, end.Partition)
		committed, lag = committed+float64(max(0, o.At)), lag+float64(end.Offset-max(0, o.At))
	})
	return committed, lag
}

// measureRate is the growth of a count in a second.
func measureRate(span time.Duration, count func() float64) float64 {
	from, began := count(), time.Now()
	time.Sleep(span)
	return (count() - from) / time.Since(began).Seconds()
}

func commitRate(span time.Duration) gauge {
	return gauge{"records committed a second", func(s *stage) float64 {
		return measureRate(span, func() float64 { committed, _ := s.sumOffsets(); return committed })
	}, rises}
}

var (
	pace = commitRate(20 * time.Second)
	lag  = gauge{"records of lag", func(s *stage) float64 { _, n := s.sumOffsets(); return n }, falls}
)
