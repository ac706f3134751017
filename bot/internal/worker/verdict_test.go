package worker

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestARelapseHasItsOwnOnset(t *testing.T) {
	first := time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	later := first.Add(6 * time.Minute)
	st := incident.State{Since: first.Add(time.Minute), Diagnosis: &diagnose.Diagnosis{Changes: &diagnose.ChangeReport{Onset: first}}}
	for gone, want := range map[time.Time]time.Time{{}: first, first.Add(3 * time.Minute): later} {
		st.Gone = gone
		if got := BackdateOnset(st, diagnose.Diagnosis{Changes: &diagnose.ChangeReport{Onset: later}}).Changes.Onset; !got.Equal(want) {
			t.Errorf("recovered at %s: the onset is %s, want %s", gone, got, want)
		}
	}
}
