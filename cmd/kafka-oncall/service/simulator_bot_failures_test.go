//go:build long

package service

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The groups are the first that have responders. make simulate MISHAPS=true plays more.
func TestSimulatorKeepsThePromises(t *testing.T) {
	for seed, groups := range map[uint64]int{1: 6, 2: 6} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sample.SkipLong(t)
			scenario := draw.New(seed).WithResponders().WithBotFailures()
			scenario.Groups = slices.DeleteFunc(scenario.Groups, func(g draw.Group) bool { return len(g.Acts) == 0 })[:sample.Size(groups, 1)]
			run, messages := simulate(t, scenario, chooseOpener(seed))
			if !slices.ContainsFunc(run.Actions, func(a truth.Action) bool { return a.Thread != "" }) {
				t.Error("nobody has answered a card")
			}
			for _, f := range judge.Judge(run, messages).ListFailures() {
				if f.Bar.IsPromise() {
					t.Errorf("%s\n%s", f, judge.Tell(run, messages, append(f.Groups, scenario.Groups[0].Name)[0]))
				}
			}
		})
	}
}

// simulatedBot is a server that can restart, with the alerts' way to it.
type simulatedBot struct {
	t           *testing.T
	cfg         config.Config
	kafka       inMemoryKafka
	start       time.Time
	botFailures []draw.BotFailure

	diagnoses diagnosisLog

	pager *amdouble.Pager
	// route takes alerts to the server, by way of the pager and then the bot failures.
	route *amdouble.Route

	// running holds the server while it is up and nobody uses it. Fake time stands still for a mutex, but not for a channel.
	running chan *Service
	stop    func()
	delayed sync.WaitGroup
}

func (b *simulatedBot) startServer() {
	var s *Service
	s, b.stop = startServer(b.t, b.cfg, b.kafka, b.connectPager, b.diagnoses.attach)
	b.running <- s
}

// connectPager replaces the configured Alertmanager's client, because fake time needs a network in memory.
func (b *simulatedBot) connectPager(deps *bot.Deps) {
	client := alertmanager.NewClient(pagerURL, &http.Client{Transport: b.pager})
	deps.Asker, deps.Silencer, deps.Pagers = client, client, []paging.Pager{client}
}

// playRestarts returns when the last restart is over.
func (b *simulatedBot) playRestarts() {
	for _, m := range b.botFailures {
		if m.Kind == draw.BotRestart {
			time.Sleep(time.Until(b.start.Add(m.At)))
			s := <-b.running
			b.stop()
			s.clusters.Close()
			time.Sleep(m.Lasts)
			b.startServer()
		}
	}
}

// playStrayAlerts returns when the last of them has ended.
func (b *simulatedBot) playStrayAlerts(groups []draw.Group) {
	for _, m := range b.botFailures {
		if m.Kind == draw.StrayAlerts {
			alert := strayAlert{Status: "firing", StartsAt: b.start.Add(m.At)}
			time.Sleep(time.Until(alert.StartsAt))
			b.postStrayAlerts(alert, groups)
			alert.Status, alert.EndsAt = "resolved", b.start.Add(m.End())
			time.Sleep(time.Until(alert.EndsAt))
			b.postStrayAlerts(alert, groups)
		}
	}
}

type strayAlert struct {
	Status   string            `json:"status"`
	Labels   map[string]string `json:"labels"`
	StartsAt time.Time         `json:"startsAt"`
	EndsAt   time.Time         `json:"endsAt"`
}

func (b *simulatedBot) postStrayAlerts(alert strayAlert, groups []draw.Group) {
	for _, g := range groups {
		if !g.HasStrayAlert() {
			continue
		}
		alert.Labels = map[string]string{"alertname": draw.StrayAlertName, "cluster": "prod", "consumergroup": g.Name}
		text, err := json.Marshal(alert)
		body := fmt.Sprintf(`{"version": "4", "groupKey": %q, "status": %q, "alerts": [%s]}`, g.Name, alert.Status, text)
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(b.t.Context(), http.MethodPost, "/webhook/alertmanager", strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+webhookToken)
		if b.route.ServeHTTP(w, r); err != nil || w.Code != http.StatusOK {
			b.t.Errorf("the alert on %s got %d: %s %v", g.Name, w.Code, w.Body, err)
		}
	}
}

func (b *simulatedBot) has(kind draw.BotFailureKind) bool {
	now := time.Since(b.start)
	return slices.ContainsFunc(b.botFailures, func(m draw.BotFailure) bool { return m.Kind == kind && m.At <= now && now < m.End() })
}

// ServeHTTP does the bot failures to webhooks. A request waits for a server that is down, as one that is retried does.
func (b *simulatedBot) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var hook struct{ Status string }
	body, err := io.ReadAll(r.Body)
	if err == nil && r.Method == http.MethodPost {
		err = json.Unmarshal(body, &hook)
	}
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	case hook.Status == "resolved" && b.has(draw.LostResolves):
	case hook.Status != "" && b.has(draw.LateAlerts):
		b.deliverLater(r, body)
	case hook.Status != "" && b.has(draw.RepeatedAlerts):
		b.deliverLater(r, body)
		b.deliver(w, r, body)
	default:
		b.deliver(w, r, body)
	}
}

func (b *simulatedBot) deliverLater(r *http.Request, body []byte) {
	r = r.Clone(context.WithoutCancel(r.Context())) // now, before another delivery changes it
	b.delayed.Go(func() {
		time.Sleep(draw.AlertDelay)
		b.deliver(httptest.NewRecorder(), r, body)
	})
}

func (b *simulatedBot) deliver(w http.ResponseWriter, r *http.Request, body []byte) {
	s := <-b.running
	defer func() { b.running <- s }()
	r.Body = io.NopCloser(bytes.NewReader(body))
	s.Server.Handler().ServeHTTP(w, r)
}
