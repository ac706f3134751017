package bench

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// process is the built bot beside its neighbours.
type process struct {
	cmd        *exec.Cmd
	addr       string
	token      string
	configFile string
	slack      *slackdouble.Server
	// profiles is the address of pprof.
	profiles string
}

// serve runs the built program against a Kafka and a Prometheus.
func serve(b *testing.B, bin, cluster string, bootstrap []string, prometheus string, settings ...string) *process {
	b.Helper()
	return serveWatching(b, bin, cluster, bootstrap, prometheus, append(settings, "watch: {interval: 2s, full: 4s}")...)
}

// serveWatching leaves the watcher's pace to the settings.
func serveWatching(b *testing.B, bin, cluster string, bootstrap []string, prometheus string, settings ...string) *process {
	b.Helper()
	dir := b.TempDir()
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(slack.Close)
	p := &process{slack: slack, addr: freeAddr(b), profiles: freeAddr(b), token: rand.Text()}
	if err := os.WriteFile(filepath.Join(dir, "api.token"), []byte(p.token), 0o600); err != nil {
		b.Fatal(err)
	}
	config := fmt.Sprintf(`listen: %s
store: %s/bot.db
channel: %s
call: {who: [%s]}
slack: {api_url: %s/api/}
api: {bearer_token_files: [api.token]}
clusters:
  - name: %s
    kafka: {bootstrap_servers: ["%s"]}
    prometheus: {url: %q}
    %s
`, p.addr, dir, slackdouble.DefaultChannel, slackdouble.DefaultUser, slack.URL, cluster, strings.Join(bootstrap, `", "`), prometheus, strings.Join(settings, "\n    "))
	file := filepath.Join(dir, "config.yaml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		b.Fatal(err)
	}
	p.configFile = file
	p.cmd = exec.Command(bin, "serve", "--config", file, "--pprof", p.profiles)
	p.cmd.Env = append(os.Environ(), "SLACK_BOT_TOKEN="+slackdouble.DefaultBotToken, "SLACK_APP_TOKEN="+slackdouble.DefaultAppToken)
	p.cmd.Stderr = os.Stderr
	if os.Getenv("KAFKA_ONCALL_BENCH_LOG") == "" {
		p.cmd.Stderr = nil
	}
	if err := p.cmd.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { stop(p.cmd) })
	await(b, "readiness", func() bool {
		resp, err := http.Get("http://" + p.addr + "/-/ready")
		if err != nil {
			return false
		}
		_ = resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	})
	return p
}

// stop asks a process to end, and ends it when it does not within ten seconds.
func stop(cmd *exec.Cmd) {
	_ = cmd.Process.Signal(syscall.SIGTERM)
	kill := time.AfterFunc(10*time.Second, func() { _ = cmd.Process.Kill() })
	_ = cmd.Wait()
	kill.Stop()
}

// build makes the program once for all figures, unless KAFKA_ONCALL_BINARY names one.
func build(b *testing.B) string {
	if prebuilt := findPrebuilt(b, "KAFKA_ONCALL_BINARY"); prebuilt != "" {
		return prebuilt
	}

	bin := filepath.Join(b.TempDir(), "kafka-oncall")
	if out, err := exec.CommandContext(b.Context(), "go", "build", "-o", bin, "../../cmd/kafka-oncall").CombinedOutput(); err != nil {
		b.Fatalf("building the bot: %v\n%s", err, out)
	}
	return bin
}

// findPrebuilt returns the program that an environment variable names, if it is set.
func findPrebuilt(b *testing.B, variable string) string {
	path := os.Getenv(variable)
	if path == "" {
		return ""
	}

	if _, err := exec.LookPath(path); err != nil || !filepath.IsAbs(path) {
		b.Fatalf("%s is %q: give the absolute path of a built kafka-oncall", variable, path)
	}
	return path
}

// listen opens a port on loopback until the benchmark ends.
func listen(b *testing.B) (ln net.Listener, port int) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = ln.Close() })

	return ln, ln.Addr().(*net.TCPAddr).Port
}

func freeAddr(b *testing.B) string {
	ln, _ := listen(b)
	defer ln.Close()
	return ln.Addr().String()
}

func await(b *testing.B, what string, cond func() bool) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.Context(), 3*time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-ctx.Done():
			b.Fatalf("waited three minutes for %s", what)
		case <-tick.C:
		}
	}
}

// metric reads one value from the bot's own metrics page; 0 if it is not there.
func (p *process) metric(b *testing.B, pattern string) float64 {
	resp, err := http.Get("http://" + p.addr + "/metrics")
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	var page bytes.Buffer
	if _, err := page.ReadFrom(resp.Body); err != nil {
		b.Fatal(err)
	}
	m := regexp.MustCompile(`(?m)^` + pattern + ` (\S+)$`).FindStringSubmatch(page.String())
	if m == nil {
		return 0
	}
	v, err := strconv.ParseFloat(m[1], 64)
	if err != nil {
		b.Fatal(err)
	}
	return v
}

// mostMB is the most memory that it ever had.
func (p *process) mostMB(b *testing.B) float64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		b.Fatal(err)
	}
	m := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindStringSubmatch(string(text))
	if m == nil {
		b.Fatal("the kernel gives no VmHWM")
	}
	kb, _ := strconv.ParseFloat(m[1], 64)
	return kb / 1024
}
