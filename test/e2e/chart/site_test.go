//go:build kubernetes

package chart

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

// site is a user's namespace and working folder.
type site struct {
	t                      *testing.T
	node                   *node
	namespace, dir, config string
}

func newSite(t *testing.T, n *node, charts string) *site {
	s := &site{t: t, node: n, namespace: filepath.Base(t.Name()), dir: t.TempDir()}
	limits := slackdouble.DefaultLimits()
	limits.PerMinute[slackdouble.Tier1] = 100 // each new pod opens its sockets
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{Limits: &limits})
	must(t, err)
	t.Cleanup(slack.Close)
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1))
	must(t, err)
	t.Cleanup(kafka.Close)
	s.config = fmt.Sprintf(`channel: C0ALERTS1
slack: {bot_token_file: bot-token, app_token_file: app-token, api_url: %q}
webhook: {bearer_token_files: [webhook-token]}
clusters: [{name: prod, kafka: {bootstrap_servers: [%q]}}]
`, slack.APIURL(), kafka.ListenAddrs()[0])
	s.write("config.yaml", s.config)
	s.run(fmt.Sprintf(`cp -r %[1]q/{old,new} .
KUBECONFIG=%[2]q kubectl config view --flatten >kubeconfig
kubectl config set-context test --namespace=%[3]s
kubectl create namespace %[3]s
kubectl label namespace %[3]s pod-security.kubernetes.io/enforce=restricted
kubectl create secret generic kafka-oncall --from-literal={bot-token=xoxb-double,app-token=xapp-double,webhook-token=hook,password=%[4]s}`,
		charts, n.kubeconfig, s.namespace, realpostgres.Password))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.try("kubectl get pods,pvc,jobs; kubectl logs -l app.kubernetes.io/instance"))
		}
		s.run("kubectl delete deployments,jobs --all")
	})
	return s
}

func (s *site) write(name, text string) { writeFile(s.t, filepath.Join(s.dir, name), text) }

// writePostgresConfig writes two.yaml, for two replicas.
func (s *site) writePostgresConfig() {
	server, err := realpostgres.Start(s.t.Context())
	must(s.t, err)
	s.t.Cleanup(func() { server.Stop() })
	address, err := server.Database(s.t.Context())
	must(s.t, err)
	s.write("two.yaml", s.config+"store_password_file: password\nstore: "+address)
}

// try runs shell commands with none of the caller's settings, which could name another cluster.
func (s *site) try(commands string) (string, error) {
	cmd := exec.Command("bash", "-ec", commands)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.dir, "KUBECONFIG=" + filepath.Join(s.dir, "kubeconfig")}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (s *site) run(commands string) string {
	s.t.Helper()
	out, err := s.try(commands)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", commands, err, out)
	}
	return out
}

func (s *site) expectFailure(commands, want string) {
	s.t.Helper()
	if out, err := s.try(commands); err == nil || !strings.Contains(out, want) {
		s.t.Fatalf("%s: want a failure with %q, got %v\n%s", commands, want, err, out)
	}
}

// readDocumented returns the block of commands in docs/kubernetes.md that has the text.
func (s *site) readDocumented(text string) string {
	page, err := os.ReadFile("../../../docs/kubernetes.md")
	must(s.t, err)
	blocks := regexp.MustCompile(`(?m)(^ {4}.*\n)+`).FindAllString(string(page), -1)
	i := slices.IndexFunc(blocks, func(b string) bool { return strings.Contains(b, text) })
	if i < 0 {
		s.t.Fatalf("no documented command has %q", text)
	}
	return strings.NewReplacer("CLONE", "new", "REGISTRY/kafka-oncall:1", "bot:new").Replace(blocks[i])
}

// rollOut runs the commands, and returns the bot's pods once there are only the wanted ones, and all are ready.
func (s *site) rollOut(replicas int, commands string) []pod {
	s.t.Helper()
	began := time.Now()
	s.run(commands + "\nkubectl rollout status deployment --timeout=2m")
	var pods []pod
	waitFor(s.t, "the old pods to end", func() bool { pods = s.listPods(); return len(pods) == replicas })
	s.t.Logf("%s: %s", time.Since(began).Round(time.Second), strings.TrimSpace(commands))
	return pods
}

func (s *site) listPods() []pod {
	var pods struct{ Items []pod }
	must(s.t, s.node.get(s.namespace, "pods?labelSelector=app.kubernetes.io/name=kafka-oncall", &pods))
	return pods.Items
}

func (s *site) expectSamePod(before pod) {
	s.t.Helper()
	if now := s.listPods(); len(now) != 1 || now[0].Metadata != before.Metadata || s.node.getContainer(before).hasEnded() {
		s.t.Fatalf("the pod %s was ended", before.Metadata.Name)
	}
}

func (s *site) postAlert(group, token string) (status int) {
	body := fmt.Sprintf(`{"version": "4", "groupKey": %[1]q, "alerts": [{"status": "firing", "startsAt": %[2]q, "fingerprint": "%016[3]x",
"labels": {"alertname": "KafkaConsumerLag", "cluster": "prod", "group": %[1]q}}]}`, group, time.Now().Format(time.RFC3339), crc32.ChecksumIEEE([]byte(group)))
	req, err := http.NewRequest(http.MethodPost, "http://"+s.node.getContainer(s.listPods()[0]).address+"/webhook/alertmanager", strings.NewReader(body))
	must(s.t, err)
	req.Header.Set("Authorization", "Bearer "+token)
	resp, err := s.node.client.Do(req)
	must(s.t, err)
	defer resp.Body.Close()
	return resp.StatusCode
}

func (s *site) openIncident(group string) {
	s.t.Helper()
	if status := s.postAlert(group, "hook"); status != http.StatusOK {
		s.t.Fatalf("the webhook answered %d", status)
	}
	waitFor(s.t, "the incident of "+group, func() bool { return s.hasIncident(group) })
}

func (s *site) hasIncident(group string) bool {
	s.t.Helper()
	return strings.Contains(s.run("kubectl exec "+s.listPods()[0].Metadata.Name+" -- /kafka-oncall incident list -o json -c /etc/kafka-oncall/config.yaml"), group)
}

func (s *site) expectIncident(group string, want bool) {
	s.t.Helper()
	if s.hasIncident(group) != want {
		s.t.Fatalf("the database has an incident of %s: %v, want %v", group, !want, want)
	}
}
