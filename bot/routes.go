package bot

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

func validateRoute(key string, r routing.Route) []error {
	errs := validateCall(key+".call", r.Call)
	if r.Channel == "" || len(r.Match)+len(r.MatchRE) == 0 {
		errs = append(errs, fmt.Errorf("%s: needs match and channel; match_re may replace match", key))
	}

	for _, label := range slices.Sorted(maps.Keys(r.MatchRE)) {
		if _, err := regexp.Compile(r.MatchRE[label]); err != nil {
			errs = append(errs, fmt.Errorf(
				"%s.match_re.%s: write a regular expression such as payments-.*: %w", key, label, err))
		}
	}

	return errs
}

func validateCall(key string, who []string) (errs []error) {
	for i, id := range who {
		if !slack.Callable(id) {
			errs = append(errs, fmt.Errorf(
				"%s[%d]: %q is not the id of a person or a user group, for example S0123ABCD (in Slack: the group's menu, Copy group ID)",
				key, i, id))
		}
	}
	return errs
}
