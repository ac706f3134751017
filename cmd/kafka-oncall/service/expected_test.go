//go:build long

package service

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestMaintenanceCoversOnlyWhatWasNamed(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.press(o.command("maintenance orders for 30m"), "Plan 30 minutes: group orders")
		o.restart()
		o.orders.Leave(2)
		time.Sleep(10 * time.Minute)
		o.wantMentions("during the plan", 0)
		o.wantText(o.card("orders"), "Planned work", "has planned this until")
		o.wantText(o.command(""), "anna has planned work on group orders until")
		o.wantText(o.command("list"), "Group orders: Planned work until")

		o.billing.Hang(2)
		time.Sleep(4 * time.Minute)
		o.wantMentions("for another group", 1)
		if paged := o.listPaged(); !slices.Equal(paged, []string{"billing"}) {
			t.Errorf("the rules fire for %q", paged)
		}
		o.press(o.card("billing"), "Acknowledge")

		time.Sleep(17 * time.Minute)
		o.wantMentions("after the plan", 1)
		o.wantText(o.lastReply(o.card("orders")), "The planned work is over", "anna's planned work was to end at")
		if !slices.Contains(o.listPaged(), "orders") {
			t.Errorf("the rules fire only for %q", o.listPaged())
		}
	})
}

func TestPlanThatEndsWellMentionsNobody(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.settle(o.slack.Command(anna, kafkaChannel, "/kafka-diagnose maintenance"))
		o.wantText(o.submit(map[string]string{whatItCovers: "ord*, billing", planLength: "30 minutes"}), "group ord* and group billing")
		o.orders.Leave(2)
		time.Sleep(15 * time.Minute)
		o.orders.Join(2)
		time.Sleep(25 * time.Minute)
		o.wantMentions("at its end", 0)
		o.orders.Leave(2)
		time.Sleep(7 * time.Minute)
		o.wantMentions("for the next outage", 1)
	})
}

func TestPlanOnACardCanBeUndone(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.orders.Leave(2)
		time.Sleep(7 * time.Minute)
		o.wantMentions("before the plan", 1)
		o.press(o.card("orders"), "Expected…")
		o.submit(map[string]string{planLength: "2 hours", "What is going on?": "a backfill <!channel>"})
		o.wantText(o.lastReply(o.card("orders")), "planned work (“a backfill <!channel>”)")
		time.Sleep(20 * time.Minute)
		o.wantMentions("during the plan", 0)
		o.press(o.command("list"), "Undo 1: group orders")
		time.Sleep(time.Minute)
		o.wantMentions("after Undo", 1)
	})
}

func TestPlanCoversLeaderlessPartitionsOnlyIfItSaysSo(t *testing.T) {
	for choice, mentions := range map[string]int{"Still mention for those": 1, "Those are planned too": 0} {
		t.Run(choice, func(t *testing.T) {
			inOffice(t, func(_ *testing.T, o *office) {
				second := o.kafka.AddBroker()
				o.kafka.Assign("purchases", 2)
				time.Sleep(3 * time.Minute)
				o.settle(o.slack.Command(anna, kafkaChannel, "/kafka-diagnose maintenance broker 2"))
				o.wantText(o.submit(map[string]string{planLosses: choice}), "has planned work on broker 2")
				second.Stop()
				time.Sleep(10 * time.Minute)
				o.wantMentions("with the only replica's broker down", mentions)
			})
		})
	}
}

func TestWhatIsNotUnderstoodPlansNothing(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		for text, want := range map[string]string{
			"maintenance ordres for 1h":           "I know no group or topic “ordres”",
			"maintenance orders until Monday":     "I can't read the time in “until Monday”",
			"maintenance for 1h":                  "Say what it covers",
			"maintenance broker x for 1h":         "I can't read “x”",
			"ignore orders and nobody for 1h":     "nobody",
			"ignore orders until the deploy ends": "I did nothing",
		} {
			o.wantText(o.command(text), want)
		}
		o.wantText(o.command("maintenance orders for 3 days"), "2 days is the longest")
		o.wantText(o.command("list"), "No open incident")
		o.press(o.command("ignore orders and billing for 10 minutes"), "Ignore for 10 minutes: orders, billing")
		o.wantText(o.command("list"), "Muted: 2")
	})
}

func TestRetiredGroupIsWatchedOnceItReadsAgain(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.orders.Leave(2)
		time.Sleep(7 * time.Minute)
		o.wantMentions("before", 1)
		o.press(o.card("orders"), "Expected…")
		o.wantText(o.submit(map[string]string{whatIsIt: "It is retired or renamed"}), "orders")
		o.wantText(o.card("orders"), "is retired")
		time.Sleep(30 * time.Minute)
		o.wantMentions("while it is retired", 0)
		o.orders.Join(2)
		time.Sleep(10 * time.Minute)
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		o.wantMentions("when it hangs after its return", 1)
	})
}

func TestJobOfAnyPeriodIsSaidToMissARun(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.orders.Leave(2)
		time.Sleep(7 * time.Minute)
		o.wantMentions("before", 1)
		o.press(o.card("orders"), "Expected…")
		o.wantText(o.submit(map[string]string{whatIsIt: "It is a job", "If a job: how often does it run?": "Every 10 minutes"}), "runs every 10 minutes")
		for range 2 {
			o.orders.Join(2)
			time.Sleep(2 * time.Minute)
			o.orders.Leave(2)
			time.Sleep(8 * time.Minute)
		}
		o.wantMentions("while it runs on time", 0)
		time.Sleep(12 * time.Minute)
		o.wantMentions("once it is overdue", 1)
		o.wantText(o.card("orders"), "has missed a run")
	})
}

func TestFalseAlarmClosesTheCard(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		o.press(o.card("orders"), "Expected…")
		o.wantText(o.submit(map[string]string{whatIsIt: "It is a false alarm", "What is going on?": "it commits hourly"}), "incident export")
		o.wantText(o.card("orders"), "nothing is wrong")
	})
}

func TestPlannedStopMakesNoJobOfAService(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		young := o.kafka.AddGroup("inventory", "purchases", 1, 100_000, time.Now())
		time.Sleep(6 * time.Minute)
		o.press(o.command("maintenance inventory for 1h, new nodes"), "Plan 1 hour: group inventory")
		young.Leave(1)
		time.Sleep(55 * time.Minute)
		young.Join(1)
		time.Sleep(12 * time.Minute)
		o.wantMentions("before its crash", 0)
		young.Leave(1)
		time.Sleep(7 * time.Minute)
		o.wantMentions("after its crash", 1)
	})
}

func TestPlannedGroupKeepsItsOwnCardAndItsPlaceInAnswers(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.press(o.command("maintenance orders for 30m"), "Plan 30 minutes: group orders")
		o.orders.Leave(2)
		time.Sleep(20 * time.Second)
		o.billing.Leave(2)
		time.Sleep(7 * time.Minute)
		o.wantMentions("for the group without a plan", 1)
		o.wantText(o.card("orders"), "⚫", "Planned work until")
		o.wantText(o.say(o.card("orders"), "can I go back to sleep?"), "This is planned work until")
		if list := o.command("list").Terminal(); strings.Index(list, "Group billing") > strings.Index(list, "Group orders") {
			t.Errorf("planned work comes first in\n%s", list)
		}
	})
}

func TestGroupThatIsBackJustInTimeGetsNoMention(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		slow := o.kafka.AddGroup("inventory", "purchases", 1, 40, time.Now())
		time.Sleep(20 * time.Minute)
		o.press(o.command("maintenance inventory for 15m"), "Plan 15 minutes: group inventory")
		slow.Leave(1)
		time.Sleep(14*time.Minute + 15*time.Second)
		slow.Join(1)
		time.Sleep(20 * time.Minute)
		o.wantMentions("while it catches up", 0)
	})
}
