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

// hole is a time in which a broker could not be scraped.
type hole struct{ from, to time.Time }

// spared answers Yes where the coordinator could not be scraped for as long as a session
// of the group lasts, nothing of the group was committed meanwhile, and members were
// dropped as that ended; Unknown where only a part of this can be seen.
func (s *groupHistory) spared() diagnose.Outcome {
	b := s.coordinator()
	if s.f.NotApacheKafka() || len(s.seen) == 0 {
		return diagnose.Outcome{Answer: diagnose.No}
	}
	if b == nil || !s.f.Evidence.Metrics.Usable() || len(b.Scrapes.Times) == 0 {
		return s.othersLost()
	}
	out := diagnose.Outcome{Answer: diagnose.No}
	need := s.shortestSilence()
	for _, x := range holes(b, need) {
		if _, restarted := b.Scrapes.StartIn(x.from, x.to); restarted || x.to.Before(s.f.From()) || s.lostBy(x.to.Add(loading)) {
			continue
		}
		w, silent := s.wokenIn(x), s.commitHole(x.from, x.to)
		evicted, stoppedCommitting := len(w.cites) > 0, silent >= need
		commitsUnknown, evictionsUnknown := len(s.commitTimes) < minRhythm, !s.f.Evidence.Watcher.Usable()
		switch {
		case evicted && stoppedCommitting:
			out = s.foundSpared(x, w, silent)
		case out.Answer == diagnose.Yes:
		case evicted && commitsUnknown, stoppedCommitting && evictionsUnknown:
			out = diagnose.Outcome{Answer: diagnose.Unknown, Because: x.words(b) + ", and whether it froze is not visible", Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}}
		}
	}
	return out
}

// othersLost: other groups of the coordinator lost members, and without its metrics
// nothing shows whether it froze then.
func (s *groupHistory) othersLost() diagnose.Outcome {
	if _, neighbours := s.countLosses(s.f.From(), s.f.At()); neighbours == 0 || !s.f.Evidence.Watcher.Usable() {
		return diagnose.Outcome{Answer: diagnose.No}
	}
	return diagnose.Blind(diagnose.NeedBrokerMetrics, fmt.Sprintf("other groups of broker %d lost members, and whether it froze then is not visible", s.g.Coordinator))
}

// woken is what shows that a coordinator dropped members as it woke.
type woken struct {
	// groups are those that the watcher saw lose members, undone members of this group
	// that were gone for a moment: a broker that was away for longer than
	// broker.session.timeout.ms is fenced, and reads its groups from the log again, whose
	// records still hold them (measured on 3.9.2 and 4.4.0, frozen for 12 s).
	groups []string
	undone int
	cites  []diagnose.Citation
}

func (s *groupHistory) wokenIn(x hole) woken {
	b, lost := s.coordinator(), s.f.Evidence.Watcher
	var w woken
	for i, v := range lost.Losses {
		isCalmNeighbour := v.Group != s.g.ID && v.Coordinator == b.ID && !s.f.isRestless(v.Group)
		if lost.Usable() && isCalmNeighbour && v.By.After(x.from.Add(s.shortestSilence()-b.Scrapes.Every)) && v.After.Before(x.to.Add(b.Scrapes.Every)) {
			w.groups = append(w.groups, v.Group)
			w.cites = []diagnose.Citation{facts.Cite(fmt.Sprintf("watcher.losses[%d]", i), fmt.Sprintf("group %s lost a member between %s and %s", v.Group, say.Clock(v.After), say.Clock(v.By)), lost.Reading)}
		}
	}
	for _, at := range s.relisted {
		if at.After(x.to.Add(-skew)) && at.Sub(x.to) <= loading {
			w.undone++
		}
	}
	for _, sig := range beat25 {
		if n := b.Counter(sig).Increase(x.from, x.to.Add(3*b.Scrapes.Every/2)); n > 0 && !s.busyLeaves {
			w.cites = append(w.cites, b.Cite(sig, fmt.Sprintf("%s from %s to %s", say.Plural(n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), say.Clock(x.from), say.Clock(x.to))))
		}
	}
	if w.undone > 0 {
		w.cites = append(w.cites, facts.Cite(diagnose.PathOfGroup(s.g.ID, "history.records"), say.Plural(w.undone, "member was", "members were")+" gone as it woke, and listed again", s.g.History.Reading))
	}
	w.groups = facts.Unique(w.groups)
	return w
}

// shortestSilence is the shortest silence that lets a session of the group run
// out, that of the defaults where it is not known.
func (s *groupHistory) shortestSilence() time.Duration {
	session := defaultSession
	for _, id := range s.seen[len(s.seen)-1].ids {
		if n := s.member(id, len(s.seen)-1).SessionTimeoutMS; n > 0 {
			session = min(session, ms(n))
		}
	}
	return session - session/3
}

// commitHole is the longest time without a commit of the group that touches a
// span, 0 when that is nothing unusual for it.
func (s *groupHistory) commitHole(from, to time.Time) time.Duration {
	longest := longestOverlappingGap(s.commitTimes, from, to)
	if s.usualCommit == 0 || longest <= 3*s.usualCommit {
		return 0
	}
	return longest
}

func (s *groupHistory) foundSpared(x hole, w woken, silent time.Duration) diagnose.Outcome {
	b := s.coordinator()
	hurt, whom := "not known by name", "consumers of other groups"
	harm := s.title() + " kept its own, and was late for " + say.Ago(silent) + "."
	if n := w.undone; n > 0 {
		hurt, whom = s.g.ID, say.Fitting(n, "a consumer", say.Count(n)+" consumers")+" of group "+s.g.ID
		harm = say.Fitting(n, "It is back. It", "All are back. They") + " did nothing wrong."
	}
	if n := len(w.groups); n > 0 {
		hurt, whom = firstNames(w.groups), "consumers of "+say.Plural(n, "other group", "other groups")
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
		Citations: append([]diagnose.Citation{x.cite(b), facts.Cite(diagnose.PathOfGroup(s.g.ID, "history.commits"), fmt.Sprintf("group %s committed nothing for %s", s.g.ID, say.Span(silent)), s.g.History.Reading)}, w.cites...),
		Missing:   append([]string{"the other groups' histories: only this group's was read"}, s.f.kafkaMissing()...),
		Touched:   touchedGroups(facts.Unique(append(slices.Clone(w.groups), s.g.ID)), x.to),
		Headline:  fmt.Sprintf("Broker %d froze and evicted %s", b.ID, whom),
		Summary:   harm,
	}
}

// The kinds of trouble a coordinator can be in.
const (
	coordFrozen     = "frozen"
	coordStarted    = "started"
	coordOverloaded = "overloaded"
	coordMany       = "several groups"
)

// newCoordView asks first what shows that the coordinator was well: a commit of
// another member that was accepted meanwhile outweighs any coincidence.
func newCoordView(l *loss) coordView {
	if l.sil.steady {
		c := l.s.g.History.Commits[l.sil.served]
		return coordView{well: diagnose.Yes, why: "commits of other members were accepted meanwhile", cite: facts.Cite(
			diagnose.PathOfGroup(l.s.g.ID, fmt.Sprintf("history.commits[%d]", l.sil.served)),
			fmt.Sprintf("another member's commit was accepted at %s", say.Clock(c.At)), l.s.g.History.Reading)}
	}
	if v, ok := l.coordSuspect(); ok {
		return v
	}
	if silent, ok := l.allSilent(); ok {
		// It may have dropped this one alone as it woke (measured: 1 of 8 members).
		return coordView{why: fmt.Sprintf("nobody of the group committed for %s around the eviction, and whether broker %d, the coordinator, froze is not visible without its metrics", say.Span(silent), l.s.g.Coordinator)}
	}
	untouched, _, _ := groupsAt(l.s.f.Facts, l.s.g.Coordinator)
	if kept := l.peers.spared; untouched > 0 && kept > len(l.peers.hit) {
		words := fmt.Sprintf("%s on broker %d kept their members then", say.Plural(kept, "other group", "other groups"), l.s.g.Coordinator)
		return coordView{well: diagnose.Yes, why: words, cite: facts.Cite("watcher.stable_groups", words, l.s.f.Evidence.Watcher.Reading)}
	}
	return coordView{why: "no other group or member shows whether the coordinator was well"}
}

// allSilent says that no member of the group committed for a session before the
// drop, where the coordinator's own scrapes do not tell whether it was there.
func (l *loss) allSilent() (time.Duration, bool) {
	if b := l.s.coordinator(); b != nil && len(b.Scrapes.Times) > 0 || l.survivors == 0 && l.together < 2 {
		return 0, false
	}
	silent := l.s.commitHole(l.quietSince(), l.by)
	return silent, silent > 0 && silent >= l.silentAtLeast()
}

// coordSuspect looks for what points to the coordinator: its own metrics, or, where those can't
// show a freeze, most of its groups losing members at once.
func (l *loss) coordSuspect() (coordView, bool) {
	p := l.peers
	if b := l.s.coordinator(); b != nil {
		for _, check := range []func(*facts.Broker) (coordView, bool){l.coordRestart, l.coordHole, l.coordOverload} {
			if v, ok := check(b); ok {
				return v, true
			}
		}
		if l.sawBrokerRunning(b) {
			return coordView{}, false
		}
	}
	// A frozen coordinator blinds the watcher too, so vague moments count where nearly all groups share one.
	most := len(p.exact) > 0 && len(p.exact)+1 >= p.spared+len(p.hit)-len(p.exact)
	nearlyAll := len(p.hit) > 1 && len(p.hit)+1 > 2*p.spared && l.survivors == 0 && l.by.Sub(l.after) <= time.Minute
	by := l.dropCitation()
	by.Value = fmt.Sprintf("%s on broker %d lost members at the same moment, %s", say.Plural(len(p.hit), "other group", "other groups"), l.s.g.Coordinator, say.Clock(l.by))
	return coordView{well: diagnose.No, sure: l.survivors == 0, kind: coordMany, why: by.Value, cite: by}, most || nearlyAll
}

// sawBrokerRunning says that the broker's scrapes leave no room for a freeze that ends a session.
func (l *loss) sawBrokerRunning(b *facts.Broker) bool {
	freeze := cmp.Or(l.surelySilent(), defaultSession-defaultHeartbeat)
	// An exporter in a process of its own answers while the broker is frozen, but without request metrics.
	return b.Counter(diagnose.SignalHeartbeat25).Known && longestPause(b.Scrapes.Times, l.after.Add(-freeze), l.by) < freeze
}

// longestOverlappingGap is the longest whole gap between two of the sorted times that overlaps a span.
func longestOverlappingGap(times []time.Time, from, to time.Time) (longest time.Duration) {
	for i := 1; i < len(times); i++ {
		if times[i].After(from) && times[i-1].Before(to) {
			longest = max(longest, times[i].Sub(times[i-1]))
		}
	}
	return longest
}

// longestPause is the longest part of a span without any of the sorted times.
func longestPause(times []time.Time, from, to time.Time) (longest time.Duration) {
	for _, t := range times {
		if t.After(from) && !t.After(to) {
			from, longest = t, max(longest, t.Sub(from))
		}
	}
	return max(longest, to.Sub(from))
}

// coordRestart: a coordinator that has just loaded the group re-arms every
// session; whoever does not reach it in time is dropped exactly one session
// later. A commit or a join after the start shows that it had been reached.
func (l *loss) coordRestart(b *facts.Broker) (coordView, bool) {
	if b.Start.IsZero() || !b.Start.After(l.lastActive()) || b.Start.After(l.by) {
		return coordView{}, false
	}
	later := l.by.Sub(b.Start)
	timely := l.session() > 0 && later >= l.silentAtLeast() && later <= l.session()+loading
	return coordView{well: diagnose.No, sure: timely && (l.survivors == 0 || len(l.peers.exact) > 0), kind: coordStarted,
		why:  fmt.Sprintf("broker %d, the coordinator, started at %s, %s before the eviction", b.ID, say.Clock(b.Start), say.Span(later)),
		cite: b.Cite(diagnose.SignalProcessStart, "process start "+say.Clock(b.Start))}, true
}

// loading is how long a broker may take from its start to the groups' load.
const loading = time.Minute

// coordHole: a frozen broker cannot be scraped. Its timers run out as it wakes,
// so the drop comes at the end of the hole.
func (l *loss) coordHole(b *facts.Broker) (coordView, bool) {
	from := l.quietSince()
	need := holeFrom(b, l.silentAtLeast())
	for _, x := range holes(b, need) {
		if !x.to.After(from) || !x.from.Before(l.by) {
			continue
		}
		lostAtItsEnd := !l.by.Before(x.from.Add(need-b.Scrapes.Every)) && !l.by.After(x.to.Add(b.Scrapes.Every)) || l.reloaded(x.to)
		hitOthers := l.survivors == 0 || len(l.peers.exact) > 0 || l.s.commitHole(x.from, x.to) >= need
		return coordView{well: diagnose.No, sure: lostAtItsEnd && hitOthers, kind: coordFrozen, why: x.words(b), cite: x.cite(b)}, true
	}
	return coordView{}, false
}

// holeFrom is the length from which a gap between scrapes is a hole: that of the
// silence in question, and never one scrape that was missed.
func holeFrom(b *facts.Broker, silence time.Duration) time.Duration {
	return max(silence, 5*b.Scrapes.Every/2)
}

// holes are the times in which the broker could not be scraped for a silence, in
// their order, while others were or there is none.
func holes(b *facts.Broker, silence time.Duration) []hole {
	need := holeFrom(b, silence)
	var out []hole
	for i := 1; i < len(b.Scrapes.Times) && need > 0; i++ {
		x := hole{from: b.Scrapes.Times[i-1], to: b.Scrapes.Times[i]}
		if x.to.Sub(x.from) >= need && !unscraped(b.Facts, x.from, x.to, b) {
			out = append(out, x)
		}
	}
	return out
}

func (x hole) words(b *facts.Broker) string {
	return fmt.Sprintf("broker %d, the coordinator, could not be scraped for %s from %s", b.ID, say.Span(x.to.Sub(x.from)), say.Clock(x.from))
}

func (x hole) cite(b *facts.Broker) diagnose.Citation {
	return b.Cite(diagnose.SignalErrorsAny, fmt.Sprintf("broker %d sent no metrics from %s to %s", b.ID, say.Clock(x.from), say.Clock(x.to)))
}

// reloaded says that the coordinator read the group from the log again as it woke,
// this member with it, which had to reach it within one session and did not.
func (l *loss) reloaded(woke time.Time) bool {
	again := l.s.relisted[l.m.ID]
	return l.session() > 0 && !again.Before(woke) && !again.After(l.by) && l.by.Sub(woke) >= l.silentAtLeast() && l.by.Sub(woke) <= l.session()+loading
}

// unscraped says that no other broker was scraped in a span either: then it was
// the monitoring that stood still.
func unscraped(f *facts.Facts, from, to time.Time, but *facts.Broker) bool {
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

// coordOverload: heartbeats took over a second at the broker. That counts
// only when several groups lost members.
func (l *loss) coordOverload(b *facts.Broker) (coordView, bool) {
	worst := 0.0
	for _, v := range b.Gauge(diagnose.SignalHeartbeatP99) {
		if v.T.After(l.quietSince()) && !v.T.After(l.by.Add(b.Scrapes.Every)) {
			worst = max(worst, v.V)
		}
	}
	if _, neighbours := l.s.countLosses(l.s.f.From(), l.s.f.At()); neighbours == 0 || worst <= slowHeartbeatMS {
		return coordView{}, false
	}
	words := fmt.Sprintf("heartbeats took up to %s at broker %d (99th percentile)", say.Seconds(time.Duration(worst*float64(time.Millisecond))), b.ID)
	return coordView{well: diagnose.No, sure: true, kind: coordOverloaded, why: words, cite: b.Cite(diagnose.SignalHeartbeatP99, words)}, true
}

// kafkaMissing names what is not known of the cluster itself.
func (f *Membership) kafkaMissing() []string {
	if f.Evidence.Cluster.Usable() {
		return nil
	}
	return []string{"whether this is Apache Kafka: the cluster's metadata were not read"}
}

// touchedGroups are the groups that lost members, or stood still, at a moment.
func touchedGroups(ids []string, at time.Time) []diagnose.Touched {
	var out []diagnose.Touched
	for _, id := range ids {
		out = append(out, diagnose.Touched{Subject: facts.OfGroup(id), Until: at.Add(facts.AlertDelay)})
	}
	return out
}
