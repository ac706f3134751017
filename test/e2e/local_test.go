//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// TestLocalPage gives `serve --local` only a broker's address, and kills a consumer. No alert tells the bot of that.
func TestLocalPage(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()

	cluster := up(ctx, t, lab.Options{Version: "4.4.0", Name: "local", Dir: t.TempDir(), HeapMB: 300})
	page := startLocalPage(ctx, t, cluster.Info().Bootstrap)
	page.await(ctx, "checks", `<b>Brokers of kafka:</b> 1 broker answers`)

	release, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		params := lab.Params{Release: release, Session: 10 * time.Second, Heartbeat: time.Second, MaxPoll: time.Minute}
		_, err := cluster.Run(ctx, "process-gone", params)
		ended <- err
	}()
	defer func() {
		close(release)
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()

	card := page.await(ctx, "fragment", `(?s)Group (\S+) lost a consumer.*?data-ts="([\d.]+)" data-action="more"`)
	group, cardTS := card[1], card[2]

	page.do(ctx, map[string]string{"Kind": "click", "TS": cardTS, "Button": "more"})
	page.await(ctx, "fragment", `(?s)Only visible to you.*All steps`)

	page.do(ctx, map[string]string{"Kind": "say", "Text": "/kafka-diagnose list"})
	page.await(ctx, "fragment", `(?s)Open incidents: 1.*Group `+regexp.QuoteMeta(group)+` lost a consumer`)
}

// localPage is the page of `serve --local`, as its script uses it.
type localPage struct {
	t   *testing.T
	url string
}

func startLocalPage(ctx context.Context, t *testing.T, bootstrap string) localPage {
	t.Helper()
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}

	var log screen
	process := exec.CommandContext(ctx, binary, "serve", "--local", "--listen", "127.0.0.1:0", "--bootstrap-server", bootstrap)
	process.Cancel = func() error { return process.Process.Signal(syscall.SIGTERM) }
	process.Stderr = &log

	greeting, err := process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = process.Wait() // the test's context has ended it
		t.Log(&log)
	})

	for lines := bufio.NewScanner(greeting); lines.Scan(); {
		if url := strings.TrimSpace(lines.Text()); strings.HasPrefix(url, "http://") {
			return localPage{t, url}
		}
	}

	t.Fatal("it printed no address of a page")
	return localPage{}
}

// await reads a part of the page at each change until a pattern matches, and returns the submatches.
func (p localPage) await(ctx context.Context, part, pattern string) []string {
	p.t.Helper()
	events, answer, err := websocket.DefaultDialer.DialContext(ctx, strings.Replace(p.url, "http", "ws", 1)+"events", nil)
	if err != nil {
		p.t.Fatal(err)
	}
	defer answer.Body.Close()
	defer events.Close()

	var shown string
	for {
		if _, _, err := events.ReadMessage(); err != nil { // the bot ends with the context
			p.t.Fatalf("%s never showed %s: %v\n%s", part, pattern, err, shown)
		}

		shown = p.request(ctx, http.MethodGet, part, nil)
		if match := regexp.MustCompile(pattern).FindStringSubmatch(shown); match != nil {
			return match
		}
	}
}

func (p localPage) do(ctx context.Context, action map[string]string) {
	p.t.Helper()
	action["Channel"] = slackdouble.DefaultChannel

	body, err := json.Marshal(action)
	if err != nil {
		p.t.Fatal(err)
	}
	p.request(ctx, http.MethodPost, "do", body)
}

func (p localPage) request(ctx context.Context, method, part string, body []byte) string {
	p.t.Helper()
	request, err := http.NewRequestWithContext(ctx, method, p.url+part, bytes.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("X-Slack-Double", "1")

	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	defer answer.Body.Close()

	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		p.t.Fatalf("%s: %s, %v: %s", part, answer.Status, err, text)
	}

	return string(text)
}
