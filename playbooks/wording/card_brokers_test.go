package wording

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestRollingRestartSaysWhatWasMeasured(t *testing.T) {
	restart := diagnose.Finding{Class: diagnose.RestartBurst, Subject: "broker 1", Headline: "Broker 1 restarted"}
	thrash := diagnose.Finding{
		Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait,
		Headline: "Broker 3's fetch session cache is thrashing",
	}

	for want, brokers := range map[string]Brokers{
		"🟢 Rolling restart: 2 of 3 brokers have restarted, and all are up — Nothing to do": {
			Rolling: 3, Back: 2,
		},
		"🟢 Rolling restart: 1 of 3 brokers has restarted, and broker 2 is offline — Nothing to do": {
			Rolling: 3, Back: 1, Offline: []int32{2},
		},
		"🟢 Rolling restart: all 3 brokers are back — Nothing to do": {
			Rolling: 3, Back: 3,
		},
		"🟡 Rolling restart: all 3 brokers are back — Can wait": {
			Rolling: 3, Back: 3, Caches: []diagnose.Finding{restart, thrash},
		},
	} {
		d := diagnose.Diagnosis{Findings: []diagnose.Finding{restart}}
		card := Card(View{Phase: PhaseFiring, Diagnosis: &d, History: History{Brokers: brokers}})
		if got := card.Title.String(); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}

		thrashes := len(brokers.Caches) > 0
		isNamed := strings.Contains(card.Also.String(), thrash.Headline)
		isHarmless := strings.Contains(card.Summary.String(), "harmless")
		if isNamed != thrashes || isHarmless == thrashes {
			t.Errorf("%s: it says %q and %q", want, card.Summary, card.Also)
		}
	}
}

func TestEndedRollBlamesNoErrorsOnAFullCache(t *testing.T) {
	restart := diagnose.Finding{Class: diagnose.RestartBurst, Subject: "broker 1", Headline: "Broker 1 restarted"}
	full := diagnose.Finding{
		Class: diagnose.CacheSaturated, Subject: "broker 3", Urgency: diagnose.CanWait,
		Headline: "Broker 3's fetch session cache is full",
	}
	d := diagnose.Diagnosis{Findings: []diagnose.Finding{restart}}
	history := History{Brokers: Brokers{Rolling: 3, Back: 3, Caches: []diagnose.Finding{restart, full}}}

	got := Card(View{Phase: PhaseResolved, Diagnosis: &d, History: history}).Summary.String()

	if want := "Its own errors were harmless. It doesn't explain this: broker 3's fetch session cache is full."; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestCardOfAFullCacheSaysThatItsBrokerIsOffline(t *testing.T) {
	d := diagnose.Diagnosis{Findings: []diagnose.Finding{{
		Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait,
		Headline: "Broker 3's fetch session cache is thrashing",
	}}}
	history := History{Stage: StageUnhealthy, Past: Past{Kept: true}, Brokers: Brokers{Offline: []int32{3}}}

	got := Card(View{Phase: PhaseFiring, Diagnosis: &d, History: history}).Summary.String()

	if !strings.HasPrefix(got, "Broker 3 is offline.") {
		t.Error(got)
	}
}

func TestACheckAmidARollChangesOnlyTheTenseOfThrashing(t *testing.T) {
	diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{{
		Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait,
		Past: "Broker 3's fetch session cache was thrashing",
	}}}
	history := History{Stage: StageUnhealthy, Past: Past{Kept: true}, Brokers: Brokers{Offline: []int32{2}, ToFix: []string{"1", "3"}}}

	got := Card(View{Phase: PhaseFiring, Diagnosis: &diagnosis, History: history}).Title.String()

	if !strings.Contains(got, "was thrashing, and 1 other broker needs more slots too —") {
		t.Error(got)
	}
}
