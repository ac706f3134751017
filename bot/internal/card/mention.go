package card

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// describeMention says why people are mentioned next, or aren't.
func describeMention(st incident.State) string {
	switch m := st.Mention; m.Reason {
	case incident.MentionNew:
		return "due now: nobody knows of this outage."
	case incident.MentionRepeat:
		return "again at " + say.Clock(m.At) + ", unless somebody acknowledges it."
	case incident.QuietNotUrgent:
		return "none while it isn't Act now."
	case incident.QuietNobody:
		return "none, because my configuration names nobody (call.who)."
	case incident.QuietDismissed:
		return "none until " + say.Clock(m.At) + ": " + FindMuter(st) + " closed it."
	case incident.QuietMayBeJob:
		return "none, because it may be a job. It closed normally before I first started."
	case incident.QuietInhibited:
		return "none while Alertmanager mutes or inhibits its alerts."
	case incident.QuietSilenced:
		return "none while " + cmp.Or(FindMuter(st), "somebody") + "'s silence lasts, unless there is a new outage."
	case incident.QuietAcknowledged:
		return "none, because " + FindMuter(st) + " has acknowledged this outage. A new one would mention."
	case incident.QuietPlanned:
		return "none until " + say.Clock(m.At) + ", when the planned work ends."
	case incident.QuietUsedUp:
		return "no more: the last was at " + say.Clock(st.Called) + ", and nobody has acknowledged it."
	}

	return ""
}

// describeOutage continues a sentence with how much of a group has stopped. It is empty for any other outage.
func describeOutage(st incident.State, name string) string {
	i := slices.IndexFunc(st.Standings, func(x incident.Standing) bool { return x.Subject.String() == name && x.HasStopped() })
	if i < 0 {
		return ""
	}

	group := playbooks.Clean(name, MaxName)
	return map[incident.Extent]string{
		incident.ExtentPart:  ": a part of " + group + " has stopped",
		incident.ExtentAll:   ": no consumer of " + group + " commits now",
		incident.ExtentEmpty: ": " + group + " has no consumer now",
	}[st.Standings[i].Course.Extent]
}

// FindMuter names who keeps an incident from mentioning people, if anybody does.
func FindMuter(st incident.State) string {
	by := cmp.Or(st.AckedBy, st.RetiredBy)
	if st.Silence != nil && st.Mention.Reason == incident.QuietSilenced {
		by = st.Silence.By
	}

	if st.Plan != nil {
		by = st.Plan.By
	}
	if st.Dismissal != nil {
		by = st.Dismissal.By
	}

	return playbooks.Clean(by, MaxName)
}
