package playbooks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func requirePollReason(t *testing.T, d diagnose.Diagnosis, want eviction.PollReason) {
	t.Helper()

	lead := d.Primary()
	if reason, _ := lead.Fact("reason"); lead.Class != diagnose.PollInterval || reason.Text != string(want) {
		t.Fatalf("got %s with the reason %q, want a poll timeout with %q: %s", lead.Class, reason.Text, want, lead.Headline)
	}
}

// requireNoPollSetting follows every answer.
func requireNoPollSetting(t *testing.T, d diagnose.Diagnosis) {
	t.Helper()

	walkAnswers(defaultSet(t), wording.View{Diagnosis: &d}, nil, func(view wording.View, done []string) {
		for _, remedy := range listAdvisedRemedies(*view.Step) {
			if strings.HasPrefix(remedy.Setting, "max.poll.") {
				t.Errorf("after %v, %s advises %s", done, view.Step.ID, remedy.Words())
			}
		}
	})
}

// addProgress has each partition stand at its last commit. Since then, records have arrived at a steady rate.
func addProgress(evidence *diagnose.Evidence, perSecond int64) {
	group := &evidence.Groups[0]
	group.Progress = diagnose.Progress{Reading: synthetic.Ok("kafka: ListOffsets, OffsetFetch"), Since: synthetic.Ago(16 * time.Minute)}
	group.Progress.Partitions = make([]diagnose.PartitionProgress, 6)

	for _, commit := range group.History.Commits {
		partition := &group.Progress.Partitions[commit.Partition]
		if commit.Offset != partition.Committed {
			partition.Still = commit.At
		}

		partition.TopicPartition, partition.Committed, partition.CommitAt = commit.TopicPartition, commit.Offset, commit.At
		partition.End = commit.Offset + perSecond*int64(evidence.At.Sub(partition.Still).Seconds())
		partition.Stable = partition.End
	}
}

func TestALoggedBadRecordIsReadAndHandled(t *testing.T) {
	d := recordedEviction{evidence: recordings + "unreadable-record-with-log"}.diagnose(t)
	requirePollReason(t, d, eviction.ReasonBadRecord)
	requireNoPollSetting(t, d)

	if got := listStepIDs(t, d); !slices.Equal(got, []string{"read-the-record", "handle-the-record"}) {
		t.Errorf("the steps are %v", got)
	}
	if command := requireStep(t, d, "read-the-record").View.Command; !strings.Contains(command, "--topic catalog-in --partition 1 --offset 108 ") {
		t.Errorf("the command is %q", command)
	}
}

// The applications log their own errors, and retry a record that stands later in their batch.
func TestARecordThatKeepsFailingIsNamedByItsOwnOffset(t *testing.T) {
	for name, want := range map[string]string{
		"later-record-keeps-failing": "failing on offset 59 of jpoison-in-1.",
		"two-records-keep-failing":   "failing on offset 22 of billing-in-2.",
	} {
		d := recordedEviction{evidence: recordings + name}.diagnose(t)
		requirePollReason(t, d, eviction.ReasonBadRecord)
		requireNoPollSetting(t, d)

		if why := d.Primary().Summary; !strings.Contains(why, want) {
			t.Errorf("%s: %q, want %q", name, why, want)
		}
	}
}

// A record takes 55 s under a limit of 40 s. One line was added to the log, which says that another record was skipped.
func TestOneErrorAboutALaterRecordBlocksNoConsumer(t *testing.T) {
	d := recordedEviction{evidence: recordings + "skipped-record-beside-slow-one"}.diagnose(t)

	requirePollReason(t, d, eviction.ReasonSlowWork)
}

func TestTheCommittedOffsetIsDoubtedUnlessALogNamesIt(t *testing.T) {
	logged := recordedEviction{evidence: recordings + "unreadable-record-with-log"}.diagnose(t)
	if text := requireStep(t, logged, "read-the-record").Text; !strings.HasPrefix(text, "The consumer's log names this offset.") {
		t.Errorf("with the log, the text is %q", text)
	}

	unlogged := recordedEviction{evidence: recordings + "unreadable-record"}.diagnose(t)
	step := answerStep(t, defaultSet(t), unlogged, "look-for-a-failing-record", diagnose.Yes).Step

	if !strings.HasPrefix(step.Text, "A later record may be the bad one.") {
		t.Errorf("without the log, the text is %q", step.Text)
	}
}

func TestABadRecordIsSkippedOnlyIfItsLogKeepsBlamingIt(t *testing.T) {
	record := []diagnose.Fact{
		txt("group", "mail"), txt("reason", "bad-record"), txt("partition", "mail-3"), txt("topic", "mail"),
		countFact("number", 3), countFact("offset", 108),
	}

	for _, class := range []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic} {
		malformed := withFacts(evicted(class, diagnose.Confirmed, record...),
			countFact("logged_offset", 108), txt("skippable", "yes"), countFact("malformed_count", 7))

		skip := requireStep(t, malformed, "skip-the-record")
		requireInOrder(t, skip.View.Command, "--topic mail:3", "--to-offset 109 --dry-run")
		requireInOrder(t, skip.Text, "never gets that one record", "stop all consumers", "--to-offset 108")

		later := withFacts(evicted(class, diagnose.Confirmed, record...), countFact("logged_offset", 150), txt("skippable", "no"))
		if got := listStepIDs(t, later); !slices.Equal(got[:2], []string{"read-the-logged-record", "handle-the-later-record"}) || slices.Contains(got, skip.ID) {
			t.Errorf("%s: a later record gets %v", class, got)
		}
	}
}

func TestEvictionsAtOneOffsetAreAskedAboutItsRecord(t *testing.T) {
	const question = "look-for-a-failing-record"

	d := recordedEviction{evidence: recordings + "unreadable-record"}.diagnose(t)
	requirePollReason(t, d, "")

	if first, _ := defaultSet(t).Next(d, nil); first.ID != question || !strings.Contains(first.Title, "offset 108 of catalog-in-1") {
		t.Errorf("the first step is %q", first.Title)
	}

	got := collectIDs(answerStep(t, defaultSet(t), d, question, diagnose.Yes).Steps)
	if !slices.Equal(got, []string{question, "read-the-record", "handle-the-record"}) {
		t.Errorf("after Yes, the steps are %v", got)
	}
}

// Both consumers were replaced 500 s ago, and the new ones hang in their first batch.
func TestAReleaseThatNeverCommitsIsRolledBackFirst(t *testing.T) {
	first, second := synthetic.Person("c", 1), synthetic.Person("d", 1)
	always := []synthetic.Span2{{From: synthetic.Ago(time.Hour), To: synthetic.T0}}
	turn := func(secondsAgo float64, members ...synthetic.Who) synthetic.Turn {
		return synthetic.Turn{Start: synthetic.Ago(synthetic.Lasting(secondsAgo + 1)), At: synthetic.Ago(synthetic.Lasting(secondsAgo)), Members: members}
	}

	d := rules.Classify(synthetic.Tale{
		Turns:  []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob), turn(503), turn(498, first, second), turn(197)},
		Silent: map[string][]synthetic.Span2{first.Id: always, second.Id: always},
		Events: map[diagnose.Signal][]synthetic.Event{
			diagnose.SignalLeaveRequests: {{At: synthetic.Ago(504 * time.Second), N: 2}, {At: synthetic.Ago(198 * time.Second), N: 2}},
		},
		Stable: 11,
		Change: func(evidence *diagnose.Evidence) { addProgress(evidence, 10) },
	}.Evidence(), diagnose.DefaultLimits())
	requirePollReason(t, d, eviction.ReasonRelease)

	newcomers := diagnose.Change{
		Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2, Names: []string{"10.2.7.51"},
	}

	for _, diagnosis := range []diagnose.Diagnosis{d, afterChanges(d, newcomers)} {
		steps := defaultSet(t).Steps(diagnosis)
		if ids := collectIDs(steps); ids[0] != wording.ReleaseStepID || slices.Contains(ids[1:], wording.ReleaseStepID) {
			t.Errorf("the steps are %v", ids)
		}
		if !strings.Contains(steps[0].Title, "02:21:3") {
			t.Errorf("the title doesn't date the deploy: %q", steps[0].Title)
		}
		if tells := steps[0].View.Tells.String(); !strings.Contains(tells, "only a restart, find what blocks the consumers") {
			t.Errorf("the card doesn't say what to do after a mere restart: %q", tells)
		}
	}
}

// New pods join before the old ones close, and then hold up the rebalances that would record those closes.
func TestARollingReleaseIsRolledBackFirst(t *testing.T) {
	for _, name := range []string{"release-overlaps", "release-blocks-its-rebalance", "release-times-out-rebalance", "sampled-release-answered"} {
		t.Run(name, func(t *testing.T) {
			d := recordedEviction{evidence: recordings + name}.diagnose(t)
			requirePollReason(t, d, eviction.ReasonRelease)

			if first := describeFirstStep(t, d); first != wording.ReleaseStepID {
				t.Errorf("the first step is %s", first)
			}
		})
	}
}

// Python's logger gets librdkafka's lines only in the next poll, so they are stamped long after the drop.
func TestAPollErrorCountsHoweverLateItIsLogged(t *testing.T) {
	for name, want := range map[string]eviction.PollReason{
		"late-lines-of-slow-records": eviction.ReasonSlowWork,
		"late-lines-while-idle":      eviction.ReasonNoWork,
	} {
		t.Run(name, func(t *testing.T) {
			requirePollReason(t, recordedEviction{evidence: recordings + name, log: recordings + name + ".log"}.diagnose(t), want)
		})
	}
}

// A timer commits the same offsets again and again, until the application stops polling.
func TestAConsumerWithoutWorkKeepsItsPollSettings(t *testing.T) {
	tale := synthetic.Overslept()
	tale.Change = func(evidence *diagnose.Evidence) {
		for i := range evidence.Groups[0].History.Commits {
			evidence.Groups[0].History.Commits[i].Offset = 1000
		}

		addProgress(evidence, 0)
	}

	d := rules.Classify(tale.Evidence(), diagnose.DefaultLimits())
	requirePollReason(t, d, eviction.ReasonNoWork)
	requireNoPollSetting(t, d)

	if got := listStepIDs(t, d); !slices.Equal(got, []string{"find-why-it-stopped-polling", "keep-polling"}) {
		t.Errorf("the steps are %v", got)
	}
}

// In each, the process outlived several evictions. In the first, all consumers also stopped together.
func TestWorkThatKeepsEndingGetsItsFixWithoutAQuestion(t *testing.T) {
	for _, name := range []string{"labels.3", "invoices.3", "a2b.1"} {
		d := recordedEviction{evidence: recordings + "labelled/" + name}.diagnose(t)
		requirePollReason(t, d, eviction.ReasonSlowWork)

		if first, _ := defaultSet(t).Next(d, nil); !strings.HasPrefix(first.Title, "Allow more time") {
			t.Errorf("%s: the first step is %q", name, first.Title)
		}
	}
}

// librdkafka has no max.poll.records, and neither the limit nor the pace of this group was measured.
func TestABacklogGetsFewerMessagesWithoutABatchSetting(t *testing.T) {
	d := recordedEviction{evidence: recordings + "sampled-slow-batches"}.diagnose(t)
	requirePollReason(t, d, eviction.ReasonBacklog)

	if got := describeFirstStep(t, d); got != "collect-fewer-messages" {
		t.Errorf("the first step is %q", got)
	}

	for answer, want := range map[diagnose.Answer]string{diagnose.No: "more-time", diagnose.Yes: "limit-the-call"} {
		if got := answerStep(t, defaultSet(t), d, "rule-out-a-hang", answer).Step.ID; got != want {
			t.Errorf("%v leads to %s, want %s", answer, got, want)
		}
	}
}

func TestAnUnknownLimitIsRaisedByTheMeasuredPollAlone(t *testing.T) {
	const remark = "  # if yours is longer, double that instead"

	recorded := recordedEviction{evidence: recordings + "labelled/catalog.2"}.diagnose(t)
	if got := requireStep(t, recorded, "one-slow-record").View.Diff; !strings.HasPrefix(got, "+ max.poll.interval.ms=660000"+remark) {
		t.Errorf("a batch of 7 minutes gets\n%s", got)
	}

	if got := (latePoll{measured: 90}).adviseLimit(); got != 180 {
		t.Errorf("a poll of 90 s gets %g s, want 180 s", got)
	}
}

func TestAnUnknownLimitIsDoubledInWords(t *testing.T) {
	d := recordedEviction{evidence: recordings + "labelled/labels.3"}.diagnose(t)

	for library, want := range map[diagnose.Library]string{
		"":                         "Double max.poll.interval.ms.",
		diagnose.LibraryAiokafka:   "Double max_poll_interval_ms.",
		diagnose.LibraryLibrdkafka: "Double max.poll.interval.ms.",
	} {
		step, _ := defaultSet(t).Next(withLibrary(d, library), nil)

		if !strings.HasPrefix(step.View.Tells.String(), want) || strings.Contains(step.Title+step.View.Diff+step.View.Command, "interval") {
			t.Errorf("%q: %s. %s\n%s", library, step.Title, step.View.Tells, step.View.Diff)
		}
	}
}
