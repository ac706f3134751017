package servertest_test

import (
	"database/sql"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// pressAgain presses a button that its message has lost since, as on a phone that shows it still.
func pressAgain(d *bottest.Desk, m *slackdouble.Message) {
	d.T.Helper()
	var value string
	for _, block := range m.Blocks {
		if block["type"] == "actions" {
			value = block["elements"].([]any)[0].(map[string]any)["value"].(string)
		}
	}
	d.Double.Envelope("interactive", map[string]any{
		"type": "block_actions", "user": map[string]any{"id": bottest.DeskAnna, "name": "anna"}, "channel": map[string]any{"id": m.Channel},
		"actions": []any{map[string]any{"action_id": "order:0", "value": value, "action_ts": time.Now().String()}},
	})
	bottest.Pass(3 * time.Second)
	if !strings.Contains(d.Log.String(), "action=order result=repeated") {
		d.T.Errorf("the press is not taken for a repeat; log:\n%s", d.Log)
	}
}

func TestTypedAcknowledgementActsAtOnce(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		for _, text := range []string{"don't ack", "who acked?", "how do I ack this?"} {
			if d.Mention(bottest.DeskBob, text); findAcker(d.State()) != "" {
				t.Fatalf("%q has acknowledged", text)
			}
		}
		d.WantText(d.Mention(bottest.DeskBob, "ack, I'm on it"), "acknowledged the incident of group orders")
		if d.WantText(d.Card(), "is on it"); findAcker(d.State()) != "bob" {
			t.Errorf("acknowledged by %q", findAcker(d.State()))
		}
		d.WantText(d.Slash(bottest.DeskAnna, "ack orders"), "Already acknowledged by")
		if d.Slash(bottest.DeskBob, "release"); findAcker(d.State()) != "" {
			t.Error("it is not released")
		}
	})
}

func TestCommandWithoutANameOffersTheChoices(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders", "mail"}, func(t *testing.T, d *bottest.Desk) {
		d.Press(bottest.DeskBob, d.Slash(bottest.DeskBob, "I'm on it"), "1. Acknowledge orders")
		if findAcker(d.State()) != "bob" {
			t.Errorf("acknowledged by %q", findAcker(d.State()))
		}
		d.Press(bottest.DeskAnna, d.Slash(bottest.DeskAnna, "silence 2h"), "2. mail")
		d.Confirm(d.Private(bottest.DeskAnna), "Silence for 2 hours: mail")
		d.WantText(d.Slash(bottest.DeskAnna, "list"), "Muted", "Group mail", "Silenced by anna until")
		if line := `"incident muted" incident_id=inc2 cluster=kafka-prod reason=silenced by=anna until=`; !strings.Contains(d.Log.String(), line) {
			t.Errorf("the log lacks %s:\n%s", line, d.Log)
		}
		d.WantText(d.Slash(bottest.DeskAnna, "silence payments 1h"), "no open incident that fits “payments”")
	})
}

func TestGroupsNamedLikeCommandsCanBeAskedAbout(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		for _, group := range []string{"ack", "job-runner"} {
			d.Slash(bottest.DeskAnna, group)
			if !slices.ContainsFunc(d.Oracle.Requests(), func(r diagnose.Request) bool { return r.Target.Group == group }) || findAcker(d.State()) != "" {
				t.Errorf("%s was not diagnosed", group)
			}
		}
		if d.Mention(bottest.DeskAnna, "ack"); findAcker(d.State()) == "" {
			t.Error("in a thread it is no order")
		}
	})
}

func TestTypedSilenceIsMadeOnceInAlertmanager(t *testing.T) {
	am := &bottest.Silencer{Firing: true}
	bottest.AtDesk(t, am, []string{"email-dispatcher"}, func(t *testing.T, d *bottest.Desk) {
		d.WantText(d.Slash(bottest.DeskBob, "silence email-dispatcher 1h"), "Only @admins can silence")
		d.WantText(d.Slash(bottest.DeskAnna, "silence email-dispatcher 3 weeks"), "2 days is the longest")
		m := d.Mention(bottest.DeskAnna, "silence email-dispatcher 1h")
		d.WantText(m, `consumergroup="email-dispatcher"`)
		d.Press(bottest.DeskBob, m, "Silence for 1 hour: email-dispatcher")
		if d.WantText(d.Private(bottest.DeskBob), "Only @admins can silence"); len(am.Made) != 0 {
			t.Fatal("it is silenced before anybody who may has confirmed it")
		}
		d.Confirm(m, "Silence for 1 hour: email-dispatcher")
		pressAgain(d, m)
		if len(am.Made) != 1 || am.Made[0].By != "anna" || time.Until(am.Made[0].Ends).Round(time.Minute) != time.Hour {
			t.Fatalf("made: %+v", am.Made)
		}
		list := d.Slash(bottest.DeskBob, "list")
		if d.WantText(list, "Silenced by anna until", "expire it there"); len(bottest.ButtonsOf(list)) > 0 {
			t.Errorf("it offers %q", bottest.ButtonsOf(list))
		}
	})
}

func TestStaleButtonDoesNothing(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		resolve, ignore := d.Slash(bottest.DeskAnna, "resolve orders"), d.Slash(bottest.DeskAnna, "ignore orders")
		d.Ward.Mend("orders")
		bottest.Pass(10 * time.Minute)
		d.Ward.Stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
		bottest.Pass(5 * time.Minute)
		d.Confirm(resolve, "Resolve orders")
		bottest.Pass(time.Hour)
		d.Confirm(ignore, "Ignore for 7 days: orders")
		d.WantText(d.Private(bottest.DeskAnna), "has expired")
		if d.State().Closure() != nil || d.OverrideOracle.ListOverrides() != nil || !strings.Contains(d.Log.String(), "result=stale") {
			t.Errorf("dismissal %+v, overrides %q", d.State().Closure(), d.OverrideOracle.ListOverrides())
		}
	})
}

func TestCommandsCloseTheCardUntilUndone(t *testing.T) {
	behindMore := func(button string) func(*bottest.Desk) *slackdouble.Message {
		return func(d *bottest.Desk) *slackdouble.Message {
			d.Press(bottest.DeskAnna, d.Card(), "More")
			d.Press(bottest.DeskAnna, d.Private(bottest.DeskAnna), button)
			return d.Private(bottest.DeskAnna)
		}
	}
	typed := func(text string) func(*bottest.Desk) *slackdouble.Message {
		return func(d *bottest.Desk) *slackdouble.Message { return d.Mention(bottest.DeskAnna, text) }
	}
	wrongVerdict := func(d *bottest.Desk) *slackdouble.Message {
		d.Open(bottest.DeskAnna, "Wrong diagnosis…")
		d.Submit(bottest.DeskAnna, map[string]string{"What was it really?": "Nothing is wrong"})
		return d.Private(bottest.DeskAnna)
	}
	for name, c := range sample.Cases(2, map[string]struct {
		give           func(*bottest.Desk) *slackdouble.Message
		button, listed string
		reason         incident.MuteKind
	}{
		"typed job":     {typed("this is a nightly batch job, it's supposed to be off"), "Daily: orders", "A daily job", incident.MuteJob},
		"typed resolve": {typed("those are the old pods, we replaced them. please resolve this"), "Resolve orders", "Closed as resolved by", incident.MuteResolved},
		"typed ignore":  {typed("how do I tell you to ignore this group?"), "Ignore for 7 days: orders", "Ignored until", incident.MuteIgnored},
		"job":           {behindMore("It's a job…"), "Weekly: orders", "A weekly job", incident.MuteJob},
		"ignore":        {behindMore("Ignore this group…"), "Ignore for 7 days: orders", "Ignored until", incident.MuteIgnored},
		"resolve":       {behindMore("Resolve…"), "Resolve orders", "Closed as resolved by", incident.MuteResolved},
		"nothing":       {behindMore("Nothing is wrong…"), "Nothing is wrong with orders", "nothing is wrong", incident.MuteNothingWrong},
		"wrong verdict": {wrongVerdict, "Nothing is wrong with orders", "nothing is wrong", incident.MuteNothingWrong},
	}) {
		t.Run(name, func(t *testing.T) {
			bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
				m := c.give(d)
				if d.State().Closure() != nil || d.OverrideOracle.ListOverrides() != nil {
					t.Fatal("it acts before the button is pressed")
				}
				d.Press(bottest.DeskAnna, m, c.button)
				if got := d.State().Closure(); got == nil || got.Kind != c.reason || got.By != "anna" {
					t.Fatalf("dismissed by %+v", got)
				}
				d.WantText(d.Card(), "Closed by anna")
				list := d.Slash(bottest.DeskAnna, "list")
				d.WantText(list, "No open incident. Muted: 1", "Group orders", c.listed, bottest.DeskAnna)
				d.Confirm(list, "Undo 1: group orders")
				bottest.Pass(time.Minute)
				if d.WantText(d.Slash(bottest.DeskAnna, "list"), "Open incidents: 1", "Act now"); d.State().Closure() != nil || d.OverrideOracle.ListOverrides() != nil {
					t.Errorf("dismissal %+v, overrides %q", d.State().Closure(), d.OverrideOracle.ListOverrides())
				}
			})
		})
	}
}

func TestTypedUndoShowsWhatCanBeUndone(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Confirm(d.Mention(bottest.DeskAnna, "ignore this"), "Ignore for 7 days: orders")
		if d.Confirm(d.Mention(bottest.DeskAnna, "oops, undo that"), "Undo 1: group orders"); d.State().Closure() != nil {
			t.Error("the card is still closed")
		}
	})
}

func TestTypedUndoSaysWhatCouldNotBeRead(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		db, err := sql.Open("sqlite", d.Config.Store)
		if err != nil {
			t.Fatal(err)
		}
		_, err = db.ExecContext(t.Context(), "DROP TABLE lesson")
		if err := errors.Join(err, db.Close()); err != nil {
			t.Fatal(err)
		}
		d.WantText(d.Slash(bottest.DeskAnna, "undo"), "I undid nothing yet", "I couldn't read the jobs and ignored groups from my database")
	})
}

func TestEndedCardTakesNoOwner(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Mend("orders")
		bottest.Pass(10 * time.Minute)
		d.WantText(d.Mention(bottest.DeskBob, "ack"), "nothing to acknowledge")
	})
}

func TestClosedCardKeepsAReleasedState(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Confirm(d.Mention(bottest.DeskAnna, "please resolve this"), "Resolve orders")
		api := bottest.NewClient(t, d.Rig)
		d.Down()
		d.Up()
		bottest.Pass(time.Second)
		for _, path := range []string{"/api/v1/incidents", "/api/v1/incidents/{id}"} {
			if _, body := api.Ask(http.MethodGet, path, "inc1", "", ""); !strings.Contains(body, `"state":"firing","closed":{"by":"anna","order":"resolved","at":"2000-01-01T00:10:03Z"}`) {
				t.Errorf("%s: %s", path, body)
			}
		}
		d.WantText(d.Slash(bottest.DeskAnna, "history orders"), "closed by anna")
	})
}

func TestAThreadConfirmsACommandOnce(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		before := len(d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS))
		d.Confirm(d.Mention(bottest.DeskAnna, "resolve"), "Resolve orders")
		added := d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS)[before:]
		if len(added) != 2 {
			t.Fatalf("%d messages, want the command and its confirmation", len(added))
		}
		d.WantText(added[1], "anna closed this as resolved")
	})
}

func TestUndoKeepsTheAcknowledgement(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Mention(bottest.DeskBob, "ack")
		d.Confirm(d.Slash(bottest.DeskAnna, "resolve orders"), "Resolve orders")
		d.Confirm(d.Slash(bottest.DeskAnna, "list"), "Undo 1: group orders")
		bottest.Pass(time.Minute)
		if st := d.State(); st.Closure() != nil || findAcker(st) != "bob" {
			t.Errorf("dismissal %+v, acknowledged by %q", st.Closure(), findAcker(st))
		}
	})
}

// findAcker returns who has acknowledged an incident, and "" if nobody has.
func findAcker(state incident.State) string {
	if ack := state.FindMute(incident.MuteAck); ack != nil {
		return ack.By
	}
	return ""
}
