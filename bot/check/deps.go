package check

import (
	"context"
	"io"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Asker tells which alerts still fire, and which of them send nothing.
type Asker interface {
	StillFiring(ctx context.Context, fingerprints []string) (incident.Asked, error)
}

// Files opens what is attached to a message. An error that is [slack.ErrFile] says that
// Slack doesn't give it to the bot.
type Files interface {
	Fetch(ctx context.Context, f slack.File) (io.ReadCloser, error)
}

// Silencer makes silences in Alertmanager.
type Silencer interface {
	Silence(ctx context.Context, s alertmanager.Silence, now time.Time) error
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
