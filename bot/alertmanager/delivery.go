package alertmanager

import (
	"net/url"
	"time"
)

// Delivery is one webhook, bounded. Its JSON form is what the inbox stores.
type Delivery struct {
	Receiver string `json:"receiver"`
	// GroupKey holds the route's matchers and the group labels: one alert that
	// passes two routes arrives with two keys.
	GroupKey string `json:"group_key"`
	// Reason is notification_reason, empty before Alertmanager 0.32.
	Reason string `json:"reason,omitempty"`
	// ExternalURL is where the sender says its own pages are.
	ExternalURL string `json:"external_url,omitempty"`
	// Truncated counts the members that the sender cut (max_alerts).
	Truncated int     `json:"truncated,omitempty"`
	Alerts    []Alert `json:"alerts"`
	Cut       Cut     `json:"cut,omitzero"`
	// Grafana says that Grafana Alerting sent it.
	Grafana bool `json:"grafana,omitempty"`
}

// Repeat reports whether nothing has changed, and the sender only reminds. Alertmanager before 0.32 never says so.
func (d Delivery) Repeat() bool { return d.Reason == "repeat interval elapsed" }

// Alert is one member of a delivery, with its own status: the status of the
// delivery says "firing" while any member fires.
type Alert struct {
	Fingerprint  string            `json:"fingerprint"`
	Firing       bool              `json:"firing"`
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations,omitempty"`
	StartsAt     time.Time         `json:"starts_at"`
	EndsAt       time.Time         `json:"ends_at,omitzero"`
	GeneratorURL string            `json:"generator_url,omitempty"`
}

// Name is the alert's name.
func (a Alert) Name() string { return a.Labels["alertname"] }

// Expression is what Prometheus' link to the alert's graph says that it measures,
// empty where there is none. Whoever may post an alert can write it.
func (a Alert) Expression() string {
	link, err := url.Parse(a.GeneratorURL)
	if err != nil {
		return ""
	}
	return link.Query().Get("g0.expr")
}
