package mixed

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// assignment matches a setting with a number, in the syntax of each library: name=5, name: 5,
// Name = 5 * time.Second and kgo.Name(5 * time.Millisecond).
var assignment = regexp.MustCompile(`^([A-Za-z][\w.-]*) ?[=:(] ?(\d+)(?: ?\* ?time\.(Millisecond|Second|Minute))?[),]?$`)

var durationUnits = map[string]string{"Millisecond": "ms", "Second": "s", "Minute": "m"}

// usualHeartbeat is every member's, so a step that only asks for it doesn't apply.
var usualHeartbeat = regexp.MustCompile(`(?i)^heartbeat[\w.]*=3000(ms)?$`)

// findAdvice returns the first step that changes a setting, with its settings as a member's arguments.
func findAdvice(steps []playbooks.Step) (playbooks.Step, []string) {
	for _, step := range steps {
		if len(slices.DeleteFunc(readSettings(step.View.Do), usualHeartbeat.MatchString)) > 0 {
			return step, readSettings(slices.Concat(step.View.Do, step.View.Text))
		}
	}
	return playbooks.Step{}, nil
}

// readSettings keeps the first value of each setting, since a later one is the way back.
func readSettings(text playbooks.Rich) []string {
	var settings []string
	seen := map[string]bool{}

	for _, span := range text {
		match := assignment.FindStringSubmatch(span.Text)
		if span.Style != playbooks.Code || match == nil {
			continue
		}

		name := trimSettingName(match[1])
		if !seen[name] {
			seen[name] = true
			settings = append(settings, name+"="+match[2]+durationUnits[match[3]])
		}
	}
	return settings
}

// trimSettingName drops what only says where a setting goes. It corrects nothing: a member ends on a wrong name.
func trimSettingName(name string) string {
	for _, place := range []string{"kgo.", "ReaderConfig.", "spring.kafka.consumer.properties."} {
		name = strings.TrimPrefix(name, place)
	}
	if property, isSprings := strings.CutPrefix(name, "spring.kafka.consumer."); isSprings {
		return strings.ReplaceAll(property, "-", ".")
	}
	return name
}
