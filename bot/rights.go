package bot

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Rights name the user groups that may press a button, by their ids. A button without
// a group is everybody's.
type Rights struct {
	Acknowledge  []string `yaml:"acknowledge"`
	Done         []string `yaml:"done"`
	Look         []string `yaml:"look"`
	Silence      []string `yaml:"silence"`
	WrongVerdict []string `yaml:"wrong_verdict"`
}

func (r Rights) validate() []error {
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
