package incident

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFieldsLiveAsLongAsTheirTrouble(t *testing.T) {
	for life, want := range map[lifetime]string{
		oneOccurrence: "Since Ended Gone Over ToldOver HasEndReply Latest Origin Urgency Planned Waking Woken Troubles Slots Questions Relapses Flapping Lull Flaps Peak Diagnosis Was Conclusion Standings Carried Alongside Restarted Fix BrokerFindings CacheElsewhere BrokerElsewhere Displaced RetiredBy Logs Plan Overrun Dismissal",
		oneCheck:      "Kept Present Rival PutOff Trouble",
	} {
		var got []string
		for _, i := range fieldsByLife[life] {
			got = append(got, reflect.TypeFor[State]().Field(i).Name)
		}
		if !slices.Equal(sortWords(strings.Join(got, " ")), sortWords(want)) {
			t.Errorf("one %s: %v, want %s", life, got, want)
		}
	}
}

func TestEventLeavesTheStoredIncidentAlone(t *testing.T) {
	c := newSketch()
	c.told()
	c.Mention.Reason, c.Silence = MentionRepeat, &Silence{}
	c.Joined, c.GroupKeys, c.History, c.Done, c.Corrections = []Subject{Broker(1)}, []string{"k"}, []Verdict{{At: start}}, []Done{{By: "ana"}}, []Correction{{By: "ana"}}
	before, x := mustJSON(t, c.state), c.policy.begin(c.state, start)
	x.handleSilenceEnd()
	clear(x.state.Subjects)
	clear(x.state.Joined)
	clear(x.state.GroupKeys)
	clear(x.state.Alerts)
	clear(x.state.History)
	clear(x.state.Standings)
	clear(x.state.Done)
	clear(x.state.Corrections)
	clear(x.state.Known.Outages)
	if after := mustJSON(t, c.state); after != before {
		t.Errorf("it was %s\nand is %s", before, after)
	}
}

func TestEarlierReleasesIncidentIsCompletedOnEveryWayIn(t *testing.T) {
	c := newSketch()
	c.Called = start
	var read State
	if err := json.Unmarshal([]byte(mustJSON(t, c.state)), &read); err != nil || read.Known.Occurrence != 1 {
		t.Errorf("read: %+v, %v", read.Known, err)
	}
	if known := c.policy.begin(c.state, start).state.Known; known.Occurrence != 1 {
		t.Errorf("stepped: %+v", known)
	}
	if err := json.Unmarshal([]byte(`{"phase": 1}`), &read); err == nil {
		t.Error("a damaged incident was read")
	}
}

func TestVerdictKeepsItsFinding(t *testing.T) {
	f := diagnose.Finding{Class: diagnose.SlowBatch, Confidence: diagnose.Likely, Headline: "hangs", Subject: "group a"}
	want := Verdict{Class: diagnose.SlowBatch, Confidence: diagnose.Likely, Headline: "hangs", Subject: "group a", At: start}
	for _, observed := range []string{"", "strongest", "weaker"} {
		if observed != "" {
			f.Citations, want.Observed = append(f.Citations, diagnose.Citation{Value: observed}), "strongest"
		}
		if got := verdictOf(f, start); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestFirstAndLastDeliveryOfAThread(t *testing.T) {
	open := func(e Event) func(sketch) any {
		return func(c sketch) any { c.state, c.effects = c.policy.Step(c.state, e, start); return nil }
	}
	b := fired("b", Broker(1), start)
	sketchRows(t, func(c sketch) { c.Phase, c.Mention.Reason = Closed, QuietNotUrgent }, open(delivery(b)))("a closed thread takes no alert", "b:ignored/closed", nil)
	sketchRows(t, func(c sketch) { c.state = State{} }, open(LookAsked{}))("nothing happens before an alert", "", nil)
	sketchActs(t, func(c sketch) { c.state = State{} }, delivery(b).apply)("the first alert opens it",
		"b:opened/new_subject Phase=firing Opened=0s Since=0s LastNews=0s Occurrence=1 Hidden=true Alerts#1 Subjects#1 GroupKeys#1 Peak=2 Again=true news@5m0s Timers.News=1 stale", nil)
	row := sketchActs(t, func(c sketch) { c.Peak = 2 }, delivery(b).apply)
	const joined = "b:joined/new_subject LastNews=0s Alerts#2 Subjects#2 GroupKeys#1 Again=true stale "
	row("a further alert joins", joined, nil)
	row("the sender's first joins the watcher's", joined+"news@5m0s Timers.News=1", func(c sketch) { c.a().Watcher = true })
	row("it is news", joined+"Phase=firing say:news_again", func(c sketch) { c.Phase = Unknown })
	sketchActs(t, func(c sketch) { c.Peak, c.a().LastSeen, c.LastNews = 2, start, start }, Delivered{Alerts: []Placed{{Alert: *newSketch().a()}}, Repeat: true}.apply)(
		"a reminder is no duplicate", "a:repeated/known_fingerprint", nil)
}

func TestLateAlertThatCannotBeDiagnosedIsARelapse(t *testing.T) {
	c := newSketch()
	c.Waking = true
	LookFailed{1, "x"}.apply(c.move)
	if got := words(c.effects); c.Occurrence != 2 || got != "say:refired say:trouble" {
		t.Errorf("occurrence %d: %s", c.Occurrence, got)
	}
}

func TestCardIsPostedBeforeItsReplies(t *testing.T) {
	c := newSketch()
	c.Hidden, c.effects = true, []Effect{Say{Line: LineTrouble}}
	if c.settleStage(); words(c.effects) != "root say:trouble" {
		t.Error(words(c.effects))
	}
}
