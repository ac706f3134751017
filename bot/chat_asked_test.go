package bot

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/postmortem"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// sufferFor lets a group's alert fire for a while.
func (r *rig) sufferFor(group string, d time.Duration) {
	a := lagging(group)
	r.post(webhook(a))
	pass(d)
	r.post(webhook(a.over()))
}

// The clock starts on Saturday 1 January 2000, at midnight UTC.
func TestAPastSpanTellsItsIncidents(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		r.oracle.set(diagnose.SessionTimeout, diagnose.Likely)
		pass(150 * time.Minute)
		r.sufferFor("billing", 10*time.Minute)
		pass(7 * time.Hour)
		r.sufferFor("orders", 10*time.Minute)
		pass(4 * time.Hour)
		looks := len(r.oracle.requests())
		for _, c := range []struct{ typed, begins, holds, not string }{
			{"what happened last night?", "The cluster: 1 incident", "from Fri 31 Dec 18:00 to Sat 1 Jan 09:00 UTC", "09:39"},
			{"this morning", "The cluster: 2 incidents", "2000-01-01 09:39 UTC", "wasn't running"},
			{"billing between 2 and 4am", "Group billing: 1 incident", "[Diagnose group billing, last", "wasn't running"},
			{"billing between 5 and 7am", "Group billing: no incident on record", "05:00 to Sat 1 Jan 07:00", "wasn't running"},
			{"yesterday", "The cluster: no incident on record", "when I wasn't running", "I keep"},
			{"what happened on 1999-11-01", "The cluster: no incident on record", "I can't say what happened before 1999-12-02", "[Diagnose"},
			{"what happened to checkout last night", "I know no group", "[Incidents of the cluster]", "on record"},
			{"what happened in kafka-hr last night", "", "its own channel only", "incident"},
		} {
			if got := allWords(r.answerTo(c.typed)); c.begins != "" && !strings.HasPrefix(got, "[kafka-prod] "+c.begins) || !strings.Contains(got, c.holds) || strings.Contains(got, c.not) {
				t.Errorf("%q is answered with\n%s", c.typed, got)
			}
		}
		if got := r.ask("m1", r.slack.roots()[1].ts, "what happened last night?"); !strings.HasPrefix(got, "[kafka-prod] The cluster: 1 incident") {
			t.Errorf("in a thread:\n%s", got)
		}
		if asked := slices.DeleteFunc(r.oracle.requests()[looks:], func(q diagnose.Request) bool { return q.Trigger != nil }); len(asked) > 0 {
			t.Errorf("looked into %+v", asked)
		}
	})
}

func (r *real) slash(text string) *slackdouble.Message {
	r.t.Helper()
	if _, err := r.double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+text); err != nil {
		r.t.Fatal(err)
	}
	pass(3 * time.Second)
	return r.private(slackdouble.DefaultUser)
}

func TestAPastSpanIsByTheAskersClock(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{Users: []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna", Zone: "Asia/Tokyo"}}})
		r.up()
		defer r.close()
		pass(time.Second)
		if got := r.slash("what happened yesterday?").Text; !strings.Contains(got, "from Fri 31 Dec 00:00 to Sat 1 Jan 00:00 UTC+09:00") {
			t.Error(got)
		}
	})
}

func TestPostmortemInSlack(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
		r.up()
		defer r.close()
		r.post(webhook(lagging("orders")))
		pass(10 * time.Second)
		thread := caseThread{r, r.double.Messages(slackdouble.DefaultChannel)[0]}
		listFiles := func() (files []slackdouble.File) {
			for _, m := range r.double.Thread(thread.root.Channel, thread.root.TS) {
				files = append(files, m.Files...)
			}
			return files
		}
		for way, ask := range map[string]func(){
			"by name":       func() { r.slash("postmortem orders") },
			"by id":         func() { r.slash("postmortem inc1") },
			"in its thread": func() { thread.ask("postmortem") },
			"chosen":        func() { m := r.slash("postmortem"); r.press(slackdouble.DefaultUser, m, buttonsOf(m)[0]) },
			"behind More": func() {
				r.press(slackdouble.DefaultUser, thread.root, "More")
				r.press(slackdouble.DefaultUser, r.private(slackdouble.DefaultUser), "Postmortem")
			},
		} {
			before := len(listFiles())
			ask()
			record, _, err := past.Read(t.Context(), r.reader(), "inc1", time.Now())
			_, want, _ := strings.Cut(string(postmortem.Draft(record, r.server.Playbooks(), time.UTC)), "## What happened")
			if got := listFiles()[before:]; err != nil || len(got) != 1 || want == "" || !strings.HasSuffix(string(got[0].Content), want) {
				t.Errorf("%s: %v, %+v", way, err, got)
			}
		}
		if got := r.slash("postmortem billing").Text; !strings.HasPrefix(got, "I know of no incident") {
			t.Errorf("without an incident: %s", got)
		}
		r.double.Revoke("files:write")
		if got := r.slash("postmortem orders").Text; !strings.Contains(got, "files:write") || !strings.Contains(got, "incident export inc1") {
			t.Errorf("without the scope: %s", got)
		}
	})
}

func TestPostmortemStaysInItsClustersChannels(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.cfg.Clusters = []Cluster{{Name: "kafka-prod", Channels: []string{"C9"}}, {Name: "kafka-test"}}
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(10 * time.Second)
		for _, text := range []string{"postmortem inc1", "postmortem broker 3 cluster kafka-prod"} {
			r.slash(text)
		}
		r.server.OnClick(t.Context(), slack.Click{ID: "k1", Action: playbooks.ActionPostmortem, Value: "inc1", ChannelID: slackdouble.DefaultChannel})
		if _, kept := r.readIncident("inc1"); !kept || r.double.Calls("files.getUploadURLExternal", "ok") > 0 {
			t.Errorf("kept: %t\n%s", kept, r.log)
		}
	})
}

func TestADoubtedQuestionBecomesButtons(t *testing.T) {
	d := diagnoseCase(t, "stuck-partition/live-poison")
	in(t, func(t *testing.T) {
		thread := openCaseThread(t, d)
		defer thread.close()
		if got := thread.ask("is it urgnet?"); strings.Contains(got, "needs somebody") {
			t.Errorf("answered:\n%s", got)
		}
		thread.down() // the buttons outlive a restart
		thread.up()
		pass(time.Second)
		all := thread.double.Thread(thread.root.Channel, thread.root.TS)
		thread.press(slackdouble.DefaultUser, all[len(all)-1], "How urgent is it?")
		if got := thread.lastReply(); !strings.HasPrefix(got, "This needs somebody now.") {
			t.Errorf("pressed: %s", got)
		}
	})
}

func TestADoubtedCommandBecomesButtons(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		m := r.answerTo("how do I delete group billing")
		if got := allWords(m); !strings.Contains(got, "“delete”") || !strings.Contains(got, "[Diagnose group billing] [History of group billing]") || len(r.oracle.requests()) > 0 {
			t.Fatalf("to choose:\n%s", got)
		}
		r.click("k1", m.Buttons[0].Action, m.Buttons[0].Value)
		r.lastAnswer()
		if q := r.oracle.requests(); len(q) != 1 || q[0].Target.Group != "billing" {
			t.Errorf("looked into %+v", q)
		}
	})
}

func TestPostmortemOfAGroupThatIsNamedLikeItsTopic(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.collector = namesakes{r.oracle}
		r.up()
		defer r.close()
		r.post(webhook(lagging("orders")))
		pass(10 * time.Second)
		if got := r.slash("postmortem orders").Text; !strings.Contains(got, "postmortem of incident inc1") {
			t.Error(got)
		}
	})
}

// namesakes is an oracle whose group reads a topic of the same name.
type namesakes struct{ *oracle }

func (namesakes) Names(context.Context, string) diagnose.Names {
	return diagnose.Names{Groups: []string{"orders"}, Topics: map[string]int{"orders": 2}}
}
