package playbooks

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// parseRemedies reads the value of a remedy key: names with commas between them.
func parseRemedies(list string) ([]diagnose.Remedy, error) {
	if strings.TrimSpace(list) == "" {
		return nil, nil
	}

	var out []diagnose.Remedy
	for name := range strings.SplitSeq(list, ",") {
		r, ok := diagnose.ParseRemedy(name)
		if !ok {
			return nil, fmt.Errorf("%q is not a remedy; write raise, lower or change and a setting, or one of %s", strings.TrimSpace(name), diagnose.ListRemedyNames())
		}
		out = append(out, r)
	}

	return out, nil
}
