package bottest

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Message is one message in the tiny Slack.
type Message struct {
	in                  *TinySlack
	Channel, TS, Thread string
	broadcast, Deleted  bool
	Post                slack.Post
	Edits               int
}

// TinySlack keeps messages and can be told to fail. It outlives servers, as
// Slack does.
type TinySlack struct {
	mu       sync.Mutex
	n        int
	Messages []*Message
	Answers  []answered
	// before is asked before each call takes effect, after once it has.
	Before, After func(p slack.Post) error
	History       error
	Calls         []string
}

type answered struct {
	URL     string
	Message richtext.Message
	Options slack.ResponseOptions
}

// Send takes a message the way the contract says.
func (s *TinySlack) Send(ctx context.Context, p slack.Post) (slack.Posted, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Calls = append(s.Calls, KindOfPost(p))
	if s.Before != nil {
		if err := s.Before(p); err != nil {
			return slack.Posted{}, err
		}
	}
	posted, err := s.Apply(p)
	if err == nil && s.After != nil {
		err = s.After(p)
	}
	if err == nil {
		err = ctx.Err()
	}
	return posted, err
}

// KindOfPost names what a post does, for the list of calls.
func KindOfPost(p slack.Post) string {
	switch {
	case p.UpdateTS != "":
		return "edit"
	case p.ThreadTS != "":
		return "reply"
	}
	return "root"
}

// Apply posts or edits a message.
func (s *TinySlack) Apply(p slack.Post) (slack.Posted, error) {
	if p.UpdateTS != "" {
		m := s.find(p.UpdateTS)
		if m == nil || m.Deleted || m.Channel != p.Channel {
			return slack.Posted{}, slack.ErrGone
		}
		m.Post.Message, m.Post.Seq = p.Message, p.Seq
		m.Edits++
		return slack.Posted{Channel: m.Channel, TS: m.TS, Threaded: m.Thread != ""}, nil
	}
	s.n++
	m := &Message{in: s, Channel: ChannelID(p.Channel), TS: fmt.Sprintf("%d.%06d", time.Now().Unix(), s.n), broadcast: p.Broadcast, Post: p}
	if card := s.find(p.ThreadTS); card != nil && !card.Deleted {
		m.Thread = p.ThreadTS
	}
	s.Messages = append(s.Messages, m)
	return slack.Posted{Channel: m.Channel, TS: m.TS, Threaded: m.Thread != ""}, nil
}

// ChannelID is the id with which Slack answers where a name went in.
func ChannelID(channel string) string { return strings.Replace(channel, "#", "C-", 1) }

func (s *TinySlack) find(ts string) *Message {
	for _, m := range s.Messages {
		if m.TS == ts && ts != "" {
			return m
		}
	}
	return nil
}

// Find searches by metadata.
func (s *TinySlack) Find(_ context.Context, p slack.Post, since time.Time) (slack.Posted, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Calls = append(s.Calls, "find")
	if s.History != nil {
		return slack.Posted{}, false, s.History
	}
	for _, m := range s.Messages {
		var sec int64
		_, _ = fmt.Sscanf(m.TS, "%d.", &sec)
		if m.Post.IncidentID == p.IncidentID && m.Post.Seq == p.Seq && sec >= since.Unix() {
			return slack.Posted{Channel: m.Channel, TS: m.TS, Threaded: m.Thread != ""}, true, nil
		}
	}
	return slack.Posted{}, false, nil
}

// Copies finds all that one post became.
func (s *TinySlack) Copies(_ context.Context, p slack.Post, _ time.Time) ([]slack.Posted, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Calls = append(s.Calls, "copies")
	var out []slack.Posted
	for _, m := range s.Messages {
		if m.Post.IncidentID == p.IncidentID && m.Post.Seq == p.Seq && !m.Deleted {
			out = append(out, slack.Posted{Channel: m.Channel, TS: m.TS, Threaded: m.Thread != ""})
		}
	}
	return out, s.History
}

// Delete removes a message.
func (s *TinySlack) Delete(_ context.Context, _, ts string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.find(ts)
	if m == nil {
		return slack.ErrGone
	}
	m.Deleted = true
	return nil
}

// Respond keeps an answer.
func (s *TinySlack) Respond(_ context.Context, url string, m richtext.Message, o slack.ResponseOptions) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if strings.HasPrefix(url, "used") {
		return slack.ErrGone
	}
	s.Answers = append(s.Answers, answered{url, m, o})
	return nil
}

// Thread prints the messages that are there: cards, and their replies indented.
func (s *TinySlack) Thread() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var b strings.Builder
	for _, m := range s.Messages {
		if m.Deleted {
			continue
		}
		if m.Thread != "" {
			b.WriteString("  ")
			if m.broadcast {
				b.WriteString("! ")
			}
		}
		b.WriteString(Title(m.Post.Message))
		b.WriteString("\n")
	}
	return b.String()
}

// Title is a message in one line.
func Title(m richtext.Message) string {
	switch {
	case len(m.Title) == 0 && len(m.Details) > 0:
		return m.Details[0].Title
	case len(m.Title) == 0:
		return m.Text
	}
	return m.Title.String()
}

// Cards returns the messages that begin a thread.
func (s *TinySlack) Cards() []*Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []*Message
	for _, m := range s.Messages {
		if m.Thread == "" && !m.Deleted {
			out = append(out, m)
		}
	}
	return out
}

// Set changes it while the server runs.
func (s *TinySlack) Set(do func(*TinySlack)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do(s)
}

// Shown returns what the message says now. The bot may be editing it.
func (m *Message) Shown() richtext.Message {
	m.in.mu.Lock()
	defer m.in.mu.Unlock()
	return m.Post.Message
}
