package mixed

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// answer is the part of a diagnosis's JSON that is scored. Older binaries give no health.
type answer struct {
	Findings []finding `json:"findings,omitempty"`
	Health   []health  `json:"health,omitempty"`
}

type finding struct {
	Class        diagnose.Class         `json:"class"`
	Urgency      diagnose.Urgency       `json:"urgency"`
	Confidence   diagnose.Confidence    `json:"confidence"`
	Subject      string                 `json:"subject"`
	Headline     string                 `json:"headline"`
	Alternatives []diagnose.Alternative `json:"alternatives,omitempty"`
}

type health struct {
	Subject string           `json:"subject"`
	State   state            `json:"state"`
	Urgency diagnose.Urgency `json:"urgency,omitempty"`
}

type state string

const (
	well       state = "well"
	recovering state = "recovering"
	unwell     state = "unwell"
	unknown    state = "unknown"
)

const groupSubject = "group "

func isAlarm(u diagnose.Urgency) bool {
	return u == diagnose.ActNow || u == diagnose.Today || u == diagnose.CanWait
}

// lead is the finding that heads the card and gives it its colour.
func (a answer) lead() finding {
	if len(a.Findings) == 0 {
		return finding{}
	}
	return a.Findings[0]
}

func (a answer) isGreen() bool  { return a.lead().Urgency == diagnose.NothingToDo }
func (a answer) isActNow() bool { return a.lead().Urgency == diagnose.ActNow }
func (a answer) alarms() bool   { return isAlarm(a.lead().Urgency) }

// stateOf falls back on the colour where the answer has no health for the group.
func (a answer) stateOf(g Group) state {
	for _, h := range a.Health {
		if h.Subject == groupSubject+g.Name {
			return h.State
		}
	}
	switch {
	case a.isGreen():
		return well
	case a.alarms():
		return unwell
	}
	return unknown
}

func (a answer) callsWell(g Group) bool {
	s := a.stateOf(g)
	return !a.alarms() && (s == well || s == recovering)
}

// blamesNeighbour says that the card is about another group.
func (a answer) blamesNeighbour(g Group) bool {
	name, isGroup := strings.CutPrefix(a.lead().Subject, groupSubject)
	return isGroup && name != g.Name
}

func (a answer) namesCause(g Group) bool {
	return slices.Contains(g.Accepted, a.lead().Class) && !a.blamesNeighbour(g)
}

func (a answer) listsCause(g Group) bool {
	return a.namesCause(g) || slices.ContainsFunc(a.lead().Alternatives, func(x diagnose.Alternative) bool { return slices.Contains(g.Accepted, x.Class) })
}

// isWrongAndConfirmed spares a confirmed symptom that claims no cause.
func (a answer) isWrongAndConfirmed(g Group) bool {
	f := a.lead()
	claims := f.Class.Decides() || g.Sick && f.Class == diagnose.Quiet
	return claims && f.Confidence == diagnose.Confirmed && !a.namesCause(g)
}

// alarmsAbout gives the urgencies with which an answer about the cluster lists the group.
func (a answer) alarmsAbout(g Group) (urgencies []diagnose.Urgency) {
	for _, h := range a.Health {
		if h.Subject == groupSubject+g.Name && h.State == unwell {
			urgencies = append(urgencies, h.Urgency)
		}
	}
	for _, f := range a.Findings {
		if f.Subject == groupSubject+g.Name && isAlarm(f.Urgency) {
			urgencies = append(urgencies, f.Urgency)
		}
	}
	return urgencies
}
