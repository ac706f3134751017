//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// TestReadme follows docs/quick-start.md as it stands: to a first thread on the local page, then with Slack, then with
// Prometheus, then with Alertmanager. The program is built in this clone; the rest is typed where
// there is only busybox and the system's libraries.
func TestReadme(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	root := cleanRoot(t)
	c := up(ctx, t, lab.Options{Version: "4.4.0", Name: "readme", Dir: t.TempDir(), ScrapeInterval: time.Second, HeapMB: 300, RulesFile: joinShippedRules(t)})
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)

	b := &bot{t: t, addr: freeAddr(t)}
	own := strings.NewReplacer(
		"xoxb-…", slackdouble.DefaultBotToken, "xapp-…", slackdouble.DefaultAppToken, "C0123ABCD", slackdouble.DefaultChannel, "U0123ABCD", slackdouble.DefaultUser,
		"127.0.0.1:8080", b.addr, `":8080"`, b.addr, "localhost:9092", c.Info().Bootstrap, "kafka-prod", c.Info().Name,
		"http://localhost:9090", c.Info().Prometheus, "http://localhost:9093", c.Info().Alertmanager,
		"serve --local", "serve --local --listen "+freeAddr(t),
		"-o bin/", "-o "+root+"/root/bin/", "slack: {", "slack: {api_url: "+slack.URL+"/api/, ",
	)
	begun := time.Now()
	first, typed, _ := strings.Cut(readCommands(t, "On your own cluster, without Slack", own), "\n")
	build := exec.CommandContext(ctx, "sh", "-c", first)
	build.Dir = "../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", first, err, out)
	}
	tryLocalPage(ctx, t, root, typed)

	const setPath = "export PATH=\"$PWD/bin:$PATH\"\n"
	screen, shell := typeIn(t, root, setPath+readCommands(t, "With Kafka and Slack only", own))
	if err := errors.Join(c.ScrapeBot(b.addr), b.waitReady(ctx)); err != nil {
		t.Fatalf("the bot did not become ready: %v\n%s", err, screen)
	}
	wantNoWarning(t, screen)

	over, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		// Without metrics, only timers that lie far apart show which of them ran out.
		params := lab.Params{Release: over, Session: 10 * time.Second, Heartbeat: time.Second, MaxPoll: time.Minute}
		_, err := c.Run(ctx, "process-gone", params)
		ended <- err
	}()
	var cards []*slackdouble.Message
	found := func() bool {
		cards = slices.DeleteFunc(slack.Messages(slackdouble.DefaultChannel), func(m *slackdouble.Message) bool {
			return m.ThreadTS != "" || !names(m, diagnose.ProcessGone)
		})
		return len(cards) > 0
	}
	if err := slack.Wait(ctx, "the first verdict", found); err != nil {
		t.Fatalf("%v\n%s", err, screen)
	}
	t.Logf("the first verdict stood %s after the first command:\n%s", time.Since(begun).Round(time.Second), cards[0].Terminal())
	// The shipped alert joins the watcher's thread. Sent before the restart, it needs no second fault.
	if err := c.SetWebhook(ctx, "http://"+b.addr+"/webhook/alertmanager", ""); err != nil {
		t.Fatal(err)
	}
	// The card names the first of several, and the clients' own alert on rebalances may be that.
	err = slack.Wait(ctx, "the alert on that card", func() bool { return found() && strings.Contains(cards[0].Text, "KafkaGroup") })
	if err != nil || len(cards) != 1 {
		t.Errorf("%v, cards: %s\n%s", err, texts(cards), screen)
	}

	const again = setPath + "cd ~/kafka-oncall-config\n"
	wantNoWarning(t, typeToEnd(t, root, again+readCommands(t, "Add Prometheus", own)))

	files, checks, _ := strings.Cut(readCommands(t, "Add Alertmanager", own), "kafka-oncall check")
	typeToEnd(t, root, again+files)
	useShippedReceiver(ctx, t, c, b.addr, filepath.Join(root, "root/kafka-oncall-config/webhook-token"))
	_ = shell.Process.Kill() // the bot goes with it
	_ = shell.Wait()
	screen, _ = typeIn(t, root, again+"kafka-oncall serve --config config.yaml\n")
	if err := b.waitReady(ctx); err != nil {
		t.Fatalf("the bot did not become ready again: %v\n%s", err, screen)
	}
	wantNoWarning(t, typeToEnd(t, root, again+"kafka-oncall check"+checks))
	close(over)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// tryLocalPage starts `serve --local`, pastes the curl line that it prints, and reads the alert's card on the page.
func tryLocalPage(ctx context.Context, t *testing.T, root, typed string) {
	t.Helper()
	screen, shell := typeIn(t, root, typed)
	defer shell.Process.Kill() // the bot goes with it

	await := func(words string, read func() string) {
		for !strings.Contains(read(), words) {
			select {
			case <-time.After(200 * time.Millisecond):
			case <-ctx.Done():
				t.Fatalf("%q never came:\n%s", words, screen)
			}
		}
	}
	paste := func(command string) string {
		out, err := exec.CommandContext(ctx, "sh", "-c", command).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s\n%s", command, err, out, screen)
		}
		return string(out)
	}

	await("Ctrl-C", screen.String)
	page := regexp.MustCompile(`(?m)http://\S+/$`).FindString(screen.String())
	paste(regexp.MustCompile(`curl .*`).FindString(screen.String()))
	await("MyFirstAlert", func() string { return paste("curl -sf --noproxy '*' " + page + "fragment") })
}

func wantNoWarning(t *testing.T, s *screen) {
	t.Helper()
	t.Log(s)
	if said := s.String(); !strings.Contains(said, "Everything is fine") || strings.Contains(said, "(no series)") {
		t.Error("check should find everything fine, and list no rule without series")
	}
}

// joinShippedRules writes all shipped rules into one file, evaluated as often as the lab scrapes.
func joinShippedRules(t *testing.T) string {
	t.Helper()
	all := "groups:\n"
	for _, name := range []string{"bot", "brokers", "groups", "clients"} {
		_, groups, _ := strings.Cut(readFile(t, "../../deploy/prometheus/rules-"+name+".yaml"), "\ngroups:\n")
		all += strings.ReplaceAll(groups, "interval: 15s", "interval: 1s")
	}
	file := filepath.Join(t.TempDir(), "rules.yaml")
	write(t, file, all)
	return file
}

// useShippedReceiver gives the lab's Alertmanager the shipped routes, with short waits.
func useShippedReceiver(ctx context.Context, t *testing.T, c *lab.Cluster, addr, tokenFile string) {
	t.Helper()
	own := strings.NewReplacer("kafka-oncall:8080", addr, "/etc/alertmanager/kafka-oncall.token", tokenFile, "group_wait: 10s", "group_wait: 1s")
	write(t, filepath.Join(c.Info().Dir, "alertmanager.yml"), own.Replace(readFile(t, "../../deploy/alertmanager/receiver.yaml")))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.Info().Alertmanager+"/-/reload", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("Alertmanager refuses receiver.yaml: %s", resp.Status)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// cleanRoot is a root file system with busybox, a home, and the names that
// every machine knows.
func cleanRoot(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	script := `mkdir -p "$1/bin" "$1/etc" "$1/root" "$1/tmp" && cp "$(command -v busybox)" "$1/bin" && cp /etc/hosts "$1/etc" &&
		for tool in $(busybox --list); do [ "$tool" = busybox ] || ln -s busybox "$1/bin/$tool"; done`
	if out, err := exec.Command("sh", "-c", script, "sh", root).CombinedOutput(); err != nil {
		t.Fatalf("making a clean root: %v\n%s", err, out)
	}
	return root
}

// readCommands returns what a section of docs/quick-start.md has its reader type, with the reader's
// own values in the place of the examples.
func readCommands(t *testing.T, heading string, own *strings.Replacer) (typed string) {
	t.Helper()
	_, section, _ := strings.Cut(readFile(t, "../../docs/quick-start.md"), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	code := regexp.MustCompile("(?m)^ {4}(.+)$|(?s)```yaml\n(.*?)```")
	for _, m := range code.FindAllStringSubmatch(own.Replace(section), -1) {
		switch command, yaml := m[1], m[2]; {
		case command != "":
			typed += command + "\n"
		case strings.HasPrefix(yaml, " "):
			typed += "cat >> config.yaml <<'END'\n" + yaml + "END\n"
		default: // the whole file, or what replaces its first line
			typed += "touch config.yaml\nsed 1d config.yaml > rest\ncat - rest > config.yaml <<'END'\n" + yaml + "END\n"
		}
	}
	return typed
}

// typeToEnd types commands that end by themselves.
func typeToEnd(t *testing.T, root, typed string) *screen {
	t.Helper()
	s, shell := typeIn(t, root, typed)
	if err := shell.Wait(); err != nil {
		t.Errorf("%v\n%s", err, s)
	}
	return s
}

// typeIn gives the commands to a shell in the root; one that fails ends it.
func typeIn(t *testing.T, root, typed string) (*screen, *exec.Cmd) {
	t.Helper()
	s := &screen{}
	cmd := exec.Command("bwrap", "--bind", root, "/", "--dev", "/dev", "--proc", "/proc", "--unshare-pid", "--die-with-parent",
		"--ro-bind-try", "/lib", "/lib", "--ro-bind-try", "/lib64", "/lib64",
		"--clearenv", "--setenv", "PATH", "/bin", "--setenv", "HOME", "/root", "--chdir", "/root", "sh", "-ex")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(typed), s, s
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // the rest goes with it
		_ = cmd.Wait()
	})
	return s, cmd
}

// screen is what a shell has printed so far.
type screen struct {
	mu   sync.Mutex
	text bytes.Buffer
}

var _ io.Writer = (*screen)(nil)

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *screen) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}
