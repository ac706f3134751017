package groups_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// drawRestarts lets a standstill begin in one way, has its consumers restarted a few times, and then evicted in turn.
func drawRestarts(r *rand.Rand, burst int, down bool) loopStory {
	stuck := [2]bool{true, true}
	s := loopStory{burst: burst, takesOne: r.IntN(2) == 0, first: phase{from: 1, owners: [2]string{"a-99", "b-99"}, silent: stuck}}
	var phases []phase
	at, restarts := 80, 1+r.IntN(3)
	for n := range restarts {
		at += 100 + 5*r.IntN(30)
		phases = append(phases, phase{from: at - 5, signal: diagnose.SignalLeaveRequests}, phase{from: at, owners: [2]string{member("a", 100+n), member("b", 100+n)}, silent: stuck})
	}
	if down { // long enough for a backlog, and nobody holds it meanwhile
		phases[0].from = 2
		for i := range phases[1:] {
			phases[1+i].from += 300
		}
		at += 300
	}
	leaderStays := r.IntN(2)
	for n := range 8 {
		heir := member([]string{"a", "b"}[(n+leaderStays)%2], 99+restarts+(n+1)/2)
		phases = append(phases, phase{at + 300 + 300*n, [2]string{heir, heir}, stuck, diagnose.SignalLeaveRequests})
	}
	s.evicted, s.round = at+300, func(n int) []phase { return phases[min(n, len(phases)):min(n+1, len(phases))] }
	return s
}

func TestRestartsDoNotChangeWhyBatchesTakeTooLong(t *testing.T) {
	sample.SkipLong(t)
	for name, c := range map[string]struct {
		burst int
		down  bool
		want  diagnose.Batches
	}{
		"a call blocks":             {0, false, diagnose.BatchesSmall},
		"a burst fills batches":     {900, false, diagnose.BatchesFull},
		"an outage fills a backlog": {0, true, diagnose.BatchesFull},
	} {
		t.Run(name, func(t *testing.T) {
			judged := 0
			for seed := range sample.Size[uint64](30, 3) {
				s := drawRestarts(rand.New(rand.NewPCG(seed, 0)), c.burst, c.down)
				for now := s.evicted + 40; now < 2400; now += 97 {
					e := s.evidenceAt(now)
					f := rules.Classify(e, diagnose.DefaultLimits()).Primary()
					// Consumers that never committed at all may as well have failed to join.
					got, inSight := f.Dropout().Batches, now < 940 && (!c.down || f.Class == diagnose.PollInterval)
					if got != c.want && (inSight || got != "") || f.Class == diagnose.CrashLoop && now < 940 {
						t.Errorf("seed %d after %d s: batches are %q: %s: %s", seed, now, got, f.Class, f.Headline)
					}
					if strings.Contains(f.Headline, "finish a batch") && got != diagnose.BatchesFull {
						t.Errorf("seed %d after %d s: batches are %q: %s", seed, now, got, f.Headline)
					}
					if owner, _ := f.Fact("next_owner"); inSight && !s.takesOne && owner.Text == "" {
						t.Errorf("seed %d after %d s: no next owner is named: %s", seed, now, f.Headline)
					}
					if inSight {
						judged++
					}
				}
			}
			if judged == 0 {
				t.Error("no history has its beginning in sight")
			}
		})
	}
}

func TestRecordedRestartsKeepTheBacklogOfTheBeginning(t *testing.T) {
	for name, want := range map[string]struct {
		batches diagnose.Batches
		owner   string
	}{
		"restarted-hang-inherited":   {diagnose.BatchesSmall, "orders-4"},
		"restarted-hang-all-evicted": {diagnose.BatchesSmall, ""},
		"restarted-on-backlog":       {diagnose.BatchesFull, "down-4"},
	} {
		f := rules.Classify(evidencetest.CaseNamed(t, "poll-interval/"+name), diagnose.DefaultLimits()).Primary()
		if owner, _ := f.Fact("next_owner"); f.Dropout().Batches != want.batches || owner.Text != want.owner || f.Urgency != diagnose.ActNow {
			t.Errorf("%s: batches are %q, the next owner is %q, and the urgency %s", name, f.Dropout().Batches, owner.Text, f.Urgency)
		}
	}
}

func TestAConsumerIsCalledStuckOnlyOnceItCouldHaveCommitted(t *testing.T) {
	stuck := [2]bool{true, true}
	for seed := range sample.Size[uint64](20, 2) {
		joined := 360 + 5*rand.New(rand.NewPCG(seed, 0)).IntN(30)
		phases := []phase{{from: 300, signal: diagnose.SignalLeaveRequests}, {from: joined, owners: [2]string{"a-100", "b-100"}, silent: stuck}}
		s := loopStory{evicted: 300, first: phase{from: 1, owners: [2]string{"a-99", "b-99"}, silent: stuck}}
		s.round = func(n int) []phase { return phases[min(n, len(phases)):min(n+1, len(phases))] }
		for after, want := range map[int]string{20: "no time to commit", 60: "hasn't committed either"} {
			f := rules.Classify(s.evidenceAt(joined+after), diagnose.DefaultLimits()).Primary()
			if _, named := f.Fact("next_owner"); !strings.Contains(f.Summary, want) || named != (after == 60) {
				t.Errorf("%d s after it joined at %d s: %s. %s", after, joined, f.Headline, f.Summary)
			}
		}
	}
}
