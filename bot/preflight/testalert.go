package preflight

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// trial is a test alert under way.
type trial struct {
	Setup
	findings
	id     string
	labels map[string]string
	began  time.Time
	// before is what the neighbours had counted when it began.
	before counts
}

// counts are what the bot on this machine and Alertmanager count. here says that the bot is
// on this machine, and overLimit counts the tests that got no thread because too many came.
type counts struct {
	here                                bool
	refused, taken, overLimit, failures int
}

// TestAlert sends an alert to Alertmanager and waits for its thread in Slack. tell hears of
// each leg as it is done. The last result is a fault if the alert got stuck.
func (s Setup) TestAlert(ctx context.Context, cluster string, wait time.Duration, tell func(Result)) {
	id := strings.ToLower(rand.Text()[:10])
	t := &trial{Setup: s, findings: findings{about: "Alertmanager"}, id: id, began: s.Now(), labels: map[string]string{
		"alertname": "KafkaOncallTest", "cluster": cluster, "severity": "info", worker.TestLabel: id,
	}}

	if t.leadsHere(ctx, tell) {
		t.travel(ctx, wait, tell)
	}
	if ctx.Err() != nil {
		t.all = []Result{{About: "Test alert", State: Fault, What: "stopped after " + t.took()}}
	}

	for _, r := range t.all {
		tell(r)
	}
}

// leadsHere looks where Alertmanager will send the alert, before it has one: it must not ring
// somebody's phone for nothing.
func (t *trial) leadsHere(ctx context.Context, tell func(Result)) bool {
	to, bad := t.routing(ctx, &t.findings)
	if bad != nil {
		t.add(Fault, bad.what, bad.fix)
		return false
	}

	told := to.Route.receivers(t.labels, "")
	unsure := &findings{about: t.about}
	hooks, _ := to.findBotWebhooks(unsure)
	others := dropBot(told, hooks)

	switch {
	case len(hooks) == 0 && unsure.all[0].State == Fault:
		t.all = append(t.all, unsure.all...)
		return false
	case len(hooks) > 0 && len(others) == len(told):
		t.add(Fault, "It would send the test to "+say.List(told)+", not to me. I have sent none", routeFix, to.routeLines(hooks[0].receiver)...)
		return false
	}

	if len(others) > 0 {
		tell(Result{
			About: t.about, State: Warning, What: "It sends the test to " + say.List(others) + ", too, if that lasts longer than group_wait (30 s unless you set it)",
			Fix: "Ctrl-C ends the test.",
		})
	}

	return true
}

// travel sends the alert, and its end whatever happens: else it would fire on.
func (t *trial) travel(ctx context.Context, wait time.Duration, tell func(Result)) {
	t.before = t.count(ctx)
	t.began = t.Now()
	ends := t.began.Add(wait + time.Minute)
	defer func() {
		if bad := t.send(context.WithoutCancel(ctx), t.Now()); bad != nil {
			tell(Result{About: t.about, State: Warning, What: "It doesn't take the end of the test: " + bad.what, Fix: "The test ends by itself in " + say.Span(ends.Sub(t.Now())) + "."})
		}
	}()

	if bad := t.send(ctx, ends); bad != nil {
		t.add(Fault, bad.what, bad.fix)
		return
	}

	if t.taken(ctx) {
		for _, r := range t.all {
			tell(r)
		}
		t.all = nil
		t.follow(ctx, wait, tell)
	}
}

func (t *trial) took() string { return say.Seconds(t.Now().Sub(t.began)) }

// send gives Alertmanager the alert, with the moment at which it ends by itself.
func (t *trial) send(ctx context.Context, ends time.Time) *trouble {
	body, err := json.Marshal([]map[string]any{{
		"labels": t.labels, "startsAt": t.began, "endsAt": ends,
		"annotations": map[string]string{"summary": "This is only a test, sent by kafka-oncall test-alert."},
	}})

	if err != nil {
		return &trouble{what: err.Error()}
	}

	_, bad := t.Alertmanager.call(ctx, http.MethodPost, "/api/v2/alerts", body, nil)
	return bad
}

// taken asks Alertmanager whom it will tell, or what keeps it quiet.
func (t *trial) taken(ctx context.Context) bool {
	var held []struct {
		Receivers []struct {
			Name string `json:"name"`
		} `json:"receivers"`
		Status struct {
			SilencedBy  []string `json:"silencedBy"`
			InhibitedBy []string `json:"inhibitedBy"`
		} `json:"status"`
	}

	filter := url.Values{"filter": {fmt.Sprintf("%s=%q", worker.TestLabel, t.id)}}
	if _, bad := t.Alertmanager.get(ctx, "/api/v2/alerts?"+filter.Encode(), &held); bad != nil || len(held) == 0 {
		t.fine("took the alert after " + t.took())
		return true
	}

	var names []string
	for _, r := range held[0].Receivers {
		names = append(names, r.Name)
	}

	switch s := held[0].Status; {
	case len(s.SilencedBy) > 0:
		t.add(Fault, "A silence keeps the alert quiet", "End it, and test again:", "amtool silence expire "+quoted(s.SilencedBy[0]))
	case len(s.InhibitedBy) > 0:
		t.add(Fault, "Another alert keeps this one quiet", "Look at inhibit_rules in alertmanager.yml.")
	default:
		t.fine("took the alert after " + t.took() + ", and sends it to " + say.List(names))
	}

	return t.all[len(t.all)-1].State == Fine
}

// follow waits until the thread is there.
func (t *trial) follow(ctx context.Context, wait time.Duration, tell func(Result)) {
	sender := slack.NewSender(t.Slack, slog.New(slog.DiscardHandler), nil)

	// With a deadline, the limiter of Slack's requests would refuse the last one, which reads as a fault of Slack.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := time.AfterFunc(wait, func() { cancel(context.DeadlineExceeded) })
	defer timeout.Stop()

	tick := time.NewTicker(time.Second)
	defer tick.Stop()

	arrived := false
	unread := error(nil)
	for n := 0; ; n++ {
		switch now := t.count(ctx); {
		case arrived:
		case now.taken > t.before.taken:
			arrived = true
			tell(Result{About: "kafka-oncall", State: Fine, What: "had the alert after " + t.took()})
		case now.overLimit > t.before.overLimit:
			t.about = "kafka-oncall"
			t.add(Fault, fmt.Sprintf("The bot has the alert, but posts only %d tests in ten minutes", worker.TestsWithin), "Test again in ten minutes.")
			return
		}

		for _, channel := range t.Bot.Channels() {
			// Slack allows some fifty questions a minute.
			if n%2 == 1 && !arrived {
				break
			}

			p, there, err := sender.Find(ctx, slack.Post{Channel: channel, IncidentID: worker.TestIncident(t.id)}, t.began.Add(-time.Minute))
			if err == nil && there {
				t.about = "Slack"
				t.fine("showed the thread after " + t.took() + t.link(ctx, sender, p))
				return
			}

			if err != nil && ctx.Err() == nil {
				unread = err
			}
		}

		select {
		case <-ctx.Done():
			if !errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
				return // by Ctrl-C
			}
			t.stuck(context.WithoutCancel(ctx), arrived, unread)
			return
		case <-tick.C:
		}
	}
}

func (t *trial) link(ctx context.Context, sender *slack.Sender, p slack.Posted) string {
	id, err := sender.Check(ctx)
	if err != nil || id.URL == "" {
		return " in " + p.Channel
	}
	return ": " + strings.TrimRight(id.URL, "/") + "/archives/" + p.Channel + "/p" + strings.ReplaceAll(p.TS, ".", "")
}

// stuck says where the alert didn't get on.
func (t *trial) stuck(ctx context.Context, arrived bool, unread error) {
	now := t.count(ctx)
	t.about = "kafka-oncall"
	switch {
	case unread != nil:
		t.about = "Slack"
		t.add(Fault, "I can't look for the thread: "+unread.Error(), "Look into the channel yourself, and run kafka-oncall check.")
	case arrived:
		t.about = "Slack"
		fix := "Run kafka-oncall check: it tries each channel."
		if r := t.running(ctx); r != nil && !r.locked && strings.TrimSpace(r.ready) != "ready" {
			fix = "The bot says: " + strings.TrimSpace(r.ready)
		}

		t.add(Fault, "The bot has the alert, and Slack doesn't show it after "+t.took(), fix)
	case now.refused > t.before.refused:
		t.add(Fault, "The bot refuses the alert: Alertmanager's token is wrong or missing", "Copy the file of webhook.bearer_token_files to where the receiver's http_config.authorization.credentials_file is.")
	case !now.here:
		t.add(Fault, "Nothing came within "+t.took()+", and no bot answers at "+t.Bot.Listen+" on this machine", "Start it: kafka-oncall serve. If it runs elsewhere, check url in Alertmanager's receiver, and the bot's log.")
	case now.failures > t.before.failures:
		t.add(Fault, "Alertmanager can't deliver it", "Check url in its receiver: it has to be http://HOST:PORT"+webhookPath+", and Alertmanager's machine must reach it. Its log has the reason.")
	default:
		t.add(Fault, "Alertmanager has sent nothing within "+t.took(), "Its group_wait may be longer: try --wait 5m. Else its log has the reason.")
	}
}

func (t *trial) count(ctx context.Context) counts {
	page, _ := t.ask(ctx, "/metrics")
	own := parseScrape(page)
	theirs := parseScrape(t.Alertmanager.page(ctx, "/metrics"))

	return counts{
		here: own.isFromBot(), refused: own.countRejectedWebhooks(),
		taken:     own.sum("kafka_oncall_alerts_total", model.LabelSet{"decision": "opened", "reason": "test"}),
		overLimit: own.sum("kafka_oncall_alerts_total", model.LabelSet{"decision": "ignored", "reason": "too_many_threads"}),
		failures:  theirs.sum("alertmanager_notification_requests_failed_total", model.LabelSet{"integration": "webhook"}),
	}
}
