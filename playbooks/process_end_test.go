package playbooks

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func classifyWithoutPrometheus(evidence diagnose.Evidence) diagnose.Diagnosis {
	evidence.Metrics = diagnose.MetricsSource{Reading: diagnose.Reading{Status: diagnose.StatusSkipped}}
	evidence.Brokers = nil

	return rules.Classify(evidence, diagnose.DefaultLimits())
}

// findStepAfterAnswers returns the card's step once these questions are answered.
func findStepAfterAnswers(t *testing.T, d diagnose.Diagnosis, given answers) richtext.Step {
	t.Helper()

	view := wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: given}}
	step := defaultSet(t).Fill(view, slices.Collect(maps.Keys(given))).Step
	if step == nil {
		t.Fatalf("%s has no step after %v", d.Primary().Class, given)
	}

	return *step
}

func TestALivingProcessIsNotCalledDead(t *testing.T) {
	for _, c := range []struct {
		recording string
		urgency   diagnose.Urgency
		given     answers
		step      string
		// change is a line of the step's diff.
		change string
	}{
		{"blocked-handler", diagnose.ActNow, nil, logQuestionID, ""},
		{"blocked-handler", diagnose.ActNow, answers{signGap.toChoice().ID: diagnose.Yes}, "outlast-the-handler", "sessionTimeout: 90000"},
		{"blocked-handler", diagnose.ActNow, answers{logQuestionID: diagnose.Unknown, restartQuestionID: diagnose.Unknown}, "unblock-the-heartbeats", ""},
		{"blocked-callback-with-log", diagnose.ActNow, nil, "outlast-the-handler", "session_timeout_ms=80000"},
		{"slow-restore", diagnose.ActNow, answers{restartQuestionID: diagnose.No}, "outlast-the-handler", "sessionTimeout"},
		{"frozen-then-exited", diagnose.Today, nil, "find-the-process", ""},
		{"frozen-then-exited", diagnose.Today, answers{processQuestionID: diagnose.No}, "start-the-process", ""},
	} {
		d := recordedEviction{evidence: recordings + c.recording, isAlone: c.recording == "frozen-then-exited"}.diagnose(t)

		lead := d.Primary()
		if lead.Class != diagnose.SessionTimeout || lead.Urgency != c.urgency {
			t.Errorf("%s: got %s (%s), want a session timeout (%s)", c.recording, lead.Class, lead.Urgency, c.urgency)
		}

		for _, finding := range d.Findings {
			if finding.Class == diagnose.CrashLoop || finding.Class.Is(diagnose.ProcessDied) {
				t.Errorf("%s: %s", c.recording, finding.Headline)
			}
		}

		step := findStepAfterAnswers(t, d, c.given)
		if step.ID != c.step || !strings.Contains(step.View.Command, c.change) {
			t.Errorf("%s after %v: got %s with %q, want %s with %q", c.recording, c.given, step.ID, step.View.Command, c.step, c.change)
		}
	}
}

// The consumer froze for a minute, woke up, and exited at its rejected commit.
func TestThePauseIsSoughtAfterAFrozenConsumerHasExited(t *testing.T) {
	d := recordedEviction{evidence: recordings + "frozen-then-exited", isAlone: true}.diagnose(t)
	view := wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: answers{processQuestionID: diagnose.No}}}

	if step := defaultSet(t).Fill(view, []string{processQuestionID, "start-the-process"}).Step; step == nil || step.ID != "find-the-pause" {
		t.Errorf("after its start, the step is %v", step)
	}
}

// Without the coordinator's counters, only the processes that join in their place show these crashes.
func TestACrashLoopIsNamedWithoutCounters(t *testing.T) {
	d := classifyWithoutPrometheus(readEvidenceFile(t, recordings+"bad-release.json.gz"))
	if lead := d.Primary(); lead.Class != diagnose.CrashLoop || lead.Urgency != diagnose.ActNow || lead.Confidence == diagnose.Confirmed {
		t.Errorf("%s (%s): %s", lead.Class, lead.Urgency, lead.Headline)
	}
}

// These evictions look like crashes on a record, though a handler blocks.
func TestARestartAtAStuckPartitionLeadsToItsRecord(t *testing.T) {
	d := recordedEviction{evidence: recordings + "blocked-handler"}.diagnose(t)

	given := answers{signRestart.toChoice().ID: diagnose.Yes}
	if step := findStepAfterAnswers(t, d, given); step.ID != "read-its-last-lines" {
		t.Errorf("after a restart, the step is %s", step.ID)
	}

	given["read-its-last-lines"] = diagnose.Yes
	step := findStepAfterAnswers(t, d, given)
	if !strings.Contains(step.View.Command, " --offset ") {
		t.Errorf("after a failure on a record, the step is %s: %s", step.ID, step.View.Command)
	}
	if _, err := defaultSet(t).Worked(step.Playbook, step.ID, d); err != nil {
		t.Error(err)
	}
}

// A KIP-848 consumer keeps its member id for as long as its process lives.
func TestNewIDsShowAKIP848CrashLoop(t *testing.T) {
	d := classifyWithoutPrometheus(readEvidenceFile(t, corpusDir+"/crash-loop/live-alone/evidence.json.gz"))

	if lead := d.Primary(); lead.Class != diagnose.CrashLoop || lead.Urgency != diagnose.ActNow {
		t.Errorf("%s (%s): %s", lead.Class, lead.Urgency, lead.Headline)
	}
}

func TestOnlyADeployGetsTheAdviceToClose(t *testing.T) {
	for class, ids := range map[diagnose.Class]struct{ question, advice string }{
		diagnose.ProcessGone:     {"ask-about-a-deploy", "close-on-sigterm"},
		diagnose.ProcessReplaced: {"ask-the-platform", "close-in-time"},
	} {
		d := evicted(class, diagnose.Likely, secondsFact("away_seconds", 200))

		for _, answer := range []diagnose.Answer{diagnose.Yes, diagnose.No, diagnose.Unknown} {
			steps := defaultSet(t).listSteps(d, wording.Situation{Answers: answers{ids.question: answer}})
			isAdvised := slices.ContainsFunc(steps, func(st richtext.Step) bool { return st.ID == ids.advice })

			if isAdvised != (answer == diagnose.Yes) {
				t.Errorf("%s after %v: %s is advised: %t", class, answer, ids.advice, isAdvised)
			}
		}
	}
}

func TestEveryAnswerAboutAProcessLeadsToAStep(t *testing.T) {
	diagnoses := []diagnose.Diagnosis{
		classifyWithoutPrometheus(readEvidenceFile(t, recordings+"bad-release.json.gz")),
		recordedEviction{evidence: corpusDir + "/crash-loop/live-one-record/evidence"}.diagnose(t),
	}

	for _, name := range []string{
		"blocked-handler", "blocked-callback-with-log", "frozen-then-exited", "freezes", "bad-release", "out-of-memory",
		"crashes-own-client-id", "crashes-slow-restart", "killed-after-idling-later", "static-slow-restart", "kip848-freezes-young",
	} {
		diagnoses = append(diagnoses, recordedEviction{evidence: recordings + name}.diagnose(t))
	}

	for _, d := range diagnoses {
		followEveryAnswer(t, d, answers{}, nil)
	}
}

// followEveryAnswer does the steps in order, and gives each answer to each question.
func followEveryAnswer(t *testing.T, d diagnose.Diagnosis, given answers, done []string) (hasStep bool) {
	step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: given}}, done).Step
	if step == nil {
		return false
	}

	done = append(slices.Clone(done), step.ID)
	if step.Question == nil {
		followEveryAnswer(t, d, given, done)

		return true
	}

	for _, possible := range append(listAnswers(*step), possibleAnswer{id: step.ID}) {
		answered := maps.Clone(given)
		answered[possible.id] = possible.answer

		if !followEveryAnswer(t, d, answered, done) {
			t.Errorf("%s: nothing follows %v, with the answers %v", d.Primary().Headline, done, answered)
		}
	}

	return true
}
