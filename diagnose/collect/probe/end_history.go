package probe

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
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

// EndHistory is the watcher's samples, oldest first. They are never changed.
type EndHistory []endSample

// Add keeps about one sample a minute, back to the oldest of the moments.
func (h EndHistory) Add(ends map[diagnose.TopicPartition]int64, at time.Time) EndHistory {
	if len(ends) == 0 || (len(h) > 0 && at.Sub(h[len(h)-1].at) < 50*time.Second) {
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

// Shift returns the samples as a clock that was stepped dates them.
func (h EndHistory) Shift(step time.Duration) EndHistory {
	shifted := slices.Clone(h)
	for i := range shifted {
		shifted[i].at = shifted[i].at.Add(step)
	}

	return shifted
}

// Samples returns a partition's ends if they reach back far enough for a rate.
func (h EndHistory) Samples(tp diagnose.TopicPartition, now time.Time) []diagnose.Sample {
	var out []diagnose.Sample
	for _, s := range h {
		if end := s.end(tp); end >= 0 && s.at.Before(now) {
			out = slices.Grow(out, len(h)-len(out))
			out = append(out, diagnose.Sample{T: s.at, V: float64(end)})
		}
	}

	if len(out) == 0 || now.Sub(out[0].T) < moments[len(moments)-1] {
		return nil
	}

	return out
}

// These stand in for the moment of an arrival.
const (
	// Undated says that the samples don't tell it.
	Undated = 0
	// OnlyMarker says that no record may be waiting.
	OnlyMarker = -1
)

// crossing is when a partition's end offset reached a value.
type crossing struct {
	atMS int64
	// before is the end at the sample before, -1 if the samples don't reach back that far.
	before int64
}

// findCrossing interpolates between two samples. Before the oldest, it extrapolates by their mean rate.
func (h EndHistory) findCrossing(c sweep.Commit, target int64, now time.Time) crossing {
	end := c.End
	atMS := now.UnixMilli()
	goBack := func(records, spanMS int64) int64 {
		return int64(max(Undated, float64(atMS)-(float64(end-target)+0.5)*float64(spanMS)/float64(records)))
	}

	for _, s := range slices.Backward(h) {
		earlier := s.end(c.TopicPartition)
		if earlier < 0 || !s.at.Before(now) {
			continue
		}

		if earlier > end { // the topic was created again
			break
		}
		if earlier < target {
			return crossing{goBack(end-earlier, atMS-s.at.UnixMilli()), earlier}
		}

		end = earlier
		atMS = s.at.UnixMilli()
	}

	if end == c.End {
		return crossing{Undated, -1}
	}

	return crossing{goBack(c.End-end, now.UnixMilli()-atMS), -1}
}

// DateArrival returns when the oldest waiting record of a partition arrived. The first offset may be a transaction's
// marker, which many consumers never commit: it counts only if the log was seen to end right before it.
func (h EndHistory) DateArrival(c sweep.Commit, now time.Time) (atMS int64) {
	switch first := h.findCrossing(c, c.Offset+1, now); {
	case first.before == c.Offset:
		return first.atMS
	case c.End == c.Offset+1:
		return OnlyMarker
	}
	return h.findCrossing(c, c.Offset+2, now).atMS
}
