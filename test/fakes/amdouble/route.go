package amdouble

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"time"
)

const (
	// groupInterval is that of the shipped routes to the bot.
	groupInterval = 15 * time.Second
	// ruleAlertLife stands for Prometheus, which renews a rule's alert until it resolves.
	ruleAlertLife = 365 * 24 * time.Hour
)

type alertState string

const (
	firing   alertState = "firing"
	resolved alertState = "resolved"
)

type webhook struct {
	Version     string        `json:"version"`
	GroupKey    string        `json:"groupKey"`
	Status      alertState    `json:"status"`
	Receiver    string        `json:"receiver"`
	GroupLabels Labels        `json:"groupLabels"`
	Alerts      []hookedAlert `json:"alerts"`
}

type hookedAlert struct {
	Alert
	Status      alertState `json:"status"`
	Fingerprint string     `json:"fingerprint"`
}

// Route takes the webhooks of alerting rules through a pager. So the pager holds the alerts that a receiver may ask it
// about, and its silences keep them from the receiver.
type Route struct {
	pager    *Pager
	receiver http.Handler

	// withheld has a notification for each silenced alert, by fingerprint. The pager's lock guards it.
	withheld map[string]notification
}

// notification is a webhook with the request that carried it.
type notification struct {
	hook    webhook
	request *http.Request
}

// NewRoute returns a route to a receiver of webhooks.
func (p *Pager) NewRoute(receiver http.Handler) *Route {
	return &Route{pager: p, receiver: receiver, withheld: map[string]notification{}}
}

// ServeHTTP passes a webhook on without its silenced alerts, and any request but a POST as it is.
func (rt *Route) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		rt.receiver.ServeHTTP(w, r)
		return
	}

	n := notification{request: r}
	if err := json.NewDecoder(r.Body).Decode(&n.hook); err != nil {
		refuse(w, err)
		return
	}

	n.hook.Alerts = rt.keepAndSift(n)
	if len(n.hook.Alerts) > 0 {
		rt.send(r.Context(), w, n)
	}
}

// keepAndSift gives the pager a webhook's alerts, and returns those that no silence covers.
func (rt *Route) keepAndSift(n notification) (heard []hookedAlert) {
	rt.pager.mu.Lock()
	defer rt.pager.mu.Unlock()

	now := time.Now()
	for _, a := range n.hook.Alerts {
		kept := a.Alert
		if a.Status == firing {
			kept.EndsAt = now.Add(ruleAlertLife)
		}
		rt.pager.keep(kept)

		a.Fingerprint = a.Labels.fingerprint()
		delete(rt.withheld, a.Fingerprint)

		switch isSilenced := len(rt.pager.listSilencers(a.Labels, now)) > 0; {
		case !isSilenced:
			heard = append(heard, a)
		case a.Status == firing: // the end of a silenced alert is never sent
			alone := n
			alone.hook.Alerts = []hookedAlert{a}
			rt.withheld[a.Fingerprint] = alone
		}
	}

	return heard
}

// Run sends the withheld alerts that outlast their silences, until ctx ends or the receiver refuses one.
func (rt *Route) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(groupInterval):
		}

		for _, n := range rt.release() {
			w := httptest.NewRecorder()
			rt.send(ctx, w, n)

			if w.Code != http.StatusOK && ctx.Err() == nil {
				return fmt.Errorf("the receiver answered %d after a silence: %s", w.Code, w.Body)
			}
		}
	}
}

func (rt *Route) release() (due []notification) {
	rt.pager.mu.Lock()
	defer rt.pager.mu.Unlock()

	for _, fingerprint := range slices.Sorted(maps.Keys(rt.withheld)) {
		n := rt.withheld[fingerprint]
		if len(rt.pager.listSilencers(n.hook.Alerts[0].Labels, time.Now())) == 0 {
			due = append(due, n)
			delete(rt.withheld, fingerprint)
		}
	}

	return due
}

func (rt *Route) send(ctx context.Context, w http.ResponseWriter, n notification) {
	n.hook.Status = resolved
	if slices.ContainsFunc(n.hook.Alerts, func(a hookedAlert) bool { return a.Status == firing }) {
		n.hook.Status = firing
	}

	body, err := json.Marshal(n.hook)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	r := httptest.NewRequestWithContext(ctx, http.MethodPost, n.request.URL.String(), bytes.NewReader(body))
	r.Header = n.request.Header.Clone()
	rt.receiver.ServeHTTP(w, r)
}
