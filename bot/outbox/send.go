package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	minPause = time.Second
	// maxPause is short, since messages are wanted as soon as Slack is back.
	maxPause = 15 * time.Second
	// shortenFrom is the attempt from which a message that a proxy stops is also tried as
	// one line: the proxy may object to its size, or to a shell command in it.
	shortenFrom = 4
)

// Run sends what is due. Each lane with rows has its own goroutine, so a channel that Slack holds up delays no other.
func (s *Sender) Run(ctx context.Context) {
	busy := map[string]bool{}
	ended := make(chan string)

	for {
		for _, lane := range s.listDueLanes(ctx) {
			if busy[lane] {
				continue
			}

			busy[lane] = true
			go func() {
				s.sendLane(ctx, lane)
				ended <- lane
			}()
		}

		select {
		case lane := <-ended:
			delete(busy, lane)
		case <-s.wake:
		case <-time.After(s.untilDue(ctx)):
		case <-s.Loops.Quit():
		case <-ctx.Done():
		}

		if s.Loops.Stopping(ctx) {
			for range busy {
				<-ended
			}
			return
		}
	}
}

func (s *Sender) listDueLanes(ctx context.Context) []string {
	lanes, err := s.Store.Lanes(ctx, s.Now())
	if err != nil {
		s.Metrics.CountStoreError(err)
		s.Log.Error("the outbox could not be read", "error", err)
	}
	return lanes
}

// untilDue is how long nothing becomes due, at most a second.
func (s *Sender) untilDue(ctx context.Context) time.Duration {
	now := s.Now()
	due, ok, err := s.Store.NextDue(ctx, now)
	if err != nil || !ok {
		return time.Second
	}
	return min(max(due.Sub(now), time.Millisecond), time.Second)
}

// sendLane sends a lane's rows in order, until none is due.
func (s *Sender) sendLane(ctx context.Context, lane string) {
	for !s.Loops.Stopping(ctx) {
		row, ok, err := s.Store.Next(ctx, lane, s.Now())
		if err != nil {
			s.Metrics.CountStoreError(err)
			s.Log.Error("the outbox could not be read", "error", err)
			return
		}

		if !ok {
			return
		}

		if err := s.sendRow(ctx, row); err != nil {
			s.StoreHealth.NoteFailedWrite(err)
			s.Log.Error("a message could not be booked", "seq", row.Seq, "reason", env.StoreReason(err), "error", err)
			s.Loops.Sleep(ctx, time.Second, nil)
			return
		}
	}
}

// sendRow sends one row. It returns only the store's errors: what Slack says is recorded in the row.
func (s *Sender) sendRow(ctx context.Context, row store.Out) error {
	if row.Kind == store.KindDuplicateSearch {
		return s.removeDuplicates(ctx, row)
	}

	mayHaveBeenPosted := row.Maybe && !isEdit(row.Kind)
	if mayHaveBeenPosted {
		done, err := s.searchBeforeResend(ctx, row)
		if err != nil || done {
			return err
		}

		if err := s.expectDuplicate(ctx, row); err != nil {
			return err
		}
	}

	intended, ok, err := s.recordIntent(ctx, row)
	if err != nil || !ok {
		return err
	}

	if intended.Kind == store.KindRespond {
		return s.respond(ctx, intended)
	}

	return s.sendMessage(ctx, intended)
}

// recordIntent writes down that a row is about to be sent. After that commit, and
// before the answer, a crash leaves a row that may have arrived.
func (s *Sender) recordIntent(ctx context.Context, row store.Out) (intended store.Out, ok bool, err error) {
	err = s.Store.Update(ctx, "writing an intent", func(tx *store.Tx) (err error) {
		intended, ok, err = tx.Intend(ctx, row.Seq, s.Now())
		return err
	})
	return intended, ok, err
}

// sendMessage posts or edits the message of a row whose intent is recorded.
func (s *Sender) sendMessage(ctx context.Context, row store.Out) error {
	post, thread, ok, err := s.composePost(ctx, row)
	if err != nil {
		return err
	}
	if !ok {
		return s.drop(ctx, row, "no_thread", nil)
	}

	if isTargetMissing(row.Kind, thread) {
		// Another lane has found the message deleted since this row was picked. Sent now, the row would stand in the
		// channel by itself, so it waits for the repost.
		return s.postpone(ctx, row, 0, false)
	}

	if s.shown.isUnchanged(post) {
		s.countAttempt(row, "same")
		return s.recordSent(ctx, row, thread, slack.Posted{Channel: post.Channel, TS: post.UpdateTS})
	}

	callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	posted, err := s.Poster.Send(callCtx, post)
	if errors.Is(err, slack.ErrIntercepted) && row.Attempt >= shortenFrom {
		post, posted, err = s.sendShortened(callCtx, post)
	}

	if !s.Store.Leads() || (ctx.Err() != nil && err != nil) {
		s.reportOvertaken(row, thread, err)
		return nil // the intent stays, so whoever leads next searches for the message
	}

	s.noteAttempt(thread.Lane, err)
	if err != nil {
		return s.handleSendError(ctx, row, thread, err)
	}

	s.Workspace.SetTokenRefused(false)
	s.countAttempt(row, "ok")
	s.shown.remember(post)

	delay := s.Now().Sub(row.Wanted)
	s.Metrics.PostDelay.WithLabelValues(row.Kind).Observe(max(0, delay.Seconds()))

	return s.recordSent(ctx, row, thread, posted)
}

// isTargetMissing reports whether the thread lacks the message that a row of this kind edits or replies to.
func isTargetMissing(kind string, thread store.Thread) bool {
	lacksCard := kind != store.KindCard && thread.CardTS == ""
	lacksDetails := kind == store.KindEditDetails && thread.DetailsTS == ""
	return lacksCard || lacksDetails
}

// composePost builds what is sent; ok is false when the row has nowhere to go any more.
func (s *Sender) composePost(ctx context.Context, row store.Out) (post slack.Post, thread store.Thread, ok bool, err error) {
	var body Outgoing
	if err := json.Unmarshal(row.Body, &body); err != nil {
		s.Log.Error("a message could not be read and was dropped", "seq", row.Seq, "error", err)
		return post, thread, false, nil
	}

	thread, ok, err = s.Store.Thread(ctx, row.Thread)
	if err != nil || !ok {
		return post, thread, false, err
	}

	post = slack.Post{
		Channel:    cmp.Or(thread.Channel, thread.Lane),
		Message:    body.Message,
		IncidentID: row.Thread,
		Seq:        row.Seq,
		Broadcast:  body.Broadcast,
		May:        s.Store.Leads,
	}

	switch row.Kind {
	case store.KindReply, store.KindDetails:
		if !body.Unthreaded {
			post.ThreadTS = thread.CardTS
		}
	case store.KindEdit:
		post.UpdateTS = thread.CardTS
	case store.KindEditDetails:
		post.ThreadTS = thread.CardTS
		post.UpdateTS = thread.DetailsTS
	}

	if isCard(row.Kind) {
		post.Message = s.addDeliveryNotes(post.Message, thread, s.measureDelay(row))
	}

	return post, thread, true, nil
}

// measureDelay returns how long a card has been due. It is 0 for other rows: a late edit isn't worth a note.
func (s *Sender) measureDelay(row store.Out) time.Duration {
	if row.Kind != store.KindCard {
		return 0
	}
	return s.Now().Sub(row.Wanted)
}

// recordSent records that a row's message has arrived, and what its thread has to know of it.
func (s *Sender) recordSent(ctx context.Context, row store.Out, thread store.Thread, posted slack.Posted) error {
	if !posted.Threaded && isThreaded(row) {
		return s.handleReplyInChannel(ctx, row, thread, posted)
	}

	var body Outgoing
	if isCard(row.Kind) {
		_ = json.Unmarshal(row.Body, &body) // what can't be read has no gist
	}

	return s.Store.Update(ctx, "booking a message", func(tx *store.Tx) error {
		current, ok, err := tx.Thread(ctx, thread.ID)
		if err != nil {
			return err
		}

		hasMoved := current.CardTS != thread.CardTS || current.Lane != thread.Lane
		if ok && !hasMoved {
			s.noteInThread(&current, row, body, posted)
			if err := tx.SaveThread(ctx, current); err != nil {
				return err
			}
		}

		s.observeCardDelay(row, body)
		return tx.Sent(ctx, row)
	})
}

// noteInThread updates a thread with a message that has arrived.
func (s *Sender) noteInThread(thread *store.Thread, row store.Out, body Outgoing, posted slack.Posted) {
	switch row.Kind {
	case store.KindCard:
		thread.CardTS = posted.TS
		thread.Channel = posted.Channel
		thread.Cards++
		thread.Gist = body.Gist.Encode()
		thread.Replaced = time.Time{}

		if delay := s.measureDelay(row); delay >= s.Config().LateAfter {
			thread.Late = delay
		}
		if thread.Reason != "" && thread.Previous == "" {
			s.Metrics.Fallbacks.Inc()
		}
	case store.KindEdit:
		if thread.Replaced.IsZero() { // else the posted card isn't the newest version
			thread.Gist = body.Gist.Encode()
		}
	case store.KindDetails:
		thread.DetailsTS = posted.TS
	}
}

// observeCardDelay measures the time from a webhook to its posted card.
func (s *Sender) observeCardDelay(row store.Out, body Outgoing) {
	if row.Kind == store.KindCard && !body.Received.IsZero() {
		s.Metrics.CardSeconds.Observe(s.Now().Sub(body.Received).Seconds())
		s.Log.Info("root posted", "incident_id", row.Thread, "after_ms", s.Now().Sub(body.Received).Milliseconds())
	}
}

// drop gives a row up, and logs why.
func (s *Sender) drop(ctx context.Context, row store.Out, reason string, err error) error {
	s.countAttempt(row, "dropped")
	s.Log.Error("a message was dropped",
		"incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind, "reason", reason, "error", err)

	return s.Store.Update(ctx, "dropping a message", func(tx *store.Tx) error { return tx.Drop(ctx, row.Seq) })
}

// postpone has a row tried again after a wait. If it may have arrived, Slack is searched for it first.
func (s *Sender) postpone(ctx context.Context, row store.Out, wait time.Duration, mayHaveArrived bool) error {
	due := s.Now().Add(max(wait, minPause))
	return s.Store.Update(ctx, "putting a message off", func(tx *store.Tx) error {
		return tx.Later(ctx, row.Seq, due, mayHaveArrived)
	})
}

// backoff returns the wait after an attempt. It doubles with each, up to maxPause.
func backoff(attempt int) time.Duration {
	doublings := min(max(attempt-1, 0), 10)
	return min(maxPause, minPause<<doublings)
}

func (s *Sender) countAttempt(row store.Out, result string) {
	s.Metrics.Posts.WithLabelValues(row.Kind, result).Inc()
}

// addDeliveryNotes adds to a card's footer what only the outbox knows: why it is in this channel, that it replaces a
// deleted message, and that it is late.
func (s *Sender) addDeliveryNotes(message richtext.Message, thread store.Thread, delay time.Duration) richtext.Message {
	var notes []richtext.Rich
	if thread.Reason != "" {
		notes = append(notes, richtext.T(thread.Reason))
	}

	if thread.Previous != "" {
		notes = append(notes, richtext.Rich{
			{Text: "Posted again, because the "},
			{Text: "first message", URL: s.Workspace.Permalink(thread.Channel, thread.Previous)},
			{Text: " was deleted."},
		})
	}

	delay = max(delay, thread.Late)
	if delay >= s.Config().LateAfter {
		note := fmt.Sprintf("This message came %s late: Slack did not take it sooner.", delay.Round(time.Second))
		notes = append(notes, richtext.T(note))
	}

	if len(notes) > 0 {
		message.Footer = slices.Concat(message.Footer, notes)
	}

	return message
}
