package live

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// logCommits copies the commits that Kafka has accepted into a log for each group. A library doesn't tell its
// application of every automatic one.
func (s *stage) logCommits(ctx context.Context) error {
	client, err := s.connect(kgo.ConsumeTopics(offsetsTopic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMinBytes(1<<20), kgo.FetchMaxWait(3*time.Second))
	if err != nil {
		return err
	}
	defer client.Close()
	logs := map[string]*os.File{}
	for _, g := range s.Scenario.Groups {
		log, err := openLog(filepath.Join(s.Folder, consumersFolder, g.Name, commitsLog))
		if err != nil {
			return fmt.Errorf("logging the commits: %w", err)
		}
		defer log.Close()
		logs[g.Name] = log
	}
	for ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			var key kmsg.OffsetCommitKey
			var commit kmsg.OffsetCommitValue
			if key.ReadFrom(r.Key) == nil && key.Version <= 1 && commit.ReadFrom(r.Value) == nil && logs[key.Group] != nil {
				writeReportAt(logs[key.Group], r.Timestamp, committed, fmt.Sprint(key.Partition, commit.Offset))
			}
		})
	}
	return nil
}
