package offsetstopic

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestAbortedCommitsAreNoProgress(t *testing.T) {
	d, at := offsets.NewDecoder(), time.Unix(1e9, 0)
	d.FollowCommits()
	commit := func(ts transactions, record int64) {
		k, v := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "t"}, kmsg.OffsetCommitValue{Version: 3, Offset: record}
		ts.add(d, &readkafka.Record{Offset: record})
		d.Add(offsets.Record{Offset: record, At: at, Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
	}
	earlier, later := transactions{}, transactions{}
	later.add(d, &readkafka.Record{Offset: 4, At: at, Control: true, Key: []byte{0, 0, 0, 0}})
	commit(earlier, 1)
	earlier.add(d, &readkafka.Record{Offset: 2, At: at, Control: true, Key: []byte{0, 0, 0, 1}})
	commit(earlier, 3)
	joinTransactions(d, earlier, later)
	for _, when := range []string{"read", "forgotten"} {
		if steps := d.Trail("g")[kafkatest.TP("t", 0)]; len(steps) != 1 || steps[0].Offset != 1 {
			t.Errorf("%s: %+v, want only the committed offset 1", when, steps)
		}
		d.Forget(at.Add(time.Hour))
	}
}
