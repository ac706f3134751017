//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// Nothing is told twice, and nothing is lost.

// Two Alertmanagers send an alert each as soon as the receiver has failed
// for a while, since neither hears from the other that it was delivered.
func TestTwoAlertmanagersGiveOneThread(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	slack, b := lonely(t, "", nil)
	b.start(ctx)
	var well atomic.Bool
	way := proxy(t, "http://"+b.addr, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if !well.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		next.ServeHTTP(w, r)
	})
	first, second := freeAddr(t), freeAddr(t)
	pair := []string{
		startAlertmanager(ctx, t, way, "--cluster.listen-address="+first, "--cluster.peer="+second, "--cluster.peer-timeout=2s", "--cluster.settle-timeout=2s"),
		startAlertmanager(ctx, t, way, "--cluster.listen-address="+second, "--cluster.peer="+first, "--cluster.peer-timeout=2s", "--cluster.settle-timeout=2s"),
	}
	for _, am := range pair {
		fire(ctx, t, "http://"+am, "orders")
	}
	time.AfterFunc(5*time.Second, func() { well.Store(true) })
	decided := func(what string) int {
		log, err := os.ReadFile(b.log)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Count(string(log), `msg="alert decided" decision=`+what)
	}
	for decided("") < 2 && ctx.Err() == nil {
		time.Sleep(100 * time.Millisecond)
	}
	if err := slack.Wait(ctx, "the thread", func() bool { return len(slack.Messages(slackdouble.DefaultChannel)) > 0 }); err != nil {
		t.Fatalf("%v\n%s", err, b.tail())
	}
	if all, opened, cards := decided(""), decided("opened"), len(slack.Messages(slackdouble.DefaultChannel)); all < 2 || opened != 1 || cards != 1 {
		t.Errorf("%d deliveries opened %d incidents with %d messages in the channel", all, opened, cards)
	}
}

// The bot is killed again and again while Slack takes its time with a
// message: before Slack has it, and before the bot hears that Slack has it.
func TestKilledWhilePosting(t *testing.T) {
	t.Parallel()
	kills := 10
	if rounds() > 1 {
		kills = 200
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute+time.Duration(kills)*15*time.Second)
	defer cancel()
	var latency atomic.Int64
	posting := make(chan struct{}, 1)
	slack, b := lonely(t, "max_new_threads: 1000", func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/chat.postMessage") {
			next.ServeHTTP(w, r)
			return
		}
		// What was sent arrives, whatever becomes of the sender.
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		r = r.WithContext(ctx)
		r.Body = io.NopCloser(bytes.NewReader(body))
		select {
		case posting <- struct{}{}:
		default:
		}
		half := time.Duration(latency.Load()) / 2
		time.Sleep(half)
		next.ServeHTTP(w, r)
		time.Sleep(half)
	})
	b.start(ctx)
	for i := range kills {
		took := []time.Duration{400 * time.Millisecond, time.Second, 3 * time.Second}[i%3]
		latency.Store(int64(took))
		b.alert(ctx, i, true)
		select {
		case <-posting: // that of an earlier moment
		default:
		}
		select {
		case <-posting:
		case <-ctx.Done():
			t.Fatalf("nothing was posted before kill %d\n%s", i, b.tail())
		}
		time.Sleep(took * time.Duration(i/3%4) / 4)
		b.stop(syscall.SIGKILL)
		b.start(ctx)
	}
	latency.Store(0)
	for i := range kills {
		b.alert(ctx, i, false)
	}
	threads := func(i int) (out []*slackdouble.Message) {
		for _, m := range slack.Messages(slackdouble.DefaultChannel) {
			if strings.Contains(m.Text, groupName(i)) && !strings.Contains(m.Text, " over. First: ") {
				out = append(out, m)
			}
		}
		return out
	}
	for i := range kills {
		err := slack.Wait(ctx, "the end of "+groupName(i), func() bool {
			return slices.ContainsFunc(threads(i), hasEnded)
		})
		if err != nil {
			t.Errorf("lost: %v", err)
			continue
		}
		if cards := threads(i); len(cards) != 1 {
			t.Errorf("%s has %d threads", groupName(i), len(cards))
		} else if n := countEndReplies(slack, cards[0]); n > 0 {
			t.Errorf("%s has %d replies about its end, though nobody was mentioned or has acted", groupName(i), n)
		}
	}
	// A second copy would be taken away after a minute, so what is left proves nothing.
	posted := map[string]bool{}
	for _, e := range slack.Journal(0) {
		if e.Kind != slackdouble.Posted {
			continue
		}
		id := fmt.Sprint(e.Message.Metadata["event_payload"])
		if posted[id] {
			t.Errorf("posted twice: %s %s", id, e.Message.Text)
		}
		posted[id] = true
	}
	if t.Failed() {
		t.Logf("log: %s", b.tail())
	}
}

// hasEnded reports whether a card says that it is over. These cards get no first reply, which would only repeat them.
func hasEnded(card *slackdouble.Message) bool {
	return strings.Contains(card.Text, " Over. ")
}

func countEndReplies(slack *slackdouble.Server, card *slackdouble.Message) (n int) {
	for _, m := range slack.Thread(card.Channel, card.TS)[1:] {
		if strings.HasPrefix(m.Text, "Over") {
			n++
		}
	}
	return n
}

func groupName(i int) string { return fmt.Sprintf("orders-%03d", i) }

// alert posts what Alertmanager would, and wants it taken.
func (b *bot) alert(ctx context.Context, i int, firing bool) {
	b.t.Helper()
	if code, err := b.post(ctx, i, firing); err != nil || code != http.StatusOK {
		b.t.Fatalf("the webhook answered %d, %v", code, err)
	}
}

func (b *bot) post(ctx context.Context, i int, firing bool) (int, error) {
	status, end := "firing", "0001-01-01T00:00:00Z"
	if !firing {
		status, end = "resolved", time.Now().UTC().Format(time.RFC3339Nano)
	}
	body := fmt.Sprintf(`{"version":"4","groupKey":"%d","status":%q,"alerts":[{"status":%q,"startsAt":"2026-01-01T00:00:00Z","endsAt":%q,
"labels":{"alertname":"ConsumerLag","cluster":"prod","consumergroup":%q,"severity":"warning"}}]}`, i, status, status, end, groupName(i))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+b.addr+"/webhook/alertmanager", strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Authorization", "Bearer "+webhookToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	resp.Body.Close()
	return resp.StatusCode, nil
}

// lonely is a bot with a cluster that has neither groups nor metrics. What it says to Slack
// goes through way, if that is set.
func lonely(t *testing.T, config string, way func(http.ResponseWriter, *http.Request, http.Handler)) (*slackdouble.Server, *bot) {
	t.Helper()
	limits := slackdouble.DefaultLimits()
	limits.PerMinute[slackdouble.Tier1] = 1000 // sockets: it is started more often than in life
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{Limits: &limits})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(kafka.Close)
	api := slack.URL
	if way != nil {
		api = proxy(t, slack.URL, way)
	}
	dir := t.TempDir()
	b := newBot(t, dir, slack)
	write(t, b.config, fmt.Sprintf(`listen: %s
log: {format: text}
webhook: {bearer_token_files: [webhook.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %s/api/}
channel: %s
store: %s/bot.db
clusters: [{name: prod, budget: 1s, kafka: {bootstrap_servers: [%q]}, prometheus: {url: "http://%s"}}]
%s
`, b.addr, api, slackdouble.DefaultChannel, dir, kafka.ListenAddrs()[0], freeAddr(t), config))
	return slack, b
}

// proxy stands before a server and lets way decide about each request.
func proxy(t *testing.T, before string, way func(http.ResponseWriter, *http.Request, http.Handler)) string {
	t.Helper()
	to, err := url.Parse(before)
	if err != nil {
		t.Fatal(err)
	}
	next := httputil.NewSingleHostReverseProxy(to)
	next.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { way(w, r, next) }))
	t.Cleanup(s.Close)
	return s.URL
}
