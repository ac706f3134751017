//go:build lab

package commandtest

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// The small disk needs root.
func TestStepsHelpOutages(t *testing.T) {
	startSite(t, lab.Options{Brokers: 3, HeapMB: 384, SmallDisk: 3, Set: []lab.Setting{
		{Key: "log.retention.check.interval.ms", Value: "3000"},
		{Key: "log.initial.task.delay.ms", Value: "1000"},
		{Key: "log.segment.delete.delay.ms", Value: "1000"},
	}}, time.Second).playInTurn(t, []trial{
		{step: "disk-full/make-room", fault: playForeignFile(97), alike: playForeignFile(50), gauge: diskUse, alikeFirst: true, carryOut: func(s *stage) {
			s.expectOutput(`"broker":3`)
			s.enlargeDisk()
		}},
		{step: "disk-full/shorten-retention", fault: playLargeTopic, alike: playForeignFile(97), gauge: diskUse, carryOut: func(s *stage) {
			s.setConfig(kmsg.ConfigResourceTypeTopic, s.topic, "retention.ms", "5000")
		}},
		{step: "broker-down/start-it", fault: playKilledUnseen, alike: playKilled(3), carryOut: replaceBroker(3), gauge: missingReplicas},
	}...)
}

func (s *stage) locateData(broker int) string {
	return filepath.Join(s.running.Info().Dir, fmt.Sprint("broker-", broker), "data")
}

// placeTopic creates the topic with one partition.
func (s *stage) placeTopic(key, value string, replicas ...int32) {
	resp, err := (&kmsg.CreateTopicsRequest{TimeoutMillis: 30000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: s.topic, NumPartitions: -1, ReplicationFactor: -1, Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: key, Value: &value}},
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}},
	}}}).RequestWith(s.Context(), s.client.Broker(1))
	check(s.T, err)
	if code := resp.Topics[0].ErrorCode; code != 0 {
		s.Fatalf("creating %s: error %d", s.topic, code)
	}
	s.expectPartitions(s.topic, 1)
}

// measureDisk returns the bytes of the small disk.
func (s *stage) measureDisk() (used, total int64) {
	var fs syscall.Statfs_t
	check(s.T, syscall.Statfs(s.locateData(3), &fs))
	return int64(fs.Blocks-fs.Bavail) * fs.Bsize, int64(fs.Blocks) * fs.Bsize
}

var diskUse = gauge{"% of the disk used", func(s *stage) float64 {
	used, total := s.measureDisk()
	return 100 * float64(used) / float64(total)
}, falls}

func (s *stage) resizeDisk(size int64) {
	check(s.T, syscall.Mount("tmpfs", s.locateData(3), "tmpfs", syscall.MS_REMOUNT, fmt.Sprint("size=", size)))
}

func (s *stage) enlargeDisk() {
	_, total := s.measureDisk()
	s.resizeDisk(4 * total)
	s.Cleanup(func() { s.resizeDisk(total) })
}

// fillDisk writes a file that isn't Kafka's, up to that share of the disk.
func (s *stage) fillDisk(percent int64) {
	used, total := s.measureDisk()
	file := filepath.Join(s.locateData(3), "heap.hprof")
	check(s.T, os.WriteFile(file, make([]byte, total*percent/100-used), 0o600))
	s.Cleanup(func() { check(s.T, os.Remove(file)) })
}

func playForeignFile(percent int64) func(*stage) {
	return func(s *stage) {
		s.aimAt(3)
		s.fillDisk(percent)
	}
}

func playLargeTopic(s *stage) {
	s.aimAt(3)
	s.placeTopic("segment.bytes", "8000000", 3)
	cl := s.connect(kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(0))
	for diskUse.read(s) < 96 {
		check(s.T, cl.ProduceSync(s.Context(), &kgo.Record{Topic: s.topic, Value: make([]byte, 900<<10)}).FirstErr())
	}
}

// playKilledUnseen asks like `diagnose`, whose collectors have never seen the broker.
func playKilledUnseen(s *stage) {
	playKilled(3)(s)
	fresh, err := collect.NewKafka(readkafka.Config{BootstrapServers: []string{s.plaintext}}, slog.New(slog.DiscardHandler))
	check(s.T, err)
	s.Cleanup(fresh.Close)
	s.config.Kafka, s.config.Watcher, s.config.Prometheus = fresh, nil, nil
}
