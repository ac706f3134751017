package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestAnErrorInAThreadGetsItsOwnDiagnosis(t *testing.T) {
	const line = "INFO [Consumer clientId=c1, groupId=orders] Node 2 was unable to process the fetch request with " +
		"(sessionId=7, epoch=3): FETCH_SESSION_ID_NOT_FOUND."

	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": "orders"}, Starts: time.Now()}))
		bottest.Pass(10 * time.Second)

		for text, want := range map[string]string{
			"FETCH_SESSION_ID_NOT_FOUND":                     "FETCH_SESSION_ID_NOT_FOUND in group orders",
			"why do we get UNKNOWN_MEMBER_ID?":               "UNKNOWN_MEMBER_ID in group orders",
			"we are seeing lots of UNKNOWN_MEMBER_ID errors": "UNKNOWN_MEMBER_ID in group orders",
			"billing logs error 71":                          "INVALID_FETCH_SESSION_EPOCH in group billing",
			line:                                             "FETCH_SESSION_ID_NOT_FOUND in group orders",
			"what is UNKNOWN_MEMBER_ID":                      "",
			"is data lost? we get UNKNOWN_MEMBER_ID":         "UNKNOWN_MEMBER_ID in group orders",
		} {
			before := len(r.Oracle.Requests())
			thread := r.Slack.Cards()[0].TS
			r.Server.OnCommand(t.Context(), slack.Command{ID: text, ChannelID: "C-kafka", ThreadTS: thread, UserID: text, Text: text})
			bottest.Pass(3 * time.Second)

			got := ""
			for _, request := range r.Oracle.Requests()[before:] {
				if request.ErrorName != "" {
					got += string(request.ErrorName) + " in " + incident.SubjectOf(request.Target).String()
				}
			}
			if got != want {
				t.Errorf("%q looks for %q, want %q", text, got, want)
			}
		}
	})
}

func TestChoosingAClusterKeepsTheError(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}, {Name: "kafka-test"}}
		r.Start()
		defer r.Stop()

		choice := r.AnswerTo("FETCH_SESSION_ID_NOT_FOUND")
		if got := bottest.AllWords(choice); !strings.HasPrefix(got, "Which cluster?") {
			t.Fatalf("to choose:\n%s", got)
		}

		r.Click("k1", choice.Buttons[1].Action, choice.Buttons[1].Value)
		r.LastAnswer()

		asked := r.Oracle.Requests()
		if len(asked) != 1 || asked[0].Target.Cluster != "kafka-test" || asked[0].ErrorName != diagnose.FetchSessionIDNotFound {
			t.Errorf("looked into %+v", asked)
		}
	})
}
