package bot

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

func TestListIsAHandover(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		d.pupil.groups = []string{"orders", "slow"}
		d.ward.stop("slow", diagnose.GroupWithoutMembers, 3*time.Minute)
		d.ward.mu.Lock()
		slow := d.ward.unwell["slow"]
		slow.sign.Urgency = diagnose.Today
		d.ward.unwell["slow"] = slow
		d.ward.mu.Unlock()
		pass(5 * time.Minute)
		d.ward.stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
		pass(5 * time.Minute)
		d.post(webhook(lagging("slow"))) // there is no Alertmanager to silence it in
		d.slash(deskBob, "ack orders")
		d.confirm(d.slash(deskAnna, "silence slow"), "Silence for 1 hour: slow")
		list := d.slash(deskAnna, "list")
		d.wantText(list, "Act now", "group orders", deskBob+" is on it", "🟠", "group slow", "nobody is on it", "Muted", "Silenced by anna until")
		d.press(deskBob, d.slash(deskBob, "list"), "Undo 1: group slow")
		d.wantText(d.private(deskBob), "Only @admins")
		if d.confirm(list, "Undo 1: group slow"); d.state().Silence != nil {
			t.Error("the silence still holds")
		}
	})
}

func TestEveryLessonCanBeReachedAndUndone(t *testing.T) {
	sample.SkipLong(t)
	long := strings.Repeat("prod.payments.", 17)
	var stopped []string
	for i := range chat.PageSize {
		stopped = append(stopped, fmt.Sprint(i, long))
	}
	atDesk(t, nil, stopped, func(t *testing.T, d *desk) {
		n := sample.Size(300, 30)
		d.down()
		d.cfg.Clusters = append(d.cfg.Clusters, Cluster{Name: "secret", Channels: []string{"C9"}})
		d.up()
		pass(time.Second)
		var rows []store.Lesson
		for i := range n + 1 {
			l := ledger.Lesson{Cluster: "kafka-prod", Group: fmt.Sprintf("g%03d.%s", i, long), By: "anna", ByID: deskAnna, At: time.Now(), Until: time.Now().Add(time.Hour)}
			if i == n {
				l.Cluster = "secret"
			}
			body, err := json.Marshal(l)
			if err != nil {
				t.Fatal(err)
			}
			rows = append(rows, store.Lesson{Cluster: l.Cluster, Group: strconv.Quote(l.Group), Expires: l.Until, Body: body})
		}
		err := EnvOf(d.server).Store.Update(t.Context(), "teaching", func(tx *store.Tx) (err error) {
			for _, row := range rows {
				err = errors.Join(err, tx.SaveLesson(t.Context(), row))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		m, undoable := d.slash(deskAnna, "list"), 0
		for page := 2; ; page++ {
			if text := m.Terminal(); strings.Contains(text, "left out") || strings.Contains(text, "secret") {
				t.Fatal(text)
			}
			undoable += len(slices.DeleteFunc(buttonsOf(m), func(label string) bool { return !strings.HasPrefix(label, "Undo") }))
			if !slices.Contains(buttonsOf(m), fmt.Sprint("Page ", page)) {
				break
			}
			d.press(deskAnna, m, fmt.Sprint("Page ", page))
			m = d.private(deskAnna)
		}
		d.press(deskAnna, m, buttonsOf(m)[0])
		if left := len(d.pupil.taught()); undoable != n || left != n {
			t.Errorf("%d can be undone, and %d of %d are left after one was", undoable, left, n+1)
		}
	})
}
