package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func TestGreenCardSaysHowLongItsAcknowledgementHolds(t *testing.T) {
	sample.SkipLong(t)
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
			until := "I mention nobody if it recurs before " + d.state().Gone.Add(10*time.Minute).UTC().Format("15:04")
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

func TestAGroupTakesItsOutageAlongToItsOwnCard(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		stopped := time.Now().Add(-3 * time.Minute)
		d.oracle.change(func(o *oracle) { o.host = "10.0.0.1" })
		for _, group := range []string{"billing", "orders"} {
			d.ward.stop(group, diagnose.SlowBatch, 3*time.Minute)
		}
		pass(10 * time.Minute)
		d.wantText(d.card(), "2 groups stopped")
		d.ward.stop("orders", diagnose.OpenTransaction, 0)
		pass(3 * time.Minute)
		d.ward.mend("orders")
		pass(4 * time.Minute)
		cards := d.double.Messages(slackdouble.DefaultChannel)
		if len(cards) != 2 {
			t.Fatalf("%d cards", len(cards))
		}
		d.wantText(cards[1], "orders is reading again", stopped.UTC().Format("15:04"))
		d.slash(deskAnna, "postmortem orders")
		thread := d.double.Thread(slackdouble.DefaultChannel, cards[1].TS)
		if files := thread[len(thread)-1].Files; len(files) != 1 || !strings.Contains(string(files[0].Content), "it was on that of incident inc1") {
			t.Errorf("the postmortem is %+v", files)
		}
	})
}

func TestACrashLoopIsNotSaidToHaveEndedBeforeTheGroupWasWell(t *testing.T) {
	group, lastDated := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	well := lastDated.Add(6 * time.Minute)
	for class, want := range map[diagnose.Class]time.Time{diagnose.CrashLoop: well, diagnose.SessionTimeout: lastDated} {
		st := incident.State{
			Phase: incident.Firing, Lead: group, Diagnosis: &diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: class, Subject: group.String()}}},
			Fix: incident.Fix{Mended: lastDated}, Standings: []incident.Standing{{Subject: group, Course: incident.Course{Ailed: true, WellSince: well}}},
		}
		if got := describeCourse(st).Fix.Mended; !got.Equal(want) {
			t.Errorf("%s: since %s, want %s", class, got, want)
		}
	}
}

func TestARelapseHasItsOwnOnset(t *testing.T) {
	first := time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	later := first.Add(6 * time.Minute)
	st := incident.State{Since: first.Add(time.Minute), Diagnosis: &diagnose.Diagnosis{Changes: &diagnose.ChangeReport{Onset: first}}}
	for gone, want := range map[time.Time]time.Time{{}: first, first.Add(3 * time.Minute): later} {
		st.Gone = gone
		if got := backdateOnset(st, diagnose.Diagnosis{Changes: &diagnose.ChangeReport{Onset: later}}).Changes.Onset; !got.Equal(want) {
			t.Errorf("recovered at %s: the onset is %s, want %s", gone, got, want)
		}
	}
}

func TestUnacknowledgingAGreenCardBringsAMentionForItsRelapse(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.mention(deskAnna, "ack")
		d.ward.mend("orders")
		pass(10 * time.Minute)
		d.wantText(d.mention(deskAnna, "can I sleep?"), "it is over", "I mention nobody", "press Unacknowledge")
		d.press(deskAnna, d.card(), "Unacknowledge")
		relapsed := time.Now()
		d.ward.stop("orders", diagnose.SlowBatch, 0)
		pass(6 * time.Minute)
		if st := d.state(); st.Occurrence != 2 || !st.Called.After(relapsed) {
			t.Errorf("occurrence %d, last mention at %s", st.Occurrence, st.Called)
		}
	})
}

func TestLagThatOutlastsAnEvictionTakesTheCard(t *testing.T) {
	group, now := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	found := func(c diagnose.Class) *diagnose.Diagnosis {
		return &diagnose.Diagnosis{At: now, Findings: []diagnose.Finding{diagnose.NewFinding(c, diagnose.Outcome{Answer: diagnose.Yes, Subject: group.String()}, nil)}}
	}
	behind := diagnose.Sign{Kind: diagnose.SignBehind, State: diagnose.Unwell, Records: 900}
	st := incident.State{
		Phase: incident.Firing, Lead: group, Kept: true, Diagnosis: found(diagnose.PollInterval),
		Standings: []incident.Standing{{Subject: group, At: now, State: diagnose.Unwell, Sign: behind, Course: incident.Course{Ailed: true}}},
		Done:      []incident.Done{{Class: diagnose.PollInterval, At: now, Wait: 30 * time.Minute}},
	}
	for _, present := range []*diagnose.Diagnosis{nil, found(diagnose.LagStableGroup)} {
		st.Present = present
		title := playbooks.Root(playbooks.View{Phase: playbooks.PhaseFiring, Diagnosis: st.Diagnosis, Course: describeCourse(st)}).Title.String()
		if outlasts := present != nil; strings.Contains(title, "still behind") != outlasts || awaitsAdvisedStep(st) == outlasts {
			t.Errorf("outlasts it: %v; the title is %q, and the last step is awaited: %v", outlasts, title, awaitsAdvisedStep(st))
		}
	}
}

func TestHistoryKeepsTheCauseOfTheFirstOccurrence(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		for _, class := range []diagnose.Class{diagnose.SlowBatch, diagnose.GroupWithoutMembers} {
			d.ward.stop("orders", class, 3*time.Minute)
			pass(6 * time.Minute)
			d.ward.mend("orders")
			pass(5 * time.Minute)
		}
		d.wantText(d.slash(deskAnna, "history orders"), "2 times", "the first time: a consumer hangs")
	})
}

func TestSteadyLagIsNoBlindness(t *testing.T) {
	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	for sign, want := range map[diagnose.SignKind]bool{"": true, diagnose.SignBehind: false} {
		x := incident.Standing{Subject: group, State: diagnose.HealthUnknown, Sign: diagnose.Sign{Kind: sign}, Course: incident.Course{Ailed: true}}
		st := incident.State{Phase: incident.Firing, Lead: group, Diagnosis: &diagnose.Diagnosis{}, Kept: true, Standings: []incident.Standing{x}}
		if got := describeCourse(st).Blind; got != want {
			t.Errorf("with sign %q, blind is %t", sign, got)
		}
	}
}
