package config

import (
	"cmp"
	"os"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// ForLocal returns what `serve --local` takes from a file: how to read the clusters, map alerts and word cards.
// It copies what is allowed, so that a key which is added later can't lead a trial to production.
// Call it as the edit of [LoadEdited], before the files that the other keys name are read.
func (c Config) ForLocal(getenv func(string) string) Config {
	local := Default()
	local.isLocal = true
	local.File = c.File
	local.Doc = c.Doc
	local.Reload.Watch = c.Reload.Watch
	local.Log = Log{Level: cmp.Or(getenv(EnvLogLevel), "warn"), Format: "text"}

	local.Clusters = slices.Clone(c.Clusters)
	for i := range local.Clusters {
		local.Clusters[i].Channels = nil
		local.Clusters[i].Watch.OpenThreads = true
	}

	local.Limits = c.Limits
	local.Server.CheckTimeout = c.Server.CheckTimeout
	local.Server.Parallel = c.Server.Parallel

	local.Server.Labels = c.Server.Labels
	local.Server.Bounds = c.Server.Bounds

	local.PlaybooksDir = c.PlaybooksDir
	local.Server.Commands = c.Server.Commands
	local.Server.Card = c.Server.Card
	local.Server.Links = c.Server.Links
	local.Server.LinkHosts = c.Server.LinkHosts
	local.Server.RunbookURL = c.Server.RunbookURL

	local.Server.Teams = c.Server.Teams
	if _, err := os.Stat(c.TeamsFile); err == nil { // production's file may not be on this machine
		local.TeamsFile = c.TeamsFile
	}

	return local
}

// listLocalTeams keeps what each team owns and what its cards say. The page has one channel and one person.
func listLocalTeams(teams []routing.Team) []routing.Team {
	var local []routing.Team
	for _, team := range teams {
		local = append(local, routing.Team{
			Name:     team.Name,
			Groups:   team.Groups,
			Topics:   team.Topics,
			Clusters: team.Clusters,
			Links:    team.Links,
			Commands: team.Commands,
		})
	}

	return local
}

// NewLocal returns the configuration of `serve --local` without a file.
func NewLocal(cluster Cluster, getenv func(string) string) Config {
	cfg := Default()
	cfg.Doc = &strictyaml.Document{}
	cfg.Clusters = []Cluster{cluster}
	cfg.override(getenv)

	local := cfg.ForLocal(getenv)
	local.Server.Clusters = []routing.Cluster{{Name: cluster.Name, OpenThreads: true}}

	return local
}

// IsClusterName reports whether a cluster may have this name.
func IsClusterName(name string) bool { return clusterName.MatchString(name) }
