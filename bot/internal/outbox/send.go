package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	minPause = time.Second
	// maxPause is short, since messages are wanted as soon as Slack is back.
	maxPause = 15 * time.Second
	// shortenFrom is the attempt from which a message that a proxy stops is also tried as
	// one line: the proxy may object to its size, or to a shell command in it.
	shortenFrom = 4
)

// Run sends what is due: one goroutine per lane that has something, so that a
// channel that Slack holds up holds up nobody else.
func (s *Sender) Run(ctx context.Context) {
	busy := map[string]bool{}
	ended := make(chan string)
	for {
		for _, lane := range s.dueLanes(ctx) {
			if busy[lane] {
				continue
			}
			busy[lane] = true
			go func() { s.sendLane(ctx, lane); ended <- lane }()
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

func (s *Sender) dueLanes(ctx context.Context) []string {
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

func (s *Sender) sendLane(ctx context.Context, lane string) {
	for !s.Loops.Stopping(ctx) {
		o, ok, err := s.Store.Next(ctx, lane, s.Now())
		if err != nil {
			s.Metrics.CountStoreError(err)
			s.Log.Error("the outbox could not be read", "error", err)
			return
		}

		if !ok {
			return
		}

		if err := s.sendRow(ctx, o); err != nil {
			s.StoreHealth.NoteFailedWrite(err)
			s.Log.Error("a message could not be booked", "seq", o.Seq, "reason", metrics.StoreReason(err), "error", err)
			s.Loops.Sleep(ctx, time.Second, nil)
			return
		}
	}
}

// sendRow sends one row. The error is the store's only: what Slack says is
// booked in the row.
func (s *Sender) sendRow(ctx context.Context, o store.Out) error {
	if o.Kind == store.KindDuplicateSearch {
		return s.removeDuplicates(ctx, o)
	}

	if o.Maybe && o.Kind != store.KindEdit && o.Kind != store.KindEditDetails {
		done, err := s.lookForLost(ctx, o)
		if err != nil || done {
			return err
		}

		if err := s.expectDuplicate(ctx, o); err != nil {
			return err
		}
	}

	out, ok, err := s.intend(ctx, o)
	if err != nil || !ok {
		return err
	}

	if out.Kind == store.KindRespond {
		return s.respond(ctx, out)
	}

	return s.sendMessage(ctx, out)
}

// intend writes down that a row is about to be sent. After that commit, and
// before the answer, a crash leaves a row that may have arrived.
func (s *Sender) intend(ctx context.Context, o store.Out) (out store.Out, ok bool, err error) {
	err = s.Store.Update(ctx, "writing an intent", func(tx *store.Tx) (err error) {
		out, ok, err = tx.Intend(ctx, o.Seq, s.Now())
		return err
	})
	return out, ok, err
}

func (s *Sender) sendMessage(ctx context.Context, o store.Out) error {
	p, th, ok, err := s.compose(ctx, o)
	if err != nil {
		return err
	}

	if !ok {
		return s.drop(ctx, o, "no_thread", nil)
	}

	if uprooted(o.Kind, th) {
		// Another lane found the message gone since this row was picked. Sent now, it would
		// stand in the channel by itself; it waits for what is posted anew.
		return s.later(ctx, o, 0, false)
	}

	if s.shown.same(p) {
		s.count(o, "same")
		return s.sent(ctx, o, th, slack.Posted{Channel: p.Channel, TS: p.UpdateTS})
	}

	call, cancel := context.WithTimeout(ctx, workspace.CallTimeout)
	defer cancel()

	posted, err := s.Poster.Send(call, p)
	if errors.Is(err, slack.ErrIntercepted) && o.Attempt >= shortenFrom {
		p, posted, err = s.sendShortened(call, p)
	}

	if !s.Store.Leads() || (ctx.Err() != nil && err != nil) {
		s.tellOvertaken(o, th, err)
		return nil // the intent stands, the next one searches
	}

	s.noteAttempt(th.Lane, err)
	if err == nil {
		s.Workspace.SetTokenRefused(false)
		s.count(o, "ok")
		s.shown.put(p)
		s.Metrics.PostDelay.WithLabelValues(o.Kind).Observe(max(0, s.Now().Sub(o.Wanted).Seconds()))
		return s.sent(ctx, o, th, posted)
	}

	return s.refused(ctx, o, th, err)
}

// uprooted says that what a row changes or stands under isn't there.
func uprooted(kind string, th store.Thread) bool {
	return (kind != store.KindRoot && th.RootTS == "") || (kind == store.KindEditDetails && th.DetailsTS == "")
}

// compose builds what is sent; ok is false when the row has nowhere to go any more.
func (s *Sender) compose(ctx context.Context, o store.Out) (p slack.Post, th store.Thread, ok bool, err error) {
	var body Outgoing
	if err := json.Unmarshal(o.Body, &body); err != nil {
		s.Log.Error("a message could not be read and was dropped", "seq", o.Seq, "error", err)
		return p, th, false, nil
	}

	th, ok, err = s.Store.Thread(ctx, o.Thread)
	if err != nil || !ok {
		return p, th, false, err
	}

	p = slack.Post{Channel: th.Channel, Message: body.Message, IncidentID: o.Thread, Seq: o.Seq, Broadcast: body.Broadcast, May: s.Store.Leads}
	if p.Channel == "" {
		p.Channel = th.Lane
	}

	switch o.Kind {
	case store.KindReply, store.KindDetails:
		if !body.Unthreaded {
			p.ThreadTS = th.RootTS
		}
	case store.KindEdit:
		p.UpdateTS = th.RootTS
	case store.KindEditDetails:
		p.ThreadTS = th.RootTS
		p.UpdateTS = th.DetailsTS
	}

	if o.Kind == store.KindRoot || o.Kind == store.KindEdit {
		p.Message = s.decorate(p.Message, th, s.late(o))
	}

	return p, th, true, nil
}

// late is how long a root has been due; edits are not news.
func (s *Sender) late(o store.Out) time.Duration {
	if o.Kind != store.KindRoot {
		return 0
	}
	return s.Now().Sub(o.Wanted)
}

// sent books a message that arrived.
func (s *Sender) sent(ctx context.Context, o store.Out, th store.Thread, posted slack.Posted) error {
	if !posted.Threaded && isThreaded(o) {
		return s.stray(ctx, o, th, posted)
	}

	var body Outgoing
	if o.Kind == store.KindRoot || o.Kind == store.KindEdit {
		_ = json.Unmarshal(o.Body, &body) // what can't be read has no gist
	}

	return s.Store.Update(ctx, "booking a message", func(tx *store.Tx) error {
		now, ok, err := tx.Thread(ctx, th.ID)
		if err != nil {
			return err
		}

		if ok && now.RootTS == th.RootTS && now.Lane == th.Lane { // else it has moved meanwhile
			switch o.Kind {
			case store.KindRoot:
				now.RootTS = posted.TS
				now.Channel = posted.Channel
				now.Roots = now.Roots + 1
				now.Gist = body.Gist.Encode()
				now.Replaced = time.Time{}

				if late := s.late(o); late >= s.Config().LateAfter {
					now.Late = late
				}
				if now.Reason != "" && now.Previous == "" {
					s.Metrics.Fallbacks.Inc()
				}
			case store.KindEdit:
				if now.Replaced.IsZero() { // else the root isn't the newest card
					now.Gist = body.Gist.Encode()
				}
			case store.KindDetails:
				now.DetailsTS = posted.TS
			}

			if err := tx.SaveThread(ctx, now); err != nil {
				return err
			}
		}

		s.rooted(o, body)
		return tx.Sent(ctx, o)
	})
}

// rooted measures webhook → root.
func (s *Sender) rooted(o store.Out, body Outgoing) {
	if o.Kind == store.KindRoot && !body.Received.IsZero() {
		s.Metrics.RootSeconds.Observe(s.Now().Sub(body.Received).Seconds())
		s.Log.Info("root posted", "incident_id", o.Thread, "after_ms", s.Now().Sub(body.Received).Milliseconds())
	}
}

func (s *Sender) drop(ctx context.Context, o store.Out, why string, err error) error {
	s.count(o, "dropped")
	s.Log.Error("a message was dropped", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind, "reason", why, "error", err)
	return s.Store.Update(ctx, "dropping a message", func(tx *store.Tx) error { return tx.Drop(ctx, o.Seq) })
}

func (s *Sender) later(ctx context.Context, o store.Out, wait time.Duration, maybe bool) error {
	due := s.Now().Add(max(wait, minPause))
	return s.Store.Update(ctx, "putting a message off", func(tx *store.Tx) error { return tx.Later(ctx, o.Seq, due, maybe) })
}

// pause doubles with each attempt.
func pause(attempt int) time.Duration {
	return min(maxPause, minPause<<min(max(attempt-1, 0), 10))
}

func (s *Sender) count(o store.Out, result string) {
	s.Metrics.Posts.WithLabelValues(o.Kind, result).Inc()
}

// decorate adds what only the outbox knows: why it is in this channel, that it
// stands for a deleted message, and that it is late.
func (s *Sender) decorate(m playbooks.Message, th store.Thread, late time.Duration) playbooks.Message {
	var notes []playbooks.Rich
	if th.Reason != "" {
		notes = append(notes, playbooks.T(th.Reason))
	}

	if th.Previous != "" {
		notes = append(notes, playbooks.Rich{{Text: "Posted again, because the "}, {Text: "first message", URL: s.Workspace.Permalink(th.Channel, th.Previous)}, {Text: " was deleted."}})
	}
	if late = max(late, th.Late); late >= s.Config().LateAfter {
		notes = append(notes, playbooks.T(fmt.Sprintf("This message came %s late: Slack did not take it sooner.", late.Round(time.Second))))
	}
	if len(notes) > 0 {
		m.Footer = append(append([]playbooks.Rich{}, m.Footer...), notes...)
	}

	return m
}
