package outbox

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	// searchBack is how far before the intent a lost message is searched for:
	// our clock and Slack's differ.
	searchBack = 60 * time.Second
	// blindWait is how long a message that may have arrived is left alone when
	// the history may not be read.
	blindWait = 10 * time.Second
	// settled is how old an attempt has to be before "not found" is believed: Slack may
	// still be busy with it.
	settled = 15 * time.Second
	// searchFor is how long after an attempt a search that fails may hold a message back. A second
	// copy does less harm than none, and is removed later.
	searchFor = time.Minute
	// maxRoots bounds how often a deleted root is posted again.
	maxRoots = 5
)

// refused decides what an error means for a row.
func (s *Sender) refused(ctx context.Context, o store.Out, th store.Thread, err error) error {
	var retry *slack.RetryError
	switch {
	case errors.As(err, &retry):
		s.count(o, "retry")
		return s.later(ctx, o, max(retry.After, pause(o.Attempt)), retry.Ambiguous)
	case errors.Is(err, slack.ErrGone):
		s.count(o, "gone")
		return s.gone(ctx, o, th)
	case errors.Is(err, slack.ErrEditClosed):
		s.count(o, "edit_closed")
		return s.replyInsteadOfEditing(ctx, o)
	case errors.Is(err, slack.ErrNoThreads) && isThreaded(o):
		s.count(o, "no_threads")
		return s.unthread(ctx, o, th)
	case errors.Is(err, slack.ErrChannel):
		s.count(o, "channel")
		return s.reroute(ctx, o, th, err)
	case errors.Is(err, slack.ErrAuth):
		s.count(o, "auth")
		s.Workspace.SetTokenRefused(true)
		s.Log.Error("slack refuses the token; messages wait", "incident_id", o.Thread, "seq", o.Seq, "error", err)
		return s.later(ctx, o, max(30*time.Second, pause(o.Attempt)), false)
	case errors.Is(err, slack.ErrRefused):
		s.count(o, "refused")
		return s.unspeakable(ctx, o, err)
	}

	s.count(o, "unknown")
	s.Log.Error("a message was not sent, trying again", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind, "error", err)

	return s.later(ctx, o, pause(o.Attempt), true)
}

// lookForLost searches for a message whose answer was lost before it is sent
// again. done is true when there is nothing more to do now.
func (s *Sender) lookForLost(ctx context.Context, o store.Out) (done bool, err error) {
	if o.Kind == store.KindRespond {
		s.Metrics.Duplicates.Inc()
		return false, nil
	}

	p, th, ok, err := s.compose(ctx, o)
	if err != nil || !ok {
		return false, err
	}

	find, cancel := context.WithTimeout(ctx, searchFor)
	defer cancel()

	posted, found, findErr := s.Poster.Find(find, p, findSearchStart(o))
	if ctx.Err() != nil {
		return true, nil
	}

	var retry *slack.RetryError
	left := o.Intent.Add(searchFor).Sub(s.Now())
	switch {
	case found && findErr == nil:
		s.count(o, "found")
		s.Log.Info("a message whose answer was lost was found", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind)
		return true, s.sent(ctx, o, th, posted)
	case findErr == nil && o.Intent.Add(settled).After(s.Now()):
		return true, s.later(ctx, o, o.Intent.Add(settled).Sub(s.Now()), true)
	case findErr == nil:
		return false, nil
	case errors.As(findErr, &retry) && errors.Is(findErr, slack.ErrUnreachable): // a post wouldn't get there either
		return true, s.later(ctx, o, retry.After, true)
	case left <= 0:
	case errors.As(findErr, &retry):
		return true, s.later(ctx, o, min(retry.After, left), true)
	case errors.Is(findErr, slack.ErrAuth) && !errors.Is(findErr, slack.ErrNoHistory):
		return true, s.later(ctx, o, min(pause(o.Attempt), left), true)
	}

	if wait := o.Intent.Add(blindWait).Sub(s.Now()); wait > 0 {
		return true, s.later(ctx, o, wait, true)
	}

	s.Metrics.Duplicates.Inc()
	s.Log.Warn("a message is sent again although it may have arrived", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind, "error", findErr)

	return false, nil
}

// findSearchStart returns the time from which a message may be in Slack. Any of its attempts may have arrived, and only
// the last is dated.
func findSearchStart(o store.Out) time.Time {
	if o.Attempt > 1 && o.Created.Before(o.Intent) {
		return o.Created.Add(-searchBack)
	}
	return o.Intent.Add(-searchBack)
}

// unspeakable: Slack refuses the payload. The text alone goes out once; after
// that the row is dropped, loudly. An open incident's root comes back by WatchRoots.
func (s *Sender) unspeakable(ctx context.Context, o store.Out, cause error) error {
	var body Outgoing
	if json.Unmarshal(o.Body, &body) != nil {
		return s.drop(ctx, o, "refused", cause)
	}

	body.Message = shortenMessage(body.Message)
	plain, err := Encode(body)
	if err != nil {
		return err
	}

	if bytes.Equal(plain, o.Body) {
		return s.drop(ctx, o, "refused", cause)
	}

	s.Log.Error("slack refuses a message, its text alone is sent", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind, "error", cause)
	return s.Store.Update(ctx, "shortening a message", func(tx *store.Tx) error {
		if err := tx.Rewrite(ctx, o.Seq, plain); err != nil {
			return err
		}
		return tx.Later(ctx, o.Seq, s.Now(), false)
	})
}

// shortenMessage leaves a message's one line of text, its small print and its buttons.
func shortenMessage(m playbooks.Message) playbooks.Message {
	m.Title, m.Subject, m.Summary, m.Before, m.Also = nil, nil, playbooks.Parted(m.Text), nil, nil
	m.Next = nil
	m.Command = ""
	m.Avoid = nil
	m.Own = nil
	m.Details = nil
	return m
}

// sendShortened gets a message past a proxy that stops it for its content. It returns the
// post as Slack shows it.
func (s *Sender) sendShortened(ctx context.Context, whole slack.Post) (slack.Post, slack.Posted, error) {
	short := whole
	short.Message = shortenMessage(whole.Message)
	posted, err := s.Poster.Send(ctx, short)
	if err != nil {
		return short, posted, err
	}

	// The proxy may just as well have stopped everything, until this moment.
	whole.Channel = posted.Channel
	whole.UpdateTS = posted.TS
	if _, err := s.Poster.Send(ctx, whole); err == nil {
		return whole, posted, nil
	}

	s.Log.Warn("a proxy stops a message for its content or size, its text alone was sent", "incident_id", whole.IncidentID, "seq", whole.Seq)
	return short, posted, nil
}

// gone: the message to edit, or the root to reply to, was deleted.
func (s *Sender) gone(ctx context.Context, o store.Out, th store.Thread) error {
	switch o.Kind {
	case store.KindRoot:
		return s.later(ctx, o, pause(o.Attempt), false)
	case store.KindEditDetails:
		return s.detailsGone(ctx, o, th)
	}
	return s.rootGone(ctx, o, th, o.Kind != store.KindEdit)
}

// detailsGone posts the evidence anew. If the whole thread is gone, that post
// will tell.
func (s *Sender) detailsGone(ctx context.Context, o store.Out, th store.Thread) error {
	return s.Store.Update(ctx, "replacing deleted details", func(tx *store.Tx) error {
		now, ok, err := tx.Thread(ctx, th.ID)
		if err != nil || !ok {
			return err
		}

		if now.DetailsTS == th.DetailsTS {
			now.DetailsTS = ""
			if err := tx.SaveThread(ctx, now); err != nil {
				return err
			}

			if _, err := tx.Enqueue(ctx, store.Out{
				Lane: PostLane(now.Lane), Thread: o.Thread, Kind: store.KindDetails, Body: o.Body, Created: s.Now(), Due: s.Now(),
			}); err != nil {
				return err
			}
		}

		return tx.Drop(ctx, o.Seq)
	})
}

// rootGone has the root posted anew, once per deleted root. keep says whether
// the row is to follow into the new thread.
func (s *Sender) rootGone(ctx context.Context, o store.Out, th store.Thread, keep bool) error {
	return s.Store.Update(ctx, "replacing a deleted root", func(tx *store.Tx) error {
		now, ok, err := tx.Thread(ctx, th.ID)
		if err != nil || !ok {
			return err
		}

		if now.RootTS == th.RootTS && now.RootTS != "" {
			if now.Roots >= maxRoots {
				s.Log.Error("the root was deleted again and again and is not posted any more", "incident_id", th.ID)
				return tx.Drop(ctx, o.Seq)
			}

			s.Metrics.Recreated.Inc()
			s.Log.Warn("the root is gone and is posted again", "incident_id", th.ID)
			if err := s.anew(ctx, tx, now, now.RootTS); err != nil {
				return err
			}
		}

		if keep {
			return tx.Later(ctx, o.Seq, s.Now(), false)
		}

		return tx.Drop(ctx, o.Seq)
	})
}

// stray: a reply landed in the channel, because its root is gone. It is taken
// away if the poster can, and then follows into the new thread; otherwise it
// stays where everybody can read it. It is never sent to the same place again.
func (s *Sender) stray(ctx context.Context, o store.Out, th store.Thread, posted slack.Posted) error {
	s.count(o, "stray")
	removed := false
	if d, ok := s.Poster.(Deleter); ok {
		call, cancel := context.WithTimeout(ctx, workspace.CallTimeout)
		defer cancel()

		err := d.Delete(call, posted.Channel, posted.TS)
		if removed = err == nil; err != nil {
			s.Log.Warn("a stray reply could not be removed", "incident_id", o.Thread, "error", err)
		}
	}

	return s.rootGone(ctx, o, th, removed && o.Kind == store.KindReply)
}

// anew forgets a thread's messages and asks the worker to post them again: it
// alone knows the state.
func (s *Sender) anew(ctx context.Context, tx *store.Tx, th store.Thread, previous string) error {
	th.Previous = previous
	th.RootTS = ""
	th.DetailsTS = ""

	if err := tx.SaveThread(ctx, th); err != nil {
		return err
	}

	for _, kind := range []string{store.KindEdit, store.KindEditDetails, store.KindDetails} {
		if err := tx.DropKind(ctx, th.ID, kind); err != nil {
			return err
		}
	}

	it, err := s.Inbox.NewItem(inbox.Repost, RepostEvent{th.ID})
	if err != nil {
		return err
	}

	return tx.Put(ctx, it)
}

// RepostEvent asks the worker to write an incident's messages again.
type RepostEvent struct {
	Incident string `json:"incident"`
}
