//go:build e2e && lab

package e2e

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const mention = "<@" + slackdouble.DefaultUser + ">"

// liveStage is three brokers and a process with Java clients.
type liveStage struct {
	*lab.Cluster
	client *kgo.Client
	admin  *kadm.Client
	// front is the clients' way to the brokers, which replicate without it.
	front    *lab.Proxy
	commands io.Writer
}

func newStage(t *testing.T) *liveStage {
	t.Helper()
	s := &liveStage{Cluster: up(t.Context(), t, lab.Options{
		Version: "4.4.0", Brokers: 3, Name: "watching", Dir: t.ArtifactDir(), ScrapeInterval: 5 * time.Minute, NoOwnScrapes: true,
		Set: []lab.Setting{
			{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
			{Key: "allow.everyone.if.no.acl.found", Value: "true"},
			{Key: "share.coordinator.state.topic.num.partitions", Value: "3"},
		},
	})}
	var err error
	s.client, err = kgo.NewClient(kgo.SeedBrokers(strings.Split(s.Info().Bootstrap, ",")...), kgo.ProducerBatchCompression(kgo.NoCompression()))
	must(t, err)
	t.Cleanup(s.client.Close)
	s.admin, s.front = kadm.NewClient(s.client), s.openProxy(t)
	pom, err := os.ReadFile("testdata/watching/pom.xml")
	must(t, err)
	source, err := os.ReadFile("testdata/watching/Groups.java")
	must(t, err)
	java, err := s.BuildJava(t.Context(), pom, source)
	must(t, err)
	_, s.commands, err = s.StartProgram("groups", java.With("Groups", s.front.Bootstrap(), t.TempDir()))
	must(t, err)
	return s
}

func (s *liveStage) openProxy(t *testing.T) *lab.Proxy {
	t.Helper()
	p, err := s.OpenProxy(0)
	must(t, err)
	t.Cleanup(func() { _ = p.Close() })
	return p
}

// startGroup starts a group that reads from every broker, and numbers its name so that it gets this coordinator.
func (s *liveStage) startGroup(t *testing.T, protocol, name string, coordinator int32) string {
	t.Helper()
	for n, deadline := 10, time.Now().Add(time.Minute); time.Now().Before(deadline); n++ {
		group := fmt.Sprintf("%s-%d", name, n)
		if found := s.admin.FindGroupCoordinators(t.Context(), group)[group]; found.Err == nil && found.NodeID == coordinator {
			must(t, s.CreateTopic(t.Context(), group+"-in", 3, 3))
			s.tell(t, protocol, group)
			return group
		}
	}
	t.Fatalf("broker %d coordinates no group", coordinator)
	return ""
}

// tell sends a command of Groups.java.
func (s *liveStage) tell(t *testing.T, command string, groups ...string) {
	t.Helper()
	for _, g := range groups {
		_, err := fmt.Fprintln(s.commands, command, g)
		must(t, err)
	}
}

// deny takes from one host what everybody else keeps.
func (s *liveStage) deny(t *testing.T, host net.IP, op kadm.ACLOperation, on *kadm.ACLBuilder) {
	t.Helper()
	allowed := *on
	for _, acl := range []*kadm.ACLBuilder{
		allowed.Allow("User:*").AllowHosts("*").Operations(kadm.OpAll),
		on.Deny("User:*").DenyHosts(host.String()).Operations(op),
	} {
		results, err := s.admin.CreateACLs(t.Context(), acl.ResourcePatternType(kadm.ACLPatternLiteral))
		must(t, err)
		for _, r := range results {
			must(t, r.Err)
		}
	}
}

// buildSkewed builds the bot with a time.Now that is off by minutes. A Go program reads the clock
// without libc, so libfaketime can't do that.
func buildSkewed(t *testing.T, minutes int) string {
	t.Helper()
	root, err := exec.Command("go", "env", "GOROOT").Output()
	must(t, err)
	original, dir := filepath.Join(strings.TrimSpace(string(root)), "src", "time", "time.go"), t.TempDir()
	source, err := os.ReadFile(original)
	must(t, err)
	const reading = "sec, nsec, mono := runtimeNow()\n"
	before, after, found := strings.Cut(string(source), reading)
	if !found {
		t.Fatalf("%s reads the clock in another way", original)
	}
	// The linker sets the amount, so that both directions share what is compiled.
	write(t, filepath.Join(dir, "time.go"), before+reading+"sec += int64(skew / Second)\n"+after+"var skewText string\nvar skew, _ = ParseDuration(skewText)\n")
	write(t, filepath.Join(dir, "overlay.json"), fmt.Sprintf(`{"Replace": {%q: %q}}`, original, filepath.Join(dir, "time.go")))
	binary := filepath.Join(dir, "kafka-oncall")
	out, err := exec.Command("go", "build", "-overlay", filepath.Join(dir, "overlay.json"),
		"-ldflags", fmt.Sprintf("-X time.skewText=%dm", minutes), "-o", binary, "../../cmd/kafka-oncall").CombinedOutput()
	if err != nil {
		t.Fatalf("building the bot: %v\n%s", err, out)
	}
	return binary
}

// watcher is `serve` with Kafka and Slack only, and with a workspace and a way to the brokers of its own.
type watcher struct {
	*bot
	name  string
	slack *slackdouble.Server
	proxy *lab.Proxy
	// skippedThread has cards that findCard passes over.
	skippedThread string
}

// newWatcher configures one. Without a proxy it connects directly.
func (s *liveStage) newWatcher(t *testing.T, name string, proxy *lab.Proxy) *watcher {
	t.Helper()
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	must(t, err)
	t.Cleanup(slack.Close)
	dir, bootstrap := filepath.Join(t.ArtifactDir(), strings.ReplaceAll(name, " ", "-")), s.Info().Bootstrap
	must(t, os.Mkdir(dir, 0o700))
	if proxy != nil {
		bootstrap = proxy.Bootstrap()
	}
	w := &watcher{bot: newBot(t, dir, slack), name: name, slack: slack, proxy: proxy}
	write(t, w.config, fmt.Sprintf(`listen: %s
log: {level: debug, format: text}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %s/api/}
channel: %s
call: {who: [%s]}
store: %s/bot.db
clusters: [{name: prod, kafka: {bootstrap_servers: [%s]}, watch: {open_threads: true}}]
`, w.addr, slack.URL, slackdouble.DefaultChannel, slackdouble.DefaultUser, dir, quoted(bootstrap)))
	t.Cleanup(func() {
		w.stop(syscall.SIGTERM)
		var channel strings.Builder
		teller := slack.Teller(160)
		for _, e := range slack.Journal(0) {
			if text := teller.Tell(e); text != "" {
				fmt.Fprintln(&channel, text)
			}
		}
		write(t, filepath.Join(dir, "channel.txt"), channel.String())
		wrong := slices.DeleteFunc(slack.Audit(), func(v string) bool { return strings.HasSuffix(v, "the text mentions "+mention) })
		if len(wrong) > 0 {
			t.Errorf("%s: Slack would not have liked: %s", name, wrong)
		}
	})
	return w
}

// card is one version of a thread's first message.
type card struct {
	at           time.Time
	thread       string
	title, whole string
}

func (c card) says(words ...string) bool {
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(strings.ToLower(c.whole), strings.ToLower(w)) })
}

// read returns every version of every card, and the cards as they stood when somebody was mentioned.
func (w *watcher) read() (cards, mentions []card) {
	latest := map[string]card{}
	for _, e := range w.slack.Journal(0) {
		if e.Kind != slackdouble.Posted && e.Kind != slackdouble.Edited {
			continue
		}
		thread := e.Message.ThreadTS
		if thread == "" {
			thread = e.Message.TS
			title, _, _ := strings.Cut(e.Message.Terminal(), "\n")
			latest[thread] = card{e.At, thread, title, e.Message.Terminal()}
			cards = append(cards, latest[thread])
		}
		if e.Kind == slackdouble.Posted && strings.Contains(e.Message.Text, mention) {
			c := latest[thread]
			c.at = e.At
			mentions = append(mentions, c)
		}
	}
	return cards, mentions
}

// findCard returns the first card with all the words; if mentioned, only in a thread with a mention.
func (w *watcher) findCard(mentioned bool, words ...string) (card, bool) {
	cards, mentions := w.read()
	for _, c := range cards {
		if c.thread == w.skippedThread {
			continue
		}
		if c.says(words...) && (!mentioned || slices.ContainsFunc(mentions, func(m card) bool { return m.thread == c.thread })) {
			return c, true
		}
	}
	return card{}, false
}

// wantCard waits for a card with all the words, which must come after since and within the limit.
// One that says "Act now" must have a mention.
func (w *watcher) wantCard(t *testing.T, since time.Time, limit time.Duration, words ...string) card {
	t.Helper()
	var c card
	found := false
	ctx, cancel := context.WithDeadline(t.Context(), since.Add(limit+5*time.Second))
	defer cancel()
	_ = w.slack.Wait(ctx, "the card", func() bool { // found tells
		c, found = w.findCard(slices.Contains(words, actNow), words...)
		return found
	})
	switch took := c.at.Sub(since).Round(time.Second); {
	case !found:
		t.Errorf("%s: no card says %q within %s", w.name, words, limit)
	case took < 0 || took > limit:
		t.Errorf("%s: %q after %s, want it within %s", w.name, c.title, took, limit)
	default:
		t.Logf("%s: %q after %s: %s", w.name, words, took, c.title)
	}
	return c
}

// wantAnswer asks a question, and waits for a message with the words.
func (w *watcher) wantAnswer(t *testing.T, question, words string) {
	t.Helper()
	_, err := w.slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+question)
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := w.slack.Wait(ctx, words, func() bool {
		return slices.ContainsFunc(w.slack.Journal(0), func(e slackdouble.Entry) bool {
			return e.Message != nil && strings.Contains(e.Message.Terminal(), words)
		})
	}); err != nil {
		t.Errorf("%s: %v", w.name, err)
	}
}

// wantNoCard fails for a card whose title has the word; "" is any card.
func (w *watcher) wantNoCard(t *testing.T, word string) {
	t.Helper()
	cards, _ := w.read()
	if i := slices.IndexFunc(cards, func(c card) bool { return strings.Contains(c.title, word) }); i >= 0 {
		t.Errorf("%s: a card that nobody needs:\n%s", w.name, cards[i].whole)
	}
}

// wantMentionsOnly fails for a mention in any thread but those of the cards.
func (w *watcher) wantMentionsOnly(t *testing.T, outages ...card) {
	t.Helper()
	_, mentions := w.read()
	for _, m := range mentions {
		if !slices.ContainsFunc(outages, func(c card) bool { return c.thread == m.thread }) {
			t.Errorf("%s: a false mention at %s:\n%s", w.name, m.at.Format(time.TimeOnly), m.whole)
		}
	}
}
