package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestGreenCardSaysHowLongItsAcknowledgementHolds(t *testing.T) {
	for _, acknowledged := range []bool{true, false} {
		atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
			if acknowledged {
				d.mention(deskAnna, "ack")
			}
			d.wantText(d.slash(deskAnna, "status"), "open incidents: 1")
			d.ward.mend("orders")
			pass(5 * time.Minute)
			d.wantText(d.slash(deskAnna, "status"), "open incidents: 0")
			card := strings.Join(strings.Fields(d.card().Terminal()), " ")
			until := "is still on it if the same comes back before " + d.state().Gone.Add(time.Hour).UTC().Format("15:04")
			if !strings.Contains(card, "Over") || strings.Contains(card, until) != acknowledged {
				t.Errorf("acknowledged: %v; the card is\n%s", acknowledged, card)
			}
		})
	}
}

func TestCardWarnsOnceTheHungConsumerHasLeft(t *testing.T) {
	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	hang := diagnose.Finding{Class: diagnose.SlowBatch, Subject: group.String(), Scope: diagnose.Scope{Members: []diagnose.ScopeMember{{ID: "hung"}}}}
	for left, want := range map[string]bool{"hung": true, "another": false} {
		st := incident.State{
			Phase: incident.Firing, Lead: group, Kept: true, Diagnosis: &diagnose.Diagnosis{Findings: []diagnose.Finding{hang}},
			Standings: []incident.Standing{{Subject: group, Traits: incident.Traits{Left: []string{left}}, Course: incident.Course{Ailed: true}}},
		}
		if got := describeCourse(st).Restarted; got != want {
			t.Errorf("after %q has left: %v, want %v", left, got, want)
		}
	}
}
