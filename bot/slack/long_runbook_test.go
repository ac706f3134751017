package slack

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func TestAPlaybookWithManyStepsWarnsAndFitsSlack(t *testing.T) {
	const step = "  - {id: step-%d, title: Look, safety: look, if: case %[1]d, when: members > %[1]d, text: %s, " +
		"verify: {read: the log, shows: no error, wait: 1m}}\n"

	file := "class: poll-interval\nmeaning: m\nimpact: i\nsteps:\n"
	for i := range 120 {
		file += fmt.Sprintf(step, i, strings.Repeat("Read the log. ", 20))
	}

	set, err := playbooks.Load(fstest.MapFS{"poll-interval.yaml": {Data: []byte(file)}})
	if err != nil {
		t.Fatal(err)
	}

	problems, warnings := playbooks.Review(set, rules.Rules())
	if len(problems) > 0 || len(warnings) != 1 || !strings.Contains(warnings[0].Message, "has 120 steps") {
		t.Errorf("problems: %v, warnings: %v", problems, warnings)
	}

	runbook, _ := set.Runbook(diagnose.PollInterval)
	message := runbook.Message(time.Time{})
	shown := render(message)

	checkRendered(t, message, shown)
	if !strings.Contains(string(wire(t, shown)), "left out, too long for Slack") {
		t.Error("the runbook doesn't say that its end is missing")
	}
}
