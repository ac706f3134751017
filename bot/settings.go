package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// toSettings leaves out what is built from the configuration: the playbooks, the layout and the mapping.
func (c Config) toSettings() *routing.Settings {
	return &routing.Settings{
		Config:           c.Config,
		Rights:           c.Rights,
		WorkspaceURL:     c.WorkspaceURL,
		Links:            paging.RedirectRunbooks(c.Links, c.RunbookURL),
		LinkHosts:        c.LinkHosts,
		RunbookURL:       c.RunbookURL,
		WebhookTokens:    c.WebhookTokens,
		APITokens:        c.APITokens,
		Bounds:           c.Bounds,
		Incident:         c.Incident,
		MaxNewThreads:    c.MaxNewThreads,
		MaxOpenIncidents: c.MaxOpenIncidents,
		FirstVerdict:     c.FirstVerdict,
		CheckTimeout:     c.CheckTimeout,
		Parallel:         c.Parallel,
		JoinCommands:     c.JoinCommands,
		LateAfter:        c.LateAfter,
		KeepEvidence:     c.KeepEvidence,
		Retention:        c.Retention,
		IsShared:         store.IsPostgres(c.Store),
	}
}
