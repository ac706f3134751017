package groups_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestShareLockShort(t *testing.T) {
	at := time.Date(2026, 12, 22, 17, 0, 0, 0, time.UTC)
	ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: at}
	bills := diagnose.TopicPartition{Topic: "bills"}
	for _, tc := range []struct {
		name string
		// every is the time between two batches that ran out, of 100 records each.
		every   time.Duration
		late    int
		members int
		lock    string
		// lockMS and records are the values to set, 0 = none.
		lockMS, records float64
	}{
		{"one consumer, a lock is long enough for twice its batch", 25 * time.Second, 21, 1, "20000", 50000, 40},
		{"no lock that brokers allow would do", 45 * time.Second, 12, 1, "30000", 0, 33},
		{"several consumers: how long a batch takes isn't seen", 45 * time.Second, 12, 2, "30000", 60000, 50},
		{"and the lock is as long as it can be", 70 * time.Second, 7, 2, "60000", 0, 50},
		{"the lock wasn't read, so none is advised", 45 * time.Second, 12, 2, "", 0, 50},
		{"locks no longer run out", 25 * time.Second, 10, 1, "20000", -1, 0},
		{"a consumer that died leaves its locks behind", 20 * time.Second, 2, 1, "30000", -1, 0},
		{"all is done in time", time.Minute, 0, 1, "30000", -1, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var samples []diagnose.Sample
			const scrape = 5 * time.Second
			for s := -9 * time.Minute; s <= 0; s += scrape {
				late := min(tc.late, int((s+9*time.Minute)/tc.every))
				samples = append(samples, diagnose.Sample{T: at.Add(s), V: float64(100 * late)})
			}
			g := diagnose.Group{
				Reading: ok, ID: "billing", Protocol: "share", Coordinator: 1, LagReading: ok, Snapshots: []diagnose.GroupSnapshot{{At: at, Until: at, State: "Stable"}},
				Settings: map[string]diagnose.Setting{"share.record.lock.duration.ms": {Reading: ok, Value: tc.lock}},
				Locks:    &diagnose.ShareLocks{Reading: ok, Partitions: []diagnose.ShareLock{{TopicPartition: bills, RanOut: samples}}},
			}
			for i := range tc.members {
				g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: string(rune('a' + i)), Partitions: []diagnose.TopicPartition{bills}})
			}
			e := diagnose.Evidence{
				Schema: 1, At: at, WindowSeconds: 600, Target: diagnose.Target{Group: "billing"}, GroupsReading: ok, Brokers: []diagnose.Broker{{ID: 1}}, Groups: []diagnose.Group{g},
			}
			found := map[string]float64{"lock_ms": -1}
			for _, f := range rules.Classify(e, diagnose.DefaultLimits()).Findings {
				if f.Class == diagnose.ShareLockShort {
					found["lock_ms"] = 0
					for _, x := range f.Facts {
						found[x.Name] = x.Number
					}
				}
			}
			if found["lock_ms"] != tc.lockMS || found["records"] != tc.records {
				t.Errorf("%v, want lock_ms %v, records %v", found, tc.lockMS, tc.records)
			}
		})
	}
}
