package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// The evidence of a loss fades as its counters leave the window. So the server stores each group's departures with their
// causes. A check takes over the settled entries, and adds what it has seen itself.

// settlesAfter is for how long later checks may revise a cause. By then the counters are scraped, and a new process is in.
const settlesAfter = 2 * time.Minute

// readStored gives each loss its stored entry, and what a person has answered about it.
func (g *Group) readStored() {
	if len(g.stored.Losses)+len(g.stored.Answers) == 0 {
		return
	}

	for _, l := range g.all {
		own := l.toEntry()
		l.Answer = eviction.ReadLogSign(g.findAnswerAbout(own))

		for _, entry := range g.stored.Losses {
			// A KIP-848 member may be lost several times under its id.
			if entry.Member == own.Member && (g.IsClassic() || ledger.Overlap(entry, own)) {
				l.Stored = entry
				break
			}

			// An entry that sums up several losses has no id.
			followsSum := entry.Kind != "" && own.First.After(entry.Last)
			if entry.Member == "" && (entry.Consumer == "" || entry.Host == own.Host) && ledger.Overlap(entry, own) && !followsSum {
				l.Stored = entry
			}
		}
	}
}

// findAnswerAbout returns the latest answer about a departure. A log that was read at 13:05 says nothing of 13:09.
func (g *Group) findAnswerAbout(departure diagnose.EarlierLoss) (found diagnose.GivenAnswer) {
	for _, given := range g.stored.Answers {
		isAboutIt := given.About.Times > 0 && ledger.Overlap(given.About, departure) && departure.First.Before(given.At)
		if isAboutIt && eviction.ReadLogSign(given) != "" {
			found = given
		}
	}

	return found
}

// hasNews reports whether something is known of the member that the check which stored it may have lacked.
func (f *Features) hasNews() bool {
	hasStatement := len(f.Log.lines) > 0 || f.Answer != "" || f.Stored.Basis == diagnose.BasisAnswer
	return hasStatement || (f.HostGoesOn && !f.Stored.Returned && f.Stored.Times == 1)
}

func (f *Features) isSettled() bool { return f.Stored.Settled && !f.hasNews() }

// recallsCause keeps a card from changing its mind merely because the evidence has aged.
func (f *Features) recallsCause() bool {
	stored := triggerOf(f.Stored.Class)
	hasAged := f.isSettled() || (f.Alone.Support == Open && f.Stored.Confirmed)

	return hasAged && stored != f.Alone.Cause && slices.Contains(recurring, stored) && f.Alone.Support < Stated && f.isOpen(stored)
}

// FindRecentEviction returns when the stored evictions of the last hour began, or zero.
func (g *Group) FindRecentEviction() time.Time {
	for _, entry := range g.stored.Losses {
		if entry.IsEviction() && g.now().Sub(entry.Last) < time.Hour {
			return entry.First
		}
	}

	return time.Time{}
}

// findShownCause returns the cause that the group's card has named last.
func (g *Group) findShownCause() diagnose.Class {
	evidence := g.cluster.Evidence
	if evidence.Earlier == nil || len(evidence.Earlier.Causes) == 0 || evidence.Target.Group != g.ID {
		return ""
	}

	return evidence.Earlier.Causes[len(evidence.Earlier.Causes)-1].Class
}

func (l *Loss) toEntry() diagnose.EarlierLoss {
	return diagnose.EarlierLoss{
		Times: 1, First: l.Out.To, Last: l.Out.To,
		Member: cmp.Or(l.Member.ID, l.Member.ClientID), Consumer: l.shortName(), Host: diagnose.MemberAddress(l.Member.Host),
	}
}

// ListDepartures returns all stored departures with this check's, and those of them that are new or have changed.
func (g *Group) ListDepartures() (all, revised []diagnose.EarlierLoss) {
	return g.departures, g.revised
}

// Evictions sums up the group's latest evictions, and a restart that answered them.
func (g *Group) Evictions() diagnose.Evictions { return g.evictions }

// reviseStored works out what this check adds to the stored departures. A single loss from before the window isn't
// added, since its timing alone doesn't tell an eviction from a deploy.
func (g *Group) reviseStored() {
	isCalm := g.findTroubleStart().IsZero()

	isRepeated := map[*Loss]bool{}
	for _, l := range slices.Backward(g.all) {
		if (!l.isEarlier() || isRepeated[l]) && l.isEviction() {
			isRepeated[l.repeated] = true
		}
	}

	for _, l := range g.all {
		isStaticRestart := l.isTakeover && l.Restart == "" && !l.AtCrashSite
		isUncounted := l.isEarlier() && (!isRepeated[l] || l.Stored.Times > 0 || !l.isEviction())
		if l.Stored.Times > 1 || l.isPending || isStaticRestart || isUncounted {
			continue
		}

		entry := l.revise()
		isRoutine := isCalm && entry.Kind == diagnose.DepartureLeft && entry.Class == diagnose.RollingDeploy
		if entry != l.Stored && !isRoutine {
			g.revised = append(g.revised, entry)
		}
	}

	if len(g.stored.Answers) > 0 || !isCalm {
		g.revised = ledger.AddLosses(g.revised, g.listLateNews())
	}

	if g.departures = g.revised; len(g.stored.Losses) > 0 {
		g.departures = ledger.AddLosses(g.stored.Losses, g.revised)
	}
	g.evictions = g.sumUpEvictions()
}

// revise returns the entry to store. One that is final changes only if the loss turns out to be a restart, a crash on a
// record, or part of a pattern. A session timeout isn't final, since its process may turn out dead.
func (l *Loss) revise() diagnose.EarlierLoss {
	stored := l.Stored
	isCrash := l.AtCrashSite && slices.ContainsFunc(l.group.CrashSites, CrashSite.ShowsCrashes)

	isFinal := l.isSettled() && stored.Class.Decides() && stored.Class != diagnose.SessionTimeout && stored.Kind != diagnose.DepartureLeft
	if isFinal && (l.Restart == "" || stored.Kind == diagnose.DepartureRestarted) && !l.InPattern && !isCrash {
		return stored
	}

	entry := l.toEntry()
	if stored.Member != "" { // its times are how the entry is found again
		entry.First, entry.Last = stored.First, stored.Last
	}

	entry.Kind, entry.Class, entry.Basis = l.findKind(isCrash), l.Class(), l.findBasis()
	entry.SentNoLeave, entry.Returned, entry.Settled = l.SentLeave == no, l.HostGoesOn, l.Age() >= settlesAfter
	entry.Lived, entry.RestartedAt = stored.Lived, stored.RestartedAt

	switch {
	case isCrash:
		entry.Class = diagnose.CrashLoop
	case l.Series != "" && l.Alone.Support >= Measured && l.Series != l.Alone.Cause: // it votes for its own
		entry.Class = l.Alone.Cause
	}

	switch {
	case !entry.IsEviction():
	case entry.Class == stored.Class:
		entry.Confirmed = stored.Confirmed
	case stored.IsEviction() && stored.Class.Decides() && !entry.Class.Decides() && stored.Basis != diagnose.BasisAnswer:
		entry.Class, entry.Basis, entry.Confirmed = stored.Class, stored.Basis, stored.Confirmed
	}

	return entry
}

func (l *Loss) findKind(isCrash bool) diagnose.DepartureKind {
	staysCounted := l.Stored.Times > 0 && l.Stored.IsEviction() && l.Age() >= settlesAfter
	wasExcused := l.Stored.Kind == diagnose.DepartureRestarted && !l.hasNews()

	switch {
	case l.Restart != "":
		return diagnose.DepartureRestarted
	case l.InPattern:
		return diagnose.DepartureLeft
	case isCrash, staysCounted, l.isEviction():
		return diagnose.DepartureEvicted
	case (l.closedForRestart || wasExcused) && !l.AtCrashSite:
		return diagnose.DepartureRestarted
	default:
		return diagnose.DepartureLeft
	}
}

func (l *Loss) findBasis() diagnose.DepartureBasis {
	switch {
	case l.Restart != "":
		return l.Restart
	case l.Row.Support == Stated && l.said(PolledLate|RejoinedLate|SyncedLate|Removed):
		return diagnose.BasisLogLine
	case l.Answer.Trigger() == l.Row.Cause:
		return diagnose.BasisAnswer
	default:
		return diagnose.BasisMeasured
	}
}

// listLateNews revises the stored evictions by a restart, or by an answer that came when they had left the window. The
// evidence can't be weighed again by then, so the answer wins unless the cause was confirmed.
func (g *Group) listLateNews() (revised []diagnose.EarlierLoss) {
	for _, known := range ledger.AddLosses(g.stored.Losses, g.revised) {
		if !known.IsEviction() || known.Member == "" {
			continue
		}

		entry := known
		entry.RestartedAt = g.findRestartWhileAway(known)

		given := g.findAnswerAbout(known)
		answered := eviction.ReadLogSign(given).Trigger()
		isLate := answered != "" && given.At.Sub(known.Last) > g.cluster.Window()-time.Minute
		fitsRebalance := (known.Class == diagnose.RebalanceTimeout || known.Class == diagnose.SickLeader) && answered != diagnose.PollInterval

		if isLate && !known.Confirmed && !fitsRebalance && answered != known.Class.Timeout() {
			entry.Class, entry.Basis = answered, diagnose.BasisAnswer
		}
		if entry != known {
			revised = append(revised, entry)
		}
	}

	return revised
}

func (g *Group) sumUpEvictions() diagnose.Evictions {
	began := g.findTroubleStart()

	sum := g.departures.SumUp(g.findShownCause())
	if sum.Last.Before(timeline.EarliestKnown(g.now().Add(-time.Hour), g.cluster.From(), began)) {
		sum = diagnose.Evictions{}
	}

	sum.Group = g.ID
	sum.AtLeast = sum.Count > 0 && (sum.AtLeast || g.History.RecordsCut)
	sum.MayBeRestarts = sum.Count > 0 && g.mayKeepRestarting && sum.Basis != diagnose.BasisLogLine && sum.Basis != diagnose.BasisAnswer

	if stopped := g.departures.FindRestart(); len(stopped) > 0 && !began.IsZero() && stopped[0].Last.After(began) {
		sum.Restart = g.describeRestart(stopped)
	}

	return sum
}

// describeRestart says whether a restart that stopped some members has helped.
func (g *Group) describeRestart(stopped eviction.Departures) diagnose.GroupRestart {
	restart := diagnose.GroupRestart{At: stopped[0].First}
	restart.IsAnnounced = slices.ContainsFunc(g.stored.RestartsDone, func(done time.Time) bool { return isNearDone(restart.At, done) })
	restart.IsCalm = g.Usable() && g.cluster.Evidence.GroupsReading.Usable() && len(g.Pending) == 0

	if waited := g.Membership.MeasureLongestRebalance(restart.At); waited >= timeline.MinStallTimeout {
		restart.WaitedSeconds = int(waited.Seconds())
	}

	for _, entry := range stopped {
		restart.Stopped += entry.Times
		if entry.SentNoLeave {
			restart.WithoutLeave += entry.Times
		}
	}

	// A consumer that crashes may close normally too, but it does so again and again.
	closings := map[string]int{}
	for _, entry := range g.departures {
		if !entry.Last.After(restart.At) || entry.Kind == diagnose.DepartureRestarted {
			continue
		}

		closings[entry.Host] += entry.Times
		restart.IsCalm = restart.IsCalm && entry.Class == diagnose.RollingDeploy && closings[entry.Host] == 1

		if entry.IsEviction() && entry.First.After(restart.At) && !g.awaitsRestart(entry.Host, restart.At) {
			restart.Relapses += entry.Times
		}
	}

	return restart
}

// awaitsRestart reports whether a rolling restart hasn't reached an old host yet. An eviction there is no relapse.
func (g *Group) awaitsRestart(address string, began time.Time) bool {
	wasRestarted := slices.ContainsFunc(g.departures, func(entry diagnose.EarlierLoss) bool {
		return entry.Kind == diagnose.DepartureRestarted && entry.Host == address && isNearDone(entry.Last, began)
	})

	for host, stay := range g.hosts {
		if diagnose.MemberAddress(host) == address {
			return !wasRestarted && g.Listings[stay.first].From.Before(began.Add(-successorLead))
		}
	}

	return false
}
