package slack

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// No answer of a proxy counts as success, or as Slack's verdict on a message or a token.
func TestMiddleboxAnswersAreRetried(t *testing.T) {
	sample.SkipLong(t)
	for _, status := range []int{200, 202, 204, 301, 302, 307, 400, 401, 403, 404, 405, 407, 413, 451} {
		for _, body := range []string{"", "<html>Sign in</html>", "blocked", "{}", "null", `{"error":"access_denied"}`, `{"ok":false}`} {
			t.Run(fmt.Sprint(status, " ", body), func(t *testing.T) {
				proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Path == "/login" {
						t.Error("a redirect was followed")
					}
					w.Header().Set("Location", "/login")
					w.WriteHeader(status)
					_, _ = io.WriteString(w, body)
				}))
				defer proxy.Close()
				cfg, log, ctx := Config{BotToken: "xoxb-1", APIURL: proxy.URL + "/api"}, slog.New(slog.DiscardHandler), t.Context()
				s, edit := NewSender(cfg, log, nil), cardPost(2)
				edit.UpdateTS = "1.1"
				errs := map[string]error{"reach": s.Reach(ctx, channel)}
				_, errs["post"] = s.Send(ctx, cardPost(1))
				_, errs["edit"] = s.Send(ctx, edit)
				_, errs["check"] = s.Check(ctx)
				_, _, errs["find"] = s.Find(ctx, cardPost(1), time.Now())
				_, errs["socket"] = TrySocket(ctx, cfg)
				if status != http.StatusOK || body != "" { // a response URL may answer so
					errs["respond"] = NewResponder(cfg, log, nil).Respond(ctx, proxy.URL+"/response/1", card(), ResponseOptions{})
				}
				for call, err := range errs {
					var retry *RetryError
					if !errors.As(err, &retry) || !errors.Is(err, ErrIntercepted) {
						t.Errorf("%s: %v", call, err)
					}
				}
			})
		}
	}
}

func TestASocketThatDoesNotOpenSaysWhy(t *testing.T) {
	forbid := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })

	for want, proxy := range map[string]*httptest.Server{
		"WebSocket was refused": httptest.NewServer(forbid),
		"SSL_CERT_FILE":         httptest.NewTLSServer(forbid),
	} {
		t.Cleanup(proxy.Close)

		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = fmt.Fprintf(w, `{"ok":true,"url":%q}`, strings.Replace(proxy.URL, "http", "ws", 1)+"/?ticket=secret")
		}))
		t.Cleanup(api.Close)

		_, err := TrySocket(t.Context(), Config{APIURL: api.URL})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("got %v, want %q without the ticket", err, want)
		}
	}
}
