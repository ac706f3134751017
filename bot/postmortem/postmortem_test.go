package postmortem

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

func TestTheTimelineBeginsWithWhatChanged(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	change := diagnose.Change{Of: changelog.Topic("a|b"), Kind: diagnose.ChangeGone, From: at, To: at}
	r := history.Record{Checks: []history.Check{{Diagnosis: diagnose.Diagnosis{Changes: &diagnose.ChangeReport{JustBefore: []diagnose.Change{change}}}}}}
	r.Began = at.Add(time.Minute)
	const want = `| 2026-03-04 14:02:00 |  | Just before: at 14:02 UTC topic a\|b was deleted. |`
	if got := string(Draft(r, nil, time.UTC)); !strings.Contains(got, want) {
		t.Errorf("no %s in\n%s", want, got)
	}
}
