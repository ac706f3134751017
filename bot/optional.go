package bot

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/collectorapi"
)

// This file has the interfaces of neighbours that Deps may lack, and the optional interfaces that the server finds on a
// neighbour by a type assertion.

// DuplicateFinder is an optional interface of a Poster. It finds all messages that one post became.
type DuplicateFinder interface {
	Copies(ctx context.Context, p slack.Post, since time.Time) ([]slack.Posted, error)
	Deleter
}

// Uploader is an optional interface of a Poster. It puts files into a thread.
type Uploader interface {
	Upload(ctx context.Context, channel, thread string, files []slack.Upload) error
}

// Forms opens a form for somebody who pressed a button.
type Forms interface {
	Open(ctx context.Context, trigger string, f slack.Form) error
}

// ScheduleLearner is an optional interface of a Collector. It learns the groups' schedules, and the server
// keeps them across restarts.
type ScheduleLearner interface {
	TakeHabits() []ledger.Schedule
	RestoreHabits([]ledger.Schedule)
}

// Remembering is an optional interface of a Collector. It hands over what has unsettled consumer
// groups since the last call.
type Remembering interface {
	Spells() []ledger.Episode
}

// Files opens what is attached to a message. An error that is [slack.ErrFile] says that
// Slack doesn't give it to the bot.
type Files interface {
	Fetch(ctx context.Context, f slack.File) (io.ReadCloser, error)
}

// Pager is one instance of Alertmanager, which takes incidents as alerts. String names it in the log.
type Pager interface {
	PostAlerts(ctx context.Context, alerts []alertmanager.Postable) error
	fmt.Stringer
}

// People looks up the workspace's user groups and their members.
type People interface {
	InGroup(ctx context.Context, user, group string) (bool, error)
	GroupName(ctx context.Context, group string) string
}

// Silencer makes silences in Alertmanager.
type Silencer interface {
	Silence(ctx context.Context, s alertmanager.Silence, now time.Time) error
}

// Zoned is an optional interface of People. It knows in which time zone somebody lives.
type Zoned interface {
	Zone(ctx context.Context, user string) (*time.Location, error)
}

// SilenceExpirer is an optional interface of a Silencer. It ends the silences that were made in Slack for an
// incident.
type SilenceExpirer interface {
	ExpireSilences(ctx context.Context, incidentID string) error
}

// SilenceLister is an optional interface of an Asker. It knows the silences in force.
type SilenceLister interface {
	Silences(ctx context.Context) (alertmanager.Silences, error)
}

// Identified is an optional interface of a Poster. It asks Slack whether the token still works, and
// whether messages can go to a channel.
type Identified interface {
	Check(ctx context.Context) (slack.Identity, error)
	Reach(ctx context.Context, channel string) error
}

// The parts declare their own copies of these interfaces. They are found only by type assertions, so without these
// checks a copy could drift from its original unnoticed.
var (
	_ collectorapi.ScheduleLearner = ScheduleLearner(nil)
	_ collectorapi.Remembering     = Remembering(nil)
	_ outbox.Deleter               = Deleter(nil)
	_ outbox.DuplicateFinder       = DuplicateFinder(nil)
	_ check.SilenceLister          = SilenceLister(nil)
	_ check.SilenceExpirer         = SilenceExpirer(nil)
	_ chat.Zoned                   = Zoned(nil)
)
