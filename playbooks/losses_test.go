package playbooks

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

// The recordings in testdata/losses are of incidents on a real broker in which a guess costs records.

func readLoss(t *testing.T, name string) diagnose.Evidence {
	t.Helper()
	return readEvidenceFile(t, "testdata/losses/"+name+".json.gz")
}

func classifyWithLog(t *testing.T, evidence diagnose.Evidence, log string) diagnose.Diagnosis {
	t.Helper()

	file := filepath.Join(t.TempDir(), "client.log")
	if err := os.WriteFile(file, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}

	return rules.Classify(givenlogtest.Attach(t, evidence, file), diagnose.DefaultLimits())
}

// showCards returns the cards that somebody sees who presses Done on every step.
func showCards(t *testing.T, diagnosis diagnose.Diagnosis) string {
	t.Helper()

	var cards strings.Builder
	var done []string

	for _, step := range defaultSet(t).Steps(diagnosis) {
		view := defaultSet(t).Fill(wording.View{Target: diagnosis.Target, Phase: wording.PhaseFiring, Diagnosis: &diagnosis}, done)
		cards.WriteString(show(wording.Card(view)))
		done = append(done, step.ID)
	}

	return cards.String()
}

func expectWords(t *testing.T, text string, wanted, unwanted []string) {
	t.Helper()

	for _, words := range wanted {
		if !strings.Contains(text, words) {
			t.Errorf("no %q in:\n%s", words, text)
		}
	}

	for _, words := range unwanted {
		if strings.Contains(text, words) {
			t.Errorf("%q in:\n%s", words, text)
		}
	}
}

func TestARecordIsSkippedOnlyIfALogKeepsBlamingItsContent(t *testing.T) {
	const (
		deserializer = "org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing VALUE for partition %s at offset %d. " +
			"If needed, please seek past the record to continue consumption.\n"
		database   = "ERROR bulk insert failed: duplicate key for %s at offset %d\n"
		registry   = deserializer + "Caused by: java.net.ConnectException: Connection refused\n"
		otherGroup = "ERROR [Consumer clientId=audit-1, groupId=audit] Error deserializing VALUE for partition %s at offset %d.\n"
	)

	recordings := map[string]diagnose.Evidence{
		"stuck":    readLoss(t, "bad-record-in-a-batch"),
		"crashing": readEvidenceFile(t, corpusDir+"/crash-loop/live-one-record/evidence.json.gz"),
	}

	for recording, evidence := range recordings {
		facts := factsOf(rules.Classify(evidence, diagnose.DefaultLimits()))
		partition, committed := facts["partition"].Text, int(facts["offset"].Number)

		repeat := func(format string, offset int) string {
			return strings.Repeat(fmt.Sprintf(format, partition, offset), 3)
		}
		once := func(offset int) string { return fmt.Sprintf(deserializer, partition, offset) }

		skips := []string{fmt.Sprintf("--to-offset %d --dry-run", committed+1), "keep a copy of the record, and stop all consumers"}
		catches := []string{"catch the error at offset", "may be unprocessed"}

		for name, c := range map[string]struct {
			log    string
			wanted []string
		}{
			"a deserializer, repeatedly":    {repeat(deserializer, committed), skips},
			"a deserializer, once":          {once(committed), nil},
			"a deserializer, once for each": {once(committed) + once(committed+1) + once(committed+2), nil},
			"a deserializer, further on":    {repeat(deserializer, committed+42), catches},
			"a deserializer, further back":  {repeat(deserializer, committed-1), nil},
			"a database":                    {repeat(database, committed), nil},
			"a database, further on":        {repeat(database, committed+42), catches},
			"an outage of Schema Registry":  {repeat(registry, committed), nil},
			"weeks ago":                     {repeat(evidence.At.AddDate(0, 0, -35).Format(time.RFC3339)+" ERROR "+deserializer, committed), nil},
			"another group":                 {repeat(otherGroup, committed), nil},
		} {
			t.Run(recording+"/"+name, func(t *testing.T) {
				var unwanted []string
				if !slices.Equal(c.wanted, skips) {
					unwanted = []string{"--reset-offsets"}
				}

				expectWords(t, showCards(t, classifyWithLog(t, evidence, c.log)), c.wanted, unwanted)
			})
		}
	}
}

func TestALogThatNamesTheRecordChangesTheCard(t *testing.T) {
	evidence := readLoss(t, "bad-record-in-a-batch")
	without := rules.Classify(evidence, diagnose.DefaultLimits()).Primary()

	for log, want := range map[string]logs.Effect{
		"ERROR bulk insert failed for importer-in-0 at offset 392\n": logs.Decides,
		"ERROR bulk insert failed for exporter-in-0 at offset 392\n": logs.NoEffect,
	} {
		if got := logs.CompareFindings(without, classifyWithLog(t, evidence, log).Primary()); got != want {
			t.Errorf("%q: %s, want %s", log, got, want)
		}
	}
}

func TestADiagnosisOfAnEarlierReleaseJustifiesNoSkip(t *testing.T) {
	stored := crashing("yes")
	stored.Findings[0].Facts = slices.DeleteFunc(stored.Findings[0].Facts, func(fact diagnose.Fact) bool { return fact.Name == "malformed_count" })

	expectStep(t, stored, "skip-the-record", "")
}

func TestAnEvictionIsNamedAsWhyATopicHasNoConsumer(t *testing.T) {
	diagnosis := rules.Classify(readLoss(t, "evicted-topic-reader"), diagnose.DefaultLimits())

	expectWords(t, showCards(t, diagnosis),
		[]string{"Group billing has no consumer for refunds, probably after an eviction (poll timeout)", "then restart it"},
		[]string{"no longer subscribes", "--delete-offsets", "remove the topic", "the others have its partitions"})
}

func TestADeletedStepStillCountsAsDone(t *testing.T) {
	diagnosis := diag(diagnose.UnownedPartition, diagnose.Likely, "group g",
		txt("topic", "t"), txt("partition", "t-0"), txt("moved_to", "h"), countFact("subscribers", 0), countFact("unread", 5))

	if step, _ := defaultSet(t).Next(diagnosis, []string{"save-its-offsets"}); step == nil {
		t.Fatal("no step follows the copy of the offsets")
	}
	if step, isLeft := defaultSet(t).Next(diagnosis, []string{"save-its-offsets", "delete-its-offsets"}); isLeft {
		t.Errorf("%s is left", step.ID)
	}
}

func TestAGroupWithoutOffsetsIsWarnedOfARestart(t *testing.T) {
	const warning = "`auto.offset.reset=latest` will skip the waiting records"

	diagnosis := rules.Classify(readLoss(t, "never-committed"), diagnose.DefaultLimits())
	cards := showCards(t, diagnosis)
	expectWords(t, cards+fmt.Sprint(diagnosis.RuledOut), []string{"its lag is unknown"}, []string{"Lag is 0", "lag is 0", "has no lag"})

	if got, want := strings.Count(cards, warning), len(defaultSet(t).Steps(diagnosis)); got != want {
		t.Errorf("%d of %d cards warn:\n%s", got, want, cards)
	}

	view := viewIn(defaultSet(t), diagnosis, "ailing")
	expectWords(t, show(askAbout(view, "is data lost?")), []string{"I can't tell", "lacked committed offsets"}, nil)
	expectWords(t, show(askAbout(view, "what is the lag?")), []string{"I don't know"}, []string{" 0 "})

	// The restarted consumer has skipped three records, and committed the end of the log.
	after := rules.Classify(readLoss(t, "never-committed-after"), diagnose.DefaultLimits())
	expectWords(t, showCards(t, after), nil, []string{warning})
	expectWords(t, show(askAbout(viewIn(defaultSet(t), after, "ailing"), "is data lost?")), []string{"I can't tell"}, nil)
}

func TestLagThatCouldNotBeReadIsNotZero(t *testing.T) {
	evidence := readLoss(t, "never-committed-after")
	group := &evidence.Groups[0]
	group.Lag[0].Hidden = len(group.Progress.Partitions)

	for i := range group.Progress.Partitions {
		group.Progress.Partitions[i].End = -1
	}

	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
	expectWords(t, showCards(t, diagnosis), nil, []string{"Lag is 0"})

	if diagnosis.Blast.LagRecords != -1 || !diagnosis.Partitions[0].LagUnknown {
		t.Errorf("the lag is %d, and that of a partition %+v", diagnosis.Blast.LagRecords, diagnosis.Partitions[0])
	}
}

func TestWhoOwnsItNamesTheConfiguredTeam(t *testing.T) {
	view := viewIn(defaultSet(t), diagnosisOf(t, "stuck-partition/live-poison"), "ailing")

	for team, want := range map[string]string{"shop": "It belongs to team shop.", "": "no team is configured"} {
		answer := Replies(view, wording.Background{Team: team}, []question.Question{{Kind: question.Owner}})
		expectWords(t, answer.Text, []string{want}, nil)
	}
}

func TestALoggedRecordIsStillFoundUnderHiddenNames(t *testing.T) {
	evidence := readLoss(t, "bad-record-in-a-batch")
	text, _ := logs.Read(strings.NewReader("ERROR Error when calling eachBatch: importer-in-0 at offset 392"), logs.Options{})
	logs.Attach(&evidence, text, "a test")

	hidden, err := evidencefile.NewNames().Hide(evidence)
	if err != nil {
		t.Fatal(err)
	}

	if got := factsOf(rules.Classify(hidden, diagnose.DefaultLimits()))["logged_offset"].Number; got != 392 {
		t.Errorf("the logged offset is %v", got)
	}
}
