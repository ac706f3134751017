package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// ForCard orders losses, given oldest first, so that the one which a card describes comes first. Members that are still
// gone precede those that are back, and within each part the newest leads. Last come those whose own row is another.
func (losses Losses) ForCard() Losses {
	place := func(l *Loss) int {
		switch {
		case l.Alone.Support >= Measured && l.Alone.Cause != l.Row.Cause:
			return 2
		case l.isInGroupAgain():
			return 1
		default:
			return 0
		}
	}

	ordered := slices.Clone(losses)
	slices.Reverse(ordered)
	slices.SortStableFunc(ordered, func(a, b *Loss) int { return cmp.Compare(place(a), place(b)) })

	return ordered
}

func (l *Loss) isInGroupAgain() bool {
	return l.IsBack() || (l.hasSuccessor() && (l.Is(diagnose.ProcessReplaced) || l.next != nil))
}

// ExplainAbsence answers for a class that none of the group's losses has.
func (g *Group) ExplainAbsence(class diagnose.Class) diagnose.Outcome {
	if blind := g.ListBlindSpots(); blind != nil {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "who left the group is not visible", Blind: blind}
	}

	for _, l := range g.Losses {
		open := l.ListOpenCauses()
		if i := slices.IndexFunc(open, func(other diagnose.Alternative) bool { return other.Class == class }); i >= 0 {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: open[i].Because, Blind: l.listUnreadSources()}
		}
	}

	switch {
	case len(g.Losses) > 0:
		l := g.Losses.Last()
		if evictions := g.Losses.keep((*Loss).namesTimer); len(evictions) > 0 {
			l = evictions.Last()
		}
		if class == diagnose.PollInterval && l.Static && !l.mayBe(diagnose.PollIntervalStatic) {
			class = diagnose.PollIntervalStatic
		}

		isMixed := len(g.Losses.Of(l.Class())) < len(g.Losses)
		return diagnose.Outcome{Answer: no, Because: when(isMixed, "at "+say.Clock(l.Out.To)+", ") + l.exclude(class)}
	case len(g.Pending) > 0:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "a member has only just gone, maybe in a restart"}
	case g.KnowsEarlierMembers():
		return diagnose.Excluded("no member was lost since %s", say.Clock(g.cluster.From()))
	default:
		blind := []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "who was a member before the window is not visible", Blind: blind}
	}
}

// listUnreadSources returns the sources that weren't read, and could have shown why the member was lost.
func (l *Loss) listUnreadSources() []diagnose.Need {
	helpful := []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedOffsets, diagnose.NeedClientMetrics, diagnose.NeedWatcher}

	return slices.DeleteFunc(helpful, func(need diagnose.Need) bool {
		return l.group.cluster.NeedReading(need, facts.OfGroup(l.group.ID)).Usable()
	})
}

// Outline returns a finding about losses of one class, in the order of [Losses.ForCard], without its sentences.
func (losses Losses) Outline() diagnose.Outcome {
	l := losses[0]
	outcome := diagnose.Outcome{
		Answer: yes, At: l.Out.To, Scope: losses.Scope(), Citations: losses.Cite(),
		Alternatives: losses.listOpenCauses(), Missing: losses.listMissing(),
	}
	outcome.Facts = losses.ListFacts(outcome.Alternatives)

	for _, lost := range losses.OldestFirst() {
		outcome.Losses = append(outcome.Losses, lost.toEntry())
	}

	switch {
	case len(outcome.Alternatives) > 0:
		outcome.Blind, outcome.Decides = l.listUnreadSources(), l.describeCheck(l.Class())
	case l.awaitsReturn():
		outcome.Decides = "Whether it comes back."
	}

	return outcome
}

// listOpenCauses returns the causes that stay open for the best supported loss. People give one consumer's log, which
// speaks for all that were lost alike, and the latest eviction lacks some evidence until its member is back.
func (losses Losses) listOpenCauses() (open []diagnose.Alternative) {
	for i, l := range losses[:min(len(losses), maxEarlier)] {
		if causes := l.ListOpenCauses(); i == 0 || (len(causes) < len(open) && (l.Row.Support == Stated || l.Loops || l.repeated != nil || l.next != nil)) {
			open = causes
		}
	}

	// A deploy doesn't keep coming back as a timeout does.
	if l := losses[0]; l.repeated != nil && l.namesTimer() && (l.SameOffset || l.group.CountMembers() != 0) {
		open = slices.DeleteFunc(open, isDeploy)
	}

	return open
}

func isDeploy(cause diagnose.Alternative) bool { return cause.Class == diagnose.RollingDeploy }

// awaitsReturn reports whether only the member's return can show that its process survived.
func (l *Loss) awaitsReturn() bool {
	survivable := l.Row.Cause == diagnose.PollInterval || l.Is(diagnose.SessionTimeout, diagnose.ClientUnreachable)
	return survivable && !l.IsBack() && !l.said(PolledLate)
}

// listMissing returns the evidence that would confirm the cause, for the loss that lacks least.
func (losses Losses) listMissing() (missing []string) {
	for i, l := range losses[:min(len(losses), maxEarlier)] {
		speaksForAll := l.Row.Support == Stated || l.Loops || l.next != nil
		if own := l.listMissing(); i == 0 || (speaksForAll && len(own) < len(missing)) {
			missing = own
		}
	}

	return missing
}

func (l *Loss) listMissing() (missing []string) {
	isHearsay := l.Answer.Trigger() == l.Row.Cause && !l.said(PolledLate|SyncedLate)
	if (l.Row.Support == Stated && l.Row.Cause != diagnose.SessionTimeout && !isHearsay) || (l.Stored.Confirmed && l.Is(l.Stored.Class)) {
		return nil
	}

	log := "the consumer's log itself, which would confirm this: "
	if len(l.group.indexLog().lines) > 0 {
		log = "a log line that confirms this: "
	}

	knowsTimers := l.Session.Known && (l.Poll.Known || l.OnLatePoll == clients.PollTimerNone)
	isSureLoop := l.SameOffset && l.Row.Support == Measured && !l.mayHaveExpired()
	needsLeave := !l.KIP848 && l.SentLeave == diagnose.Unknown && !l.Is(diagnose.RemovedByAdmin) && l.Row.Cause != diagnose.SessionTimeout && !isSureLoop
	isLoosePoll := l.Row.Cause == diagnose.PollInterval && (l.Stall.Max < l.Poll.Duration || l.NeverCommitted) && l.Process.Did == "" && !l.SameOffset
	missesRebalance := l.Is(diagnose.RebalanceTimeout) && l.Row.Support == Measured && !l.KIP848 && !l.Loops && l.group.findLastPhase(l.Departure, diagnose.GroupPreparingRebalance) < 0
	needsReturn := (l.Row.Cause == diagnose.PollInterval && l.awaitsReturn() && !l.SameOffset) || (l.Is(diagnose.RemovedByAdmin) && !l.IsBack())
	needsOldID := l.Row.Cause == diagnose.SessionTimeout && l.UsedOldID == diagnose.Unknown && !l.lived() && !l.ended()

	return slices.DeleteFunc([]string{
		when(!knowsTimers && l.Sampled && l.namesTimer(), "its timeouts: give me its log, or state them under groups in my configuration"),
		when(!l.group.KnowsEarlierMembers(), "earlier members: no record from before the window, and I had not watched all of it"),
		when(l.isListed() && !l.Sampled && !l.Worker && len(l.group.commits.RequestTimes) == 0, "its commits: I saw none of the group's"),
		when(l.isListed() && !l.group.Usable(), "the group's present members: it wasn't described"),
		when(needsLeave, log+"whether it sent LeaveGroup is open"),
		when(needsOldID, log+"whether its process outlived the eviction is open"),
		when((l.Row.Support == Assumed || isLoosePoll) && !needsLeave && !needsOldID && !l.Sampled, log+"only its timing points to this cause"),
		when(isHearsay && l.Row.Support == Stated, log+"I have only an answer about it"),
		when(missesRebalance, log+"I didn't see the rebalance waiting for it"),
		when(l.Class().Is(diagnose.ProcessDied) && l.Pod.Ended != yes, "why the process ended: "+l.Pod.Story),
		when(needsReturn, "whether it will rejoin"),
	}, func(note string) bool { return note == "" })
}

// DescribeEvictions returns the whole finding about a group's losses of one class that names a timer or an admin.
func (g *Group) DescribeEvictions(class diagnose.Class) diagnose.Outcome {
	losses := g.ListEvictions(class).ForCard()
	l := losses[0]
	loop := g.FindLoop(class)

	outcome := losses.Outline()
	outcome.Facts = append(outcome.Facts, loop.listFacts(l)...)

	if l.Class().Is(diagnose.ProcessDied) { // a consumer that was restarted several times is listed once
		outcome.Scope.Members = losses.Consumers().Scope().Members
	}
	if restarted := l.findLaterRestart(); !restarted.IsZero() {
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("deployed_at", restarted))
	}
	if l.awaitsReturn() && loop.period == 0 {
		outcome.Provisional = true
		outcome.NextCheckSeconds = int(min(max((2*l.Session.Duration-l.Age()).Seconds()+1, 15), 120))
	}

	if l.InSilentDeploy && g.Health().State != diagnose.Unhealthy {
		outcome.Urgency, outcome.Decides = diagnose.NothingToDo, ""
		outcome.Past = g.Title() + " was restarted"
		outcome.Headline = outcome.Past + "; " + g.DescribeAllBack()
		outcome.Inferred = []string{"restarted"}
		outcome.SoFar = "Its partitions may have waited for a session timeout."

		return outcome
	}

	outcome.Urgency = losses.JudgeUrgency()
	if loop.restartsBatch() {
		outcome.Urgency = diagnose.ActNow
	}

	losses.writeCard(&outcome, loop)
	loop.tellPhase(&outcome, l)
	outcome.Timeline = l.listEvents(outcome)

	if g.CountMembers() == 0 && slices.ContainsFunc(outcome.Alternatives, isDeploy) {
		stopped := diagnose.Alternative{Class: diagnose.GroupWithoutMembers, Because: "somebody may have stopped its consumers"}
		outcome.Alternatives = append(outcome.Alternatives, stopped)
	}

	if class == diagnose.SessionTimeout && len(g.CrashSites) > 0 {
		outcome.Facts = append(outcome.Facts, g.CrashSites[0].ListFacts()...)

		if l.mayBe(diagnose.ProcessGone) {
			crashLoop := diagnose.Alternative{Class: diagnose.CrashLoop, Because: "one partition keeps losing its consumer, whose process may have ended"}
			outcome.Alternatives = append(outcome.Alternatives, crashLoop)
		}
	}

	return outcome
}

// JudgeUrgency returns how urgent some losses are, or "" for their class's default.
func (losses Losses) JudgeUrgency() diagnose.Urgency {
	g := losses[0].group
	lag, _ := diagnose.LastLag(g.Group)
	hadNothingToRead := g.LagReading.Usable() && lag.Total == 0 && len(losses.Scope().Partitions) == 0

	switch {
	case losses.All((*Loss).IsHarmless):
		return diagnose.CanWait
	case !losses.Consumers().emptiedGroup():
		return ""
	case hadNothingToRead, g.LagReading.Status == diagnose.StatusEmpty:
		return diagnose.Today
	default:
		return diagnose.ActNow
	}
}

// writeCard writes the headline and the sentences below it.
func (losses Losses) writeCard(outcome *diagnose.Outcome, loop Loop) {
	consumers := losses.Consumers()
	l, g := consumers[0], consumers[0].group

	// Two consumers that went one after the other make no loop.
	repeats := g.departures.ListLatestEvictions().CountTimes(l.Class()) > 1 && (len(consumers) == 1 || loop.period > 0)
	keepsLosing := repeats && g.expectsEviction() && (l.Class().Is(diagnose.ProcessDied) || l.findLaterDeploy() == nil)
	hitOne := len(consumers) == 1 && g.evictions.Consumer != ""

	n := len(consumers)
	if keepsLosing || (repeats && !hitOne) {
		n = max(2, n)
	}

	cause, isNamed := losses.nameCause(outcome, loop, n)
	if !isNamed && repeats && hitOne { // the line So far names that consumer
		n = 1
	}

	switch {
	case repeats:
		outcome.Past = g.Title() + " lost " + say.Fitting(max(len(consumers), 2-count(hitOne && !keepsLosing)), "a consumer", "consumers") + " repeatedly" + cause
	case len(losses) > 1 && len(consumers) == 1 && (l.isFromLogOnly() || losses.All((*Loss).IsHarmless)):
		outcome.Past = g.Title() + " lost " + consumers.Count() + " " + say.Times(len(losses)) + cause
	default:
		outcome.Past = g.Title() + " lost " + consumers.Count() + cause
	}

	outcome.Headline = cmp.Or(when(keepsLosing, g.Title()+" keeps losing consumers"+cause), outcome.Past)
	outcome.NamesOpen, outcome.Impact.Reprocessed = !isNamed, true
	outcome.Members = consumers.listMemberLines()
	outcome.Summary = consumers.describeWhy(outcome, loop, n)
	if l.isFromLogOnly() { // a log doesn't tell what became of the group
		return
	}

	// In a loop, another member is away at each check. Once the cause is certain, the next step names no member.
	if !keepsLosing || consumers.emptiedGroup() {
		outcome.Now = consumers.DescribeWhereabouts(cmp.Or(when(len(outcome.Alternatives) == 0 && l.describeWait() == "", l.Name()), "the consumer"))
	}

	held := consumers.namePartitions()
	if !repeats && isNamed && len(outcome.Alternatives) == 0 {
		wait := when(!consumers.emptiedGroup(), l.describeWait())
		outcome.SoFar = cmp.Or(wait, "Uncommitted records"+when(held != "", " of "+held)+" may be processed twice") + "."
	}
	if held != "" && l.describeWait() == "" && len(outcome.Scope.Partitions) <= maxNamedPartitions {
		outcome.Citations[0].Value += say.Fitting(len(consumers), "; it held ", "; they held ") + held
	}
}

func count(holds bool) int {
	if holds {
		return 1
	}

	return 0
}

// nameCause returns the end of a headline: the cause if that is clear, or else the timer. To a broker, a frozen process, a
// failed network and a dead process all look alike.
func (losses Losses) nameCause(outcome *diagnose.Outcome, loop Loop, n int) (ending string, isNamed bool) {
	l := losses.Consumers()[0]

	// A pause shows in the metrics only once it is over. Until then the reason of that host's last eviction holds.
	if i := slices.IndexFunc(losses, func(other *Loss) bool { return other.Host() == l.Host() && !other.hasOpenReason() }); l.hasOpenReason() && l.Host() != "" && i >= 0 {
		l = losses[i]
	}

	isInferredReason := l.Row.Cause == diagnose.SessionTimeout && l.Reason.Name == "" && !l.Is(diagnose.ProcessReplaced)
	isNamed = !l.hasOpenReason() && (!isInferredReason || len(outcome.Alternatives) == 0 || loop.period > 0)

	switch clause := l.listClauses(l.Class(), n)[0]; {
	case !isNamed:
		outcome.Inferred = []string{"a session timeout"}
		return ": a session timeout" + when(loop.period == 0, bracket(l.Session)), false // a fix may change it between two evictions
	case loop.period > 0 && l.Class().Is(diagnose.ProcessDied):
		outcome.Inferred = []string{say.Fitting(n, "crashed or was killed", "crashed or were killed")}
		return ": " + say.Fitting(n, "it ", "they ") + outcome.Inferred[0], true
	default:
		outcome.Inferred = []string{clause.predicate}
		return ": " + clause.String(), true
	}
}

// describeWhy lists the open causes if the headline names none, and else one that leaves the same traces.
func (losses Losses) describeWhy(outcome *diagnose.Outcome, loop Loop, n int) string {
	l := losses[0]

	var sentences []string
	if l.isFromLogOnly() {
		sentences = append(sentences, say.Upper(say.Fitting(len(losses), "", "for one of them, ")+l.describeLines())+".")
	}

	if outcome.NamesOpen {
		causes := l.listClauses(l.Class(), n)
		for _, other := range outcome.Alternatives {
			causes = append(causes, l.listClauses(other.Class, n)...)
		}
		sentences = append(sentences, joinEither(causes))

		mayBeScaleDown := losses.All(func(l *Loss) bool {
			return !l.isInGroupAgain() && l.repeated == nil && l.Pod.Ended == diagnose.Unknown && l.mayBe(diagnose.ProcessGone) && !l.mayHaveLeftNormally()
		})
		sentences = append(sentences, when(mayBeScaleDown && l.group.CountMembers() > 0, "A scale-down without LeaveGroup looks the same."))
	} else if other := l.nameLookAlike(); other != "" && len(outcome.Alternatives) > 0 {
		sentences = append(sentences, "It could also have been "+other+".")
		outcome.Facts = append(outcome.Facts, diagnose.FactText("look_alike", other))
	}

	if l.Row.Cause == diagnose.PollInterval {
		hasOtherTimer := slices.ContainsFunc(outcome.Alternatives, func(other diagnose.Alternative) bool { return !isDeploy(other) })
		sentences = append(sentences, loop.describeReason(!hasOtherTimer))
	}

	return say.Join(append(sentences, losses.describeOverruledAnswer())...)
}

// describeOverruledAnswer says why a card doesn't follow what a person found. People read the wrong pod's log at 3 a.m.
func (losses Losses) describeOverruledAnswer() string {
	answered := losses.keep(func(l *Loss) bool { return l.Answer.Trigger() != "" })
	if len(answered) == 0 || answered.Any(func(l *Loss) bool { return l.Answer.Trigger() == l.Row.Cause }) {
		return ""
	}

	l := answered[0]
	if l.Is(diagnose.RebalanceTimeout, diagnose.SickLeader) && l.Answer != eviction.SignPollTimeout {
		return "What the log shows also fits a consumer that holds up a rebalance, so I keep that cause."
	}

	return "The answer about its log doesn't fit what I measured: " + cmp.Or(l.exclude(l.Answer.Trigger()), l.Row.Because) + "."
}

func (g *Group) expectsEviction() bool { return g.departures.FindLoopEnd().After(g.now()) }

// DescribeAllBack says that the group has all its members again.
func (g *Group) DescribeAllBack() string {
	n := g.CountMembers()
	return say.Fitting(n, "its consumer is back", say.Fitting(n-1, "both", "all "+say.Count(n))+" consumers are back")
}
