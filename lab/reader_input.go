package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	readerPartitions = 3
	readerPause      = time.Second / 6
	// flakyEvery is about a minute of records, and no multiple of readerPartitions.
	flakyEvery = 361
	// oversize is above a producer's default max.request.size.
	oversize = 2 << 20
)

// readerValue is the nth record of a reader's input. Only Spring's listener minds the flaky ones.
func readerValue(n int) []byte {
	if n%flakyEvery == 0 {
		return fmt.Appendf(nil, `{"id":%d,"flaky":1}`, n)
	}
	return fmt.Appendf(nil, `{"id":%d}`, n)
}

// feed creates a topic, and writes to it until Stop.
func (r *RunningReader) feed(ctx context.Context, topic string) error {
	if err := r.input.CreateTopic(ctx, topic, readerPartitions, 3); err != nil {
		return err
	}
	r.background(ctx, func(ctx context.Context) error {
		for n := 0; sleep(ctx, readerPause) == nil; n++ {
			r.input.client.TryProduce(ctx, &kgo.Record{
				Topic: topic, Partition: int32(n % readerPartitions), Key: fmt.Appendf(nil, "key-%d", n%30), Value: readerValue(n),
			}, nil)
		}
		return nil
	})
	return nil
}

// write puts one record into partition 0. Its client allows what the lab's own would refuse as too large.
func (r *RunningReader) write(ctx context.Context, topic string, value []byte) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(r.input.bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchMaxBytes(2*oversize))
	if err != nil {
		return fmt.Errorf("making a producer: %w", err)
	}
	defer client.Close()
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: []byte("key-0"), Value: value}).FirstErr(); err != nil {
		return fmt.Errorf("writing to topic %s: %w", topic, err)
	}
	return nil
}

func writeBadRecord(ctx context.Context, r *RunningReader) error {
	return r.write(ctx, r.Topic, []byte("<order/>"))
}

// breakDependency makes the file that the programs in readers/ take for a failure of what they depend on.
func breakDependency(_ context.Context, r *RunningReader) error {
	return os.WriteFile(filepath.Join(r.dir, "broken"), nil, 0o644)
}
