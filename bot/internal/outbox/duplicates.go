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

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// A message whose answer was lost, and that is not to be found, is sent again. Slack may
// have been slow all the same: then there are two of it. One of them would stay as it is
// for ever, so it is taken away.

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

// expectDuplicate notes, before a message is sent again, that there may be two of it.
func (s *Sender) expectDuplicate(ctx context.Context, o store.Out) error {
	if _, can := s.Poster.(DuplicateFinder); !can || o.Kind == store.KindRespond {
		return nil
	}

	th, ok, err := s.Store.Thread(ctx, o.Thread)
	if err != nil || !ok {
		return err
	}

	now := s.Now()
	return s.Store.Update(ctx, "noting that a message may be there twice", func(tx *store.Tx) error {
		return ScheduleDuplicateSearch(ctx, tx, o.Thread, newDuplicateSearch(o, th), now)
	})
}

// newDuplicateSearch says what copies of a message look like.
func newDuplicateSearch(o store.Out, th store.Thread) DuplicateSearch {
	return DuplicateSearch{Channel: cmp.Or(th.Channel, th.Lane), Seq: o.Seq, Kind: o.Kind, Since: findSearchStart(o), InChannel: o.Kind == store.KindReply && !isThreaded(o)}
}

// ScheduleDuplicateSearch has copies looked for after a while.
func ScheduleDuplicateSearch(ctx context.Context, tx *store.Tx, thread string, w DuplicateSearch, now time.Time) error {
	body, err := json.Marshal(w)
	if err != nil {
		return fmt.Errorf("encoding a search for duplicates: %w", err)
	}
	_, err = tx.Enqueue(ctx, store.Out{Lane: "twin " + w.Channel, Thread: thread, Kind: store.KindDuplicateSearch, Body: body, Created: now, Due: now.Add(duplicateSearchDelay)})
	return err
}

// removeDuplicates leaves the copy that the thread hangs on, and of a reply the first one.
func (s *Sender) removeDuplicates(ctx context.Context, o store.Out) error {
	var w DuplicateSearch
	slackHas, can := s.Poster.(DuplicateFinder)
	th, ok, err := s.Store.Thread(ctx, o.Thread)
	if err != nil {
		return err
	}

	if !can || !ok || json.Unmarshal(o.Body, &w) != nil {
		return s.drop(ctx, o, "no_thread", nil)
	}

	if w.Kind == store.KindEdit || w.Kind == store.KindEditDetails {
		return s.Store.Update(ctx, "having a message written again", func(tx *store.Tx) error {
			it, err := s.Inbox.NewItem(inbox.Refresh, RepostEvent{o.Thread})
			return errors.Join(err, tx.Put(ctx, it), tx.Drop(ctx, o.Seq))
		})
	}

	p := slack.Post{Channel: w.Channel, IncidentID: o.Thread, Seq: w.Seq}
	if w.Kind != store.KindRoot && !w.InChannel {
		p.ThreadTS = th.RootTS
	}

	call, cancel := context.WithTimeout(ctx, workspace.CallTimeout)
	defer cancel()

	copies, err := slackHas.Copies(call, p, w.Since)
	var retry *slack.RetryError
	if errors.As(err, &retry) {
		if s.Now().Sub(o.Created) < duplicateSearchFor {
			return s.later(ctx, o, max(retry.After, duplicateSearchDelay), false)
		}
		s.Log.Warn("a message may be there twice, and the search for it is given up", "incident_id", o.Thread, "kind", w.Kind, "error", err)
	}

	slices.SortFunc(copies, func(a, b slack.Posted) int { return strings.Compare(a.TS, b.TS) })

	// An edit gives a message a new number, so the one in use may not be among them.
	keep := map[string]string{store.KindRoot: th.RootTS, store.KindDetails: th.DetailsTS}[w.Kind]
	for _, c := range copies {
		if keep == "" {
			keep = c.TS
		}
		if c.TS == keep {
			continue
		}
		if !s.Store.Leads() {
			return nil // another replica knows which one is in use
		}

		if err := slackHas.Delete(call, c.Channel, c.TS); err != nil && !errors.Is(err, slack.ErrGone) {
			s.Log.Warn("a message is there twice and could not be removed", "incident_id", o.Thread, "error", err)
			continue
		}

		s.count(o, "removed")
		s.Log.Info("a message was there twice, and one is removed", "incident_id", o.Thread, "kind", w.Kind)
	}

	return s.Store.Update(ctx, "ending a search for duplicates", func(tx *store.Tx) error { return tx.Drop(ctx, o.Seq) })
}

// Overtaken is a message that was under way while another replica took over.
type Overtaken struct {
	Thread string          `json:"thread"`
	Search DuplicateSearch `json:"twin"`
}

// tellOvertaken says that a message may reach Slack although another replica works: that
// one may send it too, and an edit may bring back what was there before.
func (s *Sender) tellOvertaken(o store.Out, th store.Thread, err error) {
	var retry *slack.RetryError
	if !s.IsShared() || errors.Is(err, slack.ErrLate) || (errors.As(err, &retry) && !retry.Ambiguous) {
		return // nobody took over, or it was not sent
	}

	s.Log.Warn("a message was under way while another replica took over", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind)
	for !s.Loops.Stopping(s.Loops.Context()) {
		ctx, cancel := context.WithTimeout(s.Loops.Context(), 10*time.Second)
		err := s.Inbox.Append(ctx, inbox.Overtaken, Overtaken{o.Thread, newDuplicateSearch(o, th)})
		cancel()

		if err == nil {
			return
		}

		s.Loops.Sleep(s.Loops.Context(), time.Second, nil)
	}
}
