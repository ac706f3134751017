package scriptedkafka

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Traffic counts requests, and the bytes of them and their answers.
type Traffic struct{ Requests, Bytes int64 }

// Usage is the traffic of each kind of request.
type Usage map[kmsg.Key]Traffic

// Sum adds up all but the fetches, which are those of __consumer_offsets.
func (u Usage) Sum() (all Traffic) {
	for key, t := range u {
		if key != kmsg.Fetch {
			all = Traffic{all.Requests + t.Requests, all.Bytes + t.Bytes}
		}
	}
	return all
}

type meter struct {
	mu    sync.Mutex
	usage Usage
}

func (m *meter) count(key kmsg.Key, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.usage == nil {
		m.usage = Usage{}
	}
	t := m.usage[key]
	m.usage[key] = Traffic{t.Requests + 1, t.Bytes + int64(bytes)}
}

// TakeUsage returns the traffic since the last call.
func (c *Large) TakeUsage() (u Usage) {
	c.meter.mu.Lock()
	defer c.meter.mu.Unlock()
	u, c.meter.usage = c.meter.usage, nil
	return u
}

// SetRoundTrip sets how long each answer takes from now on.
func (c *Large) SetRoundTrip(d time.Duration) { c.roundTrip.Store(int64(d)) }

// Dial connects in memory, so that it works in testing/synctest.
func (c *Large) Dial(_ context.Context, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	client, server := net.Pipe()
	go c.serveConn(server, int32(1+slices.IndexFunc(c.brokers, func(b kmsg.MetadataResponseBroker) bool { return b.Port == int32(to.Port()) })))
	return client, nil
}

// Serve answers as one broker until the listener is closed.
func (c *Large) Serve(ln net.Listener, broker int32) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		go c.serveConn(conn, broker)
	}
}

// serveConn answers one request at a time, as Kafka does. The round trips of several overlap.
func (c *Large) serveConn(conn net.Conn, broker int32) {
	type answer struct {
		due   time.Time
		bytes []byte
	}
	answers := make(chan answer, 64)
	defer close(answers)
	go func() {
		defer func() { _ = conn.Close() }()
		for a := range answers {
			time.Sleep(time.Until(a.due))
			_, _ = conn.Write(a.bytes) // the next read fails too
		}
	}()
	for {
		req, correlationID, err := readRequest(conn)
		if err != nil {
			return
		}
		out := encodeResponse(nil, req, withoutHiddenTopics(c.answer(req, broker)), correlationID)
		c.meter.count(kmsg.Key(req.Key()), len(req.AppendTo(nil))+len(out))
		answers <- answer{time.Now().Add(time.Duration(c.roundTrip.Load())), out}
	}
}
