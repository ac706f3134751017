package bot

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// startFindingGroups starts a server whose verdicts are about the group, not the coordinator that was asked about.
func (r *rig) startFindingGroups() {
	classify := func(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
		d := r.oracle.Classify(e, l)
		d.Findings[0].Subject = d.Health[0].Subject
		return d
	}
	r.open(func(d *Deps) { d.Classify = classify })
	r.begin()
}

// judgeAll gives every diagnosis the same subject and urgency.
func (r *rig) judgeAll(subject string, urgency diagnose.Urgency) {
	classify := func(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
		d := r.oracle.Classify(e, l)
		d.Findings[0].Subject, d.Findings[0].Urgency = subject, urgency
		return d
	}
	r.open(func(d *Deps) { d.Classify = classify })
	r.begin()
}

func TestOneCauseHasOneThreadPerChannel(t *testing.T) {
	// A slow verdict lets the roots out; three of them then point to the first.
	for took, wantRoots := range map[time.Duration]int{time.Second: 2, 7 * time.Second: 5} {
		in(t, func(t *testing.T) {
			r := newRig(t)
			r.cfg.Call.Who = []string{"S0PLATFORM"}
			r.cfg.Routes = []Route{{MatchRE: map[string]string{"group": "pay-.*"}, Channel: "#pay", Call: []string{"S0PAYMENTS"}}}
			r.oracle.after(took, diagnose.KafkaUnreachable, diagnose.Confirmed)
			r.judgeAll("cluster kafka-prod", diagnose.ActNow)
			defer r.stop()
			for broker, name := range map[string]string{"1": "BrokerDown", "2": "DiskLow", "3": "UnderReplicated", "4": "HeapFull"} {
				r.post(webhook(one{name: name, labels: map[string]string{"broker_id": broker}, starts: time.Now()}))
			}
			r.post(webhook(one{name: "Lag", labels: map[string]string{"group": "pay-eu"}, starts: time.Now()}))
			pass(40 * time.Second)
			var calls []string
			moved := 0
			for _, m := range r.slack.messages {
				calls = append(calls, m.post.Message.Calls...)
				if strings.Contains(text1(m), "Same cause as another thread") {
					moved++
				}
			}
			slices.Sort(calls)
			if len(r.slack.roots()) != wantRoots || moved != wantRoots-2 || !slices.Equal(calls, []string{"S0PAYMENTS", "S0PLATFORM"}) {
				t.Errorf("verdicts after %s called %v:\n%s", took, calls, r.slack.thread())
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
		wantRoots    int
	}{{"another group", "billing", true, 2}, {"another group, no alert of its own", "billing", false, 2}, {"the same group", "orders", true, 1}, {"the same group, no alert of its own", "orders", false, 1}} {
		in(t, func(t *testing.T) {
			r := newRig(t)
			w := newWard(r.oracle)
			r.startFindingGroups()
			defer r.stop()
			for _, group := range []string{"orders", c.second} {
				w.stop(group, diagnose.SessionTimeout, 0)
				alerts := []one{{name: "KafkaGroupUnknownMember", labels: map[string]string{"broker_id": "1"}, starts: time.Now()}}
				if c.groupAlert {
					alerts = append(alerts, one{name: "KafkaGroupMemberLost", labels: map[string]string{"group": group}, starts: time.Now()})
				}
				for _, a := range alerts {
					r.post(webhook(a))
					pass(200 * time.Millisecond)
				}
				pass(time.Minute)
				w.mend(group)
				for _, a := range alerts {
					a.ends = time.Now()
					r.post(webhook(a))
				}
				pass(3 * time.Minute)
			}
			roots := r.slack.roots()
			if len(roots) != c.wantRoots || !strings.Contains(text1(roots[0]), "group orders") || !strings.Contains(text1(roots[len(roots)-1]), "group "+c.second) ||
				strings.Count(r.slack.thread(), "— Over\n") != c.wantRoots || strings.Count(r.slack.thread(), "It is back") != 2-c.wantRoots {
				t.Errorf("%s: want %d threads, and both losses ended:\n%s", c.name, c.wantRoots, r.slack.thread())
			}
		})
	}
}

func TestCoordinatorsCardJoinsThatOfTheGroupWhichItFindsLater(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		w := newWard(r.oracle)
		r.startFindingGroups()
		defer r.stop()
		r.post(webhook(one{name: "KafkaGroupUnknownMember", labels: map[string]string{"broker_id": "1"}, starts: time.Now()}))
		pass(20 * time.Second)
		w.stop("orders", diagnose.GroupWithoutMembers, 2*time.Minute)
		r.post(webhook(one{name: "ConsumerLag", labels: map[string]string{"group": "orders"}, starts: time.Now()}))
		pass(5 * time.Minute)
		if got := strings.Count(text1(r.slack.roots()[0])+text1(r.slack.roots()[1]), "🔴"); got != 1 {
			t.Errorf("%d red cards:\n%s", got, r.slack.thread())
		}
	})
}

func TestUnrelatedAlertStaysOutOfAGreenThread(t *testing.T) {
	for _, c := range []struct{ name, group, severity string }{{"OfflinePartitions", "", "critical"}, {"Custom", "", "major"}, {"ConsumerLag", "orders", "warning"}} {
		in(t, func(t *testing.T) {
			r := newRig(t)
			r.oracle.set(diagnose.RollingDeploy, diagnose.Confirmed)
			r.judgeAll("group orders", diagnose.NothingToDo)
			defer r.stop()
			r.post(webhook(one{name: "Rebalances", labels: map[string]string{"group": c.group}, starts: time.Now()}))
			pass(2 * time.Second)
			r.oracle.set(diagnose.UnexplainedAlert, diagnose.Open)
			r.post(webhook(one{name: c.name, labels: map[string]string{"group": c.group, "severity": c.severity}, starts: time.Now()}))
			pass(2 * time.Second)
			if asked := r.oracle.requests(); len(r.slack.roots()) != 2 || asked[1].Trigger.AlertName != c.name {
				t.Errorf("%s was not diagnosed apart:\n%s", c.name, r.slack.thread())
			}
		})
	}
}

func TestAlertThatOutlivesAnOutageIsDiagnosed(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.KafkaUnreachable, diagnose.Confirmed)
		r.judgeAll("cluster kafka-prod", diagnose.ActNow)
		defer r.stop()
		down := one{name: "BrokerDown", labels: map[string]string{"broker_id": "1"}, starts: time.Now()}
		for _, a := range []one{down, {name: "Lag", labels: map[string]string{"group": "mail"}, starts: time.Now()}} {
			r.post(webhook(a))
			pass(2 * time.Second)
		}
		r.oracle.set(diagnose.Quiet, diagnose.Confirmed)
		r.post(webhook(down.over()))
		pass(80 * time.Second)
		if asked := r.oracle.requests(); len(r.slack.roots()) != 1 || len(asked) < 4 || asked[len(asked)-1].Target.Group != "mail" {
			t.Errorf("asked %+v", asked)
		}
	})
}

func TestGrafanaAlertGetsAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		body := webhook(one{name: "Orders are late", labels: map[string]string{"consumergroup": "orders"}, starts: time.Now()})
		r.post(strings.NewReplacer(`"version":"4"`, `"version":"1","orgId":1,"state":"alerting"`, `"labels"`, `"values":{"B":7},"labels"`).Replace(body))
		pass(2 * time.Second)
		if len(r.slack.roots()) != 1 || r.oracle.requests()[0].Target.Group != "orders" {
			t.Fatal(r.slack.thread())
		}
		if sets, _ := r.newCardWriter().ListMatchers(r.listOpen()[0]); len(sets) > 0 {
			t.Errorf("Alertmanager can't silence it: %v", sets)
		}
	})
}

func TestBadRouteIsNamed(t *testing.T) {
	c := DefaultConfig()
	c.Routes = []Route{{MatchRE: map[string]string{"group": "*-eu"}, Channel: "#x", Call: []string{"@pay"}}}
	for _, want := range []string{"routes[0].match_re.group:", "routes[0].call[0]:"} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %s in %v", want, err)
		}
	}
}
