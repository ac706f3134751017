package collect

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

const srcDisks = "kafka: DescribeLogDirs"

// maxDirs bounds the log directories of one broker.
const maxDirs = 64

// disks are the log directories of a cluster.
type disks struct {
	reading diagnose.Reading
	list    []diagnose.Disk
}

// readDisks asks each broker once. Only Kafka 3.3 and later say how much room
// there is (KIP-827); all say which directory has failed.
func (pr *prober) readDisks(ctx context.Context, brokers []int32, now func() time.Time) disks {
	start := now()
	failed := map[int32]outcome.Failure{}
	var out disks
	var mu sync.Mutex
	var wg source.Group
	for _, id := range brokers {
		wg.Go(func() {
			found, err := pr.disksOf(ctx, id, now)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed[id] = outcome.KafkaFailure(err, "Describe on the Cluster")
			}
			out.list = append(out.list, found...)
		})
	}
	wg.Wait()
	at := now()
	out.reading = outcome.Took(outcome.OK(srcDisks, at), start, at)
	switch {
	case len(failed) > 0 && len(failed) == len(brokers):
		for _, f := range failed {
			out.reading = outcome.Took(f.Reading(srcDisks, at), start, at)
		}
	case len(failed) > 0:
		out.reading.Status, out.reading.Error = diagnose.StatusPartial, outcome.DescribeFailures(failed)
	case len(out.list) == 0:
		out.reading.Status, out.reading.Error = diagnose.StatusEmpty, "the brokers name no log directory"
		out.reading.Hint = outcome.AdviseACL("Describe on the Cluster") // brokers before 3.2 refuse with an empty answer
	}
	return out
}

func (pr *prober) disksOf(ctx context.Context, broker int32, now func() time.Time) ([]diagnose.Disk, error) {
	dirs, err := pr.client.LogDirs(ctx, broker)
	if err != nil {
		return nil, err
	}
	at := now()
	var out []diagnose.Disk
	for _, d := range dirs[:min(maxDirs, len(dirs))] {
		disk := diagnose.Disk{Reading: outcome.OK(srcDisks, at), Broker: broker, Dir: d.Dir, Total: d.TotalBytes, Usable: d.UsableBytes}
		if err := d.Err; err != nil {
			disk.Reading = outcome.KafkaFailure(err, "").Reading(srcDisks, at)
			disk.Failed = errors.Is(err, kerr.KafkaStorageError)
			disk.Total, disk.Usable = -1, -1
		}
		out = append(out, disk)
	}
	return out, nil
}

// listCurrentLogs leaves out the copies that a move between directories is still making.
func listCurrentLogs(dirs []kadm.DescribedLogDir) []kadm.DescribedLogDirPartition {
	var logs []kadm.DescribedLogDirPartition
	for _, dir := range dirs {
		for _, log := range dir.Topics.Sorted() {
			if !log.IsFuture {
				logs = append(logs, log)
			}
		}
	}
	return logs
}
