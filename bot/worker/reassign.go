package worker

import (
	"cmp"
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
	if state.Phase == incident.Closed || len(state.Cases) == 0 {
		return
	}

	cfg := b.w.Config()
	if !state.IsList() || state.List == incident.KindRest || state.List == incident.KindEarlier {
		state = b.followOwners(state)
	}

	if state.HasEnded() || state.Hidden || cfg.WithoutSlack {
		return
	}

	_, hasThread, err := b.w.Store.Thread(ctx, state.ID)
	beganWithoutSlack := err == nil && !hasThread && !state.IsList()
	isReload := b.w.applied != nil

	switch {
	case beganWithoutSlack:
		touched := b.touch(state)
		touched.needsCard = true
		touched.needsDetails = state.Diagnosis() != nil
	case isReload: // its playbook, layout or links may have changed
		b.touch(state).needsEdit = true
	}
}

// followOwners gives an incident and its cases to their owners, and returns its new state. A group or topic whose new
// owner isn't the thread's gets a thread of its own.
func (b *Batch) followOwners(state incident.State) incident.State {
	owners := map[incident.Key]incident.Owner{}
	hasChanged := false
	for i := range state.Cases {
		c := &state.Cases[i]
		owners[c.Key] = b.w.Config().FindOwnerOf(c)
		hasChanged = hasChanged || owners[c.Key] != cmp.Or(c.Origin().Owner, owners[c.Key])
	}

	if !hasChanged && state.Owner.Channel != "" {
		return state
	}

	previous, home := state.Owner, chooseOwner(state, owners)
	leaves := func(c *incident.Case) bool {
		if state.IsList() {
			return owners[c.Key].Channel != home.Channel
		}
		return !c.Subject.IsOfBrokers() && owners[c.Key] != home
	}

	for _, c := range state.ListCases(leaves) {
		state = b.handOverCase(state, *c, owners[c.Key])
	}
	if !state.IsList() {
		clear(owners)
	}

	touched := b.stepAndTouch(state, incident.Reassigned{Owner: home, Owners: owners})
	state = touched.state

	if home != previous && previous.Channel != "" {
		touched.isMoved = home.Channel != previous.Channel && !state.HasEnded()
		b.AfterCommit(func() {
			b.w.Log.Info("incident reassigned", "incident_id", state.ID, "team", home.Team, "channel", home.Channel)
		})
	}
	return state
}

// chooseOwner leaves a thread with its owner while that has its lead, or another of its groups or topics in trouble.
func chooseOwner(state incident.State, owners map[incident.Key]incident.Owner) incident.Owner {
	keepsOwner := func(c *incident.Case) bool {
		return !c.Subject.IsOfBrokers() && c.IsInTrouble() && owners[c.Key] == state.Owner
	}

	if state.IsList() || len(state.ListCases(keepsOwner)) > 0 {
		return state.Owner
	}
	return owners[state.Lead().Key]
}

// handOverCase takes a case out of a thread, and returns what is left. A case that is over needs no new thread.
func (b *Batch) handOverCase(state incident.State, c incident.Case, owner incident.Owner) incident.State {
	state = b.Step(state, incident.TakenOff{Key: c.Key})

	if state.List != incident.KindEarlier && !state.HasEnded() && (c.IsWaiting() || c.IsOpen()) {
		b.Step(incident.New(b.w.NewID(), c.Cluster, owner), incident.Adopted{Case: c})
	}
	return state
}

// dropRemovedClusters ends what an incident has of clusters that are no longer configured, or were renamed.
func (b *Batch) dropRemovedClusters(state incident.State) incident.State {
	clusters := []string{state.Cluster}
	if state.IsList() {
		clusters = nil
		for _, c := range state.Cases {
			if state.List == incident.KindRest || c.Report != nil || c.Origin().Local {
				clusters = append(clusters, c.Cluster)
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
	thread := store.Thread{ID: old.ID, Lane: touched.state.Owner.Channel, Cards: max(old.Cards, 1)}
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
	touched.needsDetails = touched.state.Diagnosis() != nil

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
	note := card.Sentence(name + " has moved to " + history.NameOwner(state.Owner) + ", and goes on there.")
	body, err := outbox.Encode(outbox.Outgoing{Message: note})
	if err != nil {
		return err
	}

	saveErr := tx.SaveThread(ctx, old)
	editErr := b.enqueue(ctx, tx, old, store.KindEdit, body, 1)
	replyErr := b.enqueue(ctx, tx, old, store.KindReply, body, 1)
	return errors.Join(saveErr, editErr, replyErr)
}
