package alerting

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

type status string

const (
	pending  status = "pending"
	firing   status = "firing"
	resolved status = "resolved"
)

type alert struct {
	Status      status            `json:"status"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	StartsAt    time.Time         `json:"startsAt"`
	EndsAt      time.Time         `json:"endsAt"`
	Fingerprint string            `json:"fingerprint"`
	// GeneratorURL has the expression, by which the bot knows a rule that repeats its own judgement.
	GeneratorURL string `json:"generatorURL"`

	// heldAt is when its expression last held.
	heldAt time.Time
}

type webhook struct {
	Version     string            `json:"version"`
	GroupKey    string            `json:"groupKey"`
	Status      status            `json:"status"`
	Receiver    string            `json:"receiver"`
	GroupLabels map[string]string `json:"groupLabels"`
	Alerts      []*alert          `json:"alerts"`
}

// notify posts all of the rule's alerts when its group is due and one of them has changed.
func (r *rule) notify(ctx context.Context, server http.Handler, token string, now time.Time) error {
	if r.hasNews && r.flushAt.IsZero() {
		r.flushAt = now.Add(groupWait)
	}
	if r.flushAt.IsZero() || now.Before(r.flushAt) {
		return nil
	}
	if r.flushAt = now.Add(groupInterval); !r.hasNews {
		return nil
	}
	hook := webhook{Version: "4", GroupKey: fmt.Sprintf("{}:{alertname=%q}", r.Alert), Status: resolved, Receiver: "kafka-oncall", GroupLabels: map[string]string{"alertname": r.Alert}}
	for _, id := range slices.Sorted(maps.Keys(r.alerts)) {
		switch a := r.alerts[id]; a.Status {
		case firing:
			hook.Status, hook.Alerts = firing, append(hook.Alerts, a)
		case resolved:
			hook.Alerts = append(hook.Alerts, a)
			delete(r.alerts, id)
		case pending:
		}
	}
	if r.hasNews = false; hook.Status == resolved {
		r.flushAt = time.Time{}
	}
	if len(hook.Alerts) == 0 {
		return nil
	}
	body, err := json.Marshal(hook)
	if err != nil {
		return fmt.Errorf("writing the webhook: %w", err)
	}
	req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/webhook/alertmanager", bytes.NewReader(body))
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/json")
	_, err = call(server, req)
	return err
}
