package watch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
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
//
// It is safe for concurrent use, but only one goroutine may do rounds.
type Watcher struct {
	cfg     Config
	readers Readers
	log     *slog.Logger
	metrics *watcherMetrics

	// poller belongs to the goroutine of Run.
	poller poller

	// These look after their own locking.
	follower  *offsetstopic.Follower
	changeLog *ChangeLogReader
	topics    watchedTopics
	caches    *watchedCaches

	// mu guards what follows. Only the watcher's own methods and a scrape take it: the parts expect it to be held.
	mu         sync.Mutex
	overrides  overrides
	brokers    watchedBrokers
	groups     watchedGroups
	connectors connectorWatch
	diversions diversionWatch
	// clockSteps is the sum of the clock's steps that brokers and groups allow for.
	clockSteps time.Duration
}

// New prepares a watcher and registers its metrics. Run starts it.
func New(cfg Config, kafka Readers, log *slog.Logger) (*Watcher, error) {
	cfg = cfg.withDefaults()

	metrics, err := newWatcherMetrics(cfg.Cluster, cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("registering the watcher's metrics for cluster %s: %w", cfg.Cluster, err)
	}

	caches := newWatchedCaches()
	w := &Watcher{
		cfg:       cfg,
		readers:   kafka,
		log:       log.With("component", "watcher"),
		metrics:   metrics,
		follower:  offsetstopic.NewFollower(kafka.Offsets, cfg.Cluster, cfg.FollowRate, cfg.Interval, cfg.Now, log),
		changeLog: newChangeLogReader(kafka, caches, cfg.Now),
		caches:    caches,
		topics:    watchedTopics{sampled: make(chan struct{}, 1)},
		overrides: overrides{cluster: cfg.Cluster, groups: cfg.Groups, topics: cfg.Topics},
	}

	w.poller = poller{cfg: &w.cfg, sweeper: kafka.Sweeper, prober: kafka.Prober}
	w.brokers = newWatchedBrokers(&w.cfg, loginLog{client: kafka.Client, log: w.log})
	w.groups = newWatchedGroups(&w.cfg, &w.overrides, &w.brokers, metrics, w.log)

	if cfg.Registerer == nil {
		return w, nil
	}

	err = errors.Join(
		cfg.Registerer.Register(newBasicsMetrics(w)),
		w.follower.Register(cfg.Registerer),
	)
	if err != nil {
		return nil, fmt.Errorf("registering the metrics of cluster %s: %w", cfg.Cluster, err)
	}

	return w, nil
}

// Run watches until the context ends. It returns nil then; nothing else ends it.
func (w *Watcher) Run(ctx context.Context) error {
	tick := time.NewTicker(w.cfg.Interval)
	defer tick.Stop()

	var background source.Group
	defer background.Wait()

	roundDone := make(chan struct{}, 1)
	defer close(roundDone)

	background.Go(func() {
		for range roundDone {
			w.followBrokers(ctx)
		}
	})

	background.Go(func() {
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
		background.Go(func() { repeatEvery(ctx, connectRounds*w.cfg.Interval, w.readConnectors) })
	}

	background.Go(func() { repeatEvery(ctx, DiversionSpan/2, w.readDiversions) })

	for {
		w.Sample(ctx)
		notify(roundDone)

		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// notify wakes a channel's reader. It doesn't block if an earlier signal is still waiting.
func notify(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// repeatEvery calls read after each pause until the context ends. It is for reads beside the rounds, so that a read
// that hangs delays no round.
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
