package playbooks

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// mark is an urgency as people see it: never by its colour alone.
type mark struct{ symbol, words string }

var marks = map[diagnose.Urgency]mark{
	diagnose.ActNow:         {"🔴", "Act now"},
	diagnose.Today:          {"🟠", "Fix in working hours"},
	diagnose.CanWait:        {"🟡", "Can wait"},
	diagnose.NothingToDo:    {"🟢", "Nothing to do"},
	diagnose.UrgencyUnknown: {"⚪", ""},
}

// Urgency is what the finding asks of the reader. Diagnoses that were kept by an
// older version have only that of their class.
func Urgency(f diagnose.Finding) diagnose.Urgency {
	if f.Urgency != "" {
		return f.Urgency
	}
	if e, ok := diagnose.Lookup(f.Class); ok && e.Urgency != "" {
		return e.Urgency
	}
	return diagnose.UrgencyUnknown
}

func chooseMark(v View, f diagnose.Finding) mark {
	u := Urgency(f)
	if c := v.Course; (c.Ailed && c.Recovered.IsZero() && !u.Exceeds(diagnose.UrgencyUnknown)) || (c.Flapping && c.Well) {
		u = diagnose.Today // trouble that isn't known to be over is never green
	}

	switch m := marks[u]; {
	case v.Course.Retired:
		return mark{greySymbol, "Closed"}
	case v.isPlanned():
		return mark{greySymbol, "Planned work until " + say.Clock(v.PlannedUntil)}
	case v.Course.Unconfirmed && !v.Course.Flapping:
		return mark{marks[diagnose.CanWait].symbol, "Too early to tell"}
	case v.Course.Well && v.Course.Kept && !v.Course.Flapping:
		return mark{marks[diagnose.CanWait].symbol, "Looks better; nothing to do now"}
	case v.Course.RetiredBy != "":
		return mark{greySymbol, "Silenced until it has members again"}
	case v.Phase == PhaseResolved && (shownStep(v) == nil || v.Course.Ailed), !v.Course.Recovered.IsZero():
		return markEnded(v, "Over")
	case v.Phase == PhaseResolved && u == diagnose.ActNow:
		return marks[diagnose.Today] // the harm is over, its cause is not
	case v.Gone && v.Phase != PhaseResolved:
		return markEnded(v, "Seems over")
	case v.describeMute() != "":
		return v.markMuted(m)
	case m.words == "" && f.Class != "":
		return mark{m.symbol, describeUnknownUrgency(v, f)}
	case m.words == "" && v.Trouble != "" && len(v.Alerts) > 0:
		return mark{m.symbol, urgencyUnknown}
	case u == diagnose.Today && !v.Course.CatchUpBy.IsZero():
		return mark{m.symbol, "Wait until " + say.Clock(v.Course.CatchUpBy) + ": it may catch up"}
	case u == diagnose.Today && v.Phase != PhaseResolved:
		return mark{m.symbol, cmp.Or(explainDeadline(v, f), m.words)}
	default:
		return m
	}
}

// isPlanned reports whether planned work covers trouble that goes on.
func (v View) isPlanned() bool {
	return !v.PlannedUntil.IsZero() && v.Phase != PhaseResolved && !v.Gone
}

// markMuted says in a mark that nobody is notified. An outage keeps its urgency's words.
func (v View) markMuted(m mark) mark {
	if m == marks[diagnose.ActNow] && v.Course.Ailed && v.describeMute() != "" {
		return mark{m.symbol, v.describeMute() + " (" + m.words + ")"}
	}
	return mark{m.symbol, cmp.Or(v.describeMute(), m.words)}
}

// markEnded is green, and says when to do the step that is left.
func markEnded(v View, words string) mark {
	if needsFollowUp(v) {
		words += ". Follow up in working hours"
	}
	return mark{marks[diagnose.NothingToDo].symbol, words}
}

// describeDeadline words an urgency that may not hold until working hours, else it is empty.
func describeDeadline(v View) string {
	const night = 8 * time.Hour

	switch left := v.findTimeLeft(); {
	case primary(v).Class == diagnose.OffsetRewound:
		return "Urgent if duplicates do harm"
	case left > 0 && left < night:
		return "Act within " + say.Ago(left)
	}

	return ""
}

// findTimeLeft returns how long the latest check gives the trouble until it is urgent, 0 where it gives no time.
func (v View) findTimeLeft() time.Duration {
	if v.Diagnosis == nil {
		return 0
	}

	for _, f := range v.latest().Findings {
		if v.isOwnSubject(f) && f.Impact != nil && f.Impact.UrgentInSeconds > 0 {
			return time.Duration(f.Impact.UrgentInSeconds) * time.Second
		}
	}

	return 0
}

// explainDeadline is [describeDeadline] with what happens when the time is up.
func explainDeadline(v View, f diagnose.Finding) string {
	words := describeDeadline(v)
	if words == "" || f.Class == diagnose.OffsetRewound {
		return words
	}

	expires := v.Course.Sign.Kind == diagnose.SignExpiring
	for _, h := range v.latest().Health {
		_, has := h.Sign(diagnose.SignExpiring)
		expires = expires || (has && h.Subject == f.Subject)
	}

	if expires {
		return words + ", before unread records expire"
	}

	return words + ", before lag reaches an hour"
}

const urgencyUnknown = "Urgency unknown"

// describeUnknownUrgency says whether time will tell.
func describeUnknownUrgency(v View, f diagnose.Finding) string {
	for _, h := range v.latest().Health {
		if h.Subject == f.Subject && h.State == diagnose.HealthUnknown && len(h.Signs) > 0 && !h.Signs[0].Due.IsZero() {
			if due := h.Signs[0].Due; v.Watched && due.After(v.now()) {
				return "Too early to tell; I'll know by " + say.Clock(due)
			}
			return "Too early to tell"
		}
	}

	return urgencyUnknown
}

// describeMute says that the sender tells nobody about the alerts: they neither fire for anybody
// nor have they ended.
func (v View) describeMute() string {
	switch {
	case v.Phase == PhaseResolved:
		return ""
	case !v.SilencedUntil.IsZero():
		return "Silenced"
	case v.Inhibited:
		if v.MuteInterval != "" {
			return "Muted by a time interval"
		}
		return "Inhibited by another alert"
	}

	return ""
}

func buildTitle(v View, f diagnose.Finding) Rich {
	head := f.Headline
	if usesPastTense(v, f) {
		head = f.Past
	}
	return makeTitle(chooseMark(v, f), head)
}

// usesPastTense says that the card speaks of something that is over: what it did then is no
// longer true.
func usesPastTense(v View, f diagnose.Finding) bool {
	return f.Past != "" && (v.Phase == PhaseResolved || v.Gone) && (shownStep(v) == nil || v.Course.Ailed)
}

// urgency is the one that the symbol stands for.
func (m mark) urgency() diagnose.Urgency {
	for u, known := range marks {
		if known.symbol == m.symbol {
			return u
		}
	}
	return diagnose.UrgencyUnknown
}
