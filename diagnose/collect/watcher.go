package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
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
	c.FollowRate = cmp.Or(c.FollowRate, history.DefaultFollowRate)
	c.Now = source.Clock(c.Now)
	return c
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
	cfg     WatcherConfig
	k       *Kafka
	log     *slog.Logger
	metrics *watcherMetrics

	// poller belongs to the goroutine of Run.
	poller poller

	// These look after their own locking.
	follower *history.Follower
	journal  *journalReader
	topics   watchedTopics

	// mu guards what follows. Only the watcher's own methods and a scrape take it: the parts expect it to be held.
	mu         sync.Mutex
	overrides  overrides
	brokers    watchedBrokers
	groups     watchedGroups
	connectors connectorWatch
	diversions diversionWatch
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
		cfg:       cfg,
		k:         k,
		log:       log.With("component", "watcher"),
		metrics:   m,
		follower:  history.NewFollower(k.offsets, cfg.Cluster, cfg.FollowRate, cfg.Interval, cfg.Now, log),
		journal:   newJournalReader(k, cfg.Now),
		topics:    watchedTopics{sampled: make(chan struct{}, 1)},
		overrides: overrides{cluster: cfg.Cluster, groups: cfg.Groups, topics: cfg.Topics},
	}
	w.poller = poller{cfg: &w.cfg, sweeper: k.sweeper, prober: k.prober}
	w.brokers = newWatchedBrokers(&w.cfg, loginLog{client: k.client, log: w.log})
	w.groups = newWatchedGroups(&w.cfg, &w.overrides, &w.brokers, m, w.log)

	if cfg.Registerer != nil {
		if err := errors.Join(cfg.Registerer.Register(newBasicsMetrics(w)), w.follower.Register(cfg.Registerer)); err != nil {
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
	var polls source.Group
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
	ctx, cancel := context.WithTimeout(ctx, w.poller.limitRound())
	defer cancel()
	defer w.noteStir()
	defer func() {
		if p := recover(); p != nil {
			w.metrics.sweeps.WithLabelValues("failed").Inc()
			w.log.Error("a sweep of the groups panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()
	start := w.cfg.Now()
	s, err := w.readGroups(ctx, start)
	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	w.metrics.swept(s, err, w.cfg.Now().Sub(start))
	w.followGap(ctx, s) // before the sweep makes suspects
	if err != nil {
		w.brokers.logins.logFailedRound(err)
		if !errors.Is(err, context.Canceled) {
			w.noKafka(err)
			w.followOutages(nil, start)
			w.journal.noteFailure(err)
		}
		return
	}
	w.apply(s)
	w.followOutages(s, s.At)
	w.noteEnds(s)
	w.journal.noteSweep(s, true)
	w.poller.planLagAfterGap(s)
	w.lookAtBasics(ctx, s)
	w.dateUnread(ctx, s)
	if w.follower.Follow(ctx, s.Topology) {
		w.poller.staleTopo = true
	}
	w.poller.rebalanced = w.follower.ListRebalanced(s.Topology, start.Add(-2*w.cfg.Interval))
	w.noteDrops()
}

// planLagAfterGap makes the next round read the lag once a broker answers that missed the last reading.
func (p *poller) planLagAfterGap(s *sweep.Sweep) {
	if s.Ends != nil {
		p.missedLag = cluster.SubtractBrokers(s.Topology.BrokerIDs(), s.Answered())
	} else if len(cluster.SubtractBrokers(p.missedLag, s.Answered())) < len(p.missedLag) {
		p.lastLag = time.Time{}
	}
}

// noteDrops makes suspects of groups that lost a member which no sample has listed: a join
// that fails leaves one for a single session timeout.
func (w *Watcher) noteDrops() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.noteDrops(w.poller.rebalanced)
}

func (gs *watchedGroups) noteDrops(drops map[string]time.Time) {
	for id, at := range drops {
		if r := gs.rings[id]; r != nil {
			r.upset = facts.Latest(r.upset, at)
		}
	}
}

// noKafka notes that nobody answered.
func (w *Watcher) noKafka(err error) {
	w.poller.basicsOf = nil
	w.mu.Lock()
	defer w.mu.Unlock()
	w.brokers.setBasics(watchedBasics{asked: true})
	w.brokers.roundFailed = cmp.Or(outcome.FindLoginGap(err), coverage.ReasonOf(outcome.KafkaFailure(err, "").Status))
}

// readGroups chooses the groups of a round by what is remembered of them, and has them read.
func (w *Watcher) readGroups(ctx context.Context, now time.Time) (*sweep.Sweep, error) {
	round := w.poller.planRound(now)

	want := sweep.Want{Expected: w.listExpected(round.lag)}
	want.Describe = func(g sweep.Listing) bool {
		return round.full || w.poller.hasRebalanced(g.ID) || w.changed(g)
	}
	if round.lag {
		want.Offsets = func(sweep.Listing) bool { return true }
	}

	// Only this goroutine adds or removes groups, so counting them needs no lock.
	isDense := round.between && w.follower.IsClosed(w.poller.topo) && len(w.groups.rings) <= maxDenseGroups
	if isDense {
		inUse := func(g sweep.Listing) bool { return g.State != groupstate.Empty || w.changed(g) }
		want.Describe = inUse
		want.Offsets = inUse
	}

	brokersChanged := round.between && w.haveBrokersChanged(w.poller.topo)
	s, err := w.poller.readGroups(ctx, round, want, brokersChanged)
	if err != nil {
		return nil, err
	}

	if isDense {
		w.keepDensePoints(s)
	}
	return s, nil
}

// keepDensePoints takes the commits out of a sweep between two of the lag. Those stand in for a closed
// offsets topic, and only time a stall and a lost member's silence.
func (w *Watcher) keepDensePoints(s *sweep.Sweep) {
	s.Ends = nil

	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.addDense(s, s.At.Add(-w.follower.Retention()))
}

// addDense keeps such points from a moment on.
func (gs *watchedGroups) addDense(s *sweep.Sweep, from time.Time) {
	for id, g := range s.Groups {
		if r := gs.rings[id]; r != nil && g.LagReading.Usable() {
			r.addRests(g.Commits, g.Lag.At)
			r.dense.add(packed(g.Lag))
			r.dense.forget(from)
		}
		g.LagReading = outcome.Skipped("not asked for")
	}
}

// changed says whether a listed group has to be described.
func (w *Watcher) changed(g sweep.Listing) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups.changed(g)
}

func (gs *watchedGroups) changed(g sweep.Listing) bool {
	r := gs.rings[g.ID]
	if r == nil || r.last() == nil || r.coordinator != g.Coordinator || r.missed > 0 {
		return true
	}
	return g.State.IsRebalancing() || g.State != groupstate.Of(*r.last())
}

// apply takes a sweep into the memory.
func (w *Watcher) apply(s *sweep.Sweep) {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()

	complete := w.brokers.noteSweep(s, now)
	w.poller.staleTopo = len(w.brokers.failed) > 0

	if missesGroup := w.groups.noteSweep(s, complete, now); missesGroup {
		w.poller.staleTopo = true // it may have moved to a broker that has just come back
	}
}

// noteBrokers keeps track of failing brokers and of gaps. It reports whether
// every broker listed its groups.
func (bs *watchedBrokers) noteBrokers(s *sweep.Sweep, now time.Time) bool {
	bs.logins.noteLogins(s)
	clear(bs.failed)
	bs.roundFailed = ""
	for _, b := range s.Brokers {
		if !b.List.OK() {
			bs.failed[b.ID] = b.List
		}
	}
	if len(bs.failed) == len(s.Brokers) {
		return false
	}
	if bs.looked.IsZero() || now.Sub(bs.looked) > gapFactor*bs.cfg.Interval {
		bs.since = now
	}
	bs.looked = now
	return len(bs.failed) == 0
}

// noteOverflow says how many groups have no place, in the log only when that
// begins and when it ends.
func (gs *watchedGroups) noteOverflow(n int) {
	switch {
	case n > 0 && gs.overflow == 0:
		gs.log.Warn("the cluster has more groups than the watcher keeps; members that the others lose are not counted",
			"kept", gs.cfg.MaxGroups, "not_watched", n)
	case n == 0 && gs.overflow > 0:
		gs.log.Info("all groups are watched again")
	}
	gs.overflow = n
	gs.metrics.unwatched.Set(float64(n))
}

// applyGroup is false for a group that has no place.
func (gs *watchedGroups) applyGroup(g *sweep.Group) bool {
	r := gs.rings[g.ID]
	if r == nil {
		if len(gs.rings) >= gs.cfg.MaxGroups {
			return false
		}
		if r = (&groupRing{id: g.ID, met: gs.brokers.looked}); !gs.began.IsZero() {
			r.born = gs.brokers.looked
		}
		gs.rings[g.ID] = r
		if len(gs.rings) <= maxZeros {
			gs.metrics.seen(g.ID)
		}
	}
	r.coordinator, r.missed, r.unlisted, r.undecided = g.Coordinator, 0, g.Unlisted, diagnose.Reading{}
	if g.Protocol != "" {
		r.protocol = g.Protocol
	}
	if g.ProtocolType != "" {
		r.protocolType = g.ProtocolType
	}
	if g.Reading.Known() != diagnose.StatusSkipped {
		r.reading = g.Reading
	}
	if g.Reading.OK() {
		r.hasHiddenTopics = len(g.HiddenTopics) > 0
		gs.change(r, g.Snapshot)
	}
	if g.LagReading.Known() != diagnose.StatusSkipped {
		before := r.lag.last
		r.addLag(g.Lag, len(g.Commits), g.LagReading)
		r.hasReadablePart = g.Lag.Hidden < len(g.Commits)
		if g.LagReading.OK() {
			r.noteTimeLag(g.Commits, gs.ends, g.Lag.At)
		}
		if g.LagReading.Usable() {
			r.addRests(g.Commits, g.Lag.At)
			gs.learnHabit(r, g)
			r.noteUnowned(g, gs.brokers.lastTopo)
			r.health, r.fellBehind = gs.measureHealth(r, g, before), r.hasMembers() && fellBehindUnseen(g, before, max(gs.cfg.LagInterval, gs.cfg.Interval))
			r.unevenLag = (r.unevenLag || r.lag.last.total() >= timeline.FewRecords) && r.lagsAgainAndAgain()
			r.noteSteadiness(g, before, max(gs.cfg.LagInterval, gs.cfg.Interval))
			tp, span := r.stillest(g.Lag.At)
			gs.episodes.still(gs.episodeOf(r), tp, span, g.Lag.At)
		}
	}
	return true
}

// change takes a new sample at a group, and remembers whom it has lost.
func (gs *watchedGroups) change(r *groupRing, s diagnose.GroupSnapshot) {
	var was diagnose.GroupSnapshot
	if last := r.last(); last != nil {
		was = *last
	}
	losses := r.add(s)
	gs.lose(losses)
	if !was.At.IsZero() && r.last().At.Equal(s.At) { // else nothing has changed
		gs.episodes.changed(gs.episodeOf(r), was, s, losses)
	}
}

func (gs *watchedGroups) episodeOf(r *groupRing) ledger.Episode {
	return ledger.Episode{Cluster: gs.cfg.Cluster, Group: r.id, Broker: r.coordinator}
}

// Spells hands over what has unsettled groups since the last call.
func (w *Watcher) Spells() []ledger.Episode {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := w.groups.episodes.sorted()
	clear(w.groups.episodes)
	return out
}

func (gs *watchedGroups) lose(losses []diagnose.Loss) {
	for _, l := range losses {
		gs.losses = append(gs.losses, l)
		gs.metrics.lost(l.Group)
	}
	// Twice the limit before it is cut: a copy for each loss would be quadratic.
	if len(gs.losses) > 2*maxLosses {
		gs.losses = append([]diagnose.Loss(nil), gs.losses[len(gs.losses)-maxLosses:]...)
	}
}

// forget drops what is older than the memory's length, and more when there is
// too much of it.
func (gs *watchedGroups) forget(now time.Time) {
	cut := now.Add(-gs.cfg.Keep)
	gs.forgetBefore(cut)
	for id, r := range gs.rings {
		if r.missed >= goneAfter && r.missedAt.Before(cut) {
			delete(gs.rings, id)
			delete(gs.habits, id)
			gs.metrics.forget(id)
		}
	}
	if gs.shortened.Before(cut) {
		gs.shortened = time.Time{}
	}
	if gs.entries() <= maxEntries {
		return
	}
	if gs.shortened.IsZero() {
		gs.log.Warn("the groups change too much for the watcher's memory: it reaches less far back")
	}
	// Down to three quarters, so that not every sample has to cut.
	for keep := gs.cfg.Keep * 3 / 4; gs.entries() > maxEntries*3/4 && keep > gs.cfg.Interval; keep = keep * 3 / 4 {
		gs.shortened = now.Add(-keep)
		for _, r := range gs.rings {
			r.forget(gs.shortened)
		}
	}
}

func (gs *watchedGroups) forgetBefore(cut time.Time) {
	for _, r := range gs.rings {
		r.forget(cut)
	}
	n := 0
	for n < len(gs.losses) && gs.losses[n].By.Before(cut) {
		n++
	}
	gs.losses = gs.losses[n:]
}

func (gs *watchedGroups) entries() int {
	n := 0
	for _, r := range gs.rings {
		n += r.entries()
	}
	return n
}

// limitRound is the time that a round may take. It stays short of a gap in the watch.
func (p *poller) limitRound() time.Duration {
	limit := max(p.cfg.Interval, 5*time.Second)
	if p.topo.IsLarge() {
		return max(limit, gapFactor*p.cfg.Interval*5/6)
	}
	return limit
}
