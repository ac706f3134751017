//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// TestReadme follows docs/setup.md as it stands, up to the first verdict in a
// thread. The program is built in this clone; the rest is typed where there is only
// busybox and the system's libraries.
func TestReadme(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	root := cleanRoot(t)
	c := up(ctx, t, lab.Options{
		Version: "4.4.0", Name: "readme", Dir: t.TempDir(), ScrapeInterval: time.Second, HeapMB: 300,
		RulesFile: "../deploy/prometheus/rules-bot.yaml",
	})
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)

	b := &bot{t: t, addr: freeAddr(t)}
	typed, later := commands(t, map[string]string{
		"xoxb-…": slackdouble.DefaultBotToken, "xapp-…": slackdouble.DefaultAppToken, "C0123ABCD": slackdouble.DefaultChannel,
		`":8080"`: b.addr, "localhost:9092": c.Info().Bootstrap, "http://localhost:9090": c.Info().Prometheus, "http://localhost:9093": c.Info().Alertmanager, "kafka-prod": c.Info().Name,
		"-o bin/":  "-o " + root + "/root/bin/",
		"slack: {": "slack: {api_url: " + slack.URL + "/api/, ",
	})
	begun := time.Now()
	first, typed, _ := strings.Cut(typed, "\n")
	build := exec.CommandContext(ctx, "sh", "-c", first)
	build.Dir = ".."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", first, err, out)
	}
	screen, _ := typeIn(t, root, typed)
	if err := b.waitReady(ctx); err != nil {
		t.Fatalf("the bot did not become ready: %v\n%s", err, screen)
	}
	secret, err := os.ReadFile(filepath.Join(root, "root/kafka-oncall-config/webhook-token"))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.ScrapeBot(b.addr); err != nil {
		t.Fatal(err)
	}
	if err := c.SetWebhook(ctx, "http://"+b.addr+"/webhook/alertmanager", strings.TrimSpace(string(secret))); err != nil {
		t.Fatal(err)
	}
	if out, shell := typeIn(t, root, "export PATH=\"$PWD/bin:$PATH\"\ncd ~/kafka-oncall-config\n"+later); shell.Wait() != nil {
		t.Errorf("what is typed beside the running bot failed:\n%s", out)
	}

	over, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		_, err := c.Run(ctx, "process-gone", lab.Params{Release: over})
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
		t.Errorf("%v\n%s", err, screen)
	}
	t.Logf("the first verdict stood %s after the first command", time.Since(begun).Round(time.Second))
	// The watcher is first, and the shipped alert joins its thread.
	err = slack.Wait(ctx, "the alert on that card", func() bool { return found() && strings.Contains(cards[0].Text, "KafkaGroupMemberLost") })
	if err != nil || len(cards) != 1 {
		t.Errorf("%v, cards: %s\n%s", err, texts(cards), screen)
	}
	close(over)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// cleanRoot is a root file system with busybox, a home, and the names that
// every machine knows.
func cleanRoot(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	script := `mkdir -p "$1/bin" "$1/etc" "$1/root" && cp "$(command -v busybox)" "$1/bin" && cp /etc/hosts "$1/etc" &&
		for tool in $(busybox --list); do [ "$tool" = busybox ] || ln -s busybox "$1/bin/$tool"; done`
	if out, err := exec.Command("sh", "-c", script, "sh", root).CombinedOutput(); err != nil {
		t.Fatalf("making a clean root: %v\n%s", err, out)
	}
	return root
}

// commands are what docs/setup.md has its reader type, with the reader's own
// values in the place of the examples: up to the running bot, and beside it.
func commands(t *testing.T, own map[string]string) (first, later string) {
	t.Helper()
	text, err := os.ReadFile("../docs/setup.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "# Set it up\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for example, value := range own {
		section = strings.ReplaceAll(section, example, value)
	}
	// A line of code, code within a step, or the file.
	code := regexp.MustCompile("(?m)^ {4,}(.+)$|`((?:kafka-oncall|echo|head) [^`]+)`|(?s)```yaml\n(.*?)```")
	for _, m := range code.FindAllStringSubmatch(section, -1) {
		line := m[1] + m[2]
		switch {
		case m[3] != "":
			line = "cat > config.yaml <<'END'\n" + m[3] + "END"
		case strings.HasPrefix(line, "kafka-oncall check --config"):
			line += " || [ $? = 1 ]" // it misses what the steps after it bring
		}
		if strings.Contains(first, "kafka-oncall serve") {
			later += line + "\n"
		} else {
			first += line + "\n"
		}
	}
	return first, later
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
