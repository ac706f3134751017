package playbooks

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// chooseSign returns the view after a choice, with the steps before the question done.
func chooseSign(t *testing.T, set *Set, d diagnose.Diagnosis, sign logSign) wording.View {
	t.Helper()

	steps := set.Steps(d)
	choice := sign.toChoice()

	i := slices.Index(collectIDs(steps), logQuestionID)
	if i < 0 || !slices.Contains(steps[i].Choices, choice) {
		t.Fatalf("%s isn't offered among %v", sign, collectIDs(steps))
	}

	situation := wording.Situation{Answers: answers{choice.ID: diagnose.Yes}}

	return set.Fill(wording.View{Diagnosis: &d, Situation: situation}, append(collectIDs(steps[:i]), choice.ID))
}

// lostUnseen is a loss as Describe rights alone show it, without timers.
func lostUnseen(facts ...diagnose.Fact) diagnose.Diagnosis {
	d := diag(diagnose.Undecided, diagnose.Open, "group mail", txt("who", "mail-0"), txt("blind", "no"), when("dropped_at", at))
	d.Findings[0].Alternatives = []diagnose.Alternative{{Class: diagnose.PollInterval}, {Class: diagnose.SessionTimeout}}

	return withFacts(d, facts...)
}

func TestEachChoiceLeadsToItsCure(t *testing.T) {
	const likely = diagnose.Likely
	const blocked, crashes, network, pause = "find-the-blocked-call", "end-the-crashes", "look-at-the-network", "find-the-pause"

	open := txt("poll_timeout_open", "yes")
	back := txt("came_back", "yes")
	away := secondsFact("away_seconds", 90)
	returned := evicted(diagnose.SessionTimeout, likely, secondsFact("session_timeout_seconds", 45), secondsFact("longest_silence_seconds", 60))

	// The steps are in the order of these signs, and empty for one that isn't offered.
	signs := []logSign{signPollTimeout, signRestart, signFailedRequests, signGap}

	for name, c := range map[string]struct {
		diagnosis diagnose.Diagnosis
		steps     [4]string
		cantTell  string
	}{
		"undecided":       {lostUnseen(open, back), [4]string{blocked, crashes, network, pause}, withoutLogID},
		"undecided, away": {lostUnseen(open, txt("came_back", "no")), [4]string{blocked, "start-the-process", network, "dump-the-process"}, withoutLogID},
		"undecided, kafkajs": {
			lostUnseen(back, txt("library", "kafkajs")), [4]string{"", crashes, network, "unblock-the-heartbeats"}, withoutLogID,
		},
		"undecided, lived": {lostUnseen(open, back, txt("same_process", "yes")), [4]string{"one-slow-record", "", network, pause}, withoutLogID},
		"undecided, ended": {lostUnseen(open, back, txt("same_process", "no")), [4]string{blocked, crashes, "", ""}, withoutLogID},

		"session":          {returned, [4]string{"", crashes, network, pause}, restartQuestionID},
		"session or poll":  {evicted(diagnose.SessionTimeout, likely, open), [4]string{blocked, crashes, network, pause}, restartQuestionID},
		"session, static":  {withFacts(returned, txt("instance_id", "a")), [4]string{"", "outlast-the-restart", network, pause}, restartQuestionID},
		"session, kafkajs": {withLibrary(returned, diagnose.LibraryKafkaJS), [4]string{"", crashes, network, "outlast-the-handler"}, restartQuestionID},
		"session, away": {
			evicted(diagnose.SessionTimeout, likely, away), [4]string{"", "start-the-process", network, "dump-the-process"}, processQuestionID,
		},
		"process gone": {
			evicted(diagnose.ProcessGone, likely, open, away), [4]string{blocked, "start-the-process", network, "dump-the-process"}, processCheckID,
		},
		"probably a poll timeout": {evicted(diagnose.PollInterval, likely), [4]string{blocked, crashes, network, pause}, withoutLogID},
	} {
		t.Run(name, func(t *testing.T) {
			set := defaultSet(t)
			steps := set.Steps(c.diagnosis)

			place := slices.Index(collectIDs(steps), logQuestionID)
			if leads := c.diagnosis.Primary().Class != diagnose.PollInterval; place < 0 || (place == 0) != leads {
				t.Fatalf("the steps are %v", collectIDs(steps))
			}

			if next := steps[place+1]; next.ID != c.cantTell || next.MayFix() {
				t.Errorf("can't tell leads to %s, want %s", next.ID, c.cantTell)
			}

			for i, sign := range signs {
				if isOffered := slices.Contains(steps[place].Choices, sign.toChoice()); isOffered != (c.steps[i] != "") {
					t.Errorf("%s is offered: %t", sign, isOffered)
					continue
				}

				given := answers{sign.toChoice().ID: diagnose.Yes}
				want := cmp.Or(c.steps[i], logQuestionID) // an answer that the evidence excludes isn't followed

				if got := findStepAfterAnswers(t, c.diagnosis, given); got.ID != want {
					t.Errorf("%s leads to %s, want %s", sign, got.ID, want)
				}
			}
		})
	}
}

// mayBeRace adds a late SyncGroup to the causes that a loss leaves open.
func mayBeRace(d diagnose.Diagnosis) diagnose.Diagnosis {
	d.Findings = slices.Clone(d.Findings)
	race := diagnose.Alternative{Class: diagnose.JoinSyncRace}
	d.Findings[0].Alternatives = append(slices.Clone(d.Findings[0].Alternatives), race)

	return d
}

func TestARejectedSyncGroupLeadsToTheCureOfTheRace(t *testing.T) {
	open := txt("poll_timeout_open", "yes")
	session := evicted(diagnose.SessionTimeout, diagnose.Likely, open)

	for name, c := range map[string]struct {
		diagnosis diagnose.Diagnosis
		isOffered bool
	}{
		"undecided":              {mayBeRace(lostUnseen(open)), true},
		"a session timeout":      {mayBeRace(session), true},
		"probably the race":      {evicted(diagnose.JoinSyncRace, diagnose.Likely, open), true},
		"the race is ruled out":  {session, false},
		"KIP-848 has no sync":    {mayBeRace(withFacts(session, txt("protocol", "consumer"))), false},
		"the process has exited": {mayBeRace(withFacts(session, txt("same_process", "no"))), false},
	} {
		t.Run(name, func(t *testing.T) {
			set := defaultSet(t)

			question := set.Steps(c.diagnosis)[0]
			isOffered := slices.Contains(question.Choices, signSyncRejected.toChoice())
			if isOffered != c.isOffered || strings.Contains(question.Text, "SyncGroup failed") != c.isOffered {
				t.Fatalf("%s offers %v: %s", question.ID, question.Choices, question.Text)
			}
			if !isOffered {
				return
			}

			ids := collectIDs(chooseSign(t, set, c.diagnosis, signSyncRejected).Steps)
			if !slices.Contains(ids, "warm-up-first") || slices.Contains(ids, restartQuestionID) {
				t.Errorf("the steps are %v", ids)
			}
		})
	}
}

func TestTheLogQuestionHasTheCommandForAKnownPod(t *testing.T) {
	const logs = "kubectl logs --namespace shop mail-0 --all-containers --timestamps --since-time="

	lostAt := when("dropped_at", time.Date(2026, 3, 4, 3, 10, 20, 0, time.UTC))
	lost := diag(diagnose.SessionTimeout, diagnose.Likely, "group mail", txt("who", "mail"), txt("poll_timeout_open", "yes"), lostAt)
	inPod := withFacts(lost, txt("namespace", "shop"), txt("pod", "mail-0"))

	for name, c := range map[string]struct {
		diagnosis diagnose.Diagnosis
		want      string
	}{
		"a pod that runs on": {inPod, logs + "2026-03-04T03:07:00Z"},
		"a long session":     {withFacts(inPod, secondsFact("session_timeout_seconds", 600)), logs + "2026-03-04T02:58:00Z"},
		"a restarted container": {
			withFacts(inPod, txt("ended", "it was restarted"), txt("end_reason", "Error")),
			logs + "2026-03-04T03:07:00Z --previous --ignore-errors",
		},
		"a pod that is gone": {withFacts(inPod, txt("ended", "it is gone")), ""},
		"no pod":             {lost, ""},
		"a hostile name":     {withFacts(lost, txt("namespace", "shop"), txt("pod", "a\nrm -r x")), ""},
	} {
		question := defaultSet(t).Steps(c.diagnosis)[0]
		if question.ID != logQuestionID || question.View.Command != c.want {
			t.Errorf("%s: %s has %q, want %q", name, question.ID, question.View.Command, c.want)
		}
	}
}

func TestEvidenceLeavesNothingToAsk(t *testing.T) {
	open := txt("poll_timeout_open", "yes")
	noLine := txt("poll_timeout_not_logged", "yes")
	pollLine := txt("poll_timeout_logged", "yes")
	session := func(facts ...diagnose.Fact) diagnose.Diagnosis {
		return evicted(diagnose.SessionTimeout, diagnose.Likely, facts...)
	}

	certain := evicted(diagnose.PollInterval, diagnose.Confirmed)
	certain.Findings[0].Alternatives = nil

	for name, c := range map[string]struct {
		diagnosis diagnose.Diagnosis
		first     string
	}{
		"garbage collection":     {session(open, txt("reason", "gc"), secondsFact("gc_seconds", 80)), "long-collections"},
		"a process that lived":   {session(txt("same_process", "yes")), "find-the-pause"},
		"a certain poll timeout": {certain, "find-the-blocked-call"},
		"a logged poll timeout":  {session(open, pollLine), "find-the-blocked-call"},
		"a log without one":      {session(open, noLine), restartQuestionID},
		"both timeouts":          {lostUnseen(open, pollLine, txt("session_timeout_logged", "yes")), "find-the-pause"},
		"a logged restart":       {lostUnseen(open, noLine, txt("process_log", "restarted")), "end-the-crashes"},
		"logged failures":        {lostUnseen(open, noLine, txt("process_in_log", "ran")), "look-at-the-network"},
		"a logged gap":           {lostUnseen(open, noLine, secondsFact("log_gap_seconds", 70)), "find-the-pause"},
		"a log against a guess":  {evicted(diagnose.PollInterval, diagnose.Likely, noLine, txt("process_in_log", "froze")), "find-the-pause"},
	} {
		if ids := listStepIDs(t, c.diagnosis); ids[0] != c.first || slices.Contains(ids, logQuestionID) {
			t.Errorf("%s: the steps are %v", name, ids)
		}
	}
}

func TestAnswersToTheFormerStepsGoOn(t *testing.T) {
	open := txt("poll_timeout_open", "yes")
	undecided := lostUnseen(open, txt("came_back", "yes"))
	session := evicted(diagnose.SessionTimeout, diagnose.Likely, open)
	away := withFacts(session, secondsFact("away_seconds", 90))

	for _, c := range []struct {
		diagnosis diagnose.Diagnosis
		given     answers
		want      string
	}{
		{undecided, answers{formerPollCheckID: diagnose.Yes}, "find-the-blocked-call"},
		{undecided, answers{formerPollCheckID: diagnose.No}, logQuestionID},
		{undecided, answers{formerPollCheckID: diagnose.Unknown}, withoutLogID},
		{session, answers{formerPollCheckID: diagnose.No, restartQuestionID: diagnose.Yes}, "end-the-crashes"},
		{session, answers{formerPollCheckID: diagnose.No, restartQuestionID: diagnose.No}, "find-the-pause"},
		{session, answers{formerPollCheckID: diagnose.Unknown, restartQuestionID: diagnose.Yes}, "end-the-crashes"},
		{away, answers{formerPollCheckID: diagnose.No, processQuestionID: diagnose.Yes}, "dump-the-process"},
		{away, answers{formerPollCheckID: diagnose.No, processQuestionID: diagnose.No}, "start-the-process"},
	} {
		step := findStepAfterAnswers(t, c.diagnosis, c.given)
		if step.ID != c.want || slices.Contains(step.Choices, signPollTimeout.toChoice()) {
			t.Errorf("%s after %v: %s with %v, want %s", c.diagnosis.Primary().Class, c.given, step.ID, step.Choices, c.want)
		}
	}
}

func TestAUsersStepFollowsAChoice(t *testing.T) {
	set := loadOverlay(t, `extends: undecided
steps:
  - id: tell-the-team
    title: Tell the team
    safety: look
    text: Write to them.`+ownVerify)

	view := chooseSign(t, set, lostUnseen(txt("poll_timeout_open", "yes")), signRestart)
	if ids := collectIDs(view.Steps); !slices.Equal(ids, []string{logQuestionID, "end-the-crashes", "tell-the-team"}) {
		t.Errorf("the steps are %v", ids)
	}
}

func TestEveryChoiceOfTheCorpusLeadsToAStep(t *testing.T) {
	set := defaultSet(t)
	checked := 0

	for name, diagnosis := range corpus(t) {
		steps := set.Steps(diagnosis)
		if len(steps) == 0 || steps[0].ID != logQuestionID {
			continue
		}

		for _, sign := range readLogAnswer(factsOf(diagnosis), diagnosis.Primary(), nil).possible {
			checked++
			following := chooseSign(t, set, diagnosis, sign).Steps[1:]

			hasFix := slices.ContainsFunc(following[:min(2, len(following))], richtext.Step.MayFix)
			if following[0].ID == afterLastQuestionID || (sign == signPollTimeout && !hasFix) {
				t.Errorf("%s: %s leads to %v", name, sign, collectIDs(following))
			}

			for _, step := range following {
				if worked, err := set.Worked(step.Playbook, step.ID, diagnosis); worked || err != nil {
					t.Errorf("%s: nothing has changed, and %s has worked: %t, %v", name, step.ID, worked, err)
				}
			}
		}
	}

	if checked == 0 {
		t.Error("no case has the question")
	}
}

func TestTheStepsAboutChangesHaveAllTheirWords(t *testing.T) {
	phrases := listChangePhrases(diagnose.Change{})

	for name, words := range loadInsertedSteps().byChange {
		for _, text := range []template{words.title, words.tells, words.text} {
			if len(text.fillPhrases(phrases)) == 0 {
				t.Errorf("%s lacks a text, or one of %v", name, text.names())
			}
		}
	}
}

func TestAnswersThatShareALookLeadOnToItsFix(t *testing.T) {
	d := evicted(diagnose.JoinSyncRace, diagnose.Likely, txt("poll_timeout_open", "yes"))
	d.Findings[0].Facts = slices.DeleteFunc(d.Findings[0].Facts, func(fact diagnose.Fact) bool { return fact.Name == "joined_at" })

	answer := show(wording.Answer(defaultSet(t).Fill(wording.View{Diagnosis: &d}, nil)))

	requireInOrder(t, answer, "If poll timeout:", "Otherwise:", "after its JoinGroup", "If yes:", "startup work before subscribe()", "If no:")
}

// In the first recording the process is known to have lived. In the second, a member returned after more than 3 minutes.
func TestAnUndecidedLossAsksBeforeItLengthensTheSession(t *testing.T) {
	for name, wantMS := range map[string]string{"slow-assignor.1": "45000", "drain-buffer-b.1": "90000"} {
		d := recordedEviction{evidence: recordings + "labelled/" + name}.diagnose(t)

		if got := listStepIDs(t, d); got[0] != logQuestionID || slices.Contains(got, "longer-session") {
			t.Errorf("%s: without an answer, the steps are %v", name, got)
		}

		afterGap := chooseSign(t, defaultSet(t), d, signGap).Steps
		stopgap := afterGap[slices.Index(collectIDs(afterGap), "longer-session")].View

		if !strings.Contains(stopgap.Diff, wantMS) || !strings.HasPrefix(stopgap.Tells.String(), guessedTimeout) {
			t.Errorf("%s: after a gap: %s\n%s", name, stopgap.Tells, stopgap.Diff)
		}
	}
}
