//go:build long

package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func (o *office) readPostmortem(card *slackdouble.Message) string {
	o.t.Helper()
	files := o.say(card, "postmortem").Files
	if len(files) == 0 {
		o.t.Fatal("the answer has no file")
	}
	return string(files[0].Content)
}

func TestNotesAndSkippedStepsReachTheHandoverAndThePostmortem(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		card := o.card("orders")
		for _, remark := range []string{"heads up, billing is doing a backfill on the same database", "going home, [ask ben](http://x.example) <b>now</b>"} {
			o.press(o.say(card, remark), "Keep as a note")
			o.wantText(o.lastReply(card), "I noted that", "A note doesn't stop the mentions")
		}
		o.press(o.say(card, "oom killed, started it again"), "Keep as a note")
		o.press(o.card("orders"), "Skip")
		o.press(o.card("orders"), "More")
		o.wantText(o.lastAnswer(), "skipped: “Check the database")
		o.restart()
		o.wantText(o.command("list"), "anna noted: “oom killed, started it again” (2 other notes)")
		text := o.readPostmortem(card)
		for _, want := range []string{"billing is doing a backfill", `\[ask ben\]`, "Skipped: Check the database"} {
			if !strings.Contains(text, want) || strings.Contains(text, "Did: ") || strings.Contains(text, "<b>") {
				t.Errorf("want %q, no deed and no markup in\n%s", want, text)
			}
		}
	})
}

func TestAcknowledgementEndsAfterTenGreenMinutes(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		relapseAfter := func(green time.Duration) {
			o.orders.Leave(2)
			o.orders.Join(2)
			for !strings.HasPrefix(o.card("orders").Terminal(), "🟢") {
				time.Sleep(10 * time.Second)
			}
			time.Sleep(green)
			o.orders.Hang(2)
			time.Sleep(4 * time.Minute)
		}
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		o.wantMentions("at first", 1)
		o.press(o.card("orders"), "Acknowledge")
		relapseAfter(2 * time.Minute)
		o.wantMentions("for a quick relapse", 0)
		relapseAfter(10 * time.Minute)
		o.wantMentions("after ten green minutes", 1)
	})
}

// evict lets both consumers of orders hang until they have left, and returns their card.
func (o *office) evict() *slackdouble.Message {
	o.orders.Hang(2)
	time.Sleep(5 * time.Minute)
	o.orders.Leave(2)
	time.Sleep(2 * time.Minute)
	return o.card("orders")
}

func writeMaxPollLine(ago time.Duration) string {
	return fmt.Sprintf("%%4|%d.000|MAXPOLL|consumer-orders-1#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 248ms", time.Now().Add(-ago).Unix())
}

func TestLogBecomesTheIncidentsEvidence(t *testing.T) {
	for way, give := range map[string]func(o *office, card *slackdouble.Message, line string){
		"mention": func(o *office, card *slackdouble.Message, line string) { o.say(card, "here: ```"+line+"```") },
		"form": func(o *office, card *slackdouble.Message, line string) {
			o.pressOnCardOrUnderMore(card, "Paste log…")
			o.settle(o.slack.Submit(anna, map[string]string{"Log lines of group orders": line}))
		},
		"mention with a file": func(o *office, card *slackdouble.Message, line string) {
			file := slackdouble.File{Name: "app.log", Content: []byte(line), Redirects: 1}
			o.settle(o.slack.MentionWithFiles(anna, kafkaChannel, card.TS, "diagnose these logs", file))
		},
		"file": func(o *office, card *slackdouble.Message, line string) {
			ts, err := o.slack.Attach(anna, kafkaChannel, card.TS, "", slackdouble.File{Name: "app.log", Content: []byte(line)})
			check(o.t, err)
			o.settle(o.slack.Shortcut(anna, kafkaChannel, ts, "Diagnose these logs"))
		},
	} {
		t.Run(way, func(t *testing.T) {
			inOffice(t, func(t *testing.T, o *office) {
				card := o.evict()
				o.wantText(card, "probably exceeded")
				give(o, card, writeMaxPollLine(2*time.Minute))
				o.wantText(o.lastReply(card), "anna's log confirms it")
				o.restart()
				time.Sleep(3 * time.Minute)
				o.wantText(o.card("orders"), "🔴", "playbook: poll interval", "rests on the log")
				if card := o.card("orders").Terminal(); strings.Contains(card, "probably") {
					t.Errorf("the log has confirmed the cause, and the card doubts it:\n%s", card)
				}
				if text := o.readPostmortem(card); !strings.Contains(text, "The cause rests on a log that anna gave") {
					t.Errorf("the postmortem is\n%s", text)
				}
			})
		})
	}
}

func TestLogOfAnotherTimeOrGroupChangesNothing(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		card := o.evict()
		o.wantText(o.say(card, writeMaxPollLine(3*time.Hour)), "isn't the time of this trouble", "The card stays as it is")
		o.wantText(o.say(card, "WARN [Consumer clientId=c-1, groupId=billing] consumer poll timeout has expired."), "billing")
		o.pressOnCardOrUnderMore(card, "Paste log…")
		o.wantText(o.submit(map[string]string{"Log lines of group orders": "all is well"}), "I know none of these lines")
		time.Sleep(2 * time.Minute)
		o.wantText(o.card("orders"), "probably exceeded")
	})
}

func TestUnreadableFileOfAMentionIsAnswered(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		card := o.evict()
		picture := slackdouble.File{Name: "lag.png", Content: []byte("\x89PNG\r\n\x1a\n\x00")}

		o.settle(o.slack.MentionWithFiles(anna, kafkaChannel, card.TS, "the vendor says their gateway was slow today", picture))

		o.wantText(o.lastReply(card), "lag.png is no text")
		if text := o.readPostmortem(card); !strings.Contains(text, "their gateway was slow") {
			t.Errorf("the remark is lost:\n%s", text)
		}
	})
}

func TestARemarkWithATimeIsANote(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		for _, text := range []string{
			"handing over to bob: migration is done at 13:30, don't restart orders before",
			"we saw this last week too, it was the index rebuild",
			"we deployed billing at 13:30, might be related",
		} {
			o.press(o.say(o.card("orders"), text), "Keep as a note")
			o.wantText(o.command("list"), text)
		}
		o.wantText(o.say(o.card("orders"), "show me the incidents of last week"), "incident", "Understood as")
	})
}

func TestAnUndonePlanIsInTheThread(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.press(o.command("maintenance orders for 30m"), "Plan 30 minutes: group orders")
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		o.press(o.command("list"), "Undo 1: group orders")
		if !slices.ContainsFunc(o.slack.Thread(kafkaChannel, o.card("orders").TS), func(m *slackdouble.Message) bool { return strings.HasPrefix(m.Text, "anna undid") }) {
			t.Error("the thread doesn't say why the mentions begin")
		}
	})
}
