package probe

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// SrcDisks is the source of a reading of the disks.
const SrcDisks = "kafka: DescribeLogDirs"

// maxDirs bounds the log directories of one broker.
const maxDirs = 64

// Disks are the log directories of a cluster.
type Disks struct {
	Reading diagnose.Reading
	List    []diagnose.Disk
}

// ReadDisks asks each broker once. Only Kafka 3.3 and later say how much room
// there is (KIP-827); all say which directory has failed.
func (pr *Prober) ReadDisks(ctx context.Context, brokers []int32, now func() time.Time) Disks {
	start := now()
	failed := map[int32]readkafka.Failure{}
	var out Disks
	var mu sync.Mutex
	var wg source.Group

	for _, id := range brokers {
		wg.Go(func() {
			found, err := pr.disksOf(ctx, id, now)
			mu.Lock()
			defer mu.Unlock()

			if err != nil {
				failed[id] = readkafka.NewFailure(err, "Describe on the Cluster")
			}

			out.List = append(out.List, found...)
		})
	}

	wg.Wait()
	at := now()
	out.Reading = readkafka.WithDuration(readkafka.ReadingOK(SrcDisks, at), start, at)

	switch {
	case len(failed) > 0 && len(failed) == len(brokers):
		for _, f := range failed {
			out.Reading = readkafka.WithDuration(f.Reading(SrcDisks, at), start, at)
		}
	case len(failed) > 0:
		out.Reading.Status, out.Reading.Error = diagnose.StatusPartial, readkafka.DescribeFailures(failed)
	case len(out.List) == 0:
		out.Reading.Status = diagnose.StatusEmpty
		out.Reading.Error = "the brokers name no log directory"
		out.Reading.Hint = readkafka.AdviseACL("Describe on the Cluster") // brokers before 3.2 refuse with an empty answer
	}

	return out
}

func (pr *Prober) disksOf(ctx context.Context, broker int32, now func() time.Time) ([]diagnose.Disk, error) {
	dirs, err := pr.client.LogDirs(ctx, broker)
	if err != nil {
		return nil, err
	}

	at := now()
	var out []diagnose.Disk
	for _, d := range dirs {
		disk := diagnose.Disk{Reading: readkafka.ReadingOK(SrcDisks, at), Broker: broker, Dir: d.Dir, Total: d.TotalBytes, Usable: d.UsableBytes}
		if err := d.Err; err != nil {
			disk.Reading = readkafka.NewFailure(err, "").Reading(SrcDisks, at)
			disk.Failed = errors.Is(err, kerr.KafkaStorageError)
			disk.Total = -1
			disk.Usable = -1
		}

		out = append(out, disk)
	}

	return keepWorstDisks(out), nil
}

// keepWorstDisks cuts a broker's list to those that have failed or are fullest.
func keepWorstDisks(disks []diagnose.Disk) []diagnose.Disk {
	if len(disks) <= maxDirs {
		return disks
	}

	freeShare := func(disk diagnose.Disk) float64 { return float64(disk.Usable) / float64(max(1, disk.Total)) }
	slices.SortStableFunc(disks, func(a, b diagnose.Disk) int {
		return cmp.Or(source.TrueFirst(a.Failed, b.Failed), cmp.Compare(freeShare(a), freeShare(b)))
	})

	return disks[:maxDirs]
}

// ListCurrentLogs leaves out the copies that a move between directories is still making.
func ListCurrentLogs(dirs []kadm.DescribedLogDir) []kadm.DescribedLogDirPartition {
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
