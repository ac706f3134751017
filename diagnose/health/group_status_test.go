package health

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyWhatWasMeasuredIsWorded(t *testing.T) {
	since := time.Date(2031, 3, 4, 13, 2, 0, 0, time.UTC)
	worst := diagnose.TopicPartition{Topic: "orders", Partition: 2}
	backlog := LagStatus{IsKnown: true, Records: 1082, Behind: 10 * time.Minute, Grows: true}

	for want, group := range map[string]GroupStatus{
		"":                      {},
		"Committing. Lag is 0.": {IsCommitting: true, Lag: LagStatus{IsKnown: true}},
		"Lag is at least 7.":    {Lag: LagStatus{IsKnown: true, Records: 7, AtLeast: true}},

		"No commit since 2031-03-04T13:02:00Z. Lag is 1,082 (10 min behind) and growing.": {Stall: StallStatus{Since: since}, Lag: backlog},

		"No commit on orders-2 and 2 more since 2031-03-04T13:02:00Z.": {IsCommitting: true, Stall: StallStatus{Since: since, Partitions: 3, Worst: worst}},
		"No commit there since 2031-03-04T13:02:00Z.":                  {Stall: StallStatus{Since: since, Partitions: 1, Worst: worst, IsNamed: true}},
	} {
		if got := group.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
