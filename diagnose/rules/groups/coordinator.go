package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A coordinator that stood still drops members as it wakes. Which ones is a race between
// its timers and the heartbeats that queued up (measured: 1 to 2 of 8 members of four
// groups), so a group that lost nobody was in the same trouble.

// scrapeGap is a time in which a broker could not be scraped.
type scrapeGap struct{ from, to time.Time }

// judgeFreezeWithoutLoss looks for a frozen coordinator when this group has no lasting loss. It answers Yes if
// the broker missed its scrapes for a session timeout, the group committed nothing meanwhile, and members were
// evicted when it resumed; Unknown if only part of that is visible.
func (s *groupHistory) judgeFreezeWithoutLoss() diagnose.Outcome {
	b := s.coordinator()
	if s.facts.NotApacheKafka() || len(s.listings) == 0 {
		return diagnose.Outcome{Answer: diagnose.No}
	}

	if b == nil || !s.facts.Evidence.Metrics.Usable() || len(b.Scrapes.Times) == 0 {
		return s.judgeFreezeWithoutMetrics()
	}

	out := diagnose.Outcome{Answer: diagnose.No}
	need := s.shortestSilence()
	for _, x := range findScrapeGaps(b, need) {
		if _, restarted := b.Scrapes.StartIn(x.from, x.to); restarted || x.to.Before(s.facts.From()) || s.mayHaveLostMemberBy(x.to.Add(groupLoadTime)) {
			continue
		}

		w := s.findFreezeEvictions(x)
		silent := s.longestCommitGap(x.from, x.to)
		evicted := len(w.cites) > 0
		stoppedCommitting := silent >= need
		commitsUnknown, evictionsUnknown := len(s.commitTimes) < minCommitRequests, !s.facts.Evidence.Watcher.Usable()

		switch {
		case evicted && stoppedCommitting:
			out = s.buildFreezeOutcome(x, w, silent)
		case out.Answer == diagnose.Yes:
		case evicted && commitsUnknown, stoppedCommitting && evictionsUnknown:
			out = diagnose.Outcome{Answer: diagnose.Unknown, Because: x.describe(b) + ", and whether it froze is not visible", Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}}
		}
	}

	return out
}

// judgeFreezeWithoutMetrics answers Unknown if other groups of the coordinator lost members, as only its metrics
// could show a freeze; else No.
func (s *groupHistory) judgeFreezeWithoutMetrics() diagnose.Outcome {
	if _, neighbours := s.countCoordinatorLosses(s.facts.From(), s.facts.At()); neighbours == 0 || !s.facts.Evidence.Watcher.Usable() {
		return diagnose.Outcome{Answer: diagnose.No}
	}
	return diagnose.Blind(diagnose.NeedBrokerMetrics, fmt.Sprintf("other groups of broker %d lost members, and whether it froze then is not visible", s.group.Coordinator))
}

// freezeEvictions is the evidence that a coordinator evicted members when it resumed after a freeze.
type freezeEvictions struct {
	// groups are those that the watcher saw lose members. undone counts members of this group that were gone only
	// for a moment: a broker frozen past broker.session.timeout.ms reloads its groups from records that still list
	// them (measured on 3.9.2 and 4.4.0, frozen for 12 s).
	groups []string
	undone int
	cites  []diagnose.Citation
}

// findFreezeEvictions collects the evictions at the end of a gap in the coordinator's scrapes: other groups'
// losses, UNKNOWN_MEMBER_ID errors, and members of this group that were listed again.
func (s *groupHistory) findFreezeEvictions(x scrapeGap) freezeEvictions {
	b := s.coordinator()
	lost := s.facts.Evidence.Watcher
	var w freezeEvictions

	for i, v := range lost.Losses {
		isCalmNeighbour := v.Group != s.group.ID && v.Coordinator == b.ID && !s.facts.losesMembersOften(v.Group)
		if lost.Usable() && isCalmNeighbour && v.By.After(x.from.Add(s.shortestSilence()-b.Scrapes.Every)) && v.After.Before(x.to.Add(b.Scrapes.Every)) {
			w.groups = append(w.groups, v.Group)
			w.cites = []diagnose.Citation{facts.Cite(fmt.Sprintf("watcher.losses[%d]", i), fmt.Sprintf("group %s lost a member between %s and %s", v.Group, say.Clock(v.After), say.Clock(v.By)), lost.Reading)}
		}
	}

	for _, at := range s.relisted {
		if at.After(x.to.Add(-clockSkew)) && at.Sub(x.to) <= groupLoadTime {
			w.undone++
		}
	}

	for _, sig := range unknownMemberSignals {
		if n := b.Counter(sig).Increase(x.from, x.to.Add(3*b.Scrapes.Every/2)); n > 0 && !s.noisyLeaves {
			w.cites = append(w.cites, b.Cite(sig, fmt.Sprintf("%s from %s to %s", say.Plural(n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), say.Clock(x.from), say.Clock(x.to))))
		}
	}

	if w.undone > 0 {
		w.cites = append(w.cites, facts.Cite(diagnose.PathOfGroup(s.group.ID, "history.records"), say.Plural(w.undone, "member was", "members were")+" gone as it woke, and listed again", s.group.History.Reading))
	}

	w.groups = facts.Unique(w.groups)
	return w
}

// shortestSilence is the shortest time without heartbeats that can expire a session in this group: two thirds of
// its shortest session timeout, or of the default.
func (s *groupHistory) shortestSilence() time.Duration {
	session := defaultSession
	for _, id := range s.listings[len(s.listings)-1].IDs {
		if n := s.mergeMember(id, len(s.listings)-1).SessionTimeoutMS; n > 0 {
			session = min(session, millis(n))
		}
	}
	return session - session/3
}

// longestCommitGap is the longest time without a commit of the group that overlaps a span; 0 up to three usual
// intervals.
func (s *groupHistory) longestCommitGap(from, to time.Time) time.Duration {
	longest := longestOverlappingGap(s.commitTimes, from, to)
	if s.usualCommit == 0 || longest <= 3*s.usualCommit {
		return 0
	}
	return longest
}

// buildFreezeOutcome builds the finding about a coordinator that froze without costing this group a member for
// good.
func (s *groupHistory) buildFreezeOutcome(x scrapeGap, w freezeEvictions, silent time.Duration) diagnose.Outcome {
	b := s.coordinator()
	hurt := "not known by name"
	whom := "consumers of other groups"
	harm := s.title() + " kept its own, and was late for " + say.Ago(silent) + "."

	if n := w.undone; n > 0 {
		hurt, whom = s.group.ID, say.Fitting(n, "a consumer", say.Count(n)+" consumers")+" of group "+s.group.ID
		harm = say.Fitting(n, "It is back. It", "All are back. They") + " did nothing wrong."
	}

	if n := len(w.groups); n > 0 {
		hurt = joinFirstNames(w.groups)
		whom = "consumers of " + say.Fitting(n, "another group", "other groups")
	}

	var v facts.Values
	v.Text("kind", coordFrozen)
	v.Count("lost_members", w.undone)
	v.Count("hurt_groups", max(1, len(w.groups)))
	v.Text("groups", hurt)
	v.Time("dropped_at", x.to)
	v.Count("returned_members", w.undone)

	return diagnose.Outcome{
		Answer: diagnose.Yes, Subject: b.Subject(), At: x.to, Facts: v, Impact: diagnose.Impact{DelaySeconds: int(silent.Seconds())},
		Citations: append([]diagnose.Citation{x.cite(b), facts.Cite(diagnose.PathOfGroup(s.group.ID, "history.commits"), fmt.Sprintf("group %s committed nothing for %s", s.group.ID, say.Span(silent)), s.group.History.Reading)}, w.cites...),
		Missing:   append([]string{"the other groups' histories: only this group's was read"}, s.facts.listUnreadMetadata()...),
		Touched:   touchedGroups(facts.Unique(append(slices.Clone(w.groups), s.group.ID)), x.to),
		Headline:  fmt.Sprintf("Broker %d froze and evicted %s", b.ID, whom),
		Summary:   harm,
	}
}

// The kinds of trouble a coordinator can be in.
const (
	coordFrozen     = "frozen"
	coordStarted    = "started"
	coordAway       = "away"
	coordOverloaded = "overloaded"
	coordMany       = "several groups"
)

// newCoordinatorView tells whether the coordinator was healthy while the member was lost. Commits of other
// members that it accepted meanwhile outweigh any sign of trouble but its absence.
func newCoordinatorView(l *loss) coordinatorView {
	if v, found := l.findCoordinatorOutage(); found {
		return v
	}

	if l.silence.survivorsCommitted {
		at := l.commitAt(l.silence.survivorCommit)
		return coordinatorView{healthy: diagnose.Yes, why: "commits of other members were accepted meanwhile", cite: facts.Cite(
			diagnose.PathOfGroup(l.history.group.ID, fmt.Sprintf("history.commits[%d]", l.silence.survivorCommit)),
			fmt.Sprintf("another member's commit was accepted at %s", say.Clock(at)), l.history.group.History.Reading)}
	}

	if v, ok := l.findCoordinatorTrouble(); ok {
		return v
	}

	if silent, ok := l.wholeGroupWasSilent(); ok {
		// It may have dropped this one alone as it woke (measured: 1 of 8 members).
		return coordinatorView{why: fmt.Sprintf("nobody of the group committed for %s around the eviction, and whether broker %d, the coordinator, froze is not visible without its metrics", say.Span(silent), l.history.group.Coordinator)}
	}

	untouched, _, _ := countGroupsAt(l.history.facts.Facts, l.history.group.Coordinator)
	if kept := l.peers.spared; untouched > 0 && kept > len(l.peers.hit) {
		on := fmt.Sprintf(" on broker %d kept ", l.history.group.Coordinator)
		words := say.Plural(kept, "other group"+on+"its", "other groups"+on+"their") + " members then"
		return coordinatorView{healthy: diagnose.Yes, why: words, cite: facts.Cite("watcher.stable_groups", words, l.history.facts.Evidence.Watcher.Reading)}
	}

	return coordinatorView{why: "no other group or member shows whether the coordinator was well"}
}

// wholeGroupWasSilent returns for how long nobody committed before the loss, and whether that can expire a
// session. It is only asked where the coordinator has no scrapes that would tell more.
func (l *loss) wholeGroupWasSilent() (time.Duration, bool) {
	if b := l.history.coordinator(); (b != nil && len(b.Scrapes.Times) > 0) || (l.survivors == 0 && l.together < 2) {
		return 0, false
	}
	silent := l.history.longestCommitGap(l.silentSince(), l.droppedBy)
	return silent, silent > 0 && silent >= l.minSilenceToExpire()
}

// findCoordinatorTrouble looks for a restart, a freeze or overload in the coordinator's metrics. Where those
// can't exclude a freeze, most of its groups losing members at once counts too.
func (l *loss) findCoordinatorTrouble() (coordinatorView, bool) {
	p := l.peers
	if b := l.history.coordinator(); b != nil {
		for _, check := range []func(*facts.Broker) (coordinatorView, bool){l.findCoordinatorRestart, l.findCoordinatorFreeze, l.findCoordinatorOverload} {
			if v, ok := check(b); ok {
				return v, true
			}
		}

		if l.sawBrokerRunning(b) {
			return coordinatorView{}, false
		}
	}

	// Consumers that hang on a shared dependency also time out together, or are restarted together.
	if l.hungWhileCoordinatorAnswered() {
		return coordinatorView{}, false
	}

	// A frozen coordinator blinds the watcher too, so vague moments count where nearly all groups share one.
	most := len(p.hitAtOnce) > 0 && len(p.hitAtOnce)+1 >= p.spared+len(p.hit)-len(p.hitAtOnce)
	nearlyAll := len(p.hit) > 1 && len(p.hit)+1 > 2*p.spared && l.survivors == 0 && l.droppedBy.Sub(l.droppedAfter) <= time.Minute
	by := l.citeDrop()
	by.Value = fmt.Sprintf("%s on broker %d lost members at the same moment, %s", say.Plural(len(p.hit), "other group", "other groups"), l.history.group.Coordinator, say.Clock(l.droppedBy))

	return coordinatorView{healthy: diagnose.No, sure: l.survivors == 0, kind: coordMany, why: by.Value, cite: by}, most || nearlyAll
}

// sawBrokerRunning reports whether the broker's scrapes leave no room for a freeze that would end a session.
func (l *loss) sawBrokerRunning(b *facts.Broker) bool {
	freeze := cmp.Or(l.silenceSureToExpire(), defaultSession-defaultHeartbeat)
	// An exporter in a process of its own answers while the broker is frozen, but without request metrics.
	return b.Counter(diagnose.SignalHeartbeat25).Known && longestPause(b.Scrapes.Times, l.droppedAfter.Add(-freeze), l.droppedBy) < freeze
}

// findCoordinatorRestart finds a start of the coordinator between the member's last activity and its loss. A
// coordinator restarts every session timer when it loads a group, so a member that can't reach it is evicted one
// session timeout later.
func (l *loss) findCoordinatorRestart(b *facts.Broker) (coordinatorView, bool) {
	if b.Start.IsZero() || !b.Start.After(l.lastActive()) || b.Start.After(l.droppedBy) {
		return coordinatorView{}, false
	}

	later := l.droppedBy.Sub(b.Start)
	timely := l.sessionTimeout() > 0 && later >= l.minSilenceToExpire() && later <= l.sessionTimeout()+groupLoadTime

	return coordinatorView{healthy: diagnose.No, sure: timely && (l.survivors == 0 || len(l.peers.hitAtOnce) > 0), kind: coordStarted,
		why:  fmt.Sprintf("broker %d, the coordinator, started at %s, %s before the eviction", b.ID, say.Clock(b.Start), say.Span(later)),
		cite: b.Cite(diagnose.SignalProcessStart, "process start "+say.Clock(b.Start))}, true
}

// groupLoadTime is how long a broker may take from its start to the groups' load.
const groupLoadTime = time.Minute

// findCoordinatorFreeze finds a gap in the coordinator's scrapes while the member was silent. A frozen broker's
// timers fire when it resumes, so a loss at the end of the gap is its doing.
func (l *loss) findCoordinatorFreeze(b *facts.Broker) (coordinatorView, bool) {
	from := l.silentSince()
	need := minScrapeGap(b, l.minSilenceToExpire())
	for _, x := range findScrapeGaps(b, need) {
		if !x.to.After(from) || !x.from.Before(l.droppedBy) {
			continue
		}

		lostAtItsEnd := (!l.droppedBy.Before(x.from.Add(need-b.Scrapes.Every)) && !l.droppedBy.After(x.to.Add(b.Scrapes.Every))) || l.expiredAfterReload(x.to)
		hitOthers := l.survivors == 0 || len(l.peers.hitAtOnce) > 0 || l.history.longestCommitGap(x.from, x.to) >= need

		return coordinatorView{healthy: diagnose.No, sure: lostAtItsEnd && hitOthers, kind: coordFrozen, why: x.describe(b), cite: x.cite(b)}, true
	}

	return coordinatorView{}, false
}

// minScrapeGap is the length from which a gap between scrapes counts: the given silence, and more than one
// missed scrape.
func minScrapeGap(b *facts.Broker, silence time.Duration) time.Duration {
	return max(silence, 5*b.Scrapes.Every/2)
}

// findScrapeGaps returns the gaps in a broker's scrapes that last for a silence, except those that all brokers
// share.
func findScrapeGaps(b *facts.Broker, silence time.Duration) []scrapeGap {
	need := minScrapeGap(b, silence)
	var out []scrapeGap
	for i := 1; i < len(b.Scrapes.Times) && need > 0; i++ {
		x := scrapeGap{from: b.Scrapes.Times[i-1], to: b.Scrapes.Times[i]}
		if x.to.Sub(x.from) >= need && !monitoringWasDown(b.Facts, x.from, x.to, b) {
			out = append(out, x)
		}
	}

	return out
}

// describe words the gap for a clue.
func (x scrapeGap) describe(b *facts.Broker) string {
	return fmt.Sprintf("broker %d, the coordinator, could not be scraped for %s from %s", b.ID, say.Span(x.to.Sub(x.from)), say.Clock(x.from))
}

// cite cites the gap.
func (x scrapeGap) cite(b *facts.Broker) diagnose.Citation {
	return b.Cite(diagnose.SignalErrorsAny, fmt.Sprintf("broker %d sent no metrics from %s to %s", b.ID, say.Clock(x.from), say.Clock(x.to)))
}

// expiredAfterReload reports whether the coordinator reloaded the group when it resumed, listed this member
// again, and evicted it one session timeout later.
func (l *loss) expiredAfterReload(woke time.Time) bool {
	again := l.history.relisted[l.member.ID]
	return l.sessionTimeout() > 0 && !again.Before(woke) && !again.After(l.droppedBy) && l.droppedBy.Sub(woke) >= l.minSilenceToExpire() && l.droppedBy.Sub(woke) <= l.sessionTimeout()+groupLoadTime
}

// monitoringWasDown reports whether there are other brokers, and none of them was scraped in a span either.
func monitoringWasDown(f *facts.Facts, from, to time.Time, but *facts.Broker) bool {
	others := false
	for _, b := range f.Brokers {
		if b == but || len(b.Scrapes.Times) == 0 {
			continue
		}

		others = true
		for _, t := range b.Scrapes.Times {
			if t.After(from.Add(b.Scrapes.Every)) && t.Before(to.Add(-b.Scrapes.Every)) {
				return false
			}
		}
	}

	return others
}

// slowHeartbeatMS is the 99th percentile of a heartbeat's time at the broker
// from which it counts as overloaded. A healthy one takes a few milliseconds; no
// run has measured the limit itself.
const slowHeartbeatMS = 1000

// findCoordinatorOverload finds heartbeats that took over a second at the broker. That only counts if other
// groups lost members too.
func (l *loss) findCoordinatorOverload(b *facts.Broker) (coordinatorView, bool) {
	worst := 0.0
	for _, v := range b.Gauge(diagnose.SignalHeartbeatP99) {
		if v.T.After(l.silentSince()) && !v.T.After(l.droppedBy.Add(b.Scrapes.Every)) {
			worst = max(worst, v.V)
		}
	}

	if _, neighbours := l.history.countCoordinatorLosses(l.history.facts.From(), l.history.facts.At()); neighbours == 0 || worst <= slowHeartbeatMS {
		return coordinatorView{}, false
	}

	words := fmt.Sprintf("heartbeats took up to %s at broker %d (99th percentile)", say.Seconds(time.Duration(worst*float64(time.Millisecond))), b.ID)
	return coordinatorView{healthy: diagnose.No, sure: true, kind: coordOverloaded, why: words, cite: b.Cite(diagnose.SignalHeartbeatP99, words)}, true
}

// listUnreadMetadata returns an entry for Outcome.Missing if the cluster's metadata weren't read.
func (f *Membership) listUnreadMetadata() []string {
	if f.Evidence.Cluster.Usable() {
		return nil
	}
	return []string{"whether this is Apache Kafka: the cluster's metadata were not read"}
}

// touchedGroups marks groups as affected by something that happened at a moment.
func touchedGroups(ids []string, at time.Time) []diagnose.Touched {
	var out []diagnose.Touched
	for _, id := range ids {
		out = append(out, diagnose.Touched{Subject: facts.OfGroup(id), Until: at.Add(facts.AlertDelay)})
	}
	return out
}
