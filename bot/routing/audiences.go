package routing

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Audiences says who is mentioned in which channel. The fallback channel may get any thread.
func (c Config) Audiences() []slack.Audience {
	usual := slack.Audience{Channel: c.Channel, Who: c.Call.Who, Key: "call.who"}
	audiences := []slack.Audience{usual}

	add := func(channel string, who []string, key string) {
		if who == nil {
			who = usual.Who
			key = usual.Key
		}
		audiences = append(audiences, slack.Audience{Channel: channel, Who: who, Key: key})
	}

	for i, route := range c.Routes {
		add(route.Channel, route.Call, fmt.Sprintf("routes[%d].call", i))
	}
	for i, team := range c.Teams {
		add(c.FindTeamChannel(team), team.Call, fmt.Sprintf("teams[%d].call", i))
	}

	audiences = slices.DeleteFunc(audiences, func(audience slack.Audience) bool { return len(audience.Who) == 0 })

	var inFallback []slack.Audience
	for _, audience := range audiences {
		if c.FindFallback(audience.Channel) != "" && audience.Channel != c.Fallback {
			audience.Channel = c.Fallback
			audience.Fallback = true
			inFallback = append(inFallback, audience)
		}
	}

	return append(audiences, inFallback...)
}
