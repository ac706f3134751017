//go:build long

package service

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func (s *topicSite) slowDown(topic string, length time.Duration) {
	s.kafka.ScaleWrites(topic, time.Now(), time.Now().Add(length), 0.1)
}

func (s *topicSite) wantNoCard(when string) {
	s.t.Helper()
	if threads := s.channel.listThreads(); len(threads) > 0 {
		s.t.Fatalf("%s: %v", when, threads)
	}
}

// wantAnswer checks that the answer to a question holds the words.
func (s *topicSite) wantAnswer(question string, words ...string) {
	s.t.Helper()
	m := s.askAbout(question)
	text := m.Title.String() + "\n" + m.Summary.String() + "\n" + m.Next.String()
	for _, d := range m.Details {
		text += "\n" + d.Title + " " + d.Text.String()
	}
	for _, w := range words {
		if !strings.Contains(text, w) {
			s.t.Errorf("the answer to %q lacks %q:\n%s", question, w, text)
		}
	}
}

func TestFallOfWritesIsAnsweredEarlyAndGetsACardLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders", "well")
		s.serve()
		time.Sleep(5 * time.Minute)
		s.slowDown("orders", 25*time.Minute)
		time.Sleep(4 * time.Minute)
		for _, question := range []string{"topic orders", "group app-of-orders", "cluster prod"} {
			s.wantAnswer(question, "🟠", "Writes to topic orders fell from 20 to 2 a second", "all producers of orders")
		}
		s.wantAnswer("topic well", "20 a second now, 20 before, 20 at this time yesterday", "2, led by broker 1")
		time.Sleep(4 * time.Minute)
		s.wantNoCard("before 10 minutes")
		time.Sleep(5 * time.Minute)
		s.wantCard("fallen", false, "Writes to topic orders fell from 20 to 2 a second", "Fix in working hours")
		time.Sleep(20 * time.Minute)
		s.wantCard("back", true, "Writes to topic orders fell for a while")
	})
}

func TestCardOfAFallOutlastsARestartAndClosesAsTheNewLevel(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "clicks", "orders")
		s.serve()
		s.slowDown("clicks", day)
		s.slowDown("orders", day)
		time.Sleep(15 * time.Minute)
		s.wantCard("fallen", false, "Writes to topics clicks and orders fell together")
		s.shutDown()
		s.serve()
		time.Sleep(95 * time.Minute)
		s.wantCard("restarted", false, "from 20 to 2 a second")
		time.Sleep(40 * time.Minute)
		s.wantCard("after 2 hours", true, "new level", "Nothing was fixed")
	})
}

func TestFallThatNeedsNobodyGetsNoCard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "brief", "shallow", "burst")
		falls := time.Now().Add(20 * time.Minute)
		for name, ago := range map[string]time.Duration{"nightly": day, "weekly": 7 * day} {
			s.kafka.CreateTopic(name, 2, 10)
			s.kafka.ScaleWrites(name, falls.Add(20*time.Minute-ago), falls.Add(time.Hour-ago), 0.1)
			s.kafka.AddGroup("app-of-"+name, name, 1, 1000, time.Now())
		}
		s.kafka.CreateTopic("young", 2, 10)
		s.kafka.PauseWrites("young", time.Now().Add(-60*day), time.Now().Add(-5*time.Hour))
		s.kafka.AddGroup("app-of-young", "young", 1, 1000, time.Now())
		for _, name := range []string{"nightly", "weekly", "young"} {
			s.kafka.ScaleWrites(name, falls, falls.Add(time.Hour), 0.1)
		}
		s.kafka.ScaleWrites("brief", falls, falls.Add(7*time.Minute), 0.1)
		s.kafka.ScaleWrites("shallow", falls, falls.Add(time.Hour), 0.3)
		s.kafka.ScaleWrites("burst", falls.Add(-15*time.Minute), falls, 20)
		s.serve()
		time.Sleep(35 * time.Minute)
		s.wantNoCard("20 minutes after the falls")
		for _, name := range []string{"brief", "burst", "nightly", "weekly"} {
			if m := s.askAbout("group app-of-" + name); !strings.HasPrefix(m.Title.String(), "🟢") {
				t.Errorf("%s: %s", name, m.Title)
			}
		}
		s.wantAnswer("topic young", "fell from 20 to 2 a second", "whether that is usual")
		s.wantAnswer("topic shallow", "fell from 20 to 6 a second")
	})
}

func TestTrickleAfterASilenceIsAFall(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders")
		s.serve()
		s.stop("orders", 12*time.Minute)
		time.Sleep(12 * time.Minute)
		s.slowDown("orders", time.Hour)
		time.Sleep(20 * time.Minute)
		threads := s.channel.listThreads()
		if last := threads[len(threads)-1]; last.isOverAt(time.Now()) || !strings.Contains(last.last, "fell from 20 to 2 a second") {
			t.Errorf("%v: %s", threads, last.last)
		}
	})
}

func TestStallsThatAddUpGetACard(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders", "well")
		s.serve()
		time.Sleep(10 * time.Minute)
		stall := func(times int) {
			for range times {
				s.readers["orders"].Hang(1)
				time.Sleep(90 * time.Second)
				s.readers["orders"].Hang(0)
				time.Sleep(130 * time.Second)
			}
		}
		stall(2)
		s.wantNoCard("two stalls")
		stall(4)
		s.wantCard("six stalls", false, "Group app-of-orders stalls again and again", "Fix in working hours")
		time.Sleep(10 * time.Minute)
		s.wantCard("no more", true)
	})
}

// Only metrics show such an error, so the watcher's samples raise no suspicion.
func TestLastingErrorBecomesATroubleUntilItEnds(t *testing.T) {
	now, failing := synthetic.T0, true
	l := newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), slog.New(slog.DiscardHandler), func() time.Time { return now })
	l.override = new(watch.Watcher).Override
	l.collect = func(context.Context, diagnose.Request) diagnose.Evidence {
		e := synthetic.World(synthetic.Stable(3)).Evidence()
		if e.Target.Broker = nil; failing {
			s := diagnose.Series{Labels: map[string]string{"request": "Produce", "error": "NOT_LEADER_OR_FOLLOWER"}}
			for _, x := range e.Brokers[0].Signals[diagnose.SignalLeaders].Series[0].Samples {
				s.Samples = append(s.Samples, diagnose.Sample{T: x.T, V: max(0, x.T.Sub(synthetic.Ago(5*time.Minute)).Seconds())})
			}
			e.Brokers[0].Signals[diagnose.SignalRequestErrors] = synthetic.OkMetric(s)
		}
		return e
	}
	play := func(length time.Duration) []watcher.Trouble {
		for end := now.Add(length); now.Before(end); now = now.Add(scanEvery) {
			for _, sub := range l.listDue(watch.Suspicion{}, now) {
				l.diagnose(t.Context(), sub)
			}
		}
		return l.report().Troubles
	}
	l.noteErrors(l.collect(t.Context(), diagnose.Request{}))
	if got := play(4 * time.Minute); len(got) != 1 || got[0].Class != diagnose.Anomaly || got[0].Urgency != diagnose.Today {
		t.Fatalf("while it lasts: %+v", got)
	}
	failing = false
	if got := play(2 * time.Minute); len(got) > 0 {
		t.Errorf("after its end: %+v", got)
	}
}
