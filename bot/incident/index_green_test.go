package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// greenAfterEviction is a group's card that a coordinator's alert opened, and that turned green after 5 minutes.
func greenAfterEviction(phase Phase) (State, Alert) {
	alert := fired("fp-coordinator", Broker(1), start)
	alert.Kind = KindMembership

	d := diagnosis(diagnose.SessionTimeout, diagnose.Likely, 0)
	d.At = at(9 * time.Minute)
	d.Findings[0].Subject = "group orders"
	d.Findings[0].Family = diagnose.FamilyEvictionTrigger
	d.Findings[0].Coordinator = "broker 1"

	s, _ := DefaultPolicy().Step(New("green", "c", KindMembership), delivery(alert), start)
	s.Lead = Subject{SubjectGroup, "orders"}
	s.Diagnosis = &d
	s.Phase = phase
	s.Gone = at(5 * time.Minute)
	s.Alerts[0].Firing = false
	s.Alerts[0].EndsAt = at(time.Minute)

	return s, alert.Alert
}

func TestAGroupsGreenCardTakesNoLaterAlertOnItsCoordinator(t *testing.T) {
	for _, phase := range []Phase{Firing, Resolved} {
		for _, fingerprint := range []string{"fp-coordinator", "fp-new"} {
			green, alert := greenAfterEviction(phase)
			alert.Fingerprint = fingerprint
			index := NewIndex(DefaultPolicy())
			index.Put(green)

			alert.StartsAt = at(9 * time.Minute)
			if id, why, ok := index.Place("c", alert, "", alert.StartsAt); ok {
				t.Errorf("%s, %s: a later alert joins %s (%s)", phase, fingerprint, id, why)
			}
			if green.Explains(alert, DefaultPolicy(), alert.StartsAt) {
				t.Errorf("%s, %s: the card explains a later alert", phase, fingerprint)
			}

			alert.StartsAt = at(4 * time.Minute)
			if _, _, ok := index.Place("c", alert, "", at(9*time.Minute)); !ok {
				t.Errorf("%s, %s: an alert from before the recovery doesn't join", phase, fingerprint)
			}
		}
	}
}
