package watch

import (
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lagLog is the lag of a group over the last hour. It stores the oldest sample, and for each later one how it differs
// from the one before, as varints. That takes 7 to 15 bytes a sample, and a cluster with 20,000 groups has more than a
// million of them.
type lagLog struct {
	first lagSample
	last  lagSample
	// n counts the samples.
	n     int
	steps []byte
}

// lagSample is a LagPoint in numbers that change little from one sample to the next.
type lagSample struct {
	atMS      int64
	end       int64
	committed int64
	// uncounted is by how much the total lag is less than end minus committed. It is 0 in most groups.
	uncounted int64
	hidden    int64
}

func packLag(point diagnose.LagPoint) lagSample {
	return lagSample{
		atMS:      point.At.UnixMilli(),
		end:       point.EndTotal,
		committed: point.CommittedTotal,
		uncounted: point.EndTotal - point.CommittedTotal - point.Total,
		hidden:    int64(point.Hidden),
	}
}

func (s lagSample) at() time.Time { return time.UnixMilli(s.atMS).UTC() }

func (s lagSample) total() int64 { return s.end - s.committed - s.uncounted }

func (s lagSample) point() diagnose.LagPoint {
	return diagnose.LagPoint{
		At:             s.at(),
		Total:          s.total(),
		EndTotal:       s.end,
		CommittedTotal: s.committed,
		Hidden:         int(s.hidden),
	}
}

// applyStep decodes the first of some steps. It returns the next sample and the steps that are left.
func (s lagSample) applyStep(steps []byte) (lagSample, []byte) {
	for _, field := range [...]*int64{&s.atMS, &s.end, &s.committed, &s.uncounted, &s.hidden} {
		difference, size := binary.Varint(steps)
		*field += difference
		steps = steps[size:]
	}

	return s, steps
}

func (l *lagLog) add(sample lagSample) {
	if l.n == 0 {
		l.first = sample
	} else {
		// The order is that of [lagSample.applyStep].
		l.steps = binary.AppendVarint(l.steps, sample.atMS-l.last.atMS)
		l.steps = binary.AppendVarint(l.steps, sample.end-l.last.end)
		l.steps = binary.AppendVarint(l.steps, sample.committed-l.last.committed)
		l.steps = binary.AppendVarint(l.steps, sample.uncounted-l.last.uncounted)
		l.steps = binary.AppendVarint(l.steps, sample.hidden-l.last.hidden)
	}

	l.last = sample
	l.n++
}

// all yields the samples, oldest first.
func (l *lagLog) all() iter.Seq[lagSample] {
	return func(yield func(lagSample) bool) {
		if l.n == 0 || !yield(l.first) {
			return
		}

		sample := l.first
		steps := l.steps

		for len(steps) > 0 {
			sample, steps = sample.applyStep(steps)
			if !yield(sample) {
				return
			}
		}
	}
}

// forget drops the samples before a cutoff.
func (l *lagLog) forget(cutoff time.Time) {
	kept := l.steps

	for l.n > 0 && l.first.atMS < cutoff.UnixMilli() {
		l.n--
		if l.n > 0 {
			l.first, kept = l.first.applyStep(kept)
		}
	}

	l.steps = slices.Delete(l.steps, 0, len(l.steps)-len(kept))
}
