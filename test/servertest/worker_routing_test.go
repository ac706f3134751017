package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// startFindingGroups starts a server whose verdicts are about the group, not the coordinator that was asked about.
func startFindingGroups(r *bottest.Rig) {
	classify := func(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
		d := r.Oracle.Classify(e, l)
		d.Findings[0].Subject = d.Health[0].Subject
		return d
	}
	r.Open(func(d *bot.Deps) { d.Classify = classify })
	r.Begin()
}

// judgeAll gives every diagnosis the same subject and urgency.
func judgeAll(r *bottest.Rig, subject string, urgency diagnose.Urgency) {
	classify := func(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
		d := r.Oracle.Classify(e, l)
		d.Findings[0].Subject, d.Findings[0].Urgency = subject, urgency
		return d
	}
	r.Open(func(d *bot.Deps) { d.Classify = classify })
	r.Begin()
}

func TestOneCauseHasOneThreadPerChannel(t *testing.T) {
	// A slow verdict lets the cards out; three of them then point to the first.
	for took, wantCards := range map[time.Duration]int{time.Second: 2, 7 * time.Second: 5} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			r.Config.Call.Who = []string{"S0PLATFORM"}
			r.Config.Routes = []routing.Route{{MatchRE: map[string]string{"group": "pay-.*"}, Channel: "#pay", Call: []string{"S0PAYMENTS"}}}
			r.Oracle.After(took, diagnose.KafkaUnreachable, diagnose.Confirmed)
			judgeAll(r, "cluster kafka-prod", diagnose.ActNow)
			defer r.Stop()
			for broker, name := range map[string]string{"1": "BrokerDown", "2": "DiskLow", "3": "UnderReplicated", "4": "HeapFull"} {
				r.Post(bottest.Webhook(bottest.Alert{Name: name, Labels: map[string]string{"broker_id": broker}, Starts: time.Now()}))
			}
			r.Post(bottest.Webhook(bottest.Alert{Name: "Lag", Labels: map[string]string{"group": "pay-eu"}, Starts: time.Now()}))
			bottest.Pass(40 * time.Second)
			var calls []string
			moved := 0
			for _, m := range r.Slack.Messages {
				calls = append(calls, m.Post.Message.Calls...)
				if strings.Contains(bottest.TextOf(m), "Same cause as another thread") {
					moved++
				}
			}
			slices.Sort(calls)
			if len(r.Slack.Cards()) != wantCards || moved != wantCards-2 || !slices.Equal(calls, []string{"S0PAYMENTS", "S0PLATFORM"}) {
				t.Errorf("verdicts after %s called %v:\n%s", took, calls, r.Slack.Thread())
			}
		})
	}
}

// A coordinator's alert names no group, and may arrive before the group's own.
func TestCoordinatorAlertReturnsToItsGroupsThread(t *testing.T) {
	sample.SkipLong(t)
	for _, c := range []struct {
		name, second string
		groupAlert   bool
		wantCards    int
	}{{"another group", "billing", true, 2}, {"another group, no alert of its own", "billing", false, 2}, {"the same group", "orders", true, 1}, {"the same group, no alert of its own", "orders", false, 1}} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			w := bottest.NewWard(r.Oracle)
			startFindingGroups(r)
			defer r.Stop()
			for _, group := range []string{"orders", c.second} {
				w.Stop(group, diagnose.SessionTimeout, 0)
				alerts := []bottest.Alert{{Name: "KafkaGroupUnknownMember", Labels: map[string]string{"broker_id": "1"}, Starts: time.Now()}}
				if c.groupAlert {
					alerts = append(alerts, bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": group}, Starts: time.Now()})
				}
				for _, a := range alerts {
					r.Post(bottest.Webhook(a))
					bottest.Pass(200 * time.Millisecond)
				}
				bottest.Pass(time.Minute)
				w.Mend(group)
				for _, a := range alerts {
					a.Ends = time.Now()
					r.Post(bottest.Webhook(a))
				}
				bottest.Pass(3 * time.Minute)
			}
			cards := r.Slack.Cards()
			if len(cards) != c.wantCards || !strings.Contains(bottest.TextOf(cards[0]), "Group orders") || !strings.Contains(bottest.TextOf(cards[len(cards)-1]), "Group "+c.second) ||
				strings.Count(r.Slack.Thread(), "— Over") != c.wantCards || strings.Count(r.Slack.Thread(), "It is back") != 2-c.wantCards {
				t.Errorf("%s: want %d threads, and both losses ended:\n%s", c.name, c.wantCards, r.Slack.Thread())
			}
		})
	}
}

func TestCoordinatorsCardJoinsThatOfTheGroupWhichItFindsLater(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		w := bottest.NewWard(r.Oracle)
		startFindingGroups(r)
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaGroupUnknownMember", Labels: map[string]string{"broker_id": "1"}, Starts: time.Now()}))
		bottest.Pass(20 * time.Second)
		w.Stop("orders", diagnose.GroupWithoutMembers, 2*time.Minute)
		r.Post(bottest.Webhook(bottest.Alert{Name: "ConsumerLag", Labels: map[string]string{"group": "orders"}, Starts: time.Now()}))
		bottest.Pass(5 * time.Minute)
		if got := strings.Count(bottest.TextOf(r.Slack.Cards()[0])+bottest.TextOf(r.Slack.Cards()[1]), "🔴"); got != 1 {
			t.Errorf("%d red cards:\n%s", got, r.Slack.Thread())
		}
	})
}

func TestUnrelatedAlertStaysOutOfAGreenThread(t *testing.T) {
	for _, c := range []struct{ name, group, severity string }{{"OfflinePartitions", "", "critical"}, {"Custom", "", "major"}, {"ConsumerLag", "orders", "warning"}} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			r.Oracle.Set(diagnose.RollingDeploy, diagnose.Confirmed)
			judgeAll(r, "group orders", diagnose.NothingToDo)
			defer r.Stop()
			r.Post(bottest.Webhook(bottest.Alert{Name: "Rebalances", Labels: map[string]string{"group": c.group}, Starts: time.Now()}))
			bottest.Pass(2 * time.Second)
			r.Oracle.Set(diagnose.UnexplainedAlert, diagnose.Open)
			r.Post(bottest.Webhook(bottest.Alert{Name: c.name, Labels: map[string]string{"group": c.group, "severity": c.severity}, Starts: time.Now()}))
			bottest.Pass(2 * time.Second)
			bottest.Pass(10 * time.Second)

			// A group has one case, so the alert goes onto its card, and the channel is told.
			cards := r.Slack.Cards()
			isToldApart := len(cards) == 2
			if c.group != "" {
				isToldApart = len(cards) == 1 && r.Slack.Messages[len(r.Slack.Messages)-1].Post.Broadcast
			}

			if asked := r.Oracle.Requests(); !isToldApart || asked[1].Trigger.AlertName != c.name {
				t.Errorf("%s was not diagnosed apart:\n%s", c.name, r.Slack.Thread())
			}
		})
	}
}

func TestAlertThatOutlivesAnOutageIsDiagnosed(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.KafkaUnreachable, diagnose.Confirmed)
		judgeAll(r, "cluster kafka-prod", diagnose.ActNow)
		defer r.Stop()
		down := bottest.Alert{Name: "BrokerDown", Labels: map[string]string{"broker_id": "1"}, Starts: time.Now()}
		for _, a := range []bottest.Alert{down, {Name: "Lag", Labels: map[string]string{"group": "mail"}, Starts: time.Now()}} {
			r.Post(bottest.Webhook(a))
			bottest.Pass(2 * time.Second)
		}
		r.Oracle.Set(diagnose.Quiet, diagnose.Confirmed)
		r.Post(bottest.Webhook(down.Over()))
		bottest.Pass(80 * time.Second)
		if asked := r.Oracle.Requests(); len(r.Slack.Cards()) != 1 || len(asked) < 4 || asked[len(asked)-1].Target.Group != "mail" {
			t.Errorf("asked %+v", asked)
		}
	})
}

func TestGrafanaAlertGetsAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		body := bottest.Webhook(bottest.Alert{Name: "Orders are late", Labels: map[string]string{"consumergroup": "orders"}, Starts: time.Now()})
		r.Post(strings.NewReplacer(`"version":"4"`, `"version":"1","orgId":1,"state":"alerting"`, `"labels"`, `"values":{"B":7},"labels"`).Replace(body))
		bottest.Pass(2 * time.Second)
		if len(r.Slack.Cards()) != 1 || r.Oracle.Requests()[0].Target.Group != "orders" {
			t.Fatal(r.Slack.Thread())
		}
		if sets, _ := r.NewCardWriter().ListMatchers(r.ListOpen()[0]); len(sets) > 0 {
			t.Errorf("Alertmanager can't silence it: %v", sets)
		}
	})
}

func TestBadRouteIsNamed(t *testing.T) {
	c := bot.DefaultConfig()
	c.Routes = []routing.Route{{MatchRE: map[string]string{"group": "*-eu"}, Channel: "#x", Call: []string{"@pay"}}}
	for _, want := range []string{"routes[0].match_re.group:", "routes[0].call[0]:"} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %s in %v", want, err)
		}
	}
}
