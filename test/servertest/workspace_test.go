package servertest_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// A channel that the bot can't post to is told before the first alert, and alerts are taken
// all the same.
func TestClosedChannelIsToldAtTheStart(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{
			{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: "C0PAYMENTS", Name: "payments", Private: true, BotAbsent: true},
		}})
		r.Config.Routes = []routing.Route{{Match: map[string]string{"group": "payments"}, Channel: "C0PAYMENTS"}}
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		code, text := r.Get("/-/ready")
		if code != http.StatusOK || !strings.HasPrefix(text, "ready\nbut: ") || !strings.Contains(text, "C0PAYMENTS") || !strings.Contains(text, "/invite @kafka-oncall") {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		if _, text := r.Get("/metrics"); !strings.Contains(text, "\nkafka_oncall_channels_closed 1\n") {
			t.Error("the metric doesn't count it")
		}
		bottest.Pass(2 * outbox.WatchEvery)
		if n := strings.Count(r.Log.String(), "alerts can't be posted to a channel"); n != 1 {
			t.Errorf("logged %d times, want once:\n%s", n, r.Log)
		}
		r.Double.Invite("C0PAYMENTS")
		bottest.Pass(outbox.WatchEvery)
		if _, text := r.Get("/-/ready"); text != "ready\n" {
			t.Errorf("after the invitation /-/ready says %q", text)
		}
	})
}

// An app from an older manifest may not ask; that is no verdict about the channel.
func TestChannelsAreUnknownWithoutTheScope(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Double.Revoke("channels:read")
		r.Up()
		defer r.Close()
		bottest.Pass(2 * outbox.WatchEvery)
		if code, text := r.Get("/-/ready"); code != http.StatusOK || text != "ready\n" {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		if n := strings.Count(r.Log.String(), "newest manifest"); n != 1 {
			t.Errorf("logged %d times, want once:\n%s", n, r.Log)
		}
	})
}
