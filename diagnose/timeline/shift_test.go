package timeline

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// lagHistory is one consumer that kept up until its rates changed, some minutes ago.
type lagHistory struct {
	// before and after are what is written, and what the consumer can read.
	before, after Rates
	ago           time.Duration
	// age is for how long the group has existed. batch is the most records between two commits.
	age     time.Duration
	batch   float64
	commits time.Duration
	watched bool
}

var ratesNow = time.Unix(1e9, 0)

// play returns the group as a diagnosis gets it. Writes vary by a tenth from second to second.
func (h lagHistory) play(draw *rand.Rand) *diagnose.Group {
	g := &diagnose.Group{}
	end, committed, done, polled := 1000.0, 1000.0, 1000.0, 1000.0
	var committedAt time.Time
	offset := time.Duration(draw.IntN(60)) * time.Second
	for ago := h.age; ago >= 0; ago -= time.Second {
		r, at := h.before, ratesNow.Add(-ago)
		if ago < h.ago {
			r = h.after
		}
		end += r.Written * (0.9 + draw.Float64()/5)
		sinceCommit := at.Sub(committedAt)
		for capacity := r.Read; capacity > 0 && done < end; {
			if done >= polled { // a Java consumer commits only as it polls
				if polled = min(end, done+h.batch); sinceCommit >= h.commits {
					committed, committedAt, sinceCommit = done, at, 0
				}
			}
			step := min(capacity, polled-done)
			done, capacity = done+step, capacity-step
		}
		if ago == 0 || h.watched && ago%time.Minute == offset || !h.watched && (ago == 10*time.Minute || ago == 130*time.Second) {
			g.Lag = append(g.Lag, diagnose.LagPoint{At: at, EndTotal: int64(end), CommittedTotal: int64(committed), Total: int64(end) - int64(committed)})
		}
	}
	g.Progress.Partitions = []diagnose.PartitionProgress{{Owner: "a", End: int64(end), Committed: int64(committed), Still: committedAt}}
	return g
}

func drawLagHistory(draw *rand.Rand, rises, slows bool) lagHistory {
	between := func(low, high float64) float64 { return low * math.Pow(high/low, draw.Float64()) }
	written := between(2, 5000)
	h := lagHistory{
		before: Rates{written, written * between(1.1, 2)}, ago: time.Duration(between(3, 40) * float64(time.Minute)), age: time.Hour,
		batch: []float64{10, 500}[draw.IntN(2)], commits: []time.Duration{time.Second, 5 * time.Second, 30 * time.Second, time.Minute}[draw.IntN(4)], watched: draw.IntN(3) > 0,
	}
	h.after = h.before
	if rises {
		h.after.Written = h.before.Read * between(2, 20)
	}
	if slows {
		h.after.Read = written / between(2.5, 10)
	}
	if !rises && !slows { // it has been too slow since it began
		h.before.Read = written / between(1.3, 5)
		h.after, h.age = h.before, h.ago.Truncate(time.Second)
	}
	return h
}

// Whatever the rates, the batches and the samples: no change is claimed that didn't happen. With a watcher and commits
// that are at most half a minute apart, each that did is named, with its time and its rates.
func TestRateShiftsAreNamedAndNeverInvented(t *testing.T) {
	named, histories := 0, sample.Size(2000, 100)
	for seed := range uint64(histories) {
		draw := rand.New(rand.NewPCG(seed, 0))
		rises, slows := seed&1 > 0, seed&2 > 0
		h := drawLagHistory(draw, rises, slows)
		s := FindShift(h.play(draw))
		story := fmt.Sprintf("seed %d: %+v gives %+v", seed, h, s)
		if s.WritesRose && !rises || s.ReadsFell && !slows {
			t.Errorf("a change is invented: %s", story)
		}
		if seen := h.watched || h.ago < 8*time.Minute; s.Level > 0 && (rises || slows) && seen {
			t.Errorf("a change is denied: %s", story)
		}
		if pause := max(h.commits.Seconds(), h.batch/h.after.Read); !h.watched || pause > 30 || h.ago < 4*time.Minute {
			continue
		}
		named++
		if s.WritesRose != rises || s.ReadsFell != slows || !rises && !slows && h.age > 12*time.Minute && s.Level == 0 {
			t.Errorf("it isn't named: %s", story)
		}
		isNear := func(got, want float64) bool { return max(got, want) <= levelFactor*min(got, want) }
		if s.HasChanged() && ((ratesNow.Sub(s.Began)-h.ago).Abs() > 90*time.Second || !isNear(s.Before.Written, h.before.Written) || !isNear(s.Now.Written, h.after.Written)) {
			t.Errorf("its figures are off: %s", story)
		}
	}
	if named < histories/4 {
		t.Errorf("only %d histories had to be named", named)
	}
}

func TestACheckAtTheMomentOfASampleSeesTheRise(t *testing.T) {
	history := lagHistory{
		before: Rates{100, 120}, after: Rates{900, 120}, ago: 4 * time.Minute, age: time.Hour,
		batch: 10, commits: 5 * time.Second, watched: true,
	}

	group := history.play(rand.New(rand.NewPCG(1, 0)))
	group.Lag = append(group.Lag, group.Lag[len(group.Lag)-1])

	if shift := FindShift(group); !shift.WritesRose {
		t.Errorf("got %+v", shift)
	}
}

func TestFewerConsumersHaveNotSlowedDown(t *testing.T) {
	h := lagHistory{before: Rates{100, 120}, after: Rates{100, 40}, ago: 6 * time.Minute, age: time.Hour, batch: 500, commits: 5 * time.Second, watched: true}
	for members, want := range map[int]bool{1: false, 3: true} {
		g := h.play(rand.New(rand.NewPCG(1, 0)))
		g.Snapshots = []diagnose.GroupSnapshot{
			{At: ratesNow.Add(-h.age), Members: make([]diagnose.Member, 3)},
			{At: ratesNow.Add(-h.ago), Members: make([]diagnose.Member, members)},
		}
		if got := FindShift(g).ReadsFell; got != want {
			t.Errorf("with %d of 3 members, they slowed down: %t", members, got)
		}
	}
}
