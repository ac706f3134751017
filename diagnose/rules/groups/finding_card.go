package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The words of a finding about lost members: its headline, the reason, and the cost. finding_whereabouts.go says where
// the members are now.

// lossStory holds what a card says about the members that were lost for one cause, before it is put into words: who was
// lost, which causes are possible, and whether the evictions repeat.
type lossStory struct {
	// consumers has the latest loss of each consumer. times is the number of all losses.
	consumers lossScope
	times     int
	loop      loop
	// causes has the phrases for the decided cause and for its alternatives, such as "its process froze".
	causes []clause
	// namesCause says that the first of the causes is clear enough for the headline to name it.
	namesCause bool
	// repeats says that the group has had several evictions for this cause. keepsLosing says that another is to be
	// expected.
	repeats, keepsLosing bool
}

func (w *lossCause) decideStory(lost lossScope, alternatives []diagnose.Alternative, evictionLoop loop) lossStory {
	consumers := lost.keepLatest()
	l := consumers[0]
	story := lossStory{consumers: consumers, times: len(lost), loop: evictionLoop}

	// Two consumers that went one after the other make no loop.
	isLoop := evictionLoop.period > 0
	story.repeats = !l.isFromLogOnly() && l.history.hasLostRepeatedly(w) && (len(consumers) == 1 || isLoop)
	story.keepsLosing = story.repeats && l.history.expectsEviction() && (w.endsProcess || l.findLaterDeploy() == nil)

	// A freeze shows in the consumer's metrics only once it is over. Until then the reason of its last eviction holds.
	if explained := lost.findExplainedLike(l); l.hasOpenReason() && explained != nil {
		story.causes = explained.listOpenCauses(nil, story.countForGrammar())
		story.namesCause = true

		return story
	}

	story.causes = l.listOpenCauses(alternatives, story.countForGrammar())
	standsOut := len(story.causes) == 1 || l.hasClearFavourite() || isLoop || evictionLoop.waitsAgain()
	story.namesCause = standsOut && !l.hasOpenReason()

	if !story.namesCause && story.repeats && story.hitOneConsumer() { // the line So far names that consumer
		story.causes = l.listOpenCauses(alternatives, 1)
	}
	if isLoop && w.endsProcess && story.namesCause {
		n := story.countForGrammar()
		story.causes[0] = clause{itOrThey(n), say.Fitting(n, "crashed or was killed", "crashed or were killed")}
	}

	return story
}

// findExplainedLike returns a loss on the same host as l whose session expired for a known reason, such as a measured
// GC pause, or nil. A pause shows in the metrics only once it is over, so until then the card assumes the same reason
// for l.
func (lost lossScope) findExplainedLike(l *loss) *loss {
	for _, other := range lost {
		isSameHost := hostOf(other.member) != "" && hostOf(other.member) == hostOf(l.member)
		if isSameHost && other.decision.is(diagnose.SessionTimeout) && !other.hasOpenReason() {
			return other
		}
	}

	return nil
}

// countForGrammar returns the number that chooses between singular and plural in the headline, as in "its process" and
// "their processes". That is the number of lost consumers, but at least 2 if the headline speaks of a group that keeps
// losing consumers.
func (s lossStory) countForGrammar() int {
	if s.keepsLosing || (s.repeats && !s.hitOneConsumer()) {
		return max(2, len(s.consumers))
	}

	return len(s.consumers)
}

func (s lossStory) hitOneConsumer() bool {
	return len(s.consumers) == 1 && s.consumers[0].history.sumUpEvictions().Consumer != ""
}

// writeCard writes the headline, the summary and the other texts of the card about members that were lost for this
// cause.
func (w *lossCause) writeCard(outcome *diagnose.Outcome, lost lossScope, evictionLoop loop) {
	story := w.decideStory(lost, outcome.Alternatives, evictionLoop)
	l := story.consumers[0]

	outcome.Members = story.consumers.listMemberLines()
	outcome.Impact.Reprocessed = true
	outcome.NamesOpen = !story.namesCause

	cause, inferred := story.describeCause()
	outcome.Inferred = inferred
	outcome.Past = story.describeWhoWasLost() + cause
	outcome.Headline = outcome.Past
	if story.keepsLosing {
		outcome.Headline = l.history.title() + " keeps losing consumers" + cause
	}

	outcome.Summary = w.describeWhy(story, outcome.Alternatives)
	if l.isFromLogOnly() { // a log doesn't tell what became of the group
		return
	}

	// If the cause is certain, the card's next step is a fix that names no member. So the line about the member's
	// whereabouts names it.
	who := "the consumer"
	if len(outcome.Alternatives) == 0 && w.describeWait == nil {
		who = l.name()
	}

	// In a loop, a different member is away at each check, so the card doesn't say who.
	if !story.keepsLosing || l.history.wasEmptiedBy(story.consumers) {
		outcome.Now = l.history.describeWhereabouts(story.consumers, who)
	}

	outcome.SoFar = w.describeCost(story)

	if other := w.findLookAlike(l, story.namesCause, outcome.Alternatives); other != "" {
		outcome.Facts = append(outcome.Facts, diagnose.FactText("look_alike", other))
	}

	fitsIntoCitation := w.describeWait == nil && len(outcome.Scope.Partitions) <= maxNamedPartitions
	if held := story.consumers.namePartitions(); held != "" && fitsIntoCitation {
		outcome.Citations[0].Value += say.Fitting(len(story.consumers), "; it held ", "; they held ") + held
	}
}

// describeWhoWasLost begins a headline, as in "Group orders lost a consumer".
func (s lossStory) describeWhoWasLost() string {
	lost := s.consumers
	l := lost[0]
	title := l.history.title()

	switch {
	case s.repeats && s.countForGrammar() == 1:
		return title + " lost a consumer repeatedly"
	case s.repeats:
		return title + " lost consumers repeatedly"
	case s.times > 1 && len(lost) == 1 && (l.isFromLogOnly() || lost.areHarmless()): // the stored list lacks these
		return title + " lost " + lost.formatCount() + " " + say.Times(s.times)
	}

	return title + " lost " + lost.formatCount()
}

// describeCause returns the end of a headline about lost members. It names the cause if that is clear, or else the
// timeout that ran out, or else says "I can't tell why". inferred has those words of the ending that the bot concluded
// and didn't measure, for [diagnose.Outcome.Inferred].
func (s lossStory) describeCause() (ending string, inferred []string) {
	l := s.consumers[0]
	sessionExpired := l.missedHeartbeats() || slices.ContainsFunc(s.loop.losses, (*loss).missedHeartbeats)

	switch {
	case s.namesCause:
		return ": " + s.causes[0].String(), []string{s.causes[0].predicate}
	case l.fitsBothTimers():
		return "; I can't tell which timeout expired", nil
	case sessionExpired && s.repeats: // a fix may have changed the timeout between two evictions
		return ": a session timeout", []string{"a session timeout"}
	case sessionExpired:
		return l.fillPlaceholders(": a session timeout ({session})"), []string{"a session timeout"}
	}

	return "; I can't tell why", nil
}

// describeWhy returns the summary under a headline about lost members. If the headline names no cause, the summary
// lists the possible ones. It also names any other cause that leaves the same traces as the one in the headline.
func (w *lossCause) describeWhy(story lossStory, alternatives []diagnose.Alternative) string {
	lost := story.consumers
	l := lost[0]

	var sentences []string
	if l.isFromLogOnly() {
		because := l.explainAssessment(l.decision.assessmentOf(w.Class))
		sentences = append(sentences, say.Upper(say.Fitting(len(lost), "", "for the first, ")+because)+".")
	}

	if !story.namesCause {
		sentences = append(sentences, listEither(story.causes))

		restart := l.decision.assessmentOf(diagnose.RollingDeploy).cause(l, len(lost))
		listsRestart := slices.Contains(story.causes[:min(len(story.causes), maxCauses)], restart)
		if !story.repeats && lost.mayBeScaleDown() && !listsRestart {
			sentences = append(sentences, "A scale-down without LeaveGroup looks the same.")
		}
	}

	if other := w.findLookAlike(l, story.namesCause, alternatives); other != "" {
		sentences = append(sentences, "It could also have been "+other+".")
	}
	if w.causedByBatch && len(alternatives) == 0 && story.loop.findBacklog() == diagnose.No {
		sentences = append(sentences, "There was no backlog, which points to a slow call rather than a big batch.")
	}

	return say.Join(append(sentences, lost.describeOverruledAnswer())...)
}

// findLookAlike returns words for another cause that leaves the very same traces as the cause in the headline. For
// example, a crash at the first record looks like a missing SyncGroup. It returns "" if there is no such cause, or the
// headline names no cause.
func (w *lossCause) findLookAlike(l *loss, namesCause bool, alternatives []diagnose.Alternative) string {
	if w.lookAlike == nil || len(alternatives) == 0 || !namesCause || l.isFromLogOnly() {
		return ""
	}

	return w.lookAlike(l)
}

// describeCost returns the card's sentence about the damage: who had to wait for the lost members, or which records may
// be processed twice. It is empty if the cause isn't clear. It is also empty for repeated evictions, whose card shows
// their count in that place.
func (w *lossCause) describeCost(story lossStory) string {
	lost := story.consumers

	switch {
	case story.repeats, !story.namesCause, len(story.causes) > 1:
		return ""
	case w.describeWait != nil && !lost[0].history.wasEmptiedBy(lost):
		return w.describeWait(lost[0]) + "."
	case lost.namePartitions() != "":
		return "Uncommitted records of " + lost.namePartitions() + " may be processed twice."
	}

	return "Uncommitted records may be processed twice."
}

// hasLostRepeatedly reports whether the group's latest run of evictions, including those that earlier checks have
// stored, has more than one for this cause. Members that were evicted at the same moment count once.
func (s *groupHistory) hasLostRepeatedly(cause *lossCause) bool {
	return s.listDepartures().ListLatestEvictions().CountTimes(cause.Class) > 1
}

// expectsEviction reports whether the group's evictions keep repeating, so that another is to be expected. It turns
// false once the group has been restarted, or has gone without an eviction for clearly longer than their usual
// interval.
func (s *groupHistory) expectsEviction() bool {
	return s.listDepartures().FindLoopEnd().After(s.facts.At())
}

// hasClearFavourite reports whether the decided cause fits the clues better than each of its alternatives, so that a
// headline may name it. That is never so for a frozen process, a network failure or a dead process, because the broker
// sees only missing heartbeats in all three.
func (l *loss) hasClearFavourite() bool {
	decided := l.decision
	fitsBest := len(decided.alternatives) > 0 && decided.alternatives[0].fit < decided.assessmentOf(decided.class()).fit
	if !fitsBest || decided.contested {
		return false
	}

	mayHaveLived := decided.is(diagnose.ProcessReplaced) && l.mayHaveSucceededItself()

	return !mayHaveLived && !slices.Contains(noHeartbeats, decided.class())
}

// mayBeScaleDown reports whether somebody may simply have scaled the group down. The group still has members, none of
// the lost ones is back or replaced, their processes may have ended, and no pod shows how.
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

// writeSilentRestartCard writes the card for a deploy of software that closes without a LeaveGroup request, such as
// Kafka Streams. Its members look evicted to Kafka, but the card says that the group was restarted.
func (s *groupHistory) writeSilentRestartCard(outcome *diagnose.Outcome) {
	outcome.Past = s.title() + " was restarted"
	outcome.Headline = outcome.Past + "; " + describeAllBack(s.countMembers())
	outcome.Inferred = []string{"restarted"}
	outcome.SoFar = "Its partitions may have waited for a session timeout."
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
