package card

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestVerdictsThatReadAlikeAreOneLine(t *testing.T) {
	got := listVerdicts(incident.State{History: []incident.Verdict{
		{Class: diagnose.SlowBatch, Headline: "stuck for 2 minutes"},
		{Class: diagnose.SlowBatch, Headline: "stuck for 3 minutes"},
		{Class: diagnose.SessionTimeout, Headline: "no heartbeat", Confidence: diagnose.Provisional},
		{Class: diagnose.ProcessGone, Headline: "no heartbeat", Confidence: diagnose.Likely},
	}})
	if len(got) != 2 || !strings.Contains(got[0].String(), "3 minutes") || !strings.Contains(got[1].String(), "no heartbeat (likely)") {
		t.Errorf("got %v", got)
	}
}
