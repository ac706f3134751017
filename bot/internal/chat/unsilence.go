package chat

import (
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

func (ch *Chat) canExpire(silence *incident.Silence) bool {
	_, can := ch.Silencer.(check.SilenceExpirer)
	return can && silence != nil && silence.Posted && !silence.Over
}

func (b *batch) orderExpiry(incidentID string, click slack.Click) {
	expiry := &check.ExpiryOrder{Click: click.ID, URL: click.ResponseURL, By: nameOrID(click.UserName, click.UserID)}
	b.AddJob(check.Job{ID: "expiry " + click.ID, Purpose: check.PurposeSilence, Incident: incidentID, Expiry: expiry})
}

func (b *batch) takeExpiry(e check.Expired) {
	if state, ok := b.Incident(e.Incident); ok && e.Trouble == "" {
		b.Step(state, incident.SilenceExpired{By: e.Order.By})
	}

	switch {
	case e.Order.Click == "": // the incident has asked for it, and asks again after a failure
	case e.Trouble != "":
		b.tell(e.Order.Click, e.Order.URL, "The silence may still hold. "+e.Trouble+" Please press Undo again.")
	default:
		b.tell(e.Order.Click, e.Order.URL, "I ended the silence in Alertmanager.")
	}
}
