package bottest

import (
	"encoding/json"
	"time"
)

// Lagging is an alert on a group's lag.
func Lagging(group string) Alert {
	return Alert{Name: "ConsumerLag", Labels: map[string]string{"consumergroup": group, "topic": "pay", "pod": "exporter-1"}, Starts: time.Now().Add(-time.Minute)}
}

// Alert is a member of a delivery.
type Alert struct {
	Name   string
	Labels map[string]string
	Starts time.Time
	Ends   time.Time
	Note   string
}

// Webhook is the body that Alertmanager sends for these alerts.
func Webhook(members ...Alert) string {
	type wire struct {
		Status      string            `json:"status"`
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
		StartsAt    time.Time         `json:"startsAt"`
		EndsAt      time.Time         `json:"endsAt"`
	}
	var alerts []wire
	key := ""
	for _, m := range members {
		w := wire{Status: "firing", Labels: map[string]string{"alertname": m.Name, "cluster": "kafka-prod", "severity": "warning"},
			Annotations: map[string]string{"summary": m.Note, "runbook_url": "https://runbooks.example.org/x"}, StartsAt: m.Starts, EndsAt: m.Ends}
		for k, v := range m.Labels {
			w.Labels[k] = v
		}
		if !m.Ends.IsZero() {
			w.Status = "resolved"
		}
		alerts = append(alerts, w)
		key = `{}:{alertname="` + m.Name + `"}`
	}
	b, _ := json.Marshal(map[string]any{"version": "4", "groupKey": key, "receiver": "bot", "status": "firing", "alerts": alerts})
	return string(b)
}

// Burst is an alert on a broker's fetch session errors.
func Burst(broker string) Alert {
	return Alert{Name: "KafkaFetchSessionErrors", Labels: map[string]string{"broker_id": broker}, Starts: time.Now().Add(-30 * time.Second), Note: "20 errors"}
}

// Over is the alert once it has resolved.
func (o Alert) Over() Alert { o.Ends = time.Now(); return o }

// Again is the alert firing anew.
func (o Alert) Again() Alert { o.Starts, o.Ends = time.Now(), time.Time{}; return o }
