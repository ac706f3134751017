package servertest_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// workspaceWithAbsentees has more people in its channel than one page holds. ben is not among them.
func workspaceWithAbsentees() slackdouble.Options {
	const anna, ben = slackdouble.DefaultUser, "U0BEN00001"
	o := slackdouble.Options{
		Channels: []slackdouble.Channel{
			{ID: slackdouble.DefaultChannel, Name: "kafka-alerts", Absent: []string{ben}},
			{ID: "C0PAYMENTS", Name: "payments", Private: true, Absent: []string{anna}},
		},
		Groups: []slackdouble.Group{
			{ID: "S0BOTH001", Handle: "both", Users: []string{anna, ben}}, {ID: "S0BEN0001", Handle: "bens", Users: []string{ben}},
			{ID: "S0EMPTY01", Handle: "empty"}, {ID: "S0OLD0001", Handle: "old", Users: []string{anna}, Disabled: true},
		},
	}
	for i := range 450 {
		o.Users = append(o.Users, slackdouble.User{ID: fmt.Sprintf("U%09d", i), Name: "somebody"})
	}
	o.Users = append(o.Users, slackdouble.User{ID: anna, Name: "anna"}, slackdouble.User{ID: ben, Name: "ben"}, slackdouble.User{ID: "U0LEFT0001", Name: "left", Deactivated: true})
	return o
}

func TestServeSaysWhomAMentionWouldMiss(t *testing.T) {
	const anna, ben = slackdouble.DefaultUser, "U0BEN00001"
	payments := func(call ...string) []routing.Route {
		return []routing.Route{{Match: map[string]string{"group": "pay"}, Channel: "C0PAYMENTS", Call: call}}
	}
	for name, c := range sample.Cases(4, map[string]struct {
		who      []string
		routes   []routing.Route
		fallback string
		free     bool
		says     string
		nobody   bool
	}{
		"a member on the last page": {who: []string{anna}},
		"each in their own channel": {who: []string{anna}, routes: payments(ben)},
		"a route that calls nobody": {who: []string{anna}, routes: payments([]string{}...)},
		"a person outside":          {who: []string{ben}, says: "@ben (U0BEN00001) is not in channel C0ALERTS1", nobody: true},
		"one of two outside":        {who: []string{ben, anna}, says: "@ben (U0BEN00001) is not in channel C0ALERTS1"},
		"a made-up person":          {who: []string{"U0123ABCD"}, says: "no such person", nobody: true},
		"a deactivated person":      {who: []string{"U0LEFT0001"}, says: "deactivated", nobody: true},
		"half a group outside":      {who: []string{"S0BOTH001"}, says: "Of @both (S0BOTH001), U0BEN00001 is not in"},
		"a whole group outside":     {who: []string{"S0BEN0001"}, says: "The members of @bens (S0BEN0001) are not in", nobody: true},
		"a made-up group":           {who: []string{"S0123ABCD"}, says: "no such user group", nobody: true},
		"an empty group":            {who: []string{"S0EMPTY01"}, says: "is empty", nobody: true},
		"a disabled group":          {who: []string{"S0OLD0001"}, says: "is disabled", nobody: true},
		"a plan without groups":     {who: []string{"S0BOTH001"}, free: true, says: "plan has no user groups", nobody: true},
		"a route's own call":        {routes: payments(anna), says: "channel C0PAYMENTS, and Slack notifies only a channel's members. Add them to the channel, or change routes[0].call", nobody: true},
		"a route with call.who":     {who: []string{anna}, routes: payments(), says: "is not in channel C0PAYMENTS", nobody: true},
		"the fallback channel":      {who: []string{anna}, fallback: "C0PAYMENTS", says: "is not in the fallback channel C0PAYMENTS"},
		"too many to mention":       {who: []string{"U000000001", "U000000002", "U000000003", "U000000004", "U000000005", anna}, says: "has 6 ids, and I mention only 5"},
	}) {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				o := workspaceWithAbsentees()
				o.FreePlan = c.free
				r := bottest.NewRealWith(t, o)
				r.Config.Call.Who, r.Config.Routes, r.Config.Fallback = c.who, c.routes, c.fallback
				r.Up()
				defer r.Close()
				bottest.Pass(outbox.WatchEvery + time.Minute)
				code, text := r.Get("/-/ready")
				lines := min(len(c.says), 1)
				if code != http.StatusOK || strings.Count(text, "\nmentions: ") != lines || !strings.Contains(text, c.says) {
					t.Errorf("/-/ready is %d %q, want %q", code, text, c.says)
				}
				if log := r.Log.String(); strings.Count(log, "a mention would") != lines || strings.Contains(log, "a mention would notify nobody") != c.nobody {
					t.Errorf("want it logged once, and nobody = %t:\n%s", c.nobody, log)
				}
			})
		})
	}
}

func TestAbsenteeIsNamedUntilSlackSaysTheyJoined(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, workspaceWithAbsentees())
		r.Config.Call.Who = []string{"U0BEN00001"}
		r.Up()
		defer r.Close()
		bottest.Pass(time.Minute)
		r.Double.Welcome(slackdouble.DefaultChannel)
		r.Double.Inject(slackdouble.Fault{Method: "conversations.members", Status: http.StatusBadGateway})
		bottest.Pass(outbox.WatchEvery)
		if _, text := r.Get("/-/ready"); !strings.Contains(text, "@ben") {
			t.Errorf("while Slack doesn't answer /-/ready says %q", text)
		}
		bottest.Pass(outbox.WatchEvery)
		if _, text := r.Get("/-/ready"); text != "ready\n" {
			t.Errorf("after joining /-/ready says %q", text)
		}
	})
}
