package worker

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// applySettings brings the incidents in line with the configuration: when this replica begins to work, and after a reload.
// It comes before any event, which might otherwise open a second incident with the new owner.
func (w *Worker) applySettings(ctx context.Context) error {
	cfg := w.Config()
	if w.applied == cfg {
		return nil
	}

	b := newBatch(w)
	b.Now = w.Now().Truncate(time.Millisecond) // as the store keeps times
	for _, st := range w.index.All() {
		if st, ok := b.Incident(st.ID); ok && st.Phase != incident.Closed {
			b.reassign(ctx, st)
		}
	}

	if len(b.touchedOrder) > 0 {
		if err := w.Store.Update(ctx, "applying the configuration", func(tx *store.Tx) error { return b.write(ctx, tx) }); err != nil {
			w.dirty = true
			return err
		}
		b.announceCommit()
	}

	if err := w.Pages.Load(ctx, w.index.All()); err != nil {
		return err
	}

	w.applied = cfg
	return nil
}

// reassign gives an incident to its owner of now.
func (b *Batch) reassign(ctx context.Context, st incident.State) {
	defer b.recoverPanic("reload")

	st = b.dropRemovedClusters(st)
	if st.Phase == incident.Closed || len(st.Alerts) == 0 {
		return
	}

	cfg := b.w.Config()
	was := st.Owner()
	owners, differ := cfg.ListOwners(st)

	if differ && (!st.Gathers() || st.Kind == incident.KindRest || st.Kind == incident.KindEarlier) {
		t := b.stepAndTouch(st, incident.Reassigned{Owners: owners})
		if st = t.state; st.Owner() != was && !st.Gathers() {
			t.isMoved = st.Owner().Channel != was.Channel && !inspect.HasEnded(st)
			b.AfterCommit(func() {
				b.w.Log.Info("incident reassigned", "incident_id", st.ID, "team", st.Owner().Team, "channel", st.Owner().Channel)
			})
		}
	}

	if inspect.HasEnded(st) || st.Hidden || cfg.WithoutSlack {
		return
	}

	if _, posted, err := b.w.Store.Thread(ctx, st.ID); err == nil && !posted && !st.Gathers() { // it began without Slack
		t := b.touch(st)
		t.needsRoot = true
		t.needsDetails = st.Diagnosis != nil
	} else if b.w.applied != nil {
		b.touch(st).needsEdit = true // its playbook, layout or links may be others
	}
}

// dropRemovedClusters ends what an incident has of clusters that are no longer configured, or were renamed.
func (b *Batch) dropRemovedClusters(st incident.State) incident.State {
	clusters := []string{st.Cluster}
	if st.Gathers() {
		clusters = nil
		for _, a := range st.Alerts {
			if st.Kind == incident.KindRest || a.Watcher || a.Local {
				clusters = append(clusters, a.Cluster)
			}
		}
	}

	slices.Sort(clusters)
	for _, cluster := range slices.Compact(clusters) {
		if !b.w.Config().Knows(cluster) {
			st = b.Step(st, incident.ClusterRemoved{Cluster: cluster})
		}
	}

	return st
}

// handOverThread leaves a note in place of the card, and has the incident posted anew in its owner's channel.
func (b *Batch) handOverThread(ctx context.Context, tx *store.Tx, t *touchedIncident, old store.Thread) (store.Thread, error) {
	th := store.Thread{ID: old.ID, Lane: b.w.Config().ChannelOf(t.state), Roots: max(old.Roots, 1)}
	if th.Lane == old.Lane {
		return old, nil
	}

	if old.RootTS == "" { // nobody has seen it
		t.replies = slices.DeleteFunc(t.replies, func(s reply) bool { return s.isHandover })
		th.Roots = old.Roots
	}

	t.needsRepost = true
	t.needsEdit = true
	t.needsDetails = t.state.Diagnosis != nil

	if err := errors.Join(tx.Forget(ctx, old.ID), tx.SaveThread(ctx, th)); err != nil || old.RootTS == "" {
		return th, err
	}

	old.ID = outbox.MovedThread + b.w.NewID()
	body, err := outbox.Encode(outbox.Outgoing{Message: card.Sentence(say.Upper(b.w.Cards.NameIncident(t.state)) + " has moved to " + past.NameOwner(t.state.Owner()) + ", and goes on there.")})
	if err != nil {
		return th, err
	}

	return th, errors.Join(tx.SaveThread(ctx, old), b.enqueue(ctx, tx, old, store.KindEdit, body, 1), b.enqueue(ctx, tx, old, store.KindReply, body, 1))
}
