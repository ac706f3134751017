package routing

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Audiences says who is mentioned in which channel. The fallback channel may get any thread.
func (c Config) Audiences() []slack.Audience {
	all := []slack.Audience{{Channel: c.Channel, Who: c.Call.Who, Key: "call.who"}}
	add := func(a slack.Audience) {
		if a.Who == nil {
			a.Who = all[0].Who
			a.Key = all[0].Key
		}
		all = append(all, a)
	}

	for i, r := range c.Routes {
		add(slack.Audience{Channel: r.Channel, Who: r.Call, Key: fmt.Sprintf("routes[%d].call", i)})
	}

	for i, t := range c.Teams {
		add(slack.Audience{Channel: c.FindTeamChannel(t), Who: t.Call, Key: fmt.Sprintf("teams[%d].call", i)})
	}

	all = slices.DeleteFunc(all, func(a slack.Audience) bool { return len(a.Who) == 0 })
	for _, a := range slices.Clone(all) {
		if c.FindFallback(a.Channel) != "" && a.Channel != c.Fallback {
			a.Channel = c.Fallback
			a.Fallback = true
			all = append(all, a)
		}
	}

	return all
}
