package watcher

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestARestartDoesNotMakeYoungTroubleOld(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		firstStart time.Time
		// minutes is how long the lag has grown.
		minutes   int64
		isEarlier bool
	}{
		"at the first start":                 {now.Add(-time.Minute), 5, true},
		"at a restart":                       {now.Add(-24 * time.Hour), 5, false},
		"with an earlier release's database": {time.Time{}, 5, false},
		"it has grown for hours":             {now.Add(-24 * time.Hour), 300, true},
	} {
		x := Trouble{Found: now, Reading: incident.Reading{
			Subject: incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, At: now, State: diagnose.Unhealthy, Urgency: diagnose.Today,
			Sign: diagnose.Sign{Kind: diagnose.SignBehind, Records: 100 * c.minutes, PerMinute: 100},
		}}
		report := Report{Began: now.Add(-time.Minute), Complete: true, Completed: now}
		if got := x.isOldNews(report, c.firstStart, time.Time{}); got != c.isEarlier {
			t.Errorf("%s: old news is %t", name, got)
		}
	}
}

func TestBrokerTroubleSoonAfterTheStartIsNews(t *testing.T) {
	began := time.Now()
	x := Trouble{Found: began.Add(200 * time.Second)}
	x.Reading = incident.Reading{Subject: incident.Subject{Kind: incident.SubjectCluster}, State: diagnose.Unhealthy, Urgency: diagnose.Today}
	if x.isEarlier(Report{Began: began, Complete: true, Completed: began.Add(185 * time.Second)}) {
		t.Error("a broker that went away 200 s after the start counts as earlier trouble")
	}
}

func TestLagThatBeganToGrowAfterTheStartIsNews(t *testing.T) {
	began := time.Now()
	for records, earlier := range map[int64]bool{600: false, 900: true} {
		x := Trouble{Found: began.Add(3 * time.Minute)}
		x.Reading = incident.Reading{
			Subject: incident.Subject{Kind: incident.SubjectGroup, Name: "search"}, At: began.Add(5 * time.Minute), State: diagnose.Unhealthy, Urgency: diagnose.Today,
			Sign: diagnose.Sign{Kind: diagnose.SignBehind, Records: records, PerMinute: 150},
		}
		if got := x.isEarlier(Report{Began: began, Complete: true, Completed: began.Add(185 * time.Second)}); got != earlier {
			t.Errorf("lag of %d that grows by 150 a minute, 5 minutes after the start: earlier is %t", records, got)
		}
	}
}
