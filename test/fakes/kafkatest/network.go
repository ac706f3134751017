package kafkatest

import (
	"context"
	"encoding/binary"
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Route is how connections to a broker fail.
type Route string

// The ways in which a route breaks.
const (
	RouteRefuses Route = "refuses"
	RouteDrops   Route = "drops packets"
	RouteHangs   Route = "connects and hangs"
)

// SetRoute breaks a route, also for open connections; "" mends it.
func (f *Cluster) SetRoute(node int32, r Route) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.routes[node] = r
}

func (f *Cluster) routeTo(node int32) Route {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.routes[node]
}

type mute struct {
	node int32
	key  int16
}

// Silence makes a broker never answer one kind of request of the client under
// test.
func (f *Cluster) Silence(node int32, key kmsg.Key) { f.setMuted(node, key, true) }

// Unsilence ends it.
func (f *Cluster) Unsilence(node int32, key kmsg.Key) { f.setMuted(node, key, false) }

func (f *Cluster) setMuted(node int32, key kmsg.Key, on bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.muted[mute{node, key.Int16()}] = on
}

// muteConn drops what is muted on its way to the broker, and all that follows:
// a broker works on one request of a connection at a time.
type muteConn struct {
	net.Conn
	f    *Cluster
	node int32
	deaf atomic.Bool
}

// Write drops a muted request. A request is written in one piece: four bytes of
// length, then the key.
func (c *muteConn) Write(b []byte) (int, error) {
	c.f.mu.Lock()
	drop := len(b) > 6 && c.f.muted[mute{c.node, int16(binary.BigEndian.Uint16(b[4:]))}]
	c.f.mu.Unlock()
	r := c.f.routeTo(c.node)
	if r == RouteRefuses {
		_ = c.Close()
	} else if drop || r != "" {
		c.deaf.Store(true)
	}
	if c.deaf.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// Dial connects a client under test, over the route that is set for the broker.
func (f *Cluster) Dial(ctx context.Context, network, host string) (net.Conn, error) {
	_, port, _ := net.SplitHostPort(host)
	n, _ := strconv.Atoi(port)
	if r := f.routeTo(int32(n - 9092)); r == RouteRefuses {
		return Refuse()
	} else if r == RouteDrops {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		<-ctx.Done()
		return nil, &net.OpError{Op: "dial", Err: ctx.Err()}
	}
	conn, err := f.Net.DialContext(ctx, network, host)
	if err != nil {
		return nil, err
	}
	return &muteConn{Conn: conn, f: f, node: int32(n - 9092)}, nil
}

// Refuse fails as a dial does where nobody listens.
func Refuse() (net.Conn, error) {
	return nil, &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}
