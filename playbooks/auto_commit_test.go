package playbooks

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// leavesRecordsUnfinished is advice after which a consumer polls or commits while it holds unprocessed records.
var leavesRecordsUnfinished = regexp.MustCompile(`(?i)worker threads|to threads|stop the workers|parallelise|` +
	`pause\(\) its|batch the calls|one call for many records`)

// listWordings returns each text in which a playbook gives advice.
func listWordings(playbook Playbook) []string {
	texts := slices.Concat(playbook.Runbook.Prevent, playbook.Runbook.Spring, []string{playbook.Runbook.First})

	for _, def := range playbook.Steps {
		_, general := def.InGeneral()
		texts = append(texts, def.Words(), general.String())

		for _, variant := range def.Variants() {
			tells := variant.Tells
			if tells == "" && variant.Title == "" {
				tells = def.Tells
			}

			texts = append(texts, tells+" "+variant.Text)
		}
	}

	return texts
}

func TestAutoCommitIsTurnedOffBeforeRecordsAreHandedOn(t *testing.T) {
	t.Parallel()

	turnsItOff := regexp.MustCompile(`\{auto_commit_off\}|enable\.auto\.commit=false|ack-mode=manual`)
	found := 0

	for _, playbook := range defaultSet(t).List() {
		for _, text := range listWordings(playbook) {
			advice := leavesRecordsUnfinished.FindStringIndex(text)
			if advice == nil {
				continue
			}

			found++
			before := text[:advice[0]]
			if !turnsItOff.MatchString(before) || !strings.Contains(before, "commit only what was processed") {
				t.Errorf("%s leaves auto-commit on: %s", playbook.Class, text)
			}
		}
	}

	if found < 14 {
		t.Errorf("only %d texts hand records on", found)
	}
}

func TestTheCardTurnsOffAutoCommitInTheLibrarysWords(t *testing.T) {
	for library, want := range map[diagnose.Library]string{
		"":                          "enable.auto.commit=false",
		diagnose.LibraryLibrdkafka:  "enable.auto.commit=false",
		diagnose.LibraryKafkaPython: "enable_auto_commit=False",
		diagnose.LibraryAiokafka:    "enable_auto_commit=False",
	} {
		steps := defaultSet(t).Steps(withLibrary(pollBreach(), library))
		card, _ := wording.DescribeStep(steps[len(steps)-1].View)

		if !strings.HasPrefix(card.String(), "turn off auto-commit") || !strings.Contains(card.String(), want) {
			t.Errorf("%q: the card says %q, want %s", library, card, want)
		}
	}
}
