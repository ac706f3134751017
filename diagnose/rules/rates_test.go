package rules

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// One Java consumer works off two even partitions in turn, two minutes after a tenfold surge has ended.
func TestRatesOfPartitionsAreComparedOverOneSpan(t *testing.T) {
	d := classifyRecording(t, "surge-that-ended", func(*diagnose.Evidence) {})
	for _, f := range d.Findings {
		if f.Class == diagnose.HotPartition {
			t.Errorf("the partitions are even: %s", f.Headline)
		}
	}
	own := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == "group mailer" })
	if s, _ := d.Health[own].Sign(diagnose.SignBehind); s.State != diagnose.Recovering || s.PerMinute >= 0 {
		t.Errorf("its lag shrinks: %+v", s)
	}
}

// A Java consumer that needs 5.5 kB a second had a quota of 1 kB, doubled a minute ago.
func TestAQuotaBelowWhatIsWrittenStaysTheCause(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(*diagnose.ClientQuota)
		throttled bool
	}{
		"as recorded":          {func(*diagnose.ClientQuota) {}, true},
		"above what's written": {func(q *diagnose.ClientQuota) { q.Value = 20_000 }, false},
		"far below its reads":  {func(q *diagnose.ClientQuota) { q.Value = 50 }, false},
		"of some user":         {func(q *diagnose.ClientQuota) { q.ClientID, q.User = "", "reporting" }, false},
	} {
		f := classifyRecording(t, "quota-raised-too-little", func(e *diagnose.Evidence) {
			for i := range e.Groups {
				if e.Groups[i].ID == e.Target.Group {
					c.change(&e.Groups[i].Progress.Quotas[0])
				}
			}
		}).Primary()
		if (f.Class == diagnose.ThrottledClient) != c.throttled {
			t.Errorf("%s: %s", name, f.Headline)
		}
	}
}

// Two members share a quota that is 4 minutes old. One has waited for 80 s, so its own rate reaches back before the quota.
func TestReadsFromBeforeAQuotaDoNotRuleItOut(t *testing.T) {
	if f := classifyRecording(t, "quota-shared-by-two", func(*diagnose.Evidence) {}).Primary(); f.Class != diagnose.ThrottledClient {
		t.Error(f.Headline)
	}
}
