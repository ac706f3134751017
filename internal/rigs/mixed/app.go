package mixed

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// app is a running group: what a form's script acts on. The first step that fails cancels
// ctx with its error, which ends the script's waits and becomes the group's doubt.
type app struct {
	Group
	form    form
	stage   *drawStage
	ctx     context.Context
	cancel  context.CancelCauseFunc
	members []consumer
	proxy   *lab.Proxy
	syncer  *lateSyncer
	faulty  atomic.Bool   // from the moment of the fault
	work    time.Duration // a record, for consumers that start from now on
}

func (a *app) check(doing string, err error) {
	if err != nil {
		a.cancel(fmt.Errorf("%s: %w", doing, err))
	}
}

func (a *app) sleep(s stage.Seconds) bool      { return stage.Sleep(a.ctx, s.Duration()) }
func (a *app) waitUntil(at stage.Seconds) bool { return a.stage.WaitUntil(a.ctx, at) }
func (a *app) totalRate() float64              { return a.Rate * float64(a.Partitions) }

func (a *app) allPartitions() []int32 {
	all := make([]int32, a.Partitions)
	for i := range all {
		all[i] = int32(i)
	}
	return all
}

func (a *app) createTopics() []string {
	topics := []string{a.topic()}
	if a.form.otherTopic || a.form.wide {
		topics = append(topics, a.otherTopic())
	}
	for _, topic := range topics {
		_, err := a.stage.Admin.CreateTopic(a.ctx, int32(a.Partitions), -1, a.form.topicConfig, topic)
		a.check("creating "+topic, err)
		a.stage.Producer.SetRate(topic, a.allPartitions(), a.Rate, a.Timestamps)
	}
	return topics
}

// startConsumer returns nil once the script has ended.
func (a *app) startConsumer(topic string) consumer {
	if a.ctx.Err() != nil {
		return nil
	}
	s := a.form.settings
	s.ownProcess = s.pods || s.ownProcess && (len(a.members) == 0 || a.form.wide)
	if s.proxied && a.proxy == nil {
		var err error
		if a.proxy, err = a.stage.Cluster.OpenProxy(0); err != nil {
			a.check("starting a proxy", err)
			return nil
		}
		context.AfterFunc(a.ctx, func() { _ = a.proxy.Close() })
		a.proxy.DelaySyncGroup(s.syncDelay)
		s.bootstrap = a.proxy.Bootstrap()
	}
	if a.form.wide {
		topic += "," + a.otherTopic()
	}
	c, err := a.stage.hosts.startConsumer(a.ctx, a.Group, topic, s)
	a.check("starting a consumer", err)
	a.tell(c, work, a.work)
	return c
}

func (a *app) startMembers() {
	for a.Library != stage.Connect && len(a.members) < a.Members { // the worker starts its own tasks
		a.members = append(a.members, a.startConsumer(a.topic()))
	}
	a.waitForMembers(a.Members)
}

func (a *app) closeMembers() {
	a.tellAll(closeConsumer, 0)
	a.members = nil
	a.waitForMembers(0)
}

// waitForMembers waits until exactly n members have partitions of the group's topic.
func (a *app) waitForMembers(n int) {
	const patience = 5 * time.Minute
	for begin := time.Now(); a.sleep(2); {
		state, readers, err := a.countReaders()
		if (state == "Stable" || state == "Empty") && readers == n {
			return
		}
		if time.Since(begin) > patience {
			a.check(fmt.Sprintf("waiting for %d members", n), errors.Join(err, fmt.Errorf("state %q with %d after %s", state, readers, patience)))
		}
	}
}

func (a *app) countReaders() (state string, n int, err error) {
	if a.KIP848 {
		groups, err := a.stage.Admin.DescribeConsumerGroups(a.ctx, a.Name)
		return groups[a.Name].State, len(groups[a.Name].Members), err
	}
	groups, err := a.stage.Admin.DescribeGroups(a.ctx, a.Name)
	for _, m := range groups[a.Name].Members {
		if assigned, ok := m.Assigned.AsConsumer(); ok && len(assigned.Topics) > 0 && (a.form.wide || assigned.Topics[0].Topic == a.topic()) {
			n++
		}
	}
	return groups[a.Name].State, n, err
}

func (a *app) tell(c consumer, v verb, d time.Duration) {
	if a.ctx.Err() == nil {
		a.check("telling a consumer to "+string(v), c.tell(v, d))
	}
}

func (a *app) tellAll(v verb, d time.Duration) {
	for _, c := range a.members {
		a.tell(c, v, d)
	}
}

// signal reaches the first member, which needs a process of its own.
func (a *app) signal(sig syscall.Signal) {
	a.check("signalling a consumer", a.members[0].(hostedConsumer).host.Signal(sig))
}

func (a *app) setRate(rate float64, partitions ...int32) {
	a.stage.Producer.SetRate(a.topic(), partitions, rate, a.Timestamps)
}

func (a *app) newRecords(each int, partitions ...int32) (records []*kgo.Record) {
	for _, p := range partitions {
		for range each {
			records = append(records, stage.NewRecord(stage.TopicPartition{Topic: a.topic(), Partition: p}, a.Timestamps))
		}
	}
	return records
}

func (a *app) writeToEach(n int) {
	a.check("writing records", a.stage.Producer.Client.ProduceSync(a.ctx, a.newRecords(n, a.allPartitions()...)...).FirstErr())
}

func (a *app) writePoison() {
	r := stage.NewRecord(stage.TopicPartition{Topic: a.topic(), Partition: 0}, a.Timestamps)
	r.Value = []byte("not JSON")
	a.check("writing a bad record", a.stage.Producer.Client.ProduceSync(a.ctx, r).FirstErr())
}

func (a *app) writeTransaction(commit bool, partitions ...int32) {
	if end := a.beginTransaction("", partitions...); commit {
		end()
	}
}

// beginTransaction writes five records to each partition, and returns what commits them.
func (a *app) beginTransaction(id string, partitions ...int32) (commit func()) {
	// 15 minutes is the most that brokers allow by default.
	client, err := stage.NewProducerClient(a.stage.Cluster.Info(), kgo.TransactionalID(a.Name+".tx"+id), kgo.TransactionTimeout(15*time.Minute))
	if err != nil {
		a.check("starting a transactional producer", err)
		return func() {}
	}
	context.AfterFunc(a.ctx, client.Close)
	a.check("beginning a transaction", client.BeginTransaction())
	a.check("writing in a transaction", client.ProduceSync(a.ctx, a.newRecords(5, partitions...)...).FirstErr())
	return func() { a.check("committing a transaction", client.EndTransaction(a.ctx, kgo.TryCommit)) }
}

func (a *app) offsetsAt(topic string, at int64) (offsets kadm.Offsets) {
	for _, p := range a.allPartitions() {
		offsets.AddOffset(topic, p, at, -1)
	}
	return offsets
}

func (a *app) commitOffsets(topic string, at int64) {
	a.check("committing offsets", a.stage.Admin.CommitAllOffsets(a.ctx, a.Name, a.offsetsAt(topic, at)))
}

func (a *app) deleteRecords() {
	const highWatermark = -1
	deleted, err := a.stage.Admin.DeleteRecords(a.ctx, a.offsetsAt(a.topic(), highWatermark))
	a.check("deleting records", errors.Join(err, deleted.Error()))
}

func (a *app) setQuota(bytesPerSecond float64) {
	altered, err := a.stage.Admin.AlterClientQuotas(a.ctx, []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &a.Name}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: float64(int(bytesPerSecond))}},
	}})
	for _, q := range altered {
		err = errors.Join(err, q.Err)
	}
	a.check("setting a quota", err)
}
