package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Course is what an incident has seen of a subject in the current occurrence.
type Course struct {
	// Ailed says that it was unwell, or had a member evicted. Urgent says that it was Act now.
	Ailed  bool `json:"ailed,omitempty"`
	Urgent bool `json:"urgent,omitempty"`
	// Eased says that Act now has fallen during a loop.
	Eased bool `json:"eased,omitempty"`
	// OutageAt is when a diagnosis last put that down to an outage of brokers.
	OutageAt time.Time `json:"outage_at,omitzero"`
	// UrgentFor is no longer set.
	//
	// Deprecated: see [State.Known].
	UrgentFor []string `json:"urgent_for,omitempty"`
	// Began is when its trouble did: its latest outage, if it has had one.
	Began time.Time `json:"began,omitzero"`
	// Onset is when the trouble began with which it was first seen, be that lag or a loss.
	Onset time.Time `json:"onset,omitzero"`
	// Halt stands from an outage until progress is measured, which was at Resumed.
	Halt    Halt      `json:"halt,omitzero"`
	Resumed time.Time `json:"resumed,omitzero"`
	// Extent is that of its latest outage, and ExtentChanging since when another has been measured.
	Extent         Extent    `json:"extent,omitempty"`
	ExtentChanging time.Time `json:"extent_changing,omitzero"`
	// LastExtent is what has been measured since LastExtentSince, whether or not it counts yet.
	LastExtent      Extent    `json:"last_extent,omitempty"`
	LastExtentSince time.Time `json:"last_extent_since,omitzero"`
	// BeganWith is the class with which it was first seen stopped.
	BeganWith diagnose.Class `json:"began_with,omitempty"`
	// HungWith counts its members when it was first seen to hang. Beside other trouble the count may include dead ones.
	HungWith int `json:"hung_with,omitempty"`
	// StoppedBy is the class with which it was last seen stopped, and Rested since when it had then.
	StoppedBy diagnose.Class `json:"stopped_by,omitempty"`
	Rested    time.Time      `json:"rested,omitzero"`
	// Restarted says that its consumers are no longer those with which the trouble began.
	Restarted bool `json:"restarted,omitempty"`
	// Trigger and Backlog are those of its last eviction. Period is the longest of its loop, 0 without one.
	Trigger diagnose.Class  `json:"trigger,omitempty"`
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	Period  time.Duration   `json:"period,omitempty"`
	// Stopped is when it stopped consuming, LastStopped when it was last seen so.
	Stopped     time.Time `json:"stopped,omitzero"`
	LastStopped time.Time `json:"last_stopped,omitzero"`
	// PeakLag is the highest lag that a check found before it had recovered.
	PeakLag int64 `json:"peak_lag,omitempty"`
	// PeakWait is the greatest age of an unread record that one found.
	PeakWait time.Duration `json:"peak_wait,omitempty"`
	// LastMeasured is for the time in which checks see nothing.
	LastMeasured Figures `json:"last_measured,omitzero"`
	// Relapsed is when it was last seen to stop right after it had been measured healthy.
	Relapsed time.Time `json:"relapsed,omitzero"`
	// ColouredAt is when it last gave its card another colour.
	ColouredAt time.Time `json:"coloured_at,omitzero"`
	// UnwellSince is since when it has not been measured healthy.
	UnwellSince time.Time `json:"unwell_since,omitzero"`
	// Improved is when it was last measured healthy after it had not been.
	Improved time.Time `json:"improved,omitzero"`
	// WellSince and Wells are the first and the number of the healthy measurements in a row.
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
func (m *move) recordStanding(x Standing) Standing {
	before := m.state.standingOf(x.Cluster, x.Subject)
	x = x.continueCourse(before, m.now)
	if before.Course.Ailed && rankColour(x) != rankColour(before) {
		x.Course.ColouredAt = m.now
	}

	if x.Course.Ailed && !before.Course.Ailed {
		x.Course.Onset = x.findOnsetAfter(m.state.EndedBefore)
	}

	m.requestEditIf(x.Course.Ailed && (x.State != before.State || x.Sign.Kind != before.Sign.Kind))
	if x.stopsForNewCause(before.Course) || (x.Course.Eased && !before.Course.Eased && !m.state.Flapping) {
		m.state.Known.forget(x)
	}

	m.noteGrowth(before.Course, x)
	if x.Subject == m.state.leadSubject() && !m.state.hasRecovered() {
		m.countRestarts(x.Traits)
	}

	if i := m.state.findStanding(x.Cluster, x.Subject); i >= 0 {
		m.state.Standings[i] = x
	} else {
		m.state.Standings = append(m.state.Standings, x)
	}

	return x
}

// stopsForNewCause reports whether a group that had read again has stopped for another cause. The phases of a loop are none.
func (s Standing) stopsForNewCause(before Course) bool {
	return s.HasStopped() && !before.Halt.isActive() && !cmp.Or(before.StoppedBy, s.Class).IsSameCause(s.Class) && s.Course.Period == 0
}

// continueCourse adds a new measurement to the course of the one before.
func (s Standing) continueCourse(before Standing, now time.Time) Standing {
	s.At = now
	s.Course = before.Course
	if s.Class.Is(diagnose.CutsOffClients) && s.Urgency == diagnose.ActNow {
		s.Course.OutageAt = now
	}

	if before.State == diagnose.Well && before.Course.Ailed && s.mayHaveStopped() && !before.isLooping() {
		s.Course.Relapsed = now
	}

	s.followHalt(before)
	if s.Course.Ailed && (s.Traits.Overdue || s.hasLateBacklogGrown(before)) && s.State == diagnose.Well && !s.Retired && s.Sign.Kind != diagnose.SignBetweenRuns {
		s.State = diagnose.HealthUnknown
		s.Pending = true
	}

	if s.goesOnCatchingUp(before) {
		s.State = diagnose.Well
		s.Pending = false
		s.Sign.State = diagnose.Recovering
		s.Urgency = before.Urgency
	}

	s.holdUrgency(before)
	c := &s.Course
	if !c.Ailed && s.showsTrouble(before) {
		c.Ailed, c.Began = true, cmp.Or(c.Began, s.findBeginning())
	}

	if s.State == diagnose.Unwell && s.IsUrgent() {
		c.Urgent = true
	}
	if s.IsUrgent() && c.Stopped.IsZero() { // a stop is more, unless the card shows it already
		c.Extent = max(ExtentPart, s.AtRest)
	}

	if !before.HasRecovered() {
		c.PeakLag = max(c.PeakLag, s.lag())
		c.PeakWait = max(c.PeakWait, s.Traits.Wait)
	}

	s.countWells(before)
	s.Evicted, s.Mended = later(s.Evicted, before.Evicted), later(s.Mended, before.Mended)
	if was, is := before.Traits.Settings, s.Traits.Settings; len(was) == len(is) && !slices.Equal(was, is) {
		s.Mended = now // a new timeout needs a new process, however the old one ended
	}

	if s.Remedy {
		if c.Restarted = true; s.Class.Is(diagnose.FollowsRestart) && s.Class.Decides() && !s.Traits.ScaledIn { // another loss may as well be the loop's last eviction
			s.Mended = later(s.Mended, s.Lost)
		}
	} else {
		c.Trigger = cmp.Or(s.Class.Trigger(), c.Trigger)
	}

	s.followHungMember(before)
	s.followMissing(before)
	if s.Traits.Measured {
		c.LastMeasured = Figures{At: now, Members: s.Traits.Members, Lag: s.Traits.Lag}
	}

	c.Backlog = cmp.Or(s.Backlog, c.Backlog)
	c.Period = max(s.Period, c.Period)
	s.Traits.Offsets, s.Traits.Resting = nil, nil // the halt has those that count

	return s
}

// hasLateBacklogGrown reports whether a late backlog is no smaller than at the last check, which found the group no better.
func (s Standing) hasLateBacklogGrown(before Standing) bool {
	isLate := s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait >= timeline.OutageWait
	return isLate && before.State != diagnose.Well && before.Traits.Measured && s.Traits.Lag > before.Traits.Lag && s.Traits.Wait >= before.Traits.Wait
}

// goesOnCatchingUp reports whether a backlog still drains. The rates that a diagnosis compares may include its cause.
func (s Standing) goesOnCatchingUp(before Standing) bool {
	wasCatchingUp := before.Course.Ailed && before.State == diagnose.Well && before.Sign.State == diagnose.Recovering
	isOnlyBehind := s.Sign.Kind == diagnose.SignBehind && !s.IsUrgent() && !s.isLooping() && !s.Traits.Partial
	return wasCatchingUp && isOnlyBehind && s.Traits.Lag > 0 && s.Traits.Lag < before.Traits.Lag
}

// findBeginning dates trouble that is no outage. Lag that grows has no date, and takes minutes to show.
func (s *Standing) findBeginning() time.Time {
	if s.Evicted.IsZero() {
		return cmp.Or(s.Sign.Since, s.At.Add(-catchUpWindow))
	}
	return s.Evicted.Add(-s.Period - s.Traits.sessionTimeout())
}

// followHalt begins or ends a halt. While one stands, a group that passes for well or behind is unknown.
func (s *Standing) followHalt(before Standing) {
	c := &s.Course
	was := before.Course.Halt
	switch c.Halt = was.follow(*s); {
	case s.HasStopped():
		if !was.isActive() {
			c.Began = s.Sign.Since
			c.Extent = 0
			c.LastExtent = 0
		}

		c.Restarted = c.Restarted || (was.Kind == diagnose.SignUnread && s.Sign.Kind == diagnose.SignStalled)
		c.Stopped = cmp.Or(c.Stopped, s.Sign.Since)
		c.LastStopped = s.At
		c.StoppedBy = s.Class
		c.Rested = s.Sign.Since

		if c.BeganWith == "" && s.Class.Is(diagnose.Hangs) && s.Class.Decides() {
			c.HungWith = s.Traits.Members
		}

		c.BeganWith = cmp.Or(c.BeganWith, s.Class)
		c.followExtent(s.Sign, s.At)
	case !was.isActive(), s.Retired:
	case !c.Halt.isActive():
		c.Resumed = s.At
		c.ExtentChanging = time.Time{}
	case s.Sign.Kind == diagnose.SignBetweenRuns && (s.Traits.Excused || s.Sign.HabitSeconds == 0):
		s.Retired = true
	case s.State == diagnose.Well, s.Sign.Kind == diagnose.SignBehind:
		s.State = diagnose.HealthUnknown
		s.Pending = true
		s.Sign = diagnose.Sign{}
	}
}

// holdUrgency keeps Act now while a halt stands, and in a loop until a restart or until it eases. What couldn't be measured keeps
// its last cause and urgency, unless it has just made progress.
func (s *Standing) holdUrgency(before Standing) {
	c := s.Course
	if s.State == diagnose.HealthUnknown && c.Ailed {
		s.Class = before.Class
		s.Cause = before.Cause
		s.Headline = before.Headline
		s.Urgency = before.Urgency
		s.FromLogs = before.FromLogs

		if (c.Resumed.Equal(s.At) && !s.Traits.Partial) || before.Urgency == diagnose.NothingToDo {
			s.Urgency = diagnose.Today
		}
	}

	switch holds := before.IsUrgent() && ((c.Halt.isActive() && !s.Retired) || (s.isLooping() && !s.Remedy)); {
	case holds && !c.Eased && s.hasOutlastedOutage(): // only once, or a loop would flap
		s.Course.Eased = true
	case holds, before.IsUrgent() && s.Traits.Overdue && !s.Retired:
		s.Urgency = diagnose.ActNow
	}
}

// hasOutlastedOutage reports whether a group is measured to keep up, and has read for longer than its last outage took.
// Red needs harm, so where no record is late, the time in which a new stall would show is enough.
func (s *Standing) hasOutlastedOutage() bool {
	c := s.Course
	needed := calmAfterEviction
	if !s.Traits.Measured || s.Traits.Wait >= timeline.MinPatience {
		needed = max(needed, c.Resumed.Sub(c.Began))
	}
	return len(s.Traits.Offsets) > 0 && s.keepsUp() && !s.IsUrgent() && s.At.Sub(later(c.Resumed, s.Evicted)) >= needed
}

// shortestRecovery is how far apart two healthy measurements must be to count as two, so that no colour lasts only seconds.
const shortestRecovery = 55 * time.Second

// calmAfterEviction is how long a group must keep its members before it counts as well. A new
// stall takes that long to show.
const calmAfterEviction = 2 * time.Minute

func (s *Standing) countWells(before Standing) {
	c := &s.Course
	if s.State == diagnose.Unwell {
		c.UnwellSince = cmp.Or(c.UnwellSince, s.At)
	} else if s.State == diagnose.Well && !c.UnwellSince.IsZero() {
		c.UnwellSince = time.Time{}
		c.Improved = s.At
	}

	switch {
	case s.State != diagnose.Well, s.At.Sub(later(s.Evicted, before.Evicted)) < calmAfterEviction:
		c.WellSince = time.Time{}
		c.Wells = 0
	case c.Wells == 0, s.showsTrouble(before): // an eviction between two checks
		c.WellSince = s.At
		c.Wells = 1
	case s.At.Sub(c.WellSince) < shortestRecovery:
	case s.Sign.State == diagnose.Recovering && s.Traits.Wait >= timeline.OutageWait && c.Wells == 1 && (c.Period == 0 || s.lag() >= before.lag() || s.mayLeavePartitionUnread()):
		// It isn't over while records are that late. A loop is, once the evictions stay away and all of its backlog shrinks.
	default:
		c.Wells++
	}
}

// findOnsetAfter returns when a trouble began that followed a recovery. Lag that nothing else dates is as old as its oldest record.
func (s Standing) findOnsetAfter(recovered time.Time) time.Time {
	switch {
	case s.Onset.After(recovered), s.Sign.Kind == diagnose.SignRepeatedStalls: // those add up across recoveries, and the card counts them all
		return s.Onset
	case s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait > 0:
		return later(recovered, s.At.Add(-s.Traits.Wait))
	}
	return time.Time{}
}

// mayLeavePartitionUnread reports whether a partition rests beside the backlog of others, so that a fall of lag may be theirs alone.
// One that has all the lag rests between its own long batches.
func (s Standing) mayLeavePartitionUnread() bool {
	if len(s.Traits.Resting) == 0 {
		return false
	}
	first, _ := s.Traits.sumOffsets(s.Traits.Resting[0], nil)
	return first.End-first.Committed < s.lag()
}
