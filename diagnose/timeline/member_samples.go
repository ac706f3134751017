package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Samples of a member's offsets date each commit to an interval. This file tells from them how the member worked last.

const (
	// fewForABatch is a number of records so small that a lower max.poll.records wouldn't help.
	fewForABatch = 20
	// onsetSpan is for how long after its start a pause's lag still counts as what the member stopped on.
	onsetSpan = 15 * time.Second
)

// SampledPause is the time after a member's last commit, as samples show it.
type SampledPause struct {
	// Commit is the interval of that commit. It is zero if the samples show none.
	Commit Span
	// Drained is the last sample since then at which no record waited, zero without one.
	Drained time.Time
	// Waiting runs from the first sample at which records waited to the last of all. It is zero if none waited.
	Waiting Span

	// Usual is the longest that records have waited for one of the member's earlier commits. It is 0 if they never did
	// for a whole interval. ShowsPace says that there were enough commits to tell.
	Usual     time.Duration
	ShowsPace bool

	// Unread is the lag when records began to wait, and WasBehind says whether that is more than usually arrives.
	Unread    int64
	WasBehind diagnose.Answer
	// ReadWhileBehind is how many records the member has committed since it fell behind.
	ReadWhileBehind int64
}

// ListSummedSamples returns the group's samples of its lag in a span, as those of a member that holds all partitions.
func (t *Timeline) ListSummedSamples(span Span) (samples []diagnose.OffsetSample) {
	var previous diagnose.LagPoint

	for _, point := range t.group.Lag {
		if !span.Holds(point.At) || point.Hidden > 0 || point.EndTotal == 0 {
			continue
		}

		sample := diagnose.OffsetSample{At: point.At, Lag: point.Total}
		if len(samples) > 0 {
			sample.Read = max(0, point.CommittedTotal-previous.CommittedTotal)
		}

		samples = append(samples, sample)
		previous = point
	}

	return samples
}

// MeasureSampledPause measures the last pause of a member that held a number of partitions. Earlier pauses for which
// isExcused holds aren't taken as usual.
func MeasureSampledPause(samples []diagnose.OffsetSample, partitions int, isExcused func(Span) bool) SampledPause {
	var pause SampledPause
	markers := int64(partitions) * MarkerLag

	began, commits := 0, 0
	for i := 1; i < len(samples); i++ {
		if samples[i].Read == 0 {
			continue
		}

		waiting := dropSamplesBeforeWaiting(samples[began:i], markers)
		if len(waiting) > 1 {
			if wait := (Span{From: waiting[0].At, To: samples[i].At}); !isExcused(wait) {
				pause.Usual = max(pause.Usual, wait.Length())
			}
		}

		pause.Commit = Span{From: samples[i-1].At, To: samples[i].At}
		began = i
		commits++
	}

	pause.ShowsPace = commits > 1

	for _, sample := range samples[began:] {
		if sample.Lag == 0 {
			pause.Drained = sample.At
		}
	}

	if waiting := dropSamplesBeforeWaiting(samples[began:], markers); len(waiting) > 0 {
		pause.Waiting = Span{From: waiting[0].At, To: waiting[len(waiting)-1].At}
		pause.measureBacklog(samples, waiting)
	}

	return pause
}

// dropSamplesBeforeWaiting returns the samples of a pause from the first at which records waited. A small lag that
// doesn't grow may be transaction markers, which nobody reads.
func dropSamplesBeforeWaiting(pause []diagnose.OffsetSample, markers int64) []diagnose.OffsetSample {
	resting := int64(0)

	for i, sample := range pause {
		if sample.Lag <= resting {
			continue
		}

		grows := i+1 < len(pause) && pause[i+1].Lag > sample.Lag
		if resting > 0 || sample.Lag > markers || grows {
			return pause[i:]
		}

		resting = sample.Lag
	}

	return nil
}

// measureBacklog compares the lag at the start of the pause with what arrives between two of the member's commits.
func (p *SampledPause) measureBacklog(samples, waiting []diagnose.OffsetSample) {
	for _, sample := range waiting {
		if sample.At.Sub(p.Waiting.From) <= onsetSpan {
			p.Unread = sample.Lag
		}
	}

	usual := fewForABatch + measureUsualArrivals(samples)*(p.Usual+2*onsetSpan).Seconds()

	switch {
	case float64(p.Unread) > 2*usual:
		p.WasBehind = diagnose.Yes
	case float64(p.Unread) <= usual:
		p.WasBehind = diagnose.No
	}

	for _, sample := range slices.Backward(samples) {
		if float64(sample.Lag) <= usual {
			break
		}

		p.ReadWhileBehind += sample.Read
	}
}

// measureUsualArrivals returns the records that are written in a second. The median leaves out a burst, and the lag
// that comes or goes with a partition.
func measureUsualArrivals(samples []diagnose.OffsetSample) float64 {
	var rates []float64
	for i := 1; i < len(samples); i++ {
		written := samples[i].Read + samples[i].Lag - samples[i-1].Lag
		if interval := samples[i].At.Sub(samples[i-1].At); interval > 0 {
			rates = append(rates, float64(max(0, written))/interval.Seconds())
		}
	}

	if len(rates) == 0 {
		return 0
	}

	slices.Sort(rates)

	return rates[(len(rates)-1)/2]
}
