package collect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// span is the window that is judged.
type span struct{ from, to time.Time }

// groupLog is what the offsets topic says about a group.
type groupLog struct {
	diagnose.GroupHistory
	trail offsets.Trail
	// since is the moment from which every commit is in the trail; zero when the topic
	// was not read.
	since time.Time
	// windowFrom is where the judged window begins.
	windowFrom time.Time
}

// readHistories reads the logs of groups, each partition of the offsets topic once.
func (k *Kafka) readHistories(ctx context.Context, topo *topology, groups []string, sp span, now func() time.Time) map[string]groupLog {
	out := map[string]groupLog{}
	byPartition := map[int32][]string{}
	hidden := sync.OnceValue(func() diagnose.Reading { return k.offsetsHidden(ctx, now) })
	for _, id := range groups {
		if partition, _, ok := offsetsPartition(topo, id); ok {
			byPartition[partition] = append(byPartition[partition], id)
		} else {
			out[id] = groupLog{GroupHistory: diagnose.GroupHistory{Reading: hidden(), OffsetsPartition: -1}}
		}
	}
	var mu sync.Mutex
	var wg together
	slots := make(chan struct{}, scanAtOnce)
	for _, ids := range byPartition {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			logs := k.readOffsetsPartition(ctx, topo, ids, sp, now)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(out, logs)
		})
	}
	wg.Wait()
	return out
}

// readOffsetsPartition reads the logs of groups that share a partition, back to their last
// membership record before the window; of a KIP-848 group to its last epoch before that,
// and to the join of those it lost.
func (k *Kafka) readOffsetsPartition(ctx context.Context, topo *topology, groups []string, sp span, now func() time.Time) map[string]groupLog {
	start := now()
	partition, leader, _ := offsetsPartition(topo, groups[0])
	d := offsets.NewDecoder(groups...)
	d.NameTopics(topo.names)
	d.FollowCommits()
	t := &tail{
		k: k, topo: topo, partition: partition, leader: leader, d: d, maxBytes: tailBytes,
		from: sp.from.Add(-historyMargin), to: sp.to,
		needMore: func() bool {
			return slices.ContainsFunc(groups, func(id string) bool { return !d.Baseline(id, sp.from) || d.UnknownLost(id, sp.from) > 0 })
		},
	}
	err := t.read(ctx)
	out := map[string]groupLog{}
	for _, id := range groups {
		h := groupLog{GroupHistory: d.History(id, sp.from), trail: d.Trail(id), windowFrom: sp.from}
		h.OffsetsPartition = partition
		h.Reading = took(t.reading(id, h.GroupHistory, err, now()), start, now())
		if h.since = h.From; t.reached {
			h.since = t.from // there was nothing older to read
		}
		if h.Reading.OK() {
			h.Reading.Status, h.Reading.Error = t.openEnds(id, sp)
		}
		out[id] = h
	}
	return out
}

// openEnds says what a history that was read whole still lacks: records of
// KIP-848 members are single, and one can be missing where the rest is there.
func (t *tail) openEnds(group string, sp span) (diagnose.Status, string) {
	if n, err := t.d.Undecoded(group); n > 0 {
		return diagnose.StatusPartial, fmt.Sprintf("%d records of the group could not be decoded, who left may be wrong: %v", n, err)
	}
	if n := t.d.UnknownLost(group, sp.from); n > 0 {
		return diagnose.StatusPartial, fmt.Sprintf("the joins of %d lost members were not found within %d MB: their clients and timeouts are not known from here", n, t.bytes>>20)
	}
	return diagnose.StatusOK, ""
}

// reading says how far the tail came and what that leaves open.
func (t *tail) reading(group string, h diagnose.GroupHistory, err error, now time.Time) diagnose.Reading {
	r := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now, Source: fmt.Sprintf("%s[%d], %d kB", srcOffsets, t.partition, (t.bytes+1023)/1024)}
	const unseen = "who left is not visible"
	switch {
	case err != nil && len(h.Records) == 0 && len(h.Commits) == 0:
		return kafkaFailure(err, needOffsets).reading(r.Source, now)
	case len(h.Records) == 0 && t.undecoded(group) != nil:
		r.Status, r.Error = diagnose.StatusUnsupported, "records of the new consumer protocol (KIP-848) could not be decoded: "+t.undecoded(group).Error()
	case err != nil:
		f := kafkaFailure(err, needOffsets)
		r.Status, r.Error, r.Hint = diagnose.StatusPartial, "read in part: "+f.text, f.hint
	case !t.reached:
		r.Status, r.Error = diagnose.StatusPartial, fmt.Sprintf("the last %d MB do not cover the window", t.bytes>>20)
	case h.Baseline:
	case t.exhausted:
		r.Status, r.Error = diagnose.StatusPartial, fmt.Sprintf("no earlier membership record within %d MB: %s", t.bytes>>20, unseen)
	case len(h.Records) == 0:
		r.Status, r.Error = diagnose.StatusEmpty, "the group has no membership record here"
	default:
		r.Status, r.Error = diagnose.StatusPartial, "the log holds no membership record from before the window: "+unseen
	}
	return r
}

func (t *tail) undecoded(group string) error {
	_, err := t.d.Undecoded(group)
	return err
}
