package watch

import (
	"maps"
	"slices"
	"time"
)

// The watcher measures waits as the distance between the wall clock and a remembered moment. When that clock is
// stepped, the remembered moments are moved with it. A step forward then adds nothing to any wait, and a step back
// leaves no moment in the future.

// FollowClock moves the memory by the steps of the wall clock since the last call. Call it before the memory is
// compared with the present. It may be called on nil.
func (w *Watcher) FollowClock() {
	if w == nil || w.readers.Client == nil {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	steps := w.readers.Client.SumClockSteps()
	step := steps - w.clockSteps
	if step == 0 {
		return
	}

	w.clockSteps = steps
	w.log.Warn("this machine's clock was stepped, or the machine has slept: that counts as no time", "step", step.String())

	w.groups.shift(step)
	w.brokers.shift(step)
}

// shiftMoments moves those of some moments that are set.
func shiftMoments(step time.Duration, moments ...*time.Time) {
	for _, moment := range moments {
		if !moment.IsZero() {
			*moment = moment.Add(step)
		}
	}
}

// followClock keeps the pace of the readings. After a step back, the lag would otherwise not be read until the clock
// had made up for the step.
func (p *poller) followClock(steps time.Duration) {
	step := steps - p.clockSteps
	p.clockSteps = steps

	shiftMoments(step, &p.lastLag, &p.basicsAt, &p.lastDisks, &p.gaps.lastSound, &p.gaps.recovered)

	if step != 0 {
		p.lastFull = time.Time{} // the topology is dated too, and is read anew
	}
}

func (gs *watchedGroups) shift(step time.Duration) {
	shiftMoments(step, &gs.began, &gs.shortenedTo, &gs.lossesCutAt)
	gs.ends = gs.ends.Shift(step)

	for _, group := range gs.byID {
		group.shift(step)
	}

	for i := range gs.losses {
		shiftMoments(step, &gs.losses[i].After, &gs.losses[i].By)
	}

	for id, stop := range gs.commonStops {
		shiftMoments(step, &stop.since)
		gs.commonStops[id] = stop
	}

	// Schedules go by the time of day, and are stored. Each learner resumes as after a restart of the bot.
	for _, learner := range gs.schedules {
		learner.last = scheduleSample{}
	}
}

// shift replaces the rests and the arrivals, because samples that are being judged share them.
func (g *watchedGroup) shift(step time.Duration) {
	stepMS := step.Milliseconds()

	shiftMoments(step, &g.lastRead, &g.createdAt, &g.disruptedAt, &g.missedAt, &g.lastSeen, &g.firstListed)

	for i := range g.snapshots {
		shiftMoments(step, &g.snapshots[i].At, &g.snapshots[i].Until)
	}

	if g.lag.last.atMS != 0 {
		g.lag.first.atMS += stepMS
		g.lag.last.atMS += stepMS
	}

	if g.steady.untilMS != 0 {
		g.steady.untilMS += stepMS
	}

	g.rests = slices.Clone(g.rests)
	for i := range g.rests {
		g.rests[i].sinceMS += stepMS
	}

	g.arrivals = maps.Clone(g.arrivals)
	for partition, stored := range g.arrivals {
		stored.atMS += stepMS
		g.arrivals[partition] = stored
	}

	// The members' offsets only date a later loss, and the next rounds sample them again.
	g.members = nil
}

func (bs *watchedBrokers) shift(step time.Duration) {
	shiftMoments(step, &bs.watchedSince, &bs.lastAnswer, &bs.gap.From, &bs.gap.To, &bs.basicsChanged, &bs.lastTrouble)
	shiftMoments(step, &bs.outages.lastRound)

	for _, outages := range bs.outages.byGroup {
		for i := range outages {
			shiftMoments(step, &outages[i].From, &outages[i].To)
		}
	}

	for _, broker := range bs.known {
		shiftMoments(step, &broker.lastSeen, &broker.leftAt, &broker.failingSince, &broker.lastListing)

		broker.returns = slices.Clone(broker.returns)
		for i := range broker.returns {
			shiftMoments(step, &broker.returns[i])
		}
	}
}
