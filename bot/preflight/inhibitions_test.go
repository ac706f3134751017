package preflight

import (
	"slices"
	"testing"

	"github.com/goccy/go-yaml"
)

func readRouting(t *testing.T, text string) (to routeTree) {
	t.Helper()

	if err := yaml.Unmarshal([]byte(text), &to); err != nil {
		t.Fatal(err)
	}

	return to
}

func TestInhibitionsAcrossIncidentsAreReported(t *testing.T) {
	const bySeverity = `source_matchers: ['severity="critical"'], target_matchers: ['severity="warning"']`
	owners := []pageOwner{{cluster: "prod", team: "shop"}, {cluster: "prod", team: "platform"}}

	for rule, want := range map[string][]State{
		bySeverity + ", equal: [namespace, alertname]":                              {Warning},
		bySeverity + ", equal: [alertname, cluster, team]":                          {Warning},
		bySeverity + ", equal: [namespace, alertname, incident]":                    nil,
		`source_match: {severity: critical}, target_match_re: {severity: "warn.*"}`: {Warning},
		`source_match: {team: platform}, target_match: {team: shop}`:                {Fault},
		`source_match: {alertname: InfoInhibitor}, target_match: {severity: info}`:  nil,
		`source_match: {cluster: prod}, target_match: {cluster: prod}`:              nil,
		`source_matchers: [unreadable], target_match: {severity: warning}`:          nil,
	} {
		f := &findings{}
		f.reportInhibitions(readRouting(t, "inhibit_rules: [{"+rule+"}]").Inhibitions, owners)

		var got []State
		for _, result := range f.all {
			got = append(got, result.State)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", rule, f.all, want)
		}
	}
}
