package bot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnErrorInAThreadGetsItsOwnDiagnosis(t *testing.T) {
	const line = "INFO [Consumer clientId=c1, groupId=orders] Node 2 was unable to process the fetch request with " +
		"(sessionId=7, epoch=3): FETCH_SESSION_ID_NOT_FOUND."

	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.post(webhook(one{name: "KafkaLag", labels: map[string]string{"consumergroup": "orders"}, starts: time.Now()}))
		pass(10 * time.Second)

		for text, want := range map[string]string{
			"FETCH_SESSION_ID_NOT_FOUND":                     "FETCH_SESSION_ID_NOT_FOUND in group orders",
			"why do we get UNKNOWN_MEMBER_ID?":               "UNKNOWN_MEMBER_ID in group orders",
			"we are seeing lots of UNKNOWN_MEMBER_ID errors": "UNKNOWN_MEMBER_ID in group orders",
			"billing logs error 71":                          "INVALID_FETCH_SESSION_EPOCH in group billing",
			line:                                             "FETCH_SESSION_ID_NOT_FOUND in group orders",
			"what is UNKNOWN_MEMBER_ID":                      "",
			"is data lost? we get UNKNOWN_MEMBER_ID":         "UNKNOWN_MEMBER_ID in group orders",
		} {
			before := len(r.oracle.requests())
			thread := r.slack.roots()[0].ts
			r.server.OnCommand(t.Context(), slack.Command{ID: text, ChannelID: "C-kafka", ThreadTS: thread, UserID: text, Text: text})
			pass(3 * time.Second)

			got := ""
			for _, request := range r.oracle.requests()[before:] {
				if request.ErrorName != "" {
					got += string(request.ErrorName) + " in " + inspect.NameTarget(request.Target)
				}
			}
			if got != want {
				t.Errorf("%q looks for %q, want %q", text, got, want)
			}
		}

		incident := r.listOpen()[0]
		if !strings.Contains(fmt.Sprint(incident.Notes), "we are seeing lots of") {
			t.Errorf("the remark wasn't kept: %+v", incident.Notes)
		}
	})
}

func TestChoosingAClusterKeepsTheError(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}, {Name: "kafka-test"}}
		r.start()
		defer r.stop()

		choice := r.answerTo("FETCH_SESSION_ID_NOT_FOUND")
		if got := allWords(choice); !strings.HasPrefix(got, "Which cluster?") {
			t.Fatalf("to choose:\n%s", got)
		}

		r.click("k1", choice.Buttons[1].Action, choice.Buttons[1].Value)
		r.lastAnswer()

		asked := r.oracle.requests()
		if len(asked) != 1 || asked[0].Target.Cluster != "kafka-test" || asked[0].ErrorName != diagnose.FetchSessionIDNotFound {
			t.Errorf("looked into %+v", asked)
		}
	})
}
