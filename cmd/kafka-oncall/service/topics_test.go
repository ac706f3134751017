//go:build long

package service

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// topicSite is a new server whose topics have been written for weeks, and have a reader each.
type topicSite struct {
	overrideSite
	kafka   *scriptedkafka.Cluster
	readers map[string]*scriptedkafka.Group
	cfg     config.Config
	// shutDown stops the server, and leaves the cluster running.
	shutDown func()
	// blind says that a topic was unreadable, so that its readers have a card of their own.
	blind bool
}

func newTopicSite(t *testing.T, topics ...string) *topicSite {
	t.Helper()
	s := &topicSite{overrideSite: overrideSite{t: t}, kafka: scriptedkafka.New("127.0.0.1", 9092, 1), readers: map[string]*scriptedkafka.Group{}}
	for _, name := range topics {
		s.kafka.CreateTopic(name, 2, 10)
		s.readers[name] = s.kafka.AddGroup("app-of-"+name, name, 1, 1000, time.Now())
	}
	s.cfg = loadScriptedConfig(t, 30*time.Second)
	return s
}

func (s *topicSite) serve() {
	if s.service == nil {
		runUntilCleanup(s.t, s.kafka)
	}
	s.service, s.shutDown = startServer(s.t, s.cfg, s.kafka, func(d *bot.Deps) { d.Poster, d.Responder = &s.channel, &s.answer })
	time.Sleep(5*time.Minute + 7*time.Second)
}

func (s *topicSite) stop(topic string, length time.Duration) {
	s.kafka.PauseWrites(topic, time.Now(), time.Now().Add(length))
}

func (s *topicSite) refuse(topic string) {
	s.blind = true
	s.kafka.RefuseOffsets(topic, kerr.TopicAuthorizationFailed)
}

func (s *topicSite) listCards() []thread {
	return slices.DeleteFunc(s.channel.listThreads(), func(th thread) bool { return s.blind && strings.HasPrefix(th.first, "I can't see") })
}

// wantCard checks that there is one card, which has mentioned nobody and holds the words.
func (s *topicSite) wantCard(when string, over bool, words ...string) {
	s.t.Helper()
	threads := s.listCards()
	if len(threads) != 1 {
		s.t.Fatalf("%s: %d threads, want 1: %v", when, len(threads), threads)
	}
	th := threads[0]
	if th.mentions > 0 || th.isOverAt(time.Now()) != over || len(th.states) > 2 {
		s.t.Errorf("%s: want no mention and over = %t: %v, states %v", when, over, th, th.states)
	}
	for _, w := range words {
		if !strings.Contains(th.last, w) {
			s.t.Errorf("%s: the card lacks %q: %s", when, w, th.last)
		}
	}
}

func TestTopicsThatStopTogetherShareACardUntilAllAreWritten(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders", "views", "well")
		s.serve()
		if n := s.kafka.CountLookups(); n > 0 {
			t.Errorf("%d lookups at rest", n)
		}
		s.stop("clicks", 15*time.Minute)
		s.stop("orders", 30*time.Minute)
		time.Sleep(80 * time.Second)
		s.stop("views", 20*time.Minute)
		time.Sleep(3 * time.Minute)
		if threads := s.channel.listThreads(); len(threads) > 0 {
			t.Fatalf("before 5 minutes: %v", threads)
		}
		time.Sleep(5 * time.Minute)
		s.wantCard("all silent", false, "Topics clicks, orders and views have had no write", "Fix in working hours")
		time.Sleep(17 * time.Minute)
		s.wantCard("one silent", false, "Topic orders has had no write")
		time.Sleep(8 * time.Minute)
		s.wantCard("all written", true, "Topics clicks, orders and views got no writes")
	})
}

func TestSilenceThatNeedsNobodyGetsNoCard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "tmp-export", "taught", "unread")
		s.cfg.Clusters[0].Topics = watch.TopicPolicies{{Match: "tmp-*", Ignore: true}}
		s.cfg.Clusters[0].Groups = watch.GroupPolicies{{Match: "app-of-unread", Ignore: true}}
		stops := time.Now().Add(6 * time.Minute)
		for name, ago := range map[string]time.Duration{"nightly": day, "weekly": 7 * day} {
			s.kafka.CreateTopic(name, 2, 10)
			s.kafka.PauseWrites(name, stops.Add(-ago), stops.Add(15*time.Minute-ago))
			s.kafka.AddGroup("app-of-"+name, name, 1, 1000, time.Now())
		}
		s.serve()
		s.confirmCommand("ignore topic taught")
		for _, name := range []string{"tmp-export", "taught", "unread", "nightly", "weekly"} {
			s.kafka.PauseWrites(name, stops, stops.Add(15*time.Minute))
		}
		time.Sleep(20 * time.Minute)
		if threads := s.channel.listThreads(); len(threads) > 0 {
			t.Errorf("%v", threads)
		}
	})
}

func TestIgnoredTopicLeavesItsCard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders")
		s.serve()
		s.stop("clicks", time.Hour)
		s.stop("orders", time.Hour)
		time.Sleep(8 * time.Minute)
		s.confirmCommand("ignore topic clicks")
		time.Sleep(2 * time.Minute)
		s.wantCard("one ignored", false, "Topic orders has had no write")
		s.confirmCommand("ignore orders for 2 days")
		time.Sleep(2 * time.Minute)
		s.wantCard("both ignored", false, "Topic orders is ignored")
		s.confirmCommand("undo") // the first of the list
		time.Sleep(3 * time.Minute)
		if threads := s.channel.listThreads(); !strings.Contains(threads[len(threads)-1].last, "Topic clicks has had no write") {
			t.Errorf("after the undo: %v", threads)
		}
	})
}

func TestCardOfADeletedTopicCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders")
		s.serve()
		s.stop("orders", time.Hour)
		time.Sleep(8 * time.Minute)
		s.readers["orders"].Delete()
		s.kafka.DeleteTopic("orders")
		time.Sleep(5 * time.Minute)
		s.wantCard("deleted", true, "Topic orders is no longer in use")
	})
}

func TestUnreadableTopicGetsNoCard(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "stopped", "well", "written")
		s.serve()
		s.stop("stopped", time.Hour)
		time.Sleep(3 * time.Minute)
		s.refuse("stopped")
		s.refuse("written")
		time.Sleep(15 * time.Minute)
		if threads := s.listCards(); len(threads) > 0 {
			t.Fatalf("while unreadable: %v", threads)
		}
		s.kafka.RefuseOffsets("stopped", nil)
		s.kafka.RefuseOffsets("written", nil)
		time.Sleep(8 * time.Minute)
		s.wantCard("readable again", false, "Topic stopped has had no write")
	})
}

func TestCardOfAnUnreadableTopicIsNeverGreen(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders", "views", "well", "well-too")
		s.serve()
		s.stop("clicks", 12*time.Minute)
		s.stop("orders", 12*time.Minute)
		time.Sleep(8 * time.Minute)
		s.refuse("orders")
		time.Sleep(25 * time.Minute)
		s.wantCard("one written, one unreadable", false, "I can't tell for orders", "this is what I saw at")
		s.kafka.RefuseOffsets("orders", nil)
		time.Sleep(8 * time.Minute)
		s.wantCard("both written", true, "Topics clicks and orders got no writes")
	})
}

func TestCardOfSilentTopicsOutlastsARestart(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders")
		s.serve()
		s.stop("clicks", 9*time.Minute) // written again while the bot is down
		s.stop("orders", 40*time.Minute)
		time.Sleep(8 * time.Minute)
		s.wantCard("before", false, "Topics clicks and orders have had no write")
		s.shutDown()
		time.Sleep(2 * time.Minute)
		s.serve()
		s.wantCard("restarted", false, "Topic orders has had no write")
		time.Sleep(22 * time.Minute)
		s.wantCard("still silent", false, "Topic orders has had no write for 3")
		time.Sleep(8 * time.Minute)
		s.wantCard("written", true, "Topics clicks and orders got no writes")
	})
}

// click presses a button as somebody who may mute.
func (s *topicSite) click(b richtext.Button) {
	s.service.Server.OnClick(s.t.Context(), slack.Click{ID: time.Now().String(), Action: b.Action, Value: b.Value, UserName: "anna", ResponseURL: "url"})
	time.Sleep(time.Second)
}

// press clicks the button of the last answer whose label holds the words.
func (s *topicSite) press(words string) {
	s.t.Helper()
	s.answer.mu.Lock()
	m := s.answer.m
	s.answer.mu.Unlock()
	i := slices.IndexFunc(m.Buttons, func(b richtext.Button) bool { return strings.Contains(b.Label, words) })
	if i < 0 {
		s.t.Fatalf("no button %q under %q: %v", words, m.Text, m.Buttons)
	}
	s.click(m.Buttons[i])
}

func TestButtonIgnoresTheChosenTopic(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders")
		s.serve()
		s.stop("clicks", time.Hour)
		s.stop("orders", time.Hour)
		time.Sleep(8 * time.Minute)
		s.wantCard("before", false, "Topics clicks and orders have had no write")
		more := richtext.Button{Action: richtext.ActionMore, Value: s.channel.listThreads()[0].more}
		s.click(more)
		s.press("Ignore this topic…")
		s.press("2. orders")
		time.Sleep(2 * time.Minute)
		s.wantCard("only proposed", false, "Topics clicks and orders have had no write")
		s.press("orders")
		time.Sleep(2 * time.Minute)
		s.wantCard("one ignored", false, "Topic clicks has had no write")
		s.click(more)
		s.press("Ignore this topic…")
		s.press("clicks")
		time.Sleep(10 * time.Minute)
		s.wantCard("both ignored", false, "Topic clicks is ignored")
	})
}

func TestTheReaderOfASilentTopicIsNotGreen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders", "well")
		s.serve()
		s.stop("orders", time.Hour)
		time.Sleep(8 * time.Minute)
		for group, want := range map[string]bool{"app-of-orders": true, "app-of-well": false} {
			s.service.Server.OnCommand(t.Context(), slack.Command{ID: group, Text: "group " + group, ResponseURL: "url"})
			time.Sleep(15 * time.Second)
			s.answer.mu.Lock()
			m := s.answer.m
			s.answer.mu.Unlock()
			if strings.Contains(m.Summary.String(), "Topic orders has had no write") != want || want && strings.HasPrefix(m.Title.String(), "🟢") {
				t.Errorf("%s\n%s", m.Title, m.Summary)
			}
		}
	})
}

func TestFloodOfADeadLetterTopicGetsACardWhereItsWriterIsKnown(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders", "shared", "well")
		s.kafka.AddGroup("app-second", "shared", 1, 1000, time.Now())
		start := time.Now()
		for topic, perSecond := range map[string]int64{"orders.DLT": 10, "shared-dlq": 10, "well-dlt": 1} {
			s.kafka.CreateTopic(topic, 2, perSecond)
			s.kafka.PauseWrites(topic, start.Add(-day), start.Add(10*time.Minute))
			s.kafka.PauseWrites(topic, start.Add(20*time.Minute), start.Add(day))
		}
		s.serve()
		time.Sleep(9 * time.Minute)
		s.wantCard("all records fail", false, "Group app-of-orders keeps up, but its records seem to fail", "orders.DLT got")
		if m := s.askAbout("group app-second"); !strings.Contains(m.Title.String(), "⚪") {
			t.Errorf("one of two readers: %s", m.Title)
		}
		time.Sleep(12 * time.Minute)
		s.wantCard("they no longer do", true)
	})
}
