package mixed

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// serverConfig names addresses and tokens, and leaves all else at its default.
const serverConfig = `listen: %s
webhook: {bearer_token_files: [alerts.token]}
api: {bearer_token_files: [api.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %q}
channel: %s
store: %q
clusters:
  - name: %[5]q
    kafka: {bootstrap_servers: [%[6]q]}
    prometheus: {url: %[7]q, selector: '{cluster=%[5]q}'}
`

// server is a running `kafka-oncall serve`.
type server struct {
	addr, token string
	proc        lab.Proc
	slack       *slackdouble.Server
}

func startServer(ctx context.Context, c *lab.Cluster, binary string) (s *server, err error) {
	s = &server{token: rand.Text()}
	if s.addr, err = lab.FreeAddr(); err != nil {
		return nil, err
	}
	if s.slack, err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{}); err != nil {
		return nil, err
	}
	if err := s.launch(ctx, c, binary); err != nil {
		s.close()
		return nil, fmt.Errorf("starting kafka-oncall serve (see serve.log in %s): %w", c.Info().Dir, err)
	}
	return s, nil
}

func (s *server) launch(ctx context.Context, c *lab.Cluster, binary string) error {
	i := c.Info()
	for name, text := range map[string]string{
		"serve.yaml": fmt.Sprintf(serverConfig, s.addr, s.slack.APIURL(), slackdouble.DefaultChannel, filepath.Join(i.Dir, "serve.db"), i.Name, i.Brokers[0].Kafka, i.Prometheus),
		"api.token":  s.token, "alerts.token": rand.Text(), "bot.token": slackdouble.DefaultBotToken, "app.token": slackdouble.DefaultAppToken,
	} {
		if err := os.WriteFile(filepath.Join(i.Dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	proc, stdin, err := c.StartProgram("serve", lab.Program{Path: binary}.With("serve", "--config", filepath.Join(i.Dir, "serve.yaml")))
	if err != nil {
		return err
	}
	defer stdin.Close()
	s.proc = proc
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		_, err := s.request(ctx, http.MethodGet, "/-/ready", nil)
		if err == nil {
			return c.ScrapeBot(s.addr)
		}
		if !proc.Alive() || !sleep(ctx, time.Second) {
			return err
		}
	}
}

func (s *server) close() {
	_ = s.proc.Signal(syscall.SIGTERM)
	s.slack.Close()
}

func (s *server) diagnose(ctx context.Context, group string) ([]byte, error) {
	question, err := json.Marshal(diagnose.Question{Group: group})
	if err != nil {
		return nil, err
	}
	return s.request(ctx, http.MethodPost, "/api/v1/diagnose", question)
}

func (s *server) request(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+s.addr+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+s.token)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s: %s", path, resp.Status, bytes.TrimSpace(answer))
	}
	return answer, err
}
