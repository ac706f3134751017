package watch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

// Watcher is the memory of one cluster, and the rounds that fill it. It is safe for concurrent use, but only one
// goroutine may do rounds.
type Watcher struct {
	cfg     Config
	readers Readers
	log     *slog.Logger
	metrics *watcherMetrics

	// poller belongs to the goroutine of Run.
	poller poller

	// These look after their own locking.
	follower *history.Follower
	journal  *JournalReader
	topics   watchedTopics

	// mu guards what follows. Only the watcher's own methods and a scrape take it: the parts expect it to be held.
	mu         sync.Mutex
	overrides  overrides
	brokers    watchedBrokers
	groups     watchedGroups
	connectors connectorWatch
	diversions diversionWatch
}

// New prepares a watcher and registers its metrics. Run starts it.
func New(cfg Config, k Readers, log *slog.Logger) (*Watcher, error) {
	cfg = cfg.withDefaults()
	m, err := newWatcherMetrics(cfg.Cluster, cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("registering the watcher's metrics for cluster %s: %w", cfg.Cluster, err)
	}

	w := &Watcher{
		cfg:       cfg,
		readers:   k,
		log:       log.With("component", "watcher"),
		metrics:   m,
		follower:  history.NewFollower(k.Offsets, cfg.Cluster, cfg.FollowRate, cfg.Interval, cfg.Now, log),
		journal:   newJournalReader(k, cfg.Now),
		topics:    watchedTopics{sampled: make(chan struct{}, 1)},
		overrides: overrides{cluster: cfg.Cluster, groups: cfg.Groups, topics: cfg.Topics},
	}

	w.poller = poller{cfg: &w.cfg, sweeper: k.Sweeper, prober: k.Prober}
	w.brokers = newWatchedBrokers(&w.cfg, loginLog{client: k.Client, log: w.log})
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

	polls.Go(func() { repeatEvery(ctx, DiversionSpan/2, w.readDiversions) })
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
