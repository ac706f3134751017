package playbooks

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// inventedSetting is what a widely read article calls the eviction age. It is a
// constant of 120 s inside the broker (KIP-227 lists it under constants; class
// FetchSessionCache), and Kafka ignores keys it does not know: the advice would
// look applied and do nothing.
const inventedSetting = kafkaconfig.InventedKey

var (
	settingWord = regexp.MustCompile(`\b[a-z]+(?:\.[a-z]+){1,7}\b`)
	// settingNumber finds "setting=5", "setting: 5", "setting to 5".
	settingNumber = regexp.MustCompile(`\b([a-z]+(?:\.[a-z]+){1,7})\b\W{0,2}(?:=|:| to | of )\s*\W?\d`)
	// fileSuffix marks words with dots that are no settings.
	fileSuffix = []string{".sh", ".properties", ".yaml", ".yml", ".json", ".jar", ".log", ".cfg"}
)

// settingNames finds words in s that look like Kafka settings.
func settingNames(s string) []string {
	var out []string
	for _, w := range settingWord.FindAllString(s, -1) {
		if strings.Count(w, ".") < 1 || slices.ContainsFunc(fileSuffix, func(x string) bool { return strings.HasSuffix(w, x) }) {
			continue
		}
		if strings.HasPrefix(w, "e.g") || strings.HasPrefix(w, "i.e") {
			continue
		}

		out = append(out, w)
	}

	return out
}

// Settings returns the settings that a playbook is about: those that its meaning names, and those that its
// steps have people read or change.
func (p Playbook) Settings() []string {
	texts := []string{p.Meaning}
	for _, s := range p.Steps {
		texts = append(texts, s.Title, s.General.Title, s.Command, s.Diff)
		for _, v := range s.Variants() {
			texts = append(texts, v.Command, v.Diff)
		}
	}

	var names []string
	for _, name := range settingWord.FindAllString(strings.Join(texts, " "), -1) {
		if richtext.IsKnownSetting(name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return names
}
