package alertmanager

import (
	"path"
	"strings"
)

// IsBotReceiver matches the whole name, since pagers have "oncall" in theirs too. The Prometheus
// Operator puts namespace/config/ in front.
func IsBotReceiver(name string) bool {
	return strings.EqualFold(strings.NewReplacer("-", "", "_", "").Replace(path.Base(name)), "kafkaoncall")
}
