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

// reply is a line for the thread.
type reply struct {
	message   playbooks.Message
	broadcast bool
	// late: only if the root was posted already.
	needsPostedRoot bool
	// over: the incident has ended.
	isEnding bool
	// isHandover: it has a new owner.
	isHandover bool
}

// enqueueMessages puts an incident's messages into the outbox. A root that was not
// sent yet is changed instead of edited.
func (b *Batch) enqueueMessages(ctx context.Context, tx *store.Tx, t *touchedIncident) error {
	if t.isAbsorbed {
		return tx.Forget(ctx, t.state.ID)
	}

	if t.needsRoot {
		if err := tx.SaveThread(ctx, store.Thread{ID: t.state.ID, Lane: b.w.Config().ChannelOf(t.state)}); err != nil {
			return err
		}
	}

	th, ok, err := tx.Thread(ctx, t.state.ID)
	if err != nil || !ok {
		return err
	}

	if t.isMoved {
		if th, err = b.handOverThread(ctx, tx, t, th); err != nil {
			return err
		}
	}

	waiting, err := b.enqueueCard(ctx, tx, t, th)
	if err != nil {
		return err
	}

	for _, s := range t.replies {
		if (s.needsPostedRoot && waiting) || s.message.Text == "" {
			continue
		}

		body, err := outbox.Encode(outbox.Outgoing{Message: s.message, Broadcast: s.broadcast})
		if err != nil {
			return err
		}

		if err := b.enqueue(ctx, tx, th, store.KindReply, body, outbox.Rank(t.state)); err != nil {
			return err
		}

		if s.isEnding {
			if err := b.addToEndedList(ctx, tx, th.Lane, t.state); err != nil {
				return err
			}
		}
	}

	if t.needsDetails {
		return b.enqueueDetails(ctx, tx, t, th)
	}

	return nil
}

// enqueueCard shows the state in the root; waiting is true when the root was not
// attempted yet.
func (b *Batch) enqueueCard(ctx context.Context, tx *store.Tx, t *touchedIncident, th store.Thread) (waiting bool, err error) {
	fresh := t.needsRoot || (t.needsRepost && th.RootTS == "") // a repost may be asked for twice
	if !fresh && !t.needsEdit && th.RootTS != "" {
		return false, nil // it is posted, and nothing in it has changed
	}

	card := b.w.Outbox.RenderCard(t.state)
	card.Received = t.state.Opened
	body, err := outbox.Encode(card)
	if err != nil {
		return false, err
	}

	if th.RootTS == "" {
		there, err := tx.Merge(ctx, t.state.ID, store.KindRoot, body, outbox.Rank(t.state))
		if err != nil {
			return false, err
		}

		if there {
			return true, tx.Hasten(ctx, t.state.ID, b.rootDue(t, th))
		}
	}

	if fresh {
		under, err := tx.Has(ctx, t.state.ID, store.KindRoot)
		if err != nil {
			return false, err
		}

		if !under {
			return true, b.enqueueRoot(ctx, tx, t, th, body)
		}
	}

	if !t.needsEdit {
		return false, nil
	}

	return false, b.mergeOrEnqueue(ctx, tx, th, store.KindEdit, body, outbox.Rank(t.state))
}

func (b *Batch) enqueueRoot(ctx context.Context, tx *store.Tx, t *touchedIncident, th store.Thread, body []byte) error {
	// An edit that has waited for a root would put an older state over this one.
	if err := tx.DropKind(ctx, th.ID, store.KindEdit); err != nil {
		return err
	}

	_, err := tx.Enqueue(ctx, store.Out{
		Lane: outbox.PostLane(th.Lane), Thread: th.ID, Kind: store.KindRoot, Body: body, Rank: outbox.Rank(t.state), Created: b.Now, Due: b.rootDue(t, th),
	})

	return err
}

// rootDue: a root waits for the first verdict, but not for long.
func (b *Batch) rootDue(t *touchedIncident, th store.Thread) time.Time {
	if t.needsRepost && th.Roots == 0 {
		return t.state.Opened // nobody has seen it yet, so it is late by all that time
	}
	if t.needsRepost || t.state.Diagnosis != nil || t.state.Trouble != "" || t.state.Phase != incident.Firing || t.state.Kind == incident.KindTest {
		return b.Now
	}

	if !t.state.Gathers() && !slices.ContainsFunc(t.state.Alerts, func(a incident.Alert) bool { return !a.IsOwn() }) {
		// Such an alert says nothing that its verdict won't, and may belong on another card.
		return t.state.Opened.Add(max(b.w.Config().FirstVerdict, b.w.Config().LookTimeout+check.OthersBudget))
	}

	return t.state.Opened.Add(b.w.Config().FirstVerdict)
}

// enqueueDetails posts the evidence once and edits it from then on: a line nobody
// asked for must not notify everybody in the thread.
func (b *Batch) enqueueDetails(ctx context.Context, tx *store.Tx, t *touchedIncident, th store.Thread) error {
	m := b.w.Cards.Details(t.state)
	if m.Text == "" {
		return nil // it would only repeat the card
	}

	body, err := outbox.Encode(outbox.Outgoing{Message: m})
	if err != nil {
		return err
	}

	if th.DetailsTS == "" {
		there, err := tx.Merge(ctx, t.state.ID, store.KindDetails, body, outbox.Rank(t.state))
		if err != nil || there {
			return err
		}

		under, err := tx.Has(ctx, t.state.ID, store.KindDetails)
		if err != nil {
			return err
		}

		if !under {
			return b.enqueue(ctx, tx, th, store.KindDetails, body, outbox.Rank(t.state))
		}
	}

	return b.mergeOrEnqueue(ctx, tx, th, store.KindEditDetails, body, outbox.RankLast)
}

// mergeOrEnqueue changes the row of this kind that waits, or puts a new one.
func (b *Batch) mergeOrEnqueue(ctx context.Context, tx *store.Tx, th store.Thread, kind string, body []byte, rank int) error {
	there, err := tx.Merge(ctx, th.ID, kind, body, rank)
	if err != nil || there {
		return err
	}
	return b.enqueue(ctx, tx, th, kind, body, rank)
}

func (b *Batch) enqueue(ctx context.Context, tx *store.Tx, th store.Thread, kind string, body []byte, rank int) error {
	_, err := tx.Enqueue(ctx, store.Out{
		Lane: outbox.KindLane(kind, th.Lane), Thread: th.ID, Kind: kind, Body: body, Rank: rank, Created: b.Now, Due: b.Now,
	})
	return err
}

// wordReply words what an incident says in its thread: one short line each.
func (w *Worker) wordReply(st incident.State, f incident.Say) reply {
	return reply{
		message: w.Cards.AddCluster(w.Cards.Reply(st, f), st.Cluster), broadcast: f.Broadcast, needsPostedRoot: f.Late,
		isEnding: f.Line == incident.LineResolved, isHandover: f.Line == incident.LineReassigned,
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

func (b *Batch) scheduleDuplicateSearch(o outbox.Overtaken) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return outbox.ScheduleDuplicateSearch(ctx, tx, o.Thread, o.Search, now)
	})
}

// refreshMessages writes an incident's messages again, as they should be.
func (b *Batch) refreshMessages(ctx context.Context, r outbox.RepostEvent) {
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

		if err := b.mergeOrEnqueue(ctx, tx, th, store.KindEdit, root, outbox.RankLast); err != nil || th.DetailsTS == "" {
			return err
		}

		details, err := outbox.Encode(outbox.Outgoing{Message: b.w.Cards.Details(st)})
		if err != nil {
			return err
		}

		return b.mergeOrEnqueue(ctx, tx, th, store.KindEditDetails, details, outbox.RankLast)
	})
}

// CountReplies counts the replies that this batch has for the incident of a thread.
func (b *Batch) CountReplies(ctx context.Context, rootTS string) int {
	if rootTS == "" {
		return 0
	}

	for id, t := range b.touched {
		if th, ok, err := b.w.Store.Thread(ctx, id); err == nil && ok && th.RootTS == rootTS {
			return len(t.replies)
		}
	}

	return 0
}

// repostMessages shows an incident again after its messages were lost.
func (b *Batch) repostMessages(r outbox.RepostEvent) {
	st, ok := b.Incident(r.Incident)
	if !ok {
		b.w.Log.Warn("a closed incident's message is gone and stays so", "incident_id", r.Incident)
		return
	}

	t := b.touch(st)
	t.needsRepost = true
	t.needsEdit = true
	t.needsDetails = st.Diagnosis != nil
}

// CountRepliesByChannel counts the replies that this batch has for the threads of each channel.
func (b *Batch) CountRepliesByChannel() map[string]int {
	n := map[string]int{}
	for _, t := range b.touched {
		n[b.w.Config().ChannelOf(t.state)] += len(t.replies)
	}
	return n
}
