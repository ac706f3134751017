package bot

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func findingOn(class diagnose.Class, subject, headline string) diagnose.Finding {
	entry, _ := diagnose.Lookup(class)
	return diagnose.Finding{
		Class: class, Family: entry.Family, Urgency: entry.Urgency, Confidence: diagnose.Confirmed,
		Subject: subject, Headline: headline,
	}
}

var (
	broker3Thrashes  = findingOn(diagnose.CacheThrash, "broker 3", "Broker 3's fetch session cache is thrashing")
	broker3Restarted = findingOn(diagnose.RestartBurst, "broker 3", "Broker 3 restarted")
)

// findOnBrokers makes these the brokers' findings from now on, and answers an alert with them as the rules do.
func (o *oracle) findOnBrokers(all ...diagnose.Finding) {
	o.change(func(o *oracle) {
		o.keepsSubjects = true
		o.say = func(_ context.Context, r diagnose.Request) (diagnose.Diagnosis, error) {
			return answerWith(r, slices.Clone(all)), nil
		}
	})
}

func answerWith(r diagnose.Request, found []diagnose.Finding) diagnose.Diagnosis {
	subject := inspect.NameTarget(r.Target)
	readsCaches := r.Target.Group == "" || r.Trigger != nil && r.Trigger.ErrorName.IsAboutFetchSessions()
	found = slices.DeleteFunc(found, func(f diagnose.Finding) bool {
		return !readsCaches || r.Target.Broker != nil && f.Subject != subject
	})

	evidence := diagnose.Evidence{Trigger: r.Trigger}
	for i, f := range found {
		found[i].Unrelated = r.Trigger.Fires() && !f.Class.CanExplain(evidence.AlertMeasure())
	}

	isHarmfulCause := func(f diagnose.Finding) bool { return !f.Unrelated && f.Urgency != diagnose.NothingToDo }
	if i := slices.IndexFunc(found, isHarmfulCause); i > 0 {
		found = slices.Concat(found[i:i+1], found[:i], found[i+1:])
	}

	switch {
	case len(found) > 0 && !found[0].Unrelated:
	case r.Trigger.Fires():
		headline := "I can't explain this alert: " + r.Trigger.AlertName
		found = slices.Insert(found, 0, findingOn(diagnose.UnexplainedAlert, subject, headline))
	default:
		found = append(found, findingOn(diagnose.Quiet, subject, "No problem found"))
	}

	health := []diagnose.Health{{Subject: subject, State: diagnose.Well}}
	return diagnose.Diagnosis{Schema: 1, At: time.Now(), Findings: found, Health: health, NextLookSeconds: 60}
}

func logAlert(summary string, labels map[string]string) one {
	return one{name: "ErrorLogLines", labels: labels, starts: time.Now(), note: summary}
}

func evictionAlert(broker string) one {
	return one{name: "KafkaFetchSessionLiveEvictions", labels: map[string]string{"broker_id": broker}, starts: time.Now()}
}

// cards returns the channel's cards with all that they say.
func (r *rig) cards() (all []string) {
	for _, root := range r.slack.roots() {
		all = append(all, describeCard(r.t, root.post.Message))
	}
	return all
}

func describeCard(t *testing.T, m playbooks.Message) string {
	t.Helper()
	text, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return m.Title.String() + "\n" + m.Also.String() + "\n" + string(text)
}

// wantCard fails unless the channel has one card, which has all these words.
func (r *rig) wantCard(words ...string) {
	r.t.Helper()
	cards := r.cards()
	if len(cards) != 1 {
		r.t.Fatalf("%d cards:\n%s", len(cards), r.slack.thread())
	}

	for _, want := range words {
		if !strings.Contains(cards[0], want) {
			r.t.Fatalf("the card lacks %q:\n%s", want, cards[0])
		}
	}
}

func TestAlertThatNamesTheErrorFollowsTheBrokersTrouble(t *testing.T) {
	const summary = "Consumers log FETCH_SESSION_ID_NOT_FOUND"
	for name, labels := range map[string][]map[string]string{
		"a log shipper": {{"instance": "promtail:9080"}},
		"a broker":      {{"broker_id": "3"}},
		"a group":       {{"consumergroup": "feed-03"}},
		"three groups":  {{"consumergroup": "feed-01"}, {"consumergroup": "feed-02"}, {"consumergroup": "feed-03"}},
	} {
		t.Run(name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				r.oracle.findOnBrokers(broker3Thrashes)
				r.start()
				defer r.stop()

				var fired, resolved []one
				for _, l := range labels {
					fired = append(fired, logAlert(summary, l))
				}
				r.post(webhook(fired...))
				pass(2 * time.Minute)
				r.wantCard("🟡 Broker 3's fetch session cache is thrashing — Can wait")

				r.post(webhook(evictionAlert("3")))
				pass(time.Minute)
				for _, a := range append(fired, evictionAlert("3")) {
					resolved = append(resolved, a.over())
				}
				r.post(webhook(resolved...))
				pass(3 * time.Minute)
				r.wantCard("🟡 Broker 3's fetch session cache is thrashing — Can wait")

				r.oracle.findOnBrokers()
				pass(3 * time.Minute)
				r.wantCard("🟢", "Over")
			})
		})
	}
}

func TestFirstGroupsBrokerDoesNotAnswerForOtherGroups(t *testing.T) {
	in(t, func(t *testing.T) {
		const summary = "Consumers log FETCH_SESSION_ID_NOT_FOUND"
		broker1Restarted := findingOn(diagnose.RestartBurst, "broker 1", "Broker 1 restarted")

		r := newRig(t)
		r.oracle.change(func(o *oracle) {
			o.keepsSubjects = true
			o.say = func(_ context.Context, asked diagnose.Request) (diagnose.Diagnosis, error) {
				if asked.Target.Group == "feed-01" {
					return answerWith(asked, []diagnose.Finding{broker1Restarted}), nil
				}
				return answerWith(asked, []diagnose.Finding{broker3Thrashes, broker1Restarted}), nil
			}
		})
		r.start()
		defer r.stop()

		r.post(webhook(
			logAlert(summary, map[string]string{"consumergroup": "feed-01"}),
			logAlert(summary, map[string]string{"consumergroup": "feed-03"}),
		))
		pass(2 * time.Minute)

		r.wantCard("🟡 Broker 3's fetch session cache is thrashing")
	})
}

func TestUnexplainedAlertHidesNoFinding(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.findOnBrokers()
		r.start()
		defer r.stop()

		r.post(webhook(one{name: "KafkaFetchSessionLiveEvictions", starts: time.Now()}))
		pass(time.Minute)
		r.oracle.findOnBrokers(broker3Thrashes)
		pass(2 * time.Minute)

		odd := logAlert("Many errors", map[string]string{"severity": "critical"})
		r.post(webhook(odd))
		pass(2 * time.Minute)
		r.wantCard("🟡 Broker 3's fetch session cache is thrashing", "⚪ I can't explain alert ErrorLogLines")

		r.oracle.findOnBrokers()
		pass(3 * time.Minute)
		r.wantCard("🟢", "Over", "⚪ I can't explain alert ErrorLogLines.")
	})
}

func TestThrashingExplainsNoUnknownAlertOnItsBroker(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.findOnBrokers(broker3Thrashes)
		r.start()
		defer r.stop()

		r.post(webhook(evictionAlert("3")))
		pass(2 * time.Minute)
		labels := map[string]string{"broker_id": "3", "severity": "critical"}
		r.post(webhook(one{name: "BrokerFooHigh", labels: labels, starts: time.Now()}))
		pass(2 * time.Minute)

		r.wantCard("🟡 Broker 3's fetch session cache is thrashing", "⚪ I can't explain alert BrokerFooHigh")
	})
}

func TestCardOfARestartDoesNotHideThrashingBehindItsFirstAlert(t *testing.T) {
	for name, evictionsAlert := range map[string]bool{"with an alert on evictions": true, "without one": false} {
		t.Run(name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				r.oracle.findOnBrokers(broker3Restarted)
				r.start()
				defer r.stop()

				labels := map[string]string{"broker_id": "3"}
				r.post(webhook(one{name: "ContainerRestarted", labels: labels, starts: time.Now()}))
				pass(time.Minute)
				r.wantCard("🟢 Broker 3 restarted")

				r.oracle.findOnBrokers(broker3Restarted, broker3Thrashes)
				if evictionsAlert {
					r.post(webhook(evictionAlert("3")))
				}
				pass(2 * time.Minute)

				cards := r.cards()
				if !strings.HasPrefix(cards[len(cards)-1], "🟡 Broker 3's fetch session cache is thrashing") {
					t.Errorf("the channel is\n%s", r.slack.thread())
				}
			})
		})
	}
}

func TestCardNamesEachOfItsBrokers(t *testing.T) {
	in(t, func(t *testing.T) {
		ended := findingOn(diagnose.CacheThrash, "broker 2", "Broker 2's fetch session cache was thrashing")
		ended.Urgency = diagnose.NothingToDo
		ended.Facts = []diagnose.Fact{diagnose.FactYes("over", true)}

		r := newRig(t)
		r.oracle.findOnBrokers(
			broker3Thrashes,
			findingOn(diagnose.CacheSaturated, "broker 4", "Broker 4's fetch session cache is full"),
			findingOn(diagnose.RestartBurst, "broker 1", "Broker 1 restarted; its errors are harmless"),
			ended,
		)
		r.start()
		defer r.stop()

		r.post(webhook(burst("1"), burst("2"), burst("3"), burst("4")))
		pass(time.Minute)

		r.wantCard(
			"🟡 Broker 3's fetch session cache is thrashing",
			"Broker 4's fetch session cache is full. Broker 1 only restarted. The trouble on broker 2 is over.",
		)
	})
}
