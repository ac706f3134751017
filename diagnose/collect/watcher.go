package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sort"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// WatcherConfig sets up a [Watcher].
type WatcherConfig struct {
	// Cluster is the label value of its metrics.
	Cluster string
	// Interval is the time between two lists of all groups; default 10 s.
	Interval time.Duration
	// FullInterval is the longest time after which a group is described anew
	// though nothing seems to have changed; default 1 min. A rebalance that is
	// over between two lists leaves no trace in them, so this bounds how
	// precisely a loss is dated where the offsets topic isn't followed.
	FullInterval time.Duration
	// LagInterval is the time between two lag points; default 1 min.
	LagInterval time.Duration
	// Keep is the memory's length; default 60 min.
	Keep time.Duration
	// MaxGroups bounds the groups that are kept; default 50,000.
	MaxGroups int
	// FollowRate caps the steady reading of __consumer_offsets, in bytes a second; default
	// 200 kB. With a negative value the topic is read only for a diagnosis.
	FollowRate int64
	// Groups say which groups are ignored, and how far behind they may be.
	Groups GroupPolicies
	// WatchTopics makes it look for topics that fall silent or get far fewer writes. Topics say which of them are ignored.
	WatchTopics bool
	Topics      TopicPolicies
	// Connect is asked for failed connectors; nil = it isn't.
	Connect *Connect
	// Registerer takes the metrics; nil = none are exported.
	Registerer prometheus.Registerer
	// Now is the clock; default time.Now.
	Now func() time.Time
	// Tick is the real time of an interval where Now runs fast; default Interval.
	//
	// Deprecated: use Interval, and testing/synctest for a fast clock.
	Tick time.Duration
}

func (c WatcherConfig) withDefaults() WatcherConfig {
	set := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	set(&c.Interval, 10*time.Second)
	set(&c.Tick, c.Interval)
	set(&c.FullInterval, time.Minute)
	set(&c.LagInterval, time.Minute)
	set(&c.Keep, time.Hour)
	if c.MaxGroups <= 0 {
		c.MaxGroups = 50_000
	}
	c.FollowRate = cmp.Or(c.FollowRate, defaultFollowRate)
	c.Now = clock(c.Now)
	return c
}

// clock gives the moments of an evidence: UTC, without the monotonic part, to
// the millisecond as Kafka and Prometheus have them.
func clock(now func() time.Time) func() time.Time {
	if now == nil {
		now = time.Now
	}
	return func() time.Time { return now().UTC().Truncate(time.Millisecond) }
}

const (
	// maxEntries bounds the memory, in entries of about 150 B, see [entriesOf].
	maxEntries = 150_000
	// maxLosses is the number of losses that are remembered at least; twice as
	// many at most.
	maxLosses = 2000
	// maxZeros is the number of groups that have a series before they lose anybody.
	maxZeros = 2000
	// maxDenseGroups is the largest cluster whose commits are sampled at every interval.
	maxDenseGroups = 2000
	// goneAfter is the number of complete lists without a group after which it
	// is believed to be gone, if it has no offsets either.
	goneAfter = 2
)

// Watcher remembers what the groups of one cluster did in the last hour. A
// diagnosis starts a minute or two after the event and the admin API only knows
// the present; this is the memory in between. It starts empty after a restart
// and says from when on it has watched.
//
// Every interval it lists the groups of each broker and describes those that
// are new, not settled, listed in another state than last time, or have rebalanced by the offsets topic; every full
// interval it describes all of them, and every lag interval it reads the lag.
// One failing broker costs only the groups it coordinates.
type Watcher struct {
	connectors connectorWatch
	diversions diversionWatch

	cfg      WatcherConfig
	k        *Kafka
	log      *slog.Logger
	metrics  *watcherMetrics
	follower *historyFollower
	journal  *journalReader
	topics   watchedTopics

	// These belong to the goroutine of Run.
	topo              *topology
	lastFull, lastLag time.Time
	staleTopo         bool
	// missedLag are the brokers that did not answer when the lag was last read.
	missedLag []int32
	// rebalanced are the groups of which the offsets topic has a new membership record.
	rebalanced map[string]time.Time
	// basicsAt and basicsOf are the moment and the brokers of the last sample at the
	// basics, lastDisks is that at the disks.
	basicsAt, lastDisks time.Time
	basicsOf            []int32
	gaps                gapTracker

	// mu also guards cfg.Groups and cfg.Topics.
	mu sync.Mutex
	// since is when the watch without a gap began; looked is the last time any
	// broker answered.
	since, looked time.Time
	gap           diagnose.WatchGap
	outages       outageLog
	// began is when all brokers first listed their groups.
	began time.Time
	// stirred is when a round last found something amiss with the cluster itself.
	stirred time.Time
	groups  map[string]*groupRing
	habits  map[string]*habitLearner
	// taught are all lessons, as one counts again when the policy that overrode it is removed.
	taught []ledger.Lesson
	// lessons are by group, and only about those that the configuration doesn't match.
	lessons map[string]ledger.Lesson
	// topicLessons are by topic.
	topicLessons map[string]ledger.Lesson
	// plans are those that name groups of its cluster.
	plans []ledger.Plan
	// populated counts the groups with members, by coordinator.
	populated map[int32]int
	losses    []diagnose.Loss
	episodes  episodes
	ends      endHistory
	failed    map[int32]diagnose.Reading // brokers that did not list
	overflow  int                        // groups beyond MaxGroups
	shortened time.Time                  // memory was cut to this moment
	lastTopo  *topology                  // for readers
	brokers   map[int32]*knownBroker
	basics    watchedBasics
	logins    loginLog
	// roundFailed is why the last round got no metadata, "" if it did.
	roundFailed coverage.Reason
	// basicsChanged is when they last differed from the sample before.
	basicsChanged time.Time
	isrs          isrHistory
}

// NewWatcher prepares a watcher and registers its metrics. Run starts it.
func NewWatcher(cfg WatcherConfig, k *Kafka, log *slog.Logger) (*Watcher, error) {
	if k == nil { // it can be asked, but not run
		k = &Kafka{}
	}
	cfg = cfg.withDefaults()
	m, err := newWatcherMetrics(cfg.Cluster, cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("registering the watcher's metrics for cluster %s: %w", cfg.Cluster, err)
	}
	w := &Watcher{
		cfg: cfg, k: k, log: log.With("component", "watcher"), metrics: m,
		groups: map[string]*groupRing{}, failed: map[int32]diagnose.Reading{}, brokers: map[int32]*knownBroker{},
		journal: newJournalReader(k, cfg.Now), topics: watchedTopics{sampled: make(chan struct{}, 1)},
		episodes: episodes{}, habits: map[string]*habitLearner{}, follower: newHistoryFollower(k.offsets, cfg.Cluster, cfg.FollowRate, cfg.Interval, cfg.Now, log),
	}
	w.logins = loginLog{k: k, log: w.log}
	if cfg.Registerer != nil {
		if err := errors.Join(cfg.Registerer.Register(newBasicsMetrics(w)), w.follower.register(cfg.Registerer)); err != nil {
			return nil, fmt.Errorf("registering the metrics of cluster %s: %w", cfg.Cluster, err)
		}
	}
	return w, nil
}

// Run watches until the context ends. It returns nil then; nothing else ends it.
func (w *Watcher) Run(ctx context.Context) error {
	tick := time.NewTicker(w.cfg.Tick)
	defer tick.Stop()
	looked := make(chan struct{}, 1)
	var polls together
	defer polls.Wait()
	polls.Go(func() {
		for range looked {
			w.followBrokers(ctx)
		}
	})
	polls.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-w.topics.sampled:
				w.judgeTopics(ctx)
			}
		}
	})
	if w.cfg.Connect != nil {
		polls.Go(func() { repeatEvery(ctx, connectRounds*w.cfg.Tick, w.readConnectors) })
	}
	polls.Go(func() { repeatEvery(ctx, diversionSpan/2, w.readDiversions) })
	defer close(looked)
	for {
		w.Look(ctx)
		select {
		case looked <- struct{}{}:
		default:
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// repeatEvery is for reads beside the rounds, so that one that hangs delays none.
func repeatEvery(ctx context.Context, pause time.Duration, read func(context.Context)) {
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			read(ctx)
		}
	}
}

// Look does one round. Run calls it; the benches do without its pauses.
func (w *Watcher) Look(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, w.limitRound())
	defer cancel()
	defer w.noteStir()
	defer func() {
		if p := recover(); p != nil {
			w.metrics.sweeps.WithLabelValues("failed").Inc()
			w.log.Error("a sweep of the groups panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()
	start := w.cfg.Now()
	s, err := w.sweep(ctx, start)
	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	w.metrics.swept(s, err, w.cfg.Now().Sub(start))
	w.followGap(ctx, s) // before the sweep makes suspects
	if err != nil {
		w.logins.logFailedRound(err)
		if !errors.Is(err, context.Canceled) {
			w.noKafka(err)
			w.followOutages(nil, start)
			w.journal.noteFailure(err)
		}
		return
	}
	w.apply(s)
	w.followOutages(s, s.at)
	w.noteEnds(s)
	w.journal.noteSweep(s, true)
	w.planLagAfterGap(s)
	w.lookAtBasics(ctx, s)
	w.dateUnread(ctx, s)
	if w.follower.follow(ctx, s.topo) {
		w.staleTopo = true
	}
	w.rebalanced = w.follower.listRebalanced(s.topo, start.Add(-2*w.cfg.Interval))
	w.noteDrops()
}

// planLagAfterGap makes the next round read the lag once a broker answers that missed the last reading.
func (w *Watcher) planLagAfterGap(s *sweep) {
	if s.ends != nil {
		w.missedLag = missing(s.topo.ids(), s.answered())
	} else if len(missing(w.missedLag, s.answered())) < len(w.missedLag) {
		w.lastLag = time.Time{}
	}
}

// noteDrops makes suspects of groups that lost a member which no sample has listed: a join
// that fails leaves one for a single session timeout.
func (w *Watcher) noteDrops() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, at := range w.rebalanced {
		if r := w.groups[id]; r != nil {
			r.upset = latest(r.upset, at)
		}
	}
}

// noKafka notes that nobody answered.
func (w *Watcher) noKafka(err error) {
	w.basicsOf = nil
	w.mu.Lock()
	defer w.mu.Unlock()
	w.setBasics(watchedBasics{asked: true})
	w.roundFailed = cmp.Or(findLoginGap(err), coverage.ReasonOf(kafkaFailure(err, "").status))
}

func (w *Watcher) sweep(ctx context.Context, now time.Time) (s *sweep, err error) {
	full := now.Sub(w.lastFull) >= w.cfg.FullInterval
	lag := now.Sub(w.lastLag) >= w.cfg.LagInterval
	want := sweepWant{expected: w.listExpected(lag), describe: func(g listedGroup) bool {
		_, rebalanced := w.rebalanced[g.id]
		return full || rebalanced || w.changed(g)
	}}
	if lag {
		want.offsets = func(listedGroup) bool { return true }
	}
	if (full || lag) && w.topo.isLarge() {
		want.atOnce = largeAtOnce
	}
	between := w.topo != nil && !full && !lag
	dense := between && w.follower.isClosed(w.topo) && len(w.groups) <= maxDenseGroups
	if dense {
		inUse := func(g listedGroup) bool { return g.state != groupstate.Empty || w.changed(g) }
		want.describe, want.offsets = inUse, inUse
	}
	if between && !w.staleTopo && !w.haveBrokersChanged(w.topo) {
		s = w.k.sweeper.sweepGroups(ctx, w.topo, want, w.cfg.Now)
	} else if s, err = w.k.sweeper.sweepAll(ctx, w.topo, want, w.cfg.Now); err != nil {
		return nil, err
	}
	w.topo = s.topo
	if full {
		w.lastFull = now
	}
	if lag {
		w.lastLag = now
	}
	if dense {
		w.keepDensePoints(s)
	}
	return s, nil
}

// keepDensePoints takes the commits out of a sweep between two of the lag. Those stand in for a closed
// offsets topic, and only time a stall and a lost member's silence.
func (w *Watcher) keepDensePoints(s *sweep) {
	s.ends = nil
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, g := range s.groups {
		if r := w.groups[id]; r != nil && g.lagReading.Usable() {
			r.addRests(g.commits, g.lag.At)
			r.dense.add(packed(g.lag))
			r.dense.forget(s.at.Add(-w.follower.retention()))
		}
		g.lagReading = skipped("not asked for")
	}
}

// changed says whether a listed group has to be described.
func (w *Watcher) changed(g listedGroup) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.groups[g.id]
	if r == nil || r.last() == nil || r.coordinator != g.coordinator || r.missed > 0 {
		return true
	}
	return g.state.IsRebalancing() || g.state != groupstate.Of(*r.last())
}

// apply takes a sweep into the memory.
func (w *Watcher) apply(s *sweep) {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastTopo, w.isrs = s.topo, w.isrs.add(s.topo)
	w.ends = w.ends.add(s.ends, now)
	w.meet(s, now)
	complete := w.noteBrokers(s, now)
	w.noteReturns(s.topo, now)
	ids := make([]string, 0, len(s.groups))
	for id := range s.groups {
		ids = append(ids, id)
	}
	sort.Strings(ids)
	beyond := 0
	for _, id := range ids {
		if !w.applyGroup(s.groups[id]) {
			beyond++
		}
	}
	if complete {
		w.noteMissing(s, now)
		w.began = cmp.Or(w.began, now)
	}
	if complete || beyond > w.overflow {
		w.noteOverflow(beyond)
	}
	w.noteSeen(s, now)
	w.noteEndedGroups(now)
	w.forget(now)
	w.populated = map[int32]int{}
	for _, r := range w.groups {
		if r.hasMembers() {
			w.populated[r.coordinator]++
		}
	}
	w.metrics.groups.Set(float64(len(w.groups)))
}

// noteBrokers keeps track of failing brokers and of gaps. It reports whether
// every broker listed its groups.
func (w *Watcher) noteBrokers(s *sweep, now time.Time) bool {
	w.logins.noteLogins(s)
	clear(w.failed)
	w.roundFailed = ""
	for _, b := range s.brokers {
		if !b.list.OK() {
			w.failed[b.id] = b.list
		}
	}
	w.staleTopo = len(w.failed) > 0
	if len(w.failed) == len(s.brokers) {
		return false
	}
	if w.looked.IsZero() || now.Sub(w.looked) > gapFactor*w.cfg.Interval {
		w.since = now
	}
	w.looked = now
	return len(w.failed) == 0
}

// noteOverflow says how many groups have no place, in the log only when that
// begins and when it ends.
func (w *Watcher) noteOverflow(n int) {
	switch {
	case n > 0 && w.overflow == 0:
		w.log.Warn("the cluster has more groups than the watcher keeps; members that the others lose are not counted",
			"kept", w.cfg.MaxGroups, "not_watched", n)
	case n == 0 && w.overflow > 0:
		w.log.Info("all groups are watched again")
	}
	w.overflow = n
	w.metrics.unwatched.Set(float64(n))
}

// applyGroup is false for a group that has no place.
func (w *Watcher) applyGroup(g *sweptGroup) bool {
	r := w.groups[g.id]
	if r == nil {
		if len(w.groups) >= w.cfg.MaxGroups {
			return false
		}
		if r = (&groupRing{id: g.id, met: w.looked}); !w.began.IsZero() {
			r.born = w.looked
		}
		w.groups[g.id] = r
		if len(w.groups) <= maxZeros {
			w.metrics.seen(g.id)
		}
	}
	r.coordinator, r.missed, r.unlisted, r.undecided = g.coordinator, 0, g.unlisted, diagnose.Reading{}
	if g.protocol != "" {
		r.protocol = g.protocol
	}
	if g.protocolType != "" {
		r.protocolType = g.protocolType
	}
	if g.reading.Known() != diagnose.StatusSkipped {
		r.reading = g.reading
	}
	if g.reading.OK() {
		r.hasHiddenTopics = len(g.hidden) > 0
		w.change(r, g.snapshot)
	}
	if g.lagReading.Known() != diagnose.StatusSkipped {
		before := r.lag.last
		r.addLag(g.lag, len(g.commits), g.lagReading)
		r.hasReadablePart = g.lag.Hidden < len(g.commits)
		if g.lagReading.OK() {
			r.noteTimeLag(g.commits, w.ends, g.lag.At)
		}
		if g.lagReading.Usable() {
			r.addRests(g.commits, g.lag.At)
			w.learnHabit(r, g)
			r.noteUnowned(g, w.lastTopo)
			r.health, r.fellBehind = w.measureHealth(r, g, before), r.hasMembers() && g.fellBehindUnseen(before, max(w.cfg.LagInterval, w.cfg.Interval))
			r.unevenLag = (r.unevenLag || r.lag.last.total() >= timeline.FewRecords) && r.lagsAgainAndAgain()
			r.noteSteadiness(g, before, max(w.cfg.LagInterval, w.cfg.Interval))
			tp, span := r.stillest(g.lag.At)
			w.episodes.still(w.episodeOf(r), tp, span, g.lag.At)
		}
	}
	return true
}

// change takes a new sample at a group, and remembers whom it has lost.
func (w *Watcher) change(r *groupRing, s diagnose.GroupSnapshot) {
	var was diagnose.GroupSnapshot
	if last := r.last(); last != nil {
		was = *last
	}
	losses := r.add(s)
	w.lose(losses)
	if !was.At.IsZero() && r.last().At.Equal(s.At) { // else nothing has changed
		w.episodes.changed(w.episodeOf(r), was, s, losses)
	}
}

func (w *Watcher) episodeOf(r *groupRing) ledger.Episode {
	return ledger.Episode{Cluster: w.cfg.Cluster, Group: r.id, Broker: r.coordinator}
}

// Spells hands over what has unsettled groups since the last call.
func (w *Watcher) Spells() []ledger.Episode {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := w.episodes.sorted()
	clear(w.episodes)
	return out
}

func (w *Watcher) lose(losses []diagnose.Loss) {
	for _, l := range losses {
		w.losses = append(w.losses, l)
		w.metrics.lost(l.Group)
	}
	// Twice the limit before it is cut: a copy for each loss would be quadratic.
	if len(w.losses) > 2*maxLosses {
		w.losses = append([]diagnose.Loss(nil), w.losses[len(w.losses)-maxLosses:]...)
	}
}

// forget drops what is older than the memory's length, and more when there is
// too much of it.
func (w *Watcher) forget(now time.Time) {
	cut := now.Add(-w.cfg.Keep)
	w.forgetBefore(cut)
	for id, r := range w.groups {
		if r.missed >= goneAfter && r.missedAt.Before(cut) {
			delete(w.groups, id)
			delete(w.habits, id)
			w.metrics.forget(id)
		}
	}
	if w.shortened.Before(cut) {
		w.shortened = time.Time{}
	}
	if w.entries() <= maxEntries {
		return
	}
	if w.shortened.IsZero() {
		w.log.Warn("the groups change too much for the watcher's memory: it reaches less far back")
	}
	// Down to three quarters, so that not every sample has to cut.
	for keep := w.cfg.Keep * 3 / 4; w.entries() > maxEntries*3/4 && keep > w.cfg.Interval; keep = keep * 3 / 4 {
		w.shortened = now.Add(-keep)
		for _, r := range w.groups {
			r.forget(w.shortened)
		}
	}
}

func (w *Watcher) forgetBefore(cut time.Time) {
	for _, r := range w.groups {
		r.forget(cut)
	}
	n := 0
	for n < len(w.losses) && w.losses[n].By.Before(cut) {
		n++
	}
	w.losses = w.losses[n:]
}

func (w *Watcher) entries() int {
	n := 0
	for _, r := range w.groups {
		n += r.entries()
	}
	return n
}

// limitRound is the time that a round may take. It stays short of a gap in the watch.
func (w *Watcher) limitRound() time.Duration {
	limit := max(w.cfg.Interval, 5*time.Second)
	if w.topo.isLarge() {
		return max(limit, gapFactor*w.cfg.Interval*5/6)
	}
	return limit
}
