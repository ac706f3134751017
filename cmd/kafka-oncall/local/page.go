package local

import (
	"context"
	"crypto/subtle"
	"net/http"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// newFront returns what the page says beside the channel.
func newFront(ctx context.Context, sources preflight.Setup) slackdouble.Front {
	var oneAtATime sync.Mutex
	check := func() slackdouble.Checks {
		oneAtATime.Lock()
		defer oneAtATime.Unlock()

		return slackdouble.Checks{At: sources.Now(), Results: convertChecks(sources.CheckSources(ctx))}
	}

	return slackdouble.Front{
		Purpose: "The bot watches your Kafka, and opens a thread when it finds trouble or gets an alert. " +
			"This page stands in for Slack. Nobody is paged, and the threads end with the process.",
		OpensThread: true,
		Commands:    []string{"/kafka-diagnose", "/kafka-diagnose list", "/kafka-diagnose help"},
		Mentions:    []string{"can I go back to sleep?", "is data lost?", "is it fixed?"},
		Live:        &slackdouble.Live{Check: check},
	}
}

// requireSecret serves a page only below /secret/, because the machine's other users reach loopback too.
func requireSecret(secret string, page http.Handler) http.Handler {
	page = http.StripPrefix("/"+secret, page)

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		given, _, hasSlash := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")

		switch {
		case subtle.ConstantTimeCompare([]byte(given), []byte(secret)) != 1:
			http.Error(w, "Open the whole address that kafka-oncall has printed. It is new at each start.", http.StatusForbidden)
		case !hasSlash:
			http.Redirect(w, r, "/"+secret+"/", http.StatusFound)
		default:
			page.ServeHTTP(w, r)
		}
	})
}
