//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// TestSilence has a real Alertmanager keep quiet about one group, and not about another, until Undo is pressed.
// It needs no broker and takes some ten seconds.
func TestSilence(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	// Kafka is unreachable for both groups, and in one channel one cause has one thread.
	const billingChannel = "C0BILLING"
	channels := []slackdouble.Channel{{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: billingChannel, Name: "billing"}}
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{Channels: channels})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)
	dir := t.TempDir()
	b := newBot(t, dir, slack)
	am := "http://" + startAlertmanager(ctx, t, "http://"+b.addr, "--cluster.listen-address=")
	write(t, b.config, fmt.Sprintf(`listen: %s
log: {level: debug, format: text}
webhook: {bearer_token_files: [webhook.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %s/api/}
channel: %s
routes: [{match: {group: billing}, channel: %s}]
store: %s/bot.db
look_timeout: 3s
alertmanager: {url: %q}
clusters: [{name: prod, budget: 1s, kafka: {bootstrap_servers: [%q]}, prometheus: {url: "http://%s"}}]
`, b.addr, slack.URL, slackdouble.DefaultChannel, billingChannel, dir, am, freeAddr(t), freeAddr(t)))
	b.start(ctx)

	fire(ctx, t, am, "orders", "billing")
	wait := func(what string, cond func() bool) {
		t.Helper()
		if err := slack.Wait(ctx, what, cond); err != nil {
			t.Fatalf("%v\n%s", err, b.tail())
		}
	}
	private := func() []*slackdouble.Message {
		return slack.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
	}
	press := func(m *slackdouble.Message, button string) {
		t.Helper()
		if _, err := slack.Click(slackdouble.DefaultUser, m.Channel, m.TS, button); err != nil {
			t.Fatal(err)
		}
	}
	var root *slackdouble.Message
	wait("the card with its buttons", func() bool {
		for _, m := range slack.Messages(slackdouble.DefaultChannel) {
			for _, button := range m.Buttons() {
				if button.Label == "More" {
					root = m
				}
			}
		}
		return root != nil
	})
	press(root, "More")
	wait("the private answer", func() bool { return len(private()) == 1 })
	press(private()[0], "Silence…")
	wait("the form", func() bool { return slack.Modal(slackdouble.DefaultUser) != nil })
	if _, err := slack.Submit(slackdouble.DefaultUser, map[string]string{"For how long?": "1 hour"}); err != nil {
		t.Fatal(err)
	}
	wait("the line in the thread", func() bool {
		all := slack.Thread(root.Channel, root.TS)
		return strings.HasPrefix(all[len(all)-1].Text, "anna silenced this until ")
	})

	var silences []struct {
		CreatedBy string
		EndsAt    time.Time
		Matchers  []struct{ Name, Value string }
	}
	get(ctx, t, am+"/api/v2/silences", &silences)
	if len(silences) != 1 || silences[0].CreatedBy != "anna" || time.Until(silences[0].EndsAt).Round(time.Minute) != time.Hour {
		t.Fatalf("Alertmanager holds %+v", silences)
	}
	var alerts []struct {
		Fingerprint string
		Labels      map[string]string
		Status      struct{ State string }
	}
	get(ctx, t, am+"/api/v2/alerts", &alerts)
	quiet := 0
	var all []string
	for _, a := range alerts {
		all = append(all, a.Fingerprint)
		if a.Status.State == "suppressed" {
			quiet++
		}
	}
	if len(alerts) != 2 || quiet != 1 {
		t.Errorf("%d of %d alerts are quiet: %+v", quiet, len(alerts), alerts)
	}
	// The bot hears of silences that it didn't make in the same way.
	asked, err := alertmanager.NewClient(am, http.DefaultClient).StillFiring(ctx, all)
	if err != nil || len(asked.Firing) != 2 || len(asked.Muted) != 1 || asked.Muted[0].By != "anna" || !asked.Muted[0].Until.Equal(silences[0].EndsAt) {
		t.Errorf("asked whether they still fire, Alertmanager says %+v, %v", asked, err)
	}

	if _, err := slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose undo"); err != nil {
		t.Fatal(err)
	}
	wait("the list of what is muted", func() bool { return len(private()) == 2 })

	buttons := private()[1].Buttons()
	if len(buttons) != 1 || !strings.HasPrefix(buttons[0].Label, "Undo") {
		t.Fatalf("the list should have one Undo:\n%s", private()[1].Terminal())
	}
	press(private()[1], buttons[0].Label)
	wait("the answer to Undo", func() bool {
		return slices.ContainsFunc(private(), func(m *slackdouble.Message) bool { return m.Text == "I ended the silence in Alertmanager." })
	})
	wait("a card without its silence", func() bool {
		return !strings.Contains(strings.ToLower(slack.Thread(root.Channel, root.TS)[0].Terminal()), "silenced")
	})

	var silencesAfter, alertsAfter []struct{ Status struct{ State string } }
	get(ctx, t, am+"/api/v2/silences", &silencesAfter)
	if len(silencesAfter) != 1 || silencesAfter[0].Status.State != "expired" {
		t.Errorf("after Undo, Alertmanager holds %+v", silencesAfter)
	}
	get(ctx, t, am+"/api/v2/alerts?silenced=false", &alertsAfter)
	if len(alertsAfter) != 2 {
		t.Errorf("after Undo, %d of 2 alerts are heard", len(alertsAfter))
	}

	if wrong := slack.Audit(); len(wrong) > 0 {
		t.Errorf("Slack would not have liked: %s", wrong)
	}
}

// startAlertmanager runs one that tells the bot, until the test ends.
func startAlertmanager(ctx context.Context, t *testing.T, bot string, args ...string) (addr string) {
	t.Helper()
	addr = freeAddr(t)
	dir := t.TempDir()
	config := filepath.Join(dir, "alertmanager.yml")
	write(t, config, fmt.Sprintf(`route: {receiver: bot, group_by: [alertname, consumergroup], group_wait: 1s}
receivers: [{name: bot, webhook_configs: [{url: "%s/webhook/alertmanager", http_config: {authorization: {credentials: %s}}}]}]
`, bot, webhookToken))
	cmd := exec.Command("prometheus-alertmanager", append(args, "--config.file="+config, "--storage.path="+dir, "--web.listen-address="+addr)...)
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait() // ended by a signal: the error says so
		if t.Failed() {
			t.Logf("Alertmanager's log:\n%s", log.String())
		}
	})
	for ctx.Err() == nil {
		if resp, err := http.Get("http://" + addr + "/-/ready"); err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return addr
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Fatal("Alertmanager did not become ready")
	return addr
}

// fire sends one alert a group, as Prometheus would.
func fire(ctx context.Context, t *testing.T, am string, groups ...string) {
	t.Helper()
	var alerts []map[string]any
	for _, g := range groups {
		alerts = append(alerts, map[string]any{"labels": map[string]string{"alertname": "ConsumerLag", "cluster": "prod", "consumergroup": g, "severity": "warning"}})
	}
	body, err := json.Marshal(alerts)
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, am+"/api/v2/alerts", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("Alertmanager answered %d to an alert", resp.StatusCode)
	}
}

func get(ctx context.Context, t *testing.T, url string, into any) {
	t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		t.Fatal(err)
	}
}
