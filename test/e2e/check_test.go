//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// TestCheck takes rights away from the bot on a real broker, and grants them again with the
// very commands that `check` prints. Then a test alert goes the whole way.
func TestCheck(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)
	dir := t.TempDir()
	b := newBot(t, dir, slack)
	c := up(ctx, t, lab.Options{
		Version: "4.4.0", Name: "check", Dir: dir, HeapMB: 300, WebhookURL: "http://" + b.addr + "/webhook/alertmanager", WebhookToken: webhookToken,
		Set: []lab.Setting{
			{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
			{Key: "allow.everyone.if.no.acl.found", Value: "true"},
		},
	})
	config := configFile(b.addr, slack.URL, dir, []site{{c, time.Minute}})
	write(t, b.config, strings.Replace(config, "clusters:", "alertmanager: {url: \""+c.Info().Alertmanager+"\"}\nclusters:", 1))
	restrict(ctx, t, c.Info().Bootstrap)
	tools, err := lab.InstallTools(ctx, lab.Options{Version: c.Info().Version, Dir: dir, Cache: labCache()})
	if err != nil {
		t.Fatal(err)
	}

	faults := settled(ctx, t, b, 4)
	if len(faults) != 4 {
		t.Errorf("want 4 missing rights: %+v", faults)
	}
	for _, f := range faults {
		if len(f.Run) != 1 || !strings.HasPrefix(f.Run[0], "kafka-acls.sh ") {
			t.Fatalf("no command grants it: %+v", f)
		}
		if out, err := tools.Command(ctx, f.Run[0]).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", f.Run[0], err, out)
		}
	}
	b.start(ctx)
	if faults := settled(ctx, t, b, 0); len(faults) > 0 {
		t.Errorf("still wrong: %+v", faults)
	}
	if out, err := exec.CommandContext(ctx, b.binary, "test-alert", "--config", b.config).CombinedOutput(); err != nil || !strings.Contains(string(out), "✓ Slack: showed the thread") {
		t.Errorf("%v\n%s\n%s", err, out, b.tail())
	}
}

// restrict leaves everybody, the bot included, without four rights: others have them, or
// they have others.
func restrict(ctx context.Context, t *testing.T, bootstrap string) {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(bootstrap, ",")...))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for _, acl := range []*kadm.ACLBuilder{
		kadm.NewACLs().Allow("User:somebody").AllowHosts("*").Topics("__consumer_offsets").Operations(kadm.OpRead),
		kadm.NewACLs().Allow("User:ANONYMOUS").AllowHosts("*").Groups("*").Operations(kadm.OpDescribe),
		kadm.NewACLs().Allow("User:ANONYMOUS").AllowHosts("*").Clusters().Operations(kadm.OpClusterAction, kadm.OpAlter),
	} {
		made, err := kadm.NewClient(cl).CreateACLs(ctx, acl.ResourcePatternType(kadm.ACLPatternLiteral))
		for _, r := range made {
			err = errors.Join(err, r.Err)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// settled checks until only the wanted number of faults is left: in a new cluster's first minute
// Prometheus has yet to scrape the brokers and to find its Alertmanager, and check says so.
func settled(ctx context.Context, t *testing.T, b *bot, want int) []preflight.Result {
	t.Helper()
	for end := time.Now().Add(75 * time.Second); ; time.Sleep(3 * time.Second) {
		faults := slices.DeleteFunc(runCheck(ctx, t, b), func(r preflight.Result) bool { return r.State != preflight.Fault })
		if len(faults) == want || time.Now().After(end) {
			return faults
		}
	}
}

func runCheck(ctx context.Context, t *testing.T, b *bot) []preflight.Result {
	t.Helper()
	out, err := exec.CommandContext(ctx, b.binary, "check", "--config", b.config, "-o", "json").Output()
	var report struct{ Results []preflight.Result }
	if json.Unmarshal(out, &report) != nil {
		t.Fatalf("check: %v\n%s", err, out)
	}
	return report.Results
}
