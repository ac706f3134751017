package wording

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// mark is an urgency as people see it. It has words beside its symbol, so that nothing depends on colour alone.
type mark struct{ symbol, words string }

var marks = map[diagnose.Urgency]mark{
	diagnose.ActNow:         {"🔴", "Act now"},
	diagnose.Today:          {"🟠", "Fix in working hours"},
	diagnose.CanWait:        {"🟡", "Can wait"},
	diagnose.NothingToDo:    {richtext.GreenSymbol, "Nothing to do"},
	diagnose.UrgencyUnknown: {"⚪", ""},
}

// greySymbol marks what is neither a problem nor known to be healthy.
const greySymbol = "⚫"

const urgencyUnknown = "Urgency unknown"

// urgency returns the urgency that the mark's symbol stands for.
func (m mark) urgency() diagnose.Urgency {
	for urgency, known := range marks {
		if known.symbol == m.symbol {
			return urgency
		}
	}
	return diagnose.UrgencyUnknown
}

// Urgency is what the finding asks of the reader. Diagnoses that were stored by an
// older version have only that of their class.
func Urgency(f diagnose.Finding) diagnose.Urgency {
	if f.Urgency != "" {
		return f.Urgency
	}
	if entry, ok := diagnose.Lookup(f.Class); ok && entry.Urgency != "" {
		return entry.Urgency
	}
	return diagnose.UrgencyUnknown
}

// chooseMark returns the mark of a card's title. The first case that holds decides.
func chooseMark(view View, finding diagnose.Finding) mark {
	history := view.History

	// Trouble that isn't known to be over is never green.
	urgency := Urgency(finding)
	wouldLookCalm := history.Stage.isInTrouble() && !urgency.Exceeds(diagnose.UrgencyUnknown)
	isCalmFlap := history.Past.Flapping && (history.Stage.isWell() || urgency == diagnose.CanWait)
	if wouldLookCalm || isCalmFlap {
		urgency = diagnose.Today
	}

	switch {
	case history.isRetired():
		return mark{greySymbol, "Closed"}
	case view.isPlanned():
		return mark{greySymbol, "Planned work until " + say.Clock(view.PlannedUntil)}
	case history.Stage == StageUnconfirmed && !history.Past.Flapping:
		return mark{marks[diagnose.CanWait].symbol, "Too early to tell"}
	case history.looksBetter() && !history.Past.Flapping:
		return mark{marks[diagnose.CanWait].symbol, "Looks better; nothing to do now"}
	case history.SilencedBy != "":
		return mark{greySymbol, "Silenced until it has members again"}
	case onlyCatchesUp(view, finding):
		return marks[diagnose.NothingToDo]
	case view.hasEnded():
		return markEnded(view, "Over")
	case view.seemsOver():
		return markEnded(view, "Seems over")
	case view.describeMute() != "":
		return view.markMuted(marks[urgency])
	}

	return mark{marks[urgency].symbol, describeUrgency(view, finding, urgency)}
}

// onlyCatchesUp reports whether a loss is over, and leaves nothing but old records to work off.
func onlyCatchesUp(view View, finding diagnose.Finding) bool {
	_, isCatchingUp := finding.Fact(eviction.FactCatchingUp)
	return isCatchingUp && view.tellsRecoveredLoss() && !needsFollowUp(view)
}

// describeUrgency returns the words for an urgency: its usual ones, unless the card knows better.
func describeUrgency(view View, finding diagnose.Finding, urgency diagnose.Urgency) string {
	usual := marks[urgency].words
	isUnknown := usual == ""
	mayCatchUp := urgency == diagnose.Today && !view.History.Present.CatchUpBy.IsZero()

	switch {
	case isUnknown && finding.Class != "":
		return describeUnknownUrgency(view, finding)
	case isUnknown && view.Trouble != "" && len(view.Alerts) > 0:
		return urgencyUnknown
	case mayCatchUp && eviction.IsTold(finding): // the step against an eviction is due whatever the lag does
		return usual
	case mayCatchUp:
		return "Wait until " + say.Clock(view.History.Present.CatchUpBy) + ": it may catch up"
	case urgency == diagnose.Today:
		return cmp.Or(explainDeadline(view, finding), usual)
	}

	return usual
}

// describeUnknownUrgency words an unknown urgency, and says so where a later check will tell.
func describeUnknownUrgency(view View, finding diagnose.Finding) string {
	health := view.latest().HealthOf(finding.Subject)
	if health.State != diagnose.HealthUnknown || len(health.Signs) == 0 {
		return urgencyUnknown
	}

	switch due := health.Signs[0].Due; {
	case due.IsZero():
		return urgencyUnknown
	case view.Watched && due.After(view.now()):
		return "Too early to tell; I'll know by " + say.Clock(due)
	}
	return "Too early to tell"
}

// markEnded returns a green mark, which says when to do the step that is left, if any is.
func markEnded(view View, words string) mark {
	if needsFollowUp(view) {
		words += ". Follow up in working hours"
	}
	return mark{marks[diagnose.NothingToDo].symbol, words}
}

// describeMute says why the alerts' sender notifies nobody although they haven't ended. It is empty while it does notify.
func (v View) describeMute() string {
	switch {
	case v.Phase == PhaseResolved:
		return ""
	case !v.SilencedUntil.IsZero():
		return "Silenced"
	case v.Inhibited && v.MuteInterval != "":
		return "Muted by a time interval"
	case v.Inhibited:
		return "Inhibited by another alert"
	}

	return ""
}

// markMuted makes a mark say that nobody is notified, if that is so. An outage keeps its urgency's words as well.
func (v View) markMuted(urgency mark) mark {
	mute := v.describeMute()

	switch {
	case mute == "":
		return urgency
	case urgency == marks[diagnose.ActNow] && v.History.Stage.isMeasured():
		return mark{urgency.symbol, mute + " (" + urgency.words + ")"}
	}

	return mark{urgency.symbol, mute}
}

// describeDeadline words an urgency for trouble that may not wait until working hours. It is empty for trouble that can.
func describeDeadline(view View) string {
	if primary(view).Class == diagnose.OffsetRewound {
		return "Urgent if duplicates do harm"
	}
	if deadline := view.History.Present.Deadline; !deadline.IsZero() {
		return "Act before " + say.Clock(deadline)
	}

	if left := view.findTimeLeft(); left > 0 && left < diagnose.Night {
		return "Act within " + say.Ago(left)
	}

	return ""
}

// findTimeLeft returns how long the latest check gives the trouble until it is urgent, 0 where it gives no time.
func (v View) findTimeLeft() time.Duration {
	if v.Diagnosis == nil {
		return 0
	}
	if deadline := v.History.Present.Deadline; !deadline.IsZero() {
		return max(time.Minute, deadline.Sub(v.now()))
	}

	for _, finding := range v.latest().Findings {
		impact := finding.Impact
		if v.isOwnSubject(finding) && impact != nil && impact.UrgentInSeconds > 0 {
			return time.Duration(impact.UrgentInSeconds) * time.Second
		}
	}

	return 0
}

// explainDeadline is [describeDeadline] with what happens when the time is up.
func explainDeadline(view View, finding diagnose.Finding) string {
	words := describeDeadline(view)
	if words == "" || finding.Class == diagnose.OffsetRewound {
		return words
	}

	isExpiring := func(health diagnose.Health) bool {
		_, hasSign := health.Sign(diagnose.SignExpiring)
		return hasSign && health.Subject == finding.Subject
	}

	if view.History.Present.Sign.Kind == diagnose.SignExpiring || slices.ContainsFunc(view.latest().Health, isExpiring) {
		return words + ", before unread records expire"
	}
	return words + ", or it will be an hour behind"
}
