package kafkatest

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Cluster is a fake cluster on a virtual network, the client under test, and
// an admin for setting things up. It must be made inside a synctest bubble.
type Cluster struct {
	T      *testing.T
	Server *kfake.Cluster
	Net    *kfake.VirtualNetwork
	addr   string
	Calls  *Calls
	Client *cluster.Client
	Admin  *kgo.Client
	login  []kgo.Opt

	mu sync.Mutex
	// muted are requests that a broker swallows.
	muted map[mute]bool
	// routes are the broken ones from the client under test, by broker.
	routes map[int32]Route
}

// New starts a cluster that ends with the test. Its brokers count from 0.
func New(t *testing.T, brokers int, opts ...kfake.Opt) *Cluster {
	t.Helper()
	return newAs(t, brokers, nil, opts...)
}

// newAs is [New] for a cluster that wants credentials of the admin.
func newAs(t *testing.T, brokers int, login kgo.Opt, opts ...kfake.Opt) *Cluster {
	t.Helper()
	vn := &kfake.VirtualNetwork{}
	all := append([]kfake.Opt{kfake.Ports(Ports(brokers)...), kfake.NumBrokers(brokers), kfake.ListenFn(vn.Listen)}, opts...)
	c, err := kfake.NewCluster(all...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	f := &Cluster{T: t, Server: c, Net: vn, addr: "localhost:9092", Calls: &Calls{by: map[int32]map[int16]int{}}, muted: map[mute]bool{}, routes: map[int32]Route{}}
	if login != nil {
		f.login = []kgo.Opt{login}
	}
	f.Client = f.Connect(readkafka.Config{})
	f.Admin = f.NewKgo()
	return f
}

// Connect makes another client under test.
func (f *Cluster) Connect(cfg readkafka.Config) *cluster.Client {
	f.T.Helper()
	cfg.BootstrapServers = []string{f.addr}
	k, err := cluster.Connect(cfg, Quiet(), readkafka.Options{Dialer: f.Dial, Hooks: []kgo.Hook{f.Calls}})
	if err != nil {
		f.T.Fatal(err)
	}
	f.T.Cleanup(k.Close)
	return k
}

// NewKgo returns a client with the admin's rights. Its requests are not counted, and no broken route affects it.
func (f *Cluster) NewKgo(opts ...kgo.Opt) *kgo.Client {
	f.T.Helper()
	all := append([]kgo.Opt{kgo.SeedBrokers(f.addr), kgo.Dialer(f.Net.DialContext), kgo.DisableClientMetrics()}, f.login...)
	cl, err := kgo.NewClient(append(all, opts...)...)
	if err != nil {
		f.T.Fatal(err)
	}
	f.T.Cleanup(cl.Close)
	return cl
}

// Ctx is the test's context.
func (f *Cluster) Ctx() context.Context { return f.T.Context() }

// Topology reads the present one through the client under test.
func (f *Cluster) Topology() *cluster.Topology {
	f.T.Helper()
	topo, err := f.Client.ReadTopology(f.Ctx(), time.Now())
	if err != nil {
		f.T.Fatal(err)
	}
	return topo
}

// Ports returns the ports of so many brokers, from 9092 on.
func Ports(brokers int) []int {
	ports := make([]int, brokers)
	for i := range ports {
		ports[i] = 9092 + i
	}
	return ports
}

// DialScripted returns a client under test for a cluster of package scriptedkafka.
func DialScripted(t *testing.T, dial func(ctx context.Context, network, address string) (net.Conn, error)) *cluster.Client {
	t.Helper()
	c, err := cluster.Connect(readkafka.Config{BootstrapServers: []string{"127.0.0.1:9092"}}, Quiet(), readkafka.Options{Dialer: dial})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}
