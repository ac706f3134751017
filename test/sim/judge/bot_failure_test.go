//go:build long

package judge

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

func TestWhichCardsABotFailureExcuses(t *testing.T) {
	hung := newGroup("orders01", draw.OneHung, stopped)
	job := newGroup("orders01", "", healthy)
	job.IsJob = true

	datedByAlert := func(headline string) []Message {
		later := edit(minute, headline, "")
		later.Lines = append(later.Lines, "· cluster prod · since 00:50 UTC")
		return []Message{post(-10*minute, "⚪ Group orders01", ""), later}
	}
	only := func(headline, playbook string) []Message { return []Message{post(2*minute, headline, playbook)} }

	for name, c := range map[string]struct {
		botFailure draw.BotFailureKind
		group      truth.Group
		transcript []Message
		bar        Bar
		isExcused  bool
	}{
		"an alert's time on its own card":   {draw.StrayAlerts, hung, datedByAlert("⚪ Group orders01"), FalseStatements, true},
		"an alert's time on a fault's card": {draw.StrayAlerts, hung, datedByAlert("🔴 Group orders01"), FalseStatements, false},
		"an orange card for a job":          {draw.StrayAlerts, job, only("🟠 Group orders01", ""), FalseThreads, true},
		"a red card for a job":              {draw.StrayAlerts, job, only("🔴 Group orders01", ""), FalseThreads, false},
		"a cause in a gap":                  {draw.EvidenceGap, hung, only("🔴 Group orders01", "kafka unreachable"), WrongCauses, true},
	} {
		t.Run(name, func(t *testing.T) {
			run := truth.Run{Groups: []truth.Group{c.group}}
			if !slices.Contains(listFailedBars(Judge(run, c.transcript)), c.bar) {
				t.Error("it passes without the failure")
			}

			run.BotFailures = []draw.BotFailure{{Kind: c.botFailure, At: faultAt - 10*minute, Lasts: 15 * minute}}
			if fails := slices.Contains(listFailedBars(Judge(run, c.transcript)), c.bar); fails == c.isExcused {
				t.Errorf("it fails with the failure: %t", fails)
			}
		})
	}
}

func TestAListThatQuotesAFalseCardIsNoFurtherThread(t *testing.T) {
	const headline = "🔴 Group orders01: No commit since 00:40 UTC"
	run := truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}}
	list := Message{At: faultAt + 3*minute, ID: "2", OnlyFor: "U1", Lines: []string{"Open incidents: 1", "• " + headline}}

	score := Sum([]Verdict{Judge(run, []Message{post(2*minute, headline, "slow batch"), list})})
	if score.Cases[FalseStatements] != 1 || score.Failures[FalseStatements] != 1 {
		t.Errorf("%d of %d threads are false, want 1 of 1", score.Failures[FalseStatements], score.Cases[FalseStatements])
	}
}
