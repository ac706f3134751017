package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

const (
	// abandonedAfter outlasts a long weekend, and is less than the 7 days for which Kafka
	// keeps the offsets of an empty group.
	abandonedAfter = 5 * 24 * time.Hour
	// unmissedAfter is how long a topic must have gone unread to show that nobody misses it.
	unmissedAfter = 24 * time.Hour
	// trialRun is too short a life to show that anybody depends on a group.
	trialRun = 30 * time.Second
	// churnRebalances is how many rebalances short-lived members must cause in the window.
	churnRebalances = 8
)

// ownAlerts are those of rules-bot.yaml, which only repeat what a diagnosis has found.
var ownAlerts = []string{"KafkaGroupMemberLost", "KafkaGroupUnread", "KafkaGroupStandsStill", "KafkaGroupLagGrows", "KafkaGroupUnwell"}

// lagSigns are the signs whose Records is a lag.
var lagSigns = []diagnose.SignKind{
	diagnose.SignStalled, diagnose.SignUnread, diagnose.SignBehind, diagnose.SignExpiring, diagnose.SignChurn, diagnose.SignBetweenRuns, diagnose.SignAbandoned,
	diagnose.SignPaused,
}

// group is one group while it is measured.
type group struct {
	*diagnose.Group
	*timeline.Timeline
	f     *facts.Facts
	now   time.Time
	parts []timeline.Partition
	role  timeline.Role
	kind  readers.Kind
}

// Group measures a group from its own commits, end offsets and membership.
func Group(f *facts.Facts, of *diagnose.Group) diagnose.Health {
	if _, described := facts.State(of); !described || !of.Usable() {
		return FromSigns(facts.OfGroup(of.ID), nil, false)
	}

	g := &group{Group: of, Timeline: timeline.Of(f, of), f: f, now: f.At()}
	g.kind, g.role = readers.KindOf(of), g.FindRole(g.unreadEntry())
	g.parts = slices.Clone(g.Partitions)
	total, summed := g.SumLag()
	byOwner := g.parts
	groupLag, _ := g.CountLag()

	if of.Progress.Since.IsZero() && summed {
		for _, p := range g.filter(func(p timeline.Partition) bool { return p.Dropped && p.Committed >= 0 }) {
			total.Lag = max(0, total.Lag-p.Waiting())
			total.In.PerMinute = max(0, total.In.PerMinute-p.In.PerMinute)
		}

		if len(g.parts) == 0 {
			total.HiddenDelay = g.holdsOnlyRetryTopics()
		}

		byOwner = []timeline.Partition{total}
		for i := range g.parts {
			g.parts[i].Pause = cmp.Or(total.Pause, time.Duration(of.Habit.CommitPauseSeconds)*time.Second)
		}

		if len(g.parts) == 0 {
			g.parts = byOwner
		}
	}

	signs := slices.Concat(g.findDeleted(), g.findStalls(), g.findJumps(), g.findChurn(), g.findLosses())
	if g.Count > 0 || g.assignsItself() {
		signs = append(signs, g.allowForDelay(g.judgeByWait(g.findBehind(byOwner)))...)
	}

	if i := slices.IndexFunc(signs, func(s diagnose.Sign) bool { return s.Kind == diagnose.SignAbandoned }); i >= 0 {
		signs = signs[i : i+1]
	}

	// A habit that exists and could not be read just now might excuse any of them.
	hasHabit := of.Habit != diagnose.Habit{EarlierRunSeconds: of.Habit.EarlierRunSeconds, PlannedPause: of.Habit.PlannedPause}
	if of.History.Status == diagnose.StatusTimeout && g.MaxLag == 0 && !g.alerted() && !hasHabit {
		for i := range signs {
			signs[i] = g.deferSign(signs[i], g.now.Add(time.Minute))
		}
	}

	signs = slices.Concat(g.findRepeatedStalls(signs), g.replacePausedSigns(g.replaceUnreadSigns(signs)), g.findDiverted())
	if len(signs) == 0 {
		signs = slices.Concat(g.findUnmeasuredLag(), g.findUnseenDrop(), g.findEndedSync())
	}

	for i := range signs {
		s := g.allowForOutage(signs[i])
		if signs[i] = s; groupLag > s.Lag() && slices.Contains(lagSigns, s.Kind) {
			signs[i].GroupLag = groupLag
		}

		if g.kind.Standby && s.Urgency == diagnose.ActNow {
			signs[i].Urgency = diagnose.Today
		}

		signs[i].BrokersServed = isApartFromGap(s, f.Evidence.Watcher.Gap)
	}

	whole := summed && of.LagReading.Status != diagnose.StatusPartial && of.Progress.Status != diagnose.StatusPartial && !g.HasOfflinePartition()
	return FromSigns(facts.OfGroup(of.ID), signs, whole)
}

// isApartFromGap reports whether no outage behind a gap in the watch can have caused a sign. A sign is dated by the last
// commit, which precedes any outage by up to a usual pause, so it has to be older by half of its patience.
func isApartFromGap(s diagnose.Sign, gap diagnose.WatchGap) bool {
	patience := timeline.Partition{Pause: time.Duration(s.HabitSeconds) * time.Second}.Patience()
	return !s.Since.IsZero() && (gap.Commits || s.Since.Add(patience/2).Before(gap.From))
}

// replaceUnreadSigns says that reads timed out, instead of what rests on them.
func (g *group) replaceUnreadSigns(signs []diagnose.Sign) []diagnose.Sign {
	before := len(signs)
	signs = slices.DeleteFunc(signs, func(s diagnose.Sign) bool {
		ofPace := s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignBehind
		return ofPace && slices.ContainsFunc(g.parts, func(p timeline.Partition) bool { return p.TopicPartition == s.Partition && g.wasCutShort(p) })
	})

	if len(signs) < before || g.LagReading.Status == diagnose.StatusTimeout || g.Progress.Status == diagnose.StatusTimeout {
		signs = append(signs, g.deferSign(diagnose.Sign{Kind: diagnose.SignTimedOut}, g.now.Add(time.Minute)))
	}

	return signs
}

// wasCutShort says that the read of the offsets topic ended before a partition's newest commit,
// or may have, and its leader didn't date the lag either.
func (g *group) wasCutShort(p timeline.Partition) bool {
	if g.History.Status != diagnose.StatusPartial || p.Committed < 0 {
		return false
	}
	last, read := history.FindCommit(g.Group, p.TopicPartition, p.CommitAt)
	return (read && last.Offset < p.Committed && p.Resting()) || (len(p.Ends) == 0 && p.Oldest.IsZero())
}

// findUnmeasuredLag finds lag that is old or large, and of which nothing shows whether it moves.
func (g *group) findUnmeasuredLag() []diagnose.Sign {
	parts := g.filter(func(p timeline.Partition) bool {
		return p.Lag > timeline.MarkerLag && p.Rests.IsZero() && g.now.Sub(p.Arrived) >= timeline.MinPatience
	})
	only, samples := history.FirstLag(g.Group)

	if limit := g.f.Limits.LagGrowthRecords; limit > 0 && samples == 1 && only.Total >= limit && g.Progress.Since.IsZero() {
		parts = g.filter(func(p timeline.Partition) bool { return p.Lag > 0 })
	}
	if len(parts) == 0 {
		return nil
	}

	s := g.newSign(diagnose.SignBehind, diagnose.UrgencyUnknown, parts)
	s.PerMinute = 0
	s.BehindSeconds = 0
	s.Due = g.now.Add(timeline.MinPatience)

	for _, p := range parts {
		if !p.Arrived.IsZero() {
			s.BehindSeconds = max(s.BehindSeconds, int(g.now.Sub(p.Arrived).Seconds()))
		}
	}

	return []diagnose.Sign{s}
}

// findUnseenDrop finds topics that get records and that no member was seen to give up. Their
// service may as well have died before the oldest record that was read.
func (g *group) findUnseenDrop() []diagnose.Sign {
	parts := g.filter(func(p timeline.Partition) bool {
		return p.Dropped && !p.Moved && !p.Held && p.Committed >= 0 && p.In.PerMinute > 0 && !p.Oldest.IsZero() && g.now.Sub(p.Oldest) < unmissedAfter && g.now.Sub(p.Still) >= p.Patience()
	})

	if len(parts) == 0 {
		return nil
	}

	for i := range parts {
		parts[i].Lag = parts[i].Waiting()
	}

	s := g.newSign(diagnose.SignUnread, diagnose.UrgencyUnknown, parts)
	if others, _ := g.CountLag(); others > 0 {
		s.GroupLag = others + s.Records
	}

	return []diagnose.Sign{s}
}

// assignsItself says that the group's readers commit without joining, as Flink's do.
func (g *group) assignsItself() bool {
	return g.Count == 0 && (g.kind.NeverJoins || g.unreadEntry().Assigns || (g.Protocol != "consumer" && g.ProtocolType == "" && len(g.Runs) == 0 && g.Progress.Usable()))
}

func (g *group) unreadEntry() diagnose.UnreadGroup { return timeline.FindUnread(g.f.Evidence, g.ID) }

// alerted says that an alert about this group fires, so that somebody minds its lag. One
// on its membership doesn't say that: each run of a job moves it. Nor do the bot's own.
func (g *group) alerted() bool {
	e := g.f.Evidence
	return e.Trigger.Fires() && e.Target.Group == g.ID && g.f.AlertMeasure() != measure.Membership && !slices.Contains(ownAlerts, e.Trigger.AlertName)
}

func (g *group) filter(keep func(timeline.Partition) bool) []timeline.Partition {
	return slices.DeleteFunc(slices.Clone(g.parts), func(p timeline.Partition) bool { return !keep(p) })
}

// newSign sums up partitions, and names the one that has rested longest.
func (g *group) newSign(kind diagnose.SignKind, urgency diagnose.Urgency, parts []timeline.Partition) diagnose.Sign {
	worst := slices.MinFunc(parts, func(a, b timeline.Partition) int { return a.Rests.Compare(b.Rests) })
	s := diagnose.Sign{Kind: kind, Count: len(parts), Partition: worst.TopicPartition, Since: worst.Rests, HabitSeconds: int(worst.Pause.Seconds())}
	for _, p := range parts {
		s.Records += p.Lag
		s.PerMinute += float64(int64(p.RecentArrival(g.now).PerMinute))
	}

	if !s.Since.IsZero() {
		s.BehindSeconds = int(g.now.Sub(s.Since).Seconds())
	}

	return withUrgency(s, urgency)
}

func withUrgency(s diagnose.Sign, u diagnose.Urgency) diagnose.Sign {
	switch s.Urgency = u; u {
	case diagnose.NothingToDo:
		s.State = diagnose.Well
	case diagnose.UrgencyUnknown:
		s.State = diagnose.HealthUnknown
	default:
		s.State = diagnose.Unwell
	}

	return s
}

// deferSign leaves a sign open until a moment that is still to come.
func (g *group) deferSign(s diagnose.Sign, until time.Time) diagnose.Sign {
	if !until.After(g.now) {
		return s
	}
	s.Due = until
	return withUrgency(s, diagnose.UrgencyUnknown)
}

// findStalls finds lag that nobody works on.
func (g *group) findStalls() []diagnose.Sign {
	if g.Count == 0 {
		return g.findUnread()
	}
	if g.role.IsJob() && g.now.Sub(g.Started) < timeline.MinPatience/2 && g.MaxLag == 0 && len(g.Runs) > 0 && !g.failedIn(g.Runs[len(g.Runs)-1]) {
		return nil // a job's next run has only just begun
	}

	var out []diagnose.Sign
	for _, kind := range []diagnose.SignKind{diagnose.SignStalled, diagnose.SignUnread} {
		parts := g.filter(func(p timeline.Partition) bool {
			unowned := p.Owner == "" && p.Topic != "" && !g.Rebalancing
			return p.Resting() && unowned == (kind == diagnose.SignUnread)
		})

		if len(parts) > 0 {
			out = append(out, g.newStallSign(kind, parts))
		}
	}

	return out
}

// newStallSign sums up the partitions that have stalled. Until the first has, it is left open.
func (g *group) newStallSign(kind diagnose.SignKind, parts []timeline.Partition) diagnose.Sign {
	if stalled := slices.DeleteFunc(slices.Clone(parts), func(p timeline.Partition) bool { return !p.IsOutage() }); len(stalled) > 0 {
		parts = stalled
	}

	first := slices.MinFunc(parts, func(a, b timeline.Partition) int { return a.OutageAt().Compare(b.OutageAt()) })
	if first.Untracked && kind == diagnose.SignStalled && g.MaxLag == 0 && !g.alerted() {
		return g.newSign(kind, diagnose.UrgencyUnknown, parts) // some readers never commit, and no wait would tell
	}

	if kind == diagnose.SignStalled && !slices.ContainsFunc(parts, func(p timeline.Partition) bool { return !p.LagMayBeMarkers() }) {
		return g.newSign(kind, diagnose.UrgencyUnknown, parts) // only the next record would tell
	}

	s := g.newSign(kind, diagnose.ActNow, parts)
	s.Since = g.FindStop(slices.MinFunc(parts, func(a, b timeline.Partition) int { return g.FindStop(a).Compare(g.FindStop(b)) }))
	if !slices.ContainsFunc(parts, func(p timeline.Partition) bool { return !p.SyncBlocked }) {
		s = withUrgency(s, diagnose.Today) // these records are read on the source cluster
	}

	if haveHiddenDelays(parts) && g.MaxLag == 0 {
		s = withUrgency(s, diagnose.Today)
	}

	s.Partial = g.stillConsumes()
	if !first.IsOutage() && first.OutlastsUsualBatch() {
		return withUrgency(s, diagnose.Today)
	}

	return g.deferSign(s, first.OutageAt())
}

// stillConsumes reports whether an offset moves, or a member has nothing that waits for it. An idle partition
// says nothing for a member that lets another one wait.
func (g *group) stillConsumes() bool {
	stalls := map[string]bool{"": true}
	for _, p := range g.filter(timeline.Partition.Resting) {
		stalls[p.Owner] = true
	}

	return slices.ContainsFunc(g.parts, func(p timeline.Partition) bool {
		moves := g.now.Sub(p.Still) < p.Patience()/2 || (p.Still.IsZero() && p.Out.PerMinute > 0)
		return !stalls[p.Owner] || (moves && !p.Resting())
	})
}

// findUnread judges the lag of a group without members.
func (g *group) findUnread() []diagnose.Sign {
	parts := g.filter(func(p timeline.Partition) bool {
		return p.Lag > 0 && (!g.assignsItself() || p.Stalled())
	})

	if len(parts) == 0 {
		if resting := g.filter(timeline.Partition.Resting); len(resting) > 0 {
			return []diagnose.Sign{g.newStallSign(diagnose.SignStalled, resting)}
		}
		return nil
	}

	s := g.newSign(diagnose.SignUnread, diagnose.ActNow, parts)
	entry := g.unreadEntry()
	runs := g.CompleteRuns(entry)
	var last timeline.Run

	if len(runs) > 0 {
		last = runs[len(runs)-1]
	}

	failed := g.failedIn(last)
	firstWait := s.Since
	active := g.lastActive(last, entry)

	if !failed && !active.IsZero() {
		s.Since = active
	}

	due := s.Since.Add(timeline.MinPatience)
	if s.Partition.Topic != "" && !firstWait.IsZero() { // while nothing waited, nobody was missed
		due = facts.Latest(firstWait, s.Since.Add(-g.measureLastSilence())).Add(timeline.MinPatience)
	}

	if moved := slices.MaxFunc(parts, func(a, b timeline.Partition) int { return a.Still.Compare(b.Still) }); moved.Topic != "" && !firstWait.IsZero() {
		stopped := facts.Latest(firstWait, moved.Still) // it may have stopped long before it emptied
		due = facts.Earliest(due, stopped.Add(max(timeline.OutageWait, moved.LongestPause())))
	}

	idle := g.now.Sub(s.Since)
	pause := g.role.Pause
	if !g.role.IsHabit && slices.ContainsFunc(g.findLosses(), func(x diagnose.Sign) bool { return x.Since.After(last.From) }) {
		pause = 0 // it died, and a few runs don't show that it always ends so
	}

	switch {
	case g.MaxLag > 0 && (s.Since.IsZero() || idle > g.MaxLag):
	case g.assignsItself() && !g.kind.Standby && g.MaxLag == 0 && idle < abandonedAfter && slices.ContainsFunc(parts, g.BrokeItsPace):
	case g.alerted() && ((pause > 0 && !failed) || g.assignsItself()):
		s = withUrgency(s, diagnose.Today)
	case s.Since.IsZero():
	case g.alerted(): // it may have fired before a restart began
		s = g.deferSign(s, facts.Earliest(due, cmp.Or(firstWait, s.Since).Add(timeline.MinPatience)))
	case g.MaxLag > 0, pause > 0 && !failed && idle < pause*3/2+time.Minute:
		s.Kind = diagnose.SignBetweenRuns
		s.HabitSeconds = int(pause.Seconds())
		s = withUrgency(s, diagnose.NothingToDo)
	case idle >= max(abandonedAfter, 3*g.role.Pause) && !failed, g.Habit.Replaced: // a weekly job is overdue first
		s.Kind = diagnose.SignAbandoned
		s = withUrgency(s, diagnose.NothingToDo)
	case g.assignsItself() && s.HabitSeconds == 0:
		s = withUrgency(s, diagnose.UrgencyUnknown) // offsets set by a tool, or a reader whose earlier commits were compacted
	case g.assignsItself():
		s = withUrgency(s, diagnose.Today) // without a membership, a finished job looks the same
	case g.kind.ByHand && !failed, g.Habit.Brief, !g.role.IsHabit && len(runs) == 1 && (g.FromBirth || g.emptiedOnce()) && last.To.Sub(last.From) < trialRun && idle >= timeline.MinPatience:
		s = withUrgency(s, diagnose.UrgencyUnknown) // a console consumer, or a new service that failed
	case !failed && !slices.ContainsFunc(parts, func(p timeline.Partition) bool { return p.MayGrow() || p.Arrived.After(s.Since) }) && len(g.findLosses()) == 0:
		s = g.deferSign(withUrgency(s, diagnose.Today), due)
	default:
		s = g.deferSign(s, due)
	}

	if g.assignsItself() && s.Kind == diagnose.SignUnread && slices.ContainsFunc(g.parts, timeline.Partition.KeepsUp) {
		s.Partial, s.Since = true, cmp.Or(firstWait, s.Since) // its last commit was elsewhere
	}

	return []diagnose.Sign{s}
}

// measureLastSilence is for how long the last members were gone before Kafka noticed: their session timeout, if they fell silent.
func (g *group) measureLastSilence() time.Duration {
	const defaultSession = 45 * time.Second
	members := history.LastRecordedMembers(g.Group)
	if len(members) == 0 || len(g.findLosses()) == 0 {
		return 0
	}
	return cmp.Or(time.Duration(members[0].SessionTimeoutMS)*time.Millisecond, defaultSession)
}

// emptiedOnce says that an empty group has had a single generation with members.
func (g *group) emptiedOnce() bool {
	last, _ := history.LastRecord(g.Group)
	return last.Generation == 2
}

// failedIn says that a run left a partition stalled, or committed nothing of what waited for it. Such a run teaches no habit.
func (g *group) failedIn(r timeline.Run) bool {
	if r.From.IsZero() {
		return false
	}
	if g.Progress.Since.IsZero() { // only the watcher's sums have a past
		return g.HasRestedThrough(r)
	}

	moved := slices.ContainsFunc(g.parts, func(p timeline.Partition) bool { return p.Still.After(r.From) })
	return slices.ContainsFunc(g.parts, func(p timeline.Partition) bool {
		return p.Rests.Before(r.From) && (p.Stalled() || (!moved && !p.Rests.IsZero() && !p.LagMayBeMarkers()))
	})
}

// lastActive is the last sign of a reader. The oldest unread record stands in where there
// is none: it was written while somebody read, or soon after.
func (g *group) lastActive(last timeline.Run, entry diagnose.UnreadGroup) time.Time {
	at := facts.Latest(last.To, entry.LastCommit)
	if record, found := history.LastRecord(g.Group); found && g.History.Usable() && last.To.IsZero() {
		at = facts.Latest(at, record.At)
	}

	for _, p := range g.parts {
		at = facts.Latest(at, p.CommitAt)
	}

	if at.IsZero() {
		return entry.Oldest
	}

	return at
}

// findChurn finds members that keep joining and leaving within seconds.
func (g *group) findChurn() []diagnose.Sign {
	at := slices.DeleteFunc(slices.Clone(g.ShortLived), func(t time.Time) bool { return t.Before(g.f.From()) })
	if len(at) < churnRebalances || g.now.Sub(at[len(at)-1]) > timeline.MinPatience || g.role.IsJob() {
		return nil
	}

	s := diagnose.Sign{Kind: diagnose.SignChurn, Since: at[0], Count: len(at)}
	for _, p := range g.parts {
		s.Records += p.Lag
	}

	return []diagnose.Sign{withUrgency(s, diagnose.Today)}
}

// findLosses finds members that fell silent and then dropped out.
func (g *group) findLosses() []diagnose.Sign {
	for _, p := range g.f.Past {
		if p.Group == g.ID && p.Silent > 0 {
			return []diagnose.Sign{withUrgency(diagnose.Sign{Kind: diagnose.SignMembersLost, Since: p.SilentAt, Count: p.Silent}, diagnose.Today)}
		}
	}
	return nil
}
