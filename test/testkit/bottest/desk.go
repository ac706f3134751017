package bottest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Desk is a channel in which anna may give every command, and bob only those that mute nothing.
type Desk struct {
	*Real
	Ward           *Ward
	OverrideOracle *OverrideOracle
}

// The people at a Desk. Only anna is an admin.
const (
	DeskAnna = slackdouble.DefaultUser
	DeskBob  = "U0BOB00001"
)

// AtDesk runs a test once the groups have stopped, each with a card of its own.
func AtDesk(t *testing.T, am *Silencer, stopped []string, do func(t *testing.T, d *Desk)) {
	t.Helper()
	InFakeTime(t, func(t *testing.T) {
		r := NewRealWith(t, slackdouble.Options{
			Users:  []slackdouble.User{{ID: DeskAnna, Name: "anna"}, {ID: DeskBob, Name: "bob"}},
			Groups: []slackdouble.Group{{ID: "S0ADMINS1", Handle: "admins", Users: []string{DeskAnna}}},
		})
		d := &Desk{r, NewWard(r.Oracle), &OverrideOracle{Oracle: r.Oracle, Groups: append([]string{"ack", "configured", "job-runner", "reports"}, stopped...)}}
		r.Alertmanager, r.Collector, r.Config.Rights.Silence = am, d.OverrideOracle, []string{"S0ADMINS1"}
		r.Config.Clusters, r.Config.Call.Who = []routing.Cluster{{Name: "kafka-prod", OpenThreads: true}}, []string{DeskBob}
		r.Up()
		defer r.Close()
		Pass(5 * time.Minute)
		for _, group := range stopped {
			d.Ward.Stop(group, diagnose.GroupWithoutMembers, 3*time.Minute)
			if am != nil {
				r.Post(Webhook(Lagging(group)))
			}
			Pass(5 * time.Minute)
		}
		do(t, d)
	})
}

// Card is the channel's first message.
func (d *Desk) Card() *slackdouble.Message { return d.Double.Messages(slackdouble.DefaultChannel)[0] }

// State is the first incident, as it is stored.
func (d *Desk) State() incident.State {
	st, _ := d.ReadIncident("inc1")
	return st
}

// Mention says something in the first thread, and returns that thread's last message.
func (d *Desk) Mention(user, text string) *slackdouble.Message {
	d.T.Helper()
	if _, err := d.Double.Mention(user, slackdouble.DefaultChannel, d.Card().TS, text); err != nil {
		d.T.Fatal(err)
	}
	Pass(3 * time.Second)
	all := d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS)
	return all[len(all)-1]
}

// Slash types a command, and returns its answer.
func (d *Desk) Slash(user, text string) *slackdouble.Message {
	d.T.Helper()
	if _, err := d.Double.Command(user, slackdouble.DefaultChannel, "/kafka-diagnose "+text); err != nil {
		d.T.Fatal(err)
	}
	Pass(3 * time.Second)
	return d.Private(user)
}

// WantText wants a message to have these parts, in this order.
func (d *Desk) WantText(m *slackdouble.Message, parts ...string) {
	d.T.Helper()
	rest := strings.Join(strings.Fields(m.Terminal()), " ")
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			d.T.Fatalf("%q is missing or out of order in\n%s", part, m.Terminal())
		}
	}
}

// Confirm presses a message's only button, which must have this label.
func (d *Desk) Confirm(m *slackdouble.Message, label string) {
	d.T.Helper()
	if got := ButtonsOf(m); !slices.Equal(got, []string{label}) {
		d.T.Fatalf("the buttons are %q, want only %q, of\n%s", got, label, m.Terminal())
	}
	d.Press(DeskAnna, m, label)
}
