package playbooks

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/kafka/remedy"
)

// parseRemedies reads the value of a remedy key: names with commas between them.
func parseRemedies(list string) ([]remedy.Remedy, error) {
	if strings.TrimSpace(list) == "" {
		return nil, nil
	}

	var out []remedy.Remedy
	for name := range strings.SplitSeq(list, ",") {
		r, ok := remedy.Parse(name)
		if !ok {
			return nil, fmt.Errorf("%q is not a remedy; write raise, lower or change and a setting, or one of %s", strings.TrimSpace(name), remedy.ListNames())
		}
		out = append(out, r)
	}

	return out, nil
}
