package prom

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The series are those that a 4.4.0 broker had without exporter rules and with the example
// rules, which make the group a part of a label's name.
func TestShareLocks(t *testing.T) {
	for _, tc := range []struct {
		name, series, group string
		want                diagnose.Status
		partitions          int
	}{
		{"no rules", `kafka_server_SharePartitionMetrics_Count{name="AcquisitionLockTimeoutPerSec",group="print.er-2",topic="prints",partition="3"}`, "print.er-2", diagnose.StatusOK, 1},
		{"example rules", `kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total{group_print_er_2_topic="prints",partition="3"}`, "print.er-2", diagnose.StatusOK, 1},
		{"another group", `kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total{group_print_er_2_topic="prints",partition="3"}`, "print", diagnose.StatusOK, 0},
		{"another count of the bean", `kafka_server_SharePartitionMetrics_Count{name="FetchLockTimeMs",group="print",topic="prints",partition="3"}`, "print", diagnose.StatusNotExported, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			l := newLab(t)
			l.put(tc.series, 5*time.Minute, 0, 7)
			got := prom(t, l.st, Config{}).ShareLocks(t.Context(), lookAt, lookBack, tc.group)
			if got.Status != tc.want || len(got.Partitions) != tc.partitions {
				t.Fatalf("%+v", got)
			}
			for _, p := range got.Partitions {
				if p.Topic != "prints" || p.Partition != 3 || len(p.RanOut) < 10 || p.RanOut[0].V != 7 {
					t.Errorf("%+v", p)
				}
			}
		})
	}
}
