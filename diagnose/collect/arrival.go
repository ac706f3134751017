package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// Arrival is what end offsets show. Looking a log up by time only stands in for having
// watched it: Streams and MirrorMaker pass old timestamps on, and some producers set none.

const (
	// recheckAfter is the time between two reads of the ends.
	recheckAfter = 3 * time.Second
	// clockSlack is how far from its arrival a record's timestamp may be.
	clockSlack = 20 * time.Second
)

// endSample has the ends of all partitions that groups commit to, by topic and partition
// number; -1 where one was not read.
type endSample struct {
	at   time.Time
	ends map[string][]int64
}

func (s endSample) end(tp diagnose.TopicPartition) int64 {
	if ends := s.ends[tp.Topic]; int(tp.Partition) < len(ends) {
		return ends[tp.Partition]
	}
	return -1
}

// endHistory is the watcher's samples, oldest first. They are never changed.
type endHistory []endSample

// add keeps about one sample a minute, back to the oldest of the moments.
func (h endHistory) add(ends map[diagnose.TopicPartition]int64, at time.Time) endHistory {
	if len(ends) == 0 || len(h) > 0 && at.Sub(h[len(h)-1].at) < 50*time.Second {
		return h
	}
	s := endSample{at, map[string][]int64{}}
	for tp, end := range ends {
		of := s.ends[tp.Topic]
		for len(of) <= int(tp.Partition) {
			of = append(of, -1)
		}
		of[tp.Partition], s.ends[tp.Topic] = end, of
	}
	return append(slices.DeleteFunc(slices.Clone(h), func(old endSample) bool { return at.Sub(old.at) > moments[0] }), s)
}

// samples returns a partition's ends if they reach back far enough for a rate.
func (h endHistory) samples(tp diagnose.TopicPartition, now time.Time) []diagnose.Sample {
	var out []diagnose.Sample
	for _, s := range h {
		if end := s.end(tp); end >= 0 && s.at.Before(now) {
			out = append(out, diagnose.Sample{T: s.at, V: float64(end)})
		}
	}
	if len(out) == 0 || now.Sub(out[0].T) < moments[len(moments)-1] {
		return nil
	}
	return out
}

// recheckEnds reads those ends again whose timestamps show no recent record. A topic that
// grows and still shows none is misdated.
func (pr *prober) recheckEnds(ctx context.Context, topo *cluster.Topology, e *logEnds, groups []*sweep.Group) {
	var doubted []diagnose.TopicPartition
	for _, g := range groups {
		if len(g.Snapshot.Members) > 0 {
			doubted = append(doubted, slices.DeleteFunc(g.Partitions(topo), e.isWatched)...)
		}
	}
	recent := e.at.Add(-clockSlack)
	current := topicsWithRecord(pr.client.MarksAt(ctx, cluster.ByLeader(topo, doubted), recent))
	doubted = slices.DeleteFunc(doubted, func(tp diagnose.TopicPartition) bool { return current[tp.Topic] && !e.misdated[tp.Topic] })
	if deadline, ok := ctx.Deadline(); len(doubted) == 0 || ok && time.Until(deadline) < 2*recheckAfter {
		return
	}
	select {
	case <-ctx.Done():
		return
	case <-time.After(recheckAfter - time.Since(e.readAt)):
	}
	ends, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, doubted), pr.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	after := time.Since(e.readAt)
	grown := slices.DeleteFunc(doubted, func(tp diagnose.TopicPartition) bool { return ends[tp] <= e.end[tp] })
	marks := pr.client.MarksAt(ctx, cluster.ByLeader(topo, grown), recent)
	for tp, end := range ends {
		e.rechecks[tp] = diagnose.Recheck{AfterMS: after.Milliseconds(), Written: max(0, end-e.end[tp])}
		if marks[tp].Offset < 0 {
			e.misdated[tp.Topic] = true
		}
	}
}

func topicsWithRecord(marks map[diagnose.TopicPartition]cluster.Mark) map[string]bool {
	out := map[string]bool{}
	for tp, m := range marks {
		if m.Offset >= 0 {
			out[tp.Topic] = true
		}
	}
	return out
}
