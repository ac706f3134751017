package playbooks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestDoneAfterASeenFixKeepsWaiting(t *testing.T) {
	set, err := Default()
	if err != nil {
		t.Fatal(err)
	}

	for fact, want := range map[string]string{"raised_poll_limit_seconds": "wait.", "rebalance_timeout_seconds": "bring in"} {
		finding := diagnose.Finding{
			Class: diagnose.PollInterval, Subject: "group ocr", Urgency: diagnose.ActNow,
			Facts: []diagnose.Fact{{Name: fact, Unit: diagnose.UnitSeconds, Number: 60}},
		}
		diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{finding}}

		var done []string
		for _, offered := range set.Steps(diagnosis) {
			done = append(done, offered.ID)
		}

		view := set.Fill(wording.View{IncidentID: "a", Phase: wording.PhaseFiring, Diagnosis: &diagnosis}, done)
		if got := wording.Card(view).Next.String(); !strings.HasPrefix(got, want) {
			t.Errorf("after %v, Next is %q, want %q", done, got, want)
		}
		if title := wording.Card(view).Title.String(); strings.HasSuffix(title, waitingWords) != (want == "wait.") {
			t.Errorf("above %q stands %q", want, title)
		}
	}
}

const waitingWords = "Waiting for your change to work"

func TestOnlyARedCardThatWaitsSaysSo(t *testing.T) {
	raised := secondsFact("raised_session_seconds", 90)
	viewWith := func(urgency diagnose.Urgency, facts ...diagnose.Fact) wording.View {
		diagnosis := evicted(diagnose.SessionTimeout, diagnose.Likely, facts...)
		diagnosis.Findings[0].Urgency = urgency

		view := wording.View{IncidentID: "a", Phase: wording.PhaseFiring, Diagnosis: &diagnosis, History: wording.History{Stage: wording.StageUnhealthy}}
		return defaultSet(t).Fill(view, nil)
	}

	waiting := viewWith(diagnose.ActNow, raised)
	silenced := waiting
	silenced.SilencedUntil = at.Add(time.Hour)
	shared := waiting
	shared.History.Groups = []wording.StoppedGroup{{Name: "mail", Since: at, Urgent: true}, {Name: "refunds", Since: at, Urgent: true}}

	for name, c := range map[string]struct {
		message      richtext.Message
		begins, ends string
	}{
		"a raised timeout":      {wording.Card(waiting), "🔴", "— " + waitingWords},
		"silenced":              {wording.Card(silenced), "🔴", "— Silenced (" + waitingWords + ")"},
		"no change":             {wording.Card(viewWith(diagnose.ActNow)), "🔴", "— Act now"},
		"other groups stand":    {wording.Card(shared), "🔴", "— Act now"},
		"orange":                {wording.Card(viewWith(diagnose.Today, raised)), "🟠", "— Fix in working hours"},
		"a mention":             {wording.CallReply(waiting), "Act now: ", ""},
		"a mention after plans": {wording.OverrunReply(waiting), "The planned work is over", "— Act now"},
	} {
		if title := c.message.Title.String(); !strings.HasPrefix(title, c.begins) || !strings.HasSuffix(title, c.ends) {
			t.Errorf("%s: the title is %q", name, title)
		}
	}

	if urgency := wording.NewOpenIncident(waiting).Urgency; urgency != diagnose.ActNow {
		t.Errorf("the urgency has become %s", urgency)
	}
}

func TestTheStepsThatAwaitAChangeOnlyWait(t *testing.T) {
	var waits []string
	for _, book := range defaultSet(t).List() {
		for _, step := range book.Steps {
			if step.Remedy == "wait" {
				waits = append(waits, step.ID)
			}
		}
	}

	for _, id := range wording.StepsAwaitingChange {
		if !slices.Contains(waits, id) {
			t.Errorf("no playbook waits in a step %s", id)
		}
	}
}
