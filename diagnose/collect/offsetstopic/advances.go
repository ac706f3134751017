package offsetstopic

import (
	"context"
	"slices"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// Whether a broker that doesn't answer the bot serves others shows in the commits that the other
// coordinators take. The ISR doesn't show it: replicas use another listener.

const (
	// advanceBytes bounds what is read of each partition of the offsets topic: some 4,000 commits.
	advanceBytes = 512 << 10
	// advancesAtOnce is how many partitions are read before it is known whether more are needed.
	advancesAtOnce = 12
)

// FindAdvances reads the newest commits of all groups until each silent broker has an advance. It reports
// whether it could read any group's record.
func (r *Reader) FindAdvances(ctx context.Context, silent map[int32]readkafka.Failure) (found sweep.Advances, read bool) {
	var partitions []int32
	for _, tp := range r.topo.PartitionsOf(cluster.OffsetsTopic) {
		leader := r.topo.Leader(tp)
		if _, isSilent := silent[leader]; leader >= 0 && !isSilent {
			partitions = append(partitions, tp.Partition)
		}
	}

	found, now := sweep.Advances{}, r.now()
	var mu sync.Mutex
	for some := range slices.Chunk(partitions, advancesAtOnce) {
		if len(found) == len(silent) || ctx.Err() != nil {
			break
		}

		var wg source.Group
		for _, p := range some {
			// A shared tail may have far more to catch up on.
			one := &Reader{topic: r.topic, topo: r.topo, tails: &Tails{}, sp: Span{To: now}, now: r.now, maxBytes: advanceBytes, counter: r.counter}
			wg.Go(func() {
				// What came before an error counts.
				one.read(ctx, map[int32][]string{p: nil}, windowFrom(now.Add(-2*diagnose.MaxAdvanceAge)), func(*cursor) bool { return false }, func(c *cursor, _ error) {
					mu.Lock()
					defer mu.Unlock()

					read = read || len(c.d.Groups()) > 0
					for _, a := range listAdvances(c.d) {
						leader := r.topo.Leader(a.TopicPartition)
						if _, isSilent := silent[leader]; isSilent && a.GoesOn(now) && a.At.After(found[leader].At) {
							found[leader] = a
						}
					}
				})
			})
		}

		wg.Wait()
	}

	return found, read
}

// listAdvances returns the last change of each committed offset, if it went up.
func listAdvances(d *offsets.Decoder) []diagnose.Advance {
	var out []diagnose.Advance
	for _, group := range d.Groups() {
		for tp, steps := range d.Trail(group) {
			changes := slices.CompactFunc(steps, func(a, b offsets.Step) bool { return a.Offset == b.Offset })
			if n := len(changes); n > 1 && changes[n-1].Offset > changes[n-2].Offset {
				at, pause := offsets.Still(changes)
				out = append(out, diagnose.Advance{Group: group, TopicPartition: tp, At: at, PauseSeconds: int(pause.Seconds())})
			}
		}
	}

	return out
}
