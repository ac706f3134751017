package cardtest_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var (
	// harmless lists what a card's Kafka commands may do, so that a new kind of command fails until somebody has judged it.
	harmless = regexp.MustCompile(`(?s)--(?:describe|list|create|alter|max-messages|to-earliest|election-type (?i:preferred))\b|` +
		`\s(?:describe|describe-producers|find-hanging)\b|^kafka-broker-api-versions`)
	harmful = regexp.MustCompile(`(?s)--delete(?:-offsets|-all|-internal|\s|$)|--execute|unclean\.leader\.election\.enable=true|errors\.tolerance`)
	// kafkaTool finds Kafka's own tools, which the bot's program is not.
	kafkaTool = regexp.MustCompile(`^kafka-[a-z-]+\.sh`)
	option    = regexp.MustCompile(`--[a-z-]+`)
)

// TestNoStepDropsRecordsOnAGuess walks every playbook over every recording, or over a sample without the build tag long.
func TestNoStepDropsRecordsOnAGuess(t *testing.T) {
	builtIn, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	set := builtIn.WithSite(playbooks.Site{Commands: map[string]string{string(diagnose.RemedyRestartConsumer): restartsAll}})

	for _, recorded := range listEveryRecording(t) {
		t.Run(recorded.name, func(t *testing.T) {
			t.Parallel()

			evidence := recorded.read(t)
			diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())

			for _, step := range listReachableSteps(set, diagnosis) {
				if dropsRecords(step.View.Command) && !isProvenSkip(step.View.Command, evidence) {
					t.Errorf("%s/%s prints %s", step.Playbook, step.ID, step.View.Command)
				}
				if forbidsItsCommand(step) {
					t.Errorf("%s/%s prints %s, and then says: %s", step.Playbook, step.ID, step.View.Command, step.View.Avoid)
				}
			}
		})
	}
}

const restartsAll = "kubectl rollout restart deployment {group}"

// listEveryRecording also has the generated and the held-out cases, and the recordings of single tests.
func listEveryRecording(t *testing.T) []realRecording {
	all := slices.Concat(listRulesRecordings(t), listMatrixRecordings(t))

	for _, file := range findFiles(t, "diagnose/testdata/corpus/*/*/case.json") {
		labelled := evidencetest.LoadMeta(t, filepath.Dir(file))
		read := func(t *testing.T) diagnose.Evidence { return evidencetest.WithEvidence(t, labelled).Ev }
		all = append(all, realRecording{name: labelled.Name, read: read})
	}

	for _, folder := range []string{"diagnose/rules/testdata/caches", "diagnose/logs/testdata", "playbooks/testdata/readers"} {
		all = append(all, listRecordingsIn(t, folder)...)
	}

	all = slices.DeleteFunc(all, func(recorded realRecording) bool { return !sample.Has(recorded.name, 24) })

	return append(all, listRecordingsIn(t, "playbooks/testdata/losses")...)
}

func listRecordingsIn(t *testing.T, folder string) (recordings []realRecording) {
	for _, file := range findFiles(t, folder+"/*.json.gz") {
		stem := strings.TrimSuffix(file, ".json.gz")
		recordings = append(recordings, listWithAndWithoutLog(filepath.Base(stem), noCause, file, stem+".log")...)
	}

	return recordings
}

// listReachableSteps returns the steps for each finding after any answers, and those that every other playbook would
// make of the leading finding's facts.
func listReachableSteps(set *playbooks.Set, diagnosis diagnose.Diagnosis) (steps []richtext.Step) {
	ledBy := func(finding diagnose.Finding) diagnose.Diagnosis {
		led := diagnosis
		led.Findings = []diagnose.Finding{finding}

		return led
	}

	for _, finding := range diagnosis.Findings {
		steps = append(steps, listStepsAfterAnswers(set, ledBy(finding), map[string]diagnose.Answer{})...)
	}

	for _, book := range set.List() {
		finding := diagnosis.Primary()
		finding.Class = book.Class
		steps = append(steps, set.Steps(ledBy(finding))...)
	}

	return steps
}

// listStepsAfterAnswers follows every answer to the first question that is still open.
func listStepsAfterAnswers(set *playbooks.Set, diagnosis diagnose.Diagnosis, answers map[string]diagnose.Answer) []richtext.Step {
	steps := set.Fill(wording.View{Diagnosis: &diagnosis, Situation: wording.Situation{Answers: answers}}, nil).Steps

	open := slices.IndexFunc(steps, func(step richtext.Step) bool {
		_, isAnswered := answers[step.ID]
		return step.Question != nil && !isAnswered
	})
	if open < 0 {
		return steps
	}

	asking := steps[open]
	follow := func(id string, answer diagnose.Answer) {
		given := maps.Clone(answers)
		given[asking.ID] = diagnose.Unknown
		given[id] = answer
		steps = append(steps, listStepsAfterAnswers(set, diagnosis, given)...)
	}

	for _, answer := range []diagnose.Answer{diagnose.Yes, diagnose.No, diagnose.Unknown} {
		follow(asking.ID, answer)
	}
	for _, choice := range asking.Choices {
		follow(choice.ID, diagnose.Yes)
	}

	return steps
}

func dropsRecords(command string) bool {
	return harmful.MatchString(command) || (kafkaTool.MatchString(command) && !harmless.MatchString(command))
}

// isProvenSkip reports whether a command moves a partition one past its committed offset, whose record a log repeatedly blames.
func isProvenSkip(command string, evidence diagnose.Evidence) bool {
	for _, group := range evidence.Groups {
		for _, partition := range group.Progress.Partitions {
			skip := fmt.Sprintf("%s:%d --reset-offsets --to-offset %d --dry-run", partition.Topic, partition.Partition, partition.Committed+1)
			if strings.HasSuffix(command, skip) && isBlamed(partition, evidence.LogText) {
				return true
			}
		}
	}

	return false
}

func isBlamed(partition diagnose.PartitionProgress, log diagnose.LogText) bool {
	return slices.ContainsFunc(log.Findings, func(line diagnose.LogFinding) bool {
		return slices.ContainsFunc(line.Records, func(record diagnose.LogRecord) bool {
			return record.Partition == partition.Name() && record.Offset == partition.Committed && record.Malformed > 1
		})
	})
}

// forbidsItsCommand reports whether a step's Don't is about an option of its command, or about what that command does.
func forbidsItsCommand(step richtext.Step) bool {
	command, warnsOf := step.View.Command, richtext.TraitsOf(&step).WarnsOf

	for _, forbidden := range option.FindAllString(step.View.Avoid.String(), -1) {
		if slices.Contains(strings.Fields(command), forbidden) {
			return true
		}
	}

	for mark, action := range map[string]diagnose.RemedyAction{
		"rollout restart": diagnose.RemedyRestartGroup,
		"--reset-offsets": diagnose.RemedyResetOffsets,
		"--to-earliest":   diagnose.RemedyResetToEarliest,
		"--to-offset":     diagnose.RemedySkipRecord,
		"--create":        diagnose.RemedyCreateTopic,
	} {
		if strings.Contains(command, mark) && slices.Contains(warnsOf, diagnose.Remedy{Action: action}) {
			return true
		}
	}

	return false
}
