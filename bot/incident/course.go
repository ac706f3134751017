package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Course is what an incident has seen of a subject over all checks of the current occurrence.
type Course struct {
	// Ailed says that the subject was unwell, or had a member evicted. Urgent says that it was Act now.
	Ailed  bool `json:"ailed,omitempty"`
	Urgent bool `json:"urgent,omitempty"`
	// Eased says that its urgency has stepped down from Act now during a loop of evictions.
	Eased bool `json:"eased,omitempty"`
	// OutageAt is when a diagnosis last found it Act now because of an outage of brokers.
	OutageAt time.Time `json:"outage_at,omitzero"`
	// UrgentFor is no longer set.
	//
	// Deprecated: see [State.Known].
	UrgentFor []string `json:"urgent_for,omitempty"`
	// Began is when its trouble began. If it has had outages, that is the start of the latest one.
	Began time.Time `json:"began,omitzero"`
	// Onset is when the trouble began with which it was first seen, be that lag or a loss.
	Onset time.Time `json:"onset,omitzero"`
	// WellBefore is when a check last found it healthy before any trouble, as under an alert without a reason.
	WellBefore time.Time `json:"well_before,omitzero"`
	// CaughtUp says that the backlog with which its card ended is gone. A later one is no part of this incident.
	CaughtUp bool `json:"caught_up,omitempty"`
	// Halt is set from the start of an outage until progress is measured. Resumed is when that progress was measured.
	Halt    Halt      `json:"halt,omitzero"`
	Resumed time.Time `json:"resumed,omitzero"`
	// Extent is how much of the group its latest outage stopped. ExtentChanging is since when checks have measured
	// another.
	Extent         Extent    `json:"extent,omitempty"`
	ExtentChanging time.Time `json:"extent_changing,omitzero"`
	// LastExtent is what checks have measured since LastExtentSince, whether or not it has become the Extent yet.
	LastExtent      Extent    `json:"last_extent,omitempty"`
	LastExtentSince time.Time `json:"last_extent_since,omitzero"`
	// BeganWith is the class with which it was first seen stopped.
	BeganWith diagnose.Class `json:"began_with,omitempty"`
	// HungWith counts its members when it was first seen to hang. Beside other trouble the count may include dead ones.
	// It is 0 once the group has recovered with as many.
	HungWith int `json:"hung_with,omitempty"`
	// MissingAtEnd counts the lost consumers that were still away at the recovery, unless HungWith tells of them.
	MissingAtEnd int `json:"missing_at_end,omitempty"`
	// StoppedBy is the class with which it was last seen stopped. Rested is when that stop began.
	StoppedBy diagnose.Class `json:"stopped_by,omitempty"`
	Rested    time.Time      `json:"rested,omitzero"`
	// Restarted says that its consumers are no longer those with which the trouble began.
	Restarted bool `json:"restarted,omitempty"`
	// Trigger and Backlog describe its last eviction: which timer ran out, and whether the member had a backlog.
	// Period is the longest time between two evictions of its loop, 0 without a loop.
	Trigger diagnose.Class  `json:"trigger,omitempty"`
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	Period  time.Duration   `json:"period,omitempty"`
	// Stopped is when it stopped consuming, LastStopped when it was last seen so.
	Stopped     time.Time `json:"stopped,omitzero"`
	LastStopped time.Time `json:"last_stopped,omitzero"`
	// Stops counts its outages.
	Stops int `json:"stops,omitempty"`
	// PeakLag is the highest lag that a check found before it had recovered.
	PeakLag int64 `json:"peak_lag,omitempty"`
	// HasGap says that some check of its trouble could not read its lag.
	HasGap bool `json:"has_gap,omitempty"`
	// PeakWait is the greatest age of an unread record that such a check found.
	PeakWait time.Duration `json:"peak_wait,omitempty"`
	// LastMeasured holds the figures that the card shows while checks can measure nothing.
	LastMeasured Figures `json:"last_measured,omitzero"`
	// Relapsed is when it was last seen to stop right after it had been measured healthy.
	Relapsed time.Time `json:"relapsed,omitzero"`
	// ColouredAt is when it last gave its card another colour.
	ColouredAt time.Time `json:"coloured_at,omitzero"`
	// UnwellSince is since when it has not been measured healthy.
	UnwellSince time.Time `json:"unwell_since,omitzero"`
	// Improved is when it was last measured healthy after it had not been.
	Improved time.Time `json:"improved,omitzero"`
	// WellSince is when the current run of healthy measurements began, and Wells is how many it has.
	WellSince time.Time `json:"well_since,omitzero"`
	Wells     int       `json:"wells,omitempty"`
}

// Figures are what one check has measured of a group.
type Figures struct {
	At      time.Time `json:"at"`
	Members int       `json:"members"`
	Lag     int64     `json:"lag"`
}

// recordStanding stores a subject's measurement and returns it with its course.
func (m *move) recordStanding(standing Standing) Standing {
	state := &m.state
	before := state.standingOf(standing.Cluster, standing.Subject)
	standing = standing.continueCourse(before, m.now)

	standing.keepEvictions(before, state.hasRecovered())
	m.requestEditIf(standing.Evictions.Class != before.Evictions.Class && standing.Evictions.Basis == diagnose.BasisAnswer)
	m.requestEditIf(standing.Evictions.Restart.IsCalm != before.Evictions.Restart.IsCalm)

	if before.Course.Ailed && rankColour(standing) != rankColour(before) {
		standing.Course.ColouredAt = m.now
	}
	if standing.Course.Ailed && !before.Course.Ailed {
		standing.Course.Onset = standing.findOnsetAfter(state.EndedBefore)
	}

	if !standing.Course.Ailed && standing.State == diagnose.Well && standing.Traits.Measured {
		standing.Course.WellBefore = m.now
	}
	if before.Course.Ailed && state.hasRecovered() && before.Sign.State != diagnose.Recovering {
		standing.Course.CaughtUp = true
	}

	hasChanged := standing.State != before.State || standing.Sign.Kind != before.Sign.Kind
	staysInLull := state.IsBetweenFlaps() && standing.State != diagnose.Unwell
	m.requestEditIf(standing.Course.Ailed && hasChanged && !staysInLull)

	hasJustEased := standing.Course.Eased && !before.Course.Eased
	if standing.stopsForNewCause(before.Course) || (hasJustEased && !state.Flapping) {
		state.Known.forget(standing)
	}

	if standing.State == diagnose.Well && !before.Course.UnwellSince.IsZero() {
		m.noteFlap(before.Course)
	}

	m.noteGrowth(before.Course, standing)
	if standing.Subject == state.leadSubject() && !state.hasRecovered() {
		m.countRestarts(standing.Traits)
	}

	if i := state.findStanding(standing.Cluster, standing.Subject); i >= 0 {
		state.Standings[i] = standing
	} else {
		state.Standings = append(state.Standings, standing)
	}

	return standing
}

// stopsForNewCause reports whether a group that had read again has stopped for another cause. The phases of a loop
// don't count as other causes.
func (s Standing) stopsForNewCause(before Course) bool {
	if !s.HasStopped() || before.Halt.isActive() {
		return false
	}

	formerCause := cmp.Or(before.StoppedBy, s.Class)
	return !formerCause.IsSameCause(s.Class) && s.Course.Period == 0
}

// continueCourse takes over the course of the previous measurement, and adds this one to it. The course may in turn
// correct the measurement's state and urgency, so the order of the parts matters.
func (s Standing) continueCourse(before Standing, now time.Time) Standing {
	s.At = now
	s.Course = before.Course
	course := &s.Course

	if s.Class.Is(diagnose.CutsOffClients) && s.Urgency == diagnose.ActNow {
		course.OutageAt = now
	}

	wasWellAgain := before.State == diagnose.Well && before.Course.Ailed
	if wasWellAgain && s.mayHaveStopped() && !before.isLooping() {
		course.Relapsed = now
	}

	isFoundWell := s.State == diagnose.Well

	s.followHalt(before)
	s.followBacklog(before)
	s.holdUrgency(before)
	s.noteTrouble(before)
	s.countWells(before)
	s.followRestarts(before)
	s.followHungMember(before)
	s.followMissing(before)

	// A backlog that drains keeps the card calm, but only a diagnosis that agrees completes the recovery.
	if !isFoundWell && !before.HasRecovered() {
		course.Wells = min(course.Wells, 1)
	}

	if s.Traits.Measured {
		course.LastMeasured = Figures{At: now, Members: s.Traits.Members, Lag: s.Traits.Lag}
	} else if course.Ailed && before.Traits.Measured && before.State != diagnose.Well {
		course.HasGap = true
	}

	course.Backlog = cmp.Or(s.Backlog, course.Backlog)
	course.Period = max(s.Period, course.Period)

	// The halt keeps the offsets that matter.
	s.Traits.Offsets = nil
	s.Traits.Resting = nil
	s.Traits.Joins = nil

	return s
}

// followBacklog corrects the state by the backlog. A group isn't known to be well while that is overdue or grows, and
// it stays well while that drains.
func (s *Standing) followBacklog(before Standing) {
	seemsRecovered := s.Course.Ailed && s.State == diagnose.Well
	mustRead := !s.Retired && s.Sign.Kind != diagnose.SignBetweenRuns
	isLate := s.Traits.Overdue || s.hasLateBacklogGrown(before)

	if seemsRecovered && mustRead && isLate {
		s.markPending()
	}

	if s.goesOnCatchingUp(before) {
		s.State = diagnose.Well
		s.Pending = false
		s.Sign.State = diagnose.Recovering
		s.Urgency = before.Urgency
	}
}

// markPending makes the subject's health unknown until a later check can tell.
func (s *Standing) markPending() {
	s.State = diagnose.HealthUnknown
	s.Pending = true
}

// noteTrouble records in the course that the subject is in trouble, since when, and how bad it has been.
func (s *Standing) noteTrouble(before Standing) {
	course := &s.Course
	if !course.Ailed && s.showsTrouble(before) {
		course.Ailed = true
		course.Began = cmp.Or(course.Began, s.findBeginning())
	}

	if s.State == diagnose.Unwell && s.IsUrgent() {
		course.Urgent = true
	}
	if s.IsUrgent() && course.Stopped.IsZero() { // a later stop counts as growth, unless the card shows it already
		course.Extent = max(ExtentPart, s.AtRest)
	}

	if !before.HasRecovered() {
		course.PeakLag = max(course.PeakLag, s.lag())
		course.PeakWait = max(course.PeakWait, s.Traits.Wait)
	}
}

// followRestarts keeps the times of the last eviction and the last redeploy, and the timer that caused the eviction.
func (s *Standing) followRestarts(before Standing) {
	s.Evicted = moment.Later(before.Evicted, s.Evicted)
	s.Mended = moment.Later(before.Mended, s.Mended)

	oldSettings := before.Traits.Settings
	if len(oldSettings) == len(s.Traits.Settings) && !slices.Equal(oldSettings, s.Traits.Settings) {
		s.Mended = s.At // a new timeout needs a new process, however the old one ended
	}

	s.Course.Trigger = cmp.Or(s.Class.Trigger(), s.Course.Trigger)
	s.Course.Restarted = s.Course.Restarted || s.Remedy
}

// keepEvictions keeps the count of the previous check where this one has none. A card that has ended keeps its count too,
// and only an answer still changes the cause: a deploy after the end may be any deploy.
func (s *Standing) keepEvictions(before Standing, hasEnded bool) {
	latest := s.Evictions
	if before.Evictions.Group == "" && !hasEnded {
		return
	}

	if latest.Group == "" || hasEnded {
		s.Evictions = before.Evictions
	}
	if latest.Count > 0 && (latest.Basis == diagnose.BasisAnswer || before.Evictions.Basis == diagnose.BasisAnswer) {
		s.Evictions.Class, s.Evictions.Basis = latest.Class, latest.Basis
	}
}

// hasLateBacklogGrown reports whether a backlog of late records is larger and no younger than at the previous check,
// which didn't find the group well either.
func (s Standing) hasLateBacklogGrown(before Standing) bool {
	isLate := s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait >= timeline.OutageWait
	isComparable := before.State != diagnose.Well && before.Traits.Measured
	hasGrown := s.Traits.Lag > before.Traits.Lag && s.Traits.Wait >= before.Traits.Wait

	return isLate && isComparable && hasGrown
}

// goesOnCatchingUp reports whether a backlog still drains. A diagnosis may miss that, because the rates that it
// compares can include the time in which the backlog built up.
func (s Standing) goesOnCatchingUp(before Standing) bool {
	wasCatchingUp := before.Course.Ailed && before.State == diagnose.Well && before.Sign.State == diagnose.Recovering
	isOnlyBehind := s.Sign.Kind == diagnose.SignBehind && !s.IsUrgent() && !s.isLooping()
	hasShrunk := !s.Traits.Partial && s.Traits.Lag > s.Traits.Markers && s.Traits.Lag < before.Traits.Lag

	return wasCatchingUp && isOnlyBehind && hasShrunk
}

// findBeginning estimates when trouble began that is no outage. Growing lag has no date, and takes minutes to show.
func (s *Standing) findBeginning() time.Time {
	if s.Evicted.IsZero() {
		return cmp.Or(s.Sign.Since, s.At.Add(-catchUpWindow))
	}
	return s.Evicted.Add(-s.Period - s.Traits.sessionTimeout())
}

// followHalt begins or ends a halt. During one, a group that seems well or merely behind counts as unknown.
func (s *Standing) followHalt(before Standing) {
	course := &s.Course
	previous := before.Course.Halt
	course.Halt = previous.follow(*s)

	switch {
	case s.HasStopped():
		s.noteStop(previous)
	case !previous.isActive(), s.Retired: // no progress is awaited
	case !course.Halt.isActive():
		course.Resumed = s.At
		course.ExtentChanging = time.Time{}
	case s.Sign.Kind == diagnose.SignBetweenRuns && (s.Traits.Excused || s.Sign.HabitSeconds == 0):
		s.Retired = true
	case s.State == diagnose.Well, s.Sign.Kind == diagnose.SignBehind:
		s.markPending()
		s.Sign = diagnose.Sign{}
	}
}

// noteStop records in the course that the group is stopped. previous is its halt as of the check before.
func (s *Standing) noteStop(previous Halt) {
	course := &s.Course
	if !previous.isActive() { // a new outage
		course.Stops++
		course.Began = s.Sign.Since
		course.Extent = 0
		course.LastExtent = 0
	}

	if previous.Kind == diagnose.SignUnread && s.Sign.Kind == diagnose.SignStalled { // an empty group has members again
		course.Restarted = true
	}

	course.Stopped = cmp.Or(course.Stopped, s.Sign.Since)
	course.LastStopped = s.At
	course.StoppedBy = s.Class
	course.Rested = s.Sign.Since

	if course.BeganWith == "" && s.Class.Is(diagnose.Hangs) && s.Class.Decides() {
		course.HungWith = s.Traits.Members
	}

	course.BeganWith = cmp.Or(course.BeganWith, s.Class)
	course.followExtent(s.Sign, s.At)
}

// holdUrgency keeps Act now during a halt, and during a loop until a restart comes or the loop eases. A subject that
// couldn't be measured keeps its last cause, and its last urgency too unless it has just made progress.
func (s *Standing) holdUrgency(before Standing) {
	course := &s.Course
	if s.State == diagnose.HealthUnknown && course.Ailed {
		s.Class = before.Class
		s.Cause = before.Cause
		s.Headline = before.Headline
		s.Urgency = before.Urgency
		s.FromLogs = before.FromLogs

		hasJustResumed := course.Resumed.Equal(s.At) && !s.Traits.Partial
		if hasJustResumed || before.Urgency == diagnose.NothingToDo {
			s.Urgency = diagnose.Today
		}
	}

	if !before.IsUrgent() {
		return
	}

	isHalted := course.Halt.isActive() && !s.Retired
	keepsLooping := s.isLooping() && !s.Remedy
	staysUrgent := isHalted || keepsLooping

	switch {
	case staysUrgent && !course.Eased && s.hasOutlastedOutage(): // only once, or a loop would flap
		course.Eased = true
	case staysUrgent, s.Traits.Overdue && !s.Retired:
		s.Urgency = diagnose.ActNow
	}
}

// hasOutlastedOutage reports whether a group is measured to keep up, and has read for longer than its last outage took.
// Act now needs harm, so if no record is late, the time in which a new stall would show is enough.
func (s *Standing) hasOutlastedOutage() bool {
	if len(s.Traits.Offsets) == 0 || !s.keepsUp() || s.IsUrgent() {
		return false
	}

	needed := calmAfterEviction
	if !s.Traits.Measured || s.Traits.Wait >= timeline.MinStallTimeout {
		lastOutage := s.Course.Resumed.Sub(s.Course.Began)
		needed = max(needed, lastOutage)
	}

	readingSince := moment.Later(s.Evicted, s.Course.Resumed)
	return s.At.Sub(readingSince) >= needed
}

// shortestRecovery is how far apart two healthy measurements must be to count as two, so that no colour lasts only
// seconds.
const shortestRecovery = 55 * time.Second

// calmAfterEviction is how long a group must keep its members before it counts as well. A new
// stall takes that long to show.
const calmAfterEviction = 2 * time.Minute

// countWells counts the healthy measurements in a row. Two of them are a recovery: see [Standing.HasRecovered].
func (s *Standing) countWells(before Standing) {
	course := &s.Course
	if s.State == diagnose.Unwell {
		course.UnwellSince = cmp.Or(course.UnwellSince, s.At)
	} else if s.State == diagnose.Well && !course.UnwellSince.IsZero() {
		course.UnwellSince = time.Time{}
		course.Improved = s.At
	}

	lastEviction := moment.Later(before.Evicted, s.Evicted)

	switch {
	case s.State != diagnose.Well, s.At.Sub(lastEviction) < calmAfterEviction:
		course.WellSince = time.Time{}
		course.Wells = 0
	case course.Wells == 0, s.showsTrouble(before): // an eviction between two checks begins the count again
		course.WellSince = s.At
		course.Wells = 1
	case s.At.Sub(course.WellSince) < shortestRecovery: // too soon to count as another
	case course.Wells == 1 && (s.AwaitsSync || s.isTooLateToRecover(before)):
	default:
		course.Wells++
	}
}

// isTooLateToRecover reports whether a group catches up, but its records are still so late that the trouble isn't over.
// A loop is over sooner: once the evictions stay away and all of its backlog shrinks.
func (s Standing) isTooLateToRecover(before Standing) bool {
	isLate := s.Sign.State == diagnose.Recovering && s.Traits.Wait >= timeline.OutageWait
	if !isLate {
		return false
	}

	hadLoop := s.Course.Period != 0
	return !hadLoop || s.lag() >= before.lag() || s.mayLeavePartitionUnread()
}

// findOnsetAfter returns when a trouble began that followed a recovery. Lag that nothing else dates is as old as its
// oldest record.
func (s Standing) findOnsetAfter(recovered time.Time) time.Time {
	switch {
	case s.Onset.After(recovered):
		return s.Onset
	case s.Sign.Kind == diagnose.SignRepeatedStalls: // stalls add up across recoveries, and the card counts them all
		return s.Onset
	case s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait > 0:
		return moment.Later(s.At.Add(-s.Traits.Wait), recovered)
	}

	return time.Time{}
}

// mayLeavePartitionUnread reports whether a partition rests while others have a backlog too, so that a fall of lag may
// be theirs alone. A partition that has all the lag only rests between its own long batches.
func (s Standing) mayLeavePartitionUnread() bool {
	if len(s.Traits.Resting) == 0 {
		return false
	}
	first, _ := s.Traits.sumOffsets(s.Traits.Resting[0], nil)
	return first.End-first.Committed < s.lag()
}
