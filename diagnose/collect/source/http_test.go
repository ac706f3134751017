package source

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// busyServer answers every request with status 503, and keeps the bodies that it got.
type busyServer struct {
	retryAfter string
	bodies     []string
}

func (s *busyServer) RoundTrip(req *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(req.Body)
	s.bodies = append(s.bodies, string(body))

	return &http.Response{
		StatusCode: http.StatusServiceUnavailable,
		Header:     http.Header{"Retry-After": {s.retryAfter}},
		Body:       io.NopCloser(strings.NewReader("busy")),
	}, err
}

func TestBusyServersAnswerReachesTheCaller(t *testing.T) {
	for name, c := range map[string]struct {
		retryAfter      string
		timeout, waited time.Duration
		sent            string
	}{
		"no Retry-After":      {"", time.Minute, retryPause, "up up"},
		"at the cap":          {"2", time.Minute, 2 * time.Second, "up up"},
		"beyond the cap":      {"3", time.Minute, 0, "up"},
		"beyond the deadline": {"2", time.Second, 0, "up"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()

				server := &busyServer{retryAfter: c.retryAfter}
				req, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1/query", strings.NewReader("up"))
				began := time.Now()

				resp, err := retryOnce(&Transport{next: server, maxBody: 100}).RoundTrip(req)
				if err != nil {
					t.Fatal(err)
				}
				defer resp.Body.Close()

				if answer, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusServiceUnavailable || string(answer) != "busy" {
					t.Errorf("got status %d with %q, want the server's answer", resp.StatusCode, answer)
				}

				if sent, waited := strings.Join(server.bodies, " "), time.Since(began); sent != c.sent || waited != c.waited {
					t.Errorf("sent %q in %s, want %q in %s", sent, waited, c.sent, c.waited)
				}
			})
		})
	}
}
