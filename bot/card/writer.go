// Package card turns an incident's state into messages: its card, the evidence under it, and the replies in its thread.
// It does no I/O.
package card

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// Writer words incidents with the playbooks and the layout in force.
type Writer struct {
	Settings *routing.CurrentSettings
	Now      func() time.Time

	// HasForms says that Slack can open forms, and HasSilencer that an Alertmanager takes silences. They decide which
	// buttons a card has.
	HasForms    bool
	HasSilencer bool
}

func (w *Writer) config() *routing.Settings { return w.Settings.Load() }
