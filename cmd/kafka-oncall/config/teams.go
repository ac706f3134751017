package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// loadTeams reads teams_file, which holds the key teams and nothing else.
func (c *Config) loadTeams() []strictyaml.Problem {
	if c.TeamsFile == "" {
		return nil
	}

	fail := func(text string) []strictyaml.Problem { return []strictyaml.Problem{c.Doc.At("$.teams_file", text)} }
	if len(c.Server.Teams) > 0 {
		return fail("can't be used beside teams: keep all teams in one place, as their order counts")
	}

	data, err := textfile.Read(c.TeamsFile, maxConfigFile)
	if err != nil {
		return fail(fmt.Sprintf("cannot be read: %v", say.FileError(err)))
	}

	var content struct {
		Teams []routing.Team `yaml:"teams"`
	}
	doc, problems := strictyaml.Decode(c.TeamsFile, data, &content)

	if len(problems) == 0 && content.Teams == nil { // a file that is being written must not take all owners away
		return fail(c.TeamsFile + " lists no teams: begin it with teams:, or write teams: [] for none")
	}

	c.Server.Teams = content.Teams
	c.teamsDoc = doc

	return problems
}

// checkTeamPatterns warns of teams and routes that nothing can reach.
func (k *checker) checkTeamPatterns(c Config) {
	teams := c.Server.Teams
	for i, t := range teams {
		field := fmt.Sprintf("teams[%d]", i)
		earlier := slices.DeleteFunc(slices.Clone(teams[:i]), func(o routing.Team) bool {
			return slices.ContainsFunc(c.Clusters, func(cl Cluster) bool { return t.WorksIn(cl.Name) && !o.WorksIn(cl.Name) })
		})
		k.checkOwned(field, "group", t, earlier, func(t routing.Team) []string { return t.Groups })
		k.checkOwned(field, topicLabel, t, earlier, func(t routing.Team) []string { return t.Topics })

		if j := slices.IndexFunc(earlier, routing.Team.TakesTheRest); j >= 0 && t.TakesTheRest() {
			k.add(field, "gets nothing, since team %s already takes what nobody owns: give it groups, topics or other clusters", earlier[j].Name)
		}
	}

	for i, r := range c.Server.Routes {
		k.checkRouteCluster(fmt.Sprintf("routes[%d]", i), r, c.Clusters)
		pattern := cmp.Or(r.Match["group"], strings.ReplaceAll(r.MatchRE["group"], ".*", "*"))
		for _, t := range teams {
			isPlain := pattern != "" && !strings.ContainsAny(pattern, "|(?{")
			if isPlain && t.WorksIn(r.Match["cluster"]) && slices.ContainsFunc(t.Groups, func(p string) bool { return coversGlob(p, pattern) }) {
				k.add(fmt.Sprintf("routes[%d]", i), "is never reached, since team %s owns all of its groups and teams come first: remove one of the two", t.Name)
			}
		}
	}
}

func (k *checker) checkOwned(field, kind string, t routing.Team, earlier []routing.Team, patterns func(routing.Team) []string) {
	for i, pattern := range patterns(t) {
		why := describeGlob(pattern, kind)
		for _, o := range earlier {
			if why == "" && slices.ContainsFunc(patterns(o), func(p string) bool { return coversGlob(p, pattern) }) {
				why = fmt.Sprintf("is never reached, since team %s owns all of its %ss and the first match holds: move this team above that one", o.Name, kind)
			}
		}

		k.addMismatch(fmt.Sprintf("%s.%ss[%d]", field, kind, i), pattern, why)
	}
}

// checkRouteCluster warns of a route for a cluster that isn't configured. Only alerts that can't be diagnosed would take it.
func (k *checker) checkRouteCluster(field string, r routing.Route, clusters []Cluster) {
	var names []string
	for _, c := range clusters {
		names = append(names, c.Name)
	}

	known := "; there are: " + strings.Join(names, ", ")
	if name := r.Match["cluster"]; name != "" && !slices.Contains(names, name) && describeExact(name, "cluster", "") == "" {
		k.addMismatch(field+".match.cluster", name, "is none of the clusters"+say.DidYouMean(name, names)+known)
	}

	pattern := r.MatchRE["cluster"]
	if re, err := regexp.Compile("^(?:" + pattern + ")$"); pattern != "" && err == nil && !slices.ContainsFunc(names, re.MatchString) && describeRegexp(pattern, "cluster") == "" {
		k.addMismatch(field+".match_re.cluster", pattern, "matches none of the clusters"+known)
	}
}
