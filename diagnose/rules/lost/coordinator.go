package lost

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// CoordinatorTrouble is what was wrong with a coordinator. The playbook has steps for each.
type CoordinatorTrouble string

// The troubles.
const (
	Frozen        CoordinatorTrouble = "frozen"
	Started       CoordinatorTrouble = "started"
	Away          CoordinatorTrouble = "away"
	Overloaded    CoordinatorTrouble = "overloaded"
	SeveralGroups CoordinatorTrouble = "several groups"
)

// GroupLoadTime is how long a broker may take from its start until it has loaded its groups.
const GroupLoadTime = time.Minute

// Coordinator is how the group's coordinator was while a member's session ran out.
type Coordinator struct {
	// Served says that it went on serving others.
	Served bool
	// Trouble is sure if it hit others too, or fits the moment of the drop.
	Trouble CoordinatorTrouble
	IsSure  bool
	// Outage is when it was away. That is inferred if only a leader election shows it.
	Outage     diagnose.GroupOutage
	IsInferred bool
	// Neighbours are the other groups that lost members at the same moment.
	Neighbours []string

	Citation diagnose.Citation
}

// readCoordinator looks for trouble at the coordinator. If it took other members' commits, only an outage counts.
func (g *Group) readCoordinator(f *Features) {
	if g.cluster.NotApacheKafka() {
		f.Coordinator.Served = true
		return
	}

	hit, atOnce, spared := g.findNeighboursHit(f.Out)
	hitOthers := f.Survivors == 0 || len(atOnce) > 0

	for _, find := range []func(*Features, bool) Coordinator{g.findOutage, g.findSteadyCommits, g.findBrokerTrouble, g.findElection} {
		if f.Coordinator = find(f, hitOthers); f.Coordinator.Citation.Path != "" {
			f.Coordinator.Neighbours = atOnce
			return
		}
	}

	// Consumers that hang on a shared database go together too, so nothing may rule a freeze out.
	isChance := len(atOnce) == 1 && g.cluster.LosesMembersOften(g.ID)
	mostAtOnce := len(atOnce) > 0 && !isChance && 2*len(atOnce)+1 >= spared+hit
	nearlyAll := hit > 1 && hit+1 > 2*spared && f.Survivors == 0 && f.Out.Length() <= time.Minute

	switch {
	case (mostAtOnce || nearlyAll) && g.mayHaveFrozen(f):
		words := fmt.Sprintf("%s on broker %d lost members at the same moment, %s",
			say.Plural(hit, "other group", "other groups"), g.Coordinator, say.Clock(f.Out.To))
		f.Coordinator = Coordinator{Trouble: SeveralGroups, IsSure: f.Survivors == 0, Neighbours: atOnce, Citation: g.cluster.CountGroupsAt(g.Coordinator).Source}
		f.Coordinator.Citation.Value = words
	case spared > hit: // their sessions may be longer than a freeze
		f.Coordinator = Coordinator{Served: !g.mayHaveFrozen(f) || !f.Session.Known || f.AtSession != TooLong, Citation: g.cluster.CountGroupsAt(g.Coordinator).Source}
		f.Coordinator.Citation.Value = fmt.Sprintf("%s on broker %d lost nobody", say.Plural(spared, "other group", "other groups"), g.Coordinator)
	default:
		f.Coordinator.Served = !g.mayHaveFrozen(f) && len(atOnce) == 0
	}
}

// findNeighboursHit counts the calm neighbours that lost members at about the time of a drop, and those that didn't.
// atOnce are the ones for which both moments are known to seconds.
func (g *Group) findNeighboursHit(out timeline.Span) (hit int, atOnce []string, spared int) {
	if !g.HasLosingNeighbours() {
		return 0, nil, g.cluster.CountGroupsAt(g.Coordinator).Stable
	}

	margin := time.Duration(g.cluster.Limits.SameMomentMS) * time.Millisecond
	wasHit := map[string]bool{}

	for _, other := range g.cluster.losses[g.Coordinator] {
		if other.Group == g.ID || g.cluster.LosesMembersOften(other.Group) {
			continue
		}

		span := timeline.Span{From: other.After, To: other.By}
		isThen := overlap(span, widen(out, margin, margin))
		if isThen && !wasHit[other.Group] {
			hit++
		}
		if isThen && max(span.Length(), out.Length()) <= sameMoment {
			atOnce = append(atOnce, other.Group)
		}
		wasHit[other.Group] = wasHit[other.Group] || isThen
	}

	return hit, facts.Unique(atOnce), g.cluster.CountGroupsAt(g.Coordinator).Stable + len(wasHit) - hit
}

// findOutage finds a time in which the coordinator didn't answer the watcher, and which ended the member's session.
func (g *Group) findOutage(f *Features, _ bool) Coordinator {
	for _, outage := range g.Timeline.ListOutages() {
		if outage.Of == diagnose.OutageOfLeader || !g.fellSilentWith(f, outage) {
			continue
		}

		who := fmt.Sprintf("broker %d, the coordinator,", outage.Broker)
		if outage.Of == diagnose.OutageOfCluster {
			who = "the cluster"
		}

		words := fmt.Sprintf("%s didn't answer from %s to %s", who, say.Clock(outage.From), say.Clock(outage.To))
		cite := facts.Cite(diagnose.PathOfGroup(g.ID, "outages"), words, g.cluster.Evidence.Watcher.Reading)

		return Coordinator{Trouble: Away, IsSure: true, Outage: outage, Citation: cite}
	}

	return Coordinator{}
}

// findElection finds a restart or move that only a new leader epoch in __consumer_offsets shows. A consumer may also die
// at such a time, so its client must have joined again from its host.
func (g *Group) findElection(f *Features, _ bool) Coordinator {
	for _, pause := range g.Timeline.ListElections() {
		if !f.wentOnFromItsHost() || f.Out.To.Before(pause.To.Add(-slack)) || !g.fellSilentWith(f, pause) {
			continue
		}

		words := fmt.Sprintf("the coordinator restarted or moved, and took no commit from %s to %s", say.Clock(pause.From), say.Clock(pause.To))
		cite := facts.Cite(diagnose.PathOfGroup(g.ID, "history.elections"), words, g.History.Reading)

		return Coordinator{Trouble: Away, IsSure: true, Outage: pause, IsInferred: true, Citation: cite}
	}

	return Coordinator{}
}

// fellSilentWith reports whether an outage was long enough to end the member's session, and the member went during it or
// soon after. It mustn't have hung before, nor have worked afterwards.
func (g *Group) fellSilentWith(f *Features, outage diagnose.GroupOutage) bool {
	const waitingCommit = 10 * time.Second

	// A client may wait on its dead connection for longer than the bot does. Its next commit shows when it got through.
	end := outage.To
	requests := g.commits.ListRequestTimes(f.Member.ID, f.Out.To)
	for i := 1; i < len(requests); i++ {
		isLate := requests[i].Sub(requests[i-1]) > timeline.UsualPauses*f.Pace
		if isLate && (timeline.Span{From: outage.From.Add(-f.Pace), To: outage.To}).Holds(requests[i-1]) {
			end = timeline.Later(end, requests[i])
		}
	}

	shortest := cmp.Or(f.Session.known(), DefaultSession*2/3)
	wentThen := f.Out.To.After(outage.From.Add(shortest/2)) && f.Out.From.Before(end.Add(f.Session.Duration+GroupLoadTime))
	workedAfterwards := !timeline.Later(f.LastCommit, f.Assigned).Before(end.Add(waitingCommit))

	return end.Sub(outage.From) >= shortest*2/3 && wentThen && !workedAfterwards && !f.hadHungBy(outage.From)
}

func (f *Features) hadHungBy(at time.Time) bool {
	return f.Stall.Min-f.Out.From.Sub(at) > max(timeline.MinStallTimeout/2, timeline.UsualPauses*f.Pace)
}

// findSteadyCommits finds another member whose commits were accepted all through the member's silence.
func (g *Group) findSteadyCommits(f *Features, _ bool) Coordinator {
	if !f.isListed() || !f.Session.Known {
		return Coordinator{}
	}

	// If the others stopped just as it did, their commits say nothing of its silence.
	silence := timeline.Span{From: f.silentSince(), To: f.Out.From}
	if silence.Length() < f.Session.Duration/3 {
		return Coordinator{}
	}

	commit, found := g.commits.FindSteadyCommit(f.Member.ID, g.Listings[f.last].IDs, silence, f.Out.To, f.Session.Duration*2/3)
	if !found {
		return Coordinator{}
	}

	path := diagnose.PathOfGroup(g.ID, fmt.Sprintf("history.commits[%d]", commit))
	words := "another member's commit was accepted at " + say.Clock(g.commits.TimeOf(commit))

	return Coordinator{Served: true, Citation: facts.Cite(path, words, g.History.Reading)}
}

// slowHeartbeat is the 99th percentile above which a broker counts as overloaded. It is an estimate.
const slowHeartbeat = time.Second

// findBrokerTrouble reads the coordinator's metrics. A broker starts all session timers anew as it loads a group, and
// those of a frozen one fire as it resumes.
func (g *Group) findBrokerTrouble(f *Features, hitOthers bool) Coordinator {
	broker := g.Broker()
	if broker == nil {
		return Coordinator{}
	}

	silence := timeline.Span{From: timeline.Later(f.silentSince(), f.lastSession().From.Add(-GroupLoadTime)), To: f.Out.To}
	expiredAfterLoad := func(loaded time.Time) bool { return f.Out.To.Sub(loaded) >= f.Session.Duration*2/3 }

	if silence.Holds(broker.Start) {
		cite := broker.Cite(diagnose.SignalProcessStart, "process start "+say.Clock(broker.Start))
		return Coordinator{Trouble: Started, IsSure: hitOthers && expiredAfterLoad(broker.Start) && (f.Survivors <= 0 || f.Session.Known), Citation: cite}
	}

	for _, gap := range g.ListScrapeGaps(f.Session.known() * 2 / 3) {
		if !overlap(gap, silence) || g.answeredDuring(gap) {
			continue
		}

		wasReloaded := g.Relisted[f.Member.ID].After(gap.From) && expiredAfterLoad(gap.To)
		fitsDrop := !f.Out.To.After(gap.To.Add(broker.Scrapes.Every)) || wasReloaded
		stoppedAll := g.MeasureCommitGap(gap) >= f.Session.Duration*2/3

		return Coordinator{Trouble: Frozen, IsSure: fitsDrop && (hitOthers || (stoppedAll && f.UsedOldID != no)), Citation: g.CiteScrapeGap(gap)}
	}

	for _, sample := range broker.Gauge(diagnose.SignalHeartbeatP99) {
		took := inUnit(sample.V, time.Millisecond)
		if g.HasLosingNeighbours() && f.UsedOldID != no && took > slowHeartbeat && widen(silence, 0, broker.Scrapes.Every).Holds(sample.T) {
			words := fmt.Sprintf("heartbeats took up to %s at broker %d (99th percentile)", say.Seconds(took), broker.ID)
			return Coordinator{Trouble: Overloaded, IsSure: true, Citation: broker.Cite(diagnose.SignalHeartbeatP99, words)}
		}
	}

	return Coordinator{}
}

// ListScrapeGaps returns the times in which the coordinator missed two scrapes or more, for at least some duration. A
// gap that all brokers share is one of the monitoring.
func (g *Group) ListScrapeGaps(shortest time.Duration) (gaps []timeline.Span) {
	broker := g.Broker()
	others := slices.DeleteFunc(slices.Clone(g.cluster.Brokers), func(b *facts.Broker) bool { return b == broker || len(b.Scrapes.Times) == 0 })

	for _, gap := range listGaps(broker.Scrapes.Times, max(shortest, broker.Scrapes.Every*5/2)) {
		wasScraped := func(b *facts.Broker) bool {
			return slices.ContainsFunc(b.Scrapes.Times, widen(gap, -broker.Scrapes.Every, -broker.Scrapes.Every).Holds)
		}
		if broker.Scrapes.Every > 0 && (len(others) == 0 || slices.ContainsFunc(others, wasScraped)) {
			gaps = append(gaps, gap)
		}
	}

	return gaps
}

// CiteScrapeGap cites one of the gaps of [Group.ListScrapeGaps].
func (g *Group) CiteScrapeGap(gap timeline.Span) diagnose.Citation {
	words := fmt.Sprintf("broker %d sent no metrics from %s to %s", g.Coordinator, say.Clock(gap.From), say.Clock(gap.To))
	return g.Broker().Cite(diagnose.SignalErrorsAny, words)
}

// MeasureCommitGap returns the longest time around a span in which nobody of the group committed, 0 if that was usual.
func (g *Group) MeasureCommitGap(span timeline.Span) time.Duration {
	usual := facts.MedianGap(g.commits.ListRecentRequests())
	if usual == 0 {
		return 0
	}

	return findLongestGap(g.commits.RequestTimes, timeline.UsualPauses*usual, span)
}

// answeredDuring reports whether the coordinator answered the watcher in a gap of its scrapes. After an outage, the
// answers may be another broker's.
func (g *Group) answeredDuring(gap timeline.Span) bool {
	hadOutage := slices.ContainsFunc(g.Outages, func(outage diagnose.GroupOutage) bool {
		return overlap(gap, timeline.Span{From: outage.From, To: cmp.Or(outage.To, gap.To)})
	})
	edge := max(g.Broker().Scrapes.Every, WatchInterval)

	return !hadOutage && slices.ContainsFunc(g.listAnswerTimes(), widen(gap, -edge, -edge).Holds)
}

// listAnswerTimes returns when the group's offsets were read from its coordinator, oldest first.
func (g *Group) listAnswerTimes() []time.Time {
	if g.answered == nil {
		g.answered = diagnose.ListLagTimes(g.Group)
		for _, member := range g.LostMembers {
			for _, sample := range member.Samples {
				g.answered = append(g.answered, sample.At)
			}
		}

		slices.SortFunc(g.answered, time.Time.Compare)
		g.answered = slices.CompactFunc(g.answered, time.Time.Equal)
	}

	return g.answered
}

// mayHaveFrozen reports whether nothing shows that the coordinator answered while the member's session ran out. An
// exporter in a process of its own is scraped during a freeze too, but without the metrics of requests.
func (g *Group) mayHaveFrozen(f *Features) bool {
	freeze := f.Session.Duration - min(classicHeartbeat, f.Session.Duration/3)
	rulesOut := func(times []time.Time) bool { return findLongestPause(times, widen(f.Out, freeze, 0)) < freeze }

	broker := g.Broker()
	wasScraped := broker != nil && broker.Counter(diagnose.SignalHeartbeat25).Known && rulesOut(broker.Scrapes.Times)

	return !wasScraped && !rulesOut(g.listAnswerTimes()) && !f.hadHungBy(f.Out.From.Add(-f.Session.Duration))
}
