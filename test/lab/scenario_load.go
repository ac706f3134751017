package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Forms that only look like their scenario's fault.
const (
	howBusy     = "busy"
	howRestart  = "restart"
	howPeriodic = "periodic"
)

const topicSilent = "topic-silent"

// loadScenarios slow a broker down instead of loading the machine.
func loadScenarios() []Scenario {
	return []Scenario{
		{Name: "broker-overloaded", Class: "broker-overloaded", MinBrokers: 3, Hows: []string{"queue", "disk", "followers", howBusy},
			Text: "20 producers share one request handler; disk: an fsync takes 120 ms (both need strace); followers: a follower stutters; busy: steady writes, no fault", play: playOverload},
		{Name: "isr-flapping", Class: "isr-flapping", MinBrokers: 3, Hows: []string{"follower", "leader", howRestart},
			Text: "a follower is frozen four times; leader: bursts of slow writes keep fetches waiting (needs strace); restart: a broker is killed and started, no flapping", play: playFlapping},
		{Name: "unclean-election", Class: "unclean-election", MinBrokers: 3,
			Text: "a partition's only in-sync replica stops, and one that lacks records is elected", play: playUncleanElection},
		{Name: topicSilent, Class: topicSilent, MinBrokers: 1, Hows: []string{"stopped", "rejected", howPeriodic},
			Text: "a topic's steady producer stops; rejected: max.message.bytes is lowered under it; periodic: a job is between runs, no fault", play: playSilentTopic},
	}
}

// repeat calls step, with pauses, until stop is called or the run ends.
func (r *run) repeat(ctx context.Context, pause time.Duration, step func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for step(ctx); sleep(ctx, pause) == nil; {
			step(ctx)
		}
	})
	stop = func() { cancel(); wg.Wait() }
	r.undo(func(context.Context) error { stop(); return nil })
	return stop
}

// startProducers starts n producers, each of which waits for one record's answer before the next.
func (r *run) startProducers(ctx context.Context, topic string, n int, acks kgo.Acks, pause time.Duration) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	for range n {
		cl, err := kgo.NewClient(kgo.SeedBrokers(r.c.bootstrap()...), kgo.ClientID("orders-app"), kgo.RequiredAcks(acks), kgo.DisableIdempotentWrite(),
			kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
		if err != nil {
			cancel()
			return nil, fmt.Errorf("making the producer: %w", err)
		}
		r.undo(func(context.Context) error { cl.Close(); return nil })
		r.repeat(ctx, pause, func(ctx context.Context) { cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: make([]byte, 2000)}) })
	}
	return cancel, nil
}

// createSubject makes the run's topic, with one partition.
func (r *run) createSubject(ctx context.Context, base string, settings map[string]string, replicas ...int32) (string, error) {
	topic := r.name(r.p.Topic, base)
	r.t.Subject.Topic = topic
	if err := r.c.create(ctx, topic, 1, func(int) []int32 { return replicas }); err != nil || settings == nil {
		return topic, err
	}
	return topic, setTopic(ctx, kadm.NewClient(r.c.client), topic, settings)
}

// flushEachWrite costs one fsync a write on 3.9, three on 4.4.
var flushEachWrite = map[string]string{"flush.messages": "1"}

// slowDisk delays each fsync of a broker's request threads until the run ends.
func (r *run) slowDisk(ctx context.Context, broker int, delay time.Duration) error {
	b, _ := r.c.brokerNow(broker)
	args := []string{"-qq", "-o", os.DevNull, "-e", "trace=fsync,fdatasync", "-e", fmt.Sprintf("inject=fsync,fdatasync:delay_enter=%d", delay.Microseconds())}
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/comm", b.PID))
	for _, path := range threads {
		if name, _ := os.ReadFile(path); strings.HasPrefix(string(name), "data-plane") {
			args = append(args, "-p", filepath.Base(filepath.Dir(path)))
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	r.undo(func(context.Context) error { cancel(); return nil })
	cmd := exec.CommandContext(ctx, "strace", args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	ended := make(chan error, 1)
	go func() {
		out, err := cmd.CombinedOutput()
		ended <- fmt.Errorf("slowing the disk of broker %d with strace: %w: %s", broker, err, out)
	}()
	select {
	case err := <-ended:
		return err
	case <-time.After(time.Second):
		r.undo(func(context.Context) error { <-ended; return nil }) //nolint:errcheck // it ends by our signal
		return nil
	}
}

func (c *Cluster) pauseBroker(ctx context.Context, id int, d time.Duration) error {
	b, _ := c.brokerNow(id)
	return errors.Join(b.Signal(syscall.SIGSTOP), sleep(ctx, d), b.Signal(syscall.SIGCONT))
}

// warmUp waits until no broker has just started: what happens then is put down to the start.
func (r *run) warmUp(ctx context.Context) error {
	return poll(ctx, time.Second, "the brokers to have run for two minutes", func(ctx context.Context) (bool, error) {
		starts, err := r.c.latest(ctx, `java_lang_Runtime_StartTime{job!="kafka-client"}`)
		return len(starts) > 0 && !slices.ContainsFunc(starts, func(s series) bool { return time.Since(time.UnixMilli(int64(s.points[0].Value))) < 2*time.Minute }), err
	})
}

func playOverload(ctx context.Context, r *run) error {
	if err := r.warmUp(ctx); err != nil {
		return err
	}
	form := map[string]struct {
		replicas  []int32
		producers int
		fsync     time.Duration
	}{
		"queue": {[]int32{2}, 20, 7 * time.Millisecond}, "disk": {[]int32{2}, 3, 120 * time.Millisecond},
		"followers": {[]int32{1, 3}, 8, 0}, howBusy: {[]int32{3, 1}, 4, 0},
	}[r.p.How]
	var settings map[string]string
	if form.fsync > 0 {
		settings = flushEachWrite
	}
	topic, err := r.createSubject(ctx, "clicks", settings, form.replicas...)
	if err != nil {
		return err
	}
	r.t.Subject.Broker = int(form.replicas[0])
	r.t.Parameters = map[string]any{"producers": form.producers, "fsync_ms": form.fsync.Milliseconds()}
	r.at(EventReady, "broker %d leads topic %s", r.t.Subject.Broker, topic)
	if form.fsync > 0 {
		if err := r.slowDisk(ctx, r.t.Subject.Broker, form.fsync); err != nil {
			return err
		}
	}
	if r.p.How == "followers" {
		r.repeat(ctx, 80*time.Millisecond, func(ctx context.Context) { _ = r.c.pauseBroker(ctx, 3, 700*time.Millisecond) })
	}
	if _, err := r.startProducers(ctx, topic, form.producers, kgo.AllISRAcks(), 100*time.Millisecond); err != nil {
		return err
	}
	r.at(EventFault, "%d producers write (%s)", form.producers, r.p.How)
	return sleep(ctx, 85*time.Second)
}

func playFlapping(ctx context.Context, r *run) error {
	if err := errors.Join(r.warmUp(ctx), r.feed(ctx, r.name("", "orders"))); err != nil {
		return err
	}
	r.at(EventReady, "every broker leads and follows")
	const stall = 7 * time.Second // over replica.lag.time.max.ms, under broker.session.timeout.ms
	round := func() error { return r.c.pauseBroker(ctx, 3, stall) }
	switch r.p.How {
	case howRestart:
		r.at(EventFault, "SIGKILL to broker 3")
		return errors.Join(r.c.StopBroker(ctx, 3, syscall.SIGKILL), r.c.StartBroker(ctx, 3), r.c.PreferredElection(ctx))
	case "leader":
		topic, err := r.createSubject(ctx, "clicks", flushEachWrite, 2)
		if err = errors.Join(err, r.slowDisk(ctx, 2, 160*time.Millisecond)); err != nil {
			return err
		}
		round = func() error {
			stop, err := r.startProducers(ctx, topic, 12, kgo.LeaderAck(), time.Millisecond)
			if err != nil {
				return err
			}
			time.AfterFunc(stall, stop)
			return sleep(ctx, 2*stall)
		}
	}
	r.at(EventFault, "the %s stalls four times", r.p.How)
	for range 4 {
		if err := errors.Join(round(), sleep(ctx, 10*time.Second)); err != nil {
			return err
		}
	}
	return nil
}

func playUncleanElection(ctx context.Context, r *run) error {
	topic, err := r.createSubject(ctx, "payments", map[string]string{"unclean.leader.election.enable": "true"}, 2, 3)
	if err != nil {
		return err
	}
	r.at(EventReady, "topic %s is on brokers 2 and 3", topic)
	r.restartBrokersLater()
	if err := errors.Join(r.c.StopBroker(ctx, 3, syscall.SIGTERM), sleep(ctx, 10*time.Second), r.c.client.ProduceSync(ctx, record(topic, 0)).FirstErr()); err != nil {
		return err
	}
	r.at(EventFault, "broker 2 stops with a record that broker 3 lacks, and broker 3 starts")
	if err := errors.Join(r.c.StopBroker(ctx, 2, syscall.SIGTERM), r.c.StartBroker(ctx, 3)); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, 6*time.Minute) // unclean.leader.election.interval.ms
	defer cancel()
	err = poll(limited, time.Second, "broker 3 to lead", func(ctx context.Context) (bool, error) {
		v, err := r.c.topic(ctx, topic)
		return err == nil && v.Partitions[0].Leader == 3, nil
	})
	if err != nil {
		return err
	}
	r.at(EventEffect, "broker 3 leads %s-0 without that record", topic)
	return sleep(ctx, 10*time.Second)
}

// playSilentTopic backdates an hour of records, which gives the topic a schedule at once.
func playSilentTopic(ctx context.Context, r *run) error {
	topic, err := r.createSubject(ctx, "invoices", nil, 1)
	if err != nil {
		return err
	}
	every := 5 * time.Second
	if r.p.How == howPeriodic {
		every = 10 * time.Minute
	}
	var past []*kgo.Record
	for ago := time.Hour; ago >= 0; ago -= every {
		rec := record(topic, 0)
		rec.Timestamp = now().Add(-ago)
		past = append(past, rec)
	}
	if err := r.c.client.ProduceSync(ctx, past...).FirstErr(); err != nil {
		return fmt.Errorf("writing to topic %s: %w", topic, err)
	}
	r.at(EventReady, "topic %s has a record for every %s", topic, every)
	if r.p.How == "rejected" {
		_, err := r.startProducers(ctx, topic, 1, kgo.AllISRAcks(), time.Second)
		if err = errors.Join(err, setTopic(ctx, kadm.NewClient(r.c.client), topic, map[string]string{"max.message.bytes": "1000"})); err != nil {
			return err
		}
	}
	r.at(EventFault, "no more records arrive (%s)", r.p.How)
	return sleep(ctx, 130*time.Second)
}
