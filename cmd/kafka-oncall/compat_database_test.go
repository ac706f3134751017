package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// recordedThread is what Slack held when a release's database was copied.
type recordedThread struct {
	Began    time.Time
	Messages []*slackdouble.Message
}

func TestCompatSQLite(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	forEachFixture(t, "sqlite.db.gz", func(t *testing.T, file string) {
		site := restoreThread(t, filepath.Join(filepath.Dir(file), "sqlite.thread.json"))
		site.configure(site.write("bot.db", string(readFixture(t, file))), "", socketEnv)
		site.continueIncident()
	})
}

func restoreThread(t *testing.T, file string) *compatSite {
	var thread recordedThread
	noError(t, json.Unmarshal(readFixture(t, file), &thread))
	site := newCompatSite(t, thread.Began)
	for _, m := range thread.Messages {
		body, err := json.Marshal(map[string]any{"channel": m.Channel, "thread_ts": m.ThreadTS, "text": m.Text, "blocks": m.Blocks, "metadata": m.Metadata})
		noError(t, err)
		if _, answer := site.call(http.MethodPost, site.double.APIURL()+"chat.postMessage", slackdouble.DefaultBotToken, string(body)); !strings.Contains(answer, m.TS) {
			t.Fatalf("restore message %s: %s", m.TS, answer)
		}
	}
	return site
}

// continueIncident upgrades two minutes into the incident. The old timer fires, the card's
// buttons work, the alert is recognised, and its end is told in the old thread.
func (s *compatSite) continueIncident() {
	behind := time.Since(s.began.Add(2 * time.Minute))
	now := func() time.Time { return time.Now().Add(-behind) }
	card := s.thread()[0]
	s.serveToday(now)
	s.awaitMetric("kafka_oncall_verdicts_total{")

	_, err := s.double.Click(slackdouble.DefaultUser, card.Channel, card.TS, "acknowledge")
	noError(s.t, err)
	s.await("the old root to name who acknowledged", func() bool {
		blocks, err := json.Marshal(s.thread()[0].Blocks)
		return err == nil && strings.Contains(string(blocks), slackdouble.DefaultUser)
	})
	// Before it is sent again, only the database knows the alert.
	if card := s.thread()[0].Terminal(); !strings.Contains(card, siteAlert) {
		s.t.Errorf("the card has lost its alert:\n%s", card)
	}

	s.sendAlert(time.Time{})
	before := len(s.thread())
	s.sendAlert(now())
	s.awaitMetric(`kafka_oncall_incidents{phase="resolved"} 1`)
	s.await("a reply in the old thread", func() bool { return len(s.thread()) > before })
	s.awaitMetric("kafka_oncall_outbox_rows 0")
	for _, m := range s.double.Messages(card.Channel) {
		if m.TS != card.TS && m.ThreadTS != card.TS {
			s.t.Errorf("a second thread: %s", m.Text)
		}
	}
}

func TestCompatReadingChangesNoDatabase(t *testing.T) {
	t.Parallel()
	forEachFixture(t, "paged.sqlite.db.gz", func(t *testing.T, file string) {
		dir, stored := t.TempDir(), readFixture(t, file)
		path := filepath.Join(dir, "bot.db")
		noError(t, os.WriteFile(path, stored, 0o600))

		commands := [][]string{
			{"backup", filepath.Join(dir, "backup.db")}, {"replay", "--stored"}, {"incident", "list"}, {"history"},
		}

		for _, args := range commands {
			r := cli(t, nil, nil, append(args, "--db", path)...)
			if after := readFixture(t, path); r.code != 0 || !bytes.Equal(after, stored) {
				t.Errorf("%v has failed, or changed the database: %+v", args, r)
			}
		}
	})
}
