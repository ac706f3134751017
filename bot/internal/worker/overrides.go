package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// ReadLessons returns the overrides that hold, as the batch left them. The types call an override a lesson.
func (b *Batch) ReadLessons(ctx context.Context) (map[routing.Ref]memory.Lesson, error) {
	stored, _, err := b.w.Overrides.ReadLessons(ctx)
	if err != nil {
		b.w.Log.Error("the overrides for groups could not be read", "error", err)
		return nil, err
	}

	lessons := map[routing.Ref]memory.Lesson{}
	for _, lesson := range stored {
		lessons[lesson.Ref()] = lesson
	}

	for ref, lesson := range b.lessons {
		if lesson.At.IsZero() { // the batch has undone it
			delete(lessons, ref)
		} else {
			lessons[ref] = lesson
		}
	}

	return lessons, nil
}

// Teach stores an override in place of the last one for its group or topic, and closes the cards of that.
func (b *Batch) Teach(taught ledger.Lesson) error {
	lesson := memory.Lesson{Lesson: taught}

	body, err := json.Marshal(taught)
	if err != nil {
		return fmt.Errorf("encoding the override for %s: %w", lesson.Ref().Subject(), err)
	}

	// The name is quoted, as a group id may hold bytes that PostgreSQL's text can't.
	lesson.Row = store.Lesson{Cluster: taught.Cluster, Group: strconv.Quote(taught.Group), Expires: taught.Until, Body: body}
	if lesson.Topic != "" {
		lesson.Row.Group = "topic " + strconv.Quote(lesson.Topic) // no group's key begins so
	}

	dismissal := incident.Dismissal{
		Reason:  incident.AsIgnored,
		By:      lesson.By,
		ByID:    lesson.ByID,
		Group:   lesson.Group,
		Topic:   lesson.Topic,
		Period:  lesson.Period,
		Retired: lesson.Retired,
		Until:   lesson.Until,
	}
	if lesson.IsJob() {
		lesson.Row.Expires = lesson.At.Add(memory.JobKept)
		dismissal.Reason = incident.AsJob
	}

	b.lessons[lesson.Ref()] = lesson
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SaveLesson(ctx, lesson.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson taught", lesson.LogAttrs()...) })

	b.dismissCards(lesson.Ref(), dismissal)
	return nil
}

// dismissCards closes the open cards of a group or a topic, and takes it off the card for alerts without a thread.
func (b *Batch) dismissCards(ref routing.Ref, dismissal incident.Dismissal) {
	for _, state := range b.w.index.All() {
		switch {
		case inspect.HasEnded(state): // there is nothing to close
		case state.Kind == incident.KindRest:
			if takenOff, isListed := b.w.Config().FindOnOverflow(state, ref); isListed {
				b.Step(state, takenOff)
			}
		case slices.Contains(b.w.Config().ListGroups(state), ref):
			b.Step(state, incident.Dismissed{Dismissal: dismissal})
		case slices.Contains(b.w.Config().ListTopics(state), ref):
			b.dismissTopic(state, dismissal)
		}
	}
}

// UndoLesson removes an override, and takes back what it did to cards.
func (b *Batch) UndoLesson(lesson memory.Lesson, by string) {
	b.lessons[lesson.Ref()] = memory.Lesson{}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropLesson(ctx, lesson.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson undone", append(lesson.LogAttrs(), "undone_by", by)...) })

	for _, state := range b.w.index.All() {
		if state.Dismissal != nil && b.w.Config().RefOfDismissal(state) == lesson.Ref() {
			b.Step(state, incident.Unmuted{By: by})
		}
	}
}

// announceOverride tells the Collector and the log of a changed override or plan, once that is committed.
func (b *Batch) announceOverride(log func()) {
	b.AfterCommit(func() {
		b.w.Overrides.Apply(b.w.Loops.Context())
		log()
	})
}

// endRetirement undoes the override that has retired a group, because the group is back.
func (b *Batch) endRetirement(ctx context.Context, group routing.Ref) {
	lessons, _ := b.ReadLessons(ctx) // an error is logged there, and the group's return will be reported again
	if lesson := lessons[group]; lesson.Retired {
		b.UndoLesson(lesson, "The return of "+b.w.Cards.NameGroup(group))
	}
}
