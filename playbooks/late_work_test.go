package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestOnlyALineOfThePollingThreadShowsThatTheWorkEnded(t *testing.T) {
	const (
		exceeded = "Application maximum poll interval (300000ms) exceeded by 214ms"
		maxPoll  = "%4|1796038812.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: " + exceeded +
			" (adjust max.poll.interval.ms for long-running message processing): leaving group\n"
		expired = "[Consumer clientId=consumer-mail-1, groupId=mail] consumer poll timeout has expired.\n"
		refused = "org.apache.kafka.clients.consumer.CommitFailedException: Offset commit cannot be completed since the consumer is not part of an active group\n"

		twice = "more-time max.poll.interval.ms=600000"
	)

	for name, c := range map[string]struct{ log, want string }{
		"Go's error":                 {"Consumer error: " + exceeded, twice},
		"the exception of .NET":      {"Confluent.Kafka.ConsumeException: " + exceeded, twice},
		"the error's own text":       {"Local: Maximum application poll interval (max.poll.interval.ms) exceeded", "more-time"},
		"its log, and its error":     {maxPoll + "Consumer error: " + exceeded, twice},
		"its log alone":              {maxPoll, "find-the-blocked-call"},
		"the same without its head":  {maxPoll[strings.Index(maxPoll, exceeded):], "find-the-blocked-call"},
		"Java's line alone":          {expired, "cap-the-batch max.poll.records=10"},
		"Java's line and its commit": {expired + refused, "one-slow-record max.poll.records=10"},
	} {
		if got := describeFirstStep(t, diagnoseLogText(t, c.log)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}

	if got := describeFirstStep(t, diagnoseLogFile(t, "max-poll-error")); got != twice {
		t.Errorf("Python's error: got %q", got)
	}
}

func TestTheAnswerThatItDidNotHangLeadsToMoreTime(t *testing.T) {
	set := defaultSet(t)
	checked := 0

	for name, d := range listQuestionedDiagnoses(t) {
		walkAnswers(set, wording.View{Diagnosis: &d}, nil, func(view wording.View, done []string) {
			if view.Step.ID != "find-the-blocked-call" && view.Step.ID != "rule-out-a-hang" {
				return
			}

			checked++
			next := set.listStepsAfter(*view.Step, possibleAnswer{id: view.Step.ID, answer: diagnose.No}, view, done)[0]
			isDown := view.Situation.Answers["check-what-they-call"] == diagnose.Yes

			if next.ID != "more-time" && next.ID != "one-slow-record" && !isDown {
				t.Errorf("%s, after %v: %s", name, done, next.ID)
			}
		})
	}

	if checked == 0 {
		t.Error("no diagnosis has that question")
	}
}

func TestSmallerBatchesAreFollowedByTheQuestionAboutAHang(t *testing.T) {
	d := recordedEviction{evidence: recordings + "surge"}.diagnose(t)

	if got := listStepIDs(t, d)[:3]; !slices.Equal(got, []string{"cap-the-batch", "rule-out-a-hang", "more-time"}) {
		t.Errorf("the steps begin with %v", got)
	}

	if got := collectIDs(answerStep(t, defaultSet(t), d, "rule-out-a-hang", diagnose.Yes).Steps); slices.Contains(got, "more-time") {
		t.Errorf("a hang gets %v", got)
	}
}

func TestALoggedDatabaseOutageLeads(t *testing.T) {
	d := diagnoseLogFile(t, "database-down")

	step, _ := defaultSet(t).Next(d, nil)
	if step.ID != "fix-what-its-log-names" || !strings.Contains(step.View.Tells.String(), "9 errors") {
		t.Errorf("%s: %s", step.ID, step.Text)
	}

	isOfPool := func(c diagnose.Citation) bool { return strings.Contains(c.Value, "Connection is not available") }
	if !slices.ContainsFunc(d.Primary().Citations, isOfPool) {
		t.Errorf("it cites %v", d.Primary().Citations)
	}
}

func TestOldOrSingleDatabaseErrorsDoNotLead(t *testing.T) {
	const (
		poolError = ".000Z ERROR HikariPool-1 - Connection is not available, request timed out after 30000ms.\n"
		expired   = "2026-11-30T11:05:00.000Z WARN [Consumer clientId=consumer-mail-1, groupId=mail] consumer poll timeout has expired.\n"
	)

	for _, before := range []string{
		"2026-11-30T11:04:00" + poolError,
		"2026-11-30T10:00:00" + poolError + "2026-11-30T10:00:30" + poolError,
	} {
		if got := describeFirstStep(t, diagnoseLogText(t, before+expired)); got != "cap-the-batch max.poll.records=10" {
			t.Errorf("%s: got %q", before, got)
		}
	}
}

func TestAConnectWorkerGetsItsOwnSetting(t *testing.T) {
	const line = "[2026-11-30 11:05:00,000] WARN [Worker clientId=connect-10.0.0.7:8083, groupId=pipes] worker poll timeout has expired. " +
		"The last known action being performed by the worker is : restarting task archive-0 and may contribute to the timeout."

	steps := defaultSet(t).Steps(diagnoseLogText(t, line))
	if len(steps) != 1 || !strings.Contains(steps[0].Text, "rebalance.timeout.ms") {
		t.Errorf("the steps are %v", collectIDs(steps))
	}
}

func TestADiffShowsOnlyOldValuesThatWereRead(t *testing.T) {
	for _, c := range []struct {
		recording recordedEviction
		want      string
	}{
		{
			recordedEviction{evidence: recordings + "sleep-15s"},
			"- max.poll.interval.ms=10000\n+ max.poll.interval.ms=60000\n+ max.poll.records=1",
		},
		{
			recordedEviction{evidence: recordings + "long-record-with-log"},
			"+ max_poll_interval_ms=660000  # if yours is longer, double that instead\n+ max_poll_records=1",
		},
	} {
		if got := requireStep(t, c.recording.diagnose(t), "one-slow-record").View.Diff; got != c.want {
			t.Errorf("%s: got\n%s", c.recording.evidence, got)
		}
	}

	logged := withFacts(pollBreach(), countFact("logged_batch_records", 400))
	if got := requireStep(t, logged, "cap-the-batch").View.Diff; got != "- max.poll.records=400\n+ max.poll.records=230" {
		t.Errorf("a logged size: got\n%s", got)
	}
}

func TestStepsNameOnlyThePossibleLibraries(t *testing.T) {
	possible := txt("possible_libraries", "java franz-go sarama")

	silent := evicted(diagnose.SessionTimeout, diagnose.Likely, possible,
		txt("same_process", "yes"), secondsFact("session_timeout_seconds", 45), secondsFact("longest_silence_seconds", 60))

	all := joinSteps(defaultSet(t).Steps(silent))
	if !strings.Contains(all, "# or kgo.SessionTimeout, Consumer.Group.Session.Timeout") {
		t.Errorf("the other names are missing:\n%s", all)
	}

	for _, excluded := range []string{"aiokafka", "kafkajs", "librdkafka", "session_timeout_ms"} {
		if strings.Contains(all, excluded) {
			t.Errorf("a step names %s:\n%s", excluded, all)
		}
	}

	late := evicted(diagnose.RebalanceTimeout, diagnose.Likely, possible, txt("assignor", "range"))
	if text := requireStep(t, late, "cooperative").Text; !strings.Contains(text, "one rolling restart") {
		t.Errorf("these libraries need no stop: %s", text)
	}
}

func TestAStoppedConsumersFixHasTheTeamsStepAndRestart(t *testing.T) {
	set := loadFolder(t, folderOf("extends: poll-interval\nsteps: [{"+newStep+"}]")).
		WithSite(Site{Commands: restartingWith("shopctl restart {group}")})

	steps := set.Steps(recordedEviction{evidence: recordings + "sleep-15s"}.diagnose(t))
	if steps[0].ID != "ours" || !strings.Contains(steps[1].View.Note.String(), "shopctl restart orders") {
		t.Errorf("the steps are %v, and the second has the note %q", collectIDs(steps), steps[1].View.Note)
	}

	// A restart alone is no remedy for a consumer that runs.
	running := requireStep(t, recordedEviction{evidence: recordings + "long-record-with-log"}.diagnose(t), "one-slow-record")
	if does := richtext.TraitsOf(&running).Does; len(does) != 2 {
		t.Errorf("its remedies are %v", does)
	}
}
