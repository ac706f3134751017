package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A check of brokers finds everything that is wrong with them, and not all of it belongs on one card. So the card keeps
// a list of troubles, each with its [Key], and marks which are its own. A group's card needs no such list: a group has
// one card at a time, and its [Standing] measures all of its trouble.

// Trouble is one thing that checks have found wrong with a broker, a topic, a connector or the cluster.
type Trouble struct {
	Key
	// Class is the class of the last finding about the trouble.
	Class diagnose.Class `json:"class"`
	// Sight says whether checks find the trouble present or absent, or can't see it. Since is when that last changed.
	Sight Sight     `json:"sight"`
	Since time.Time `json:"since,omitzero"`
	// Stray says that the trouble isn't this card's, and has no card of its own yet.
	Stray bool `json:"stray,omitempty"`
	// Guest says that the fault is unrelated to the card's cause, and is shown here only because the bot may not open a
	// thread for it without an alert.
	Guest bool `json:"guest,omitempty"`
	// Urgent says that the trouble was Act now at some check.
	Urgent bool `json:"urgent,omitempty"`
}

// listHeld returns the faults that this card is about, such as an offline broker or a full disk. Unrelated faults that
// a check came across, and that only wait for a card of their own, are left out. The cause in the card's headline is
// always included, even if the incident's stored list of faults lacks it, as on a group's card or on one that an
// earlier release stored.
func (s *State) listHeld() []Trouble {
	held := slices.DeleteFunc(slices.Clone(s.Troubles), func(t Trouble) bool { return t.Stray })
	if s.Diagnosis == nil {
		return held
	}

	cause := s.cause()
	sight := sightPresent
	if s.hasRecovered() || s.LeadStanding().State == diagnose.Healthy {
		sight = sightAbsent
	}

	for _, key := range listKeys(cause) {
		if findTrouble(held, key) < 0 {
			held = append(held, Trouble{Key: key, Class: cause.Class, Sight: sight})
		}
	}

	return held
}

func findTrouble(all []Trouble, key Key) int {
	return slices.IndexFunc(all, func(t Trouble) bool { return t.Key == key })
}

// holds reports whether a finding is about a fault that this card already has: the same kind of fault on the same
// subject. If the card is shared by several groups, topics or connectors, the same kind of fault on any of them counts.
func (s *State) holds(finding diagnose.Finding) bool {
	subject := listSubjects(finding)[0]
	sharesCard := !isOfBroker(finding) && s.About(subject)

	return slices.ContainsFunc(s.listHeld(), func(trouble Trouble) bool {
		if sharesCard && trouble.Subject.Kind == subject.Kind {
			trouble.Subject = subject
		}
		return hasKey(finding, trouble.Key)
	})
}

func (s *State) holdsKind(kind TroubleKind) bool {
	return slices.ContainsFunc(s.listHeld(), func(t Trouble) bool { return t.Kind == kind })
}

// sortFindings returns the indexes of a diagnosis's findings that belong on this card (own), and of those that need
// another card (others). Two kinds of findings need no card at all, and are in neither list: a broker's restart that
// this card expects, as after raising a setting, and a minor problem with another broker's cache (see isBystander).
func (m *move) sortFindings(diagnosis diagnose.Diagnosis) (own, others []int) {
	state := &m.state
	hasBrokerAlert := state.hasFiring(func(a Alert) bool { return a.Kind == KindBroker })

	for i, finding := range diagnosis.Findings {
		wasReportedHere := hasBrokerAlert && state.isRollBrokenBy(finding)
		isFree := !isOfGroup(finding) && (!m.elsewhere.has(finding) || wasReportedHere)

		switch {
		case state.holds(finding):
			own = append(own, i)
		case state.isBystander(finding):
		case isFree && state.isContinuedBy(finding, m.now):
			own = append(own, i)
		case state.coversRestart(finding, m.now):
		case i == 0 && isFree && state.isCorrectedBy(diagnosis):
			own = append(own, i)
		default:
			others = append(others, i)
		}
	}

	return own, others
}

// isContinuedBy reports whether a trouble that the card didn't have yet belongs on it. That is so for the next broker
// of a rolling restart, for the same fault on a further subject, and for a cause or an effect of one of the card's
// troubles that goes on.
func (s *State) isContinuedBy(finding diagnose.Finding, now time.Time) bool {
	cause := s.cause()
	kind := kindOf(finding)

	switch {
	case isUnreachable(finding): // an unreachable cluster is a trouble of its own
		return false
	case isRestart(cause):
		return s.coversRestart(finding, now) || s.isRollBrokenBy(finding)
	case s.hasEnded():
		return false
	case kind == troubleCache && s.holdsKind(troubleCache): // one fix is rolled out to all brokers
		return true
	}

	return slices.ContainsFunc(s.listHeld(), func(trouble Trouble) bool {
		isAlike := kind == trouble.Kind || (kind.isPartOfOutage() && trouble.Kind.isPartOfOutage())
		isItsCause := slices.Contains(finding.Explains, trouble.Class)
		isItsEffect := trouble.Class == cause.Class && slices.Contains(cause.Explains, finding.Class)
		isOnItsSubject := slices.Contains(listSubjects(finding), trouble.Subject)
		isLinked := isOnItsSubject && (isItsCause || isItsEffect)

		return trouble.Sight != sightAbsent && (isAlike || isLinked)
	})
}

// isCorrectedBy reports whether a diagnosis's top finding should replace the card's verdict, instead of counting as a
// second fault that needs another card. The diagnosis must no longer find the card's fault. Besides, either the card's
// verdict was only provisional, or the new finding shows harm without naming a cause.
func (s *State) isCorrectedBy(diagnosis diagnose.Diagnosis) bool {
	cause := s.cause()
	finding := diagnosis.Primary()
	goesOn := slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return isTrouble(f) && s.holds(f) })

	switch _, _, isRolling := s.RollingRestart(); {
	case goesOn, finding.Unrelated, isUnreachable(finding):
		return false
	case !finding.Class.Decides():
		return isTrouble(finding) && !s.hasEnded() && !onlyDoubts(finding, cause.Class)
	case cause.Confidence != diagnose.Provisional, isRolling:
		return false
	case s.hasRecovered():
		return s.awaitsConfirmation() && finding.Subject == cause.Subject
	}

	return finding.Subject == cause.Subject || !s.Ailed()
}

// awaitsConfirmation reports whether the card ended only because its alert resolved, while its cause was still a
// provisional guess and no check had measured any trouble. A later finding about the same group or broker may then
// still correct the card's cause, instead of counting as new trouble.
func (s *State) awaitsConfirmation() bool {
	return s.isOver() && !s.Ailed() && s.cause().Confidence == diagnose.Provisional
}

// followTroubles updates [State.Troubles], the card's list of faults, after a check. It adds the faults from the
// findings at the indexes in own. It then notes for every listed fault whether the check found it present, found it
// gone, or couldn't tell. An unrelated fault that waits for a card of its own is dropped as soon as a check doesn't
// find it.
func (m *move) followTroubles(diagnosis diagnose.Diagnosis, traits Traits, own []int) {
	state := &m.state

	for _, i := range own {
		if finding := diagnosis.Findings[i]; isTrouble(finding) {
			m.noteTroubles(finding, func(t *Trouble) { t.Stray = false })
		}
	}

	for i := range state.Troubles {
		trouble := &state.Troubles[i]
		sight := readSight(*trouble, diagnosis, traits)
		staysAbsent := trouble.Sight == sightAbsent && sight == sightUnseen

		if sight != trouble.Sight && !staysAbsent {
			trouble.Sight = sight
			trouble.Since = m.now
		}
	}

	state.Troubles = slices.DeleteFunc(state.Troubles, func(t Trouble) bool { return t.Stray && t.Sight != sightPresent })
}

// noteTroubles records the faults that a finding reports, such as that broker 1 is down, in the card's list of faults
// that later checks follow ([State.Troubles]). A new fault is added, and a known one is updated from the finding. mark
// is called on each entry, so that the caller can say whether the fault belongs on this card.
func (m *move) noteTroubles(finding diagnose.Finding, mark func(*Trouble)) {
	state := &m.state

	for _, key := range listKeys(finding) {
		if findTrouble(state.Troubles, key) < 0 {
			state.Troubles = append(state.Troubles, Trouble{Key: key, Sight: sightPresent, Since: m.now})
		}

		trouble := &state.Troubles[findTrouble(state.Troubles, key)]
		trouble.Class = finding.Class
		trouble.Urgent = trouble.Urgent || finding.Urgency == diagnose.ActNow
		mark(trouble)
	}
}

// assessTroubles judges the overall health of a card about brokers or topics after a check. The result is well only if
// the check has seen that all of the card's faults are gone. Faults that belong on other cards don't count. isOwn says
// that the diagnosis's top finding belongs on this card.
func (s *State) assessTroubles(diagnosis diagnose.Diagnosis, traits Traits, isOwn bool) Standing {
	standing := Assess(diagnosis, s.leadSubject(), traits)
	finding := diagnosis.Primary()

	isUnseen := slices.ContainsFunc(s.listHeld(), func(trouble Trouble) bool {
		isAnswered := isOwn && hasKey(finding, trouble.Key)
		isSettled := trouble.Sight == sightAbsent && !hasKey(s.cause(), trouble.Key)
		return !isAnswered && !isSettled && readSight(trouble, diagnosis, traits) == sightUnseen
	})

	switch {
	case standing.State == "", standing.Retired: // no health was measured, or the subject is gone
	case isTrouble(finding) && s.hasUnseenWorseThan(finding):
		standing.State = diagnose.HealthUnknown
	case isOwn && isTrouble(finding) && kindOf(finding) != troubleCache: // the card's own trouble goes on
	case s.awaitsBrokerOfCache(diagnosis, traits), !isTrouble(finding) && s.isAmidRestart(diagnosis):
		standing.markPending()
	case isOwn && standing.State != diagnose.Healthy: // a cache is full, or a restart is under way
	case isUnseen:
		standing.State = diagnose.HealthUnknown
	case standing.State == diagnose.Unhealthy: // only because of another card's trouble
		standing.State = diagnose.Healthy
	}

	return standing
}

// hasUnseenWorseThan reports whether the check lacked the evidence to see the card's cause, and found only something
// less urgent on another subject. For example, broker 1's metrics are missing, and broker 2 has a minor problem. The
// card must then not look as if things had improved.
func (s *State) hasUnseenWorseThan(finding diagnose.Finding) bool {
	cause := s.cause()
	isUnseen := slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Sight == sightUnseen && hasKey(cause, t.Key) })

	return isUnseen && cause.Subject != finding.Subject && cause.Urgency.Exceeds(finding.Urgency)
}

// hasTroubleBeyond reports whether the card has a fault on another broker than the given one, which a diagnosis of only
// that broker wouldn't look for. The next check must then diagnose all brokers.
func (s *State) hasTroubleBeyond(broker Subject) bool {
	return slices.ContainsFunc(s.Troubles, func(t Trouble) bool {
		isAlwaysRead := familyOf(t.Class) == diagnose.FamilyBasics
		return t.Subject.Kind == SubjectBroker && t.Subject != broker && !isAlwaysRead
	})
}
