package logs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestEveryProtocolErrorIsExplained(t *testing.T) {
	rows := map[string]*logs.Cause{}
	for _, c := range logs.ListCauses() {
		for _, code := range c.Codes {
			if rows[code] != nil {
				t.Errorf("%s has two rows", code)
			}
			rows[code] = c
		}
	}
	for code := int16(-1); code < 1000; code++ {
		e := kerr.TypedErrorForCode(code)
		if e == nil || e.Code != code {
			continue
		}
		row := rows[e.Message]
		if delete(rows, e.Message); row == nil {
			t.Errorf("%s has no row in the table of causes", e.Message)
			continue
		}
		for _, spelling := range []string{e.Message, e.Description, e.Error()} {
			d, evidence := classify(t, "ERROR Kafka said: "+spelling)
			if got, f := evidence.LogText.Findings[0], d.Primary(); got.Kind != row.Kind || got.Cause != row.ID || len(f.Citations) == 0 || f.Decides == "" {
				t.Errorf("%s: %s %s, want %s: %s", spelling, got.Kind, got.Cause, row.Name(), f.Summary)
			}
		}
	}
	for code := range rows {
		t.Errorf("%s is no error of the protocol", code)
	}
}

func TestEveryCauseIsCompleteAndReachable(t *testing.T) {
	urgencies := []diagnose.Urgency{diagnose.ActNow, diagnose.Today, diagnose.CanWait, diagnose.NothingToDo, diagnose.UrgencyUnknown}
	for _, c := range logs.ListCauses() {
		if _, ok := diagnose.Lookup(c.Class); c.Class != "" && (!ok || c.Means+c.Suspect == "" || c.Check == "" || !slices.Contains(urgencies, c.Urgency)) {
			t.Errorf("%s is incomplete: %+v", c.Name(), c)
		}
		for _, line := range c.Lines {
			if got := read(t, "ERROR - "+line).Findings[0]; !strings.Contains(line, "~ ") && (got.Kind != c.Kind || got.Cause != c.ID) {
				t.Errorf("%q is taken for %s %s, not %s", line, got.Kind, got.Cause, c.Name())
			}
		}
	}
}

func TestReasonDecides(t *testing.T) {
	for _, p := range pastes(t, "reasons.yaml") {
		for _, prefix := range []string{"", "mail-7f9c-x2 main "} {
			d, _ := classify(t, prefix+strings.ReplaceAll(strings.TrimSpace(p.Log), "\n", "\n"+prefix))
			f := d.Primary()
			if got := fmt.Sprintf("%s (%s) %s", f.Headline, f.Urgency, f.Summary); f.Class != p.Want[0] || !strings.Contains(got, p.Says) || p.Never != "" && strings.Contains(got, p.Never) {
				t.Errorf("%s behind %q: %s: %s", p.ID, prefix, f.Class, got)
			}
		}
	}
}

func TestWrappedBeforeItsReason(t *testing.T) {
	got := read(t, "[Consumer clientId=a, groupId=g] SyncGroup failed:\nThe coordinator is not aware of this member. Need to re-join the group.")
	if len(got.Findings) != 1 || got.Findings[0].Kind != diagnose.LogSyncUnknown {
		t.Errorf("%+v", got.Findings)
	}
}

func TestRoutineLinesLeaveRoomForAnError(t *testing.T) {
	sample.SkipLong(t)
	var b strings.Builder
	for i := range 600 {
		fmt.Fprintf(&b, "INFO [Consumer clientId=c%d, groupId=g] %s\n", i, closeLine)
	}
	if d, _ := classify(t, b.String()+"ERROR "+loginLine); d.Primary().Class != diagnose.LoginFailed {
		t.Error(d.Primary().Class)
	}
}
