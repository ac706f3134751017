package lost

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Some trouble shows only in the group as a whole. One restart by a liveness probe looks like a deploy, and one scale-in
// like a dead process. Such a pattern then stands for the single losses.

const (
	// A host that restarts [often] within restartsWithin has done so more than a deploy and its rollback explain.
	restartsWithin = 10 * time.Minute
	// longestRestart allows for Kubernetes' first back-offs.
	longestRestart = 90 * time.Second
	// minSwings fit into repeatsWithin even if an autoscaler waits 5 minutes before each scale-in.
	minSwings = 2
	// harmfulWait is many times what a prompt close and a healthy rebalance take.
	harmfulWait = 20 * time.Second
)

// Pattern is a repeated change of a group's members that is no eviction. It is zero without one.
type Pattern struct {
	Kind diagnose.ChurnPattern
	// Member is the one that was last restarted or removed, or one on the host that adds members.
	Member diagnose.RecordMember
	Pod    Pod

	// moments are those of each restart, scale-in or addition, oldest first.
	moments []time.Time
	// hasEnded says that a host has stopped adding members.
	hasEnded bool
}

func (p Pattern) last() time.Time { return p.moments[len(p.moments)-1] }

// goesOn holds for a host that adds members until its process ends, since the abandoned ones stay that long.
func (p Pattern) goesOn(now time.Time) bool {
	return p.Kind != "" && !p.hasEnded && (p.Kind == diagnose.PatternGrowth || !p.isOverdue(now))
}

func (p Pattern) isOverdue(now time.Time) bool {
	wait := timeline.MinStallTimeout
	for i := 1; i < len(p.moments); i++ {
		wait = max(wait, p.moments[i].Sub(p.moments[i-1])*3/2)
	}

	return now.Sub(p.last()) > wait
}

func (g *Group) findPattern() {
	if len(g.Listings) < often || slices.ContainsFunc(g.CrashSites, CrashSite.ShowsCrashes) || g.Role().IsJob() {
		return
	}

	// Abandoned consumers do exceed their timeouts, but neither a longer one nor a smaller batch would help.
	if g.Pattern = g.findGrowth(); g.Pattern.Kind != "" {
		g.forget(func(l *Loss) bool {
			return l.Member.Host == g.Pattern.Member.Host && !(g.Pattern.hasEnded && l.Joined.From.After(g.Pattern.last()))
		})

		return
	}

	if g.Pattern = g.findSwings(); g.Pattern.Kind == "" {
		g.Pattern = g.findRestarts((*Loss).seemsClosed)
	}

	if g.Pattern.Kind == "" {
		// Samples don't show whether such members restart, or exceed a very short session.
		wentWithoutStall := func(l *Loss) bool { return l.Row.Support == Open && l.Sampled && l.Waited == no }
		g.mayKeepRestarting = 4*len(g.Losses.keep(wentWithoutStall)) >= 3*len(g.Losses) && g.findRestarts(wentWithoutStall).Kind != ""

		return
	}

	for _, l := range g.all {
		l.InPattern = !l.isTakeover && !l.showsTimer()
		l.closedForRestart = l.closedForRestart && !l.InPattern
	}
	g.decide()
}

// showsTimer reports whether more shows an eviction than timing that may fit by chance.
func (l *Loss) showsTimer() bool {
	if l.Is(diagnose.RollingDeploy, diagnose.RemovedByAdmin) || l.isSaidToRestart() {
		return false
	}

	wasNotClosed := l.SentLeave == no || l.lived() || (!l.Sampled && l.namesTimer() && !l.mayHaveLeftNormally() && l.SentLeave != yes)
	return wasNotClosed || l.Row.Support == Stated || l.Answer != "" || l.hung() || (l.Row.Cause == diagnose.PollInterval && l.Row.Support == Measured)
}

func (l *Loss) seemsClosed() bool {
	hasClosed := l.Is(diagnose.RollingDeploy, diagnose.RemovedByAdmin) || (l.Row.Support == Open && l.SentLeave == yes && !l.showsTimer())
	return (hasClosed || l.isSaidToRestart()) && l.Restart == ""
}

// isSaidToRestart reports whether the member committed until it went, and a person has found a restart in a log.
func (l *Loss) isSaidToRestart() bool {
	stored := l.group.stored
	showsRestart := func(given diagnose.GivenAnswer) bool { return eviction.ReadLogSign(given) == eviction.SignRestart }

	return l.Sampled && l.Waited == no && (stored.Recovered.IsZero() || l.Out.To.Before(stored.Recovered)) &&
		slices.ContainsFunc(stored.Answers, showsRestart)
}

// findRestarts finds the host whose consumer has last kept leaving and coming back, among the losses that count.
func (g *Group) findRestarts(counts func(*Loss) bool) (found Pattern) {
	byHost := map[string]Losses{}
	for _, l := range g.all.keep(func(l *Loss) bool { return l.isListed() && !l.isTakeover && l.Member.Host != "" }) {
		byHost[l.Member.Host] = append(byHost[l.Member.Host], l)
	}

	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		rounds := g.listRounds(byHost[host].keep(func(l *Loss) bool { return counts(l) && g.isBackSoon(l) }), restartsWithin)
		if len(rounds) < often {
			continue
		}

		// A health check joins for seconds, beside members that stay.
		visits := rounds.keep(func(l *Loss) bool { return l.Out.To.Sub(g.Listings[l.first].From) <= timeline.ShortLife })
		areVisits := 2*len(visits) > len(rounds) && (g.keptMemberThrough(rounds) || len(g.hosts) == 1)

		// A deploy, its rollback and a second try replace all members.
		mayBeDeploys := len(rounds) == often && !rounds.Any(func(l *Loss) bool {
			return l.Age() >= startUp && g.compare(g.findListingAt(l.Out.To.Add(-startUp)), g.findListingAt(l.Out.To.Add(startUp))).stayed > 0
		})

		evictions := byHost[host].keep(func(l *Loss) bool { return !counts(l) && l.namesTimer() && l.Out.To.After(rounds[0].Out.To) })
		if areVisits || mayBeDeploys || 2*len(evictions) >= len(rounds) {
			continue
		}

		if next := newPattern(diagnose.PatternRestarts, rounds); found.Kind == "" || next.last().After(found.last()) {
			found = next
		}
	}

	return found
}

func (g *Group) isBackSoon(l *Loss) bool {
	joins := g.hosts[l.Member.Host].joins
	i, _ := slices.BinarySearch(joins, l.last+1)

	return i < len(joins) && g.Listings[joins[i]].From.Sub(l.Out.To) <= longestRestart
}

// findSwings finds a group that is scaled out and in again and again, so that records wait each time. A rollout also
// adds and removes members, but keeps none. A crashed pod's replacement also enlarges the group, for a session.
func (g *Group) findSwings() Pattern {
	rounds := g.listRounds(g.all.keep(func(l *Loss) bool {
		return l.ScaledIn && !l.HostGoesOn && !l.Is(diagnose.ProcessReplaced) && !l.showsTimer() && g.heldUpRecords(l)
	}), repeatsWithin)

	if len(rounds) < minSwings || !g.keptMemberThrough(rounds) {
		return Pattern{}
	}

	return newPattern(diagnose.PatternSwings, rounds)
}

// heldUpRecords doesn't count a wait of one session, which every scale-in takes if the software sends no LeaveGroup.
func (g *Group) heldUpRecords(l *Loss) bool {
	wait := l.HeldUp + g.now().Sub(l.Out.To)
	if i := slices.IndexFunc(g.Listings[l.last+1:], func(listing timeline.Listing) bool { return listing.State != diagnose.GroupPreparingRebalance }); i >= 0 {
		wait = l.HeldUp + g.Listings[l.last+1+i].From.Sub(l.Out.To)
	}
	if l.Waited != no && l.Stall.Min > autoCommit {
		wait = max(wait, l.Stall.Min+max(l.Pace, autoCommit))
	}
	if l.Waited == yes && l.HeldUp > 0 && !l.Sampled { // the rebalance kept the records waiting until its end
		wait = max(wait, l.Stall.Max)
	}

	// Samples may have missed the start of the wait.
	mayReachSession := wait > l.Session.Duration*3/4 || (l.Sampled && wait+2*WatchInterval > l.Session.Duration && l.Session.Known)
	fitsSession := mayReachSession && wait < l.Session.Duration+harmfulWait

	return wait >= harmfulWait && (!fitsSession || l.SentLeave == yes)
}

// listRounds keeps one loss for each restart or scale-in, which may stop several threads. The last must lie in the window.
func (g *Group) listRounds(losses Losses, within time.Duration) (rounds Losses) {
	for _, l := range losses {
		if len(rounds) == 0 || l.first > rounds.Last().last {
			rounds = append(rounds, l)
		}
	}

	return rounds.keep(func(l *Loss) bool { return !rounds.Last().isEarlier() && rounds.Last().Out.To.Sub(l.Out.To) <= within })
}

func (g *Group) keptMemberThrough(rounds Losses) bool {
	return g.compare(rounds[0].first, rounds.Last().last+1).stayed > 0
}

func newPattern(kind diagnose.ChurnPattern, rounds Losses) Pattern {
	found := Pattern{Kind: kind, Member: rounds.Last().Member, Pod: rounds.Last().Pod}
	for _, l := range rounds {
		found.moments = append(found.moments, l.Out.To)
	}

	return found
}
