package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

func TestAStallIsTheGroupsWhateverBeganIt(t *testing.T) {
	d := diagnosisOf(t, "broker-down/lab-2.8.2-zookeeper")
	stall := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unhealthy, Since: d.At}
	v := wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d, History: wording.History{Stage: wording.StageUnhealthy, Past: wording.Past{Kept: true}, Present: wording.Reading{Sign: stall}, Group: "orders"}}
	if got := wording.Card(v).Title.String(); !strings.Contains(got, "Group orders has stopped committing") {
		t.Error(got)
	}
}

func viewOfHang(t *testing.T, consumers ...string) wording.View {
	t.Helper()
	d := cardtest.DiagnoseHang(consumers...)
	return defaultSet(t).Fill(wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d}, nil)
}

func TestTheStepForAHangNamesEveryConsumerThatHangs(t *testing.T) {
	for want, consumers := range map[string][]string{
		"and restart it.":                          {"a"},
		"and restart it. Repeat for b.":            {"a", "b"},
		"and restart it. Repeat for b and 2 more.": {"a", "b", "c", "d"},
	} {
		if got := wording.Card(viewOfHang(t, consumers...)).Next.String(); !strings.HasSuffix(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestACardWarnsOfAStepFromBeforeARestart(t *testing.T) {
	v := viewOfHang(t, "a")
	for _, restarted := range []bool{false, true} {
		v.History = wording.History{Stage: wording.StageUnhealthy, Past: wording.Past{Kept: true, Restarted: restarted}}
		if got := wording.Card(v).Next.String(); strings.Contains(got, "The members have changed since") != restarted {
			t.Errorf("restarted: %t. %s", restarted, got)
		}
	}
}

func TestNobodyIsSentToSleepWhileLagMayStillGrow(t *testing.T) {
	v := viewOfHang(t, "a")
	f := &v.Diagnosis.Findings[0]
	f.Urgency, f.Impact = diagnose.Today, &diagnose.Impact{UrgentInSeconds: 2400}
	v.History = wording.History{Stage: wording.StageUnhealthy, Past: wording.Past{Kept: true, PeakLag: 900}, Present: wording.Reading{Lag: 900, Sign: diagnose.Sign{Kind: diagnose.SignBehind, State: diagnose.Unhealthy, Records: 900, PerMinute: 100}}}
	for by, want := range map[time.Time]struct{ card, answer string }{
		v.Diagnosis.At.Add(time.Minute): {"it may catch up", "Too early to tell"},
		{}:                              {"Act within 40 minutes", "40 minutes at most"},
	} {
		v.History.Present.CatchUpBy = by
		card, answer := show(wording.Card(v)), show(askAbout(v, "can I sleep?"))
		if !strings.Contains(card, want.card) || !strings.Contains(card, "Lag is 900.") || !strings.Contains(answer, want.answer) {
			t.Errorf("want %+v:\n%s\n%s", want, card, answer)
		}
	}
}

func TestARecoveryWithoutTheHungConsumerLeavesWork(t *testing.T) {
	v := viewOfHang(t, "a")
	for missing, want := range map[int]string{0: "Nothing to do now.", 1: "It has 1 consumer fewer than before"} {
		v.Phase, v.History = wording.PhaseResolved, wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: v.Diagnosis.At}, Losses: wording.Losses{HungAtEnd: missing}}
		if m := wording.Card(v); !strings.Contains(m.Summary.String(), want) || strings.Contains(m.Title.String(), "Follow up") != (missing > 0) {
			t.Errorf("%d missing:\n%s", missing, show(m))
		}
	}
}
