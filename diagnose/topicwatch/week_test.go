package topicwatch

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A new watch follows a week from Tuesday on, with retention of 10 days and a holiday on Thursday.
func TestWeekOfTopics(t *testing.T) {
	start := time.Date(2026, 3, 3, 9, 0, 0, 0, time.UTC)
	for seed := range sample.Size[uint64](20, 3) {
		r := rand.New(rand.NewPCG(seed, 1))
		outage := start.Add(time.Duration(10+r.IntN(6*24*60)) * time.Minute)
		isOut := func(at time.Time) bool { return !at.Before(outage) && at.Sub(outage) < 20*time.Minute }
		isWorkday := func(at time.Time) bool { return at.Weekday()%6 != 0 && at.YearDay() != start.YearDay()+2 }
		writes := map[string]func(time.Time) bool{
			"steady":   func(time.Time) bool { return true },
			"out-a":    func(at time.Time) bool { return !isOut(at) },
			"out-b":    func(at time.Time) bool { return !isOut(at.Add(-time.Minute)) },
			"nightly":  func(at time.Time) bool { return at.Hour() == 2 },
			"office":   func(at time.Time) bool { return isWorkday(at) && at.Hour() >= 8 && at.Hour() < 18 },
			"weekdays": isWorkday,
			"weekly":   func(at time.Time) bool { return at.Weekday() != time.Sunday || at.Hour() != 3 },
		}
		var w Watch
		ends, found, cards := map[string]int64{}, map[string]time.Time{}, map[time.Time]bool{}
		all := func(string) Interest { return Read }
		for now := start; now.Sub(start) < week; now = now.Add(time.Minute) {
			samples, requests := map[string]Sample{}, 0
			for name, isWritten := range writes {
				if isWritten(now) {
					ends[name]++
				}
				samples[name] = Sample{Ends: []int64{ends[name]}}
			}
			w.Observe(now, samples)
			w.Learn(LookUp(w.TakeQuestions(now, all), func(at map[string]time.Time) map[string][]Record {
				requests++
				out := map[string][]Record{}
				for name, next := range at {
					if oldest := now.Add(-10 * day); next.Before(oldest) {
						next = oldest
					}
					for !writes[name](next) {
						next = next.Add(time.Minute)
					}
					out[name] = []Record{{Offset: 1, At: next}}
				}
				return out
			}))
			if requests > MaxRequests {
				t.Fatalf("seed %d: %d requests", seed, requests)
			}
			w.Decide(now, all)
			for _, s := range w.ListSilent(now) {
				if found[s.Topic] = s.Found; s.Topic != "out-a" && s.Topic != "out-b" {
					cards[s.Found] = true
				}
			}
		}
		if late := found["out-a"].Sub(outage); late < 4*time.Minute || late > 10*time.Minute || !found["out-a"].Equal(found["out-b"]) || len(cards) > 1 {
			t.Errorf("seed %d: outage at %v, %d needless reports: %v", seed, outage, len(cards), found)
		}
	}
}

func TestAPauseIsUsualAtYesterdaysHoursAndForAsLong(t *testing.T) {
	start := time.Date(2026, 3, 3, 0, 0, 0, 0, time.UTC)
	for name, tc := range map[string]struct {
		stops, lasts time.Duration
		usual        bool
	}{
		"the same night": {26 * time.Hour, 3 * time.Hour, true},
		"far longer":     {26 * time.Hour, 6 * time.Hour, false},
		"by day":         {36 * time.Hour, 10 * time.Minute, false},
	} {
		var w Watch
		end := int64(0)
		for at := time.Duration(0); at < tc.stops+tc.lasts; at += time.Minute {
			if at < 2*time.Hour || at > 6*time.Hour && at < tc.stops {
				end++
			}
			w.Observe(start.Add(at), map[string]Sample{"t": {Ends: []int64{end}}})
		}
		if w.IsInUsualPause("t", start.Add(tc.stops)) != tc.usual || w.IsInUsualPause("t", start.Add(tc.stops-time.Hour)) {
			t.Errorf("%s: want %t, and false for a moment before its last write", name, tc.usual)
		}
	}
}
