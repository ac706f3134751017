package card

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// describeMention says why people are mentioned next, or aren't.
func describeMention(state incident.State) string {
	switch mention := state.Mention; mention.Reason {
	case incident.MentionNew:
		return "due now: nobody knows of this outage."
	case incident.MentionRepeat:
		return "again at " + say.Clock(mention.At) + ", unless somebody acknowledges it."
	case incident.QuietNotUrgent:
		return "none while it isn't Act now."
	case incident.QuietNobody:
		return "none, because my configuration names nobody (call.who)."
	case incident.QuietDismissed:
		return "none until " + say.Clock(mention.At) + ": " + FindMuter(state) + " closed it."
	case incident.QuietMayBeJob:
		return "none, because it may be a job. It closed normally before I first started."
	case incident.QuietInhibited:
		return "none while Alertmanager mutes or inhibits its alerts."
	case incident.QuietSilenced:
		return "none while " + cmp.Or(FindMuter(state), "somebody") + "'s silence lasts, unless there is a new outage."
	case incident.QuietAcknowledged:
		return "none, because " + FindMuter(state) + " has acknowledged this outage. A new one would mention."
	case incident.QuietPlanned:
		return "none until " + say.Clock(mention.At) + ", when the planned work ends."
	case incident.QuietUsedUp:
		return "no more: the last was at " + say.Clock(state.Called) + ", and nobody has acknowledged it."
	}

	return ""
}

// describeOutage continues a sentence with how much of a group has stopped. It is empty for any other outage.
func describeOutage(state incident.State, subject string) string {
	i := slices.IndexFunc(state.Standings, func(health incident.Standing) bool {
		return health.Subject.String() == subject && health.HasStopped()
	})
	if i < 0 {
		return ""
	}

	group := richtext.Clean(subject, MaxName)
	byExtent := map[incident.Extent]string{
		incident.ExtentPart:  ": a part of " + group + " has stopped",
		incident.ExtentAll:   ": no consumer of " + group + " commits now",
		incident.ExtentEmpty: ": " + group + " has no consumer now",
	}

	return byExtent[state.Standings[i].Course.Extent]
}

// FindMuter names who keeps an incident from mentioning people, if anybody does.
func FindMuter(state incident.State) string {
	var muter string
	switch {
	case state.Dismissal != nil:
		muter = state.Dismissal.By
	case state.Plan != nil:
		muter = state.Plan.By
	case state.Silence != nil && state.Mention.Reason == incident.QuietSilenced:
		muter = state.Silence.By
	default:
		muter = cmp.Or(state.AckedBy, state.RetiredBy)
	}

	return richtext.Clean(muter, MaxName)
}
