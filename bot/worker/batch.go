package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Batch works some events: it steps incidents in memory, and collects what is to be written. Nothing is stored before
// its method write, and nothing is announced before announceCommit.
type Batch struct {
	w *Worker
	// Now is the time of the event or timer that is being worked.
	Now time.Time

	// eventIDs and firedTimers have been worked, and leave the store with the commit.
	eventIDs    []int64
	firedTimers []store.Timer

	// touched has the incidents that the batch changed, by id. touchedOrder has those ids in the order of writing.
	touched      map[string]*touchedIncident
	touchedOrder []string
	// ended are the occurrences that a relapse has followed.
	ended []endedOccurrence

	// writes don't depend on incidents' messages, and are made before them.
	writes      []func(context.Context, *store.Tx) error
	afterCommit []func()

	// seenIDs are the ids of the batch's commands and clicks; see [Batch.Once].
	seenIDs map[string]bool
	// asks are the questions that the batch changed, by id.
	asks map[string]*Ask
	// overrides are those that the batch changed; zero where one was undone.
	overrides map[memory.Key]memory.Override
	// plans are all plans once the batch has changed any, and nil until then.
	plans *[]ledger.Plan
}

// touchedIncident is an incident that the batch changed, with what that means for its messages. Each further step of
// the incident replaces state.
type touchedIncident struct {
	state incident.State

	// needsCard says that a new thread has to be opened with the card.
	needsCard bool
	// needsEdit and needsDetails say that the card, and the reply with the evidence, have to show the new state.
	needsEdit    bool
	needsDetails bool
	// needsRepost says that its messages have to be posted again.
	needsRepost bool

	// isMoved says that its new owner has another channel.
	isMoved bool
	// isAbsorbed says that it became part of another incident, and is not shown.
	isAbsorbed bool

	replies []reply
	// happened are the new entries of its timeline.
	happened []incident.Entry
}

func newBatch(w *Worker) *Batch {
	return &Batch{
		w:         w,
		touched:   map[string]*touchedIncident{},
		seenIDs:   map[string]bool{},
		asks:      map[string]*Ask{},
		overrides: map[memory.Key]memory.Override{},
	}
}

// takeEvent works one event. One that can't be worked is logged and dropped, so that it doesn't stop those behind it.
func (b *Batch) takeEvent(ctx context.Context, event store.Item) {
	b.eventIDs = append(b.eventIDs, event.ID)
	b.Now = event.Received
	defer b.recoverPanic(event.Kind)

	if err := b.dispatch(ctx, event); err != nil {
		b.w.Log.Error("an event was dropped", "kind", event.Kind, "error", err)
	}
}

// fireTimer works a timer that is due. One that its incident no longer waits for changes nothing.
func (b *Batch) fireTimer(timer store.Timer) {
	b.firedTimers = append(b.firedTimers, timer)
	b.Now = b.w.Now().Truncate(time.Millisecond) // as the store keeps times
	defer b.recoverPanic("timer")

	if state, ok := b.Incident(timer.Incident); ok {
		b.Step(state, b.w.makeTick(state))
	}
}

// makeTick adds to a timer whether the watcher has seen the incident's group change.
func (w *Worker) makeTick(state incident.State) incident.Tick {
	if lead := state.Lead().Subject; lead.IsGroup() && w.Sampler != nil {
		return incident.Tick{Steady: w.Sampler.ReadSteadyHealth(state.Cluster, lead.Name, state.Check.Last)}
	}
	return incident.Tick{}
}

// closeExpired fires the timers of ended incidents that were due before an event came, and returns the
// other timers. After downtime an alert would otherwise reopen a thread past its window.
func (b *Batch) closeExpired(timers []store.Timer, received time.Time) (rest []store.Timer) {
	for _, timer := range timers {
		if state, _ := b.Incident(timer.Incident); state.HasEnded() && timer.Due.Before(received) {
			b.fireTimer(timer)
		} else {
			rest = append(rest, timer)
		}
	}

	return rest
}

// recoverPanic logs a panic and lets the batch go on. It must be deferred.
func (b *Batch) recoverPanic(kind string) {
	if cause := recover(); cause != nil {
		b.w.Log.Error("an event broke the worker and was dropped",
			"kind", kind, "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
	}
}

// dispatch decodes an event, and hands it to the method for its kind.
func (b *Batch) dispatch(ctx context.Context, event store.Item) error {
	switch event.Kind {
	case env.EventAlerts:
		return env.DecodeEvent(event.Body, b.takeAlerts)
	case env.EventVerdict:
		return env.DecodeEvent(event.Body, func(verdict check.Verdict) { b.takeVerdict(ctx, verdict) })
	case env.EventAsked:
		return env.DecodeEvent(event.Body, b.takeSenderAnswer)
	case env.EventResumed:
		return env.DecodeEvent(event.Body, func(group routing.Ref) { b.endRetirement(ctx, group) })
	case env.EventOvertaken:
		return env.DecodeEvent(event.Body, b.scheduleDuplicateSearch)
	case env.EventRefresh:
		return env.DecodeEvent(event.Body, func(repost outbox.RepostEvent) { b.refreshMessages(ctx, repost) })
	case env.EventRepost:
		return env.DecodeEvent(event.Body, b.repostMessages)
	}

	return b.w.Chat.TakeEvent(ctx, b, event)
}

// write is the batch's transaction: it takes the events out of the inbox, and stores all that follows from them.
func (b *Batch) write(ctx context.Context, tx *store.Tx) error {
	if err := tx.Take(ctx, b.eventIDs...); err != nil {
		return err
	}

	for _, timer := range b.firedTimers {
		if err := tx.DropTimer(ctx, timer); err != nil {
			return err
		}
	}

	for _, write := range b.writes {
		if err := write(ctx, tx); err != nil {
			return err
		}
	}

	// Cards go out in the order in which they are written.
	slices.SortStableFunc(b.touchedOrder, func(x, y string) int {
		return cardOrder(b.touched[x].state) - cardOrder(b.touched[y].state)
	})
	for _, id := range b.touchedOrder {
		if err := b.saveIncident(ctx, tx, b.touched[id]); err != nil {
			return fmt.Errorf("incident %s: %w", id, err)
		}
	}

	for _, occurrence := range b.ended {
		if err := tx.SaveOccurrence(ctx, occurrence.Occurrence); err != nil {
			return err
		}
		if err := tx.SetOccurrenceGroups(ctx, occurrence.Occurrence, occurrence.groups); err != nil {
			return err
		}
	}

	return b.saveAsks(ctx, tx)
}

// saveIncident stores an incident's state, its occurrence and its timeline, and puts its messages into the outbox.
func (b *Batch) saveIncident(ctx context.Context, tx *store.Tx, touched *touchedIncident) error {
	state := touched.state

	body, err := json.Marshal(state)
	if err != nil {
		return fmt.Errorf("encoding the state: %w", err)
	}

	row := store.Incident{
		ID:      state.ID,
		Cluster: state.Cluster,
		Phase:   string(state.Phase),
		Opened:  state.Opened,
		Changed: b.Now,
		Body:    body,
	}
	if err := tx.SaveIncident(ctx, row); err != nil {
		return err
	}

	occurrence := makeOccurrence(state)
	if state.Hidden {
		return nil // nobody has seen it
	}

	if err := tx.SaveOccurrence(ctx, occurrence); err != nil {
		return err
	}
	if err := b.saveTimeline(ctx, tx, touched); err != nil {
		return err
	}

	if b.w.Config().WithoutSlack {
		return nil
	}

	// If writing the messages panics, the state is kept without them. Otherwise the event would come back for ever.
	calls.Safely(b.w.Log, "writing the messages of incident "+state.ID, func() { err = b.enqueueMessages(ctx, tx, touched) })
	return err
}

// makeOccurrence returns the row for an incident's current occurrence.
func makeOccurrence(state incident.State) store.Occurrence {
	occurrence := store.Occurrence{Incident: state.ID, Number: state.Occurrence}
	occurrence.Started, occurrence.Ended = state.Span()

	// An alert that fired while its group was healthy doesn't date the trouble that came later.
	occurrence.ReplacesStart = state.IsTroubled()

	if state.Diagnosis() != nil {
		occurrence.Class = string(state.Diagnosis().Primary().Class)
	}

	return occurrence
}

// announceCommit logs and counts what the batch has done, and tells the parts that go on with it.
func (b *Batch) announceCommit() {
	for _, do := range b.afterCommit {
		do()
	}

	var states []incident.State
	for _, id := range b.touchedOrder {
		states = append(states, b.touched[id].state)
	}
	b.w.Pages.Publish(states)

	if len(b.touchedOrder) > 0 {
		b.w.Metrics.SetIncidents(b.w.index)
	}

	b.w.Outbox.Wake()
	b.w.Checks.Wake()
}

// InTransaction adds a write to the batch's transaction. It is made before the incidents and their messages are stored.
func (b *Batch) InTransaction(write func(context.Context, *store.Tx) error) {
	b.writes = append(b.writes, write)
}

// AfterCommit adds a function that is called once the batch is stored, and not at all if that fails.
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
func (b *Batch) ReadClosed(ctx context.Context, id string) (state incident.State, ok bool) {
	row, ok, err := b.w.Store.Incident(ctx, id)
	if err == nil && ok {
		err = json.Unmarshal(row.Body, &state)
	}

	if err != nil {
		b.w.Log.Error("a past incident could not be read", "incident_id", id, "error", err)
	}

	return state, ok && err == nil
}

// cardOrder sorts the cards that only count alerts behind all others.
func cardOrder(state incident.State) int {
	if state.IsList() {
		return 1
	}
	return 0
}

// saveTimeline stores what the batch did to an incident. A card that only gathers alerts has no timeline.
func (b *Batch) saveTimeline(ctx context.Context, tx *store.Tx, touched *touchedIncident) error {
	if touched.state.IsList() {
		return nil
	}

	for _, entry := range touched.happened {
		body, err := json.Marshal(entry)
		if err != nil {
			return fmt.Errorf("encoding what happened: %w", err)
		}

		row := store.Happened{Incident: touched.state.ID, At: entry.At, Body: body}
		if err := tx.AddHappened(ctx, row); err != nil {
			return err
		}
	}

	return nil
}
