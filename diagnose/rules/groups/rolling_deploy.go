package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A closed client commits, leaves, and its successor joins: a deploy, a restart, or a
// scale-in.
var rollingDeploy = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.RollingDeploy,
		Corroboration: []string{
			"the member count is back at its baseline",
			"lag does not keep rising",
			"LeaveGroup requests at the coordinator, with no other group that lost members",
		},
		Source:   "KIP-62 close(); measured: a closing Java consumer commits and leaves at once, 2 LeaveGroup requests for 2 pods, back in 2 s",
		Explains: []diagnose.Class{diagnose.RebalanceStorm},
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "first_leave_at", Unit: diagnose.UnitTime, Meaning: "when the first member left"},
			diagnose.FactSpec{Name: "stalled_at", Unit: diagnose.UnitTime, Meaning: "the last commit of a lone member that stalled before it left", Optional: true},
			diagnose.FactSpec{Name: "missing_members", Unit: diagnose.UnitCount, Meaning: "members still missing, 0 when all are back"},
			diagnose.FactSpec{Name: "static_restarts", Unit: diagnose.UnitCount, Meaning: "static members that took their id over within the session timeout: nobody left", Optional: true},
		),
	},
	silent:        true,
	judge:         judgeDeploys,
	otherwise:     "whether it left by itself isn't visible",
	finish:        finishDeploy,
	cause:         func(_ *loss, n int) clause { return clause{itOrThey(n), say.Fitting(n, "was", "were") + " restarted"} },
	describeCheck: leaveReason,
	missing:       leaveUnseen,
}

// silentBeforeLeaving says that it had been silent for a session timeout before it
// went. Where it left by itself that counts only if its poll limit had run out as well:
// a client may be closed at the end of a long batch.
func (l *loss) silentBeforeLeaving() bool {
	switch long := l.sil.known && l.session() > 0 && l.sil.lo >= l.silentAtLeast(); {
	case l.left(), l.mayHaveBeenClosed():
		return long && !l.tooSoonForPoll() && !l.noPollLimit()
	case l.s.classic():
		return !l.leave.blind && (long || l.matchesSession())
	default:
		return l.brokeRhythm()
	}
}

// mayHaveBeenClosed says that no session timer explains when it went, and that neighbours hide whether it left.
func (l *loss) mayHaveBeenClosed() bool {
	return l.s.busyLeaves && l.leave.answer == diagnose.Unknown && l.pastSession()
}

// keepHiddenClose leaves a restart as the last candidate where only a LeaveGroup request would tell
// it from an expired session, and neighbours hide that request.
func (l *loss) keepHiddenClose() {
	d := &l.decision
	i := slices.IndexFunc(d.views, func(v view) bool { return v.Class == diagnose.RollingDeploy && v.fit == excluded })
	if i < 0 || d.lossCause == nil || d.view(d.class()).fit == proven || !l.s.busyLeaves || l.leave.answer != diagnose.Unknown {
		return
	}
	l.leave.answer = diagnose.Yes
	then := weigh(l.matchClues()).view(diagnose.RollingDeploy)
	l.leave.answer = diagnose.Unknown
	if then.fit != excluded {
		d.views[i] = view{then.lossCause, possible, then.otherwise}
		d.rest = append(d.rest, d.views[i])
	}
}

// stalledBeforeLeaving says that it broke its rhythm for a session timeout, which no deploy explains.
func (l *loss) stalledBeforeLeaving() bool {
	return l.brokeRhythm() && l.session() > 0 && l.sil.lo >= l.silentAtLeast() || l.matchesSession()
}

// judgeDeploys: where nobody was lost since, a static member that took its instance id
// over was restarted, too.
func judgeDeploys(f *Membership) []diagnose.Outcome {
	return f.eachGroup(func(s *groupHistory) diagnose.Outcome {
		if _, churns := s.sign(diagnose.SignChurn); churns {
			return diagnose.Excluded("members leave within seconds of joining, again and again")
		}
		if s.restsByHabit() {
			return diagnose.Excluded("the group runs at times only")
		}
		if n := len(s.replaced); n > 0 && !s.lostBy(s.replaced[n-1].by) && len(s.decidedFor(diagnose.RollingDeploy)) == 0 {
			return s.staticRestart()
		}
		return s.judge(diagnose.RollingDeploy)
	})
}

// finishDeploy looks at all members that left by themselves. That is benign only while
// the count is back at its baseline, or will soon be: after that it ends as undecided
// (missingAfterLeave).
func finishDeploy(o diagnose.Outcome, decided []*loss) diagnose.Outcome {
	last := decided[len(decided)-1]
	s := last.s
	missing := max(0, s.baseline()-s.current())
	scaled := s.hasItsFormerMembers() // a deploy replaces members; scaling only adds some for a while
	if scaled {
		missing = 0
	}
	grace := time.Duration(s.f.Limits.DeployBaselineSeconds) * time.Second
	if missing > 0 && last.away() > grace {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: fmt.Sprintf("%s left and %s still missing %s later", say.Plural(len(decided), "member", "members"), say.Plural(missing, "is", "are"), say.Span(last.away()))}
	}
	o.Facts = append(o.Facts, deployFacts(decided, missing)...)
	there := s.current()
	o.Past = s.title() + " was redeployed"
	o.Headline = o.Past + "; " + allBack(there)
	o.Summary = "No member was evicted, and no record is lost."
	if s.busyErrors && !scaled && last.decision.view(diagnose.RemovedByAdmin).fit != excluded {
		o.Past, o.NamesOpen = s.title()+" rebalanced without a timeout", true
		o.Headline, o.Summary = o.Past+"; "+allBack(there), "Most likely a deploy or restart; a removal by an admin looks the same. No record is lost."
	}
	if scaled {
		o.Past = s.title() + " was scaled out and back in"
		o.Headline = o.Past
	}
	if health.IsJob(s.g, s.f.At()) && len(decided) == len(s.losses) && len(last.decision.rest) == 0 {
		o.Past = s.title() + " is a job whose consumers leave after each run"
		o.Headline, o.Summary = o.Past, "No record is lost."
	}
	if len(decided) == 1 && last.stalledBeforeLeaving() && !health.IsJob(s.g, s.f.At()) {
		o.Past = s.title() + ": a consumer stalled, then left"
		o.Headline, o.Urgency = o.Past, diagnose.Today
		o.Summary = "It committed nothing for " + say.Ago(last.sil.lo) + " before it was closed, as after a failed liveness probe. " + s.describeState(&o, decided, "it")
		o.Facts = append(o.Facts, diagnose.FactTime("stalled_at", last.sil.last))
		o.Missing = append(o.Missing, "why it stalled, and who stopped it")
	}
	if missing > 0 {
		o.Headline = fmt.Sprintf("%s is being redeployed; %s of %s consumers are there", s.title(), say.Count(there), say.Count(s.baseline()))
		o.Summary = "The others take over the partitions of their topics until then."
		if there == 0 {
			o.Headline, o.Summary = s.title()+" is being redeployed; it has no members yet", "Lag grows until a consumer is back."
		}
		o.Provisional = true
		o.NextLookSeconds = 60
		o.Decides = "Whether the member count is back at " + say.Count(s.baseline()) + " within " + say.Span(grace) + "."
	}
	o.Missing = append(o.Missing, s.lagUnseen()...)
	if grown := s.lagGrown(last.by); grown > s.f.Limits.LagGrowthRecords {
		o.Missing = append(o.Missing, fmt.Sprintf("falling lag: it has grown by %s since %s, which a deploy alone does not explain once it is over", say.Plural(grown, "record", "records"), say.Clock(last.by)))
	}
	return o
}

// hasItsFormerMembers reports whether the group has exactly the members that it had before the window.
func (s *groupHistory) hasItsFormerMembers() bool {
	first := slices.IndexFunc(s.seen, func(x listing) bool { return len(x.ids) > 0 })
	return first >= 0 && s.seen[first].from.Before(s.f.From()) && s.current() == len(s.seen[first].ids) && s.stillHasAll(s.seen[first].ids)
}

// lagUnseen is what is missing where nobody knows whether lag keeps rising.
func (s *groupHistory) lagUnseen() []string {
	if s.g.LagReading.Usable() && len(s.g.Lag) > 0 {
		return nil
	}
	return []string{"whether lag keeps rising: it was not read"}
}

func allBack(n int) string {
	switch n {
	case 1:
		return "its consumer is back"
	case 2:
		return "both consumers are back"
	default:
		return "all " + say.Count(n) + " consumers are back"
	}
}

func deployFacts(decided []*loss, missing int) []diagnose.Fact {
	var v facts.Values
	v.Time("first_leave_at", decided[0].by)
	v.Count("missing_members", missing)
	return v
}

// lagGrown is the growth of the group's lag since a moment, 0 when unknown.
func (s *groupHistory) lagGrown(since time.Time) int64 {
	i := slices.IndexFunc(s.g.Lag, func(p diagnose.LagPoint) bool { return !p.At.Before(since) })
	if i < 0 || !s.g.LagReading.Usable() {
		return 0
	}
	return s.g.Lag[len(s.g.Lag)-1].Total - s.g.Lag[i].Total
}

// staticRestart answers where nobody was lost and a static member's id changed:
// a process that restarts within its session timeout takes its instance id over
// without a rebalance, which is what static membership is for. Whether the old
// process still runs only the refused commits of a fenced one tell.
func (s *groupHistory) staticRestart() diagnose.Outcome {
	restarted := newLossScope(s.replaced)
	l := restarted[0]
	fenced := s.measureFencing()
	switch {
	case !fenced.known:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "a static member's id was replaced, and whether the old one was fenced is not visible", Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	case fenced.own > 0:
		return diagnose.Excluded("the process that had the instance id still runs: it was fenced")
	}
	b := s.coordinator()
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Scope: restarted.export(), Facts: append(restarted.facts(), deployFacts(s.replaced, max(0, s.baseline()-s.current()))...),
		Citations: []diagnose.Citation{restarted.citeMembers(), b.Cite(diagnose.SignalCommitFenced, fmt.Sprintf("no FENCED_INSTANCE_ID at broker %d since %s", b.ID, say.Clock(s.f.From())))},
	}
	if !s.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
	}
	o.Missing = append(o.Missing, s.lagUnseen()...)
	o.Facts = append(o.Facts, diagnose.Fact{Name: "static_restarts", Unit: diagnose.UnitCount, Number: float64(len(s.replaced))})
	o.Headline = say.Upper(restarted.formatCount()) + " of group " + s.g.ID + " restarted without a rebalance"
	o.Past, o.Summary = o.Headline, "No record is lost or late."
	if fenced.foreign > 0 {
		o.Citations, o.Decides = o.Citations[:1], "whether a consumer of this group logs FENCED_INSTANCE_ID"
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: "its coordinator fences somebody, but that didn't begin with these restarts"}}
	}
	if l.rec < 0 {
		// Between two looks a member may as well have been dropped and be back.
		o.Impact.Reprocessed = true
		o.Headline, o.NamesOpen, o.Urgency = "A consumer of group "+s.g.ID+" left and came back", true, diagnose.CanWait
		o.Past, o.Summary = o.Headline, "It restarted, or it was evicted and its last records were processed twice."
		o.Alternatives = []diagnose.Alternative{
			{Class: diagnose.PollIntervalStatic, Because: "a slow batch drops a static member, and it comes back with a new id as well"},
			{Class: diagnose.SessionTimeout, Because: "a member that froze comes back with a new id as well"},
		}
		o.Decides = "the client's log: “consumer poll timeout has expired” or “session timed out” = it was evicted"
	}
	return o
}
