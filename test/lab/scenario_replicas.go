package lab

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// backlogRecords are 40 MB. A throttled follower takes one fetch of 1 MB every eleven
// seconds, Kafka's window for a throttle: it is behind for minutes.
const backlogRecords = 80

// playUnderMinISR makes replicas of a partition fall behind and keeps them there by a
// replication throttle. A throttle spares replicas in sync, so they must fall behind first;
// and while writes are refused a replica catches up within a second, so that comes last.
func playUnderMinISR(ctx context.Context, r *run) error {
	topic, all := r.name(r.p.Topic, "orders"), []int32{1, 2, 3}
	replicas := all
	if r.p.How == "reassignment" {
		replicas = all[:1]
	}
	if err := r.c.create(ctx, topic, 1, func(int) []int32 { return replicas }); err != nil {
		return err
	}
	adm := kadm.NewClient(r.c.client)
	err := setTopic(ctx, adm, topic, map[string]string{"min.insync.replicas": "2", "leader.replication.throttled.replicas": "*", "follower.replication.throttled.replicas": "*"})
	if err != nil {
		return err
	}
	r.t.Subject.Topic = topic
	r.t.Parameters = map[string]any{"min_insync_replicas": 2, "throttle_bytes_per_second": 1}
	if err := sleep(ctx, r.alone()); err != nil {
		return err
	}
	if err := r.c.writeAll(ctx, topic); err != nil {
		return fmt.Errorf("writing before the fault: %w", err)
	}
	r.at(EventReady, "writes to topic %s with acks=all succeed", topic)
	r.repair = func(ctx context.Context) error {
		if err := throttle(ctx, adm, "", all...); err != nil {
			return err
		}
		if err := r.c.PreferredElection(ctx); err != nil {
			return err
		}
		r.at(EventReturn, "the throttle is gone and all replicas are in sync")
		return nil
	}
	if err := throttle(ctx, adm, "1", all...); err != nil {
		return err
	}
	if r.p.How == "reassignment" {
		err = r.reassign(ctx, adm, topic, all)
	} else {
		err = r.leaveBehind(ctx, topic, 2)
		if err == nil {
			r.t.Parameters["min_insync_replicas"] = 3
			err = setTopic(ctx, adm, topic, map[string]string{"min.insync.replicas": "3"})
		}
	}
	if err != nil {
		return err
	}
	err = pollWithin(ctx, 30*time.Second, time.Second, "a refused write", func(ctx context.Context) (bool, error) {
		return errors.Is(r.c.writeAll(ctx, topic), kerr.NotEnoughReplicas), nil
	})
	if err != nil {
		return err
	}
	if err := r.countPartitions(ctx); err != nil {
		return err
	}
	r.at(EventEffect, "a write with acks=all got NOT_ENOUGH_REPLICAS")
	return r.keepWriting(ctx, topic)
}

// keepWriting is the application that goes on trying.
func (r *run) keepWriting(ctx context.Context, topic string) error {
	refused := 0
	for end := time.Now().Add(faultSettles); time.Now().Before(end); {
		if errors.Is(r.c.writeAll(ctx, topic), kerr.NotEnoughReplicas) {
			refused++
		}
		if err := sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	r.t.Observed["refused_writes"] = float64(refused)
	return nil
}

// leaveBehind freezes a follower until the leader, broker 1, drops it, and writes what it
// then lacks.
func (r *run) leaveBehind(ctx context.Context, topic string, follower int) error {
	r.at(EventFault, "broker %d stands still for a moment and is throttled to 1 byte a second; min.insync.replicas becomes 3", follower)
	limited, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	b, _ := r.c.brokerNow(follower)
	var frozen error
	records := 0
	err := r.c.fill(limited, topic, 5*time.Millisecond, func() bool {
		if records == 0 { // the producer knows the leader now and needs no frozen broker
			frozen = b.Signal(syscall.SIGSTOP)
		}
		records++
		return frozen != nil || records == backlogRecords
	})
	if err = errors.Join(err, frozen); err == nil {
		err = poll(limited, 200*time.Millisecond, "the follower to be out of sync (needs --set replica.lag.time.max.ms=3000)", func(ctx context.Context) (bool, error) {
			v, err := topicFrom(ctx, r.c.client.Broker(1), topic)
			return err == nil && len(v.Partitions[0].ISR) == 2, nil
		})
	}
	return errors.Join(err, b.Signal(syscall.SIGCONT))
}

// reassign gives the partition two more replicas, which come no further than the throttle lets them.
func (r *run) reassign(ctx context.Context, adm *kadm.Client, topic string, replicas []int32) error {
	records := 0
	if err := r.c.fill(ctx, topic, 5*time.Millisecond, func() bool { records++; return records == backlogRecords }); err != nil {
		return err
	}
	var req kadm.AlterPartitionAssignmentsReq
	req.Assign(topic, 0, replicas)
	resp, err := adm.AlterPartitionAssignments(ctx, req)
	if err == nil {
		err = resp.Error()
	}
	if err != nil {
		return fmt.Errorf("reassigning topic %s: %w", topic, err)
	}
	r.at(EventFault, "topic %s gets two more replicas, throttled to 1 byte a second", topic)
	return nil
}

// writeAll writes one record that all replicas in sync must have, and does not try again.
func (c *Cluster) writeAll(ctx context.Context, topic string) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.bootstrap()...), kgo.ClientID("orders-app"), kgo.RecordRetries(0), kgo.DisableIdempotentWrite(),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordDeliveryTimeout(3*time.Second))
	if err != nil {
		return fmt.Errorf("making the producer: %w", err)
	}
	defer cl.Close()
	return cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("kafka-lab")}).FirstErr()
}

func setTopic(ctx context.Context, adm *kadm.Client, topic string, settings map[string]string) error {
	var set []kadm.AlterConfig
	for k, v := range settings {
		set = append(set, kadm.AlterConfig{Name: k, Value: &v})
	}
	all, err := adm.AlterTopicConfigs(ctx, set, topic)
	for _, one := range all {
		err = errors.Join(err, one.Err)
	}
	if err != nil {
		return fmt.Errorf("setting up topic %s: %w", topic, err)
	}
	return nil
}

// throttle sets the replication rate of some brokers, in bytes a second; "" takes it away.
func throttle(ctx context.Context, adm *kadm.Client, rate string, brokers ...int32) error {
	var set []kadm.AlterConfig
	for _, key := range []string{"leader.replication.throttled.rate", "follower.replication.throttled.rate"} {
		a := kadm.AlterConfig{Name: key, Value: &rate}
		if rate == "" {
			a = kadm.AlterConfig{Op: kadm.DeleteConfig, Name: key}
		}
		set = append(set, a)
	}
	all, err := adm.AlterBrokerConfigs(ctx, set, brokers...)
	for _, one := range all {
		err = errors.Join(err, one.Err)
	}
	if err != nil {
		return fmt.Errorf("setting the replication throttle: %w", err)
	}
	return nil
}
