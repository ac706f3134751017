//go:build long

package service

import (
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

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// connectWorker runs connectors of one task. NAME-source and NAME-source-OTHER write the topic NAME, and any other is a sink.
type connectWorker struct {
	mu     sync.Mutex
	states map[string]string
	away   bool
}

func (w *connectWorker) set(state string, names ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range names {
		w.states[name] = state
	}
}

func (w *connectWorker) setAway(away bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.away = away
}

func (w *connectWorker) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	out.Header().Set("Connection", "close") // fake time stands while a connection is open
	if w.away {
		out.WriteHeader(http.StatusInternalServerError)
		return
	}
	type object = map[string]any
	answer := object{}
	for name, state := range w.states {
		topic, _, isSource := strings.Cut(name, "-source")
		status := object{"type": "sink", "connector": object{"state": strings.Replace(state, "FAILED", "RUNNING", 1)}, "tasks": []object{
			{"id": 0, "state": state, "worker_id": "w1:8083", "trace": "org.postgresql.util.PSQLException: the slot is gone"},
		}}
		if isSource {
			status["type"] = "source"
		}
		switch r.URL.Path {
		case "/connectors":
			answer[name] = object{"status": status}
		case "/connectors/" + name + "/topics":
			answer[name] = object{"topics": []string{topic}}
		}
	}
	if err := json.NewEncoder(out).Encode(answer); err != nil {
		panic(err)
	}
}

// withConnect plays in fake time beside a worker, which has to listen outside of it.
func withConnect(t *testing.T, play func(*topicSite, *connectWorker)) {
	t.Helper()
	w := &connectWorker{states: map[string]string{"orders-source": "RUNNING", "clicks-source": "RUNNING"}}
	server := httptest.NewServer(w)
	defer server.Close()
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "orders", "clicks")
		s.cfg.Clusters[0].Connect.URL = server.URL
		s.cfg.Clusters[0].Watch.Interval = 10 * time.Second
		play(s, w)
	})
}

// wantThread checks how many threads there are, and the last of them.
func (s *topicSite) wantThread(count int, mentions, over bool, words ...string) {
	s.t.Helper()
	threads := s.channel.listThreads()
	if len(threads) != count {
		s.t.Fatalf("%d threads, want %d: %v", len(threads), count, threads)
	}
	th := threads[count-1]
	lacks := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return strings.Contains(th.last, w) })
	if th.mentions > 0 != mentions || th.isOverAt(time.Now()) != over || len(lacks) > 0 {
		s.t.Errorf("want mentions = %t, over = %t and %q: %v\n%s", mentions, over, lacks, th, th.last)
	}
}

func (s *topicSite) askAbout(text string) richtext.Message {
	s.service.Server.OnCommand(s.t.Context(), slack.Command{ID: text, Text: text, ResponseURL: "url"})
	time.Sleep(5 * time.Second)
	s.answer.mu.Lock()
	defer s.answer.mu.Unlock()
	return s.answer.m
}

func TestFailedSourceHasOneThreadWithWhatItStarves(t *testing.T) {
	sample.SkipLong(t)
	withConnect(t, func(s *topicSite, w *connectWorker) {
		s.serve()
		w.set("FAILED", "orders-source")
		s.stop("orders", 25*time.Minute)
		time.Sleep(3 * time.Minute)
		s.wantThread(1, true, false, "Connector orders-source has failed", "Act now", "PSQLException", "topic orders, read by group app-of-orders")
		for group, starved := range map[string]bool{"app-of-orders": true, "app-of-clicks": false} {
			if m := s.askAbout("group " + group); strings.Contains(m.Title.String(), "🟢") == starved || strings.Contains(fmt.Sprint(m), "orders-source") != starved {
				t.Errorf("%s: %+v", group, m)
			}
		}
		time.Sleep(15 * time.Minute)
		s.wantThread(1, true, false, "Connector orders-source has failed")
		w.set("UNASSIGNED", "orders-source")
		time.Sleep(7 * time.Minute)
		s.wantThread(1, true, false, "Connector orders-source")
		w.set("RUNNING", "orders-source")
		time.Sleep(10 * time.Minute)
		s.wantThread(1, true, true, "Connector orders-source had failed")
	})
}

func TestSourceThatHasStoodIsAskedAboutByName(t *testing.T) {
	sample.SkipLong(t)
	const name = "orders-source-pg16"
	withConnect(t, func(s *topicSite, w *connectWorker) {
		s.serve()
		for _, state := range []string{"FAILED", "RUNNING"} {
			w.set(state, name)
			time.Sleep(10 * time.Minute)
			m := s.askAbout(map[string]string{"FAILED": "is connector " + name + " down?", "RUNNING": name}[state])
			if !strings.Contains(m.Subject.String(), "topic orders") || strings.Contains(m.Title.String(), name+" has failed") != (state == "FAILED") {
				t.Errorf("%s: %+v", state, m)
			}
		}
	})
}

func TestTopicsAnswerNamesItsPausedSourceWhileOthersWriteThere(t *testing.T) {
	withConnect(t, func(s *topicSite, w *connectWorker) {
		s.cfg.Server.Clusters[0].OpenThreads = false
		s.serve()
		w.set("PAUSED", "orders-source")
		if m := s.askAbout("topic orders"); !strings.Contains(m.Summary.String(), "orders-source, which writes it, is paused") {
			t.Errorf("%+v", m)
		}
	})
}

func TestFailedSourceHidesNoLaterTrouble(t *testing.T) {
	sample.SkipLong(t)
	withConnect(t, func(s *topicSite, w *connectWorker) {
		broker := s.kafka.AddBroker()
		s.kafka.CreateTopic("audit", 1, 0)
		s.kafka.Assign("audit", 2)
		s.serve()
		w.set("FAILED", "orders-source")
		time.Sleep(20 * time.Minute)
		w.set("FAILED", "clicks-source")
		time.Sleep(3 * time.Minute)
		s.wantThread(2, true, false, "Connector clicks-source has failed")
		s.stop("orders", time.Hour) // another producer wrote it until now
		time.Sleep(8 * time.Minute)
		s.wantThread(3, false, false, "Topic orders has had no write")
		broker.Stop()
		time.Sleep(5 * time.Minute)
		s.wantThread(4, true, false, "roker 2")
		broker.Start()
		time.Sleep(10 * time.Minute)
		s.wantThread(4, true, true, "roker 2")
	})
}

func TestSourcesThatFailTogetherShareACardUntilAllRun(t *testing.T) {
	withConnect(t, func(s *topicSite, w *connectWorker) {
		s.serve()
		w.set("FAILED", "orders-source", "clicks-source")
		time.Sleep(3 * time.Minute)
		s.wantThread(1, true, false, "clicks-source", "orders-source")
		w.set("RUNNING", "clicks-source")
		time.Sleep(5 * time.Minute)
		s.wantThread(1, true, false, "Connector orders-source has failed")
		w.set("RUNNING", "orders-source")
		time.Sleep(5 * time.Minute)
		s.wantThread(1, true, true)
	})
}

func TestFailedSinkHasOneThreadWithItsGroup(t *testing.T) {
	sample.SkipLong(t)
	withConnect(t, func(s *topicSite, w *connectWorker) {
		g := s.kafka.AddGroup("connect-s3", "orders", 1, 1000, time.Now())
		w.set("RUNNING", "s3")
		s.serve()
		w.set("FAILED", "s3")
		g.Leave(1)
		time.Sleep(10 * time.Minute)
		s.wantThread(1, true, false, "Connector s3 has failed", "Lag is")
	})
}

func TestPausedConnectorsMentionNobody(t *testing.T) {
	sample.SkipLong(t)
	withConnect(t, func(s *topicSite, w *connectWorker) {
		g := s.kafka.AddGroup("connect-s3", "clicks", 1, 1000, time.Now())
		w.set("RUNNING", "s3")
		s.serve()
		w.set("PAUSED", "orders-source")
		time.Sleep(time.Minute)
		w.set("RUNNING", "orders-source")
		time.Sleep(5 * time.Minute)
		if threads := s.channel.listThreads(); len(threads) > 0 {
			t.Fatalf("after a short pause: %v", threads)
		}
		w.set("PAUSED", "orders-source")
		s.stop("orders", 20*time.Minute)
		time.Sleep(20 * time.Minute)
		s.wantThread(1, false, false, "Connector orders-source is paused", "topic orders, read by group app-of-orders")
		w.set("RUNNING", "orders-source")
		time.Sleep(5 * time.Minute)
		s.wantThread(1, false, true, "Connector orders-source was paused")
		w.set("PAUSED", "s3")
		g.Hang(1)
		time.Sleep(10 * time.Minute)
		s.wantThread(2, false, false, "Connector s3 is paused")
	})
}

func TestConnectThatIsAwayIsUnseen(t *testing.T) {
	sample.SkipLong(t)
	withConnect(t, func(s *topicSite, w *connectWorker) {
		s.serve()
		w.set("FAILED", "orders-source")
		time.Sleep(3 * time.Minute)
		w.setAway(true)
		time.Sleep(2 * time.Minute)
		s.wantThread(1, true, false, "Connector orders-source", "failed. Act now", "I can't see how it is doing now")
		time.Sleep(8 * time.Minute)
		s.wantThread(2, false, false, "I can't see Kafka Connect in prod", "the worker answers with an error")
		if failed := s.channel.listThreads()[0]; failed.isOverAt(time.Now()) {
			t.Errorf("an unseen connector counts as recovered: %s", failed.last)
		}
		w.setAway(false)
		time.Sleep(2 * time.Minute)
		s.wantThread(2, false, true, "I no longer miss Kafka Connect in prod")
	})
}
