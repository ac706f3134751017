// Package routing says which team and channel get an incident, who is mentioned, where it may be seen, and who may do
// what. It also holds the settings as the parts of the bot read them.
package routing

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Config is the part of the configuration that says where things go.
type Config struct {
	// Channel gets what no route names; Fallback gets what its channel refuses.
	Channel  string `yaml:"channel"`
	Fallback string `yaml:"fallback_channel"`
	// WithoutSlack says that incidents go only to Alertmanager.
	WithoutSlack bool `yaml:"-"`
	// Teams are tried in order, before Routes.
	Teams []Team `yaml:"teams"`
	// Routes are tried in order.
	Routes []Route `yaml:"routes"`
	// Clusters are the configured clusters, for commands; the caller sets them
	// from its own list of clusters.
	Clusters []Cluster `yaml:"-"`
	// Labels is the mapping from alert labels to subjects.
	Labels alertmanager.Mapping `yaml:"labels"`
	// Call names who is notified where somebody has to act now.
	Call Call `yaml:"call"`
}

// Call says who is notified of what can't wait, and how soon again if nobody has pressed Acknowledge, 0 = only once.
// Less urgent incidents are posted without notifying anybody.
type Call struct {
	Who   []string      `yaml:"who"`
	Again time.Duration `yaml:"again"`
}

// Cluster is a cluster that commands may name. With channels given, commands
// about it are taken there only, and a command there means this cluster.
type Cluster struct {
	Name     string   `yaml:"name"`
	Channels []string `yaml:"channels"`
	// OpenThreads says that trouble which the watcher finds gets a thread without an alert.
	OpenThreads bool `yaml:"-"`
}

// SpokenOf reports whether a channel may hear of a cluster.
func (c Config) SpokenOf(cluster, channel string) bool {
	configured, found := c.findCluster(cluster)
	return !found || len(configured.Channels) == 0 || slices.Contains(configured.Channels, channel)
}

func (c Config) findCluster(name string) (_ Cluster, found bool) {
	for _, cluster := range c.Clusters {
		if cluster.Name == name {
			return cluster, true
		}
	}
	return Cluster{}, false
}

// ListClusterNames lists the configured clusters.
func (c Config) ListClusterNames() (names []string) {
	for _, cluster := range c.Clusters {
		names = append(names, cluster.Name)
	}
	return names
}

// Channels are those that alerts may go to.
func (c Config) Channels() []string {
	channels := []string{c.Channel}
	if c.Fallback != "" {
		channels = append(channels, c.Fallback)
	}

	for _, route := range c.Routes {
		channels = append(channels, route.Channel)
	}

	for _, team := range c.Teams {
		channels = append(channels, c.FindTeamChannel(team))
	}

	slices.Sort(channels)
	return slices.Compact(channels)
}

// LabelsRead lists the labels that decide something. The webhook's bounds cut them last.
func (c Config) LabelsRead() []string {
	labels := []string{"alertname", alertrule.ShippedLabel}
	for _, route := range c.Routes {
		labels = append(labels, slices.Sorted(maps.Keys(route.Match))...)
		labels = append(labels, slices.Sorted(maps.Keys(route.MatchRE))...)
	}

	return append(labels, c.Labels.Labels()...)
}

// Knows reports whether a cluster can be diagnosed. Alerts that name none are
// about the only one.
func (c Config) Knows(cluster string) bool {
	_, found := c.findCluster(c.NameCluster(cluster))
	return found || len(c.Clusters) == 0
}

// FindFallback returns the channel that gets what another refuses. A private team's threads wait for their own.
func (c Config) FindFallback(channel string) string {
	isPrivate := slices.ContainsFunc(c.Teams, func(team Team) bool { return team.Private && team.Channel == channel })
	if isPrivate {
		return ""
	}
	return c.Fallback
}

// NameCluster returns the cluster that an alert is about. One that names none is about the only one.
func (c Config) NameCluster(cluster string) string {
	if cluster == "" && len(c.Clusters) == 1 {
		return c.Clusters[0].Name
	}
	return cluster
}
