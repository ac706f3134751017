//go:build long

package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

var (
	orders   = truth.Subject{Group: "orders01"}
	stall    = truth.Trouble{Subject: orders, Kind: truth.Progress}
	fullDisk = truth.Trouble{Subject: truth.Subject{Broker: 3}, Kind: truth.Disk}
)

// diagnoseEachMinute finds a trouble present for the fault's first minutes, and as afterwards for the rest of it.
func diagnoseEachMinute(trouble truth.Trouble, lasts time.Duration, afterwards truth.Presence) (all []truth.Diagnosis) {
	for after := time.Duration(0); after < faultLasts; after += minute {
		presence := truth.Present
		if after > lasts {
			presence = afterwards
		}

		all = append(all, truth.Diagnosis{
			At: faultAt + after, Target: trouble.Subject, Urgency: truth.Today,
			Troubles: map[truth.Trouble]truth.Presence{trouble: presence},
		})
	}

	return all
}

func wantBrokenRules(t *testing.T, run truth.Run, transcript []Message, want ...Bar) {
	t.Helper()

	broken := slices.DeleteFunc(listFailedBars(Judge(run, transcript)), func(b Bar) bool { return !slices.Contains(FoundBars, b) })
	if !slices.Equal(broken, want) {
		t.Errorf("it fails %q, want %q", broken, want)
	}
}

func TestABrokersCardIsHeldToItsDiagnoses(t *testing.T) {
	end := func(after time.Duration, lines ...string) Message {
		m := edit(after, "🟢 Broker 3", "disk full")
		m.Lines = slices.Concat(m.Lines, lines, []string{"· cluster prod · 01:00 UTC to 01:11 UTC"})
		return m
	}

	opened, ended := post(2*minute, "🔴 Broker 3", "disk full"), end(12*minute)
	twin := opened
	twin.Thread = "2"

	for name, c := range map[string]struct {
		transcript []Message
		want       []Bar
	}{
		"one card until it is absent": {[]Message{opened, ended}, nil},
		"no card":                     {nil, []Bar{TroubleOnOneCard}},
		"another broker's card":       {[]Message{post(2*minute, "🔴 Broker 1", "disk full")}, []Bar{TroubleOnOneCard}},
		"two cards":                   {[]Message{opened, twin}, []Bar{TroubleOnOneCard}},
		"green while it is present":   {[]Message{opened, end(5 * minute)}, []Bar{TroubleOnOneCard, GreenIsMeasured}},
		"a relapse":                   {[]Message{opened, ended, edit(30*minute, "🔴 Broker 3", "disk full")}, nil},
		"another broker reopens it":   {[]Message{opened, ended, edit(30*minute, "🔴 Broker 2", "disk full")}, []Bar{EndedCardsRest}},
		"another kind reopens it":     {[]Message{opened, ended, edit(30*minute, "🔴 Broker 3", "broker down")}, []Bar{EndedCardsRest}},
		"its backlog drains":          {[]Message{opened, end(12*minute, "Lag is 1,200."), end(13*minute, "Lag is 9.")}, nil},
		"another figure changes":      {[]Message{opened, end(12*minute, "It lost 2."), end(13*minute, "It lost 3.")}, []Bar{EndedCardsRest}},
		"the peak of its lag changes": {
			[]Message{opened, end(12*minute, "Lag is down from 80 to 9."), end(13*minute, "Lag is down from 70 to 9.")}, []Bar{EndedCardsRest},
		},
		"it gains a sentence": {[]Message{opened, ended, end(30*minute, "It doesn't explain this.")}, []Bar{EndedCardsRest}},
	} {
		t.Run(name, func(t *testing.T) {
			run := truth.Run{Diagnoses: diagnoseEachMinute(fullDisk, 10*minute, truth.Absent)}
			wantBrokenRules(t, run, c.transcript, c.want...)
		})
	}

	t.Run("green while it is unseen", func(t *testing.T) {
		run := truth.Run{Diagnoses: diagnoseEachMinute(fullDisk, 10*minute, truth.Unseen)}
		wantBrokenRules(t, run, []Message{opened, ended}, GreenIsMeasured)
	})

	t.Run("over within its wait", func(t *testing.T) {
		wantBrokenRules(t, truth.Run{Diagnoses: diagnoseEachMinute(fullDisk, 2*minute, truth.Absent)}, nil)
	})
}

func TestAPollTimeoutsCardReopensOnlyForALossOrAStall(t *testing.T) {
	ended := edit(12*minute, "🟢 Group orders01", "poll interval")
	ended.Lines = append(ended.Lines, "· cluster prod · 01:00 UTC to 01:11 UTC")

	for playbook, want := range map[string][]Bar{
		"poll interval":   nil,
		"slow batch":      nil,
		"session timeout": nil,
		"slow consumers":  {EndedCardsRest},
		"hot partition":   {EndedCardsRest},
	} {
		t.Run(playbook, func(t *testing.T) {
			run := newStalledRun()
			run.Diagnoses = diagnoseEachMinute(stall, 10*minute, truth.Absent)

			opened, reopened := post(0, "🔴 Group orders01", "poll interval"), edit(30*minute, "🟠 Group orders01", playbook)
			wantBrokenRules(t, run, []Message{opened, ended, reopened}, want...)
		})
	}
}

func newStalledRun() truth.Run {
	return truth.Run{
		Groups:    []truth.Group{newGroup(orders.Group, draw.OneHung, stopped)},
		Diagnoses: diagnoseEachMinute(stall, faultLasts, truth.Absent),
	}
}

func TestAnIgnoredGroupNeedsNoCard(t *testing.T) {
	run := newStalledRun()
	wantBrokenRules(t, run, nil, TroubleOnOneCard)

	run.Actions = []truth.Action{{Act: draw.Act{Kind: draw.Ignore, At: faultAt, Lasts: faultLasts}, Group: orders.Group}}
	wantBrokenRules(t, run, nil)
}

func TestAGapChangesOnlyACardsWords(t *testing.T) {
	run := newStalledRun()
	run.BotFailures = []draw.BotFailure{{Kind: draw.EvidenceGap, At: faultAt + 5*minute, Lasts: 5 * minute}}
	opened := post(0, "🔴 Group orders01 hangs", "slow batch")

	wantBrokenRules(t, run, []Message{opened, edit(6*minute, "🔴 Group orders01 hung", "slow batch")})
	wantBrokenRules(t, run, []Message{opened, edit(6*minute, "🟠 Group orders01 hung", "slow batch")}, GreenIsMeasured)
}

func TestAFoundEvictionNeedsACard(t *testing.T) {
	group := newGroup(orders.Group, draw.OneDead, healthy)
	group.Losses = []truth.Loss{{At: faultAt, Reason: truth.Died}}

	run := truth.Run{Groups: []truth.Group{group}}
	for _, after := range []time.Duration{minute, 2 * minute} {
		run.Diagnoses = append(run.Diagnoses, truth.Diagnosis{At: faultAt + after, Target: orders, Evicted: faultAt + draw.SessionTimeout})
	}

	wantBrokenRules(t, run, []Message{post(2*minute, "🟠 Group orders01", "session timeout")})
	wantBrokenRules(t, run, []Message{post(-10*minute, "🟢 Group orders01", "stuck partition")}, TroubleOnOneCard)
}

func TestAnAnswerIsNoCalmerThanItsDiagnosis(t *testing.T) {
	const asked = faultAt + 5*minute

	run := newStalledRun()
	run.Actions = []truth.Action{{Act: draw.Act{Kind: draw.AskByCommand, At: asked}, Group: orders.Group, Thread: "1", Answer: "2"}}

	for dot, want := range map[string][]Bar{"🔴": nil, "🟠": nil, "🟡": {AnswersAreFresh}, "🟢": {AnswersAreFresh}} {
		answer := Message{At: asked + time.Second, ID: "2", OnlyFor: "U1", Lines: []string{dot + " Group orders01"}}
		wantBrokenRules(t, run, []Message{post(0, "🔴 Group orders01", "slow batch"), answer}, want...)
	}
}
