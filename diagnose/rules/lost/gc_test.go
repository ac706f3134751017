package lost

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestGarbageCollectionOfRealEvictions(t *testing.T) {
	for recording, want := range map[string]time.Duration{
		"gc-served-twice": 82 * time.Second, // 81 s of full collection, and 1 s of young ones
		"first-full-gc":   76 * time.Second, // 69 s and 7 s
	} {
		evidence := evidencetest.ReadPacked(t, "../testdata/"+recording+".json.gz")

		process := judgeLosses(t, evidence)[0].Process
		if !process.HasGC || (process.GC-want).Abs() > time.Second {
			t.Errorf("%s: %v of garbage collection (known %v), want %v", recording, process.GC, process.HasGC, want)
		}
	}
}

// scrapeTime is the time of a scrape, by its number.
func scrapeTime(n int) time.Time {
	return time.Date(2026, 1, 1, 3, 0, 30*n, 0, time.UTC)
}

// scrapedFrom returns a series that has these values from the scrape with the number first on.
func scrapedFrom(first int, labels map[string]string, values ...float64) diagnose.Series {
	series := diagnose.Series{Labels: labels}
	for i, value := range values {
		series.Samples = append(series.Samples, diagnose.Sample{T: scrapeTime(first + i), V: value})
	}

	return series
}

func TestMeasureGC(t *testing.T) {
	old := map[string]string{"gc": "G1 Old Generation"}
	cycles := map[string]string{"gc": "ZGC Cycles"}
	major := map[string]string{"gc": "G1 Old Generation", "action": "end of major GC", "cause": "System.gc()"}
	minor := map[string]string{"gc": "G1 Young Generation", "action": "end of minor GC", "cause": "G1 Evacuation Pause"}

	const unknown = -1

	// The span lies between the scrapes 1 and 2.
	for _, tc := range []struct {
		name        string
		firstScrape int
		series      []diagnose.Series
		wantSeconds int
	}{
		{"served twice", 0, []diagnose.Series{scrapedFrom(0, old, 1, 1, 21, 21), scrapedFrom(0, old, 1, 1, 20, 21)}, 20},
		{"two exporters", 0, []diagnose.Series{scrapedFrom(0, old, 1, 1, 21, 21), scrapedFrom(0, major, 1, 1, 21, 21)}, 20},
		{"concurrent", 0, []diagnose.Series{scrapedFrom(0, old, 1, 1, 3, 3), scrapedFrom(0, cycles, 0, 0, 25, 25)}, 2},
		{"first of its kind", 0, []diagnose.Series{scrapedFrom(0, minor, 1, 1, 3, 3), scrapedFrom(2, major, 20, 20)}, 22},
		{"first of all", 0, []diagnose.Series{scrapedFrom(2, major, 20, 20)}, 20},
		{"first after the span", 0, []diagnose.Series{scrapedFrom(0, minor, 1, 1, 3, 3), scrapedFrom(3, major, 20)}, 2},
		{"begins with the range", 1, []diagnose.Series{scrapedFrom(1, major, 500, 501, 501)}, 1},
		{"begins with the target", 2, []diagnose.Series{scrapedFrom(2, major, 500, 500)}, unknown},
		{"an exporter that was added", 0, []diagnose.Series{scrapedFrom(2, old, 500, 500)}, unknown},
		{"of an earlier process", 0, []diagnose.Series{scrapedFrom(0, major, 9), scrapedFrom(1, minor, 1, 3, 3)}, 2},
		{"restarted", 0, []diagnose.Series{scrapedFrom(0, minor, 9, 9, 1, 1), scrapedFrom(2, major, 2, 2)}, unknown},
	} {
		read := diagnose.Reading{Status: diagnose.StatusOK}
		polls := scrapedFrom(tc.firstScrape, nil, make([]float64, 4-tc.firstScrape)...)
		client := &diagnose.Client{Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalLastPoll: {Reading: read, Series: []diagnose.Series{polls}},
			diagnose.SignalGC:       {Reading: read, Series: tc.series},
		}}

		spent, known := measureGC(client, timeline.Span{From: scrapeTime(1).Add(5 * time.Second), To: scrapeTime(2).Add(-5 * time.Second)})
		if !known {
			spent = unknown * time.Second
		}

		if int(spent.Seconds()) != tc.wantSeconds {
			t.Errorf("%s: %v, want %d s", tc.name, spent, tc.wantSeconds)
		}
	}
}
