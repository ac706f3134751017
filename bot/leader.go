package bot

import (
	"context"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
)

// This file decides which replica works. Two may share a PostgreSQL database. Both take in what Alertmanager
// and Slack send; the one that leads works, checks and posts. With an SQLite file there is one, which always leads.

// standbyPause is how often a replica that stands by asks whether it has to take over.
const standbyPause = time.Second

// Elector takes the lead when it is free, and gives it up to a replica that can do better.
type Elector struct {
	env.Env
	Workspace *outbox.Workspace
	// OnStandby is called whenever another replica is seen to lead.
	OnStandby func()
}

// Run calls work for as long as this replica leads, and stands by while another does. work ends with its context.
func (e *Elector) Run(ctx context.Context, work func(context.Context)) {
	hasLogged := false // standing by, or an error, is logged once until this replica has led again

	for !e.Loops.Stopping(ctx) {
		e.Loops.Beat()

		leadCtx, isLeader, err := e.Store.Lead(ctx)
		switch {
		case isLeader:
			e.lead(leadCtx, work)
			if e.Loops.Stopping(ctx) {
				return
			}

			e.resign(ctx)
			hasLogged = false
			continue
		case err != nil:
			e.Metrics.CountStoreError(err)
			if !hasLogged && !e.Loops.Stopping(ctx) {
				e.Log.Error("it can't be seen who works, trying again", "reason", env.StoreReason(err), "error", err)
			}
		default:
			if !hasLogged {
				e.Log.Info("standing by: another replica works")
			}
			e.standBy(ctx)
		}

		hasLogged = true
		e.Loops.Sleep(ctx, standbyPause, nil)
	}
}

// resign frees the lead. A replica that can't reach Slack then waits, so that the other one takes it first.
func (e *Elector) resign(ctx context.Context) {
	if err := e.Store.Resign(ctx); err != nil {
		e.Metrics.CountStoreError(err)
	}

	if !e.Workspace.IsHeard() {
		e.Loops.Sleep(ctx, 5*standbyPause, nil)
	}
}

// standBy reports that another replica leads, and offers to take over if this one reaches Slack.
func (e *Elector) standBy(ctx context.Context) {
	e.OnStandby()

	if !e.Workspace.IsHeard() {
		return
	}
	if err := e.Store.Offer(ctx); err != nil {
		e.Metrics.CountStoreError(err)
	}
}

// lead works until ctx ends, the server stops, or another replica can do it better.
func (e *Elector) lead(ctx context.Context, work func(context.Context)) {
	ctx, stopWork := context.WithCancel(ctx)
	defer stopWork()

	var watching sync.WaitGroup
	if e.IsShared() {
		e.Log.Info("this replica works")
		defer e.Log.Info("this replica doesn't work any more")
		watching.Go(func() { e.giveWay(ctx, stopWork) })
	}

	work(ctx)
	watching.Wait()
}

// giveWay ends the work of a replica that can't reach Slack while another one can.
func (e *Elector) giveWay(ctx context.Context, stopWork func()) {
	for !e.Loops.Stopping(ctx) {
		e.Loops.Sleep(ctx, standbyPause, nil)
		if e.Workspace.IsHeard() {
			continue
		}

		otherReachesSlack, err := e.Store.Offered(ctx)
		if err == nil && otherReachesSlack {
			e.Log.Warn("Slack can't be reached from here: another replica takes over")
			stopWork()
		}
	}
}
