package readkafka

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// isRead goes by the request's name, so that a key which is wrongly added to allowedKeys fails the test.
func isRead(key kmsg.Key) bool {
	name := key.Name()
	if strings.Contains(name, "Describe") || strings.HasPrefix(name, "List") {
		return true
	}
	return slices.Contains([]string{"ApiVersions", "SASLHandshake", "SASLAuthenticate", "Metadata", "Fetch", "OffsetFetch", "FindCoordinator"}, name)
}

func TestNothingButReadsReachesTheWire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &kfake.VirtualNetwork{}
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.Ports(9092), kfake.ListenFn(network.Listen))
		if err != nil {
			t.Fatal(err)
		}
		defer cluster.Close()

		var mu sync.Mutex
		arrived := map[kmsg.Key]bool{}
		cluster.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			mu.Lock()
			defer mu.Unlock()
			arrived[kmsg.Key(req.Key())] = true
			return nil, nil, false
		})

		c, err := New(Config{BootstrapServers: []string{"localhost:9092"}}, nil, Options{Dialer: network.DialContext})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()

		if _, err := c.Metadata(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		for key := range kmsg.Key(kmsg.MaxKey + 1) {
			req := key.Request()
			if req == nil || isRead(key) {
				continue
			}
			if _, err := c.send(t.Context(), 0, req); err == nil {
				t.Errorf("%s was answered", key.Name())
			}
		}
		if _, err := c.admin.CreateTopic(t.Context(), 1, 1, nil, "orders"); err == nil {
			t.Error("kadm created a topic")
		}
		if _, err := c.admin.DeleteGroup(t.Context(), "orders"); err == nil {
			t.Error("kadm deleted a group")
		}

		mu.Lock()
		defer mu.Unlock()
		if !arrived[kmsg.Metadata] {
			t.Error("the broker saw no Metadata, so this test sees nothing")
		}
		for key := range arrived {
			if !isRead(key) {
				t.Errorf("%s reached the broker", key.Name())
			}
		}
	})
}

func TestClientHasOnlyMethodsThatRead(t *testing.T) {
	want := strings.Fields(`ACLs Ahead AllConfigs AskAnew BeginReading Bootstrap BrokerConfigs ClassicGroup Close Commits CompareClocks Configs
		ConsumerGroup ConsumerGroupDescribe DescribeGroups Dial DialPlain Fetch GroupConfigs Hello IsReadDenied ListBrokers ListGroups
		ListOffsets LogDirs MaxVersions Metadata NoteCommit OffsetFetch OffsetFetchOne OffsetsAt PartitionSizes Ping Producers ProducersAt
		Quorum Quotas Reassignments ShareGroup ShareGroupDescribe ShareGroupOffsets ShareOffsets StableEnds
		StreamsGroupDescribe SumClockSteps TopicConfigs Transactions`)

	var got []string
	for method := range reflect.TypeFor[*Client]().Methods() {
		got = append(got, method.Name)
	}

	if !slices.Equal(got, want) {
		t.Errorf("methods %s\nwant %s", got, want)
	}
}
