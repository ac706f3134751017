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
	w            *Worker
	Now          time.Time
	eventIDs     []int64
	firedTimers  []store.Timer
	touched      map[string]*touchedIncident
	touchedOrder []string
	// ended are the occurrences that a relapse has followed.
	ended []endedOccurrence
	// writes are writes that do not depend on incidents' messages.
	writes      []func(context.Context, *store.Tx) error
	afterCommit []func()
	seenIDs     map[string]bool
	asks        map[string]*Ask
	// lessons are those that the batch changed; zero where one was undone.
	lessons map[routing.Ref]memory.Lesson
	// plans are all of them once the batch has changed any, and nil until then.
	plans *[]ledger.Plan
}

// touchedIncident is an incident that the batch changed.
type touchedIncident struct {
	state incident.State
	// open, edit and details say which messages have to show the new state.
	needsRoot, needsEdit, needsDetails bool
	// repost: the messages have to be posted anew.
	needsRepost bool
	// moved: its new owner has another channel.
	isMoved bool
	// absorbed: it became part of another incident and is not shown.
	isAbsorbed bool
	// split: it was split off another incident in this batch.
	isSplit  bool
	replies  []reply
	happened []incident.Entry
}

func newBatch(w *Worker) *Batch {
	return &Batch{w: w, touched: map[string]*touchedIncident{}, seenIDs: map[string]bool{}, asks: map[string]*Ask{}, lessons: map[routing.Ref]memory.Lesson{}}
}

// takeEvent works one event. One that cannot be worked is logged and dropped: it
// must not stop those behind it.
func (b *Batch) takeEvent(ctx context.Context, it store.Item) {
	b.eventIDs = append(b.eventIDs, it.ID)
	b.Now = it.Received
	defer b.recoverPanic(it.Kind)
	if err := b.dispatch(ctx, it); err != nil {
		b.w.Log.Error("an event was dropped", "kind", it.Kind, "error", err)
	}
}

// fireTimer works a timer that is due. One that does not count any more changes nothing.
func (b *Batch) fireTimer(t store.Timer) {
	b.firedTimers = append(b.firedTimers, t)
	b.Now = b.w.Now().Truncate(time.Millisecond) // as the store keeps times
	defer b.recoverPanic("timer")
	if st, ok := b.Incident(t.Incident); ok {
		b.Step(st, incident.TimerDue{Timer: incident.TimerKind(t.Kind), Seq: t.Seq})
	}
}

// closeExpired rings the close timers that were due before an event came, and returns the
// other timers. After downtime an alert would otherwise reopen a thread past its window.
func (b *Batch) closeExpired(timers []store.Timer, received time.Time) (rest []store.Timer) {
	for _, t := range timers {
		if incident.TimerKind(t.Kind) == incident.TimerClose && t.Due.Before(received) {
			b.fireTimer(t)
		} else {
			rest = append(rest, t)
		}
	}

	return rest
}

func (b *Batch) recoverPanic(kind string) {
	if r := recover(); r != nil {
		b.w.Log.Error("an event broke the worker and was dropped", "kind", kind, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
	}
}

func (b *Batch) dispatch(ctx context.Context, it store.Item) error {
	switch it.Kind {
	case inbox.Alerts:
		return inbox.Decode(it.Body, b.takeAlerts)
	case inbox.Notice:
		return inbox.Decode(it.Body, b.takeNotices)
	case inbox.Verdict:
		return inbox.Decode(it.Body, func(v check.Verdict) { b.takeVerdict(ctx, v) })
	case inbox.Asked:
		return inbox.Decode(it.Body, b.takeSenderAnswer)
	case inbox.Resumed:
		return inbox.Decode(it.Body, func(g routing.Ref) { b.endRetirement(ctx, g) })
	case inbox.Overtaken:
		return inbox.Decode(it.Body, b.scheduleDuplicateSearch)
	case inbox.Refresh:
		return inbox.Decode(it.Body, func(r outbox.RepostEvent) { b.refreshMessages(ctx, r) })
	case inbox.Repost:
		return inbox.Decode(it.Body, b.repostMessages)
	}

	return b.w.Chat.TakeEvent(ctx, b, it)
}

// write is the transaction: events out of the inbox, everything that follows in.
func (b *Batch) write(ctx context.Context, tx *store.Tx) error {
	if err := tx.Take(ctx, b.eventIDs...); err != nil {
		return err
	}

	for _, t := range b.firedTimers {
		if err := tx.DropTimer(ctx, t); err != nil {
			return err
		}
	}

	for _, w := range b.writes {
		if err := w(ctx, tx); err != nil {
			return err
		}
	}

	// Roots go out in this order: those that only count alerts come last.
	slices.SortStableFunc(b.touchedOrder, func(x, y string) int { return rootOrder(b.touched[x].state) - rootOrder(b.touched[y].state) })
	for _, id := range b.touchedOrder {
		if err := b.saveIncident(ctx, tx, b.touched[id]); err != nil {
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

func (b *Batch) saveIncident(ctx context.Context, tx *store.Tx, t *touchedIncident) error {
	body, err := json.Marshal(t.state)
	if err != nil {
		return fmt.Errorf("encoding the state: %w", err)
	}

	err = tx.SaveIncident(ctx, store.Incident{
		ID: t.state.ID, Cluster: t.state.Cluster, Phase: string(t.state.Phase), Opened: t.state.Opened, Changed: b.Now, Body: body,
	})
	if err != nil {
		return err
	}

	o := store.Occurrence{Incident: t.state.ID, Number: t.state.Occurrence}
	o.Started, o.Ended = t.state.Span()
	if t.state.Diagnosis != nil {
		o.Class = string(t.state.Diagnosis.Primary().Class)
	}

	if t.state.Hidden {
		return nil // nobody has seen it
	}
	if err := tx.SaveOccurrence(ctx, o); err != nil {
		return err
	}
	if err := b.saveTimeline(ctx, tx, t); err != nil || b.w.Config().WithoutSlack {
		return err
	}

	// The state is kept without its messages if these can't be written: the event must not come back.
	safely.Do(b.w.Log, "writing the messages of incident "+t.state.ID, func() { err = b.enqueueMessages(ctx, tx, t) })
	return err
}

// announceCommit says and counts what has happened.
func (b *Batch) announceCommit() {
	for _, f := range b.afterCommit {
		f()
	}

	for _, id := range b.touchedOrder {
		b.w.Pages.Publish(b.touched[id].state)
	}

	if len(b.touchedOrder) > 0 {
		b.w.Metrics.SetIncidents(b.w.index)
	}

	b.w.Outbox.Wake()
	b.w.Checks.Wake()
}

// InTransaction has something written with the batch, before the incidents and their messages.
func (b *Batch) InTransaction(write func(context.Context, *store.Tx) error) {
	b.writes = append(b.writes, write)
}

// AfterCommit has something done once the batch is stored, and not if that fails.
func (b *Batch) AfterCommit(do func()) {
	b.afterCommit = append(b.afterCommit, do)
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

	if known || b.seenIDs[id] {
		return false
	}

	b.seenIDs[id] = true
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

func rootOrder(st incident.State) int {
	if st.Gathers() {
		return 1
	}
	return 0
}

// saveTimeline writes down what the batch did to an incident. What only gathers alerts has
// no timeline.
func (b *Batch) saveTimeline(ctx context.Context, tx *store.Tx, t *touchedIncident) error {
	if t.state.Gathers() {
		return nil
	}

	for _, e := range t.happened {
		body, err := json.Marshal(e)
		if err != nil {
			return fmt.Errorf("encoding what happened: %w", err)
		}

		if err := tx.AddHappened(ctx, store.Happened{Incident: t.state.ID, At: e.At, Body: body}); err != nil {
			return err
		}
	}

	return nil
}
