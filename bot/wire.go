package bot

import (
	"context"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
)

// lead runs what only one replica may do, until ctx ends or the server stops.
//
// The numbered comments follow an alert to its card. The parts hand work on through the database, so an alert survives
// a crash at any point.
// The steps are those of "One alert's way" in docs/maintainers/architecture.md.
func (s *Server) lead(ctx context.Context) {
	if s.env.IsShared() {
		s.forgetEarlierLead(ctx)
	}

	var loops sync.WaitGroup
	run := func(part func(context.Context)) {
		loops.Go(func() { part(ctx) })
	}

	// Step 1: the alert is put into the inbox by OnAlerts, on any replica. What the watcher finds goes straight to the worker.
	run(s.worker.Watch)

	// Steps 2, 3, 5 and 6: the worker finds or opens its incident, which asks for a diagnosis, which is stored as a job.
	run(s.worker.Run)

	// Step 4: the job collects evidence and classifies it. Its verdict goes into the inbox, and so back to the worker.
	// That steps the incident again, and puts the card that card.Writer.Card has written into the outbox.
	run(s.checks.Run)

	// Step 7: the outbox posts the card, and later its edits and replies.
	if !s.env.Config().WithoutSlack {
		run(s.outbox.Run)
		run(s.outbox.WatchCards)
	}

	// An outage that pages is posted to Alertmanager. That loop outlasts the lead, so startLoops runs it.

	// Beside all that, what the collector has learned is stored, and what is old is removed.
	run(s.episodes.Run)
	run(s.changeLogs.Run)
	run(s.overrides.WatchRetired)
	run(s.enforceRetention)

	loops.Wait()
	s.env.Metrics.Open.Reset()
}

// forgetEarlierLead drops what the parts remember: another replica may have worked since.
func (s *Server) forgetEarlierLead(ctx context.Context) {
	s.worker.Forget()
	s.outbox.ForgetShown()
	s.overrides.Apply(ctx)
}

// startLoops starts what every replica runs, whether it leads or stands by.
func (s *Server) startLoops() {
	loops := s.env.Loops

	loops.Go(s.env.StoreHealth.Run)
	loops.Go(func(ctx context.Context) { s.elector.Run(ctx, s.lead) })
	loops.Go(s.pages.Run)
	loops.Go(s.watcher.CountUnpaged)
	loops.Go(s.workspace.Watch)
	loops.Go(s.workspace.Hear)
	loops.Go(s.overrides.Follow)
}

// wire builds the parts. Each gets only parts that were built before it.
func (s *Server) wire(deps Deps) {
	s.completeEnv(deps)

	cards := &card.Writer{
		Settings:    s.env.Settings,
		Now:         s.env.Now,
		HasForms:    deps.Forms != nil,
		HasSilencer: deps.Silencer != nil,
	}
	access := &routing.Gate{Settings: s.env.Settings, Log: s.env.Log, People: deps.People}

	s.wireDelivery(deps, cards)
	s.wireDiagnosis(deps)
	s.wireChat(deps, cards, access)

	sampler, _ := deps.Collector.(worker.Sampler)
	s.worker = worker.New(worker.Deps{
		Env:       s.env,
		Clusters:  s.clusters,
		Chat:      s.chat,
		Cards:     cards,
		Workspace: s.workspace,
		Outbox:    s.outbox,
		Pages:     s.pages,
		Checks:    s.checks,
		Watcher:   s.watcher,
		Overrides: s.overrides,
		Sampler:   sampler,
		Real:      deps.Real,
	})

	s.api = httpapi.New(httpapi.Deps{
		Env:        s.env,
		Gate:       access,
		Workspace:  s.workspace,
		Outbox:     s.outbox,
		Pages:      s.pages,
		Checks:     s.checks,
		Watcher:    s.watcher,
		ChangeLogs: s.changeLogs,
		Chat:       s.chat,
		Registry:   deps.Registry,
		Requests:   deps.Requests,
		MCP:        deps.MCP,
		Reload:     deps.Reload,
		Connected:  deps.Connected,
		Ready:      deps.Ready,
	})

	s.elector = &Elector{Env: s.env, Workspace: s.workspace, OnStandby: s.pages.Forget}
	deps.Registry.MustRegister(s.gauges()...)
}

// completeEnv adds what needs the open store. The parts copy the environment, so it comes first.
func (s *Server) completeEnv(deps Deps) {
	s.env.Metrics = env.NewMetrics(deps.Registry, len(deps.Pagers) > 0)
	s.env.StoreHealth = env.NewStoreHealth(env.StoreHealthDeps{
		Log:      s.env.Log,
		Metrics:  s.env.Metrics,
		Loops:    s.env.Loops,
		Store:    s.env.Store,
		IsShared: s.env.IsShared(),
	})
	s.env.Inbox = env.NewInbox(s.env.Store, s.env.StoreHealth, s.env.Now)
}

// wireDelivery builds the parts that talk to Slack and to the pagers.
func (s *Server) wireDelivery(deps Deps, cards *card.Writer) {
	identified, _ := deps.Poster.(outbox.Identified)
	audiences, _ := deps.Poster.(outbox.AudienceChecker)
	s.workspace = outbox.NewWorkspace(outbox.WorkspaceDeps{Env: s.env, Slack: identified, Audiences: audiences})

	s.outbox = outbox.New(outbox.Deps{
		Env:       s.env,
		Cards:     cards,
		Workspace: s.workspace,
		Poster:    deps.Poster,
		Responder: deps.Responder,
	})

	s.pages = paging.New(paging.Deps{Env: s.env, Cards: cards, Workspace: s.workspace, Pagers: deps.Pagers})
}

// wireDiagnosis builds the parts that talk to the collector.
func (s *Server) wireDiagnosis(deps Deps) {
	memoryDeps := memory.Deps{Env: s.env, Collector: deps.Collector}
	s.episodes = memory.NewEpisodes(memoryDeps)
	s.changeLogs = &memory.ChangeLogs{Deps: memoryDeps}
	s.overrides = &memory.Overrides{Deps: memoryDeps}

	s.checks = check.New(check.Deps{
		Env:       s.env,
		Episodes:  s.episodes,
		Collector: deps.Collector,
		Classify:  deps.Classify,
		Limits:    deps.Limits,
		Asker:     deps.Asker,
		Silencer:  deps.Silencer,
		Files:     deps.Files,
	})

	silences, _ := deps.Asker.(check.SilenceLister)
	reporter, _ := deps.Collector.(watcher.Reporter)
	s.watcher = &watcher.Reader{Env: s.env, Pages: s.pages, Overrides: s.overrides, Lister: silences, Reporter: reporter}
}

func (s *Server) wireChat(deps Deps, cards *card.Writer, access *routing.Gate) {
	uploader, _ := deps.Poster.(chat.Uploader)

	s.chat = &chat.Chat{
		Env:        s.env,
		Gate:       access,
		Pages:      s.pages,
		Cards:      cards,
		Workspace:  s.workspace,
		Outbox:     s.outbox,
		Watcher:    s.watcher,
		Episodes:   s.episodes,
		ChangeLogs: s.changeLogs,
		Overrides:  s.overrides,
		Collector:  deps.Collector,
		Classify:   deps.Classify,
		Limits:     deps.Limits,
		Silencer:   deps.Silencer,
		Forms:      deps.Forms,
		People:     deps.People,
		Connected:  deps.Connected,
		Uploader:   uploader,
	}
}
