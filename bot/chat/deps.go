package chat

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Uploader puts files into a thread. A Poster may implement it.
type Uploader interface {
	Upload(ctx context.Context, channel, thread string, files []slack.Upload) error
}

// Forms opens a form for somebody who pressed a button.
type Forms interface {
	Open(ctx context.Context, trigger string, f slack.Form) error
}

// userNamer looks up somebody's name, which a mention doesn't carry. The name is empty if Slack can't say.
// People may implement it.
type userNamer interface {
	UserName(ctx context.Context, user string) string
}

// Zoned looks up somebody's time zone. People may implement it.
type Zoned interface {
	Zone(ctx context.Context, user string) (*time.Location, error)
}

var _ userNamer = (*slack.People)(nil)
