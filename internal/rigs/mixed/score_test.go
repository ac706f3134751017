//go:build long

package mixed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

var (
	stuckGroup   = Group{Name: "orders-001", Form: "stuck", Sick: true, Outage: true, Accepted: []diagnose.Class{diagnose.StuckPartition}, FaultAt: 100, ScoredFrom: 280}
	healthyGroup = Group{Name: "orders-001", Form: "job", ScoredFrom: 280}
)

const (
	saysStuck = "stuck-partition act-now confirmed"
	saysQuiet = "quiet nothing-to-do confirmed"
)

// newLook reads "CLASS URGENCY CONFIDENCE [STATE]".
func newLook(at stage.Seconds, via stage.Via, says string) Look {
	w, health := strings.Fields(says), ""
	if len(w) > 3 {
		health = fmt.Sprintf(`,"health":[{"subject":"cluster","state":"well"},{"subject":"group orders-001","state":%q}]`, w[3])
	}
	l := Look{Group: "orders-001", Via: via, Due: at, At: at}
	l.setAnswer(fmt.Appendf(nil, `{"findings":[{"class":%q,"urgency":%q,"confidence":%q,"subject":"group orders-001"}]%s}`, w[0], w[1], w[2], health), nil)
	return l
}

func newDraw(g Group, looks ...Look) Draw { return Draw{Plan: Plan{Groups: []Group{g}}, Looks: looks} }

func failedMeasures(d Draw, ways ...stage.Via) (failed []Measure) {
	figures := Score(d, ways...)
	for _, m := range healthMeasures() {
		if len(figures[m.name].Misses) > 0 {
			failed = append(failed, m.name)
		}
	}
	return failed
}

func TestScoreJudgesOneAnswer(t *testing.T) {
	neighbour := func(l *Look) { l.Findings[0].Subject = "group mail-002" }
	cluster := func(l *Look) { l.Group = "" }
	garbled := func(l *Look) { l.setAnswer([]byte("panic"), nil) }
	for i, c := range []struct {
		group  Group
		says   string
		change func(*Look)
		want   []Measure
	}{
		{stuckGroup, saysStuck, nil, nil},
		{stuckGroup, saysQuiet, nil, []Measure{FalseAllClear, OutageActNow, CauseRight, WrongConfirmed}},
		{stuckGroup, "rolling-deploy nothing-to-do likely unwell", nil, []Measure{FalseAllClear, OutageActNow, CauseRight, WrongCause}},
		{stuckGroup, "undecided act-now confirmed unwell", nil, []Measure{CauseRight}},
		{stuckGroup, "undecided unknown open", nil, []Measure{OutageActNow, CauseRight, SickUnknown}},
		{stuckGroup, "undecided unknown open well", nil, []Measure{FalseAllClear, OutageActNow, CauseRight}},
		{stuckGroup, saysStuck, neighbour, []Measure{OutageActNow, CauseRight, WrongConfirmed, WrongCause}},
		{stuckGroup, saysStuck, garbled, []Measure{OutageActNow, CauseRight, SickUnknown, Unanswered}},
		{stuckGroup, saysQuiet, cluster, []Measure{ClusterGreen, ClusterLists}},
		{stuckGroup, "undecided unknown open unwell", cluster, nil},
		{healthyGroup, saysQuiet, nil, nil},
		{healthyGroup, saysQuiet + " recovering", nil, nil},
		{healthyGroup, saysQuiet + " unknown", nil, []Measure{CalledWell, HealthyUnknown}},
		{healthyGroup, saysStuck, nil, []Measure{FalseActNow, CalledWell, WrongConfirmed}},
		{healthyGroup, "undecided today open well", nil, []Measure{LesserAlarm, CalledWell}},
		{healthyGroup, saysStuck, cluster, []Measure{ClusterActNow, ClusterAlarm}},
	} {
		l := newLook(300, stage.ViaServe, c.says)
		if c.change != nil {
			c.change(&l)
		}
		if got := failedMeasures(newDraw(c.group, l), stage.ViaServe); !slices.Equal(got, c.want) {
			t.Errorf("case %d, %s called %s: fails %q, want %q", i, c.group.Form, c.says, got, c.want)
		}
	}
}

func TestWorstLookFromTheDeadlineCounts(t *testing.T) {
	d := newDraw(stuckGroup, newLook(130, stage.ViaDiagnose, saysStuck), newLook(190, stage.ViaDiagnose, saysQuiet), newLook(250, stage.ViaDiagnose, saysStuck),
		newLook(280, stage.ViaDiagnose, saysStuck), newLook(280, stage.ViaServe, saysQuiet), newLook(330, stage.ViaServe, saysStuck))
	if got := failedMeasures(d, stage.ViaDiagnose); got != nil {
		t.Errorf("a look before the deadline fails %q", got)
	}
	if got := d.detectionTimes([]stage.Via{stage.ViaDiagnose}); !slices.Equal(got, []stage.Seconds{150}) {
		t.Errorf("detected after %v s, want 150: the first alarm was taken back", got)
	}
	report := strings.Join(strings.Fields(Report(d)), " ")
	for _, want := range []string{"looks/orders-001/0280.serve.json fails: false all-clears", "false all-clears 0/1 (0.0 %) 1/1 (100.0 %) 1/1 (100.0 %) 0 MISSED"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report lacks %q:\n%s", want, Report(d))
		}
	}
	d.Groups[0].Doubt = "starved"
	if got := Score(d, stage.ViaServe)[FalseAllClear]; got.Groups != 0 || !strings.Contains(Report(d), "starved") {
		t.Errorf("a group in doubt is scored or not shown:\n%s", Report(d))
	}
}

func TestReplayKeepsAnswersWithTheirLooks(t *testing.T) {
	d := newDraw(stuckGroup, newLook(280, stage.ViaDiagnose, saysQuiet), newLook(280, stage.ViaServe, saysQuiet), newLook(330, stage.ViaDiagnose, saysQuiet))
	d.Dir = t.TempDir()
	// Like replay, cat prints nothing for the file that is missing, and goes on.
	for file, text := range map[string]string{"oncall": "#!/bin/sh\nshift 3\nexec cat \"$@\"\n", d.Looks[2].evidenceFile(): `{"findings":[{"class":"crash-loop"}]}` + "\n"} {
		os.MkdirAll(filepath.Dir(d.path(file)), 0o755)
		if err := os.WriteFile(d.path(file), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	got, err := Replay(t.Context(), d, d.path("oncall"))
	if err != nil || len(got.Looks) != 2 || got.Looks[0].Error == "" || got.Looks[1].lead().Class != diagnose.CrashLoop {
		t.Errorf("got %+v, %v", got.Looks, err)
	}
}
