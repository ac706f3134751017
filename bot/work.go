package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// The kinds of inbox rows.
const (
	itemAlerts  = "alerts"
	itemCommand = "command"
	itemClick   = "click"
	itemVerdict = "verdict"
	itemAsked   = "asked"
	itemRepost  = "repost"
	// itemForm is a filled-in form, itemSilenced what Alertmanager said of one.
	itemForm     = "form"
	itemSilenced = "silenced"
	itemExpired  = "expired"
	itemShortcut = "shortcut"
	// itemOvertaken is from a replica that doesn't work any more.
	itemOvertaken = "overtaken"
	itemRefresh   = "refresh"
	// itemNotice is trouble that the watcher found.
	itemNotice = "notice"
	// itemOrders is a command that holds orders.
	itemOrders = "orders"
	// itemExpected is what somebody says is expected, and itemResumed a retired group that reads again.
	itemExpected = "expected"
	itemResumed  = "resumed"
)

// batchRows bounds what one transaction works: enough for a storm, short enough
// that the webhook does not wait for the write connection.
const batchRows = 32

// batchPace is the least time from the start of one batch to the next, unless a
// full batch waits. A commit syncs the disk, and the webhook's commit waits for
// the worker's: working each row of a storm on its own would double the syncs.
// The first row after a pause is worked at once.
const batchPace = 20 * time.Millisecond

func (s *Server) append(ctx context.Context, kind string, v any) error {
	it, err := s.item(kind, v)
	if err != nil {
		return err
	}
	if err := s.store.Append(ctx, it); err != nil {
		s.noteFailedWrite(err)
		return err
	}
	return nil
}

func (s *Server) item(kind string, v any) (store.Item, error) {
	body, err := json.Marshal(v)
	if err != nil {
		return store.Item{}, fmt.Errorf("encoding a row for the inbox: %w", err)
	}
	return store.Item{Kind: kind, Body: body, Received: s.deps.Now()}, nil
}

// work takes events out of the inbox until the server stops. It is the only
// goroutine that changes incidents.
func (s *Server) work(ctx context.Context) {
	for {
		start := time.Now()
		s.alive.Store(start.UnixMilli())
		n, err := s.workOnce(ctx)
		switch {
		case s.stopping(ctx):
			return
		case err != nil:
			s.noteFailedWrite(err)
			s.deps.Log.Error("a batch was not kept, trying again", "reason", storeReason(err), "error", err)
			s.sleep(ctx, time.Second, nil)
		case n == 0:
			s.awaitWork(ctx)
		case n < batchRows:
			s.sleep(ctx, batchPace-time.Since(start), nil)
		}
	}
}

// workOnce works one batch. When the commit fails nothing has happened: memory
// is read back from the file.
func (s *Server) workOnce(ctx context.Context) (int, error) {
	if s.dirty {
		if err := s.load(ctx); err != nil {
			return 0, err
		}
		s.dirty = false
	}
	if err := s.applySettings(ctx); err != nil {
		return 0, err
	}
	items, err := s.store.Inbox(ctx, batchRows)
	if err != nil {
		return 0, err
	}
	timers, err := s.dueTimers(ctx, batchRows-len(items))
	n := len(items) + len(timers)
	if err != nil || n == 0 {
		return 0, err
	}
	start := time.Now()
	b := newBatch(s)
	for _, it := range items {
		timers = b.closeExpired(timers, it.Received)
		b.take(ctx, it)
	}
	for _, t := range timers {
		b.ring(t)
	}
	if err := s.store.Update(ctx, "working events", func(tx *store.Tx) error { return b.write(ctx, tx) }); err != nil {
		s.dirty = true
		return 0, err
	}
	b.committed()
	s.metrics.batches.Observe(time.Since(start).Seconds())
	return n, nil
}

// dueTimers returns n timers at most. What came in before them goes first: it may
// be the news that a timer waits for.
func (s *Server) dueTimers(ctx context.Context, n int) ([]store.Timer, error) {
	timers, err := s.store.Timers(ctx, n)
	now := s.deps.Now()
	later := slices.IndexFunc(timers, func(t store.Timer) bool { return t.Due.After(now) })
	if later >= 0 {
		timers = timers[:later]
	}
	return timers, err
}

// untilTimer is how long no timer is due, at most a beat.
func (s *Server) untilTimer(ctx context.Context) time.Duration {
	next, err := s.store.Timers(ctx, 1)
	if err != nil || len(next) == 0 {
		return beat
	}
	return min(max(s.deps.Real(next[0].Due.Sub(s.deps.Now())), time.Millisecond), beat)
}

// batch works some events: it steps incidents in memory and collects what is to
// be written. Nothing is written before write, nothing is said before
// committed.
type batch struct {
	s     *Server
	now   time.Time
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
	asks  map[string]*ask
	// lessons are those that the batch changed; zero where one was undone.
	lessons map[groupRef]lesson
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

func newBatch(s *Server) *batch {
	return &batch{s: s, state: map[string]*touched{}, seen: map[string]bool{}, asks: map[string]*ask{}, lessons: map[groupRef]lesson{}}
}

// take works one event. One that cannot be worked is logged and dropped: it
// must not stop those behind it.
func (b *batch) take(ctx context.Context, it store.Item) {
	b.ids = append(b.ids, it.ID)
	b.now = it.Received
	defer b.survive(it.Kind)
	if err := b.dispatch(ctx, it); err != nil {
		b.s.deps.Log.Error("an event was dropped", "kind", it.Kind, "error", err)
	}
}

// ring works a timer that is due. One that does not count any more changes nothing.
func (b *batch) ring(t store.Timer) {
	b.rang = append(b.rang, t)
	b.now = b.s.deps.Now().Truncate(time.Millisecond) // as the store keeps times
	defer b.survive("timer")
	if st, ok := b.incident(t.Incident); ok {
		b.step(st, incident.TimerDue{Timer: incident.TimerKind(t.Kind), Seq: t.Seq})
	}
}

// closeExpired rings the close timers that were due before an event came, and returns the
// other timers. After downtime an alert would otherwise reopen a thread past its window.
func (b *batch) closeExpired(timers []store.Timer, received time.Time) (rest []store.Timer) {
	for _, t := range timers {
		if incident.TimerKind(t.Kind) == incident.TimerClose && t.Due.Before(received) {
			b.ring(t)
		} else {
			rest = append(rest, t)
		}
	}
	return rest
}

func (b *batch) survive(kind string) {
	if r := recover(); r != nil {
		b.s.deps.Log.Error("an event broke the worker and was dropped", "kind", kind, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
	}
}

func (b *batch) dispatch(ctx context.Context, it store.Item) error {
	switch it.Kind {
	case itemAlerts:
		return decode(it.Body, b.alerts)
	case itemNotice:
		return decode(it.Body, b.notices)
	case itemVerdict:
		return decode(it.Body, func(v verdictEvent) { b.verdict(ctx, v) })
	case itemAsked:
		return decode(it.Body, b.asked)
	case itemResumed:
		return decode(it.Body, func(g groupRef) { b.endRetirement(ctx, g) })
	case itemOvertaken:
		return decode(it.Body, b.overtaken)
	case itemRefresh:
		return decode(it.Body, func(r repostEvent) { b.refresh(ctx, r) })
	case itemRepost:
		return decode(it.Body, b.repost)
	}
	return b.dispatchChat(ctx, it)
}

// dispatchChat works an event that a person has caused.
func (b *batch) dispatchChat(ctx context.Context, it store.Item) error {
	switch it.Kind {
	case itemCommand:
		return decode(it.Body, func(c typed) { b.command(ctx, c) })
	case itemOrders:
		return decode(it.Body, func(c ordered) { b.takeOrders(ctx, c) })
	case itemExpected:
		return decode(it.Body, func(e expectation) { b.takeExpectation(ctx, e) })
	case itemClick:
		return decode(it.Body, func(c pressed) { b.click(ctx, c) })
	case itemForm:
		var err error
		return errors.Join(decode(it.Body, func(f slack.Submission) { err = b.form(ctx, f) }), err)
	case itemShortcut:
		return decode(it.Body, func(c slack.Shortcut) { b.shortcut(ctx, c) })
	case itemSilenced:
		return decode(it.Body, b.silenced)
	case itemExpired:
		return decode(it.Body, b.takeExpiry)
	}
	return fmt.Errorf("nobody knows events of kind %q", it.Kind)
}

func decode[T any](body []byte, do func(T)) error {
	var v T
	if err := json.Unmarshal(body, &v); err != nil {
		return fmt.Errorf("decoding an event: %w", err)
	}
	do(v)
	return nil
}

// write is the transaction: events out of the inbox, everything that follows in.
func (b *batch) write(ctx context.Context, tx *store.Tx) error {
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

func (b *batch) save(ctx context.Context, tx *store.Tx, t *touched) error {
	body, err := json.Marshal(t.st)
	if err != nil {
		return fmt.Errorf("encoding the state: %w", err)
	}
	err = tx.SaveIncident(ctx, store.Incident{
		ID: t.st.ID, Cluster: t.st.Cluster, Phase: string(t.st.Phase), Opened: t.st.Opened, Changed: b.now, Body: body,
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
	if err := b.saveHappened(ctx, tx, t); err != nil || b.s.cfg().WithoutSlack {
		return err
	}
	return b.messages(ctx, tx, t)
}

// committed says and counts what has happened.
func (b *batch) committed() {
	for _, f := range b.after {
		f()
	}
	for _, id := range b.order {
		b.s.publishPages(b.state[id].st)
	}
	if len(b.order) > 0 {
		b.s.metrics.incidents(b.s.index)
	}
	wake(b.s.wakeSend)
	wake(b.s.wakeLook)
}

// inTransaction has something written with the batch, before the incidents and their messages.
func (b *batch) inTransaction(write func(context.Context, *store.Tx) error) {
	b.first = append(b.first, write)
}

// afterCommit has something done once the batch is stored, and not if that fails.
func (b *batch) afterCommit(do func()) {
	b.after = append(b.after, do)
}

// listAll returns the incidents that aren't closed, as the batch left them.
func (b *batch) listAll() []incident.State {
	return b.s.index.All()
}

// findAbout returns the incident that is about a subject.
func (b *batch) findAbout(cluster string, sub incident.Subject) (incident.State, bool) {
	return b.s.index.About(cluster, sub)
}
