package worker

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// saying is a line for the thread.
type saying struct {
	message   playbooks.Message
	broadcast bool
	// late: only if the root was posted already.
	late bool
	// over: the incident has ended.
	over bool
	// isHandover: it has a new owner.
	isHandover bool
}

// messages puts an incident's messages into the outbox. A root that was not
// sent yet is changed instead of edited.
func (b *Batch) messages(ctx context.Context, tx *store.Tx, t *touched) error {
	if t.absorbed {
		return tx.Forget(ctx, t.st.ID)
	}

	if t.open {
		if err := tx.SaveThread(ctx, store.Thread{ID: t.st.ID, Lane: b.w.Config().ChannelOf(t.st)}); err != nil {
			return err
		}
	}

	th, ok, err := tx.Thread(ctx, t.st.ID)
	if err != nil || !ok {
		return err
	}

	if t.moved {
		if th, err = b.handOverThread(ctx, tx, t, th); err != nil {
			return err
		}
	}

	waiting, err := b.root(ctx, tx, t, th)
	if err != nil {
		return err
	}

	for _, s := range t.says {
		if (s.late && waiting) || s.message.Text == "" {
			continue
		}

		body, err := outbox.Encode(outbox.Outgoing{Message: s.message, Broadcast: s.broadcast})
		if err != nil {
			return err
		}

		if err := b.post(ctx, tx, th, store.KindReply, body, outbox.Rank(t.st)); err != nil {
			return err
		}

		if s.over {
			if err := b.listOver(ctx, tx, th.Lane, t.st); err != nil {
				return err
			}
		}
	}

	if t.details {
		return b.details(ctx, tx, t, th)
	}

	return nil
}

// root shows the state in the root; waiting is true when the root was not
// attempted yet.
func (b *Batch) root(ctx context.Context, tx *store.Tx, t *touched, th store.Thread) (waiting bool, err error) {
	fresh := t.open || (t.repost && th.RootTS == "") // a repost may be asked for twice
	if !fresh && !t.edit && th.RootTS != "" {
		return false, nil // it is posted, and nothing in it has changed
	}

	card := b.w.Outbox.RenderCard(t.st)
	card.Received = t.st.Opened
	body, err := outbox.Encode(card)
	if err != nil {
		return false, err
	}

	if th.RootTS == "" {
		there, err := tx.Merge(ctx, t.st.ID, store.KindRoot, body, outbox.Rank(t.st))
		if err != nil {
			return false, err
		}

		if there {
			return true, tx.Hasten(ctx, t.st.ID, b.rootDue(t, th))
		}
	}

	if fresh {
		under, err := tx.Has(ctx, t.st.ID, store.KindRoot)
		if err != nil {
			return false, err
		}

		if !under {
			return true, b.enqueueRoot(ctx, tx, t, th, body)
		}
	}

	if !t.edit {
		return false, nil
	}

	return false, b.merge(ctx, tx, th, store.KindEdit, body, outbox.Rank(t.st))
}

func (b *Batch) enqueueRoot(ctx context.Context, tx *store.Tx, t *touched, th store.Thread, body []byte) error {
	// An edit that has waited for a root would put an older state over this one.
	if err := tx.DropKind(ctx, th.ID, store.KindEdit); err != nil {
		return err
	}

	_, err := tx.Enqueue(ctx, store.Out{
		Lane: outbox.PostLane(th.Lane), Thread: th.ID, Kind: store.KindRoot, Body: body, Rank: outbox.Rank(t.st), Created: b.Now, Due: b.rootDue(t, th),
	})

	return err
}

// rootDue: a root waits for the first verdict, but not for long.
func (b *Batch) rootDue(t *touched, th store.Thread) time.Time {
	if t.repost && th.Roots == 0 {
		return t.st.Opened // nobody has seen it yet, so it is late by all that time
	}
	if t.repost || t.st.Diagnosis != nil || t.st.Trouble != "" || t.st.Phase != incident.Firing || t.st.Kind == incident.KindTest {
		return b.Now
	}

	if !t.st.Gathers() && !slices.ContainsFunc(t.st.Alerts, func(a incident.Alert) bool { return !a.IsOwn() }) {
		// Such an alert says nothing that its verdict won't, and may belong on another card.
		return t.st.Opened.Add(max(b.w.Config().FirstVerdict, b.w.Config().LookTimeout+check.OthersBudget))
	}

	return t.st.Opened.Add(b.w.Config().FirstVerdict)
}

// details posts the evidence once and edits it from then on: a line nobody
// asked for must not notify everybody in the thread.
func (b *Batch) details(ctx context.Context, tx *store.Tx, t *touched, th store.Thread) error {
	m := b.w.Cards.Details(t.st)
	if m.Text == "" {
		return nil // it would only repeat the card
	}

	body, err := outbox.Encode(outbox.Outgoing{Message: m})
	if err != nil {
		return err
	}

	if th.DetailsTS == "" {
		there, err := tx.Merge(ctx, t.st.ID, store.KindDetails, body, outbox.Rank(t.st))
		if err != nil || there {
			return err
		}

		under, err := tx.Has(ctx, t.st.ID, store.KindDetails)
		if err != nil {
			return err
		}

		if !under {
			return b.post(ctx, tx, th, store.KindDetails, body, outbox.Rank(t.st))
		}
	}

	return b.merge(ctx, tx, th, store.KindEditDetails, body, outbox.RankLast)
}

// merge changes the row of this kind that waits, or puts a new one.
func (b *Batch) merge(ctx context.Context, tx *store.Tx, th store.Thread, kind string, body []byte, rank int) error {
	there, err := tx.Merge(ctx, th.ID, kind, body, rank)
	if err != nil || there {
		return err
	}
	return b.post(ctx, tx, th, kind, body, rank)
}

func (b *Batch) post(ctx context.Context, tx *store.Tx, th store.Thread, kind string, body []byte, rank int) error {
	_, err := tx.Enqueue(ctx, store.Out{
		Lane: outbox.KindLane(kind, th.Lane), Thread: th.ID, Kind: kind, Body: body, Rank: rank, Created: b.Now, Due: b.Now,
	})
	return err
}

// line words what an incident says in its thread: one short line each.
func (w *Worker) line(st incident.State, f incident.Say) saying {
	return saying{
		message: w.Cards.AddCluster(w.Cards.Reply(st, f), st.Cluster), broadcast: f.Broadcast, late: f.Late,
		over: f.Line == incident.LineResolved, isHandover: f.Line == incident.LineReassigned,
	}
}

// LinkTo leads to an incident's thread, "" where there is none.
func (b *Batch) LinkTo(ctx context.Context, id string) string {
	th, ok, err := b.w.Store.Thread(ctx, id)
	if err != nil || !ok {
		return ""
	}
	return b.w.Workspace.Permalink(th.Channel, th.RootTS)
}

func (b *Batch) overtaken(o outbox.Overtaken) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return outbox.ScheduleDuplicateSearch(ctx, tx, o.Thread, o.Search, now)
	})
}

// refresh writes an incident's messages again, as they should be.
func (b *Batch) refresh(ctx context.Context, r outbox.RepostEvent) {
	st, ok := b.Incident(r.Incident)
	if !ok { // it is closed
		st, ok = b.ReadClosed(ctx, r.Incident)
	}

	if !ok {
		return
	}

	b.w.Outbox.ForgetShown()
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		th, ok, err := tx.Thread(ctx, st.ID)
		if err != nil || !ok || th.RootTS == "" {
			return err
		}

		root, err := outbox.Encode(b.w.Outbox.RenderCard(st))
		if err != nil {
			return err
		}

		if err := b.merge(ctx, tx, th, store.KindEdit, root, outbox.RankLast); err != nil || th.DetailsTS == "" {
			return err
		}

		details, err := outbox.Encode(outbox.Outgoing{Message: b.w.Cards.Details(st)})
		if err != nil {
			return err
		}

		return b.merge(ctx, tx, th, store.KindEditDetails, details, outbox.RankLast)
	})
}

// CountReplies counts the replies that this batch has for the incident of a thread.
func (b *Batch) CountReplies(ctx context.Context, rootTS string) int {
	if rootTS == "" {
		return 0
	}

	for id, t := range b.state {
		if th, ok, err := b.w.Store.Thread(ctx, id); err == nil && ok && th.RootTS == rootTS {
			return len(t.says)
		}
	}

	return 0
}

// repost shows an incident again after its messages were lost.
func (b *Batch) repost(r outbox.RepostEvent) {
	st, ok := b.Incident(r.Incident)
	if !ok {
		b.w.Log.Warn("a closed incident's message is gone and stays so", "incident_id", r.Incident)
		return
	}

	t := b.touch(st)
	t.repost = true
	t.edit = true
	t.details = st.Diagnosis != nil
}

// CountRepliesByChannel counts the replies that this batch has for the threads of each channel.
func (b *Batch) CountRepliesByChannel() map[string]int {
	n := map[string]int{}
	for _, t := range b.state {
		n[b.w.Config().ChannelOf(t.st)] += len(t.says)
	}
	return n
}
