package wording

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestAnAnswerGivesTheStepOfItsSubjectsCard(t *testing.T) {
	view := func(class diagnose.Class, urgency diagnose.Urgency, headline, step string) View {
		v := sentences(class, "group a", headline, "Lag is 5.", richtext.StepView{Do: richtext.T(step)})
		v.Target = diagnose.Target{Cluster: "prod", Group: "a"}
		v.Diagnosis.Target, v.Diagnosis.Findings[0].Urgency = v.Target, urgency
		return v
	}
	card := NewOpenIncident(view(diagnose.SlowBatch, diagnose.ActNow, "Group a hangs", "Do the second step"))
	for name, tc := range map[string]struct {
		fresh   View
		differs bool
	}{
		"the same verdict": {view(diagnose.SlowBatch, diagnose.ActNow, "Group a hangs", "Do the first step"), false},
		"a milder one":     {view(diagnose.SlowBatch, diagnose.Today, "Group a is slow", "Do the first step"), false},
		"another cause":    {view(diagnose.HotPartition, diagnose.Today, "Group a has a hot partition", "Look at the keys"), true},
	} {
		tc.fresh.OpenIncidents = []OpenIncident{card}
		m := Answer(tc.fresh)
		if m.Title.String() != "🔴 Group a hangs — Act now" || m.Next.String() != "do the second step." ||
			strings.Contains(m.Summary.String(), "This diagnosis alone") != tc.differs {
			t.Errorf("%s:\n%s", name, show(m))
		}
	}
}

func TestACardPromisesNoTimeWhileItChecksAStep(t *testing.T) {
	v := sentences(diagnose.SlowBatch, "group a", "Group a hangs", "", richtext.StepView{Do: richtext.T("Read its log")})
	v.Checking, v.CheckBy, v.Step.Safety = true, v.now().Add(2*time.Minute), richtext.Look
	if m := Card(v); m.Next.String() != "meanwhile, read its log." || strings.Contains(show(m), v.CheckBy.Format("15:04")) {
		t.Error(show(m))
	}
	v.Step.Safety = richtext.Restart
	if got := Card(v).Next.String(); !strings.HasPrefix(got, "wait for your last step") {
		t.Errorf("a second change is asked for at once: %q", got)
	}
}

func TestARecoveryNamesTheSettingThatWasRaised(t *testing.T) {
	v := sentences(diagnose.SessionTimeout, "group a", "Group a lost a consumer", "", richtext.StepView{Do: richtext.T("Read its log")})
	v.Phase, v.History = PhaseResolved, History{Stage: StageOver, Past: Past{Recovered: v.now()}, Fix: Fix{Setting: "session.timeout.ms", Was: "6000", Now: "45000"}}
	for _, m := range []richtext.Message{Card(v), askAbout(v, "is it fixed?")} {
		if !strings.Contains(m.Text, "is now 45000 (was 6000)") || strings.Contains(m.Text, "no fix") {
			t.Error(show(m))
		}
	}
}

func TestAnAbsentErrorComesBeforeAnotherIncident(t *testing.T) {
	outage := sentences(diagnose.SlowBatch, "group a", "Group a hangs", "", richtext.StepView{Do: richtext.T("Read its log")})
	outage.Diagnosis.Findings[0].Urgency = diagnose.ActNow

	asked := sentences(diagnose.Quiet, "cluster prod", "No FETCH_SESSION_ID_NOT_FOUND on broker 1", "", richtext.StepView{})
	asked.Target = diagnose.Target{Cluster: "prod"}
	asked.Diagnosis.ErrorName = diagnose.FetchSessionIDNotFound
	asked.Diagnosis.Findings[0].Urgency = diagnose.NothingToDo
	asked.OpenIncidents = []OpenIncident{NewOpenIncident(outage)}

	answer := Answer(asked)
	const title = "🔴 No FETCH_SESSION_ID_NOT_FOUND on broker 1, but 1 open incident — Act now"
	if answer.Title.String() != title || !strings.Contains(answer.Summary.String(), "Group a hangs") {
		t.Error(show(answer))
	}
}

func TestAHarmlessErrorKeepsItsAnswerBesideAnotherGroupsCard(t *testing.T) {
	burst := sentences(diagnose.RestartBurst, "broker 1", "Broker 1 restarted", "", richtext.StepView{Do: richtext.T("Wait")})
	burst.Target = diagnose.Target{Cluster: "prod"}
	burst.Diagnosis.ErrorName = diagnose.FetchSessionIDNotFound
	burst.Diagnosis.Findings[0].Urgency = diagnose.NothingToDo

	for urgency, keepsIt := range map[diagnose.Urgency]bool{diagnose.Today: true, diagnose.ActNow: false} {
		other := sentences(diagnose.SlowBatch, "group a", "Group a hangs", "", richtext.StepView{Do: richtext.T("Read its log")})
		other.Diagnosis.Findings[0].Urgency = urgency
		burst.OpenIncidents = []OpenIncident{NewOpenIncident(other)}

		answer := Answer(burst)
		if strings.Contains(answer.Title.String(), "Broker 1") != keepsIt || !strings.Contains(answer.Summary.String(), "Group a") {
			t.Errorf("%s:\n%s", urgency, show(answer))
		}
	}
}
