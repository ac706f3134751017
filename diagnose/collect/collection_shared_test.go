package collect

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// watchScripted returns a runner whose watcher has seen the cluster, and which has read all of it once, as a server has.
func watchScripted(t *testing.T, o readkafka.Options, run func(context.Context)) (*Runner, *watch.Watcher) {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	k, err := NewKafkaWith(readkafka.Config{BootstrapServers: []string{"127.0.0.1:9092"}}, log, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(k.Close)
	w, err := NewWatcher(watch.Config{FollowRate: -1}, k, log)
	if err != nil {
		t.Fatal(err)
	}
	go run(t.Context())
	r := NewRunner(RunnerConfig{Cluster: "c", Kafka: k, Watcher: w}, log)
	w.Sample(t.Context())
	time.Sleep(time.Second)
	r.Collect(t.Context(), diagnose.Request{})
	return r, w
}

func askAbout(t *testing.T, r *Runner, group string) diagnose.Evidence {
	t.Helper()
	return r.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Group: group}})
}

func TestAGroupCostsNoMoreOnALargerCluster(t *testing.T) {
	sample.SkipLong(t)
	var bytes []int64
	for _, size := range []scriptedkafka.Size{{Brokers: 20, Topics: 50, Groups: 30}, {Brokers: 60, Topics: 500, Groups: 300}} {
		synctest.Test(t, func(t *testing.T) {
			size.Uncompacted = time.Minute
			kafka := scriptedkafka.NewLarge(size, kafkatest.Ports(size.Brokers), 0)
			r, _ := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
			kafka.TakeUsage()
			e := askAbout(t, r, kafka.Group(7).ID)
			if len(e.Groups) != 1 || !e.Groups[0].Progress.OK() || len(e.Basics.Disks) != size.Brokers {
				t.Fatalf("%d groups, %d disks", len(e.Groups), len(e.Basics.Disks))
			}
			u := kafka.TakeUsage()
			t.Log(u)
			bytes = append(bytes, u.Sum().Bytes)
		})
	}
	if bytes[1] > bytes[0]*3/2 {
		t.Errorf("%d bytes, and %d on a tenth of the partitions", bytes[1], bytes[0])
	}
}

func TestSlowAnswersMakeNoGroupCostTheCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 6, Topics: cluster.LargePartitions / 20, Groups: 20, Uncompacted: 10 * time.Second}, kafkatest.Ports(6), 0)
		r, _ := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
		defer time.Sleep(time.Minute) // for the answers that are under way
		defer r.cfg.Kafka.Close()
		var fast int64
		for _, roundTrip := range []time.Duration{0, 600 * time.Millisecond, 900 * time.Millisecond} {
			kafka.SetRoundTrip(roundTrip)
			kafka.TakeUsage()
			e := askAbout(t, r, kafka.Group(7).ID)
			bytes := kafka.TakeUsage()[kmsg.Metadata].Bytes
			if fast = cmp.Or(fast, bytes); bytes > 2*fast || len(e.Groups) != 1 || !e.Groups[0].LagReading.OK() {
				t.Errorf("round trips of %s: %d bytes of Metadata against %d, and the groups %+v", roundTrip, bytes, fast, e.Groups)
			}
		}
	})
}

// Whatever has changed since the watcher's last round, a group's diagnosis has the brokers and the
// group's own partitions as one does that shares nothing.
func TestSharingHidesNothingOfAGroup(t *testing.T) {
	describe := func(e diagnose.Evidence) string {
		var absent []int32
		for _, b := range e.Basics.Absent {
			absent = append(absent, b.ID)
		}
		own := slices.DeleteFunc(e.Basics.Partitions.Faulty, func(p diagnose.FaultyPartition) bool { return p.Topic != "own" })
		return fmt.Sprint(slices.Sorted(slices.Values(absent)), own, len(e.Groups[0].Progress.Partitions), len(e.Basics.Disks))
	}
	for seed := range sample.Size[uint64](10, 1) {
		synctest.Test(t, func(t *testing.T) {
			kafka, draw := scriptedkafka.New("127.0.0.1", 9092, 2), rand.New(rand.NewPCG(seed, 0))
			others := []*scriptedkafka.Broker{kafka.AddBroker(), kafka.AddBroker()}
			topics := []string{"own", "other"}
			for _, topic := range topics {
				kafka.CreateTopic(topic, 2, 1)
				kafka.Assign(topic, 1, 2, 3)
			}
			kafka.AddGroup("orders", "own", 1, 2, time.Now())
			r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
			alone := NewRunner(RunnerConfig{Cluster: "c", Kafka: r.cfg.Kafka}, r.log)
			changes := []func(){
				func() { others[draw.IntN(2)].Stop() },
				func() { others[0].Start(); others[1].Start() },
				func() { kafka.Lag(topics[draw.IntN(2)], 2) },
				func() { kafka.Lag("own"); kafka.Lag("other") },
				func() { w.Sample(t.Context()) },
			}
			for step := range 30 {
				changes[draw.IntN(len(changes))]()
				time.Sleep(3 * time.Second)
				if got, want := describe(askAbout(t, r, "orders")), describe(askAbout(t, alone, "orders")); got != want {
					t.Fatalf("seed %d, step %d: %s, want %s", seed, step, got, want)
				}
			}
		})
	}
}

func TestHistoryThatIsAskedForOutlastsTheRest(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 3, Topics: 20, Groups: 20, Uncompacted: 30 * time.Minute}, kafkatest.Ports(3), 0)
		r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
		fetch := func(group int) int64 {
			time.Sleep(time.Second)
			kafka.TakeUsage()
			askAbout(t, r, kafka.Group(group).ID)
			return kafka.TakeUsage()[kmsg.Fetch].Bytes
		}
		whole := fetch(0)
		for group := range 10 {
			fetch(group)
		}
		w.Follower().MaxMemory = 200_000 // for two or three partitions
		w.Sample(t.Context())
		if newest, oldest := fetch(9), fetch(0); newest > whole/10 || oldest < whole/2 {
			t.Errorf("of %d bytes, %d are read again for the group that was asked about last, and %d for the first", whole, newest, oldest)
		}
	})
}
