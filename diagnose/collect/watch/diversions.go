package watch

import (
	"context"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// DiversionSpan is how far back the writes to retry and dead-letter topics are counted.
const DiversionSpan = 2 * time.Minute

// diversionWatch follows retry and dead-letter topics apart from the lag, since often no group reads them.
type diversionWatch struct {
	// olderEnds and newerEnds are the last two samples of end offsets. They belong to the goroutine of readDiversions.
	olderEnds map[diagnose.TopicPartition]int64
	newerEnds map[diagnose.TopicPartition]int64
	// groups read a topic whose records seem to fail. The watcher's lock guards them.
	groups map[string]bool
}

// readDiversions finds the groups whose records go to a retry or dead-letter topic. It sends no request where no such
// topic exists.
func (w *Watcher) readDiversions(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("reading the retry and dead-letter topics panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	topo := w.Topology()
	if topo == nil {
		return
	}

	sources := w.findFailureSources(topo)

	var topics []string
	for failureTopic, sourceTopic := range sources {
		topics = append(topics, failureTopic, sourceTopic)
	}

	slices.Sort(topics)
	topics = slices.Compact(topics)

	ctx, cancel := context.WithTimeout(ctx, DiversionSpan/4)
	defer cancel()

	partitions := cluster.ListPartitions(topo, topics)
	ends := w.readers.readEnds(ctx, cluster.ByLeader(topo, partitions))
	written := w.diversions.countWritten(ends)

	var failing []string
	for failureTopic, sourceTopic := range sources {
		if health.IsDiverted(written[failureTopic], written[sourceTopic]) {
			failing = append(failing, sourceTopic)
		}
	}

	groups := map[string]bool{}
	for _, id := range w.ListReaders(failing) {
		groups[id] = true
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.diversions.groups = groups
}

// findFailureSources maps each retry or dead-letter topic to the topic whose failed records it gets, if a group reads that.
func (w *Watcher) findFailureSources(topo *cluster.Topology) map[string]string {
	listReadTopics := sync.OnceValue(w.listReadTopics)

	sources := map[string]string{}
	for topic := range topo.Topics {
		sourceTopic, found := clients.FindFailureSource(topic)
		if found && listReadTopics()[sourceTopic] != topicwatch.Unwanted {
			sources[topic] = sourceTopic
		}
	}

	return sources
}

// countWritten takes a new sample of end offsets. It returns the records that each topic got since the sample before
// the last, which is [DiversionSpan] ago.
func (d *diversionWatch) countWritten(ends map[diagnose.TopicPartition]int64) map[string]int64 {
	written := map[string]int64{}
	for partition, before := range d.olderEnds {
		written[partition.Topic] += max(0, ends[partition]-before)
	}

	d.olderEnds = d.newerEnds
	d.newerEnds = ends

	return written
}
