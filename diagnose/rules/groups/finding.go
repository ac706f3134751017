package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// judgeGroups answers for this cause about every group that was asked about.
func (w *lossCause) judgeGroups(f *Membership) []diagnose.Outcome {
	if w.judge != nil {
		return w.judge(f)
	}
	return f.judgeEachGroup(func(s *groupHistory) diagnose.Outcome { return s.judgeCause(w.Class) })
}

// judgeCause answers for a loss cause: Yes where a loss was decided for it, No where
// a clue excludes it for every loss, Unknown where it is one of several candidates or
// where losses are not visible.
func (s *groupHistory) judgeCause(c diagnose.Class) diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "who left the group is not visible", Blind: blind}
	}
	if decided := s.listEvictions(c); len(decided) > 0 {
		return decided[0].decision.lossCause.buildOutcome(newLossScope(decided))
	}
	if len(s.losses) == 0 {
		return s.judgeWithoutLosses()
	}

	for _, l := range s.losses {
		if v := l.decision.assessmentOf(c); v.fit > unlikely || l.mayBeCausedBy(c) {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: l.explainAssessment(v), Blind: s.listUnreadSources(l)}
		}
	}

	for _, l := range s.losses { // not excluded, and too unlikely to ask for more sources
		if v := l.decision.assessmentOf(c); v.fit == unlikely {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: l.explainAssessment(v)}
		}
	}

	l, mixed := s.findGravestLoss()
	reason := l.decision.assessmentOf(c)
	if c == diagnose.PollInterval && l.isStatic() { // it never leaves, so only its own class says anything about its polls
		if static := l.decision.assessmentOf(diagnose.PollIntervalStatic); static.fit == excluded {
			reason = static
		}
	}

	because := l.explainAssessment(reason)
	if mixed {
		because = "at " + say.Clock(l.droppedBy) + ", " + because
	}

	return diagnose.Outcome{Answer: diagnose.No, Because: because}
}

// findGravestLoss returns the last loss of the most severe class, and whether there are losses of other classes.
func (s *groupHistory) findGravestLoss() (worst *loss, mixed bool) {
	most := -1
	for _, l := range s.losses {
		mixed = mixed || !l.decision.is(s.losses[0].decision.class())
		if e, _ := diagnose.Lookup(l.decision.class()); e.Severity >= most {
			worst = l
			most = e.Severity
		}
	}

	return worst, mixed
}

// judgeWithoutLosses excludes a cause only if a loss would have been seen.
func (s *groupHistory) judgeWithoutLosses() diagnose.Outcome {
	if s.baselineKnown() {
		return diagnose.Outcome{Answer: diagnose.No, Because: "no member was lost since " + say.Clock(s.facts.From())}
	}
	return diagnose.Outcome{
		Answer: diagnose.Unknown, Because: "who was a member before the window is not visible",
		Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
	}
}

// buildOutcome builds the finding about members that were lost for this cause.
func (w *lossCause) buildOutcome(lost lossScope) diagnose.Outcome {
	l := lost[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: l.droppedBy, Scope: lost.toScope(), Citations: lost.listCitations(w), Facts: lost.listFacts(),
		Missing: l.listMissingEvidence(w), Alternatives: lost.listAlternatives(),
	}

	switch {
	case len(o.Alternatives) > 0:
		o.Blind, o.Decides = l.history.listUnreadSources(l), w.describeCheck(l)
		if l.logsFormerCoordinator() {
			o.Decides = fmt.Sprintf("The log of broker %d, which didn't answer this consumer.", l.findSilentBroker())
		}
	case l.awaitsRejoin():
		o.Decides = "Whether it comes back."
	}

	if w.restarts { // the processes before the last are no further consumers to check
		o.Scope.Members = lost.keepLatest().toScope().Members
	}

	o.Facts = slices.Concat(o.Facts, l.listAdviceFacts(o.Alternatives), lost.listLogFacts())
	if w.ownFacts != nil {
		o.Facts = append(o.Facts, w.ownFacts(l)...)
	}

	p := l.history.findLoop(w)
	if w.byBatch {
		o.Facts = append(o.Facts, p.batchFacts()...)
	}

	if (p.ongoing && p.period > 0) || p.restartsBatch() {
		o.Facts = append(o.Facts, diagnose.Fact{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Number: cmp.Or(p.period, l.pollLimit()).Round(time.Second).Seconds()})
	}

	if p.period > 0 {
		o.Facts = append(o.Facts, diagnose.FactTime("first_at", p.losses[0].droppedBy))
	} else if before := l.findPreviousLoss(); w.restarts && before != nil && before.decision.is(w.Class) {
		o.Facts = append(o.Facts, diagnose.FactTime("first_at", before.droppedBy))
	}

	if l.endedInDeploy() {
		o.Facts = append(o.Facts, diagnose.FactTime("deployed_at", l.findLaterDeploy().droppedBy))
	}
	if w.returns && l.awaitsRejoin() && p.period == 0 {
		o.Provisional, o.NextLookSeconds = true, l.secondsToNextLook()
	}
	if w.finish != nil {
		return w.finish(o, l.history.lossesDecidedFor(w.Class))
	}

	if l.history.excuseSilentRestart(&o) {
		return o
	}

	w.writeCard(&o, lost)
	if lost.areHarmless() {
		o.Urgency = diagnose.CanWait
	}

	p.rewriteCard(&o, l)
	o.Timeline = l.buildTimeline(w, o)
	if w.lookAlike != nil && len(o.Alternatives) > 0 && !o.NamesOpen {
		if other := w.lookAlike(l); other != "" {
			o.Summary += " I can't tell that from " + other + "."
			o.Facts = append(o.Facts, diagnose.FactText("look_alike", other))
		}
	}

	if w.byBatch && len(o.Alternatives) == 0 && p.findBacklog() == diagnose.No {
		o.Summary += " It had no backlog before."
	}

	return o
}

// excuseSilentRestart words such a deploy as one, and reports whether it is. A group that is unwell afterwards gets no excuse.
func (s *groupHistory) excuseSilentRestart(o *diagnose.Outcome) bool {
	if !s.restartedSilently || s.facts.HealthOf(facts.OfGroup(s.group.ID)).State == diagnose.Unwell {
		return false
	}

	o.Past = s.title() + " was restarted"
	o.Urgency = diagnose.NothingToDo
	o.Headline = o.Past + "; " + describeAllBack(s.countMembers())
	o.Summary = "Its partitions may have waited for a session timeout."
	o.Alternatives = nil
	o.Decides = ""
	o.Blind = nil

	return true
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

// listAlternatives returns each other cause that is left open for one of the members. A log is given for one consumer,
// and what it states speaks for those that went alike.
func (lost lossScope) listAlternatives() []diagnose.Alternative {
	if slices.ContainsFunc(lost, func(l *loss) bool { return l.decision.isStated }) {
		return nil
	}

	var out []diagnose.Alternative
	for _, l := range lost {
		for _, a := range l.decision.alternatives {
			if !slices.ContainsFunc(out, func(b diagnose.Alternative) bool { return a.Class == b.Class }) {
				out = append(out, diagnose.Alternative{Class: a.Class, Because: l.explainAssessment(a)})
			}
		}
	}

	return out
}

// writeCard sets headline and summary: whom the group lost, why, and what that costs. The headline
// names the cause if it is the only or clearly the likeliest one; else the summary lists the candidates.
func (w *lossCause) writeCard(o *diagnose.Outcome, lost lossScope) {
	times := len(lost)
	lost = lost.keepLatest()
	o.Members = lost.listMemberLines()
	o.Impact.Reprocessed = true
	l := lost[0]
	n := len(lost)
	what := l.history.title() + " lost " + lost.formatCount()

	switch {
	case times == 1 && !l.isFromLogOnly() && l.rejoin == nil && l.history.countMembers() == 0 && lost.wentLast():
		what = l.history.title() + " lost its last consumer"
	case times > 1 && l.history.findLoop(w).period > 0: // a count would be of evictions, and fall as the window moves
		what = l.history.title() + " lost " + say.Fitting(n, "a consumer", "consumers") + " repeatedly"
	case times > 1 && n == 1:
		what += " " + say.Count(times) + " times"
	}

	causes := l.listOpenCauses(o.Alternatives, n)
	state, cost := w.describeEffects(o, lost)
	switch {
	case l.hasOpenReason():
	case len(causes) == 1 && len(o.Alternatives) > 0, len(causes) == 1 && w.rare && l.decision.assessmentOf(w.Class).fit == possible: // it is only what is left
		o.Past = what + ": " + causes[0].hedge().String()
		o.Headline = o.Past
		o.Summary = strings.TrimSpace(state + " " + cost)
		o.Hedged = true
		return
	case len(causes) == 1:
		o.Past = what + ": " + causes[0].String()
		o.Headline = o.Past
		o.Summary = strings.TrimSpace(state + " " + cost)
		return
	case l.hasClearFavourite():
		o.Past = what + ": " + causes[0].hedge().String()
		o.Headline = o.Past
		o.Summary = state
		o.Hedged = true
		return
	}

	o.Past = what
	o.Headline = what
	o.NamesOpen = true

	if l.missedHeartbeats() {
		o.Past += ": " + l.describeExpiry()
		o.Headline = o.Past
	} else if n == 1 && l.rejoin != nil && l.rejoin.at.Sub(l.droppedBy) >= time.Second && l.findLaterAbsence() == nil {
		o.Headline = what + "; it " + l.nameReturn() + " " + say.Ago(l.rejoin.at.Sub(l.droppedBy)) + " later"
		state = cost
		if lag := l.history.formatHarmlessLag(); lag != "" {
			state = "The group has recovered: lag is " + lag + "."
		}
	}

	if l.isFromLogOnly() && len(causes) > maxCauses { // the class is named as likely, so its cause isn't unknown
		o.Summary = state + " Most likely " + say.Lower(strings.TrimPrefix(listEither(causes[:maxCauses]), "Either "))
		return
	}

	o.Summary = strings.TrimSpace(state + " " + listEither(causes))
	if lost.mayBeScaleDown() {
		o.Summary += " A scale-down without LeaveGroup looks the same."
	}
}

// mayBeScaleDown reports whether the members are gone from a group that runs on, and nothing shows why their processes ended.
func (lost lossScope) mayBeScaleDown() bool {
	return lost[0].history.countMembers() > 0 && !slices.ContainsFunc(lost, func(l *loss) bool {
		return l.rejoin != nil || l.wasReplaced() || l.pod.ended != diagnose.Unknown || !l.mayBeCausedBy(diagnose.ProcessGone)
	})
}

// describeEffects returns a sentence on the group's state now, and one on records that may be processed twice.
func (w *lossCause) describeEffects(o *diagnose.Outcome, lost lossScope) (state, cost string) {
	l := lost[0]
	who := "it"
	if l.isFromLogOnly() { // no line tells what came of it
		return say.Upper(say.Fitting(len(lost), "", "for the first, ")+l.explainAssessment(l.decision.assessmentOf(w.Class))) + ".", ""
	}

	if len(o.Alternatives) == 0 && w.describeWait == nil {
		who = l.name() // the step is then a fix, which names nobody
	}

	state = l.history.describeState(o, lost, who)
	if w.describeWait != nil && o.Urgency != diagnose.ActNow {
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

	if len(o.Scope.Partitions) <= maxNamedPartitions {
		o.Citations[0].Value += say.Fitting(len(lost), "; it held ", "; they held ") + held
	}

	return state, "Uncommitted records of " + held + " may be processed twice."
}

// hasClearFavourite reports whether the decided cause fits better than every alternative. A cause
// of missed heartbeats never does: from the broker these look the same.
func (l *loss) hasClearFavourite() bool {
	d := l.decision
	fitsBest := len(d.alternatives) > 0 && d.alternatives[0].fit < d.assessmentOf(d.class()).fit
	mayHaveLived := d.is(diagnose.ProcessReplaced) && l.mayHaveSucceededItself()

	return fitsBest && !d.contested && !mayHaveLived && !slices.Contains(noHeartbeats, d.class())
}

// describeState says whether the lost members are back and who reads their partitions, and sets the urgency if
// nobody does. who is what to call a single member.
func (s *groupHistory) describeState(o *diagnose.Outcome, lost lossScope, who string) string {
	n, away := len(lost), len(lost)-lost.countRejoined()
	state := lost.describeReturn(who)
	gone := say.Upper(state)
	lag := s.formatHarmlessLag()
	absent := lost[0].findLaterAbsence()
	total, isKnown := health.FormatLag(timeline.Of(s.facts, s.group))

	switch now := s.countMembers(); {
	case n == 1 && absent != nil:
		return gone + ", but has been gone again since " + say.Clock(absent.droppedBy) + "."
	case away == 0 && isKnown && timeline.Of(s.facts, s.group).MeasureWait() >= timeline.OutageWait:
		return gone + ", but lag is " + total + "."
	case away == 0 && lag != "" && !s.hasOldRecords():
		return "Recovered: " + state + "; lag is " + lag + "."
	case away == 0:
		return gone + "."
	case now == 0 && lost[0].endedInDeploy():
		return gone + "; the others were closed later, as in a deploy."
	case now == 0 && !lost.wentLast():
		return gone + "; the others were lost later."
	case now == 0 && s.hadNothingToRead(lost):
		o.Urgency = diagnose.Today
		return "The group has no members now, and no lag."
	case now == 0:
		o.Urgency = diagnose.ActNow
		if isKnown && s.group.Progress.Usable() {
			return "The group has no members now; lag is " + total + "."
		}
		return "The group has no members now, so its lag grows."
	case now > 0 && !slices.ContainsFunc(lost, func(x *loss) bool { return x.rejoin == nil && !x.wasReplaced() }):
		words := say.Fitting(n, "A new process joined in its place", "New processes joined in their place")
		if lag != "" {
			words += ", and lag is " + lag
		}
		return words + "."
	case now > 0 && lag != "" && !lost[0].hasSurvivors():
		return gone + "; " + say.Fitting(now, "a new consumer has", "new consumers have") + " taken over, with lag " + lag + "."
	case now > 0 && lag != "" && s.hasOldRecords():
		return gone + "; the others have taken over, with lag " + lag + "."
	case now > 0 && lag != "":
		return gone + "; the others keep up, with lag " + lag + "."
	case now > 0 && s.hasStoppedAsWhole():
		return gone + "; no other consumer commits."
	case now > 0 && s.isRebalancing():
		return gone + "; the rebalance isn't complete yet."
	case now > 0 && !lost[0].hasSurvivors():
		return gone + "; the group has " + say.Plural(now, "consumer", "consumers") + " now."
	case now > 0:
		return gone + "; the others were assigned " + say.Fitting(n, "its", "their") + " partitions."
	default:
		return gone + "."
	}
}

// nameReturn is the verb for the member's return, which must exist. A restarted process has the same client id
// and host, so "rejoined" needs a sign that the old one ran on.
func (l *loss) nameReturn() string {
	mayBeAnother := l.rejoin.elsewhere || l.pod.ended == diagnose.Yes || l.decision.is(diagnose.ProcessGone) || l.decision.is(diagnose.ProcessReplaced)
	keepsID := l.protocol() == "consumer"
	if l.rejoin.sameID || (!mayBeAnother && !keepsID && (l.usedOldID() || l.rejoinedOnExpiry())) {
		return "rejoined"
	}
	return "returned"
}

// describeReturn says whether the lost members are back. who is what to call a single one.
func (lost lossScope) describeReturn(who string) string {
	n, away := len(lost), len(lost)-lost.countRejoined()
	switch {
	case n == 1 && away == 0:
		return who + " " + lost[0].nameReturn() + " at " + say.Clock(lost[0].rejoin.at)
	case n == 1:
		return who + " has been gone since " + say.Clock(lost[0].droppedBy)
	case away == 0:
		return say.Fitting(n-1, "both", "all") + " are back"
	case away == n:
		return say.Fitting(n-1, "neither", "none") + " is back"
	}

	return say.Count(away) + " of " + say.Count(n) + say.Fitting(away, " isn't", " aren't") + " back"
}

// formatHarmlessLag returns the group's lag if it was measured and lost members are its only trouble, else
// nothing.
func (s *groupHistory) formatHarmlessLag() string {
	h := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	if !s.group.Progress.Usable() || h.State == diagnose.HealthUnknown || slices.ContainsFunc(h.Signs, func(x diagnose.Sign) bool {
		return x.Kind != diagnose.SignMembersLost && (x.Kind != diagnose.SignChurn || x.Records > 0)
	}) {
		return ""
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

// hadNothingToRead reports whether the lost members held no partitions, and the group has no lag.
func (s *groupHistory) hadNothingToRead(lost lossScope) bool {
	last, _ := history.LastLag(s.group)
	return s.group.LagReading.Usable() && last.Total == 0 &&
		len(lost.listPartitions()) == 0
}

// secondsToNextLook is the time until the member has been gone for two session timeouts, between 15 s and 2 min.
func (l *loss) secondsToNextLook() int {
	left := 2*l.sessionTimeout() - l.timeSinceDrop()
	return int(min(max(left.Seconds()+1, 15), 120))
}

// listCitations returns the observations behind a finding, strongest first. w adds those of a class, and may be
// nil.
func (lost lossScope) listCitations(w *lossCause) []diagnose.Citation {
	l, out := lost[0], []diagnose.Citation{lost.citeMembers()}
	if w != nil && w.cites != nil {
		out = append(out, w.cites(l)...)
	}

	out = append(out, l.pod.cites...)
	if l.silence.known {
		out = append(out, l.citeLastCommit())
	}

	for _, v := range [...]signalView{l.leave, l.oldIDUse} {
		if v.answer != diagnose.Unknown || !l.history.noisyErrors {
			out = append(out, v.cite)
		}
	}

	if l.rejoin != nil {
		out = append(out, l.citeRejoin())
	}

	out = append(out, l.client.cite, l.coordinator.cite, l.gc.cite)
	out = append(out, l.citeOwnLogLines()...)

	return slices.DeleteFunc(out, func(c diagnose.Citation) bool { return c.Path == "" })
}

// citeRejoin cites the member's return, which must exist.
func (l *loss) citeRejoin() diagnose.Citation {
	v := "it " + l.nameReturn() + " after " + say.Seconds(l.rejoin.at.Sub(l.droppedBy))
	if l.rejoin.elsewhere {
		v += ", on another host"
	}
	return facts.Cite(l.rejoin.path, v, l.rejoin.reading)
}

// listMissingEvidence names what would confirm the cause and wasn't seen.
func (l *loss) listMissingEvidence(w *lossCause) []string {
	// The client's or the coordinator's own word on this loss needs no counter, and no earlier record.
	switch {
	case w.byBatch && l.logsPollLimit():
		return noteRejoinUnknown(l)
	case w.Class == diagnose.JoinSyncRace && l.hasLogLine(diagnose.LogPendingSync):
		return nil
	}

	var out []string
	if !l.history.baselineKnown() {
		out = append(out, "earlier members: no record from before the window, and I had not watched all of it")
	}

	if l.oldIDUse.answer == diagnose.Unknown && l.oldIDUse.why != "" && !w.silent && l.logShowsProcessRan() == diagnose.Unknown {
		out = append(out, logUnseen+"whether its process outlived the eviction is open, as "+l.oldIDUse.why)
	}
	if l.sentLeave() && !l.history.facts.Evidence.Watcher.Usable() {
		out = append(out, "who sent the LeaveGroup request: I wasn't watching the other groups")
	}
	if w.missing != nil {
		out = append(out, w.missing(l)...)
	}

	return out
}

// listUnreadSources returns the sources that weren't read and could have told the causes of a loss apart.
func (s *groupHistory) listUnreadSources(l *loss) []diagnose.Need {
	var out []diagnose.Need
	if (l.leave.unreadable && s.isClassic()) || l.oldIDUse.unreadable {
		out = append(out, diagnose.NeedBrokerMetrics)
	}

	if !s.hasRecords() {
		out = append(out, diagnose.NeedOffsets)
	}
	if l.processFroze() == diagnose.Unknown && l.exceededPollLimit() == diagnose.Unknown {
		out = append(out, diagnose.NeedClientMetrics)
	}

	out = append(out, diagnose.NeedWatcher)
	return slices.DeleteFunc(out, func(n diagnose.Need) bool {
		return s.facts.NeedReading(n, facts.OfGroup(s.group.ID)).Usable()
	})
}

// buildLogOutcome builds the finding about members whose loss only a log shows. It claims nothing that no line
// says.
func (w *lossCause) buildLogOutcome(lost lossScope) diagnose.Outcome {
	l := lost[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Scope: lost.toScope(), Citations: l.citeOwnLogLines(), Alternatives: l.listAlternatives(), Missing: []string{text.OnlyText}, Decides: "whether it comes back",
	}

	if len(o.Alternatives) > 0 {
		o.Decides = l.nameMissingLog()
	}

	w.writeCard(&o, lost)
	var v facts.Values
	v.Text("member", cmp.Or(l.member.ID, l.member.ClientID))
	v.Text("who", l.shortName())
	v.Text("client_id", l.member.ClientID)
	v.Text("instance_id", l.member.InstanceID)
	v.Library(l.findLibrary())
	v.Text("framework", l.findFramework())
	v.Time("dropped_at", l.droppedBy)
	v.Count("lost_members", len(lost))
	o.Facts = slices.Concat(v, l.listAdviceFacts(o.Alternatives), lost.listLogFacts())

	return o
}

// describeCheck says where to look to settle an undecided loss: the check of the first candidate from another
// family than the likeliest one's.
func (d decision) describeCheck(l *loss) string {
	if len(d.alternatives) == 0 {
		return "the broker's log around " + say.Clock(l.droppedBy)
	}

	for _, v := range d.alternatives {
		if v.family() != d.alternatives[0].family() {
			return v.lossCause.describeCheck(l)
		}
	}

	return d.alternatives[0].lossCause.describeCheck(l)
}
