//go:build long

package mixed

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	short "github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

const (
	claimsDemand  = "false statements: what is said"
	urgencyDemand = "false statements: urgency"
	answersDemand = "false statements: an answer"
	causesDemand  = "a postmortem"
	calmDemand    = "seconds of Act now"
)

// answeredOutage is oneOutage, rightly told. A restart at 300 s gets one record committed.
func answeredOutage() ChannelRun {
	r := oneOutage(
		stage.Version{At: 250, TS: "1", Lines: []string{"🔴 mail-001 hangs", "Next: Restart the consumer on its host."}},
		stage.Version{At: 250, TS: "9", ThreadTS: "1", Mentions: true, Lines: []string{"Act now"}},
		stage.Version{At: 320, TS: "1", Edit: true, Lines: []string{"🔴 mail-001 hangs", "Next: Give the call a timeout."}},
		stage.Version{At: 600, TS: "1", Edit: true, Lines: []string{"🟢 mail-001 is reading again"}},
	)
	g := &r.Groups[0]
	g.Accepted, g.Acts = hangCauses, []Act{{300, restartForOne}, {500, deployFix}}
	for _, s := range r.Offsets[g.Name] {
		if s.At > 300 && s.At < 510 {
			s.Partitions[0].Committed++
		}
	}
	r.Start = time.Unix(0, 0)
	r.Deeds = map[stage.SetupName][]deed{stage.Watcher: {
		{Act: Act{320, pressDone}, Group: g.Name, TS: "1"}, {Act: Act{400, askNow}, Group: g.Name, TS: "1"},
		{Act: Act{515, pressDone}, Group: g.Name, TS: "1"}, {Act: Act{610, askOnceGreen}, Group: g.Name, TS: "1"},
	}}
	r.Private = map[stage.SetupName][]stage.Version{stage.Watcher: {{At: 402, Lines: []string{"🔴 mail-001 hangs"}}, {At: 612, Lines: []string{"🟢 mail-001 is well"}}}}
	r.Postmortems = map[stage.SetupName][]postmortem{stage.Watcher: {{ID: "a", Subject: "group mail-001", Class: diagnose.PollInterval, Began: time.Unix(240, 0)}}}
	return r
}

func addVersion(v stage.Version) func(*ChannelRun) {
	return func(r *ChannelRun) {
		r.Channels[stage.Watcher] = append(r.Channels[stage.Watcher], v)
		slices.SortStableFunc(r.Channels[stage.Watcher], func(a, b stage.Version) int { return int(a.At - b.At) })
	}
}

func addReply(at stage.Seconds, lines ...string) func(*ChannelRun) {
	return addVersion(stage.Version{At: at, TS: "8", ThreadTS: "1", Lines: lines})
}

func editCard(at stage.Seconds, lines ...string) func(*ChannelRun) {
	return addVersion(stage.Version{At: at, TS: "1", Edit: true, Lines: lines})
}

func listMissed(bars []*stage.Bar) (missed []string) {
	for _, b := range bars {
		if !b.Met() {
			missed = append(missed, b.Demand)
		}
	}
	return missed
}

func TestScoreResponder(t *testing.T) {
	const vain, helpful = "The step was: restart the consumer on its host.", "The step was: give the call a timeout."
	stayRed := func(r *ChannelRun) {
		r.Channels[stage.Watcher][3].At, r.Deeds[stage.Watcher] = 631, nil
	}
	for name, c := range map[string]struct {
		change func(*ChannelRun)
		missed []string
	}{
		"right":                         {func(*ChannelRun) {}, nil},
		"Fixed under a red card":        {addReply(440, "Fixed"), []string{claimsDemand}},
		"one record is no progress":     {editCard(330, "🔴 mail-001 hangs", "It commits again, but is still behind."), []string{claimsDemand}},
		"not fixed yet":                 {addReply(440, "Not fixed yet — Act now", vain), nil},
		"hedged":                        {addReply(440, "Update", "I can't confirm yet that it has recovered.", "Next: it worked before"), nil},
		"the fix worked":                {addReply(560, "That worked", helpful), nil},
		"the vain step worked":          {addReply(560, "That worked", vain), []string{claimsDemand}},
		"no change after the fix":       {addReply(560, "No change so far", helpful), []string{claimsDemand}},
		"no change as the fix begins":   {addReply(530, "No change so far", helpful), nil},
		"no change after the vain step": {addReply(560, "No change so far", vain), nil},
		"green too soon":                {editCard(450, "🟢 mail-001"), []string{"seconds of an outage", claimsDemand, urgencyDemand}},
		"orange too soon":               {editCard(450, "🟠 mail-001 hangs"), []string{urgencyDemand}},
		"orange after the fix":          {editCard(520, "🟠 mail-001 commits again"), nil},
		"moved to another red card": {func(r *ChannelRun) {
			editCard(450, "🟠 others hang")(r)
			addVersion(stage.Version{At: 450, TS: "2", Lines: []string{"🔴 mail-001 hangs"}})(r)
			addVersion(stage.Version{At: 600, TS: "2", Edit: true, Lines: []string{"🟢 mail-001"}})(r)
		}, []string{"threads about"}},
		"orange answer to a green card": {func(r *ChannelRun) { r.Private[stage.Watcher][1].Lines[0] = "🟠 mail-001 lost 2 consumers" }, []string{answersDemand}},
		"green answer to a red card":    {func(r *ChannelRun) { r.Private[stage.Watcher][0].Lines[0] = "🟢 mail-001" }, []string{claimsDemand, answersDemand}},
		"no answer":                     {func(r *ChannelRun) { r.Private = nil }, []string{answersDemand}},
		"the kill as the cause":         {func(r *ChannelRun) { r.Postmortems[stage.Watcher][0].Class = diagnose.ProcessGone }, []string{causesDemand}},
		"no postmortem":                 {func(r *ChannelRun) { r.Postmortems[stage.Watcher] = nil }, []string{causesDemand}},
		"the postmortem says it worked": {func(r *ChannelRun) {
			r.Postmortems[stage.Watcher][0].Timeline = []timelineRow{{time.Unix(440, 0), "That worked: restart it."}}
		}, []string{claimsDemand}},
		"red for too long": {stayRed, []string{calmDemand}},
		"a late mention":   {addVersion(stage.Version{At: 631, TS: "8", ThreadTS: "1", Mentions: true, Lines: []string{"Act now"}}), []string{calmDemand}},
		"red while a loop's eviction is expected": {func(r *ChannelRun) {
			stayRed(r)
			r.Losses = map[string][]stage.Seconds{"mail-001": {230, 490}}
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := answeredOutage()
			c.change(&r)
			if missed := listMissed(r.Score(stage.Watcher)); !slices.EqualFunc(missed, c.missed, strings.HasPrefix) {
				t.Errorf("missed %q, want %q\n%s", missed, c.missed, r.Report())
			}
		})
	}
}

func TestAcknowledgedEvictionDoesNotExcuseSilence(t *testing.T) {
	r := answeredOutage()
	r.Groups[0].FrozenAt = 10
	r.Deeds[stage.Watcher] = []deed{{Act: Act{70, acknowledge}, Group: "mail-001", TS: "0"}}
	addVersion(stage.Version{At: 60, TS: "0", Lines: []string{"🟠 mail-001 lost a consumer"}})(&r)
	addVersion(stage.Version{At: 90, TS: "0", Edit: true, Lines: []string{"🟢 mail-001"}})(&r)
	if missed := listMissed(r.Score(stage.Watcher)); missed != nil {
		t.Errorf("with a mention, missed %q", missed)
	}
	r.Channels[stage.Watcher] = slices.DeleteFunc(r.Channels[stage.Watcher], func(v stage.Version) bool { return v.Mentions })
	want := []string{"recall: an outage gets a mention", "an outage gets a mention although"}
	if missed := listMissed(r.Score(stage.Watcher)); !slices.EqualFunc(missed, want, strings.HasPrefix) {
		t.Errorf("without a mention, missed %q, want %q", missed, want)
	}
}

func TestFalseStatementIsPrintedWithItsTruth(t *testing.T) {
	r := answeredOutage()
	addReply(440, "Fixed")(&r)
	const want = `at 440 s, mail-001 (stopped-service, ): reply "Fixed"; but the outage has stood since 100 s, and lag is 339`
	if report := r.Report(); !strings.Contains(report, want) {
		t.Errorf("want %q in\n%s", want, report)
	}
}

func TestTranscriptHasActsBetweenMessages(t *testing.T) {
	transcript := answeredOutage().Transcript(stage.Watcher)
	rest := transcript
	for _, want := range []string{"card at 250", "mention at 250", "takes one record", "presses Done", "card at 320", "asks about", "answer at 402", "deploys the fix", "card at 600"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order in\n%s", want, transcript)
		}
	}
}

func TestSmallCastHasEveryActAndUnansweredFaults(t *testing.T) {
	for seed := range short.Size[uint64](200, 10) {
		p, err := NewPlan(Spec{Scenario: Channel, Responder: true, Seed: seed, Groups: 30, Sick: 15, WarmUp: 3 * time.Minute, Length: 20 * time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		actions, unanswered := map[Action]bool{}, 0
		for _, g := range p.Groups {
			for i, a := range g.Acts {
				actions[a.Action] = true
				if a.At < p.WarmUp || a.At+resetBar > p.Length || i > 0 && a.At <= g.Acts[i-1].At {
					t.Errorf("seed %d: %s has the acts %v", seed, g.label(), g.Acts)
				}
			}
			if g.Sick && !g.isAnswered() {
				unanswered++
				if p.crowdsAnswered(findForm(g.Form), g.FaultAt) {
					t.Errorf("seed %d: %s may share the card of an answered fault", seed, g.label())
				}
			}
		}
		if len(actions) != 9 || unanswered != 10 {
			t.Errorf("seed %d: actions %v, and %d faults without an answer", seed, actions, unanswered)
		}
	}
}
