package watch

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// A group's lag in seconds is the age of its oldest uncommitted record. The samples of end offsets tell when that
// record arrived, so it costs no request, and producers' timestamps can't mislead.

const (
	// maxTimeLagSeries bounds the groups whose lag in seconds is exported.
	maxTimeLagSeries = 2000
	// keepArrivalAfter is the age from which a record's arrival is stored, so that it outlasts the samples that gave it.
	keepArrivalAfter = 5 * time.Minute
)

// arrival is when the record at a committed offset arrived.
type arrival struct {
	offset int64
	atMS   int64
}

// noteTimeLag works out the lag in seconds from the commits of a sample that has all their ends.
func (g *watchedGroup) noteTimeLag(commits []sweep.Commit, ends probe.EndHistory, now time.Time) {
	earlier := g.arrivals
	g.arrivals = nil

	oldestMS := now.UnixMilli()

	for _, commit := range commits {
		if commit.End <= commit.Offset {
			continue
		}

		arrivedMS := ends.DateArrival(commit, now)
		stored, isStored := earlier[commit.TopicPartition]

		switch {
		case isStored && stored.offset == commit.Offset:
			arrivedMS = stored.atMS
		case arrivedMS == probe.OnlyMarker:
			continue
		case stored.offset < commit.Offset: // no record is older than one before it
			arrivedMS = max(arrivedMS, stored.atMS)
		}

		oldestMS = min(oldestMS, arrivedMS)

		if arrivedMS != probe.Undated && now.Sub(time.UnixMilli(arrivedMS)) > keepArrivalAfter {
			if g.arrivals == nil {
				g.arrivals = map[diagnose.TopicPartition]arrival{}
			}

			g.arrivals[commit.TopicPartition] = arrival{offset: commit.Offset, atMS: arrivedMS}
		}
	}

	if oldestMS == probe.Undated {
		g.timeLag = -1
		return
	}

	age := now.Sub(time.UnixMilli(oldestMS)).Round(time.Second)
	g.timeLag = float32(age.Seconds())
}

// measureTimeLag returns the lag of a group's worst partition at the last sample, if that of each partition is known.
func (gs *watchedGroups) measureTimeLag(group *watchedGroup, now time.Time) (seconds float64, known bool) {
	last := group.lag.last
	isStale := now.Sub(last.at()) > gapFactor*gs.cfg.lagSampleInterval()
	hasOnlySum := last.total() > 0 && group.protocol == sweep.ProtocolShare

	if !group.lagReading.OK() || isStale || hasOnlySum {
		return 0, false
	}

	if gs.findSampleGap(group) != "" || gs.overrides.isIgnored(group.id, now) {
		return 0, false
	}

	return float64(group.timeLag), group.timeLag >= 0
}
