package service

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/markedlogs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// markedTrace is how a sink fails on a customer's record.
const markedTrace = "org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask due to unrecoverable exception.\n" +
	"\tat org.apache.kafka.connect.runtime.WorkerSinkTask.deliverMessages(WorkerSinkTask.java:636)\n" +
	"Caused by: java.lang.IllegalStateException: no tariff for Anna " + markedlogs.Marker + "\n"

// markedSources stands in for Kafka Connect, which has a failed task, and for Loki, which has one log.
type markedSources struct {
	mu  sync.Mutex
	log string
}

func (s *markedSources) setLog(log string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log = log
}

func (s *markedSources) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Connection", "close") // fake time stands while a connection is open

	switch r.URL.Path {
	case "/connectors":
		fmt.Fprintf(w, `{"s3": {"status": {"type": "sink", "connector": {"state": "RUNNING"},
			"tasks": [{"id": 0, "state": "FAILED", "worker_id": "w1:8083", "trace": %q}]}}}`, markedTrace)
	case "/loki/api/v1/query_range":
		end, _ := strconv.ParseInt(r.FormValue("end"), 10, 64)
		values, _ := json.Marshal([][2]string{{strconv.FormatInt(end-int64(time.Minute), 10), s.log}})
		fmt.Fprintf(w, `{"data": {"resultType": "streams", "result": [{"stream": {"pod": "orders-0"}, "values": %s}]}}`, values)
	default:
		fmt.Fprint(w, `{"s3": {"topics": []}}`)
	}
}

func withMarkedSources(t *testing.T, play func(*company, *markedSources)) {
	t.Helper()

	sources := &markedSources{}
	server := httptest.NewUnstartedServer(sources)
	server.Config.ReadHeaderTimeout = 3 * time.Second // a cancelled request leaves its connection open and unused
	server.Start()
	defer server.Close()

	token := filepath.Join(t.TempDir(), "api.token")
	check(t, os.WriteFile(token, []byte("api-token"), 0o600))

	config := fmt.Sprintf("    connect: {url: %q}\n    loki: {url: %[1]q, queries: ['{app=\"{{group}}\"}']}\n", server.URL) +
		withSlack + fmt.Sprintf("api: {bearer_token_files: [%q]}\n", token)

	inCompany(t, config, func(_ *testing.T, c *company) { play(c, sources) })
}

// giveLog hands a log to the bot in one of the ways that Slack has. Each turn has another.
func (c *company) giveLog(card *slackdouble.Message, log string, turn int) {
	c.t.Helper()

	const maxPasted = 2900
	pasted := strings.ToValidUTF8(log[:min(len(log), maxPasted)], "")
	line, _, _ := strings.Cut(pasted, "\n")
	file := slackdouble.File{Name: "app.log", Content: []byte(log)}

	ways := []func(){
		func() { c.shareAsBen(card, pasted) },
		func() { c.settle(c.slack.MentionWithFiles(ben, ordersChannel, card.TS, "", file)) },
		func() {
			c.openLogForm(card)
			c.settle(c.slack.Submit(ben, map[string]string{"Log lines of group orders": pasted}))
		},
	}

	// A typed sentence without a stamp, level or known word counts as a person's own.
	if intent.Read(line, intent.Known{}).Pasted {
		ways = append(ways,
			func() { c.ask(ben, ordersChannel, pasted) },
			func() { c.ask(ben, ordersChannel, "playbook "+line) },
			func() { c.sayAsBen(card, "```"+pasted+"```") },
			func() { c.settle(c.slack.Mention(ben, ordersChannel, "", pasted)) },
			func() { c.settle(c.slack.MentionWithFiles(ben, ordersChannel, card.TS, pasted, file)) },
		)
	}

	ways[turn%len(ways)]()
}

func (c *company) openLogForm(card *slackdouble.Message) {
	c.t.Helper()

	if _, err := c.slack.Click(ben, card.Channel, card.TS, "Paste log…"); err != nil {
		c.click(ben, card, "More")
		answers := c.slack.PrivateTo(ben, ordersChannel)
		c.click(ben, answers[len(answers)-1], "Paste log…")
	}

	time.Sleep(2 * time.Second)
}

func (c *company) wantNoMarkerIn(what, text string) {
	c.t.Helper()

	if leak := markedlogs.Find(text); leak != "" {
		c.t.Errorf("%s has %q", what, leak)
	}
}

// wantNoMarkerStored reads the write-ahead log too, which also has the rows that only passed through the inbox.
func (c *company) wantNoMarkerStored(after string) {
	c.t.Helper()

	for _, name := range []string{"bot.db", "bot.db-wal"} {
		file, err := os.ReadFile(filepath.Join(c.dir, name))
		check(c.t, err)

		if leak := markedlogs.Find(string(file)); leak != "" {
			c.t.Fatalf("after %s, %s has %q", after, name, leak)
		}
	}
}

// wantNoMarkerShown looks at the bot's messages and files, its pages, its API, and all that an export is made of.
// It returns the messages.
func (c *company) wantNoMarkerShown() string {
	c.t.Helper()

	var shown strings.Builder
	for _, entry := range c.slack.Journal(0) {
		if m := entry.Message; m != nil && m.Bot {
			shown.WriteString(m.Text + "\n" + m.Terminal())
			for _, file := range m.Files {
				shown.Write(file.Content)
			}
		}
	}

	c.wantNoMarkerIn("Slack", shown.String())
	c.wantNoMarkerIn("a page", fmt.Sprint(c.pager.list()))

	list := c.request(http.MethodGet, "/api/v1/incidents", "api-token", "").Body.String()
	c.wantNoMarkerIn("the API's list", list)

	var listed []struct{ ID string }
	check(c.t, json.Unmarshal([]byte(list), &listed))
	if len(listed) == 0 {
		c.t.Errorf("the API lists no incident: %s", list)
	}

	db, err := store.OpenToRead(c.t.Context(), store.Options{Path: filepath.Join(c.dir, "bot.db")})
	check(c.t, err)
	defer db.Close()

	for _, incident := range listed {
		c.wantNoMarkerIn("the API's incident", c.request(http.MethodGet, "/api/v1/incidents/"+incident.ID, "api-token", "").Body.String())

		record, _, err := history.Read(c.t.Context(), db, incident.ID, time.Now())
		check(c.t, err)

		for _, recorded := range record.Checks {
			c.wantNoMarkerIn("exported evidence", c.exportEvidence(recorded))
		}

		c.wantNoMarkerIn("the timeline", fmt.Sprint(record.Told()))
	}

	return shown.String()
}

func (c *company) exportEvidence(recorded history.Check) string {
	c.t.Helper()

	evidence, err := evidencefile.Decode(recorded.Evidence)
	check(c.t, err)

	exported, err := json.Marshal([]any{evidence, recorded.Diagnosis})
	check(c.t, err)

	return string(exported)
}

type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

func TestAnApplicationsTextGoesNowhere(t *testing.T) {
	logs := markedlogs.List(t)

	withMarkedSources(t, func(c *company, loki *markedSources) {
		var logged lockedBuffer
		c.log = slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug}))
		c.restartAfter(0)

		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)

		card := c.lastIn(ordersChannel, 1)
		connectorCard := c.fireAlert("KafkaConnectTaskFailed", "connector", "s3")

		for i, log := range logs {
			if !sample.Has(log.Name, 20) {
				continue
			}

			loki.setLog(log.Text)
			c.giveLog(card, log.Text, i)
			c.wantNoMarkerIn("the API's diagnosis", c.request(http.MethodPost, "/api/v1/diagnose", "api-token", `{"group": "orders"}`).Body.String())
			c.wantNoMarkerStored(log.Name)
		}

		// Whichever logs were sampled, this one is cited.
		loki.setLog("%4|1930263400.000|NOTOPIC|rdkafka#consumer-1| [thrd:main]: Group \"mail\": no topics in metadata matched subscription " + markedlogs.Marker)
		c.ask(ben, ordersChannel, "group mail")

		loki.setLog("ERROR Error when calling eachMessage\n" + markedTrace)
		time.Sleep(10 * time.Minute)
		c.sayAsBen(card, "postmortem")
		c.settle(c.slack.Mention(anna, kafkaChannel, connectorCard.TS, "postmortem"))

		c.wantNoMarkerIn("the bot's log", logged.String())
		c.wantNoMarkerStored("the postmortems")

		shown := c.wantNoMarkerShown()
		for _, want := range []string{"failed with IllegalStateException", "Loki's log of orders-0", "line 1"} {
			if !strings.Contains(shown, want) {
				c.t.Errorf("no message says %q", want)
			}
		}
	})
}
