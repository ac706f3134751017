package watch

import (
	"context"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

// DiversionSpan is how far back the writes to retry and dead-letter topics are counted.
const DiversionSpan = 2 * time.Minute

// diversionWatch follows retry and dead-letter topics apart from the lag, since often no group reads them.
type diversionWatch struct {
	// ends are the last two samples, oldest first. They belong to the goroutine of readDiversions.
	ends [2]map[diagnose.TopicPartition]int64
	// groups read a topic whose records seem to fail. The watcher's lock guards them.
	groups map[string]bool
}

// readDiversions sends no request where no such topic exists.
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

	sources := map[string]string{}
	read := sync.OnceValue(w.listReadTopics)
	for topic := range topo.Topics {
		if source, found := readers.FindFailureSource(topic); found && read()[source] != topicwatch.Unwanted {
			sources[topic] = source
		}
	}

	ctx, cancel := context.WithTimeout(ctx, DiversionSpan/4)
	defer cancel()

	topics := slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(sources)), maps.Values(sources)))))
	ends, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, cluster.ListPartitions(topo, topics)), w.readers.Client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	written := map[string]int64{}

	for tp, before := range w.diversions.ends[0] {
		written[tp.Topic] += max(0, ends[tp]-before)
	}

	w.diversions.ends = [2]map[diagnose.TopicPartition]int64{w.diversions.ends[1], ends}
	maps.DeleteFunc(sources, func(topic, source string) bool { return !health.IsDiverted(written[topic], written[source]) })
	groups := map[string]bool{}

	for _, id := range w.ListReaders(slices.Collect(maps.Values(sources))) {
		groups[id] = true
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.diversions.groups = groups
}
