package probe

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// The commit that an earlier read saw last is not where the group stood minutes later:
// taken for that, it shows a backlog that has since been worked off.
func TestCommitsCompactedBetweenTwoReadsAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		topic, now := offsetstopic.NewTopic(f.Client), source.Clock(nil)
		follower := offsetstopic.NewFollower(topic, "c1", -1, 10*time.Second, now, kafkatest.Quiet())
		read := func() offsetstopic.Log {
			r := topic.NewReader(offsetstopic.ReaderConfig{Topology: f.Topology(), Window: offsetstopic.Span{From: now().Add(-10 * time.Minute), To: now()}, MaxBytes: 1e9, Now: now})
			follower.Share(r, func(string, time.Time) offsetstopic.Sighting { return offsetstopic.Sighting{} })
			return r.ReadGroups(f.Ctx(), []string{"orders"})["orders"]
		}
		log.Record("orders", time.Now().Add(-time.Hour), 1, "a", "b")
		log.Commits("orders", time.Now().Add(-10*time.Minute), time.Now(), 2)
		read()
		time.Sleep(5 * time.Minute)
		log.Commits("orders", time.Now().Add(-5*time.Minute), time.Now(), 40)
		f.Server.Compact()
		p := kafkatest.TP("t", 0)
		ends := &LogEnds{at: time.Now(), end: map[diagnose.TopicPartition]int64{p: 50}}
		for range moments {
			ends.before = append(ends.before, map[diagnose.TopicPartition]cluster.Mark{p: {Offset: 30, At: time.Now()}})
		}
		x := diagnose.PartitionProgress{TopicPartition: p, End: 50, Committed: 38}
		ends.walk(&x, read())
		if want := []diagnose.Sample{{T: time.Now().Add(-10 * time.Minute), V: 0}}; len(x.Ends) != 2 || !slices.Equal(x.Commits, want) {
			t.Errorf("commits %v at the ends %v, want only the one that the first read saw", x.Commits, x.Ends)
		}
	})
}
