package lab

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	fillRecord = 500 << 10              // bytes: two fit into a follower's fetch
	fillEvery  = 250 * time.Millisecond // 2 MB/s: a small disk is full in two minutes, and somebody may see it coming
	nearlyFull = 0.05                   // of the disk is free
)

// playDiskFull writes to a topic that the broker with the small disk leads.
func playDiskFull(ctx context.Context, r *run) error {
	victim, topic := r.c.Info().SmallDisk, r.name(r.p.Topic, "orders")
	other := victim%len(r.c.Info().Brokers) + 1
	if err := r.c.create(ctx, topic, 2, func(int) []int32 { return []int32{int32(victim), int32(other)} }); err != nil {
		return err
	}
	r.t.Subject.Broker, r.t.Subject.Topic = victim, topic
	r.t.Parameters = map[string]any{"disk_mb": smallDiskMB, "bytes_per_second": int(fillRecord * time.Second / fillEvery)}
	if err := sleep(ctx, r.alone()); err != nil {
		return err
	}
	r.at(EventReady, "broker %d has a disk of %d MB", victim, smallDiskMB)
	r.restartBrokersLater()
	start := r.repair
	r.repair = func(ctx context.Context) error { return errors.Join(r.c.emptyDisk(ctx, topic), start(ctx)) }
	r.at(EventFault, "a producer fills the disk of broker %d", victim)
	limited, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	if r.p.How == "nearly" {
		full := func() bool {
			free, err := r.c.state.freeShare()
			return err != nil || free < nearlyFull
		}
		if err := r.c.fill(limited, topic, fillEvery, full); err != nil {
			return err
		}
		r.at(EventEffect, "less than %.0f %% of the disk is free and the producer pauses", 100*nearlyFull)
		return sleep(ctx, faultSettles)
	}
	gone := func() bool { b, _ := r.c.brokerNow(victim); return !b.Alive() }
	if err := r.c.fill(limited, topic, fillEvery, gone); err != nil {
		return err
	}
	r.note("broker %d ended", victim)
	if err := r.waitCount(ctx, underReplicatedKey); err != nil {
		return err
	}
	r.at(EventEffect, "%.0f partitions are under-replicated", r.t.Observed[underReplicatedKey])
	return sleep(ctx, faultSettles)
}

// fill writes records that do not compress until done says so, which is asked from
// the second record on.
func (c *Cluster) fill(ctx context.Context, topic string, every time.Duration, done func() bool) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.bootstrap()...), kgo.ClientID("kafka-lab-fill"), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite(),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(0), kgo.MaxBufferedRecords(50))
	if err != nil {
		return fmt.Errorf("making the producer: %w", err)
	}
	defer cl.Close()
	noise := make([]byte, fillRecord)
	_, _ = rand.Read(noise)
	if err := cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: noise}).FirstErr(); err != nil {
		return fmt.Errorf("writing to topic %s: %w", topic, err)
	}
	err = poll(ctx, every, "enough data", func(ctx context.Context) (bool, error) {
		cl.TryProduce(ctx, &kgo.Record{Topic: topic, Value: noise}, nil)
		return done(), nil
	})
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	_ = cl.Flush(ctx) // a leader that ended takes no more
	return err
}

// emptyDisk deletes what filled the small disk, as an operator would: a broker does
// not start on a full one.
func (c *Cluster) emptyDisk(ctx context.Context, topic string) error {
	if _, err := kadm.NewClient(c.client).DeleteTopic(ctx, topic); err != nil {
		return fmt.Errorf("deleting topic %s: %w", topic, err)
	}
	if b, _ := c.brokerNow(c.state.SmallDisk); b.Alive() {
		return nil // it deletes the files itself
	}
	found, _ := filepath.Glob(filepath.Join(c.state.diskDir(), topic+"-*"))
	for _, f := range found {
		if err := os.RemoveAll(f); err != nil {
			return fmt.Errorf("making room on the small disk: %w", err)
		}
	}
	return nil
}
