package render

import (
	"io"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/cputime"
)

var churns = []synthetic.Churn{
	{Name: "deploy", NewHosts: true, SendsLeave: true},
	{Name: "deploy-one-client-id", NewHosts: true, SendsLeave: true, OneClientID: true},
	{Name: "deploy-static", Static: true},
	{Name: "deploy-without-leave", NewHosts: true, Silence: 45 * time.Second},
	{Name: "poll-timeouts", SameVictims: true, SendsLeave: true, Silence: 90 * time.Second},
	{Name: "poll-timeouts-one-client-id", SendsLeave: true, OneClientID: true, Silence: 90 * time.Second},
	{Name: "freezes", UsesOldID: true, Silence: 45 * time.Second},
	{Name: "crashes", SameVictims: true, Silence: 45 * time.Second},
	{Name: "kip848", KIP848: true, Silence: 90 * time.Second},
}

// BenchmarkAnswerBySize reports what ten times the members cost, from the evidence to the printed answer.
func BenchmarkAnswerBySize(b *testing.B) {
	for _, churn := range churns {
		b.Run(churn.Name, func(b *testing.B) {
			small := churn.Evidence(200)
			large := churn.Evidence(2000)
			printAnswer(b, small) // compiles the playbook

			var tenSmall, oneLarge time.Duration
			for b.Loop() {
				oneLarge += cputime.Measure(func() { printAnswer(b, large) })
				for range 10 {
					tenSmall += cputime.Measure(func() { printAnswer(b, small) })
				}
			}

			b.ReportMetric(float64(oneLarge.Milliseconds())/float64(b.N), "cpu-ms/2000-members")
			b.ReportMetric(10*float64(oneLarge)/float64(tenSmall), "times-200-members")
		})
	}
}

func printAnswer(b *testing.B, evidence diagnose.Evidence) {
	set, err := playbooks.Default()
	if err != nil {
		b.Fatal(err)
	}

	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
	diagnosis.Chart = rules.Chart(evidence, diagnosis, diagnose.DefaultLimits())
	view := set.Fill(wording.View{Diagnosis: &diagnosis}, nil)

	for _, message := range []richtext.Message{wording.Card(view), wording.Full(view)} {
		if err := Card(io.Discard, nil, time.UTC, diagnosis, message, true); err != nil {
			b.Fatal(err)
		}
	}

	if err := JSON(io.Discard, diagnosis, set); err != nil {
		b.Fatal(err)
	}
}
