package outbox

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Poster posts, edits and finds messages. Errors are those of package slack.
type Poster interface {
	Send(ctx context.Context, post slack.Post) (slack.Posted, error)
	Find(ctx context.Context, post slack.Post, since time.Time) (slack.Posted, bool, error)
}

// Deleter is an optional interface of a Poster. It removes a message of the bot.
type Deleter interface {
	Delete(ctx context.Context, channel, ts string) error
}

// Responder answers commands and clicks.
type Responder interface {
	Respond(ctx context.Context, responseURL string, message richtext.Message, options slack.ResponseOptions) error
}

// DuplicateFinder is an optional interface of a Poster. It finds all messages that one post became.
type DuplicateFinder interface {
	Copies(ctx context.Context, post slack.Post, since time.Time) ([]slack.Posted, error)
	Deleter
}
