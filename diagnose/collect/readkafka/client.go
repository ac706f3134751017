package readkafka

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Options are for tests and for the demo, never from a configuration file.
type Options struct {
	// Dialer replaces the network.
	Dialer func(ctx context.Context, network, host string) (net.Conn, error)
	// Hooks see every request, for counting.
	Hooks []kgo.Hook
	// SumClockSteps replaces the measurement behind [Client.SumClockSteps]: fake time has no steps.
	SumClockSteps func() time.Duration
}

// Client reads from one Kafka cluster. It is safe for concurrent use.
type Client struct {
	cl      *kgo.Client
	admin   *kadm.Client
	asides  map[kmsg.Key]*aside
	opts    []kgo.Opt
	timeout time.Duration
	// dialTimeout bounds one connection attempt.
	dialTimeout time.Duration
	dialer      func(ctx context.Context, network, host string) (net.Conn, error)
	// stranger makes a client of one server that does not log in, see Hello.
	stranger func(server string, other bool) (*kgo.Client, error)

	clock clockEstimate
	// fewPartitions says that the last answer with all topics was small.
	fewPartitions atomic.Bool

	mu       sync.Mutex
	versions map[int32]brokerVersions
}

// brokerVersions is what a broker said about its API versions, and when.
type brokerVersions struct {
	at  time.Time
	max map[int16]int16
}

// ErrTimeout is the cause when a broker did not answer in time.
var ErrTimeout = errors.New("no answer in time")

// ErrTooLarge is returned for an answer that is larger than the client takes.
var ErrTooLarge = errors.New("the answer is too large")

// New checks the configuration and prepares the client. It does not connect.
func New(cfg Config, log *slog.Logger, o Options) (*Client, error) {
	cfg, err := cfg.Resolve()
	if err == nil {
		err = cfg.Validate()
	}

	if err != nil {
		return nil, fmt.Errorf("kafka configuration: %w", err)
	}

	cfg = cfg.withDefaults()
	opts, err := options(cfg, log, o)
	if err != nil {
		return nil, fmt.Errorf("kafka configuration: %w", err)
	}

	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, fmt.Errorf("kafka client: %w", err)
	}

	stranger := func(server string, other bool) (*kgo.Client, error) {
		cfg := cfg
		cfg.SASL = SASLConfig{}
		cfg.BootstrapServers = []string{server}

		if other {
			cfg.TLS = TLSConfig{Enabled: !cfg.TLS.Enabled, InsecureSkipVerify: true} // it is told no secret
		}

		opts, err := options(cfg, log, o)
		if err != nil {
			return nil, err
		}

		return kgo.NewClient(opts...)
	}

	c := &Client{
		cl: cl, admin: kadm.NewClient(cl), asides: map[kmsg.Key]*aside{}, opts: opts, timeout: cfg.RequestTimeout, dialTimeout: cfg.DialTimeout,
		dialer: o.Dialer, stranger: stranger, versions: map[int32]brokerVersions{},
	}

	c.clock.sumSteps = o.SumClockSteps
	if c.clock.sumSteps == nil {
		c.clock.sumSteps = new(stepCounter).sum
	}

	for _, key := range asideKeys {
		a, err := newAside(opts)
		if err != nil {
			c.Close()
			return nil, fmt.Errorf("kafka client: %w", err)
		}

		c.asides[key] = a
	}

	return c, nil
}

func options(cfg Config, log *slog.Logger, o Options) ([]kgo.Opt, error) {
	opts := []kgo.Opt{
		kgo.SeedBrokers(cfg.BootstrapServers...),
		kgo.ClientID(cfg.ClientID),
		kgo.SoftwareNameAndVersion(softwareName, "1"),
		kgo.DialTimeout(cfg.DialTimeout),
		// The connection is given up a little after the request, so that a
		// request that was too slow says so, and not "connection lost".
		kgo.RequestTimeoutOverhead(cfg.RequestTimeout + time.Second),
		kgo.RetryTimeout(cfg.RequestTimeout),
		// One retry covers a connection that the broker closed while idle;
		// anything more is the caller's decision at its next check.
		kgo.RequestRetries(1),
		// The client's own metadata refresh retries for ever, and must not flood brokers that refuse its login.
		kgo.RetryBackoffFn(func(fails int) time.Duration { return 100 * time.Millisecond << min(max(fails-1, 0), 8) }),
		// kadm finds leaders in metadata of this age, so it needn't ask for what a diagnosis has just read.
		kgo.MetadataMinAge(time.Second),
		kgo.MaxVersions(listAllowedVersions()),
		kgo.DisableFetchSessions(),
		kgo.DisableClientMetrics(),
		kgo.WithLogger(kgoLog{log}),
		kgo.WithHooks(o.Hooks...),
	}

	switch {
	case o.Dialer != nil:
		opts = append(opts, kgo.Dialer(o.Dialer))
	case cfg.TLS.Enabled:
		settings, err := cfg.followTLS(log)
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.Dialer(cfg.TLS.newDialer(cfg.DialTimeout, settings)))
	}

	if cfg.SASL.Mechanism != "" {
		m, err := cfg.SASL.mechanism(cfg.followSASL(log))
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.SASL(m))
	}

	return opts, nil
}

// Close ends all connections.
func (c *Client) Close() {
	c.cl.Close()
	for _, a := range c.asides {
		a.cl.Close()
	}
}

// softwareName is how brokers count the bot in their census of clients.
const softwareName = "kafka-oncall"

// anyBroker sends to whichever broker answers first.
const anyBroker int32 = -1

type silentKey struct{}

// WithSilent returns a context in which requests to these brokers time out at once.
func WithSilent(ctx context.Context, brokers []int32) context.Context {
	return context.WithValue(ctx, silentKey{}, brokers)
}

// pickClient returns the client whose connections carry a kind of request to a broker.
func (c *Client) pickClient(ctx context.Context, key kmsg.Key, broker int32) (*kgo.Client, error) {
	if silent, _ := ctx.Value(silentKey{}).([]int32); slices.Contains(silent, broker) {
		return nil, fmt.Errorf("%s: %w", key.Name(), ErrTimeout)
	}

	aside := c.asides[key]
	if aside == nil {
		return c.cl, nil
	}

	if err := aside.meetBrokers(ctx, c.timeout); err != nil {
		return nil, fmt.Errorf("%s: %w", key.Name(), err)
	}

	return aside.cl, nil
}

// send asks one broker, or any, within the request timeout.
func (c *Client) send(ctx context.Context, broker int32, req kmsg.Request) (kmsg.Response, error) {
	key := kmsg.Key(req.Key())

	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout, ErrTimeout)
	defer cancel()

	cl, err := c.pickClient(ctx, key, broker)
	if err != nil {
		return nil, err
	}

	var resp kmsg.Response
	if broker == anyBroker {
		resp, err = cl.Request(ctx, req)
	} else {
		resp, err = cl.Broker(int(broker)).RetriableRequest(ctx, req)
	}

	if err != nil {
		return nil, explainFailure(ctx, key, err)
	}

	return resp, nil
}

// explainFailure adds to an error what was asked, and why its context has ended. It is nil for nil.
func explainFailure(ctx context.Context, key kmsg.Key, err error) error {
	if err == nil {
		return nil
	}

	err = addCause(ctx, err)
	if strings.Contains(err.Error(), "response exceeds BrokerMaxReadBytes") { // the client exports no such error
		err = fmt.Errorf("%w: %w", ErrTooLarge, err)
	}

	return fmt.Errorf("%s: %w", key.Name(), err)
}

// addCause adds to an error why its context has ended, if it has.
func addCause(ctx context.Context, err error) error {
	cause := context.Cause(ctx)
	if err == nil || cause == nil {
		return err
	}
	return fmt.Errorf("%w: %w", cause, err)
}

// ask is send with the answer's type.
func ask[R kmsg.Response](ctx context.Context, c *Client, broker int32, req kmsg.Request) (R, error) {
	var zero R
	resp, err := c.send(ctx, broker, req)
	if err != nil {
		return zero, err
	}

	typed, ok := resp.(R)
	if !ok {
		return zero, fmt.Errorf("%s: unexpected answer %T", kmsg.NameForKey(req.Key()), resp)
	}

	return typed, nil
}

// kgoLog passes the client's warnings on at debug level: each of them also
// comes back as an error of a request.
type kgoLog struct{ log *slog.Logger }

// Level implements kgo.Logger.
func (l kgoLog) Level() kgo.LogLevel {
	if l.log == nil {
		return kgo.LogLevelNone
	}
	return kgo.LogLevelWarn
}

// Log implements kgo.Logger.
func (l kgoLog) Log(_ kgo.LogLevel, msg string, keyvals ...any) {
	l.log.Debug("kafka client", append([]any{"detail", msg}, keyvals...)...)
}
