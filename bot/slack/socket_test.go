package slack

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// inbox is a handler that remembers what it was given, and blocks on block if
// that is set.
type inbox struct {
	mu        sync.Mutex
	commands  []Command
	clicks    []Click
	forms     []Submission
	shortcuts []Shortcut
	block     chan struct{}
}

func (b *inbox) OnCommand(ctx context.Context, c Command) {
	b.mu.Lock()
	b.commands = append(b.commands, c)
	b.mu.Unlock()
	b.wait(ctx)
}

func (b *inbox) OnClick(ctx context.Context, c Click) {
	b.mu.Lock()
	b.clicks = append(b.clicks, c)
	b.mu.Unlock()
	b.wait(ctx)
}

func (b *inbox) OnSubmit(_ context.Context, f Submission) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.forms = append(b.forms, f)
}

func (b *inbox) OnShortcut(_ context.Context, c Shortcut) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shortcuts = append(b.shortcuts, c)
}

func (b *inbox) wait(ctx context.Context) {
	if b.block == nil {
		return
	}
	select {
	case <-b.block:
	case <-ctx.Done():
	}
}

func (b *inbox) got() []Command {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]Command(nil), b.commands...)
}

func (b *inbox) clicked() []Click {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]Click(nil), b.clicks...)
}

// listen runs a socket until the returned function is called, which gives what
// Run returned.
func (r *rig) listen(t *testing.T, b *inbox) (*Socket, func() error) {
	t.Helper()
	s := NewSocket(r.cfg, b, r.log, nil)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	synctest.Wait()
	if !s.Ready() {
		t.Fatal("not ready")
	}
	return s, func() error {
		cancel()
		return <-ended
	}
}

func (r *rig) command(t *testing.T, line string) *slackdouble.Delivery {
	t.Helper()
	v, err := r.Command(anna, channel, line)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// acked waits for a delivery and checks that it was acknowledged within a second.
func acked(t *testing.T, v *slackdouble.Delivery) {
	t.Helper()
	<-v.Done()
	if what, took := v.Outcome(); what != "acknowledged" || took > time.Second {
		t.Errorf("%s: %s after %s", v, what, took)
	}
}

func TestSocketDelivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		posted := mustSend(t, r.sender(), cardPost(1))
		acked(t, r.command(t, "/kafka-diagnose group a<b & c since 30m"))
		synctest.Wait() // handlers run side by side after the acknowledgement
		click, err := r.Click(anna, channel, posted.TS, "Acknowledge")
		if err != nil {
			t.Fatal(err)
		}
		acked(t, click)
		mention, err := r.Mention(anna, channel, posted.TS, "group orders")
		if err != nil {
			t.Fatal(err)
		}
		acked(t, mention)
		synctest.Wait()
		if err := stop(); err != nil {
			t.Errorf("Run: %v", err)
		}
		commands, clicks := b.got(), b.clicked()
		if len(commands) != 2 || len(clicks) != 1 {
			t.Fatalf("%d commands, %d clicks", len(commands), len(clicks))
		}
		c := commands[0]
		if c.Text != "group a&lt;b &amp; c since 30m" || c.UserID != anna || c.UserName != "anna" || c.ChannelID != channel || c.ResponseURL == "" || c.ThreadTS != "" {
			t.Errorf("command: %+v", c)
		}
		if m := commands[1]; m.Text != "group orders" || m.ThreadTS != posted.TS || m.ChannelID != channel || m.UserID != anna {
			t.Errorf("mention: %+v", m)
		}
		k := clicks[0]
		if k.Action != richtext.ActionAcknowledge || k.Value != "inc-1" || k.MessageTS != posted.TS || k.ChannelID != channel || k.UserID != anna || k.ResponseURL == "" {
			t.Errorf("click: %+v", k)
		}
		r.clean(t)
	})
}

// Channels may be shared with other companies. Their people are heard only if the
// configuration says so.
func TestPeopleOfOtherWorkspaces(t *testing.T) {
	for name, allowed := range map[string][]string{"refused": nil, "allowed": {"T0PARTNER1"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const guest = "U0GUEST001"
				r := newRig(t, slackdouble.Options{Users: []slackdouble.User{{ID: guest, Name: "mallory", Team: "T0PARTNER1"}}})
				r.cfg.AllowTeams = allowed
				b := &inbox{}
				_, stop := r.listen(t, b)
				posted := mustSend(t, r.sender(), cardPost(1))
				click, err := r.Click(guest, channel, posted.TS, "Acknowledge")
				if err != nil {
					t.Fatal(err)
				}
				mention, err := r.Mention(guest, channel, posted.TS, "group salaries")
				if err != nil {
					t.Fatal(err)
				}
				command, err := r.Command(guest, channel, "/kafka-diagnose group salaries")
				if err != nil {
					t.Fatal(err)
				}
				for _, v := range []*slackdouble.Delivery{click, mention, command} {
					acked(t, v)
				}
				synctest.Wait()
				if err := stop(); err != nil {
					t.Errorf("Run: %v", err)
				}
				if got, want := len(b.got())+len(b.clicked()), 3*len(allowed); got != want {
					t.Errorf("%d deliveries taken, want %d", got, want)
				}
				r.clean(t)
			})
		})
	}
}

// wantConnections compares the double's count, the gauge and readiness.
func (r *rig) wantConnections(t *testing.T, s *Socket, want int) {
	t.Helper()
	synctest.Wait()

	gauge := int(testutil.ToFloat64(s.metrics.connections))
	if r.Connections() != want || gauge != want || s.Ready() != (want > 0) {
		t.Errorf("%d connections, gauge %d, ready %v; want %d connections", r.Connections(), gauge, s.Ready(), want)
	}
}

func TestCommandsFindOneConnectionWhileTheOtherIsAway(t *testing.T) {
	for name, tc := range map[string]struct {
		fault slackdouble.Fault
		away  time.Duration
	}{
		"rate limit": {slackdouble.Fault{RetryAfter: 5 * time.Second}, 5 * time.Second},
		"refusal":    {slackdouble.Fault{Word: "org_login_required"}, RetryAfterRefusal},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, slackdouble.Options{})
				r.cfg.Connections = 2
				b := &inbox{}
				s, stop := r.listen(t, b)
				r.wantConnections(t, s, 1)
				time.Sleep(connectionStagger)
				r.wantConnections(t, s, 2)

				tc.fault.Method = methodOpen
				r.Inject(tc.fault)
				r.DisconnectOldest("warning")

				const commands = 10
				for range commands {
					r.wantConnections(t, s, 1)
					acked(t, r.command(t, "/kafka-diagnose list"))
					time.Sleep(tc.away / commands)
				}
				r.wantConnections(t, s, 2)

				if err := stop(); err != nil || len(b.got()) != commands {
					t.Errorf("Run: %v, with %d commands handled of %d", err, len(b.got()), commands)
				}
				r.wantConnections(t, s, 0)
				r.clean(t)
			})
		})
	}
}

// socketmode would open sockets as fast as Slack ends them.
func TestReconnectsKeepToTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		s, stop := r.listen(t, &inbox{})
		for range 30 {
			r.Disconnect("refresh_requested")
			time.Sleep(time.Second)
		}

		time.Sleep(openEvery)
		r.wantConnections(t, s, 1)
		counted := int(testutil.ToFloat64(s.metrics.calls.WithLabelValues(methodOpen, "ok")))
		if calls, want := r.Calls(methodOpen, ""), openBurst+3; calls != want || counted != want {
			t.Errorf("%d sockets were asked for and %d counted, want %d", calls, counted, want)
		}

		_ = stop()
		r.clean(t)
	})
}

func TestOneEffectPerDelivery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		posted := mustSend(t, r.sender(), cardPost(1))
		v := r.command(t, "/kafka-diagnose list")
		click, err := r.Click(anna, channel, posted.TS, "look_again")
		if err != nil {
			t.Fatal(err)
		}
		mention, err := r.Mention(anna, channel, "", "status")
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			for _, d := range []*slackdouble.Delivery{v, click, mention} {
				acked(t, r.Redeliver(d))
			}
		}
		again := r.command(t, "/kafka-diagnose list") // typed twice is meant twice
		acked(t, again)
		_ = stop()
		if c, k := len(b.got()), len(b.clicked()); c != 3 || k != 1 {
			t.Errorf("%d commands and %d clicks handled, want 3 and 1", c, k)
		}
		r.clean(t)
	})
}

// A connection that looks alive and is not is noticed within a minute; readiness
// goes down and comes back with the next.
func TestHalfOpenConnectionIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		s, stop := r.listen(t, b)
		time.Sleep(10 * time.Minute) // quiet, but pinged: it stays
		if n := r.Calls("apps.connections.open", ""); n != 1 || !s.Ready() {
			t.Fatalf("%d connections opened in a quiet time, ready %v", n, s.Ready())
		}
		r.Freeze()
		r.Inject(slackdouble.Fault{Method: "apps.connections.open", RetryAfter: time.Minute})
		time.Sleep(time.Minute + time.Second)
		r.wantConnections(t, s, 0)
		time.Sleep(time.Minute)
		r.wantConnections(t, s, 1)
		acked(t, r.command(t, "/kafka-diagnose list"))
		_ = stop()
		r.clean(t)
	})
}

// Slack gives each delivery to one connection, whoever holds it. So a second bot
// is named, and the next connection of the same one isn't.
func TestASecondBotIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		r.cfg.Connections = 2
		var said bytes.Buffer
		r.log = slog.New(slog.NewTextHandler(&said, nil))
		_, stop := r.listen(t, &inbox{})
		time.Sleep(time.Minute)
		r.Refresh(10 * time.Second)
		time.Sleep(2 * time.Minute)
		if strings.Contains(said.String(), "somebody else") {
			t.Errorf("alone, it says %s", said.String())
		}
		_, stopSecond := r.listen(t, &inbox{})
		_, _ = stop(), stopSecond()
		if !strings.Contains(said.String(), "somebody else is connected with this app token") {
			t.Errorf("with a second bot it says %q", said.String())
		}
		r.clean(t)
	})
}

func TestHandlersDoNotDelayAcknowledgements(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{block: make(chan struct{})}
		_, stop := r.listen(t, b)
		for i := range maxHandlers + 10 {
			acked(t, r.command(t, fmt.Sprintf("/kafka-diagnose group g%d", i)))
		}
		synctest.Wait()
		if n := len(b.got()); n != maxHandlers {
			t.Errorf("%d handlers run at once, want %d", n, maxHandlers)
		}
		close(b.block)
		synctest.Wait()
		if n := len(b.got()); n != maxHandlers+10 {
			t.Errorf("%d handled in the end", n)
		}
		_ = stop()
		r.clean(t)
	})
}

// What cannot be served is not acknowledged, so that the person sees it.
func TestOverloadIsNotHidden(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{block: make(chan struct{})}
		_, stop := r.listen(t, b)
		for i := range maxWaiting {
			acked(t, r.command(t, fmt.Sprintf("/kafka-diagnose group g%d", i)))
		}
		v := r.command(t, "/kafka-diagnose group one-too-many")
		<-v.Done()
		if what, _ := v.Outcome(); what != "operation_timeout" {
			t.Errorf("the user sees %q", what)
		}
		close(b.block)
		synctest.Wait()
		acked(t, r.command(t, "/kafka-diagnose group after"))
		_ = stop()
		if n := len(b.got()); n != maxWaiting+1 {
			t.Errorf("%d handled, want %d", n, maxWaiting+1)
		}
	})
}

func TestUnknownDeliveriesAreAcknowledged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		for _, v := range []*slackdouble.Delivery{
			r.Event(map[string]any{"type": "an_event_of_next_year", "payload": []int{1}}),
			r.Event(map[string]any{"type": "app_mention", "bot_id": "B1", "user": "U1", "text": "echo"}),
			r.Event(map[string]any{"type": "message", "channel_type": "im", "bot_id": "B1", "user": "U1", "text": "its own answer"}),
			r.Event(map[string]any{"type": "message", "channel_type": "im", "subtype": "message_changed", "user": "U1"}),
			r.Event(map[string]any{"type": "message", "channel_type": "im", "subtype": "message_deleted", "user": "U1"}),
			r.Event(map[string]any{"type": "message", "channel_type": "channel", "user": "U1", "text": "to a colleague"}),
			r.Envelope("events_api", map[string]any{"type": "app_rate_limited", "minute_rate_limited": 1}),
			r.Envelope("interactive", map[string]any{"type": "view_submission"}),
			r.Envelope("interactive", map[string]any{"type": "block_actions", "actions": []any{}}),
			r.Envelope("slash_commands", map[string]any{}),
			r.Envelope("a_type_of_next_year", map[string]any{"x": 1}),
		} {
			acked(t, v)
		}
		_ = stop()
		if c, k := len(b.got()), len(b.clicked()); c != 0 || k != 0 {
			t.Errorf("%d commands and %d clicks made of nothing", c, k)
		}
		r.clean(t)
	})
}

// slack-go's types want a string as a message's text.
func TestAShortcutThatSlackGoCannotDecodeIsHandled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		acked(t, r.Envelope("interactive", map[string]any{
			"type": "message_action", "callback_id": ShortcutLogs, "trigger_id": "1.2",
			"user": map[string]any{"id": anna}, "channel": map[string]any{"id": channel},
			"message": map[string]any{"ts": "1.1", "text": []int{1}},
		}))

		_ = stop()
		if len(b.shortcuts) != 1 {
			t.Errorf("%d shortcuts handled, want 1", len(b.shortcuts))
		}
		r.clean(t)
	})
}

func TestBrokenConnectionsAreReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		r.cfg.Connections = 2
		b := &inbox{}
		s, stop := r.listen(t, b)
		time.Sleep(time.Minute)
		r.Drop()
		mention, err := r.Mention(anna, channel, "", "status") // waits for a connection
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		acked(t, mention)
		r.wantConnections(t, s, 2)
		_ = stop()
		r.clean(t)
	})
}

// Trouble with opening is waited out with growing pauses, and as long as Slack
// asks for.
func TestOpeningBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		r.Inject(slackdouble.Fault{Method: "apps.connections.open", Status: 500, Times: 2})
		r.Inject(slackdouble.Fault{Method: "apps.connections.open", RetryAfter: 40 * time.Second})
		r.Inject(slackdouble.Fault{Method: "apps.connections.open", Hang: true})
		s := NewSocket(r.cfg, &inbox{}, r.log, nil)
		ctx, cancel := context.WithCancel(context.Background())
		ended := make(chan error, 1)
		start := time.Now()
		go func() { ended <- s.Run(ctx) }()
		if err := r.Wait(ctx, "a connection", func() bool { return r.Connections() == 1 }); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(start); took < 45*time.Second || took > 2*time.Minute {
			t.Errorf("connected after %s", took)
		}
		synctest.Wait()
		if !s.Ready() {
			t.Error("not ready")
		}
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("Run: %v", err)
		}
		r.clean(t)
	})
}

func TestTheSocketIsBackWithinAMinuteOfALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		var isDown atomic.Bool
		r.cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if isDown.Load() {
				return nil, syscall.ECONNREFUSED
			}
			return r.Dial()(ctx, network, addr)
		}
		s, stop := r.listen(t, &inbox{})

		isDown.Store(true)
		r.Drop()
		time.Sleep(time.Hour)
		r.wantConnections(t, s, 0)

		isDown.Store(false)
		time.Sleep(time.Minute)
		r.wantConnections(t, s, 1)

		_ = stop()
		r.clean(t)
	})
}
