// Package env is what every loop of the bot runs with: its log, clock, metrics, database, inbox and collector.
package env

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Env holds no state of any loop. A part embeds it beside the neighbours that only it needs.
type Env struct {
	Log *slog.Logger
	// Now is the database's clock, and Started when this process began.
	Now     func() time.Time
	Started time.Time
	NewID   func() string

	Settings *routing.CurrentSettings
	Metrics  *Metrics
	Loops    *Loops

	Store       *store.Store
	StoreHealth *StoreHealth
	Inbox       *Inbox
}

// Config returns the settings in force. A reload may replace them between two calls.
func (e Env) Config() *routing.Settings { return e.Settings.Load() }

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
