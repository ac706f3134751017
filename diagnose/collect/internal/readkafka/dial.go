package readkafka

import (
	"context"
	"net"
	"time"
)

// Dial opens a TCP connection to a broker and closes it, within a second. The kernel
// accepts one even for a process that hangs.
func (c *Client) Dial(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	dial := c.dialer
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	conn, err := dial(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}
