package sweep

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A partition without a lag is not one where nothing waits.
func TestShareLag(t *testing.T) {
	for _, tc := range []struct {
		lags   []int64
		want   diagnose.Status
		total  int64
		hidden int
	}{
		{[]int64{0, 0}, diagnose.StatusOK, 0, 0},
		{[]int64{0, -1}, diagnose.StatusUnsupported, 0, 1},
		{[]int64{7, -1}, diagnose.StatusPartial, 7, 1},
	} {
		in := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: "workers", Topics: []kmsg.DescribeShareGroupOffsetsResponseGroupTopic{{Topic: "bills"}}}
		for i, lag := range tc.lags {
			in.Topics[0].Partitions = append(in.Topics[0].Partitions, kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{Partition: int32(i), StartOffset: min(lag, 0), Lag: lag})
		}
		g := &Group{Listing: Listing{ID: "workers", Protocol: ProtocolShare}}
		g.takeOffsets(decodeShareOffsets(&in), time.Unix(1, 0))
		g.countLag(nil, time.Unix(2, 0))
		g.explainLag(nil)
		if g.LagReading.Status != tc.want || g.Lag.Total != tc.total || g.Lag.Hidden != tc.hidden {
			t.Errorf("%v: %+v %+v", tc.lags, g.LagReading, g.Lag)
		}
	}
}
