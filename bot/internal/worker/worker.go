// Package worker takes events out of the inbox in small batches, steps their incidents, and writes all that follows in
// one transaction: the new states, messages for the outbox, and jobs for package check. It never waits for the network.
package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/clusterlog"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/loop"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Chat works what people have sent, inside the worker's batch. Package chat imports this one, so bot hands it in.
type Chat interface {
	// TakeEvent works an event that the worker doesn't know.
	TakeEvent(ctx context.Context, b *Batch, it store.Item) error
	// AnswerVerdict answers those who waited for a diagnosis, after their incident has taken it in.
	AnswerVerdict(ctx context.Context, b *Batch, v check.Verdict)
}

// Deps are a Worker's neighbours.
type Deps struct {
	env.Env
	Clusters *clusterlog.Clusters
	Chat     Chat

	Cards     *card.Writer
	Workspace *workspace.Monitor
	Outbox    *outbox.Sender
	Pages     *paging.Service
	Checks    *check.Scheduler
	Episodes  *memory.Episodes
	Overrides *memory.Overrides

	// Real and After mean what they do in bot.Deps.
	Real  func(time.Duration) time.Duration
	After func(time.Duration, func())
}

// Worker owns the incidents. Only the goroutine of Run reads or changes its fields, so they have no lock.
type Worker struct {
	Deps
	wake loop.Signal

	index       *incident.Index
	waitingAsks asksByID
	// dirty says that memory may differ from the database: a commit has failed, or another replica has worked.
	dirty bool
	// applied are the settings by which the incidents are routed.
	applied *settings.Settings

	silencedTroubles map[SilencedTrouble]incident.Muted
}

// New returns a Worker that needs Load before it runs.
func New(deps Deps) *Worker {
	return &Worker{Deps: deps, wake: loop.NewSignal(), silencedTroubles: map[SilencedTrouble]incident.Muted{}}
}

// Wake has new settings applied at once.
func (w *Worker) Wake() { w.wake.Wake() }

// Forget has everything read from the database again. It must not be called during Run.
func (w *Worker) Forget() {
	w.dirty = true
	w.applied = nil
	clear(w.silencedTroubles)
}

// CountIncidents counts those that aren't closed. It must not be called during Run.
func (w *Worker) CountIncidents() int { return len(w.index.All()) }

func (w *Worker) noteCluster(st incident.State) {
	w.Clusters.Put(st.ID, w.Config().NameCluster(st.Cluster), st.Phase == incident.Closed)
}

// batchRows bounds what one transaction works: enough for a storm, short enough
// that the webhook does not wait for the write connection.
const batchRows = 32

// batchPace is the least time from the start of one batch to the next, unless a
// full batch waits. A commit syncs the disk, and the webhook's commit waits for
// the worker's: working each row of a storm on its own would double the syncs.
// The first row after a pause is worked at once.
const batchPace = 20 * time.Millisecond

// Run takes events out of the inbox until the server stops. It is the only
// goroutine that changes incidents.
func (w *Worker) Run(ctx context.Context) {
	for {
		start := time.Now()
		w.Loops.Beat()
		n, err := w.workBatch(ctx)

		switch {
		case w.Loops.Stopping(ctx):
			return
		case err != nil:
			w.StoreHealth.NoteFailedWrite(err)
			w.Log.Error("a batch was not kept, trying again", "reason", metrics.StoreReason(err), "error", err)
			w.Loops.Sleep(ctx, time.Second, nil)
		case n == 0:
			w.awaitWork(ctx)
		case n < batchRows:
			w.Loops.Sleep(ctx, batchPace-time.Since(start), nil)
		}
	}
}

// workBatch works one batch. When the commit fails nothing has happened: memory
// is read back from the file.
func (w *Worker) workBatch(ctx context.Context) (int, error) {
	if w.dirty {
		if err := w.Load(ctx); err != nil {
			return 0, err
		}
		w.dirty = false
	}

	if err := w.applySettings(ctx); err != nil {
		return 0, err
	}

	items, err := w.Store.Inbox(ctx, batchRows)
	if err != nil {
		return 0, err
	}

	timers, err := w.listDueTimers(ctx, batchRows-len(items))
	n := len(items) + len(timers)
	if err != nil || n == 0 {
		return 0, err
	}

	start := time.Now()
	b := newBatch(w)
	for _, it := range items {
		timers = b.closeExpired(timers, it.Received)
		b.takeEvent(ctx, it)
	}

	for _, t := range timers {
		b.fireTimer(t)
	}

	if err := w.Store.Update(ctx, "working events", func(tx *store.Tx) error { return b.write(ctx, tx) }); err != nil {
		w.dirty = true
		return 0, err
	}

	b.announceCommit()
	w.Metrics.Batches.Observe(time.Since(start).Seconds())

	return n, nil
}

// listDueTimers returns n timers at most. What came in before them goes first: it may
// be the news that a timer waits for.
func (w *Worker) listDueTimers(ctx context.Context, n int) ([]store.Timer, error) {
	timers, err := w.Store.Timers(ctx, n)
	now := w.Now()
	later := slices.IndexFunc(timers, func(t store.Timer) bool { return t.Due.After(now) })
	if later >= 0 {
		timers = timers[:later]
	}
	return timers, err
}

// untilNextTimer is how long no timer is due, at most a beat.
func (w *Worker) untilNextTimer(ctx context.Context) time.Duration {
	next, err := w.Store.Timers(ctx, 1)
	if err != nil || len(next) == 0 {
		return heartbeatEvery
	}
	return min(max(w.Real(next[0].Due.Sub(w.Now())), time.Millisecond), heartbeatEvery)
}

// awaitWork waits for an event or the next timer. Deps.After may end the wait sooner.
func (w *Worker) awaitWork(ctx context.Context) {
	wait := w.untilNextTimer(ctx)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	if w.After != nil {
		w.After(wait, cancel)
	}

	select {
	case <-time.After(wait):
	case <-w.Store.Arrived():
	case <-w.wake:
	case <-w.Loops.Quit():
	case <-ctx.Done():
	}
}

// heartbeatEvery is how often an idle worker shows that it lives.
const heartbeatEvery = 15 * time.Second

// Load fills the index from the store: at the start, and after a batch failed
// half-way.
func (w *Worker) Load(ctx context.Context) error {
	rows, err := w.Store.Incidents(ctx, string(incident.Closed))
	if err != nil {
		return err
	}

	index := incident.NewIndex(w.Config().Incident)
	for _, r := range rows {
		var st incident.State
		if err := json.Unmarshal(r.Body, &st); err != nil {
			return fmt.Errorf("reading incident %s: %w", r.ID, err)
		}

		index.Put(st)
		w.noteCluster(st)
	}

	w.index = index
	w.Metrics.SetIncidents(index)

	return w.loadAsks(ctx)
}
