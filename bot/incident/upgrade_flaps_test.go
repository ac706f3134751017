package incident

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The release be218cddf has written these states, at the sixth hang of group a and after it.
func TestAnEarlierReleasesFlappingIncidentGoesOnWithItsPage(t *testing.T) {
	for name, class := range map[string]diagnose.Class{"amid-a-flap": diagnose.SlowBatch, "between-flaps": diagnose.Quiet} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.p.Paging = PageAll

			stored, err := os.ReadFile("testdata/be218cddf-" + name + ".json")
			if err == nil {
				err = json.Unmarshal(stored, &w.s)
			}
			if err != nil {
				t.Fatal(err)
			}

			pages := w.s.ListFiringPages()
			w.now = w.s.LastLook
			w.timers[TimerLook] = SetTimer{TimerLook, w.s.Timers.Look, w.s.NextLook}

			w.set("a", diagnose.Quiet, "")
			if class != diagnose.Quiet {
				w.set("a", class, diagnose.SignStalled)
			}

			for range 2 {
				w.pass(2 * m)
				w.set("a", diagnose.Quiet, "")
				w.pass(15 * m)
				w.stop(diagnose.SlowBatch, diagnose.SignStalled)
			}

			if got := w.s.ListFiringPages(); len(pages) == 0 || !slices.Equal(got, pages) || len(w.said) > 0 {
				t.Errorf("the pages %v are now %v, and the thread got %v", pages, got, w.said)
			}

			w.set("a", diagnose.Quiet, "")
			w.pass(h + 5*m)
			if got := w.s.ListFiringPages(); len(got) > 0 {
				t.Errorf("after a healthy hour, %v still fires", got)
			}
		})
	}
}
