package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func evictedWithBacklog() diagnose.Diagnosis {
	return evicted(diagnose.PollInterval, diagnose.Confirmed, txt("reason", "backlog"), txt("batches", "full"))
}

func TestEachAnswerAboutAHangLeadsToItsStep(t *testing.T) {
	withBacklog := evictedWithBacklog()
	keptUp := evicted(diagnose.PollInterval, diagnose.Confirmed, txt("batches", "small"))

	for _, c := range []struct {
		diagnosis    diagnose.Diagnosis
		choice, want string
	}{
		{keptUp, "find-the-blocked-call/hung", "limit-the-call"},
		{keptUp, "find-the-blocked-call/slow", "one-slow-record"},
		{keptUp, "find-the-blocked-call/not-polling", "keep-polling"},
		{withBacklog, "rule-out-a-hang/hung", "limit-the-call"},
		{withBacklog, "rule-out-a-hang/slow", "more-time"},
		{withBacklog, "rule-out-a-hang/not-polling", "keep-polling"},
	} {
		t.Run(c.choice, func(t *testing.T) {
			chosen := wording.Situation{Answers: answers{c.choice: diagnose.Yes}}
			view := defaultSet(t).Fill(wording.View{Diagnosis: &c.diagnosis, Situation: chosen}, []string{"cap-the-batch", c.choice})

			if view.Step.ID != c.want || strings.HasPrefix(view.Step.Title, "If ") {
				t.Errorf("the next step is %s (%s), want %s without a condition", view.Step.ID, view.Step.Title, c.want)
			}

			raisesLimit := func(step richtext.Step) bool { return strings.Contains(step.View.Command, "max.poll.interval.ms=") }
			if got, want := slices.ContainsFunc(view.Steps, raisesLimit), strings.HasSuffix(c.choice, "/slow"); got != want {
				t.Errorf("a longer limit is advised: %t, want %t", got, want)
			}
		})
	}
}

func TestMoreTimeHasItsConditionUntilSomebodyAnswers(t *testing.T) {
	steps := defaultSet(t).Steps(evictedWithBacklog())

	moreTime := steps[slices.Index(collectIDs(steps), "more-time")]
	if !strings.HasPrefix(moreTime.Title, "If the work is only slow, ") {
		t.Errorf("the title is %q", moreTime.Title)
	}
}

// Both consumers stopped polling while the service behind them stalled. In the first recording one had a backlog, and the
// second was made with Describe rights alone.
func TestConsumersThatStopTogetherAreAskedAboutTheirService(t *testing.T) {
	for _, name := range []string{"paused-with-backlog", "sampled-stops-polling"} {
		d := recordedEviction{evidence: recordings + name}.diagnose(t)
		situation := wording.Situation{Answers: answers{}}
		var done []string

		for _, press := range []string{"check-what-they-share", "fix-the-dependency", "find-the-blocked-call/not-polling", "keep-polling"} {
			want, _, _ := strings.Cut(press, "/")
			if step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: situation}, done).Step; step.ID != want {
				t.Fatalf("%s: after %v comes %s, want %s", name, done, step.ID, want)
			}

			situation.Answers[press] = diagnose.Yes
			done = append(done, press)
		}
	}
}

// One of the consumers had a backlog, but fewer records don't help an application that has stopped polling.
func TestAHealthyServiceLeadsToTheQuestionAboutPolling(t *testing.T) {
	d := recordedEviction{evidence: recordings + "paused-with-backlog"}.diagnose(t)

	for press, want := range map[string]string{
		"find-the-blocked-call/hung":        "limit-the-call",
		"find-the-blocked-call/slow":        "one-slow-record",
		"find-the-blocked-call/not-polling": "keep-polling",
		"find-the-blocked-call":             "try-smaller-batches", // Can't tell
	} {
		situation := wording.Situation{Answers: answers{"check-what-they-share": diagnose.No}}
		done := []string{"check-what-they-share"}

		if step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: situation}, done).Step; step.ID != "find-the-blocked-call" {
			t.Fatalf("after No comes %s", step.ID)
		}

		if strings.Contains(press, "/") {
			situation.Answers[press] = diagnose.Yes
		}

		if step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: situation}, append(done, press)).Step; step.ID != want {
			t.Errorf("after %s comes %s, want %s", press, step.ID, want)
		}
	}

	withoutButtons := show(wording.Answer(defaultSet(t).Fill(wording.View{Diagnosis: &d}, nil)))
	requireInOrder(t, withoutButtons, "If no:", "If the work is only slow:", "max.poll.records=10", "If it isn't calling poll():", "keep polling")
}

// All three tasks of a sink connector took a backlog at 7 s a record. Connect never stops calling poll() by itself.
func TestAHealthyServiceLeadsASinkWithABacklogToFewerRecords(t *testing.T) {
	d := recordedEviction{evidence: recordings + "sink-with-backlog"}.diagnose(t)
	situation := wording.Situation{Answers: answers{"check-what-they-share": diagnose.No}}

	if step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: situation}, []string{"check-what-they-share"}).Step; step.ID != "cap-the-batch" {
		t.Errorf("after No comes %s", step.ID)
	}
}

func TestCantTellIsNotFollowedByTheSameQuestionAboutTheService(t *testing.T) {
	d := recordedEviction{evidence: recordings + "sampled-stops-polling"}.diagnose(t)

	if step, _ := defaultSet(t).Next(d, []string{"check-what-they-share"}); step.ID != "find-the-blocked-call" {
		t.Errorf("the next step is %s", step.ID)
	}
}

// The consumers are back and commit, but nothing dates their last commits.
func TestUndatedCommitsShowNoCommonStop(t *testing.T) {
	steps := listStepIDs(t, recordedEviction{evidence: recordings + "catching-up"}.diagnose(t))

	if slices.Contains(steps, "check-what-they-share") {
		t.Errorf("the steps are %v", steps)
	}
}
