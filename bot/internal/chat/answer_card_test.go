package chat

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnAnswerFromACardTellsItsConsumersAsTheyAreNow(t *testing.T) {
	lost := func(c diagnose.Class, state string) []diagnose.Finding {
		return []diagnose.Finding{{Class: c, Subject: "group orders", Members: []diagnose.MemberLine{{State: state}}, Timeline: make([]diagnose.Event, 1)}}
	}
	card := lost(diagnose.ProcessGone, "still gone")
	if got := refreshMembers(card, lost(diagnose.ProcessGone, "back"))[0]; got.Members[0].State != "back" || len(got.Timeline) != 1 {
		t.Errorf("with the same cause: %+v", got)
	}
	if got := refreshMembers(card, lost(diagnose.SessionTimeout, "back"))[0]; got.Class != diagnose.ProcessGone || got.Members != nil || got.Timeline != nil {
		t.Errorf("with another: %+v", got)
	}
	if card[0].Members[0].State != "still gone" {
		t.Error("the card's findings were changed")
	}
}

func TestOwnCauseIsNotItsRemedy(t *testing.T) {
	x := incident.Standing{Subject: incident.Subject{Kind: incident.SubjectGroup, Name: "pay"}, Course: incident.Course{StoppedBy: diagnose.SlowBatch}}
	killed := diagnose.Diagnosis{Findings: []diagnose.Finding{
		{Class: diagnose.ProcessGone, Subject: "group pay", Citations: []diagnose.Citation{{Value: "an observation"}}},
	}}
	if f := findOwnCause(x, killed); f.Class != diagnose.SlowBatch || f.Subject != "group pay" || len(f.Citations) > 0 {
		t.Errorf("the cause is %+v", f)
	}
}
