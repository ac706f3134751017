package stage

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// OnCall is whom the server mentions when somebody has to get up.
const OnCall = "U0ONCALL"

// serverConfig names addresses and tokens, and leaves all else at its default.
const serverConfig = `listen: %[1]s
webhook: {bearer_token_files: [%[8]s.token]}
api: {bearer_token_files: [%[8]s-api.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %[2]q}
channel: %[3]s
call: {who: [` + OnCall + `]}
store: %[4]q
clusters:
  - name: %[5]q
    kafka: {%[6]s}
%[7]s`

func formatPrometheus(url, cluster string) string {
	return fmt.Sprintf("    prometheus: {url: %q, selector: '{cluster=%q}'}\n", url, cluster)
}

// Via is the way a question was put.
type Via string

// The ways to ask.
const (
	ViaDiagnose Via = "diagnose"
	ViaServe    Via = "serve"
	// ViaRestricted is a server without the ACL to read __consumer_offsets.
	ViaRestricted Via = "serve-no-offsets"
)

// Server is a running `kafka-oncall serve`.
type Server struct {
	Addr, WebhookToken string
	Slack              *slackdouble.Server
	// Sources is the YAML that follows the cluster's kafka key. It is set before Start.
	Sources string

	via   Via
	kafka string // the YAML that says how it connects
	token string
	proc  lab.Proc
}

// StartServer starts a server that reads the lab's own Prometheus.
func (s *Stage) StartServer(ctx context.Context, via Via, binary string) (*Server, error) {
	srv, err := s.NewServer(via, via == ViaRestricted)
	if err != nil {
		return nil, err
	}
	srv.Sources = formatPrometheus(s.Cluster.Info().Prometheus, s.Cluster.Info().Name)
	return srv, srv.Start(ctx, s.Cluster, binary)
}

// NewServer prepares a server, and doesn't start it. A restricted one may read no topic.
func (s *Stage) NewServer(via Via, restricted bool) (srv *Server, err error) {
	srv = &Server{via: via, token: rand.Text(), WebhookToken: rand.Text()}
	srv.kafka = `bootstrap_servers: ["` + strings.ReplaceAll(s.Cluster.Info().Bootstrap, ",", `", "`) + `"]`
	if restricted {
		srv.kafka = fmt.Sprintf("bootstrap_servers: [%q], sasl: {mechanism: PLAIN, username: %s, password_file: sasl.password}", s.SASLAddr, lab.SASLUser)
	}
	srv.Addr, err = lab.FreeAddr()
	return srv, err
}

// Start runs the server with a Slack of its own, and waits until it is ready.
func (s *Server) Start(ctx context.Context, c *lab.Cluster, binary string) (err error) {
	if s.Slack, err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{}); err != nil {
		return err
	}
	if err := s.launch(ctx, c, binary); err != nil {
		s.Close()
		return fmt.Errorf("starting kafka-oncall serve (see %s.log in %s): %w", s.via, c.Info().Dir, err)
	}
	return nil
}

func (s *Server) launch(ctx context.Context, c *lab.Cluster, binary string) error {
	i := c.Info()
	name := string(s.via)
	for file, text := range map[string]string{
		name + ".yaml":      fmt.Sprintf(serverConfig, s.Addr, s.Slack.APIURL(), slackdouble.DefaultChannel, filepath.Join(i.Dir, name+".db"), i.Name, s.kafka, s.Sources, name),
		name + "-api.token": s.token, name + ".token": s.WebhookToken, "sasl.password": lab.SASLUser,
		"bot.token": slackdouble.DefaultBotToken, "app.token": slackdouble.DefaultAppToken,
	} {
		if err := os.WriteFile(filepath.Join(i.Dir, file), []byte(text), 0o600); err != nil {
			return err
		}
	}
	proc, stdin, err := c.StartProgram(name, lab.Program{Path: binary}.With("serve", "--config", filepath.Join(i.Dir, name+".yaml")))
	if err != nil {
		return err
	}
	defer stdin.Close()
	s.proc = proc
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		_, err := s.request(ctx, http.MethodGet, "/-/ready", nil)
		if err == nil && s.via == ViaServe {
			return c.ScrapeBot(s.Addr)
		}
		if err == nil || !proc.Alive() || !Sleep(ctx, time.Second) {
			return err
		}
	}
}

// Close tells the server to end, and closes its Slack.
func (s *Server) Close() {
	_ = s.proc.Signal(syscall.SIGTERM)
	s.Slack.Close()
}

// Diagnose asks the server's API, and returns the diagnosis as JSON.
func (s *Server) Diagnose(ctx context.Context, t lab.Target) ([]byte, error) {
	question, err := json.Marshal(diagnose.Question{Group: t.Group, Topic: t.Topic})
	if err != nil {
		return nil, err
	}
	return s.request(ctx, http.MethodPost, "/api/v1/diagnose", question)
}

func (s *Server) request(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+s.Addr+path, bytes.NewReader(body))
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

// RunOncall fails only without output, since the exit code is part of a verdict.
func RunOncall(ctx context.Context, binary string, args []string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, binary, args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil && len(out) == 0 {
		return nil, fmt.Errorf("kafka-oncall %s: %w: %.300s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
