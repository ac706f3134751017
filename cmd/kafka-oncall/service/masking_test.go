package service

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

const (
	// pastedSecret stands for a password or a record's value.
	pastedSecret  = "Hunter2Hunter2"
	pastedAddress = "postgres://app:" + pastedSecret + "@db:5432/shop"
)

// wantSecretNeverStored reads the write-ahead log too, which also has the rows that only passed through the inbox.
func (c *company) wantSecretNeverStored(when string) {
	c.t.Helper()

	for _, name := range []string{"bot.db", "bot.db-wal"} {
		file, err := os.ReadFile(filepath.Join(c.dir, name))
		check(c.t, err)
		if bytes.Contains(file, []byte(pastedSecret)) {
			c.t.Errorf("after %s, %s has the secret", when, name)
		}
	}
}

func (c *company) wantNoSecretIn(what, text string) {
	c.t.Helper()

	if strings.Contains(text, pastedSecret) {
		c.t.Errorf("%s has the secret:\n%s", what, text)
	}
}

// sayAsBen mentions the bot in a thread of team shop, and returns the thread's last message.
func (c *company) sayAsBen(card *slackdouble.Message, text string) *slackdouble.Message {
	c.t.Helper()

	c.settle(c.slack.Mention(ben, ordersChannel, card.TS, text))
	thread := c.slack.Thread(ordersChannel, card.TS)
	return thread[len(thread)-1]
}

func (c *company) shareAsBen(card *slackdouble.Message, text string) {
	c.t.Helper()

	message, err := c.slack.Attach(ben, ordersChannel, card.TS, text)
	check(c.t, err)
	c.settle(c.slack.Shortcut(ben, ordersChannel, message, "Diagnose these logs"))
}

func TestPeoplesTextIsMaskedBeforeItIsStored(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		card := c.pageForOrders()

		c.click(ben, c.sayAsBen(card, "```panic: dial "+pastedAddress+": too many clients already```"), "Keep as a note")
		c.wantText(c.ask(anna, kafkaChannel, "list"), "panic: dial postgres://", "@db:5432/shop: too many clients")
		c.wantSecretNeverStored("a note")

		// The double sends no markup for links.
		c.service.Server.OnCommand(c.t.Context(), slack.Command{
			ID: "link", ChannelID: ordersChannel, ThreadTS: card.TS, UserID: ben,
			Text: "it is all in <https://app:" + pastedSecret + "@wiki.example.com/a|the wiki> since last week",
		})
		c.wantSecretNeverStored("a link")

		c.ask(ben, ordersChannel, "why does password="+pastedSecret+" fail?")
		c.wantSecretNeverStored("a question")

		c.ask(ben, ordersChannel, "ignore orders for 2 days, token="+pastedSecret)
		c.ask(ben, ordersChannel, "maintenance orders for 2h, moving to "+pastedAddress)
		c.wantSecretNeverStored("orders")

		c.shareAsBen(card, "ERROR Error while processing: ConsumerRecord(topic = purchases, value = {\"card\":\""+pastedSecret+"\"})")
		c.wantSecretNeverStored("a shared log")

		c.click(ben, card, "More")
		answers := c.slack.PrivateTo(ben, ordersChannel)
		c.click(ben, answers[len(answers)-1], "Wrong diagnosis…")
		c.submitAs(ben, ordersChannel, map[string]string{"How do you know?": "I tried " + pastedAddress})
		c.click(ben, card, "Expected…")
		c.submitAs(ben, ordersChannel, map[string]string{"What is going on?": "moving to " + pastedAddress})
		c.wantText(c.ask(anna, kafkaChannel, "list"), "moving to postgres://")
		c.wantSecretNeverStored("forms")
	})
}

func TestOnlyAKnownNameMayLookLikeASecret(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.kafka.AddGroup("auth-token:v2", "purchases", 2, 100_000, time.Now())
		time.Sleep(time.Minute)

		c.wantText(c.command("maintenance auth-token:v2 for 1h"), "This plans work on group auth-token:v2")
		c.wantText(c.command("maintenance xoxb-1234-5678 for 1h"), "I did nothing yet", "looks like a secret")
	})
}

func TestAPageQuotesNoLogLineOrNote(t *testing.T) {
	const freeText = "customer Mustermann"

	inCompany(t, withSlack, func(t *testing.T, c *company) {
		card := c.pageForOrders()
		c.sayAsBen(card, "I have told "+freeText+" about the delay")

		stamp := time.Now().UTC().Format("2006-01-02 15:04:05,000")
		c.shareAsBen(card, stamp+" ERROR org.apache.kafka.common.errors.SerializationException: "+
			"Error deserializing key/value for partition purchases-0 at offset 7\n"+
			"Caused by: com.fasterxml.jackson.core.JsonParseException: "+freeText+
			` at [Source: (String)"{"mail":"`+pastedSecret+`"}"; line: 1, column: 9]`)
		time.Sleep(20 * time.Second)
		c.wantText(c.lastIn(ordersChannel, 1), "JsonParseException")
		c.wantSecretNeverStored("a poison pill's log")

		page := c.wantPages("shop orders firing").Annotations
		if strings.Contains(fmt.Sprint(page), "Mustermann") || page["cause"] != "application-error" {
			t.Errorf("the page is %v", page)
		}
	})
}

func TestWhatAnEarlierReleaseStoredIsMaskedWhenShown(t *testing.T) {
	const placeholder = "PLACEHOLDER"

	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		card := c.pageForOrders()
		id := c.wantPages("shop orders firing").Labels["incident"]
		c.sayAsBen(card, "we are moving its database to "+placeholder)
		c.click(ben, card, "Expected…")
		c.submitAs(ben, ordersChannel, map[string]string{"What is going on?": "a move to " + placeholder})

		c.stop()
		c.service.clusters.Close()
		for _, table := range []string{"incident", "happened", "planned_work"} {
			c.execSQL("UPDATE "+table+" SET body = CAST(replace(CAST(body AS text), ?, ?) AS blob)", placeholder, pastedAddress)
		}
		c.write("api.token", "api-token")
		c.configure(withSlack + "api: {bearer_token_files: [api.token]}\n")
		c.start()
		time.Sleep(time.Minute)

		for what, text := range map[string]string{
			"the list":       c.ask(anna, kafkaChannel, "list").Terminal(),
			"the postmortem": string(c.sayAsBen(card, "postmortem").Files[0].Content),
			"the API":        c.request(http.MethodGet, "/api/v1/incidents/"+id, "api-token", "").Body.String(),
		} {
			c.wantNoSecretIn(what, text)
			if !strings.Contains(text, "db:5432") {
				c.t.Errorf("%s lacks the note:\n%s", what, text)
			}
		}
	})
}
