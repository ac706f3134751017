package preflight

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const routeFix = "Put these first and last among the routes of alertmanager.yml, and reload it:"

// routeLines send these alerts to the bot, and to exactly those who had them before.
func (r routeTree) routeLines(receiver string, alerts ...string) []string {
	patterns := []string{"Kafka.*"}
	for _, name := range unique(slices.Clone(alerts)) {
		if !strings.HasPrefix(name, "Kafka") {
			patterns = append(patterns, regexp.QuoteMeta(name))
		}
	}

	mine := "alertname=~" + strconv.Quote(strings.Join(patterns, "|"))
	lines := []string{formatMatchers([]string{mine}), "  receiver: " + receiver, "  continue: true"}
	if r.Route.Receiver == receiver {
		return lines
	}

	lines = append(lines, "# your other routes")
	for _, matchers := range r.listFallThroughs(receiver) {
		if len(matchers) == 0 {
			lines = append(lines, "- receiver: "+r.Route.Receiver)
		} else {
			lines = append(lines, formatMatchers(matchers), "  receiver: "+r.Route.Receiver)
		}
	}

	return lines
}

// maxFallThroughs bounds the advice. Beyond it the default receiver gets too much, never too little.
const maxFallThroughs = 16

// listFallThroughs returns matchers for the alerts that fit no route but the bot's. The default
// receiver gets only what fits no route at all, so it needs routes for these; they must leave
// out what an earlier route took and passed on with continue.
func (r routeTree) listFallThroughs(bot string) [][]string {
	out := [][]string{nil}
	for _, child := range r.Route.Routes {
		opposites := child.negateMatchers()
		switch {
		case child.Receiver == bot || child.hasUnreadableMatcher():
		case len(opposites) == 0:
			return nil // it takes everything
		case child.Continue && len(out)*len(opposites) <= maxFallThroughs:
			var next [][]string
			for _, matchers := range out {
				for _, opposite := range opposites {
					next = append(next, append(slices.Clone(matchers), opposite))
				}
			}

			out = next
		}
	}

	return out
}

func (r *route) negateMatchers() (out []string) {
	for _, name := range slices.Sorted(maps.Keys(r.Match)) {
		out = append(out, name+"!="+strconv.Quote(r.Match[name]))
	}

	for _, name := range slices.Sorted(maps.Keys(r.MatchRE)) {
		out = append(out, name+"!~"+strconv.Quote(r.MatchRE[name]))
	}

	opposite := map[string]string{"=": "!=", "!=": "=", "=~": "!~", "!~": "=~"}
	for _, text := range r.Matchers {
		if m := matcher.FindStringSubmatch(text); m != nil {
			out = append(out, m[1]+opposite[m[2]]+`"`+m[3]+`"`)
		}
	}

	return out
}

func formatMatchers(matchers []string) string {
	var quoted []string
	for _, m := range matchers {
		quoted = append(quoted, "'"+strings.ReplaceAll(m, "'", "''")+"'")
	}
	return "- matchers: [" + strings.Join(quoted, ", ") + "]"
}
