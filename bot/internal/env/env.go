// Package env is what every loop of the bot runs with: its log, clock, settings, metrics and database.
package env

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/loop"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/storehealth"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Env holds no state of any loop. A part embeds it beside the neighbours that only it needs.
type Env struct {
	Log *slog.Logger
	// Now is the database's clock, and Started when this process began.
	Now     func() time.Time
	Started time.Time
	NewID   func() string

	Settings *settings.Current
	Metrics  *metrics.Metrics
	Loops    *loop.Group

	Store       *store.Store
	StoreHealth *storehealth.Monitor
	Inbox       *inbox.Inbox
}

// Config returns the settings in force. A reload may replace them between two calls.
func (e Env) Config() *settings.Settings { return e.Settings.Load() }

// ReadIncident reads an incident as it was last written. The worker owns those in memory.
func (e Env) ReadIncident(ctx context.Context, id string) (st incident.State, ok bool) {
	row, ok, err := e.Store.Incident(ctx, id)
	if err != nil || !ok {
		return st, false
	}
	return st, json.Unmarshal(row.Body, &st) == nil
}

// IsShared reports whether there may be another replica.
func (e Env) IsShared() bool { return e.Config().IsShared }
