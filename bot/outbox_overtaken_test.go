package bot

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A replica that was paused while it sent something says so when it wakes up: its second root
// goes, and its old card becomes the present one again.
func TestWhatAnOvertakenReplicaSentIsMended(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.RestartBurst, diagnose.Confirmed)
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(30 * time.Second)
		root := r.slack.roots()[0]
		card, seq := title(root.post.Message), root.post.Seq
		r.slack.set(func(s *tinySlack) {
			late := root.post
			if _, err := s.apply(late); err != nil {
				t.Error(err)
			}
			late.Channel, late.UpdateTS, late.Message = root.channel, root.ts, playbooks.Message{Text: "of an hour ago"}
			if _, err := s.apply(late); err != nil {
				t.Error(err)
			}
		})
		for _, kind := range []string{store.KindRoot, store.KindEdit} {
			event := outbox.Overtaken{Thread: root.post.IncidentID, Search: outbox.DuplicateSearch{Channel: root.channel, Seq: seq, Kind: kind, Since: time.Now().Add(-time.Hour)}}
			if err := EnvOf(r.server).Inbox.Append(t.Context(), inbox.Overtaken, event); err != nil {
				t.Fatal(err)
			}
		}
		pass(2 * time.Minute)
		if all := r.slack.roots(); len(all) != 1 || all[0].ts != root.ts || title(all[0].post.Message) != card {
			t.Errorf("the thread is\n%s\nwant one root: %s", r.slack.thread(), card)
		}
	})
}
