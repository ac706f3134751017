package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A coordinator counts requests for all its groups together. A counter that stays at zero is evidence about each of them.
// One that rises is evidence about a group only if no neighbour accounts for it.

const (
	// comesBackWithin is for how long after a drop a rejected request is taken to be the dropped member's.
	comesBackWithin = time.Minute
	// often is how many times something must happen in a window to be background.
	often = 3
)

// UnknownMemberSignals count UNKNOWN_MEMBER_ID on heartbeats and commits. It is a race which of an evicted member's
// requests is rejected first, so only their sum means anything.
var UnknownMemberSignals = []diagnose.Signal{
	diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25, diagnose.SignalGroupBeat25, diagnose.SignalStreamsBeat25,
}

// oldIDSignals adds the requests of a member that is dropped during a rebalance.
var oldIDSignals = append(slices.Clip(UnknownMemberSignals), diagnose.SignalJoinGroup25, diagnose.SignalSyncGroup25)

// readCounters reads the coordinator's counters around the drop.
func (g *Group) readCounters(f *Features) {
	f.StateLost = g.StateLoss != nil && overlap(f.Out, widen(g.StateLoss.Span, slack, slack))
	if g.Broker() == nil {
		return
	}

	if !f.KIP848 || g.Broker().Counter(diagnose.SignalGroupBeat25).Known {
		f.UsedOldID = g.checkErrors(g.spanOfRejections(f), oldIDSignals...)
		if f.UsedOldID == yes && g.hadUnseenLeavers(f.Out) {
			f.UsedOldID = diagnose.Unknown
		}

		f.MayHaveUsedOldID = slices.ContainsFunc(oldIDSignals, func(signal diagnose.Signal) bool {
			return len(listSteps(g.Broker().Counter(signal), g.spanOfRejections(f))) > 0 && !g.IsNoisy(signal)
		})
	}
	if !f.KIP848 {
		f.SentLeave = g.checkLeaves(f.Out)
		f.SyncRejected = g.checkErrors(g.spanOfRejections(f), diagnose.SignalSyncGroup25)

		rejections := listSteps(g.Broker().Counter(diagnose.SignalSyncGroup25), widen(exactly(f.Back.At), sameMoment, 0))
		f.CameBackWithRejection = len(rejections) > 0 && !g.IsNoisy(diagnose.SignalSyncGroup25)
	}
}

// spanOfRejections is when the member can have used its old id. A rejected client rejoins at once.
func (g *Group) spanOfRejections(f *Features) timeline.Span {
	if f.IsBack() {
		return timeline.Span{From: f.Out.From, To: f.Back.At}
	}

	scraped := timeline.Later(f.Out.To, g.now().Add(-2*g.Broker().Scrapes.Every))
	if g.all.Last().Out.To.Sub(f.Out.To) > sameMoment { // later errors may be those of a later loss
		scraped = timeline.Earlier(scraped, f.Out.To.Add(comesBackWithin))
	}

	return timeline.Span{From: f.Out.From, To: scraped}
}

// checkLeaves says whether a member sent LeaveGroup. Yes needs a request for each member that went meanwhile.
func (g *Group) checkLeaves(out timeline.Span) diagnose.Answer {
	counter := g.Broker().Counter(diagnose.SignalLeaveRequests)
	steps := listSteps(counter, out)

	next := slices.IndexFunc(g.Broker().Scrapes.Times, out.To.Before)
	if next >= 0 {
		if _, hasRestarted := g.Broker().Scrapes.StartIn(out.To, g.Broker().Scrapes.Times[next]); hasRestarted {
			return diagnose.Unknown
		}
	}

	switch {
	case !counter.Known || counter.Since.After(out.To) || counter.Last.Before(out.To):
		return diagnose.Unknown
	case len(steps) == 0:
		return no
	case out.Length() > time.Minute || g.IsNoisy(diagnose.SignalLeaveRequests):
		return diagnose.Unknown
	}

	own, others := g.countLosses(timeline.Span{From: steps[0].From, To: steps[len(steps)-1].At})
	if int(facts.Total(steps)) < own+others || g.hadUnseenLeavers(out) {
		return diagnose.Unknown
	}

	return yes
}

// hadUnseenLeavers reports whether more LeaveGroup requests came at a drop than the known losses explain. A client may
// send two, at its poll limit and as it closes.
func (g *Group) hadUnseenLeavers(out timeline.Span) bool {
	steps := listSteps(g.Broker().Counter(diagnose.SignalLeaveRequests), out)
	if len(steps) == 0 {
		return false
	}

	own, others := g.countLosses(timeline.Span{From: steps[0].From, To: steps[len(steps)-1].At})
	return int(facts.Total(steps)) > 2*max(1, own+others)
}

// checkErrors says whether the group made any of some error counters rise in a span.
func (g *Group) checkErrors(span timeline.Span, signals ...diagnose.Signal) diagnose.Answer {
	isCovered, mayBeOthers := false, false

	for _, signal := range signals {
		counter := g.Broker().Counter(signal)
		isCovered = isCovered || (counter.Covers(span.From) && !counter.Last.Before(span.To))

		for _, step := range listSteps(counter, span) {
			_, others := g.countLosses(timeline.Span{From: step.From.Add(-comesBackWithin), To: step.At})
			if others == 0 && !g.hasUnknownSenders() {
				return yes
			}
			mayBeOthers = true
		}
	}

	if !isCovered || mayBeOthers {
		return diagnose.Unknown
	}

	return no
}

// listSteps returns a counter's rises that may lie in a span.
func listSteps(counter facts.Counter, span timeline.Span) (steps []facts.Step) {
	for _, step := range counter.Steps {
		if overlap(widen(span, slack, slack), timeline.Span{From: step.From, To: step.At}) {
			steps = append(steps, step)
		}
	}

	return steps
}

// IsNoisy reports whether a counter keeps rising while this group has no member out that could be the sender.
func (g *Group) IsNoisy(signal diagnose.Signal) bool {
	if isNoisy, isKnown := g.noise[signal]; isKnown {
		return isNoisy
	}

	foreign := 0
	for _, step := range g.Broker().Counter(signal).Within(g.cluster.From(), g.now()) {
		isOwn := g.all.Any(func(l *Loss) bool {
			span := l.Out
			if signal != diagnose.SignalLeaveRequests {
				span.To = timeline.Later(l.Back.At, l.Out.To.Add(comesBackWithin))
			}

			return overlap(widen(span, slack, slack), timeline.Span{From: step.From, To: step.At})
		})
		if !isOwn {
			foreign++
		}
	}

	if g.noise == nil {
		g.noise = map[diagnose.Signal]bool{}
	}
	g.noise[signal] = foreign >= often

	return g.noise[signal]
}

// hasUnknownSenders reports whether clients keep leaving or being rejected whose losses nobody saw.
func (g *Group) hasUnknownSenders() bool {
	sawAllGroups := g.cluster.WatchedSince(g.cluster.From()) || g.cluster.countRecordedGroups(g.Coordinator).IsKnown
	return slices.ContainsFunc(oldIDSignals, g.IsNoisy) || (g.IsNoisy(diagnose.SignalLeaveRequests) && !sawAllGroups)
}

// HasLosingNeighbours reports whether another group of the coordinator lost members in the window.
func (g *Group) HasLosingNeighbours() bool {
	_, others := g.countLosses(timeline.Span{From: g.cluster.From(), To: g.now()})
	return others > 0
}

// listLosses collects who went in the window. Of the groups that weren't read, __consumer_offsets or the watcher tells.
func (c *Cluster) listLosses() {
	c.losses, c.moments = map[int32][]diagnose.Loss{}, map[string]int{}
	latest := map[string]time.Time{}

	add := func(loss diagnose.Loss) {
		c.losses[loss.Coordinator] = append(c.losses[loss.Coordinator], loss)
		if loss.By.Sub(latest[loss.Group]) > sameMoment {
			c.moments[loss.Group]++
			latest[loss.Group] = loss.By
		}
	}

	for _, g := range c.Groups {
		for _, l := range g.Losses {
			add(diagnose.Loss{Group: g.ID, Coordinator: g.Coordinator, After: l.Out.From, By: l.Out.To})
		}
	}

	isUnread := func(loss diagnose.Loss) bool { return loss.By.After(c.From()) && c.Group(loss.Group) == nil }
	for _, loss := range c.Evidence.Departures.Losses {
		if isUnread(loss) && c.Evidence.Departures.Usable() {
			loss.After = timeline.Later(loss.After, loss.By.Add(-classicHeartbeat)) // it may be dated to a whole rebalance timeout
			add(loss)
		}
	}

	for _, loss := range c.Evidence.Watcher.Losses {
		if isUnread(loss) && c.Evidence.Watcher.Usable() && !c.countRecordedGroups(loss.Coordinator).IsKnown {
			add(loss)
		}
	}
}

// countLosses counts the members that this group and its neighbours may have lost in a span.
func (g *Group) countLosses(span timeline.Span) (own, others int) {
	if counted, isKnown := g.counted[span]; isKnown {
		return counted[0], counted[1]
	}

	for _, loss := range g.cluster.losses[g.Coordinator] {
		switch {
		case !overlap(span, timeline.Span{From: loss.After, To: loss.By}):
		case loss.Group == g.ID:
			own++
		default:
			others++
		}
	}

	if g.counted == nil {
		g.counted = map[timeline.Span][2]int{}
	}
	g.counted[span] = [2]int{own, others}

	return own, others
}

// HasLostMemberBy reports whether a group of a coordinator may have lost a member before a moment.
func (c *Cluster) HasLostMemberBy(broker int32, by time.Time) bool {
	hadTakeover := slices.ContainsFunc(c.Groups, func(g *Group) bool { return g.Coordinator == broker && len(g.Takeovers) > 0 })
	return hadTakeover || slices.ContainsFunc(c.losses[broker], func(loss diagnose.Loss) bool { return loss.After.Before(by) })
}

// LosesMembersOften holds for a group that will by chance lose one just as a neighbour does.
func (c *Cluster) LosesMembersOften(group string) bool { return c.moments[group] >= often }

// WatchedSince reports whether the watcher has seen every group's members since a moment.
func (c *Cluster) WatchedSince(from time.Time) bool {
	watcher := c.Evidence.Watcher
	return watcher.Usable() && !watcher.Since.IsZero() && !watcher.Since.After(from)
}

// GroupCount is how many groups of a coordinator kept their members, and how many lost some.
type GroupCount struct {
	diagnose.CoordinatorGroups
	IsKnown bool
	// Source cites the count. It has no words yet.
	Source diagnose.Citation
}

// CountGroupsAt counts a coordinator's groups by __consumer_offsets, or else by the watcher.
func (c *Cluster) CountGroupsAt(broker int32) GroupCount {
	if recorded := c.countRecordedGroups(broker); recorded.IsKnown {
		return recorded
	}

	return findGroupCount(broker, c.Evidence.Watcher.StableGroups, "watcher.stable_groups", c.Evidence.Watcher.Reading)
}

func (c *Cluster) countRecordedGroups(broker int32) GroupCount {
	return findGroupCount(broker, c.Evidence.Departures.StableGroups, "departures.stable_groups", c.Evidence.Departures.Reading)
}

func findGroupCount(broker int32, counts []diagnose.CoordinatorGroups, path string, reading diagnose.Reading) GroupCount {
	for _, count := range counts {
		if count.Broker == broker && reading.Usable() {
			return GroupCount{count, true, facts.Cite(path, "", reading)}
		}
	}

	return GroupCount{}
}
