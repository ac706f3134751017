package groups_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// The group pay has two partitions. Consumers get one of them in turn, and each is gone after
// a while.
func TestCrashLoop(t *testing.T) {
	now := time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)
	ago := func(minutes float64) time.Time { return now.Add(-time.Duration(minutes * float64(time.Minute))) }
	for _, tc := range []struct {
		name string
		// lives are how long before the question each consumer of pay-0 came and went.
		lives [][2]float64
		// still is since when the offset of pay-0 has not moved, waits the records there.
		still float64
		waits int64
		want  bool
	}{
		{"two die at the same offset", [][2]float64{{9, 6}, {5, 4}}, 6.1, 40, true},
		{"one is done and leaves, the next dies", [][2]float64{{9, 6}, {5, 4}}, 5.9, 40, false},
		{"one died, and its successor stands still", [][2]float64{{9, 6}, {5, 0}}, 6, 40, false},
		{"two went, and the third moves on", [][2]float64{{9, 8}, {7, 6}, {5, 0}}, 0.1, 40, false},
		{"two went, and nothing waits", [][2]float64{{9, 6}, {5, 4}}, 6, 0, false},
		{"two members are stopped within a second", [][2]float64{{9, 4}, {8, 3.99}}, 6, 40, false},
		{"its replacement dies within seconds", [][2]float64{{9, 4}, {3.95, 3.9}}, 6, 40, true},
		{"two went a minute ago", [][2]float64{{9, 1}, {0.9, 0.5}}, 1, 40, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now, Source: "kafka"}
			pay0, pay1 := diagnose.TopicPartition{Topic: "pay"}, diagnose.TopicPartition{Topic: "pay", Partition: 1}
			other := diagnose.RecordMember{ID: "other", ClientID: "other", SessionTimeoutMS: 45000, RebalanceTimeoutMS: 300000, Partitions: []diagnose.TopicPartition{pay1}}
			g := diagnose.Group{
				Reading: ok, ID: "pay", Protocol: "classic", Coordinator: 1, LagReading: ok,
				Snapshots: []diagnose.GroupSnapshot{{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: "other", ClientID: "other", Epoch: -1, Partitions: other.Partitions}}}},
				History:   diagnose.GroupHistory{Reading: ok, Baseline: true, Records: []diagnose.GroupRecord{{At: ago(60), Members: []diagnose.RecordMember{other}}}},
				Progress: diagnose.Progress{Reading: ok, Partitions: []diagnose.PartitionProgress{
					{TopicPartition: pay0, End: 100 + tc.waits, Stable: 100 + tc.waits, Committed: 100, Still: ago(tc.still), Oldest: ago(tc.still)},
					{TopicPartition: pay1, End: 100, Stable: 100, Committed: 100, Still: ago(0.1)},
				}},
			}
			for i, life := range tc.lives {
				m := other
				m.ID, m.ClientID, m.Partitions = fmt.Sprint("c-", i), "c", []diagnose.TopicPartition{pay0}
				g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: ago(life[0]), Generation: int32(2*i + 2), Members: []diagnose.RecordMember{other, m}})
				if life[1] > 0 {
					g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: ago(life[1]), Generation: int32(2*i + 3), Members: []diagnose.RecordMember{other}})
				} else {
					g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: m.ID, ClientID: m.ClientID, Epoch: -1, Partitions: m.Partitions})
				}
			}
			d := rules.Classify(diagnose.Evidence{At: now, WindowSeconds: 600, Target: diagnose.Target{Group: "pay"}, Groups: []diagnose.Group{g}}, diagnose.DefaultLimits())
			if got := d.Primary(); (got.Class == diagnose.CrashLoop) != tc.want {
				t.Errorf("%s: %s %s", got.Class, got.Headline, got.Summary)
			}
		})
	}
}
