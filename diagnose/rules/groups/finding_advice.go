package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// listAdviceFacts returns the facts by which a playbook chooses its steps for this loss. Examples are why the
// heartbeats stopped, whether the session timeout has been raised since, and whether people should check the log for a
// poll timeout.
func (l *loss) listAdviceFacts(alternatives []diagnose.Alternative) []diagnose.Fact {
	var values facts.Values

	if slices.Contains(noHeartbeats, l.decision.class()) {
		values.Text("reason", string(l.findSilenceReason()))
	}

	if l.mayHaveQueuedBehindCommits() {
		values.Text("behind_commits", "yes")
	}

	raisedSession := l.findRaisedSession()
	if raisedSession > 0 {
		values.Seconds("raised_session_seconds", raisedSession)
	}

	if includesPollTimeout(alternatives) && raisedSession == 0 && !l.makesPollCheckNeedless() {
		values.Text("poll_timeout_open", "yes")
	}

	return values
}

// makesPollCheckNeedless reports whether the playbook should skip the step that asks people to search the consumer's
// log for a poll timeout, because the answer wouldn't help. For example, a process that froze for longer than
// max.poll.interval.ms may log a poll timeout when it resumes, which would mislead. And the log of a consumer that was
// restarted on another host is gone.
func (l *loss) makesPollCheckNeedless() bool {
	wouldHaveLeft := l.reactionToPollTimeout() == clients.PollTimerLeaves && l.stayedPastShortPollLimit()

	// The fix for a missed rebalance is a longer max.poll.interval.ms too, so the answer wouldn't change it.
	wasOnlyLate := l.decision.is(diagnose.RebalanceTimeout) && l.rejoin != nil && l.isPollTimeoutUnlikely()

	hadOtherTrouble := l.client.trouble != noTrouble && l.client.trouble != stoppedPolling
	metricsShowWhy := hadOtherTrouble && l.isPollTimeoutUnlikely()

	return wouldHaveLeft || wasOnlyLate || metricsShowWhy || l.restartOutlastedSession() || l.keepsGoingAtSessionEnd()
}

func (l *loss) isPollTimeoutUnlikely() bool {
	if l.isStatic() {
		return l.decision.assessmentOf(diagnose.PollIntervalStatic).fit == unlikely
	}

	return l.decision.assessmentOf(diagnose.PollInterval).fit == unlikely
}

// keepsGoingAtSessionEnd reports whether, at two separate times, members of a classic group were evicted one session
// timeout after their last commit. One such eviction could be a poll timeout that fell on that moment by chance. Two
// make it safe to blame the session timeout.
func (l *loss) keepsGoingAtSessionEnd() bool {
	if !l.history.isClassic() || !l.isPollTimeoutUnlikely() || !l.onlySessionFits() {
		return false
	}

	return slices.ContainsFunc(l.history.losses, func(other *loss) bool {
		return other.onlySessionFits() && other.droppedBy.Sub(l.droppedBy).Abs() > l.sessionTimeout()
	})
}

func includesPollTimeout(alternatives []diagnose.Alternative) bool {
	return slices.ContainsFunc(alternatives, func(a diagnose.Alternative) bool {
		return a.Class == diagnose.PollInterval || a.Class == diagnose.PollIntervalStatic
	})
}

// PollCheckSpecs declares the facts that a finding gives its playbook if a member was lost for an unknown cause. The
// playbook then asks people to search the consumer's log for a poll timeout. The facts say whose log that is, what the
// bot has already seen in it, and the timeouts that the later steps need.
func PollCheckSpecs() []diagnose.FactSpec {
	names := []string{
		"poll_timeout_open", "poll_timeout_logged", "member", "who", "host", "library",
		"session_timeout_seconds", "session_max_seconds", "longest_silence_seconds", "same_process",
		"client_id", "poll_limit_seconds", "poll_timeout_not_logged", "protocol",
		"possible_libraries", "late_work_ended", "dependency_errors", "dropped_at",
		"session_timeout_logged", "process_log", "process_in_log", "log_gap_seconds",
		"logged_batch_records", "logged_poll_limit_seconds", "logged_session_seconds", "namespace", "pod",
	}
	specs := slices.DeleteFunc(lossSpecs(), func(spec diagnose.FactSpec) bool {
		return !slices.Contains(names, spec.Name)
	})

	return append(makeOptional(specs), diagnose.FactSpec{
		Name:     "came_back",
		Unit:     diagnose.UnitText,
		Meaning:  "yes or no: whether the lost member has rejoined",
		Optional: true,
	}, diagnose.FactSpec{
		Name:     "keeps_returning",
		Unit:     diagnose.UnitText,
		Meaning:  "yes where it had been lost before, and was back again within its max.poll.interval.ms",
		Optional: true,
	})
}

// listPollCheckFacts returns the facts that a playbook needs to have people search the member's log for a poll timeout.
// They say whose log to search, and which library wrote it. [PollCheckSpecs] declares them.
func (l *loss) listPollCheckFacts() []diagnose.Fact {
	library := l.findLibraryForSteps()

	var values facts.Values
	if includesPollTimeout(l.listAlternatives()) {
		values.Text("poll_timeout_open", "yes")
		l.addLatePollFacts(&values)
	}

	values.Text("member", l.member.ID)
	values.Text("who", l.shortName())
	values.Text("host", hostOf(l.member))
	values.Text("library", string(library))
	values.Text("possible_libraries", l.describePossibleLibraries())
	values.Text("protocol", l.protocol())
	values.Time("dropped_at", l.droppedBy)

	if pod := l.pod.pod; pod != nil {
		values.Text("namespace", pod.Namespace)
		values.Text("pod", pod.Name)
	}

	lost := lossScope{l}
	values.Text("same_process", lost.describeSameProcess())

	if l.rejoin != nil || l.wasReplaced() {
		values.Text("came_back", "yes")
	} else {
		values.Text("came_back", "no")
	}

	if l.outlastedItsOnlyTimeout() {
		values.Seconds("session_timeout_seconds", l.sessionTimeout())
		values.Seconds("session_max_seconds", l.longestSession())
		values.Seconds("longest_silence_seconds", longestSilence(lost))
	}

	return append(values, lost.listLogFacts()...)
}

// addLatePollFacts adds the values that the playbook's steps need once somebody has found a poll timeout in the
// consumer's log: the member's client id, its max.poll.interval.ms, and whether it keeps being evicted and coming back.
func (l *loss) addLatePollFacts(values *facts.Values) {
	values.Text("client_id", l.member.ClientID)
	lossScope{l}.addPollLimit(values)

	// After a longer absence, somebody has probably restarted it.
	isBackSoon := l.rejoin != nil && l.rejoin.at.Sub(l.droppedBy) <= l.pollLimit()
	returnedAsIt := func(earlier *loss) bool { return earlier.rejoin != nil && earlier.rejoinedAs(l) }

	if isBackSoon && slices.ContainsFunc(l.listAdjacentLosses(), returnedAsIt) {
		values.Text("keeps_returning", "yes")
	}
}

// outlastedItsOnlyTimeout reports whether the member timed out and came back, and its session timeout equals its
// rebalance timeout, as aiokafka's does by default. Kafka can't show which of the two ran out, but raising
// session.timeout.ms lengthens both.
func (l *loss) outlastedItsOnlyTimeout() bool {
	profile := l.profile()
	mayTieThem := !profile.IsKnown() || profile.RebalanceTimeout == clients.RebalanceTimeoutSession
	areEqual := l.history.isClassic() && l.sessionTimeout() > 0 && l.sessionTimeout() == l.rebalanceTimeout()
	mayBeEither := l.mayBeCausedBy(diagnose.SessionTimeout) && l.mayBeCausedBy(diagnose.RebalanceTimeout)

	hasOneTimeout := mayTieThem && areEqual
	ranOut := mayBeEither && !l.hasPollTimeoutLine()

	return hasOneTimeout && ranOut && l.rejoinedFromSameHost()
}
