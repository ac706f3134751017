// Package leader decides which replica works. Two may share a PostgreSQL database. Both take in what Alertmanager
// and Slack send; the one that leads works, checks and posts. With an SQLite file there is one, which always leads.
package leader

import (
	"context"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
)

// standbyPause is how often a replica that stands by asks whether it has to take over.
const standbyPause = time.Second

// Elector takes the lead when it is free, and gives it up to a replica that can do better.
type Elector struct {
	env.Env
	Workspace *workspace.Monitor
	// OnStandby is called whenever another replica is seen to lead.
	OnStandby func()
}

// Run calls work for as long as this replica leads, and stands by while another does. work ends with its context.
func (e *Elector) Run(ctx context.Context, work func(context.Context)) {
	quiet := false // what lasts is said once
	for !e.Loops.Stopping(ctx) {
		e.Loops.Beat()
		leading, ok, err := e.Store.Lead(ctx)
		switch {
		case ok:
			e.lead(leading, work)
			quiet = false
			if e.Loops.Stopping(ctx) {
				return
			}

			if err := e.Store.Resign(ctx); err != nil {
				e.Metrics.CountStoreError(err)
			}
			if !e.Workspace.IsHeard() {
				e.Loops.Sleep(ctx, 5*standbyPause, nil) // the other one goes first
			}

			continue
		case err != nil:
			e.Metrics.CountStoreError(err)
			if !quiet && !e.Loops.Stopping(ctx) {
				e.Log.Error("it can't be seen who works, trying again", "reason", metrics.StoreReason(err), "error", err)
			}
		case !quiet:
			e.Log.Info("standing by: another replica works")
		}

		quiet = true

		if err == nil {
			e.OnStandby()
		}

		if err == nil && e.Workspace.IsHeard() {
			if err := e.Store.Offer(ctx); err != nil {
				e.Metrics.CountStoreError(err)
			}
		}

		e.Loops.Sleep(ctx, standbyPause, nil)
	}
}

// lead works until ctx ends, the server stops, or another replica can do it better.
func (e *Elector) lead(ctx context.Context, work func(context.Context)) {
	ctx, leave := context.WithCancel(ctx)
	defer leave()

	var watching sync.WaitGroup
	if e.IsShared() {
		e.Log.Info("this replica works")
		defer e.Log.Info("this replica doesn't work any more")
		watching.Go(func() { e.giveWay(ctx, leave) })
	}

	work(ctx)
	watching.Wait()
}

// giveWay ends the work of a replica that can't reach Slack while another one can.
func (e *Elector) giveWay(ctx context.Context, leave func()) {
	for !e.Loops.Stopping(ctx) {
		e.Loops.Sleep(ctx, standbyPause, nil)
		if e.Workspace.IsHeard() {
			continue
		}

		if better, err := e.Store.Offered(ctx); err == nil && better {
			e.Log.Warn("Slack can't be reached from here: another replica takes over")
			leave()
		}
	}
}
