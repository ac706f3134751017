package collect

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

func TestPartitionThatWaitsItsTurnHasNoGaps(t *testing.T) {
	for name, c := range map[string]struct {
		owner string
		// shift is by how many seconds the second partition's pauses follow those of the first.
		shift, want int
	}{
		"the consumer stops":       {"a", 0, 3},
		"it reads them in turn":    {"a", 90, 0},
		"another consumer goes on": {"b", 90, 3},
	} {
		parts := []diagnose.PartitionProgress{
			{TopicPartition: diagnose.TopicPartition{Topic: "orders"}, Owner: "a", PauseSeconds: 5},
			{TopicPartition: diagnose.TopicPartition{Topic: "orders", Partition: 1}, Owner: c.owner, PauseSeconds: 5},
		}
		decoder := offsets.NewDecoder()
		decoder.FollowCommits()
		for i, p := range parts {
			for s := 0; s < 600; s += 5 {
				if s%180 < 90 {
					key := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: p.Topic, Partition: p.Partition}
					value := kmsg.OffsetCommitValue{Offset: int64(s)}
					at := time.Unix(int64(s+i*c.shift), 0)
					decoder.Add(offsets.Record{Offset: int64(i*600 + s), At: at, Key: key.AppendTo(nil), Value: value.AppendTo(nil)})
				}
			}
		}

		log := offsetstopic.Log{Trail: decoder.PackedTrail("g")}
		log.Status = diagnose.StatusOK
		markCommitGaps(parts, log)
		if got := len(parts[0].Gaps) + len(parts[1].Gaps); got != c.want {
			t.Errorf("%s: %d gaps, want %d", name, got, c.want)
		}
	}
}
