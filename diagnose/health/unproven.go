package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A server wakes nobody for a group's mere wait before it has seen that group work.

const (
	// unprovenCommitWait is how long such a group's members may go without a commit. Sinks rotate their files hourly.
	unprovenCommitWait = time.Hour + timeline.MinStallTimeout
	// unprovenRunWait is how long it may be empty. That covers a job that runs four times a day.
	unprovenRunWait = 6*time.Hour + 15*time.Minute
	// lateStop is how shortly before the watch a group must have stopped for its wait ever to become an outage. One that
	// stopped earlier may be a nightly job, or be out of use.
	lateStop = time.Hour
	// serviceStay is a stay that is too long for a short run.
	serviceStay = 30 * time.Minute
)

// HoldBack returns a group's health with its wait left open, if that wait is all that is wrong, and the watcher hasn't
// seen the group work yet.
func HoldBack(f *facts.Facts, of *diagnose.Group) (_ diagnose.Health, isHeld bool) {
	measured := f.HealthOf(facts.OfGroup(of.ID))
	if of.Schedule.UnprovenSince.IsZero() || of.MaxLagSeconds > 0 || isReported(f.Evidence, of.ID) {
		return measured, false
	}

	isOtherTrouble := func(sign diagnose.Sign) bool { return !FollowsFromPause(sign.Kind) }
	if slices.ContainsFunc(measured.Signs, isOtherTrouble) || len(f.LosingOwners[of.ID]) > 0 {
		return measured, false
	}

	g := newGroup(f, of)

	if len(measured.Signs) == 0 || !g.mayBeUsualWait(measured.Signs[0]) {
		return measured, false
	}

	sign := withUrgency(measured.Signs[0], diagnose.UrgencyUnknown)
	sign.UnprovenSince = of.Schedule.UnprovenSince
	sign.Due = cmp.Or(sign.Since, sign.UnprovenSince).Add(unprovenCommitWait) // a backlog has no date

	if g.Count == 0 {
		sign.Kind = diagnose.SignUnread
		sign.Since = timeline.EarliestKnown(sign.Since, of.Schedule.IdleSince) // records are dated ever more roughly as they age
		sign.Due = sign.Since.Add(unprovenRunWait)

		if sign.Since.Before(sign.UnprovenSince.Add(-lateStop)) {
			sign.Due = time.Time{}
		}
	}

	if !sign.Due.IsZero() && !sign.Due.After(g.now) {
		return measured, false
	}

	return FromSigns(measured.Subject, []diagnose.Sign{sign}, false), true
}

// isReported reports whether a user's alert on a group fires, or the group's trouble has a card already.
func isReported(evidence *diagnose.Evidence, group string) bool {
	hasCard := evidence.Earlier != nil && !evidence.Earlier.Began.IsZero()
	return evidence.Target.Group == group && (evidence.Trigger.Fires() || hasCard)
}

// mayBeUsualWait reports whether a sign is a wait that is, or will become, trouble only if the group is a service.
func (g *group) mayBeUsualWait(sign diagnose.Sign) bool {
	staysOpen := sign.State == diagnose.HealthUnknown && sign.Due.IsZero() && !g.assignsItself()

	switch {
	case staysOpen:
		return false
	case sign.Kind == diagnose.SignBehind:
		return g.Count > 0 && (g.mayHoldRecords(sign) || g.mayBeSink())
	case g.Count > 0:
		return sign.Kind == diagnose.SignStalled && g.mayBeSink()
	case g.assignsItself():
		return g.Schedule.MayBeJob && !g.showsCommitPace()
	}

	stopped := g.describeStop(nil, sign.Since)
	run := stopped.lastRun

	// The offsets topic may show the work that the watcher has missed.
	hasServedUntilLately := !run.From.IsZero() && run.To.Sub(run.From) >= serviceStay && run.To.After(g.Schedule.UnprovenSince)
	hasMissedRun := g.role.IsJob() && g.History.Usable() && len(stopped.runs) > 1

	return g.Schedule.MayBeJob && !hasServedUntilLately && !hasMissedRun && !stopped.failed
}

// mayBeSink reports whether offsets rest in a group of which nothing shows how often it commits.
func (g *group) mayBeSink() bool {
	return g.Schedule.MayCommitRarely && !g.showsCommitPace() && slices.ContainsFunc(g.parts, timeline.Partition.Resting)
}

// mayHoldRecords reports whether a backlog may be a delay that isn't learned yet: it is no outage, about as large as
// at the first sample, and not growing fast. The first sample alone shows nothing just after the bot's restart.
func (g *group) mayHoldRecords(sign diagnose.Sign) bool {
	first, _ := diagnose.FirstLag(g.Group)
	hasGrown := g.CountUnread() > first.Total*5/4+timeline.FewMarkers
	growthInOneWait := sign.PerMinute * seconds(sign.BehindSeconds).Minutes()
	growsFast := growthInOneWait > float64(sign.Records/4+timeline.FewMarkers)
	isMild := sign.State != diagnose.Recovering && sign.Urgency != diagnose.ActNow

	return g.Schedule.DelaySeconds == 0 && isMild && !hasGrown && !growsFast
}

// showsCommitPace reports whether the offsets topic shows how often the group commits.
func (g *group) showsCommitPace() bool {
	return slices.ContainsFunc(g.parts, func(p timeline.Partition) bool { return p.PauseSeconds > 0 })
}
