package card

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// describeMention says why people are mentioned next, or aren't.
func describeMention(state incident.State) string {
	switch mention := state.Mentions; mention.Reason {
	case incident.MentionNew:
		return "due now: nobody knows of this outage."
	case incident.MentionRepeat:
		return "again at " + say.Clock(mention.Next) + ", unless somebody acknowledges it."
	case incident.QuietNotUrgent:
		return "none while it isn't Act now."
	case incident.QuietNobody:
		return "none, because my configuration names nobody (call.who)."
	case incident.QuietDismissed:
		return "none until " + say.Clock(mention.Next) + ": " + FindMuter(state) + " closed it."
	case incident.QuietInhibited:
		return "none while Alertmanager mutes or inhibits its alerts."
	case incident.QuietSilenced:
		return "none while " + cmp.Or(FindMuter(state), "somebody") + "'s silence lasts, unless there is a new outage."
	case incident.QuietAcknowledged:
		return "none, because " + FindMuter(state) + " has acknowledged this outage. A new one would mention."
	case incident.QuietPlanned:
		return "none until " + say.Clock(mention.Next) + ", when the planned work ends."
	case incident.QuietUsedUp:
		return "no more: the last was at " + say.Clock(mention.Last) + ", and nobody has acknowledged it."
	}

	return ""
}

// describeOutage continues a sentence with how much of a group has stopped. It is empty for any other outage.
func describeOutage(c *incident.Case) string {
	if c == nil || !c.Last.HasStopped() {
		return ""
	}

	group := richtext.Clean(c.Subject.String(), MaxName)
	switch {
	case c.Last.Sign.Partial:
		return ": a part of " + group + " has stopped"
	case c.Last.Sign.Kind == diagnose.SignUnread:
		return ": " + group + " has no consumer now"
	}
	return ": no consumer of " + group + " commits now"
}

// FindMuter names who keeps an incident from mentioning people, if anybody does.
func FindMuter(state incident.State) string {
	mute := cmp.Or(state.Closure(), state.FindMute(incident.MutePlanned))
	if mute == nil && state.Mentions.Reason == incident.QuietSilenced {
		mute = state.FindMute(incident.MuteSilence, incident.MuteWhileEmpty)
	}

	return richtext.Clean(cmp.Or(mute, state.FindMute(incident.MuteAck), &incident.Mute{}).By, MaxName)
}
