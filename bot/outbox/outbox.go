// Package outbox delivers stored messages to Slack, in order for each channel. A message is sent with its intent
// written down first, and searched for before it is sent again, so a crash neither loses nor repeats it.
package outbox

import (
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
)

// Deps are a Sender's neighbours.
type Deps struct {
	env.Env
	Cards     *card.Writer
	Workspace *Workspace
	Poster    Poster
	Responder Responder
}

// Sender sends what the worker has put into the outbox.
type Sender struct {
	Deps
	wake     env.Signal
	shown    *shown
	failures sendFailures
}

// New returns a Sender that doesn't run yet.
func New(deps Deps) *Sender {
	return &Sender{
		Deps:     deps,
		wake:     env.NewSignal(),
		shown:    newShown(),
		failures: sendFailures{why: map[string]string{}},
	}
}

// Wake says that the outbox has new rows.
func (s *Sender) Wake() { s.wake.Wake() }

// ForgetShown has each message's next edit sent, even if it seems to change nothing.
func (s *Sender) ForgetShown() { s.shown.forget() }
