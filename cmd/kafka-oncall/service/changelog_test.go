package service

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// adjustable is a cluster with the topic "events" whose settings a test can change.
type adjustable struct {
	t     *testing.T
	net   kfake.VirtualNetwork
	admin *kadm.Client
}

func newAdjustable(t *testing.T) *adjustable {
	t.Helper()
	k := &adjustable{t: t}
	c, err := kfake.NewCluster(kfake.Ports(9092), kfake.NumBrokers(1), kfake.ListenFn(k.net.Listen), kfake.SeedTopics(1, "events"))
	check(t, err)
	t.Cleanup(c.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(k.Dial))
	check(t, err)
	t.Cleanup(client.Close)
	k.admin = kadm.NewClient(client)
	return k
}

func (k *adjustable) Dial(ctx context.Context, network, _ string) (net.Conn, error) {
	return k.net.DialContext(ctx, network, "localhost:9092")
}

func (*adjustable) Run(context.Context) {}

func (k *adjustable) setRetention(ms string) time.Time { return k.set("retention.ms", ms) }

func (k *adjustable) set(name, value string) time.Time {
	_, err := k.admin.AlterTopicConfigs(k.t.Context(), []kadm.AlterConfig{{Name: name, Value: &value}}, "events")
	check(k.t, err)
	return time.Now()
}

func TestTheChangeLogSurvivesARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka, cfg := newAdjustable(t), loadScriptedConfig(t, time.Minute)
		serve := func() *Service { return serveInMemory(t, cfg, kafka, func(d *bot.Deps) { d.Poster = &channel{} }) }
		first := serve()
		time.Sleep(3 * time.Minute)
		seen := kafka.setRetention("2000")
		time.Sleep(3 * time.Minute)
		check(t, first.Server.Stop(t.Context()))
		stopped := time.Now()
		time.Sleep(10 * time.Minute)
		kafka.setRetention("1000")
		time.Sleep(10 * time.Minute)
		second, started := serve(), time.Now()
		time.Sleep(3 * time.Minute)

		e, err := second.clusters.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Topic: "events"}})
		check(t, err)
		got := e.Changes.List
		if len(got) != 2 || got[0].After != "2000" || got[1].Before != "2000" || got[1].After != "1000" {
			t.Fatalf("%+v; want both changes, once each", got)
		}
		if c := got[0]; c.From.After(seen) || c.To.Before(seen) || c.To.Sub(c.From) > time.Minute {
			t.Errorf("%+v; want the minute of %v", c, seen)
		}
		if c := got[1]; stopped.Sub(c.From).Abs() > time.Minute || c.To.Before(started) {
			t.Errorf("%+v; want the span from %v to %v", c, stopped, started)
		}
	})
}

// lastPosts is a channel that also keeps the newest card and the newest reply.
type lastPosts struct {
	channel
	card, reply lastAnswer
}

func (c *lastPosts) Send(ctx context.Context, p slack.Post) (slack.Posted, error) {
	kept := &c.reply
	if p.ThreadTS == "" && !strings.Contains(p.UpdateTS, ".") {
		kept = &c.card
	}
	if err := kept.Respond(ctx, "", p.Message, slack.ResponseOptions{}); err != nil {
		return slack.Posted{}, err
	}
	return c.channel.Send(ctx, p)
}

func (a *lastAnswer) faultEpisode() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	text := a.m.Summary.String() + a.m.Before.String()
	for _, d := range a.m.Details {
		text += "\n" + d.Title + " " + d.Text.String()
		for _, line := range d.Lines {
			text += "\n" + line.String()
		}
	}
	return text
}

func TestTheChannelTellsWhatChanged(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka, posts := newAdjustable(t), &lastPosts{}
		producer, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(kafka.Dial), kgo.DefaultProduceTopic("events"))
		check(t, err)
		defer producer.Close()
		consumer, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(kafka.Dial), kgo.ConsumerGroup("app-x"), kgo.ConsumeTopics("events"))
		check(t, err)
		go func() {
			for !consumer.PollFetches(context.Background()).IsClientClosed() {
				time.Sleep(time.Second)
			}
		}()
		run := func(minutes int) {
			for range 6 * minutes {
				check(t, producer.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr())
				time.Sleep(10 * time.Second)
			}
		}

		// The consumer runs before the bot starts. A group that the bot sees start, and stop minutes later, may be a job.
		run(1)
		s := serveInMemory(t, loadScriptedConfig(t, 30*time.Second), kafka, func(d *bot.Deps) { d.Poster = posts })

		run(8)
		kafka.set("max.message.bytes", "2000000")
		run(2)
		if threads := posts.listThreads(); len(threads) > 0 {
			t.Errorf("a harmless change opened %v", threads)
		}
		consumer.Close()
		run(8)
		kafka.setRetention("172800000")
		run(2)
		const before, since = "topic events got max.message.bytes=2000000; it had the default.", "retention.ms=172800000; it had the default"
		if card := posts.card.faultEpisode(); !strings.Contains(card, "Just before: at about") || !strings.Contains(card, before) || strings.Contains(card, since) {
			t.Errorf("the card says: %s", card)
		}
		s.Server.OnCommand(t.Context(), slack.Command{ID: "q", ChannelID: "C0000000001", ThreadTS: "0", MessageTS: "9", Text: "what changed", Question: true})
		time.Sleep(5 * time.Second)
		for _, want := range []string{before, since, "went from 1 to 0 members", "topic settings", "Not compared: members"} {
			if got := posts.reply.faultEpisode(); !strings.Contains(got, want) {
				t.Errorf("the answer lacks %q: %s", want, got)
			}
		}
	})
}

func TestWhatChangedInAnySpanWithinRetention(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka, answer, cfg := newAdjustable(t), &lastAnswer{}, loadScriptedConfig(t, time.Minute)
		runUntilCleanup(t, kafka)
		serve := func() (*Service, func()) {
			return startServer(t, cfg, kafka, func(d *bot.Deps) { d.Poster, d.Responder = &channel{}, answer })
		}
		first, stop := serve()
		time.Sleep(3 * time.Minute)
		kafka.setRetention("1000")
		time.Sleep(3 * time.Minute)
		stop()
		first.clusters.Close()
		time.Sleep(72 * time.Hour)
		s, _ := serve()
		time.Sleep(3 * time.Minute)
		kafka.setRetention("2000")
		time.Sleep(80 * time.Second)
		const old, recent = "retention.ms=1000; it had the default", "retention.ms=2000; it had 1000"
		for text, want := range map[string][2]bool{
			"what changed in events?":              {false, true},
			"what changed?":                        {false, true},
			"any changes to topic events since 4d": {true, true},
			"what changed on saturday?":            {true, false},
			"what changed on broker 0 since 4d":    {false, false},
		} {
			s.Server.OnCommand(t.Context(), slack.Command{ID: text, ChannelID: "C0000000001", ResponseURL: "answer", Text: text})
			time.Sleep(3 * time.Second)
			got := answer.faultEpisode()
			if strings.Count(got, old) > 1 || [2]bool{strings.Contains(got, old), strings.Contains(got, recent)} != want || !strings.Contains(got, "Compared:") {
				t.Errorf("%s: want the old and the recent change %v:%s", text, want, got)
			}
		}
	})
}
