package servertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// sufferFor lets a group's alert fire for a while.
func sufferFor(r *bottest.Rig, group string, d time.Duration) {
	a := bottest.Lagging(group)
	r.Post(bottest.Webhook(a))
	bottest.Pass(d)
	r.Post(bottest.Webhook(a.Over()))
}

// The clock starts on Saturday 1 January 2000, at midnight UTC.
func TestAPastSpanTellsItsIncidents(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		bottest.Pass(150 * time.Minute)
		sufferFor(r, "billing", 10*time.Minute)
		bottest.Pass(7 * time.Hour)
		sufferFor(r, "orders", 10*time.Minute)
		bottest.Pass(4 * time.Hour)
		checks := len(r.Oracle.Requests())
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
			if got := bottest.AllWords(r.AnswerTo(c.typed)); c.begins != "" && !strings.HasPrefix(got, "[kafka-prod] "+c.begins) || !strings.Contains(got, c.holds) || strings.Contains(got, c.not) {
				t.Errorf("%q is answered with\n%s", c.typed, got)
			}
		}
		if got := r.Ask("m1", r.Slack.Cards()[1].TS, "what happened last night?"); !strings.HasPrefix(got, "[kafka-prod] The cluster: 1 incident") {
			t.Errorf("in a thread:\n%s", got)
		}
		if asked := slices.DeleteFunc(r.Oracle.Requests()[checks:], func(q diagnose.Request) bool { return q.Trigger != nil }); len(asked) > 0 {
			t.Errorf("looked into %+v", asked)
		}
	})
}

func slash(r *bottest.Real, text string) *slackdouble.Message {
	r.T.Helper()
	if _, err := r.Double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+text); err != nil {
		r.T.Fatal(err)
	}
	bottest.Pass(3 * time.Second)
	return r.Private(slackdouble.DefaultUser)
}

func TestAPastSpanIsByTheAskersClock(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{Users: []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna", Zone: "Asia/Tokyo"}}})
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		if got := slash(r, "what happened yesterday?").Text; !strings.Contains(got, "from Fri 31 Dec 00:00 to Sat 1 Jan 00:00 UTC+09:00") {
			t.Error(got)
		}
	})
}

func TestPostmortemInSlack(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(10 * time.Second)
		thread := caseThread{r, r.Double.Messages(slackdouble.DefaultChannel)[0]}
		listFiles := func() (files []slackdouble.File) {
			for _, m := range r.Double.Thread(thread.card.Channel, thread.card.TS) {
				files = append(files, m.Files...)
			}
			return files
		}
		for way, ask := range map[string]func(){
			"by name":       func() { slash(r, "postmortem orders") },
			"by id":         func() { slash(r, "postmortem inc1") },
			"in its thread": func() { thread.ask("postmortem") },
			"chosen":        func() { m := slash(r, "postmortem"); r.Press(slackdouble.DefaultUser, m, bottest.ButtonsOf(m)[0]) },
			"behind More": func() {
				r.Press(slackdouble.DefaultUser, thread.card, "More")
				r.Press(slackdouble.DefaultUser, r.Private(slackdouble.DefaultUser), "Postmortem")
			},
		} {
			before := len(listFiles())
			ask()
			record, _, err := history.Read(t.Context(), r.Reader(), "inc1", time.Now())
			_, want, _ := strings.Cut(string(postmortem.Draft(record, r.Server.Playbooks(), time.UTC)), "## What happened")
			if got := listFiles()[before:]; err != nil || len(got) != 1 || want == "" || !strings.HasSuffix(string(got[0].Content), want) {
				t.Errorf("%s: %v, %+v", way, err, got)
			}
		}
		if got := slash(r, "postmortem billing").Text; !strings.HasPrefix(got, "I know of no incident") {
			t.Errorf("without an incident: %s", got)
		}

		for word, want := range map[string]string{
			"file_uploads_except_images_disabled": "trying again won't help",
			"storage_limit_reached":               "no room for more files",
		} {
			r.Double.Inject(slackdouble.Fault{Method: "files.getUploadURLExternal", Word: word})
			if got := slash(r, "postmortem orders").Text; !strings.Contains(got, want) || !strings.Contains(got, "incident export inc1") {
				t.Errorf("after %s: %s", word, got)
			}
		}

		r.Double.Revoke("files:write")
		if got := slash(r, "postmortem orders").Text; !strings.Contains(got, "files:write") || !strings.Contains(got, "incident export inc1") {
			t.Errorf("without the scope: %s", got)
		}
	})
}

func TestPostmortemStaysInItsClustersChannels(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod", Channels: []string{"C9"}}, {Name: "kafka-test"}}
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		for _, text := range []string{"postmortem inc1", "postmortem broker 3 cluster kafka-prod"} {
			slash(r, text)
		}
		r.Server.OnClick(t.Context(), slack.Click{ID: "k1", Action: richtext.ActionPostmortem, Value: "inc1", ChannelID: slackdouble.DefaultChannel})
		if _, kept := r.ReadIncident("inc1"); !kept || r.Double.Calls("files.getUploadURLExternal", "ok") > 0 {
			t.Errorf("kept: %t\n%s", kept, r.Log)
		}
	})
}

func TestADoubtedQuestionBecomesButtons(t *testing.T) {
	d := diagnoseCase(t, "stuck-partition/live-poison")
	bottest.InFakeTime(t, func(t *testing.T) {
		thread := openCaseThread(t, d)
		defer thread.Close()
		if got := thread.ask("is it urgnet?"); strings.Contains(got, "needs somebody") {
			t.Errorf("answered:\n%s", got)
		}
		thread.Down() // the buttons outlive a restart
		thread.Up()
		bottest.Pass(time.Second)
		all := thread.Double.Thread(thread.card.Channel, thread.card.TS)
		thread.Press(slackdouble.DefaultUser, all[len(all)-1], "How urgent is it?")
		if got := thread.LastReply(); !strings.HasPrefix(got, "This needs somebody now.") {
			t.Errorf("pressed: %s", got)
		}
	})
}

func TestADoubtedCommandBecomesButtons(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		m := r.AnswerTo("how much memory does billing use?")
		if got := bottest.AllWords(m); !strings.Contains(got, "“memory”") || !strings.Contains(got, "[Diagnose group billing] [Who are the members?] [Lag by partition?]") || len(r.Oracle.Requests()) > 0 {
			t.Fatalf("to choose:\n%s", got)
		}
		r.Click("k1", m.Buttons[0].Action, m.Buttons[0].Value)
		r.LastAnswer()
		if q := r.Oracle.Requests(); len(q) != 1 || q[0].Target.Group != "billing" {
			t.Errorf("looked into %+v", q)
		}
	})
}

func TestPostmortemOfAGroupThatIsNamedLikeItsTopic(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Collector = namesakes{r.Oracle}
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(10 * time.Second)
		if got := slash(r, "postmortem orders").Text; !strings.Contains(got, "postmortem of incident inc1") {
			t.Error(got)
		}
	})
}

// namesakes is an oracle whose group reads a topic of the same name.
type namesakes struct{ *bottest.Oracle }

func (namesakes) Names(context.Context, string) diagnose.Names {
	return diagnose.Names{Groups: []string{"orders"}, Topics: map[string]int{"orders": 2}}
}
