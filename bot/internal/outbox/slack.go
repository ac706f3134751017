package outbox

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Poster posts, edits and finds messages. Errors are those of package slack.
type Poster interface {
	Send(ctx context.Context, p slack.Post) (slack.Posted, error)
	Find(ctx context.Context, p slack.Post, since time.Time) (slack.Posted, bool, error)
}

// Deleter is what a Poster may also be: it removes a message of the bot.
type Deleter interface {
	Delete(ctx context.Context, channel, ts string) error
}

// Responder answers commands and clicks.
type Responder interface {
	Respond(ctx context.Context, responseURL string, m playbooks.Message, o slack.ResponseOptions) error
}

// DuplicateFinder is what a Poster may also be: it finds all messages that one post became.
type DuplicateFinder interface {
	Copies(ctx context.Context, p slack.Post, since time.Time) ([]slack.Posted, error)
	Deleter
}
