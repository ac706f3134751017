package probe

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Groups tend to fail together, and each is then diagnosed several times a minute. Every such diagnosis adds to a
// memory. A routine one also takes from it, unless the group has moved on where it waited, or retention is near.

// Sharing describes one group's diagnosis that uses a [LogMemory].
type Sharing struct {
	Memory   *LogMemory
	Topology *cluster.Topology
	// Group has the commits that were just read.
	Group *sweep.Group
	// Routine says that the diagnosis may take from the memory.
	Routine bool
	// Watched are the watcher's samples, and SampledAt is when it last read the group's lag.
	Watched   EndHistory
	SampledAt time.Time
	Now       func() time.Time
}

// sharedLogs is one diagnosis's view of the memory. It is nil for a diagnosis without one.
type sharedLogs struct {
	Sharing
	ahead     time.Duration
	committed func(diagnose.TopicPartition) int64
	reuses    bool
}

// Share returns a prober for one diagnosis of one group. Its [Prober.AskEnds] has to be asked first, since that
// shows whether the logs are still those in the memory.
func (pr *Prober) Share(sharing Sharing) *Prober {
	shared := &sharedLogs{Sharing: sharing, ahead: pr.client.Ahead(), committed: sharing.Group.CommittedOffsets()}
	needsFresh := shared.addGroup()
	shared.reuses = sharing.Routine && !needsFresh

	own := *pr
	own.shared = shared

	return &own
}

// addGroup adds the group's partitions to the memory. It reports whether the group may be recovering, or is near
// retention.
func (s *sharedLogs) addGroup() (needsFresh bool) {
	partitions := s.Group.Partitions(s.Topology)
	memory := s.Memory

	memory.mu.Lock()
	defer memory.mu.Unlock()

	now := s.Now()
	memory.prune(now)

	for _, partition := range partitions {
		if identity, isKnown := s.identifyLog(partition); isKnown {
			memory.addLog(s.Topology.Leader(partition), partition, identity, now)
		}

		log := s.findLog(partition)
		if log == nil {
			continue
		}

		reader := logReader{log, s.Group.ID}
		record, waited := memory.waiting[reader]
		hasMovedOn := waited && record.offset != max(s.committed(partition), log.positions[logStart].offset)

		if hasMovedOn {
			delete(memory.waiting, reader)
		}
		if hasMovedOn || isWithin(forgetAfter, log.nearRetentionAt, now) {
			needsFresh = true
		}
	}

	return needsFresh
}

// identifyLog fails for a topic without an id, as before Kafka 2.8: nothing would show that it was created anew.
func (s *sharedLogs) identifyLog(partition diagnose.TopicPartition) (_ logIdentity, isKnown bool) {
	topic := s.Topology.Topics[partition.Topic]
	if topic == nil || topic.ID == [16]byte{} {
		return logIdentity{}, false
	}

	return logIdentity{topicID: topic.ID, ahead: s.ahead}, true
}

// findLog returns nil for a partition that the memory doesn't hold. It needs the memory's lock.
func (s *sharedLogs) findLog(partition diagnose.TopicPartition) *knownLog {
	identity, _ := s.identifyLog(partition)

	log := s.Memory.logs[s.Topology.Leader(partition)][partition]
	if log == nil || log.identity != identity {
		return nil
	}

	return log
}

// withLog calls use under the memory's lock, if there is a memory that holds the partition.
func (s *sharedLogs) withLog(partition diagnose.TopicPartition, use func(*knownLog)) {
	if s == nil {
		return
	}

	s.Memory.mu.Lock()
	defer s.Memory.mu.Unlock()

	if log := s.findLog(partition); log != nil {
		use(log)
	}
}

func (s *sharedLogs) mayReuse() bool { return s != nil && s.reuses }

// listQuotas returns the quotas of all clients, which the caller must not change.
func (pr *Prober) listQuotas(ctx context.Context, now time.Time) (kadm.DescribedClientQuotas, error) {
	const quotasShared = 10 * time.Second

	if pr.shared == nil {
		return pr.client.Quotas(ctx)
	}

	memory := pr.shared.Memory

	memory.mu.Lock()
	quotas := memory.quotas
	isRecent := isWithin(quotasShared, memory.quotasAt, now)
	memory.mu.Unlock()

	if isRecent && pr.shared.reuses {
		return quotas, nil
	}

	quotas, err := pr.client.Quotas(ctx)
	if err != nil {
		return nil, err
	}

	memory.mu.Lock()
	defer memory.mu.Unlock()

	memory.quotas = quotas
	memory.quotasAt = now

	return quotas, nil
}
