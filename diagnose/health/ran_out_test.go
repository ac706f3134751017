package health

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestRanOutOfDisk(t *testing.T) {
	at := time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)
	fullIn130s := diagnose.Disk{
		Reading: diagnose.Reading{Status: diagnose.StatusOK, AsOf: at}, Total: 268e6, Usable: 87e6,
		Before: &diagnose.DiskPoint{At: at.Add(-70 * time.Second), Usable: 134e6},
	}
	for lived, want := range map[time.Duration]bool{0: false, time.Minute: true, 125 * time.Second: true, 207 * time.Second: false} {
		if got := RanOutOfDisk(diagnose.AbsentBroker{LastSeen: at.Add(lived)}, fullIn130s); got != want {
			t.Errorf("last seen %s after the look: %t, want %t", lived, got, want)
		}
	}
}
