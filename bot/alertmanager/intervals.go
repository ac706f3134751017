package alertmanager

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/receivername"
)

// alertGroup is what one route holds. Time intervals mute routes, so mutedBy is filled only
// here: in /api/v2/alerts it is always empty.
type alertGroup struct {
	Receiver struct {
		Name string `json:"name"`
	} `json:"receiver"`
	Alerts []struct {
		Fingerprint string `json:"fingerprint"`
		Status      struct {
			MutedBy []string `json:"mutedBy"`
		} `json:"status"`
	} `json:"alerts"`
}

// findMutingInterval names a time interval that keeps an alert from the bot, "" if a route still
// delivers it. Where no receiver has the bot's name, any route may be the bot's.
func findMutingInterval(groups []alertGroup, fingerprint string) string {
	var own, all []string // an interval for each route, "" where it delivers
	for _, g := range groups {
		for _, a := range g.Alerts {
			if a.Fingerprint != fingerprint {
				continue
			}

			interval := ""
			if len(a.Status.MutedBy) > 0 {
				interval = a.Status.MutedBy[0]
			}

			all = append(all, interval)
			if receivername.IsBot(g.Receiver.Name) {
				own = append(own, interval)
			}
		}
	}

	if len(own) == 0 {
		own = all
	}
	if len(own) == 0 || slices.Contains(own, "") {
		return ""
	}

	return own[0]
}
