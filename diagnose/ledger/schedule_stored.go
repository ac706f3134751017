package ledger

import (
	"cmp"
	"encoding/json"
	"time"
)

// earlierSchedule has the fields of a stored schedule that only earlier releases have written.
type earlierSchedule struct {
	// Uncommitted are the waits with members. Empty are those without, up to 8 hours, and Night the longer ones.
	Uncommitted, Empty, Night earlierWait
	NightFrom                 time.Time `json:"night_from"`
	WorksByDay                bool      `json:"works_by_day"`
	Backlog                   int64
	WaitsForBacklog           bool `json:"waits_for_backlog"`

	// The first releases wrote these instead, and no WatchedSince. Weekdays has a bit for each day on which a run began.
	Commits, Runs struct{ Usual, Last time.Duration }
	Served        bool
	Weekdays      uint8
	InSeries      bool `json:"in_series"`
}

// earlierWait has the longest wait of its kind, and the longest that was seen twice.
type earlierWait struct{ Longest, Repeated time.Duration }

// UnmarshalJSON reads a stored schedule of any release.
func (s *Schedule) UnmarshalJSON(data []byte) error {
	type present Schedule

	var stored struct {
		present
		earlierSchedule
	}
	if err := json.Unmarshal(data, &stored); err != nil {
		return err
	}

	*s = Schedule(stored.present)
	earlier := stored.earlierSchedule
	if s.WatchedSince.IsZero() {
		s.takeFirstFormat(&earlier)
	}

	s.addHabit(earlier.Uncommitted, Habit{Kind: ForCommit, OutlastsWork: true, HourVaries: true})
	s.addHabit(earlier.Empty, Habit{Kind: ForRun, OutlastsWork: true, HourVaries: true, Backlog: earlier.Backlog, WaitsForBacklog: earlier.WaitsForBacklog})
	s.addHabit(earlier.Night, Habit{Kind: ForRun, From: earlier.NightFrom, OutlastsWork: !earlier.WorksByDay})
	return nil
}

// takeFirstFormat converts what the first releases have stored. They stored only groups that they had seen at work.
func (s *Schedule) takeFirstFormat(earlier *earlierSchedule) {
	const (
		// nightly is the pause from which a single one counted.
		nightly     = 12 * time.Hour
		weekendDays = 1<<time.Saturday | 1<<time.Sunday
	)

	s.Known = true
	s.Brief = s.Brief || earlier.InSeries
	s.IsNoJob = s.IsNoJob || earlier.Served
	s.WorksWeekends = earlier.Weekdays&weekendDays == weekendDays

	earlier.Uncommitted = earlierWait{earlier.Commits.Usual, earlier.Commits.Usual}
	earlier.Empty = earlierWait{earlier.Runs.Usual, earlier.Runs.Usual}
	if earlier.Runs.Usual == 0 && earlier.Runs.Last >= nightly {
		earlier.Empty.Longest = earlier.Runs.Last
	}
	if earlier.Served && earlier.Empty.Longest == 0 {
		s.LastRun = time.Hour
	}
}

// addHabit leaves Last zero, because earlier releases didn't store it.
func (s *Schedule) addHabit(wait earlierWait, habit Habit) {
	if wait.Longest == 0 {
		return
	}

	habit.From = cmp.Or(habit.From, s.WatchedSince)
	habit.Length, habit.Times, habit.WasExcused = wait.Longest, 1, true
	if wait.Repeated > 0 {
		habit.Times = 2
	}

	s.Habits = append(s.Habits, habit)
}
