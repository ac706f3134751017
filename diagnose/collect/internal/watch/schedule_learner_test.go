package watch

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A letter is a minute: '.' no members, 'm' members without a commit, 'C' all is committed,
// 'c' a little is, 'R' all is after a rebalance, '|' the server restarts.
func TestSchedulesAreLearnedOnlyFromHealthyRepetition(t *testing.T) {
	for name, tc := range map[string]struct {
		minutes     string
		commit, run int
	}{
		"a job":                       {".C.....C.....C.", 0, 6},
		"a job, through restarts":     {".C..|..C..|..C.|.", 0, 6},
		"one outage":                  {".C.....C.", 0, 0},
		"an overdue run":              {".C.....C.....C...............C.", 0, 6},
		"runs that don't catch up":    {".c.....c.....c.....c.", 0, 0},
		"the last run failed":         {".C.....C.....C.....m.", 0, 0},
		"a job that became a service": {".C...C...C...CCCCCCCC.", 0, 0},
		"a sink":                      {"CmmmmCmmmmCmmmmC", 4, 0},
		"a sink that stalled once":    {"CmmmmCmmmmCmmmmCmmmmmmmmmmmmmC", 4, 0},
		"stalls of a quick group":     {"CmmmmCCmmmmCCmmmmC", 0, 0},
		"evicted again and again":     {"CmmmmRmmmmRmmmmRmmmmR", 0, 0},
		"falling behind":              {"Cmmmmcmmmmcmmmmc", 0, 0},
	} {
		l, s := &scheduleLearner{}, scheduleSample{at: time.Unix(1e9, 0)}
		for _, c := range tc.minutes {
			s.at, s.due, s.hadMembers, s.rebalanced = s.at.Add(time.Minute), s.due+100, c != '.' && c != '|', c == 'R'
			switch c {
			case 'C', 'R':
				s.committed = s.due
			case 'c':
				s.committed++
			case '|':
				l = &scheduleLearner{Schedule: l.Schedule}
			}
			l.add(s, time.Minute)
		}
		got := l.evidence()
		got.EarlierRunSeconds = 0 // it is measured, and no schedule
		if want := (diagnose.Schedule{CommitPauseSeconds: 60 * tc.commit, RunPauseSeconds: 60 * tc.run}); got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

func TestOneLongOutageIsNoSchedule(t *testing.T) {
	l, s := &scheduleLearner{}, scheduleSample{at: time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)}
	play := func(d time.Duration, up bool) {
		for range int(d / time.Minute) {
			s.at, s.due, s.hadMembers = s.at.Add(time.Minute), s.due+100, up
			if up {
				s.committed = s.due
			}
			l.add(s, time.Minute)
		}
	}
	play(21*24*time.Hour+18*time.Hour, true) // a service, for three weeks
	play(14*time.Hour, false)                // down overnight
	play(3*time.Hour, true)                  // restarted, catches up
	play(10*time.Minute, false)              // dies again
	if got := l.evidence().RunPauseSeconds; got != 0 {
		t.Errorf("the service is now a job that pauses for %s", time.Duration(got)*time.Second)
	}
}
