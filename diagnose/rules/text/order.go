package text

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// sameEvent is how far apart the lines of one restart or one lost member are.
	sameEvent = time.Minute
	// staleAfter is how much older than another a trouble must be to stand behind it.
	staleAfter = 10 * time.Minute
)

// logged is a finding with the time of its last line, zero where lines carry none.
type logged struct {
	diagnose.Finding
	last time.Time
}

// Order adds the log's errors to what the rules found, and puts the worst of what is recent
// first. What is harmless comes last, however new it is.
func (s *Log) Order(found []diagnose.Finding) []diagnose.Finding {
	var all []logged
	for _, f := range found {
		all = append(all, logged{f, s.findLastLine(f)})
	}

	left := slices.DeleteFunc(s.listTroubles(), func(l *errorLines) bool {
		return slices.ContainsFunc(all, func(f logged) bool {
			return l.belongsTo(f) && (f.Class != diagnose.RollingDeploy || !s.precedesStop(l))
		})
	})

	// A consumer that an error ends closes on its way out, and that is no deploy.
	all = slices.DeleteFunc(all, func(f logged) bool {
		return f.Class == diagnose.RollingDeploy && slices.ContainsFunc(left, func(l *errorLines) bool { return l.last.Sub(f.last).Abs() < sameEvent })
	})
	all = dropOldDeploys(append(all, s.describeTroubles(left)...))
	var newest time.Time

	for _, f := range all {
		if f.Urgency.Exceeds(diagnose.CanWait) {
			newest = timeline.Later(newest, f.last)
		}
	}

	slices.SortStableFunc(all, func(a, b logged) int { return cmp.Compare(a.rankByUrgency(newest), b.rankByUrgency(newest)) })
	var out []diagnose.Finding
	for _, f := range all {
		out = append(out, s.doubtDeploy(f.Finding))
	}

	return out
}

// dropOldDeploys leaves out the harmless deploys that were over long before something else happened.
func dropOldDeploys(all []logged) []logged {
	var newest time.Time
	for _, f := range all {
		newest = timeline.Later(newest, f.last)
	}

	return slices.DeleteFunc(all, func(f logged) bool {
		isOld := !f.last.IsZero() && newest.Sub(f.last) > episodePause
		return isOld && f.Class == diagnose.RollingDeploy && !f.Urgency.Exceeds(diagnose.CanWait)
	})
}

// precedesStop reports whether an unknown error came before a consumer stopped for good, and so may be the reason.
func (s *Log) precedesStop(lines *errorLines) bool {
	isUnknownError := lines.severe && lines.Kind == diagnose.LogOtherError
	if !isUnknownError || lines.ID == logs.WhileStopping {
		return false
	}

	asked := s.selectAskedLines()
	stopKinds := append([]diagnose.LogKind{diagnose.LogProcessStop}, closing...)
	stops := asked.Only(stopKinds...)
	cameBeforeStop := len(stops) > 0 && lines.at[0] < stops[0]

	return cameBeforeStop && !asked.Has(returning...)
}

// doubtDeploy raises a deploy from Nothing to do to Can wait unless the log shows both a stop and a return. A few
// lines of an endless rebalance, or of a consumer that closed for good, look like half a deploy. Without a stop, the
// deploy is only a guess.
func (s *Log) doubtDeploy(f diagnose.Finding) diagnose.Finding {
	switch c := s.selectAskedLines(); {
	case f.Class != diagnose.RollingDeploy || f.Urgency != diagnose.NothingToDo || !LogsOnly(s.E) || c.Has(diagnose.LogStaticReplaced):
	case !c.Has(closing...) && !c.Has(diagnose.LogProcessStop):
		f.Urgency = diagnose.CanWait
		f.Confidence = diagnose.Open
		if c.Has(diagnose.LogRebalanceBegan) {
			f.Headline = "The group rebalanced; harmless unless it keeps doing so"
			f.Summary += " These lines show no deploy."
		} else {
			f.Headline = "The group rebalanced, and this client rejoined"
			f.Summary += " The answer \"rebalancing\" is how a member learns of one, and no failure. A client's log doesn't say whether another member joined, left or was evicted."
		}

		if _, chosen := f.Fact(logs.CauseFact); !chosen {
			f.Decides = "how often the generation rises, and " + logs.RebalanceCheck
			f.Facts = append(f.Facts, diagnose.FactText(logs.CauseFact, string(diagnose.LogRebalanceBegan)))
		}
	case !c.Has(returning...):
		f.Urgency = diagnose.CanWait
		f.Summary += " These lines don't show that it came back."
	}

	return f
}

// rankByUrgency ranks a finding, lowest first: by urgency, with all that is harmless or much older than the newest trouble
// behind the rest.
func (f logged) rankByUrgency(newest time.Time) int {
	order := []diagnose.Urgency{diagnose.ActNow, diagnose.Today, diagnose.CanWait, diagnose.UrgencyUnknown, diagnose.NothingToDo}
	n := slices.Index(order, f.Urgency)
	if !f.Urgency.Exceeds(diagnose.CanWait) || (!f.last.IsZero() && newest.Sub(f.last) > staleAfter) {
		n += len(order)
	}
	return n
}

// findLastLine is the time of the newest line that a finding cites.
func (s *Log) findLastLine(f diagnose.Finding) time.Time {
	var last time.Time
	for _, line := range s.listCited(f) {
		last = timeline.Later(last, line.Last)
	}
	return last
}

// NamesGroup says that a line that the finding cites names a group.
func (s *Log) NamesGroup(f diagnose.Finding) bool {
	return slices.ContainsFunc(s.listCited(f), func(line diagnose.LogFinding) bool { return line.Group != "" })
}

func (s *Log) listCited(f diagnose.Finding) []diagnose.LogFinding {
	var lines []diagnose.LogFinding
	for _, c := range f.Citations {
		var i int
		if _, err := fmt.Sscanf(c.Path, "logs.findings[%d]", &i); err == nil && i < len(s.All) {
			lines = append(lines, s.All[i])
		}
	}

	return lines
}

// returning are the lines of a consumer that is back.
var returning = []diagnose.LogKind{diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized, diagnose.LogNewMember}

// closing are the lines of a consumer that leaves by itself.
var closing = []diagnose.LogKind{diagnose.LogMemberClosed, diagnose.LogMemberLeft, diagnose.LogLeaveSent}

// WithoutUnrelatedCloses is the log without the group's normal closes that can't be behind
// its other losses: those far from them in time, and all where a poll timeout is logged.
func (s *Log) WithoutUnrelatedCloses(group string) *Log {
	c := s.Group(group)
	out := *s
	out.All = slices.Clone(s.All)
	others := c.Where(func(f diagnose.LogFinding) bool { return !slices.Contains(closing, f.Kind) })
	from, to := others.findTimeSpan(LossKinds...)

	for _, i := range c.Only(closing...) {
		f := s.All[i]
		far := !from.IsZero() && !f.First.IsZero() && (from.Sub(f.Last) > staleAfter || f.First.Sub(to) > staleAfter)
		if far || others.Has(diagnose.LogPollTimeout, diagnose.LogPollOvershoot) {
			out.All[i].Kind = "" // citations need the positions
		}
	}

	return &out
}

// belongsTo says that these lines only accompany a finding, and add nothing to it.
func (l *errorLines) belongsTo(f logged) bool {
	outlasts := !f.last.IsZero() && l.last.Sub(f.last) > sameEvent
	harmful := f.Urgency.Exceeds(diagnose.CanWait)
	isLast := l.last.IsZero() || !l.last.Before(f.last)
	endsInError := l.severe && l.Class != diagnose.Quiet && !l.over && isLast && l.Kind.Trouble()

	switch {
	case l.stalled && f.Urgency != diagnose.ActNow:
		return false
	case endsInError && f.Urgency == diagnose.NothingToDo:
		return false // a log that ends in an error isn't harmless
	case l.Kind == diagnose.LogOtherError && !harmful && (l.fatal || (l.severe && outlasts)):
		return false // what is harmless explains no crash, and no later error
	case l.isCrash():
		return !outlasts
	case l.Weak && l.Class == diagnose.Undecided && !l.Kind.Trouble():
		return true // the rules have weighed these events
	case l.Weak:
		return !outlasts || harmful || l.latest.Count < persistentCount
	case l.Kind == diagnose.LogEnded:
		return !outlasts && harmful
	case l.Transient:
		// A retry or two come with any deploy or restart; more only with real trouble.
		explained := harmful || (f.Class == diagnose.Undecided && f.Urgency == diagnose.UrgencyUnknown)
		return l.over || (!outlasts && (explained || l.isBrief()))
	}

	return false
}
