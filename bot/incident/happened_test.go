package incident

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The story of one night, as somebody reads it in the morning.
func TestWhatHappenedIsWrittenDown(t *testing.T) {
	p := DefaultPolicy()
	first := fired("a", Broker(3), start.Add(-m))
	worse := fired("b", Broker(3), start.Add(2*m))
	worse.Severity = "critical"
	burst, thrash := diagnosis(diagnose.RestartBurst, diagnose.Provisional, 0), diagnosis(diagnose.CacheThrash, diagnose.Confirmed, 0)
	again := first
	again.StartsAt = start.Add(30 * m)
	s := New("inc-1", "kafka-prod", KindFetch)
	var story []Entry
	for _, x := range []struct {
		at    time.Duration
		event Event
	}{
		{0, delivery(first)},
		{5 * time.Second, Diagnosed{Seq: 1, Diagnosis: burst}},
		{3 * m, delivery(worse)},
		{4 * m, Diagnosed{Seq: 2, Diagnosis: thrash}},
		{5 * m, Acknowledged{By: "ana"}},
		{5 * m, Acknowledged{By: "ben"}},
		{6 * m, StepDone{Step: "slots", Title: "Set the slots", By: "ana", Class: diagnose.CacheThrash, Wait: m}},
		{8 * m, Diagnosed{Seq: 3, Diagnosis: thrash, Worked: []string{"slots"}}},
		{9 * m, Released{By: "ben"}},
		{9 * m, Silenced{By: "ben", Until: start.Add(15 * m)}},
		{9 * m, Corrected{Correction{By: "ana", Words: "a slow disk"}}},
		{10 * m, LookFailed{Seq: 4, Trouble: "Prometheus gave no answer."}},
		{20 * m, delivery(resolved(first, start.Add(19*m)), resolved(worse, start.Add(18*m)))},
		{31 * m, delivery(again)},
		{31 * m, Diagnosed{Seq: 5, Diagnosis: thrash}},
		{32 * m, Asked{}},
	} {
		next, effects := p.Step(s, x.event, at(x.at))
		story = append(story, Happened(s, next, x.event, effects, at(x.at))...)
		s = roundTrip(t, next)
	}
	slices.SortStableFunc(story, func(a, b Entry) int { return a.At.Compare(b.At) })
	var lines []string
	for _, e := range story {
		detail := cmp.Or(e.Alert, e.Text)
		if e.Verdict != nil {
			detail = string(e.Verdict.Class)
		}
		if e.Step != nil {
			detail = strings.TrimSpace(e.Step.Before + " " + e.Step.After)
		}
		if e.Correction != nil {
			detail = e.Correction.Words
		}
		lines = append(lines, strings.TrimSpace(strings.Join([]string{e.At.Sub(start).String(), string(e.What), e.By, detail}, " ")))
	}
	want := `-1m0s alert_began  Alerta
5s verdict  restart-burst
2m0s alert_began  Alertb
3m0s channel_told  severity
4m0s verdict  cache-thrash
4m0s channel_told  worse
5m0s acknowledged ana
6m0s step_done ana observation of cache-thrash
8m0s step_checked ana observation of cache-thrash observation of cache-thrash
9m0s released ben
9m0s silenced ben
9m0s wrong_verdict ana a slow disk
10m0s look_failed  Prometheus gave no answer.
18m0s alert_ended  Alertb
19m0s alert_ended  Alerta
20m0s ended
30m0s alert_began  Alerta
31m0s reopened
31m0s verdict  cache-thrash
32m0s no_news`
	if got := strings.Join(lines, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// A storm is a few lines, the worst first.
func TestAStormIsAFewLines(t *testing.T) {
	var all []Placed
	for i := range 30 {
		all = append(all, fired(string(rune('A'+i)), Broker(3), start))
	}
	all[25].Severity = "critical"
	e := delivery(all...)
	s := New("inc-1", "kafka-prod", KindFetch)
	next, effects := DefaultPolicy().Step(s, e, start)
	got := Happened(s, next, e, effects, start)
	if len(got) != maxListed || got[0].Severity != "critical" || got[maxListed-1].More != 30-maxListed {
		t.Errorf("%+v", got)
	}
}
