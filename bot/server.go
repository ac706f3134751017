package bot

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
)

// Server takes alerts, commands and clicks, and keeps one thread per incident.
type Server struct {
	env      env.Env
	clusters *env.ClusterLog
	// config is what the settings in env were made of.
	config atomic.Pointer[Config]
	// reloading keeps two reloads from mixing their settings and routes.
	reloading sync.Mutex

	// The parts; see wire.
	workspace  *outbox.Workspace
	outbox     *outbox.Sender
	episodes   *memory.Episodes
	changeLogs *memory.ChangeLogs
	overrides  *memory.Overrides
	pages      *paging.Service
	checks     *check.Scheduler
	watcher    *watcher.Reader
	chat       *chat.Chat
	worker     *worker.Worker
	api        *httpapi.Server
	elector    *Elector

	addr     atomic.Pointer[net.TCPAddr]
	cleanups *cleanups
	stopOnce sync.Once
	stopErr  error
}

var (
	_ slack.Handler     = (*Server)(nil)
	_ slack.FormChecker = (*Server)(nil)
)

// New checks the configuration, opens the store and registers metrics. Nothing
// runs yet. When it fails nothing is left open.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("checking the configuration: %w", err)
	}
	if err := deps.validate(cfg); err != nil {
		return nil, err
	}

	deps = deps.withDefaults()
	if deps.Asker != nil {
		cfg.Incident.Ask = askEvery
	}

	mapping, err := cfg.Labels.Compile(deps.BrokerOf)
	if err != nil {
		return nil, fmt.Errorf("checking labels.broker_pod: %w", err)
	}

	clusterNames := cfg.ListClusterNames()
	mapping = mapping.WithClusters(clusterNames, deps.Inventory)

	log, clusters := env.NewClusterLog(deps.Log)
	s := &Server{
		env: env.Env{
			Log:      log,
			Started:  deps.Now(),
			NewID:    deps.NewID,
			Settings: &routing.CurrentSettings{},
			Loops:    env.NewLoops(),
		},
		clusters: clusters,
		cleanups: &cleanups{log: log},
	}

	if err := s.open(cfg, deps, mapping); err != nil {
		return nil, errors.Join(err, s.cleanups.run(context.Background()))
	}

	return s, nil
}

// open opens the store, builds the parts, and has them read what is stored.
func (s *Server) open(cfg Config, deps Deps, mapping alertmanager.Mapping) error {
	const timeout = 30 * time.Second

	opening, cancelOpening := context.WithTimeout(context.Background(), timeout)
	defer cancelOpening()

	db, err := store.Open(opening, store.Options{
		Path:     cfg.Store,
		Password: cfg.StorePassword.Reveal(),
		MaxInbox: cfg.MaxInbox,
		MaxPages: cfg.MaxStoreBytes / store.PageBytes,
		Log:      s.env.Log,
		Now:      deps.Now,
	})
	if err != nil {
		return fmt.Errorf("opening the store %s: %w", cfg.Store, err)
	}

	// The upgrade of a large file may have outlasted the first timeout.
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()

	s.cleanups.add("store", func(context.Context) error { return db.Close() })
	s.env.Store = db
	s.env.Now = func() time.Time { return db.Time(deps.Now()) }

	cfg.Incident.FirstStart, err = db.RecordStart(ctx, s.env.Now())
	if err != nil {
		return fmt.Errorf("opening the store %s: %w", cfg.Store, err)
	}

	s.setConfig(cfg, deps.Playbooks, mapping)
	s.wire(deps)

	s.overrides.Apply(ctx)
	return s.worker.Load(ctx)
}

// Start begins to listen and to work. The context only bounds the start.
func (s *Server) Start(ctx context.Context) error {
	// Once the worker runs, only its goroutine may read the incidents.
	openIncidents := s.worker.CountIncidents()

	if err := s.start(ctx); err != nil {
		return errors.Join(err, s.Stop(ctx))
	}

	s.env.Log.Info("started", "listen", s.Addr(), "open_incidents", openIncidents, "inbox", s.env.Store.Waiting())
	return nil
}

func (s *Server) start(ctx context.Context) error {
	listener, err := s.listen(ctx)
	if err != nil {
		return err
	}

	if err := s.worker.RetakeUnknownClusters(ctx); err != nil {
		return err
	}

	s.cleanups.add("loops", s.stopLoops)
	s.env.StoreHealth.CheckRoom(ctx) // a full database must not look ready until the first outage
	s.startLoops()

	if listener != nil {
		s.serve(listener)
	}

	return nil
}

func (s *Server) stopLoops(ctx context.Context) error {
	grace, cancel := context.WithTimeout(ctx, s.config.Load().StopTimeout/2)
	defer cancel()

	s.env.Loops.Stop(grace)
	return nil
}

// Stop ends everything within Config.StopTimeout, or sooner when the context
// ends. A second call returns what the first one did.
func (s *Server) Stop(ctx context.Context) error {
	s.stopOnce.Do(func() {
		ctx, cancel := context.WithTimeout(ctx, s.config.Load().StopTimeout)
		defer cancel()

		s.stopErr = s.cleanups.run(ctx)
		s.env.Loops.Cancel()
		s.env.Log.Info("stopped", "error", s.stopErr)
	})

	return s.stopErr
}

// OnAlerts stores a delivery of alerts in the inbox.
func (s *Server) OnAlerts(ctx context.Context, d alertmanager.Delivery) error {
	return s.api.OnAlerts(ctx, d)
}

// OnCommand stores a command with what it was understood as. When it cannot, the person is told at once.
func (s *Server) OnCommand(ctx context.Context, c slack.Command) { s.chat.OnCommand(ctx, c) }

// OnClick stores a click, or opens a form for it. When it cannot, the person is told at once.
func (s *Server) OnClick(ctx context.Context, c slack.Click) { s.chat.OnClick(ctx, c) }

// OnSubmit stores a filled-in form. When it cannot, the person is told at once.
func (s *Server) OnSubmit(ctx context.Context, f slack.Submission) { s.chat.OnSubmit(ctx, f) }

// CheckForm finds the mistakes in a form that its author can mend before it closes.
func (s *Server) CheckForm(ctx context.Context, f slack.Submission) slack.FieldErrors {
	return s.chat.CheckForm(ctx, f)
}

// OnShortcut stores a request to diagnose a message's log lines. When it cannot, the person is told at once.
func (s *Server) OnShortcut(ctx context.Context, c slack.Shortcut) { s.chat.OnShortcut(ctx, c) }
