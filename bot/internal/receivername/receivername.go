// Package receivername tells the bot's receiver from Alertmanager's others.
package receivername

import (
	"path"
	"strings"
)

// IsBot matches the whole name, since pagers have "oncall" in theirs too. The Prometheus
// Operator puts namespace/config/ in front.
func IsBot(name string) bool {
	return strings.EqualFold(strings.NewReplacer("-", "", "_", "").Replace(path.Base(name)), "kafkaoncall")
}
