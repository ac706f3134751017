package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// ReadOverrides returns the overrides that hold, as the batch left them.
func (b *Batch) ReadOverrides(ctx context.Context) (map[memory.Key]memory.Override, error) {
	stored, _, err := b.w.Overrides.ReadOverrides(ctx)
	if err != nil {
		b.w.Log.Error("the overrides for groups could not be read", "error", err)
		return nil, err
	}

	overrides := map[memory.Key]memory.Override{}
	for _, override := range stored {
		overrides[override.Key()] = override
	}

	for key, override := range b.overrides {
		if override.At.IsZero() { // the batch has undone it
			delete(overrides, key)
		} else {
			overrides[key] = override
		}
	}

	return overrides, nil
}

// SaveOverride stores an override in place of the last one for its group or topic, and closes the cards of that.
func (b *Batch) SaveOverride(given ledger.Override) error {
	override := memory.Override{Override: given}

	body, err := json.Marshal(given)
	if err != nil {
		return fmt.Errorf("encoding the override for %s: %w", override.Ref().Subject(), err)
	}

	// The name is quoted, as a group id may hold bytes that PostgreSQL's text can't.
	override.Row = store.Override{Cluster: given.Cluster, Group: strconv.Quote(given.Group), Expires: given.Until, Body: body}
	if override.Topic != "" {
		override.Row.Group = "topic " + strconv.Quote(override.Topic) // no group's key begins so
	}

	closure := incident.Mute{
		Kind:    incident.MuteIgnored,
		By:      override.By,
		ByID:    override.ByID,
		Group:   override.Group,
		Topic:   override.Topic,
		Period:  override.Period,
		Retired: override.Retired,
		Until:   override.Until,
	}
	if override.IsJob() {
		override.Row.Expires = override.At.Add(memory.JobKept)
		closure.Kind = incident.MuteJob
	}
	if override.Answer != "" {
		override.Row.Group = "wait " + strconv.FormatInt(override.Key().Wait, 10) + " " + override.Row.Group
		override.Row.Expires = override.At.AddDate(100, 0, 0)
		closure.Kind = incident.MuteJob
	}

	b.overrides[override.Key()] = override
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SaveOverride(ctx, override.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson taught", override.LogAttrs()...) })

	// Whether a group may end depends on its topics' other readers, so a check decides that.
	if override.Answer != ledger.NotExpected && override.Answer != ledger.ExpectedEnd {
		b.closeCases(override.Ref(), closure)
	}
	return nil
}

// closeCases closes the open cases of a group or a topic.
func (b *Batch) closeCases(ref routing.Ref, closure incident.Mute) {
	for _, state := range b.w.index.All() {
		if c := b.w.Config().FindCase(state, ref); c != nil && !state.HasEnded() {
			b.closeCase(state, c, closure)
		}
	}
}

func (b *Batch) closeCase(state incident.State, c *incident.Case, closure incident.Mute) {
	if !state.IsList() || state.List == incident.KindRest {
		b.Step(state, incident.Muted{Mute: closure, Cluster: c.Cluster})
	}
}

// UndoOverride removes an override, and takes back what it did to cards.
func (b *Batch) UndoOverride(override memory.Override, by string) {
	b.overrides[override.Key()] = memory.Override{}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropOverride(ctx, override.Row) })
	b.announceOverride(func() { b.w.Log.Info("lesson undone", append(override.LogAttrs(), "undone_by", by)...) })

	for _, state := range b.w.index.All() {
		if c := b.w.Config().FindCase(state, override.Ref()); c != nil && c.FindMute(incident.MuteJob, incident.MuteIgnored) != nil {
			b.Step(state, incident.Unmuted{By: by, Subject: c.Subject})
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
	overrides, _ := b.ReadOverrides(ctx) // an error is logged there, and the group's return will be reported again
	if override := overrides[memory.Key{Ref: group}]; override.Retired {
		b.UndoOverride(override, "The return of "+b.w.Cards.NameGroup(group))
	}
}
