package slack

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Post is one thing to say: a new card (ThreadTS and UpdateTS empty), a reply
// (ThreadTS set), or an edit (UpdateTS set).
type Post struct {
	Channel  string `json:"channel"`
	ThreadTS string `json:"thread_ts,omitempty"`
	UpdateTS string `json:"update_ts,omitempty"`
	// Broadcast also shows a reply in the channel.
	Broadcast bool `json:"broadcast,omitempty"`
	// Outside keeps the bot out of a channel that it isn't in: then it is ErrChannel.
	Outside bool             `json:"outside,omitempty"`
	Message richtext.Message `json:"message"`
	// IncidentID and Seq go into the message metadata, so that a post whose
	// answer was lost can be found again. They name the post uniquely.
	IncidentID string `json:"incident_id"`
	Seq        int64  `json:"seq"`
	// May is asked at the last moment whether this is still to be sent; nil = yes.
	May func() bool `json:"-"`
	// Refused is told Slack's error if it refuses the blocks, before the message goes out in a simpler form. It may be nil.
	Refused func(code string) `json:"-"`
}

// Posted is where a message ended up.
type Posted struct {
	Channel string `json:"channel"`
	TS      string `json:"ts"`
	// Threaded is false when a reply landed in the channel because its card is
	// gone.
	Threaded bool `json:"threaded"`
}

// RetryError says that Slack asked to wait, or that the failure is passing.
// Ambiguous is true when the message may have been accepted all the same.
type RetryError struct {
	After     time.Duration
	Ambiguous bool
	Err       error
}

func (e *RetryError) Error() string {
	return fmt.Sprintf("slack can be tried again in %s: %v", e.After, e.Err)
}

// Unwrap returns the cause.
func (e *RetryError) Unwrap() error { return e.Err }

// ErrIntercepted is the cause of a RetryError when the answer is not one that Slack gives.
var ErrIntercepted = errors.New("a proxy or firewall answered in Slack's place")

// ErrUnreachable is the cause of a RetryError when no connection was made.
var ErrUnreachable = errors.New("no connection to Slack could be made")

// Errors that a retry does not fix. They wrap Slack's own error word.
var (
	// ErrGone: the message to edit, or the card to reply to, does not exist.
	ErrGone = errors.New("slack: the message is gone")
	// ErrChannel: the channel is unknown, archived, or the bot is not in it.
	ErrChannel = errors.New("slack: the channel cannot be posted to")
	// ErrNoThreads is the ErrChannel of a reply alone: threads are off, or this one is locked.
	ErrNoThreads = fmt.Errorf("%w in this thread", ErrChannel)
	// ErrEditClosed: the message is there, and too old for the workspace's limit on edits.
	ErrEditClosed = errors.New("slack: the message cannot be edited any more")
	// ErrAuth: the token is refused or lacks a scope.
	ErrAuth = errors.New("slack: the token is refused")
	// ErrRefused: Slack refused this payload.
	ErrRefused = errors.New("slack: the message was refused")
	// ErrLate: [Post.May] said no, and nothing was sent.
	ErrLate = errors.New("slack: it is not to be sent any more")
	// ErrNoHistory: the bot may not read the channel's history.
	ErrNoHistory = errors.New("slack: the history may not be read")
)

// Command is a slash command or a mention, after it was acknowledged.
type Command struct {
	// ID is the same for every delivery of the same command, and for an edit of a mention that
	// leaves its words as they were.
	ID          string `json:"id"`
	ChannelID   string `json:"channel_id"`
	ThreadTS    string `json:"thread_ts,omitempty"`
	UserID      string `json:"user_id"`
	UserName    string `json:"user_name,omitempty"`
	Text        string `json:"text"`
	ResponseURL string `json:"response_url,omitempty"`
	// MessageTS names a mention's message, whatever is edited in it.
	MessageTS string `json:"message_ts,omitempty"`
	// Question says that a mention ended with a question mark, which Text lacks. ToOthers says that it
	// mentions other people too, so that it may be meant for them.
	Question bool `json:"question,omitempty"`
	ToOthers bool `json:"to_others,omitempty"`
	// Attached holds the files and forwards of a mention, nil if it has none.
	Attached *Attached `json:"attached,omitempty"`
	// Trigger opens a form, within three seconds. A mention has none.
	Trigger string `json:"-"`
}

// Click is a pressed button, after it was acknowledged.
type Click struct {
	ID          string          `json:"id"`
	Action      richtext.Action `json:"action"`
	Value       string          `json:"value"`
	ChannelID   string          `json:"channel_id"`
	MessageTS   string          `json:"message_ts"`
	UserID      string          `json:"user_id"`
	UserName    string          `json:"user_name,omitempty"`
	ResponseURL string          `json:"response_url,omitempty"`
	// Trigger opens a form, within three seconds.
	Trigger string `json:"-"`
}

// Handler takes what people do in Slack. Its methods are called after the
// acknowledgement was sent, each in a goroutine of its own, and must be
// idempotent by ID: Slack delivers at least once.
type Handler interface {
	OnCommand(ctx context.Context, c Command)
	OnClick(ctx context.Context, c Click)
	OnSubmit(ctx context.Context, s Submission)
	OnShortcut(ctx context.Context, s Shortcut)
}
