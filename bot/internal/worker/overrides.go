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

// ReadLessons returns the lessons that hold, as the batch left them.
func (b *Batch) ReadLessons(ctx context.Context) (map[routing.Ref]memory.Lesson, error) {
	holding, _, err := b.w.Overrides.ReadLessons(ctx)
	if err != nil {
		b.w.Log.Error("the overrides for groups could not be read", "error", err)
		return nil, err
	}

	all := map[routing.Ref]memory.Lesson{}
	for _, l := range holding {
		all[l.Ref()] = l
	}

	for g, l := range b.lessons {
		if all[g] = l; l.At.IsZero() {
			delete(all, g)
		}
	}

	return all, nil
}

// Teach stores a lesson in place of the group's last, and closes the group's cards.
func (b *Batch) Teach(taught ledger.Lesson) error {
	body, err := json.Marshal(taught)
	if err != nil {
		return fmt.Errorf("encoding the override for %s: %w", memory.Lesson{Lesson: taught}.Ref().Subject(), err)
	}

	// Quoted, as a group id may hold bytes that PostgreSQL's text can't.
	l := memory.Lesson{Lesson: taught, Row: store.Lesson{Cluster: taught.Cluster, Group: strconv.Quote(taught.Group), Expires: taught.Until, Body: body}}
	d := incident.Dismissal{Reason: incident.AsIgnored, By: l.By, ByID: l.ByID, Group: l.Group, Topic: l.Topic, Period: l.Period, Retired: l.Retired, Until: l.Until}
	if l.Topic != "" {
		l.Row.Group = "topic " + strconv.Quote(l.Topic) // no group's key begins so
	}

	if l.IsJob() {
		l.Row.Expires = l.At.Add(memory.JobKept)
		d.Reason = incident.AsJob
	}

	b.lessons[l.Ref()] = l
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SaveLesson(ctx, l.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson taught", l.LogAttrs()...) })

	for _, st := range b.w.index.All() {
		switch {
		case inspect.HasEnded(st):
		case st.Kind == incident.KindRest:
			if off, holds := b.w.Config().FindOnOverflow(st, l.Ref()); holds {
				b.Step(st, off)
			}
		case slices.Contains(b.w.Config().ListGroups(st), l.Ref()):
			b.Step(st, incident.Dismissed{Dismissal: d})
		case slices.Contains(b.w.Config().ListTopics(st), l.Ref()):
			b.dismissTopic(st, d)
		}
	}

	return nil
}

// UndoLesson removes a lesson, and takes back what it did to cards.
func (b *Batch) UndoLesson(l memory.Lesson, by string) {
	b.lessons[l.Ref()] = memory.Lesson{}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropLesson(ctx, l.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson undone", append(l.LogAttrs(), "undone_by", by)...) })

	for _, st := range b.w.index.All() {
		if st.Dismissal != nil && b.w.Config().RefOfDismissal(st) == l.Ref() {
			b.Step(st, incident.Unmuted{By: by})
		}
	}
}

// announceOverride tells the Collector and the log of a change, once it is committed.
func (b *Batch) announceOverride(log func()) {
	b.AfterCommit(func() {
		b.w.Overrides.Apply(b.w.Loops.Context())
		log()
	})
}

func (b *Batch) endRetirement(ctx context.Context, g routing.Ref) {
	lessons, _ := b.ReadLessons(ctx) // it logs an error, and the group is told again
	if l := lessons[g]; l.Retired {
		b.UndoLesson(l, "The return of "+b.w.Cards.NameGroup(g))
	}
}
