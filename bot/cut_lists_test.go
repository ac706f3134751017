package bot_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// fillStore writes n rows into a running server's database.
func fillStore(t *testing.T, r *bottest.Rig, n int, write func(tx *store.Tx, i int) error) {
	t.Helper()

	err := bot.EnvOf(r.Server).Store.Update(t.Context(), "filling", func(tx *store.Tx) (err error) {
		for i := 0; i < n && err == nil; i++ {
			err = write(tx, i)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestSlacksHistorySaysThatItIsCut(t *testing.T) {
	const note = "Older ones aren't counted here"

	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Start()
		defer r.Stop()

		addEpisodes := func(n int, group string, at time.Time) {
			fillStore(t, r, n, func(tx *store.Tx, i int) error {
				episode := ledger.Episode{Cluster: "kafka-prod", Group: fmt.Sprint(group, i), From: at, To: at}
				episode.Rebalances = 1

				row, err := history.Pack(episode)
				if err != nil {
					return err
				}
				return tx.SaveEpisode(t.Context(), row)
			})
		}

		bottest.Pass(time.Minute) // fake time begins at midnight, which still counts as yesterday
		addEpisodes(1000, "recent-", time.Now())
		if got := bottest.AllWords(r.AnswerTo("history")); strings.Contains(got, note) {
			t.Errorf("the whole history says:\n%s", got)
		}

		addEpisodes(1, "older-", time.Now().Add(-12*time.Hour))
		if got := bottest.AllWords(r.AnswerTo("history")); !strings.Contains(got, note) {
			t.Errorf("the cut history says:\n%s", got)
		}

		// What came after a period doesn't crowd out what happened in it.
		addEpisodes(1000, "later-", time.Now())
		if got := bottest.AllWords(r.AnswerTo("what happened yesterday?")); !strings.Contains(got, "older-0") {
			t.Errorf("the answer about yesterday says:\n%s", got)
		}
	})
}

func TestTheAPIsListSaysThatItIsCut(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		client := bottest.NewClient(t, r)
		r.Start()
		defer r.Stop()

		for _, c := range []struct {
			stored int
			header string
		}{{200, "false"}, {201, "true"}} {
			fillStore(t, r, c.stored, func(tx *store.Tx, i int) error {
				state := incident.State{ID: fmt.Sprint("inc", i), Cluster: "kafka-prod", Phase: incident.Closed}
				body, err := json.Marshal(state)
				if err != nil {
					return err
				}
				return tx.SaveIncident(t.Context(), store.Incident{ID: state.ID, Phase: string(state.Phase), Opened: time.Now(), Changed: time.Now(), Body: body})
			})

			request := httptest.NewRequest(http.MethodGet, "/api/v1/incidents", nil)
			request.Header.Set("Authorization", "Bearer "+client.Token)
			answer := httptest.NewRecorder()
			r.Server.Handler().ServeHTTP(answer, request)

			listed := strings.Count(answer.Body.String(), `"id"`)
			if header := answer.Header().Get("X-Truncated"); listed != 200 || header != c.header {
				t.Errorf("of %d incidents it lists %d, with the header %q", c.stored, listed, header)
			}
		}
	})
}
