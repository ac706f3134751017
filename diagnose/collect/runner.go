package collect

import (
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// RunnerConfig wires a [Runner].
type RunnerConfig struct {
	// Cluster is the name of the cluster in alerts and in the configuration.
	Cluster string
	Kafka   *Kafka
	// Prometheus may be nil: metrics are then "skipped".
	Prometheus *prom.Client
	// Loki may be nil: logs are then "skipped".
	Loki *loki.Client
	// Connect may be nil: connectors are then not judged.
	Connect *connect.Client
	// Watcher may be nil (one-shot command): the brokers know how the group stood minutes ago.
	Watcher *watch.Watcher
	// Window is the span to judge when the request names none; default 10 min,
	// never under 1 min. The fetch-session rules judge at least 6 min whatever it
	// is (three waves of 120 s); samples reach back that far.
	Window time.Duration
	// Budget is the time for one collection; default 10 s. A big group gets more, see [Runner.CountBudgets].
	Budget time.Duration
	// HistoryBytes bounds what one collection fetches of __consumer_offsets; default 1 GB.
	HistoryBytes int64
	// Progress may be nil. It is told the bytes of __consumer_offsets that a collection has
	// fetched so far, from several goroutines.
	Progress func(bytes int64)
	// Groups say which groups are ignored, and how far behind they may be.
	Groups watch.GroupPolicies
	// Now is the clock; default time.Now.
	Now func() time.Time
}

const (
	minWindow           = time.Minute
	defaultBudget       = 10 * time.Second
	defaultHistoryBytes = 1e9
	// metricsMargin is how far before the window samples are read: counters
	// need a value from before it, and a restart burst its broker's start.
	metricsMargin = 10 * time.Minute
)

// Runner fills an Evidence from all sources within one time budget. It is safe
// for concurrent use.
type Runner struct {
	cfg       RunnerConfig
	log       *slog.Logger
	metrics   metricsReader  // nil = none configured
	watcher   *watch.Watcher // nil = none runs
	logMemory *probe.LogMemory

	brokerMetrics *sharedMetrics

	mu       sync.Mutex
	policies watch.GroupPolicies
	topo     *cluster.Topology // the last one read: groups share it, and it stands in when Kafka does not answer
	// sample is nil while the last read of all brokers had a failure.
	sample *brokerSample
	// reads joins the collections that want all topics at the same time.
	reads singleflight.Group
}

// metricsReader is what the runner needs of [prom.Client]: its six questions.
type metricsReader interface {
	Brokers(ctx context.Context, at time.Time, rng time.Duration, known []prom.BrokerInfo) prom.Result
	Clients(ctx context.Context, at time.Time, rng time.Duration, clientIDs []string) (diagnose.Reading, []diagnose.Client)
	Groups(ctx context.Context, at time.Time, rng time.Duration, ids []string) diagnose.ExportedGroups
	ShareLocks(ctx context.Context, at time.Time, rng time.Duration, group string) diagnose.ShareLocks
	Pods(ctx context.Context, at time.Time, rng time.Duration, hosts, names []string) (diagnose.Reading, []diagnose.Pod)
	Alert(ctx context.Context, at time.Time, rng time.Duration, t diagnose.Trigger) diagnose.Alert
}

// NewRunner prepares a Runner.
func NewRunner(cfg RunnerConfig, log *slog.Logger) *Runner {
	if cfg.Window <= 0 {
		cfg.Window = offsetstopic.DefaultWindow
	}
	if cfg.Budget <= 0 {
		cfg.Budget = defaultBudget
	}
	if cfg.HistoryBytes <= 0 {
		cfg.HistoryBytes = defaultHistoryBytes
	}

	cfg.Now = source.Clock(cfg.Now)

	r := &Runner{
		cfg:       cfg,
		log:       log.With("component", "collect"),
		watcher:   cfg.Watcher,
		logMemory: probe.NewLogMemory(),
		policies:  cfg.Groups,

		brokerMetrics: newSharedMetrics(cfg.Now, cfg.Budget),
	}

	if r.watcher != nil {
		r.watcher.Follower().KeepWindow(cfg.Window)
	}
	if cfg.Prometheus != nil {
		r.metrics = cfg.Prometheus
	}

	return r
}

// Collect reads what the request asks for within the budget. It never fails:
// what could not be read is a Reading. The evidence of a past moment has only
// what the sources keep a history of.
func (r *Runner) Collect(ctx context.Context, req diagnose.Request) diagnose.Evidence {
	budget := r.cfg.Budget * time.Duration(r.CountBudgets(req))

	wasInterrupted := r.cfg.Kafka.client.BeginReading(budget)
	evidence := r.collectOnce(ctx, req, budget)

	if !wasInterrupted() || errors.Is(ctx.Err(), context.Canceled) {
		return evidence
	}

	// A deadline that passed while the process was suspended would make every source look silent.
	if ctx.Err() != nil {
		ctx = context.WithoutCancel(ctx)
	}

	r.log.Info("evidence is read again: the clock was stepped, or the bot was suspended")

	return r.collectOnce(ctx, req, budget)
}

func (r *Runner) collectOnce(ctx context.Context, req diagnose.Request, budget time.Duration) diagnose.Evidence {
	ctx, cancel := context.WithTimeout(ctx, budget)
	defer cancel()

	// Silence here means topics that get no writes. Checking them also sets the target's topic.
	var silentTopics *diagnose.Silence
	if w := r.watcher; w != nil && req.Silence != nil && len(req.Silence.Silent)+len(req.Silence.Fallen) > 0 {
		ctx, cancel := context.WithTimeout(ctx, r.cfg.Budget/4)
		silentTopics, req.Target.Topic = w.CheckSilence(ctx, *req.Silence)
		cancel()
	}

	c := r.newCollection(req)
	c.extraTime = budget - r.cfg.Budget
	c.run(ctx)
	e := c.evidence()

	e.Silence = silentTopics
	if req.Connectors != nil {
		e.Connect.Asked = req.Connectors.Names
	}

	c.addChanges(&e)
	return e
}

// question is a request with its gaps filled.
type question struct {
	diagnose.Request
	sp   offsetstopic.Span
	past bool
	// metricsRange is how far back samples are read.
	metricsRange time.Duration
}

// setWindow sets the span that is judged, which ends at q.At.
func (q *question) setWindow(window time.Duration) {
	q.Window = window
	q.sp = offsetstopic.Span{From: q.At.Add(-window), To: q.At}
	q.metricsRange = window + metricsMargin
}

func (r *Runner) newCollection(req diagnose.Request) *collection {
	r.watcher.FollowClock()

	now := r.cfg.Now()
	q := question{Request: scopeToError(req)}
	q.Scan = q.Scan || asksAnyGroup(req)

	if q.Window <= 0 {
		q.Window = r.cfg.Window
	}

	if q.At.IsZero() || q.At.After(now) {
		q.At = now
	}

	q.At = q.At.UTC().Truncate(time.Millisecond)
	q.past = now.Sub(q.At) > offsetstopic.PastAfter
	q.setWindow(max(q.Window, minWindow))

	if q.Target.Cluster == "" {
		q.Target.Cluster = r.cfg.Cluster
	}

	return &collection{r: r, q: q, now: r.cfg.Now}
}

// remember keeps the topology for the next collection.
func (r *Runner) remember(t *cluster.Topology) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.topo = t
}

// readTopologyOnce shares a read that is under way.
func (r *Runner) readTopologyOnce(ctx context.Context, now time.Time) (*cluster.Topology, error) {
	read, err, _ := r.reads.Do("", func() (any, error) { return r.cfg.Kafka.client.ReadTopology(ctx, now) })
	if errors.Is(err, context.Canceled) && ctx.Err() == nil { // whoever began it has given up
		return r.cfg.Kafka.client.ReadTopology(ctx, now)
	}
	topo, _ := read.(*cluster.Topology)
	return topo, err
}

// known is the newest topology, the watcher's or the runner's, nil if none.
func (r *Runner) known() *cluster.Topology {
	r.mu.Lock()
	own := r.topo
	r.mu.Unlock()

	if r.watcher != nil {
		if t := r.watcher.Topology(); t != nil && (own == nil || !own.At.After(t.At)) {
			return t
		}
	}

	return own
}

// section is the result of one source that is still on its way.
type section[T any] struct {
	ch   chan T
	fail func(readkafka.Failure) T
}

// begin reads one section beside the others. A panic in it becomes a failed
// reading; the stack goes to the log.
func begin[T any](r *Runner, name string, fail func(readkafka.Failure) T, read func() T) section[T] {
	s := section[T]{ch: make(chan T, 1), fail: fail}
	go func() {
		defer func() {
			if p := recover(); p != nil {
				r.log.Error("section panicked", "section", name, "panic", p, "stack", string(debug.Stack()))
				s.ch <- fail(readkafka.Failure{Status: diagnose.StatusFailed, Text: "an internal fault, see the bot's log"})
			}
		}()

		s.ch <- read()
	}()

	return s
}

// never is a section that was not asked for.
func never[T any](v T) section[T] {
	s := section[T]{ch: make(chan T, 1)}
	s.ch <- v
	return s
}

// errOverBudget ends a section that does not heed its context.
var errOverBudget = errors.New("over the time budget")

// wait returns the section, or its failure when the budget is over.
func (s section[T]) wait(ctx context.Context) T {
	select {
	case v := <-s.ch:
		return v
	case <-ctx.Done():
	}

	select {
	case v := <-s.ch:
		return v
	default:
		return s.fail(readkafka.Failure{Status: diagnose.StatusTimeout, Text: errOverBudget.Error()})
	}
}

// peek returns the section if it comes in time, and else the zero value. It can still be waited for.
func (s section[T]) peek(ctx context.Context, timeout time.Duration) (value T) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	select {
	case value = <-s.ch:
		s.ch <- value
	case <-ctx.Done():
	}

	return value
}

// reserve is the part of the budget that is kept back from the sources, so that
// they end in their own words before the budget does.
func (r *Runner) reserve() time.Duration { return r.cfg.Budget / 20 }

// inner is the context for the sources.
func (r *Runner) inner(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithDeadline(ctx, deadline.Add(-r.reserve()))
}

// SetPolicies replaces [RunnerConfig.Groups], also while collections run.
func (r *Runner) SetPolicies(groups watch.GroupPolicies) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.policies = groups
}

func (r *Runner) getPolicies() watch.GroupPolicies {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.policies
}

// Ignores reports whether [RunnerConfig.Groups] ignores a group.
func (r *Runner) Ignores(group string) bool { return r.getPolicies().Find(group).Ignore }
