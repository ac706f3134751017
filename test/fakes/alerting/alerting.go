// Package alerting stands in for Prometheus and Alertmanager where time is fake. It scrapes targets, evaluates
// files of rules with the real PromQL engine, and posts the alerts, at the intervals of the files in deploy/.
package alerting

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

const (
	tick           = 5 * time.Second
	scrapeInterval = 15 * time.Second
	// evaluationInterval is Prometheus' default, for the groups of rules that name none.
	evaluationInterval = time.Minute
	groupWait          = 10 * time.Second
	groupInterval      = 15 * time.Second
)

// Target is something that Prometheus scrapes.
type Target struct {
	// Interval and Offset are multiples of 5 s. The first scrape is at Offset, or at Interval if that is 0.
	Interval, Offset time.Duration
	// Scrape returns the text format, with the target's labels and its series `up`.
	Scrape func() string
}

// Stack is a Prometheus with its Alertmanager.
type Stack struct {
	// Store takes what is scraped and recorded.
	Store     *promstore.Store
	Targets   []Target
	RuleFiles [][]byte
	// Receiver takes webhooks with Token.
	Receiver http.Handler
	Token    string

	// keepsOnlyRead drops the metrics that no rule names.
	keepsOnlyRead bool
}

// Run alerts on a server's own metrics until ctx ends. The server has /metrics, and takes webhooks with the token.
func Run(ctx context.Context, ruleFile []byte, server http.Handler, token string) error {
	own := Target{Interval: scrapeInterval, Offset: tick, Scrape: func() string { return scrape(ctx, server) }}
	stack := Stack{
		Store: promstore.New(), Targets: []Target{own}, RuleFiles: [][]byte{ruleFile},
		Receiver: server, Token: token, keepsOnlyRead: true,
	}
	return stack.Run(ctx)
}

// Run scrapes, records and alerts until ctx ends.
func (s Stack) Run(ctx context.Context) error {
	rules, err := parseRules(s.RuleFiles)
	if err != nil {
		return err
	}
	for _, r := range rules {
		r.series = s.Store.NewTarget(func(string) bool { return true })
	}

	keeps := func(metric string) bool { return !s.keepsOnlyRead || isRead(rules, metric) }
	scraped := make([]*promstore.Target, len(s.Targets))
	for i := range scraped {
		scraped[i] = s.Store.NewTarget(keeps)
	}

	prometheus := promstore.NewServer(s.Store, time.Now)
	start := time.Now()
	ticker := time.NewTicker(tick)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		now := time.Now()
		since := now.Sub(start).Round(tick)

		for i, target := range s.Targets {
			if since%target.Interval != target.Offset {
				continue
			}
			if err := scraped[i].AddScrape(target.Scrape(), now); err != nil {
				return err
			}
		}

		for _, r := range rules {
			if since%r.interval == 0 {
				err = r.evaluate(ctx, prometheus, now)
			}
			if err == nil {
				err = r.notify(ctx, s.Receiver, s.Token, now)
			}
			if err != nil && ctx.Err() == nil {
				return fmt.Errorf("rule %s: %w", cmp.Or(r.Alert, r.Record), err)
			}
		}
	}
}

func isRead(rules []*rule, metric string) bool {
	for _, r := range rules {
		if strings.Contains(r.Expr, metric) {
			return true
		}
	}
	return false
}

// scrape ends all series of a server that fails.
func scrape(ctx context.Context, server http.Handler) string {
	text, err := call(server, httptest.NewRequestWithContext(ctx, http.MethodGet, "/metrics", nil))
	up := 1
	if err != nil {
		up = 0
	}
	return fmt.Sprintf("up{job=\"kafka-oncall\"} %d\n%s", up, text)
}

func call(h http.Handler, req *http.Request) ([]byte, error) {
	w := httptest.NewRecorder()
	if h.ServeHTTP(w, req); w.Code/100 != 2 {
		return nil, fmt.Errorf("%s %s answered %d: %s", req.Method, req.URL.Path, w.Code, w.Body)
	}
	return w.Body.Bytes(), nil
}
