package playbooks

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

type answers = map[string]diagnose.Answer

// answerStep returns the view after an answer to one step, with the steps before that one done.
func answerStep(t *testing.T, set *Set, d diagnose.Diagnosis, id string, answer diagnose.Answer) wording.View {
	t.Helper()

	steps := set.Steps(d)
	i := slices.Index(collectIDs(steps), id)
	if i < 0 || steps[i].Question == nil {
		t.Fatalf("%s asks nothing among %v", id, collectIDs(steps))
	}

	return set.Fill(wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: answers{id: answer}}}, collectIDs(steps[:i+1]))
}

func countFact(name string, n float64) diagnose.Fact { return diagnose.FactCount(name, n) }

func withRates(writesRose, readsFell, committing string) diagnose.Diagnosis {
	return diag(diagnose.LagStableGroup, diagnose.Confirmed, "group mail",
		txt("writes_rose", writesRose), txt("reads_fell", readsFell), txt("committing", committing), txt("by_partition", "yes"),
		countFact("members", 2), countFact("partitions", 12), when("rates_changed_at", at), secondsFact("span_seconds", 300),
		countFact("produce_per_second", 30), countFact("consume_per_second", 20))
}

func crashing(skippable string) diagnose.Diagnosis {
	return diag(diagnose.CrashLoop, diagnose.Confirmed, "group mail",
		txt("client", "mail-0"), when("last", at), txt("partition", "mail-3"), txt("topic", "mail"),
		countFact("number", 3), countFact("offset", 17), txt("skippable", skippable), countFact("malformed_count", 3))
}

func evicted(class diagnose.Class, confidence diagnose.Confidence, facts ...diagnose.Fact) diagnose.Diagnosis {
	d := diag(class, confidence, "group mail",
		txt("who", "mail-0"), txt("member", "mail-0-1"), txt("host", "10.0.0.7"),
		when("dropped_at", at), when("polled_at", at), when("joined_at", at),
		secondsFact("rebalance_timeout_seconds", 300), countFact("members", 1))
	d.Findings[0].Alternatives = []diagnose.Alternative{{Class: diagnose.ProcessGone}}

	return withFacts(d, facts...)
}

func crowded(class diagnose.Class, confidence diagnose.Confidence, consumers float64) diagnose.Diagnosis {
	d := diag(class, confidence, "broker 5",
		countFact("demand_consumers", consumers), countFact("demand_followers", 2), countFact("slots", 1000),
		countFact("capacity", 1000), countFact("sessions", 1000), countFact("cached_partitions", 5000))
	d.Findings[0].Decides = "whether several brokers advertise one address"
	d.Findings[0].Alternatives = []diagnose.Alternative{{Class: diagnose.MisroutedSessions}}

	return d
}

func fromLogAlone(class diagnose.Class) diagnose.Diagnosis {
	d := diag(class, diagnose.Likely, "broker 5")
	d.Findings[0].Basis = diagnose.BasisLogs

	return d
}

// branching is a question, and the step that follows each answer.
type branching struct {
	diagnosis         diagnose.Diagnosis
	step              string
	yes, no, cantTell string
}

func listBranchings() []branching {
	blocked := evicted(diagnose.PollInterval, diagnose.Confirmed, txt("batches", "small"))
	stopped := evicted(diagnose.PollInterval, diagnose.Confirmed, txt("batches", "small"))
	stopped.Findings[0].Urgency = diagnose.ActNow
	atOneOffset := evicted(diagnose.PollInterval, diagnose.Confirmed,
		txt("partition", "mail-3"), txt("topic", "mail"), countFact("number", 3), countFact("offset", 108), txt("skippable", "no"))

	returned := func(class diagnose.Class, facts ...diagnose.Fact) diagnose.Diagnosis {
		d := evicted(class, diagnose.Likely, secondsFact("session_timeout_seconds", 45), secondsFact("longest_silence_seconds", 60))

		return withFacts(d, facts...)
	}

	const confirmed, likely = diagnose.Confirmed, diagnose.Likely

	return []branching{
		{withRates("no", "yes", "yes"), "find-the-slow-call", "fix-the-dependency", "add-consumers", "add-consumers-on-trial"},
		{withRates("yes", "yes", "yes"), "find-the-overload", "slow-the-producers", "add-consumers", "add-consumers-on-trial"},
		{withRates("yes", "no", "yes"), "find-the-producer", "add-consumers", "stop-the-extra-writes", "add-consumers"},
		{withRates("no", "no", "no"), "stuck-consumers", "fix-the-dependency", "restart-the-stuck-consumers", afterLastQuestionID},

		{crashing("yes"), "read-its-last-lines", "read-the-record", "fix-what-stops-it", "read-the-record"},
		{crashing("no"), "find-the-record", "handle-the-record", "fix-the-common-error", afterLastQuestionID},

		{stopped, "check-what-they-call", "fix-the-dependency", "find-the-blocked-call", "find-the-blocked-call"},
		{
			evicted(diagnose.PollInterval, confirmed, txt("reason", "shared-service"), txt("batches", "full"), txt("stopped_together", "yes")),
			"check-what-they-share", "fix-the-dependency", "find-the-blocked-call", "find-the-blocked-call",
		},
		{blocked, "find-the-blocked-call", "limit-the-call", "one-slow-record", "limit-the-call"},
		{evicted(diagnose.PollInterval, confirmed), "find-the-blocked-call", "limit-the-call", "one-slow-record", "try-smaller-batches"},
		{atOneOffset, "look-for-a-failing-record", "read-the-record", "find-the-blocked-call", "find-the-blocked-call"},
		{evictedWithBacklog(), "rule-out-a-hang", "limit-the-call", "more-time", "more-time"},

		{
			evicted(diagnose.SessionTimeout, likely, secondsFact("away_seconds", 90)),
			"find-the-process", "dump-the-process", "start-the-process", "find-the-pause",
		},
		{returned(diagnose.SessionTimeout), restartQuestion, "end-the-crashes", "find-the-pause", "find-the-pause"},
		{returned(diagnose.SessionTimeout, txt("instance_id", "a")), restartQuestion, "outlast-the-restart", "find-the-pause", "find-the-pause"},
		{
			returned(diagnose.SessionTimeout, txt("library", "kafkajs")),
			restartQuestion, "end-the-crashes", "outlast-the-handler", "unblock-the-heartbeats",
		},
		{withLibrary(pausesAgainAndAgain(), diagnose.LibraryJava), "read-the-client-log", "end-the-pauses", "look-at-the-network", afterLastQuestionID},
		{evicted(diagnose.ProcessGone, likely), "ask-about-a-deploy", "close-on-sigterm", "fix-what-ended-it", "fix-what-ended-it"},
		{evicted(diagnose.ProcessReplaced, likely, countFact("lost_members", 1)), "ask-the-platform", "close-in-time", "end-the-crashes", "end-the-crashes"},
		{returned(diagnose.Undecided), restartQuestion, "end-the-crashes", "longer-session", "make-it-visible"},

		{
			diag(diagnose.JoinSyncRace, likely, "group mail", txt("who", "mail-0")),
			"look-at-the-newcomer", "warm-up-first", "look-for-a-pause", "warm-up-first",
		},
		{returned(diagnose.JoinSyncRace, secondsFact("delta_seconds", 50)), restartQuestion, "end-the-crashes", "look-for-a-pause", "look-for-a-pause"},
		{returned(diagnose.SickLeader), "look-at-the-leader", "end-the-crashes", "outlast-the-stall", "cheaper-assignment"},
		{returned(diagnose.RebalanceTimeout), restartQuestion, "dump-its-threads", "more-time-to-rejoin", "dump-its-threads"},
		{
			returned(diagnose.RebalanceTimeout, secondsFact("rebalance_timeout_seconds", 30)),
			"read-the-heartbeat-interval", "hear-of-it-sooner", restartQuestion, restartQuestion,
		},
		{evicted(diagnose.RebalanceTimeout, likely), "dump-its-threads", "shorten-the-batch", "short-callback", "short-callback"},

		{
			diag(diagnose.RebalanceStorm, likely, "group mail", txt("changed", "restarts")),
			"find-what-stops-them", "relax-the-probe", "fix-what-ends-them", "fix-what-ends-them",
		},

		{fromLogAlone(diagnose.CacheThrash), "compare-with-the-slots", "who-needs-sessions", "fix-the-other-cause", "who-needs-sessions"},
		{crowded(diagnose.CacheThrash, diagnose.Open, 900), "tell-them-apart", "fix-the-other-cause", "raise-slots", "raise-slots"},
		{crowded(diagnose.CacheThrash, confirmed, 9000), "ask-the-platform", "raise-slots", "spread-the-sessions", "raise-slots"},
		{fromLogAlone(diagnose.CacheSaturated), "compare-with-the-slots", "who-needs-sessions", "compare-the-other-brokers", "who-needs-sessions"},
		{crowded(diagnose.CacheSaturated, confirmed, 9000), "ask-the-platform", "raise-slots", "spread-the-sessions", "raise-slots"},
	}
}

func TestEachAnswerLeadsToItsStep(t *testing.T) {
	set := defaultSet(t)

	for _, c := range listBranchings() {
		t.Run(string(c.diagnosis.Primary().Class)+"/"+c.step, func(t *testing.T) {
			for answer, want := range map[diagnose.Answer]string{diagnose.Yes: c.yes, diagnose.No: c.no, diagnose.Unknown: c.cantTell} {
				v := answerStep(t, set, c.diagnosis, c.step, answer)

				got := ""
				if v.Step != nil {
					got = v.Step.ID
				}

				if got != want {
					t.Errorf("%s leads to %q, want %q: %v", answerWords[answer], got, want, collectIDs(v.Steps))
				}

				if !slices.Contains(collectIDs(v.Steps), c.step) {
					t.Errorf("%s hides its own question", answerWords[answer])
				}
			}

			unanswered := collectIDs(set.Steps(c.diagnosis))
			if got := collectIDs(answerStep(t, set, c.diagnosis, c.step, diagnose.Unknown).Steps); !slices.Equal(got, unanswered) {
				t.Errorf("can't tell gives %v, and no answer %v", got, unanswered)
			}
		})
	}
}

func TestEveryQuestionHasItsBranchesTested(t *testing.T) {
	tested := listBranchings()

	for _, book := range defaultSet(t).List() {
		if book.Class == diagnose.PollIntervalStatic {
			continue // it has the steps of poll-interval
		}

		for _, def := range book.Steps {
			isIt := func(c branching) bool { return c.step == def.ID && c.diagnosis.Primary().Class == book.Class }
			isAskedWithChoices := book.Class == diagnose.PollInterval && def.ID == confirmPollID

			if def.Asks != nil && !isAskedWithChoices && !slices.ContainsFunc(tested, isIt) {
				t.Errorf("%s: %s", book.Class, def.ID)
			}
		}
	}
}

// The rates' change leaves the window after a while, and the step that asked goes with it.
func TestASlowDependencyIsNeverScaledUp(t *testing.T) {
	slow := wording.Situation{Answers: answers{"find-the-slow-call": diagnose.Yes}}

	for _, d := range []diagnose.Diagnosis{withRates("no", "yes", "yes"), withRates("yes", "yes", "yes"), withRates("no", "no", "yes")} {
		steps := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: slow}, nil).Steps

		last := steps[len(steps)-1]
		if last.ID != "fix-the-dependency" || last.View.Avoid.String() != "Don't add consumers." {
			t.Errorf("the steps are %v", collectIDs(steps))
		}

		for _, step := range steps {
			if strings.Contains(strings.ToLower(step.Title), "scale") || step.ID == "find-the-overload" {
				t.Errorf("%s: %s", step.ID, step.Title)
			}
		}
	}
}

func TestAnAnswerJustifiesNoSkip(t *testing.T) {
	d := crashing("no")
	sure := wording.Situation{Answers: answers{"read-its-last-lines": diagnose.Yes, "find-the-record": diagnose.Yes}}

	for _, step := range defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: sure}, nil).Steps {
		if strings.Contains(step.View.Command, "--reset-offsets") {
			t.Errorf("%s: %s", step.ID, step.View.Command)
		}
	}
}

func TestTheLogDecidesOnALongerSession(t *testing.T) {
	d := withFacts(withLibrary(livedThroughPause(), diagnose.LibraryJava), txt("poll_timeout_open", "yes"), secondsFact("longest_silence_seconds", 60))

	for sign, want := range map[logSign]string{signPollTimeout: "", signGap: "If the pauses go on", signUnknown: "Unless its log shows a poll timeout"} {
		got := ""
		for _, step := range defaultSet(t).listSteps(d, wording.Situation{Answers: answers{sign.toChoice().ID: diagnose.Yes}}) {
			if advisedSession.MatchString(step.Title) {
				got, _, _ = strings.Cut(step.Title, ",")
			}
		}

		if got != want {
			t.Errorf("%s: the longer session begins with %q, want %q", sign, got, want)
		}
	}

	if _, err := defaultSet(t).Worked(diagnose.SessionTimeout, "shorten-the-polls", d); err != nil {
		t.Error(err)
	}
}

func TestVariantsAskToo(t *testing.T) {
	set := defaultSet(t)

	for _, library := range diagnose.Libraries() {
		for _, protocol := range []string{"classic", "consumer"} {
			d := evicted(diagnose.SessionTimeout, diagnose.Likely, txt("library", string(library)), txt("protocol", protocol))
			answerStep(t, set, d, restartQuestion, diagnose.Yes)
		}
	}

	inBackground := evicted(diagnose.RebalanceTimeout, diagnose.Likely, txt("library", "franz-go"))
	if step, _ := set.Next(inBackground, nil); step.ID != "dump-its-threads" || step.Question != nil {
		t.Errorf("%s asks %v", step.ID, step.Question)
	}
}

func TestFactsOutrankAnAnswer(t *testing.T) {
	d := evicted(diagnose.PollInterval, diagnose.Likely, txt("poll_timeout_logged", "yes"))
	mistaken := wording.Situation{Answers: answers{"tell-them-apart": diagnose.No}}

	if v := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: mistaken}, nil); slices.Contains(collectIDs(v.Steps), "look-for-another-reason") {
		t.Errorf("the steps are %v", collectIDs(v.Steps))
	}
}

func TestNoStepSearchesForAPastedLine(t *testing.T) {
	t.Parallel()

	files, _ := filepath.Glob(matrixPlay + "*/client.log.gz")
	searched := 0

	for _, file := range files {
		pair := filepath.Dir(file)
		log := strings.ToLower(readZipped(t, file))
		d := recordedEviction{evidence: pair + "/restricted", log: file}.diagnose(t)
		facts := factsOf(d)

		for _, line := range []string{facts["poll_timeout_line"].Text, facts["session_timeout_line"].Text} {
			if !strings.Contains(log, strings.ToLower(line)) {
				continue
			}

			searched++
			for _, step := range defaultSet(t).Steps(d) {
				searches := strings.HasPrefix(step.Title, "Search") && strings.Contains(step.Title, "for "+line)
				if searches || strings.Contains(step.View.Tells.String(), "log "+line) {
					t.Errorf("%s, %s: %s", filepath.Base(pair), step.Playbook, step.Title)
				}
			}
		}
	}

	if searched < 5 {
		t.Errorf("only %d logs have such a line", searched)
	}
}

func readZipped(t *testing.T, file string) string {
	t.Helper()

	content, err := os.ReadFile(file)
	if err == nil {
		content, err = evidencefile.Unzip(content)
	}
	if err != nil {
		t.Fatal(err)
	}

	return string(content)
}

func TestALogShowsWhetherTheProcessRan(t *testing.T) {
	for shown, want := range map[string]string{"froze": "find-the-pause", "ran": "look-at-the-network"} {
		d := evicted(diagnose.SessionTimeout, diagnose.Likely, txt("session_timeout_logged", "yes"), txt("process_in_log", shown))

		if step, _ := defaultSet(t).Next(d, nil); step.ID != want {
			t.Errorf("%s: %s, want %s", shown, step.ID, want)
		}
	}
}

func TestAPastedCrashNamesItsRecord(t *testing.T) {
	evidence := readEvidenceFile(t, recordings+"slow-restore.json.gz")
	facts := factsOf(rules.Classify(evidence, diagnose.DefaultLimits()))
	partition, committed := facts["partition"].Text, int(facts["offset"].Number)

	const exception = "org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing key/value"
	nameRecord := func(partition string, offset int) string {
		return fmt.Sprintf("%s for partition %s at offset %d. If needed, please seek past the record to continue consumption.\n", exception, partition, offset)
	}

	for name, c := range map[string]struct {
		line, first string
		last        string
	}{
		"the committed offset": {nameRecord(partition, committed), "read-the-record", "handle-the-record"},
		"a later one":          {nameRecord(partition, committed+1), "read-the-logged-record", "handle-the-later-record"},
		"another partition":    {nameRecord("other-"+partition, committed), logQuestionID, "unblock-the-heartbeats"},
		"no offset":            {exception + "\n", "read-the-record", afterLastQuestionID},
	} {
		file := filepath.Join(t.TempDir(), "client.log")
		if err := os.WriteFile(file, []byte(c.line), 0o600); err != nil {
			t.Fatal(err)
		}

		d := rules.Classify(givenlogtest.Attach(t, evidence, file), diagnose.DefaultLimits())
		if ids := listStepIDs(t, d); ids[0] != c.first || ids[len(ids)-1] != c.last {
			t.Errorf("%s: %s: %v", name, d.Primary().Class, ids)
		}
	}
}

func TestRunbooksShowTheBranches(t *testing.T) {
	set := defaultSet(t)
	d := withRates("no", "yes", "yes")

	general, _ := set.Runbook(diagnose.LagStableGroup)
	answered, _ := set.IncidentRunbook(answerStep(t, set, d, "find-the-slow-call", diagnose.Yes), []string{"find-the-slow-call"})

	for text, wanted := range map[string][]string{
		show(general.Message(at)):  {"Is the database or service slow?", "If the database or service is slow", "you can't tell whether"},
		showIncidentRunbook(t, d):  {"Is the database or service slow?", "*If yes:* Call the owner", "*If no:* Scale group `mail` up to 4"},
		show(answered.Message(at)): {"Yes: the database or service is slow.", "Call the owner"},
	} {
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in:\n%s", want, text)
			}
		}
	}
}

const askingBook = `class: poll-interval
meaning: m
impact: i
steps:
  - id: look
    title: Check the database
    safety: look
    asks: {name: slow, question: "Is the database of {group} slow?", yes: "the database of {group} is slow", no: it is quick}
    text: Open the dashboard.` + ownVerify + `  - id: call
    title: Call its owner
    safety: look
    when: slow == "yes"
    text: They know.` + ownVerify

func TestAUsersPlaybookAsks(t *testing.T) {
	v := answerStep(t, loadOverlay(t, askingBook), evicted(diagnose.PollInterval, diagnose.Confirmed), "look", diagnose.Yes)

	want := richtext.Question{Text: "Is the database of mail slow?", Yes: "the database of mail is slow", No: "it is quick"}
	if got := *v.Steps[0].Question; got != want || v.Step.ID != "call" {
		t.Errorf("%+v, then %s", got, v.Step.ID)
	}

	if problems := lintOne(t, askingBook); len(problems) > 0 {
		t.Error(problems)
	}
}

func TestLintExplainsAFaultyQuestion(t *testing.T) {
	for _, c := range []struct{ right, wrong, want string }{
		{`slow == "yes"`, `slow == "Yes"`, `the answer slow is never "Yes"`},
		{`when: slow == "yes"`, `unless: slo == "yes"`, "unknown name slo"},
		{`when: slow == "yes"`, `when: members > 0`, "no step goes by the answer"},
		{"    asks:", "    unless: slow == \"no\"\n    asks:", "which no earlier step asks for"},
		{"name: slow,", "name: Slow,", "needs a name of small letters"},
		{"name: slow,", "name: members,", "taken by a fact"},
		{"name: slow,", `name: slow, yes_when: 'slow == "yes"',`, "unknown name slow"},
		{"{group} slow?", "{grop} slow?", "has no fact grop"},
		{"{group} slow?", "{group} slow", "must end in a question mark"},
		{", no: it is quick", "", "say for the postmortem"},
	} {
		problems := Problems(lintOne(t, strings.Replace(askingBook, c.right, c.wrong, 1)))
		if !strings.Contains(problems.Error(), c.want) {
			t.Errorf("%q: %q, want %q", c.wrong, problems.Error(), c.want)
		}
	}
}

func TestAPlaybookWithoutQuestionsIgnoresAnswers(t *testing.T) {
	set := loadOverlay(t, `class: lag-stable-group
meaning: m
impact: i
steps:
  - id: find-the-slow-call
    title: Check the database or service that the consumers call
    safety: look
    text: Look.`+ownVerify+`  - id: add-consumers
    title: Scale up
    safety: change-client
    text: Do.`+ownVerify)

	d := withRates("no", "yes", "yes")
	v := set.Fill(wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: answers{"find-the-slow-call": diagnose.Yes}}}, []string{"find-the-slow-call"})

	if v.Steps[0].Question != nil || v.Step.ID != "add-consumers" {
		t.Errorf("%+v, then %s", v.Steps[0].Question, v.Step.ID)
	}
}
