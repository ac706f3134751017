//go:build long

package service

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/alerting"
)

// rulesPager passes scrapes on to a bot, and notes each change of the shipped alerts.
type rulesPager struct {
	mu      sync.Mutex
	metrics http.Handler
	status  map[string]string
	changes []string
}

func (p *rulesPager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.Method == http.MethodGet {
		p.metrics.ServeHTTP(w, r)
		return
	}
	var hook struct {
		Alerts []struct {
			Status string
			Labels map[string]string
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&hook); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
	for _, a := range hook.Alerts {
		if name := a.Labels["alertname"] + " " + a.Labels["group"]; p.status[name] != a.Status {
			p.status[name], p.changes = a.Status, append(p.changes, name+" "+a.Status)
		}
	}
}

func (p *rulesPager) setTarget(metrics http.Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.metrics = metrics
}

func (p *rulesPager) wantChanges(t *testing.T, want ...string) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Sort(p.changes); !slices.Equal(p.changes, want) {
		t.Errorf("got %q, want %q", p.changes, want)
	}
	p.changes = nil
}

func TestShippedAlertsOutlastRestarts(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		rules, err := os.ReadFile(shippedRules)
		check(t, err)
		pager := &rulesPager{metrics: promhttp.HandlerFor(o.registry, promhttp.HandlerOpts{}), status: map[string]string{}}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		running.Go(func() {
			if err := alerting.Run(ctx, rules, pager, ""); err != nil {
				t.Error(err)
			}
		})
		restart := func() {
			pager.setTarget(http.NotFoundHandler())
			time.Sleep(40 * time.Second)
			o.restart()
			pager.setTarget(promhttp.HandlerFor(o.registry, promhttp.HandlerOpts{}))
		}
		o.kafka.CreateTopic("clicks", 2, 10)
		o.kafka.AddGroup("slow", "clicks", 2, 1, time.Now())
		stuck := o.kafka.AddGroup("stuck", "invoices", 2, 100, time.Now())
		time.Sleep(time.Minute)
		stuck.Hang(1)
		o.orders.Leave(2)
		o.kafka.ScaleWrites("clicks", time.Now(), time.Now().Add(2*time.Hour), 2)
		time.Sleep(20 * time.Minute)
		pager.wantChanges(t, "KafkaGroupLagGrows slow firing", "KafkaGroupStandsStill stuck firing", "KafkaGroupUnread orders firing")
		for _, runs := range []time.Duration{20 * time.Second, time.Minute, 2 * time.Minute, 4 * time.Minute, 8 * time.Minute} {
			restart()
			time.Sleep(runs)
		}
		pager.wantChanges(t)

		o.orders.Join(2)
		restart()
		time.Sleep(2 * time.Minute) // sooner than the watcher is warm
		pager.wantChanges(t, "KafkaGroupUnread orders resolved")
	})
}
