package bot_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// These tests write behind the server's back, to reach states that would take long to play.

func TestEveryOverrideCanBeReachedAndUndone(t *testing.T) {
	sample.SkipLong(t)
	long := strings.Repeat("prod.payments.", 17)
	var stopped []string
	for i := range chat.PageSize {
		stopped = append(stopped, fmt.Sprint(i, long))
	}
	bottest.AtDesk(t, nil, stopped, func(t *testing.T, d *bottest.Desk) {
		n := sample.Size(300, 30)
		d.Down()
		d.Config.Clusters = append(d.Config.Clusters, routing.Cluster{Name: "secret", Channels: []string{"C9"}})
		d.Up()
		bottest.Pass(time.Second)
		var rows []store.Override
		for i := range n + 1 {
			l := ledger.Override{Cluster: "kafka-prod", Group: fmt.Sprintf("g%03d.%s", i, long), By: "anna", ByID: bottest.DeskAnna, At: time.Now(), Until: time.Now().Add(time.Hour)}
			if i == n {
				l.Cluster = "secret"
			}
			body, err := json.Marshal(l)
			if err != nil {
				t.Fatal(err)
			}
			rows = append(rows, store.Override{Cluster: l.Cluster, Group: strconv.Quote(l.Group), Expires: l.Until, Body: body})
		}
		err := bot.EnvOf(d.Server).Store.Update(t.Context(), "teaching", func(tx *store.Tx) (err error) {
			for _, row := range rows {
				err = errors.Join(err, tx.SaveOverride(t.Context(), row))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		m, undoable := d.Slash(bottest.DeskAnna, "list"), 0
		for page := 2; ; page++ {
			if text := m.Terminal(); strings.Contains(text, "left out") || strings.Contains(text, "secret") {
				t.Fatal(text)
			}
			undoable += len(slices.DeleteFunc(bottest.ButtonsOf(m), func(label string) bool { return !strings.HasPrefix(label, "Undo") }))
			if !slices.Contains(bottest.ButtonsOf(m), fmt.Sprint("Page ", page)) {
				break
			}
			d.Press(bottest.DeskAnna, m, fmt.Sprint("Page ", page))
			m = d.Private(bottest.DeskAnna)
		}
		d.Press(bottest.DeskAnna, m, bottest.ButtonsOf(m)[0])
		if left := len(d.OverrideOracle.ListOverrides()); undoable != n || left != n {
			t.Errorf("%d can be undone, and %d of %d are left after one was", undoable, left, n+1)
		}
	})
}

func TestOverridesOutliveARestartAndExpire(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		d.WantText(d.Slash(bottest.DeskAnna, "ignore configured"), "configuration has a rule for group configured")
		d.WantText(d.Slash(bottest.DeskAnna, "ignore reports forever"), "I did nothing", "ignores a group for good")
		d.Confirm(d.Slash(bottest.DeskAnna, "ignore reports for 2 days"), "Ignore for 2 days: reports")
		d.WantText(d.Slash(bottest.DeskBob, "reports"), "Ignored until", bottest.DeskAnna)
		old := d.Slash(bottest.DeskAnna, "list")
		d.Confirm(d.Slash(bottest.DeskAnna, "ignore reports for 3 hours"), "Ignore for 3 hours: reports")
		d.Confirm(old, "Undo 1: group reports")
		d.WantText(d.Private(bottest.DeskAnna), "changed since")
		d.Confirm(d.Slash(bottest.DeskAnna, "job-runner is a nightly job"), "Daily: job-runner")
		d.Confirm(d.Slash(bottest.DeskAnna, "ack is a weekly job"), "Weekly: ack")
		restartAfter := func(wait time.Duration, want ...string) {
			t.Helper()
			d.Down()
			d.OverrideOracle.SetOverrides(nil)
			bottest.Pass(wait)
			if d.Up(); !slices.Equal(d.OverrideOracle.ListOverrides(), want) {
				t.Fatalf("after %s the overrides are %q, want %q", wait, d.OverrideOracle.ListOverrides(), want)
			}
			bottest.Pass(61 * time.Minute)
		}
		d.OverrideOracle.Groups = []string{"job-runner"}
		restartAfter(time.Minute, "ack 168h0m0s", "job-runner 24h0m0s", "reports 3h0m0s")
		restartAfter(memory.JobKept*2/3, "ack 168h0m0s", "job-runner 24h0m0s")
		restartAfter(memory.JobKept*2/3, "job-runner 24h0m0s")
		if rows, err := bot.EnvOf(d.Server).Store.Overrides(t.Context()); err != nil || len(rows) != 1 {
			t.Errorf("%d rows are left, %v", len(rows), err)
		}
		for _, line := range []string{`"lesson taught" cluster=kafka-prod group=reports by=anna lesson=ignore until=`, `"lesson expired" cluster=kafka-prod group=ack`} {
			if !strings.Contains(d.Log.String(), line) {
				t.Errorf("the log lacks %s", line)
			}
		}
		if first := bot.EnvOf(d.Server).Config().Incident.FirstStart; first.IsZero() || time.Since(first) < memory.JobKept {
			t.Errorf("the first start is %v", first)
		}
	})
}

// A group that never settles doesn't fill the disk, and keeps its oldest days.
func TestARestlessGroupIsSummedUp(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Open() // its loops would look at each second of a week
		defer r.Stop()
		for n := range 7 * 24 * 3 {
			r.Oracle.Lose("orders", "10.2.7.31")
			if err := bot.EpisodesOf(r.Server).Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
			if n%3 == 0 {
				if err := bot.EpisodesOf(r.Server).Condense(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(20 * time.Minute)
		}
		got, err := history.Episodes(t.Context(), bot.EnvOf(r.Server).Store, store.EpisodeQuery{Cluster: "kafka-prod"})
		if err != nil {
			t.Fatal(err)
		}
		rebalances := 0
		for _, x := range got {
			rebalances += x.Rebalances
		}
		if len(got) > ledger.MostOfGroup+3 || rebalances != 2*7*24*3 || got[len(got)-1].From.Format("02 15:04") != "01 00:00" {
			t.Errorf("%d episodes with %d rebalances since %s", len(got), rebalances, got[len(got)-1].From)
		}
	})
}

// A replica that was paused while it sent something says so when it wakes up: its second card
// goes, and its old card becomes the present one again.
func TestWhatAnOvertakenReplicaSentIsMended(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.RestartBurst, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(30 * time.Second)
		posted := r.Slack.Cards()[0]
		card, seq := bottest.Title(posted.Post.Message), posted.Post.Seq
		r.Slack.Set(func(s *bottest.TinySlack) {
			late := posted.Post
			if _, err := s.Apply(late); err != nil {
				t.Error(err)
			}
			late.Channel, late.UpdateTS, late.Message = posted.Channel, posted.TS, richtext.Message{Text: "of an hour ago"}
			if _, err := s.Apply(late); err != nil {
				t.Error(err)
			}
		})
		for _, kind := range []string{store.KindCard, store.KindEdit} {
			event := outbox.Overtaken{Thread: posted.Post.IncidentID, Search: outbox.DuplicateSearch{Channel: posted.Channel, Seq: seq, Kind: kind, Since: time.Now().Add(-time.Hour)}}
			if err := bot.EnvOf(r.Server).Inbox.Append(t.Context(), env.EventOvertaken, event); err != nil {
				t.Fatal(err)
			}
		}
		bottest.Pass(2 * time.Minute)
		if all := r.Slack.Cards(); len(all) != 1 || all[0].TS != posted.TS || bottest.Title(all[0].Post.Message) != card {
			t.Errorf("the thread is\n%s\nwant one card: %s", r.Slack.Thread(), card)
		}
	})
}

// Earlier releases dropped the card's row and left the thread's other rows waiting.
func TestDroppedCardIsRestoredAtTheStart(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Slack.Before = func(slack.Post) error { return &slack.RetryError{After: time.Hour, Err: errCut} }
		r.Start()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(40 * time.Second)
		if got := bottest.ReadMetric(t, r, "kafka_oncall_outbox_oldest_seconds"); got < 39 {
			t.Errorf("the oldest message has waited %v s, want 40", got)
		}
		if err := bot.EnvOf(r.Server).Store.Update(t.Context(), "testing", func(tx *store.Tx) error { return tx.DropKind(t.Context(), "inc1", store.KindCard) }); err != nil {
			t.Fatal(err)
		}
		r.Stop()
		r.Slack.Before = nil
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Second)
		if n := len(r.Slack.Cards()); n != 1 {
			t.Fatalf("%d cards after the start", n)
		}
		if err := bot.EnvOf(r.Server).Inbox.Append(t.Context(), env.EventRepost, outbox.RepostEvent{Incident: "inc1"}); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(time.Second)
		if cards := r.Slack.Cards(); len(cards) != 1 || !strings.Contains(bottest.TextOf(cards[0]), "40s late") {
			t.Errorf("after a second repost: %s", r.Slack.Thread())
		}
	})
}
