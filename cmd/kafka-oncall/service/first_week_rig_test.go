//go:build long

package service

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// firstWeek is an office in which the bot is set up by the quick start, at 09:00 on a Monday. Each group reads a topic
// of its own, and follows a script from two hours before that. All times count from the bot's start.
type firstWeek struct {
	office
	begin   time.Time
	scripts sync.WaitGroup
}

type rights bool

const describeOnly, withRead rights = false, true

func inFirstWeek(t *testing.T, has rights, do func(w *firstWeek)) {
	t.Helper()
	sample.SkipLong(t)

	synctest.Test(t, func(t *testing.T) {
		w := &firstWeek{office: openOffice(t, slackdouble.Options{}), begin: officeOpens.Add(9 * time.Hour)}
		w.orders.Delete()
		w.billing.Delete()
		if has == describeOnly {
			w.kafka.HideOffsetsTopic()
		}

		w.cfg = loadSimulatedConfig(t, w.slack, byWatcher)
		w.cfg.Clusters[0].Kafka.BootstrapServers = w.cfg.Clusters[0].Kafka.BootstrapServers[:1]

		w.sleepUntil(-2 * time.Hour)
		t.Cleanup(w.scripts.Wait)
		do(w)

		if t.Failed() || *transcript {
			for _, m := range w.readTranscript() {
				if !m.IsEdit {
					t.Log(m)
				}
			}
		}
	})
}

// sleepUntil reports false once the test has ended.
func (w *firstWeek) sleepUntil(at time.Duration) bool {
	return w.sleep(time.Until(w.begin.Add(at)))
}

func (w *firstWeek) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-w.t.Context().Done():
		return false
	}
}

func (w *firstWeek) now() time.Duration { return time.Since(w.begin) }

// watchUntil starts the bot if it doesn't run yet, between two of the scripts' steps.
func (w *firstWeek) watchUntil(at time.Duration) {
	if w.service == nil {
		w.sleepUntil(7 * time.Second)
		w.start()
	}
	w.sleepUntil(at)
}

// add creates a group and its topic, which gets 5 records a second in each of two partitions.
func (w *firstWeek) add(id string, members int, script func(*scriptedkafka.Group)) {
	w.kafka.CreateTopic(topicFor(id), 2, 5)
	group := w.kafka.AddGroup(id, topicFor(id), members, 100_000, time.Now())
	w.scripts.Go(func() { script(group) })
}

func topicFor(group string) string { return "in." + strings.ToUpper(group) }

// scaleWrites multiplies the writes to a group's topic for a time.
func (w *firstWeek) scaleWrites(group string, from, to time.Duration, factor float64) {
	w.kafka.ScaleWrites(topicFor(group), w.begin.Add(from), w.begin.Add(to), factor)
}

// fadeAtNight lets the writes to a group's topic fall to a share from 18:00 to 24:00, and come back by 09:00.
func (w *firstWeek) fadeAtNight(group string, dayRate, nightShare float64) {
	for hour := -2; hour < 72; hour++ {
		sinceNine := float64((hour + 24) % 24)
		depth := max(0, min(1, (sinceNine-9)/6, (24-sinceNine)/4))

		from := time.Duration(hour) * time.Hour
		w.scaleWrites(group, from, from+time.Hour, dayRate/(1+depth*(1/nightShare-1)))
	}
}

// addJob has a consumer run for some minutes in each period, until a moment.
func (w *firstWeek) addJob(id string, first, period, until time.Duration) {
	w.add(id, 0, func(g *scriptedkafka.Group) {
		for at := first; at < until && w.sleepUntil(at); at += period {
			w.run(g, 4*time.Minute)
		}
	})
}

func (w *firstWeek) run(g *scriptedkafka.Group, length time.Duration) {
	g.Join(1)
	w.sleep(length)
	g.Leave(1)
}

// addSink has two members that commit only at intervals, until a moment.
func (w *firstWeek) addSink(id string, every, until time.Duration) {
	w.add(id, 2, func(g *scriptedkafka.Group) { w.commitEvery(g, every, until) })
}

func (w *firstWeek) commitEvery(g *scriptedkafka.Group, every, until time.Duration) {
	for g.CommitByScript(); w.sleep(every) && w.now() < until; {
		g.Commit(time.Now())
	}
}

// addService has one consumer, which goes at the beginning of each outage and is back at its end.
func (w *firstWeek) addService(id string, goes func(*scriptedkafka.Group), outages ...[2]time.Duration) {
	w.add(id, 1, func(g *scriptedkafka.Group) {
		for _, outage := range outages {
			w.sleepUntil(outage[0])
			goes(g)
			w.sleepUntil(outage[1])
			g.Join(1)
		}
	})
}

func (w *firstWeek) closes(g *scriptedkafka.Group) { g.Leave(1) }

func (w *firstWeek) crashes(g *scriptedkafka.Group) {
	g.Hang(1)
	w.sleep(scriptedkafka.SessionTimeout)
	g.Leave(1)
}

// fireLagAlert delivers an alert of the user's own.
func (w *firstWeek) fireLagAlert(group string) {
	labels := map[string]string{"alertname": "HighLag", "severity": "critical", "cluster": "prod", "group": group}
	alerts := []usersAlert{{Status: "firing", Labels: labels, StartsAt: time.Now()}}

	body, err := json.Marshal(map[string]any{"version": "4", "status": "firing", "groupKey": group, "alerts": alerts})
	check(w.t, err)

	request := httptest.NewRequestWithContext(w.t.Context(), http.MethodPost, "/webhook/alertmanager", strings.NewReader(string(body)))
	request.Header.Set("Authorization", "Bearer "+webhookToken)
	w.service.Server.Handler().ServeHTTP(httptest.NewRecorder(), request)
}

// listThreadMessages returns what the bot wrote unasked, in a span, in the threads whose headline has named a group.
func (w *firstWeek) listThreadMessages(group string, from, to time.Duration) []judge.Message {
	name := regexp.MustCompile(`(^|\s)` + regexp.QuoteMeta(group) + `($|[\s:,])`)
	all := judge.ReadJournal(w.slack.Journal(0), w.begin, anna)

	threads := map[string]bool{}
	for _, m := range all {
		threads[m.Thread] = threads[m.Thread] || (m.IsCard && !m.IsAnswer && name.MatchString(m.Lines[0]))
	}

	return slices.DeleteFunc(all, func(m judge.Message) bool { return !threads[m.Thread] || m.IsAnswer || m.At < from || m.At >= to })
}

func (w *firstWeek) wantMention(group string, from, within time.Duration) {
	w.t.Helper()

	if !slices.ContainsFunc(w.listThreadMessages(group, from, from+within), func(m judge.Message) bool { return m.Mentions }) {
		w.t.Errorf("%s: no mention within %s from %s", group, within, from)
	}
}

// wantCalm allows neither a mention nor a red or orange card, from a moment until now.
func (w *firstWeek) wantCalm(from time.Duration, groups ...string) {
	w.t.Helper()

	isAlarm := func(m judge.Message) bool {
		return m.Mentions || (m.IsCard && strings.ContainsAny(m.Lines[0], "🔴🟠"))
	}

	for _, group := range groups {
		messages := w.listThreadMessages(group, from, w.now())
		if i := slices.IndexFunc(messages, isAlarm); i >= 0 {
			w.t.Errorf("%s: a false alarm: %v", group, messages[i])
		}
	}
}
