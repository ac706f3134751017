package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Exported types stay in this package, since moving one behind an alias would change the API. The parts declare their
// own, and this file converts. A test checks that no field is left out.

func (c Config) toRouting() routing.Config {
	return routing.Config{
		Channel:      c.Channel,
		Fallback:     c.Fallback,
		WithoutSlack: c.WithoutSlack,
		Teams:        convertEach(c.Teams, func(t Team) routing.Team { return routing.Team(t) }),
		Routes:       convertEach(c.Routes, func(r Route) routing.Route { return routing.Route(r) }),
		Clusters:     convertEach(c.Clusters, func(k Cluster) routing.Cluster { return routing.Cluster(k) }),
		Call:         routing.Call(c.Call),
		Labels:       c.Labels,
	}
}

// toSettings leaves out what is built from the configuration: the playbooks, the layout and the mapping.
func (c Config) toSettings() *settings.Settings {
	return &settings.Settings{
		Config:           c.toRouting(),
		Rights:           settings.Rights(c.Rights),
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
		LookTimeout:      c.LookTimeout,
		Parallel:         c.Parallel,
		JoinCommands:     c.JoinCommands,
		LateAfter:        c.LateAfter,
		KeepEvidence:     c.KeepEvidence,
		Retention:        c.Retention,
		IsShared:         store.IsPostgres(c.Store),
	}
}

// reportConverter hands a Reporter's reports to the relay.
type reportConverter struct{ from Reporter }

func (c reportConverter) Reports() []relay.Report {
	return convertEach(c.from.Reports(), func(r Report) relay.Report {
		return relay.Report{
			Cluster:   r.Cluster,
			Began:     r.Began,
			Complete:  r.Complete,
			Completed: r.Completed,
			Troubles:  convertEach(r.Troubles, func(t Trouble) relay.Trouble { return relay.Trouble(t) }),
			Coverage:  r.Coverage,
		}
	})
}

func convertEach[From, To any](all []From, convert func(From) To) []To {
	converted := make([]To, len(all))
	for i, item := range all {
		converted[i] = convert(item)
	}
	return converted
}
