// Package worker takes events out of the inbox in small batches, steps their incidents, and writes all that follows in
// one transaction: the new states, messages for the outbox, and jobs for package check. It never waits for the network.
package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Chat handles what people have sent, inside the worker's batch. Package chat imports this one, so bot hands it in.
type Chat interface {
	// TakeEvent handles an event of a kind that the worker doesn't know.
	TakeEvent(ctx context.Context, b *Batch, it store.Item) error
	// AnswerVerdict answers those who waited for a diagnosis, after their incident has taken it in.
	AnswerVerdict(ctx context.Context, b *Batch, v check.Verdict)
}

// Sampler is an optional interface of a Collector. It samples groups all the time, so that an incident needs fewer
// diagnoses while nothing changes.
type Sampler interface {
	// ReadSteadyHealth returns Well for a group that is in view and doesn't stand out, Unhealthy for one that has stood
	// still since a moment, and otherwise HealthUnknown.
	ReadSteadyHealth(cluster, group string, since time.Time) diagnose.HealthState
	// NoteAttended takes that somebody deals with a group's trouble, so that its wait doesn't become a habit.
	NoteAttended(cluster, group string, since time.Time)
}

// Deps are a Worker's neighbours.
type Deps struct {
	env.Env
	Clusters *env.ClusterLog
	Chat     Chat

	Cards     *card.Writer
	Workspace *outbox.Workspace
	Outbox    *outbox.Sender
	Pages     *paging.Service
	Checks    *check.Scheduler
	Watcher   *watcher.Reader
	Overrides *memory.Overrides
	// Sampler is nil without a watcher.
	Sampler Sampler

	// Real means what it does in bot.Deps.
	Real func(time.Duration) time.Duration
}

// Worker owns the incidents. Only the goroutine of Run reads or changes its fields, so they have no lock.
type Worker struct {
	Deps
	wake env.Signal

	index       *incident.Index
	waitingAsks asksByID
	// dirty says that memory may differ from the database: a commit has failed, or another replica has worked.
	dirty bool
	// applied are the settings by which the incidents are routed. They are nil until the first batch of a lead.
	applied *routing.Settings

	// snapshot is the only field that Watch writes. taken and silencesRead say what Run has made of earlier ones.
	snapshot       atomic.Pointer[snapshot]
	taken          map[string]takenReport
	silencesRead   time.Time
	loggedSilences map[string]bool
}

// New returns a Worker that needs Load before it runs.
func New(deps Deps) *Worker {
	return &Worker{Deps: deps, wake: env.NewSignal(), taken: map[string]takenReport{}, loggedSilences: map[string]bool{}}
}

// Wake makes the worker apply new settings at once.
func (w *Worker) Wake() { w.wake.Wake() }

// Forget makes the worker read everything from the database again. It must not be called during Run.
func (w *Worker) Forget() {
	w.dirty = true
	w.applied = nil
	w.snapshot.Store(nil)
}

// CountIncidents counts the incidents that aren't closed. It must not be called during Run.
func (w *Worker) CountIncidents() int { return len(w.index.All()) }

// noteCluster lets each log line about an incident name its cluster.
func (w *Worker) noteCluster(state incident.State) {
	w.Clusters.Put(state.ID, w.Config().NameCluster(state.Cluster), state.Phase == incident.Closed)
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
		worked, err := w.workBatch(ctx)

		switch {
		case w.Loops.Stopping(ctx):
			return
		case err != nil:
			w.StoreHealth.NoteFailedWrite(err)
			w.Log.Error("a batch was not kept, trying again", "reason", env.StoreReason(err), "error", err)
			w.Loops.Sleep(ctx, time.Second, nil)
		case worked == 0:
			w.awaitWork(ctx)
		case worked < batchRows:
			w.Loops.Sleep(ctx, batchPace-time.Since(start), nil)
		}
	}
}

// workBatch works one batch, and returns how many events and timers it had. If the commit fails nothing has happened:
// the next call reads the incidents from the database again.
func (w *Worker) workBatch(ctx context.Context) (int, error) {
	if w.dirty {
		if err := w.Load(ctx); err != nil {
			return 0, err
		}
		w.dirty = false
		clear(w.taken)
	}

	if err := w.applySettings(ctx); err != nil {
		return 0, err
	}

	events, err := w.Store.Inbox(ctx, batchRows)
	if err != nil {
		return 0, err
	}

	timers, err := w.listDueTimers(ctx, batchRows-len(events))
	if err != nil {
		return 0, err
	}

	count := len(events) + len(timers)
	start := time.Now()
	batch := newBatch(w)

	// Events go before timers, because one may be the news that a timer waits for.
	for _, event := range events {
		timers = batch.closeExpired(timers, event.Received)
		batch.takeEvent(ctx, event)
	}
	for _, timer := range timers {
		batch.fireTimer(timer)
	}

	batch.takeSnapshot()
	if count == 0 && len(batch.touched) == 0 {
		return 0, nil
	}

	if err := w.commit(ctx, "working events", batch); err != nil {
		return 0, err
	}

	w.Metrics.Batches.Observe(time.Since(start).Seconds())
	return count, nil
}

// commit writes a batch in one transaction, and then does what had to wait for that.
func (w *Worker) commit(ctx context.Context, doing string, batch *Batch) error {
	err := w.Store.Update(ctx, doing, func(tx *store.Tx) error { return batch.write(ctx, tx) })
	if err != nil {
		w.dirty = true
		return err
	}

	batch.announceCommit()
	return nil
}

// listDueTimers returns the timers that are due, up to a limit.
func (w *Worker) listDueTimers(ctx context.Context, limit int) ([]store.Timer, error) {
	timers, err := w.Store.Timers(ctx, limit)

	now := w.Now()
	firstNotDue := slices.IndexFunc(timers, func(timer store.Timer) bool { return timer.Due.After(now) })
	if firstNotDue >= 0 {
		timers = timers[:firstNotDue]
	}

	return timers, err
}

// untilNextTimer returns how long the worker may sleep: until the next timer is due, and heartbeatEvery at most.
func (w *Worker) untilNextTimer(ctx context.Context) time.Duration {
	next, err := w.Store.Timers(ctx, 1)
	if err != nil || len(next) == 0 {
		return heartbeatEvery
	}

	wait := w.Real(next[0].Due.Sub(w.Now()))
	return min(max(wait, time.Millisecond), heartbeatEvery)
}

// awaitWork waits for an event or the next timer.
func (w *Worker) awaitWork(ctx context.Context) {
	select {
	case <-time.After(w.untilNextTimer(ctx)):
	case <-w.Store.Arrived():
	case <-w.wake:
	case <-w.Loops.Quit():
	case <-ctx.Done():
	}
}

// heartbeatEvery is how often an idle worker shows that it is alive.
const heartbeatEvery = 15 * time.Second

// Load fills the index from the store: at the start, and after a batch failed
// half-way.
func (w *Worker) Load(ctx context.Context) error {
	rows, err := w.Store.Incidents(ctx, string(incident.Closed))
	if err != nil {
		return err
	}

	index := incident.NewIndex(w.Config().Incident)
	for _, row := range rows {
		var state incident.State
		if err := json.Unmarshal(row.Body, &state); err != nil {
			return fmt.Errorf("reading incident %s: %w", row.ID, err)
		}

		index.Put(state)
		w.noteCluster(state)
	}

	w.index = index
	w.Metrics.SetIncidents(index)

	return w.loadAsks(ctx)
}
