package playbooks

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

const branchedPlaybook = `
class: session-timeout
meaning: Its heartbeats stopped.
impact: The group rebalances.
runbook:
  example: {longer_ms: 60000, host: app-1}
avoid: {remedy: raise session.timeout.ms, text: Don't raise the session., why: It hides crashes.}
verify: {read: The members., shows: Nobody is evicted., wait: 30m}
decide_by: confidence
branches:
  - id: confirmed
    if: it paused
    then: goes-on
    steps:
      - id: end-the-pause
        title: End the pause
        text: Read the GC log.
        safety: change-client
        diff: |-
          - cache.load(**everything)
          + cache.load(page)
      - {id: add-memory, if: it swaps, when: has(host), title: Add memory, text: Swap is slow., safety: restart}
  - id: likely
    if: you can't tell
    steps:
      - id: find-a-gap
        was: [read-the-log]
        title: Read its log
        text: Look at the times.
        safety: look
        asks: {name: gap, question: "Is there a gap?", yes: it paused, no: it ran, if_yes: confirmed}
      - {id: check-the-network, title: Check the network, text: Look for drops., safety: look, avoid: {}}
  - id: goes-on
    if: that isn't enough
    steps:
      - id: longer
        title: Allow longer pauses
        text: A crash is noticed later.
        safety: change-client
        remedy: raise session.timeout.ms
        compute:
          - {name: longer_ms, expr: "60000", unit: ms, show: "{longer_ms}"}
          - name: before_ms
            when: has(session_timeout_seconds)
            expr: session_timeout_seconds * 1000
            unit: ms
            show: "{session_timeout_seconds} is {before_ms}"
        diff: |-
          - session.timeout.ms={before_ms}  # today
          + session.timeout.ms={longer_ms}
        libraries:
          - {for: [kafka-python], tells: Restart it.}
          - {for: [kafkajs], diff: none}
`

func loadBranched(t *testing.T, replacements ...string) *Set {
	t.Helper()

	source := strings.NewReplacer(replacements...).Replace(branchedPlaybook)
	set, err := Load(fstest.MapFS{"own.yaml": {Data: []byte(source)}})
	if err != nil {
		t.Fatal(err)
	}

	return set
}

func diagnoseLostSession(confidence diagnose.Confidence, facts ...diagnose.Fact) *diagnose.Diagnosis {
	finding := diagnose.Finding{
		Class: diagnose.SessionTimeout, Subject: "group orders", Confidence: confidence, Urgency: diagnose.ActNow, Facts: facts,
	}

	return &diagnose.Diagnosis{Findings: []diagnose.Finding{finding}}
}

func TestStepsFollowThePathThatWasTaken(t *testing.T) {
	type answers = map[string]diagnose.Answer
	set := loadBranched(t)

	for _, test := range []struct {
		name       string
		confidence diagnose.Confidence
		answers    answers
		want       string
	}{
		{"the fact decides", diagnose.Likely, nil, "find-a-gap check-the-network"},
		{"no branch has its value", diagnose.Open, nil, "end-the-pause longer"},
		{"yes leaves", diagnose.Likely, answers{"find-a-gap": diagnose.Yes}, "find-a-gap end-the-pause longer"},
		{"no goes on", diagnose.Likely, answers{"find-a-gap": diagnose.No}, "find-a-gap check-the-network"},
		{"an earlier id", diagnose.Likely, answers{"read-the-log": diagnose.Yes}, "find-a-gap end-the-pause longer"},
	} {
		view := set.Fill(wording.View{Diagnosis: diagnoseLostSession(test.confidence), Situation: wording.Situation{Answers: test.answers}}, nil)
		if got := strings.Join(collectIDs(view.Steps), " "); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}

func TestAStepStaysDoneUnderItsEarlierID(t *testing.T) {
	set := loadBranched(t)
	diagnosis := *diagnoseLostSession(diagnose.Likely)

	if next, _ := set.Next(diagnosis, []string{"read-the-log"}); next.ID != "check-the-network" {
		t.Errorf("next is %s", next.ID)
	}
	if _, err := set.Worked(diagnose.SessionTimeout, "read-the-log", diagnosis); err != nil {
		t.Error(err)
	}
}

func TestTheFilesWarningSparesStepsThatContradictOrRefuseIt(t *testing.T) {
	book, _ := loadBranched(t).Show(diagnose.SessionTimeout)

	for _, def := range book.Steps {
		isSpared := def.ID == "longer" || def.ID == "check-the-network"
		if isSpared != (def.Avoid == nil) {
			t.Errorf("%s warns of %v", def.ID, def.Avoid)
		}
	}
}

func TestADiffIsInTheClientsWords(t *testing.T) {
	set := loadBranched(t)
	session := diagnose.Fact{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Number: 10}
	pollLimit := diagnose.Fact{Name: "poll_limit_seconds", Unit: diagnose.UnitSeconds, Number: 20}

	for _, test := range []struct {
		library       string
		known         diagnose.Fact
		diff, command string
	}{
		{"java", session, "- session.timeout.ms=10000  # today\n+ session.timeout.ms=60000", "session.timeout.ms=60000"},
		{"kafkajs", session, "", ""},
		{
			"kafka-python", pollLimit,
			"+ session_timeout_ms=60000\n- max_poll_interval_ms=20000\n+ max_poll_interval_ms=80000",
			"session_timeout_ms=60000\nmax_poll_interval_ms=80000",
		},
		{
			"franz-go", session,
			"- kgo.SessionTimeout(10000 * time.Millisecond)  // today\n+ kgo.SessionTimeout(60000 * time.Millisecond)",
			"kgo.SessionTimeout(60000 * time.Millisecond)",
		},
	} {
		library := diagnose.Fact{Name: "library", Unit: diagnose.UnitText, Text: test.library}
		steps := set.Steps(*diagnoseLostSession(diagnose.Confirmed, library, test.known))
		code, setting := steps[0].View, steps[1].View

		if code.Diff != "- cache.load(**everything)\n+ cache.load(page)" || code.Command != "" {
			t.Errorf("%s: the code is %q, with the command %q", test.library, code.Diff, code.Command)
		}
		if setting.Diff != test.diff || setting.Command != test.command {
			t.Errorf("%s: the diff is %q, with the command %q", test.library, setting.Diff, setting.Command)
		}
		if !richtext.ContainsEveryLine(setting.Title, test.command) {
			t.Errorf("%s: the title %q can't stand alone", test.library, setting.Title)
		}
	}
}

func TestLintOfBranchesAndDiffs(t *testing.T) {
	t.Parallel()

	if problems := Lint(loadBranched(t), rules.Rules()); len(problems) > 0 {
		t.Fatal(Problems(problems))
	}

	for _, test := range []struct{ right, wrong, field, want string }{
		{"then: goes-on", "then: goes-no", "branches[0].then", `no branch "goes-no"`},
		{"then: goes-on", "then: likely", "branches[1].steps[0].asks.if_yes", "cycle"},
		{"id: likely", "id: confirmed", "branches[1].id", "appears twice"},
		{"decide_by: confidence", "decide_by: mood", "decide_by", "no fact mood"},
		{"was: [read-the-log]", "was: [longer]", "branches[1].steps[0].was[0]", "still has the id"},
		{"+ session.timeout.ms", "+ session.timeuot.ms", "branches[2].steps[0].diff", "not a Kafka setting"},
		{"={before_ms}", "={befor_ms}", "branches[2].steps[0].diff", "no fact befor_ms"},
		{"host: app-1", "hots: app-1", "runbook.example.hots", "no fact hots"},
	} {
		problems := Lint(loadBranched(t, test.right, test.wrong), rules.Rules())
		isWanted := func(p strictyaml.Problem) bool {
			return p.Field == test.field && strings.Contains(p.Message, test.want)
		}

		if !slices.ContainsFunc(problems, isWanted) {
			t.Errorf("%s: got %v", test.wrong, problems)
		}
	}
}

func TestTheCardNamesASettingOnlyInItsDiff(t *testing.T) {
	view := wording.View{Diagnosis: diagnoseLostSession(diagnose.Confirmed, txt("library", "java"), txt("protocol", "classic")), Phase: wording.PhaseFiring}
	view = loadBranched(t).Fill(view, []string{"end-the-pause"})

	for _, message := range []richtext.Message{wording.Card(view), wording.StepReply(view, wording.StepResult{Title: "End the pause"})} {
		text := show(message)
		if strings.Count(text, "session.timeout.ms") != 1 || !strings.Contains(text, "+ session.timeout.ms=60000") {
			t.Error(text)
		}
	}
}
