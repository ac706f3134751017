package bot_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// One card for the whole life; it is edited, also at the end, of which nobody
// is notified. Looks that change nothing edit the reply with the reasons.
func TestOneThreadFromFiringToResolved(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(2 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Nothing to do
			  Why I think so
		`)
		card := r.Slack.Cards()[0]
		if b := bottest.ButtonNames(card); b != "acknowledge look_again more" {
			t.Errorf("buttons %q", b)
		}
		r.Oracle.Set(diagnose.RestartBurst, diagnose.Confirmed)
		bottest.Pass(time.Minute + 6*time.Second)
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(2 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Over
			  Why I think so
		`)
		if got := bottest.TextOf(r.Slack.Messages[1]); strings.Contains(got, "Firing") {
			t.Errorf("after the end the thread still says that an alert fires: %s", got)
		}
		if why := r.Slack.Messages[1]; why.Edits < 1 {
			t.Error("the reasons were not brought up to date")
		}
		if card.Edits < 2 || !strings.Contains(bottest.TextOf(card), "Over") {
			t.Errorf("%d edits: %s", card.Edits, bottest.TextOf(card))
		}
	})
}

// The card waits for the first verdict at most 5 s.
func TestSlowVerdictIsAnEditAndAReply(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.After(8*time.Second, diagnose.CacheThrash, diagnose.Likely)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(4900 * time.Millisecond)
		r.WantThread("")
		bottest.Pass(300 * time.Millisecond)
		r.WantThread("⚪ I'm looking into KafkaFetchSessionErrors\n")
		bottest.Pass(4 * time.Second)
		r.WantThread(`
			🟡 Fetch session cache thrashing — Can wait
			  🟡 Fetch session cache thrashing — Can wait
			  Why I think so
		`)
	})
}

// A source that hangs does not hold the card up, and the card says
// what is the matter.
func TestHangingDiagnosisStillPosts(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.After(time.Hour, diagnose.Quiet, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(16 * time.Second)
		r.WantThread("⚪ I couldn't look into KafkaFetchSessionErrors — Urgency unknown\n  No diagnosis\n")
		if got := bottest.TextOf(r.Slack.Cards()[0]); !strings.Contains(got, "no answer within 15s") {
			t.Error(got)
		}
	})
}

// A verdict that gets worse is also shown in the channel, and says what it was.
func TestUpgradeIsBroadcast(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Oracle.Set(diagnose.CacheThrash, diagnose.Confirmed)
		bottest.Pass(time.Minute + 6*time.Second)
		r.WantThread(`
			🟡 Fetch session cache thrashing — Can wait
			  Why I think so
			  ! Update: Fetch session cache thrashing — Can wait
		`)
	})
}

// 50 concurrent deliveries of the same group give one card.
func TestConcurrentDeliveriesGiveOneCard(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		body := bottest.Webhook(bottest.Burst("3"))
		var wg sync.WaitGroup
		for range 50 {
			wg.Go(func() {
				if code := r.Post(body); code != http.StatusOK {
					t.Errorf("answered %d", code)
				}
			})
		}
		wg.Wait()
		bottest.Pass(10 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		if n := strings.Count(r.Log.String(), `msg="alert decided"`); n != 50 {
			t.Errorf("%d decision lines for 50 alerts", n)
		}
	})
}

// The shipped receiver gives all groups of a cluster one group key. Each group
// with a trouble of its own has a thread of its own all the same.
func TestGroupsThatLostMembersHaveTheirOwnThreads(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		w := bottest.NewWard(r.Oracle)
		r.Start()
		defer r.Stop()
		all := []string{"orders", "pay", "mail", "a", "b", "c", "d", "e", "f", "g"}
		for _, group := range all {
			w.Stop(group, diagnose.StuckPartition, time.Minute)
		}
		for _, n := range []int{2, 3, len(all)} {
			var members []bottest.Alert
			for _, g := range all[:n] {
				members = append(members, bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": g}, Starts: time.Now()})
			}
			r.Deliver(bottest.Webhook(members...))
			bottest.Pass(7 * time.Second)
			if len(r.Slack.Cards()) != n {
				t.Fatalf("want a card for each of %d groups:\n%s", n, r.Slack.Thread())
			}
		}
		for _, group := range all {
			if strings.Count(r.Slack.Thread(), "🔴 Group "+group+" has stopped") != 1 {
				t.Errorf("%s has no card:\n%s", group, r.Slack.Thread())
			}
		}
	})
}

// Real payloads, three receivers with group keys of their own: one
// card whose counts follow.
func TestRealPayloads(t *testing.T) {
	for _, version := range []string{"0.25", "0.35"} {
		t.Run(version, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Config.Incident.Confirm = 0
				r.Start()
				defer r.Stop()
				postSample(r, version+"/webhook_lag_firing.json")
				postSample(r, version+"/webhook_max_alerts_firing.json")
				postSample(r, version+"/webhook_group_by_all_firing.json")
				bottest.Pass(2 * time.Second)
				if n := len(r.Slack.Cards()); n != 1 {
					t.Fatalf("%d cards:\n%s", n, r.Slack.Thread())
				}
				card := r.Slack.Cards()[0]
				id := r.ListOpen()[0].ID
				if got := bottest.TextOf(card) + r.More(id); !strings.Contains(got, "(page)") || !strings.Contains(got, "(8 alerts)") || !strings.Contains(got, "demo") {
					t.Error(got)
				}
				postSample(r, version+"/webhook_lag_partially_resolved.json")
				bottest.Pass(2 * time.Second)
				if got := r.More(id); !strings.Contains(got, "(5 alerts)") {
					t.Error(got)
				}
				postSample(r, version+"/webhook_max_alerts_resolved.json")
				postSample(r, version+"/webhook_lag_resolved.json")
				postSample(r, version+"/webhook_fetch_session_firing.json")
				bottest.Pass(2 * time.Second)
				postSample(r, version+"/webhook_fetch_session_resolved.json")
				postSample(r, version+"/webhook_group_by_all_resolved.json")
				bottest.Pass(2 * time.Second)
				if n := len(r.Slack.Cards()); n != 2 {
					t.Fatalf("%d cards:\n%s", n, r.Slack.Thread())
				}
				if got := r.Slack.Thread(); strings.Count(got, "— Over\n") != 1 || strings.Contains(bottest.Title(card.Post.Message), "Over") {
					t.Errorf("billing was silenced, so lag is not over; the sessions are:\n%s", got)
				}
			})
		})
	}
}

// The same problem again is the same thread.
func TestRefiredInTheSameThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(2 * time.Second)
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(2 * time.Second)
		r.Post(bottest.Webhook(a.Again()))
		bottest.Pass(2 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Nothing to do
			  Why I think so
			  It is back: A broker's restart — Nothing to do
		`)
		if got := bottest.TextOf(r.Slack.Cards()[0]); !strings.Contains(got, "happened 2 times") {
			t.Error(got)
		}
	})
}

// One cause, one thread: what a restart explains joins it.
func TestExplainedAlertsJoin(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Post(bottest.Webhook(bottest.Alert{Name: "UnderReplicatedPartitions", Labels: map[string]string{"broker_id": "1"}, Starts: time.Now()}))
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaGroupRebalanceStorm", Labels: map[string]string{"consumergroup": "orders"}, Starts: time.Now()}))
		bottest.Pass(2 * time.Second)
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaRunningOutOfSpace", Labels: map[string]string{"broker_id": "2"}, Starts: time.Now()}))
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": "payments"}, Starts: time.Now()}))
		bottest.Pass(12 * time.Second)
		if n := len(r.Slack.Cards()); n != 3 {
			t.Fatalf("%d cards, want 3 (the full disk, and the group that the restart did not touch):\n%s", n, r.Slack.Thread())
		}
		if got := r.More(r.Slack.Cards()[0].Post.Message.Buttons[0].Value); !strings.Contains(got, "KafkaGroupRebalanceStorm") || !strings.Contains(got, "(3 alerts)") {
			t.Error(got)
		}
		for _, q := range r.Oracle.Requests() {
			if q.Target.Group == "orders" {
				continue // a group that joined is measured besides
			}
			if q.Target.Group != "payments" && (q.Target.Broker == nil || (*q.Target.Broker != 3 && *q.Target.Broker != 2)) {
				t.Errorf("looked at %+v: what joined must not change the target", q.Target)
			}
		}
	})
}

// Symptoms that arrive in the same second, before the verdict that explains
// them: still one thread, whichever came first.
func TestSymptomsOfTheSameSecondShareAThread(t *testing.T) {
	for _, burstFirst := range []bool{true, false} {
		t.Run(fmt.Sprint("burst first ", burstFirst), func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Oracle.Say = func(ctx ctxT, q diagnose.Request) (diagnose.Diagnosis, error) {
					if q.Target.Broker != nil && *q.Target.Broker == 3 {
						time.Sleep(time.Second)
						return bottest.NewDiagnosis(diagnose.RestartBurst, diagnose.Provisional), nil
					}
					<-ctx.Done()
					return diagnose.Diagnosis{}, ctx.Err()
				}
				r.Start()
				defer r.Stop()
				symptom := bottest.Alert{Name: "UnderReplicatedPartitions", Labels: map[string]string{"broker_id": "1"}, Starts: time.Now()}
				bodies := []string{bottest.Webhook(symptom), bottest.Webhook(bottest.Burst("3"))}
				if burstFirst {
					bodies[0], bodies[1] = bodies[1], bodies[0]
				}
				for _, body := range bodies {
					r.Post(body)
				}
				bottest.Pass(40 * time.Second)
				r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
				if got := r.More(r.Slack.Cards()[0].Post.Message.Buttons[0].Value); !strings.Contains(got, "(2 alerts)") {
					t.Error(got)
				}
				r.Post(bottest.Webhook(bottest.Burst("3").Over()))
				r.Post(bottest.Webhook(symptom.Over()))
				bottest.Pass(5 * time.Second)
				if got := r.Slack.Thread(); !strings.HasPrefix(got, "🟢 A broker's restart — Over\n") || len(r.Slack.Cards()) != 1 {
					t.Error(got)
				}
				if n := strings.Count(r.Log.String(), `msg="alert decided"`); n != 4 {
					t.Errorf("%d decision lines for 4 alerts", n)
				}
			})
		})
	}
}

// Alerts about members that name no group: a scan of the coordinator.
func TestMembershipAlertWithoutGroupScans(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaGroupUnknownMember", Labels: map[string]string{"broker_id": "2"}, Starts: time.Now()}))
		bottest.Pass(2 * time.Second)
		q := r.Oracle.Requests()[0]
		if !q.Scan || q.Target.Broker == nil || *q.Target.Broker != 2 || q.Trigger.AlertName != "KafkaGroupUnknownMember" {
			t.Errorf("%+v", q)
		}
	})
}

// Slack takes one message a second: whoever is in most trouble is told first.
func TestTheWorstIsToldFirst(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		r.Slack.Before = func(slack.Post) error { time.Sleep(time.Second); return nil }
		r.Start()
		defer r.Stop()
		var all []bottest.Alert
		for i := range 8 {
			all = append(all, bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": fmt.Sprint("g", i), "severity": "warning"}, Starts: time.Now()})
		}
		all = append(all, bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": "payments", "severity": "critical"}, Starts: time.Now()})
		for _, a := range all {
			r.Post(bottest.Webhook(a))
		}
		bottest.Pass(20 * time.Second)
		for i, m := range r.Slack.Cards() {
			if strings.Contains(m.Post.Message.Subject.String(), "payments") && i > 1 {
				t.Errorf("the critical one came as number %d", i+1)
			}
		}
		if n := len(r.Slack.Cards()); n != len(all) {
			t.Errorf("%d cards for %d alerts", n, len(all))
		}
	})
}

// Only what can't wait notifies people, and not after somebody is on it.
func TestPeopleAreCalledForWhatCannotWait(t *testing.T) {
	called := func(r *bottest.Rig) (n int) {
		r.Slack.Set(func(s *bottest.TinySlack) {
			for _, m := range s.Messages {
				n += len(m.Post.Message.Calls)
			}
		})
		return n
	}
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Call = routing.Call{Who: []string{"S0123ABCD"}, Again: 10 * time.Minute}
		urgent := bottest.NewDiagnosis(diagnose.BrokerDown, diagnose.Confirmed)
		urgent.Findings[0].Urgency = diagnose.ActNow
		r.Oracle.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) { return urgent, nil }
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(9 * time.Minute)
		if n := called(r); n != 1 {
			t.Fatalf("called %d times, want once", n)
		}
		bottest.Pass(2 * time.Minute)
		if n := called(r); n != 2 {
			t.Fatalf("called %d times after 11 minutes, want 2", n)
		}
		r.Click("k1", richtext.ActionAcknowledge, r.Slack.Cards()[0].Post.Message.Buttons[0].Value)
		bottest.Pass(time.Hour)
		if n := called(r); n != 2 {
			t.Errorf("called again although ana is on it: %d", n)
		}
	})
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Call = routing.Call{Who: []string{"S0123ABCD"}}
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(time.Hour)
		if n := called(r); n != 0 {
			t.Errorf("called %d times for what can wait", n)
		}
	})
}

// acknowledge takes the first incident on, so that its end is a reply.
func acknowledge(r *bottest.Rig) {
	r.Click("ack", richtext.ActionAcknowledge, "inc1.0")
	bottest.Pass(time.Second)
}

func postSample(r *bottest.Rig, name string) {
	r.T.Helper()
	b, err := os.ReadFile(evidencetest.RepoPath("bot/alertmanager/testdata/" + name))
	if err != nil {
		r.T.Fatal(err)
	}
	if code := r.Post(string(b)); code != http.StatusOK {
		r.T.Fatalf("%s: %d", name, code)
	}
}

var errCut = errors.New("the process was cut here")

type ctxT = context.Context
