package chat

import (
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// canExpire reports whether the bot can end a silence in Alertmanager.
func (ch *Chat) canExpire(silence *incident.Mute) bool {
	if _, can := ch.Silencer.(check.SilenceExpirer); !can {
		return false
	}
	return silence != nil && silence.Posted
}

func (b *batch) requestExpiry(incidentID string, click slack.Click) {
	expiry := &check.ExpiryRequest{Click: click.ID, URL: click.ResponseURL, By: nameOrID(click.UserName, click.UserID)}
	b.AddJob(check.Job{ID: "expiry " + click.ID, Purpose: check.PurposeSilence, Incident: incidentID, Expiry: expiry})
}

// takeExpiry records that a silence in Alertmanager was ended, and answers whoever pressed Undo.
func (b *batch) takeExpiry(result check.Expired) {
	if state, ok := b.Incident(result.Incident); ok && result.Trouble == "" {
		b.Step(state, incident.SilenceExpired{By: result.Request.By})
	}

	switch {
	case result.Request.Click == "": // nobody pressed Undo: the incident asked for it, and asks again after a failure
	case result.Trouble != "":
		b.tell(result.Request.Click, result.Request.URL, "The silence may still hold. "+result.Trouble+" Please press Undo again.")
	default:
		b.tell(result.Request.Click, result.Request.URL, "I ended the silence in Alertmanager.")
	}
}
