package bot

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

func validateRights(r routing.Rights) []error {
	rights := []struct {
		key    string
		groups []string
	}{
		{"acknowledge", r.Acknowledge},
		{"done", r.Done},
		{"look", r.Look},
		{"silence", r.Silence},
		{"wrong_verdict", r.WrongVerdict},
	}

	var errs []error
	for _, right := range rights {
		for i, id := range right.groups {
			isUserGroup := slack.Callable(id) && id[0] == 'S'
			if !isUserGroup {
				errs = append(errs, fmt.Errorf(
					"rights.%s[%d]: %q is not the id of a user group, for example S0123ABCD (in Slack: the group's menu, Copy group ID)",
					right.key, i, id))
			}
		}
	}

	return errs
}
