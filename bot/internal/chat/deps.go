package chat

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Uploader is what a Poster may also be: it puts files into a thread.
type Uploader interface {
	Upload(ctx context.Context, channel, thread string, files []slack.Upload) error
}

// Forms opens a form for somebody who pressed a button.
type Forms interface {
	Open(ctx context.Context, trigger string, f slack.Form) error
}

// userNamer is what People may also be: it knows somebody's name, which a mention doesn't tell. That is empty where Slack can't say.
type userNamer interface {
	UserName(ctx context.Context, user string) string
}

// People is who knows the people of the workspace.
type People = gate.People

// Zoned is what People may also be: it knows in which time zone somebody lives.
type Zoned interface {
	Zone(ctx context.Context, user string) (*time.Location, error)
}

var _ userNamer = (*slack.People)(nil)
