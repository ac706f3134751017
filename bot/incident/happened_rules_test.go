package incident

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestTimelineTellsEachChangeOnce(t *testing.T) {
	var was State
	var e Event
	row := func(name, want string, change func(sketch)) {
		t.Helper()
		c, got := newSketch(), ""
		was, e = newSketch().state, nil
		change(c)
		for _, x := range Happened(was, c.state, e, c.effects, start) {
			got += fmt.Sprint(" ", x.What, x.By, x.Text, x.Severity, strings.Repeat("+", x.More), strings.Repeat(">", countTrue(x.Moved)))
		}
		if strings.TrimSpace(got) != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	row("back", "reopened++", func(c sketch) { c.Occurrence = 2 })
	row("opened", "", func(sketch) { was.Phase, was.Occurrence = "", 0 })
	row("acknowledged", "acknowledged:bo", func(sketch) { e = Acknowledged{By: ":bo"} })
	row("twice", "", func(sketch) { e, was.AckedBy = Acknowledged{}, "ana" })
	row("released", "released:ana", func(sketch) { e, was.AckedBy = Released{}, ":ana" })
	row("by another", "released:bo", func(sketch) { e, was.AckedBy = Released{":bo"}, ":ana" })
	row("nothing to release", "", func(sketch) { e = Released{} })
	row("steps", "step_checked step_done", func(c sketch) {
		was.Done, c.Done = []Done{{Judged: start}, {}, {}}, []Done{{Judged: start}, {}, {Judged: start}, {}}
	})
	row("a verdict", "verdict", func(c sketch) { was.History, c.History = []Verdict{{}}, []Verdict{{}, {At: start}} })
	row("a failure", "look_failed:x", func(c sketch) { c.Trouble = ":x" })
	row("the same failure", "", func(c sketch) { was.Trouble, c.Trouble = "x", "x" })
	row("no more failure", "", func(sketch) { was.Trouble = "x" })
	row("replies", "people_called:r channel_toldworse", func(c sketch) {
		c.effects = []Effect{Say{Line: LineCall, Reason: ":r", Broadcast: true}, Say{Line: LineWorse, Broadcast: true}, Say{Line: LineChanged}}
	})
	row("over", "ended", func(c sketch) { c.Phase = Resolved })
	row("a late alert is no second end", "", func(c sketch) { was.Waking, c.Phase = true, Resolved })
	row("a relapse's end is", "reopened++ ended", func(c sketch) { was.Waking, c.Phase, c.Occurrence = true, Resolved, 2 })
	row("no news", "no_news", func(c sketch) { c.Phase = Unknown })
	row("news again", "news_again", func(sketch) { was.Phase = Unknown })
	row("closed without news", "", func(c sketch) { was.Phase, c.Phase = Unknown, Closed })
	row("the watcher's", "", func(c sketch) { c.addAlert("b").Watcher = true; c.addAlert("c").Firing = false })
	row("moved", "alert_endedwarning>", func(c sketch) { c.a().Firing, c.a().Occurrence = false, 0 })
	row("the worst first, and ten at most", "alert_beganpage"+strings.Repeat(" alert_beganwarning", 9)+"+", func(c sketch) {
		was.Alerts, c.Alerts = nil, slices.Repeat(c.Alerts, 10)
		c.addAlert("b").Severity = "page"
	})
}

func TestTimelineSaysWhoDidWhatAndWhen(t *testing.T) {
	quiet, wrong, command := &Silence{By: "ana"}, &Correction{By: "bo"}, &Dismissal{By: "cy"}
	for line, want := range map[Line]Entry{
		LineSilenced:   {What: MadeSilent, By: "ana", Silence: quiet},
		LineRetired:    {What: MadeSilent, By: "di", Silence: &Silence{By: "di"}},
		LineLoud:       {What: LoudAgain, Text: "silence_over"},
		LineBlind:      {What: LoudAgain, Text: "silence_over_unknown"},
		LineCorrected:  {What: Disagreed, By: "bo", Correction: wrong},
		LineDismissed:  {What: WasDismissed, By: "cy", Dismissal: command},
		LineReinstated: {What: Reinstated, Dismissal: command},
		LineUnmuted:    {What: WasUnmuted, By: "di"},
	} {
		want.At = start
		got := Happened(State{}, State{}, nil, []Effect{Say{Line: line, By: "di", Silence: quiet, Correction: wrong, Dismissal: command}}, start)
		if !reflect.DeepEqual(got, []Entry{want}) {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
	was, c := newSketch(), newSketch()
	was.addAlert("b")
	was.Done = []Done{{By: "ana"}}
	c.a().Firing, c.a().EndsAt = false, at(-m)
	c.addAlert("b").Firing = false
	c.addAlert("c")
	c.Done, c.History = []Done{{By: "ana", Judged: start}, {By: "bo"}}, []Verdict{{Headline: "hangs"}}
	want := []Entry{
		{At: at(-10 * m), What: AlertBegan, Alert: "Alertc", Severity: "warning", Subject: "group c"},
		{At: at(-m), What: AlertEnded, Alert: "Alerta", Severity: "warning", Subject: "group a"},
		{At: start, What: AlertEnded, Alert: "Alertb", Severity: "warning", Subject: "group b"},
		{At: start, What: StepChecked, By: "ana", Step: &c.Done[0]},
		{At: start, What: StepTaken, By: "bo", Step: &c.Done[1]},
		{At: start, What: VerdictGiven, Verdict: &c.History[0]},
	}
	if got := Happened(was.state, c.state, nil, nil, start); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}
