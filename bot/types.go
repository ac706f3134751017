package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/internal/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/collectorapi"
)

// The sections of a [Config].
//
//nolint:revive // Each is documented in the part that reads it.
type (
	Call    = routing.Call
	Cluster = routing.Cluster
	Rights  = settings.Rights
	Route   = routing.Route
	Team    = routing.Team
)

// The neighbours in [Deps].
//
//nolint:revive // Each is documented in the part that calls it.
type (
	Asker     = check.Asker
	Check     = httpapi.Check
	Collector = collectorapi.Collector
	Files     = check.Files
	Forms     = chat.Forms
	Pager     = paging.Pager
	People    = gate.People
	Poster    = outbox.Poster
	Responder = outbox.Responder
	Silencer  = check.Silencer
)

// The optional interfaces that the server finds on a neighbour by a type assertion, and what a Reporter tells.
//
//nolint:revive // Each is documented in the part that calls it.
type (
	DuplicateFinder = outbox.DuplicateFinder
	Identified      = workspace.Identified
	Report          = relay.Report
	Reporter        = relay.Reporter
	Sampler         = worker.Sampler
	SilenceExpirer  = check.SilenceExpirer
	SilenceLister   = check.SilenceLister
	Trouble         = relay.Trouble
	Uploader        = chat.Uploader
	Zoned           = chat.Zoned
)
