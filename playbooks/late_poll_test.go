package playbooks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

const (
	sleepRecording = recordings + "sleep-in-new-group"
	sleepLog       = recordings + "one-record-a-poll.log"
)

// describeFirstStep returns its id, and the settings or the command that it has people copy.
func describeFirstStep(t *testing.T, d diagnose.Diagnosis) string {
	t.Helper()

	step, found := defaultSet(t).Next(d, nil)
	if !found {
		t.Fatalf("%s has no step", d.Primary().Class)
	}

	return strings.Join(strings.Fields(step.ID+" "+step.View.Command), " ")
}

func TestARecordedPollTimeoutBeginsWithItsFix(t *testing.T) {
	cases := map[string]struct{ evidence, log, want string }{
		"each record takes 15 s of 10": {
			evidence: sleepRecording,
			want:     "one-slow-record max.poll.interval.ms=60000 max.poll.records=1",
		},
		"the same, and its log has one record a poll": {
			evidence: sleepRecording,
			log:      sleepLog,
			want:     "more-time max.poll.interval.ms=60000",
		},
		"a call takes 5 s of 3": {
			evidence: recordings + "poll-limit-below-session",
			want:     "one-slow-record max_poll_interval_ms=60000 max_poll_records=10",
		},
		"a static member's record is slow": {
			evidence: matrixPlay + "librdkafka-static-slow-record/full",
			want:     "find-the-blocked-call",
		},
		"the same, and its log shows a poll of 90 s": {
			evidence: matrixPlay + "librdkafka-static-slow-record/full",
			log:      matrixPlay + "librdkafka-static-slow-record/client.log.gz",
			want:     "more-time max.poll.interval.ms=180000",
		},
		"aiokafka needs 7 minutes for a record, and its limit is in no record": {
			evidence: recordings + "long-record-with-log",
			want:     "one-slow-record max_poll_interval_ms=660000 max_poll_records=1",
		},
		"librdkafka needs 6 minutes for a message, and returns with its member id": {
			evidence: recordings + "long-message",
			want:     "more-time max.poll.interval.ms=600000",
		},
		"a surge fills the batches": {
			evidence: recordings + "surge",
			want:     "cap-the-batch max.poll.records=10",
		},
		"consumers with another client id have a longer limit": {
			evidence: recordings + "limit-already-raised",
			want:     "wait-for-the-new-limit",
		},
		"a static member's batch is slow": {
			evidence: secondPlay + "java-static-slow-batch/full",
			want:     "cap-the-batch max.poll.records=10",
		},
		"a consumer hangs": {
			evidence: secondPlay + "java-hang/full",
			want:     "restart-the-last-consumer",
		},
		"a sink's flush hangs": {
			evidence: recordings + "sink-hangs",
			want:     `restart-the-task curl -sS -X POST "$CONNECT"/connectors/gamidariz/tasks/0/restart`,
		},
	}

	for name, c := range cases {
		d := recordedEviction{evidence: c.evidence, log: c.log}.diagnose(t)

		if got := describeFirstStep(t, d); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The young sink has committed too seldom to show its rhythm, so a minute of records looks like a backlog.
func TestAHungSinkGetsOnlyStepsForConnect(t *testing.T) {
	want := []string{"restart-the-task", "find-the-blocked-call", "limit-the-connectors-call", logQuestionID, withoutLogID}

	for _, name := range []string{"sink-hangs", "young-sink-hangs"} {
		d := recordedEviction{evidence: recordings + name}.diagnose(t)

		if got := listStepIDs(t, d); !slices.Equal(got, want) {
			t.Errorf("%s: the steps are %v", name, got)
		}
	}
}

func TestAConsumerThatExitedIsStartedAndNotDumped(t *testing.T) {
	steps := defaultSet(t).Steps(recordedEviction{evidence: sleepRecording, log: sleepLog}.diagnose(t))

	if !strings.Contains(steps[0].Title, "start the consumer again") {
		t.Errorf("the first step is %q", steps[0].Title)
	}

	for _, step := range steps {
		if strings.Contains(step.Title, "dump") {
			t.Errorf("a process that has exited gets %q", step.Title)
		}
	}
}

func TestALateRestartIsNoProcessingTime(t *testing.T) {
	for limitMS, want := range map[int32]string{
		10_000:  "one-slow-record max.poll.interval.ms=60000 max.poll.records=1",
		120_000: "wait-for-the-new-limit",
	} {
		evidence := readEvidenceFile(t, sleepRecording+".json.gz")
		group := &evidence.Groups[0]
		records := group.History.Records

		restart := records[len(records)-2]
		restart.Generation += 2
		restart.At = evidence.At.Add(-5 * time.Second)
		restart.StateAt = restart.At
		restart.Leader = "consumer-orders-1-5c1d7e52-8a10-4b6f-9d33-0f4e2a7b9c68"
		restart.Members = slices.Clone(restart.Members)
		restart.Members[0].ID = restart.Leader
		restart.Members[0].RebalanceTimeoutMS = limitMS

		group.History.Records = append(group.History.Records, restart)
		group.Snapshots = nil

		if got := describeFirstStep(t, rules.Classify(evidence, diagnose.DefaultLimits())); got != want {
			t.Errorf("restarted with %d ms: got %q, want %q", limitMS, got, want)
		}
	}
}

// The limit is 300 s in all of these.
func TestALatePollsFactsChooseItsFirstStep(t *testing.T) {
	type facts = []diagnose.Fact

	var (
		behind   = txt("batches", "full")
		backlog  = txt("reason", "backlog")
		keptUp   = txt("batches", "small")
		backSoon = secondsFact("return_seconds", 30)
		backLate = secondsFact("return_seconds", 900)
		repeats  = secondsFact("loop_seconds", 400)
		lived    = txt("process_log", "lived")
		restart  = txt("process_log", "restarted")
		ended    = txt("late_work_ended", "yes")
		away     = secondsFact("away_seconds", 60)
	)

	const (
		twice = "more-time max.poll.interval.ms=600000"
		both  = "one-slow-record max.poll.interval.ms=600000 max.poll.records=10"
		asks  = "find-the-blocked-call"
	)

	cases := map[string]struct {
		facts facts
		want  string
	}{
		"a measured pace":           {facts{secondsFact("per_record_seconds", 0.64)}, "cap-the-batch max.poll.records=230"},
		"a full batch fits":         {facts{secondsFact("per_record_seconds", 0.01)}, asks},
		"one record is slow":        {facts{secondsFact("per_record_seconds", 400)}, "one-slow-record max.poll.interval.ms=840000 max.poll.records=1"},
		"a backlog":                 {facts{backlog, behind}, "cap-the-batch max.poll.records=10"},
		"a backlog, and it went on": {facts{backlog, behind, backSoon, lived}, "cap-the-batch max.poll.records=10"},
		"a small logged batch":      {facts{backlog, behind, countFact("logged_batch_records", 10)}, "cap-the-batch max.poll.records=2"},
		"one record a poll":         {facts{backlog, behind, countFact("logged_batch_records", 1), backSoon, lived}, twice},
		"no batch setting":          {facts{backlog, behind, txt("library", "librdkafka"), backSoon, ended}, twice},
		"the same process is back":  {facts{keptUp, backSoon, txt("same_process", "yes")}, both},
		"its backlog is unknown":    {facts{backSoon, lived}, both},
		"exits at its late commit":  {facts{keptUp, backLate, repeats, restart, ended}, both},
		"back again and again":      {facts{keptUp, backSoon, repeats}, asks},
		"back once":                 {facts{keptUp, backSoon}, asks},
		"back, after any backlog":   {facts{backSoon}, asks},
		"restarted each time":       {facts{keptUp, backSoon, repeats, restart}, asks},
		"one long stall":            {facts{keptUp, backLate, lived}, asks},
		"long measured polls":       {facts{keptUp, backLate, lived, repeats}, "one-slow-record max.poll.interval.ms=1800000 max.poll.records=10"},
		"a gap in its scrapes":      {facts{keptUp, backSoon, lived, repeats, secondsFact("stall_seconds", 2000)}, both},
		"alive, and just gone":      {facts{keptUp, away, txt("same_process", "yes")}, asks},
		"alive, and still away":     {facts{keptUp, lived, secondsFact("away_seconds", 400)}, "restart-the-last-consumer"},
		"its database is down":      {facts{txt("reason", "dependency"), behind, backSoon, lived, countFact("dependency_errors", 9)}, "fix-what-its-log-names"},
	}

	for _, class := range []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic} {
		for name, c := range cases {
			d := withFacts(evicted(class, diagnose.Likely, txt("worked_before", "yes")), c.facts...)

			if got := describeFirstStep(t, d); got != c.want {
				t.Errorf("%s, %s: got %q, want %q", class, name, got, c.want)
			}
		}
	}
}

func TestAHangThatSomebodySawGetsNoLongerLimit(t *testing.T) {
	d := evicted(diagnose.PollInterval, diagnose.Likely,
		txt("batches", "small"), secondsFact("return_seconds", 30), secondsFact("loop_seconds", 400))
	sawIt := wording.Situation{Answers: answers{"find-the-blocked-call": diagnose.Yes}}

	view := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: sawIt}, []string{"find-the-blocked-call"})
	if view.Step.ID != "limit-the-call" {
		t.Errorf("the steps are %v", collectIDs(view.Steps))
	}
}

func TestTheBatchDiffIsInEachLibrarysWords(t *testing.T) {
	const unread = "=230  # unless yours is lower"

	for library, want := range map[diagnose.Library]string{
		"":                          "+ max.poll.records" + unread + "; or max_poll_records; not for librdkafka: take fewer in your code",
		diagnose.LibraryJava:        "+ max.poll.records" + unread,
		diagnose.LibraryKafkaPython: "+ max_poll_records" + unread,
		diagnose.LibraryAiokafka:    "+ max_poll_records" + unread,
		diagnose.LibraryLibrdkafka:  "+ consumer.consume(num_messages=230, timeout=1)  # in Python",
	} {
		if got := requireStep(t, withLibrary(pollBreach(), library), "cap-the-batch").View.Diff; got != want {
			t.Errorf("%q: got\n%s\nwant\n%s", library, got, want)
		}
	}
}

func TestSpringGetsThePropertyThatItsReaderUses(t *testing.T) {
	cases := map[string]struct {
		added       string
		hasListener bool
	}{
		"consumer-orders-1":                   {"+ spring.kafka.consumer.properties.max.poll.records=10 ", true},
		"orders-7c1e-StreamThread-1-consumer": {"+ spring.kafka.streams.properties.max.poll.records=20 ", false},
	}

	for clientID, want := range cases {
		line := "2026-11-30T11:40:12.000Z  WARN 1 --- [thread | orders] o.a.k.c.c.internals.ConsumerCoordinator  : " +
			"[Consumer clientId=" + clientID + ", groupId=orders] consumer poll timeout has expired."

		text, err := logs.Read(strings.NewReader(line), logs.Options{Now: at})
		if err != nil {
			t.Fatal(err)
		}

		d := rules.Classify(logs.Evidence(text, at), diagnose.DefaultLimits())
		if got := requireStep(t, d, "cap-the-batch").View.Diff; !strings.HasPrefix(got, want.added) {
			t.Errorf("%s: %s", clientID, got)
		}

		for _, id := range []string{"shorten-the-back-off", "move-work-off"} {
			if isOffered := slices.Contains(listStepIDs(t, d), id); isOffered != want.hasListener {
				t.Errorf("%s: %s is offered: %t", clientID, id, isOffered)
			}
		}
	}
}

func TestAnUndecidedLossGoesOnFromItsLog(t *testing.T) {
	d := recordedEviction{evidence: matrixPlay + "java-static-slow-batch/restricted"}.diagnose(t)

	for sign, want := range map[logSign]string{signPollTimeout: "find-the-blocked-call", signFailedRequests: "look-at-the-network"} {
		if view := chooseSign(t, defaultSet(t), d, sign); view.Step.ID != want {
			t.Errorf("%s leads to %v", sign, collectIDs(view.Steps))
		}
	}
}

func TestTheBacklogOfAHangGetsSmallerBatches(t *testing.T) {
	d := recordedEviction{evidence: recordings + "backlog-after-hang"}.diagnose(t)
	sawIt := wording.Situation{Answers: answers{"find-the-blocked-call": diagnose.Yes}}

	view := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: sawIt}, []string{"find-the-blocked-call", "limit-the-call"})
	if view.Step.View.Command != "max.poll.records=1" {
		t.Errorf("the steps are %v", collectIDs(view.Steps))
	}
}

func TestAnUndecidedLossThatRepeatsGetsMoreTimeUnlessItHung(t *testing.T) {
	evidence := readEvidenceFile(t, recordings+"streams-slow-record.json.gz")
	evidence.Watcher = diagnose.Watcher{} // a slow survivor may then have delayed the record of each drop

	d := rules.Classify(evidence, diagnose.DefaultLimits())
	wasSlow := wording.Situation{Answers: answers{signPollTimeout.toChoice().ID: diagnose.Yes, "find-the-blocked-call": diagnose.No}}

	step := defaultSet(t).Fill(wording.View{Diagnosis: &d, Situation: wasSlow}, []string{logQuestionID, "find-the-blocked-call"}).Step
	if !strings.HasPrefix(step.View.Command, "max.poll.interval.ms=110000") {
		t.Errorf("got %q", step.Title)
	}
}
