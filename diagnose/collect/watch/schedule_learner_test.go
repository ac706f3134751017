package watch

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// learnerScript feeds a learner one sample a minute, from 09:00 on a Monday. 100 records come in each.
type learnerScript struct {
	learner *scheduleLearner
	sample  scheduleSample
}

func newLearnerScript() *learnerScript {
	return &learnerScript{learner: &scheduleLearner{}, sample: scheduleSample{at: time.Date(2026, 12, 7, 9, 0, 0, 0, time.UTC)}}
}

// play takes a letter for each minute: '.' no members, 'm' members without a commit, 'C' all is committed, 'c' a little
// is, 'd' what came 5 minutes ago is, 'R' all is after a rebalance, 'E' the last member was evicted, '|' the server
// restarts.
func (s *learnerScript) play(minutes string) diagnose.Schedule {
	for _, letter := range minutes {
		sample := &s.sample
		sample.at = sample.at.Add(time.Minute)
		sample.end += 100
		sample.hasMembers = !strings.ContainsRune(".E|", letter)
		sample.rebalanced = letter == 'R'

		switch letter {
		case 'C', 'R':
			sample.committed = sample.end
		case 'c':
			sample.committed++
		case 'd':
			sample.committed = max(0, sample.end-500)
		case 'E':
			s.learner.EvictedAt = sample.at
		case '|':
			s.learner = &scheduleLearner{Schedule: s.learner.Schedule}
		}

		s.learner.add(*sample, time.Minute)

		// A diagnosis calls every wait an outage that nothing excuses.
		present, expected := s.learner.findWait()
		if sample.at.Sub(present.from) >= 3*time.Minute && !present.isExcused && !expected.due.After(sample.at) {
			s.learner.outageAt = sample.at
		}
	}

	return s.learner.evidence()
}

func up(d time.Duration) string   { return strings.Repeat("C", int(d.Minutes())) }
func down(d time.Duration) string { return strings.Repeat(".", int(d.Minutes())) }

func TestWhatAWaitTeaches(t *testing.T) {
	for name, c := range map[string]struct {
		minutes            string
		commit, run, delay int
	}{
		"a job's first pause":            {minutes: "C.....C.", run: 6},
		"a job, through restarts":        {minutes: ".C..|..C..|..C.|.", run: 6},
		"pauses that grow":               {minutes: ".C...C.....C........C.", run: 4},
		"an overdue run":                 {minutes: ".C.....C.....C...............C.", run: 6},
		"an overdue run, twice":          {minutes: ".C.....C...............C...............C.", run: 16},
		"runs that don't catch up":       {minutes: ".c.....c.....c.....c."},
		"the last run failed":            {minutes: ".C.....C.....C.....m."},
		"a job that became a service":    {minutes: ".C...C...C...CCCCCCCCCC."},
		"a service that was found dead":  {minutes: down(time.Hour) + up(40*time.Minute) + "."},
		"a job that keeps up for long":   {minutes: strings.Repeat(down(time.Hour)+up(40*time.Minute), 2) + ".", run: 61},
		"a service's outage":             {minutes: "CCCCC.......C."},
		"pauses after evictions":         {minutes: "CE.....CE.....CE.....C."},
		"a job's last run was evicted":   {minutes: "C.....C.....CE."},
		"a sink's first wait":            {minutes: "CmmmmC", commit: 4},
		"a sink found in mid-wait":       {minutes: "mmmmmmmCmmmmmmmmmmC", commit: 10},
		"a sink that stalled once":       {minutes: "CmmmmCmmmmCmmmmmmmmmmmmmC", commit: 4},
		"a sink that commits less often": {minutes: "CmmmmCmmmmmmmmmmCmmmmmmmmmmC", commit: 10},
		"a sink that became quick":       {minutes: "CmmmmCmmmmCCCCCCCCCC"},
		"a stall from before the start":  {minutes: "mmmmmmmmCCCC"},
		"stalls of a quick group":        {minutes: "CCCCmmmmCCmmmmCCmmmmC"},
		"evicted again and again":        {minutes: "CmmmmRmmmmRmmmmRmmmmR"},
		"falling behind":                 {minutes: "Cmmmmcmmmmcmmmmc"},
		"a delay topic":                  {minutes: "dddddddddddddddddd", delay: 5},
		"a service with a steady lag":    {minutes: "CCCCmmmmmdddddddddddddddddd"},
	} {
		got := newLearnerScript().play(c.minutes)
		if got.CommitPauseSeconds != 60*c.commit || got.RunPauseSeconds != 60*c.run || got.DelaySeconds != 60*c.delay {
			t.Errorf("%s: %+v, want %+v", name, got, c)
		}
	}
}

func TestALostMemberRulesOutAJobUnlessOnlyTheEndOfItsRunWasSeen(t *testing.T) {
	for minutes, want := range map[string]bool{
		"CCE.":                 false,
		"..CCE.":               true,
		"CC.....CCE.":          true,
		up(2*time.Hour) + "E.": true,
	} {
		if got := newLearnerScript().play(minutes); got.IsNoJob != want || got.MayBeJob {
			t.Errorf("%s: %+v, want IsNoJob %t, and no wait held back", minutes, got, want)
		}
	}
}

func TestAPauseThatWasAnOutageRulesOutAJob(t *testing.T) {
	if got := newLearnerScript().play(up(2*time.Hour) + down(9*time.Hour) + up(time.Hour/2) + ".."); !got.IsNoJob {
		t.Errorf("after an outage: %+v", got)
	}

	// Only __consumer_offsets has shown this job's earlier runs, so that no diagnosis called its pause an outage.
	script := newLearnerScript()
	script.play("CCCC..........")
	script.learner.outageAt = time.Time{}
	if got := script.play("CCC."); got.IsNoJob {
		t.Errorf("after a pause that was none: %+v", got)
	}
}

func TestAGroupIsUnprovenUntilItWasSeenToWork(t *testing.T) {
	for minutes, want := range map[string]struct{ mayBeJob, mayCommitRarely bool }{
		"......":                      {true, true},
		"mmmmmm":                      {true, true},
		"mmmmC":                       {true, true},
		"....C.":                      {true, true},
		"CCC":                         {true, false},
		"mCC.":                        {true, false},
		"mmCCC":                       {true, false},
		".CCCCCCCC.":                  {true, false},
		"." + up(32*time.Minute):      {false, false},
		"CE":                          {false, true},
		"..m..":                       {false, true},
		strings.Repeat("m", 31) + ".": {false, true},
		"CCCC":                        {false, false},
		"CCCC|":                       {false, false},
		"CmmmmC":                      {false, false},
		".C....C":                     {false, false},
	} {
		got := newLearnerScript().play(minutes)
		if got.MayBeJob != want.mayBeJob || got.MayCommitRarely != want.mayCommitRarely {
			t.Errorf("%s: %+v, want %+v", minutes, got, want)
		}
	}
}

func TestAJobsPauseTeachesOnAQuietTopic(t *testing.T) {
	script := newLearnerScript()
	script.sample.markers = 1000 // more than ever waits

	if got := script.play("C.....C."); got.RunPauseSeconds != 6*60 {
		t.Errorf("%+v, want a pause of 6 minutes", got)
	}
}

func TestHowLongAWaitMayLast(t *testing.T) {
	const hour = time.Hour

	workday := up(13*hour) + down(11*hour)
	nightlyRun := "C" + down(day-time.Minute)
	hourlyRun := "C" + down(hour-time.Minute)
	stall := func(minutes int) string { return strings.Repeat("m", minutes) }

	for name, c := range map[string]struct {
		minutes string
		want    time.Duration
	}{
		"staging's second evening":         {workday + up(13*hour) + "..", 12 * hour},
		"staging stops at noon":            {workday + up(4*hour) + "..", 0},
		"staging on Friday evening":        {strings.Repeat(workday, 4) + up(13*hour) + "..", weekend + 12*hour},
		"staging after its weekend":        {strings.Repeat(workday, 5) + down(weekend) + up(13*hour) + "..", 12 * hour},
		"a job that runs on weekends too":  {strings.Repeat(nightlyRun, 11) + "C..", day + hour},
		"a nightly job that became hourly": {strings.Repeat(nightlyRun, 2) + strings.Repeat(hourlyRun, 4*24) + "C..", hour + hour/2},
		"a job that now runs more often":   {strings.Repeat("C"+down(6*hour), 3) + strings.Repeat(hourlyRun, 2*24) + "C..", hour + hour/2},
		"a relapse after nine hours":       {up(2*hour) + down(9*hour) + up(hour/2) + "..", 0},
		"the same, soon after the start":   {up(hour/6) + down(9*hour) + up(hour/2) + "..", 0},
		"a service's third outage":         {up(25*hour) + strings.Repeat(down(hour)+up(hour/6), 3) + "..", 0},
		"a night after an eviction":        {up(13*hour) + "E" + down(11*hour) + up(13*hour) + "..", 0},

		"a weekend off, and then a Tuesday": {up(4*day+9*hour) + down(62*hour) + up(34*hour) + "..", 0},
		"a weekend off, and then a Friday":  {up(4*day+9*hour) + down(62*hour) + up(4*day+10*hour) + "..", 63 * hour},
		"a wait that grows each night":      {up(hour) + down(40*time.Minute) + up(day-40*time.Minute) + down(55*time.Minute) + up(day-55*time.Minute) + "..", hour},

		"a Friday's wait, on Monday":   {up(4*day) + down(hour) + up(3*day-hour) + "..", hour + hour/2},
		"a Monday's wait, on Thursday": {up(hour) + down(hour) + up(3*day-hour) + "..", 0},

		"a second short stall":            {up(hour) + stall(4) + up(2*hour) + "mm", 0},
		"a third short stall":             {up(hour) + strings.Repeat(stall(4)+up(2*hour), 2) + "mm", shortWait},
		"stalls of around ten minutes":    {up(hour) + stall(7) + up(2*hour) + stall(13) + up(2*hour) + "mm", shortWait},
		"stalls of a quarter of an hour":  {up(hour) + strings.Repeat(stall(15)+up(2*hour), 2) + "mm", 0},
		"short stalls each half hour":     {up(hour) + strings.Repeat(stall(7)+up(24*time.Minute), 5) + "mm", 0},
		"short stalls in one hour":        {up(hour) + strings.Repeat(stall(4)+up(hour/6), 3) + "mm", 0},
		"no consumers, after such stalls": {up(hour) + strings.Repeat(stall(4)+up(2*hour), 2) + "..", 0},
	} {
		expected := newLearnerScript().play(c.minutes).Expected
		if got := expected.Due.Sub(expected.From); got.Truncate(hour/6) != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, got, c.want, expected)
		}
	}
}

func TestAPoolThatScalesFromZeroIsTimedFromItsFirstRecord(t *testing.T) {
	script := newLearnerScript()
	idle := func(d time.Duration) {
		for range int(d.Minutes()) {
			script.sample.end -= 100
			script.play(".")
		}
	}

	for _, quiet := range []time.Duration{3 * time.Hour, 5 * time.Hour, 5 * time.Hour, time.Hour, 7 * time.Hour, 2 * time.Hour} {
		idle(quiet)
		script.play(down(12*time.Minute) + up(20*time.Minute))
	}

	idle(time.Hour)
	expected := script.play("...").Expected
	if left := expected.Due.Sub(script.sample.at); left < 10*time.Minute || left > 20*time.Minute {
		t.Errorf("the records may wait for another %s: %+v", left, expected)
	}
}

func TestOnlyADayOfRegularRunsIsSure(t *testing.T) {
	runs := func(n int) string { return strings.Repeat("C"+down(59*time.Minute), n) }

	for name, c := range map[string]struct {
		minutes string
		want    bool
	}{
		"half a day":                 {runs(12), false},
		"over a day":                 {runs(26), true},
		"the hour of a missed run":   {runs(26) + down(4*time.Hour) + runs(20), false},
		"a service's regular nights": {strings.Repeat(up(23*time.Hour)+down(time.Hour), 3) + up(23*time.Hour+10*time.Minute) + "...", false},
	} {
		if got := newLearnerScript().play(c.minutes).Expected; got.IsSure != c.want || got.Seconds == 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAWaitThatSomebodyAttendedToCountsOnlyOnceItIsConfirmed(t *testing.T) {
	script := newLearnerScript()
	script.play(up(time.Hour) + down(10*time.Minute))

	during := script.sample.at
	script.learner.noteAttended(during, during)
	if got := script.play(down(20*time.Minute) + up(day-30*time.Minute) + ".."); got.Expected.Seconds != 0 {
		t.Errorf("unasked: %+v", got.Expected)
	}

	script.learner.answers = []ledger.Override{{Answer: ledger.ExpectedAtThisHour, Waits: []time.Time{during}}}
	if got := script.play("."); got.Expected.Seconds != 31*60 || !got.Expected.IsSure {
		t.Errorf("confirmed: %+v", got.Expected)
	}
}

func TestAPauseIsSeenOnceUntilItRepeats(t *testing.T) {
	script := newLearnerScript()

	if got := script.play("C.....C."); got.RunPauseOnceSeconds != got.RunPauseSeconds {
		t.Errorf("after one pause: %+v", got)
	}
	if got := script.play("....C."); got.RunPauseOnceSeconds != 0 || got.RunPauseSeconds == 0 {
		t.Errorf("after two: %+v", got)
	}
}

func TestWhatEarlierReleasesLearnedStillCounts(t *testing.T) {
	const known = `"watched_since": "2026-12-01T00:00:00Z", "known": true, `

	for stored, want := range map[string]diagnose.Schedule{
		`{"weekdays": 2}`: {},
		`{"commits": {"usual": 600000000000, "repeats": 3}}`:               {CommitPauseSeconds: 600},
		`{"runs": {"usual": 3600000000000, "repeats": 2}}`:                 {RunPauseSeconds: 3600},
		`{"runs": {"usual": 86400000000000, "repeats": 2}}`:                {RunPauseSeconds: 86400},
		`{"runs": {"last": 86400000000000, "repeats": 1}}`:                 {RunPauseSeconds: 86400, RunPauseOnceSeconds: 86400},
		`{"runs": {"usual": 3600000000000, "repeats": 2}, "failed": true}`: {},
		`{"served": true}`:    {IsNoJob: true},
		`{"in_series": true}`: {Brief: true},

		`{` + known + `"uncommitted": {"longest": 600000000000}}`:                       {CommitPauseSeconds: 600, CommitPauseOnceSeconds: 600},
		`{` + known + `"empty": {"longest": 3600000000000, "repeated": 3600000000000}}`: {RunPauseSeconds: 3600},
		`{` + known + `"night": {"longest": 39600000000000, "repeated": 39600000000000},
			"night_from": "2026-12-04T09:00:00Z", "works_by_day": true}`: {RunPauseSeconds: 39600},
	} {
		var schedule ledger.Schedule
		if err := json.Unmarshal([]byte(stored), &schedule); err != nil {
			t.Fatal(err)
		}

		script := newLearnerScript()
		script.learner.Schedule = schedule

		got := script.play("..|.")
		if want.Expected, want.WaitedUntil = got.Expected, got.WaitedUntil; got != want {
			t.Errorf("%s: %+v, want %+v", stored, got, want)
		}
	}
}

func TestAJobThatWaitsForABacklogMayPauseUntilThatHasCome(t *testing.T) {
	script := newLearnerScript()

	// pause lets 600 records come in so many minutes, and goes on at that pace for some more.
	pause := func(minutes, more int) (expected time.Duration) {
		for range minutes + more {
			script.sample.end += int64(600/minutes - 100)
			expected = time.Duration(script.play(".").RunPauseSeconds) * time.Second
		}
		return expected
	}

	for _, minutes := range []int{20, 30} {
		script.play("C")
		pause(minutes, 0)
	}

	script.play("C")
	if got := pause(100, 80); got != 100*time.Minute {
		t.Errorf("a pause of %s, although the backlog took 100 minutes", got)
	}
}
