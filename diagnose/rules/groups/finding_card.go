package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// writeCard sets headline and summary: whom the group lost, why, and what that costs. The headline
// names the cause if it is the only or clearly the likeliest one; else the summary lists the candidates.
func (w *lossCause) writeCard(outcome *diagnose.Outcome, lost lossScope) {
	times := len(lost)
	lost = lost.keepLatest()
	l := lost[0]

	outcome.Members = lost.listMemberLines()
	outcome.Impact.Reprocessed = true

	whatHappened := w.describeWhoWasLost(lost, times)
	causes := l.listOpenCauses(outcome.Alternatives, len(lost))
	state, cost := w.describeEffects(outcome, lost)

	if !l.hasOpenReason() && (len(causes) == 1 || l.hasClearFavourite()) {
		// A rare cause that no clue fits is only what is left, and so is hedged too.
		isOnlyLeftOver := w.rare && l.decision.assessmentOf(w.Class).fit == possible

		cause := causes[0]
		if len(causes) > 1 || len(outcome.Alternatives) > 0 || isOnlyLeftOver {
			cause = cause.hedge()
			outcome.Hedged = true
		}

		outcome.Past = whatHappened + ": " + cause.String()
		outcome.Headline = outcome.Past

		outcome.Summary = state
		if len(causes) == 1 {
			outcome.Summary = strings.TrimSpace(state + " " + cost)
		}

		return
	}

	// The cause is open. The headline says only what was seen, and the summary lists the candidates.
	outcome.Past = whatHappened
	outcome.Headline = whatHappened
	outcome.NamesOpen = true

	returnedLater := l.rejoin != nil && l.rejoin.at.Sub(l.droppedBy) >= time.Second
	guess := guessAtCause

	switch {
	case l.fitsBothTimers():
		outcome.Headline += "; I can't tell which timeout expired"
	case l.missedHeartbeats():
		outcome.Past += ": " + l.describeExpiry()
		outcome.Headline = outcome.Past
		guess = guessAtReason
	case times == 1 && returnedLater && l.findLaterAbsence() == nil && l.history.countMissing() == 0:
		outcome.Headline += "; it " + l.nameReturn() + " " + say.Ago(l.rejoin.at.Sub(l.droppedBy)) + " later"

		// The headline tells of the return, so the summary needn't.
		state = cost
		if lag := l.history.formatHarmlessLag(); lag != "" {
			state = "The group has recovered: lag is " + lag + "."
		}
	}

	// The finding names its class as likely, and so does the summary.
	if l.isFromLogOnly() && len(causes) > maxCauses {
		likeliest := strings.TrimPrefix(listEither(causes[:maxCauses], guess), "Either ")
		outcome.Summary = state + " Most likely " + say.Lower(likeliest)

		return
	}

	outcome.Summary = strings.TrimSpace(state + " " + listEither(causes, guess))
	if lost.mayBeScaleDown() {
		outcome.Summary += " A scale-down without LeaveGroup looks the same."
	}
}

// describeWhoWasLost begins a headline, as in "Group orders lost a consumer". lost has each consumer once, and times is
// the number of their losses.
func (w *lossCause) describeWhoWasLost(lost lossScope, times int) string {
	l := lost[0]
	groupLost := l.history.title() + " lost "
	leftGroupEmpty := !l.isFromLogOnly() && l.rejoin == nil && l.history.countMembers() == 0

	// Two consumers that went one after the other make no loop.
	repeats := !l.isFromLogOnly() && l.history.hasLostRepeatedly(w) && (len(lost) == 1 || l.history.findLoop(w).period > 0)

	switch {
	case times == 1 && leftGroupEmpty && lost.wentLast():
		return groupLost + "its last consumer"
	case repeats && len(lost) == 1 && l.history.sumUpEvictions().Consumer != "":
		return groupLost + "a consumer repeatedly"
	case repeats:
		return groupLost + "consumers repeatedly"
	case times > 1 && len(lost) == 1 && (l.isFromLogOnly() || lost.areHarmless()): // the list counts only evictions
		return groupLost + lost.formatCount() + " " + say.Times(times)
	default:
		return groupLost + lost.formatCount()
	}
}

// hasLostRepeatedly reports whether the group's list has evictions for a cause at several moments of its latest trouble.
func (s *groupHistory) hasLostRepeatedly(cause *lossCause) bool {
	return s.listDepartures().ListLatestEvictions().CountTimes(cause.Class) > 1
}

// hasClearFavourite reports whether the decided cause fits better than every alternative. A cause
// of missed heartbeats never does: from the broker these look the same.
func (l *loss) hasClearFavourite() bool {
	decided := l.decision
	fitsBest := len(decided.alternatives) > 0 && decided.alternatives[0].fit < decided.assessmentOf(decided.class()).fit
	if !fitsBest || decided.contested {
		return false
	}

	mayHaveLived := decided.is(diagnose.ProcessReplaced) && l.mayHaveSucceededItself()

	return !mayHaveLived && !slices.Contains(noHeartbeats, decided.class())
}

// mayBeScaleDown reports whether the members are gone from a group that runs on, and nothing shows why their processes
// ended.
func (lost lossScope) mayBeScaleDown() bool {
	if lost[0].history.countMembers() <= 0 {
		return false
	}

	for _, l := range lost {
		isBackOrReplaced := l.rejoin != nil || l.wasReplaced()
		if isBackOrReplaced || l.pod.ended != diagnose.Unknown || !l.mayBeCausedBy(diagnose.ProcessGone) {
			return false
		}
	}

	return true
}

// describeEffects returns a sentence on the group's state now, and one on records that may be processed twice. It may
// also add the members' partitions to its first citation.
func (w *lossCause) describeEffects(outcome *diagnose.Outcome, lost lossScope) (state, cost string) {
	l := lost[0]

	// A log doesn't tell what became of the group, so the deciding clue stands in for its state.
	if l.isFromLogOnly() {
		because := l.explainAssessment(l.decision.assessmentOf(w.Class))

		return say.Upper(say.Fitting(len(lost), "", "for the first, ")+because) + ".", ""
	}

	// With a certain cause the next step is a fix, which names no member. So the summary does.
	who := "it"
	if len(outcome.Alternatives) == 0 && w.describeWait == nil {
		who = l.name()
	}

	state = l.history.describeState(lost, who)

	if w.describeWait != nil && l.history.judgeEmptiedGroup(lost) != diagnose.ActNow {
		wait, takeover := w.describeWait(l)
		if l.rejoin != nil {
			return state + " " + wait + ".", ""
		}

		if l.history.countMembers() > 0 {
			wait += takeover
		}

		return wait + ".", ""
	}

	held := lost.namePartitions()
	if held == "" {
		return state, "Uncommitted records may be processed twice."
	}

	if len(outcome.Scope.Partitions) <= maxNamedPartitions {
		outcome.Citations[0].Value += say.Fitting(len(lost), "; it held ", "; they held ") + held
	}

	return state, "Uncommitted records of " + held + " may be processed twice."
}

// describeState says whether the lost members are back and who reads their partitions. who is
// what to call a single member.
func (s *groupHistory) describeState(lost lossScope, who string) string {
	whereabouts := lost.describeReturn(who)
	opening := say.Upper(whereabouts)
	membersNow := s.countMembers()
	laterAbsence := lost[0].findLaterAbsence()

	switch {
	case len(lost) == 1 && laterAbsence != nil:
		return opening + ", but has been gone again since " + say.Clock(laterAbsence.droppedBy) + "."
	case lost.countRejoined() == len(lost) && s.countMissing() > 0:
		missing := say.Plural(s.countMissing(), "consumer is", "consumers are")

		return say.Fitting(len(lost), opening, "They came back") + ", but " + missing + " missing now."
	case lost.countRejoined() == len(lost):
		return s.describeStateAfterReturn(whereabouts)
	case membersNow == 0:
		return s.describeStateWithoutMembers(lost, opening)
	case membersNow > 0:
		return s.describeStateOfRemainingMembers(lost, opening)
	default: // the members are not known
		return opening + "."
	}
}

// describeStateAfterReturn is describeState for a group whose lost members are all back, as whereabouts says.
func (s *groupHistory) describeStateAfterReturn(whereabouts string) string {
	groupTimeline := timeline.Of(s.facts, s.group)

	lag, isKnown := health.FormatLag(groupTimeline)
	if isKnown && groupTimeline.MeasureWait() >= timeline.OutageWait {
		return say.Upper(whereabouts) + ", but lag is " + lag + "."
	}

	harmlessLag := s.formatHarmlessLag()
	if harmlessLag != "" && !s.hasOldRecords() {
		return "Recovered: " + whereabouts + "; lag is " + harmlessLag + "."
	}

	return say.Upper(whereabouts) + "."
}

// describeStateWithoutMembers is describeState for a group that is empty now.
// opening says since when the members are gone.
func (s *groupHistory) describeStateWithoutMembers(lost lossScope, opening string) string {
	switch {
	case lost[0].endedInDeploy():
		return opening + "; the others were closed later, as in a deploy."
	case !lost.wentLast():
		return opening + "; the others were lost later."
	case s.hadNothingToRead(lost):
		return "The group has no members now, and no lag."
	case s.group.LagReading.Status == diagnose.StatusEmpty:
		return "The group has no members now. It has committed no offset, so its lag is unknown."
	}

	lag, isKnown := health.FormatLag(timeline.Of(s.facts, s.group))
	if isKnown && s.group.Progress.Usable() {
		return "The group has no members now; lag is " + lag + "." + health.DescribeBriefLife(s.facts.Facts, s.group)
	}

	return "The group has no members now, so its lag grows."
}

// describeStateOfRemainingMembers is describeState for a group that has members, while some of the lost ones aren't
// back. opening says which.
func (s *groupHistory) describeStateOfRemainingMembers(lost lossScope, opening string) string {
	membersNow := s.countMembers()
	harmlessLag := s.formatHarmlessLag()

	leftGap := func(l *loss) bool { return l.rejoin == nil && !l.wasReplaced() }
	if !slices.ContainsFunc(lost, leftGap) {
		words := say.Fitting(len(lost), "A new process joined in its place", "New processes joined in their place")
		if harmlessLag != "" {
			words += ", and lag is " + harmlessLag
		}

		return words + "."
	}

	if harmlessLag != "" {
		withLag := ", with lag " + harmlessLag + "."

		switch {
		case !lost[0].hasSurvivors():
			return opening + "; " + say.Fitting(membersNow, "a new consumer has", "new consumers have") + " taken over" + withLag
		case s.hasOldRecords():
			return opening + "; the others have taken over" + withLag
		default:
			return opening + "; the others keep up" + withLag
		}
	}

	switch {
	case s.hasStoppedAsWhole():
		return opening + "; no other consumer commits."
	case s.isRebalancing():
		return opening + "; the rebalance isn't complete yet."
	case !lost[0].hasSurvivors():
		return opening + "; the group has " + say.Plural(membersNow, "consumer", "consumers") + " now."
	default:
		return opening + "; the others were assigned " + say.Fitting(len(lost), "its", "their") + " partitions."
	}
}

// describeReturn says whether the lost members are back. who is what to call a single one.
func (lost lossScope) describeReturn(who string) string {
	total := len(lost)
	away := total - lost.countRejoined()

	switch {
	case total == 1 && away == 0:
		return who + " " + lost[0].nameReturn() + " at " + say.Clock(lost[0].rejoin.at)
	case total == 1:
		return who + " has been gone since " + say.Clock(lost[0].droppedBy)
	case away == 0:
		return say.Fitting(total-1, "both", "all") + " are back"
	case away == total:
		return say.Fitting(total-1, "neither", "none") + " is back"
	}

	return say.Count(away) + " of " + say.Count(total) + say.Fitting(away, " isn't", " aren't") + " back"
}

// nameReturn is the verb for the member's return, which must exist. A restarted process has the same client id
// and host, so "rejoined" needs a sign that the old one ran on.
func (l *loss) nameReturn() string {
	if l.rejoin.sameID {
		return "rejoined"
	}

	processEnded := l.pod.ended == diagnose.Yes ||
		l.decision.is(diagnose.ProcessGone) ||
		l.decision.is(diagnose.ProcessReplaced)
	wouldHaveKeptID := l.protocol() == "consumer"

	switch {
	case l.rejoin.elsewhere, processEnded, wouldHaveKeptID:
		return "returned"
	case l.usedOldID(), l.rejoinedOnExpiry():
		return "rejoined"
	default:
		return "returned"
	}
}

// formatHarmlessLag returns the group's lag if it was measured and lost members are its only trouble, else
// nothing.
func (s *groupHistory) formatHarmlessLag() string {
	groupHealth := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	if !s.group.Progress.Usable() || groupHealth.State == diagnose.HealthUnknown {
		return ""
	}

	for _, sign := range groupHealth.Signs {
		showsOtherTrouble := sign.Kind != diagnose.SignMembersLost && (sign.Kind != diagnose.SignChurn || sign.Records > 0)
		if showsOtherTrouble {
			return ""
		}
	}

	lag, _ := health.FormatLag(timeline.Of(s.facts, s.group))

	return lag
}

// hasOldRecords reports whether a record has waited for longer than a commit takes. Health calls that falling
// behind only minutes later.
func (s *groupHistory) hasOldRecords() bool {
	return slices.ContainsFunc(timeline.Of(s.facts, s.group).Partitions, func(p timeline.Partition) bool {
		return p.Lag > 0 && !p.Arrived.IsZero() && s.facts.At().Sub(p.Arrived) > firstCommitDelay
	})
}

// writeSilentRestartCard words the losses as a restart.
func (s *groupHistory) writeSilentRestartCard(outcome *diagnose.Outcome) {
	outcome.Past = s.title() + " was restarted"
	outcome.Headline = outcome.Past + "; " + describeAllBack(s.countMembers())
	outcome.Summary = "Its partitions may have waited for a session timeout."
}

func describeAllBack(n int) string {
	switch n {
	case 1:
		return "its consumer is back"
	case 2:
		return "both consumers are back"
	default:
		return "all " + say.Count(n) + " consumers are back"
	}
}
