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

	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/glob"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
)

var (
	teamName = regexp.MustCompile(`^[\pL\d][\pL\d ._-]{0,59}$`)
	// A link's name becomes that of an annotation.
	linkName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,29}$`)
)

// maxTeamLinks is what one line of a card has room for.
const maxTeamLinks = 5

func (c Config) validateTeams() (errs []error) {
	for i, t := range c.Teams {
		key := fmt.Sprintf("teams[%d]", i)
		fail := func(field, problem string) { errs = append(errs, errors.New(key+field+": "+problem)) }
		if !teamName.MatchString(t.Name) {
			fail(".name", "wants 1 to 60 letters, digits, spaces and . _ -, for example payments")
		} else if slices.ContainsFunc(c.Teams[:i], func(o Team) bool { return o.Name == t.Name }) {
			fail(".name", strconv.Quote(t.Name)+" is used twice: give all of its patterns in one entry")
		}

		if t.Private && t.Channel == "" && !c.WithoutSlack {
			fail(".private", "needs a channel of the team's own")
		}

		for field, patterns := range map[string][]string{"groups": t.Groups, "topics": t.Topics} {
			for j, p := range patterns {
				if !glob.IsValid(p) {
					fail(fmt.Sprintf(".%s[%d]", field, j), strconv.Quote(p)+" is not a name or a pattern such as payments-*")
				}
			}
		}

		if t.TakesTheRest() && (t.Groups != nil || t.Topics != nil) {
			fail("", "has no pattern left: remove the team, or leave out groups and topics if it is to get all that nobody owns")
		}

		for j, name := range t.Clusters {
			if known := c.toRouting().ListClusterNames(); !slices.Contains(known, name) {
				fail(fmt.Sprintf(".clusters[%d]", j), fmt.Sprintf("there is no cluster %q%s; there are: %s", name, nearest.DidYouMean(name, known), strings.Join(known, ", ")))
			}
		}

		if len(t.Links) > maxTeamLinks {
			fail(".links", fmt.Sprintf("a card has room for %d links", maxTeamLinks))
		}

		for _, name := range slices.Sorted(maps.Keys(t.Links)) {
			if problem := checkTeamLink(name, t.Links[name]); problem != "" {
				fail(".links", strconv.Quote(name)+" "+problem)
			}
		}

		errs = append(errs, validateCall(key+".call", t.Call)...)
	}

	return errs
}

func checkTeamLink(name, link string) (problem string) {
	if !linkName.MatchString(name) {
		return "is not a name of lower-case letters, digits and _, such as runbook or dashboard"
	}

	for _, p := range routing.LinkPlaceholder.FindAllString(link, -1) {
		if !slices.Contains([]string{"{cluster}", "{group}", "{topic}", "{broker}"}, p) || strings.Contains(link, "{"+p) {
			return "has braces that I can't fill in: use {cluster}, {group}, {topic} or {broker}, and write other braces as %7B and %7D"
		}
	}

	// Braces in a host don't parse, so that no client can choose where a link leads.
	if u, err := url.Parse(strings.ReplaceAll(link, "{cluster}", "cluster")); err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
		return "must start with http:// or https:// and name a host, in which only {cluster} can be filled in"
	}

	return ""
}
