package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Slack notifies everybody in a thread of a reply, and nobody of an edit. So the thread gets a reply only when its
// reader has to do something else. Both follow from comparing the incident before and after a step.

// progressLines tell how the trouble develops. A card that somebody has closed gets none of them.
var progressLines = []Line{LineChanged, LineWorse, LineStep, LineFixed, LineResolved, LineRefired}

func (m *move) reply(say Say) {
	if m.state.Closure() == nil || !slices.Contains(progressLines, say.Line) {
		m.addEffect(say)
	}
}

// takeReplies withdraws this step's replies of the given kinds, and returns them.
func (m *move) takeReplies(lines ...Line) (taken []Say) {
	m.effects = slices.DeleteFunc(m.effects, func(effect Effect) bool {
		say, isReply := effect.(Say)
		if isReply && slices.Contains(lines, say.Line) {
			taken = append(taken, say)
			return true
		}
		return false
	})
	return taken
}

func (m *move) tellChanges() {
	before, state := &m.before, &m.state
	was, lead := before.Lead(), state.Lead()

	switch {
	case state.Phase == Closed, state.List == KindEarlier, state.List == KindHabit:
	case state.Occurrence > before.Occurrence && before.Occurrence > 0:
		isHarmlessSequel := was.Episode.IsTroubled() && lead.Cause().Urgency == diagnose.NothingToDo
		if !was.Episode.Flaps.IsFlapping() && !isHarmlessSequel {
			m.reply(Say{Line: LineRefired, Broadcast: m.policy.BroadcastRefired})
		}
	case before.Diagnosis() == nil && state.Diagnosis() != nil:
		m.reply(Say{Line: LineVerdict, Late: true})
	case state.Phase == Unknown && before.Phase != Unknown:
		m.reply(Say{Line: LineUnknown})
	case before.Phase == Unknown && state.News.Last.Equal(m.now) && state.isAlerting():
		m.reply(Say{Line: LineNewsAgain})
	case m.hasJustEnded(), lead.Episode.Fix.At.Equal(m.now) && was.Episode.Fix.At.IsZero():
		m.tellEnd()
	case state.Diagnosis() != nil && lead.IsOpen() && !state.HasEnded():
		m.tellNewCause(was, lead)
		m.tellOwnCauses()
	}
}

// hasJustEnded goes by the recovery where trouble was measured, and otherwise by the alerts.
func (m *move) hasJustEnded() bool {
	if m.state.IsTroubled() && !m.state.IsList() {
		return m.before.IsInTrouble() && !m.state.IsInTrouble() && m.before.Lead().Closure() == nil
	}
	return m.state.HasEnded() && !m.before.HasEnded()
}

// tellEnd posts one reply for the end, if people have had to do with the trouble. A fix that is confirmed later gets one
// only if the end didn't.
func (m *move) tellEnd() {
	state := &m.state
	isOfOccurrence := func(step Done) bool { return step.Occurrence == state.Occurrence }
	hasReacted := func(c *Case) bool {
		return slices.ContainsFunc(c.Mutes, func(mute Mute) bool { return mute.Kind != MutePlanned })
	}

	episode := &state.Lead().Episode
	wasMentioned := !state.Mentions.Last.Before(state.Since) || episode.Told > Calm
	isInvolved := wasMentioned || m.before.has(hasReacted) || slices.ContainsFunc(state.Done, isOfOccurrence)

	switch {
	case episode.Fix.At.Equal(m.now) && (m.hasJustEnded() || !isInvolved):
		m.reply(Say{Line: LineFixed})
	case m.hasJustEnded() && (isInvolved || state.IsList()):
		m.reply(Say{Line: LineResolved})
	}
}

// tellNewCause replies if the card has become more urgent, or names a cause that it hasn't had.
func (m *move) tellNewCause(was, lead *Case) {
	cause, finding := was.Cause(), lead.Cause()
	episode := &lead.Episode

	isOtherGroup := was.Key != lead.Key && was.Subject.IsGroup() && lead.Subject.IsGroup()
	isNewToLead := lead.lastVerdict().At.Equal(m.now) && !lead.Episode.Opened.Equal(m.now) && cause.Class != finding.Class
	isAnswered := was.Key == lead.Key && (was.Episode.Losses.Evictions.Basis == diagnose.BasisAnswer || episode.Losses.Evictions.Basis == diagnose.BasisAnswer)
	isSameLoop := cause.Class == finding.Class && lead.Last.isLooping() && episode.Worst.Level >= Outage
	looksBetter := episode.IsTroubled() && episode.Level == Calm
	losesGreen := cause.Urgency == diagnose.NothingToDo && finding.Class == diagnose.UnexplainedAlert && cause.Class != finding.Class && was.IsOpen()
	isLogDecided := slices.ContainsFunc(m.effects, func(effect Effect) bool {
		say, isReply := effect.(Say)
		return isReply && say.Line == LineLogDecided
	})

	switch {
	case isOtherGroup && !isNewToLead, isSameLoop, isLogDecided:
	case (isMoreUrgent(cause, finding) && !episode.Flaps.IsFlapping() && !looksBetter) || losesGreen:
		m.reply(Say{Line: LineWorse, Was: was.Episode.Cause, Broadcast: true})
	case isAnswered && finding.Class.Is(diagnose.TellsLosses): // whoever answered sees the card change
	case m.isNewCause(cause, finding):
		m.reply(Say{Line: LineChanged, Was: was.Episode.Cause})
	}
}

// tellOwnCauses replies for each group of a shared card that turns out to have another cause than the card shows, so
// that its step is told too.
func (m *move) tellOwnCauses() {
	lead := m.state.Lead()
	if m.state.IsList() {
		return
	}

	for c := range m.state.each() {
		if c == lead || !c.Subject.IsGroup() || !c.lastVerdict().At.Equal(m.now) {
			continue
		}

		was, cause := m.before.Find(c.Key), c.Cause()
		isOwn := namesCause(cause) && !cause.Class.IsSameCause(lead.Cause().Class) && c.IsInTrouble() && !c.isGrey()
		if isOwn && was != nil && was.IsInTrouble() && !was.hasNamed(cause.Class) {
			m.reply(Say{Line: LineChanged, Case: c.Key, Was: was.Episode.Cause})
		}
	}
}

func (c *Case) hasNamed(class diagnose.Class) bool {
	return slices.ContainsFunc(c.ListNamed(), func(v Verdict) bool { return v.Class.IsSameCause(class) })
}

// isMoreUrgent counts a rise from or to an unknown urgency only if it ends in Act now.
func isMoreUrgent(previous, current diagnose.Finding) bool {
	before, after := urgencyOf(previous), urgencyOf(current)
	areBothKnown := before != diagnose.UrgencyUnknown && after != diagnose.UrgencyUnknown
	return !isRestart(current) && after.Exceeds(before) && (areBothKnown || after == diagnose.ActNow)
}

// isNewCause reports whether a finding that has taken the card needs other steps than those that people have seen.
func (m *move) isNewCause(cause, finding diagnose.Finding) bool {
	lead := m.state.Lead()
	blamed := causeOf(finding)

	// A loss after an improvement is news even if the card has had its cause before.
	since := m.state.Since
	if finding.Class.Is(diagnose.TellsLosses) && lead.Episode.Losses.Last.After(lead.Episode.Improved) && !cause.Class.IsSameCause(finding.Class) {
		since = timeline.Later(since, lead.Episode.Improved)
	}

	wasNamed := m.before.has(func(c *Case) bool {
		return slices.ContainsFunc(c.Verdicts, func(v Verdict) bool { return v.cause().includes(blamed) && !v.At.Before(since) })
	})

	replacesCause := lead.Episode.IsTroubled() && cause.Class.Decides()
	isOnlySymptom := finding.Class.Is(diagnose.Symptom) && !finding.Urgency.Exceeds(cause.Urgency) && !replacesCause
	wasAlternative := lead.Subject.IsGroup() && cause.Class.Decides() && cause.Class != finding.Class && mayBe(cause, finding.Class)
	stillNeedsSlots := diagnose.NeedsMoreCacheSlots(cause) && diagnose.NeedsMoreCacheSlots(finding)
	isRefilling := faultOf(cause) == FaultCache && cause.Subject == finding.Subject && finding.Class == diagnose.CacheNearLimit
	isFlap := slices.Contains(lead.Episode.Flaps.Causes, finding.Class.Timeout())

	switch {
	case !finding.Class.Decides(), finding.Urgency == diagnose.NothingToDo, causeOf(cause).includes(blamed), wasNamed:
		return false
	case isOnlySymptom, wasAlternative, stillNeedsSlots, isRefilling, isFlap, isRestart(cause) && isRestart(finding):
		return false
	}
	return true
}
