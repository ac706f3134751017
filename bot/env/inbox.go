package env

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// This file has the one queue in front of the worker. Alerts, commands and the results of checks all pass through it.

// The kinds of events. They are stored, so a name never changes.
const (
	EventAlerts  = "alerts"
	EventCommand = "command"
	EventClick   = "click"
	EventVerdict = "verdict"
	EventAsked   = "asked"
	EventRepost  = "repost"
	// EventForm is a filled-in form, and EventSilenced Alertmanager's answer to the silences of one.
	EventForm     = "form"
	EventSilenced = "silenced"
	EventExpired  = "expired"
	EventShortcut = "shortcut"
	// EventOvertaken is a message that a replica had under way when it lost the lead.
	EventOvertaken = "overtaken"
	EventRefresh   = "refresh"
	// EventGivenCommands is a slash command or a message that holds commands such as "ack".
	EventGivenCommands = "orders"
	// EventExpected is what somebody says is expected, and EventResumed a retired group that reads again.
	EventExpected = "expected"
	EventResumed  = "resumed"
)

// Inbox takes events for the worker.
type Inbox struct {
	store  *store.Store
	health *StoreHealth
	now    func() time.Time
}

// NewInbox returns the inbox of a database.
func NewInbox(db *store.Store, health *StoreHealth, now func() time.Time) *Inbox {
	return &Inbox{store: db, health: health, now: now}
}

// Append stores an event. Once it has returned nil, the event survives a crash.
func (in *Inbox) Append(ctx context.Context, kind string, event any) error {
	item, err := in.NewItem(kind, event)
	if err != nil {
		return err
	}

	if err := in.store.Append(ctx, item); err != nil {
		in.health.NoteFailedWrite(err)
		return err
	}

	return nil
}

// NewItem makes the row of an event, for callers that store it in a transaction of their own.
func (in *Inbox) NewItem(kind string, event any) (store.Item, error) {
	body, err := json.Marshal(event)
	if err != nil {
		return store.Item{}, fmt.Errorf("encoding a row for the inbox: %w", err)
	}
	return store.Item{Kind: kind, Body: body, Received: in.now()}, nil
}

// DecodeEvent calls handle with the event that a row's body holds.
func DecodeEvent[T any](body []byte, handle func(T)) error {
	var event T
	if err := json.Unmarshal(body, &event); err != nil {
		return fmt.Errorf("decoding an event: %w", err)
	}
	handle(event)
	return nil
}
