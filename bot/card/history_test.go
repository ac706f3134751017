package card

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestAStageFollowsTheLeadsEpisode(t *testing.T) {
	began := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	later := began.Add(10 * time.Minute)
	hang := diagnose.Diagnosis{At: began, Findings: []diagnose.Finding{{Class: diagnose.SlowBatch, Subject: "group a"}}}

	for want, change := range map[wording.Stage]func(*incident.Case){
		wording.StageReported:     func(c *incident.Case) { c.Episode.Troubled = time.Time{} },
		wording.StageCleared:      func(c *incident.Case) { c.Episode.Troubled, c.Episode.Ended = time.Time{}, later },
		wording.StageUnhealthy:    func(*incident.Case) {},
		wording.StageUnseen:       func(c *incident.Case) { c.Blind = incident.BlindSources },
		wording.StageHeldUp:       func(c *incident.Case) { c.Blind = incident.BlindBrokers },
		wording.StageReconnecting: func(c *incident.Case) { c.Blind = incident.BlindReconnecting },
		wording.StageUnconfirmed: func(c *incident.Case) {
			c.Episode.Level, c.Latest = incident.Calm, &hang
			c.Last = incident.Reading{State: diagnose.HealthUnknown, Traits: incident.Traits{Measured: true}}
		},
		wording.StageStillHangs:   func(c *incident.Case) { c.Episode.WellSince, c.Episode.Losses.Missing.MayHang = later, true },
		wording.StageWell:         func(c *incident.Case) { c.Episode.WellSince = later },
		wording.StageBetweenFlaps: func(c *incident.Case) { c.Episode.Ended, c.Episode.Flaps.Relapses = later, 3 },
		wording.StageOver:         func(c *incident.Case) { c.Episode.Ended = later },
	} {
		lead := incident.Case{Episode: incident.Episode{Cause: &hang, Troubled: began, Level: incident.Outage}}
		lead.Subject = incident.Subject{Kind: incident.SubjectGroup, Name: "a"}
		change(&lead)

		if got := findStage(incident.State{Cases: []incident.Case{lead}}); got != want {
			t.Errorf("stage %d, want %d", got, want)
		}
	}
}

func TestOnlyAStepThatMayHaveHelpedIsNamedAtTheEnd(t *testing.T) {
	began := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	ended := began.Add(10 * time.Minute)

	for name, c := range map[string]struct {
		change func(*incident.Done)
		want   string
	}{
		"done during the trouble": {func(*incident.Done) {}, "End the pause"},
		"done after the end":      {func(d *incident.Done) { d.At = ended.Add(time.Minute) }, ""},
		"done for another group":  {func(d *incident.Done) { d.Subject.Name = "b" }, ""},
		"only a question":         {func(d *incident.Done) { d.Question = "Is it running?" }, ""},
		"judged to have failed":   {func(d *incident.Done) { d.Judged = ended.Add(-time.Minute) }, ""},
		"judged after the end":    {func(d *incident.Done) { d.Judged = ended.Add(time.Hour) }, "End the pause"},
	} {
		lead := incident.Case{Episode: incident.Episode{Troubled: began, Ended: ended}}
		lead.Subject = incident.Subject{Kind: incident.SubjectGroup, Name: "a"}

		done := incident.Done{Title: "End the pause", Subject: lead.Subject, At: began.Add(time.Minute)}
		c.change(&done)

		if got := findStepBeforeEnd(incident.State{Cases: []incident.Case{lead}, Done: []incident.Done{done}}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
