package collect

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// A group's lag in seconds is the age of its oldest uncommitted record. The samples of end offsets tell when that arrived,
// so it costs no request, and producers' timestamps can't mislead.

const (
	// maxTimeLagSeries bounds the groups whose lag in seconds is exported.
	maxTimeLagSeries = 2000
	// keepArrivalAfter is the age from which a date is kept, so that it outlasts the samples that gave it.
	keepArrivalAfter = 5 * time.Minute
	// undated and onlyMarker stand in for an arrival: the samples don't tell it, or no record may be waiting.
	undated, onlyMarker = 0, -1
)

// crossing is when a partition's end offset reached a value.
type crossing struct {
	atMS int64
	// before is the end at the sample before, -1 if the samples don't reach back that far.
	before int64
}

// findCrossing interpolates between two samples. Before the oldest, it extrapolates by their mean rate.
func (h endHistory) findCrossing(c sweep.Commit, target int64, now time.Time) crossing {
	end, atMS := c.End, now.UnixMilli()
	goBack := func(records, spanMS int64) int64 {
		return int64(max(undated, float64(atMS)-(float64(end-target)+0.5)*float64(spanMS)/float64(records)))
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
		end, atMS = earlier, s.at.UnixMilli()
	}
	if end == c.End {
		return crossing{undated, -1}
	}
	return crossing{goBack(c.End-end, now.UnixMilli()-atMS), -1}
}

// dateArrival returns when the oldest waiting record of a partition arrived. The first offset may be a transaction's
// marker, which many consumers never commit: it counts only if the log was seen to end right before it.
func (h endHistory) dateArrival(c sweep.Commit, now time.Time) (atMS int64) {
	switch first := h.findCrossing(c, c.Offset+1, now); {
	case first.before == c.Offset:
		return first.atMS
	case c.End == c.Offset+1:
		return onlyMarker
	}
	return h.findCrossing(c, c.Offset+2, now).atMS
}

// noteTimeLag takes the commits of a sample that has all their ends.
func (r *groupRing) noteTimeLag(commits []sweep.Commit, ends endHistory, now time.Time) {
	earlier, oldestMS := r.arrivals, now.UnixMilli()
	r.arrivals = nil
	for _, c := range commits {
		if c.End <= c.Offset {
			continue
		}
		atMS := ends.dateArrival(c, now)
		switch was, known := earlier[c.TopicPartition]; {
		case known && was.offset == c.Offset:
			atMS = was.atMS
		case atMS == onlyMarker:
			continue
		case was.offset < c.Offset: // no record is older than one before it
			atMS = max(atMS, was.atMS)
		}
		if oldestMS = min(oldestMS, atMS); atMS != undated && now.Sub(time.UnixMilli(atMS)) > keepArrivalAfter {
			if r.arrivals == nil {
				r.arrivals = map[diagnose.TopicPartition]arrival{}
			}
			r.arrivals[c.TopicPartition] = arrival{c.Offset, atMS}
		}
	}
	if r.timeLag = -1; oldestMS != undated {
		r.timeLag = float32(now.Sub(time.UnixMilli(oldestMS)).Round(time.Second).Seconds())
	}
}

// measureTimeLag returns the lag of a group's worst partition at the last sample, if that of each is known.
func (gs *watchedGroups) measureTimeLag(r *groupRing, now time.Time) (seconds float64, known bool) {
	last := r.lag.last
	isStale := now.Sub(last.at()) > gapFactor*max(gs.cfg.LagInterval, gs.cfg.Interval)
	hasOnlySum := last.total() > 0 && r.protocol == sweep.ProtocolShare
	if !r.lagRead.OK() || isStale || hasOnlySum || gs.findSampleGap(r) != "" || gs.overrides.isIgnored(r.id, now) {
		return 0, false
	}
	return float64(r.timeLag), r.timeLag >= 0
}
