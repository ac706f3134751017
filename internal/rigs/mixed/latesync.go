package mixed

import (
	"context"
	"encoding/binary"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// lateSyncer is a franz-go consumer whose SyncGroup can be held back, as by an assignor or a
// metadata request that hangs.
type lateSyncer struct {
	app    *app
	client atomic.Pointer[kgo.Client]
	armed  atomic.Bool
}

type heldConn struct {
	net.Conn
	syncer *lateSyncer
}

func (c heldConn) Write(request []byte) (int, error) {
	if len(request) > 6 && kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.SyncGroup && c.syncer.armed.Swap(false) {
		c.syncer.holdSync()
	}
	return c.Conn.Write(request)
}

// holdSync may send heartbeats for the member, as Java's heartbeat thread does after JoinGroup.
func (s *lateSyncer) holdSync() {
	a := s.app
	for beating := a.form.heartbeats; a.stage.Now() < a.FaultAt+a.Lasts && a.sleep(3); {
		if beating {
			req := kmsg.NewPtrHeartbeatRequest()
			req.Group = a.Name
			req.MemberID, req.Generation = s.client.Load().GroupMetadata()
			resp, err := req.RequestWith(a.ctx, a.stage.Producer.Client)
			beating = err != nil || resp.ErrorCode != kerr.UnknownMemberID.Code
		}
	}
}

func startLateSyncer(a *app, armed bool) {
	s := &lateSyncer{app: a}
	s.armed.Store(armed)
	opts := []kgo.Opt{kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		return heldConn{conn, s}, err
	})}
	if a.Library != stage.Franz {
		opts = append(opts, kgo.Balancers(kgo.RangeBalancer()))
	}
	c, err := a.stage.hosts.startFranz(a.ctx, a.Group, a.topic(), settings{}, opts...)
	if a.check("starting a consumer", err); err == nil {
		s.client.Store(c.client)
		a.members, a.syncer = append(a.members, c), s
	}
}

func joinWithoutSync(a *app) { startLateSyncer(a, true) }

// startLeader relies on the coordinator making the first member the leader.
func startLeader(a *app) {
	startLateSyncer(a, false)
	a.waitForMembers(1)
	a.startMembers()
}

// leadWithoutSync starts the rebalance with a new member, or by the leader's own rejoin.
func leadWithoutSync(a *app) {
	a.syncer.armed.Store(true)
	if a.FaultAt%2 == 0 {
		a.startConsumer(a.topic())
	} else {
		a.syncer.client.Load().ForceRebalance()
	}
}
