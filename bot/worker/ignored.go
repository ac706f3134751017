package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// theConfiguration stands where a card names who closed it.
const theConfiguration = "the configuration"

// followIgnoreRules closes the case of a group or topic that the configuration has come to ignore, and opens it again
// when that rule has gone. A user's own alert keeps its case open, as it would only get a new one.
func (b *Batch) followIgnoreRules(touched *touchedIncident) {
	if touched.state.HasEnded() || touched.state.Hidden {
		return
	}

	for _, c := range touched.state.ListCases((*incident.Case).IsOpen) {
		ref, isIgnorable := b.w.Config().RefOfCase(c)
		hasUsersAlert := slices.ContainsFunc(c.Alerts, func(a incident.Alert) bool { return a.Firing && !a.IsOwn() })
		isIgnored := isIgnorable && !hasUsersAlert && b.w.Overrides.IsIgnoredByRule(ref)

		switch closure := c.Closure(); {
		case closure != nil && closure.ByRule && !isIgnored:
			b.Step(touched.state, incident.Unmuted{By: say.Upper(theConfiguration), Subject: c.Subject})
		case closure == nil && isIgnored:
			b.closeCase(touched.state, c, incident.Mute{
				Kind:   incident.MuteIgnored,
				By:     theConfiguration,
				ByRule: true,
				Group:  ref.Group,
				Topic:  ref.Topic,
				Until:  b.Now.AddDate(100, 0, 0), // for as long as the rule is there
			})
		}
	}
}
