package alertmanager

import "slices"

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
	// These hold an interval for each route of the alert, "" where it delivers.
	var botRoutes, allRoutes []string
	for _, group := range groups {
		for _, alert := range group.Alerts {
			if alert.Fingerprint != fingerprint {
				continue
			}

			interval := ""
			if len(alert.Status.MutedBy) > 0 {
				interval = alert.Status.MutedBy[0]
			}

			allRoutes = append(allRoutes, interval)
			if IsBotReceiver(group.Receiver.Name) {
				botRoutes = append(botRoutes, interval)
			}
		}
	}

	if len(botRoutes) == 0 {
		botRoutes = allRoutes
	}
	if len(botRoutes) == 0 || slices.Contains(botRoutes, "") {
		return ""
	}

	return botRoutes[0]
}
