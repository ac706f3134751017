package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestSilence(t *testing.T) {
	sample.SkipLong(t)
	for _, c := range []struct {
		name, end string
		am        bottest.Silencer
	}{
		{"still firing", "anna's silence is over, and the alert still fires.", bottest.Silencer{Firing: true}},
		{"nobody can say", "anna's silence is over. I couldn't ask Alertmanager whether the alert still fires.", bottest.Silencer{Deaf: true}},
		{"over meanwhile", "Over: ", bottest.Silencer{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewReal(t)
				r.Alertmanager = &c.am
				r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
				r.Up()
				defer r.Close()
				r.Post(bottest.Webhook(bottest.Lagging("orders")))
				bottest.Pass(4 * time.Second)
				form := r.Open(slackdouble.DefaultUser, "Silence…")
				const shown = `alertname="ConsumerLag" cluster="kafka-prod" consumergroup="orders"`
				if !strings.Contains(form.Text(), shown) || strings.Contains(form.Text(), "topic") {
					t.Errorf("the form shows\n%s", form.Text())
				}
				r.Submit(slackdouble.DefaultUser, map[string]string{"For how long?": "1 hour", "Why?": "we <!here> know"})
				if len(c.am.Made) != 1 {
					t.Fatalf("%d silences were made; log:\n%s", len(c.am.Made), r.Log)
				}
				s := c.am.Made[0]
				var got []string
				for _, m := range s.Matchers {
					got = append(got, m.String())
				}
				if strings.Join(got, " ") != shown || s.By != "anna" || !strings.HasPrefix(s.Comment, "we <!here> know (kafka-oncall") || time.Until(s.Ends).Round(time.Minute) != time.Hour {
					t.Errorf("silenced %s by %s until %s: %s", got, s.By, s.Ends, s.Comment)
				}
				if got := r.LastReply(); !strings.HasPrefix(got, "anna silenced this until <!date^") {
					t.Errorf("the thread says %q", got)
				}
				if card := r.Double.Messages(slackdouble.DefaultChannel)[0]; !strings.Contains(bottest.BlocksText(card), "silenced until") {
					t.Errorf("the card does not say so: %s", bottest.BlocksText(card))
				}
				bottest.Pass(time.Hour)
				if got := r.LastReply(); !strings.HasPrefix(got, c.end) {
					t.Errorf("at its end the thread says %q", got)
				}
			})
		})
	}
}

// What the form shows is what gets silenced, also where there is more than it can show.
func TestManySilences(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Alertmanager = &bottest.Silencer{}
		r.Up()
		defer r.Close()
		var all []bottest.Alert
		for i := range 14 {
			a := bottest.Burst(fmt.Sprint(i))
			all = append(all, a)
			if i == 13 { // another partition of the same broker needs no silence of its own
				a.Labels = map[string]string{"broker_id": "13", "partition": "1"}
				all = append(all, a)
			}
		}
		r.Post(bottest.Webhook(all...))
		bottest.Pass(4 * time.Second)
		form := r.Open(slackdouble.DefaultUser, "Silence…").Text()
		if !strings.Contains(form, "4 more alerts of this incident won't be silenced.") {
			t.Errorf("the form shows\n%s", form)
		}
		r.Submit(slackdouble.DefaultUser, nil)
		if len(r.Alertmanager.Made) != card.MaxSilences {
			t.Fatalf("%d silences were made", len(r.Alertmanager.Made))
		}
		for _, s := range r.Alertmanager.Made {
			if broker := s.Matchers[1].String(); !strings.Contains(form, broker) {
				t.Errorf("silenced %s, which the form did not show", broker)
			}
		}
	})
}

func TestSilenceRefused(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Alertmanager = &bottest.Silencer{Refuse: errors.New("connection refused to http://secret@host")}
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(4 * time.Second)
		r.Open(slackdouble.DefaultUser, "Silence…")
		r.Submit(slackdouble.DefaultUser, nil)
		if got := r.Private(slackdouble.DefaultUser).Text; got != "Nothing was silenced. I couldn't reach Alertmanager." {
			t.Errorf("told %q", got)
		}
		if strings.Contains(r.LastReply(), "silenced") {
			t.Error("the thread says that it was silenced")
		}
	})
}

func TestWrongVerdict(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(4 * time.Second)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		r.Press(slackdouble.DefaultUser, card, "More")
		if labels := bottest.ButtonsOf(r.Private(slackdouble.DefaultUser)); !slices.Equal(labels, []string{"Show everything", "Check again", "Full lists", "Postmortem", "Wrong diagnosis…", "Expected…", "Resolve…", "Nothing is wrong…"}) {
			t.Errorf("without an Alertmanager More offers %q", labels)
		}
		for _, c := range []struct{ really, words, want string }{
			{"Session timeout", "", "anna disagrees with this diagnosis: it was “Session timeout”."},
			{"Something else", "the *DNS* <!channel>", "anna disagrees with this diagnosis. “the *DNS* &lt;!channel&gt;”"},
		} {
			r.Open(slackdouble.DefaultUser, "Wrong diagnosis…")
			r.Submit(slackdouble.DefaultUser, map[string]string{"What was it really?": c.really, "How do you know?": c.words})
			if got := r.LastReply(); got != c.want {
				t.Errorf("the thread says %q, want %q", got, c.want)
			}
			if got := r.Private(slackdouble.DefaultUser).Text; !strings.HasPrefix(got, "Thank you.") {
				t.Errorf("anna was told %q", got)
			}
		}
		r.Down()
		r.Up()
		st, ok := r.ReadIncident("inc1")
		want := []incident.Correction{
			{By: "anna", Shown: diagnose.ProcessGone, Really: diagnose.SessionTimeout},
			{By: "anna", Shown: diagnose.ProcessGone, Words: "the *DNS* <!channel>"},
		}
		for i := range st.Corrections {
			if st.Corrections[i].At.IsZero() {
				t.Error("a correction has no time")
			}
			st.Corrections[i].At = time.Time{}
		}
		if !ok || !slices.Equal(st.Corrections, want) {
			t.Errorf("kept %+v", st.Corrections)
		}
	})
}

// Who may press what: two people, one group, and a Slack that may not say.
func TestRights(t *testing.T) {
	const bob, admins = "U0BOB00001", "S0ADMINS1"
	people := slackdouble.Options{
		Users:  []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna"}, {ID: bob, Name: "bob"}},
		Groups: []slackdouble.Group{{ID: admins, Handle: "kafka-admins", Users: []string{slackdouble.DefaultUser}}},
	}
	all := []string{"Show everything", "Check again", "Paste log…", "Full lists", "Postmortem", "Wrong diagnosis…", "Silence…", "Expected…", "It's a job…", "Ignore this group…", "Resolve…", "Nothing is wrong…"}
	for _, c := range []struct {
		name, user string
		blind      bool
		more       []string
		done       string // what pressing Done says, "" = it works
		silence    string
	}{
		{"in the group", slackdouble.DefaultUser, false, all, "", ""},
		{"not in the group", bob, false, all[:6], "Only @kafka-admins can mark steps as done here.", ""},
		{"Slack can't say", bob, true, all, "",
			"Only the user group S0ADMINS1 can silence alerts, and Slack doesn't tell me who that is. Please try again in a minute."},
	} {
		t.Run(c.name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRealWith(t, people)
				r.Alertmanager = &bottest.Silencer{}
				r.Config.Rights = routing.Rights{Silence: []string{admins}, Done: []string{admins}}
				r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
				r.Up()
				defer r.Close()
				if c.blind {
					r.Double.Revoke("usergroups:read")
				}
				r.Post(bottest.Webhook(bottest.Lagging("orders")))
				bottest.Pass(4 * time.Second)
				card := r.Double.Messages(slackdouble.DefaultChannel)[0]
				r.Press(c.user, card, "More")
				more := r.Private(c.user)
				if got := bottest.ButtonsOf(more); !slices.Equal(got, c.more) {
					t.Errorf("More offers %q, want %q", got, c.more)
				}
				r.Press(c.user, card, "Done → next")
				if done := len(r.ListOpen()[0].Done) > 0; done != (c.done == "") {
					t.Errorf("done: %v", done)
				}
				if c.done != "" && r.Private(c.user).Text != c.done {
					t.Errorf("told %q, want %q", r.Private(c.user).Text, c.done)
				}
				if c.silence != "" {
					r.Press(c.user, more, "Silence…")
					if got := r.Private(c.user).Text; got != c.silence || r.Double.Modal(c.user) != nil {
						t.Errorf("told %q, want %q", got, c.silence)
					}
				}
			})
		})
	}
}

func TestRightsAreChecked(t *testing.T) {
	c := bot.DefaultConfig()
	c.Channel, c.Rights.Silence = "C0123ABCD", []string{"kafka-admins", "U0123ABCD", "S0123ABCD"}
	err := c.Validate()
	if err == nil || !strings.Contains(err.Error(), "rights.silence[0]") || !strings.Contains(err.Error(), "rights.silence[1]") || strings.Contains(err.Error(), "[2]") {
		t.Errorf("%v", err)
	}
}

func TestAFormsCheckThatRunsOutOfTimeRefusesOnlyBadSyntax(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Open(func(d *bot.Deps) { d.Collector = bottest.NamingOracle{Oracle: r.Oracle} })
		r.Begin()
		defer r.Stop()

		expired, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()

		check := func(covers string) string {
			form := slack.Submission{Form: string(richtext.ActionExpected), State: "{}", Values: map[string]string{"covers": covers}}
			return r.Server.CheckForm(expired, form)["covers"]
		}

		if got := check("broker three"); !strings.Contains(got, "I can't read “three”") {
			t.Errorf("a broker without a number gets %q", got)
		}
		if got := check("orders"); got != "" {
			t.Errorf("a name that Kafka had no time to list gets %q", got)
		}
	})
}
