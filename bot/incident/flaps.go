package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Trouble that keeps coming back and passing by itself is flapping. The card then stays open, and people aren't
// mentioned or paged anew for each flap. An outage that differs from the earlier flaps must still reach them.

const (
	// relapsesToFlap is the number of quick relapses from which an incident is flapping, and stays open between them.
	relapsesToFlap = 3
	// flappingEndsAfter is how long trouble may last without a break and still count as one more flap.
	flappingEndsAfter = 30 * time.Minute
	// shortestFlapLimit is how long an outage may always last and still count as a flap, however brief the earlier
	// flaps were. Checks measure the length of a brief flap only roughly.
	shortestFlapLimit = 5 * time.Minute
)

// Flaps sums up the spells of trouble that came and passed in a row of quick relapses. One occurrence may have several
// such spells.
type Flaps struct {
	// Causes are the classes that the card has named for the flaps. Each is stored as its [diagnose.Class.Timeout], so
	// that a hang and the eviction that ends it count as one cause.
	Causes []diagnose.Class `json:"causes,omitempty"`
	// Longest is the length of the longest flap. Extent is how much of the group stood still in the worst flap.
	Longest time.Duration `json:"longest,omitempty"`
	Extent  Extent        `json:"extent,omitempty"`
	// Further counts the additional times that the group stopped and resumed before the card counted as recovered.
	// [State.Occurrence] misses those, so they are added when the card says how often the trouble has come.
	Further int `json:"further,omitempty"`
	// Ended is set when an outage was too long or too different to count as one more flap, so that the flapping ended.
	// It is the time at which that outage began.
	Ended time.Time `json:"ended,omitzero"`
}

// noteFlap records the length, extent and causes of a spell of trouble that has just passed, in [State.Flaps]. If the
// trouble keeps coming back, a worse outage is recognised by comparing it with those. course is the subject's history
// up to the last check before the trouble passed.
func (m *move) noteFlap(course Course) {
	flaps := &m.state.Flaps
	flaps.Longest = max(flaps.Longest, m.now.Sub(course.UnwellSince))
	flaps.Extent = max(flaps.Extent, course.Extent)

	for _, entry := range m.state.History {
		if !entry.At.Before(m.state.Since) {
			flaps.Causes = appendNew(flaps.Causes, entry.Class.Timeout())
		}
	}
}

// takeStallsAsFlaps returns the measurement of a group that stalls again and again, changed to "well" if the group is
// consuming at the moment.
//
// A diagnosis calls such a group unwell even between stalls, because of their number. The card would then never
// recover, so the next stall wouldn't count as a relapse, and the incident would never be recognised as flapping.
func (m *move) takeStallsAsFlaps(standing Standing) Standing {
	state := &m.state
	course := state.LeadStanding().Course

	hasHadOutages := state.Flapping || (course.Urgent && state.Relapses+course.Stops >= relapsesToFlap)
	showsOnlyStalls := standing.Sign.Kind == diagnose.SignRepeatedStalls && standing.Class == diagnose.Anomaly
	if !showsOnlyStalls || !hasHadOutages {
		return standing
	}

	if standing.AtRest > 0 || course.Halt.follow(standing).isActive() { // it may be in a stall right now
		standing.markPending()
		return standing
	}

	standing.State = diagnose.Healthy
	return standing
}

// beginLullBetweenStalls handles a group that keeps stalling, at a moment when it consumes again. It marks the incident
// as flapping, and puts the diagnosis that the stalls repeat on the card. The next stall then counts as a relapse.
func (m *move) beginLullBetweenStalls(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	state.Flapping = true
	state.Relapses = max(state.Relapses, relapsesToFlap)
	state.Flaps.Further += max(0, standing.Course.Stops-1)
	state.Flaps.Causes = appendNew(state.Flaps.Causes, diagnosis.Primary().Class)
	state.Lull = m.now

	m.reviseVerdict(verdict{diagnosis, standing.Urgency})
	m.shown = true
}

// resemble reports whether the present outage is like the earlier short ones (the flaps), so that people needn't be
// mentioned for it. It must have one of their causes, stop no more of the group, and not have lasted twice as long as
// the longest of them. An empty group counts as no worse than one whose members consume nothing.
func (f Flaps) resemble(cause diagnose.Class, extent Extent, lasted time.Duration) bool {
	hasOtherCause := cause.Decides() && !slices.Contains(f.Causes, cause.Timeout())
	stopsMore := min(extent, ExtentAll) > f.Extent
	lastsLonger := lasted >= max(2*f.Longest, shortestFlapLimit)

	return !hasOtherCause && !stopsMore && !lastsLonger
}

// reviewFlapping checks an incident whose trouble keeps coming and going (flapping), and which has therefore stopped
// alarming people at each return. If the present outage differs from the earlier short ones, or the trouble has lasted
// for 30 minutes (flappingEndsAfter), the incident no longer counts as flapping. It then mentions and pages people like
// any other.
func (m *move) reviewFlapping() {
	state := &m.state
	if !state.Flapping {
		return
	}

	lead := state.LeadStanding()
	began := cmp.Or(lead.Course.UnwellSince, m.now)
	unwellFor := m.now.Sub(began)

	isOutage := lead.State == diagnose.Unhealthy && lead.IsUrgent()
	isOtherOutage := isOutage && !state.Flaps.resemble(state.cause().Class, lead.Course.Extent, unwellFor)
	if !isOtherOutage && unwellFor < flappingEndsAfter {
		return
	}

	state.Flapping = false
	state.Flaps = Flaps{Ended: began}
	state.Relapses = 0
	state.Calls = 0
	m.requestEdit()

	// People need no second mention if they were mentioned after this outage began, or have answered the card since. A
	// mere reminder doesn't count, because it still called the outage a flap.
	knowsOnlyFlaps := state.Known.At.Before(began) || state.Unanswered.IsReminder

	switch {
	case isOutage && knowsOnlyFlaps:
		m.forgetKnown()
	case state.AckedBy != "": // no mention will come, so the channel has to see it
		m.reply(Say{Line: LineRefired, Occurrence: state.Occurrence, Now: state.Diagnosis, Broadcast: true})
	}
}

// noteLull handles a card that stays open because its trouble keeps coming back. When everything on that card is
// healthy again, it stores the time and asks for the Slack message to be updated. The time stays until a check finds
// trouble, even if checks in between can't measure anything, so that the next trouble counts as a new relapse.
func (m *move) noteLull() {
	state := &m.state
	if state.Lull.IsZero() && state.IsAiling() && state.IsBetweenFlaps() {
		state.Lull = m.now
		m.requestEdit()
	}
}

// CountTimes returns how often the incident's trouble has come, counting the first time and each relapse. It returns 1
// if the latest relapse is an eviction with another cause than all earlier ones, since that is no repetition.
func (s State) CountTimes() int {
	cause := s.cause().Class

	var earlier []diagnose.Class
	for _, entry := range s.History {
		if entry.At.Before(s.Since) && entry.Class.Decides() {
			earlier = append(earlier, entry.Class)
		}
	}

	isNewCause := cause.Is(diagnose.TellsLosses) && cause.Decides() && !slices.ContainsFunc(earlier, cause.IsSameCause)
	if isNewCause && len(earlier) > 0 {
		return 1
	}

	return s.Occurrence + s.Flaps.Further
}

// IsBetweenFlaps reports whether the incident's trouble keeps coming and going (flapping), and its groups or brokers
// are healthy at the moment. The card stays open only because the trouble is expected back.
func (s State) IsBetweenFlaps() bool {
	isUnrecovered := func(x Standing) bool { return !x.HasRecovered() }
	isUnwell := func(x Standing) bool { return x.State == diagnose.Unhealthy }

	switch {
	case !s.Flapping:
		return false
	case s.Lull.IsZero():
		return !slices.ContainsFunc(s.listAiled(), isUnrecovered)
	}

	return !slices.ContainsFunc(s.listAiled(), isUnwell)
}
