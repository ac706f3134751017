package probe

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// demandTopology is a cluster of brokers 1, 2, 3 where topic t has partitions
// 0 (leader 1, follower 2), 1 (leader 1, followers 2 and 3) and 2 (leader 2,
// follower 4, which is down).
func demandTopology() *cluster.Topology {
	part := func(leader int32, replicas ...int32) cluster.Partition {
		return cluster.Partition{Leader: leader, Replicas: replicas}
	}
	return &cluster.Topology{
		Brokers: []cluster.Broker{{ID: 1}, {ID: 2}, {ID: 3}},
		Topics: map[string]*cluster.Topic{
			"t":    {Partitions: []cluster.Partition{part(1, 1, 2), part(1, 1, 2, 3), part(2, 2, 4)}},
			"dead": {Partitions: []cluster.Partition{part(-1, 1, 2)}},
		},
	}
}

func groupOf(members ...diagnose.Member) *sweep.Group {
	return &sweep.Group{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Snapshot: diagnose.GroupSnapshot{State: "Stable", Members: members}}
}

func on(id string, parts ...int32) diagnose.Member {
	m := diagnose.Member{ID: id}
	for _, p := range parts {
		m.Partitions = append(m.Partitions, kafkatest.TP("t", p))
	}
	return m
}

func TestDemand(t *testing.T) {
	groups := map[string]*sweep.Group{
		"a": groupOf(on("a-1", 0, 1), on("a-2", 2), on("a-3")), // two partitions of one leader: one session
		"b": groupOf(on("b-1", 0, 2), on("b-2", 1)),            // one session on each of two leaders
		"c": groupOf(on("rdkafka-1", 0), on("sarama-2", 1)),    // libraries without sessions
	}
	got := CountDemand(DemandInput{Topology: demandTopology(), Groups: groups, Fetchers: map[int32]int{2: 4}})
	want := map[int32][2]int{
		1: {3, 3}, // a-1, b-1, b-2; follower 2 replicates two partitions with four fetchers, follower 3 one
		2: {2, 0}, // a-2, b-1; the follower of partition 2 is down
		3: {0, 0},
	}
	for id, w := range want {
		d := got[id]
		if d.Consumers != w[0] || d.Followers != w[1] || d.Connections != -1 || !d.OK() {
			t.Errorf("broker %d: %+v, want %d consumers and %d followers", id, d, w[0], w[1])
		}
	}
	if by := got[1].ByGroup; !reflect.DeepEqual(by, []diagnose.GroupDemand{{Group: "b", Members: 2}, {Group: "a", Members: 1}}) {
		t.Errorf("by group: %+v", by)
	}
}

func TestDemandFollowsThePreferredLeaders(t *testing.T) {
	topo := demandTopology()
	for _, topic := range topo.Topics {
		topic.Partitions[0].Leader = 2 // broker 1 has restarted
	}
	groups := map[string]*sweep.Group{"a": groupOf(on("a-1", 0), on("a-2", 0), on("a-3", 2))}

	got := CountDemand(DemandInput{Topology: topo, Groups: groups})

	for id, want := range map[int32][2]int{1: {0, 2}, 2: {3, 1}} {
		d := got[id]
		if d.Consumers != want[0] || d.PreferredConsumers == nil || *d.PreferredConsumers != want[1] {
			t.Errorf("broker %d: %+v, want %d consumers now and %d with preferred leaders", id, d, want[0], want[1])
		}
	}
	if got[3].PreferredConsumers != nil {
		t.Errorf("broker 3 has no partition away, and yet %d consumers to come", *got[3].PreferredConsumers)
	}
}

func TestDemandWithACensus(t *testing.T) {
	groups := map[string]*sweep.Group{"a": groupOf(on("1", 0), on("2", 0), on("3", 0), on("4", 0))}
	java := func(n int) diagnose.Software { return diagnose.Software{Name: diagnose.JavaSoftware, Connections: n} }
	librdkafka := func(n int) diagnose.Software { return diagnose.Software{Name: "librdkafka", Connections: n} }

	for _, tc := range []struct {
		name                    string
		census                  []diagnose.Software
		consumers, unidentified int
	}{
		{"none exported", nil, 4, 4},
		{"only Java", []diagnose.Software{java(9)}, 4, 0},
		{"only librdkafka", []diagnose.Software{librdkafka(9), {Name: diagnose.BotSoftware, Connections: 3}}, 0, 0},
		{"one producer", []diagnose.Software{java(9), librdkafka(1)}, 4, 1},
		{"many producers", []diagnose.Software{java(9), librdkafka(1200)}, 4, 4},
		{"too few connections of Java", []diagnose.Software{java(1), librdkafka(9)}, 1, 1},
		{"a scrape from before they connected", []diagnose.Software{java(1)}, 4, 0},
		{"unknown counts", []diagnose.Software{{Name: "somebody", Connections: 5}}, 4, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			in := DemandInput{Topology: demandTopology(), Groups: groups, Software: map[int32][]diagnose.Software{1: tc.census}, Connections: map[int32]int{1: 30}}

			d := CountDemand(in)[1]
			if d.Consumers != tc.consumers || *d.Unidentified != tc.unidentified || !d.OK() || d.Connections != 30 {
				t.Errorf("%+v with %d unidentified, want %d consumers and %d", d, *d.Unidentified, tc.consumers, tc.unidentified)
			}
		})
	}
}

func TestDemandGoesByEachMembersLibrary(t *testing.T) {
	group := groupOf()
	for _, clientID := range []string{"consumer-a-1", "kgo", "billing", "rdkafka", "kafkajs", "aiokafka-0.15.0"} {
		member := on("an id without the client's", 0)
		member.ClientID = clientID
		group.Snapshot.Members = append(group.Snapshot.Members, member)
	}

	d := CountDemand(DemandInput{Topology: demandTopology(), Groups: map[string]*sweep.Group{"a": group}})[1]
	if d.Consumers != 3 || *d.Unidentified != 1 {
		t.Errorf("%d consumers with %d unidentified, want 3 and 1", d.Consumers, *d.Unidentified)
	}
}

func TestDemandSaysWhatItCouldNotCount(t *testing.T) {
	refused := &sweep.Group{Reading: diagnose.Reading{Status: diagnose.StatusForbidden}}
	moving := groupOf(on("m"))
	moving.State = "PreparingRebalance"
	hidden := groupOf(on("h"))
	hidden.HiddenTopics = []string{"secret"}
	d := CountDemand(DemandInput{Topology: demandTopology(), Groups: map[string]*sweep.Group{"r": refused, "m": moving, "h": hidden}})[1]
	if d.Status != diagnose.StatusPartial || !strings.Contains(d.Error, "1 group could not be described") || !strings.Contains(d.Error, "1 group in a rebalance") ||
		!strings.Contains(d.Error, "1 group with topics that are not visible") || d.Hint == "" {
		t.Errorf("%+v", d.Reading)
	}
}

func TestDemandNamesTenGroups(t *testing.T) {
	groups := map[string]*sweep.Group{}
	for i := range 30 {
		g := groupOf()
		for m := range i + 1 {
			g.Snapshot.Members = append(g.Snapshot.Members, on(fmt.Sprint("m", m), 0))
		}
		groups[fmt.Sprintf("g%02d", i)] = g
	}
	by := CountDemand(DemandInput{Topology: demandTopology(), Groups: groups})[1].ByGroup
	if len(by) != 10 || by[0].Group != "g29" || by[9].Group != "g20" {
		t.Errorf("%+v", by)
	}
}

func TestDemandNamesClientsAndHosts(t *testing.T) {
	groups := map[string]*sweep.Group{}
	for i := range 12 {
		id := fmt.Sprintf("notifier-%d", i)
		g := groupOf(on(id+"-a", 0), on("rdkafka-"+id, 1))
		g.Snapshot.Members[0].ClientID, g.Snapshot.Members[0].Host = fmt.Sprintf("notifier-7f9c6d5b4d-x2x%dq", i), "/10.2.7.31"
		g.Snapshot.Members[1].ClientID, g.Snapshot.Members[1].Host = "rdkafka", "/10.2.7.99"
		groups[id] = g
	}
	d := CountDemand(DemandInput{Topology: demandTopology(), Groups: groups})[1]
	if want := []diagnose.NamedDemand{{Name: "notifier-*", Members: 12, Groups: 12}}; !reflect.DeepEqual(d.ByClient, want) {
		t.Errorf("by client id: %+v", d.ByClient)
	}
	if want := []diagnose.NamedDemand{{Name: "/10.2.7.31", Members: 12, Groups: 12}}; !reflect.DeepEqual(d.ByHost, want) {
		t.Errorf("by host: %+v", d.ByHost)
	}
}

func TestClientFamily(t *testing.T) {
	for id, want := range map[string]string{
		"":                          "",
		"orders":                    "orders",
		"reports1":                  "reports1",
		"s3sink-2":                  "s3sink-*",
		"consumer-orders-12":        "consumer-orders-*",
		"notifier-7f9c6d5b4d-x2x9q": "notifier-*",
		"app-3f2a9c1e-0b1d-4c5e-8f70-aabbccddeeff-StreamThread-1-consumer": "app-*-StreamThread-*-consumer",
		"12_34.56":               "*",
		"*-*":                    "*",
		strings.Repeat("x", 500): strings.Repeat("x", 200),
	} {
		if got := clientFamily(diagnose.Member{ClientID: id}); got != want {
			t.Errorf("%q: %q, want %q", id, got, want)
		}
	}
}
