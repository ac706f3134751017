package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident never changes a stored diagnosis. It keeps two: the one that named the cause on the card, and the latest
// one. The urgency on the card may differ from both, and so is stored separately in [State.Urgency].

// verdict is a diagnosis that is to go on the card, together with the urgency that the card is to show. That urgency
// may differ from the diagnosis's, as for a stalled group that hasn't made real progress yet. If it is empty, the
// diagnosis's urgency is shown.
type verdict struct {
	diagnosis diagnose.Diagnosis
	urgency   diagnose.Urgency
}

func (v verdict) finding() diagnose.Finding {
	f := v.diagnosis.Primary()
	f.Urgency = cmp.Or(v.urgency, f.Urgency)
	return f
}

// reviseVerdict puts a new diagnosis on the card. It also replies in the thread if the cause is new or more urgent,
// since people then have to do something else.
func (m *move) reviseVerdict(v verdict) {
	state := &m.state
	cause := state.cause()
	finding := v.finding()
	m.replyToChange(cause, finding, &v.diagnosis)
	state.noteDisplacedCache(finding)

	if cause.Class != finding.Class {
		state.Was = new(verdictOf(cause, state.LastLook))
		if cause.Subject != finding.Subject && cause.Class.Decides() && finding.Class.Decides() {
			state.Was = nil // causes on different subjects don't replace each other
		}
	}

	if gistOf(cause) == gistOf(finding) {
		m.nameCause(v)
	} else {
		m.showVerdict(v)
	}
}

// reviseUrgency changes how urgent the card says its trouble is, and keeps the card's cause. For example, it lowers the
// urgency when a group consumes again but still lacks a consumer that had hung. The incident's history of diagnoses
// gets no entry, because no check has named that cause again.
func (m *move) reviseUrgency(urgency diagnose.Urgency) {
	state := &m.state
	cause := state.cause()
	finding := verdict{*state.Diagnosis, urgency}.finding()
	m.replyToChange(cause, finding, state.Diagnosis)

	m.requestEditIf(cause.Urgency != finding.Urgency)
	state.Urgency = finding.Urgency
}

// replyToChange posts a reply in the card's Slack thread if a new diagnosis shows that the incident has become more
// urgent, or has a new cause. cause is the finding that the card has shown so far, and finding is the top finding of
// the new diagnosis.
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
	case state.Flapping && slices.Contains(state.Flaps.Causes, finding.Class.Timeout()): // the earlier flaps had this cause too
	case isRestart(cause) && isRestart(finding): // it is the next broker's turn
	case isSameCache && finding.Class == diagnose.CacheNearLimit: // the cache refills
	case diagnose.NeedsMoreCacheSlots(cause) && diagnose.NeedsMoreCacheSlots(finding): // the step is still to add slots
	case isOfGroup(finding) && wasAlternative: // the card had named it already
	case isNewCause && !isOnlySymptom:
		m.reply(Say{Line: LineChanged, Was: state.Diagnosis, Now: diagnosis})
	}
}

// nameCause stores a diagnosis as the one that the card shows, in [State.Diagnosis]. Unlike showVerdict, it adds no
// entry to [State.History] and asks for no edit in Slack, so it suits a diagnosis that has only newer figures.
func (m *move) nameCause(v verdict) {
	m.state.Diagnosis = &v.diagnosis
	m.state.Urgency = v.finding().Urgency
	m.state.Latest = nil
	m.state.Origin = m.state.findOrigin()
	m.isNamed = true
}

// showVerdict makes a diagnosis the one that the card shows, and asks for the card to be edited in Slack. It also
// appends the diagnosis's main finding to the incident's history. When the history is full, its second oldest entry is
// dropped, so that the first diagnosis is always kept.
func (m *move) showVerdict(v verdict) {
	m.nameCause(v)
	m.requestEdit()

	m.state.History = append(m.state.History, verdictOf(v.finding(), m.now))
	if len(m.state.History) > maxHistory {
		m.state.History = slices.Delete(m.state.History, 1, 2)
	}
}

// noteLatest stores the result of a repeated check that hasn't changed the cause on the card, so that the card can show
// current figures. A check that measured nothing isn't stored, and the card keeps its advised step and its last
// figures.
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

// IsBlind reports whether the bot has lost sight of trouble that isn't over: its last check of the cluster has failed
// or has measured nothing, so the diagnosis on the card may be out of date. It is false if the card shows a diagnosis
// that itself says which evidence is missing.
func (s State) IsBlind() bool {
	lead := s.LeadStanding()
	isUnknown := lead.State == diagnose.HealthUnknown && !lead.Pending
	hasFigures := lead.Sign.Kind == diagnose.SignBehind || lead.Traits.Measured

	// If the card shows the blind diagnosis itself (Kept is false), that diagnosis already says which evidence it
	// lacks.
	measuredNothing := isUnknown && !hasFigures && s.Kept

	return s.IsAiling() && (s.Trouble != "" || measuredNothing)
}

// gist is the cause, confidence and urgency of a finding. A diagnosis counts as a new verdict only if its gist differs
// from the card's.
type gist struct {
	Cause
	confidence diagnose.Confidence
	urgency    diagnose.Urgency
}

func gistOf(f diagnose.Finding) gist { return gist{causeOf(f), f.Confidence, f.Urgency} }

// hasShown reports whether the card has shown a kind of cause for which fits returns true, such as an outage of
// brokers, at any time since the trouble began or last came back.
func (s *State) hasShown(fits func(diagnose.Class) bool) bool {
	return slices.ContainsFunc(s.History, func(v Verdict) bool { return fits(v.Class) && !v.At.Before(s.Since) })
}

// isMoreUrgent reports whether the current finding is more urgent than the previous one, so that the card's thread
// should say that the trouble got worse. If either urgency is unknown, only a rise to the highest urgency, Act now,
// counts. The harmless effects of a broker's restart never count.
func isMoreUrgent(previous, current diagnose.Finding) bool {
	before := urgencyOf(previous)
	after := urgencyOf(current)
	if isRestart(current) || !after.Exceeds(before) {
		return false
	}

	areBothKnown := before != diagnose.UrgencyUnknown && after != diagnose.UrgencyUnknown
	return areBothKnown || after == diagnose.ActNow
}

// urgencyOf returns the urgency that a card shows for a finding. A finding that was stored without an urgency gets the
// default of its class.
func urgencyOf(f diagnose.Finding) diagnose.Urgency {
	e, _ := diagnose.Lookup(f.Class)
	return cmp.Or(f.Urgency, e.Urgency, diagnose.UrgencyUnknown)
}
