package live

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// Opener is what opens a server's threads.
type Opener string

// The openers.
const (
	ByWatcher Opener = "watcher"
	ByAlerts  Opener = "alerts"
)

// serverConfig is that of the simulator, with real addresses.
const serverConfig = `listen: %[2]s
store: %[3]q
channel: ` + slackdouble.DefaultChannel + `
call: {who: [` + slackdouble.DefaultUser + `]}
webhook: {bearer_token_files: [%[1]s.token]}
slack: {bot_token_file: %[1]s-bot.token, app_token_file: %[1]s-app.token, api_url: %[4]q}
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["%[5]s"]}
    watch: {open_threads: %[6]t}
`

// serve runs kafka-oncall from the end of the lead-in, and fails if it ends before the run does.
func (s *stage) serve(ctx context.Context, by Opener, slack *slackdouble.Server) error {
	if !s.waitUntil(ctx, draw.LeadIn) {
		return nil
	}
	addr, err := lab.FreeAddr()
	if err != nil {
		return err
	}
	info, name := s.cluster.Info(), "serve-"+string(by)
	path := filepath.Join(info.Dir, name)
	for suffix, text := range map[string]string{
		".yaml":  fmt.Sprintf(serverConfig, name, addr, path+".db", slack.APIURL(), strings.ReplaceAll(info.Bootstrap, ",", `", "`), by == ByWatcher),
		".token": rand.Text(), "-bot.token": slackdouble.DefaultBotToken, "-app.token": slackdouble.DefaultAppToken,
	} {
		if err := os.WriteFile(path+suffix, []byte(text), 0o600); err != nil {
			return fmt.Errorf("configuring kafka-oncall: %w", err)
		}
	}
	server, input, err := s.cluster.StartProgram(name, lab.Program{Path: s.Oncall}.With("serve", "--config", path+".yaml"))
	if err != nil {
		return err
	}
	defer input.Close()
	if by == ByAlerts {
		if _, _, err := s.cluster.StartAlerting(ctx, lab.Alerting{Name: name, Deploy: s.Deploy, Server: addr}); err != nil {
			return err
		}
	}
	for sleep(ctx, 5*time.Second) {
		if !server.Alive() {
			return fmt.Errorf("kafka-oncall serve has ended; see %s.log", path)
		}
	}
	return nil
}
