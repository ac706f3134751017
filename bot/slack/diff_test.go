package slack

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestADiffIsABlockThatReplacesItsSettings(t *testing.T) {
	const diff = "+ max.poll.records=10"
	const block = "```\n" + diff + "\n```"

	for command, want := range map[string]string{
		"max.poll.records=10": block,
		"shopctl restart":     block + "\n```\nshopctl restart\n```",
	} {
		if got := nextTexts(richtext.Message{Diff: diff, Command: command}); !slices.Equal(got, []string{want}) {
			t.Errorf("with %s: %q", command, got)
		}
	}

	if got, _ := bullets(richtext.Message{Diff: diff}.Snippets(), maxLine, MaxSection); got != block {
		t.Errorf("in a list: %q", got)
	}
}
