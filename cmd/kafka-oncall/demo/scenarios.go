package demo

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
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Scenario is one incident of the demo.
type Scenario struct {
	Name string
	// aliases are what other releases called it.
	aliases []string
	// Title is what people see of it. Below that the page's menu has cause, for the main ones.
	Title, cause string
	// story says what has happened, and hint what pressing Done stands for.
	story, hint string
	// question is offered as a command.
	question string
	// expect is the class that has to be named.
	expect diagnose.Class
	// Alert is the name of the alert that begins it.
	Alert string
	// passes says that it ends without anybody's help.
	passes bool
	// showsFix says that Kafka shows the repair, so that it ends as Fixed and not only as Over.
	showsFix bool
	// repairTakes is the time from the repair to the first recording after it, where that is too long to play.
	repairTakes time.Duration
	// lingers is how long the alert outlasts the repair, where the recording shows the recovery late.
	lingers time.Duration
	// heals is how long it takes from the repair, or the alert if it passes, until the bot calls the trouble over.
	heals time.Duration
}

// Scenarios lists the incidents, the default first.
func Scenarios() []Scenario {
	return []Scenario{
		{
			Name: "poll-interval", aliases: []string{"slow-batch"}, Title: "Consumers get evicted", cause: "eviction trigger",
			story:    "The consumers of group orders are evicted, one after the other.",
			hint:     "Press Done as if you had deployed the fix; the bot notices it.",
			question: "why is orders lagging?",
			expect:   diagnose.PollInterval, Alert: "KafkaGroupMemberLost", showsFix: true, lingers: 2 * time.Minute, heals: 11 * time.Minute,
		},

		{
			Name: "restart-burst", Title: "Fetch errors after a restart", cause: "restart burst",
			story:    "Consumers log FETCH_SESSION_ID_NOT_FOUND after a broker's restart.",
			question: "what happened to broker 3?",
			expect:   diagnose.RestartBurst, Alert: "KafkaFetchSessionErrors", passes: true, heals: 7 * time.Minute,
		},

		{
			Name: "cache-thrash", Title: "Fetch errors keep coming", cause: "sustained thrashing",
			story:    "Consumers log FETCH_SESSION_ID_NOT_FOUND as after a restart, but it doesn't stop.",
			hint:     "Press Done as if you had changed the setting and restarted the brokers.",
			question: "is broker 1 ok?",
			expect:   diagnose.CacheThrash, Alert: "KafkaFetchSessionLiveEvictions", showsFix: true, repairTakes: 14 * time.Minute, heals: 6 * time.Minute,
		},

		{
			Name: "session-timeout", Title: "A consumer freezes", cause: "session timeout",
			story:    "A consumer of group checkout freezes for a minute at a time, and then logs UNKNOWN_MEMBER_ID.",
			hint:     "Press Done as if you had ended the pauses.",
			question: "checkout logs UNKNOWN_MEMBER_ID",
			expect:   diagnose.SessionTimeout, Alert: "KafkaGroupMemberLost", lingers: 2 * time.Minute, heals: 11 * time.Minute,
		},

		{
			Name: "join-sync-race", Title: "A consumer can't join", cause: "join/sync race",
			story:    "A new consumer of group shipping blocks while it joins, and its SyncGroup is rejected.",
			hint:     "Press Done as if you had deployed the fix.",
			question: "why is shipping rebalancing?",
			expect:   diagnose.JoinSyncRace, Alert: "KafkaGroupMemberLost", lingers: 2 * time.Minute, heals: 11 * time.Minute,
		},

		{
			Name: "broker-down", Title: "A broker is down",
			story:    "One of three brokers was killed.",
			hint:     "Press Done as if you had started it again.",
			question: "is broker 3 up?",
			expect:   diagnose.BrokerDown, Alert: "KafkaUnderReplicatedPartitions", heals: time.Minute,
		},

		{
			Name: "stuck-partition", Title: "One partition lags",
			story:    "The lag of group payments grows on one partition, although its consumer is alive.",
			hint:     "Press Done as if you had fixed it.",
			question: "is payments stuck?",
			expect:   diagnose.StuckPartition, Alert: "KafkaConsumerGroupLagGrowing", heals: time.Minute,
		},
	}
}

// FindScenario returns the one that --scenario names.
func FindScenario(name string) (Scenario, error) {
	var known []string
	for _, p := range Scenarios() {
		if p.Name == name || slices.Contains(p.aliases, name) {
			return p, nil
		}
		known = append(append(known, p.Name), p.aliases...)
	}

	return Scenario{}, fmt.Errorf("there is no scenario %q%s; there are: %s", name, say.DidYouMean(name, known), strings.Join(known, ", "))
}

// Cluster is the cluster's name in the recordings.
const Cluster = "kafka-prod"

// labels are those of the alert as the shipped rules would give them.
func (p Scenario) labels(about diagnose.Target) map[string]string {
	l := map[string]string{"alertname": p.Alert, "cluster": Cluster, "severity": "warning"}
	if about.Group != "" {
		l["group"] = about.Group
	}

	if about.Broker != nil {
		l["broker_id"] = fmt.Sprint(*about.Broker)
	}

	return l
}

// nameAlert names the alert and what it is about.
func (t *stack) nameAlert() string {
	if t.about.Broker != nil {
		return fmt.Sprintf("%s for broker %d", t.scenario.Alert, *t.about.Broker)
	}
	return t.scenario.Alert + " for group " + t.about.Group
}

// Webhook is Alertmanager's payload, version 4. ended is zero while it fires.
func (p Scenario) Webhook(about diagnose.Target, started, ended time.Time) map[string]any {
	labels := p.labels(about)
	status := "firing"
	if !ended.IsZero() {
		status = "resolved"
	}

	return map[string]any{
		"version": "4", "groupKey": `{}:{alertname="` + p.Alert + `"}`, "truncatedAlerts": 0, "status": status, "receiver": "kafka-oncall",
		"groupLabels": map[string]string{"alertname": p.Alert}, "commonLabels": labels, "commonAnnotations": map[string]string{},
		"externalURL": "http://localhost:9093",
		"alerts": []any{map[string]any{
			"status": status, "labels": labels, "startsAt": started.Format(time.RFC3339Nano), "endsAt": ended.Format(time.RFC3339Nano),
			"annotations": map[string]string{}, "fingerprint": "d3m0d3m0d3m0d3m0",
		}},
	}
}

func (t *stack) webhookURL() string {
	return "http://" + t.service.Server.Addr().String() + "/webhook/alertmanager"
}

// sendAlert posts the alert to the bot as Alertmanager does; ended is zero while it fires.
func (t *stack) sendAlert(ctx context.Context, started, ended time.Time) error {
	body, err := json.Marshal(t.scenario.Webhook(t.about, started, ended))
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
