package slack

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func TestRunEndsWhenSlackRefusesTheLastConnection(t *testing.T) {
	for word, want := range map[string]error{
		"invalid_auth":            ErrAuth, // socketmode gives up
		"org_login_required":      ErrAuth, // socketmode would try again
		"socket_mode_not_enabled": ErrSocketOff,
	} {
		t.Run(word, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, slackdouble.Options{})
				r.cfg.Connections = 2
				s := NewSocket(r.cfg, &inbox{}, r.log, nil)
				time.AfterFunc(time.Minute, func() {
					r.Inject(slackdouble.Fault{Method: methodOpen, Word: word, Times: slackdouble.Always})
					r.Disconnect("link_disabled")
				})

				if err := s.Run(t.Context()); !errors.Is(err, want) {
					t.Errorf("Run: %v, want %v", err, want)
				}
				r.wantConnections(t, s, 0)
				r.clean(t)
			})
		})
	}
}

func TestAReconnectUsesTheCurrentToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		var isReplaced atomic.Bool
		r.cfg.CurrentSecrets = func() Secrets {
			if isReplaced.Load() {
				return Secrets{BotToken: slackdouble.DefaultBotToken, AppToken: "xapp-unknown"}
			}
			return Secrets{BotToken: slackdouble.DefaultBotToken, AppToken: slackdouble.DefaultAppToken}
		}
		_, stop := r.listen(t, &inbox{})

		isReplaced.Store(true)
		r.Disconnect("refresh_requested")
		synctest.Wait()

		if err := stop(); !errors.Is(err, ErrAuth) || strings.Contains(err.Error(), "xapp") {
			t.Errorf("Run: %v, want ErrAuth without the token", err)
		}
	})
}

func TestTrySocketCountsOtherConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := slackdouble.DefaultLimits()
		limits.Connections = 2
		r := newRig(t, slackdouble.Options{Limits: &limits})

		_, stopFirst := r.listen(t, &inbox{})
		if others, err := TrySocket(t.Context(), r.cfg); others != 1 || err != nil {
			t.Errorf("beside one connection: %d, %v", others, err)
		}

		synctest.Wait()
		_, stopSecond := r.listen(t, &inbox{})
		if _, err := TrySocket(t.Context(), r.cfg); !errors.Is(err, errNoHello) {
			t.Errorf("beyond the app's limit: %v", err)
		}

		_, _ = stopFirst(), stopSecond()
	})
}

// A stop lets handlers finish what was acknowledged.
func TestStopWaitsForHandlers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{block: make(chan struct{})}
		_, stop := r.listen(t, b)
		acked(t, r.command(t, "/kafka-diagnose list"))
		time.AfterFunc(2*time.Second, func() { close(b.block) })
		start := time.Now()
		if err := stop(); err != nil {
			t.Errorf("Run: %v", err)
		}
		if took := time.Since(start); took != 2*time.Second {
			t.Errorf("the stop took %s, the handler needed 2 s", took)
		}
		r.clean(t)
	})
}

func TestStopIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		_, stop := r.listen(t, &inbox{block: make(chan struct{})})
		acked(t, r.command(t, "/kafka-diagnose list"))
		start := time.Now()
		_ = stop()
		if took := time.Since(start); took > stopGrace+time.Second {
			t.Errorf("the stop took %s", took)
		}
	})
}
