package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// People answer trouble by restarting the consumers. Those have usually stalled by then, so each looks like one more
// eviction, and the fix would seem to have failed. What happens around a departure tells them apart.

const (
	// responseTime is the least that a person needs, from the start of trouble, to restart the consumers.
	responseTime = 2 * time.Minute
	// successorLead is how long before a drop the pod that replaces the member may join.
	successorLead = DefaultSession + startUp
	// A person may press Done up to doneAfter after a restart, or up to doneBefore before it.
	doneAfter, doneBefore = 5 * time.Minute, 10 * time.Minute
)

// findTroubleStart returns when the group's present trouble began, or zero. People also restart consumers after an
// incident, so an eviction of the last hour counts.
func (g *Group) findTroubleStart() time.Time {
	evidence := g.cluster.Evidence

	began := g.stored.Began
	if evidence.Earlier != nil && evidence.Target.Group == g.ID && !evidence.Basics.Past {
		began = timeline.EarliestKnown(began, evidence.Earlier.Began)
	}

	return cmp.Or(began, g.FindRecentEviction())
}

func (l *Loss) wentAmidTrouble() bool {
	began := l.group.findTroubleStart()
	return !began.IsZero() && l.Out.To.Sub(began) >= responseTime
}

func isNearDone(at, done time.Time) bool {
	return widen(exactly(done), doneAfter, doneBefore).Holds(at)
}

// restartWalk goes through a group's departures, oldest first. Where each process gets a new address, a crash loop looks
// like one restart after another. So new hosts prove only the first, until a lost consumer comes back on its own host.
type restartWalk struct {
	*Group
	// replaced maps each new host to the old one whose place it took.
	replaced map[string]string
	// restarted are the members that restarts have stopped, and lastRestart is when the latest restart began.
	restarted   Losses
	lastRestart time.Time
	// faultMovesHosts says that a new host has followed an eviction that was no restart.
	faultMovesHosts bool
}

// readRestarts finds the members that somebody restarted to fix the group's trouble.
func (g *Group) readRestarts() {
	if !g.findTroubleStart().IsZero() {
		walk := restartWalk{Group: g, replaced: map[string]string{}}
		for _, l := range g.all {
			walk.visit(l)
		}
	}

	for _, l := range g.all {
		l.isPending = l.isPending || l.mayBeStartedAgain()
	}
	g.forget(nil)
}

// mayBeStartedAgain holds for a moment after the sessions of a whole group ran out between two of its rare commits. A
// deploy that stops all consumers without a LeaveGroup looks the same until their successors join.
func (l *Loss) mayBeStartedAgain() bool {
	wasStopped := l.wentWithAll() && l.AtSession == Due && l.Pace > l.Session.Duration && !l.lived()
	return wasStopped && !l.IsBack() && l.Restart == "" && l.Stored.Times == 0 && l.group.now().Before(l.pendingUntil())
}

func (w *restartWalk) visit(l *Loss) {
	hasNewHost := w.takeNewHost(l)
	l.Restart = w.findBasis(l, hasNewHost)

	switch {
	case l.Restart != "":
		w.noteRestart(l)
	case w.awaitsSuccessor(l):
		l.isPending = true
	case l.Is(diagnose.RollingDeploy) && !(l.Stored.Times > 0 && l.Stored.IsEviction()):
		// After a short life it may have closed on an error, as in a crash loop.
		ranLong := l.Out.To.Sub(l.Joined.To) >= responseTime
		l.closedForRestart = (l.IsBack() || l.hasSuccessor()) && ranLong && l.wentAmidTrouble() && w.needsNoDone(l)
		if l.closedForRestart {
			w.noteRestart(l)
		}
	case l.HostGoesOn:
		w.lastRestart, w.faultMovesHosts = time.Time{}, false
	case hasNewHost && l.wentAmidTrouble() && !l.ranOutItsTimer(hasNewHost): // a process outlives a poll or rebalance timeout
		w.faultMovesHosts = true
	}
}

func (w *restartWalk) noteRestart(l *Loss) {
	w.restarted = append(w.restarted, l)
	if l.Out.To.Sub(w.lastRestart) > doneBefore { // a rollout stops one pod after the other
		w.lastRestart = l.Out.To
	}
}

// findBasis returns the evidence that somebody restarted a member, or "".
func (w *restartWalk) findBasis(l *Loss, hasNewHost bool) diagnose.DepartureBasis {
	// The evidence fades: the next pod of a rollout hides which host replaced which.
	wasExcused := l.Stored.Kind == diagnose.DepartureRestarted && l.Stored.Basis != diagnose.BasisMeasured

	switch {
	case wasExcused && (l.Stored.Basis == diagnose.BasisStepDone || !l.hasNews()):
		return l.Stored.Basis
	case !l.isListed(), l.Coordinator.Trouble == Away, l.ranOutItsTimer(hasNewHost):
		return ""
	case w.isAnnounced(l):
		return diagnose.BasisStepDone
	case l.isSettled(), !l.wentAmidTrouble():
		return ""
	case l.isBackWithOtherTimeout():
		return diagnose.BasisNewTimeout
	case !w.needsNoDone(l):
		return ""
	case hasNewHost:
		return diagnose.BasisNewHost
	case l.hung() && l.Class().Is(diagnose.ProcessDied) && l.HostGoesOn: // a consumer that hangs doesn't close
		return diagnose.BasisEndedHang
	default:
		return ""
	}
}

// needsNoDone reports whether a loss can't be part of a crash loop, whose processes don't hang.
func (w *restartWalk) needsNoDone(l *Loss) bool {
	return l.hung() || (!w.faultMovesHosts && (w.lastRestart.IsZero() || !w.cameWithRestart(l, w.lastRestart)))
}

// cameWithRestart reports whether a restart at some moment, or something later, started the member's process.
func (w *restartWalk) cameWithRestart(l *Loss, at time.Time) bool {
	if host := w.hosts[l.Member.Host]; host != nil && w.Listings[host.first].From.After(at.Add(-successorLead)) {
		return true
	}

	return w.restarted.Any(func(before *Loss) bool {
		return before.Member.Host == l.Member.Host && !before.Out.To.Before(at) && (before.last < l.first || before.next == l)
	})
}

// awaitsSuccessor reports whether a member has only just gone from a group in trouble, so that a new host may yet come.
func (w *restartWalk) awaitsSuccessor(l *Loss) bool {
	isTroubleOpen := w.stored.ID != "" && w.stored.Recovered.IsZero()
	isFresh := w.now().Before(l.pendingUntil()) && l.Stored.Times == 0 && !l.isTakeover && l.isListed()
	if !isTroubleOpen || !isFresh || !l.wentAmidTrouble() || l.HostGoesOn || !l.isEviction() {
		return false
	}

	wentWithClosed := w.Losses.Any(func(other *Loss) bool {
		return other.Is(diagnose.RollingDeploy) && other.Out.To.Sub(l.Out.To).Abs() <= sameMoment
	})
	return wentWithClosed || (!l.ranOutItsTimer(false) && w.needsNoDone(l))
}

// pendingUntil is when a new host would have come. A member whose session expired had stopped that long before its drop.
func (l *Loss) pendingUntil() time.Time {
	if l.Session.Known && l.Row.Cause == diagnose.SessionTimeout {
		return l.Out.To.Add(startUp - l.Session.Duration)
	}

	return l.Out.To.Add(startUp + WatchInterval + heartbeat)
}

// ranOutItsTimer reports whether a timeout evicted the member, whatever restart came then. Timing alone isn't enough if
// a new host had joined before the drop, or if the limit is only assumed and others went with it.
func (l *Loss) ranOutItsTimer(hasNewHost bool) bool {
	wasDue := (l.AtPoll == Due && l.Row.Cause == diagnose.PollInterval) || l.missedRebalance()
	cameBefore := l.group.hasNewHost(Departure{}, timeline.Span{From: l.Out.To.Add(-successorLead), To: l.Out.From})
	mayHaveBeenStopped := hasNewHost && (cameBefore || (l.Together > 1 && !l.Poll.Known))

	return (l.Row.Cause == diagnose.PollInterval && l.Row.Support == Stated) || (wasDue && !mayHaveBeenStopped)
}

// takeNewHost reports whether a new host took the place of the member's. One pod doesn't explain the departure of two,
// until all the old hosts are gone.
func (w *restartWalk) takeNewHost(l *Loss) bool {
	if !l.isListed() || l.Member.Host == "" || l.HostGoesOn {
		return false
	}

	old := w.hosts[l.Member.Host]
	if w.Listings[old.last].Until.Sub(l.Out.To) > l.Session.Duration+sameMoment {
		return false
	}

	for i := old.first + 1; i < len(w.Listings); i++ {
		if !widen(exactly(l.Out.To), successorLead, startUp).Holds(w.Listings[i].From) {
			continue
		}

		isOlder := func(member diagnose.RecordMember) bool { return w.hosts[member.Host].first < i }
		for _, member := range w.Joins[i] {
			isFree := cmp.Or(w.replaced[member.Host], l.Member.Host) == l.Member.Host
			if !isOlder(member) && (isFree || !slices.ContainsFunc(w.Present().Members, isOlder)) {
				w.replaced[member.Host] = l.Member.Host
				return true
			}
		}
	}

	return false
}

// isBackWithOtherTimeout reports whether the member's client came back at once with new settings.
func (l *Loss) isBackWithOtherTimeout() bool {
	next := l.Successor.Member.ID
	if l.IsBack() && l.Back.At.Sub(l.Out.To) <= startUp {
		next = cmp.Or(next, l.Back.Member.ID)
	}

	after, isRecorded := l.group.Membership.FindLastRecorded(next)
	differs := l.Member.RebalanceTimeoutMS != after.RebalanceTimeoutMS || l.Member.SessionTimeoutMS != after.SessionTimeoutMS

	return isRecorded && l.Member.RebalanceTimeoutMS > 0 && differs
}

// isAnnounced reports whether a departure is the restart for which somebody pressed Done. One press stands for one
// restart of each process, which is the one nearest to it.
func (w *restartWalk) isAnnounced(l *Loss) bool {
	if l.keptID() || (l.HostGoesOn && (l.UsedOldID == yes || l.rejoinedOnExpiry())) {
		return false
	}

	return slices.ContainsFunc(w.stored.RestartsDone, func(done time.Time) bool {
		distance := l.Out.To.Sub(done).Abs()
		ranBefore := done.Sub(w.Listings[l.first].From) > distance
		isNextNearer := l.next != nil && l.next.Member.Host == l.Member.Host && l.next.Out.To.Sub(done).Abs() < distance

		first := slices.IndexFunc(w.restarted, func(other *Loss) bool { return other.Restart != "" && isNearDone(other.Out.To, done) })
		isNew := first >= 0 && w.cameWithRestart(l, w.restarted[first].Out.To)

		return isNearDone(l.Out.To, done) && ranBefore && !isNextNearer && !isNew
	})
}

// findRestartWhileAway returns when somebody restarted an evicted consumer that was still out, which shows no departure.
// The signs are a new host in its place, or its own coming back at about the time of a Done.
func (g *Group) findRestartWhileAway(evicted diagnose.EarlierLoss) time.Time {
	if !evicted.RestartedAt.IsZero() || g.now().Sub(evicted.Last) > time.Hour || g.findTroubleStart().IsZero() {
		return evicted.RestartedAt
	}

	// A platform replaces a process that died, and that is no fix.
	ranOn := evicted.Class.Trigger() == diagnose.PollInterval
	wasReplacedAtOnce := g.hasNewHost(Departure{}, widen(exactly(evicted.Last), successorLead, startUp))
	if evicted.Class.Is(diagnose.ProcessDied) || evicted.Class == diagnose.CrashLoop || (wasReplacedAtOnce && !ranOn) {
		return time.Time{}
	}

	isOnItsHost := func(member diagnose.RecordMember) bool { return diagnose.MemberAddress(member.Host) == evicted.Host }
	for i, listing := range g.Listings {
		if i == 0 || listing.From.Before(evicted.Last) {
			continue
		}

		isBack := slices.ContainsFunc(listing.Members, isOnItsHost)
		stayedAway := listing.From.Sub(evicted.Last) > startUp && !g.Listings[0].From.After(evicted.Last)
		isAnnounced := slices.ContainsFunc(g.stored.RestartsDone, func(done time.Time) bool {
			return listing.From.Sub(done).Abs() <= responseTime && done.After(evicted.Last)
		})

		switch {
		case isBack && stayedAway && isAnnounced, !isBack && g.bringsNewHost(i) && (stayedAway || ranOn):
			return listing.From
		case isBack && (stayedAway || slices.ContainsFunc(g.Joins[i], isOnItsHost)):
			return time.Time{}
		}
	}

	return time.Time{}
}

// readSilentDeploy finds one deploy of software that closes without a LeaveGroup, such as Kafka Streams. Each lost member
// must have given way to a new process, and no consumer may have been lost twice.
func (g *Group) readSilentDeploy() {
	if !g.reader.LeavesSilently || len(g.Losses) == 0 {
		return
	}

	before := g.CountMembersBefore()
	mayHaveClosed := func(l *Loss) bool {
		wasAwaited := l.hasSuccessor() || (l.IsRecorded() && len(g.Listings[l.record].IDs) >= before)
		mayHaveExpired := l.Row.Support == Open || l.Row.Cause == diagnose.SessionTimeout
		wasSlowStatic := l.Static && l.IsBack() && !l.wasSwapped() // its session is too short for a restart

		return mayHaveExpired && (wasAwaited || l.Class().Is(diagnose.ProcessDied)) &&
			!l.Pod.hasFailed() && !l.lived() && !l.hung() && !wasSlowStatic && l.previous == nil
	}

	if len(g.Losses) <= before && g.CountMembers() >= before && g.Losses.All(mayHaveClosed) {
		for _, l := range g.Losses {
			l.InSilentDeploy = true
		}
	}
}
