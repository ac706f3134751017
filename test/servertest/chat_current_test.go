package servertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// slowDown gives orders a red card on which reads fell, so that its first step asks about the dependency.
func slowDown(d *bottest.Desk) {
	d.Oracle.Change(func(o *bottest.Oracle) {
		say := o.Say
		o.Say = func(ctx context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, q)
			found.Findings[0].Facts = append(found.Findings[0].Facts,
				diagnose.FactYes("committing", true), diagnose.FactYes("writes_rose", false), diagnose.FactYes("reads_fell", true),
				diagnose.FactTime("rates_changed_at", time.Now()), diagnose.FactCount("members", 2), diagnose.FactCount("partitions", 12),
				diagnose.FactCount("produce_per_second", 15), diagnose.FactCount("consume_per_second", 10),
			)
			return found, err
		}
	})

	d.Ward.Stop("orders", diagnose.LagStableGroup, 3*time.Minute)
	bottest.Pass(2 * time.Minute)
}

func readRecord(t *testing.T, d *bottest.Desk) history.Record {
	t.Helper()

	record, found, err := history.Read(t.Context(), d.Reader(), d.State().ID, time.Now())
	if err != nil || !found {
		t.Fatalf("the incident is found: %t, %v", found, err)
	}
	return record
}

func TestAnAnswerPicksTheBranchAndCanBeTakenBack(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		d.WantText(d.Card(), "🔴", "Is the database or service slow?")
		if got := bottest.ButtonsOf(d.Card()); !slices.Equal(got, []string{"Acknowledge", "Yes", "No", "Can't tell", "More"}) {
			t.Fatalf("the buttons are %q", got)
		}

		d.Press(bottest.DeskAnna, d.Card(), "Yes")
		d.WantText(d.Card(), "🔴", "get it fixed", "Don't add consumers", "said that the database or service is slow")

		d.Press(bottest.DeskAnna, d.Card(), "Undo answer")
		d.WantText(d.Card(), "Is the database or service slow?")

		d.Press(bottest.DeskAnna, d.Card(), "No")
		d.WantText(d.Card(), "🔴", "scale group", "said that the database or service isn't slow")

		draft := string(postmortem.Draft(readRecord(t, d), d.Server.Playbooks(), time.UTC))
		for _, want := range []string{"| anna | Said that the database or service is slow.", "anna took that back", "Said that the database or service isn't slow."} {
			if !strings.Contains(draft, want) {
				t.Errorf("the postmortem lacks %q:\n%s", want, draft)
			}
		}
	})
}

// An old card's Done is the same button as Can't tell.
func TestWithoutAnAnswerNobodyIsToldToJustScaleUp(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		d.Press(bottest.DeskAnna, d.Card(), "step_done")
		d.WantText(d.Card(), "if its owner confirms spare capacity")

		d.Press(bottest.DeskAnna, d.Card(), "More")
		d.WantText(d.Private(bottest.DeskAnna), "Undo answer", "couldn't tell whether the database or service is slow")
	})
}

func TestARedCardWithNoStepLeftBringsInTheOwner(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		d.Press(bottest.DeskAnna, d.Card(), "Yes")
		d.Press(bottest.DeskAnna, d.Card(), "Done → next")

		d.WantText(d.Card(), "🔴", "Next", "bring in the team that owns group orders", "slow consumers")
		if text := wording.Card(viewCard(d)).Next.String(); strings.Contains(text, "ended it") {
			t.Errorf("a question or a check counts as a try: %s", text)
		}
	})
}

func viewCard(d *bottest.Desk) wording.View {
	return card.View(d.State(), d.Server.Playbooks(), time.Now())
}

func TestOnlyAFixThatWasJudgedCountsAsATry(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		d.Press(bottest.DeskAnna, d.Card(), "No")
		d.Press(bottest.DeskAnna, d.Card(), "Done → next")
		d.WantText(d.Card(), "Act now", "meanwhile, find")

		d.Press(bottest.DeskAnna, d.Card(), "Skip")
		d.WantText(d.Card(), "🔴", "Waiting for your change to work", "wait for your last step to take effect", "Expected: ")

		bottest.Pass(time.Until(d.State().CheckBy()) + 5*time.Minute)
		for viewCard(d).Step != nil {
			d.Press(bottest.DeskAnna, d.Card(), "Skip")
		}

		d.WantText(d.Card(), "🔴", "Act now", "bring in the team", "1 fix hasn't ended it")
	})
}

func TestASkippedFixIsNoTry(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		d.Press(bottest.DeskAnna, d.Card(), "No")
		d.Press(bottest.DeskAnna, d.Card(), "Skip")
		bottest.Pass(time.Hour)

		if view := viewCard(d); view.FailedFixes != 0 || view.Checking {
			t.Errorf("%d fixes have failed, and %q is awaited", view.FailedFixes, view.AwaitedStep)
		}
	})
}

func TestAQuestionAfterTheEndGetsANewCheck(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Mend("orders")
		bottest.Pass(30 * time.Minute)

		checks := len(d.Oracle.Requests())
		d.WantText(d.Mention(bottest.DeskAnna, "is it fixed?"), "it is over")
		d.WantText(d.Mention(bottest.DeskAnna, "can I sleep?"), "it is over")
		if got := len(d.Oracle.Requests()) - checks; got != 1 {
			t.Errorf("two questions within a minute got %d checks", got)
		}
	})
}

func TestAQuestionThatWasNotUnderstoodIsNoNote(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Mention(bottest.DeskAnna, "does anybody know where the pager rota for march lives?")
		request := d.Mention(bottest.DeskAnna, "Show me the last record")
		d.WantText(request, "I don't understand", "How urgent is it?")

		remark := d.Mention(bottest.DeskAnna, "ben is rolling my release back")
		d.Press(bottest.DeskAnna, remark, "Keep as a note")
		d.Press(bottest.DeskAnna, remark, "Keep as a note")

		if notes := d.State().Notes; len(notes) != 1 || !strings.HasPrefix(notes[0].Text, "ben is") {
			t.Errorf("the notes are %+v", notes)
		}
	})
}

func TestPlannedWorkLooksPlanned(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		d.Confirm(d.Slash(bottest.DeskAnna, "maintenance group orders for 1h"), "Plan 1 hour: group orders")
		d.Ward.Stop("orders", diagnose.SlowBatch, 0)
		bottest.Pass(5 * time.Minute)

		var card *slackdouble.Message
		for _, m := range d.Double.Messages(slackdouble.DefaultChannel) {
			card = m
		}
		d.WantText(card, "⚫", "Planned work until")
		if text := card.Terminal(); strings.Contains(text, "Act now") || strings.Contains(text, "Next") {
			t.Errorf("it asks for something:\n%s", text)
		}

		d.Ward.Mend("orders")
		bottest.Pass(2 * time.Hour)
		d.WantText(d.Slash(bottest.DeskAnna, "history orders"), "Planned work", "on group orders", "by anna, over after")
	})
}

func TestTheExportKeepsTheChecksThatTurnedTheCard(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		bottest.Pass(5 * time.Minute)
		d.Ward.Stop("orders", diagnose.CrashLoop, 0)
		bottest.Pass(time.Hour) // three times as many checks as the store keeps
		d.Ward.Mend("orders")
		bottest.Pass(10 * time.Minute)

		record := readRecord(t, d)
		var classes []diagnose.Class
		for _, file := range postmortem.ListEvidence(record) {
			classes = append(classes, file.Check.Diagnosis.Primary().Class)
		}

		want := []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.CrashLoop, diagnose.Quiet, diagnose.Quiet, diagnose.CrashLoop}
		if !slices.Equal(classes, want) || len(record.Checks) != d.Config.KeepEvidence {
			t.Errorf("of %d kept checks, the export has %v, want %v", len(record.Checks), classes, want)
		}
	})
}

func TestAnAnswerCountsAlthoughACheckHasChangedTheStep(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		slowDown(d)
		asked := d.State().Questions[0]

		d.Ward.Stop("orders", diagnose.OpenTransaction, 0)
		bottest.Pass(2 * time.Minute)
		d.Server.OnClick(t.Context(), slack.Click{
			ID: "late", Action: richtext.ActionNo, Value: "inc1.0." + asked.Step,
			ChannelID: slackdouble.DefaultChannel, UserID: bottest.DeskAnna,
		})
		bottest.Pass(2 * time.Second)

		done := d.State().Done
		if len(done) != 1 || done[0].Answer != diagnose.No || done[0].Class != diagnose.LagStableGroup {
			t.Errorf("the done steps are %+v", done)
		}
	})
}
