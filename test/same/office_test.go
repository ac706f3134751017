//go:build same

package same

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	signingSecret = "signing-secret"
	apiToken      = "api-token"
)

// office is the bot between a scripted Kafka, the Slack double and a stand-in for Alertmanager.
type office struct {
	*site

	t            *testing.T
	name         string
	config       bot.Config
	slack        *slackdouble.Server
	alertmanager *alertmanagerAPI
	collector    *collector
	events, log  transcript
	ids          atomic.Int64

	server   *bot.Server
	registry *prometheus.Registry
	// runs counts the starts of the server.
	runs int
}

// openOffice prepares all but the server, which a story starts once it has changed the configuration.
func openOffice(t *testing.T, name string, workspace slackdouble.Options) *office {
	o := &office{site: openSite(t), t: t, name: name, config: newConfig(t)}
	o.alertmanager = &alertmanagerAPI{calls: &o.events, firing: map[string]alert{}}

	// Over HTTP, because a socket reconnects after a random time.
	workspace.Requests = o
	workspace.SigningSecret = signingSecret

	var err error
	o.slack, err = slackdouble.StartInMemory(workspace)
	check(t, err)
	t.Cleanup(o.slack.Close)

	o.collector = &collector{calls: &o.events, began: time.Now()}
	o.collector.Watcher, o.collector.runner = startWatcher(t, o.Dial, nil)
	runUntilCleanup(t, o.collector.diagnoseSuspects)

	prepareDatabase(t, o.config.Store)
	return o
}

func newConfig(t *testing.T) bot.Config {
	config := bot.DefaultConfig()
	config.Listen = ""
	config.Store = filepath.Join(t.TempDir(), "bot.db")
	config.Channel = slackdouble.DefaultChannel
	config.Call.Who = []string{slackdouble.DefaultUser}
	config.Clusters = []routing.Cluster{{Name: clusterName, OpenThreads: true}}
	config.APITokens = []secret.Text{apiToken}
	config.LinkHosts = []string{"example.com"}
	config.Incident.Paging = incident.PageOwn
	config.Incident.Ask = time.Minute
	return config
}

// RoundTrip brings Slack's requests to the server that runs now.
func (o *office) RoundTrip(request *http.Request) (*http.Response, error) {
	answer := httptest.NewRecorder()
	o.server.Handler().ServeHTTP(answer, request)
	return answer.Result(), nil
}

// poster and responder make Slack take time, so that messages to different places get their timestamps in a fixed order.
type (
	poster struct {
		*slack.Sender
		calls *transcript
	}
	responder struct{ *slack.Responder }
)

func (p poster) Send(ctx context.Context, post slack.Post) (slack.Posted, error) {
	delay(post.Channel + post.ThreadTS + " " + post.UpdateTS)
	return p.Sender.Send(ctx, post)
}

func (p poster) Check(ctx context.Context) (slack.Identity, error) {
	delay("check")
	return p.Sender.Check(ctx)
}

func (p poster) Open(ctx context.Context, trigger string, form slack.Form) error {
	p.calls.add("form %s", formatJSON(form))
	return p.Sender.Open(ctx, trigger, form)
}

func (r responder) Respond(ctx context.Context, url string, message richtext.Message, options slack.ResponseOptions) error {
	delay(url + message.Text)
	return r.Responder.Respond(ctx, url, message, options)
}

func (o *office) start() {
	o.runs++
	o.registry = prometheus.NewRegistry()
	log := slog.New(slog.NewTextHandler(&o.log, nil))

	words, err := playbooks.Default()
	check(o.t, err)

	client := alertmanager.NewClient("http://127.0.0.1:9093", &http.Client{Transport: o.alertmanager})
	deps := bot.Deps{
		Collector: o.collector,
		Limits:    diagnose.DefaultLimits(),
		Playbooks: words,
		Asker:     client,
		Silencer:  client,
		Pagers:    []paging.Pager{client},
		Reload:    func() error { return o.server.Reload(o.config, words) },
		Log:       log,
		Registry:  o.registry,
		NewID:     func() string { return fmt.Sprintf("id%d", o.ids.Add(1)) },
	}

	slackConfig := slack.Config{
		BotToken:      slackdouble.DefaultBotToken,
		SigningSecret: signingSecret,
		APIURL:        o.slack.APIURL(),
		Dial:          o.slack.Dial(),
		Timeout:       10 * time.Second,
	}

	var requests *slack.Requests
	if !o.config.WithoutSlack {
		sender := poster{slack.NewSender(slackConfig, log, nil), &o.events}
		deps.Poster = sender
		deps.Forms = sender
		deps.Responder = responder{slack.NewResponder(slackConfig, log, nil)}
		deps.People = slack.NewPeople(slackConfig, nil)
		deps.Files = slack.NewFiles(slackConfig)
		deps.Requests = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { requests.ServeHTTP(w, r) })
	}

	o.server, err = bot.New(o.config, deps)
	check(o.t, err)
	check(o.t, o.server.Start(o.t.Context()))

	server := o.server
	o.t.Cleanup(func() { _ = server.Stop(context.Background()) }) // for a story that fails

	requests = slack.NewRequests(slackConfig, o.server, log, nil)
	runUntilCleanup(o.t, func(ctx context.Context) { _ = requests.Run(ctx) })
	o.settle()
}

// stop ends the server, and writes its metrics and what it has stored.
func (o *office) stop() {
	o.write(fmt.Sprintf("metrics-%d.txt", o.runs), formatMetrics(o.t, o.registry))
	check(o.t, o.server.Stop(o.t.Context()))
	o.write(fmt.Sprintf("rows-%d.txt", o.runs), formatDatabase(o.t, o.config.Store))
}

func (o *office) restartAfter(down time.Duration) {
	o.stop()
	time.Sleep(down)
	o.start()
}

func (o *office) close() {
	o.stop()

	for _, entry := range o.slack.Journal(0) {
		o.events.addAt(entry.At, "slack %s %s %s%s", entry.Kind, entry.User, entry.Detail, formatMessage(entry.Message))
	}
	for _, complaint := range o.slack.Audit() {
		o.events.add("slack complains: %s", complaint)
	}
	for _, method := range o.slack.UnusedFaults() {
		o.t.Errorf("a fault of %s was never met", method)
	}

	o.write("events.txt", o.events.String())
	o.write("log.txt", o.log.String())
}

// drawnBlockID matches the ids that the double counts up for blocks without one.
var drawnBlockID = regexp.MustCompile(`"block_id":"blk\d+",`)

// formatMessage shows a message as people see it, and then whole.
func formatMessage(message *slackdouble.Message) string {
	if message == nil {
		return ""
	}
	return "\n" + message.Terminal() + "\n" + drawnBlockID.ReplaceAllString(formatLine(message), "")
}

func (o *office) write(file, text string) {
	text = strings.ReplaceAll(text, filepath.Dir(o.config.Store), "TEMP")
	writeDump(o.t, filepath.Join(o.name, file), text)
}
