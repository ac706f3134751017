package preflight

import (
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

func TestAdvisedRouteLeavesOtherReceiversAlone(t *testing.T) {
	parse := func(routes string) routeTree {
		r := routeTree{Route: &route{Receiver: "pager"}}
		if err := yaml.Unmarshal([]byte(routes), &r.Route.Routes); err != nil {
			t.Fatal(err)
		}
		return r
	}
	const odd = `Broker's "idle" < 30% (5m)`
	for _, routes := range []string{
		`- {receiver: mail, matchers: ['severity="info"']}`,
		`- {receiver: mail, continue: true}`,
		`- {receiver: mail, continue: true, match: {team: data}, matchers: ['severity=~"info|low"']}`,
	} {
		before := parse(routes)
		after := parse(strings.Replace(strings.Join(before.routeLines("bot", odd), "\n"), "# your other routes", routes, 1))
		for _, name := range []string{odd, "KafkaDown", "PostgresDown"} {
			for _, labels := range []map[string]string{{}, {"team": "data"}, {"severity": "info"}, {"team": "data", "severity": "info"}} {
				labels["alertname"] = name
				want := before.Route.receivers(labels, "")
				if name != "PostgresDown" {
					want = slices.Insert(want, 0, "bot")
				}
				if got := after.Route.receivers(labels, ""); !slices.Equal(got, want) {
					t.Errorf("%s: %v goes to %v, want %v", routes, labels, got, want)
				}
			}
		}
	}
}
