package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// localBot is a process of `serve --local`, as its user sees it.
type localBot struct {
	t       *testing.T
	process *exec.Cmd
	// output has both what it prints and what it logs.
	output                  *bufio.Scanner
	greeting, page, tempDir string
}

func startLocalBot(t *testing.T, env []string, flags ...string) *localBot {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 2*time.Minute) // ends every wait of a failing test
	t.Cleanup(cancel)

	b := &localBot{t: t, tempDir: t.TempDir()}
	b.process = exec.CommandContext(ctx, os.Args[0], append([]string{"serve", "--local", "--listen", "127.0.0.1:0"}, flags...)...)
	b.process.Env = append([]string{"AS_PROGRAM=1", "USER=zoë", "TMPDIR=" + b.tempDir}, env...)

	output, err := b.process.StdoutPipe()
	noError(t, err)
	b.process.Stderr = b.process.Stdout
	b.output = bufio.NewScanner(output)

	noError(t, b.process.Start())
	t.Cleanup(b.stop)

	b.greeting = b.readUntil("Ctrl-C")
	b.page = b.find(`(http://\S+/)\n`, b.greeting)
	return b
}

// stop expects a clean end, which leaves no file behind.
func (b *localBot) stop() {
	b.process.Process.Signal(syscall.SIGTERM)
	for b.output.Scan() {
		b.t.Log(b.output.Text())
	}

	err := b.process.Wait()
	if left, _ := os.ReadDir(b.tempDir); err != nil || len(left) > 0 {
		b.t.Errorf("it ended with %v, and left %v", err, left)
	}
}

func (b *localBot) readUntil(words string) (printed string) {
	b.t.Helper()
	for !strings.Contains(printed, words) {
		if !b.output.Scan() {
			b.t.Fatalf("it never printed %q:\n%s", words, printed)
		}
		printed += b.output.Text() + "\n"
	}
	return printed
}

func (b *localBot) find(pattern, text string) string {
	b.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		b.t.Fatalf("no %s in:\n%s", pattern, text)
	}
	return match[1]
}

// request posts if there is a body. A header is given as "Name: value".
func (b *localBot) request(url, body string, headers ...string) (status int, text string) {
	b.t.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}

	request, err := http.NewRequest(method, url, strings.NewReader(body))
	noError(b.t, err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	request.Host = request.Header.Get("Host")

	answer, err := http.DefaultClient.Do(request)
	noError(b.t, err)
	defer answer.Body.Close()

	data, err := io.ReadAll(answer.Body)
	noError(b.t, err)
	return answer.StatusCode, string(data)
}

func (b *localBot) webhookURL() string { return b.find(`- url: (\S+)`, b.greeting) }

func (b *localBot) sendAlert(webhook string, headers ...string) {
	b.t.Helper()
	if status, text := b.request(b.webhookURL(), webhook, headers...); status != http.StatusOK {
		b.t.Fatalf("%s: %d %s", webhook, status, text)
	}
}

const fromPage = "X-Slack-Double: 1"

// pageAction is what the page's script sends. Without a Kind, Text was typed.
type pageAction struct{ Kind, Channel, TS, Text, Button string }

func (b *localBot) do(action pageAction) {
	b.t.Helper()
	action.Channel = slackdouble.DefaultChannel
	body, err := json.Marshal(action)
	noError(b.t, err)

	if status, text := b.request(b.page+"do", string(body), fromPage); status != http.StatusOK {
		b.t.Fatalf("%+v: %d %s", action, status, text)
	}
}

// await reads a part of the page at each change, as its script does, until it has the words.
func (b *localBot) await(part, words string) (shown string) {
	b.t.Helper()
	events, answer, err := websocket.DefaultDialer.Dial(strings.Replace(b.page, "http", "ws", 1)+"events", nil)
	noError(b.t, err)
	defer answer.Body.Close()
	defer events.Close()

	for {
		if _, _, err := events.ReadMessage(); err != nil {
			b.t.Fatalf("%s never showed %q: %v\n%s", part, words, err, shown)
		}
		if _, shown = b.request(b.page+part, ""); strings.Contains(shown, words) {
			return shown
		}
	}
}
