package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// judgeGroups tests one possible cause of lost members, such as an exceeded max.poll.interval.ms, against each consumer
// group that the diagnosis was asked about. Each outcome says whether a group lost members for that cause.
func (w *lossCause) judgeGroups(f *Membership) []diagnose.Outcome {
	if w.judge != nil {
		return w.judge(f)
	}
	return f.judgeEachGroup(func(s *groupHistory) diagnose.Outcome { return s.judgeCause(w.Class) })
}

// judgeCause answers whether the group lost members for one cause. The answer is Yes if a loss was decided for that
// cause, and No if clues exclude it for every loss. It is Unknown if the cause is one of several candidates, or if
// losses can't be seen.
func (s *groupHistory) judgeCause(class diagnose.Class) diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "who left the group is not visible", Blind: blind}
	}

	if decided := s.listEvictions(class); len(decided) > 0 {
		cause := decided[0].decision.lossCause

		return cause.buildOutcome(newLossScope(decided))
	}

	if len(s.losses) == 0 {
		return s.judgeWithoutLosses()
	}

	// The cause is a candidate for a loss.
	for _, l := range s.losses {
		assessed := l.decision.assessmentOf(class)
		if assessed.fit > unlikely || l.mayBeCausedBy(class) {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: l.explainAssessment(assessed), Blind: s.listUnreadSources(l)}
		}
	}

	// The cause isn't excluded, but too unlikely to ask for more sources.
	for _, l := range s.losses {
		assessed := l.decision.assessmentOf(class)
		if assessed.fit == unlikely {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: l.explainAssessment(assessed)}
		}
	}

	return diagnose.Outcome{Answer: diagnose.No, Because: s.explainExcludedCause(class)}
}

// explainExcludedCause returns the sentence that says why none of the group's losses has the given cause. Each loss may
// have a different reason, so the sentence gives that of the loss with the most severe cause.
func (s *groupHistory) explainExcludedCause(class diagnose.Class) string {
	mostSevere, mixed := s.findMostSevereLoss()
	reason := mostSevere.decision.assessmentOf(class)

	// A static member never leaves at a poll timeout, so that class is always excluded for it. The reason from the
	// class for static members tells more.
	if class == diagnose.PollInterval && mostSevere.isStatic() {
		if static := mostSevere.decision.assessmentOf(diagnose.PollIntervalStatic); static.fit == excluded {
			reason = static
		}
	}

	because := mostSevere.explainAssessment(reason)
	if mixed {
		return "at " + say.Clock(mostSevere.droppedBy) + ", " + because
	}

	return because
}

// findMostSevereLoss returns, of the members that the group lost, the one whose cause is the most severe, and the
// latest one if several are equally severe. mixed reports whether the members were lost for different causes.
func (s *groupHistory) findMostSevereLoss() (mostSevere *loss, mixed bool) {
	highestSeverity := -1
	for _, l := range s.losses {
		if !l.decision.is(s.losses[0].decision.class()) {
			mixed = true
		}

		entry, _ := diagnose.Lookup(l.decision.class())
		if entry.Severity >= highestSeverity {
			mostSevere = l
			highestSeverity = entry.Severity
		}
	}

	return mostSevere, mixed
}

// judgeWithoutLosses gives a rule's answer, such as to "did a session time out?", for a group in which no lost member
// was found. The answer is No only if a loss would have been seen. It is Unknown if the group's earlier members aren't
// visible, or if a member has only just gone and may be restarting.
func (s *groupHistory) judgeWithoutLosses() diagnose.Outcome {
	if len(s.open) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "a member has only just gone, maybe in a restart"}
	}
	if s.baselineKnown() {
		return diagnose.Outcome{Answer: diagnose.No, Because: "no member was lost since " + say.Clock(s.facts.From())}
	}

	return diagnose.Outcome{
		Answer:  diagnose.Unknown,
		Because: "who was a member before the window is not visible",
		Blind:   []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
	}
}

// buildOutcome builds the whole finding about members that were lost for this cause: its evidence, the other possible
// causes, the facts for the playbook, the urgency, and the words of the card.
func (w *lossCause) buildOutcome(lost lossScope) diagnose.Outcome {
	l := lost[0]
	outcome := diagnose.Outcome{
		Answer:       diagnose.Yes,
		At:           l.droppedBy,
		Scope:        lost.toScope(),
		Citations:    lost.listCitations(w),
		Facts:        lost.listFacts(),
		Missing:      lost.preferStated().listMissingEvidence(w),
		Alternatives: lost.listAlternatives(),
	}

	switch {
	case len(outcome.Alternatives) > 0:
		outcome.Blind = l.history.listUnreadSources(l)
		outcome.Decides = w.describeCheck(l)

		if l.logsFormerCoordinator() && !l.history.facts.Evidence.HidesBrokers() {
			outcome.Decides = fmt.Sprintf("The log of broker %d, which didn't answer this consumer.", l.findSilentBroker())
		}
	case l.awaitsRejoin():
		outcome.Decides = "Whether it comes back."
	}

	// A consumer that was restarted several times had several member ids, and is listed only once.
	if w.endsProcess {
		outcome.Scope.Members = lost.keepLatest().toScope().Members
	}

	outcome.Facts = slices.Concat(outcome.Facts, l.listAdviceFacts(outcome.Alternatives), lost.listLogFacts())
	if w.ownFacts != nil {
		outcome.Facts = append(outcome.Facts, w.ownFacts(l)...)
	}

	// A consumer that stalls before its SyncGroup also logs a poll timeout. The member that has joined since may be
	// stalling there too, so the steps are told when it would be dropped.
	if w.causedByBatch && l.answer == eviction.SignPollTimeout && l.expiredAtSyncDeadline() {
		if due, isPending := l.findNextSyncDeadline(); isPending {
			outcome.Facts = append(outcome.Facts, diagnose.FactTime("sync_due_at", due))
		}
	}

	evictionLoop := l.history.findLoop(w)
	outcome.Facts = append(outcome.Facts, w.listRecurrenceFacts(l, evictionLoop)...)

	outcome.Losses = lost.listEntries()

	if evictionLoop.hasConfirmedEviction(lost) || lost.wereConfirmed() {
		outcome.Missing = nil
	}

	if restarted := l.findLaterRestart(); !restarted.IsZero() {
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("deployed_at", restarted))
	}

	if w.rejoinsByItself && l.awaitsRejoin() && evictionLoop.period == 0 {
		outcome.Provisional = true
		outcome.NextCheckSeconds = l.secondsToNextCheck()
	}

	// The rest writes the card.
	if w.finish != nil {
		return w.finish(outcome, l.history.lossesDecidedFor(w.Class))
	}

	if l.history.isHarmlessSilentRestart() {
		outcome.Urgency = diagnose.NothingToDo
		outcome.Alternatives = nil
		outcome.Decides = ""
		outcome.Blind = nil
		l.history.writeSilentRestartCard(&outcome)

		return outcome
	}

	// A rare cause without a clue of its own was decided only because all others are excluded, so it isn't confirmed.
	if w.rare && len(outcome.Alternatives)+len(outcome.Missing) == 0 && l.decision.assessmentOf(w.Class).fit == possible {
		outcome.Missing = []string{"evidence for this cause: it is only what is left when the others are ruled out"}
	}

	outcome.Urgency = lost.judgeUrgency(evictionLoop)

	w.writeCard(&outcome, lost, evictionLoop)
	evictionLoop.tellPhase(&outcome, l)
	evictionLoop.citeStuckPartition(&outcome)
	outcome.Timeline = l.buildTimeline(w, outcome)

	if len(outcome.Alternatives) > 0 {
		outcome.Alternatives = append(outcome.Alternatives, w.listGroupAlternatives(l)...)
	}

	return outcome
}

// listGroupAlternatives returns a crash loop as a further possible cause of an expired session, if the process may have
// died and one partition keeps losing its consumer. The clues can't find this cause, because they look at one loss at a
// time. In all other cases it returns nil.
func (w *lossCause) listGroupAlternatives(l *loss) []diagnose.Alternative {
	if w.Class == diagnose.SessionTimeout && l.mayBeCausedBy(diagnose.ProcessGone) {
		if _, isSuspected := l.findSuspectedCrashSite(); isSuspected {
			return []diagnose.Alternative{{Class: diagnose.CrashLoop, Because: "one partition keeps losing its consumer, whose process may have ended"}}
		}
	}

	return nil
}

// listRecurrenceFacts returns the facts which tell the playbook whether evictions repeat, such as the time between two
// of them and the time of the first. If the cause is a slow batch, it adds the facts about those batches, such as the
// backlog.
func (w *lossCause) listRecurrenceFacts(l *loss, evictionLoop loop) []diagnose.Fact {
	var recurrence []diagnose.Fact
	if w.causedByBatch {
		recurrence = append(recurrence, evictionLoop.batchFacts()...)
	}

	repeats := evictionLoop.period > 0
	if (evictionLoop.ongoing && repeats) || evictionLoop.restartsBatch() || evictionLoop.waitsAgain() {
		period := cmp.Or(evictionLoop.period, l.pollLimit(), l.rebalanceTimeout()).Round(time.Second)
		recurrence = append(recurrence, diagnose.Fact{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Number: period.Seconds()})
	}

	first := l
	switch previous := l.findPreviousLoss(); {
	case repeats:
		first = evictionLoop.losses[0]
	case w.endsProcess && previous != nil && previous.decision.is(w.Class):
		first = previous
	}

	began := first.droppedBy
	if w.Class == diagnose.SessionTimeout {
		if site, isSuspected := l.findSuspectedCrashSite(); isSuspected && site.began.Before(began) {
			began = site.began
		}
	}

	if repeats || first != l || began.Before(l.droppedBy) {
		recurrence = append(recurrence, diagnose.FactTime("first_at", began))
	}
	if joined := first.findEarliestJoin(); !joined.IsZero() && began.Equal(first.droppedBy) {
		recurrence = append(recurrence, diagnose.FactTime("first_joined_at", joined))
	}

	return recurrence
}

// listAlternatives returns every other cause that remains possible for any of the members. It returns none if a log
// states the cause for one of them. People paste only one consumer's log, and it speaks for all that were lost in the
// same way.
func (lost lossScope) listAlternatives() []diagnose.Alternative {
	isStated := func(l *loss) bool { return l.decision.isStated || l.answer == eviction.SignPollTimeout }
	if slices.ContainsFunc(lost, isStated) {
		return nil
	}

	var alternatives []diagnose.Alternative
	for _, l := range lost {
		for _, candidate := range l.decision.alternatives {
			isSameClass := func(listed diagnose.Alternative) bool { return listed.Class == candidate.Class }
			if !slices.ContainsFunc(alternatives, isSameClass) {
				alternatives = append(alternatives, diagnose.Alternative{Class: candidate.Class, Because: l.explainAssessment(candidate)})
			}
		}
	}

	return alternatives
}

// preferStated returns the first loss whose cause a log line names outright, since that loss has the best evidence.
// Without such a loss it returns the first of all.
func (lost lossScope) preferStated() *loss {
	stated := slices.IndexFunc(lost, func(l *loss) bool { return l.decision.isStated })
	return lost[max(0, stated)]
}

// secondsToNextCheck returns when to look again whether the member is back: once it has been gone for two session
// timeouts, but no sooner than in 15 s and no later than in 2 min.
func (l *loss) secondsToNextCheck() int {
	left := 2*cmp.Or(l.sessionTimeout(), defaultSession) - l.timeSinceDrop()
	return int(min(max(left.Seconds()+1, 15), 120))
}

// listCitations returns the evidence that a finding about these members cites, strongest first, such as the drop, the
// last commit and the coordinator's counters. If cause isn't nil, the evidence that is particular to that cause is
// included.
func (lost lossScope) listCitations(cause *lossCause) []diagnose.Citation {
	l := lost[0]

	cites := []diagnose.Citation{lost.citeMembers()}
	if cause != nil && cause.cites != nil {
		cites = append(cites, cause.cites(l)...)
	}

	cites = append(cites, l.pod.cites...)
	if l.silence.known {
		cites = append(cites, l.citeLastCommit())
	}

	cites = append(cites, l.citeStall())

	for _, counter := range [...]signalView{l.leave, l.oldIDUse} {
		if counter.answer != diagnose.Unknown || !l.history.noisyErrors {
			cites = append(cites, counter.cite)
		}
	}

	cites = append(cites, l.citeSharedRejections())

	if l.rejoin != nil {
		cites = append(cites, l.citeRejoin())
	}

	cites = append(cites, l.client.cite, l.coordinator.cite, l.gc.cite)
	cites = append(cites, l.citeOwnLogLines()...)

	// A source that wasn't read gives a citation without a path, which is left out.
	return slices.DeleteFunc(cites, func(c diagnose.Citation) bool { return c.Path == "" })
}

// citeRejoin returns a line of evidence for the finding that says when the lost consumer came back to its group, such
// as "it rejoined after 12 s". The line also says if that was on another host. The consumer must have come back, so
// l.rejoin must not be nil.
func (l *loss) citeRejoin() diagnose.Citation {
	words := "it " + l.nameReturn() + " after " + say.Seconds(l.rejoin.at.Sub(l.droppedBy))
	if l.isFromClientOnly() {
		words = "it was back by " + say.Clock(l.rejoin.at) // scrapes don't show exactly when it went or came back
	}
	if l.rejoin.elsewhere {
		words += ", on another host"
	}

	return facts.Cite(l.rejoin.path, words, l.rejoin.reading)
}

// listMissingEvidence returns notes for a finding on what would confirm the given cause of this member's loss, but what
// the bot couldn't see. An example is who sent a LeaveGroup request, if the bot wasn't watching the coordinator's other
// groups.
func (l *loss) listMissingEvidence(cause *lossCause) []string {
	// If the client or the coordinator has logged the cause, no counter and no earlier record is needed.
	switch {
	case cause.causedByBatch && l.logsPollLimit():
		return noteRejoinUnknown(l)
	case cause.Class == diagnose.JoinSyncRace && l.hasLogLine(diagnose.LogPendingSync):
		return nil
	}

	missing := noteTimersUnknown(l, cause)
	if !l.history.baselineKnown() {
		missing = append(missing, "earlier members: no record from before the window, and I had not watched all of it")
	}

	oldIDUseIsOpen := l.oldIDUse.answer == diagnose.Unknown && l.oldIDUse.why != ""
	if oldIDUseIsOpen && !cause.neverUsesOldID && l.logShowsProcessRan() == diagnose.Unknown {
		missing = append(missing, l.describeMissingLog()+"whether its process outlived the eviction is open, as "+l.oldIDUse.why)
	}

	if l.sentLeave() && !l.history.seesNeighbours() {
		missing = append(missing, "who sent the LeaveGroup request: I wasn't watching the other groups")
	}

	if cause.missing != nil {
		missing = append(missing, cause.missing(l)...)
	}

	return missing
}

// listUnreadSources returns the kinds of data, such as broker metrics, client metrics or __consumer_offsets, that the
// check didn't read and that could have shown why the member was lost.
func (s *groupHistory) listUnreadSources(l *loss) []diagnose.Need {
	var helpful []diagnose.Need
	if (l.leave.unreadable && s.isClassic()) || l.oldIDUse.unreadable {
		helpful = append(helpful, diagnose.NeedBrokerMetrics)
	}

	if !s.hasRecords() {
		helpful = append(helpful, diagnose.NeedOffsets)
	}

	if l.processFroze() == diagnose.Unknown && l.exceededPollLimit() == diagnose.Unknown {
		helpful = append(helpful, diagnose.NeedClientMetrics)
	}

	helpful = append(helpful, diagnose.NeedWatcher)

	wasRead := func(need diagnose.Need) bool { return s.facts.NeedReading(need, facts.OfGroup(s.group.ID)).Usable() }

	return slices.DeleteFunc(helpful, wasRead)
}

// buildLogOutcome builds the finding about lost members when the only evidence is a log, and Kafka's own data doesn't
// show the loss. The finding quotes the log's lines, and claims nothing that those lines don't say.
func (w *lossCause) buildLogOutcome(lost lossScope) diagnose.Outcome {
	l := lost[0]
	outcome := diagnose.Outcome{
		Answer:       diagnose.Yes,
		Scope:        lost.keepLatest().toScope(),
		Citations:    l.citeOwnLogLines(),
		Alternatives: l.listAlternatives(),
		Missing:      []string{text.OnlyText},
		Decides:      "whether it comes back",
	}

	if len(outcome.Alternatives) > 0 {
		outcome.Decides = l.nameMissingLog()
	}

	w.writeCard(&outcome, lost, loop{})
	if len(outcome.Alternatives) == 0 { // the log states the cause, so the headline infers nothing
		outcome.Inferred = nil
	}

	var values facts.Values
	values.Text("protocol", l.protocol())
	values.Text("member", cmp.Or(l.member.ID, l.member.ClientID))
	values.Text("who", l.shortName())
	values.Text("client_id", l.member.ClientID)
	values.Text("instance_id", l.member.InstanceID)
	values.Text("library", string(l.findLibraryForSteps()))
	values.Text("possible_libraries", l.describePossibleLibraries())
	values.Text("framework", l.findFramework())
	values.Time("dropped_at", l.droppedBy)
	values.Count("lost_members", len(lost))

	if w.causedByBatch {
		lost.addLongestPoll(&values, l)
	}

	outcome.Facts = slices.Concat(values, l.listAdviceFacts(outcome.Alternatives), lost.listLogFacts())

	return outcome
}

// describeCheck says where a person can look to find the cause of an undecided loss. The candidates may be of different
// families, such as an eviction and a deploy. It then returns the advice for the first candidate outside the likeliest
// one's family, because that advice tells the two families apart.
func (d decision) describeCheck(l *loss) string {
	if len(d.alternatives) == 0 {
		return "the log of " + l.name() + " around " + say.Clock(l.droppedBy)
	}

	likeliest := d.alternatives[0]
	for _, candidate := range d.alternatives {
		if candidate.family() != likeliest.family() {
			return candidate.lossCause.describeCheck(l)
		}
	}

	return likeliest.lossCause.describeCheck(l)
}
