package bot

import (
	"errors"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// setConfig puts a configuration in force.
func (s *Server) setConfig(cfg Config, words *playbooks.Set, mapping alertmanager.Mapping) {
	if cfg.WithoutSlack {
		cfg.Channel = noChannel
	}

	cfg.Incident.CallAgain = cfg.Call.Again

	layout, err := playbooks.ParseLayout(cfg.Card)
	if err != nil {
		s.env.Log.Error("your layout of the card can't be used; cards have the usual one", "key", "card", "error", err)
	}

	next := cfg.toSettings()
	next.Layout = layout
	next.Mapping = mapping

	next.Playbooks = words
	if len(cfg.Teams) > 0 || len(cfg.Commands) > 0 {
		next.Playbooks = words.WithSite(cfg.PlaybookSite())
	}

	s.config.Store(&cfg)
	s.env.Settings.Store(next)
}

// noChannel stands for the default channel where there is no Slack. An empty one would mean an unknown one.
const noChannel = "none"

// Reloaded returns the configuration with those parts of another that a running server can take.
func (c Config) Reloaded(from Config) Config {
	c.Teams = from.Teams
	c.Routes = from.Routes
	c.Channel = from.Channel
	c.Fallback = from.Fallback
	c.Call = from.Call
	c.Rights = from.Rights
	c.Card = from.Card
	c.Links = from.Links
	c.LinkHosts = from.LinkHosts
	c.RunbookURL = from.RunbookURL
	c.Commands = from.Commands
	c.WebhookTokens = from.WebhookTokens
	c.APITokens = from.APITokens
	c.StorePassword = from.StorePassword

	// Of a cluster only the channels can change.
	c.Clusters = slices.Clone(c.Clusters)
	for i, cluster := range c.Clusters {
		j := slices.IndexFunc(from.Clusters, func(other routing.Cluster) bool { return other.Name == cluster.Name })
		if j >= 0 {
			c.Clusters[i].Channels = from.Clusters[j].Channels
		}
	}

	return c
}

// Reload applies playbooks, and what [Config.Reloaded] takes of a configuration, also to open incidents.
// With an error nothing has changed.
func (s *Server) Reload(cfg Config, words *playbooks.Set) error {
	s.reloading.Lock()
	defer s.reloading.Unlock()

	current := s.config.Load()
	switch {
	case words == nil:
		return errors.New("playbooks are needed")
	case cfg.WithoutSlack != current.WithoutSlack:
		return errors.New("slack: turning it on or off needs a restart")
	case len(cfg.WebhookTokens) == 0 && len(current.WebhookTokens) > 0:
		// Whatever is to guard the webhook instead may only take effect with a restart.
		return errors.New("webhook.bearer_token_files: removing the last token needs a restart")
	}

	if err := cfg.Validate(); err != nil {
		return err
	}

	s.setConfig(current.Reloaded(cfg), words, s.env.Config().Mapping)
	s.api.ApplySettings()
	s.env.Store.SetPassword(cfg.StorePassword.Reveal())

	s.workspace.Wake()
	s.worker.Wake()

	return nil
}

// Playbooks returns the playbooks in use.
func (s *Server) Playbooks() *playbooks.Set { return s.env.Config().Playbooks }
