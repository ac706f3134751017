package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// If Slack's answer to a post is lost and the message can't be found, it is sent again. Slack may only have been
// slow, and then it shows two copies. One of them would never be edited, so it is searched for and deleted.

const (
	// duplicateSearchDelay is when a second copy is looked for.
	duplicateSearchDelay = time.Minute
	// duplicateSearchFor is how long that is tried while it fails.
	duplicateSearchFor = time.Hour
)

// DuplicateSearch is the body of a row that looks for copies.
type DuplicateSearch struct {
	Channel string    `json:"channel"`
	Seq     int64     `json:"seq"`
	Kind    string    `json:"kind"`
	Since   time.Time `json:"since"`
	// InChannel says that a reply is not in its thread.
	InChannel bool `json:"in_channel,omitempty"`
}

// expectDuplicate schedules a search for copies of a message that is about to be sent again.
func (s *Sender) expectDuplicate(ctx context.Context, row store.Out) error {
	_, canFind := s.Poster.(DuplicateFinder)
	if !canFind || row.Kind == store.KindRespond {
		return nil
	}

	thread, ok, err := s.Store.Thread(ctx, row.Thread)
	if err != nil || !ok {
		return err
	}

	now := s.Now()
	return s.Store.Update(ctx, "noting that a message may be there twice", func(tx *store.Tx) error {
		return ScheduleDuplicateSearch(ctx, tx, row.Thread, newDuplicateSearch(row, thread), now)
	})
}

// newDuplicateSearch says what copies of a message look like.
func newDuplicateSearch(row store.Out, thread store.Thread) DuplicateSearch {
	return DuplicateSearch{
		Channel:   cmp.Or(thread.Channel, thread.Lane),
		Seq:       row.Seq,
		Kind:      row.Kind,
		Since:     findSearchStart(row),
		InChannel: row.Kind == store.KindReply && !isThreaded(row),
	}
}

// ScheduleDuplicateSearch enqueues a search for copies, which is due after duplicateSearchDelay.
func ScheduleDuplicateSearch(ctx context.Context, tx *store.Tx, thread string, search DuplicateSearch, now time.Time) error {
	body, err := json.Marshal(search)
	if err != nil {
		return fmt.Errorf("encoding a search for duplicates: %w", err)
	}

	_, err = tx.Enqueue(ctx, store.Out{
		Lane:    "twin " + search.Channel,
		Thread:  thread,
		Kind:    store.KindDuplicateSearch,
		Body:    body,
		Created: now,
		Due:     now.Add(duplicateSearchDelay),
	})
	return err
}

// removeDuplicates works a row that searches for copies of a message, and deletes all but one. Of a card or of the
// details it keeps the copy that the thread uses, and of a reply the first.
func (s *Sender) removeDuplicates(ctx context.Context, row store.Out) error {
	thread, hasThread, err := s.Store.Thread(ctx, row.Thread)
	if err != nil {
		return err
	}

	var search DuplicateSearch
	decodeErr := json.Unmarshal(row.Body, &search)
	finder, canFind := s.Poster.(DuplicateFinder)
	if !canFind || !hasThread || decodeErr != nil {
		return s.drop(ctx, row, "no_thread", nil)
	}

	// An edit leaves no copy, but may have brought back older content.
	if isEdit(search.Kind) {
		return s.Store.Update(ctx, "having a message written again", func(tx *store.Tx) error {
			item, err := s.Inbox.NewItem(env.EventRefresh, RepostEvent{row.Thread})
			return errors.Join(err, tx.Put(ctx, item), tx.Drop(ctx, row.Seq))
		})
	}

	post := slack.Post{Channel: search.Channel, IncidentID: row.Thread, Seq: search.Seq}
	if search.Kind != store.KindCard && !search.InChannel {
		post.ThreadTS = thread.CardTS
	}

	callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	copies, err := finder.Copies(callCtx, post, search.Since)

	var retry *slack.RetryError
	if errors.As(err, &retry) {
		if s.Now().Sub(row.Created) < duplicateSearchFor {
			return s.postpone(ctx, row, max(retry.After, duplicateSearchDelay), false)
		}
		s.Log.Warn("a message may be there twice, and the search for it is given up",
			"incident_id", row.Thread, "kind", search.Kind, "error", err)
	}

	// An edit gives a message a new sequence number, so the copy in use may not be among those found.
	var keepTS string
	switch search.Kind {
	case store.KindCard:
		keepTS = thread.CardTS
	case store.KindDetails:
		keepTS = thread.DetailsTS
	}

	slices.SortFunc(copies, func(a, b slack.Posted) int { return strings.Compare(a.TS, b.TS) })
	for _, posted := range copies {
		if keepTS == "" {
			keepTS = posted.TS
		}
		if posted.TS == keepTS {
			continue
		}
		if !s.Store.Leads() {
			return nil // another replica knows which one is in use
		}

		err := finder.Delete(callCtx, posted.Channel, posted.TS)
		if err != nil && !errors.Is(err, slack.ErrGone) {
			s.Log.Warn("a message is there twice and could not be removed", "incident_id", row.Thread, "error", err)
			continue
		}

		s.countAttempt(row, "removed")
		s.Log.Info("a message was there twice, and one is removed", "incident_id", row.Thread, "kind", search.Kind)
	}

	return s.Store.Update(ctx, "ending a search for duplicates", func(tx *store.Tx) error { return tx.Drop(ctx, row.Seq) })
}

// Overtaken is a message that was under way while another replica took over.
type Overtaken struct {
	Thread string          `json:"thread"`
	Search DuplicateSearch `json:"twin"`
}

// reportOvertaken tells the replica that has taken over that a message of this one may still reach Slack. The new
// leader may send it too, and a late edit may bring back older content.
func (s *Sender) reportOvertaken(row store.Out, thread store.Thread, sendErr error) {
	if !s.IsShared() {
		return // there is no other replica
	}

	var retry *slack.RetryError
	wasNotSent := errors.Is(sendErr, slack.ErrLate) || (errors.As(sendErr, &retry) && !retry.Ambiguous)
	if wasNotSent {
		return
	}

	s.Log.Warn("a message was under way while another replica took over",
		"incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind)

	for !s.Loops.Stopping(s.Loops.Context()) {
		ctx, cancel := context.WithTimeout(s.Loops.Context(), 10*time.Second)
		err := s.Inbox.Append(ctx, env.EventOvertaken, Overtaken{row.Thread, newDuplicateSearch(row, thread)})
		cancel()

		if err == nil {
			return
		}

		s.Loops.Sleep(s.Loops.Context(), time.Second, nil)
	}
}
