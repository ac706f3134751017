package wording

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// History is what a card knows of an incident over time, which no single diagnosis tells.
type History struct {
	Stage   Stage
	Past    Past
	Present Reading
	Brokers Brokers

	// Group is the leading case's subject, if that is a group. The cause on its card may be a broker's.
	Group  string
	Losses Losses
	Fix    Fix

	// Groups are those of a common outage: they stopped together, and have Shared in common.
	Groups []StoppedGroup
	Shared Shared
	// ConcurrentEvents is what else happened at the time of the trouble.
	ConcurrentEvents ConcurrentEvents
	// UnexplainedAlerts names each firing alert that nothing explains, but for those that the headline is about.
	UnexplainedAlerts []string

	Retirement Retirement
	// Closure is set where somebody closed the card.
	Closure Closure
	// SilencedBy is who silenced the card until the group has members again.
	SilencedBy string
	// AckedUntil is until when a relapse after the recovery keeps the acknowledgement; zero without one.
	AckedUntil time.Time
}

// Past is what a card knows of its cause, and of what has happened since a check found that cause.
type Past struct {
	// Stopped is when the group stopped consuming, and Recovered when the trouble was over; each is zero otherwise.
	Stopped, Recovered time.Time
	// OwnSince is when the headline's trouble began, on a card that began with other groups or with a full cache.
	OwnSince time.Time
	// PeakLag is the highest lag that any check found. A finding has only the lag of its own check.
	PeakLag int64
	// Times is how often the present trouble has come. At 0, the view's occurrence counts.
	Times int
	// Flapping says that the trouble keeps coming back.
	Flapping bool
	// StallsOnAndOff says that the group has committed and stopped again under the card's cause.
	StallsOnAndOff bool
	// DetailsVary says that checks have found the cause in different partitions, or with different rates.
	DetailsVary bool

	// Kept says that the card keeps the cause of an earlier diagnosis, whose figures are out of date, while the
	// trouble goes on. The fields below are set only then.
	Kept bool
	// Outlasted says that other trouble has outlasted the cause, and has its own steps.
	Outlasted bool
	// Relapsed says that the group has stopped again since the cause was found, and was healthy in between.
	Relapsed bool
	// Restarted says that the consumers are no longer those of the diagnosis that found the cause.
	Restarted bool
}

// Reading is how the leading group was doing at the last check that could see it.
type Reading struct {
	// MeasuredAt is the time of that check, and zero unless it read all of Members, Lag and Wait.
	MeasuredAt time.Time
	Members    int
	Lag        int64
	// Wait is the age of the group's oldest unread record.
	Wait time.Duration
	// LagUnknown says that the check found no lag to read, as in a group that has committed nothing.
	LagUnknown bool
	// Partial says that some of the group's partitions couldn't be read, and Empty that the group has no members.
	Partial, Empty bool
	// Sign is the group's worst symptom under a kept cause. Under a current cause, the finding tells the symptom.
	Sign diagnose.Sign

	// Halted is when the group last stopped; it is set until progress is measured. Moving says that the stopped
	// partitions have had commits since, and ReadsOthers that there are others, which never stopped.
	Halted              time.Time
	Moving, ReadsOthers bool
	// CatchUpBy is when it will be known whether a group that reads again catches up; zero once that is known.
	CatchUpBy time.Time
	// Deadline is when the trouble is forecast to become urgent, if that can't wait for the morning.
	Deadline time.Time
	// Backlog is the lag that the group is still working off after its recovery.
	Backlog int64
}

// Brokers is how the cluster's brokers and their fetch session caches were doing at the latest check.
type Brokers struct {
	// Back of Rolling brokers have been restarted in a rolling restart. Both are 0 without one.
	Back, Rolling int
	Offline       []int32
	// Caches say how each broker's cache is doing, in one finding for each broker.
	Caches []diagnose.Finding
	// Fixed are the ids of the brokers that have got more cache slots, and ToFix of those that need more.
	Fixed, ToFix []string
	// CacheElsewhere says that a full cache has another card.
	CacheElsewhere bool
	// OutageElsewhere says that the card is a group's, and that its offline broker has a card with the brokers' owner.
	OutageElsewhere bool
}

// StoppedGroup is one group of a common outage.
type StoppedGroup struct {
	Name         string
	Since        time.Time
	Well, Urgent bool
	// Unsettled says that it is not measured to be stopped any more, nor yet to be well.
	Unsettled bool
	// Class is that of its own verdict.
	Class diagnose.Class
	// Reader is its software, where that is known to be no plain consumer.
	Reader diagnose.ReaderKind
	// Together says that it has several consumers and that all of them hang. That takes another first step than a
	// single consumer that hangs.
	Together bool
	// Trigger stands for the timer that evicted its members, if one did.
	Trigger diagnose.Class
	// FollowUp says that it had an eviction whose cause outlasts the recovery.
	FollowUp bool
	// AfterLikeChange says that it stopped right after the same kind of change as the leading group did.
	AfterLikeChange bool
}

// Shared is what all groups of a common outage have in common; "" where they don't.
type Shared struct{ Topic, Host, Client, Coordinator string }

// Fix is an advised setting that was read to have changed, or the end of a loop of evictions.
type Fix struct {
	Setting, Was, Now string
	Mended            time.Time
	// After is what was observed after the change. Confirmed says that the fault has stayed away.
	After     string
	Confirmed bool
	// Step is the title of the last step that somebody did before the trouble ended, unless it had failed by then.
	Step string
}

func (f Fix) wasMade() bool { return f.Setting != "" || !f.Mended.IsZero() }

// looksBetter reports whether the subject is healthy, while the card still shows the cause of its trouble.
func (c History) looksBetter() bool { return c.Past.Kept && c.Stage.isWell() }

// needsNobodyNow reports whether trouble is over, or looks so without any change that the card waits for.
func (c History) needsNobodyNow() bool {
	looksWellWithoutFix := c.looksBetter() && !c.Fix.wasMade()
	return c.Stage.hasRecovered() || c.Stage == StageBetweenFlaps || looksWellWithoutFix
}

// isRetired reports whether the subject needs nobody, although nothing was fixed.
func (c History) isRetired() bool { return c.Retirement != "" }

// isClosed reports whether somebody has closed the card.
func (c History) isClosed() bool { return c.Closure.As != "" }

// isCommonOutage reports whether the card is about groups that stopped together.
func (c History) isCommonOutage() bool { return len(c.Groups) > 0 }

// isAboutLead reports whether a finding is about the leading group, and not about a broker that stopped it.
func (c History) isAboutLead(finding diagnose.Finding) bool {
	return finding.Subject == "group "+c.Group
}

// isFixHolding reports whether a fix was made, and neither a stop nor other trouble speaks against it.
func (c History) isFixHolding() bool {
	return c.Fix.wasMade() && !c.Present.isStopped() && !c.Past.Outlasted
}

func (r Reading) isMeasured() bool { return !r.MeasuredAt.IsZero() }

// isStopped reports whether the group consumes nothing.
func (r Reading) isStopped() bool {
	return r.Sign.State == diagnose.Unhealthy && (r.Sign.Kind == diagnose.SignStalled || r.Sign.Kind == diagnose.SignUnread)
}

// restsSinceHalt reports whether the group has read no more than a record a partition since it stopped.
func (r Reading) restsSinceHalt() bool { return !r.Halted.IsZero() && !r.Moving && !r.ReadsOthers }

// readsBetweenEvictions reports whether a group in a loop of evictions is reading now.
func readsBetweenEvictions(history History, finding diagnose.Finding) bool {
	isInLoop := finding.Dropout().Period > 0 && history.Stage.isInTrouble() && !history.Past.Kept
	return isInLoop && history.Present.Halted.IsZero() && !history.isCommonOutage()
}

// awaitsEviction reports whether somebody has done a step against a loop, and only time can show that it helped.
func awaitsEviction(view View, finding diagnose.Finding) bool {
	return len(view.StepsDone) > 0 && readsBetweenEvictions(view.History, finding)
}

// findLoopEnd returns when a loop of evictions counts as ended if no other follows. It allows a minute for the check
// that notices.
func findLoopEnd(last diagnose.Dropout) time.Time {
	return last.At.Add(eviction.FindQuietNeeded(last.Period) + time.Minute)
}

// wentOnWithoutMember reports whether others took over from a member that hadn't returned. A group
// that lost its last member is only well again once one is back.
func wentOnWithoutMember(finding diagnose.Finding) bool {
	_, isAway := finding.Fact("away_seconds")
	remaining, _ := finding.Fact("members")
	if !isAway || remaining.Number <= 0 {
		return false
	}

	before, isKnown := finding.Fact("baseline_members")
	return !isKnown || remaining.Number < before.Number
}
