package preflight

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Ownership lists the groups of a cluster whose incidents go to one place.
type Ownership struct {
	Cluster string `json:"cluster"`
	incident.Owner
	Groups []string `json:"groups"`
	// Unowned says that neither a team's pattern nor a route leads them there.
	Unowned bool `json:"unowned,omitempty"`
}

// nameLister is what a Cluster may also be.
type nameLister interface {
	Names(ctx context.Context) diagnose.Names
	Ignores(group string) bool
}

// checkOwners shows which group goes to whom, and finds patterns that match nothing in Kafka.
func (s Setup) checkOwners(ctx context.Context) []Result {
	if len(s.Bot.Teams)+len(s.Bot.Routes) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	f := &findings{about: "Owners"}
	names := map[string]diagnose.Names{}
	for _, site := range s.Sites {
		lister, can := site.Cluster.(nameLister)
		if !can {
			continue
		}

		if n := lister.Names(ctx); n.Topics != nil { // else the check of Kafka says why
			names[site.Name] = n
			f.reportOwners(s.Bot, site.Name, slices.DeleteFunc(slices.Sorted(slices.Values(n.Groups)), lister.Ignores))
		}
	}

	if len(names) == len(s.Bot.Clusters) {
		f.reportIdlePatterns(s.Bot, names)
	}

	return f.all
}

func (f *findings) reportOwners(cfg bot.Config, cluster string, groups []string) {
	unrouted := cfg
	unrouted.Routes, unrouted.Teams = nil, slices.DeleteFunc(slices.Clone(cfg.Teams), func(t routing.Team) bool { return !t.TakesTheRest() })
	rest := unrouted.FindOwner(cluster, incident.Subject{Kind: incident.SubjectCluster})
	var all []Ownership
	var unowned []string

	for _, name := range groups {
		owner := cfg.FindOwner(cluster, incident.Subject{Kind: incident.SubjectGroup, Name: name})
		i := slices.IndexFunc(all, func(o Ownership) bool { return o.Owner == owner })
		if i < 0 {
			i = len(all)
			all = append(all, Ownership{Cluster: cluster, Owner: owner, Unowned: owner == rest})
		}

		if all[i].Groups = append(all[i].Groups, name); owner == rest {
			unowned = append(unowned, name)
		}
	}

	f.fine(fmt.Sprintf("a team or route takes %d of %s in %s", len(groups)-len(unowned), say.Plural(len(groups), "group", "groups"), cluster))
	f.all[len(f.all)-1].Owners = all
	if len(unowned) > 0 && len(cfg.Teams) > 0 {
		goes := "have no team"
		if rest.Team != "" {
			goes = "go to team " + rest.Team
		}

		f.add(Warning, "No team owns "+say.Fitting(len(unowned), "group ", "groups ")+say.Some(unowned, len(unowned))+" in "+cluster,
			"Add a pattern to a team's groups. Until then, such incidents "+goes+".")
	}
}

func (f *findings) reportIdlePatterns(cfg bot.Config, names map[string]diagnose.Names) {
	const fix = "Correct it, unless that doesn't exist yet, or my ACLs hide it."
	list := func(inCluster func(string) bool) map[string][]string {
		all := map[string][]string{}
		for cluster, n := range names {
			if inCluster(cluster) {
				all["group"], all["topic"] = append(all["group"], n.Groups...), slices.AppendSeq(all["topic"], maps.Keys(n.Topics))
			}
		}

		return all
	}

	for _, t := range cfg.Teams {
		known := list(t.WorksIn)
		report := func(kind string, patterns []string) {
			for _, p := range patterns {
				if !slices.ContainsFunc(known[kind], func(name string) bool { return diagnose.MatchGlob(p, name) }) {
					f.add(Warning, fmt.Sprintf("Team %s's pattern %q matches no %s in Kafka", t.Name, p, kind), fix)
				}
			}
		}

		report("group", t.Groups)
		report("topic", t.Topics)
	}

	for i, r := range cfg.Routes {
		known := list(func(cluster string) bool { return acceptsAny(r, "cluster", cluster) })
		for _, kind := range []string{"group", "topic"} {
			if len(known[kind]) > 0 && !acceptsAny(r, kind, append(known[kind], "")...) {
				f.add(Warning, fmt.Sprintf("routes[%d] matches no %s in Kafka", i, kind), fix)
			}
		}
	}
}
