package collect

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/scriptedkafka"
)

// newBusyPartition returns a cluster, and a group that shares its partition of the offsets topic with a mirror.
func newBusyPartition(t *testing.T, uncompacted time.Duration) (*scriptedkafka.Large, *scriptedkafka.LargeGroup) {
	t.Helper()
	size := scriptedkafka.Size{Brokers: 3, Topics: 150, Groups: 100, Mirrors: 1, Uncompacted: uncompacted}
	kafka := scriptedkafka.NewLarge(size, kafkatest.Ports(size.Brokers), 0)
	for n := 1; n < size.Groups; n++ {
		if g := kafka.Group(n); offsets.Partition(g.ID, 50) == offsets.Partition(kafka.Group(0).ID, 50) {
			return kafka, g
		}
	}
	t.Fatal("no group shares the mirror's partition")
	return nil, nil
}

// watchFor takes a sample each minute.
func watchFor(t *testing.T, w *Watcher, minutes int) {
	t.Helper()
	for range minutes {
		time.Sleep(time.Minute)
		w.Look(t.Context())
	}
}

// askAfterReadingAll asks about a group with every record of its partition in memory, and puts back what was there.
func askAfterReadingAll(t *testing.T, r *Runner, group string) diagnose.Evidence {
	t.Helper()
	f := r.cfg.Watcher.follower
	kept := f.tails.of
	f.tails.of = nil
	defer func() { f.tails.of = kept }()
	c := r.newCollection(diagnose.Request{})
	c.topo = r.known()
	partition, _, _ := cluster.FindOffsetsPartition(c.topo, group)
	c.newHistoryReader().read(t.Context(), map[int32][]string{partition: nil}, windowFrom(time.Time{}), func(*cursor) bool { return true }, func(c *cursor, err error) {
		if err != nil || !c.atStart {
			t.Errorf("the log wasn't read to its start: %v", err)
		}
	})
	return askAbout(t, r, group)
}

func describeVerdict(e diagnose.Evidence) string {
	h, d := e.Groups[0].History, rules.Classify(e, diagnose.DefaultLimits())
	from := e.At.Add(-time.Duration(e.WindowSeconds) * time.Second)
	out := fmt.Sprintln(h.Status, h.Baseline)
	for i, r := range h.Records {
		if i+1 == len(h.Records) || h.Records[i+1].At.After(from) {
			out += fmt.Sprintln("generation", r.Generation, "of", len(r.Members), "at", r.At)
		}
	}
	for _, f := range d.Findings {
		out += fmt.Sprintln(f.Class, f.Confidence, f.Urgency, f.Subject)
	}
	for _, x := range d.Health {
		out += fmt.Sprintln(x.Subject, x.State, x.Urgency)
		for _, s := range x.Signs {
			out += fmt.Sprintln(s.Kind, s.Since)
		}
	}
	return out
}

func TestAStableGroupCostsItsWindowHoweverLongTheLog(t *testing.T) {
	sample.SkipLong(t)
	var fetched []int64
	for _, uncompacted := range []time.Duration{12 * time.Minute, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			kafka, g := newBusyPartition(t, uncompacted)
			r, w := watchScripted(t, KafkaOptions{Dialer: kafka.Dial}, kafka.Run)
			clear(w.follower.tails.of)
			watchFor(t, w, 1)
			g.Leave(2)
			watchFor(t, w, 2)
			kafka.TakeUsage()
			h := askAbout(t, r, g.ID).Groups[0].History
			if !h.OK() || !slices.Equal(generations(h), []int32{11, 12}) {
				t.Errorf("%+v with the generations %v", h.Reading, generations(h))
			}
			fetched = append(fetched, kafka.TakeUsage()[kmsg.Fetch].Bytes)
		})
	}
	if fetched[1] > fetched[0]*11/10 {
		t.Errorf("%d bytes, and %d on the short log", fetched[1], fetched[0])
	}
}

func TestOnlyTheSameMembersConfirmARecord(t *testing.T) {
	own := []diagnose.TopicPartition{kafkatest.TP("t", 1), kafkatest.TP("t", 0)}
	record := diagnose.GroupRecord{Members: []diagnose.RecordMember{{ID: "a-1", InstanceID: "a", Partitions: own}}}
	for name, tc := range map[string]struct {
		seen []diagnose.Member
		want bool
	}{
		"the same":                   {[]diagnose.Member{{ID: "a-1", Partitions: []diagnose.TopicPartition{kafkatest.TP("t", 0), kafkatest.TP("t", 1)}}}, true},
		"a static member's next id":  {[]diagnose.Member{{ID: "a-2", InstanceID: "a", Partitions: own}}, false},
		"other partitions":           {[]diagnose.Member{{ID: "a-1", Partitions: own[:1]}}, false},
		"one more member":            {[]diagnose.Member{{ID: "a-1", Partitions: own}, {ID: "b-1"}}, false},
		"nobody, which has no proof": {nil, false},
	} {
		if got := (sighting{snapshots: []diagnose.GroupSnapshot{{Members: tc.seen}}}).confirms(record); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
