package wording

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestAnAnswersLineHasItsSettingsInAnySyntax(t *testing.T) {
	step := richtext.StepView{
		Title:   "Lengthen the session",
		Command: "sessionTimeout: 60000",
		Diff:    "- sessionTimeout: 30000\n+ sessionTimeout: 60000\n+ requestTimeout: 60000  // in new Kafka()",
	}

	const want = "Lengthen the session: sessionTimeout: 60000 and requestTimeout: 60000 (in new Kafka())."
	if got := summarizeStep(step).String(); got != want {
		t.Errorf("got %q", got)
	}
}

func TestAnAnswersLineHasTheSettingsAndTheirCost(t *testing.T) {
	step := richtext.StepView{Title: "Allow more time", Command: "max.poll.interval.ms=60000\nmax.poll.records=1", Tells: richtext.T("A hang lasts longer.")}

	const want = "Allow more time: max.poll.interval.ms=60000 and max.poll.records=1. A hang lasts longer."
	if got := summarizeStep(step).String(); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
