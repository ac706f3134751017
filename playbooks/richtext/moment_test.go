package richtext_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

// Slack shows a moment by the reader's clock.
func TestTimesInSentencesBecomeMoments(t *testing.T) {
	for text, want := range map[string]string{
		"left at 2026-11-30T02:14:09Z.":                             "left at <02:14 UTC>.",
		"left at 2026-11-29T02:14:09Z.":                             "left at <2026-11-29 02:14 UTC>.",
		"from 2026-11-30T02:14:09Z to 2026-11-30T02:14:40Z, then":   "from <02:14:09 UTC> to <02:14:40 UTC>, then",
		"2026-13-30T02:14:09Z is no time, nor 2026-11-30 02:14:09Z": "2026-13-30T02:14:09Z is no time, nor 2026-11-30 02:14:09Z",
	} {
		if got := cardtest.ShowLine(richtext.MarkTimes(richtext.T(text), cardtest.Now, true)); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	if got := richtext.Clean("left at 2026-11-30T02:14:09Z", 20); got != "left at …" {
		t.Errorf("half a time is left: %q", got)
	}
}
