package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// The evidence of a loss fades: its counters leave the window, and later losses in other groups make them ambiguous. So
// the bot's server stores a list of each group's departures, with their causes. Each check takes over the settled
// entries of that list, and adds what it has seen itself.

// settlesAfter is for how long after a member went later checks may still revise the cause. By then the coordinator's
// counters have been scraped, and a new process that replaces the member has joined.
const settlesAfter = 2 * time.Minute

// recallEarlier loads what the bot's server has stored about the group from earlier checks. It gives each loss its
// stored entry, and what a person has answered about the consumer's log. It does nothing if the check is about a time
// in the past.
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

// findStoredEntry returns what an earlier check has stored about this loss, or the zero entry. Entries are normally
// matched by member id. An entry that sums up several losses, or was stored by an earlier release, has no member id and
// is matched by host and time.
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

// isSettled reports whether an earlier check has stored the cause of this member's loss as final, and nothing has been
// learnt about the member since, such as a log line, a person's answer or its return. The stored cause is then
// preferred to what this check would conclude about the same loss.
func (l *loss) isSettled() bool { return l.stored.Settled && !l.hasNews() }

// hasNews reports whether the cause that an earlier check stored for this loss may need another look. That is so if
// there is evidence about this very member that the earlier check may have lacked: a log line, a person's answer in
// Slack that was given or taken back, or the member's return to the group.
func (l *loss) hasNews() bool {
	hasStatement := len(l.logLines) > 0 || l.answer != "" || l.stored.Basis == diagnose.BasisAnswer
	hasJustReturned := l.isFollowedOnItsHost() && !l.stored.Returned && l.stored.Times == 1

	return hasStatement || hasJustReturned
}

// recallVerdicts keeps the card from changing its mind about why a member was lost, merely because the evidence has
// aged. A loss gets back the cause that an earlier check stored, if that cause was final and this check names another
// timeout. It also does if this check can no longer decide, although the cause was confirmed or the incident is over. A
// log line or a person's answer outranks the stored cause.
//
// Losses from before the period that the check examines aren't touched. With their stored causes, one eviction an hour
// would look like evictions that keep repeating.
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

// recallCause replaces the cause that this check has chosen for a lost member with the given cause, which comes from an
// earlier check or a related loss. The replaced cause becomes the first alternative. Nothing changes if the given cause
// isn't among those that remain possible for this loss, or if the loss was harmless, as in a deploy.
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

// wereConfirmed reports whether earlier checks have already confirmed why each of these members was lost. The finding
// then lists no missing evidence.
func (lost lossScope) wereConfirmed() bool {
	return !slices.ContainsFunc(lost, func(l *loss) bool { return !l.decision.wasConfirmed })
}

// findRecentEviction returns when the group's recent evictions began, going by the losses that earlier checks have
// stored. It takes the first stored eviction that happened, or last repeated, within the past hour. It is zero if there
// is none.
func (s *groupHistory) findRecentEviction() time.Time {
	for _, entry := range s.remembered.Losses {
		if entry.IsEviction() && s.facts.At().Sub(entry.Last) < time.Hour {
			return entry.First
		}
	}

	return time.Time{}
}

// toEntry returns the loss as an entry for the list of departed members that is kept from one check to the next. The
// entry says which consumer went, from which host and when. Its cause is left empty.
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

// listDepartures returns the record of which members went from the group, when and why. It merges the entries that
// earlier checks have stored with those that this check has added or revised, so the result also has losses that are
// too old for this check's evidence.
func (s *groupHistory) listDepartures() eviction.Departures {
	if len(s.remembered.Losses) == 0 {
		return s.listRevisedDepartures()
	}

	return s.lossCache.departures.get(func() eviction.Departures {
		return ledger.AddLosses(s.remembered.Losses, s.listRevisedDepartures())
	})
}

// listRevisedDepartures returns what this check has learned about which members left the group and why. The bot keeps a
// list of those departures from one check to the next, and the result has only the entries that are new or have
// changed. The result is cached.
func (s *groupHistory) listRevisedDepartures() []diagnose.EarlierLoss {
	return s.lossCache.revised.get(func() []diagnose.EarlierLoss { return s.addLateNews(s.judgeDepartures()) })
}

// judgeDepartures returns the entries to store for the members that went in this check, oldest first. An entry says who
// went, when and why. Entries that are already stored as they are aren't returned, and neither are normal closes in a
// group without trouble.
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

// addLateNews updates the evictions that earlier checks have stored, when something was learnt afterwards: a person has
// said what the consumer's log shows, or somebody has restarted the consumer. That can take so long that the eviction
// is older than the period that this check examines. revised are the stored entries that this check changes anyway, and
// the result includes them.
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

// applyLateAnswer gives a stored eviction the cause that a person has named in Slack from the consumer's log, if the
// answer came when the eviction was already older than the period that checks examine. The evidence can't be weighed
// again by then, so the answer wins unless the stored cause was confirmed.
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

// listEarlierToCount returns the evictions from before the window that should be added to the group's stored count.
// They are those that no check has stored, and that a later eviction of the same consumer or on the same partitions
// repeats. A single old loss isn't counted, because only its timing is known, and that doesn't tell an eviction from a
// deploy.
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

// isEarlierPollTimeout reports whether a harmful loss from before the window has the timing of a poll timeout. Timing
// is all there is to go by, because the coordinator's counters, which would tell the loss from a deploy, aren't read
// that far back.
func (l *loss) isEarlierPollTimeout() bool {
	return l.droppedBy.Before(l.history.facts.From()) && l.decision.is(diagnose.PollInterval) && !l.didNoHarm()
}

// judgeDeparture returns the entry to store for this loss, which says who went, when and why. A few minutes after the
// drop, a stored entry with a known cause is final. It then changes only if the loss turns out to be a restart by a
// person, a crash on a bad record, or one of repeated restarts or scale-ins.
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

// findOwnClass returns the cause that the evidence shows for this one lost member, such as a poll timeout, to be stored
// for later checks. The card may name another cause, because evictions that repeat are all reported under the cause
// that most of them have.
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

// isShownCrash reports whether this lost member counts as part of a proven crash loop. The member must have held a
// partition whose offset is stuck and whose owners keep disappearing, as happens when one record crashes every reader.
// There must also be evidence that the group's consumers really crash, such as a log or a pod's restart.
func (l *loss) isShownCrash() bool {
	return l.isAtCrashSite() && slices.ContainsFunc(l.history.listCrashSites(), crashSite.showsCrashes)
}

// countsAsEviction reports whether the loss counts as an eviction: a timeout or a crash put the member out of its
// group. A normal close doesn't count, and neither does a loss that did no harm, such as that of a member for which no
// records waited.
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
