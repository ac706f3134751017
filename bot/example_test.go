package bot_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// stoppedGroupCollector stands in for a cluster in which the group has had no members for ten minutes, while its lag
// grows. Package collect reads a real one.
type stoppedGroupCollector struct{}

func (stoppedGroupCollector) Collect(_ context.Context, request diagnose.Request) (diagnose.Evidence, error) {
	now := time.Now()
	stopped := now.Add(-10 * time.Minute)
	ok := diagnose.Reading{Status: diagnose.StatusOK}

	group := diagnose.Group{
		Reading:    ok,
		ID:         request.Target.Group,
		Snapshots:  []diagnose.GroupSnapshot{{At: stopped, Until: now, State: "Empty"}},
		LagReading: ok,
		Lag: []diagnose.LagPoint{
			{At: stopped, Total: 0, EndTotal: 5000, CommittedTotal: 5000},
			{At: now, Total: 1200, EndTotal: 6200, CommittedTotal: 5000},
		},
	}

	return diagnose.Evidence{At: now, Target: request.Target, TargetReading: ok, Groups: []diagnose.Group{group}}, nil
}

// cardCatcher stands in for Slack, as both Poster and Responder. It passes each new card on.
type cardCatcher chan richtext.Message

func (cards cardCatcher) Send(_ context.Context, post slack.Post) (slack.Posted, error) {
	if post.ThreadTS == "" && post.UpdateTS == "" { // neither a reply nor an edit
		cards <- post.Message
	}
	return slack.Posted{Channel: post.Channel, TS: fmt.Sprintf("1.%d", post.Seq), Threaded: post.ThreadTS != ""}, nil
}

func (cardCatcher) Find(context.Context, slack.Post, time.Time) (slack.Posted, bool, error) {
	return slack.Posted{}, false, nil
}

func (cardCatcher) Respond(context.Context, string, richtext.Message, slack.ResponseOptions) error {
	return nil
}

// An alert from Alertmanager becomes a card: the server asks its Collector for evidence, diagnoses that, and hands the
// card to its Poster.
func Example() {
	check := func(err error) {
		if err != nil {
			log.Panic(err)
		}
	}

	dir, err := os.MkdirTemp("", "kafka-oncall")
	check(err)
	defer os.RemoveAll(dir)

	config := bot.DefaultConfig()
	config.Listen = "" // requests come only through Handler
	config.Store = filepath.Join(dir, "bot.db")
	config.Channel = "#kafka"
	config.Clusters = []routing.Cluster{{Name: "prod"}}
	config.FirstVerdict = time.Minute // how long a card may wait for its diagnosis

	advice, err := playbooks.Default()
	check(err)

	cards := make(cardCatcher, 1)
	server, err := bot.New(config, bot.Deps{
		Collector: stoppedGroupCollector{},
		Limits:    diagnose.DefaultLimits(),
		Poster:    cards,
		Responder: cards,
		Playbooks: advice,
	})
	check(err)

	ctx := context.Background()
	check(server.Start(ctx))
	defer server.Stop(ctx)

	const webhook = `{"version": "4", "status": "firing", "alerts": [{
		"status": "firing",
		"labels": {"alertname": "KafkaConsumerLag", "cluster": "prod", "consumergroup": "orders"}
	}]}`
	request := httptest.NewRequest(http.MethodPost, "/webhook/alertmanager", strings.NewReader(webhook))
	request.Header.Set("Content-Type", "application/json")

	response := httptest.NewRecorder()
	server.Handler().ServeHTTP(response, request)
	if response.Code != http.StatusOK {
		log.Panicf("the webhook was refused: %d %s", response.Code, response.Body)
	}

	card := <-cards
	fmt.Println(card.Headline())

	// Output:
	// Group orders has no consumers
}
