package mixed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// Reports plays the public incidents of docs/maintainers/reports.md side by side.
const Reports Scenario = "reports"

// An incident is asked about twice. Incidents begin reportGap apart.
const firstAsk, secondAsk, reportGap stage.Seconds = 180, 420, 5

func reportForms() []form {
	return fillReportDefaults([]form{{
		name: "session-limit", libraries: []stage.Library{stage.Sarama}, members: 2, play: deployLongSession,
		accepted: []diagnose.Class{diagnose.ClientMisconfigured}, proofs: []proof{allStall},
	}, {
		name: "commit-metadata", prepare: commitWithMetadata,
		accepted: []diagnose.Class{diagnose.ClientMisconfigured, diagnose.LimitReached}, proofs: []proof{allStall},
	}, {
		name: "commit-each", prepare: commitEachRecord, play: func(a *app) { a.setRate(15, a.allPartitions()...) },
		accepted: []diagnose.Class{diagnose.LagStableGroup}, proofs: []proof{commitsGoOn, lagGrows},
	}, {
		name: "oversized-fetch", libraries: []stage.Library{stage.Librdkafka}, play: writeLargeRecord,
		settings: settings{properties: "message.max.bytes=100000 fetch.max.bytes=100000 receive.message.max.bytes=200000"},
		accepted: []diagnose.Class{diagnose.StuckPartition}, proofs: []proof{firstStalls},
	}, {
		name: "unknown-schema", members: 2, play: rejoinAfterPoison,
		accepted: []diagnose.Class{diagnose.CrashLoop}, proofs: []proof{firstStalls, repeats(crashed, 10)},
	}, {
		name: "shared-group-id", libraries: []stage.Library{stage.KafkaJS}, otherTopic: true, play: func(a *app) { a.startConsumer(a.otherTopic()) },
		accepted: []diagnose.Class{diagnose.UnownedPartition}, proofs: []proof{someStall},
	}, {
		name: "stale-offset", rate: 0.5, prepare: resumeAtStaleOffset, play: visitGroup,
		accepted: []diagnose.Class{diagnose.OffsetRewound}, proofs: []proof{rewinds},
	}, {
		name: "source-deleted", libraries: []stage.Library{stage.Streams}, commits: streamsCommits, play: deleteTopic,
		accepted: []diagnose.Class{diagnose.TopicMissing},
	}, {
		name: "backdated", libraries: []stage.Library{stage.Spring}, timestamps: stage.OldTimestamps, play: backfillForever,
		topicConfig: map[string]*string{"retention.ms": new("86400000")}, settings: settings{properties: "max.partition.fetch.bytes=16384"},
		accepted: []diagnose.Class{diagnose.RecordsExpiring, diagnose.OffsetOutOfRange}, proofs: []proof{losesRecords},
	}, {
		name: "batch-too-large", askTopic: true, topicConfig: map[string]*string{"max.message.bytes": new("10000")},
		play:     func(a *app) { a.writeRefused(120, kerr.MessageTooLarge) },
		accepted: []diagnose.Class{diagnose.WritesRejected}, proofs: []proof{writesFall},
	}, {
		name: "timestamp-limit", askTopic: true, timestamps: stage.OldTimestamps, play: limitTimestamps,
		accepted: []diagnose.Class{diagnose.WritesRejected}, proofs: []proof{writesFall},
	}, {
		name: "shared-transactional-id", askTopic: true, libraries: []stage.Library{stage.Librdkafka}, otherTopic: true,
		prepare: startTransactions, play: func(a *app) { a.transactForever(a.otherTopic(), 1) },
		accepted: []diagnose.Class{diagnose.WritesRejected, diagnose.ClientMisconfigured}, proofs: []proof{writesFall},
	}})
}

func fillReportDefaults(forms []form) []form {
	for i := range forms {
		f := &forms[i]
		f.deadline, f.needsTimestamps, f.tolerated, f.members = firstAsk, true, troubles, max(f.members, 1)
		if f.libraries == nil {
			f.libraries = []stage.Library{stage.Franz}
		}
		if f.rate == 0 {
			f.rate = 2
		}
	}
	return forms
}

// selectReportForms gives the named incidents, or else the first set, and the time between their starts.
func selectReportForms(names []string) ([]form, stage.Seconds) {
	if len(names) == 0 {
		return reportForms(), reportGap
	}
	isUnnamed := func(f form) bool { return !slices.Contains(names, f.name) }
	first, second := slices.DeleteFunc(reportForms(), isUnnamed), secondReportForms()
	if slices.Contains(names, secondSet) {
		return append(first, second...), secondReportGap
	}
	return append(first, slices.DeleteFunc(second, isUnnamed)...), reportGap
}

// drawReports adds each incident once, and steady groups for the rest.
func (p *Plan) drawReports(r *rand.Rand, s Spec, numbers []int) error {
	forms, gap := selectReportForms(s.Forms)
	if needed := p.WarmUp + stage.Seconds(len(forms))*gap + secondAsk; len(forms) > len(numbers) || needed > p.Length {
		return fmt.Errorf("%d incidents need as many groups, and a length of %s", len(forms), needed.Duration())
	}
	for i, f := range forms {
		g := drawGroup(r, f, numbers[i]+1)
		g.FaultAt = p.WarmUp + stage.Seconds(i)*gap
		g.ScoredFrom, g.AskAt = g.FaultAt+firstAsk, []stage.Seconds{g.FaultAt + firstAsk, g.FaultAt + secondAsk}
		p.Groups = append(p.Groups, g)
	}
	steady := findForm(string(stage.Franz))
	for _, number := range numbers[len(forms):] {
		g := drawGroup(r, steady, number+1)
		p.drawMoments(r, steady, &g)
		p.Groups = append(p.Groups, g)
	}
	return nil
}

func reportFormNames() (names []string) {
	for _, f := range slices.Concat(reportForms(), secondReportForms()) {
		names = append(names, f.name)
	}
	return append(names, secondSet)
}

// findTarget gives what a question names: the group, or its topic where the producers are hit.
func (p Plan) findTarget(group string) lab.Target {
	for _, g := range p.Groups {
		if g.Name == group && findForm(g.Form).askTopic {
			return lab.Target{Topic: g.topic()}
		}
	}
	return lab.Target{Group: group}
}

func deployLongSession(a *app) {
	a.closeMembers()
	a.form.settings.session = 3600 // brokers allow 30 minutes by default
	for range a.Members {
		a.startConsumer(a.topic())
	}
}

// startPollLoop starts the only member, which leaves commits to handle. faulty says whether the fault has begun.
func (a *app) startPollLoop(handle func(c *kgo.Client, records []*kgo.Record, faulty bool), opts ...kgo.Opt) {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(strings.Split(a.stage.Cluster.Info().Bootstrap, ",")...),
		kgo.ConsumerGroup(a.Name), kgo.ConsumeTopics(a.topic()), kgo.DisableAutoCommit())...)
	if err != nil {
		a.check("starting a consumer", err)
		return
	}
	a.stage.hosts.franz.Go(func() {
		defer client.Close()
		for a.ctx.Err() == nil {
			handle(client, client.PollRecords(a.ctx, 50).Records(), a.faulty.Load())
		}
	})
	a.waitForMembers(1)
}

func commitWithMetadata(a *app) {
	oversized := kgo.PreCommitFnContext(a.ctx, func(req *kmsg.OffsetCommitRequest) error {
		for _, topic := range req.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].Metadata = new(strings.Repeat("x", 5000)) // brokers allow 4,096 bytes by default
			}
		}
		return nil
	})
	a.startPollLoop(func(c *kgo.Client, records []*kgo.Record, faulty bool) {
		ctx := a.ctx
		if faulty {
			ctx = oversized
		}
		_ = c.CommitRecords(ctx, records...) // the proof sees from the offsets what was refused
	})
}

// distantConn has a round trip of 50 ms, so that a low rate shows what takes thousands of records a second nearby.
type distantConn struct{ net.Conn }

func (c distantConn) Write(b []byte) (int, error) {
	time.Sleep(50 * time.Millisecond)
	return c.Conn.Write(b)
}

func commitEachRecord(a *app) {
	a.startPollLoop(func(c *kgo.Client, records []*kgo.Record, _ bool) {
		for _, r := range records {
			_ = c.CommitRecords(a.ctx, r) // the next commit covers one that fails
		}
	}, kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		return distantConn{conn}, err
	}))
}

// resumeAtStaleOffset starts a member that resumes partition 0 at an offset of long ago when it rejoins.
func resumeAtStaleOffset(a *app) {
	a.writeToEach(historyRecords / a.Partitions)
	rewound := false
	a.startPollLoop(func(c *kgo.Client, records []*kgo.Record, faulty bool) {
		if faulty {
			stage.Sleep(a.ctx, time.Duration(len(records))*100*time.Millisecond)
		}
		_ = c.CommitRecords(a.ctx, records...) // a rebalance may refuse it
		if _, generation := c.GroupMetadata(); faulty && generation >= 3 && !rewound {
			rewound = true
			c.SetOffsets(map[string]map[int32]kgo.EpochOffset{a.topic(): {0: {Epoch: -1, Offset: 100}}})
		}
	}, kgo.Balancers(kgo.RangeBalancer()))
}

// visitGroup adds a member for half a minute.
func visitGroup(a *app) {
	visitor, err := a.stage.hosts.startFranz(a.ctx, a.Group, a.topic(), settings{}, kgo.Balancers(kgo.RangeBalancer()))
	a.check("starting a consumer", err)
	a.sleep(30)
	a.tell(visitor, closeConsumer, 0)
}

func writeLargeRecord(a *app) {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(a.stage.Cluster.Info().Bootstrap, ",")...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		a.check("starting a producer", err)
		return
	}
	defer client.Close()
	large := &kgo.Record{Topic: a.topic(), Value: []byte(`{"text":"` + strings.Repeat("x", 300_000) + `"}`)}
	a.check("writing a large record", client.ProduceSync(a.ctx, large).FirstErr())
}

func rejoinAfterPoison(a *app) {
	a.writePoison()
	for a.sleep(5) {
		for i, member := range a.members {
			if a.ctx.Err() == nil && !member.alive() {
				a.members[i] = a.startConsumer(a.topic())
			}
		}
	}
}

// stopFeed returns when the lab's producer has written its last record to the topic.
func (a *app) stopFeed() {
	a.setRate(0, a.allPartitions()...)
	stage.Sleep(a.ctx, 2*stage.ProduceEvery)
}

func deleteTopic(a *app) {
	a.stopFeed()
	_, err := a.stage.Admin.DeleteTopic(a.ctx, a.topic())
	a.check("deleting the topic", err)
	a.stage.Producer.Client.PurgeTopicsFromClient(a.topic()) // or its cached metadata fails each sample of the offsets
}

// backfillForever writes every two minutes what the consumer could read in one and a half.
func backfillForever(a *app) {
	a.tellAll(work, 10*time.Millisecond)
	for live := true; live; live = a.sleep(120) {
		a.writeToEach(9000 / a.Partitions)
	}
}

// writeRefused replaces the topic's feed by batches of n records, which the broker must refuse with want.
func (a *app) writeRefused(n int, want error) {
	a.stopFeed()
	client, err := stage.NewProducerClient(a.stage.Cluster.Info(), kgo.ManualFlushing())
	if err != nil {
		a.check("starting a producer", err)
		return
	}
	defer client.Close()
	for stage.Sleep(a.ctx, stage.ProduceEvery) {
		var first kgo.FirstErrPromise
		for _, r := range a.newRecords(n, a.allPartitions()...) {
			client.Produce(a.ctx, r, first.Promise())
		}
		if client.Flush(a.ctx) == nil && !errors.Is(first.Err(), want) {
			a.check("writing", errors.Join(first.Err(), fmt.Errorf("want %w", want)))
		}
	}
}

func limitTimestamps(a *app) {
	a.stopFeed()
	a.setTopicConfig("message.timestamp.before.max.ms", "3600000")
	a.writeRefused(4, kerr.InvalidTimestamp)
}

func startTransactions(a *app) {
	a.stopFeed()
	a.stage.hosts.franz.Go(func() { a.transactForever(a.topic(), 30) })
	a.startMembers()
}

// transactForever is a producer that ends when it is fenced, and is started again after restart.
func (a *app) transactForever(topic string, restart stage.Seconds) {
	for live := true; live; live = a.sleep(restart) {
		err := a.transactUntilError(topic)
		// The error depends on the request that meets the newer epoch.
		if !errors.Is(err, kerr.ProducerFenced) && !errors.Is(err, kerr.InvalidProducerEpoch) && !errors.Is(err, kerr.InvalidTxnState) {
			a.check("writing in a transaction", err)
		}
	}
}

func (a *app) transactUntilError(topic string) error {
	client, err := stage.NewProducerClient(a.stage.Cluster.Info(), kgo.TransactionalID(a.Name+".tx"))
	if err != nil {
		return err
	}
	defer client.Close()
	for err == nil && stage.Sleep(a.ctx, stage.ProduceEvery) {
		records := a.newRecords(4, a.allPartitions()...)
		for _, r := range records {
			r.Topic = topic
		}
		if err = client.BeginTransaction(); err == nil {
			err = client.ProduceSync(a.ctx, records...).FirstErr()
		}
		if err == nil {
			err = client.EndTransaction(a.ctx, kgo.TryCommit)
		}
	}
	return err
}

func someStall(o observed) error {
	for p := range o.Partitions {
		if o.stalls(p) == nil {
			return nil
		}
	}
	return errors.New("no partition stalled")
}

func lagGrows(o observed) error {
	if before, after := o.at(o.ScoredFrom).lag(), o.last().lag(); after < 2*before {
		return fmt.Errorf("the lag went from %d to only %d", before, after)
	}
	return nil
}

// writesFall holds if partition 0 got less than half as much in the two minutes up to the deadline as in those up to the fault.
func writesFall(o observed) error {
	written := func(until stage.Seconds) int64 {
		return o.at(until).Partitions[0].End - o.at(until - 120).Partitions[0].End
	}
	if before, after := written(o.FaultAt), written(o.ScoredFrom); 2*after >= before {
		return fmt.Errorf("writes went from %d to %d in two minutes", before, after)
	}
	return nil
}
