package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Flapping spares people the mentions and the rings of a trouble that they know to pass. It must spare them no other.

const (
	// relapsesToFlap is the number of quick relapses from which an incident is flapping, and stays open between them.
	relapsesToFlap = 3
	// flappingEndsAfter is how long any unbroken trouble may last and still be a flap.
	flappingEndsAfter = 30 * time.Minute
	// shortestFlapLimit is how long an outage may last after even the briefest flaps. Checks time those only roughly.
	shortestFlapLimit = 5 * time.Minute
)

// Flaps sums up the spells of trouble that have passed, through a row of quick relapses. One occurrence may have several.
type Flaps struct {
	// Causes are those that the card has named, each as its [diagnose.Class.Timeout].
	Causes []diagnose.Class `json:"causes,omitempty"`
	// Longest is the most time that one took to become healthy, and Extent the most that one stopped.
	Longest time.Duration `json:"longest,omitempty"`
	Extent  Extent        `json:"extent,omitempty"`
	// Further counts the outages that shared an occurrence with another.
	Further int `json:"further,omitempty"`
	// Ended is when the trouble began that ended the flapping.
	Ended time.Time `json:"ended,omitzero"`
}

// noteFlap adds a spell of trouble that is over now. course is that of its last check.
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

// takeStallsAsFlaps counts a group as well that reads again, and is only unwell because it has stalled so often. Its
// card would never recover between such outages, so no relapse would make it flap.
func (m *move) takeStallsAsFlaps(standing Standing) Standing {
	state := &m.state
	course := state.LeadStanding().Course

	hasHadOutages := state.Flapping || (course.Urgent && state.Relapses+course.Stops >= relapsesToFlap)
	showsOnlyStalls := standing.Sign.Kind == diagnose.SignRepeatedStalls && standing.Class == diagnose.Anomaly
	if !showsOnlyStalls || !hasHadOutages {
		return standing
	}

	if standing.AtRest > 0 || course.Halt.follow(standing).isActive() { // the next may have begun, or the last not ended
		standing.markPending()
		return standing
	}

	standing.State = diagnose.Well
	return standing
}

// beginLullBetweenStalls shows that the stalls repeat, and leaves the next one to begin an occurrence.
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

// resemble reports whether an outage is like the flaps: it has one of their causes, stops no more, and hasn't lasted
// twice as long. As in [move.noteGrowth], an empty group is no worse than one that consumes nothing.
func (f Flaps) resemble(cause diagnose.Class, extent Extent, lasted time.Duration) bool {
	hasOtherCause := cause.Decides() && !slices.Contains(f.Causes, cause.Timeout())
	stopsMore := min(extent, ExtentAll) > f.Extent
	lastsLonger := lasted >= max(2*f.Longest, shortestFlapLimit)

	return !hasOtherCause && !stopsMore && !lastsLonger
}

// reviewFlapping ends the flapping once the trouble is no longer one more flap. It then mentions and pages like any other.
func (m *move) reviewFlapping() {
	state := &m.state
	if !state.Flapping {
		return
	}

	lead := state.LeadStanding()
	began := cmp.Or(lead.Course.UnwellSince, m.now)
	unwellFor := m.now.Sub(began)

	isOutage := lead.State == diagnose.Unwell && lead.IsUrgent()
	isOtherOutage := isOutage && !state.Flaps.resemble(state.cause().Class, lead.Course.Extent, unwellFor)
	if !isOtherOutage && unwellFor < flappingEndsAfter {
		return
	}

	state.Flapping = false
	state.Flaps = Flaps{Ended: began}
	state.Relapses = 0
	state.Calls = 0
	m.requestEdit()

	// Whoever was mentioned for this very trouble, or has answered it, needs no second mention. A reminder that came
	// meanwhile still called it a flap.
	knowsOnlyFlaps := state.Known.At.Before(began) || state.Unanswered.IsReminder

	switch {
	case isOutage && knowsOnlyFlaps:
		m.forgetKnown()
	case state.AckedBy != "": // no mention will come, so the channel has to see it
		m.reply(Say{Line: LineRefired, Occurrence: state.Occurrence, Now: state.Diagnosis, Broadcast: true})
	}
}

// noteLull notes that a flap is over. The lull lasts until trouble is measured again, whatever checks can't tell
// meanwhile, so that the next flap counts as an occurrence.
func (m *move) noteLull() {
	state := &m.state
	if state.Lull.IsZero() && state.IsAiling() && state.IsBetweenFlaps() {
		state.Lull = m.now
		m.requestEdit()
	}
}

// CountTimes returns how often the incident's trouble has come. A relapse with a new cause is the first time of that.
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

// IsBetweenFlaps reports whether only its flapping keeps the card open.
func (s State) IsBetweenFlaps() bool {
	isUnrecovered := func(x Standing) bool { return !x.HasRecovered() }
	isUnwell := func(x Standing) bool { return x.State == diagnose.Unwell }

	switch {
	case !s.Flapping:
		return false
	case s.Lull.IsZero():
		return !slices.ContainsFunc(s.listAiled(), isUnrecovered)
	}

	return !slices.ContainsFunc(s.listAiled(), isUnwell)
}
