package service

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const (
	whatIsIt, whatItCovers = "What is it?", "What does it cover?"
	planLength, planLosses = "If planned work: for how long?", "If planned work: leaderless partitions, rejected writes and lost data"
)

// office is a server between a scripted Kafka and the Slack double, where anna is on call. Its groups, orders and
// billing, have been healthy for ten minutes.
type office struct {
	t               *testing.T
	kafka           *scriptedkafka.Cluster
	orders, billing *scriptedkafka.Group
	slack           *slackdouble.Server
	cfg             config.Config
	service         *Service
	stop            func()
	registry        *prometheus.Registry
	// mentions are those that were counted already.
	mentions int
}

const anna, kafkaChannel = slackdouble.DefaultUser, slackdouble.DefaultChannel

// officeOpens is late enough for Unix time to have the ten digits that logs have.
var officeOpens = time.Date(2031, 3, 3, 0, 0, 0, 0, time.UTC)

func inOffice(t *testing.T, do func(t *testing.T, o *office)) {
	t.Helper()
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		o := new(openOffice(t, slackdouble.Options{}))
		o.cfg = loadSimulatedConfig(t, o.slack, byWatcher)
		o.cfg.Clusters[0].Kafka.BootstrapServers = o.cfg.Clusters[0].Kafka.BootstrapServers[:1]
		o.start()
		time.Sleep(10 * time.Minute)
		do(t, o)
		if t.Failed() {
			var last string
			for _, m := range o.readTranscript() {
				if !m.IsEdit || m.Lines[0] != last {
					t.Log(m)
				}
				if m.IsCard {
					last = m.Lines[0]
				}
			}
		}
	})
}

// openOffice runs Kafka and Slack.
func openOffice(t *testing.T, workspace slackdouble.Options) office {
	time.Sleep(time.Until(officeOpens))
	o := office{t: t, kafka: scriptedkafka.New("127.0.0.1", 9092, 1)}
	o.kafka.CreateTopic("purchases", 2, 10)
	o.kafka.CreateTopic("invoices", 2, 10)
	o.orders, o.billing = o.kafka.AddGroup("orders", "purchases", 2, 100_000, time.Now()), o.kafka.AddGroup("billing", "invoices", 2, 100_000, time.Now())
	runUntilCleanup(t, o.kafka)
	var err error
	o.slack, err = slackdouble.StartInMemory(workspace)
	check(t, err)
	t.Cleanup(o.slack.Close)
	return o
}

func (o *office) start() {
	o.service, o.stop = startServer(o.t, o.cfg, o.kafka, func(d *bot.Deps) { o.registry = d.Registry })
}

func (o *office) restart() {
	o.stop()
	o.service.clusters.Close()
	o.start()
	time.Sleep(5 * time.Second)
}

func (o *office) readTranscript() []judge.Message {
	return judge.ReadJournal(o.slack.Journal(0), officeOpens, anna)
}

// card returns the newest one that names something.
func (o *office) card(name string) *slackdouble.Message {
	o.t.Helper()
	for _, m := range slices.Backward(o.slack.Messages(kafkaChannel)) {
		if headline, _, _ := strings.Cut(m.Terminal(), "\n"); strings.Contains(headline, name) {
			return m
		}
	}
	o.t.Fatalf("no card names %s: %v", name, o.readTranscript())
	return nil
}

func (o *office) settle(_ *slackdouble.Delivery, err error) {
	o.t.Helper()
	check(o.t, err)
	time.Sleep(20 * time.Second)
}

func (o *office) lastAnswer() *slackdouble.Message {
	o.t.Helper()
	all := o.slack.PrivateTo(anna, kafkaChannel)
	if len(all) == 0 {
		o.t.Fatal("anna has had no answer")
	}
	return all[len(all)-1]
}

func (o *office) lastReply(card *slackdouble.Message) *slackdouble.Message {
	all := o.slack.Thread(kafkaChannel, card.TS)
	return all[len(all)-1]
}

func (o *office) command(text string) *slackdouble.Message {
	o.t.Helper()
	o.settle(o.slack.Command(anna, kafkaChannel, "/kafka-diagnose "+text))
	return o.lastAnswer()
}

func (o *office) say(card *slackdouble.Message, text string) *slackdouble.Message {
	o.t.Helper()
	o.settle(o.slack.Mention(anna, kafkaChannel, card.TS, text))
	return o.lastReply(card)
}

func (o *office) press(m *slackdouble.Message, button string) {
	o.t.Helper()
	o.settle(o.slack.Click(anna, kafkaChannel, m.TS, button))
}

// pressOnCardOrUnderMore presses a button wherever the card has put it.
func (o *office) pressOnCardOrUnderMore(card *slackdouble.Message, button string) {
	o.t.Helper()

	isOnCard := slices.ContainsFunc(card.Buttons(), func(b slackdouble.Button) bool { return b.Label == button })
	if isOnCard {
		o.press(card, button)
		return
	}

	o.press(card, "More")
	o.press(o.lastAnswer(), button)
}

// submit fills in the open form, and returns the private answer.
func (o *office) submit(values map[string]string) *slackdouble.Message {
	o.t.Helper()
	o.settle(o.slack.Submit(anna, values))
	return o.lastAnswer()
}

func (o *office) wantText(m *slackdouble.Message, parts ...string) {
	o.t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(m.Terminal()), " "), part) {
			o.t.Errorf("%q is missing in\n%s", part, m.Terminal())
		}
	}
}

// wantMentions counts those since its last call.
func (o *office) wantMentions(when string, want int) {
	o.t.Helper()
	all := len(slices.DeleteFunc(o.readTranscript(), func(m judge.Message) bool { return !m.Mentions || m.IsAnswer }))
	if all-o.mentions != want {
		o.t.Errorf("%s there are %d new mentions, want %d", when, all-o.mentions, want)
	}
	o.mentions = all
}

// listPaged returns the groups on which the shipped rules would fire.
func (o *office) listPaged() (groups []string) {
	families, err := o.registry.Gather()
	check(o.t, err)
	for _, f := range families {
		for _, m := range f.Metric {
			for _, l := range m.Label {
				if f.GetName() == "kafka_oncall_group_trouble" && l.GetName() == "group" {
					groups = append(groups, l.GetValue())
				}
			}
		}
	}
	return groups
}
