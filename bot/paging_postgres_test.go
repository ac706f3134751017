//go:build postgres

package bot_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

// postedPages passes on each post to Alertmanager.
type postedPages chan []alertmanager.Postable

func (p postedPages) PostAlerts(_ context.Context, alerts []alertmanager.Postable) error {
	p <- alerts
	return nil
}

func (postedPages) String() string { return "the test's pager" }

// It waits for two renewals in real time, because the first may begin before the lease has run out.
func TestTheLastLeaderRenewsItsPagesWithoutTheDatabase(t *testing.T) {
	db, err := realpostgres.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Stop() })

	rig, ward := bottest.NewWatched(t)
	if rig.Config.Store, err = db.Database(t.Context()); err != nil {
		t.Fatal(err)
	}
	rig.Config.StorePassword = realpostgres.Password
	rig.Config.Incident.Paging = incident.PageAll

	posts := make(postedPages, 100)
	ward.Stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
	rig.Open(func(d *bot.Deps) { d.Pagers = []paging.Pager{posts} })
	rig.Begin()
	defer rig.Server.Stop(t.Context())
	rig.Deliver(bottest.Webhook(bottest.Lagging("orders")))

	awaitPagePostedAfter := func(moment time.Time) {
		t.Helper()

		isRenewed := func(a alertmanager.Postable) bool {
			return a.Labels["severity"] == "critical" && a.EndsAt.After(moment.Add(incident.PageLife))
		}
		for deadline := time.After(4 * time.Minute); ; {
			select {
			case alerts := <-posts:
				if slices.ContainsFunc(alerts, isRenewed) {
					return
				}
			case <-deadline:
				t.Fatal("no page was posted within 4 minutes")
			}
		}
	}

	awaitPagePostedAfter(time.Now().Add(-time.Minute))
	if err := db.Stop(); err != nil {
		t.Fatal(err)
	}
	awaitPagePostedAfter(time.Now().Add(70 * time.Second))
}
