package outbox

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Outgoing is the body of an outbox row.
type Outgoing struct {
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
	Gist card.Gist `json:"gist,omitzero"`
}

// Encode returns the body of an outbox row.
func Encode(out Outgoing) ([]byte, error) {
	body, err := json.Marshal(out)
	if err != nil {
		return nil, fmt.Errorf("encoding a message: %w", err)
	}
	return body, nil
}

// PostLane is the lane of a channel's posts. They don't wait for its edits, because Slack limits them apart.
func PostLane(channel string) string { return "post " + channel }

func editLane(channel string) string { return "edit " + channel }

// AnswerLane is the lane of one answer, which waits for nobody.
func AnswerLane(person string) string { return "answer " + person }

// KindLane is the lane in which a row of this kind waits for a channel.
func KindLane(kind, ch string) string {
	if kind == store.KindEdit || kind == store.KindEditDetails {
		return editLane(ch)
	}
	return PostLane(ch)
}

// ReplyTo addresses an answer: to the person alone, or, since a mention has no
// response URL, into its thread.
func ReplyTo(url, channel, thread string, m playbooks.Message) Outgoing {
	if url != "" {
		return Outgoing{URL: url, Message: m}
	}
	m.Buttons = WithoutShare(m.Buttons)
	return Outgoing{Channel: channel, ThreadTS: thread, Message: m}
}

// WithoutShare leaves the buttons that an answer has which everybody sees already.
func WithoutShare(buttons []playbooks.Button) []playbooks.Button {
	return slices.DeleteFunc(slices.Clone(buttons), func(b playbooks.Button) bool { return b.Action == playbooks.ActionShare })
}

// RankLast is for what can wait until nothing else does.
const RankLast = 3

// Rank puts what waits for Slack in order: endings and the worst first.
func Rank(st incident.State) int {
	if st.Phase != incident.Firing && st.Phase != incident.Partly {
		return 0
	}

	by := 1
	if len(st.Alerts) > 0 {
		by = 3 - inspect.WorstFirst(st.Alerts)[0].Rank()
	}

	if st.Cause().Urgency == diagnose.ActNow {
		by = 0
	}

	return by
}
