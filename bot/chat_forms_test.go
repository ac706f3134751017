package bot

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// keeper stands in for Alertmanager: it keeps silences, and knows what fires.
type keeper struct {
	made   []alertmanager.Silence
	refuse error
	firing bool
	deaf   bool
}

func (k *keeper) Silence(_ context.Context, s alertmanager.Silence, _ time.Time) error {
	if k.refuse == nil {
		k.made = append(k.made, s)
	}
	return k.refuse
}

func (k *keeper) StillFiring(_ context.Context, fps []string) (incident.Asked, error) {
	if !k.firing || k.deaf {
		return incident.Asked{Known: !k.deaf}, nil
	}
	a := incident.Asked{Known: true, Firing: fps}
	for _, s := range k.made {
		for _, fp := range fps {
			if s.Ends.After(time.Now()) {
				a.Muted = append(a.Muted, incident.Muted{Fingerprint: fp, By: s.By, Until: s.Ends})
			}
		}
	}
	return a, nil
}

// private is the last thing that one person was told.
func (r *real) private(user string) *slackdouble.Message {
	r.t.Helper()
	all := r.double.PrivateTo(user, slackdouble.DefaultChannel)
	if len(all) == 0 {
		r.t.Fatalf("%s was told nothing; log:\n%s", user, r.log)
	}
	return all[len(all)-1]
}

// press presses a button of a message and lets its answer come.
func (r *real) press(user string, m *slackdouble.Message, button string) {
	r.t.Helper()
	if _, err := r.double.Click(user, m.Channel, m.TS, button); err != nil {
		r.t.Fatal(err)
	}
	pass(2 * time.Second)
}

// open presses a button behind More and returns the form.
func (r *real) open(user, button string) *slackdouble.Modal {
	r.t.Helper()
	r.press(user, r.double.Messages(slackdouble.DefaultChannel)[0], "More")
	r.press(user, r.private(user), button)
	m := r.double.Modal(user)
	if m == nil {
		r.t.Fatalf("no form is open; last told: %s; log:\n%s", r.private(user).Text, r.log)
	}
	return m
}

func (r *real) submit(user string, values map[string]string) {
	r.t.Helper()
	if _, err := r.double.Submit(user, values); err != nil {
		r.t.Fatal(err)
	}
	pass(3 * time.Second)
}

// lastReply is the newest line of the first thread.
func (r *real) lastReply() string {
	root := r.double.Messages(slackdouble.DefaultChannel)[0]
	all := r.double.Thread(root.Channel, root.TS)
	return all[len(all)-1].Text
}

func lagging(group string) one {
	return one{name: "ConsumerLag", labels: map[string]string{"consumergroup": group, "topic": "pay", "pod": "exporter-1"}, starts: time.Now().Add(-time.Minute)}
}

func TestSilence(t *testing.T) {
	sample.SkipLong(t)
	for _, c := range []struct {
		name, end string
		am        keeper
	}{
		{"still firing", "anna's silence is over, and the alert still fires.", keeper{firing: true}},
		{"nobody can say", "anna's silence is over. I couldn't ask Alertmanager whether the alert still fires.", keeper{deaf: true}},
		{"over meanwhile", "Over: ", keeper{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newReal(t)
				r.am = &c.am
				r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
				r.up()
				defer r.close()
				r.post(webhook(lagging("orders")))
				pass(4 * time.Second)
				form := r.open(slackdouble.DefaultUser, "Silence…")
				const shown = `alertname="ConsumerLag" cluster="kafka-prod" consumergroup="orders"`
				if !strings.Contains(form.Text(), shown) || strings.Contains(form.Text(), "topic") {
					t.Errorf("the form shows\n%s", form.Text())
				}
				r.submit(slackdouble.DefaultUser, map[string]string{"For how long?": "1 hour", "Why?": "we <!here> know"})
				if len(c.am.made) != 1 {
					t.Fatalf("%d silences were made; log:\n%s", len(c.am.made), r.log)
				}
				s := c.am.made[0]
				var got []string
				for _, m := range s.Matchers {
					got = append(got, m.String())
				}
				if strings.Join(got, " ") != shown || s.By != "anna" || !strings.HasPrefix(s.Comment, "we <!here> know (kafka-oncall") || time.Until(s.Ends).Round(time.Minute) != time.Hour {
					t.Errorf("silenced %s by %s until %s: %s", got, s.By, s.Ends, s.Comment)
				}
				if got := r.lastReply(); !strings.HasPrefix(got, "anna silenced this until <!date^") {
					t.Errorf("the thread says %q", got)
				}
				if root := r.double.Messages(slackdouble.DefaultChannel)[0]; !strings.Contains(blocksText(root), "silenced until") {
					t.Errorf("the card does not say so: %s", blocksText(root))
				}
				pass(time.Hour)
				if got := r.lastReply(); !strings.HasPrefix(got, c.end) {
					t.Errorf("at its end the thread says %q", got)
				}
			})
		})
	}
}

// What the form shows is what gets silenced, also where there is more than it can show.
func TestManySilences(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.am = &keeper{}
		r.up()
		defer r.close()
		var all []one
		for i := range 14 {
			a := burst(fmt.Sprint(i))
			all = append(all, a)
			if i == 13 { // another partition of the same broker needs no silence of its own
				a.labels = map[string]string{"broker_id": "13", "partition": "1"}
				all = append(all, a)
			}
		}
		r.post(webhook(all...))
		pass(4 * time.Second)
		form := r.open(slackdouble.DefaultUser, "Silence…").Text()
		if !strings.Contains(form, "4 more alerts of this incident won't be silenced.") {
			t.Errorf("the form shows\n%s", form)
		}
		r.submit(slackdouble.DefaultUser, nil)
		if len(r.am.made) != card.MaxSilences {
			t.Fatalf("%d silences were made", len(r.am.made))
		}
		for _, s := range r.am.made {
			if broker := s.Matchers[1].String(); !strings.Contains(form, broker) {
				t.Errorf("silenced %s, which the form did not show", broker)
			}
		}
	})
}

func TestSilenceRefused(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.am = &keeper{refuse: errors.New("connection refused to http://secret@host")}
		r.up()
		defer r.close()
		r.post(webhook(lagging("orders")))
		pass(4 * time.Second)
		r.open(slackdouble.DefaultUser, "Silence…")
		r.submit(slackdouble.DefaultUser, nil)
		if got := r.private(slackdouble.DefaultUser).Text; got != "Nothing was silenced. I couldn't reach Alertmanager." {
			t.Errorf("told %q", got)
		}
		if strings.Contains(r.lastReply(), "silenced") {
			t.Error("the thread says that it was silenced")
		}
	})
}

func TestWrongVerdict(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(4 * time.Second)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		r.press(slackdouble.DefaultUser, root, "More")
		if labels := buttonsOf(r.private(slackdouble.DefaultUser)); !slices.Equal(labels, []string{"Show everything", "Full lists", "Postmortem", "Wrong diagnosis…", "Resolve…", "Nothing is wrong…"}) {
			t.Errorf("without an Alertmanager More offers %q", labels)
		}
		for _, c := range []struct{ really, words, want string }{
			{"Session timeout", "", "anna disagrees with this diagnosis: it was “Session timeout”."},
			{"Something else", "the *DNS* <!channel>", "anna disagrees with this diagnosis. “the *DNS* &lt;!channel&gt;”"},
		} {
			r.open(slackdouble.DefaultUser, "Wrong diagnosis…")
			r.submit(slackdouble.DefaultUser, map[string]string{"What was it really?": c.really, "How do you know?": c.words})
			if got := r.lastReply(); got != c.want {
				t.Errorf("the thread says %q, want %q", got, c.want)
			}
			if got := r.private(slackdouble.DefaultUser).Text; !strings.HasPrefix(got, "Thank you.") {
				t.Errorf("anna was told %q", got)
			}
		}
		r.down()
		r.up()
		st, ok := r.readIncident("inc1")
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

func buttonsOf(m *slackdouble.Message) []string {
	var out []string
	for _, b := range m.Buttons() {
		out = append(out, b.Label)
	}
	return out
}

// Who may press what: two people, one group, and a Slack that may not say.
func TestRights(t *testing.T) {
	const bob, admins = "U0BOB00001", "S0ADMINS1"
	people := slackdouble.Options{
		Users:  []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna"}, {ID: bob, Name: "bob"}},
		Groups: []slackdouble.Group{{ID: admins, Handle: "kafka-admins", Users: []string{slackdouble.DefaultUser}}},
	}
	all := []string{"Show everything", "Full lists", "Postmortem", "Wrong diagnosis…", "Silence…", "It's a job…", "Ignore this group…", "Resolve…", "Nothing is wrong…"}
	for _, c := range []struct {
		name, user string
		blind      bool
		more       []string
		done       string // what pressing Done says, "" = it works
		silence    string
	}{
		{"in the group", slackdouble.DefaultUser, false, all, "", ""},
		{"not in the group", bob, false, all[:4], "Only @kafka-admins can mark steps as done here.", ""},
		{"Slack can't say", bob, true, all, "",
			"Only the user group S0ADMINS1 can silence alerts, and Slack doesn't tell me who that is. Please try again in a minute."},
	} {
		t.Run(c.name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRealWith(t, people)
				r.am = &keeper{}
				r.cfg.Rights = Rights{Silence: []string{admins}, Done: []string{admins}}
				r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
				r.up()
				defer r.close()
				if c.blind {
					r.double.Revoke("usergroups:read")
				}
				r.post(webhook(lagging("orders")))
				pass(4 * time.Second)
				root := r.double.Messages(slackdouble.DefaultChannel)[0]
				r.press(c.user, root, "More")
				more := r.private(c.user)
				if got := buttonsOf(more); !slices.Equal(got, c.more) {
					t.Errorf("More offers %q, want %q", got, c.more)
				}
				r.press(c.user, root, "Done → next")
				if done := strings.Contains(blocksText(r.double.Messages(slackdouble.DefaultChannel)[0]), " did: "); done != (c.done == "") {
					t.Errorf("done: %v", done)
				}
				if c.done != "" && r.private(c.user).Text != c.done {
					t.Errorf("told %q, want %q", r.private(c.user).Text, c.done)
				}
				if c.silence != "" {
					r.press(c.user, more, "Silence…")
					if got := r.private(c.user).Text; got != c.silence || r.double.Modal(c.user) != nil {
						t.Errorf("told %q, want %q", got, c.silence)
					}
				}
			})
		})
	}
}

func TestRightsAreChecked(t *testing.T) {
	c := DefaultConfig()
	c.Channel, c.Rights.Silence = "C0123ABCD", []string{"kafka-admins", "U0123ABCD", "S0123ABCD"}
	err := c.Validate()
	if err == nil || !strings.Contains(err.Error(), "rights.silence[0]") || !strings.Contains(err.Error(), "rights.silence[1]") || strings.Contains(err.Error(), "[2]") {
		t.Errorf("%v", err)
	}
}
