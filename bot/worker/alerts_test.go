package worker

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

func newWorkerWith(cfg *routing.Settings) *Worker {
	w := New(Deps{Env: env.Env{Log: slog.New(slog.DiscardHandler), Settings: &routing.CurrentSettings{}}})
	w.Settings.Store(cfg)
	return w
}

// The label that a route needs survives the shortening.
func TestRouteLabelsAreKept(t *testing.T) {
	cfg := routing.Config{Routes: []routing.Route{{Match: map[string]string{"zone": "west"}, Channel: "#west"}}}
	w := newWorkerWith(&routing.Settings{Config: cfg})
	labels := map[string]string{"zone": "west"}
	for i := range 100 {
		labels[fmt.Sprint("a", i)] = strings.Repeat("v", 100)
	}
	if got := cfg.ChannelFor("c", incident.Alert{Labels: w.limitLabels(labels)}); got != "#west" {
		t.Errorf("routed to %s", got)
	}
}

// A link in the bot's message looks like the bot's own.
func TestLinksLeadWhereTheConfigurationSays(t *testing.T) {
	w := newWorkerWith(&routing.Settings{
		Links:     map[string]string{"http://prometheus-0:9090/": "https://metrics.acme.example/"},
		LinkHosts: []string{"wiki.acme.example"},
	})
	for raw, want := range map[string]string{
		"https://wiki.acme.example/kafka":        "https://wiki.acme.example/kafka",
		"https://de.Wiki.acme.example/kafka":     "https://de.Wiki.acme.example/kafka",
		"http://prometheus-0:9090/graph?g0=up":   "https://metrics.acme.example/graph?g0=up",
		"https://metrics.acme.example/x":         "https://metrics.acme.example/x",
		"https://login.evil.example/sso":         "",
		"https://notwiki.acme.example/":          "",
		"https://wiki.acme.example.evil.test/":   "",
		"https://wiki.acme.example@evil.test/":   "",
		"https://me:pw@wiki.acme.example/":       "",
		"javascript:alert(1)//wiki.acme.example": "",
		"":                                       "",
	} {
		if got := w.rewriteLink(raw); got != want {
			t.Errorf("%q became %q, want %q", raw, got, want)
		}
	}
}
