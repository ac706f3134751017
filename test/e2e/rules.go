//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// shortRules writes the shipped rules with short windows, so that an alert
// resolves within a minute. The expressions stay as shipped, and so do the rules on the
// bot's own judgement of groups, which have no window. Without basics those rules are left
// out that wait for longer than a restart takes: with short windows each restart would
// set them off.
func shortRules(dir string, basics bool) (string, error) {
	short := strings.NewReplacer(
		"[5m]", "[45s]", "offset 5m", "offset 45s",
		"[10m]", "[45s]", "offset 10m", "offset 45s",
		"offset 7m", "offset 50s", "offset 12m", "offset 50s",
		"[20m:30s]", "[20m:2s]",
		"time() - kafka_oncall:broker_start:seconds < 900", "time() - kafka_oncall:broker_start:seconds < 90",
		"time() - kafka_oncall:broker_start:seconds < 600", "time() - kafka_oncall:broker_start:seconds < 60",
		"for: 5m", "for: 1s", "for: 2m", "for: 1s", "for: 3m", "for: 1s", "for: 10m", "for: 1s", "for: 15m", "for: 1s",
		// The lab's cache has 64 slots.
		">= 950", ">= 61", "for: 30m", "for: 1s",
	)
	var out strings.Builder
	out.WriteString("groups:\n")
	for _, name := range []string{"rules-brokers.yaml", "rules-groups.yaml", "rules-bot.yaml"} {
		b, err := os.ReadFile(filepath.Join("../../deploy/prometheus", name))
		if err != nil {
			return "", fmt.Errorf("reading the shipped rules: %w", err)
		}
		_, groups, ok := strings.Cut(string(b), "\ngroups:\n")
		if !ok {
			return "", fmt.Errorf("reading the shipped rules: %s has no groups", name)
		}
		// Alerts about the bot itself, the last group, are left out: shortened, they would
		// open threads of their own wherever a test kills the bot or delays Slack.
		groups, _, _ = strings.Cut(groups, "  - name: kafka-oncall-self\n")
		if !basics {
			groups, _, _ = strings.Cut(groups, "  - name: kafka-oncall-basics\n")
		}
		out.WriteString(short.Replace(groups))
	}
	file := filepath.Join(dir, "rules.yaml")
	return file, os.WriteFile(file, []byte(out.String()), 0o644)
}
