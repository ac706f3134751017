package worker

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// reply is a message for an incident's thread.
type reply struct {
	message richtext.Message
	// broadcast also shows it in the channel.
	broadcast bool
	// needsPostedCard drops it while the card isn't posted, since the card will say the same.
	needsPostedCard bool
	// isEnding says that the incident has ended, and isHandover that it has a new owner.
	isEnding   bool
	isHandover bool
}

// enqueueMessages puts an incident's card, replies and details into the outbox.
func (b *Batch) enqueueMessages(ctx context.Context, tx *store.Tx, touched *touchedIncident) error {
	state := touched.state
	if touched.isAbsorbed {
		return tx.Forget(ctx, state.ID)
	}

	if touched.needsCard {
		thread := store.Thread{ID: state.ID, Lane: state.Owner.Channel}
		if err := tx.SaveThread(ctx, thread); err != nil {
			return err
		}
	}

	thread, hasThread, err := tx.Thread(ctx, state.ID)
	if err != nil || !hasThread {
		return err
	}

	if touched.isMoved {
		thread, err = b.handOverThread(ctx, tx, touched, thread)
		if err != nil {
			return err
		}
	}

	isCardWaiting, err := b.enqueueCard(ctx, tx, touched, thread)
	if err != nil {
		return err
	}

	for _, reply := range touched.replies {
		repeatsCard := reply.needsPostedCard && isCardWaiting
		if repeatsCard || reply.message.Text == "" {
			continue
		}

		body, err := outbox.Encode(outbox.Outgoing{Message: reply.message, Broadcast: reply.broadcast})
		if err != nil {
			return err
		}
		if err := b.enqueue(ctx, tx, thread, store.KindReply, body, outbox.Rank(state)); err != nil {
			return err
		}

		if reply.isEnding {
			if err := b.addToEndedList(ctx, tx, thread.Lane, state); err != nil {
				return err
			}
		}
	}

	if touched.needsDetails {
		return b.enqueueDetails(ctx, tx, touched, thread)
	}

	return nil
}

// enqueueCard shows an incident's state on its card: as a new post, in place of one that still waits,
// or as an edit. isCardWaiting says that no attempt was made yet to post the card.
func (b *Batch) enqueueCard(
	ctx context.Context, tx *store.Tx, touched *touchedIncident, thread store.Thread,
) (isCardWaiting bool, err error) {
	state := touched.state
	isPosted := thread.CardTS != ""

	needsCard := touched.needsCard || (touched.needsRepost && !isPosted) // a repost may be asked for twice
	if isPosted && !needsCard && !touched.needsEdit {
		return false, nil
	}

	card := b.w.Outbox.RenderCard(state)
	card.Received = state.Opened
	body, err := outbox.Encode(card)
	if err != nil {
		return false, err
	}

	if !isPosted {
		isMerged, err := tx.Merge(ctx, state.ID, store.KindCard, body, outbox.Rank(state))
		if err != nil {
			return false, err
		}
		if isMerged {
			return true, tx.Hasten(ctx, state.ID, b.cardDue(touched, thread))
		}
	}

	if needsCard {
		isUnderWay, err := tx.Has(ctx, state.ID, store.KindCard)
		if err != nil {
			return false, err
		}
		if !isUnderWay {
			return true, b.enqueueFirstPost(ctx, tx, touched, thread, body)
		}
	}

	if !touched.needsEdit {
		return false, nil
	}

	return false, b.mergeOrEnqueue(ctx, tx, thread, store.KindEdit, body, outbox.Rank(state))
}

func (b *Batch) enqueueFirstPost(
	ctx context.Context, tx *store.Tx, touched *touchedIncident, thread store.Thread, body []byte,
) error {
	// An edit that has waited for a card would put an older state over this one.
	if err := tx.DropKind(ctx, thread.ID, store.KindEdit); err != nil {
		return err
	}

	_, err := tx.Enqueue(ctx, store.Out{
		Lane:    outbox.PostLane(thread.Lane),
		Thread:  thread.ID,
		Kind:    store.KindCard,
		Body:    body,
		Rank:    outbox.Rank(touched.state),
		Created: b.Now,
		Due:     b.cardDue(touched, thread),
	})
	return err
}

// cardDue returns when a card is to be posted. It waits for the first verdict, but not for long.
func (b *Batch) cardDue(touched *touchedIncident, thread store.Thread) time.Time {
	state := touched.state
	cfg := b.w.Config()

	hasVerdict := state.Diagnosis() != nil || state.Check.Failure != ""
	expectsVerdict := state.Phase == incident.Firing && state.List != incident.KindTest
	isUsersAlert := func(alert incident.Alert) bool { return !alert.IsOwn() }

	switch {
	case touched.needsRepost && thread.Cards == 0:
		return state.Opened // nobody has seen it yet, so it is late by all that time
	case touched.needsRepost || hasVerdict || !expectsVerdict:
		return b.Now
	case !state.IsList() && !slices.ContainsFunc(state.ListAlerts(), isUsersAlert):
		// The bot's own alert says nothing that its verdict won't, and may belong on another card.
		return state.Opened.Add(max(cfg.FirstVerdict, cfg.CheckTimeout+check.FurtherBudget))
	default:
		return state.Opened.Add(cfg.FirstVerdict)
	}
}

// enqueueDetails posts the reply with the evidence once, and edits it from then on: a reply that nobody asked for must
// not notify everybody in the thread.
func (b *Batch) enqueueDetails(ctx context.Context, tx *store.Tx, touched *touchedIncident, thread store.Thread) error {
	message := b.w.Cards.Details(touched.state)
	if message.Text == "" {
		return nil // it would only repeat the card
	}

	body, err := outbox.Encode(outbox.Outgoing{Message: message})
	if err != nil {
		return err
	}

	if thread.DetailsTS == "" {
		isMerged, err := tx.Merge(ctx, touched.state.ID, store.KindDetails, body, outbox.Rank(touched.state))
		if err != nil || isMerged {
			return err
		}

		isUnderWay, err := tx.Has(ctx, touched.state.ID, store.KindDetails)
		if err != nil {
			return err
		}

		if !isUnderWay {
			return b.enqueue(ctx, tx, thread, store.KindDetails, body, outbox.Rank(touched.state))
		}
	}

	return b.mergeOrEnqueue(ctx, tx, thread, store.KindEditDetails, body, outbox.RankLast)
}

// mergeOrEnqueue replaces a thread's waiting message of this kind, or adds one if there is none.
func (b *Batch) mergeOrEnqueue(
	ctx context.Context, tx *store.Tx, thread store.Thread, kind string, body []byte, rank int,
) error {
	isMerged, err := tx.Merge(ctx, thread.ID, kind, body, rank)
	if err != nil || isMerged {
		return err
	}
	return b.enqueue(ctx, tx, thread, kind, body, rank)
}

// enqueue adds a message to the outbox that is due at once.
func (b *Batch) enqueue(ctx context.Context, tx *store.Tx, thread store.Thread, kind string, body []byte, rank int) error {
	_, err := tx.Enqueue(ctx, store.Out{
		Lane:    outbox.KindLane(kind, thread.Lane),
		Thread:  thread.ID,
		Kind:    kind,
		Body:    body,
		Rank:    rank,
		Created: b.Now,
		Due:     b.Now,
	})
	return err
}

// wordReply writes the short reply that an incident's step asks for.
func (w *Worker) wordReply(state incident.State, effect incident.Say) reply {
	message := w.Cards.Reply(state, effect)

	return reply{
		message:         w.Cards.AddCluster(message, state.Cluster),
		broadcast:       effect.Broadcast,
		needsPostedCard: effect.Late,
		isEnding:        effect.Line == incident.LineResolved,
		isHandover:      effect.Line == incident.LineReassigned,
	}
}

// LinkTo returns the link to an incident's thread, "" where there is none.
func (b *Batch) LinkTo(ctx context.Context, id string) string {
	thread, ok, err := b.w.Store.Thread(ctx, id)
	if err != nil || !ok {
		return ""
	}
	return b.w.Workspace.Permalink(thread.Channel, thread.CardTS)
}

// scheduleDuplicateSearch has the outbox look for copies of a message that was under way while another replica took over.
func (b *Batch) scheduleDuplicateSearch(overtaken outbox.Overtaken) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return outbox.ScheduleDuplicateSearch(ctx, tx, overtaken.Thread, overtaken.Search, now)
	})
}

// refreshMessages edits an incident's card and details, so that they show its state again.
func (b *Batch) refreshMessages(ctx context.Context, event outbox.RepostEvent) {
	state, ok := b.Incident(event.Incident)
	if !ok { // it is closed
		state, ok = b.ReadClosed(ctx, event.Incident)
	}

	if !ok {
		return
	}

	b.w.Outbox.ForgetShown()
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		thread, ok, err := tx.Thread(ctx, state.ID)
		if err != nil || !ok || thread.CardTS == "" {
			return err
		}

		rendered, err := outbox.Encode(b.w.Outbox.RenderCard(state))
		if err != nil {
			return err
		}

		if err := b.mergeOrEnqueue(ctx, tx, thread, store.KindEdit, rendered, outbox.RankLast); err != nil {
			return err
		}

		if thread.DetailsTS == "" {
			return nil
		}

		details, err := outbox.Encode(outbox.Outgoing{Message: b.w.Cards.Details(state)})
		if err != nil {
			return err
		}

		return b.mergeOrEnqueue(ctx, tx, thread, store.KindEditDetails, details, outbox.RankLast)
	})
}

// CountReplies counts the replies that this batch has for the incident of a thread.
func (b *Batch) CountReplies(ctx context.Context, cardTS string) int {
	if cardTS == "" {
		return 0
	}

	for id, touched := range b.touched {
		thread, ok, err := b.w.Store.Thread(ctx, id)
		if err == nil && ok && thread.CardTS == cardTS {
			return len(touched.replies)
		}
	}

	return 0
}

// repostMessages posts an incident again after its messages were lost.
func (b *Batch) repostMessages(event outbox.RepostEvent) {
	state, ok := b.Incident(event.Incident)
	if !ok {
		b.w.Log.Warn("a closed incident's message is gone and stays so", "incident_id", event.Incident)
		return
	}

	touched := b.touch(state)
	touched.needsRepost = true
	touched.needsEdit = true
	touched.needsDetails = state.Diagnosis() != nil
}

// CountRepliesByChannel counts the replies that this batch has for the threads of each channel.
func (b *Batch) CountRepliesByChannel() map[string]int {
	counts := map[string]int{}
	for _, touched := range b.touched {
		counts[touched.state.Owner.Channel] += len(touched.replies)
	}
	return counts
}
