package offsets

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Of four members, m0 works on with one pause, m1 hangs while it commits, m2 never commits, and m3 has nothing to read.
func TestSummaryIsOfAllCommits(t *testing.T) {
	w := &groupWriter{d: NewDecoder("g")}
	w.group(second(0), 2, span(0, 1), span(1, 2), span(2, 3), span(3, 4))

	for s := int64(5); s <= 200; s += 5 {
		at := second(float64(s))
		if s != 180 {
			w.commit(at, 0, s)
		}
		w.commit(at, 1, min(s, 20))
		w.commit(at, 3, 7)
	}

	w.group(second(202), 3, span(0, 4))
	for s := int64(205); s < 1000; s++ {
		w.commit(second(float64(s)), 1, s)
		w.commit(second(float64(s)), 3, 7)
	}

	summary := w.d.History("g", second(0)).Summary
	hung, silent, idle := summary.Members[1], summary.Members[2], summary.Members[3]

	if !hung.FirstMove.Equal(second(10)) || !hung.LastMove.Equal(second(20)) || !hung.Last.Equal(second(200)) || hung.LeftNothing {
		t.Errorf("the member that hung: %+v", hung)
	}
	if !silent.Last.IsZero() || !silent.Left.Equal(second(202)) {
		t.Errorf("the member without a commit: %+v", silent)
	}
	if !idle.FirstMove.IsZero() || !idle.LeftNothing || idle.Records != 0 || idle.GroupRecords != 15 {
		t.Errorf("the idle member: %+v", idle)
	}

	want := []diagnose.SurvivorCommits{{
		At: second(202), Generation: 3, Members: 1, FewestRequests: 12,
		FirstSilent: second(200), LastSilent: second(200), IntervalMS: 10_000, Overdue: second(210),
		Pauses: []diagnose.CommitGap{{From: second(175), To: second(185)}, {From: second(195), To: second(200)}},
	}}
	if got := fmt.Sprint(summary.Survivors); got != fmt.Sprint(want) {
		t.Errorf("survivors\n%s, want\n%v", got, want)
	}
}

func TestSelectionHasOnlyRealPauses(t *testing.T) {
	w := &groupWriter{d: NewDecoder("g")}
	for i := range int64(2400) {
		if i <= 402 || i >= 442 {
			w.commit(second(float64(i)/4), 0, i)
		}
	}

	var pauses []time.Duration
	commits := w.d.History("g", second(0)).Commits

	for i := 1; i < len(commits); i++ {
		if pause := commits[i].At.Sub(commits[i-1].At); pause > longestFalsePause {
			pauses = append(pauses, pause)
		}
	}

	if fmt.Sprint(pauses) != "[10s]" || len(commits) > 2*maxCommits {
		t.Errorf("%d commits with the pauses %v, want one of 10 s", len(commits), pauses)
	}
}

// Each member is back under its id so soon that one record could hide both changes.
func TestMergedRecordsShowEveryDeparture(t *testing.T) {
	const members = 300

	w := &consumerWriter{d: NewDecoder("g")}
	for i := range int32(members) {
		w.at(second(0), join(fmt.Sprint(i), ""), epoch(2), hold(fmt.Sprint(i), 2, 0, 0, i))
	}

	for i := range int32(members) {
		id := fmt.Sprint(i)
		w.at(second(100+float64(i)/8), drop(id), epoch(3+2*i))
		w.at(second(100.05+float64(i)/8), join(id, ""), epoch(4+2*i), hold(id, 4+2*i, 0, 0, i))
	}

	h := w.d.History("g", second(50))
	gone := 0
	for step := range timeline.WalkRecords(h.Records) {
		gone += len(step.ListGone())
	}

	if gone != members || !h.Baseline || len(h.Records) >= 2*members {
		t.Errorf("%d departures in %d records, baseline %v", gone, len(h.Records), h.Baseline)
	}
}

func TestANextOwnerMayCommitBeforeItFetches(t *testing.T) {
	for movesAt, want := range map[float64]bool{206: false, 260: true} {
		w := &groupWriter{d: NewDecoder("g")}
		w.group(second(0), 2, span(0, 1), span(1, 2))
		w.commit(second(170), 1, 7)

		w.group(second(202), 3, span(0, 2))
		w.commit(second(205), 1, 7)
		for i := range int64(2000) {
			w.commit(second(movesAt+float64(i)), 1, 8+i)
		}

		if lost := w.d.History("g", second(0)).Summary.Members[1]; lost.LeftNothing != want {
			t.Errorf("with a new offset at second %v: %+v", movesAt, lost)
		}
	}
}
