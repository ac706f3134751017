package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A check of brokers finds all that is wrong there. The card follows each trouble by its key, and holds those that are
// its own. A group needs no such list: it has one card at a time, and its [Standing] measures all of its trouble.

// Trouble is one thing that checks have found wrong with a broker, a topic, a connector or the cluster.
type Trouble struct {
	Key
	// Class is that of its last finding.
	Class diagnose.Class `json:"class"`
	// Sight is what checks have said of it since Since.
	Sight Sight     `json:"sight"`
	Since time.Time `json:"since,omitzero"`
	// Stray says that no card holds it yet.
	Stray bool `json:"stray,omitempty"`
	// Guest says that this card holds it only because it could get none of its own.
	Guest bool `json:"guest,omitempty"`
	// Urgent says that it has been Act now.
	Urgent bool `json:"urgent,omitempty"`
}

// listHeld returns the card's own troubles. Those of its cause always count, which is all that an incident of an
// earlier release has.
func (s *State) listHeld() []Trouble {
	held := slices.DeleteFunc(slices.Clone(s.Troubles), func(t Trouble) bool { return t.Stray })
	if s.Diagnosis == nil {
		return held
	}

	cause := s.cause()
	sight := sightPresent
	if s.hasRecovered() || s.LeadStanding().State == diagnose.Well {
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

// holds reports whether a finding has the key of one of the card's troubles. The groups, topics or connectors of a
// shared card have the trouble of its cause.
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

// sortFindings divides a diagnosis into the card's own findings and the others, by their indexes. A restart that the
// card expects, and doesn't show, is in neither list. Nor is a bystander.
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

// isContinuedBy reports whether a finding with a new key is part of the card's story: the next turn of its roll, the
// same fault on a further subject, or a cause or an effect of a trouble that goes on.
func (s *State) isContinuedBy(finding diagnose.Finding, now time.Time) bool {
	cause := s.cause()
	kind := kindOf(finding)

	switch {
	case isUnreachable(finding): // not seeing is a trouble of its own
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

// isCorrectedBy reports whether a diagnosis no longer finds the card's trouble, and leads with another answer to the
// same question: in place of a provisional verdict, or as harm that it can't explain.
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

// awaitsConfirmation reports whether the card has ended with its alert, before its provisional verdict was confirmed.
func (s *State) awaitsConfirmation() bool {
	return s.isOver() && !s.Ailed() && s.cause().Confidence == diagnose.Provisional
}

// followTroubles notes what a check says of each trouble, and adds those of the card's own findings. A stray is
// forgotten once it isn't found.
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

// noteTroubles lists the troubles of a finding, and calls mark on each.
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

// assessTroubles returns the standing of a card of brokers or topics, which is well only if all of its troubles are
// absent. isOwn says that one of its own findings leads the diagnosis.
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
	case isOwn && isTrouble(finding) && kindOf(finding) != troubleCache: // it is present
	case s.awaitsBrokerOfCache(diagnosis, traits), !isTrouble(finding) && s.isAmidRestart(diagnosis):
		standing.markPending()
	case isOwn && standing.State != diagnose.Well: // a cache is full, or a restart is under way
	case isUnseen:
		standing.State = diagnose.HealthUnknown
	case standing.State == diagnose.Unwell: // by another card's trouble
		standing.State = diagnose.Well
	}

	return standing
}

// hasUnseenWorseThan reports whether the card's cause is out of sight, and more urgent than another subject's finding.
func (s *State) hasUnseenWorseThan(finding diagnose.Finding) bool {
	cause := s.cause()
	isUnseen := slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Sight == sightUnseen && hasKey(cause, t.Key) })

	return isUnseen && cause.Subject != finding.Subject && cause.Urgency.Exceeds(finding.Urgency)
}

// hasTroubleBeyond reports whether the card has a trouble that a diagnosis of one broker wouldn't look for.
func (s *State) hasTroubleBeyond(broker Subject) bool {
	return slices.ContainsFunc(s.Troubles, func(t Trouble) bool {
		isAlwaysRead := familyOf(t.Class) == diagnose.FamilyBasics
		return t.Subject.Kind == SubjectBroker && t.Subject != broker && !isAlwaysRead
	})
}
