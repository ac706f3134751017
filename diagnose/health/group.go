package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// ownAlerts are those of rules-bot.yaml, which only repeat what a diagnosis has found.
var ownAlerts = []string{
	"KafkaGroupMemberLost",
	"KafkaGroupUnread",
	"KafkaGroupStandsStill",
	"KafkaGroupLagGrows",
	"KafkaGroupUnwell",
}

// lagSigns are the signs whose Records is a lag.
var lagSigns = []diagnose.SignKind{
	diagnose.SignStalled,
	diagnose.SignUnread,
	diagnose.SignBehind,
	diagnose.SignExpiring,
	diagnose.SignChurn,
	diagnose.SignBetweenRuns,
	diagnose.SignAbandoned,
	diagnose.SignPaused,
}

// group is one group while it is measured.
type group struct {
	*diagnose.Group
	*timeline.Timeline

	f   *facts.Facts
	now time.Time
	// parts are a copy of its partitions. Where only the sum of its lag is known, they are one partition without a
	// topic, which stands for that sum.
	parts []timeline.Partition
	role  timeline.Role
	kind  clients.ReaderProfile
	// dropsSinglePauses says that [group.dropPausesSeenOnce] has taken a pause from the group.
	dropsSinglePauses bool
}

func newGroup(f *facts.Facts, of *diagnose.Group) *group {
	g := &group{Group: of, Timeline: timeline.Of(f, of), f: f, now: f.At()}
	g.kind = clients.ProfileReader(of)
	g.role = g.FindRole(g.unreadEntry())

	if g.alerted() {
		g.dropPausesSeenOnce()
	}

	g.parts = slices.Clone(g.Partitions)

	return g
}

// dropPausesSeenOnce leaves the group only the pauses that it was seen to repeat. A single one may have been the very
// trouble that the user's alert is there for.
func (g *group) dropPausesSeenOnce() {
	usualWait := g.Schedule
	if usualWait.CommitPauseOnceSeconds == 0 && usualWait.RunPauseOnceSeconds == 0 && usualWait.DelaySeconds == 0 {
		return
	}

	strict := *g.Group
	strict.Schedule.CommitPauseSeconds -= usualWait.CommitPauseOnceSeconds
	strict.Schedule.RunPauseSeconds -= usualWait.RunPauseOnceSeconds
	strict.Schedule.DelaySeconds = 0

	g.dropsSinglePauses = true
	g.Group = &strict
	g.Timeline = timeline.Build(&strict, g.now, g.f.Evidence.Basics.Returns...)
	g.role = g.FindRole(g.unreadEntry())

	// The group's runs show the same single pause, unless the offsets topic has more of them.
	const runsOfTwoPauses = 3
	if !g.role.IsScheduled && len(g.Runs) < runsOfTwoPauses {
		g.role = timeline.Role{}
	}
}

// Group measures a group from its own commits, end offsets and membership.
func Group(f *facts.Facts, of *diagnose.Group) diagnose.Health {
	subject := facts.OfGroup(of.ID)
	if _, described := diagnose.LatestState(of); !described || !of.Usable() {
		return FromSigns(subject, nil, false)
	}

	g := newGroup(f, of)

	// Rates are judged by partition where commits have a history. Elsewhere the samples of the total lag stand in.
	rated := g.parts

	total, summed := g.SumLag()
	if summed && of.Progress.Since.IsZero() {
		rated = g.fallBackOnTotal(total)
	}

	signs := g.findSigns(rated)
	g.completeSigns(signs)

	isPartial := of.LagReading.Status == diagnose.StatusPartial || of.Progress.Status == diagnose.StatusPartial
	readWhole := summed && !isPartial && !g.HasOfflinePartition()

	return FromSigns(subject, signs, readWhole)
}

// fallBackOnTotal returns the group's total lag as its only partition, without the topics that it no longer reads. The
// real partitions get the total's pause between commits. If there are none, the total takes their place.
func (g *group) fallBackOnTotal(total timeline.Partition) []timeline.Partition {
	for _, p := range g.parts {
		if p.Dropped && p.Committed >= 0 {
			total.Lag = max(0, total.Lag-p.Waiting()-p.Alike.Waiting)
			total.In.PerMinute = max(0, total.In.PerMinute-p.Scale(p.In.PerMinute))
		}
	}

	if len(g.parts) == 0 {
		total.HiddenDelay = g.holdsOnlyRetryTopics()
		g.parts = []timeline.Partition{total}

		return g.parts
	}

	if g.dropsSinglePauses {
		total.Pause = 0
	}

	total.Pause = max(total.Pause, seconds(g.Schedule.CommitPauseSeconds))
	for i := range g.parts {
		g.parts[i].Pause = total.Pause
	}

	return []timeline.Partition{total}
}

// findSigns collects the group's signs. rated are the partitions whose rates tell whether it falls behind.
func (g *group) findSigns(rated []timeline.Partition) []diagnose.Sign {
	signs := slices.Concat(g.findDeleted(), g.findStalls(), g.findJumps(), g.findChurn(), g.findLosses())

	if g.Count > 0 || g.assignsItself() {
		behind := g.findBehind(rated)
		behind = g.judgeByWait(behind)
		behind = g.noteQueuedPartitions(behind)
		behind = g.allowForDelay(behind)
		behind = g.allowForExpectedWait(behind)
		signs = append(signs, behind...)
	}

	// Nothing else matters about an abandoned group.
	abandoned := slices.IndexFunc(signs, func(sign diagnose.Sign) bool { return sign.Kind == diagnose.SignAbandoned })
	if abandoned >= 0 {
		signs = signs[abandoned : abandoned+1]
	}

	if g.mayHaveUnreadSchedule() {
		for i := range signs {
			signs[i] = g.deferSign(signs[i], g.now.Add(time.Minute))
		}
	}

	// This has to see the signs before any is replaced.
	repeatedStalls := g.findRepeatedStalls(signs)

	signs = g.replaceTimedOutSigns(signs)
	signs = g.replacePausedSigns(signs)
	signs = slices.Concat(repeatedStalls, signs, g.findDiverted())

	tellsPresent := func(sign diagnose.Sign) bool {
		return sign.Kind != diagnose.SignMembersLost && sign.State != diagnose.Recovering
	}
	if !slices.ContainsFunc(signs, tellsPresent) {
		signs = append(signs, g.findUnsettled()...)
	}

	if len(signs) > 0 {
		return signs
	}

	// These only say that the group isn't known to be well.
	return slices.Concat(g.findUnmeasuredLag(), g.findUnseenDrop(), g.findEndedSync())
}

// mayHaveUnreadSchedule reports whether the group's history timed out, and might have shown a schedule that excuses any sign.
func (g *group) mayHaveUnreadSchedule() bool {
	if g.History.Status != diagnose.StatusTimeout || g.MaxLag != 0 || g.alerted() {
		return false
	}

	usualWait := g.Schedule
	hasEnded := usualWait.Brief || usualWait.InSeries || usualWait.Replaced

	return usualWait.CommitPauseSeconds == 0 && usualWait.RunPauseSeconds == 0 && !hasEnded
}

// completeSigns adjusts each sign for what holds of the whole group: outages, its total lag, and being a standby.
func (g *group) completeSigns(signs []diagnose.Sign) {
	groupLag, _ := g.CountLag()

	for i, sign := range signs {
		sign = g.allowForOutage(sign)

		if groupLag > sign.Lag() && slices.Contains(lagSigns, sign.Kind) {
			sign.GroupLag = groupLag
		}

		// The sign's rate is that of other records than the group's lag, or reaches back to before the catch-up.
		if sign.GroupLag > 0 || sign.QueuedCount > 0 {
			sign.LagFalls = g.LagFalls()
		}

		if g.kind.Standby && sign.Urgency == diagnose.ActNow {
			sign.Urgency = diagnose.Today
		}

		sign.BrokersServed = isApartFromGap(sign, g.f.Evidence.Watcher.Gap)
		signs[i] = sign
	}
}

// assignsItself says that the group's readers commit without joining, as Flink's do.
func (g *group) assignsItself() bool {
	if g.Count != 0 {
		return false
	}

	if g.kind.NeverJoins || g.unreadEntry().Assigns {
		return true
	}

	neverHadMembers := g.Protocol != "consumer" && g.ProtocolType == "" && len(g.Runs) == 0

	return neverHadMembers && g.Progress.Usable()
}

// unreadEntry is what the evidence has on the last stay of an empty group, zero if nothing.
func (g *group) unreadEntry() diagnose.UnreadGroup { return timeline.FindUnread(g.f.Evidence, g.ID) }

// alerted says that an alert about this group fires, so that somebody minds its lag. An alert on its membership
// doesn't say that, since each run of a job moves it. Nor do the bot's own alerts.
func (g *group) alerted() bool {
	evidence := g.f.Evidence
	if !evidence.Trigger.Fires() || evidence.Target.Group != g.ID {
		return false
	}

	return g.f.AlertMeasure() != alertrule.Membership && !slices.Contains(ownAlerts, evidence.Trigger.AlertName)
}

// filter returns copies of the group's partitions that fit.
func (g *group) filter(fits func(timeline.Partition) bool) []timeline.Partition {
	return filterPartitions(g.parts, fits)
}

func filterPartitions(parts []timeline.Partition, fits func(timeline.Partition) bool) []timeline.Partition {
	return slices.DeleteFunc(slices.Clone(parts), func(p timeline.Partition) bool { return !fits(p) })
}

// allPartitions reports whether every partition fits. It is true of none.
func allPartitions(parts []timeline.Partition, fits func(timeline.Partition) bool) bool {
	return !slices.ContainsFunc(parts, func(p timeline.Partition) bool { return !fits(p) })
}

func hasLag(p timeline.Partition) bool { return p.Lag > 0 }

// findLastMoved returns the partition whose offset has moved last. There must be some.
func findLastMoved(parts []timeline.Partition) timeline.Partition {
	return slices.MaxFunc(parts, func(a, b timeline.Partition) int { return a.Still.Compare(b.Still) })
}

// newSign sums up partitions, and names the one that has rested longest.
func (g *group) newSign(kind diagnose.SignKind, urgency diagnose.Urgency, parts []timeline.Partition) diagnose.Sign {
	worst := slices.MinFunc(parts, func(a, b timeline.Partition) int { return a.RestingSince.Compare(b.RestingSince) })

	sign := diagnose.Sign{
		Kind:              kind,
		Partition:         worst.TopicPartition,
		Since:             worst.RestingSince,
		UsualPauseSeconds: int(worst.Pause.Seconds()),
	}

	for _, p := range parts {
		wholeRecords := int64(p.RecentArrival(g.now).PerMinute)
		sign.PerMinute += p.Scale(float64(wholeRecords))
		sign.Records += p.SumAlikeLag()
		sign.Count += p.CountAlike()
	}

	if !sign.Since.IsZero() {
		sign.BehindSeconds = int(g.now.Sub(sign.Since).Seconds())
	}

	return withUrgency(sign, urgency)
}

// deferSign leaves a sign open until a moment, if that is still to come.
func (g *group) deferSign(sign diagnose.Sign, until time.Time) diagnose.Sign {
	if !until.After(g.now) {
		return sign
	}

	sign.Due = until

	return withUrgency(sign, diagnose.UrgencyUnknown)
}

// withUrgency sets a sign's urgency, and the state that follows from it.
func withUrgency(sign diagnose.Sign, urgency diagnose.Urgency) diagnose.Sign {
	sign.Urgency = urgency

	switch urgency {
	case diagnose.NothingToDo:
		sign.State = diagnose.Healthy
	case diagnose.UrgencyUnknown:
		sign.State = diagnose.HealthUnknown
	default:
		sign.State = diagnose.Unhealthy
	}

	return sign
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
