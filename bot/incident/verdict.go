package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident never edits a diagnosis. It holds the one that named its cause and the latest one, and its own urgency beside them.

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
	s := &m.state
	was := s.cause()
	f := v.finding()
	m.replyToChange(was, f, &v.diagnosis)

	if was.Class != f.Class {
		s.Was = new(verdictOf(was, s.LastLook))
		if was.Subject != f.Subject && was.Class.Decides() && f.Class.Decides() {
			s.Was = nil // the new one doesn't replace it
		}
	}

	if gistOf(was) == gistOf(f) {
		m.nameCause(v)
	} else {
		m.showVerdict(v)
	}
}

// reviseUrgency changes the urgency of an incident that keeps its cause. Its history gets no entry, as no check has named
// that cause again.
func (m *move) reviseUrgency(u diagnose.Urgency) {
	s := &m.state
	was := s.cause()
	f := verdict{*s.Diagnosis, u}.finding()
	m.replyToChange(was, f, s.Diagnosis)

	m.requestEditIf(was.Urgency != f.Urgency)
	s.Urgency = f.Urgency
}

// replyToChange replies if the incident has become more urgent, or has a new cause. now is the diagnosis of f.
func (m *move) replyToChange(was, f diagnose.Finding, now *diagnose.Diagnosis) {
	s := &m.state
	isNewCause := namesTrouble(f) && !causeOf(was).includes(causeOf(f)) && !s.hasNamed(causeOf(f))
	replacesCause := s.Ailed() && was.Class.Decides()
	isOnlySymptom := f.Class.Is(diagnose.Symptom) && !f.Urgency.Exceeds(was.Urgency) && !replacesCause

	switch {
	case s.isOver(), s.Lead.isOtherGroupThan(was): // another group of the card leads
	case s.LeadStanding().isLooping() && was.Class == f.Class && !s.Called.IsZero(): // the loop has had its mention
	case isMoreUrgent(was, f) && !s.Flapping:
		m.reply(Say{Line: LineWorse, Was: s.Diagnosis, Now: now, Broadcast: true})
	case isRestart(was) && isRestart(f): // the next broker's turn
	case was.Class.Is(diagnose.FullCache) && f.Class == diagnose.CacheNearLimit && was.Subject == f.Subject: // it refills
	case isOfGroup(f) && was.Class.Decides() && was.Class != f.Class && mayBe(was, f.Class): // the card had named it as an alternative
	case isNewCause && !isOnlySymptom:
		m.reply(Say{Line: LineChanged, Was: s.Diagnosis, Now: now})
	}
}

func (m *move) nameCause(v verdict) {
	m.state.Diagnosis = &v.diagnosis
	m.state.Urgency = v.finding().Urgency
	m.state.Latest = nil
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

// noteLatest keeps a check that hasn't named the cause. One that saw nothing leaves the card its step and its last figures.
func (m *move) noteLatest(d diagnose.Diagnosis) {
	s := &m.state

	switch {
	case s.Diagnosis == nil, m.isNamed, m.awaitsCheck, s.isAboutFormerLead(d):
	case s.IsBlind():
		s.Present = m.lastCheck.present
	default:
		s.Latest = &d
	}
}

// IsBlind reports whether the last check of open trouble has failed, or has measured nothing.
func (s State) IsBlind() bool {
	lead := s.LeadStanding()
	isUnmeasured := lead.State == diagnose.HealthUnknown && !lead.Pending && lead.Sign.Kind != diagnose.SignBehind && !lead.Traits.Measured

	// A diagnosis that is shown says by itself what it lacks.
	return s.IsAiling() && (s.Trouble != "" || (isUnmeasured && s.Kept))
}

// gist is what makes a verdict another one.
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

// isMoreUrgent reports whether a verdict is more urgent than the one before. After an unknown urgency only Act now is; a
// broker's restart never is.
func isMoreUrgent(was, now diagnose.Finding) bool {
	before := urgencyOf(was)
	after := urgencyOf(now)
	bothKnown := !slices.Contains([]diagnose.Urgency{before, after}, diagnose.UrgencyUnknown)
	return !isRestart(now) && after.Exceeds(before) && (bothKnown || after == diagnose.ActNow)
}

// urgencyOf is the urgency that a card shows: that of the class, for a finding that was stored without one.
func urgencyOf(f diagnose.Finding) diagnose.Urgency {
	e, _ := diagnose.Lookup(f.Class)
	return cmp.Or(f.Urgency, e.Urgency, diagnose.UrgencyUnknown)
}
