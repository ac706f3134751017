package bot

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// ailment is what is wrong with a group.
type ailment struct {
	class diagnose.Class
	sign  diagnose.Sign
	found time.Time
}

// ward is a cluster whose groups can be made unwell. Diagnoses and the watcher's reports agree.
type ward struct {
	mu     sync.Mutex
	began  time.Time
	unwell map[string]ailment
}

// newWard has the oracle measure the health of groups, and report those that are unwell.
func newWard(o *oracle) *ward {
	w := &ward{began: time.Now(), unwell: map[string]ailment{}}
	o.change(func(o *oracle) {
		o.reports = w.report
		o.say = func(_ context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			return w.diagnose(q.Target.Group), nil
		}
	})
	return w
}

// stop makes a group need somebody now. It has consumed nothing for that long.
func (w *ward) stop(group string, class diagnose.Class, ago time.Duration) {
	sign := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unwell, Urgency: diagnose.ActNow, Since: time.Now().Add(-ago), Records: 900}
	if class == diagnose.GroupWithoutMembers {
		sign.Kind = diagnose.SignUnread
	}
	sign.Partition.Topic = group + "-in"
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unwell[group] = ailment{class, sign, time.Now()}
}

func (w *ward) mend(group string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.unwell, group)
}

// diagnose answers a question that names no group with one that is unwell, as a scan does.
func (w *ward) diagnose(group string) diagnose.Diagnosis {
	if group == "" && len(w.unwell) > 0 {
		group = slices.Min(slices.Collect(maps.Keys(w.unwell)))
	}
	d, h := finding(diagnose.Quiet, diagnose.Confirmed), diagnose.Health{Subject: "group " + group, State: diagnose.Well, Urgency: diagnose.NothingToDo}
	if a, ok := w.unwell[group]; ok {
		d = finding(a.class, diagnose.Likely)
		d.Findings[0].Headline = "Group " + group + " has stopped"
		h.State, h.Urgency, h.Signs = diagnose.Unwell, a.sign.Urgency, []diagnose.Sign{a.sign}
	}
	if group == "" {
		h.Subject = "cluster kafka-prod"
	}
	d.Findings[0].Subject, d.Findings[0].Urgency = h.Subject, h.Urgency
	d.At, d.Health = time.Now(), []diagnose.Health{h}
	return d
}

// report is as new as the watcher's last round, of which there is one in 30 s.
func (w *ward) report() []Report {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := Report{Cluster: "kafka-prod", Began: w.began, Complete: true}
	for _, group := range slices.Sorted(maps.Keys(w.unwell)) {
		t := Trouble{Found: w.unwell[group].found}
		t.Standing = incident.Assess(w.diagnose(group), incident.Subject{Kind: incident.SubjectGroup, Name: group}, incident.Traits{})
		t.At = t.Found.Add(time.Since(t.Found).Truncate(30 * time.Second))
		r.Troubles = append(r.Troubles, t)
	}
	return []Report{r}
}

// restart is what a new process knows: its watch begins now.
func (w *ward) restart() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.began = time.Now()
}

// newWatched is a rig that opens threads for what its watcher finds, and has somebody to mention.
func newWatched(t *testing.T) (*rig, *ward) {
	t.Helper()
	r := newRig(t)
	r.cfg.Clusters = []Cluster{{Name: "kafka-prod", OpenThreads: true}}
	r.cfg.Call.Who = []string{"S0PLATFORM"}
	return r, newWard(r.oracle)
}

// mentioned lists whom the messages have notified.
func (r *rig) mentioned() (who []string) {
	r.slack.set(func(s *tinySlack) {
		for _, m := range s.messages {
			who = append(who, m.post.Message.Calls...)
		}
	})
	return who
}

const stoppedThread = `
	🔴 Group orders has stopped — Act now
	  Act now: Group orders has stopped
	  Why I think so
`

func TestReportedTroubleHasOneThreadUntilItIsMended(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.start()
		defer r.stop()
		pass(time.Minute)
		r.wantThread("")
		w.stop("orders", diagnose.StuckPartition, 2*time.Minute)
		pass(relay.ReportEvery + time.Second)
		r.wantThread(stoppedThread)
		pass(5 * time.Minute)
		r.wantThread(stoppedThread)
		w.mend("orders")
		pass(2 * time.Minute)
		got := r.slack.thread()
		if !strings.HasPrefix(got, "🟢 Group orders is reading again") || strings.Count(got, "\n") != 4 || !strings.Contains(got, "\n  Over") {
			t.Errorf("after it was mended the thread is\n%s", got)
		}
	})
}

func TestWatcherOpensNoThreadUnlessAsked(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.cfg.Clusters[0].OpenThreads = false
		r.start()
		defer r.stop()
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(time.Minute)
		r.wantThread("")
	})
}

// Whenever the process dies, the next one finds the same trouble again.
func TestReportedTroubleOutlivesAKill(t *testing.T) {
	sample.SkipLong(t)
	for _, after := range []time.Duration{0, relay.ReportEvery, relay.ReportEvery + time.Second, 5 * time.Minute} {
		t.Run(after.String(), func(t *testing.T) {
			in(t, func(t *testing.T) {
				r, w := newWatched(t)
				r.start()
				pass(time.Minute)
				w.stop("orders", diagnose.StuckPartition, 30*time.Second)
				time.Sleep(after)
				kill(r)
				w.restart()
				r.start()
				defer r.stop()
				pass(5 * time.Minute)
				r.wantThread(stoppedThread)
			})
		})
	}
}

func TestAlertJoinsTheWatchersThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.start()
		defer r.stop()
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(time.Minute)
		a := lagging("orders")
		r.post(webhook(a))
		pass(time.Minute)
		r.wantThread(stoppedThread)
		if got := text1(r.slack.roots()[0]); !strings.Contains(got, "ConsumerLag") {
			t.Errorf("the card doesn't name the alert: %s", got)
		}
		r.post(webhook(a.over()))
		pass(5 * time.Minute)
		r.wantThread(stoppedThread)
	})
}

func TestAlertThatIsRoutedElsewhereReachesItsChannel(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.cfg.Routes = []Route{{Match: map[string]string{"pod": "exporter-1"}, Channel: "#team"}}
		r.start()
		defer r.stop()
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(time.Minute)
		r.post(webhook(lagging("orders")))
		pass(5 * time.Minute)
		if roots := r.slack.roots(); len(roots) != 2 || roots[0].channel != "C-kafka" || roots[1].channel != "C-team" {
			t.Errorf("want a thread in each channel:\n%s", r.slack.thread())
		}
	})
}

func TestReportedTroubleFollowsRoutes(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		match := map[string]string{"cluster": "kafka-prod", "group": "pay", "topic": "pay-in", "severity": "critical"}
		r.cfg.Routes = []Route{{Match: match, Channel: "#pay", Call: []string{"S0PAYMENTS"}}}
		r.start()
		defer r.stop()
		w.stop("pay", diagnose.StuckPartition, 0)
		pass(time.Minute)
		if roots := r.slack.roots(); len(roots) != 1 || roots[0].channel != "C-pay" || !slices.Equal(r.mentioned(), []string{"S0PAYMENTS"}) {
			t.Errorf("mentioned %v in\n%s", r.mentioned(), r.slack.thread())
		}
	})
}

// silenceList is an Alertmanager that knows no alert, and these silences.
type silenceList struct {
	keeper
	silences alertmanager.Silences
}

func (l *silenceList) Silences(context.Context) (alertmanager.Silences, error) {
	return l.silences, nil
}

// silenceGroup returns what Alertmanager's client makes of a silence on a group.
func silenceGroup(t *testing.T, group string, until time.Time) alertmanager.Silences {
	t.Helper()
	am := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `[{"endsAt":%q,"createdBy":"bob","status":{"state":"active"},"matchers":[{"name":"group","value":%q}]}]`, until.Format(time.RFC3339), group)
	}))
	defer am.Close()
	all, err := alertmanager.NewClient(am.URL, am.Client()).Silences(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestAlertmanagersSilenceHoldsForReportedTrouble(t *testing.T) {
	fakeStart := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	silences := silenceGroup(t, "orders", fakeStart.Add(5*time.Minute))
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.asker = &silenceList{silences: silences}
		r.start()
		defer r.stop()
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(4 * time.Minute)
		r.wantThread("")
		pass(2 * time.Minute)
		r.wantThread(stoppedThread)
	})
}

func TestEarlierTroubleIsOneMessageWithoutAMention(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		for _, group := range []string{"old-a", "old-b", "old-c"} {
			w.stop(group, diagnose.GroupWithoutMembers, 5*time.Hour)
		}
		r.start()
		pass(time.Minute)
		r.wantThread("Unhealthy before I started: 3 problems\n")
		kill(r)
		w.restart()
		r.start()
		defer r.stop()
		w.mend("old-b")
		pass(5 * time.Minute)
		r.wantThread("Unhealthy before I started: 2 problems\n")
		if got := read(r.slack.roots()[0].post.Message); !strings.Contains(got, "old-a") || strings.Contains(got, "old-b") || len(r.mentioned()) > 0 {
			t.Errorf("mentioned %v with\n%s", r.mentioned(), got)
		}
	})
}

func TestEarlierOutageOfAGroupInUseGetsAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		w.stop("orders", diagnose.StuckPartition, 20*time.Minute)
		r.start()
		defer r.stop()
		pass(time.Minute)
		r.wantThread(stoppedThread)
	})
}

func TestUrgentTroubleBeyondTheBoundIsNamedAndMentioned(t *testing.T) {
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.cfg.MaxNewThreads = 1
		r.start()
		defer r.stop()
		for i, group := range []string{"orders", "pay", "mail"} {
			w.stop(group, diagnose.StuckPartition, 0)
			pass(2 * time.Minute)
			if n := len(r.mentioned()); n != i+1 {
				t.Fatalf("%d mentions after %s stopped:\n%s", n, group, r.slack.thread())
			}
		}
		roots := r.slack.roots()
		if got := read(roots[len(roots)-1].post.Message); len(roots) != 2 || !strings.Contains(got, "Group pay has stopped") || !strings.Contains(got, "Group mail has stopped") {
			t.Errorf("%d roots, the last is\n%s", len(roots), got)
		}
	})
}

// Three groups that share nothing may have stopped by chance.
func TestGroupsThatStopTogetherShareACardOnlyWithSomethingElse(t *testing.T) {
	for host, cards := range map[string]int{"10.0.0.1": 1, "": 2} {
		in(t, func(t *testing.T) {
			r, w := newWatched(t)
			r.oracle.host = host
			r.start()
			defer r.stop()
			for _, group := range []string{"orders", "pay"} {
				w.stop(group, diagnose.SlowBatch, 2*time.Minute) // found one by one, as their patience ends
				pass(20 * time.Second)
			}
			pass(2 * time.Minute)
			got := r.slack.thread()
			if isShared := strings.HasPrefix(got, "🔴 2 groups stopped committing"); len(r.slack.roots()) != cards || isShared != (cards == 1) || len(r.mentioned()) != cards {
				t.Errorf("on host %q: mentioned %v in\n%s", host, r.mentioned(), got)
			}
		})
	}
}

// silenceOutage has a group lose its members where there is no Alertmanager, and anna silence it.
func silenceOutage(t *testing.T, period string) (r *real, w *ward, mentions func() int) {
	t.Helper()
	r = newReal(t)
	r.cfg.Clusters = []Cluster{{Name: "kafka-prod", OpenThreads: true}}
	r.cfg.Call = Call{Who: []string{"U0ONCALL01"}, Again: 2 * time.Minute}
	w = newWard(r.oracle)
	r.up()
	w.stop("orders", diagnose.GroupWithoutMembers, 0)
	pass(10 * time.Second)
	r.open(slackdouble.DefaultUser, "Silence…")
	r.submit(slackdouble.DefaultUser, map[string]string{"For how long?": period})
	return r, w, func() (n int) {
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		for _, m := range r.double.Thread(root.Channel, root.TS)[1:] {
			if strings.Contains(blocksText(m), "@U0ONCALL01") {
				n++
			}
		}
		return n
	}
}

func TestSilenceWithoutAlertmanager(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r, _, mentions := silenceOutage(t, "30 minutes")
		defer r.close()
		pass(29 * time.Minute)
		if got := r.lastReply(); !strings.HasPrefix(got, "anna silenced this until <!date^") || mentions() != 1 {
			t.Errorf("%d mentions during the silence, and last %q", mentions(), got)
		}
		pass(90 * time.Second)
		if mentions() != 2 {
			t.Errorf("%d mentions after the silence:\n%s", mentions(), r.shown())
		}
	})
}

func TestSilenceUntilTheGroupHasMembers(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r, w, mentions := silenceOutage(t, "Until the group has members again (only my mentions)")
		defer r.close()
		pass(6 * time.Minute)
		if got := r.lastReply(); got != "anna silenced this until the group has members again." || mentions() != 1 {
			t.Errorf("%d mentions while it has no members, and last %q", mentions(), got)
		}
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(90 * time.Second)
		if mentions() != 2 {
			t.Errorf("%d mentions once its new members are stuck:\n%s", mentions(), r.shown())
		}
	})
}

func TestAlertAboutTheBotIsExplainedWithoutADiagnosis(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.post(webhook(one{name: "KafkaOncallChannelClosed", starts: time.Now()}))
		pass(time.Minute)
		roots := r.slack.roots()
		if len(roots) != 1 || !strings.Contains(read(roots[0].post.Message), "/-/ready") || len(r.oracle.requests()) > 0 {
			t.Errorf("%d diagnoses, and\n%s", len(r.oracle.requests()), r.slack.thread())
		}
	})
}

func TestRouteOfAJoiningAlertIsMentioned(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.cfg.Routes = []Route{{Match: map[string]string{"pod": "exporter-1"}, Channel: r.cfg.Channel, Call: []string{"S0PAYMENTS"}}}
		r.start()
		defer r.stop()
		w.stop("orders", diagnose.StuckPartition, 0)
		pass(time.Minute)
		r.post(webhook(lagging("orders")))
		pass(10 * time.Minute)
		if !slices.Contains(r.mentioned(), "S0PAYMENTS") {
			t.Errorf("10 minutes after the team's alert: mentioned %v", r.mentioned())
		}
	})
}
