package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/safely"
)

// Batch works some events: it steps incidents in memory and collects what is to
// be written. Nothing is written before write, nothing is said before
// committed.
type Batch struct {
	w     *Worker
	Now   time.Time
	ids   []int64
	rang  []store.Timer
	state map[string]*touched
	order []string
	// ended are the occurrences that a relapse has followed.
	ended []endedOccurrence
	// first are writes that do not depend on incidents' messages.
	first []func(context.Context, *store.Tx) error
	after []func()
	seen  map[string]bool
	asks  map[string]*Ask
	// lessons are those that the batch changed; zero where one was undone.
	lessons map[routing.Ref]memory.Lesson
	// plans are all of them once the batch has changed any, and nil until then.
	plans *[]ledger.Plan
}

// touched is an incident that the batch changed.
type touched struct {
	st incident.State
	// open, edit and details say which messages have to show the new state.
	open, edit, details bool
	// repost: the messages have to be posted anew.
	repost bool
	// moved: its new owner has another channel.
	moved bool
	// absorbed: it became part of another incident and is not shown.
	absorbed bool
	// split: it was split off another incident in this batch.
	split    bool
	says     []saying
	happened []incident.Entry
}

func newBatch(w *Worker) *Batch {
	return &Batch{w: w, state: map[string]*touched{}, seen: map[string]bool{}, asks: map[string]*Ask{}, lessons: map[routing.Ref]memory.Lesson{}}
}

// take works one event. One that cannot be worked is logged and dropped: it
// must not stop those behind it.
func (b *Batch) take(ctx context.Context, it store.Item) {
	b.ids = append(b.ids, it.ID)
	b.Now = it.Received
	defer b.survive(it.Kind)
	if err := b.dispatch(ctx, it); err != nil {
		b.w.Log.Error("an event was dropped", "kind", it.Kind, "error", err)
	}
}

// ring works a timer that is due. One that does not count any more changes nothing.
func (b *Batch) ring(t store.Timer) {
	b.rang = append(b.rang, t)
	b.Now = b.w.Now().Truncate(time.Millisecond) // as the store keeps times
	defer b.survive("timer")
	if st, ok := b.Incident(t.Incident); ok {
		b.Step(st, incident.TimerDue{Timer: incident.TimerKind(t.Kind), Seq: t.Seq})
	}
}

// closeExpired rings the close timers that were due before an event came, and returns the
// other timers. After downtime an alert would otherwise reopen a thread past its window.
func (b *Batch) closeExpired(timers []store.Timer, received time.Time) (rest []store.Timer) {
	for _, t := range timers {
		if incident.TimerKind(t.Kind) == incident.TimerClose && t.Due.Before(received) {
			b.ring(t)
		} else {
			rest = append(rest, t)
		}
	}

	return rest
}

func (b *Batch) survive(kind string) {
	if r := recover(); r != nil {
		b.w.Log.Error("an event broke the worker and was dropped", "kind", kind, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
	}
}

func (b *Batch) dispatch(ctx context.Context, it store.Item) error {
	switch it.Kind {
	case inbox.Alerts:
		return inbox.Decode(it.Body, b.alerts)
	case inbox.Notice:
		return inbox.Decode(it.Body, b.notices)
	case inbox.Verdict:
		return inbox.Decode(it.Body, func(v check.Verdict) { b.verdict(ctx, v) })
	case inbox.Asked:
		return inbox.Decode(it.Body, b.asked)
	case inbox.Resumed:
		return inbox.Decode(it.Body, func(g routing.Ref) { b.endRetirement(ctx, g) })
	case inbox.Overtaken:
		return inbox.Decode(it.Body, b.overtaken)
	case inbox.Refresh:
		return inbox.Decode(it.Body, func(r outbox.RepostEvent) { b.refresh(ctx, r) })
	case inbox.Repost:
		return inbox.Decode(it.Body, b.repost)
	}

	return b.w.Chat.TakeEvent(ctx, b, it)
}

// write is the transaction: events out of the inbox, everything that follows in.
func (b *Batch) write(ctx context.Context, tx *store.Tx) error {
	if err := tx.Take(ctx, b.ids...); err != nil {
		return err
	}

	for _, t := range b.rang {
		if err := tx.DropTimer(ctx, t); err != nil {
			return err
		}
	}

	for _, w := range b.first {
		if err := w(ctx, tx); err != nil {
			return err
		}
	}

	// Roots go out in this order: those that only count alerts come last.
	slices.SortStableFunc(b.order, func(x, y string) int { return gathers(b.state[x].st) - gathers(b.state[y].st) })
	for _, id := range b.order {
		if err := b.save(ctx, tx, b.state[id]); err != nil {
			return fmt.Errorf("incident %s: %w", id, err)
		}
	}

	for _, o := range b.ended {
		if err := tx.SaveOccurrence(ctx, o.Occurrence); err != nil {
			return err
		}
		if err := tx.SetOccurrenceGroups(ctx, o.Occurrence, o.groups); err != nil {
			return err
		}
	}

	return b.saveAsks(ctx, tx)
}

func (b *Batch) save(ctx context.Context, tx *store.Tx, t *touched) error {
	body, err := json.Marshal(t.st)
	if err != nil {
		return fmt.Errorf("encoding the state: %w", err)
	}

	err = tx.SaveIncident(ctx, store.Incident{
		ID: t.st.ID, Cluster: t.st.Cluster, Phase: string(t.st.Phase), Opened: t.st.Opened, Changed: b.Now, Body: body,
	})
	if err != nil {
		return err
	}

	o := store.Occurrence{Incident: t.st.ID, Number: t.st.Occurrence}
	o.Started, o.Ended = t.st.Span()
	if t.st.Diagnosis != nil {
		o.Class = string(t.st.Diagnosis.Primary().Class)
	}

	if t.st.Hidden {
		return nil // nobody has seen it
	}
	if err := tx.SaveOccurrence(ctx, o); err != nil {
		return err
	}
	if err := b.saveHappened(ctx, tx, t); err != nil || b.w.Config().WithoutSlack {
		return err
	}

	// The state is kept without its messages if these can't be written: the event must not come back.
	safely.Do(b.w.Log, "writing the messages of incident "+t.st.ID, func() { err = b.messages(ctx, tx, t) })
	return err
}

// committed says and counts what has happened.
func (b *Batch) committed() {
	for _, f := range b.after {
		f()
	}

	for _, id := range b.order {
		b.w.Pages.Publish(b.state[id].st)
	}

	if len(b.order) > 0 {
		b.w.Metrics.SetIncidents(b.w.index)
	}

	b.w.Outbox.Wake()
	b.w.Checks.Wake()
}

// InTransaction has something written with the batch, before the incidents and their messages.
func (b *Batch) InTransaction(write func(context.Context, *store.Tx) error) {
	b.first = append(b.first, write)
}

// AfterCommit has something done once the batch is stored, and not if that fails.
func (b *Batch) AfterCommit(do func()) {
	b.after = append(b.after, do)
}

// ListOpen returns the incidents that aren't closed, as the batch left them.
func (b *Batch) ListOpen() []incident.State {
	return b.w.index.All()
}

// FindAbout returns the incident that is about a subject.
func (b *Batch) FindAbout(cluster string, sub incident.Subject) (incident.State, bool) {
	return b.w.index.About(cluster, sub)
}

// Once reports whether a command or click is new, and remembers it.
func (b *Batch) Once(ctx context.Context, id string) bool {
	known, err := b.w.Store.Known(ctx, id)
	if err != nil {
		b.w.Log.Error("it could not be seen whether this was taken before", "id", id, "error", err)
	}

	if known || b.seen[id] {
		return false
	}

	b.seen[id] = true
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		_, err := tx.Seen(ctx, id, now)
		return err
	})

	return true
}

// ReadClosed reads an incident that isn't open any more.
func (b *Batch) ReadClosed(ctx context.Context, id string) (st incident.State, ok bool) {
	row, ok, err := b.w.Store.Incident(ctx, id)
	if err == nil && ok {
		err = json.Unmarshal(row.Body, &st)
	}

	if err != nil {
		b.w.Log.Error("a past incident could not be read", "incident_id", id, "error", err)
	}

	return st, ok && err == nil
}

func gathers(st incident.State) int {
	if st.Gathers() {
		return 1
	}
	return 0
}

// saveHappened writes down what the batch did to an incident. What only gathers alerts has
// no timeline.
func (b *Batch) saveHappened(ctx context.Context, tx *store.Tx, t *touched) error {
	if t.st.Gathers() {
		return nil
	}

	for _, e := range t.happened {
		body, err := json.Marshal(e)
		if err != nil {
			return fmt.Errorf("encoding what happened: %w", err)
		}

		if err := tx.AddHappened(ctx, store.Happened{Incident: t.st.ID, At: e.At, Body: body}); err != nil {
			return err
		}
	}

	return nil
}
