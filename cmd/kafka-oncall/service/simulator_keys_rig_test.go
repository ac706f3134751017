//go:build long

package service

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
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
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// brokerPlay is a story of three brokers under the shipped rules on their metrics. Its times count from the bot's start.
type brokerPlay struct {
	by     opener
	events []draw.StoryEvent
	// faults are written into the evidence of checks, as the model has neither disks nor lagging replicas.
	faults []writtenFault
	alerts []postedAlert
	// change adjusts the story before it is played.
	change func(*draw.Story)
	// watch runs beside the server.
	watch func(t *testing.T, service *Service, storePath string)
}

type writtenFault struct {
	from, to time.Duration
	write    func(evidence *diagnose.Evidence, since time.Time)
}

// postedAlert is an alert of the user's own on the cluster.
type postedAlert struct {
	name     string
	from, to time.Duration
}

const (
	minute = time.Minute
	// forGood is after the end of any story.
	forGood = time.Hour
)

func stopBroker(id int32, at, lasts time.Duration) draw.StoryEvent {
	return draw.StoryEvent{Kind: draw.Stop, Broker: id, At: at, Lasts: lasts, LeadersAfter: 10 * time.Second}
}

// rollBrokers restarts each broker for 30 s, the first after a minute.
func rollBrokers(apart time.Duration) []draw.StoryEvent {
	const lasts = 30 * time.Second
	return []draw.StoryEvent{stopBroker(1, minute, lasts), stopBroker(2, minute+apart, lasts), stopBroker(3, minute+2*apart, lasts)}
}

// enlargeCache restarts a broker with more than its 48 slots.
func enlargeCache(id int32, at time.Duration, slots int) draw.StoryEvent {
	event := stopBroker(id, at, 70*time.Second)
	event.Slots = slots
	return event
}

// outgrowCache raises the demand on a broker to 63 sessions.
func outgrowCache(id int32, at time.Duration) draw.StoryEvent {
	group := draw.ListFixedStories()[0].Groups[id].Name
	return draw.StoryEvent{Kind: draw.Growth, Group: group, At: at, Lasts: 20 * time.Second, Count: 52}
}

func fillDisk(id int32, from, to time.Duration) writtenFault {
	return writtenFault{from, to, func(evidence *diagnose.Evidence, _ time.Time) {
		read := evidence.Basics.Partitions.Reading
		evidence.Basics.DisksReading = read
		evidence.Basics.Disks = []diagnose.Disk{{Reading: read, Broker: id, Dir: "/data", Total: 100 << 30, Usable: 1 << 20}}
	}}
}

func lagReplicas(id int32, from, to time.Duration) writtenFault {
	return writtenFault{from, to, func(evidence *diagnose.Evidence, since time.Time) {
		inSync := slices.DeleteFunc([]int32{1, 2, 3}, func(other int32) bool { return other == id })
		lagging := diagnose.FaultyPartition{Leader: inSync[0], Replicas: []int32{1, 2, 3}, InSync: inSync, MinInSync: 2}
		lagging.Topic = "events"

		partitions := &evidence.Basics.Partitions
		partitions.Faulty = append(slices.Clip(partitions.Faulty), lagging)
		partitions.UnderReplicated++
		partitions.Since = since
	}}
}

func (p brokerPlay) writeStory() draw.Story {
	story := draw.ListFixedStories()[0]
	story.Questions = nil
	story.Events = nil

	for _, event := range p.events {
		event.At += draw.StoryLeadIn
		story.Events = append(story.Events, event)
	}

	if p.change != nil {
		p.change(&story)
	}
	return story
}

// play lets a whole server follow the story in fake time, and returns its threads.
func (p brokerPlay) play(t *testing.T) []playedThread {
	t.Helper()
	sample.NeedsAll(t)

	story := p.writeStory()
	run := caches.Play(story)
	store := promstore.New()
	prometheus := servePrometheus(store)
	defer prometheus.Close()

	var messages []judge.Message
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithDeadline(t.Context(), start.Add(story.End()))
		defer cancel()

		server := &simulatedBot{t: t, start: start, running: make(chan *Service, 1)}
		stack := alerting.Stack{
			Store: store, Targets: listTargets(run, start), RuleFiles: readRuleFiles(t, story),
			Receiver: server, Token: webhookToken,
		}

		var playing sync.WaitGroup
		playing.Go(func() {
			if err := stack.Run(ctx); err != nil {
				t.Error(err)
			}
		})

		time.Sleep(draw.StoryLeadIn + 370*time.Millisecond) // out of step with the scrapes
		slack, err := slackdouble.StartInMemory(slackdouble.Options{})
		check(t, err)
		t.Cleanup(slack.Close)

		cfg := loadSimulatedConfig(t, slack, p.by)
		cfg.Clusters[0].Prometheus.URL = prometheus.URL
		service, _ := startServer(t, cfg, scriptedkafka.NewReplay(run.Cluster, start), p.writeFaults)
		server.running <- service

		if p.watch != nil {
			playing.Go(func() { p.watch(t, service, cfg.Server.Store) })
		}
		for _, alert := range p.alerts {
			playing.Go(func() { alert.play(server) })
		}

		<-ctx.Done()
		playing.Wait()
		messages = judge.ReadJournal(slack.Journal(0), start, slackdouble.DefaultUser)
	})

	return sortIntoThreads(t, messages, draw.StoryLeadIn)
}

func (p brokerPlay) writeFaults(deps *bot.Deps) {
	start := time.Now()

	deps.Classify = func(evidence diagnose.Evidence, limits diagnose.Limits) diagnose.Diagnosis {
		for _, fault := range p.faults {
			if now := time.Since(start); fault.from <= now && now < fault.to {
				fault.write(&evidence, start.Add(fault.from))
			}
		}
		return rules.Classify(evidence, limits)
	}
}

func (a postedAlert) play(server *simulatedBot) {
	time.Sleep(a.from)

	labels := map[string]string{"alertname": a.name, "cluster": "prod", "severity": "warning"}
	alert := strayAlert{Status: "firing", Labels: labels, StartsAt: time.Now()}
	postAlert(server, alert)

	if a.to != forGood {
		time.Sleep(a.to - a.from)
		alert.Status = "resolved"
		alert.EndsAt = time.Now()
		postAlert(server, alert)
	}
}

func postAlert(server *simulatedBot, alert strayAlert) {
	text, err := json.Marshal(alert)
	body := fmt.Sprintf(`{"version": "4", "groupKey": "posted", "status": %q, "alerts": [%s]}`, alert.Status, text)

	request := httptest.NewRequest(http.MethodPost, "/webhook/alertmanager", strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+webhookToken)
	answer := httptest.NewRecorder()
	server.ServeHTTP(answer, request)

	if err != nil || answer.Code != http.StatusOK {
		server.t.Errorf("the alert got %d: %s %v", answer.Code, answer.Body, err)
	}
}

// playedThread is a card in all its versions, with its replies.
type playedThread struct {
	t        *testing.T
	messages []judge.Message
}

// sortIntoThreads counts the messages' times from zero on. A test that fails prints them all.
func sortIntoThreads(t *testing.T, messages []judge.Message, zero time.Duration) (threads []playedThread) {
	t.Cleanup(func() {
		for _, message := range messages {
			if t.Failed() || *transcript {
				t.Log(message)
			}
		}
	})

	for _, message := range messages {
		i := slices.IndexFunc(threads, func(th playedThread) bool { return th.messages[0].Thread == message.Thread })
		if i < 0 {
			i = len(threads)
			threads = append(threads, playedThread{t: t})
		}

		message.At -= zero
		threads[i].messages = append(threads[i].messages, message)
	}

	return threads
}

func wantThreads(t *testing.T, threads []playedThread, want int) {
	t.Helper()
	if len(threads) != want {
		t.Fatalf("there are %d threads, want %d", len(threads), want)
	}
}

// findOnlyThread returns the one thread whose card's headline has ever had these words.
func findOnlyThread(t *testing.T, threads []playedThread, words string) playedThread {
	t.Helper()

	hasWords := func(m judge.Message) bool { return m.IsCard && strings.Contains(m.Lines[0], words) }
	found := slices.DeleteFunc(slices.Clone(threads), func(th playedThread) bool { return !slices.ContainsFunc(th.messages, hasWords) })
	if len(found) != 1 {
		t.Fatalf("%d cards say %q, want one", len(found), words)
	}

	return found[0]
}

func (th playedThread) readCard(at time.Duration) (text string) {
	for _, message := range th.messages {
		if message.IsCard && message.At <= at {
			text = strings.Join(message.Lines, "\n")
		}
	}
	return text
}

// wantCard wants the card to have all these words throughout a span.
func (th playedThread) wantCard(from, to time.Duration, words ...string) {
	th.t.Helper()

	for at := from; at <= to; at += 5 * time.Second {
		for _, word := range words {
			if card := th.readCard(at); !strings.Contains(card, word) {
				th.t.Errorf("after %s the card lacks %q:\n%s", at, word, card)
				return
			}
		}
	}
}

// wantNever wants no message after a moment to have any of these words.
func (th playedThread) wantNever(after time.Duration, words ...string) {
	th.t.Helper()

	for _, message := range th.messages {
		for _, word := range words {
			if message.At >= after && strings.Contains(message.String(), word) {
				th.t.Errorf("%q stands in %s", word, message)
				return
			}
		}
	}
}

func (th playedThread) wantUntouched(after time.Duration) {
	th.t.Helper()
	if last := th.messages[len(th.messages)-1]; last.At > after {
		th.t.Errorf("the thread has ended, and got %s", last)
	}
}

func (th playedThread) wantMention(want bool) {
	th.t.Helper()
	if got := slices.ContainsFunc(th.messages, func(m judge.Message) bool { return m.Mentions }); got != want {
		th.t.Errorf("somebody was mentioned: %t, want %t", got, want)
	}
}
