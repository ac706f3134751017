package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// moreWords bounds what the button More shows.
const moreWords = 345

func TestMoreIsShort(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	for name, d := range corpus(t) {
		m := wording.More(set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil))
		m.Text = ""
		if n := len(strings.Fields(show(m))); n > moreWords && d.Survey.Groups == 0 {
			t.Errorf("%s: %d words, want at most %d", name, n, moreWords)
		}
		if name == "poll-interval/aiokafka" {
			golden(t, "life/more.txt", show(m))
		}
	}
}
