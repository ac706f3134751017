package outbox

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Outgoing is the body of an outbox row.
type Outgoing struct {
	Message   richtext.Message `json:"message"`
	Broadcast bool             `json:"broadcast,omitempty"`
	// Unthreaded is a reply that goes into the channel, since its thread takes none.
	Unthreaded bool `json:"unthreaded,omitempty"`
	// URL and Options are for answers. The URL is a credential for 30 minutes.
	URL     string                `json:"url,omitempty"`
	Options slack.ResponseOptions `json:"options,omitzero"`
	// Channel is where an answer goes when its URL is used up, "" = nowhere. Without
	// a URL it goes into the channel's thread ThreadTS, or with Options.InChannel into the channel.
	Channel  string `json:"channel,omitempty"`
	ThreadTS string `json:"thread_ts,omitempty"`
	// Instead is the URL for the answer where the bot isn't in the channel.
	Instead string `json:"instead,omitempty"`
	// Over names what has ended, in a message that lists it.
	Over []string `json:"over,omitempty"`
	// Received is when the webhook came, for the time to the card.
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
func KindLane(kind, channel string) string {
	if isEdit(kind) {
		return editLane(channel)
	}
	return PostLane(channel)
}

// isEdit reports whether a row of this kind changes a message that Slack already has.
func isEdit(kind string) bool { return kind == store.KindEdit || kind == store.KindEditDetails }

// isCard reports whether a row of this kind posts or edits a thread's card.
func isCard(kind string) bool { return kind == store.KindCard || kind == store.KindEdit }

// ReplyTo addresses an answer: to the person alone, or, since a mention has no
// response URL, into its thread.
func ReplyTo(url, channel, thread string, message richtext.Message) Outgoing {
	if url != "" {
		return Outgoing{URL: url, Message: message}
	}
	message.Buttons = WithoutShare(message.Buttons)
	return Outgoing{Channel: channel, ThreadTS: thread, Message: message}
}

// WithoutShare returns the buttons for an answer that everybody sees already: all but Share.
func WithoutShare(buttons []richtext.Button) []richtext.Button {
	isShare := func(button richtext.Button) bool { return button.Action == richtext.ActionShare }
	return slices.DeleteFunc(slices.Clone(buttons), isShare)
}

// RankLast is for what can wait until nothing else does.
const RankLast = 3

// Rank orders the messages that wait for Slack, lowest first: endings and the worst incidents go ahead.
func Rank(state incident.State) int {
	if state.Phase != incident.Firing && state.Phase != incident.Partly {
		return 0
	}

	rank := 1
	if firing, _ := state.Counts(); firing > 0 {
		rank = incident.WorstRank - state.FindWorstRank()
	}

	if state.Cause().Urgency == diagnose.ActNow {
		rank = 0
	}

	return rank
}

// RenderCard returns an incident's card with its gist, which is booked once Slack has taken the card.
func (s *Sender) RenderCard(state incident.State) Outgoing {
	message := s.Cards.Card(state)
	return Outgoing{Message: message, Gist: card.FindGist(state, message)}
}
