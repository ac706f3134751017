package service

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
)

const webhookToken = "0123456789abcdef0123456789abcdef"

// opener is what opens threads in a simulated run.
type opener string

const (
	byWatcher opener = "watcher"
	byAlerts  opener = "alerts"
)

// loadSimulatedConfig takes further top-level keys as more.
func loadSimulatedConfig(t *testing.T, slack *slackdouble.Server, by opener, more ...string) config.Config {
	t.Helper()
	dir := t.TempDir()
	text := fmt.Sprintf(`listen: ""
store: %q
channel: %s
call: {who: [%s]}
webhook: {bearer_token_files: [token]}
slack: {api_url: %q}
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094"]}
    watch: {open_threads: %t}
`, filepath.Join(dir, "bot.db"), slackdouble.DefaultChannel, slackdouble.DefaultUser, slack.APIURL(), by == byWatcher)
	text += strings.Join(more, "\n")

	for name, content := range map[string]string{"config.yaml": text, "token": webhookToken} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	cfg, err := config.Load(filepath.Join(dir, "config.yaml"), func(string) string { return "" })
	check(t, err)
	cfg.Slack.BotToken, cfg.Slack.AppToken, cfg.Slack.Dial = slackdouble.DefaultBotToken, slackdouble.DefaultAppToken, slack.Dial()
	cfg.Server.WebhookTokens, err = config.ReadTokens(cfg.Webhook.BearerTokenFiles)
	check(t, err)
	return cfg
}
