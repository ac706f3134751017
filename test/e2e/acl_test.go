//go:build e2e && lab

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// TestACLAdvice pastes what check and the docs advise into a shell with Kafka's own tools,
// while an application produces, consumes and commits.
func TestACLAdvice(t *testing.T) {
	for _, version := range []string{"3.9.2", "4.4.0"} {
		t.Run(version, func(t *testing.T) {
			c := startSecuredCluster(t, version)
			c.restart(t, true)
			t.Run("open", c.testOpen)
			t.Run("undo", c.testUndo)
			t.Run("mixed", c.testMixed)
			t.Run("mixed with ACLs on the cluster", c.testClusterClosed)
			c.restart(t, false)
			t.Run("closed", c.testClosed)
		})
	}
}

func (c *securedCluster) testOpen(t *testing.T) {
	// No consumer has made __consumer_offsets yet.
	if left := c.listFindings(t); len(left) > 0 {
		t.Errorf("want no advice: %+v", left)
	}
	if ran, left := c.followAdvice(t); ran != "" || len(left) > 0 {
		t.Errorf("want no advice: %s\n%+v", ran, left)
	}
}

// testUndo is also the control: the application does notice a grant that closes its topics.
func (c *securedCluster) testUndo(t *testing.T) {
	c.replaceACLs(t, c.listDocumentedACLs()...)
	err := c.connect(t, "app").ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr()
	if !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Fatalf("want the application locked out, got %v", err)
	}
	for line := range strings.Lines(readFile(t, "../../docs/kafka.md")) {
		if strings.Contains(line, "# Kafka 4 only") && !c.isKafka4() {
			continue
		}
		if tool, _, _ := strings.Cut(strings.TrimSpace(line), " "); strings.HasPrefix(tool, "kafka-") && strings.HasSuffix(tool, ".sh") {
			if out := c.paste(t, line); strings.Contains(line, "--list") && !strings.Contains(out, "User:kafka-oncall") {
				t.Errorf("the list lacks the bot's ACLs:\n%s", out)
			}
		}
	}
	c.awaitACLs(t, 0)
	c.startApplication(t)()
}

// listMixedACLs leave topic orders and group shop open. The prefix kafka- matches the name
// that check tries first.
func listMixedACLs() []*kadm.ACLBuilder {
	return []*kadm.ACLBuilder{
		allowUser("app").Topics("pay-").Operations(kadm.OpAll).ResourcePatternType(kadm.ACLPatternPrefixed),
		allowUser("other").Topics("kafka-").Groups("kafka-").Operations(kadm.OpRead).ResourcePatternType(kadm.ACLPatternPrefixed),
	}
}

func (c *securedCluster) testMixed(t *testing.T) {
	c.replaceACLs(t, append(listMixedACLs(),
		allowUser("other").Topics("audit").Groups("it's  $(echo x) `echo y`, \"z\"", "--cluster", " shop").Operations(kadm.OpRead),
		kadm.NewACLs().Deny("User:kafka-oncall").DenyHosts("*").Topics("secret").Operations(kadm.OpAll).ResourcePatternType(kadm.ACLPatternLiteral))...)
	ran, left := c.followAdvice(t)
	if strings.Contains(ran, "*") || strings.Contains(ran, " --cluster") || !strings.Contains(ran, "--topic pay-") || !strings.Contains(ran, "--group='--cluster'") {
		t.Errorf("want grants on the existing patterns alone:\n%s", ran)
	}
	if len(left) == 0 {
		t.Error("check passes a topic that is denied")
	}
	// kafka-acls.sh would trim " shop", and close the application's group.
	for _, r := range left {
		if !strings.HasSuffix(r.What, " topic secret") && !strings.HasSuffix(r.What, ` group " shop"`) {
			t.Errorf("still missing: %+v", r)
		}
	}
}

func (c *securedCluster) testClusterClosed(t *testing.T) {
	c.replaceACLs(t, append(listMixedACLs(), allowUser("other").Clusters().Topics("__consumer_offsets").Operations(kadm.OpDescribe))...)
	if ran, left := c.followAdvice(t); strings.Contains(ran, "*") || !strings.Contains(ran, "--cluster") || len(left) > 0 {
		t.Errorf("want the cluster granted, and no wildcard:\n%s\n%+v", ran, left)
	}
}

func (c *securedCluster) testClosed(t *testing.T) {
	c.replaceACLs(t, append(listMixedACLs(), allowUser("app").Topics("orders").Groups("shop").Operations(kadm.OpAll))...)
	ran, left := c.followAdvice(t)
	if !strings.Contains(ran, "--topic '*'") || strings.Contains(ran, "DescribeConfigs --group") != c.isKafka4() || len(left) > 0 {
		t.Errorf("want the wildcards that this version knows:\n%s\n%+v", ran, left)
	}
}

// securedCluster is a broker with an authorizer and a SASL listener at address. The lab's own
// listeners stay anonymous, which is a super user.
type securedCluster struct {
	*lab.Cluster
	tools        lab.Tools
	bot          *bot
	dir, address string
}

const loginModule = "org.apache.kafka.common.security.plain.PlainLoginModule required"

var applicationTopics = []string{"orders", "pay-in"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startSecuredCluster(t *testing.T, version string) *securedCluster {
	t.Helper()
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	must(t, err)
	t.Cleanup(slack.Close)
	c := &securedCluster{dir: t.TempDir()}
	c.bot = newBot(t, c.dir, slack)
	o := lab.Options{Version: version, Name: "acl", Dir: c.dir, Cache: labCache(), HeapMB: 300, OffsetsPartitions: 1, ScrapeInterval: 10 * time.Second}
	c.Cluster, c.address = up(t.Context(), t, o), freeAddr(t)
	c.tools, err = lab.InstallTools(t.Context(), o)
	must(t, err)
	for _, topic := range applicationTopics {
		must(t, c.CreateTopic(t.Context(), topic, 1, 1))
	}
	write(t, filepath.Join(c.dir, "password"), "pw")
	write(t, filepath.Join(c.dir, "admin.properties"),
		"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="+loginModule+` username="admin" password="pw";`)
	write(t, c.bot.config, strings.Replace(configFile(c.bot.addr, slack.URL, c.dir, []site{{c.Cluster, time.Minute}}),
		quoted(c.Info().Bootstrap)+"]", quoted(c.address)+"], sasl: {mechanism: PLAIN, username: kafka-oncall, password_file: password}", 1))
	c.addAuthorizer(t)
	return c
}

// addAuthorizer configures the authorizer and the SASL listener, for the broker's next start.
func (c *securedCluster) addAuthorizer(t *testing.T) {
	t.Helper()
	c.editProperties(t, func(text string) string {
		listener := "listeners=CLIENTS://" + c.address + ","
		return strings.NewReplacer("listeners=", listener, "protocol.map=", "protocol.map=CLIENTS:SASL_PLAINTEXT,").Replace(text) + `
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:admin
sasl.enabled.mechanisms=PLAIN
listener.name.clients.plain.sasl.jaas.config=` + loginModule + ` user_admin="pw" user_app="pw" user_kafka-oncall="pw";`
	})
}

// listDocumentedACLs are those of docs/kafka.md, without the optional ones.
func (c *securedCluster) listDocumentedACLs() []*kadm.ACLBuilder {
	onGroups := []kadm.ACLOperation{kadm.OpDescribe}
	if c.isKafka4() {
		onGroups = append(onGroups, kadm.OpDescribeConfigs)
	}

	return []*kadm.ACLBuilder{
		allowUser("kafka-oncall").Groups("*").Operations(onGroups...),
		allowUser("kafka-oncall").Topics("*").Clusters().Operations(kadm.OpDescribe, kadm.OpDescribeConfigs),
		allowUser("kafka-oncall").Topics("__consumer_offsets").Operations(kadm.OpRead),
	}
}

func (c *securedCluster) isKafka4() bool { return strings.HasPrefix(c.Info().Version, "4.") }

func (c *securedCluster) editProperties(t *testing.T, edit func(string) string) {
	t.Helper()
	path := filepath.Join(c.Info().Dir, "broker-1", "server.properties")
	text, err := os.ReadFile(path)
	must(t, err)
	write(t, path, edit(string(text)))
}

func (c *securedCluster) restart(t *testing.T, allowEveryone bool) {
	t.Helper()
	must(t, c.StopBroker(t.Context(), 1, syscall.SIGTERM))
	c.editProperties(t, func(text string) string {
		return fmt.Sprintf("%s\nallow.everyone.if.no.acl.found=%t", text, allowEveryone)
	})
	must(t, c.StartBroker(t.Context(), 1))
}

func (c *securedCluster) connect(t *testing.T, user string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.address), kgo.SASL(plain.Auth{User: user, Pass: "pw"}.AsMechanism()))...)
	must(t, err)
	t.Cleanup(cl.Close)
	return cl
}

func allowUser(name string) *kadm.ACLBuilder {
	return kadm.NewACLs().Allow("User:" + name).AllowHosts("*").ResourcePatternType(kadm.ACLPatternLiteral)
}

func matchAnyACL() *kadm.ACLBuilder {
	return kadm.NewACLs().AnyResource().Allow().AllowHosts().Deny().DenyHosts().Operations(kadm.OpAny).ResourcePatternType(kadm.ACLPatternAny)
}

func (c *securedCluster) replaceACLs(t *testing.T, acls ...*kadm.ACLBuilder) {
	t.Helper()
	admin := kadm.NewClient(c.connect(t, "admin"))
	_, err := admin.DeleteACLs(t.Context(), matchAnyACL())
	must(t, err)
	c.awaitACLs(t, 0)
	count := 0
	for _, acl := range acls {
		made, err := admin.CreateACLs(t.Context(), acl)
		must(t, err)
		count += len(made)
	}
	c.awaitACLs(t, count)
}

// awaitACLs waits until the broker has the controller's changes.
func (c *securedCluster) awaitACLs(t *testing.T, want int) {
	t.Helper()
	admin := kadm.NewClient(c.connect(t, "admin"))
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		results, err := admin.DescribeACLs(t.Context(), matchAnyACL())
		must(t, err)
		must(t, results[0].Err)
		if len(results[0].Described) == want {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("want %d ACLs: %+v", want, results[0].Described)
		}
	}
}

func (c *securedCluster) paste(t *testing.T, line string) string {
	t.Helper()
	t.Log(strings.TrimSpace(line))
	cmd := c.tools.Command(t.Context(), line, "BOOTSTRAP="+c.address)
	cmd.Dir = c.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// listFindings returns check's faults and warnings about Kafka.
func (c *securedCluster) listFindings(t *testing.T) []preflight.Result {
	t.Helper()
	return slices.DeleteFunc(runCheck(t.Context(), t, c.bot), func(r preflight.Result) bool { return r.About != "Brokers of acl" || r.State == preflight.Fine })
}

// followAdvice runs check's commands until it prints no new one. It returns them, and what
// check says in the end.
func (c *securedCluster) followAdvice(t *testing.T) (string, []preflight.Result) {
	t.Helper()
	defer c.startApplication(t)()
	var ran []string
	for {
		findings, before := c.listFindings(t), len(ran)
		for _, r := range findings {
			t.Logf("%s: %s. %s", r.State, r.What, r.Fix)
			for _, line := range r.Run {
				if !slices.Contains(ran, line) {
					c.paste(t, line)
					ran = append(ran, line)
				}
			}
		}
		if len(ran) == before {
			return strings.Join(ran, "\n"), findings
		}
	}
}

// startApplication exchanges records before it returns, five times a second, and once more
// in stop. Any error fails the test.
func (c *securedCluster) startApplication(t *testing.T) (stop func()) {
	t.Helper()
	cl := c.connect(t, "app", kgo.ConsumerGroup("shop"), kgo.ConsumeTopics(applicationTopics...), kgo.DisableAutoCommit(), kgo.FetchMaxWait(200*time.Millisecond))
	must(t, exchangeRecords(t.Context(), cl))
	stopping, done, rounds := make(chan struct{}), make(chan error), 1
	go func() {
		var err error
		for last := false; err == nil && !last; rounds++ {
			select {
			case <-stopping:
				last = true
			case <-time.After(200 * time.Millisecond):
			}
			err = exchangeRecords(t.Context(), cl)
		}
		done <- err
	}()
	return func() {
		close(stopping)
		if err := <-done; err != nil {
			t.Errorf("the application failed: %v", err)
		}
		t.Logf("the application produced, consumed and committed %d records", rounds*len(applicationTopics))
	}
}

func exchangeRecords(ctx context.Context, cl *kgo.Client) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, topic := range applicationTopics {
		sent := &kgo.Record{Topic: topic}
		if err := cl.ProduceSync(ctx, sent).FirstErr(); err != nil {
			return fmt.Errorf("producing to %s: %w", topic, err)
		}
		for arrived := false; !arrived; {
			fetches := cl.PollFetches(ctx)
			if err := fetches.Err(); err != nil {
				return fmt.Errorf("consuming: %w", err)
			}
			arrived = slices.ContainsFunc(fetches.Records(), func(r *kgo.Record) bool { return r.Topic == topic && r.Offset == sent.Offset })
		}
	}
	return cl.CommitUncommittedOffsets(ctx)
}
