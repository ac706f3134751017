package worker

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// applySettings brings the incidents in line with the configuration: when this replica begins to work, and after a
// reload. It comes before any event, which might otherwise open a second incident with the new owner.
func (w *Worker) applySettings(ctx context.Context) error {
	cfg := w.Config()
	if w.applied == cfg {
		return nil
	}

	batch := newBatch(w)
	batch.Now = w.Now().Truncate(time.Millisecond) // as the store keeps times

	for _, listed := range w.index.All() {
		// Reassigning one incident may have changed another.
		state, ok := batch.Incident(listed.ID)
		if ok && state.Phase != incident.Closed {
			batch.reassign(ctx, state)
		}
	}

	if len(batch.touchedOrder) > 0 {
		if err := w.commit(ctx, "applying the configuration", batch); err != nil {
			return err
		}
	}

	if err := w.Pages.Load(ctx, w.index.All()); err != nil {
		return err
	}

	w.applied = cfg
	return nil
}

// reassign gives an incident to the owner that the configuration now names, and brings its card up to date.
func (b *Batch) reassign(ctx context.Context, state incident.State) {
	defer b.recoverPanic("reload")

	state = b.dropRemovedClusters(state)
	if state.Phase == incident.Closed || len(state.Alerts) == 0 {
		return
	}

	cfg := b.w.Config()
	owners, hasNewOwner := cfg.ListOwners(state)
	followsOwners := !state.Gathers() || state.Kind == incident.KindRest || state.Kind == incident.KindEarlier
	if hasNewOwner && followsOwners {
		state = b.setOwners(state, owners)
	}

	if incident.HasEnded(state) || state.Hidden || cfg.WithoutSlack {
		return
	}

	_, hasThread, err := b.w.Store.Thread(ctx, state.ID)
	beganWithoutSlack := err == nil && !hasThread && !state.Gathers()
	isReload := b.w.applied != nil

	switch {
	case beganWithoutSlack:
		touched := b.touch(state)
		touched.needsCard = true
		touched.needsDetails = state.Diagnosis != nil
	case isReload: // its playbook, layout or links may have changed
		b.touch(state).needsEdit = true
	}
}

// setOwners gives an incident's alerts new owners, and returns its new state. If the incident itself has a new owner in
// another channel, its thread is marked to move.
func (b *Batch) setOwners(state incident.State, owners []incident.Owner) incident.State {
	previous := state.Owner()
	touched := b.stepAndTouch(state, incident.Reassigned{Owners: owners})
	state = touched.state

	owner := state.Owner()
	if owner == previous || state.Gathers() {
		return state
	}

	touched.isMoved = owner.Channel != previous.Channel && !incident.HasEnded(state)
	b.AfterCommit(func() {
		b.w.Log.Info("incident reassigned",
			"incident_id", state.ID, "team", state.Owner().Team, "channel", state.Owner().Channel)
	})

	return state
}

// dropRemovedClusters ends what an incident has of clusters that are no longer configured, or were renamed.
func (b *Batch) dropRemovedClusters(state incident.State) incident.State {
	clusters := []string{state.Cluster}
	if state.Gathers() {
		clusters = nil
		for _, alert := range state.Alerts {
			if state.Kind == incident.KindRest || alert.Watcher || alert.Local {
				clusters = append(clusters, alert.Cluster)
			}
		}
	}

	slices.Sort(clusters)
	for _, cluster := range slices.Compact(clusters) {
		if !b.w.Config().Knows(cluster) {
			state = b.Step(state, incident.ClusterRemoved{Cluster: cluster})
		}
	}

	return state
}

// handOverThread moves an incident to its new owner's channel, where it is posted again, and returns the new thread.
func (b *Batch) handOverThread(
	ctx context.Context, tx *store.Tx, touched *touchedIncident, old store.Thread,
) (store.Thread, error) {
	thread := store.Thread{ID: old.ID, Lane: b.w.Config().ChannelOf(touched.state), Cards: max(old.Cards, 1)}
	if thread.Lane == old.Lane {
		return old, nil
	}

	wasPosted := old.CardTS != ""
	if !wasPosted { // nobody has seen the card, so nobody needs to be told of its move
		touched.replies = slices.DeleteFunc(touched.replies, func(r reply) bool { return r.isHandover })
		thread.Cards = old.Cards
	}

	touched.needsRepost = true
	touched.needsEdit = true
	touched.needsDetails = touched.state.Diagnosis != nil

	forgetErr := tx.Forget(ctx, old.ID)
	saveErr := tx.SaveThread(ctx, thread)
	if err := errors.Join(forgetErr, saveErr); err != nil {
		return thread, err
	}

	if !wasPosted {
		return thread, nil
	}

	return thread, b.leaveMoveNote(ctx, tx, touched.state, old)
}

// leaveMoveNote says where an incident has moved: in place of its old card, and in a reply to that.
func (b *Batch) leaveMoveNote(ctx context.Context, tx *store.Tx, state incident.State, old store.Thread) error {
	old.ID = outbox.MovedThread + b.w.NewID() // the incident's id now belongs to its new thread

	name := say.Upper(b.w.Cards.NameIncident(state))
	note := card.Sentence(name + " has moved to " + history.NameOwner(state.Owner()) + ", and goes on there.")
	body, err := outbox.Encode(outbox.Outgoing{Message: note})
	if err != nil {
		return err
	}

	saveErr := tx.SaveThread(ctx, old)
	editErr := b.enqueue(ctx, tx, old, store.KindEdit, body, 1)
	replyErr := b.enqueue(ctx, tx, old, store.KindReply, body, 1)
	return errors.Join(saveErr, editErr, replyErr)
}
