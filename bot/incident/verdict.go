package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/cacheslots"
)

// An incident never edits a diagnosis. It holds the one that named its cause and the latest one, and keeps its own
// urgency beside them.

// verdict is a diagnosis with the urgency that the incident gives it. Without one, the diagnosis's own holds.
type verdict struct {
	diagnosis diagnose.Diagnosis
	urgency   diagnose.Urgency
}

func (v verdict) finding() diagnose.Finding {
	f := v.diagnosis.Primary()
	f.Urgency = cmp.Or(v.urgency, f.Urgency)
	return f
}

// reviseVerdict makes a new diagnosis the one that names the cause, and replies if its reader has to do something else.
func (m *move) reviseVerdict(v verdict) {
	state := &m.state
	cause := state.cause()
	finding := v.finding()
	m.replyToChange(cause, finding, &v.diagnosis)
	state.noteDisplacedCache(finding)

	if cause.Class != finding.Class {
		state.Was = new(verdictOf(cause, state.LastLook))
		if cause.Subject != finding.Subject && cause.Class.Decides() && finding.Class.Decides() {
			state.Was = nil // the new one doesn't replace it
		}
	}

	if gistOf(cause) == gistOf(finding) {
		m.nameCause(v)
	} else {
		m.showVerdict(v)
	}
}

// reviseUrgency changes the urgency of an incident that keeps its cause. Its history gets no entry, as no check has
// named that cause again.
func (m *move) reviseUrgency(urgency diagnose.Urgency) {
	state := &m.state
	cause := state.cause()
	finding := verdict{*state.Diagnosis, urgency}.finding()
	m.replyToChange(cause, finding, state.Diagnosis)

	m.requestEditIf(cause.Urgency != finding.Urgency)
	state.Urgency = finding.Urgency
}

// replyToChange replies if the incident has become more urgent, or has a new cause. cause is what the card has shown so
// far, and finding leads the new diagnosis.
func (m *move) replyToChange(cause, finding diagnose.Finding, diagnosis *diagnose.Diagnosis) {
	state := &m.state

	blamed := causeOf(finding)
	isNewCause := namesTrouble(finding) && !causeOf(cause).includes(blamed) && !state.hasNamed(blamed)
	replacesCause := state.Ailed() && cause.Class.Decides()
	isOnlySymptom := finding.Class.Is(diagnose.Symptom) && !finding.Urgency.Exceeds(cause.Urgency) && !replacesCause

	isSameClass := cause.Class == finding.Class
	isSameCache := cause.Class.Is(diagnose.FullCache) && cause.Subject == finding.Subject
	wasAlternative := cause.Class.Decides() && !isSameClass && mayBe(cause, finding.Class)

	switch {
	case state.isOver():
	case state.Lead.isOtherGroupThan(cause): // another group of the card has taken the lead
	case isSameClass && state.LeadStanding().isLooping() && !state.Called.IsZero(): // the loop has had its mention
	case isMoreUrgent(cause, finding) && !state.Flapping:
		m.reply(Say{Line: LineWorse, Was: state.Diagnosis, Now: diagnosis, Broadcast: true})
	case state.Flapping && slices.Contains(state.Flaps.Causes, finding.Class.Timeout()): // each flap goes this way
	case isRestart(cause) && isRestart(finding): // it is the next broker's turn
	case isSameCache && finding.Class == diagnose.CacheNearLimit: // the cache refills
	case cacheslots.AreTooFew(cause) && cacheslots.AreTooFew(finding): // the step is still to add slots
	case isOfGroup(finding) && wasAlternative: // the card had named it already
	case isNewCause && !isOnlySymptom:
		m.reply(Say{Line: LineChanged, Was: state.Diagnosis, Now: diagnosis})
	}
}

// nameCause makes a verdict's diagnosis the card's, without an entry in the history.
func (m *move) nameCause(v verdict) {
	m.state.Diagnosis = &v.diagnosis
	m.state.Urgency = v.finding().Urgency
	m.state.Latest = nil
	m.state.Origin = m.state.findOrigin()
	m.isNamed = true
}

// showVerdict puts a diagnosis on the card and into the history, which always keeps the first verdict.
func (m *move) showVerdict(v verdict) {
	m.nameCause(v)
	m.requestEdit()

	m.state.History = append(m.state.History, verdictOf(v.finding(), m.now))
	if len(m.state.History) > maxHistory {
		m.state.History = slices.Delete(m.state.History, 1, 2)
	}
}

// noteLatest keeps a diagnosis that hasn't become the card's. After one that saw nothing, the card keeps its step and
// its last figures.
func (m *move) noteLatest(diagnosis diagnose.Diagnosis) {
	state := &m.state

	switch {
	case state.Diagnosis == nil, m.isNamed, m.awaitsCheck, state.isAboutFormerLead(diagnosis):
	case state.IsBlind():
		state.Present = m.lastCheck.present
	default:
		state.Latest = &diagnosis
	}
}

// IsBlind reports whether the last check of open trouble has failed, or has measured nothing.
func (s State) IsBlind() bool {
	lead := s.LeadStanding()
	isUnknown := lead.State == diagnose.HealthUnknown && !lead.Pending
	hasFigures := lead.Sign.Kind == diagnose.SignBehind || lead.Traits.Measured

	// Kept must be set, because a diagnosis that is shown says by itself what it lacks.
	measuredNothing := isUnknown && !hasFigures && s.Kept

	return s.IsAiling() && (s.Trouble != "" || measuredNothing)
}

// gist is the part of a finding whose change makes a new verdict.
type gist struct {
	Cause
	confidence diagnose.Confidence
	urgency    diagnose.Urgency
}

func gistOf(f diagnose.Finding) gist { return gist{causeOf(f), f.Confidence, f.Urgency} }

// hasShown reports whether a verdict of this occurrence had a class that fits.
func (s *State) hasShown(fits func(diagnose.Class) bool) bool {
	return slices.ContainsFunc(s.History, func(v Verdict) bool { return fits(v.Class) && !v.At.Before(s.Since) })
}

// isMoreUrgent reports whether a finding is more urgent than the previous one. After an unknown urgency only Act now
// is, and a broker's restart never is.
func isMoreUrgent(previous, current diagnose.Finding) bool {
	before := urgencyOf(previous)
	after := urgencyOf(current)
	if isRestart(current) || !after.Exceeds(before) {
		return false
	}

	areBothKnown := before != diagnose.UrgencyUnknown && after != diagnose.UrgencyUnknown
	return areBothKnown || after == diagnose.ActNow
}

// urgencyOf returns the urgency that a card shows for a finding. One that was stored without any has that of its class.
func urgencyOf(f diagnose.Finding) diagnose.Urgency {
	e, _ := diagnose.Lookup(f.Class)
	return cmp.Or(f.Urgency, e.Urgency, diagnose.UrgencyUnknown)
}
