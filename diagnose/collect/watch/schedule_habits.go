package watch

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A wait that a group has ended by itself becomes a habit. A later wait is expected if a habit began at about that time of
// day, if it is the usual one of a group that waits for longer than it works, or if it is short and the group has had two.

const (
	shortWait = 10 * time.Minute
	// night is a pause from which a group that works for an hour is off, and no job between two runs.
	night   = 8 * time.Hour
	longRun = time.Hour

	maxHabits = 16
	// habitKept lets a weekly habit miss one turn.
	habitKept = 15 * day
	// anyHourKept is how long a job's habit holds at any hour without a wait like it.
	anyHourKept = 36 * time.Hour
)

// wait is a time in which records waited. Its length is zero until it has ended.
type wait struct {
	kind   ledger.WaitKind
	from   time.Time
	length time.Duration
	// worked is for how long the group had read before it, and backlog how many records waited at its end.
	worked  time.Duration
	backlog int64
	// isExcused says that the group wasn't known yet, and wasOutage that a diagnosis has called the wait an outage.
	isExcused, wasOutage bool
}

func (w wait) hasReaders() bool { return w.kind == ledger.ForCommit }

// expectation is how long a wait may last. It is zero for an unexpected one.
type expectation struct {
	length time.Duration
	due    time.Time
	basis  diagnose.WaitBasis
	// habit is the index of what it rests on, or -1 for the very wait that somebody has called expected.
	habit       int
	isConfirmed bool
}

func (e expectation) covers(w wait) bool { return e.due.After(w.from.Add(w.length)) }

// measureSlack is how much longer than expected a wait may last. The minute is for the samples.
func measureSlack(length time.Duration) time.Duration { return min(length/2, time.Hour) + time.Minute }

// expect returns what the group's habits allow a wait.
func (l *scheduleLearner) expect(w wait) expectation {
	found := l.expectByHour(w)
	if usual := l.expectUsual(w); found.length == 0 || (usual.due.After(found.due) && l.Habits[usual.habit].HourVaries) {
		found = usual
	}
	if short := l.expectShort(w); short.due.After(found.due) {
		found = short
	}

	// Nobody has said how long such a wait lasts.
	if due := w.from.Add(day + measureSlack(day)); l.isCalledExpected(w) && due.After(found.due) {
		found = expectation{length: day, due: due, basis: diagnose.WaitConfirmed, habit: -1, isConfirmed: true}
	}

	// Until the group has shown what it does on weekends, a run that is due on one may be left out.
	isDaily := found.length >= night && found.length < weekend && !w.hasReaders()
	if isDaily && !l.WorksWeekends && isWeekend(w.from.Add(found.length)) {
		found.due = found.due.Add(weekend)
	}

	return found
}

// isCalledExpected reports whether somebody has said so of this very wait.
func (l *scheduleLearner) isCalledExpected(w wait) bool {
	return slices.ContainsFunc(l.answers, func(answer ledger.Override) bool {
		isDuringIt := func(at time.Time) bool { return at.After(w.from) }
		return answer.Group == l.Group && isConfirmation(answer.Answer) && slices.ContainsFunc(answer.Waits, isDuringIt)
	})
}

// expectByHour takes the longest of the habits that began at about the same time of day.
func (l *scheduleLearner) expectByHour(w wait) (found expectation) {
	// If somebody expects a group to wait at any hour, then its other waits of some minutes have no hour either.
	hasNoHours := slices.ContainsFunc(l.Habits, func(habit ledger.Habit) bool {
		return habit.Kind == w.kind && l.findAnswer(habit) == ledger.ExpectedAtAnyHour
	})

	for i, habit := range l.listHabits(w.kind) {
		answer := l.findAnswer(habit)
		early, isSameHour := l.compareHours(habit, w.from)

		isWeekly := habit.Length > day+measureSlack(day) || (answer == "" && hasLapsed(habit, w.from))
		isOtherWeekday := w.from.Add(early).UTC().Weekday() != habit.From.UTC().Weekday()

		isOfAnyHour := answer == ledger.ExpectedAtAnyHour || (hasNoHours && habit.Length < time.Hour)
		holdsNow := isOfAnyHour || (isSameHour && (!isWeekly || !isOtherWeekday))
		if !isSameHour || early < 0 {
			early = 0
		}

		due := w.from.Add(early + habit.Length + measureSlack(habit.Length))
		if !holdsNow || habit.HourVaries {
			continue
		}

		if isConfirmation(answer) && due.After(l.last.at) {
			found.isConfirmed = true
		}
		if due.After(found.due) {
			found = expectation{early + habit.Length, due, diagnose.WaitByHour, i, found.isConfirmed}
		}
	}

	return found
}

// hasLapsed reports whether a wait has failed to come daily. It may be a weekly one then, or may have been an outage.
// Any may stay away for the weekend after a Friday, and one that has repeated for a long weekend.
func hasLapsed(habit ledger.Habit, now time.Time) bool {
	longestGap := day + day/2
	if habit.Times > 1 {
		longestGap += weekend + day
	} else if habit.Last.UTC().Weekday() == time.Friday {
		longestGap += weekend
	}
	return now.Sub(habit.Last) > longestGap
}

// compareHours reports whether a moment is at about a habit's time of day on a later day, and how much earlier it is.
func (l *scheduleLearner) compareHours(habit ledger.Habit, at time.Time) (early time.Duration, isSameHour bool) {
	leeway := min(max(habit.Length/4, 15*time.Minute), 2*time.Hour)

	// A job that runs each hour by day must not begin its night with the last run but one.
	for _, other := range l.listHabits(habit.Kind) {
		if other.HourVaries && other.Length < habit.Length {
			leeway = min(leeway, max(other.Length/2, 15*time.Minute))
		}
	}

	since := at.Sub(habit.From)
	early = since.Round(day) - since

	return early, since > day/2 && early.Abs() <= leeway
}

// expectUsual is for a group that waits for longer than it works. It takes the longest wait that has lately come at
// several hours, or else the most frequent one.
func (l *scheduleLearner) expectUsual(w wait) (found expectation) {
	var usual ledger.Habit
	holdsAnyHour := func(habit ledger.Habit) bool {
		return habit.HourVaries && w.from.Sub(habit.Last) < anyHourKept+habit.Length
	}

	for i, habit := range l.listHabits(w.kind) {
		answer := l.findAnswer(habit)
		isEstablished := habit.Times > 1 || habit.WasExcused || isConfirmation(answer)

		// A job's run may take longer than usual.
		followsUsualWork := w.hasReaders() || (w.worked < 2*habit.Length && l.mayBeJobsWait(habit.Length, w))
		if !habit.OutlastsWork || !isEstablished || !followsUsualWork {
			continue
		}

		length := max(habit.Length, l.estimateWaitForBacklog(habit, w))
		if l.isRoughlyDated(habit) && length >= night {
			length = max(length, day)
		}

		isBetter := cmp.Or(habit.Times-usual.Times, cmp.Compare(length, found.length)) > 0
		if holdsAnyHour(habit) || holdsAnyHour(usual) {
			isBetter = holdsAnyHour(habit) && (!holdsAnyHour(usual) || length > found.length)
		}
		if isBetter {
			usual, found = habit, expectation{length, w.from.Add(length + measureSlack(length)), diagnose.WaitUsual, i, isConfirmation(answer)}
		}
	}

	return found
}

// mayBeJobsWait is false after a failure, for a group that has lately run for a day, and for the night of one that works by day.
func (l *scheduleLearner) mayBeJobsWait(length time.Duration, w wait) bool {
	worksByDay := length >= night && w.worked >= min(length, day)/4
	return w.kind != ledger.AfterFailure && (w.hasReaders() || !l.hasServedLately()) && !worksByDay
}

// estimateWaitForBacklog returns how long a wait takes to gather the backlog that the group waits for, as under KEDA. It is
// 0 for any other habit, and never more than the wait has lasted.
func (l *scheduleLearner) estimateWaitForBacklog(habit ledger.Habit, w wait) time.Duration {
	if !habit.WaitsForBacklog {
		return 0
	}

	share := min(1, float64(habit.Backlog)/float64(max(1, cmp.Or(w.backlog, l.last.lag()))))
	return time.Duration(share * float64(cmp.Or(w.length, l.last.at.Sub(w.from)))).Round(time.Minute)
}

// expectShort allows a few minutes to a group that has had two such waits. A person's word stands for both.
func (l *scheduleLearner) expectShort(w wait) (found expectation) {
	isRefused := func(habit ledger.Habit) bool { return isShort(habit) && l.findAnswer(habit) == ledger.NotExpected }

	times := 0
	for i, habit := range l.listHabits(w.kind) {
		if !isShort(habit) {
			continue
		}

		times += habit.Times
		found.isConfirmed = found.isConfirmed || isConfirmation(l.findAnswer(habit))
		if length := min(habit.Length, shortWait); length > found.length {
			found.length, found.habit = length, i
		}
	}

	// Waits that follow each other closely are a loop.
	isLoop := w.from.Sub(l.lastWaitEnded) < shortWait
	if isLoop || (times < 2 && !found.isConfirmed) || slices.ContainsFunc(l.Habits, isRefused) {
		return expectation{}
	}

	found.due, found.basis = w.from.Add(max(shortWait, found.length+measureSlack(found.length))), diagnose.WaitShort
	return found
}

// isShort also holds for a wait that is only as much longer as any expected one may be.
func isShort(habit ledger.Habit) bool { return !habit.OutlastsWork && habit.Length < shortWait*3/2 }

// listHabits yields the habits of one kind that count, with their indexes.
func (l *scheduleLearner) listHabits(kind ledger.WaitKind) iter.Seq2[int, ledger.Habit] {
	return func(yield func(int, ledger.Habit) bool) {
		for i, habit := range l.Habits {
			answer := l.findAnswer(habit)
			counts := isConfirmation(answer) || (answer == "" && !habit.WasAttended)
			if habit.Kind == kind && counts && !yield(i, habit) {
				return
			}
		}
	}
}

// findAnswer returns the last thing that somebody has said of a habit's first wait.
func (l *scheduleLearner) findAnswer(habit ledger.Habit) (found ledger.WaitAnswer) {
	isDuringIt := func(at time.Time) bool {
		return at.After(habit.From) && at.Before(habit.From.Add(habit.Length+timeline.MinStallTimeout))
	}

	for _, answer := range l.answers {
		isOwn := answer.Group == l.Group || slices.Contains(l.AnsweredAs, answer.Group)
		if isOwn && slices.ContainsFunc(answer.Waits, isDuringIt) {
			found = answer.Answer
		}
	}
	return found
}

func isConfirmation(answer ledger.WaitAnswer) bool {
	return answer == ledger.ExpectedAtThisHour || answer == ledger.ExpectedAtAnyHour
}

// learn takes a wait that has ended.
func (l *scheduleLearner) learn(w wait) {
	expected := l.expect(w)
	isAnswered := expected.basis == diagnose.WaitConfirmed
	wasExpected := expected.covers(w) && !isAnswered
	wasUsual := wasExpected && expected.basis == diagnose.WaitUsual

	ended := ledger.Habit{
		Kind: w.kind, From: w.from, Length: w.length, Times: 1, Last: w.from, Backlog: w.backlog,
		OutlastsWork: wasUsual || (w.length > w.worked && l.mayBeJobsWait(w.length, w)),
		WasExcused:   w.isExcused || wasExpected,
		WasAttended:  l.AttendedAt.After(w.from) && !wasExpected,
		HasHeldBack:  wasExpected && !expected.isConfirmed,
	}
	ended.HourVaries = ended.OutlastsWork && (w.isExcused || wasUsual) && w.length < night

	l.forgetHabits(func(habit ledger.Habit) bool { return w.from.Sub(habit.Last) > max(habitKept, 3*habit.Length) })
	l.Habits, l.changed = slices.Clone(l.Habits), true
	l.lastWaitEnded = w.from.Add(w.length)

	// An answer is about a habit's first wait, so a wait that has or may get one is no repetition.
	switch like := l.findLike(ended); {
	case like != nil && !ended.WasAttended && !isAnswered:
		l.repeat(like, ended)
	case w.kind == ledger.AfterFailure && !isAnswered:
	case ended.OutlastsWork || ended.WasExcused || w.wasOutage || isAnswered:
		l.addHabit(ended)
	}
}

// findLike returns the shortest habit of which a wait is a repetition, or nil.
func (l *scheduleLearner) findLike(ended ledger.Habit) (like *ledger.Habit) {
	for i, habit := range l.Habits {
		answer := l.findAnswer(habit)
		_, isSameHour := l.compareHours(habit, ended.From)
		areJobs := habit.OutlastsWork && ended.OutlastsWork
		isSameKind := isSameHour || areJobs || (isShort(habit) && isShort(ended)) || answer == ledger.ExpectedAtAnyHour

		longest := max(habit.Length, l.estimateWaitForBacklog(habit, wait{length: ended.Length, backlog: ended.Backlog}))
		isAsLong := ended.Length < longest+measureSlack(longest) && (!areJobs || ended.Length >= habit.Length-measureSlack(habit.Length))
		isLike := isSameKind && (isAsLong || answer == ledger.NotExpected) && (answer != "" || !habit.WasAttended)

		if habit.Kind == ended.Kind && isLike && (like == nil || habit.Length < like.Length) {
			like = &l.Habits[i]
		}
	}

	return like
}

// repeat counts a further wait of a habit. That never lengthens one whose length was seen, so that an outage can't creep up.
func (l *scheduleLearner) repeat(habit *ledger.Habit, ended ledger.Habit) {
	hasOtherLength := (ended.Length - habit.Length).Abs() > habit.Length/5+time.Minute
	if l.isRoughlyDated(*habit) {
		habit.Length = max(habit.Length, ended.Length)
	}

	_, isSameHour := l.compareHours(*habit, ended.From)
	habit.HourVaries = habit.HourVaries || (habit.OutlastsWork && !isSameHour)
	habit.HasHeldBack = habit.HasHeldBack || ended.HasHeldBack

	// Waits that follow each other closely are one trouble, unless the group does little else.
	if habit.OutlastsWork || ended.From.Sub(habit.Last) >= time.Hour {
		habit.Times++
	}
	habit.Last = ended.From

	if habit.WaitsForBacklog && ended.Backlog >= habit.Backlog*2/3 {
		return
	}

	hasSameBacklog := max(ended.Backlog-habit.Backlog, habit.Backlog-ended.Backlog) <= habit.Backlog/10
	habit.WaitsForBacklog = habit.OutlastsWork && habit.Kind != ledger.ForStart && hasSameBacklog && hasOtherLength
	habit.Backlog = ended.Backlog
}

// isRoughlyDated reports whether a habit is one wait that began before the watch did, and so may have been longer.
func (l *scheduleLearner) isRoughlyDated(habit ledger.Habit) bool {
	return habit.Times == 1 && !habit.From.After(l.WatchedSince)
}

// addHabit makes room by forgetting the unanswered habit that was seen least.
func (l *scheduleLearner) addHabit(ended ledger.Habit) {
	// Trouble that returns within the hour is still the same trouble.
	isRelapsed := func(habit ledger.Habit) bool { return isShort(habit) && ended.From.Sub(habit.Last) < time.Hour }
	if isShort(ended) && !ended.WasAttended && l.findAnswer(ended) == "" && slices.ContainsFunc(l.Habits, isRelapsed) {
		return
	}

	if len(l.Habits) >= maxHabits {
		weakest := slices.MinFunc(l.Habits, func(a, b ledger.Habit) int {
			return cmp.Or(cmp.Compare(len(l.findAnswer(a)), len(l.findAnswer(b))), cmp.Compare(a.Times, b.Times), a.Last.Compare(b.Last))
		})
		l.Habits = slices.DeleteFunc(l.Habits, func(habit ledger.Habit) bool { return habit == weakest })
	}

	l.Habits = append(l.Habits, ended)
}

// changeHabits applies a change to each habit. The list is shared with schedules that are being stored, so it is copied.
func (l *scheduleLearner) changeHabits(change func(*ledger.Habit)) {
	for i, habit := range l.Habits {
		if change(&habit); habit != l.Habits[i] {
			l.Habits, l.changed = slices.Clone(l.Habits), true
			l.Habits[i] = habit
		}
	}
}

// forgetHabits spares those that somebody has answered.
func (l *scheduleLearner) forgetHabits(isOver func(ledger.Habit) bool) {
	isForgotten := func(habit ledger.Habit) bool { return isOver(habit) && l.findAnswer(habit) == "" }
	if slices.ContainsFunc(l.Habits, isForgotten) {
		l.Habits = slices.DeleteFunc(slices.Clone(l.Habits), isForgotten)
	}
}

func isWeekend(at time.Time) bool {
	return at.UTC().Weekday() == time.Saturday || at.UTC().Weekday() == time.Sunday
}
