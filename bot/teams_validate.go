package bot

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

var (
	// teamName is compiled on first use, because each repeat copies the table of all letters.
	teamName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\pL\d][\pL\d ._-]{0,59}$`) })
	// A link's name becomes that of an annotation.
	linkName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,29}$`)
)

// maxTeamLinks is what one line of a card has room for.
const maxTeamLinks = 5

func (c Config) validateTeams() (errs []error) {
	for i, team := range c.Teams {
		key := fmt.Sprintf("teams[%d]", i)
		errs = append(errs, c.validateTeam(key, team, c.Teams[:i])...)
	}
	return errs
}

// validateTeam checks one team. Each error begins with key, and earlier are the teams that are listed before it.
func (c Config) validateTeam(key string, team routing.Team, earlier []routing.Team) (errs []error) {
	fail := func(field, problem string) { errs = append(errs, errors.New(key+field+": "+problem)) }

	hasSameName := func(other routing.Team) bool { return other.Name == team.Name }
	switch {
	case !teamName().MatchString(team.Name):
		fail(".name", "wants 1 to 60 letters, digits, spaces and . _ -, for example payments")
	case slices.ContainsFunc(earlier, hasSameName):
		fail(".name", strconv.Quote(team.Name)+" is used twice: give all of its patterns in one entry")
	}

	if team.Private && team.Channel == "" && !c.WithoutSlack {
		fail(".private", "needs a channel of the team's own")
	}

	for field, patterns := range map[string][]string{"groups": team.Groups, "topics": team.Topics} {
		for i, pattern := range patterns {
			if !diagnose.IsValidGlob(pattern) {
				fail(fmt.Sprintf(".%s[%d]", field, i), strconv.Quote(pattern)+" is not a name or a pattern such as payments-*")
			}
		}
	}

	if team.TakesTheRest() && (team.Groups != nil || team.Topics != nil) {
		fail("", "has no pattern left: remove the team, or leave out groups and topics if it is to get all that nobody owns")
	}

	for i, name := range team.Clusters {
		known := c.ListClusterNames()
		if !slices.Contains(known, name) {
			hint := say.DidYouMean(name, known)
			problem := fmt.Sprintf("there is no cluster %q%s; there are: %s", name, hint, strings.Join(known, ", "))
			fail(fmt.Sprintf(".clusters[%d]", i), problem)
		}
	}

	if len(team.Links) > maxTeamLinks {
		fail(".links", fmt.Sprintf("a card has room for %d links", maxTeamLinks))
	}
	for _, name := range slices.Sorted(maps.Keys(team.Links)) {
		if problem := checkTeamLink(name, team.Links[name]); problem != "" {
			fail(".links", strconv.Quote(name)+" "+problem)
		}
	}

	return append(errs, validateCall(key+".call", team.Call)...)
}

func checkTeamLink(name, link string) (problem string) {
	if !linkName.MatchString(name) {
		return "is not a name of lower-case letters, digits and _, such as runbook or dashboard"
	}

	for _, placeholder := range routing.LinkPlaceholder.FindAllString(link, -1) {
		isKnown := slices.Contains([]string{"{cluster}", "{group}", "{topic}", "{broker}"}, placeholder)
		hasDoubleBraces := strings.Contains(link, "{"+placeholder)
		if !isKnown || hasDoubleBraces {
			return "has braces that I can't fill in: use {cluster}, {group}, {topic} or {broker}, and write other braces as %7B and %7D"
		}
	}

	// Any other placeholder in the host fails to parse. So no Kafka client can choose where a link leads by the name of
	// its group or topic.
	parsed, err := url.Parse(strings.ReplaceAll(link, "{cluster}", "cluster"))
	isHTTP := err == nil && (parsed.Scheme == "http" || parsed.Scheme == "https")
	if !isHTTP || parsed.Host == "" {
		return "must start with http:// or https:// and name a host, in which only {cluster} can be filled in"
	}

	return ""
}
