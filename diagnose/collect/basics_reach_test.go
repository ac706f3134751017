package collect

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Nobody lists a group whose coordinator is offline, and that doesn't make it a typing error.
func TestGroupWithoutCoordinatorIsNotMissing(t *testing.T) {
	c := &collection{
		topo:     &cluster.Topology{Brokers: []cluster.Broker{{ID: 1}}, Topics: map[string]*cluster.Topic{cluster.OffsetsTopic: {Partitions: []cluster.Partition{{Leader: -1, Replicas: []int32{2}}}}}},
		topoRead: readkafka.ReadingOK(cluster.SrcMetadata, time.Time{}), sweep: sweepResult{Sweep: &sweep.Sweep{}},
	}
	c.q.Target.Group = "orders"
	c.groups = []diagnose.Group{{ID: "orders", Reading: c.notListed(t.Context(), "orders")}}
	if r := c.subject(t.Context()); !r.OK() || c.groups[0].Usable() {
		t.Errorf("target %+v, group %+v", r, c.groups[0].Reading)
	}
	if got := c.findMissingCoordinator(); got == nil || got.Reason != diagnose.CoordinatorLeaderless {
		t.Errorf("%+v, want a leaderless partition", got)
	}
}

func TestOutgrownTopicsOfAClassicGroup(t *testing.T) {
	for _, x := range []struct {
		internal    string
		input, size int
		want        bool
	}{
		{"app-store-changelog", 4, 2, true},
		{"app-by-key-repartition", 4, 2, true},
		{"app-store-changelog", 4, 4, false},
		{"app-store-changelog", 2, 2, false},
		{"app-eu-store-changelog", 4, 2, false},
		{"app-results", 4, 2, false},
	} {
		c := &collection{
			topo:  &cluster.Topology{Topics: map[string]*cluster.Topic{"in": {Partitions: make([]cluster.Partition, x.input)}, x.internal: {Partitions: make([]cluster.Partition, x.size)}}},
			sweep: sweepResult{Sweep: &sweep.Sweep{Groups: map[string]*sweep.Group{"app-eu": {}}}},
		}
		g := &sweep.Group{Listing: sweep.Listing{ID: "app"}, Commits: []sweep.Commit{{TopicPartition: diagnose.TopicPartition{Topic: "in", Partition: 1}}}}
		if got := c.findOutgrownTopics(g); (got != nil) != x.want {
			t.Errorf("%+v: %+v", x, got)
		}
	}
}
