package wording

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Course is what a card knows of an incident over time, which no single diagnosis tells.
type Course struct {
	// Ailed says that trouble was measured. Stopped is when the group stopped consuming, and
	// Recovered when the trouble was over; each is zero otherwise.
	Ailed              bool
	Stopped, Recovered time.Time
	// OwnSince is when the headline's trouble began, on a card that began with other groups or with a full cache.
	OwnSince time.Time
	// Halted is when the group last stopped; it is set until progress is measured. Moving says that the group has read
	// a little since, or in other partitions.
	Halted time.Time
	Moving bool

	// PeakLag is the highest lag that any check found. A finding has only that of its own check.
	PeakLag int64
	// Backlog is the lag that the group was still working off at the latest check.
	Backlog int64
	// Missing is how many consumers fewer the group had at that check than when it began to hang.
	Missing int
	// StillHangs says that the group is healthy, but for a consumer that was evicted at its poll limit and stays away.
	StillHangs bool
	// Lag is the group's at the latest check; 0 may mean that it wasn't read.
	Lag int64
	// LagUnknown says that the check found no lag to read, as in a group that has committed nothing.
	LagUnknown bool
	// Wait is the age of the group's oldest unread record, and Members counts its consumers. Measured says that all of
	// this was read.
	Wait     time.Duration
	Members  int
	Measured bool
	// Partial says that some of the group's partitions couldn't be read, and Looped that it kept losing consumers.
	Partial, Looped bool
	// Well says that the latest check found all the incident's subjects healthy, Blind that it could measure nothing.
	Well, Blind bool

	// Kept says that the card keeps the cause of an earlier diagnosis, whose figures are out of date. Sign then
	// describes the present.
	Kept bool
	Sign diagnose.Sign
	// CatchUpBy is when it will be known whether a group that reads again catches up; zero once that is known.
	CatchUpBy time.Time
	// Deadline is when the trouble is forecast to become urgent, if that can't wait for the morning.
	Deadline time.Time
	// PartitionsVary says that checks have found the cause in different partitions.
	PartitionsVary bool
	// Outlasted says that other trouble has outlasted the cause, and has its own steps.
	Outlasted bool
	// Relapsed says that the group has stopped again since the cause was found, and was healthy in between.
	Relapsed bool
	// Restarted says that the consumers are no longer those of the diagnosis that found the cause.
	Restarted bool

	// AckedUntil is until when a relapse after the recovery keeps the acknowledgement; zero without one.
	AckedUntil time.Time
	// Flapping says that the trouble keeps coming back, and BetweenFlaps that it is over for now.
	Flapping, BetweenFlaps bool
	// Times is how often its present trouble has come. At 0, the view's occurrence counts.
	Times int
	// Retired says that the incident ended because the group is abandoned or deleted. RetiredBy is who silenced
	// it until the group has members again.
	Retired   bool
	RetiredBy string
	// Excused says that the incident ended because the group's pauses are allowed.
	Excused bool
	// NewLevel says that the incident ended because a topic's writes have stayed low for hours.
	NewLevel bool
	// Closure is set where somebody closed the card.
	Closure Closure
	// Empty says that the group has no members.
	Empty bool

	// BehindBrokers says that an outage of brokers, which has its own thread, hides how the group is doing.
	BehindBrokers bool
	// BrokerElsewhere says that the card is Lead's, and that its offline broker has a card with the brokers' owner.
	BrokerElsewhere bool
	// BrokersReturned says that this outage is over, and that the group has time to reconnect.
	BrokersReturned bool
	// BrokersBack of Brokers have been restarted in a rolling restart, and BrokersOffline are away now.
	BrokersBack, Brokers int
	BrokersOffline       []int32
	// BrokerFindings say how each broker's fetch session cache was doing at the latest check, one for each.
	BrokerFindings []diagnose.Finding
	// CacheElsewhere says that a full cache has another card.
	CacheElsewhere bool
	// BrokersFixed are the ids of the brokers that have got more cache slots, and BrokersToFix of those that need more.
	BrokersFixed, BrokersToFix []string

	// UnexplainedAlerts names each firing alert that nothing explains, but for those that the headline is about.
	UnexplainedAlerts []string
	// Lead is the group that Sign is about. The cause on its card may be a broker's.
	Lead string
	// Groups are those of a common outage: they stopped together, and have Shared in common.
	Groups []StoppedGroup
	Shared Shared
	Fix    Fix
	// Losses are those of the leading group.
	Losses Losses
	// Evictions are those of the leading group, by the latest check before its recovery.
	Evictions diagnose.Evictions
	// LastMeasured is what the last check found that could measure the leading group.
	LastMeasured Figures
	// Unconfirmed says that the group was last measured healthy, and that it is too early to tell whether it still is.
	Unconfirmed bool
	// Company is what else happened at the time of the trouble.
	Company Company
}

// Figures are what one check has measured of a group.
type Figures struct {
	At      time.Time
	Members int
	Lag     int64
	// LagUnknown is that of [Course].
	LagUnknown bool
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
}

func (f Fix) wasMade() bool { return f.Setting != "" || !f.Mended.IsZero() }

// hasRecovered reports whether trouble was measured to be over.
func (c Course) hasRecovered() bool { return !c.Recovered.IsZero() }

// needsNobodyNow reports whether trouble is over, or looks so without any change that the card waits for.
func (c Course) needsNobodyNow() bool {
	looksWellWithoutFix := c.Kept && c.Well && !c.Fix.wasMade()
	return c.hasRecovered() || c.BetweenFlaps || looksWellWithoutFix
}

// hasOpenTrouble reports whether trouble was measured, and isn't known to be over.
func (c Course) hasOpenTrouble() bool { return c.Ailed && !c.hasRecovered() }

// isClosed reports whether somebody has closed the card.
func (c Course) isClosed() bool { return c.Closure.As != "" }

// isCommonOutage reports whether the card is about groups that stopped together.
func (c Course) isCommonOutage() bool { return len(c.Groups) > 0 }

// isAboutLead reports whether a finding is about the leading group, and not about a broker that stopped it.
func (c Course) isAboutLead(finding diagnose.Finding) bool { return finding.Subject == "group "+c.Lead }

// isStopped reports whether the latest check found that the group consumes nothing.
func (c Course) isStopped() bool {
	return c.Sign.State == diagnose.Unhealthy && (c.Sign.Kind == diagnose.SignStalled || c.Sign.Kind == diagnose.SignUnread)
}

// restsSinceHalt reports whether the group has read no more than a record a partition since it stopped.
func (c Course) restsSinceHalt() bool { return !c.Halted.IsZero() && !c.Moving }

// isFixHolding reports whether a fix was made, and neither a stop nor other trouble speaks against it.
func (c Course) isFixHolding() bool { return c.Fix.wasMade() && !c.isStopped() && !c.Outlasted }

// readsBetweenEvictions reports whether a group in a loop of evictions is reading now.
func readsBetweenEvictions(course Course, finding diagnose.Finding) bool {
	isInLoop := finding.Dropout().Period > 0 && course.hasOpenTrouble() && !course.Kept
	return isInLoop && course.Halted.IsZero() && !course.isCommonOutage()
}

// awaitsEviction reports whether somebody has done a step against a loop, and only time can show that it helped.
func awaitsEviction(view View, finding diagnose.Finding) bool {
	return len(view.StepsDone) > 0 && readsBetweenEvictions(view.Course, finding)
}

// findLoopEnd returns when a loop of evictions counts as ended if no other follows: after one and a half periods, and
// a minute for the check that notices.
func findLoopEnd(last diagnose.Dropout) time.Time { return last.At.Add(last.Period*3/2 + time.Minute) }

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
