package watch

import (
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lagLog is the lag of a group over the last hour: the oldest point, and what each later
// one differs by. That takes 7 to 15 bytes a point, and a cluster with 20,000 groups has
// more than a million of them.
type lagLog struct {
	first, last lagSample
	n           int
	steps       []byte
}

// lagSample is a LagPoint in numbers. hole is what total lacks to the distance between end
// and committed; it is 0 in most groups.
type lagSample struct{ atMS, end, committed, uncounted, hidden int64 }

func packLag(p diagnose.LagPoint) lagSample {
	return lagSample{p.At.UnixMilli(), p.EndTotal, p.CommittedTotal, p.EndTotal - p.CommittedTotal - p.Total, int64(p.Hidden)}
}

func (p lagSample) at() time.Time { return time.UnixMilli(p.atMS).UTC() }

func (p lagSample) total() int64 { return p.end - p.committed - p.uncounted }

func (p lagSample) point() diagnose.LagPoint {
	return diagnose.LagPoint{At: p.at(), Total: p.total(), EndTotal: p.end, CommittedTotal: p.committed, Hidden: int(p.hidden)}
}

func (l *lagLog) add(p lagSample) {
	if l.n == 0 {
		l.first = p
	} else {
		for _, step := range [...]int64{p.atMS - l.last.atMS, p.end - l.last.end, p.committed - l.last.committed, p.uncounted - l.last.uncounted, p.hidden - l.last.hidden} {
			l.steps = binary.AppendVarint(l.steps, step)
		}
	}

	l.last = p
	l.n++
}

// after applies the first step to a point and returns the steps that are left.
func (p lagSample) after(steps []byte) (lagSample, []byte) {
	for _, v := range [...]*int64{&p.atMS, &p.end, &p.committed, &p.uncounted, &p.hidden} {
		step, n := binary.Varint(steps)
		*v += step
		steps = steps[n:]
	}
	return p, steps
}

// all yields the points, oldest first.
func (l *lagLog) all() iter.Seq[lagSample] {
	return func(yield func(lagSample) bool) {
		if l.n == 0 || !yield(l.first) {
			return
		}

		for p, steps := l.first, l.steps; len(steps) > 0; {
			if p, steps = p.after(steps); !yield(p) {
				return
			}
		}
	}
}

func (l *lagLog) forget(before time.Time) {
	steps := l.steps
	for l.n > 0 && l.first.atMS < before.UnixMilli() {
		if l.n--; l.n > 0 {
			l.first, steps = l.first.after(steps)
		}
	}
	l.steps = slices.Delete(l.steps, 0, len(l.steps)-len(steps))
}
