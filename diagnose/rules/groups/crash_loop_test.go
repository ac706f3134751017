package groups_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// classifyWithoutRejections diagnoses a group whose coordinator counts no UNKNOWN_MEMBER_ID, so no lost member woke up.
func classifyWithoutRejections(now time.Time, group diagnose.Group) diagnose.Diagnosis {
	ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now, Source: "prometheus"}

	var zeros diagnose.Series
	for at := now.Add(-70 * time.Minute); !at.After(now); at = at.Add(15 * time.Second) {
		zeros.Samples = append(zeros.Samples, diagnose.Sample{T: at})
	}

	signals := map[diagnose.Signal]diagnose.Metric{diagnose.SignalHeartbeat25: {Reading: ok, Series: []diagnose.Series{zeros}}}

	return rules.Classify(diagnose.Evidence{
		At:            now,
		WindowSeconds: 600,
		Target:        diagnose.Target{Group: group.ID},
		Groups:        []diagnose.Group{group},
		Metrics:       diagnose.MetricsSource{Reading: ok},
		Brokers:       []diagnose.Broker{{ID: group.Coordinator, Identity: ok, Signals: signals}},
	}, diagnose.DefaultLimits())
}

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
		{"its replacement dies within seconds", [][2]float64{{8, 4}, {3.95, 3.9}}, 6, 40, true},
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
			d := classifyWithoutRejections(now, g)
			if got := d.Primary(); (got.Class == diagnose.CrashLoop) != tc.want {
				t.Errorf("%s: %s %s", got.Class, got.Headline, got.Summary)
			}
		})
	}
}

// Two consumers read pay-0, pay-1 and ship-0. Each partition stands at another offset, and has other lag.
func TestCrashLoopTakesAllValuesFromOnePartition(t *testing.T) {
	now := time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)
	ago := func(minutes int) time.Time { return now.Add(-time.Duration(minutes) * time.Minute) }
	pay0, pay1, ship0 := diagnose.TopicPartition{Topic: "pay"}, diagnose.TopicPartition{Topic: "pay", Partition: 1}, diagnose.TopicPartition{Topic: "ship"}
	type held = []diagnose.TopicPartition
	for _, tc := range []struct {
		name string
		// a and b are what the two consumers hold. b crashes three times, a as often as aCrashes says.
		a, b     held
		aCrashes int
		scope    held
		offset   float64
		members  int
		headline string
		// bystander moved once more after the first crash.
		bystander diagnose.TopicPartition
	}{
		{"one partition", held{pay0, pay1}, held{ship0}, 0, held{ship0}, 300, 3, "when they read ship-0", diagnose.TopicPartition{}},
		{"its other partition stopped later", held{pay0}, held{pay1, ship0}, 0, held{ship0}, 300, 3, "when they read ship-0", pay1},
		{"the consumer holds two", held{pay0}, held{pay1, ship0}, 0, held{pay1, ship0}, 200, 3, "when they read pay-1 and ship-0", diagnose.TopicPartition{}},
		{"both crash", held{pay1}, held{ship0}, 2, held{ship0, pay1}, 300, 5, "when they read ship-0 and pay-1", diagnose.TopicPartition{}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now, Source: "kafka"}
			g := diagnose.Group{Reading: ok, ID: "pay", Protocol: "classic", Coordinator: 1, LagReading: ok, History: diagnose.GroupHistory{Reading: ok, Baseline: true}, Progress: diagnose.Progress{Reading: ok}}
			for i, p := range (held{pay0, pay1, ship0}) {
				committed, still := int64(100*(i+1)), now
				if slices.Contains(tc.scope, p) {
					still = ago(9)
				}
				if p == tc.bystander {
					still = ago(7)
				}
				end := committed + int64(10*(i+1))
				g.Progress.Partitions = append(g.Progress.Partitions, diagnose.PartitionProgress{TopicPartition: p, Owner: "member", End: end, Stable: end, Committed: committed, Still: still, Oldest: still})
			}
			member := func(client string, life int, of held) diagnose.RecordMember {
				return diagnose.RecordMember{ID: fmt.Sprint(client, "-", life), ClientID: client, Host: "/host-" + client, SessionTimeoutMS: 45000, RebalanceTimeoutMS: 300000, Partitions: of}
			}
			for life, at := range []time.Time{ago(60), ago(8), ago(6), ago(4)} {
				members := []diagnose.RecordMember{member("a", min(life, tc.aCrashes), tc.a), member("b", life, tc.b)}
				g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: at, Generation: int32(life + 5), Members: members})
			}
			g.Snapshots = []diagnose.GroupSnapshot{{At: now, Until: now, State: "Stable", Epoch: -1}}
			for _, m := range g.History.Records[3].Members {
				g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: m.ID, ClientID: m.ClientID, Host: m.Host, Epoch: -1, Partitions: m.Partitions})
			}
			f := classifyWithoutRejections(now, g).Primary()
			if f.Class != diagnose.CrashLoop || !strings.HasSuffix(f.Headline, tc.headline) || !strings.Contains(f.Summary, "Lag is 60") {
				t.Fatalf("%s: %s. %s", f.Class, f.Headline, f.Summary)
			}
			if !slices.Equal(f.Scope.Partitions, tc.scope) || len(f.Scope.Members) != tc.members {
				t.Errorf("scope %+v", f.Scope)
			}
			worst := tc.scope[0]
			for _, want := range []diagnose.Fact{
				diagnose.FactText("partition", worst.Name()), diagnose.FactText("topic", worst.Topic), diagnose.FactCount("number", float64(worst.Partition)), diagnose.FactCount("offset", tc.offset),
				diagnose.FactText("client", "b"), diagnose.FactText("host", "host-b"), diagnose.FactCount("partitions", float64(len(tc.scope))), diagnose.FactCount("lost_members", float64(tc.members)),
			} {
				if got, _ := f.Fact(want.Name); got != want {
					t.Errorf("fact %+v, want %+v", got, want)
				}
			}
			cited := fmt.Sprint(f.Citations)
			for _, p := range tc.scope {
				if !strings.Contains(cited, p.Name()+": committed offset") {
					t.Errorf("%s is not cited: %s", p.Name(), cited)
				}
			}
			if tc.aCrashes > 0 && !strings.Contains(cited, "a on host-a dropped out too") {
				t.Errorf("no citation names all members: %s", cited)
			}
		})
	}
}
