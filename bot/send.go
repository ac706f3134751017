package bot

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	// sendTimeout bounds one call, the wait for Slack's rate limit included.
	sendTimeout = 90 * time.Second
	minPause    = time.Second
	// maxPause is short, since messages are wanted as soon as Slack is back.
	maxPause = 15 * time.Second
	// shortenFrom is the attempt from which a message that a proxy stops is also tried as
	// one line: the proxy may object to its size, or to a shell command in it.
	shortenFrom = 4
)

// outgoing is the body of an outbox row.
type outgoing struct {
	Message   playbooks.Message `json:"message"`
	Broadcast bool              `json:"broadcast,omitempty"`
	// Unthreaded is a reply that goes into the channel, since its thread takes none.
	Unthreaded bool `json:"unthreaded,omitempty"`
	// URL and Options are for answers. The URL is a credential for 30 minutes.
	URL     string                `json:"url,omitempty"`
	Options slack.ResponseOptions `json:"options,omitzero"`
	// Channel is where an answer goes when its URL is used up, "" = nowhere. Without
	// a URL it goes into the channel's thread ThreadTS.
	Channel  string `json:"channel,omitempty"`
	ThreadTS string `json:"thread_ts,omitempty"`
	// Instead is the URL for a private answer where the bot isn't in the channel.
	Instead string `json:"instead,omitempty"`
	// Over names what has ended, in a message that lists it.
	Over []string `json:"over,omitempty"`
	// Received is when the webhook came, for the time to the root.
	Received time.Time `json:"received,omitzero"`
	// Gist is set for a card.
	Gist gist `json:"gist,omitzero"`
}

func encode(out outgoing) ([]byte, error) {
	body, err := json.Marshal(out)
	if err != nil {
		return nil, fmt.Errorf("encoding a message: %w", err)
	}
	return body, nil
}

// Lanes: posts and edits of a channel do not wait for each other, because Slack
// limits them apart; answers wait for nobody.
func postLane(channel string) string  { return "post " + channel }
func editLane(channel string) string  { return "edit " + channel }
func answerLane(person string) string { return "answer " + person }

func kindLane(kind, ch string) string {
	if kind == store.KindEdit || kind == store.KindEditDetails {
		return editLane(ch)
	}
	return postLane(ch)
}

// send sends what is due: one goroutine per lane that has something, so that a
// channel that Slack holds up holds up nobody else.
func (s *Server) send(ctx context.Context) {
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
		case <-s.wakeSend:
		case <-time.After(s.untilDue(ctx)):
		case <-s.quit:
		case <-ctx.Done():
		}
		if s.stopping(ctx) {
			for range busy {
				<-ended
			}
			return
		}
	}
}

func (s *Server) dueLanes(ctx context.Context) []string {
	lanes, err := s.store.Lanes(ctx, s.deps.Now())
	if err != nil {
		s.metrics.storeError(err)
		s.deps.Log.Error("the outbox could not be read", "error", err)
	}
	return lanes
}

// untilDue is how long nothing becomes due, at most a second.
func (s *Server) untilDue(ctx context.Context) time.Duration {
	now := s.deps.Now()
	due, ok, err := s.store.NextDue(ctx, now)
	if err != nil || !ok {
		return time.Second
	}
	return min(max(due.Sub(now), time.Millisecond), time.Second)
}

func (s *Server) sendLane(ctx context.Context, lane string) {
	for !s.stopping(ctx) {
		o, ok, err := s.store.Next(ctx, lane, s.deps.Now())
		if err != nil {
			s.metrics.storeError(err)
			s.deps.Log.Error("the outbox could not be read", "error", err)
			return
		}
		if !ok {
			return
		}
		if err := s.sendRow(ctx, o); err != nil {
			s.noteFailedWrite(err)
			s.deps.Log.Error("a message could not be booked", "seq", o.Seq, "reason", storeReason(err), "error", err)
			s.sleep(ctx, time.Second, nil)
			return
		}
	}
}

// sendRow sends one row. The error is the store's only: what Slack says is
// booked in the row.
func (s *Server) sendRow(ctx context.Context, o store.Out) error {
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
func (s *Server) intend(ctx context.Context, o store.Out) (out store.Out, ok bool, err error) {
	err = s.store.Update(ctx, "writing an intent", func(tx *store.Tx) (err error) {
		out, ok, err = tx.Intend(ctx, o.Seq, s.deps.Now())
		return err
	})
	return out, ok, err
}

func (s *Server) sendMessage(ctx context.Context, o store.Out) error {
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
	call, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	posted, err := s.deps.Poster.Send(call, p)
	if errors.Is(err, slack.ErrIntercepted) && o.Attempt >= shortenFrom {
		p, posted, err = s.sendShortened(call, p)
	}
	if !s.store.Leads() || ctx.Err() != nil && err != nil {
		s.tellOvertaken(o, th, err)
		return nil // the intent stands, the next one searches
	}
	s.noteAttempt(th.Lane, err)
	if err == nil {
		s.authBad.Store(false)
		s.count(o, "ok")
		s.shown.put(p)
		s.metrics.postDelay.WithLabelValues(o.Kind).Observe(max(0, s.deps.Now().Sub(o.Wanted).Seconds()))
		return s.sent(ctx, o, th, posted)
	}
	return s.refused(ctx, o, th, err)
}

// uprooted says that what a row changes or stands under isn't there.
func uprooted(kind string, th store.Thread) bool {
	return kind != store.KindRoot && th.RootTS == "" || kind == store.KindEditDetails && th.DetailsTS == ""
}

// compose builds what is sent; ok is false when the row has nowhere to go any more.
func (s *Server) compose(ctx context.Context, o store.Out) (p slack.Post, th store.Thread, ok bool, err error) {
	var body outgoing
	if err := json.Unmarshal(o.Body, &body); err != nil {
		s.deps.Log.Error("a message could not be read and was dropped", "seq", o.Seq, "error", err)
		return p, th, false, nil
	}
	th, ok, err = s.store.Thread(ctx, o.Thread)
	if err != nil || !ok {
		return p, th, false, err
	}
	p = slack.Post{Channel: th.Channel, Message: body.Message, IncidentID: o.Thread, Seq: o.Seq, Broadcast: body.Broadcast, May: s.store.Leads}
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
		p.ThreadTS, p.UpdateTS = th.RootTS, th.DetailsTS
	}
	if o.Kind == store.KindRoot || o.Kind == store.KindEdit {
		p.Message = s.decorate(p.Message, th, s.late(o))
	}
	return p, th, true, nil
}

// late is how long a root has been due; edits are not news.
func (s *Server) late(o store.Out) time.Duration {
	if o.Kind != store.KindRoot {
		return 0
	}
	return s.deps.Now().Sub(o.Wanted)
}

// sent books a message that arrived.
func (s *Server) sent(ctx context.Context, o store.Out, th store.Thread, posted slack.Posted) error {
	if !posted.Threaded && isThreaded(o) {
		return s.stray(ctx, o, th, posted)
	}
	var body outgoing
	if o.Kind == store.KindRoot || o.Kind == store.KindEdit {
		_ = json.Unmarshal(o.Body, &body) // what can't be read has no gist
	}
	return s.store.Update(ctx, "booking a message", func(tx *store.Tx) error {
		now, ok, err := tx.Thread(ctx, th.ID)
		if err != nil {
			return err
		}
		if ok && now.RootTS == th.RootTS && now.Lane == th.Lane { // else it has moved meanwhile
			switch o.Kind {
			case store.KindRoot:
				now.RootTS, now.Channel, now.Roots = posted.TS, posted.Channel, now.Roots+1
				now.Gist, now.Replaced = body.Gist.encode(), time.Time{}
				if late := s.late(o); late >= s.cfg().LateAfter {
					now.Late = late
				}
				if now.Reason != "" && now.Previous == "" {
					s.metrics.fallbacks.Inc()
				}
			case store.KindEdit:
				if now.Replaced.IsZero() { // else the root isn't the newest card
					now.Gist = body.Gist.encode()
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
func (s *Server) rooted(o store.Out, body outgoing) {
	if o.Kind == store.KindRoot && !body.Received.IsZero() {
		s.metrics.rootSeconds.Observe(s.deps.Now().Sub(body.Received).Seconds())
		s.deps.Log.Info("root posted", "incident_id", o.Thread, "after_ms", s.deps.Now().Sub(body.Received).Milliseconds())
	}
}

func (s *Server) drop(ctx context.Context, o store.Out, why string, err error) error {
	s.count(o, "dropped")
	s.deps.Log.Error("a message was dropped", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind, "reason", why, "error", err)
	return s.store.Update(ctx, "dropping a message", func(tx *store.Tx) error { return tx.Drop(ctx, o.Seq) })
}

func (s *Server) later(ctx context.Context, o store.Out, wait time.Duration, maybe bool) error {
	due := s.deps.Now().Add(max(wait, minPause))
	return s.store.Update(ctx, "putting a message off", func(tx *store.Tx) error { return tx.Later(ctx, o.Seq, due, maybe) })
}

// pause doubles with each attempt.
func pause(attempt int) time.Duration {
	return min(maxPause, minPause<<min(max(attempt-1, 0), 10))
}

func (s *Server) count(o store.Out, result string) {
	s.metrics.posts.WithLabelValues(o.Kind, result).Inc()
}

// shown remembers what was last written into each message, as a hash, so that an
// edit that changes nothing is not sent: edits are few in Slack (about 50 a
// minute for a workspace). After a restart each message may be edited once for
// nothing.
type shown struct {
	mu   sync.Mutex
	last map[string][sha256.Size]byte
}

func newShown() *shown {
	return &shown{last: map[string][sha256.Size]byte{}}
}

// same reports whether an edit would change nothing.
func (m *shown) same(p slack.Post) bool {
	if p.UpdateTS == "" {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	last, known := m.last[p.Channel+" "+p.UpdateTS]
	return known && last == hashed(p.Message)
}

// put remembers an edit that Slack has taken.
func (m *shown) put(p slack.Post) {
	if p.UpdateTS == "" {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last[p.Channel+" "+p.UpdateTS] = hashed(p.Message)
}

// forget is called now and then, so that the memory does not grow for ever.
func (m *shown) forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.last)
}

func hashed(m playbooks.Message) [sha256.Size]byte {
	all, err := json.Marshal(m)
	if err != nil {
		return [sha256.Size]byte{}
	}
	return sha256.Sum256(all)
}
