package bench

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const topics, partitions = 20, 12

// calls counts answered requests.
type calls struct {
	mu sync.Mutex
	n  int
}

// OnBrokerE2E implements kgo.HookBrokerE2E.
func (c *calls) OnBrokerE2E(kgo.BrokerMetadata, int16, kgo.BrokerE2E) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n++
}

// take returns the count and starts anew.
func (c *calls) take() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.n
	c.n = 0
	return n
}

func startLab(b *testing.B, o lab.Options) *lab.Cluster {
	o.Version, o.Name, o.Dir = "4.4.0", "bench", b.TempDir()
	c, err := lab.Up(b.Context(), o)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := c.Down(context.WithoutCancel(b.Context())); err != nil {
			b.Error(err)
		}
	})
	return c
}

// measureWatching reports what watching costs as the groups of a real broker become more. Each group has
// a live member that holds the 12 partitions of a topic, and has committed on all of them.
func measureWatching(b *testing.B, bin string, t *table) {
	c := startLab(b, lab.Options{HeapMB: 1024, ScrapeInterval: 15 * time.Second})
	for n := range topics {
		if err := c.CreateTopic(b.Context(), topic(n), partitions, 1); err != nil {
			b.Fatal(err)
		}
	}
	near := c.Info().Bootstrap
	made := 0
	var smallest time.Duration
	for _, groups := range pickSize([]int{100, 2000, 20_000}, []int{100}) {
		var g errgroup.Group
		for n := range topics {
			from, to := made+(groups-made)*n/topics, made+(groups-made)*(n+1)/topics
			g.Go(func() error { return c.Crowd(b.Context(), topic(n), partitions, from, to) })
		}
		if err := g.Wait(); err != nil {
			b.Fatal(err)
		}
		made = groups
		compare(b, t, near, groups, "")
		if groups == pickSize(2000, 100) {
			far, err := c.OpenProxy(5 * time.Millisecond)
			if err != nil {
				b.Fatal(err)
			}
			compare(b, t, far.Bootstrap(), groups, ", 5 ms farther away")
			_ = far.Close()
			tool(b, t, c, groups)
		}
		if groups == 100 {
			history(b, bin, near, c.Info().Prometheus, t)
		}
		smallest = cmp.Or(smallest, measureServer(b, bin, near, groups, smallest, t))
	}
}

func topic(n int) string { return fmt.Sprintf("orders-%02d", n) }

// compare sets the sweep beside the same questions asked by hand and beside kadm.Lag, in turn.
func compare(b *testing.B, t *table, bootstrap string, groups int, where string) {
	w := newWatch(b, bootstrap)
	count := &calls{}
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.WithHooks(count))
	if err != nil {
		b.Fatal(err)
	}
	defer cl.Close()
	adm := kadm.NewClient(cl)
	var sweep, sample, bare, lag cost
	for round := range pickSize(8, 2) {
		swept, looked, asked := w.sample(b)
		count.take()
		start := time.Now()
		raw(b, cl, groups)
		rawTook, rawAsked := time.Since(start), count.take()
		start = time.Now()
		if lags, err := adm.Lag(b.Context()); err != nil || len(lags) != groups {
			b.Fatalf("kadm saw %d groups: %v", len(lags), err)
		}
		if round > 0 { // the first one connects
			sweep.add(swept, asked)
			sample.add(looked, asked)
			bare.add(rawTook, rawAsked)
			lag.add(time.Since(start), count.take())
		}
	}
	target := ""
	if groups == 20_000 {
		target = "≤ 1 s, ≤ 10 requests to a broker"
	}
	what := fmt.Sprintf("sweep of %d groups × %d partitions%s", groups, partitions, where)
	b.ReportMetric(ms(quantile(sweep.took, 50)), fmt.Sprintf("sweep-ms-%d", groups))
	t.add(what, sweep.text(), "kadm.Lag "+lag.text(), ratio(quantile(sweep.took, 50), quantile(lag.took, 50)), target)
	t.add("", "", "the bare requests "+bare.text(), ratio(quantile(sweep.took, 50), quantile(bare.took, 50)), "")
	t.add("  with disks, controllers and the memory", sample.text(), "–", "–", "")
}

// cost is what looking at all groups took.
type cost struct {
	took     []time.Duration
	requests int
}

func (c *cost) add(d time.Duration, requests int) {
	c.took = append(c.took, d)
	c.requests += requests
}

func (c *cost) text() string {
	return fmt.Sprintf("p50 %.0f ms, worst %.0f ms (n=%d), %.1f requests", ms(quantile(c.took, 50)), ms(quantile(c.took, 100)), len(c.took), float64(c.requests)/float64(len(c.took)))
}

// watching is a watcher whose clock goes on by a minute at each check: each describes all
// groups and reads all lag.
type watching struct {
	w        *watch.Watcher
	registry *prometheus.Registry
	count    *calls
	skew     time.Duration
}

func newWatch(b *testing.B, bootstrap string) *watching {
	w := &watching{registry: prometheus.NewRegistry(), count: &calls{}}
	w.w, _ = collect.NewWatcher(watch.Config{
		Cluster: "c", Interval: time.Minute, FullInterval: time.Second, LagInterval: time.Second, Registerer: w.registry, FollowRate: -1,
		Now: func() time.Time { return time.Now().Add(w.skew) },
	}, client(b, bootstrap, w.count), slog.New(slog.DiscardHandler))
	return w
}

func client(b *testing.B, bootstrap string, count *calls) *collect.Kafka {
	k, err := collect.NewKafkaWith(readkafka.Config{BootstrapServers: strings.Split(bootstrap, ",")}, slog.New(slog.DiscardHandler), readkafka.Options{Hooks: []kgo.Hook{count}})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(k.Close)
	return k
}

// look returns the time for groups and lag, that for the whole look, and its requests.
func (w *watching) sample(b *testing.B) (sweep, whole time.Duration, requests int) {
	w.skew += time.Minute
	before := swept(b, w.registry)
	w.count.take()
	start := time.Now()
	w.w.Sample(b.Context())
	whole = time.Since(start)
	return time.Duration((swept(b, w.registry) - before) * float64(time.Second)), whole, w.count.take()
}

// swept is the total time of the sweeps in seconds.
func swept(b *testing.B, r *prometheus.Registry) float64 {
	families, err := r.Gather()
	if err != nil {
		b.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "kafka_oncall_watcher_sweep_duration_seconds" {
			return f.GetMetric()[0].GetHistogram().GetSampleSum()
		}
	}
	return 0
}

// raw asks one broker about everything at once and drops the answers: nobody can be quicker.
func raw(b *testing.B, cl *kgo.Client, groups int) {
	ask := func(req kmsg.Request) kmsg.Response {
		resp, err := cl.Broker(1).Request(b.Context(), req)
		if err != nil {
			b.Error(err)
		}
		return resp
	}
	var wg sync.WaitGroup
	wg.Go(func() { ask(kmsg.NewPtrMetadataRequest()) })
	listed, _ := ask(kmsg.NewPtrListGroupsRequest()).(*kmsg.ListGroupsResponse)
	wg.Wait()
	if listed == nil || len(listed.Groups) != groups {
		b.Fatalf("not %d groups", groups)
	}
	describe, fetch, ends := kmsg.NewPtrDescribeGroupsRequest(), kmsg.NewPtrOffsetFetchRequest(), kmsg.NewPtrListOffsetsRequest()
	for _, g := range listed.Groups {
		describe.Groups = append(describe.Groups, g.Group)
		fetch.Groups = append(fetch.Groups, kmsg.OffsetFetchRequestGroup{Group: g.Group, MemberEpoch: -1})
	}
	for n := range topics {
		of := kmsg.ListOffsetsRequestTopic{Topic: topic(n)}
		for p := range int32(partitions) {
			of.Partitions = append(of.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p, CurrentLeaderEpoch: -1, Timestamp: -1})
		}
		ends.Topics = append(ends.Topics, of)
	}
	for _, req := range []kmsg.Request{describe, fetch, ends} {
		wg.Go(func() { ask(req) })
	}
	wg.Wait()
}

// tool counts the requests of Kafka's own tool.
func tool(b *testing.B, t *table, c *lab.Cluster, groups int) {
	way, err := c.OpenProxy(0)
	if err != nil {
		b.Fatal(err)
	}
	defer way.Close()
	w := newWatch(b, way.Bootstrap())
	w.sample(b)
	_, took, ours := w.sample(b)
	before, start := way.Requests(), time.Now()
	if err := c.ConsumerGroups(b.Context(), way.Bootstrap(), "--describe", "--all-groups", "--timeout", "120000"); err != nil {
		b.Fatal(err)
	}
	theirs := way.Requests() - before
	t.add(fmt.Sprintf("requests for one look at %d groups", groups), strconv.Itoa(ours), fmt.Sprintf("kafka-consumer-groups.sh --all-groups: %d, in %.0f s", theirs, time.Since(start).Seconds()),
		fmt.Sprintf("1/%d, time %s", theirs/max(1, ours), ratio(took, time.Since(start))), "≤ 1/50")
}

// measureServer asks a whole bot, in a process of its own, and returns the time of a group
// question. smallest is that time at 100 groups.
func measureServer(b *testing.B, bin, bootstrap string, groups int, smallest time.Duration, t *table) time.Duration {
	srv := httptest.NewServer(promstore.NewServer(promstore.New(), time.Now))
	defer srv.Close()
	p := serve(b, bin, "c", strings.Split(bootstrap, ","), srv.URL)
	defer stop(p.cmd)
	samples := pickSize(3.0, 1)
	if groups > 2000 {
		samples = 32 // more than a minute: the lag is read twice
	}
	await(b, "looks at all groups", func() bool {
		return p.metric(b, `kafka_oncall_watcher_groups\{[^}]*\}`) == float64(groups) && p.metric(b, `kafka_oncall_watcher_sweep_duration_seconds_count\{[^}]*\}`) >= samples
	})
	var one, all []time.Duration
	for i := range pickSize(101, 1) {
		one = append(one, p.ask(b, fmt.Sprintf("crowd-%05d", 37*i%groups)))
	}
	t.add(fmt.Sprintf("group question to the server, %d groups", groups), middle(one), "the same at 100 groups", ratio(quantile(one, 50), smallest), "≤ 200 ms, ≤ 1.5×")
	if groups == pickSize(2000, 100) {
		for range pickSize(5, 1) {
			all = append(all, p.ask(b, ""))
		}
		t.add(fmt.Sprintf("whole-cluster answer from the server, %d groups", groups), middle(all), "–", "–", "≤ 1 s")
	}
	t.add(fmt.Sprintf("memory of the whole bot at most, %d groups", groups), fmt.Sprintf("%.0f MB", p.mostMB(b)), "–", "–", "≤ 256 MB")
	return quantile(one, 50)
}
