package bot

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
)

func (r *real) get(path string) (int, string) {
	w := httptest.NewRecorder()
	r.server.Handler().ServeHTTP(w, httptest.NewRequestWithContext(r.t.Context(), http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

// A channel that the bot can't post to is told before the first alert, and alerts are taken
// all the same.
func TestClosedChannelIsToldAtTheStart(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{
			{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: "C0PAYMENTS", Name: "payments", Private: true, BotAbsent: true},
		}})
		r.cfg.Routes = []Route{{Match: map[string]string{"group": "payments"}, Channel: "C0PAYMENTS"}}
		r.up()
		defer r.close()
		pass(time.Second)
		code, text := r.get("/-/ready")
		if code != http.StatusOK || !strings.HasPrefix(text, "ready\nbut: ") || !strings.Contains(text, "C0PAYMENTS") || !strings.Contains(text, "/invite @kafka-oncall") {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		if _, text := r.get("/metrics"); !strings.Contains(text, "\nkafka_oncall_channels_closed 1\n") {
			t.Error("the metric doesn't count it")
		}
		pass(2 * workspace.WatchEvery)
		if n := strings.Count(r.log.String(), "alerts can't be posted to a channel"); n != 1 {
			t.Errorf("logged %d times, want once:\n%s", n, r.log)
		}
		r.double.Invite("C0PAYMENTS")
		pass(workspace.WatchEvery)
		if _, text := r.get("/-/ready"); text != "ready\n" {
			t.Errorf("after the invitation /-/ready says %q", text)
		}
	})
}

// An app from an older manifest may not ask; that is no verdict about the channel.
func TestChannelsAreUnknownWithoutTheScope(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.double.Revoke("channels:read")
		r.up()
		defer r.close()
		pass(2 * workspace.WatchEvery)
		if code, text := r.get("/-/ready"); code != http.StatusOK || text != "ready\n" {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		if n := strings.Count(r.log.String(), "newest manifest"); n != 1 {
			t.Errorf("logged %d times, want once:\n%s", n, r.log)
		}
	})
}
