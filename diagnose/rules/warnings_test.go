package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

const (
	longPoll   = "lab-4.4.0-long-poll"
	shortLimit = "lab-4.4.0-short-limit"
	gcPauses   = "lab-4.4.0-gc-pauses"
)

// askAboutNearMiss answers a question about a recorded near miss, after some changes to its evidence.
func askAboutNearMiss(t *testing.T, name string, changes ...func(*diagnose.Evidence)) diagnose.Diagnosis {
	t.Helper()

	evidence := evidencetest.ReadPacked(t, "../testdata/corpus/near-eviction/"+name+"/evidence.json.gz")
	evidence.Trigger = nil
	evidence.Alert = diagnose.Alert{}

	for _, change := range changes {
		change(&evidence)
	}

	return Classify(evidence, diagnose.DefaultLimits())
}

func denyGroupRecords(e *diagnose.Evidence) {
	e.Groups[0].History = diagnose.GroupHistory{Reading: diagnose.Reading{Status: diagnose.StatusForbidden}, OffsetsPartition: -1}
}

func scrapeBehindNAT(e *diagnose.Evidence) {
	for i := range e.Clients {
		e.Clients[i].Instance = strings.Replace(e.Clients[i].Instance, "127.0.", "10.9.", 1)
	}
}

// useSharedClientID gives all consumers a client id that doesn't name their group.
func useSharedClientID(e *diagnose.Evidence) {
	for i := range e.Clients {
		e.Clients[i].ClientID = "consumer-1"
	}
	for _, snapshot := range e.Groups[0].Snapshots {
		for i := range snapshot.Members {
			snapshot.Members[i].ClientID = "consumer-1"
		}
	}
	for _, record := range e.Groups[0].History.Records {
		for i := range record.Members {
			record.Members[i].ClientID = "consumer-1"
		}
	}
}

func TestANearMissIsAYellowWarning(t *testing.T) {
	for name, want := range map[string][2]string{
		longPoll:   {"Group reports came close to a poll timeout: 243 s between two polls", "81 % of max.poll.interval.ms (300 s)"},
		shortLimit: {"Group quotes came close to a poll timeout: 49 s between two polls", "82 % of max.poll.interval.ms (60 s)"},
		gcPauses:   {"Group search came close to a session timeout: a GC pause of 33 s", "73 % of the session timeout (45 s)"},
	} {
		lead := askAboutNearMiss(t, name).Primary()

		if lead.Headline != want[0] || !strings.Contains(lead.Summary, want[1]) || lead.Urgency != diagnose.CanWait {
			t.Errorf("%s (%s): %s\n%s", name, lead.Urgency, lead.Headline, lead.Summary)
		}
	}
}

func TestAWarningSaysThatItAssumesTheDefault(t *testing.T) {
	for name, want := range map[string]string{longPoll: "the default is 300 s", gcPauses: "the default is 45 s"} {
		lead := askAboutNearMiss(t, name, denyGroupRecords).Primary()
		_, statesLimit := lead.Fact("poll_limit_seconds")

		if !isWarning(lead) || !strings.Contains(lead.Summary, want) || lead.Confidence != diagnose.Likely || statesLimit {
			t.Errorf("%s: %+v", name, lead)
		}
	}

	// 49 s are little of the default, and may be most of the real limit.
	diagnosis := askAboutNearMiss(t, shortLimit, denyGroupRecords)
	isRuledOut := slices.ContainsFunc(diagnosis.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == diagnose.NearEviction })

	if isRuledOut || isWarning(diagnosis.Primary()) {
		t.Errorf("ruled out %v: %s", isRuledOut, diagnosis.Primary().Headline)
	}
}

func TestOnlyTheGroupsOwnProcessesWarn(t *testing.T) {
	addNeighbour := func(e *diagnose.Evidence) {
		neighbour := e.Clients[1]
		neighbour.Instance = "127.0.19.169:9404"
		e.Clients = append(e.Clients, neighbour)
	}

	for _, tc := range []struct {
		name    string
		changes []func(*diagnose.Evidence)
		warns   bool
	}{
		{"its client id names the group", []func(*diagnose.Evidence){scrapeBehindNAT}, true},
		{"it runs on a member's host", []func(*diagnose.Evidence){useSharedClientID}, true},
		{"neither", []func(*diagnose.Evidence){useSharedClientID, scrapeBehindNAT}, false},
		{"another process there has the same id", []func(*diagnose.Evidence){useSharedClientID, addNeighbour}, false},
	} {
		if lead := askAboutNearMiss(t, longPoll, tc.changes...).Primary(); isWarning(lead) != tc.warns {
			t.Errorf("%s: %s", tc.name, lead.Headline)
		}
	}
}

func TestManyShortCollectionsAreNoPause(t *testing.T) {
	const interval = 30 * time.Second

	// Each scenario has the seconds of collection between two scrapes, and of the longest poll then.
	for _, tc := range []struct {
		name             string
		collected, polls []float64
		want             diagnose.Confidence
	}{
		{"quick polls", []float64{0, 0, 25, 0, 0}, []float64{5, 5, 6, 6, 5}, ""},
		{"all the time", []float64{0, 20, 20, 20, 20}, []float64{25, 25, 25, 25, 25}, ""},
		{"within one slow poll", []float64{0, 0, 20, 0, 0}, []float64{5, 5, 90, 90, 5}, ""},
		{"one pause between two scrapes", []float64{0, 0, 20, 0, 0}, []float64{5, 5, 23, 23, 5}, diagnose.Likely},
	} {
		lead := askAboutNearMiss(t, gcPauses, func(e *diagnose.Evidence) {
			var gc, polls diagnose.Series
			total := 0.0

			for i := range tc.polls {
				scraped := e.At.Add(time.Duration(i-len(tc.polls)) * interval)
				total += tc.collected[i]
				gc.Samples = append(gc.Samples, diagnose.Sample{T: scraped, V: total})
				polls.Samples = append(polls.Samples, diagnose.Sample{T: scraped, V: 1000 * tc.polls[i]})
			}

			e.Clients[0].Signals = map[diagnose.Signal]diagnose.Metric{
				diagnose.SignalGC:      {Reading: e.ClientsReading, Series: []diagnose.Series{gc}},
				diagnose.SignalPollMax: {Reading: e.ClientsReading, Series: []diagnose.Series{polls}},
			}
		}).Primary()

		var got diagnose.Confidence
		if isWarning(lead) {
			got = lead.Confidence
		}

		if got != tc.want {
			t.Errorf("%s: %s (%s)", tc.name, lead.Headline, lead.Confidence)
		}
	}
}

// The recording is that of the long poll, cut off after 213 s.
func TestAPollThatStillRunsMayBeAHang(t *testing.T) {
	hang := classifyRecording(t, "poll-still-running", func(*diagnose.Evidence) {})
	if hang.Primary().Class != diagnose.SlowBatch || slices.ContainsFunc(hang.Findings, isWarning) {
		t.Errorf("while records wait: %v", evidencetest.Verdicts(hang))
	}

	idle := classifyRecording(t, "poll-still-running", func(e *diagnose.Evidence) {
		group := &e.Groups[0]
		group.Lag = []diagnose.LagPoint{{At: e.At}}

		for i := range group.Progress.Partitions {
			partition := &group.Progress.Partitions[i]
			partition.End = partition.Committed
			partition.Stable = partition.Committed
			partition.Ends = nil
		}
	}).Primary()

	if want := "Group reports is close to a poll timeout: no poll for 213 s"; idle.Headline != want || idle.Confidence != diagnose.Provisional {
		t.Errorf("while none waits: %s (%s)", idle.Headline, idle.Confidence)
	}
}

func TestAnEvictionGetsNoWarning(t *testing.T) {
	for _, recording := range []string{"gc-served-twice", "first-full-gc"} {
		diagnosis := classifyRecording(t, recording, func(*diagnose.Evidence) {})

		if slices.ContainsFunc(diagnosis.Findings, isWarning) {
			t.Errorf("%s: %v", recording, evidencetest.Verdicts(diagnosis))
		}
	}

	// One consumer's poll took 195 s, and the other consumer was lost.
	diagnosis := askAboutNearMiss(t, shortLimit, func(e *diagnose.Evidence) {
		denyGroupRecords(e)

		for i := range e.Clients {
			for _, series := range e.Clients[i].Signals[diagnose.SignalPollMax].Series {
				series.Samples[len(series.Samples)-1].V *= 4
			}
		}

		group := &e.Groups[0]
		after := group.Snapshots[0]
		after.At = e.At.Add(-2 * time.Minute)
		after.Members = after.Members[:1]

		group.Snapshots[0].Until = after.At.Add(-10 * time.Second)
		group.Snapshots = append(group.Snapshots, after)
	})

	if isWarning(diagnosis.Primary()) {
		t.Errorf("beside a lost member: %v", evidencetest.Verdicts(diagnosis))
	}
}
