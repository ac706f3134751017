package service

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

func TestStandingSuspicionDoesNotDelayAnOutageOfBrokers(t *testing.T) {
	began := time.Unix(1e9, 0)
	now := began
	l := &scanner{noteLost: func(string, time.Time, bool) {}, now: func() time.Time { return now }, isIgnored: func(string) bool { return false }, cases: map[incident.Subject]*suspectCase{}, faults: newFaultTally()}
	outage := began.Add(6 * time.Hour)
	for ; len(l.report().Troubles) == 0; now = now.Add(scanEvery) {
		// Cluster is true all along: say a disk with 9 % free that is not filling.
		for _, sub := range l.listDue(watch.Suspicion{Since: began, Cluster: true}, now) {
			x := assessment{Reading: incident.Reading{Subject: sub, State: diagnose.Healthy, Urgency: diagnose.CanWait}}
			if !now.Before(outage) {
				x.State, x.Urgency = diagnose.Unhealthy, diagnose.ActNow
				x.findings = []brokerFinding{{x.Reading, []brokerFault{{diagnose.PartitionsOffline, wholeCluster, gradeUrgent}}, true}}
			}
			l.keep(x)
		}
	}
	if took := now.Sub(outage); took > 3*time.Minute {
		t.Errorf("offline partitions were reported after %s", took)
	}
}

func TestOverdueJobHasASeriesAlthoughItHasLongBeenEmpty(t *testing.T) {
	now := time.Unix(1e9, 0)
	for period, want := range map[time.Duration]int{0: 0, day: 1} {
		l := newScanner(&cluster{name: "prod"}, diagnose.Limits{}, nil, func() time.Time { return now })
		l.override = func(string) ledger.Override { return ledger.Override{Period: period} }
		sub := l.listDue(watch.Suspicion{Groups: []watch.Suspect{{Group: "export"}}}, now)[0]
		l.keep(assessment{Reading: incident.Reading{Subject: sub, State: diagnose.Unhealthy, Sign: diagnose.Sign{Kind: diagnose.SignUnread, Since: now.Add(-37 * time.Hour)}}})
		if n := testutil.CollectAndCount(l, incident.TroubleSeries); n != want {
			t.Errorf("with a period of %s there are %d series, want %d", period, n, want)
		}
	}
}

func TestACasesCheckStandsForTheScannersOwn(t *testing.T) {
	stalled := watch.Suspect{Group: "orders", Sign: diagnose.SignStalled}

	for name, test := range map[string]struct {
		isRoutine bool
		after     time.Duration
		suspect   watch.Suspect
		isDue     bool
	}{
		"until its next check":     {true, time.Minute, stalled, false},
		"its checks have ceased":   {true, 2 * time.Minute, stalled, true},
		"the samples have changed": {true, time.Second, watch.Suspect{Group: "orders", Sign: diagnose.SignUnread}, true},
		"a person's question":      {false, time.Second, stalled, true},
	} {
		now := time.Unix(1e9, 0)
		l := newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), nil, func() time.Time { return now })
		l.isIgnored = func(string) bool { return false }

		request := l.request(l.listDue(watch.Suspicion{Groups: []watch.Suspect{stalled}}, now)[0])
		request.Routine = test.isRoutine
		l.takeCheck(request, diagnose.Evidence{At: now, Target: request.Target})

		due := l.listDue(watch.Suspicion{Groups: []watch.Suspect{test.suspect}}, now.Add(test.after))
		if isDue := len(due) > 0; isDue != test.isDue {
			t.Errorf("%s: a diagnosis is due: %t", name, isDue)
		}
	}
}
