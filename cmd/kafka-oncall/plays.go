package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
)

// play is one incident of the demo.
type play struct {
	name string
	// aliases are what other releases called it.
	aliases []string
	// title is in the page's menu, intro above its messages.
	title, intro string
	// expect is the class that has to be named.
	expect diagnose.Class
	// alert is the name of the alert that begins it.
	alert string
	// passes says that it ends without anybody's help.
	passes bool
}

func plays() []play {
	return []play{
		{
			name: "restart-burst", title: "Restart burst", intro: "A broker was restarted while 20 consumers read from it. This one is over by itself, within seconds.",
			expect: diagnose.RestartBurst, alert: "KafkaFetchSessionErrors", passes: true,
		},
		{
			name: "cache-thrash", title: "Sustained thrashing", intro: "The same errors as in a restart burst, but they keep coming: clients evict each other from the fetch session cache.",
			expect: diagnose.CacheThrash, alert: "KafkaFetchSessionLiveEvictions",
		},
		{
			name: "poll-interval", aliases: []string{"slow-batch"}, title: "Eviction trigger",
			intro:  "A consumer took longer than max.poll.interval.ms over one batch, so Kafka gave its partitions to others.",
			expect: diagnose.PollInterval, alert: "KafkaGroupMemberLost",
		},
		{
			name: "broker-down", title: "Broker down", intro: "One of three brokers was killed. Press Done as if you had started it again.",
			expect: diagnose.BrokerDown, alert: "KafkaUnderReplicatedPartitions",
		},
		{
			name: "stuck-partition", title: "Stuck partition", intro: "A consumer is alive, and one of its partitions doesn't move. Press Done as if you had fixed it.",
			expect: diagnose.StuckPartition, alert: "KafkaConsumerGroupLagGrowing",
		},
	}
}

// findPlay returns the one that --scenario names.
func findPlay(name string) (play, error) {
	var known []string
	for _, p := range plays() {
		if p.name == name || slices.Contains(p.aliases, name) {
			return p, nil
		}
		known = append(append(known, p.name), p.aliases...)
	}
	return play{}, usage("there is no scenario %q%s; there are: %s", name, nearest.DidYouMean(name, known), strings.Join(known, ", "))
}

// demoCluster is the cluster's name in the recordings.
const demoCluster = "kafka-prod"

// labels are those of the alert as the shipped rules would give them.
func (p play) labels(about diagnose.Target) map[string]string {
	l := map[string]string{"alertname": p.alert, "cluster": demoCluster, "severity": "warning"}
	if about.Group != "" {
		l["group"] = about.Group
	}
	if about.Broker != nil {
		l["broker_id"] = fmt.Sprint(*about.Broker)
	}
	return l
}

// webhook is Alertmanager's payload, version 4. ended is zero while it fires.
func (p play) webhook(about diagnose.Target, started, ended time.Time) map[string]any {
	labels, status := p.labels(about), "firing"
	if !ended.IsZero() {
		status = "resolved"
	}
	return map[string]any{
		"version": "4", "groupKey": `{}:{alertname="` + p.alert + `"}`, "truncatedAlerts": 0, "status": status, "receiver": "kafka-oncall",
		"groupLabels": map[string]string{"alertname": p.alert}, "commonLabels": labels, "commonAnnotations": map[string]string{},
		"externalURL": "http://localhost:9093",
		"alerts": []any{map[string]any{
			"status": status, "labels": labels, "startsAt": started.Format(time.RFC3339Nano), "endsAt": ended.Format(time.RFC3339Nano),
			"annotations": map[string]string{}, "fingerprint": "d3m0d3m0d3m0d3m0",
		}},
	}
}

func (t *theatre) webhookURL() string {
	return "http://" + t.server.server.Addr().String() + "/webhook/alertmanager"
}

// alert posts the alert to the bot as Alertmanager does; ended is zero while it fires.
func (t *theatre) alert(ctx context.Context, started, ended time.Time) error {
	body, err := json.Marshal(t.play.webhook(t.about, started, ended))
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, t.webhookURL(), bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 1000))
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the webhook answered %d: %s", resp.StatusCode, text)
	}
	return nil
}
