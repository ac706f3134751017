package bot

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// pupil is an oracle that lists its groups and takes lessons. Its configuration has a rule for the group "configured".
type pupil struct {
	*oracle
	state   sync.Mutex
	groups  []string
	lessons []ledger.Lesson
}

func (p *pupil) Names(context.Context, string) diagnose.Names {
	p.state.Lock()
	defer p.state.Unlock()
	return diagnose.Names{Groups: p.groups, Topics: map[string]int{}}
}

func (p *pupil) SetLessons(all []ledger.Lesson) {
	p.state.Lock()
	defer p.state.Unlock()
	p.lessons = all
}

func (p *pupil) IsConfigured(_, group string) bool { return group == "configured" }

func (p *pupil) taught() (out []string) {
	p.state.Lock()
	defer p.state.Unlock()
	for _, l := range p.lessons {
		out = append(out, fmt.Sprint(l.Group, " ", l.Period+max(0, l.Until.Sub(l.At))))
	}
	return out
}

// desk is a channel in which anna may give every order, and bob only those that mute nothing.
type desk struct {
	*real
	ward  *ward
	pupil *pupil
}

const deskAnna, deskBob = slackdouble.DefaultUser, "U0BOB00001"

// atDesk runs a test once the groups have stopped, each with a card of its own.
func atDesk(t *testing.T, am *keeper, stopped []string, do func(t *testing.T, d *desk)) {
	t.Helper()
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{
			Users:  []slackdouble.User{{ID: deskAnna, Name: "anna"}, {ID: deskBob, Name: "bob"}},
			Groups: []slackdouble.Group{{ID: "S0ADMINS1", Handle: "admins", Users: []string{deskAnna}}},
		})
		d := &desk{r, newWard(r.oracle), &pupil{oracle: r.oracle, groups: append([]string{"ack", "configured", "job-runner", "reports"}, stopped...)}}
		r.am, r.collector, r.cfg.Rights.Silence = am, d.pupil, []string{"S0ADMINS1"}
		r.cfg.Clusters, r.cfg.Call.Who = []Cluster{{Name: "kafka-prod", OpenThreads: true}}, []string{deskBob}
		r.up()
		defer r.close()
		pass(5 * time.Minute)
		for _, group := range stopped {
			d.ward.stop(group, diagnose.GroupWithoutMembers, 3*time.Minute)
			if am != nil {
				r.post(webhook(lagging(group)))
			}
			pass(5 * time.Minute)
		}
		do(t, d)
	})
}

func (d *desk) card() *slackdouble.Message { return d.double.Messages(slackdouble.DefaultChannel)[0] }

func (d *desk) state() incident.State {
	st, _ := d.readIncident("inc1")
	return st
}

// mention says something in the first thread, and returns that thread's last message.
func (d *desk) mention(user, text string) *slackdouble.Message {
	d.t.Helper()
	if _, err := d.double.Mention(user, slackdouble.DefaultChannel, d.card().TS, text); err != nil {
		d.t.Fatal(err)
	}
	pass(3 * time.Second)
	all := d.double.Thread(slackdouble.DefaultChannel, d.card().TS)
	return all[len(all)-1]
}

// slash types a command, and returns its answer.
func (d *desk) slash(user, text string) *slackdouble.Message {
	d.t.Helper()
	if _, err := d.double.Command(user, slackdouble.DefaultChannel, "/kafka-diagnose "+text); err != nil {
		d.t.Fatal(err)
	}
	pass(3 * time.Second)
	return d.private(user)
}

func (d *desk) wantText(m *slackdouble.Message, parts ...string) {
	d.t.Helper()
	rest := strings.Join(strings.Fields(m.Terminal()), " ")
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			d.t.Fatalf("%q is missing or out of order in\n%s", part, m.Terminal())
		}
	}
}

// confirm presses a message's only button, which must have this label.
func (d *desk) confirm(m *slackdouble.Message, label string) {
	d.t.Helper()
	if got := buttonsOf(m); !slices.Equal(got, []string{label}) {
		d.t.Fatalf("the buttons are %q, want only %q, of\n%s", got, label, m.Terminal())
	}
	d.press(deskAnna, m, label)
}

// pressAgain presses a button that its message has lost since, as on a phone that shows it still.
func (d *desk) pressAgain(m *slackdouble.Message) {
	d.t.Helper()
	var value string
	for _, block := range m.Blocks {
		if block["type"] == "actions" {
			value = block["elements"].([]any)[0].(map[string]any)["value"].(string)
		}
	}
	d.double.Envelope("interactive", map[string]any{
		"type": "block_actions", "user": map[string]any{"id": deskAnna, "name": "anna"}, "channel": map[string]any{"id": m.Channel},
		"actions": []any{map[string]any{"action_id": "order:0", "value": value, "action_ts": time.Now().String()}},
	})
	pass(3 * time.Second)
	if !strings.Contains(d.log.String(), "action=order result=repeated") {
		d.t.Errorf("the press is not taken for a repeat; log:\n%s", d.log)
	}
}

func TestTypedAcknowledgementActsAtOnce(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		for _, text := range []string{"don't ack", "who acked?", "how do I ack this?"} {
			if d.mention(deskBob, text); d.state().AckedBy != "" {
				t.Fatalf("%q has acknowledged", text)
			}
		}
		d.wantText(d.mention(deskBob, "ack, I'm on it"), "acknowledged the incident of group orders")
		if d.wantText(d.card(), "is on it"); d.state().AckedBy != "bob" {
			t.Errorf("acknowledged by %q", d.state().AckedBy)
		}
		d.wantText(d.slash(deskAnna, "ack orders"), "Already acknowledged by")
		if d.slash(deskBob, "release"); d.state().AckedBy != "" {
			t.Error("it is not released")
		}
	})
}

func TestOrderWithoutANameOffersTheChoices(t *testing.T) {
	atDesk(t, nil, []string{"orders", "mail"}, func(t *testing.T, d *desk) {
		d.press(deskBob, d.slash(deskBob, "I'm on it"), "1. Acknowledge orders")
		if d.state().AckedBy != "bob" {
			t.Errorf("acknowledged by %q", d.state().AckedBy)
		}
		d.press(deskAnna, d.slash(deskAnna, "silence 2h"), "2. mail")
		d.confirm(d.private(deskAnna), "Silence for 2 hours: mail")
		d.wantText(d.slash(deskAnna, "list"), "Muted", "Group mail", "Silenced by anna until")
		if line := `"incident muted" incident_id=inc2 cluster=kafka-prod reason=silenced by=anna until=`; !strings.Contains(d.log.String(), line) {
			t.Errorf("the log lacks %s:\n%s", line, d.log)
		}
		d.wantText(d.slash(deskAnna, "silence payments 1h"), "no open incident that fits “payments”")
	})
}

func TestGroupsNamedLikeOrdersCanBeAskedAbout(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		for _, group := range []string{"ack", "job-runner"} {
			d.slash(deskAnna, group)
			if !slices.ContainsFunc(d.oracle.requests(), func(r diagnose.Request) bool { return r.Target.Group == group }) || d.state().AckedBy != "" {
				t.Errorf("%s was not diagnosed", group)
			}
		}
		if d.mention(deskAnna, "ack"); d.state().AckedBy == "" {
			t.Error("in a thread it is no order")
		}
	})
}

func TestTypedSilenceIsMadeOnceInAlertmanager(t *testing.T) {
	am := &keeper{firing: true}
	atDesk(t, am, []string{"email-dispatcher"}, func(t *testing.T, d *desk) {
		d.wantText(d.slash(deskBob, "silence email-dispatcher 1h"), "Only @admins can silence")
		d.wantText(d.slash(deskAnna, "silence email-dispatcher 3 weeks"), "2 days is the longest")
		m := d.mention(deskAnna, "silence email-dispatcher 1h")
		d.wantText(m, `consumergroup="email-dispatcher"`)
		d.press(deskBob, m, "Silence for 1 hour: email-dispatcher")
		if d.wantText(d.private(deskBob), "Only @admins can silence"); len(am.made) != 0 {
			t.Fatal("it is silenced before anybody who may has confirmed it")
		}
		d.confirm(m, "Silence for 1 hour: email-dispatcher")
		d.pressAgain(m)
		if len(am.made) != 1 || am.made[0].By != "anna" || time.Until(am.made[0].Ends).Round(time.Minute) != time.Hour {
			t.Fatalf("made: %+v", am.made)
		}
		list := d.slash(deskBob, "list")
		if d.wantText(list, "Silenced by anna until", "expire it there"); len(buttonsOf(list)) > 0 {
			t.Errorf("it offers %q", buttonsOf(list))
		}
	})
}

func TestStaleButtonDoesNothing(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		resolve, ignore := d.slash(deskAnna, "resolve orders"), d.slash(deskAnna, "ignore orders")
		d.ward.mend("orders")
		pass(10 * time.Minute)
		d.ward.stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
		pass(5 * time.Minute)
		d.confirm(resolve, "Resolve orders")
		pass(time.Hour)
		d.confirm(ignore, "Ignore for 7 days: orders")
		d.wantText(d.private(deskAnna), "has expired")
		if d.state().Dismissal != nil || d.pupil.taught() != nil || !strings.Contains(d.log.String(), "result=stale") {
			t.Errorf("dismissal %+v, lessons %q", d.state().Dismissal, d.pupil.taught())
		}
	})
}

func TestOrdersCloseTheCardUntilUndone(t *testing.T) {
	behindMore := func(button string) func(*desk) *slackdouble.Message {
		return func(d *desk) *slackdouble.Message {
			d.press(deskAnna, d.card(), "More")
			d.press(deskAnna, d.private(deskAnna), button)
			return d.private(deskAnna)
		}
	}
	typed := func(text string) func(*desk) *slackdouble.Message {
		return func(d *desk) *slackdouble.Message { return d.mention(deskAnna, text) }
	}
	wrongVerdict := func(d *desk) *slackdouble.Message {
		d.open(deskAnna, "Wrong diagnosis…")
		d.submit(deskAnna, map[string]string{"What was it really?": "Nothing is wrong"})
		return d.private(deskAnna)
	}
	for name, c := range sample.Cases(2, map[string]struct {
		give           func(*desk) *slackdouble.Message
		button, listed string
		reason         incident.DismissReason
	}{
		"typed job":     {typed("this is a nightly batch job, it's supposed to be off"), "Daily: orders", "A daily job", incident.AsJob},
		"typed resolve": {typed("those are the old pods, we replaced them. please resolve this"), "Resolve orders", "Closed as resolved by", incident.AsResolved},
		"typed ignore":  {typed("how do I tell you to ignore this group?"), "Ignore for 7 days: orders", "Ignored until", incident.AsIgnored},
		"job":           {behindMore("It's a job…"), "Weekly: orders", "A weekly job", incident.AsJob},
		"ignore":        {behindMore("Ignore this group…"), "Ignore for 7 days: orders", "Ignored until", incident.AsIgnored},
		"resolve":       {behindMore("Resolve…"), "Resolve orders", "Closed as resolved by", incident.AsResolved},
		"nothing":       {behindMore("Nothing is wrong…"), "Nothing is wrong with orders", "nothing is wrong", incident.AsNothingWrong},
		"wrong verdict": {wrongVerdict, "Nothing is wrong with orders", "nothing is wrong", incident.AsNothingWrong},
	}) {
		t.Run(name, func(t *testing.T) {
			atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
				m := c.give(d)
				if d.state().Dismissal != nil || d.pupil.taught() != nil {
					t.Fatal("it acts before the button is pressed")
				}
				d.press(deskAnna, m, c.button)
				if got := d.state().Dismissal; got == nil || got.Reason != c.reason || got.By != "anna" {
					t.Fatalf("dismissed by %+v", got)
				}
				d.wantText(d.card(), "Closed by anna")
				list := d.slash(deskAnna, "list")
				d.wantText(list, "No open incident. Muted: 1", "Group orders", c.listed, deskAnna)
				d.confirm(list, "Undo 1: group orders")
				pass(time.Minute)
				if d.wantText(d.slash(deskAnna, "list"), "Open incidents: 1", "Act now"); d.state().Dismissal != nil || d.pupil.taught() != nil {
					t.Errorf("dismissal %+v, lessons %q", d.state().Dismissal, d.pupil.taught())
				}
			})
		})
	}
}

func TestLessonsOutliveARestartAndExpire(t *testing.T) {
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		d.wantText(d.slash(deskAnna, "ignore configured"), "configuration has a rule for group configured")
		d.wantText(d.slash(deskAnna, "ignore reports forever"), "I did nothing", "ignores a group for good")
		d.confirm(d.slash(deskAnna, "ignore reports for 2 days"), "Ignore for 2 days: reports")
		d.wantText(d.slash(deskBob, "reports"), "Ignored until", deskAnna)
		old := d.slash(deskAnna, "list")
		d.confirm(d.slash(deskAnna, "ignore reports for 3 hours"), "Ignore for 3 hours: reports")
		d.confirm(old, "Undo 1: group reports")
		d.wantText(d.private(deskAnna), "changed since")
		d.confirm(d.slash(deskAnna, "job-runner is a nightly job"), "Daily: job-runner")
		d.confirm(d.slash(deskAnna, "ack is a weekly job"), "Weekly: ack")
		restartAfter := func(wait time.Duration, want ...string) {
			t.Helper()
			d.down()
			d.pupil.SetLessons(nil)
			pass(wait)
			if d.up(); !slices.Equal(d.pupil.taught(), want) {
				t.Fatalf("after %s the lessons are %q, want %q", wait, d.pupil.taught(), want)
			}
			pass(61 * time.Minute)
		}
		d.pupil.groups = []string{"job-runner"}
		restartAfter(time.Minute, "ack 168h0m0s", "job-runner 24h0m0s", "reports 3h0m0s")
		restartAfter(memory.JobKept*2/3, "ack 168h0m0s", "job-runner 24h0m0s")
		restartAfter(memory.JobKept*2/3, "job-runner 24h0m0s")
		if rows, err := EnvOf(d.server).Store.Lessons(t.Context()); err != nil || len(rows) != 1 {
			t.Errorf("%d rows are left, %v", len(rows), err)
		}
		for _, line := range []string{`"lesson taught" cluster=kafka-prod group=reports by=anna lesson=ignore until=`, `"lesson expired" cluster=kafka-prod group=ack`} {
			if !strings.Contains(d.log.String(), line) {
				t.Errorf("the log lacks %s", line)
			}
		}
		if first := EnvOf(d.server).Config().Incident.FirstStart; first.IsZero() || time.Since(first) < memory.JobKept {
			t.Errorf("the first start is %v", first)
		}
	})
}

func TestTypedUndoShowsWhatCanBeUndone(t *testing.T) {
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.confirm(d.mention(deskAnna, "ignore this"), "Ignore for 7 days: orders")
		if d.confirm(d.mention(deskAnna, "oops, undo that"), "Undo 1: group orders"); d.state().Dismissal != nil {
			t.Error("the card is still closed")
		}
	})
}

func TestTypedUndoSaysWhatCouldNotBeRead(t *testing.T) {
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		db, err := sql.Open("sqlite", d.cfg.Store)
		if err != nil {
			t.Fatal(err)
		}
		_, err = db.ExecContext(t.Context(), "DROP TABLE lesson")
		if err := errors.Join(err, db.Close()); err != nil {
			t.Fatal(err)
		}
		d.wantText(d.slash(deskAnna, "undo"), "I undid nothing yet", "I couldn't read the jobs and ignored groups from my database")
	})
}

func TestEndedCardTakesNoOwner(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.ward.mend("orders")
		pass(10 * time.Minute)
		d.wantText(d.mention(deskBob, "ack"), "nothing to acknowledge")
	})
}

func TestClosedCardKeepsAReleasedState(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.confirm(d.mention(deskAnna, "please resolve this"), "Resolve orders")
		api := newClient(t, d.rig)
		d.down()
		d.up()
		pass(time.Second)
		for _, path := range []string{"/api/v1/incidents", "/api/v1/incidents/{id}"} {
			if _, body := api.ask(http.MethodGet, path, "inc1", "", ""); !strings.Contains(body, `"state":"firing","closed":{"by":"anna","order":"resolved","at":"2000-01-01T00:10:03Z"}`) {
				t.Errorf("%s: %s", path, body)
			}
		}
		d.wantText(d.slash(deskAnna, "history orders"), "closed by anna")
	})
}

func TestAThreadConfirmsAnOrderOnce(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		before := len(d.double.Thread(slackdouble.DefaultChannel, d.card().TS))
		d.confirm(d.mention(deskAnna, "resolve"), "Resolve orders")
		added := d.double.Thread(slackdouble.DefaultChannel, d.card().TS)[before:]
		if len(added) != 2 {
			t.Fatalf("%d messages, want the order and its confirmation", len(added))
		}
		d.wantText(added[1], "anna closed this as resolved")
	})
}

func TestUndoKeepsTheAcknowledgement(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.mention(deskBob, "ack")
		d.confirm(d.slash(deskAnna, "resolve orders"), "Resolve orders")
		d.confirm(d.slash(deskAnna, "list"), "Undo 1: group orders")
		pass(time.Minute)
		if st := d.state(); st.Dismissal != nil || st.AckedBy != "bob" {
			t.Errorf("dismissal %+v, acknowledged by %q", st.Dismissal, st.AckedBy)
		}
	})
}
