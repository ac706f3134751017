package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// MentionReason is why people are mentioned, or aren't. The set is closed.
type MentionReason string

// The reasons to mention people.
const (
	// MentionNew: nobody knows of this outage.
	MentionNew MentionReason = "new_outage"
	// MentionRepeat: nobody has acknowledged it.
	MentionRepeat MentionReason = "not_acknowledged"
)

// The reasons not to.
const (
	QuietNotUrgent    MentionReason = "not_urgent"
	QuietNobody       MentionReason = "nobody_configured"
	QuietDismissed    MentionReason = "closed_by_order"
	QuietMayBeJob     MentionReason = "may_be_a_job"
	QuietInhibited    MentionReason = "inhibited"
	QuietSilenced     MentionReason = "silenced"
	QuietAcknowledged MentionReason = "acknowledged"
	QuietUsedUp       MentionReason = "no_more_repeats"
	QuietPlanned      MentionReason = "planned_work"
)

// Mention is the decision on an incident's next mention.
type Mention struct {
	Reason MentionReason `json:"reason,omitempty"`
	// At is when it is due, or when what mutes it ends; zero where time changes nothing.
	At time.Time `json:"at,omitzero"`
}

// Known is the trouble that people know of, from a mention or because they answered the card.
// An acknowledgement, a silence and a dismissal hold for that, and for nothing else.
type Known struct {
	Occurrence int              `json:"occurrence,omitempty"`
	Class      diagnose.Class   `json:"class,omitempty"`
	Urgency    diagnose.Urgency `json:"urgency,omitempty"`
	// Outages are the subjects that were Act now.
	Outages []string `json:"outages,omitempty"`
	// Extents are the greatest that groups have had since At, by the same names. They outlast an occurrence.
	Extents map[string]Extent `json:"extents,omitempty"`
	// At is when they last learnt of it.
	At time.Time `json:"at,omitzero"`
}

// forget makes a subject's next outage news.
func (k *Known) forget(x Standing) {
	k.Outages = slices.DeleteFunc(k.Outages, func(name string) bool { return name == x.outageName() })
}

// mentionReadWithin is how long after a mention a group may join the card, and be seen by whoever follows it.
const mentionReadWithin = 8 * time.Second

// maxCalls bounds the mentions of one outage while no alert fires.
const maxCalls = 3

// decideMention says whether people are mentioned for the card. Only outages that nothing mutes count.
func (m *move) decideMention() Mention {
	s := &m.state

	outages := m.listMentionable()
	if len(outages) == 0 {
		return Mention{Reason: QuietNotUrgent}
	}

	isUnmuted := func(a ailing) bool { return !m.findHold(a).mutesMentions() }
	if !slices.ContainsFunc(outages, isUnmuted) {
		hold := m.findHold(outages[0])
		return Mention{quietReasons[hold.Reason], hold.Until}
	}

	switch {
	case !m.policy.Call:
		return Mention{Reason: QuietNobody}
	case m.findUnmutedNews() != "":
		return Mention{MentionNew, m.now}
	case s.AckedBy != "":
		return Mention{Reason: QuietAcknowledged}
	case s.RetiredBy != "":
		return Mention{Reason: QuietSilenced}
	case s.Called.IsZero():
		return Mention{MentionNew, m.now}
	case m.policy.CallAgain == 0, s.Calls >= maxCalls && !s.isAlerting():
		return Mention{Reason: QuietUsedUp}
	}

	if s.readsBetweenEvictions() || s.hasJustResumed() { // nobody is woken again while no record waits, or as the outage ends
		return Mention{MentionRepeat, later(s.Called.Add(m.policy.CallAgain), m.now.Add(time.Minute))}
	}

	return Mention{MentionRepeat, s.Called.Add(m.policy.CallAgain)}
}

// listMentionable returns the subjects for which people may be mentioned: those in an outage, or else the trouble that
// has outlasted a plan.
func (m *move) listMentionable() []ailing {
	s := &m.state

	var outages, others []ailing
	for _, a := range s.listAiling() {
		if a.isOutage {
			outages = append(outages, a)
		} else if !a.standing.ByBroker {
			others = append(others, a)
		}
	}

	switch {
	case len(outages) > 0, s.Overrun == nil:
		return outages
	case len(others) > 0:
		return others
	}

	return []ailing{{subject: s.leadSubject()}}
}

// findUnmutedNews names an outage that people don't know of and that nothing mutes, "" if there is none.
func (m *move) findUnmutedNews() string {
	for _, a := range m.state.listAiling() {
		if a.isNews(m.state.Known) && !m.findHold(a).mutesMentions() {
			return a.name
		}
	}
	return ""
}

// readsBetweenEvictions reports whether all that is urgent are groups in a loop, which were last measured to keep up.
func (s *State) readsBetweenEvictions() bool {
	return s.Ailed() && !slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.IsUrgent() && (!x.isLooping() || !x.keepsUp()) })
}

// mentionIfDue carries the decision out, unless a diagnosis is under way that may change it.
func (m *move) mentionIfDue() {
	s := &m.state
	switch s.Mention = m.decideMention(); s.Mention.Reason {
	case MentionNew, MentionRepeat:
		if !s.Looking && !s.Mention.At.After(m.now) {
			m.mentionPeople()
		}
	case QuietInhibited:
		if s.hasNewOutage() {
			m.resetMentions()
		}
		s.Known.Outages = s.listOutages() // a further one is news
	case QuietUsedUp:
	default: // whenever they resume, they do so in full
		if !s.Flapping {
			s.Calls = 0
		}
	}
}

// mentionPeople mentions them in a reply, which stands for the others that would repeat the card.
// An acknowledgement was for lesser trouble, and ends.
func (m *move) mentionPeople() {
	s := &m.state
	say := Say{Line: LineCall, Now: s.Diagnosis, Reason: s.Mention.Reason, By: s.AckedBy, Outage: m.findUnmutedNews(), Plan: s.Overrun}
	m.effects = slices.DeleteFunc(m.effects, func(e Effect) bool {
		other, _ := e.(Say)
		repeats := slices.Contains([]Line{LineWorse, LineChanged, LineRefired}, other.Line)
		say.Broadcast = say.Broadcast || (repeats && other.Broadcast)
		return repeats
	})

	m.reply(say)
	m.state.markTroubleKnown(m.now)
	s.Called, s.Calls, s.AckedBy, s.AckedID = m.now, s.Calls+countTrue(!s.isAlerting()), "", ""
	s.Overrun = nil
	s.Mention = m.decideMention()
}

// listOutages names what is Act now, as far as was last measured.
func (s *State) listOutages() (names []string) {
	for _, a := range s.listAiling() {
		if a.isOutage {
			names = appendNew(names, a.name)
		}
	}
	return names
}

// outageName tells outages apart. All brokers share one standing, so there the cause names the subject, unless
// that is a group: only its own standing measures it.
func (s Standing) outageName() string {
	if s.Subject.Kind == SubjectCluster && !isGroup(s.Cause) {
		return s.Cluster + s.Cause
	}
	return s.Cluster + s.Subject.String()
}

func (s *State) hasNewOutage() bool {
	return slices.ContainsFunc(s.listAiling(), func(a ailing) bool { return a.isNews(s.Known) })
}

// urgency is the highest of the card's subjects.
func (s *State) urgency() diagnose.Urgency {
	all := []diagnose.Urgency{}
	for _, x := range s.listAiled() {
		all = append(all, x.Urgency)
	}

	if len(all) == 0 {
		return s.cause().Urgency
	}

	return slices.MinFunc(all, diagnose.ByUrgency)
}

// markTroubleKnown notes that people know the card as it is now.
func (s *State) markTroubleKnown(now time.Time) {
	s.Known = Known{At: now, Occurrence: s.Occurrence, Class: s.cause().Class, Urgency: s.urgency(), Outages: s.listOutages()}
}

// isTakenOn reports whether somebody has said that they know.
func (s *State) isTakenOn() bool { return s.AckedBy != "" || s.Silence != nil }

// AckedUntil is how long a relapse keeps the acknowledgement of a card that has recovered; zero without one.
func (s State) AckedUntil() time.Time {
	if s.AckedBy == "" {
		return time.Time{}
	}
	return s.Gone.Add(ackHoldsFor)
}

// isInvolved reports whether somebody was mentioned for this occurrence, or has answered it.
func (s *State) isInvolved() bool {
	return s.Known.Occurrence == s.Occurrence || slices.ContainsFunc(s.Done, s.isOfOccurrence)
}

// reviewKnown carries what people know over to a relapse, once its cause is known to be the same and its
// urgency no higher. Within an occurrence it follows the cause, and takes in the groups that had stopped
// when the last mention came.
func (m *move) reviewKnown() {
	s, f := &m.state, m.state.cause()
	switch {
	case s.Known.Occurrence == 0, s.Known.Occurrence < s.Occurrence && !f.Class.Decides() && f.Urgency != diagnose.ActNow:
	case s.Known.Occurrence == s.Occurrence, s.Known.Class.IsSameCause(f.Class) && !f.Urgency.Exceeds(s.Known.Urgency):
		s.Known.Occurrence = s.Occurrence
		s.Known.Class = f.Class
	default:
		m.forgetKnown()
	}

	for _, x := range s.Standings {
		switch {
		case x.hasLongRecovered(m.now), !s.Flapping && ((x.HasRecovered() && !s.isTakenOn()) || (x.hasBeenWellFor(ackHoldsFor, m.now) && s.Silence == nil)):
			s.Known.forget(x)
		case x.HasStopped() && x.Sign.Since.Before(s.Called) && m.now.Sub(s.Called) <= 2*togetherWithin && !s.isTakenOn() && !s.Gathers() && (m.now.Sub(s.Called) <= mentionReadWithin || s.isCommonOutage(x)):
			s.Known.Outages = appendNew(s.Known.Outages, x.outageName())
		}
	}
}

// forgetKnown ends an acknowledgement. A silence holds for its outages until its own end.
func (m *move) forgetKnown() {
	m.resetMentions()
	if m.state.Known.Occurrence = m.state.Occurrence; m.state.Silence == nil {
		m.state.Known = Known{}
	}
}

// resetMentions makes a mention due as soon as nothing mutes it, whoever had acknowledged the card.
func (m *move) resetMentions() {
	m.state.AckedBy = ""
	m.state.AckedID = ""
	m.state.Called = time.Time{}
	m.state.Calls = 0
	m.needsEdit = true
}

func (e Acknowledged) apply(m *move) {
	if m.state.AckedBy == "" {
		m.state.AckedBy = e.By
		m.state.AckedID = e.ByID
		m.needsEdit = true
		m.state.markTroubleKnown(m.now)
	}
}

func (Released) apply(m *move) {
	m.state.AckedBy, m.state.AckedID, m.needsEdit = "", "", m.state.AckedBy != ""
}

// hasJustResumed reports whether all that is urgent are groups that commit again, and whose outage the next checks may end.
func (s *State) hasJustResumed() bool {
	isStillStopped := func(x Standing) bool { return x.IsUrgent() && !x.commitsAgain() }
	return s.Ailed() && !slices.ContainsFunc(s.listAiled(), isStillStopped)
}

// commitsAgain reports whether a group that had stopped has just made progress.
func (s Standing) commitsAgain() bool {
	return s.Course.Halt.Moves > 0 && s.At.Sub(s.Course.LastStopped) < catchUpWindow
}
