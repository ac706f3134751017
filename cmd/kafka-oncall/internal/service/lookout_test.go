package service

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
)

func TestStandingSuspicionDoesNotDelayAnOutageOfBrokers(t *testing.T) {
	began := time.Unix(1e9, 0)
	now := began
	l := &lookout{now: func() time.Time { return now }, lesson: new(collect.Watcher).Lesson, cases: map[incident.Subject]*suspectCase{}}
	outage := began.Add(6 * time.Hour)
	for ; len(l.report().Troubles) == 0; now = now.Add(lookoutEvery) {
		// Cluster is true all along: say a disk with 9 % free that is not filling.
		for _, sub := range l.listDue(collect.Suspicion{Since: began, Cluster: true}, now) {
			x := incident.Standing{Subject: sub, State: diagnose.Well, Urgency: diagnose.CanWait}
			if !now.Before(outage) {
				x.State, x.Urgency = diagnose.Unwell, diagnose.ActNow
			}
			l.keep(x, nil)
		}
	}
	if took := now.Sub(outage); took > 3*time.Minute {
		t.Errorf("offline partitions were reported after %s", took)
	}
}
