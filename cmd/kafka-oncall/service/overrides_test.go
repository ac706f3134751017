package service

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// lastAnswer is a Responder that keeps the newest answer.
type lastAnswer struct {
	mu sync.Mutex
	m  richtext.Message
}

func (a *lastAnswer) Respond(_ context.Context, _ string, m richtext.Message, _ slack.ResponseOptions) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.m = m
	return nil
}

// shortDays makes a job's day last an hour: even an idle server costs CPU for each minute.
type shortDays struct{ *Clusters }

func (s shortDays) SetOverrides(all []ledger.Override) {
	for i := range all {
		all[i].Period /= 24
	}
	s.Clusters.SetOverrides(all)
}

// overrideSite is a server whose group "nightly-x" has just lost its only consumer, and is reported for it.
type overrideSite struct {
	t        *testing.T
	group    *scriptedkafka.Group
	service  *Service
	registry *prometheus.Registry
	answer   lastAnswer
	channel  channel
	// mentions are those that were counted already.
	mentions int
}

func newOverrideSite(t *testing.T) *overrideSite {
	t.Helper()
	kafka := scriptedkafka.New("127.0.0.1", 9092, 1)
	kafka.CreateTopic("events", 1, 10)
	c := &overrideSite{t: t, group: kafka.AddGroup("nightly-x", "events", 1, 100_000, time.Now())}
	c.service = serveInMemory(t, loadScriptedConfig(t, time.Minute), kafka, func(d *bot.Deps) {
		c.registry, d.Poster, d.Responder, d.Collector = d.Registry, &c.channel, &c.answer, shortDays{d.Collector.(*Clusters)}
	})
	time.Sleep(10 * time.Minute)
	c.group.Leave(1)
	time.Sleep(10 * time.Minute)
	c.wantTrouble("before any override", true)
	return c
}

// confirmCommand types a command and presses the first button of its answer.
func (c *overrideSite) confirmCommand(text string) {
	c.service.Server.OnCommand(c.t.Context(), slack.Command{ID: text, Text: text, ResponseURL: "url"})
	time.Sleep(time.Second)
	c.answer.mu.Lock()
	b := c.answer.m.Buttons[0]
	c.answer.mu.Unlock()
	c.service.Server.OnClick(c.t.Context(), slack.Click{ID: text, Action: b.Action, Value: b.Value, UserName: "anna", ResponseURL: "url"})
	time.Sleep(time.Second)
}

// wantTrouble holds the mentions since its last call, the shipped rules' metric and the answer about the cluster to one story.
func (c *overrideSite) wantTrouble(when string, want bool) {
	c.t.Helper()
	mentions := 0
	for _, th := range c.channel.listThreads() {
		mentions += th.mentions
	}
	if (mentions > c.mentions) != want {
		c.t.Errorf("%s there are %d new mentions", when, mentions-c.mentions)
	}
	c.mentions = mentions
	families, err := c.registry.Gather()
	check(c.t, err)
	var series []string
	for _, f := range families {
		if name := strings.TrimPrefix(f.GetName(), "kafka_oncall_group_"); name != f.GetName() && name != "member_lost_total" && name != "lag_seconds" && // no rule fires on these
			f.Metric[0].GetGauge().GetValue() > 0 {
			series = append(series, name)
		}
	}
	if slices.Contains(series, "trouble") != want || !want && len(series) > 0 {
		c.t.Errorf("%s these series are above 0: %q", when, series)
	}
	if f := c.diagnose(""); (f.Urgency == diagnose.ActNow) != want {
		c.t.Errorf("%s the cluster's answer is %s: %s", when, f.Urgency, f.Headline)
	}
}

func (c *overrideSite) diagnose(group string) diagnose.Finding {
	e, err := c.service.clusters.Collect(c.t.Context(), diagnose.NewRequest(diagnose.Target{Group: group}, 0))
	check(c.t, err)
	return rules.Classify(e, diagnose.DefaultLimits()).Primary()
}

func TestIgnoredGroupIsOnlyAnsweredByName(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		c := newOverrideSite(t)
		c.confirmCommand("ignore nightly-x for 20 minutes")
		c.wantTrouble("at once", false)
		time.Sleep(15 * time.Minute)
		c.wantTrouble("meanwhile", false)
		if f := c.diagnose("nightly-x"); f.Urgency != diagnose.ActNow {
			t.Errorf("asked by name: %s", f.Headline)
		}
		time.Sleep(8 * time.Minute)
		c.wantTrouble("afterwards", true)
	})
}

func TestJobByOverrideIsAnOutageWhenItsRunHangs(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		c := newOverrideSite(t)
		c.confirmCommand("nightly-x is a nightly job")
		c.wantTrouble("at once", false)
		time.Sleep(20 * time.Minute)
		c.wantTrouble("in its pause", false)
		c.group.Join(1)
		time.Sleep(2 * time.Minute)
		c.group.Hang(1)
		time.Sleep(10 * time.Minute)
		c.wantTrouble("while its run hangs", true)
	})
}

func TestJobByOverrideIsAnOutageWhenOverdue(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		c := newOverrideSite(t)
		c.confirmCommand("nightly-x is a nightly job")
		time.Sleep(75 * time.Minute)
		c.wantTrouble("late", false)
		time.Sleep(10 * time.Minute)
		c.wantTrouble("overdue", true)
	})
}
