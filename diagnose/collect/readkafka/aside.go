package readkafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// asideIdle keeps a connection that is used once a minute, so that it costs no new login.
const asideIdle = 5 * time.Minute

// asideKeys are the requests that a broker may hold back: DescribeQuorum while no controller
// leads, DescribeLogDirs while a disk is slow. A broker works on one request of a connection at
// a time, so each has connections of its own.
var asideKeys = []kmsg.Key{kmsg.DescribeQuorum, kmsg.DescribeLogDirs}

// aside is the client for one of the asideKeys.
type aside struct {
	cl *kgo.Client
	// meeting is held by sending to it.
	meeting chan struct{}
}

func newAside(opts []kgo.Opt) (*aside, error) {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.ConnIdleTimeout(asideIdle)}, opts...)...)
	return &aside{cl: cl, meeting: make(chan struct{}, 1)}, err
}

// meetBrokers tells the client where the brokers are. Alone it would ask one broker, and if
// that one hangs, nobody else: its own request would seem to be held back.
func (a *aside) meetBrokers(ctx context.Context, timeout time.Duration) error {
	select {
	case a.meeting <- struct{}{}:
		defer func() { <-a.meeting }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	if len(a.cl.DiscoveredBrokers()) > 0 {
		return nil
	}

	if _, err := (&Client{cl: a.cl, timeout: timeout}).Metadata(ctx, []string{}); err != nil {
		// Not wrapped: a timeout here does not say that the request was held back.
		return errors.New("find the brokers to ask: " + err.Error())
	}

	return nil
}
