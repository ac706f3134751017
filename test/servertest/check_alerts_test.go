package servertest_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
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
func findOnBrokers(o *bottest.Oracle, all ...diagnose.Finding) {
	o.Change(func(o *bottest.Oracle) {
		o.KeepsSubjects = true
		o.Say = func(_ context.Context, r diagnose.Request) (diagnose.Diagnosis, error) {
			return answerWith(r, slices.Clone(all)), nil
		}
	})
}

func answerWith(r diagnose.Request, found []diagnose.Finding) diagnose.Diagnosis {
	subject := incident.SubjectOf(r.Target).String()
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

	health := []diagnose.Health{{Subject: subject, State: diagnose.Healthy}}
	return diagnose.Diagnosis{Schema: 1, At: time.Now(), Findings: found, Health: health, NextCheckSeconds: 60}
}

func logAlert(summary string, labels map[string]string) bottest.Alert {
	return bottest.Alert{Name: "ErrorLogLines", Labels: labels, Starts: time.Now(), Note: summary}
}

func evictionAlert(broker string) bottest.Alert {
	return bottest.Alert{Name: "KafkaFetchSessionLiveEvictions", Labels: map[string]string{"broker_id": broker}, Starts: time.Now()}
}

// cards returns the channel's cards with all that they say.
func cards(r *bottest.Rig) (all []string) {
	for _, card := range r.Slack.Cards() {
		all = append(all, describeCard(r.T, card.Shown()))
	}
	return all
}

func describeCard(t *testing.T, m richtext.Message) string {
	t.Helper()
	text, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return m.Title.String() + "\n" + m.Also.String() + "\n" + string(text)
}

// wantCard fails unless the channel has one card, which has all these words.
func wantCard(r *bottest.Rig, words ...string) {
	r.T.Helper()
	cards := cards(r)
	if len(cards) != 1 {
		r.T.Fatalf("%d cards:\n%s", len(cards), r.Slack.Thread())
	}

	for _, want := range words {
		if !strings.Contains(cards[0], want) {
			r.T.Fatalf("the card lacks %q:\n%s", want, cards[0])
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
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				findOnBrokers(r.Oracle, broker3Thrashes)
				r.Start()
				defer r.Stop()

				var fired, resolved []bottest.Alert
				for _, l := range labels {
					fired = append(fired, logAlert(summary, l))
				}
				r.Post(bottest.Webhook(fired...))
				bottest.Pass(2 * time.Minute)
				wantCard(r, "🟡 Broker 3's fetch session cache is thrashing — Can wait")

				r.Post(bottest.Webhook(evictionAlert("3")))
				bottest.Pass(time.Minute)
				for _, a := range append(fired, evictionAlert("3")) {
					resolved = append(resolved, a.Over())
				}
				r.Post(bottest.Webhook(resolved...))
				bottest.Pass(3 * time.Minute)
				wantCard(r, "🟡 Broker 3's fetch session cache is thrashing — Can wait")

				findOnBrokers(r.Oracle)
				bottest.Pass(3 * time.Minute)
				wantCard(r, "🟢", "Over")
			})
		})
	}
}

func TestFirstGroupsBrokerDoesNotAnswerForOtherGroups(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		const summary = "Consumers log FETCH_SESSION_ID_NOT_FOUND"
		broker1Restarted := findingOn(diagnose.RestartBurst, "broker 1", "Broker 1 restarted")

		r := bottest.NewRig(t)
		r.Oracle.Change(func(o *bottest.Oracle) {
			o.KeepsSubjects = true
			o.Say = func(_ context.Context, asked diagnose.Request) (diagnose.Diagnosis, error) {
				if asked.Target.Group == "feed-01" {
					return answerWith(asked, []diagnose.Finding{broker1Restarted}), nil
				}
				return answerWith(asked, []diagnose.Finding{broker3Thrashes, broker1Restarted}), nil
			}
		})
		r.Start()
		defer r.Stop()

		r.Post(bottest.Webhook(
			logAlert(summary, map[string]string{"consumergroup": "feed-01"}),
			logAlert(summary, map[string]string{"consumergroup": "feed-03"}),
		))
		bottest.Pass(2 * time.Minute)

		wantCard(r, "🟡 Broker 3's fetch session cache is thrashing")
	})
}

func TestUnexplainedAlertHidesNoFinding(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		findOnBrokers(r.Oracle)
		r.Start()
		defer r.Stop()

		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaFetchSessionLiveEvictions", Starts: time.Now()}))
		bottest.Pass(time.Minute)
		findOnBrokers(r.Oracle, broker3Thrashes)
		bottest.Pass(2 * time.Minute)

		odd := logAlert("Many errors", map[string]string{"severity": "critical"})
		r.Post(bottest.Webhook(odd))
		bottest.Pass(2 * time.Minute)
		wantCard(r, "🟡 Broker 3's fetch session cache is thrashing", "⚪ I can't explain alert ErrorLogLines")

		findOnBrokers(r.Oracle)
		bottest.Pass(3 * time.Minute)
		wantCard(r, "🟢", "Over", "⚪ I can't explain alert ErrorLogLines.")
	})
}

func TestThrashingExplainsNoUnknownAlertOnItsBroker(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		findOnBrokers(r.Oracle, broker3Thrashes)
		r.Start()
		defer r.Stop()

		r.Post(bottest.Webhook(evictionAlert("3")))
		bottest.Pass(2 * time.Minute)
		labels := map[string]string{"broker_id": "3", "severity": "critical"}
		r.Post(bottest.Webhook(bottest.Alert{Name: "BrokerFooHigh", Labels: labels, Starts: time.Now()}))
		bottest.Pass(2 * time.Minute)

		wantCard(r, "🟡 Broker 3's fetch session cache is thrashing", "⚪ I can't explain alert BrokerFooHigh")
	})
}

func TestCardOfARestartDoesNotHideThrashingBehindItsFirstAlert(t *testing.T) {
	for name, evictionsAlert := range map[string]bool{"with an alert on evictions": true, "without one": false} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				findOnBrokers(r.Oracle, broker3Restarted)
				r.Start()
				defer r.Stop()

				labels := map[string]string{"broker_id": "3"}
				r.Post(bottest.Webhook(bottest.Alert{Name: "ContainerRestarted", Labels: labels, Starts: time.Now()}))
				bottest.Pass(time.Minute)
				wantCard(r, "🟢 Broker 3 restarted")

				findOnBrokers(r.Oracle, broker3Restarted, broker3Thrashes)
				if evictionsAlert {
					r.Post(bottest.Webhook(evictionAlert("3")))
				}
				bottest.Pass(2 * time.Minute)

				cards := cards(r)
				if !strings.HasPrefix(cards[len(cards)-1], "🟡 Broker 3's fetch session cache is thrashing") {
					t.Errorf("the channel is\n%s", r.Slack.Thread())
				}
			})
		})
	}
}

func TestCardNamesEachOfItsBrokers(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		ended := findingOn(diagnose.CacheThrash, "broker 2", "Broker 2's fetch session cache was thrashing")
		ended.Urgency = diagnose.NothingToDo
		ended.Facts = []diagnose.Fact{diagnose.FactYes("over", true)}

		r := bottest.NewRig(t)
		findOnBrokers(r.Oracle,
			broker3Thrashes,
			findingOn(diagnose.CacheSaturated, "broker 4", "Broker 4's fetch session cache is full"),
			findingOn(diagnose.RestartBurst, "broker 1", "Broker 1 restarted; its errors are harmless"),
			ended,
		)
		r.Start()
		defer r.Stop()

		r.Post(bottest.Webhook(bottest.Burst("1"), bottest.Burst("2"), bottest.Burst("3"), bottest.Burst("4")))
		bottest.Pass(time.Minute)

		wantCard(r,
			"🟡 Broker 3's fetch session cache is thrashing",
			"Broker 4's fetch session cache is full. Broker 1 only restarted. The trouble on broker 2 is over.",
		)
	})
}
