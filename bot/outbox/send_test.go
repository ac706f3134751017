package outbox

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// postRecorder takes every post.
type postRecorder struct {
	Poster
	posts []slack.Post
}

func (r *postRecorder) Send(_ context.Context, p slack.Post) (slack.Posted, error) {
	r.posts = append(r.posts, p)
	return slack.Posted{Channel: p.Channel, TS: "1.0"}, nil
}

func newSender(t *testing.T, poster Poster) *Sender {
	t.Helper()
	db, err := store.Open(t.Context(), store.Options{Path: filepath.Join(t.TempDir(), "bot.db")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })

	e := env.Env{
		Log: slog.New(slog.DiscardHandler), Now: time.Now, Store: db,
		Settings: &routing.CurrentSettings{}, Metrics: env.NewMetrics(prometheus.NewRegistry(), false),
	}
	e.Settings.Store(&routing.Settings{LateAfter: time.Minute})
	return New(Deps{Env: e, Workspace: NewWorkspace(WorkspaceDeps{Env: e}), Poster: poster})
}

// One lane finds the card gone while another has picked a row for it: that row posts nothing
// into the channel, and waits for the new card.
func TestNothingIsPostedBesideAMissingCard(t *testing.T) {
	poster := &postRecorder{}
	s := newSender(t, poster)
	cardless := store.Thread{ID: "inc1", Lane: "#kafka", Channel: "C1", Cards: 1}

	for _, kind := range []string{store.KindEdit, store.KindReply, store.KindEditDetails} {
		row := store.Out{Lane: KindLane(kind, cardless.Lane), Thread: cardless.ID, Kind: kind, Body: []byte(`{"message":{"text":"late"}}`)}
		err := s.Store.Update(t.Context(), "test", func(tx *store.Tx) (err error) {
			row.Seq, err = tx.Enqueue(t.Context(), row)
			return errors.Join(err, tx.SaveThread(t.Context(), cardless))
		})
		if err != nil {
			t.Fatal(err)
		}

		if err := s.sendRow(t.Context(), row); err != nil {
			t.Fatal(err)
		}
	}

	if len(poster.posts) > 0 {
		t.Errorf("sent all the same: %v", poster.posts)
	}
	if waiting, err := s.Store.Outbox(t.Context(), time.Now().Add(time.Hour)); err != nil || waiting.Rows != 3 {
		t.Errorf("%d rows wait, want 3: %v", waiting.Rows, err)
	}
}
