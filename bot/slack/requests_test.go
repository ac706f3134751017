package slack

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

const signing = "8f742231b10e8888abcd99yyyzzz85a5"

// direct hands requests to a handler without a network.
type direct struct{ to http.Handler }

func (d *direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d.to.ServeHTTP(w, r)
	return w.Result(), nil
}

// taking runs a receiver behind a double that delivers over HTTP.
func taking(t *testing.T) (*rig, *inbox, *Requests, func() error) {
	t.Helper()
	way := &direct{}
	r := newRig(t, slackdouble.Options{Requests: way, SigningSecret: signing})
	r.cfg.SigningSecret = signing
	b := &inbox{}
	q := NewRequests(r.cfg, b, r.log, nil)
	way.to = q
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- q.Run(ctx) }()
	synctest.Wait()
	if !q.Ready() {
		t.Fatal("not ready")
	}
	return r, b, q, func() error { cancel(); return <-ended }
}

func TestRequestsDeliver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, b, _, stop := taking(t)
		posted := mustSend(t, r.sender(), cardPost(1))
		command := r.command(t, "/kafka-diagnose group a<b & c")
		acked(t, command)
		acked(t, r.Redeliver(command))
		synctest.Wait() // handlers run side by side, and the mention must come second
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
		ts, err := r.Attach(anna, channel, "", "a line & more")
		if err != nil {
			t.Fatal(err)
		}
		shortcut, err := r.Shortcut(anna, channel, ts, "Diagnose these logs")
		if err != nil {
			t.Fatal(err)
		}
		acked(t, shortcut)
		synctest.Wait()
		if len(b.commands) != 2 || b.commands[0].Text != "group a&lt;b &amp; c" || len(b.clicks) != 1 || len(b.shortcuts) != 1 || b.shortcuts[0].Text != "a line & more" {
			t.Errorf("%+v %+v %+v", b.commands, b.clicks, b.shortcuts)
		}
		if err := stop(); err != nil {
			t.Errorf("Run: %v", err)
		}
		late := r.command(t, "/kafka-diagnose help")
		<-late.Done()
		if what, _ := late.Outcome(); !strings.Contains(what, "503") {
			t.Errorf("after the end a command was %s", what)
		}
		r.clean(t)
	})
}

func TestRequestsOfOthersAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, b, q, stop := taking(t)
		const form = "command=%2Fkafka-diagnose&user_id=U1&team_id=T0DOUBLE01&text=help&trigger_id="
		for _, c := range []struct {
			name, method, to, body, secret string
			age                            time.Duration
			want                           int
			answer                         string
		}{
			{"Slack's", "POST", "commands", form + "1", signing, 0, 200, ""},
			{"just young enough", "POST", "commands", form + "2", signing, 5 * time.Minute, 200, ""},
			{"too old", "POST", "commands", form + "3", signing, 5*time.Minute + time.Second, 401, ""},
			{"from the future", "POST", "commands", form + "4", signing, -6 * time.Minute, 401, ""},
			{"another secret", "POST", "commands", form + "5", "guess", 0, 401, ""},
			{"no signature", "POST", "commands", form + "6", "", 0, 401, ""},
			{"a payload in the address", "POST", "interactivity?payload=%7B%7D", "", signing, 0, 400, ""},
			{"a GET", "GET", "commands", "", signing, 0, 405, ""},
			{"an address that isn't there", "POST", "other", form, signing, 0, 404, ""},
			{"too large", "POST", "events", strings.Repeat("x", maxEnvelope+1), signing, 0, 413, ""},
			{"the first request of all", "POST", "events", `{"type":"url_verification","challenge":"3eZb"}`, signing, 0, 200, "3eZb"},
			{"the same by somebody else", "POST", "events", `{"type":"url_verification","challenge":"3eZb"}`, "guess", 0, 401, ""},
			{"an event without an event", "POST", "events", `{"type":"app_rate_limited"}`, signing, 0, 200, ""},
		} {
			req := httptest.NewRequest(c.method, RequestPath+c.to, strings.NewReader(c.body))
			if c.secret != "" {
				slackdouble.Sign(req.Header, c.secret, c.body, time.Now().Add(-c.age))
			}
			w := httptest.NewRecorder()
			q.ServeHTTP(w, req)
			if w.Code != c.want || c.want == 200 && w.Body.String() != c.answer {
				t.Errorf("%s: %d %q, want %d %q", c.name, w.Code, w.Body, c.want, c.answer)
			}
		}
		synctest.Wait()
		if len(b.got()) != 2 {
			t.Errorf("%d commands were taken", len(b.got()))
		}
		if err := stop(); err != nil {
			t.Error(err)
		}
	})
}

// Without a secret anybody could sign.
func TestNoSecretTakesNothing(t *testing.T) {
	q := NewRequests(Config{}, &inbox{}, newRig(t, slackdouble.Options{}).log, nil)
	req := httptest.NewRequest(http.MethodPost, RequestPath+"events", strings.NewReader("{}"))
	slackdouble.Sign(req.Header, "", "{}", time.Now())
	w := httptest.NewRecorder()
	q.ServeHTTP(w, req)
	if w.Code != http.StatusUnauthorized {
		t.Errorf("answered %d", w.Code)
	}
}
