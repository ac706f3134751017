// Package routing says which team and channel get an incident, who is mentioned, and where it may be seen. It is pure.
package routing

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/internal/shippedrule"
)

// Config is the part of bot.Config that says where things go. The fields mean what they do there.
type Config struct {
	Channel      string
	Fallback     string
	WithoutSlack bool

	Teams    []Team
	Routes   []Route
	Clusters []Cluster
	Call     Call
	Labels   alertmanager.Mapping
}

// Call says who is notified of what can't wait, and how soon again if nobody has pressed
// Acknowledge, 0 = once. All else is there to be read, and wakes nobody.
type Call struct {
	Who   []string
	Again time.Duration
}

// Cluster is a cluster that commands may name. With channels given, commands
// about it are taken there only, and a command there means this cluster.
type Cluster struct {
	Name     string
	Channels []string
	// OpenThreads says that trouble which the watcher finds gets a thread without an alert.
	OpenThreads bool
}

// SpokenOf reports whether a channel may hear of a cluster.
func (c Config) SpokenOf(cluster, channel string) bool {
	i := slices.IndexFunc(c.Clusters, func(k Cluster) bool { return k.Name == cluster })
	return i < 0 || len(c.Clusters[i].Channels) == 0 || slices.Contains(c.Clusters[i].Channels, channel)
}

// ListClusterNames lists the configured clusters.
func (c Config) ListClusterNames() (names []string) {
	for _, k := range c.Clusters {
		names = append(names, k.Name)
	}
	return names
}

// Channels are those that alerts may go to.
func (c Config) Channels() []string {
	out := []string{c.Channel}
	if c.Fallback != "" {
		out = append(out, c.Fallback)
	}

	for _, r := range c.Routes {
		out = append(out, r.Channel)
	}

	for _, t := range c.Teams {
		out = append(out, c.FindTeamChannel(t))
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// LabelsRead are the labels that decide something; they are cut last.
func (c Config) LabelsRead() []string {
	out := []string{"alertname", shippedrule.Label}
	for _, r := range c.Routes {
		out = slices.Concat(out, slices.Sorted(maps.Keys(r.Match)), slices.Sorted(maps.Keys(r.MatchRE)))
	}
	return append(out, c.Labels.Labels()...)
}

// Knows reports whether a cluster can be diagnosed. Alerts that name none are
// about the only one.
func (c Config) Knows(cluster string) bool {
	return len(c.Clusters) == 0 || (cluster == "" && len(c.Clusters) == 1) ||
		slices.ContainsFunc(c.Clusters, func(k Cluster) bool { return k.Name == cluster })
}

// FindFallback returns the channel that gets what another refuses. A private team's threads wait for their own.
func (c Config) FindFallback(channel string) string {
	if slices.ContainsFunc(c.Teams, func(t Team) bool { return t.Private && t.Channel == channel }) {
		return ""
	}
	return c.Fallback
}

// NameCluster takes an alert that names no cluster to be about the only one.
func (c Config) NameCluster(cluster string) string {
	if cluster == "" && len(c.Clusters) == 1 {
		return c.Clusters[0].Name
	}
	return cluster
}
