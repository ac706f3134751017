package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Course is the history of one group, or of the cluster, over all checks in the present spell of trouble. A single
// diagnosis sees only some minutes, so the incident remembers here when the trouble began and how bad it got.
type Course struct {
	// Ailed says that the subject was unwell at some check, or had a member evicted. Urgent says that its urgency was
	// Act now at some check.
	Ailed  bool `json:"ailed,omitempty"`
	Urgent bool `json:"urgent,omitempty"`
	// Eased says that the card of a group with repeated evictions was lowered from Act now, because the group keeps up
	// with its records between the evictions. That is allowed only once, or the card would change colour with each
	// eviction.
	Eased bool `json:"eased,omitempty"`
	// OutageAt is when a check last found the subject to be Act now because brokers were offline or couldn't be
	// reached.
	OutageAt time.Time `json:"outage_at,omitzero"`
	// UrgentFor is set only in what an earlier release stored; see [State.Known].
	UrgentFor []string `json:"urgent_for,omitempty"`
	// Began is when the subject's trouble began. For a group that has stopped consuming more than once, it is the start
	// of the latest stop.
	Began time.Time `json:"began,omitzero"`
	// Onset is when the subject's first trouble of this occurrence began, be that lag or a lost member. Unlike Began,
	// it doesn't move with a later stop.
	Onset time.Time `json:"onset,omitzero"`
	// WellBefore is when a check last found the subject healthy before any trouble. That happens when an alert fires
	// although nothing is wrong yet.
	WellBefore time.Time `json:"well_before,omitzero"`
	// CaughtUp says that the group has worked off the backlog that it still had when the incident ended. If the group
	// falls behind again later, the ended card doesn't show that backlog.
	CaughtUp bool `json:"caught_up,omitempty"`
	// Halt has the offsets at which the group stopped consuming, and is cleared once the group makes progress. Resumed
	// is when a check measured that progress.
	Halt    Halt      `json:"halt,omitzero"`
	Resumed time.Time `json:"resumed,omitzero"`
	// Extent is how much of the group stood still in its latest stop: some partitions, all of them, or no consumer
	// left. ExtentChanging is when checks began to measure another extent. Extent takes the new value only after
	// restartWithin, because a restart of the consumers changes it briefly too.
	Extent         Extent    `json:"extent,omitempty"`
	ExtentChanging time.Time `json:"extent_changing,omitzero"`
	// LastExtent is how much of the group the latest check found stopped, even if that hasn't lasted long enough to
	// become Extent. LastExtentSince is when checks first measured that value.
	LastExtent      Extent    `json:"last_extent,omitempty"`
	LastExtentSince time.Time `json:"last_extent_since,omitzero"`
	// BeganWith is the class of the diagnosis that first found the group stopped.
	BeganWith diagnose.Class `json:"began_with,omitempty"`
	// HungWith is how many members the group had when a consumer was first seen to hang, so that the card can say how
	// many are missing later. The count may include dead members that weren't evicted yet. It is reset to 0 if the
	// group recovers with at least that many members.
	HungWith int `json:"hung_with,omitempty"`
	// MissingAtEnd is how many of its lost consumers the group still lacked when it recovered. It stays 0 if the group
	// recovered with fewer members than HungWith, because the card then counts the missing ones from HungWith.
	MissingAtEnd int `json:"missing_at_end,omitempty"`
	// StoppedBy is the cause that the last check of the stopped group found. Rested is when that stop began.
	StoppedBy diagnose.Class `json:"stopped_by,omitempty"`
	Rested    time.Time      `json:"rested,omitzero"`
	// Restarted says that the group's consumers have been restarted since the trouble began.
	Restarted bool `json:"restarted,omitempty"`
	// Trigger is the timeout that caused the group's last eviction. Backlog says whether the evicted consumer's polls
	// returned full batches, so that records were waiting. Period is the longest time between two evictions, and 0
	// unless the evictions repeat.
	Trigger diagnose.Class  `json:"trigger,omitempty"`
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	Period  time.Duration   `json:"period,omitempty"`
	// Stopped is when the group first stopped consuming. LastStopped is the last check that found it stopped.
	Stopped     time.Time `json:"stopped,omitzero"`
	LastStopped time.Time `json:"last_stopped,omitzero"`
	// Stops counts how often the group has stopped consuming.
	Stops int `json:"stops,omitempty"`
	// PeakLag is the highest lag that a check found before the group had recovered.
	PeakLag int64 `json:"peak_lag,omitempty"`
	// HasGap says that a check during the trouble couldn't read the group's lag, so the real peak may be above PeakLag.
	HasGap bool `json:"has_gap,omitempty"`
	// PeakWait is the greatest age of an unread record that a check found before the group had recovered.
	PeakWait time.Duration `json:"peak_wait,omitempty"`
	// LastMeasured holds the figures that the card shows while checks can measure nothing.
	LastMeasured Figures `json:"last_measured,omitzero"`
	// Relapsed is when a check last found the group stopped although the check before had found it healthy again.
	Relapsed time.Time `json:"relapsed,omitzero"`
	// ColouredAt is when a change in the subject's health last gave the card another colour.
	ColouredAt time.Time `json:"coloured_at,omitzero"`
	// UnwellSince is when a check first found the subject unwell. The next healthy check clears it.
	UnwellSince time.Time `json:"unwell_since,omitzero"`
	// Improved is when a check last found the subject healthy after it had been unwell.
	Improved time.Time `json:"improved,omitzero"`
	// WellSince is since when every check has found the subject healthy, and Wells counts those checks. Two of them
	// make a recovery.
	WellSince time.Time `json:"well_since,omitzero"`
	Wells     int       `json:"wells,omitempty"`
}

// Figures are what one check has measured of a group.
type Figures struct {
	At      time.Time `json:"at"`
	Members int       `json:"members"`
	Lag     int64     `json:"lag"`
	// LagUnknown is that of [Traits].
	LagUnknown bool `json:"lag_unknown,omitempty"`
}

// recordStanding stores what a check has measured of the health of a group, broker or topic, in place of the previous
// measurement. It asks for an edit of the card in Slack if the card would now read differently. It returns the
// measurement with the history of the trouble added, such as when it began and the highest lag so far.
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

	if !standing.Course.Ailed && standing.State == diagnose.Healthy && standing.Traits.Measured {
		standing.Course.WellBefore = m.now
	}
	if before.Course.Ailed && state.hasRecovered() && before.Sign.State != diagnose.Recovering {
		standing.Course.CaughtUp = true
	}

	hasChanged := standing.State != before.State || standing.Sign.Kind != before.Sign.Kind
	staysInLull := state.IsBetweenFlaps() && standing.State != diagnose.Unhealthy
	m.requestEditIf(standing.Course.Ailed && hasChanged && !staysInLull)

	hasJustEased := standing.Course.Eased && !before.Course.Eased
	if standing.stopsForNewCause(before.Course) || (hasJustEased && !state.Flapping) {
		state.Known.forget(standing)
	}

	if standing.State == diagnose.Healthy && !before.Course.UnwellSince.IsZero() {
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

// stopsForNewCause reports whether a group that was consuming again has just stopped for another cause than last time,
// so that people are mentioned again. It is false for a group with repeated evictions, whose stalls and evictions take
// turns and are all one problem.
func (s Standing) stopsForNewCause(before Course) bool {
	if !s.HasStopped() || before.Halt.isActive() {
		return false
	}

	formerCause := cmp.Or(before.StoppedBy, s.Class)
	return !formerCause.IsSameCause(s.Class) && s.Course.Period == 0
}

// continueCourse returns a new measurement of a subject with its history (Course) filled in: the history that was
// stored with the previous measurement, before, plus what this check has seen.
//
// The history may in turn correct the measurement. A stalled group that has committed one record looks healthy to a
// diagnosis, but stays Act now until it makes real progress. So the order of the calls matters.
func (s Standing) continueCourse(before Standing, now time.Time) Standing {
	s.At = now
	s.Course = before.Course
	course := &s.Course

	if s.Class.Is(diagnose.CutsOffClients) && s.Urgency == diagnose.ActNow {
		course.OutageAt = now
	}

	wasWellAgain := before.State == diagnose.Healthy && before.Course.Ailed
	if wasWellAgain && s.mayHaveStopped() && !before.isLooping() {
		course.Relapsed = now
	}

	isFoundWell := s.State == diagnose.Healthy

	s.followHalt(before)
	s.followBacklog(before)
	s.holdUrgency(before)
	s.noteTrouble(before)
	s.countWells(before)
	s.followRestarts(before)
	s.followHungMember(before)
	s.followMissing(before)

	// The diagnosis didn't find the group well, and only its shrinking backlog makes it count as well. That keeps the
	// card calm, but must not count as the second healthy check, which would end the incident.
	if !isFoundWell && !before.HasRecovered() {
		course.Wells = min(course.Wells, 1)
	}

	if s.Traits.Measured {
		course.LastMeasured = Figures{At: now, Members: s.Traits.Members, Lag: s.Traits.Lag, LagUnknown: s.Traits.LagUnknown}
	} else if course.Ailed && before.Traits.Measured && before.State != diagnose.Healthy {
		course.HasGap = true
	}

	course.Backlog = cmp.Or(s.Backlog, course.Backlog)
	course.Period = max(s.Period, course.Period)

	// These lists are too large to store. Course.Halt has kept the offsets that later checks compare.
	s.Traits.Offsets = nil
	s.Traits.Resting = nil
	s.Traits.Joins = nil

	return s
}

// followBacklog overrules a diagnosis's view of a group's health by how the lag has changed since the previous check. A
// group that seems to have recovered counts as unknown while its records are overdue or its backlog grows. A group that
// was catching up stays well for as long as its backlog shrinks.
func (s *Standing) followBacklog(before Standing) {
	seemsRecovered := s.Course.Ailed && s.State == diagnose.Healthy
	mustRead := !s.Retired && s.Sign.Kind != diagnose.SignBetweenRuns
	isLate := s.Traits.Overdue || s.hasLateBacklogGrown(before)

	if seemsRecovered && mustRead && isLate {
		s.markPending()
	}

	if s.goesOnCatchingUp(before) {
		s.State = diagnose.Healthy
		s.Pending = false
		s.Sign.State = diagnose.Recovering
		s.Urgency = before.Urgency
	}
}

// markPending records that this check came too early to tell whether a group or broker is healthy, as when a group has
// paused too briefly to count as stalled. The health becomes unknown, and is flagged as something that a later check
// will settle.
func (s *Standing) markPending() {
	s.State = diagnose.HealthUnknown
	s.Pending = true
}

// noteTrouble adds this check's result to what is remembered of a group's or broker's trouble: whether and since when
// it has been in trouble, whether it has had the highest urgency, "Act now", and the highest lag and longest wait of
// its records so far. before is the previous check's result. If that showed a recovery, the peaks stay as they are.
func (s *Standing) noteTrouble(before Standing) {
	course := &s.Course
	if !course.Ailed && s.showsTrouble(before) {
		course.Ailed = true
		course.Began = cmp.Or(course.Began, s.findBeginning())
	}

	if s.State == diagnose.Unhealthy && s.IsUrgent() {
		course.Urgent = true
	}
	if s.IsUrgent() && course.Stopped.IsZero() { // urgent without a stop: a later stop counts as growth
		course.Extent = max(ExtentPart, s.AtRest)
	}

	if !before.HasRecovered() {
		course.PeakLag = max(course.PeakLag, s.lag())
		course.PeakWait = max(course.PeakWait, s.Traits.Wait)
	}
}

// followRestarts carries three facts over from the previous check, because they drop out of a diagnosis's evidence with
// time: when the group last had an eviction, which timeout caused it, and when the consumers were last redeployed. A
// changed timeout setting counts as a redeploy, since consumers get one only by a restart.
func (s *Standing) followRestarts(before Standing) {
	s.Evicted = timeline.Later(before.Evicted, s.Evicted)
	s.Mended = timeline.Later(before.Mended, s.Mended)

	oldSettings := before.Traits.Settings
	if len(oldSettings) == len(s.Traits.Settings) && !slices.Equal(oldSettings, s.Traits.Settings) {
		s.Mended = s.At // a consumer gets a new timeout only by a restart
	}

	s.Course.Trigger = cmp.Or(s.Class.Trigger(), s.Course.Trigger)
	s.Course.Restarted = s.Course.Restarted || s.Remedy
}

// keepEvictions keeps the previous check's count and cause of the group's evictions (the field Evictions), if this
// check reports none.
//
// A card that has ended always keeps the previous values, because members that leave later may belong to any ordinary
// deploy. Only a person's answer to the card's question can then still change the cause of the evictions.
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

// hasLateBacklogGrown reports whether a group whose records are already late has fallen further behind: its lag has
// grown since the previous check, and its oldest record is no younger. It is false if the previous check found the
// group well.
func (s Standing) hasLateBacklogGrown(before Standing) bool {
	isLate := s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait >= timeline.OutageWait
	isComparable := before.State != diagnose.Healthy && before.Traits.Measured
	hasGrown := s.Traits.Lag > before.Traits.Lag && s.Traits.Wait >= before.Traits.Wait

	return isLate && isComparable && hasGrown
}

// goesOnCatchingUp reports whether a group that was catching up at the previous check has less lag again. A diagnosis
// may still call such a group behind, because it averages rates over minutes in which the backlog was building up.
func (s Standing) goesOnCatchingUp(before Standing) bool {
	wasCatchingUp := before.Course.Ailed && before.State == diagnose.Healthy && before.Sign.State == diagnose.Recovering
	isOnlyBehind := s.Sign.Kind == diagnose.SignBehind && !s.IsUrgent() && !s.isLooping()
	hasShrunk := !s.Traits.Partial && s.Traits.Lag > s.Traits.Markers && s.Traits.Lag < before.Traits.Lag

	return wasCatchingUp && isOnlyBehind && hasShrunk
}

// findBeginning estimates when the trouble began for a group that is unwell but hasn't stopped consuming. After an
// eviction, that is one session timeout before the eviction, and one interval between evictions earlier still if they
// repeat. Growing lag has no date, and is taken to have begun 5 minutes ago (catchUpWindow).
func (s *Standing) findBeginning() time.Time {
	if s.Evicted.IsZero() {
		return cmp.Or(s.Sign.Since, s.At.Add(-catchUpWindow))
	}
	return s.Evicted.Add(-s.Period - s.Traits.sessionTimeout())
}

// followHalt records when a group stops consuming, and when its committed offsets show real progress again. In between,
// a diagnosis may find the group well or merely behind, for example after a single commit. That isn't believed, and the
// group's health counts as unknown.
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
	case s.Sign.Kind == diagnose.SignBetweenRuns && (s.Traits.Excused || s.Sign.UsualPauseSeconds == 0):
		s.Retired = true
	case s.State == diagnose.Healthy, s.Sign.Kind == diagnose.SignBehind:
		s.markPending()
		s.Sign = diagnose.Sign{}
	}
}

// noteStop records in the group's history (Course) that this check has found it stopped: when the stop began, its
// cause, and how much of the group stands still. previous is the stop that the check before knew of, and is zero if
// this stop is new.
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

// holdUrgency keeps the card from calming down too early.
//
// A group stays Act now until it makes progress after a stop. A group that is evicted again and again stays Act now
// between two evictions, until somebody restarts it or it has kept up for long enough. A subject that couldn't be
// measured keeps its last cause, and also its last urgency unless it has just made progress.
func (s *Standing) holdUrgency(before Standing) {
	course := &s.Course
	if s.State == diagnose.HealthUnknown && course.Ailed {
		s.Class = before.Class
		s.Cause = before.Cause
		s.Headline = before.Headline
		s.Urgency = before.Urgency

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

// hasOutlastedOutage reports whether a group that had stopped or had an eviction has since been consuming for long
// enough that its card can lose the top urgency, "Act now". Normally that takes two minutes (calmAfterEviction). If the
// group's records are still late, it must also have consumed for as long as its last stop lasted.
func (s *Standing) hasOutlastedOutage() bool {
	if len(s.Traits.Offsets) == 0 || !s.keepsUp() || s.IsUrgent() {
		return false
	}

	needed := calmAfterEviction
	if !s.Traits.Measured || s.Traits.Wait >= timeline.MinStallTimeout {
		lastOutage := s.Course.Resumed.Sub(s.Course.Began)
		needed = max(needed, lastOutage)
	}

	readingSince := timeline.Later(s.Evicted, s.Course.Resumed)
	return s.At.Sub(readingSince) >= needed
}

// shortestRecovery is how far apart two healthy measurements must be to count as two, so that no colour lasts only
// seconds.
const shortestRecovery = 55 * time.Second

// calmAfterEviction is how long after a group's last eviction a healthy check doesn't yet count towards the recovery.
// If the consumer hangs again, the stall takes that long to show.
const calmAfterEviction = 2 * time.Minute

// countWells updates the count of checks in a row that have found the group or broker healthy. Two such checks are a
// recovery: see [Standing.HasRecovered]. A check doesn't count if it comes within two minutes of an eviction, or within
// 55 seconds of the first healthy check. before is the measurement of the previous check.
func (s *Standing) countWells(before Standing) {
	course := &s.Course
	if s.State == diagnose.Unhealthy {
		course.UnwellSince = cmp.Or(course.UnwellSince, s.At)
	} else if s.State == diagnose.Healthy && !course.UnwellSince.IsZero() {
		course.UnwellSince = time.Time{}
		course.Improved = s.At
	}

	lastEviction := timeline.Later(before.Evicted, s.Evicted)

	switch {
	case s.State != diagnose.Healthy, s.At.Sub(lastEviction) < calmAfterEviction:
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

// isTooLateToRecover reports whether a group is catching up, but its oldest unread record has waited so long that the
// incident must stay open. A group that had repeated evictions is let off sooner: it is enough that its lag has shrunk
// since the check before, and that none of its partitions may be stuck.
func (s Standing) isTooLateToRecover(before Standing) bool {
	isLate := s.Sign.State == diagnose.Recovering && s.Traits.Wait >= timeline.OutageWait
	if !isLate {
		return false
	}

	hadLoop := s.Course.Period != 0
	return !hadLoop || s.lag() >= before.lag() || s.mayLeavePartitionUnread()
}

// findOnsetAfter returns when the subject's present trouble began, or zero if nothing dates it. recovered is when the
// subject last recovered from earlier trouble. If the diagnosis gives no date after that, lag is taken to be as old as
// the oldest unread record, but no older than that recovery.
func (s Standing) findOnsetAfter(recovered time.Time) time.Time {
	switch {
	case s.Onset.After(recovered):
		return s.Onset
	case s.Sign.Kind == diagnose.SignRepeatedStalls: // stalls add up across recoveries, and the card counts them all
		return s.Onset
	case s.Sign.Kind == diagnose.SignBehind && s.Traits.Wait > 0:
		return timeline.Later(s.At.Add(-s.Traits.Wait), recovered)
	}

	return time.Time{}
}

// mayLeavePartitionUnread reports whether a fall of the group's total lag may hide a stuck partition. That is so if one
// partition gets no commits while other partitions have lag too, because the fall may come from those alone. If that
// one partition has all of the lag, the fall shows that it is being consumed, only in long batches.
func (s Standing) mayLeavePartitionUnread() bool {
	if len(s.Traits.Resting) == 0 {
		return false
	}
	first, _ := s.Traits.sumOffsets(s.Traits.Resting[0], nil)
	return first.End-first.Committed < s.lag()
}
