package groups

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func (w *lossCause) answers(f *Membership) []diagnose.Outcome {
	if w.judge != nil {
		return w.judge(f)
	}
	return f.eachGroup(func(s *groupHistory) diagnose.Outcome { return s.judge(w.Class) })
}

// judge answers for a loss cause: Yes where a loss was decided for it, No where
// a clue excludes it for every loss, Unknown where it is one of several candidates or
// where losses are not visible.
func (s *groupHistory) judge(c diagnose.Class) diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "who left the group is not visible", Blind: blind}
	}
	if decided := s.decidedFor(c); len(decided) > 0 {
		return decided[0].decision.lossCause.found(newLossScope(decided))
	}
	if len(s.losses) == 0 {
		return s.nobodyLost()
	}
	for _, l := range s.losses {
		if v := l.decision.view(c); v.fit != excluded {
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: l.because(v), Blind: s.blindFor(l)}
		}
	}
	l, mixed := s.gravest()
	because := l.because(l.decision.view(c))
	if mixed {
		because += ", for the loss at " + say.Clock(l.by)
	}
	return diagnose.Outcome{Answer: diagnose.No, Because: because}
}

// gravest is the last loss of the gravest kind, which the first finding is about;
// mixed says that there are losses of other kinds, so that a reason has to say
// which it means.
func (s *groupHistory) gravest() (worst *loss, mixed bool) {
	most := -1
	for _, l := range s.losses {
		mixed = mixed || !l.decision.is(s.losses[0].decision.class())
		if e, _ := diagnose.Lookup(l.decision.class()); e.Severity >= most {
			worst, most = l, e.Severity
		}
	}
	return worst, mixed
}

// nobodyLost: no loss was seen. That only excludes anything if it would have
// been seen.
func (s *groupHistory) nobodyLost() diagnose.Outcome {
	if s.baselineKnown() {
		return diagnose.Outcome{Answer: diagnose.No, Because: "no member was lost since " + say.Clock(s.f.From())}
	}
	return diagnose.Outcome{
		Answer: diagnose.Unknown, Because: "who was a member before the window is not visible",
		Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
	}
}

// found builds the finding about members that were lost for this cause.
func (w *lossCause) found(lost lossScope) diagnose.Outcome {
	l := lost[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: l.by, Scope: lost.export(), Citations: lost.citations(w), Facts: lost.facts(),
		Missing: l.missing(w), Alternatives: lost.listAlternatives(),
	}
	switch {
	case len(o.Alternatives) > 0:
		o.Blind, o.Decides = l.s.blindFor(l), w.describeCheck(l)
	case l.back == nil:
		o.Decides = "Whether it comes back."
	}
	if w.own != nil {
		o.Facts = append(o.Facts, w.own(l)...)
	}
	p := l.s.findLoop(w)
	if w.byBatch {
		o.Facts = append(o.Facts, p.batchFacts()...)
	}
	if p.lasts && p.period > 0 || p.restartsBatch() {
		o.Facts = append(o.Facts, diagnose.Fact{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Number: cmp.Or(p.period, l.pollLimit()).Round(time.Second).Seconds()})
	}
	if l.endedInDeploy() {
		o.Facts = append(o.Facts, diagnose.FactTime("deployed_at", l.findLaterDeploy().by))
	}
	if w.returns && l.back == nil && p.period == 0 {
		o.Provisional, o.NextLookSeconds = true, l.nextLook()
	}
	if w.finish != nil {
		return w.finish(o, l.s.decidedFor(w.Class))
	}
	w.writeCard(&o, lost)
	p.rewriteCard(&o, l)
	o.Timeline = l.buildTimeline(w, o)
	if w.byBatch && len(o.Alternatives) == 0 && p.findBacklog() == diagnose.No {
		o.Summary += " It had no backlog then."
	}
	return o
}

// listAlternatives returns each other cause that is left open for one of the members.
func (lost lossScope) listAlternatives() []diagnose.Alternative {
	var out []diagnose.Alternative
	for _, l := range lost {
		for _, a := range l.alternatives() {
			if !slices.ContainsFunc(out, func(b diagnose.Alternative) bool { return a.Class == b.Class }) {
				out = append(out, a)
			}
		}
	}
	return out
}

// writeCard sets headline and summary: whom the group lost, why, and what that costs. The headline
// names the cause if it is the only or clearly the likeliest one; else the summary lists the candidates.
func (w *lossCause) writeCard(o *diagnose.Outcome, lost lossScope) {
	o.Members, o.Impact.Reprocessed = lost.listMemberLines(), true
	l, n := lost[0], len(lost)
	what := l.s.title() + " lost " + lost.formatCount()
	if n == 1 && !l.logged() && l.back == nil && l.s.current() == 0 {
		what = l.s.title() + " lost its last consumer"
	} else if n > 1 && l.s.findLoop(w).period > 0 { // a count would be of evictions, and fall as the window moves
		what = l.s.title() + " lost consumers repeatedly"
	}
	causes := []clause{w.cause(l, n)}
	for _, a := range o.Alternatives {
		causes = append(causes, l.decision.view(a.Class).cause(l, n))
	}
	state, cost := w.describeEffects(o, lost)
	switch {
	case len(causes) == 1:
		o.Past = what + ": " + causes[0].String()
		o.Headline, o.Summary = o.Past, strings.TrimSpace(state+" "+cost)
		return
	case l.hasClearFavourite():
		o.Past = what + ": " + causes[0].hedge().String()
		o.Headline, o.Summary, o.Hedged = o.Past, state, true
		return
	}
	o.Past, o.Headline, o.NamesOpen = what, what, true
	if l.surelyMissedHeartbeats() {
		o.Past += l.fill(": no heartbeat within the session timeout ({session})")
		o.Headline = o.Past
	} else if n == 1 && l.back != nil && l.back.at.Sub(l.by) >= time.Second {
		o.Headline, state = what+"; it rejoined "+say.Ago(l.back.at.Sub(l.by))+" later", cost
		if lag := l.s.formatHarmlessLag(); lag != "" {
			state = "The group has recovered: lag is " + lag + "."
		}
	}
	o.Summary = strings.TrimSpace(state + " " + listEither(causes))
}

// describeEffects returns a sentence on the group's state now, and one on records that may be processed twice.
func (w *lossCause) describeEffects(o *diagnose.Outcome, lost lossScope) (state, cost string) {
	l, who := lost[0], "it"
	if l.logged() { // no line tells what came of it
		return say.Upper(l.because(l.decision.view(w.Class))) + ".", ""
	}
	if len(o.Alternatives) == 0 && w.describeWait == nil {
		who = l.name() // the step is then a fix, which names nobody
	}
	state = l.s.describeState(o, lost, who)
	if w.describeWait != nil && o.Urgency != diagnose.ActNow {
		wait, takeover := w.describeWait(l)
		if l.back != nil {
			return state + " " + wait + ".", ""
		}
		if l.s.current() > 0 {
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
	fitsBest := len(d.rest) > 0 && d.rest[0].fit < d.view(d.class()).fit
	return fitsBest && !d.contested && !l.logged() && !slices.Contains(noHeartbeats, d.class())
}

// surelyMissedHeartbeats reports whether the member's session expired, and max.poll.interval.ms had no part in it.
func (l *loss) surelyMissedHeartbeats() bool {
	pollFit := l.decision.view(diagnose.PollInterval).fit
	polledInTime := pollFit == excluded || pollFit < fits && l.polledUntilSilent()
	return polledInTime && l.wasSilentForSession() && slices.Contains(noHeartbeats, l.decision.class())
}

// describeState says whether the lost members are back, and who reads their partitions. It is
// urgent where nobody does. who is what to call a single one.
func (s *groupHistory) describeState(o *diagnose.Outcome, lost lossScope, who string) string {
	n, away := len(lost), len(lost)-lost.countRejoined()
	state := lost.describeReturn(who)
	gone := say.Upper(state)
	lag := s.formatHarmlessLag()
	switch now := s.current(); {
	case away == 0 && lag != "":
		return "Recovered: " + state + ", and lag is " + lag + "."
	case away == 0:
		return gone + "."
	case now == 0 && lost[0].endedInDeploy():
		return gone + "; the others were closed later, as in a deploy."
	case now == 0 && s.idle(lost):
		o.Urgency = diagnose.Today
		return "The group has no members now, and no lag."
	case now == 0:
		o.Urgency = diagnose.ActNow
		if total, known := health.FormatLag(s.g, s.f.At()); known && s.g.Progress.Usable() {
			return "Nothing is being consumed; lag is " + total + "."
		}
		return "The group has no members now, so its lag grows."
	case now > 0 && !slices.ContainsFunc(lost, func(x *loss) bool { return x.back == nil && !x.replaced() }):
		words := say.Fitting(n, "A new process joined in its place", "New processes joined in their place")
		if lag != "" {
			words += ", and lag is " + lag
		}
		return words + "."
	case now > 0 && lag != "":
		return gone + "; the others keep up, with lag " + lag + "."
	case now > 0:
		return gone + "; the others took over " + say.Fitting(n, "its", "their") + " partitions."
	default:
		return gone + "."
	}
}

// describeReturn says whether the lost members are back. who is what to call a single one.
func (lost lossScope) describeReturn(who string) string {
	n, away := len(lost), len(lost)-lost.countRejoined()
	switch {
	case n == 1 && away == 0:
		return who + " rejoined at " + say.Clock(lost[0].back.at)
	case n == 1:
		return who + " has been gone since " + say.Clock(lost[0].by)
	case away == 0:
		return say.Fitting(n-1, "both", "all") + " have rejoined"
	case away == n:
		return say.Fitting(n-1, "neither", "none") + " has rejoined"
	}
	return say.Count(away) + " of " + say.Count(n) + say.Fitting(away, " hasn't", " haven't") + " rejoined"
}

// formatHarmlessLag is empty unless the lag was measured and membership is the group's only trouble.
func (s *groupHistory) formatHarmlessLag() string {
	h := s.f.HealthOf(facts.OfGroup(s.g.ID))
	if !s.g.Progress.Usable() || h.State == diagnose.HealthUnknown || slices.ContainsFunc(h.Signs, func(x diagnose.Sign) bool {
		return x.Kind != diagnose.SignMembersLost && (x.Kind != diagnose.SignChurn || x.Records > 0)
	}) {
		return ""
	}
	lag, _ := health.FormatLag(s.g, s.f.At())
	return lag
}

// idle says that the lost members had nothing to read, and that no record waits.
func (s *groupHistory) idle(lost lossScope) bool {
	n := len(s.g.Lag)
	return s.g.LagReading.Usable() && (n == 0 || s.g.Lag[n-1].Total == 0) &&
		len(lost.listPartitions()) == 0
}

// nextLook is when time will have told whether a member that is away is gone.
func (l *loss) nextLook() int {
	left := 2*l.session() - l.away()
	return int(min(max(left.Seconds()+1, 15), 120))
}

// citations are the observations behind a finding, strongest first. Without a class
// they are what every loss has.
func (lost lossScope) citations(w *lossCause) []diagnose.Citation {
	l, out := lost[0], []diagnose.Citation{lost.citeMembers()}
	if w != nil && w.cites != nil {
		out = append(out, w.cites(l)...)
	}
	out = append(out, l.pod.cites...)
	if l.sil.known {
		out = append(out, l.silenceCitation())
	}
	for _, v := range [...]signalView{l.leave, l.called} {
		if v.answer != diagnose.Unknown || !l.s.busyErrors {
			out = append(out, v.cite)
		}
	}
	if l.back != nil {
		out = append(out, l.returnCitation())
	}
	out = append(out, l.client.cite, l.coord.cite, l.gc.cite)
	out = append(out, l.logCitations()...)
	return slices.DeleteFunc(out, func(c diagnose.Citation) bool { return c.Path == "" })
}

func (l *loss) silenceCitation() diagnose.Citation {
	v := "its last commit was " + l.sil.before()
	if l.session() > 0 {
		v += "; session.timeout.ms " + say.Seconds(l.session())
	}
	if l.pollLimit() > 0 && !l.noPollLimit() {
		v += ", max.poll.interval.ms " + say.Seconds(l.pollLimit())
	}
	return facts.Cite(diagnose.PathOfGroup(l.s.g.ID, fmt.Sprintf("history.commits[%d]", l.sil.commit)), v, l.s.g.History.Reading)
}

func (l *loss) returnCitation() diagnose.Citation {
	v := "it rejoined after " + say.Seconds(l.back.at.Sub(l.by))
	if l.back.elsewhere {
		v += ", on another host"
	}
	return facts.Cite(l.back.path, v, l.back.reading)
}

// logUnseen begins what a counter left open: the log is where a person can settle it.
const logUnseen = "the consumer's log, which would confirm this: "

// missing names corroboration that was not seen.
func (l *loss) missing(w *lossCause) []string {
	var out []string
	if !l.s.baselineKnown() {
		out = append(out, "earlier members: no record from before the window, and I had not watched all of it")
	}
	if w.Class == diagnose.PollInterval && l.logsPollLimit() { // its own word needs no counter
		return append(out, returnUnseen(l)...)
	}
	if l.called.answer == diagnose.Unknown && l.called.why != "" && !w.silent && l.logsRunning() == diagnose.Unknown {
		out = append(out, logUnseen+"whether its process outlived the eviction is open, as "+l.called.why)
	}
	if l.left() && !l.s.f.Evidence.Watcher.Usable() {
		out = append(out, "who sent the LeaveGroup request: I wasn't watching the other groups")
	}
	if w.missing != nil {
		out = append(out, w.missing(l)...)
	}
	return out
}

// blindFor lists the sections whose absence keeps alternatives of a loss open.
func (s *groupHistory) blindFor(l *loss) []diagnose.Need {
	var out []diagnose.Need
	if l.leave.blind && s.classic() || l.called.blind {
		out = append(out, diagnose.NeedBrokerMetrics)
	}
	if !s.hasRecords() {
		out = append(out, diagnose.NeedOffsets)
	}
	if l.stoodStill() == diagnose.Unknown && l.overslept() == diagnose.Unknown {
		out = append(out, diagnose.NeedClientMetrics)
	}
	out = append(out, diagnose.NeedWatcher)
	return slices.DeleteFunc(out, func(n diagnose.Need) bool {
		return s.f.NeedReading(n, facts.OfGroup(s.g.ID)).Usable()
	})
}

// foundInLog builds the finding about losses of this class that only a log tells of. It
// says what settled it and nothing that no line shows.
func (w *lossCause) foundInLog(lost lossScope) diagnose.Outcome {
	l := lost[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Scope: lost.export(), Citations: lost.citeLogLines(), Alternatives: l.alternatives(), Missing: []string{text.OnlyText}, Decides: "whether it comes back",
	}
	if len(o.Alternatives) > 0 {
		o.Decides = l.otherSide()
	}
	w.writeCard(&o, lost)
	var v facts.Values
	v.Text("member", cmp.Or(l.m.ID, l.m.ClientID))
	v.Text("who", l.shortName())
	v.Text("client_id", l.m.ClientID)
	v.Text("instance_id", l.m.InstanceID)
	v.Library(l.library())
	v.Time("dropped_at", l.by)
	v.Count("lost_members", len(lost))
	o.Facts = v
	return o
}

// firstNames lists at most six names.
func firstNames(names []string) string {
	const most = 6
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:most], ", ") + fmt.Sprintf(", %d more", len(names)-most)
}

// because says what settles a view.
func (l *loss) because(v view) string { return l.fill(v.because) }

// alternatives are the other classes that the clues leave.
func (l *loss) alternatives() []diagnose.Alternative {
	out := []diagnose.Alternative{}
	for _, v := range l.decision.rest {
		out = append(out, diagnose.Alternative{Class: v.Class, Because: l.because(v)})
	}
	return out
}

// describeCheck names what would settle an undecided loss: where to read whether it was the first
// candidate of another family than the likeliest one's.
func (d decision) describeCheck(l *loss) string {
	if len(d.rest) == 0 {
		return "the broker's log around " + say.Clock(l.by)
	}
	for _, v := range d.rest {
		if v.family() != d.rest[0].family() {
			return v.lossCause.describeCheck(l)
		}
	}
	return d.rest[0].lossCause.describeCheck(l)
}

// number is a name in braces, bracket the words in brackets around some.
var (
	number  = regexp.MustCompile(`\{(\w+)\}`)
	bracket = regexp.MustCompile(` \([^()]*\{[^()]*\)`)
)

// fill writes an observation with the numbers of a loss. Brackets go where one of theirs
// is not known.
func (l *loss) fill(says string) string {
	return bracket.ReplaceAllStringFunc(says, func(s string) string {
		known := true
		s = number.ReplaceAllStringFunc(s, func(name string) string {
			v := l.number(name[1 : len(name)-1])
			known = known && v != ""
			return v
		})
		if !known {
			return ""
		}
		return s
	})
}

// number is a value that observations name; empty where it is not known.
func (l *loss) number(name string) string {
	switch name {
	case "leaves":
		return l.leave.cite.Value
	case "silence":
		if l.sil.known {
			return l.sil.words()
		}
	case "session":
		if l.session() > 0 {
			return say.Seconds(l.session())
		}
	case "limit":
		if l.rebalance() > 0 {
			return say.Seconds(l.rebalance())
		}
	case "poll":
		if l.pollLimit() > 0 {
			return say.Seconds(l.pollLimit())
		}
	case "listed":
		return say.Seconds(l.wait.held)
	case "still":
		return say.Seconds(l.still.length)
	case "polls":
		return say.Seconds(l.client.longest())
	case "away":
		return say.Span(l.away())
	case "joined":
		return say.Seconds(l.pendingHigh())
	case "library":
		return l.libraryWords()
	case "pod":
		return l.pod.words
	case "coordinator":
		return l.coord.why
	case "rebirth":
		return l.s.Rebirth.cite.Value
	}
	return ""
}
