package mixed

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// serverConfig names addresses and tokens, and leaves all else at its default.
const serverConfig = `listen: %[1]s
webhook: {bearer_token_files: [%[8]s.token]}
api: {bearer_token_files: [%[8]s-api.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %[2]q}
channel: %[3]s
call: {who: [` + onCall + `]}
store: %[4]q
clusters:
  - name: %[5]q
    kafka: {%[6]s}
%[7]s`

func formatPrometheus(url, cluster string) string {
	return fmt.Sprintf("    prometheus: {url: %q, selector: '{cluster=%q}'}\n", url, cluster)
}

// server is a running `kafka-oncall serve`.
type server struct {
	via Via
	// kafka is the YAML that says how it connects, and sources what follows that.
	kafka, sources            string
	addr, token, webhookToken string
	proc                      lab.Proc
	slack                     *slackdouble.Server
}

// startServers adds each server that it has started to running.
func (s *stage) startServers(ctx context.Context, binary string, running map[Via]*server) error {
	srv, err := s.startServer(ctx, ViaServe, binary)
	if err != nil {
		return err
	}
	running[ViaServe] = srv
	if s.plan.Scenario.restarts() {
		return s.cluster.SetWebhook(ctx, "http://"+srv.addr+"/webhook/alertmanager", srv.webhookToken)
	}
	if s.saslAddr != "" {
		if srv, err = s.startServer(ctx, ViaRestricted, binary); err == nil {
			running[ViaRestricted] = srv
		}
	}
	return err
}

func (s *stage) startServer(ctx context.Context, via Via, binary string) (*server, error) {
	srv, err := s.newServer(via, via == ViaRestricted)
	if err != nil {
		return nil, err
	}
	srv.sources = formatPrometheus(s.cluster.Info().Prometheus, s.cluster.Info().Name)
	return srv, srv.start(ctx, s.cluster, binary)
}

func (s *stage) newServer(via Via, restricted bool) (srv *server, err error) {
	srv = &server{via: via, token: rand.Text(), webhookToken: rand.Text()}
	srv.kafka = `bootstrap_servers: ["` + strings.ReplaceAll(s.cluster.Info().Bootstrap, ",", `", "`) + `"]`
	if restricted {
		srv.kafka = fmt.Sprintf("bootstrap_servers: [%q], sasl: {mechanism: PLAIN, username: %s, password_file: sasl.password}", s.saslAddr, lab.SASLUser)
	}
	srv.addr, err = lab.FreeAddr()
	return srv, err
}

func (s *server) start(ctx context.Context, c *lab.Cluster, binary string) (err error) {
	if s.slack, err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{}); err != nil {
		return err
	}
	if err := s.launch(ctx, c, binary); err != nil {
		s.close()
		return fmt.Errorf("starting kafka-oncall serve (see %s.log in %s): %w", s.via, c.Info().Dir, err)
	}
	return nil
}

// createRestrictedACLs lets the SASL user describe everything and read nothing.
func (s *stage) createRestrictedACLs(ctx context.Context) error {
	created, err := s.admin.CreateACLs(ctx, kadm.NewACLs().Allow("User:"+lab.SASLUser).Topics("*").Groups("*").Clusters().
		ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDescribe, kadm.OpDescribeConfigs))
	for _, acl := range created {
		err = errors.Join(err, acl.Err)
	}
	if err != nil {
		return fmt.Errorf("creating the ACLs of the restricted server: %w", err)
	}
	return nil
}

func (s *server) launch(ctx context.Context, c *lab.Cluster, binary string) error {
	i := c.Info()
	name := string(s.via)
	for file, text := range map[string]string{
		name + ".yaml":      fmt.Sprintf(serverConfig, s.addr, s.slack.APIURL(), slackdouble.DefaultChannel, filepath.Join(i.Dir, name+".db"), i.Name, s.kafka, s.sources, name),
		name + "-api.token": s.token, name + ".token": s.webhookToken, "sasl.password": lab.SASLUser,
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
			return c.ScrapeBot(s.addr)
		}
		if err == nil || !proc.Alive() || !sleep(ctx, time.Second) {
			return err
		}
	}
}

func (s *server) close() {
	_ = s.proc.Signal(syscall.SIGTERM)
	s.slack.Close()
}

func (s *server) diagnose(ctx context.Context, t lab.Target) ([]byte, error) {
	question, err := json.Marshal(diagnose.Question{Group: t.Group, Topic: t.Topic})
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
