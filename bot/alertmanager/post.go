package alertmanager

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Postable is an alert as Alertmanager's API takes it. It fires until EndsAt.
type Postable struct {
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations"`
	StartsAt     time.Time         `json:"startsAt"`
	EndsAt       time.Time         `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL,omitempty"`
}

// PostAlerts creates or renews alerts.
func (c *Client) PostAlerts(ctx context.Context, alerts []Postable) error {
	body, err := json.Marshal(alerts)
	if err != nil {
		return fmt.Errorf("encoding alerts: %w", err)
	}
	return c.send(ctx, "posting alerts to Alertmanager", http.MethodPost, "alerts", body)
}

// send makes a request that changes something.
func (c *Client) send(ctx context.Context, doing, method, path string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, method, c.base+"/api/v2/"+path, bytes.NewReader(body))
	if err != nil {
		return errors.New(doing + ": the configured URL is not valid")
	}

	req.Header.Set("Content-Type", "application/json")
	resp, err := c.http.Do(req)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, explainRequestError(err))
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %w", doing, readRefusal(resp))
	}

	return nil
}

// String names the instance by its host, which holds no password.
func (c *Client) String() string {
	if parsed, err := url.Parse(c.base); err == nil {
		return parsed.Host
	}
	return ""
}
