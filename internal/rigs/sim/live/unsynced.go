package live

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/driver"
)

var errKilled = errors.New("killed")

// unsynced joins and heartbeats, and sends no SyncGroup. No library can be made to do that, so it sends the requests itself.
type unsynced struct {
	g      *group
	client *kgo.Client
	log    *os.File
	member string
	stop   context.CancelCauseFunc
}

func (g *group) startUnsynced(spec driver.Spec, log *os.File) (*unsynced, error) {
	id, dialer := "rdkafka", net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP("127." + spec.Host)}}
	if g.Client == draw.Java {
		id = "consumer-" + g.Name + "-1"
	}
	client, err := g.stage.connect(kgo.ClientID(id), kgo.Dialer(dialer.DialContext))
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(g.stage.playing)
	u := &unsynced{g: g, client: client, log: log, stop: stop}
	g.stage.consumers.Go(func() {
		for ctx.Err() == nil {
			if generation, joined := u.join(ctx); joined {
				u.heartbeat(ctx, generation)
			}
		}
		u.exit(context.Cause(ctx))
		g.stage.hand(func() { g.driver.NoteExit(u, 0) })
	})
	return u, nil
}

func (u *unsynced) join(ctx context.Context) (generation int32, joined bool) {
	subscription := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{u.g.Topic}}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.ProtocolType = u.g.Name, u.member, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = int32(draw.SessionTimeout.Milliseconds()), int32(draw.MaxPollInterval.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: assignors[u.g.Protocol], Metadata: subscription.AppendTo(nil)}}
	resp, err := req.RequestWith(ctx, u.client)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	switch {
	case err == nil:
		return resp.Generation, true
	case errors.Is(err, kerr.MemberIDRequired):
		u.member = resp.MemberID
		writeReport(u.log, member, u.member)
	case errors.Is(err, kerr.UnknownMemberID):
		u.member = ""
	default:
		sleep(ctx, time.Second)
	}
	return 0, false
}

// heartbeat returns when the member has to join again.
func (u *unsynced) heartbeat(ctx context.Context, generation int32) {
	for sleep(ctx, 3*time.Second) {
		req := kmsg.NewPtrHeartbeatRequest()
		req.Group, req.MemberID, req.Generation = u.g.Name, u.member, generation
		if resp, err := req.RequestWith(ctx, u.client); err == nil && resp.ErrorCode != 0 && !kerr.IsRetriable(kerr.ErrorForCode(resp.ErrorCode)) {
			return
		}
	}
}

func (u *unsynced) exit(why error) {
	defer u.log.Close()
	defer u.client.Close()
	if errors.Is(why, errKilled) {
		writeReport(u.log, died)
		return
	}
	if !u.g.ClosesSilently {
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Group, req.Members = u.g.Name, []kmsg.LeaveGroupRequestMember{{MemberID: u.member}}
		_, _ = req.RequestWith(u.g.stage.playing, u.client) // otherwise its session expires, as a library's would
	}
	writeReport(u.log, closed)
}

func (u *unsynced) Close() { u.stop(nil) }
func (u *unsynced) Kill()  { u.stop(errKilled) }

// A group's faults never overlap, so none of these meets this member.
func (u *unsynced) Freeze(time.Duration) {}
func (u *unsynced) Stall(time.Duration)  {}
func (u *unsynced) KillIfStalled()       {}
