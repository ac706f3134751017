package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnAnswerHoldsWhileTheSameConsumerStaysAway(t *testing.T) {
	for lostAgo, want := range map[time.Duration]diagnose.Answer{3 * m: diagnose.No, m: diagnose.Unknown} {
		c := newSketch()
		c.f().Class = diagnose.ProcessGone
		c.f().Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", at(-lostAgo))}
		c.Done = []Done{{
			Class: diagnose.SessionTimeout, Subject: c.Lead, Occurrence: 1, At: at(-2 * m),
			Step: "find-the-process", Question: "Is it running?", Answer: diagnose.No,
		}}

		if got := c.Answers()["find-the-process"]; got != want {
			t.Errorf("lost %s ago: the answer is %v, want %v", lostAgo, got, want)
		}
	}
}

func TestAChoiceHoldsWhenTheSameLossGetsAName(t *testing.T) {
	for lostAgo, want := range map[time.Duration]diagnose.Answer{3 * m: diagnose.Yes, m: diagnose.Unknown} {
		c := newSketch()
		c.f().Class = diagnose.SessionTimeout
		c.f().Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", at(-lostAgo))}
		c.Questions = []Question{{Class: diagnose.Undecided, Step: "ask-about-the-log"}}
		c.Done = []Done{{
			Class: diagnose.Undecided, Subject: c.Lead, Occurrence: 1, At: at(-2 * m),
			Step: "ask-about-the-log/gap", Question: "What does it show?", Answer: diagnose.Yes,
		}}

		if got := c.Answers()["ask-about-the-log/gap"]; got != want {
			t.Errorf("lost %s ago: the answer is %v, want %v", lostAgo, got, want)
		}
		if _, isOpen := c.FindOpenQuestion("ask-about-the-log"); isOpen {
			t.Error("the question still takes a late answer")
		}
	}
}
