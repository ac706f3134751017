package lab

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Groups that stand still or only seem to are played side by side, since each is its own
// question: a batch of them takes as long as one. Nothing is asked of a broker's counters,
// so none disturbs another.

// StandGroup is one group of a batch, and what is true of it.
type StandGroup struct {
	Group string `json:"group"`
	// Class is the true class: quiet for the near misses.
	Class string `json:"class"`
	// How is the form: poison, paused, idle …
	How string `json:"how"`
	// Client is the library of its consumers, Protocol classic or consumer.
	Client   string `json:"client"`
	Protocol string `json:"protocol"`
	// PerSecond are the records written to each partition (to a hot one more).
	PerSecond  float64 `json:"per_second"`
	Partitions int     `json:"partitions"`
	Members    int     `json:"members"`
	CommitMS   int64   `json:"commit_ms"`
	// Silent consumers say no goodbye when they die.
	Silent bool `json:"silent,omitempty"`
	// AskAfter is the time from the fault to the question, in seconds.
	AskAfter int `json:"ask_after"`
}

// standForms are the ways to stand still, and those that only look like it.
var standForms = []struct{ how, class string }{
	{"poison", "stuck-partition"}, {"paused", "stuck-partition"}, {"hangs", "slow-batch"}, {"blocks", "slow-batch"}, {"unsubscribed", "unowned-partition"},
	{"transaction", "open-transaction"}, {"hot", "hot-partition"}, {"quota", "throttled-client"}, {"retention", "records-expiring"},
	{"slow", "lag-stable-group"}, {"crash", "crash-loop"},
	{"idle", "quiet"}, {"sink", "quiet"}, {"pause", "quiet"}, {"transactions", "quiet"}, {"healthy", "quiet"}, {"half-moved", "quiet"}, {"redeployed", "rolling-deploy"},
	{"share-slow", "share-lock-short"}, {"share", "quiet"},
}

// DrawStandstill draws a batch, with parameters by the seed: each form in turn, or only one.
// Questions come between earliest and latest after the fault.
func DrawStandstill(seed uint64, n int, consumerProtocol bool, only string, earliest, latest time.Duration) []StandGroup {
	r := rand.New(rand.NewPCG(seed, 1))
	var out []StandGroup
	for i := range n {
		f := standForms[i%len(standForms)]
		for _, x := range standForms {
			if x.how == only {
				f = x
			}
		}
		g := StandGroup{
			Group: fmt.Sprintf("%s-%d-%d", []string{"orders", "billing", "mail", "stock", "audit", "search"}[r.IntN(6)], seed, i+1), Class: f.class, How: f.how,
			Client: clientFranz, Protocol: "classic", PerSecond: []float64{0.2, 1, 5, 20, 60}[r.IntN(5)],
			Partitions: 3 + r.IntN(6), Members: 1 + r.IntN(3), CommitMS: []int64{500, 1000, 5000}[r.IntN(3)],
		}
		if consumerProtocol && r.IntN(2) == 0 {
			g.Protocol = "consumer"
		}
		switch f.how { // what needs a backlog within minutes
		case "hot", "slow":
			g.PerSecond = max(5, g.PerSecond)
		case "quota":
			g.PerSecond = 20
		}
		if f.how == "paused" || f.how == "hangs" {
			g.Client = []string{clientFranz, clientJava, clientLibrdkafka}[r.IntN(3)]
		}
		if f.how == "half-moved" {
			g.Members = 2
			if consumerProtocol {
				g.Protocol = "consumer"
			}
		}
		if f.how == "blocks" { // franz-go waits for nobody
			g.Client, g.Members = []string{clientJava, clientLibrdkafka}[r.IntN(2)], 2+r.IntN(2)
		}
		if strings.HasPrefix(f.how, "share") && consumerProtocol { // Kafka 4.2 has them
			g.Protocol = "share"
		}
		g.Silent = g.How == "crash" && r.IntN(2) == 0
		g.AskAfter = int(earliest.Seconds()) + r.IntN(1+int((latest-earliest).Seconds()))
		out = append(out, g)
	}
	return out
}

// PlayStandstill starts the groups, lets them read for a while, and breaks them. It returns
// when they are broken; stop ends everything.
func (c *Cluster) PlayStandstill(ctx context.Context, groups []StandGroup, healthy time.Duration) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	s := &standstill{c: c, broken: make(chan struct{})}
	stop = func() { cancel(); s.wg.Wait() }
	for _, g := range groups {
		if err := s.start(ctx, g); err != nil {
			stop()
			return nil, fmt.Errorf("group %s (%s): %w", g.Group, g.How, err)
		}
	}
	if err := sleep(ctx, healthy); err != nil {
		stop()
		return nil, err
	}
	close(s.broken)
	for _, breakIt := range s.breaks {
		if err := breakIt(); err != nil {
			stop()
			return nil, err
		}
	}
	return stop, nil
}

type standstill struct {
	c      *Cluster
	wg     sync.WaitGroup
	broken chan struct{}
	breaks []func() error
}

func (s *standstill) isBroken() bool {
	select {
	case <-s.broken:
		return true
	default:
		return false
	}
}

const (
	// hotRate is the records a second of the hot partition, and of all of them where a group
	// is slow as a whole; its consumers handle workRate.
	hotRate, workRate = 100, 25
	quotaBytes        = 10000
	shortRetention    = 5 * time.Minute
)

func (s *standstill) start(ctx context.Context, g StandGroup) error {
	topic := g.Group + "-in"
	if err := s.c.CreateTopic(ctx, topic, g.Partitions, 1); err != nil {
		return err
	}
	if err := s.limits(ctx, g, topic); err != nil {
		return err
	}
	if err := s.write(ctx, g, topic); err != nil {
		return err
	}
	if g.Client != clientFranz {
		return s.process(ctx, g, topic)
	}
	if g.Protocol == "share" {
		return s.share(ctx, g, topic)
	}
	for i := range g.Members {
		if g.How == "crash" || g.How == "redeployed" {
			s.wg.Go(func() { s.restart(ctx, g, topic, i) })
			continue
		}
		if err := s.consume(ctx, g, topic, i); err != nil {
			return err
		}
	}
	if g.How == "unsubscribed" {
		return s.leaver(ctx, g)
	}
	return nil
}

// limits sets what the form needs beside clients.
func (s *standstill) limits(ctx context.Context, g StandGroup, topic string) error {
	cl, err := s.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	adm := kadm.NewClient(cl)
	switch g.How {
	case "quota":
		name := g.Group + "-0"
		_, err = adm.AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &name}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: quotaBytes}},
		}})
	case "retention":
		_, err = adm.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: kadm.StringPtr(strconv.FormatInt(shortRetention.Milliseconds(), 10))}}, topic)
	}
	return err
}

func (s *standstill) client(opts ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(s.c.state.Bootstrap), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0)}, opts...)...)
}

// write fills the topic, each partition at its own rate.
func (s *standstill) write(ctx context.Context, g StandGroup, topic string) error {
	value, opts := make([]byte, 100), []kgo.Opt{kgo.ProducerBatchCompression(kgo.SnappyCompression())}
	if g.How == "quota" {
		// A batch is fetched whole. A large one is throttled for longer than a session lasts.
		value, opts = make([]byte, 1000), []kgo.Opt{kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(4096)}
	}
	cl, err := s.client(opts...)
	if err != nil {
		return err
	}
	var parts sync.WaitGroup
	for p := range int32(g.Partitions) {
		rate := g.PerSecond
		switch {
		case g.How == "hot" && p == 0:
			rate = hotRate
		case g.How == "hot":
			rate = min(rate, 10)
		case g.How == "slow", g.How == "retention":
			rate = hotRate
		case g.How == "idle" && p == 0:
			rate = 0.002 // a record every eight minutes
		}
		parts.Go(func() {
			tick := time.NewTicker(time.Duration(float64(time.Second) / rate))
			defer tick.Stop()
			for {
				select {
				case <-ctx.Done():
					return
				case <-tick.C:
					cl.Produce(ctx, &kgo.Record{Topic: topic, Partition: p, Value: value}, nil)
				}
			}
		})
	}
	s.wg.Go(func() { parts.Wait(); cl.Close() })
	if g.How == "transaction" || g.How == "transactions" {
		return s.transact(ctx, g, topic)
	}
	return nil
}

// transact leaves a transaction open once all is broken, or ends each within seconds.
func (s *standstill) transact(ctx context.Context, g StandGroup, topic string) error {
	cl, err := s.client(kgo.TransactionalID(g.Group+"-tx"), kgo.TransactionTimeout(14*time.Minute))
	if err != nil {
		return err
	}
	s.wg.Go(func() {
		defer cl.Close()
		for ctx.Err() == nil {
			if cl.BeginTransaction() != nil {
				return
			}
			_ = cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: 1, Value: []byte("x")}).FirstErr()
			if g.How == "transaction" && s.isBroken() {
				<-ctx.Done()
				return
			}
			_ = sleep(ctx, 4*time.Second)
			_ = cl.EndTransaction(ctx, kgo.TryCommit)
		}
	})
	return nil
}

func (s *standstill) options(ctx context.Context, g StandGroup, topic, id string) []kgo.Opt {
	if g.Protocol == "consumer" && (g.How != "half-moved" || !strings.HasSuffix(id, "-0")) {
		ctx = context.WithValue(ctx, "opt_in_kafka_next_gen_balancer_beta", true) //nolint:staticcheck // the key franz-go asks for
	}
	opts := []kgo.Opt{
		kgo.WithContext(ctx), kgo.ConsumerGroup(g.Group), kgo.ConsumeTopics(topic), kgo.ClientID(id), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	}
	if g.How == "transaction" || g.How == "transactions" {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if g.How == "quota" { // one answer should not use up the quota of a minute
		opts = append(opts, kgo.FetchMaxBytes(20000), kgo.FetchMaxPartitionBytes(5000))
	}
	if g.How == "sink" {
		return append(opts, kgo.DisableAutoCommit())
	}
	return append(opts, kgo.AutoCommitMarks(), kgo.AutoCommitInterval(time.Duration(g.CommitMS)*time.Millisecond))
}

// consume runs one franz-go consumer that behaves as the form says.
func (s *standstill) consume(ctx context.Context, g StandGroup, topic string, i int) error {
	cl, err := s.client(s.options(ctx, g, topic, fmt.Sprintf("%s-%d", g.Group, i))...)
	if err != nil {
		return err
	}
	s.wg.Go(func() {
		defer cl.CloseAllowingRebalance()
		filed := time.Now()
		var paused atomic.Bool
		for ctx.Err() == nil {
			fs := cl.PollRecords(ctx, 50)
			s.handle(ctx, g, cl, fs)
			if g.How == "sink" && time.Since(filed) > 100*time.Second {
				_ = cl.CommitUncommittedOffsets(ctx)
				filed = time.Now()
			}
			if g.How == "pause" && s.isBroken() && !paused.Swap(true) {
				_ = sleep(ctx, time.Minute)
			}
		}
	})
	return nil
}

// share runs the consumers of a share group. A slow one needs longer for a batch than the
// 30 s that Kafka waits.
func (s *standstill) share(ctx context.Context, g StandGroup, topic string) error {
	for i := range g.Members {
		cl, err := s.client(
			kgo.ShareGroup(g.Group), kgo.ConsumeTopics(topic), kgo.ClientID(fmt.Sprintf("%s-%d", g.Group, i)),
			kgo.ShareMaxRecords(50), kgo.ShareMaxRecordsStrict(), kgo.ConnIdleTimeout(10*time.Minute),
		)
		if err != nil {
			return err
		}
		s.wg.Go(func() {
			defer cl.Close()
			for ctx.Err() == nil {
				if cl.PollFetches(ctx).NumRecords() > 0 && g.How == "share-slow" && s.isBroken() {
					_ = sleep(ctx, 40*time.Second)
				}
			}
		})
	}
	return nil
}

// restart runs a consumer that is ended and started again: by a record, as often as it reads
// it and later each time, as Kubernetes does; or by somebody who deploys a version and then
// goes back to the one before.
func (s *standstill) restart(ctx context.Context, g StandGroup, topic string, i int) {
	wait := 10 * time.Second
	for lives := 0; ctx.Err() == nil; lives++ {
		life, end := context.WithCancel(ctx)
		cl, err := s.client(s.options(life, g, topic, fmt.Sprintf("%s-%d", g.Group, i))...)
		if err != nil {
			end()
			return
		}
		if g.How == "redeployed" {
			wait = 3 * time.Second
			s.wg.Go(func() { s.endAfter(life, time.Duration(5*i+30*lives)*time.Second, lives < 2, cl, end) })
		}
		for life.Err() == nil {
			cl.PollRecords(life, 50).EachRecord(func(r *kgo.Record) {
				if g.How == "crash" && s.isBroken() && r.Partition == 0 {
					if !g.Silent {
						cl.CloseAllowingRebalance()
					}
					end()
				}
				if life.Err() == nil {
					cl.MarkCommitRecords(r)
				}
			})
		}
		end()
		cl.CloseAllowingRebalance()
		_ = sleep(ctx, wait)
		wait = min(2*wait, 5*time.Minute)
	}
}

// endAfter closes a consumer some time after all breaks, as a deploy does.
func (s *standstill) endAfter(life context.Context, after time.Duration, ends bool, cl *kgo.Client, end func()) {
	select {
	case <-life.Done():
		return
	case <-s.broken:
	}
	if !ends || sleep(life, after) != nil {
		return
	}
	cl.CloseAllowingRebalance()
	end()
}

func (s *standstill) handle(ctx context.Context, g StandGroup, cl *kgo.Client, fs kgo.Fetches) {
	broken := s.isBroken()
	fs.EachRecord(func(r *kgo.Record) {
		switch {
		case broken && (g.How == "poison" || g.How == "paused") && r.Partition == 0:
			return // never done, never committed
		case broken && g.How == "hangs":
			_ = sleep(ctx, time.Hour)
		case g.How == "hot" || g.How == "slow" || g.How == "retention":
			_ = sleep(ctx, time.Second/workRate)
		}
		if g.How != "sink" {
			cl.MarkCommitRecords(r)
		}
	})
}

// leaver is a consumer with another subscription under the same group id, which goes.
func (s *standstill) leaver(ctx context.Context, g StandGroup) error {
	other := g
	other.How, other.Partitions = "healthy", 2
	topic := g.Group + "-other"
	if err := s.c.CreateTopic(ctx, topic, other.Partitions, 1); err != nil {
		return err
	}
	if err := s.write(ctx, other, topic); err != nil {
		return err
	}
	own, leave := context.WithCancel(ctx)
	if err := s.consume(own, other, topic, 9); err != nil {
		leave()
		return err
	}
	s.breaks = append(s.breaks, func() error { leave(); return nil })
	return nil
}

// process runs the consumers of another library. They are told what to do when all breaks.
func (s *standstill) process(ctx context.Context, g StandGroup, topic string) error {
	spec := clientSpec{name: g.Group, topic: topic, protocol: g.Protocol, library: g.Client, times: timeouts{
		session: 45 * time.Second, heartbeat: 3 * time.Second, maxPoll: 5 * time.Minute, commit: time.Duration(g.CommitMS) * time.Millisecond,
	}}
	for i := range g.Members {
		spec.members = append(spec.members, fmt.Sprintf("%s/%s-%d", g.Group, g.Group, i))
	}
	p, err := s.c.startClients(ctx, spec)
	if err != nil {
		return err
	}
	s.wg.Go(func() {
		<-ctx.Done()
		end, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
		defer cancel()
		_ = p.close(end)
	})
	command, to := "stall %s 1200000", g.Members
	switch g.How {
	case "paused":
		command = "pause %s 0"
	case "blocks": // one hangs, and the others wait for it as soon as the group rebalances
		to = 1
		s.breaks = append(s.breaks, func() error { return s.join(ctx, spec) })
	}
	s.breaks = append(s.breaks, func() error {
		var errs []error
		for i := range to {
			errs = append(errs, p.tell(command, fmt.Sprintf("%s-%d", g.Group, i)))
		}
		return errors.Join(errs...)
	})
	return nil
}

// join lets one consumer more join a group, half a minute later.
func (s *standstill) join(ctx context.Context, spec clientSpec) error {
	spec.members = []string{fmt.Sprintf("%s/%s-late", spec.name, spec.name)}
	spec.name += "-late"
	s.wg.Go(func() {
		if sleep(ctx, 30*time.Second) != nil {
			return
		}
		p, err := s.c.startClients(ctx, spec)
		if err != nil {
			s.c.progress(err.Error())
			return
		}
		<-ctx.Done()
		end, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
		defer cancel()
		_ = p.close(end)
	})
	return nil
}

// StandForms is the number of groups that plays each form once.
func StandForms() int { return len(standForms) }
