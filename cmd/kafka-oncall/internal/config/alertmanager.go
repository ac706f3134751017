package config

import (
	"fmt"
	"net/http"

	promconfig "github.com/prometheus/common/config"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
)

// alertmanagerConfig is where to ask when an alert is not heard of any more, and where
// alerts are silenced.
type alertmanagerConfig struct {
	// URL is the base, for example http://alertmanager:9093; empty = the end of
	// such an incident stays "unknown", and there is no button to silence.
	URL  string             `yaml:"url"`
	HTTP collect.HTTPClient `yaml:"http_client"`
}

// NewAlertmanager makes the client of Alertmanager's API: it tells what fires, and silences.
func NewAlertmanager(c alertmanagerConfig) (*alertmanager.Client, error) {
	client, err := NewHTTPClient(c.HTTP)
	if err != nil {
		return nil, fmt.Errorf("set up Alertmanager: %w", err)
	}
	return alertmanager.NewClient(c.URL, client), nil
}

// NewHTTPClient builds a client that follows no redirect.
func NewHTTPClient(c collect.HTTPClient) (*http.Client, error) {
	client, err := promconfig.NewClientFromConfig(c.HTTPClientConfig, "kafka-oncall")
	if err != nil {
		return nil, err
	}
	// Headers with secrets would go along to another host.
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return client, nil
}
