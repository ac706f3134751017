package sweep

import (
	"context"
	"io"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// mutedConn swallows requests while its broker is muted.
type mutedConn struct {
	net.Conn
	isMuted func() bool
}

func (c mutedConn) Write(req []byte) (int, error) {
	if c.isMuted() {
		return io.Discard.Write(req)
	}
	return c.Conn.Write(req)
}

func TestSilentBrokersKeepNoOtherFromItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const brokers, answering = 60, 20
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: brokers, Topics: cluster.LargePartitions / 20, Groups: 50}, kafkatest.Ports(brokers), 0)
		var muted atomic.Bool
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := kafka.Dial(ctx, network, address)
			broker := netip.MustParseAddrPort(address).Port() - 9091
			return mutedConn{conn, func() bool { return muted.Load() && broker <= brokers-answering }}, err
		}
		sw := NewSweeper(kafkatest.DialScripted(t, dial))
		first, err := sw.SweepAll(t.Context(), nil, Want{}, time.Now) // it opens the connections
		if err != nil {
			t.Fatal(err)
		}
		muted.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Second)
		defer cancel()
		s := sw.collectBrokers(ctx, first.Topology.BrokerIDs(), Want{AtOnce: LargeAtOnce}, time.Now, nil)
		if silent := slices.Sorted(maps.Keys(s.SilentBrokers())); len(silent) != brokers-answering || slices.Max(silent) != brokers-answering {
			t.Errorf("silent: %v, want the first %d", silent, brokers-answering)
		}
		if took := time.Since(s.At); took < 4*brokerTurn || took > 10*time.Second {
			t.Errorf("five turns and a timeout took %v", took)
		}
	})
}
