//go:build long || postgres

package service

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestCompatSQLiteOutages(t *testing.T) {
	sample.SkipLong(t)
	continueOutages(t, "sqlite", ".db.gz", sample.Size(allReleases, 1), func(t *testing.T, data []byte) database {
		file := filepath.Join(t.TempDir(), "bot.db")
		check(t, os.WriteFile(file, data, 0o600))
		return database{address: file}
	})
}

const allReleases = math.MaxInt

// continueOutages upgrades releases in the middle of each kind of recorded outage, in fake time.
func continueOutages(t *testing.T, engine, extension string, mostReleases int, restore func(*testing.T, []byte) database) {
	for kind, goOn := range map[outageKind]func(*upgrade){
		acknowledgedOutage: (*upgrade).continueAcknowledged,
		watcherOutage:      (*upgrade).continueWatched,
		overriddenOutage:   (*upgrade).continueOverridden,
		pagedOutage:        (*upgrade).continuePaged,
		answeredOutage:     (*upgrade).continueAnswered,
		escalatedOutage:    (*upgrade).continueEscalated,
	} {
		files, err := filepath.Glob(filepath.Join(releasesDir, "*", string(kind)+"."+engine+extension))
		if err != nil || len(files) == 0 {
			t.Fatalf("no release has the outage %s on %s: %v", kind, engine, err)
		}

		for _, file := range files[max(0, len(files)-mostReleases):] {
			t.Run(filepath.Base(filepath.Dir(file))+"/"+string(kind), func(t *testing.T) {
				var recorded recordedOutage
				check(t, json.Unmarshal(readFixture(t, strings.TrimSuffix(file, extension)+".thread.json"), &recorded))
				store := restore(t, readFixture(t, file))
				synctest.Test(t, func(t *testing.T) { goOn(startUpgrade(t, kind, recorded, store)) })
			})
		}
	}
}

func readFixture(t *testing.T, file string) []byte {
	t.Helper()
	data, err := os.ReadFile(file)
	check(t, err)
	data, err = evidencefile.Unpack(data)
	check(t, err)
	return data
}

// upgrade is today's server on a release's database.
type upgrade struct {
	*outageSite
	recorded recordedOutage
	service  *Service
	// mentions is how many the release had sent.
	mentions int
}

// startUpgrade plays the outage again at its recorded time, and starts a minute after the release stopped.
func startUpgrade(t *testing.T, kind outageKind, recorded recordedOutage, store database) *upgrade {
	const kafkaPort = 9092
	time.Sleep(time.Until(recorded.Began))
	u := &upgrade{outageSite: beginOutage(t, kind, recorded.WorksFor, kafkaPort, slackdouble.StartInMemory), recorded: recorded}
	u.restoreMessages(recorded.Messages)
	u.mentions = u.countMentions()

	if kind == pagedOutage {
		u.shop.evictConsumers(u.began)
	}
	if kind == escalatedOutage {
		time.Sleep(time.Until(recorded.Worsened))
		u.shop.checkout.Leave(2)
	}

	var neighbours []func(*bot.Deps)
	if u.shop != nil {
		check(t, u.shop.pager.newClient().PostAlerts(t.Context(), recorded.Pages))
		neighbours = append(neighbours, u.shop.connectInMemory)
	}

	time.Sleep(time.Until(recorded.Stopped.Add(time.Minute)))
	if kind == overriddenOutage {
		u.changeTopics()
		u.kafka.CreateTopic(topicOfDowntime, 1, 0)
	}
	if store.keepTime != nil {
		store.keepTime(t)
	}

	cfg, err := config.Load(u.writeConfig(store, "", kafkaPort), func(string) string { return "" })
	check(t, err)
	cfg.Slack.BotToken, cfg.Slack.AppToken, cfg.Slack.Dial = slackdouble.DefaultBotToken, slackdouble.DefaultAppToken, u.slack.Dial()
	cfg.Server.WebhookTokens, err = config.ReadTokens(cfg.Webhook.BearerTokenFiles)
	check(t, err)
	cfg.Server.APITokens, err = config.ReadTokens(cfg.API.BearerTokenFiles)
	check(t, err)
	cfg.Server.StorePassword, err = cfg.StorePassword()
	check(t, err)
	u.service, _ = startServer(t, cfg, u.kafka, neighbours...)
	return u
}

func (u *upgrade) restoreMessages(messages []*slackdouble.Message) {
	transport := &http.Transport{DialContext: u.slack.Dial(), DisableKeepAlives: true}
	for i, m := range messages {
		blocks, err := json.Marshal(m.Blocks)
		check(u.t, err)
		metadata, err := json.Marshal(m.Metadata)
		check(u.t, err)
		text, err := json.Marshal(m.Text)
		check(u.t, err)
		body := fmt.Sprintf(`{"channel": %q, "thread_ts": %q, "text": %s, "blocks": %s, "metadata": %s}`, m.Channel, m.ThreadTS, text, blocks, metadata)
		for {
			resp, err := transport.RoundTrip(u.newPost(u.slack.APIURL()+"chat.postMessage", slackdouble.DefaultBotToken, body))
			check(u.t, err)
			check(u.t, resp.Body.Close())
			all := u.listWorkspace()
			if len(all) != i+1 || all[i].TS > m.TS {
				u.t.Fatalf("message %s could not be restored", m.TS)
			}
			if all[i].TS == m.TS {
				break
			}
			check(u.t, u.slack.DeleteMessage(m.Channel, all[i].TS)) // a click had taken this timestamp
		}
	}
}

// twoRepeats outlasts two repeats of a mention, and the watcher's first rounds.
const twoRepeats = 35 * time.Minute

// continueAcknowledged shows that the acknowledgement is what keeps the bot from mentioning.
func (u *upgrade) continueAcknowledged() {
	time.Sleep(5 * time.Minute)
	u.sendAlert(time.Time{})
	time.Sleep(twoRepeats)
	u.expectOpen()
	u.expect(u.countMentions() == u.mentions, "no mention of acknowledged trouble")
	u.expect(u.cardOffers("release") && u.names(u.listMessages()[0], slackdouble.DefaultUser), "the card to say who is on it")

	u.press("release")
	time.Sleep(twoRepeats / 2)
	u.expect(u.countMentions() > u.mentions, "a mention after Release")
	u.acknowledge()

	before := len(u.listMessages())
	u.group.Join(2)
	time.Sleep(2 * time.Minute)
	u.sendAlert(time.Now())
	u.expectEnd(before)
}

// continueWatched shows that the watcher, which finds the group anew, knows its thread.
func (u *upgrade) continueWatched() {
	time.Sleep(twoRepeats / 2)
	u.expectOpen()
	u.expect(u.countMentions() == u.mentions+1, "one repeat of the mention that nobody answered")
	u.acknowledge()
	time.Sleep(twoRepeats)
	u.expectOpen()
	u.expect(u.countMentions() == u.mentions+1, "no mention of acknowledged trouble")

	before := len(u.listMessages())
	u.group.Join(2)
	u.expectEnd(before)
}

// topicOfDowntime is created between the release's end and today's start. Only the stored readings show that it is new.
const topicOfDowntime = "returns"

// continueOverridden shows that the change log goes on, and that the override is what keeps the bot from mentioning.
func (u *upgrade) continueOverridden() {
	time.Sleep(twoRepeats)
	u.expectChangeLog()
	u.expect(u.countMentions() == u.mentions && !u.cardShows("🔴"), "a closed card and no mention while the job pauses")
	u.expectOneThread()

	// The double gives its first command the id of the recorded one, so this is a second delivery.
	u.typeCommand(jobCommand)
	time.Sleep(time.Minute)
	u.expect(len(u.listAnswers()) == 0, "no answer to a command that the release has answered")

	u.typeCommand("list")
	time.Sleep(time.Minute)
	list := ""
	for _, m := range u.listAnswers() {
		list += m.Terminal()
	}
	u.expect(strings.Contains(list, "daily job") && strings.Contains(list, slackdouble.DefaultUser), "the list to name the daily job, and who said so: "+list)
	u.expect(u.pressInAnswer("Undo"), "a button that undoes the override")
	time.Sleep(10 * time.Minute)
	u.expect(u.countMentions() > u.mentions, "a mention once the group is no job any more")
}

// expectChangeLog wants the release's changes as it listed them, each once, and then that of the downtime.
func (u *upgrade) expectChangeLog() {
	u.t.Helper()
	old, listed := u.recorded.Changes, u.listTopicChanges(u.service.Server.Handler())
	u.expect(len(old) > 0 && len(listed) == len(old)+1, fmt.Sprintf("one change more than %s, not %s", old, listed))
	for i := range old {
		var was, is map[string]json.RawMessage
		check(u.t, errors.Join(json.Unmarshal(old[i], &was), json.Unmarshal(listed[i], &is)))
		for key, value := range was {
			u.expect(bytes.Equal(is[key], value), fmt.Sprintf("the change %s, not %s", old[i], listed[i]))
		}
	}
	var last diagnose.Change
	check(u.t, json.Unmarshal(listed[len(old)], &last))
	u.expect(last.Of.Name == topicOfDowntime && last.Kind == diagnose.ChangeAppeared && !last.From.After(u.recorded.Stopped) && last.To.After(u.recorded.Stopped),
		fmt.Sprintf("topic %s to have appeared since the release's last reading, not %+v", topicOfDowntime, last))
}

func (u *upgrade) acknowledge() {
	u.t.Helper()
	u.press("acknowledge")
	time.Sleep(time.Minute)
	u.expect(u.cardOffers("release") && u.names(u.listMessages()[0], slackdouble.DefaultUser), "Acknowledge to work on the old card")
}

func (u *upgrade) sendAlert(ended time.Time) {
	u.t.Helper()
	answer := httptest.NewRecorder()
	u.service.Server.Handler().ServeHTTP(answer, u.newAlertRequest("bot.test", ended))
	u.expect(answer.Code == http.StatusOK, "the webhook to be accepted")
}

func (u *upgrade) expectOpen() {
	u.t.Helper()
	u.expect(u.cardShows("🔴"), "a red card while the group is stopped")
	u.expectOneThread()
}

// expectEnd is given the thread's length before the group recovered.
func (u *upgrade) expectEnd(before int) {
	u.t.Helper()
	time.Sleep(10 * time.Minute)
	u.expect(u.cardShows("🟢") && !strings.Contains(u.listMessages()[0].Terminal(), "is on it"), "a green card that nobody is on")
	u.expect(len(u.listMessages()) > before, "a reply in the old thread")
	u.expectOneThread()
}

func (u *upgrade) cardShows(symbol string) bool {
	header, _, _ := strings.Cut(u.listMessages()[0].Terminal(), "\n")
	return strings.Contains(header, symbol)
}

func (u *upgrade) expectOneThread() {
	u.t.Helper()
	card := u.listMessages()[0]
	for _, m := range u.slack.Messages(card.Channel) {
		u.expect(m.TS == card.TS || m.ThreadTS == card.TS, "no second thread, as is: "+m.Text)
	}
}

// expect ends the test with the threads as they stand.
func (u *upgrade) expect(holds bool, what string) {
	u.t.Helper()
	if holds {
		return
	}
	u.logWorkspace()
	u.t.Fatalf("%v into the outage, want %s", time.Since(u.began).Round(time.Second), what)
}
