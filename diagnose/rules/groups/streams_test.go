package groups_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// The topics are those that a 4.4.0 broker described for applications that it held back.
func TestStreamsNotReady(t *testing.T) {
	at := time.Date(2026, 12, 18, 18, 10, 0, 0, time.UTC)
	source := func(name string, n int) diagnose.StreamsTopic {
		return diagnose.StreamsTopic{Topic: name, Role: diagnose.StreamsSource, Part: "0", Partitions: n}
	}
	inner := func(role string, n, needs, copies int) diagnose.StreamsTopic {
		return diagnose.StreamsTopic{Topic: "shop-counts-" + role, Role: role, Part: "1", Partitions: n, Needs: needs, Copies: copies}
	}
	for _, tc := range []struct {
		name, state string
		topics      []diagnose.StreamsTopic
		want        diagnose.Confidence // empty = the class does not hold
		words       string
	}{
		{"a topic is missing", "NotReady", []diagnose.StreamsTopic{source("orders", 0), inner("repartition", 0, 0, 0)}, diagnose.Confirmed, "topic orders doesn't exist"},
		{"partitions were added", "NotReady", []diagnose.StreamsTopic{source("orders", 6), inner("repartition", 4, 6, 0)}, diagnose.Confirmed, "has 4 partitions and needs 6"},
		{"joined topics differ", "NotReady", []diagnose.StreamsTopic{source("names", 3), source("words", 4)}, diagnose.Likely, "names has 3 partitions, words has 4 partitions"},
		{"more copies than brokers", "NotReady", []diagnose.StreamsTopic{source("orders", 4), inner("changelog", 0, 4, 3)}, diagnose.Confirmed, "3 replicas"},
		{"internal topics are not there yet", "NotReady", []diagnose.StreamsTopic{source("orders", 4), inner("changelog", 0, 4, 0)}, diagnose.Provisional, "Create ACL"},
		{"it starts", "NotReady", []diagnose.StreamsTopic{source("orders", 4), inner("changelog", 4, 4, 0)}, diagnose.Provisional, "may be starting"},
		{"its instances ended themselves", "Empty", []diagnose.StreamsTopic{source("orders", 6), inner("repartition", 4, 6, 0)}, diagnose.Confirmed, "has 4 partitions and needs 6"},
		{"it was stopped, and merges topics", "Empty", []diagnose.StreamsTopic{source("names", 3), source("words", 4)}, "", ""},
		{"it runs and merges topics", "Stable", []diagnose.StreamsTopic{source("names", 3), source("words", 4)}, "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: at, Source: "kafka: StreamsGroupDescribe"}
			e := diagnose.Evidence{
				Schema: 1, At: at, WindowSeconds: 600, Target: diagnose.Target{Group: "shop"}, GroupsReading: ok, Brokers: []diagnose.Broker{{ID: 1}},
				Groups: []diagnose.Group{{Reading: ok, ID: "shop", Protocol: "streams", Coordinator: 1, LagReading: ok, Streams: tc.topics, Snapshots: []diagnose.GroupSnapshot{
					{At: at, Until: at, State: tc.state, Epoch: 2, Members: []diagnose.Member{{ID: "a", Epoch: 2}}},
				}}},
			}
			for _, f := range rules.Classify(e, diagnose.DefaultLimits()).Findings {
				if f.Class != diagnose.StreamsNotReady {
					continue
				}
				if f.Confidence != tc.want || !strings.Contains(f.Headline+" "+f.Summary, tc.words) {
					t.Errorf("%s: %s. %s", f.Confidence, f.Headline, f.Summary)
				}
				return
			}
			if tc.want != "" {
				t.Error("not found")
			}
		})
	}
}
