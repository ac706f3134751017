package wording

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

// Short names for what most tests use.
var (
	at           = cardtest.Now
	diag         = cardtest.Diagnose
	show         = cardtest.Show
	afterChanges = cardtest.AfterChanges
)

// sentences is a finding with a headline of its own, as the rules of the short
// classes write it.
func sentences(c diagnose.Class, subject, headline, summary string, step richtext.StepView, also ...string) View {
	d := diag(c, diagnose.Confirmed, subject)
	f := &d.Findings[0]
	f.Headline, f.Summary = headline, summary
	for _, a := range also {
		other := diag(diagnose.BrokerDown, diagnose.Confirmed, "broker 3").Findings[0]
		other.Headline = a
		d.Findings = append(d.Findings, other)
	}
	step.Number, step.Of, step.Title = 1, 2, step.Do.String()
	since := time.Date(2026, 11, 30, 2, 1, 0, 0, time.UTC)
	return View{
		IncidentID: "i1", Target: d.Target, Phase: PhaseFiring, Diagnosis: &d, Since: since, LastCheck: at, Watched: true, Firing: 1,
		Step: &richtext.Step{View: step, Title: step.Title, Safety: richtext.Restart}, Alerts: []AlertLine{{Name: "KafkaUnderReplicatedPartitions", Severity: "critical", Firing: true}},
	}
}

// askAbout asks what needs no facts of a playbook.
func askAbout(v View, text string) richtext.Message {
	return Replies(v, Background{}, cardtest.Ask(text, primary(v).Subject), nil)
}
