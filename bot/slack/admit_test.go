package slack

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// Each person is of another workspace than the bot, and clicks, mentions and types a command.
func TestEnterpriseGrid(t *testing.T) {
	for name, c := range map[string]struct {
		botOrg, userOrg, refusal string
		allow                    []string
		noScope                  bool
	}{
		"colleague":            {botOrg: "E0ACME", userOrg: "E0ACME"},
		"allowed organisation": {userOrg: "E0OTHER", allow: []string{"E0OTHER"}},
		"other organisation":   {botOrg: "E0ACME", userOrg: "E0OTHER", refusal: "Whoever runs me"},
		"no organisation":      {allow: []string{"E0OTHER"}, refusal: "Whoever runs me"},
		"no Grid":              {refusal: "Whoever runs me"},
		"Slack doesn't say":    {botOrg: "E0ACME", userOrg: "E0ACME", noScope: true, refusal: "Try again"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const user = "U0BEN00001"
				r := newRig(t, slackdouble.Options{Enterprise: c.botOrg, Users: []slackdouble.User{{ID: user, Name: "ben", Team: "T0SALES", Enterprise: c.userOrg}}})
				r.cfg.AllowTeams = c.allow
				if c.noScope {
					r.Revoke("users:read")
				}
				b := &inbox{}
				_, stop := r.listen(t, b)
				posted := mustSend(t, r.sender(), cardPost(1))
				deliver := func(v *slackdouble.Delivery, err error) {
					if err != nil {
						t.Fatal(err)
					}
					acked(t, v)
					time.Sleep(time.Second)
				}
				deliver(r.Click(user, channel, posted.TS, "Acknowledge"))
				deliver(r.Mention(user, channel, posted.TS, "status"))
				deliver(r.Command(user, channel, "/kafka-diagnose status"))
				if err := stop(); err != nil {
					t.Errorf("Run: %v", err)
				}
				wantTaken := 3
				if c.refusal != "" {
					wantTaken = 0
				}
				told := r.PrivateTo(user, channel)
				if taken := len(b.got()) + len(b.clicked()); taken != wantTaken || len(told) != 3-wantTaken {
					t.Errorf("%d taken and %d refusals, want %d taken of 3", taken, len(told), wantTaken)
				}
				for _, m := range told {
					if !strings.Contains(m.Text, c.refusal) {
						t.Errorf("told %q, want %q", m.Text, c.refusal)
					}
				}
				r.clean(t)
			})
		})
	}
}
