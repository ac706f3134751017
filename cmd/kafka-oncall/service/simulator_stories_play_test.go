//go:build long

package service

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/alerting"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/sim/caches"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

var ruleFiles = map[draw.Way]string{
	draw.ByShippedAlert:  "../../../deploy/prometheus/rules-brokers.yaml",
	draw.ByLogAlert:      "testdata/simulator/alerts/log-lines.yaml",
	draw.ByCounterAlert:  "testdata/simulator/alerts/error-counter.yaml",
	draw.ByEvictionAlert: "testdata/simulator/alerts/evictions.yaml",
}

// playStory lets a server with default settings follow a story in fake time, and judges what it said.
func playStory(t *testing.T, story draw.Story) (judge.StoryVerdict, []judge.Message) {
	t.Helper()
	run := caches.Play(story)
	store := promstore.New()
	prometheus := servePrometheus(store)
	defer prometheus.Close()

	var record judge.StoryRecord
	users := []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna"}}
	for i := range story.Questions {
		asker := slackdouble.User{ID: fmt.Sprintf("U0ASKER0%02d", i), Name: fmt.Sprintf("asker%02d", i)}
		users = append(users, asker)
		record.Askers = append(record.Askers, asker.ID)
	}

	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithDeadline(t.Context(), start.Add(draw.StoryEnd))
		defer cancel()

		server := &simulatedBot{t: t, start: start, running: make(chan *Service, 1)}
		alerts := &alertLog{next: server, start: start, firing: map[string]int{}}
		stack := alerting.Stack{
			Store: store, Targets: listTargets(run, start), RuleFiles: readRuleFiles(t, story),
			Receiver: alerts, Token: webhookToken,
		}
		var playing sync.WaitGroup
		playing.Go(func() {
			if err := stack.Run(ctx); err != nil {
				t.Error(err)
			}
		})

		time.Sleep(draw.StoryLeadIn + 370*time.Millisecond) // out of step with the scrapes
		slack, err := slackdouble.StartInMemory(slackdouble.Options{Users: users})
		check(t, err)
		t.Cleanup(slack.Close)

		cfg := loadSimulatedConfig(t, slack, byAlerts)
		cfg.Clusters[0].Prometheus.URL = prometheus.URL
		service, _ := startServer(t, cfg, scriptedkafka.NewReplay(run.Cluster, start), saveEvidence(t, story.Name), server.diagnoses.attach)
		server.running <- service

		for i, q := range story.Questions {
			time.Sleep(time.Until(start.Add(q.At)))
			_, err := slack.Command(record.Askers[i], slackdouble.DefaultChannel, "/kafka-diagnose "+q.Text())
			check(t, err)
		}

		<-ctx.Done()
		playing.Wait()
		record.Alerts = alerts.spans
		record.Diagnoses = server.diagnoses.read(start)
		record.Transcript = judge.ReadJournal(slack.Journal(0), start, slackdouble.DefaultUser)
	})
	return judge.JudgeStory(run.Truth, record), record.Transcript
}

// servePrometheus listens on loopback, because the bot's client for Prometheus takes no dialer. Fake time stands still
// while a socket is open, so the server runs outside it, and closes each connection after its answer.
func servePrometheus(store *promstore.Store) *httptest.Server {
	server := httptest.NewUnstartedServer(promstore.NewServer(store, time.Now))
	server.Config.SetKeepAlivesEnabled(false)
	server.Config.ReadHeaderTimeout = 30 * time.Second
	server.Start()
	return server
}

// listTargets scrapes the brokers one after another, as Prometheus spreads its targets over the interval.
func listTargets(run caches.Run, start time.Time) []alerting.Target {
	every := run.Truth.ScrapeEvery
	targets := []alerting.Target{{Interval: every, Scrape: func() string { return run.ScrapeLogs(time.Since(start)) }}}

	for broker := int32(1); broker <= draw.Brokers; broker++ {
		targets = append(targets, alerting.Target{
			Interval: every,
			Offset:   (every * time.Duration(broker-1) / draw.Brokers).Truncate(5 * time.Second),
			Scrape:   func() string { return run.ScrapeBroker(broker, start, time.Since(start)) },
		})
	}
	return targets
}

func readRuleFiles(t *testing.T, story draw.Story) (files [][]byte) {
	t.Helper()

	ways := []draw.Way{story.Alert}
	if story.HasShippedRules {
		ways = append(ways, draw.ByShippedAlert)
	}
	for _, way := range ways {
		text, err := os.ReadFile(ruleFiles[way])
		check(t, err)
		files = append(files, text)
	}
	return files
}

// saveEvidence writes the evidence of each diagnosis into the folder of -evidence, if there is one.
func saveEvidence(t *testing.T, story string) func(*bot.Deps) {
	t.Helper()
	if *evidenceFlag == "" {
		return func(*bot.Deps) {}
	}
	check(t, os.MkdirAll(*evidenceFlag, 0o700))

	var saved atomic.Int32
	classify := func(e diagnose.Evidence, limits diagnose.Limits) diagnose.Diagnosis {
		name := fmt.Sprintf("%s-%s-%s-%d.json", story, e.At.UTC().Format("150405"), describeRequest(e), saved.Add(1))
		text, err := diagnose.Encode(e)
		if err == nil {
			err = os.WriteFile(filepath.Join(*evidenceFlag, name), text, 0o600)
		}
		if err != nil {
			t.Error(err)
		}
		return rules.Classify(e, limits)
	}
	return func(d *bot.Deps) { d.Classify = classify }
}

func describeRequest(e diagnose.Evidence) string {
	subject := "cluster"
	switch {
	case e.Target.Group != "":
		subject = "group-" + e.Target.Group
	case e.Target.Broker != nil:
		subject = fmt.Sprint("broker-", *e.Target.Broker)
	}

	if e.Trigger != nil {
		return "card-" + subject
	}
	return subject
}

// alertLog notes which alerts fire, on their way to the bot.
type alertLog struct {
	next  http.Handler
	start time.Time
	spans []judge.Firing
	// firing has the index in spans, by fingerprint.
	firing map[string]int
}

type loggedAlert struct {
	Status, Fingerprint string
	Labels              map[string]string
}

func (l *alertLog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var hook struct{ Alerts []loggedAlert }
	body, err := io.ReadAll(r.Body)
	if err == nil {
		err = json.Unmarshal(body, &hook)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	for _, alert := range hook.Alerts {
		l.note(alert)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	l.next.ServeHTTP(w, r)
}

func (l *alertLog) note(alert loggedAlert) {
	now := time.Since(l.start)
	index, isKnown := l.firing[alert.Fingerprint]

	switch {
	case alert.Status == "resolved" && isKnown:
		l.spans[index].To = now
		delete(l.firing, alert.Fingerprint)
	case alert.Status == "firing" && !isKnown:
		span := judge.Firing{
			Name: alert.Labels["alertname"], Group: alert.Labels["consumergroup"],
			Span: truth.Span{From: now, To: draw.StoryEnd},
		}
		for broker := int32(1); broker <= draw.Brokers; broker++ {
			if alert.Labels["instance"] == caches.NameInstance(broker) {
				span.Broker = broker
			}
		}
		l.firing[alert.Fingerprint] = len(l.spans)
		l.spans = append(l.spans, span)
	}
}
