package readkafka

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Dial opens a TCP connection to a broker and closes it, within a second. The kernel
// accepts one even for a process that hangs.
func (c *Client) Dial(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	conn, err := c.DialPlain(ctx, "tcp", address)
	if err != nil {
		return err
	}

	return conn.Close()
}

// DialPlain opens a connection as the client does, but without TLS or a login.
func (c *Client) DialPlain(ctx context.Context, network, address string) (net.Conn, error) {
	if c.dialer != nil {
		return c.dialer(ctx, network, address)
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

// AskAnew asks a broker for a setting on a new connection, where no earlier request can hold the
// answer up. Any answer will do, also a refusal.
func (c *Client) AskAnew(ctx context.Context, broker int32, address string) error {
	cl, err := kgo.NewClient(append(slices.Clone(c.opts), kgo.SeedBrokers(address))...)
	if err != nil {
		return err
	}
	defer cl.Close()

	ctx, cancel := context.WithTimeoutCause(ctx, c.dialTimeout, ErrTimeout)
	defer cancel()

	_, err = cl.SeedBrokers()[0].Request(ctx, brokerConfigsRequest(broker, []string{"broker.id"}))
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return cause
	}

	return err
}
