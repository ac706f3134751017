package richtext_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestAPastedSettingHasNoRemarkInItsValue(t *testing.T) {
	card := richtext.Message{Diff: "+ max.poll.records=10  # or max_poll_records"}

	if got, _ := card.Snippets()[0].Diff(); got != "+ max.poll.records=10\n  # or max_poll_records" {
		t.Errorf("got %q", got)
	}
}
