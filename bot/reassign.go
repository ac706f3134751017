package bot

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// applySettings brings the incidents in line with the configuration: when this replica begins to work, and after a reload.
// It comes before any event, which might otherwise open a second incident with the new owner.
func (s *Server) applySettings(ctx context.Context) error {
	cfg := s.cfg()
	if s.applied == cfg {
		return nil
	}
	b := newBatch(s)
	b.now = s.deps.Now().Truncate(time.Millisecond) // as the store keeps times
	for _, st := range s.index.All() {
		if st, ok := b.incident(st.ID); ok && st.Phase != incident.Closed {
			b.reassign(ctx, st)
		}
	}
	if len(b.order) > 0 {
		if err := s.store.Update(ctx, "applying the configuration", func(tx *store.Tx) error { return b.write(ctx, tx) }); err != nil {
			s.dirty = true
			return err
		}
		b.committed()
	}
	if err := s.loadPages(ctx); err != nil {
		return err
	}
	s.applied = cfg
	return nil
}

// reassign gives an incident to its owner of now.
func (b *batch) reassign(ctx context.Context, st incident.State) {
	defer b.survive("reload")
	cfg, was := b.s.cfg(), st.Owner()
	owners, differ := cfg.listOwners(st)
	if differ && (!st.Gathers() || st.Kind == incident.KindRest || st.Kind == incident.KindEarlier) {
		t := b.stepAndTouch(st, incident.Reassigned{Owners: owners})
		if st = t.st; st.Owner() != was && !st.Gathers() {
			t.moved = st.Owner().Channel != was.Channel && !hasEnded(st)
			b.afterCommit(func() {
				b.s.deps.Log.Info("incident reassigned", "incident_id", st.ID, "team", st.Owner().Team, "channel", st.Owner().Channel)
			})
		}
	}
	if hasEnded(st) || st.Hidden || cfg.WithoutSlack {
		return
	}
	if _, posted, err := b.s.store.Thread(ctx, st.ID); err == nil && !posted && !st.Gathers() { // it began without Slack
		t := b.touch(st)
		t.open, t.details = true, st.Diagnosis != nil
	} else if b.s.applied != nil {
		b.touch(st).edit = true // its playbook, layout or links may be others
	}
}

// listOwners routes each of an incident's alerts anew, and reports whether any has another owner.
func (c Config) listOwners(st incident.State) (owners []incident.Owner, differ bool) {
	for i, a := range st.Alerts {
		to := c.findRoute(cmp.Or(a.Cluster, st.Cluster), a)
		if a.Labels == nil && i > 0 && !to.isNamed { // only the first alerts keep the labels that routes read
			to.Owner = owners[0]
		}
		owners, differ = append(owners, to.Owner), differ || to.Owner != a.Owner() && a.Channel+to.Team != ""
	}
	return owners, differ
}

// handOverThread leaves a note in place of the card, and has the incident posted anew in its owner's channel.
func (b *batch) handOverThread(ctx context.Context, tx *store.Tx, t *touched, old store.Thread) (store.Thread, error) {
	th := store.Thread{ID: old.ID, Lane: b.s.cfg().channelOf(t.st), Roots: max(old.Roots, 1)}
	if th.Lane == old.Lane {
		return old, nil
	}
	if old.RootTS == "" { // nobody has seen it
		t.says = slices.DeleteFunc(t.says, func(s saying) bool { return s.isHandover })
		th.Roots = old.Roots
	}
	t.repost, t.edit, t.details = true, true, t.st.Diagnosis != nil
	if err := errors.Join(tx.Forget(ctx, old.ID), tx.SaveThread(ctx, th)); err != nil || old.RootTS == "" {
		return th, err
	}
	old.ID = "moved " + b.s.deps.NewID()
	body, err := encode(outgoing{Message: sentence(say.Upper(b.s.nameIncident(t.st)) + " has moved to " + past.NameOwner(t.st.Owner()) + ", and goes on there.")})
	if err != nil {
		return th, err
	}
	return th, errors.Join(tx.SaveThread(ctx, old), b.post(ctx, tx, old, store.KindEdit, body, 1), b.post(ctx, tx, old, store.KindReply, body, 1))
}

// describeHandover is what an incident's new owner reads.
func describeHandover(st incident.State) string {
	text := "The configuration has changed, and this incident now belongs to this channel."
	if team := st.Owner().Team; team != "" {
		text = "The configuration has changed, and this incident now belongs to team " + team + "."
	}
	if pages := st.ListFiringPages(); len(pages) > 0 && pages[0].Team != st.Owner().Team {
		text += " Its alert in Alertmanager stays with the former owner until this trouble is over."
	}
	return text
}
