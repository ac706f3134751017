package lint

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// findConnectorClass tells a connector's settings from a worker's.
func findConnectorClass(entries []textfile.Property) (class string, ok bool) {
	i := slices.IndexFunc(entries, func(e textfile.Property) bool { return e.Key == "connector.class" })
	if i < 0 {
		return "", false
	}
	return entries[i].Value, true
}

// newConnector reads the settings of a connector's clients; the rest are its plugin's.
func newConnector(class string, entries []textfile.Property) *Doc {
	d := &Doc{Kind: Connect, connector: true, Skipped: "a connector's own settings are not checked, only those of its clients (consumer.override.…)"}

	// MirrorMaker 2 makes its own clients (class MirrorConnectorConfig).
	mirror := strings.Contains(class, "Mirror")

	// Confluent Cloud's connectors have max.poll.… among their own keys.
	managed := hasKey(entries, "kafka.auth.mode", "kafka.api.key", "kafka.service.account.id", "input.data.format")
	for _, e := range entries {
		s := &setting{Property: e, name: e.Key, path: e.Key}
		if mirror {
			s.name = strings.TrimPrefix(strings.TrimPrefix(s.name, "source."), "target.")
		}

		s.cutScope(Connect)
		switch {
		case s.scope != "" && (mirror || strings.HasPrefix(s.Key, s.scope+".override.")):
		case s.scope != "" && known([]string{s.scope}, s.name):
			s.ignore(needsOverride, s.scope+".override."+s.name)
		case (s.name == records || s.name == interval) && strings.Contains(class, "Sink") && !managed:
			s.ignore(needsOverride, "consumer.override."+s.name)
		default:
			s.foreign = true
			s.unchecked = true
		}

		if !s.foreign {
			d.Skipped = ""
		}

		d.settings = append(d.settings, s)
	}

	d.markWrongSide("")
	return d
}

const needsOverride = "Connect passes a connector's key to its clients only with the override prefix"
