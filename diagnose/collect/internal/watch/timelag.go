package watch

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// A group's lag in seconds is the age of its oldest uncommitted record. The samples of end offsets tell when that arrived,
// so it costs no request, and producers' timestamps can't mislead.

const (
	// maxTimeLagSeries bounds the groups whose lag in seconds is exported.
	maxTimeLagSeries = 2000
	// keepArrivalAfter is the age from which a date is kept, so that it outlasts the samples that gave it.
	keepArrivalAfter = 5 * time.Minute
)

// noteTimeLag takes the commits of a sample that has all their ends.
func (r *watchedGroup) noteTimeLag(commits []sweep.Commit, ends probe.EndHistory, now time.Time) {
	earlier := r.arrivals
	oldestMS := now.UnixMilli()
	r.arrivals = nil

	for _, c := range commits {
		if c.End <= c.Offset {
			continue
		}

		atMS := ends.DateArrival(c, now)
		switch was, known := earlier[c.TopicPartition]; {
		case known && was.offset == c.Offset:
			atMS = was.atMS
		case atMS == probe.OnlyMarker:
			continue
		case was.offset < c.Offset: // no record is older than one before it
			atMS = max(atMS, was.atMS)
		}

		if oldestMS = min(oldestMS, atMS); atMS != probe.Undated && now.Sub(time.UnixMilli(atMS)) > keepArrivalAfter {
			if r.arrivals == nil {
				r.arrivals = map[diagnose.TopicPartition]arrival{}
			}
			r.arrivals[c.TopicPartition] = arrival{c.Offset, atMS}
		}
	}

	if r.timeLag = -1; oldestMS != probe.Undated {
		r.timeLag = float32(now.Sub(time.UnixMilli(oldestMS)).Round(time.Second).Seconds())
	}
}

// measureTimeLag returns the lag of a group's worst partition at the last sample, if that of each is known.
func (gs *watchedGroups) measureTimeLag(r *watchedGroup, now time.Time) (seconds float64, known bool) {
	last := r.lag.last
	isStale := now.Sub(last.at()) > gapFactor*max(gs.cfg.LagInterval, gs.cfg.Interval)
	hasOnlySum := last.total() > 0 && r.protocol == sweep.ProtocolShare
	if !r.lagReading.OK() || isStale || hasOnlySum || gs.findSampleGap(r) != "" || gs.overrides.isIgnored(r.id, now) {
		return 0, false
	}
	return float64(r.timeLag), r.timeLag >= 0
}
