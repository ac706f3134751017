package slack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	slackapi "github.com/slack-go/slack"
	"github.com/slack-go/slack/socketmode"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"
)

// ErrSocketOff says that Socket Mode is turned off for the app.
var ErrSocketOff = errors.New("slack: Socket Mode is turned off for this app; turn it on under Socket Mode in the app's settings")

var errNoHello = errors.New("the socket ended before Slack's hello; if other bots use this app token, the app may have too many connections")

// RetryAfterRefusal is the wait after Slack has refused a token or Socket Mode. Some refusals
// pass by themselves, such as org_login_required while a workspace is migrated.
const RetryAfterRefusal = 3 * time.Minute

const (
	// connectionStagger separates the first connections. Slack ends a connection at a certain
	// age, so two that were opened together would reconnect together.
	connectionStagger = 10 * time.Second
	connectTimeout    = 15 * time.Second
	// ackTimeout bounds the wait for room in socketmode's queue, which stands still while it reconnects.
	ackTimeout = time.Second
	// ackBuffer makes every acknowledgement one WebSocket frame. Slack ignores one that comes in parts.
	ackBuffer = 32 << 10

	minBackoff = time.Second
	maxBackoff = time.Minute
	// apps.connections.open is Tier 1 (about once a minute, bursts tolerated).
	openBurst = 4
	openEvery = 20 * time.Second
)

// Socket receives commands and clicks over Socket Mode. A socketmode client closes its connection
// before it opens the next, so Socket runs several, and Slack delivers to one that is up.
type Socket struct {
	*intake
	opens     *rate.Limiter
	connected atomic.Int64
}

// NewSocket makes a socket; it connects in Run. metrics may be nil.
func NewSocket(cfg Config, handler Handler, log *slog.Logger, metrics *Metrics) *Socket {
	cfg.Connections = cmp.Or(cfg.Connections, defaultConnections)
	return &Socket{intake: newIntake(cfg, handler, log, metrics), opens: rate.NewLimiter(rate.Every(openEvery), openBurst+cfg.Connections)}
}

// Ready says whether a connection is up on which Slack has said hello.
func (s *Socket) Ready() bool { return s.connected.Load() > 0 }

// Run stays connected until ctx ends, gives handlers a few seconds to finish, and returns nil.
// It returns ErrAuth or ErrSocketOff if Slack refuses a connection and no other is up. It may then be called again.
func (s *Socket) Run(ctx context.Context) error {
	handlers, finish := handling(ctx)
	defer finish(s.intake)

	g, gctx := errgroup.WithContext(ctx)
	for i := range s.cfg.Connections {
		g.Go(func() error { return s.keepConnected(gctx, handlers, time.Duration(i)*connectionStagger) })
	}

	return g.Wait()
}

// keepConnected opens a connection after wait, and again whenever its client has failed.
func (s *Socket) keepConnected(ctx, handlers context.Context, wait time.Duration) error {
	backoff := minBackoff
	for sleepUntil(ctx, time.Now().Add(wait)) == nil {
		wasConnected, err := s.receive(ctx, handlers)
		if ctx.Err() != nil {
			break
		}

		isRefused := errors.Is(err, ErrAuth) || errors.Is(err, ErrSocketOff)
		if isRefused && !s.Ready() {
			return fmt.Errorf("receiving from Slack: %w", err)
		}

		if wasConnected {
			backoff = minBackoff
		}

		retryAfter, _ := Limited(err)
		if isRefused {
			retryAfter = RetryAfterRefusal
		}

		wait = max(retryAfter, backoff/2+rand.N(backoff/2))
		backoff = min(2*backoff, maxBackoff)
		s.log.WarnContext(ctx, "slack socket is down, connecting again", "error", err, "wait_seconds", wait.Seconds(), "ready", s.Ready())
	}

	return nil
}

// receive takes the deliveries of one client, for as long as that runs.
func (s *Socket) receive(ctx, handlers context.Context) (wasConnected bool, err error) {
	var isUp bool
	setUp := func(up bool) {
		change := int64(-1)
		if up {
			change = 1
		}

		if up != isUp {
			isUp = up
			s.connected.Add(change)
			s.metrics.connections.Add(float64(change))
		}
	}
	defer setUp(false)

	err = s.runClient(ctx, func(client *socketmode.Client, event socketmode.Event) {
		switch event.Type {
		case socketmode.EventTypeConnecting:
			setUp(false)
		case socketmode.EventTypeHello:
			// After a reconnect, Slack's count may still include the connection that has just ended.
			if !wasConnected {
				s.warnOfOtherBots(ctx, event.Request.NumConnections)
			}

			wasConnected = true
			setUp(true)
		case socketmode.EventTypeErrorWriteFailed:
			s.log.WarnContext(ctx, "a delivery of Slack could not be acknowledged", "error", "the connection broke")
		default:
			s.takeEvent(handlers, client, event)
		}
	})

	return wasConnected, err
}

// takeEvent acknowledges and handles the envelope in an event, if it has one.
func (s *Socket) takeEvent(ctx context.Context, client *socketmode.Client, event socketmode.Event) {
	// slack-go's types refuse some payloads that Slack sends, such as a shortcut on another app's
	// message. The bot decodes payloads itself, so it takes those like any other.
	request := event.Request
	if bad, isBad := event.Data.(*socketmode.ErrorBadMessage); isBad && json.Unmarshal(bad.Message, &request) != nil {
		return
	}

	if request == nil || request.EnvelopeID == "" {
		return
	}

	e := envelope{ID: request.EnvelopeID, Type: request.Type, Payload: request.Payload}
	s.take(ctx, e, func(formErrors *slackapi.ViewSubmissionResponse) error {
		response := socketmode.Response{EnvelopeID: e.ID}
		if formErrors != nil {
			response.Payload = formErrors
		}

		ctx, cancel := context.WithTimeout(ctx, ackTimeout)
		defer cancel()

		return client.SendCtx(ctx, response)
	})
}

// warnOfOtherBots compares Slack's count of connections with ours, since each delivery goes to only one.
func (s *Socket) warnOfOtherBots(ctx context.Context, connections int) {
	if others := connections - s.cfg.Connections; others > 0 && !s.cfg.Replicas {
		s.log.WarnContext(ctx, "somebody else is connected with this app token and gets a part of the commands and clicks; give each bot its own Slack app", "connections", others)
	}
}

// runClient passes a socketmode client's events to handle. The client replaces a connection that
// ends. It is stopped at its first failure to connect, because its own retries are up to five
// minutes apart, and the bot would stay unready that long after an outage.
func (s *Socket) runClient(ctx context.Context, handle func(*socketmode.Client, socketmode.Event)) error {
	if err := s.learnHome(ctx); err != nil {
		return err
	}

	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	client := s.newClient()
	go func() {
		defer close(client.Events)
		stop(client.RunContext(running))
	}()

	var awaitsHello bool
	for event := range client.Events {
		failure, hasFailed := event.Data.(*slackapi.ConnectionErrorEvent)
		switch {
		case running.Err() != nil:
			continue // nothing can be acknowledged any more
		case hasFailed:
			stop(failure.ErrorObj)
		case event.Type == socketmode.EventTypeConnected:
			s.metrics.call(methodOpen, nil)
			awaitsHello = true
		case event.Type == socketmode.EventTypeHello:
			awaitsHello = false
		case event.Type == socketmode.EventTypeConnecting && awaitsHello:
			stop(errNoHello)
		}

		handle(client, event)
	}

	err := context.Cause(running)
	switch {
	case errors.Is(err, context.Canceled):
		return err
	case errors.Is(err, errNoHello):
		return &RetryError{After: passingRetryAfter, Err: err}
	}

	return s.reportOpenError(err)
}

// reportOpenError counts a failure to connect, and words it without the socket's URL, which holds a ticket.
func (s *Socket) reportOpenError(cause error) error {
	const doing = "opening a socket to Slack"
	err := classify(doing, cause)
	if errors.Is(cause, websocket.ErrBadHandshake) {
		err = &RetryError{After: passingRetryAfter, Err: errors.New(doing + ": the WebSocket was refused")}
	}

	s.metrics.call(methodOpen, err)
	if isLimited(err) {
		s.metrics.rateLimited.WithLabelValues(methodOpen).Inc()
	}

	if code := ErrorCode(err); code == "socket_mode_not_enabled" || code == "forbidden_team" {
		return ErrSocketOff
	}

	return err
}

func (s *Socket) newClient() *socketmode.Client {
	dialer := &websocket.Dialer{Proxy: http.ProxyFromEnvironment, HandshakeTimeout: connectTimeout, WriteBufferSize: ackBuffer}
	if s.cfg.Dial != nil {
		dialer.NetDialContext = s.cfg.Dial
		dialer.Proxy = nil
	}

	api := slackapi.New("", slackapi.OptionHTTPClient(openClient{s.api, s.opens}), slackapi.OptionAPIURL(s.api.connections.base))
	return socketmode.New(api, socketmode.OptionDialer(dialer), socketmode.OptionReadLimit(maxEnvelope))
}

// openClient is the HTTP client for socketmode's only call, apps.connections.open. socketmode
// reconnects without a pause, and would keep its first token through a reload.
type openClient struct {
	api   *clientSource
	opens *rate.Limiter
}

// Do sends the request when the rate limit allows, with the current app token.
func (c openClient) Do(req *http.Request) (*http.Response, error) {
	if err := c.opens.Wait(req.Context()); err != nil {
		return nil, err
	}

	req.Header.Set("Authorization", "Bearer "+c.api.secrets().AppToken.Reveal())
	return c.api.connections.Do(req)
}
