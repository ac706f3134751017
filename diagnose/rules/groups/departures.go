package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
)

// The evidence of a loss fades: its counters leave the window, and later losses in other groups make them ambiguous. So
// the bot's server stores a list of each group's departures, with their causes. Each check takes over the settled
// entries of that list, and adds what it has seen itself.

// settlesAfter is for how long after a departure later checks may still revise its cause. By then the coordinator has
// been scraped, and any successor has joined.
const settlesAfter = 2 * time.Minute

// recallEarlier reads what the server remembers of the group, and links each loss to its stored entry.
func (s *groupHistory) recallEarlier() {
	if s.facts.Evidence.Basics.Past {
		return
	}

	s.remembered = s.facts.Evidence.EarlierOf(s.group.ID)
	if len(s.remembered.Losses) == 0 && len(s.remembered.Answers) == 0 {
		return
	}

	for _, l := range slices.Concat(s.earlier, s.losses) {
		l.stored = l.findStoredEntry()
		l.answer = eviction.ReadLogSign(s.findAnswerAbout(l.toEntry()))
	}
}

// findStoredEntry returns the entry for this loss in the group's stored list of departures, or the zero entry. An entry
// without a member id is matched by host and time. Such an entry sums up several losses, or was stored by an earlier
// release.
func (l *loss) findStoredEntry() (found diagnose.EarlierLoss) {
	own := l.toEntry()

	for _, entry := range l.history.remembered.Losses {
		// A KIP-848 member keeps its id, and so may be lost several times under it.
		if entry.Member == own.Member && (l.history.isClassic() || ledger.Overlap(entry, own)) {
			return entry
		}

		mayBeSameConsumer := entry.Consumer == "" || entry.Host == own.Host
		followsSum := entry.Kind != "" && own.First.After(entry.Last)

		if entry.Member == "" && mayBeSameConsumer && ledger.Overlap(entry, own) && !followsSum {
			found = entry
		}
	}

	return found
}

// findAnswerAbout returns a person's latest answer about the consumer's log that applies to a departure. The departure
// must have come before the answer: a log that was read at 13:05 says nothing of a member that went at 13:09.
func (s *groupHistory) findAnswerAbout(departure diagnose.EarlierLoss) (found diagnose.GivenAnswer) {
	for _, given := range s.remembered.Answers {
		isAboutIt := given.About.Times > 0 && ledger.Overlap(given.About, departure) && departure.First.Before(given.At)

		if isAboutIt && eviction.ReadLogSign(given) != "" {
			found = given
		}
	}

	return found
}

// isSettled reports whether an earlier check has stored its final verdict on the loss, and nothing new is known about
// this member.
func (l *loss) isSettled() bool { return l.stored.Settled && !l.hasNews() }

// hasNews reports whether there is evidence about this very member that its stored entry may lack: a log line, a
// person's answer that was given or taken back, or the member's return.
func (l *loss) hasNews() bool {
	hasStatement := len(l.logLines) > 0 || l.answer != "" || l.stored.Basis == diagnose.BasisAnswer
	hasJustReturned := l.isFollowedOnItsHost() && !l.stored.Returned && l.stored.Times == 1

	return hasStatement || hasJustReturned
}

// recallVerdicts gives each loss in the window the cause that an earlier check has settled or confirmed. Losses from
// before the window keep the cause that their timing shows. With their stored causes, one eviction an hour would look
// like a loop.
func (s *groupHistory) recallVerdicts() {
	for _, l := range s.losses {
		stored := l.stored
		isStated := l.decision.contradiction.isSet() || len(l.logLines) > 0 || l.answer != "" || l.wasRestarted()
		if stored.Times == 0 || stored.Basis == diagnose.BasisAnswer || isStated {
			continue
		}

		isUndecided := l.decision.lossCause == nil
		isOver := s.remembered.Recovered.After(l.droppedBy)
		namesOtherTimer := l.decision.class().Timeout() != stored.Class.Timeout()
		contradictsSettledCause := l.isSettled() && namesOtherTimer
		hasLostItsEvidence := isUndecided && (stored.Confirmed || isOver)

		if contradictsSettledCause || hasLostItsEvidence {
			l.recallCause(stored.Class)
		}

		if stored.Confirmed && l.decision.is(stored.Class) {
			l.decision.alternatives = nil
			l.decision.contested = false
			l.decision.wasConfirmed = true
		}
	}
}

// recallCause decides the loss for a class, if that is still among its candidates.
func (l *loss) recallCause(class diagnose.Class) {
	decided := &l.decision

	i := slices.IndexFunc(decided.alternatives, func(a assessment) bool { return a.Class == class })
	if i < 0 || l.didNoHarm() {
		return
	}

	others := slices.Concat(decided.alternatives[:i], decided.alternatives[i+1:])
	if decided.lossCause != nil {
		others = slices.Insert(others, 0, decided.assessmentOf(decided.class()))
	}

	decided.lossCause = decided.alternatives[i].lossCause
	decided.alternatives = others
}

// wereConfirmed reports whether earlier checks have confirmed the cause of all these losses.
func (lost lossScope) wereConfirmed() bool {
	return !slices.ContainsFunc(lost, func(l *loss) bool { return !l.decision.wasConfirmed })
}

// findRecentEviction returns the time of the first stored eviction of the last hour, or zero.
func (s *groupHistory) findRecentEviction() time.Time {
	for _, entry := range s.remembered.Losses {
		if entry.IsEviction() && s.facts.At().Sub(entry.Last) < time.Hour {
			return entry.First
		}
	}

	return time.Time{}
}

// toEntry returns an entry for the list of departures that says who went and when, but not why.
func (l *loss) toEntry() diagnose.EarlierLoss {
	return diagnose.EarlierLoss{
		Times:    1,
		First:    l.droppedBy,
		Last:     l.droppedBy,
		Member:   cmp.Or(l.member.ID, l.member.ClientID),
		Consumer: l.shortName(),
		Host:     diagnose.MemberAddress(hostOf(l.member)),
	}
}

// listDepartures returns the group's stored list of departures, updated with what this check has seen.
func (s *groupHistory) listDepartures() eviction.Departures {
	if len(s.remembered.Losses) == 0 {
		return s.listRevisedDepartures()
	}

	return s.lossCache.departures.get(func() eviction.Departures {
		return ledger.AddLosses(s.remembered.Losses, s.listRevisedDepartures())
	})
}

// listRevisedDepartures returns the entries that this check adds to the stored list of departures, or changes in it.
func (s *groupHistory) listRevisedDepartures() []diagnose.EarlierLoss {
	return s.lossCache.revised.get(func() []diagnose.EarlierLoss { return s.addLateNews(s.judgeDepartures()) })
}

// judgeDepartures returns the entries of this check's losses, where they differ from the stored ones.
func (s *groupHistory) judgeDepartures() (revised []diagnose.EarlierLoss) {
	isCalm := s.findTroubleStart().IsZero()

	for _, l := range slices.Concat(s.listEarlierToCount(), s.listDeparted()) {
		isStaticRestart := slices.Contains(s.replaced, l) && !l.wasRestarted() && !l.isAtCrashSite()
		if l.stored.Times > 1 || isStaticRestart {
			continue
		}

		entry := l.judgeDeparture()
		isRoutine := isCalm && entry.Kind == diagnose.DepartureLeft && entry.Class == diagnose.RollingDeploy

		if entry != l.stored && !isRoutine {
			revised = append(revised, entry)
		}
	}

	slices.SortStableFunc(revised, func(a, b diagnose.EarlierLoss) int { return a.Last.Compare(b.Last) })

	return revised
}

// addLateNews adds to the revised entries those stored evictions about which there is news: a person's answer about the
// log, or a restart. Finding a log or deploying a fix may take so long that the eviction has left the window.
func (s *groupHistory) addLateNews(revised []diagnose.EarlierLoss) []diagnose.EarlierLoss {
	if len(s.remembered.Answers) == 0 && s.findTroubleStart().IsZero() {
		return revised
	}

	var late []diagnose.EarlierLoss
	for _, known := range ledger.AddLosses(s.remembered.Losses, revised) {
		if !known.IsEviction() || known.Member == "" {
			continue
		}

		entry := s.applyLateAnswer(known)
		entry.RestartedAt = s.findRestartWhileAway(known)

		if entry != known {
			late = append(late, entry)
		}
	}

	return ledger.AddLosses(revised, late)
}

// applyLateAnswer gives a stored eviction the cause that a person has named after the eviction had left the window. The
// clues can't be weighed again by then, so the answer wins unless the stored cause was confirmed.
func (s *groupHistory) applyLateAnswer(entry diagnose.EarlierLoss) diagnose.EarlierLoss {
	given := s.findAnswerAbout(entry)
	answered := eviction.ReadLogSign(given).Trigger()

	window := s.facts.At().Sub(s.facts.From())
	isLate := answered != "" && given.At.Sub(entry.Last) > window-time.Minute
	wasInRebalance := entry.Class == diagnose.RebalanceTimeout || entry.Class == diagnose.SickLeader
	fitsItsCause := wasInRebalance && answered != diagnose.PollInterval // such a member logs gaps and rejections too

	if isLate && !entry.Confirmed && !fitsItsCause && answered != entry.Class.Timeout() {
		entry.Class, entry.Basis = answered, diagnose.BasisAnswer
	}

	return entry
}

// listEarlierToCount returns the evictions from before the window that no check has stored, and that later evictions in
// the window repeat. Other earlier losses aren't counted. Only their timing is known, and that doesn't tell a single
// eviction from a deploy.
func (s *groupHistory) listEarlierToCount() []*loss {
	var counted []*loss
	next := slices.DeleteFunc(slices.Clone(s.losses), func(l *loss) bool { return !l.countsAsEviction() })
	next = next[:min(len(next), maxEarlier)]

	for _, l := range slices.Backward(s.earlier) {
		repeatsIt := func(later *loss) bool { return later.repeatsLoss(l) && later.droppedBy.Sub(l.droppedBy) < ledger.Pause }
		isEviction := l.countsAsEviction() || l.isEarlierPollTimeout()
		if !isEviction || !slices.ContainsFunc(next, repeatsIt) {
			continue
		}

		next = append(next, l)
		if l.stored.Times == 0 {
			counted = append(counted, l)
		}
	}

	return counted
}

// isEarlierPollTimeout reports whether a loss from before the window has the timing of a poll timeout. The counters that
// would tell it from a deploy don't reach back that far.
func (l *loss) isEarlierPollTimeout() bool {
	return l.droppedBy.Before(l.history.facts.From()) && l.decision.is(diagnose.PollInterval) && !l.didNoHarm()
}

// judgeDeparture returns the entry that the stored list of departures should have for this loss. A settled entry with a
// known cause stays as it is, unless the loss has turned out to be a restart, a crash or part of a pattern.
func (l *loss) judgeDeparture() diagnose.EarlierLoss {
	stored := l.stored
	isExcusedLate := l.wasRestarted() && stored.Kind != diagnose.DepartureRestarted
	hasKnownCause := stored.Class.Decides() && stored.Class != diagnose.SessionTimeout // its process may turn out dead
	isFinal := l.isSettled() && hasKnownCause && stored.Kind != diagnose.DepartureLeft

	if isFinal && !isExcusedLate && !l.isInPattern && !l.isShownCrash() {
		return stored
	}

	entry := l.toEntry()
	if stored.Member != "" { // keep the stored times, by which the entry is found again
		entry.First, entry.Last = stored.First, stored.Last
	}

	entry.Kind = l.findKind()
	entry.Class = l.findOwnClass()
	entry.Basis = l.findBasis()
	entry.SentNoLeave = l.sentNoLeave()
	entry.Returned = l.isFollowedOnItsHost()
	entry.Settled = l.timeSinceDrop() >= settlesAfter
	entry.Lived = stored.Lived
	entry.RestartedAt = stored.RestartedAt

	switch {
	case !entry.IsEviction():
	case entry.Class == stored.Class:
		entry.Confirmed = stored.Confirmed
	case stored.IsEviction() && stored.Class.Decides() && !entry.Class.Decides() && stored.Basis != diagnose.BasisAnswer:
		entry.Class, entry.Basis, entry.Confirmed = stored.Class, stored.Basis, stored.Confirmed
	}

	return entry
}

func (l *loss) findKind() diagnose.DepartureKind {
	staysCounted := l.stored.Times > 0 && l.stored.IsEviction() && l.timeSinceDrop() >= settlesAfter
	wasExcused := l.stored.Kind == diagnose.DepartureRestarted && !l.hasNews()

	switch {
	case l.wasRestarted():
		return diagnose.DepartureRestarted
	case l.isInPattern:
		return diagnose.DepartureLeft
	case l.isShownCrash(), staysCounted, l.countsAsEviction(), l.isEarlierPollTimeout():
		return diagnose.DepartureEvicted
	case (l.closedForRestart || wasExcused) && !l.isAtCrashSite():
		return diagnose.DepartureRestarted
	default:
		return diagnose.DepartureLeft
	}
}

// findOwnClass returns the cause that the loss's own clues show, even if its finding is named after its loop.
func (l *loss) findOwnClass() diagnose.Class {
	switch {
	case l.isShownCrash():
		return diagnose.CrashLoop
	case l.decision.outvoted != nil:
		return l.decision.outvoted.Class
	default:
		return cmp.Or(l.decision.class(), diagnose.Undecided)
	}
}

func (l *loss) findBasis() diagnose.DepartureBasis {
	switch {
	case l.wasRestarted():
		return l.restartBasis
	case l.decision.isStated:
		return diagnose.BasisLogLine
	case l.decision.lossCause != nil && l.findAnsweredTimer() == l.decision.class().Timeout():
		return diagnose.BasisAnswer
	default:
		return diagnose.BasisMeasured
	}
}

// isShownCrash reports whether the member was lost on a stuck partition, in a group for which a crash loop is reported.
func (l *loss) isShownCrash() bool {
	return l.isAtCrashSite() && slices.ContainsFunc(l.history.listCrashSites(), crashSite.showsCrashes)
}

// countsAsEviction reports whether a timer or a crash ended the membership, and that did harm.
func (l *loss) countsAsEviction() bool {
	if l.decision.is(diagnose.RollingDeploy) || l.history.restartedSilently || l.didNoHarm() || l.leftBetweenEvictions() {
		return false
	}

	deploy := l.decision.assessmentOf(diagnose.RollingDeploy).fit
	hasNamedTrigger := l.decision.lossCause != nil && l.decision.lossCause.family() == diagnose.FamilyEvictionTrigger
	if hasNamedTrigger && (deploy <= unlikely || deploy < l.decision.assessmentOf(l.decision.class()).fit) {
		return true
	}

	return l.showsHarmfulEviction()
}
