package preflight

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// inhibition is one of Alertmanager's inhibit_rules: while a source fires, it mutes the targets that agree with
// it on the labels in Equal.
type inhibition struct {
	SourceMatch    map[string]string `yaml:"source_match"`
	SourceMatchRE  map[string]string `yaml:"source_match_re"`
	SourceMatchers []string          `yaml:"source_matchers"`
	TargetMatch    map[string]string `yaml:"target_match"`
	TargetMatchRE  map[string]string `yaml:"target_match_re"`
	TargetMatchers []string          `yaml:"target_matchers"`
	Equal          []string          `yaml:"equal"`
}

// pageOwner is a team in one of its clusters. The team is empty for what nobody owns.
type pageOwner struct{ cluster, team string }

// reportInhibitions names the rules by which an outage's page mutes the page of another incident.
func (f *findings) reportInhibitions(rules []inhibition, owners []pageOwner) {
	outages := listExamplePages("one", incident.PageCritical, owners)
	otherOutages := listExamplePages("another", incident.PageCritical, owners)
	otherWarnings := listExamplePages("another", incident.PageWarning, owners)

	for i, rule := range rules {
		name := fmt.Sprintf("inhibit_rules[%d]", i)
		fix := "Add " + routing.PageLabel + " to that rule's equal in alertmanager.yml. Alerts without that label are inhibited as before:"
		equal := "equal: [" + strings.Join(append(slices.Clone(rule.Equal), routing.PageLabel), ", ") + "]"

		switch {
		case rule.mutesAny(outages, otherOutages):
			f.add(Fault, "One outage mutes the outages of other incidents, by Alertmanager's "+name, fix, equal)
		case rule.mutesAny(outages, otherWarnings):
			f.add(Warning, "One outage mutes the warnings of other incidents, by Alertmanager's "+name, fix, equal)
		}
	}
}

// listExamplePages returns the labels of an incident's page for each owner.
func listExamplePages(id string, severity incident.PageSeverity, owners []pageOwner) (pages []map[string]string) {
	for _, owner := range owners {
		pages = append(pages, map[string]string{
			"alertname":       routing.PageAlert,
			routing.PageLabel: id,
			"severity":        string(severity),
			"cluster":         owner.cluster,
			"team":            owner.team,
			"group":           id,
		})
	}

	return pages
}

// mutesAny reports whether one of the sources mutes one of the targets. It says no if a matcher can't be read.
func (r inhibition) mutesAny(sources, targets []map[string]string) bool {
	sourceSide := route{Match: r.SourceMatch, MatchRE: r.SourceMatchRE, Matchers: r.SourceMatchers}
	targetSide := route{Match: r.TargetMatch, MatchRE: r.TargetMatchRE, Matchers: r.TargetMatchers}
	if sourceSide.hasUnreadableMatcher() || targetSide.hasUnreadableMatcher() {
		return false
	}

	for _, source := range sources {
		if !sourceSide.matches(source) {
			continue
		}

		for _, target := range targets {
			if !r.agree(source, target) || !targetSide.matches(target) {
				continue
			}

			// Alertmanager never lets two alerts mute each other.
			isMutual := sourceSide.matches(target) && targetSide.matches(source)
			if !isMutual {
				return true
			}
		}
	}

	return false
}

// agree reports whether two alerts have the same value for each label in Equal. A label that both lack agrees.
func (r inhibition) agree(source, target map[string]string) bool {
	return !slices.ContainsFunc(r.Equal, func(label string) bool { return source[label] != target[label] })
}
