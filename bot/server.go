package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/exporter-toolkit/web"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/pace"
)

// Server takes alerts, commands and clicks, and keeps one thread per incident.
type Server struct {
	settings atomic.Pointer[settings]
	deps     Deps
	store    *store.Store
	mapping  alertmanager.Mapping
	metrics  *metrics
	pages    *pageBoard
	clusters *incidentClusters
	pace     *pace.Pace

	// index, asking, silencedTroubles and dirty belong to the worker. dirty says that memory is
	// ahead of the file, because a commit failed.
	index  *incident.Index
	asking waiting
	dirty  bool
	// applied are the settings by which the worker has routed the incidents.
	applied *settings

	silencedTroubles map[silencedTrouble]incident.Muted
	// applying is held while lessons are handed to the Collector.
	applying sync.Mutex
	// plans are those that were last read from the store.
	plans atomic.Pointer[[]ledger.Plan]

	storeHealth storeHealth

	quit      chan struct{}
	wakeSend  chan struct{}
	wakeLook  chan struct{}
	wakeWork  chan struct{}
	wakeSlack chan struct{}
	loops     sync.WaitGroup
	ops       context.Context
	cancelOps context.CancelFunc

	addr      atomic.Pointer[net.TCPAddr]
	authBad   atomic.Bool
	workspace atomic.Pointer[string]   // its URL, as Slack says it
	closed    atomic.Pointer[[]string] // what is wrong with channels
	failures  sendFailures
	readiness readiness
	alive     atomic.Int64
	heard     atomic.Pointer[time.Time] // when Slack last answered
	started   time.Time
	cleanups  *cleanups
	shown     *shown
	notes     episodeBuffer
	stopOnce  sync.Once
	stopErr   error
}

// New checks the configuration, opens the store and registers metrics. Nothing
// runs yet. When it fails nothing is left open.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("checking the configuration: %w", err)
	}
	deps = deps.withDefaults()
	if deps.Asker != nil {
		cfg.Incident.Ask = askEvery
	}
	if cfg.WithoutSlack && (len(deps.Pagers) == 0 || cfg.Incident.Paging == incident.PageNone) {
		return nil, errors.New("without Slack, incidents must be posted to Alertmanager")
	}
	if deps.Collector == nil && deps.Diagnoser == nil || !cfg.WithoutSlack && (deps.Poster == nil || deps.Responder == nil) || deps.Playbooks == nil {
		return nil, errors.New("a collector, a poster, a responder and playbooks are needed")
	}
	clusters := &incidentClusters{byID: map[string]incidentCluster{}}
	deps.Log = slog.New(clusterLog{deps.Log.Handler(), clusters})
	s := &Server{
		clusters: clusters, pages: newPageBoard(len(deps.Pagers)), wakeWork: make(chan struct{}, 1), wakeSlack: make(chan struct{}, 1),
		deps: deps, quit: make(chan struct{}), started: deps.Now(),
		wakeSend: make(chan struct{}, 1), wakeLook: make(chan struct{}, 1), notes: episodeBuffer{mu: make(storeLock, 1)},
		cleanups: &cleanups{log: deps.Log}, shown: newShown(), failures: sendFailures{why: map[string]string{}},
		silencedTroubles: map[silencedTrouble]incident.Muted{}, pace: pace.New(cfg.Parallel, cfg.LookTimeout/3),
	}
	var err error
	if s.mapping, err = cfg.Labels.Compile(deps.BrokerOf); err != nil {
		return nil, fmt.Errorf("checking labels.broker_pod: %w", err)
	}
	s.mapping = s.mapping.WithClusters(cfg.listClusterNames(), deps.Inventory)
	s.setConfig(cfg, deps.Playbooks)
	s.ops, s.cancelOps = context.WithCancel(context.Background())
	if err := s.open(); err != nil {
		return nil, errors.Join(err, s.cleanups.run(context.Background()))
	}
	return s, nil
}

func (s *Server) open() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var err error
	s.store, err = store.Open(ctx, store.Options{
		Path: s.cfg().Store, Password: s.cfg().StorePassword.Reveal(), MaxInbox: s.cfg().MaxInbox, MaxPages: s.cfg().MaxStoreBytes / store.PageBytes, Log: s.deps.Log,
	})
	if err != nil {
		return fmt.Errorf("opening the store %s: %w", s.cfg().Store, err)
	}
	local := s.deps.Now
	s.deps.Now = func() time.Time { return s.store.Time(local()) }
	s.cleanups.add("store", func(context.Context) error { return s.store.Close() })
	if s.cfg().Incident.FirstStart, err = s.store.RecordStart(ctx, s.deps.Now()); err != nil {
		return fmt.Errorf("opening the store %s: %w", s.cfg().Store, err)
	}
	s.metrics = newMetrics(s.deps.Registry, s)
	s.applyLessons(ctx)
	return s.load(ctx)
}

// load fills the index from the store: at the start, and after a batch failed
// half-way.
func (s *Server) load(ctx context.Context) error {
	rows, err := s.store.Incidents(ctx, string(incident.Closed))
	if err != nil {
		return err
	}
	index := incident.NewIndex(s.cfg().Incident)
	for _, r := range rows {
		var st incident.State
		if err := json.Unmarshal(r.Body, &st); err != nil {
			return fmt.Errorf("reading incident %s: %w", r.ID, err)
		}
		index.Put(st)
		s.noteCluster(st)
	}
	s.index = index
	s.metrics.incidents(index)
	return s.loadAsks(ctx)
}

// Start begins to listen and to work. The context only bounds the start.
func (s *Server) Start(ctx context.Context) error {
	open := len(s.index.All()) // the worker's from here on
	if err := s.start(ctx); err != nil {
		return errors.Join(err, s.Stop(ctx))
	}
	s.deps.Log.Info("started", "listen", s.Addr(), "open_incidents", open, "inbox", s.store.Waiting())
	return nil
}

func (s *Server) start(ctx context.Context) error {
	ln, err := s.listen(ctx)
	if err != nil {
		return err
	}
	if err := s.welcome(ctx); err != nil {
		return err
	}
	s.cleanups.add("loops", s.stopLoops)
	s.checkStoreRoom(ctx) // a full database must not look ready until the first outage
	s.loop(s.watchStore)
	s.loop(s.lead)
	s.loop(s.watchSlack)
	s.loop(s.hear)
	s.loop(s.followLessons)
	if ln != nil {
		s.serve(ln)
	}
	return nil
}

// listen binds the address; without one there is only Handler.
func (s *Server) listen(ctx context.Context) (net.Listener, error) {
	if s.cfg().Listen == "" {
		return nil, nil
	}
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", s.cfg().Listen)
	if err != nil {
		var op *net.OpError
		if errors.As(err, &op) {
			err = op.Err // it would name the address again
		}
		return nil, fmt.Errorf("listening on %s: %w", s.cfg().Listen, err)
	}
	s.cleanups.add("listener", func(context.Context) error { return ignoreClosed(ln.Close()) })
	if a, ok := ln.Addr().(*net.TCPAddr); ok {
		s.addr.Store(a)
	}
	return ln, nil
}

func (s *Server) loop(do func(context.Context)) {
	s.loops.Go(func() { do(s.ops) })
}

func (s *Server) stopping(ctx context.Context) bool {
	select {
	case <-s.quit:
		return true
	case <-ctx.Done():
		return true
	default:
		return false
	}
}

func (s *Server) sleep(ctx context.Context, d time.Duration, early <-chan struct{}) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-early:
	case <-s.quit:
	case <-ctx.Done():
	}
}

// tidy removes every hour what is old.
func (s *Server) tidy(ctx context.Context) {
	for {
		s.sleep(ctx, time.Hour, nil)
		if s.stopping(ctx) {
			return
		}
		s.shown.forget()
		s.clusters.forgetClosed()
		if err := s.store.Clean(ctx, string(incident.Closed), s.deps.Now().Add(-s.cfg().Retention)); err != nil {
			s.metrics.storeError(err)
			s.deps.Log.Error("what is old was not removed, trying again in an hour", "reason", storeReason(err), "error", err)
		}
		if err := s.tidyLessons(ctx); err != nil {
			s.metrics.storeError(err)
			s.deps.Log.Error("overrides for groups were not renewed or removed, trying again in an hour", "reason", storeReason(err), "error", err)
		}
		if err := s.condenseLedger(ctx); err != nil {
			s.metrics.storeError(err)
			s.deps.Log.Error("what restless groups did was not summed up, trying again in an hour", "reason", storeReason(err), "error", err)
		}
	}
}

// stopLoops lets what is under way finish, and cuts it off when the time is up.
// What is cut off is found again at the next start.
func (s *Server) stopLoops(ctx context.Context) error {
	close(s.quit)
	done := make(chan struct{})
	go func() { s.loops.Wait(); close(done) }()
	grace, cancel := context.WithTimeout(ctx, s.cfg().StopTimeout/2)
	defer cancel()
	select {
	case <-done:
	case <-grace.Done():
	}
	s.cancelOps()
	<-done
	return nil
}

func (s *Server) serve(ln net.Listener) {
	srv := &http.Server{
		Handler: s.Handler(), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second,
		WriteTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
	}
	s.loops.Go(func() {
		serve := srv.Serve
		if file := s.cfg().WebConfigFile; file != "" {
			serve = func(ln net.Listener) error {
				return web.Serve(ln, srv, &web.FlagConfig{WebConfigFile: &file}, s.deps.Log)
			}
		}
		if err := serve(ln); err != nil && !errors.Is(err, http.ErrServerClosed) {
			s.deps.Log.Error("the HTTP server ended", "error", err)
		}
	})
	s.cleanups.add("http", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.cfg().StopTimeout/3)
		defer cancel()
		return errors.Join(srv.Shutdown(ctx), srv.Close())
	})
}

// Stop ends everything within Config.StopTimeout, or sooner when the context
// ends. A second call returns what the first one did.
func (s *Server) Stop(ctx context.Context) error {
	s.stopOnce.Do(func() {
		ctx, cancel := context.WithTimeout(ctx, s.cfg().StopTimeout)
		defer cancel()
		s.stopErr = s.cleanups.run(ctx)
		s.cancelOps()
		s.deps.Log.Info("stopped", "error", s.stopErr)
	})
	return s.stopErr
}

// Addr is where the server listens, nil before Start.
func (s *Server) Addr() *net.TCPAddr { return s.addr.Load() }

// Handler is the HTTP side, for tests without a network.
func (s *Server) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.cfg().handler.ServeHTTP(w, r) })
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// cleanups are undone last in, first out. A server that failed half-way to its
// start stops the same way as one that ran.
type cleanups struct {
	mu    sync.Mutex
	stack []cleanup
	log   *slog.Logger
}

type cleanup struct {
	name string
	do   func(context.Context) error
}

func (c *cleanups) add(name string, do func(context.Context) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stack = append(c.stack, cleanup{name, do})
}

// run undoes everything once. Each gets what is left of the context's time; one
// that fails does not stop the others.
func (c *cleanups) run(ctx context.Context) error {
	c.mu.Lock()
	stack := c.stack
	c.stack = nil
	c.mu.Unlock()
	var errs []error
	for i := len(stack) - 1; i >= 0; i-- {
		if err := stack[i].do(ctx); err != nil {
			errs = append(errs, fmt.Errorf("stopping %s: %w", stack[i].name, err))
		}
		c.log.Debug("stopped", "part", stack[i].name)
	}
	return errors.Join(errs...)
}
