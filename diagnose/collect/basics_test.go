package collect

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// With a wrong address the answer names it, and comes at once.
func TestWrongAddressesAreNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		k, err := NewKafkaWith(readkafka.Config{BootstrapServers: []string{"a:1", "b:2", "c:3", "d:4", "e:5", "f:6"}}, kafkatest.Quiet(), readkafka.Options{
			Dialer: func(context.Context, string, string) (net.Conn, error) { return kafkatest.Refuse() },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		f.k = k
		start := time.Now()
		b := f.collect(f.runner(nil, nil), diagnose.Request{}).Basics
		if took := time.Since(start); took > time.Second {
			t.Errorf("took %s", took)
		}
		if len(b.Addresses) != 5 || b.Addresses[1] != (diagnose.Address{Address: "b:2", Said: b.Addresses[0].Said, Hint: b.Addresses[0].Hint, Fault: diagnose.ConnectionRefused}) {
			t.Errorf("addresses %+v", b.Addresses)
		}
		for name, r := range map[string]diagnose.Reading{
			"partitions": b.Partitions.Reading, "disks": b.DisksReading, "controllers": b.Controllers.Reading, "unread": b.UnreadReading,
		} {
			if r.Status != diagnose.StatusUnreachable {
				t.Errorf("%s: %+v", name, r)
			}
		}
	})
}

// Groups without members whose records wait: who read them, since when nobody does,
// and how old the oldest record is. Retired ones are only counted.
func TestUnreadGroups(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(2, "t"), kfake.SeedTopics(1, "other"))
		log := f.CreateOffsetsLog(4)
		f.Produce("t", 2, 5)
		f.Commit("replay", "t", 2, 2) // never had a member
		for _, g := range []string{"retired", "orders", "done"} {
			cl := f.Member(g, "t")
			f.WaitStable(g, 1)
			cl.Close()
		}
		for _, g := range []string{"retired", "orders", "done"} {
			f.Commit(g, "t", 2, 4) // kfake forgets an empty group without commits
		}
		time.Sleep(50 * time.Hour)
		old := time.Now().Add(-50 * time.Hour)
		log.Record("retired", old, 1, "r")
		log.Record("retired", old.Add(time.Second), 2)

		f.Produce("t", 2, 5)
		f.Commit("orders", "t", 2, 5)
		f.Commit("done", "t", 2, 100)
		stopped := time.Now()
		log.Record("orders", stopped.Add(-time.Hour), 1, "a")
		log.Commits("orders", stopped.Add(-time.Minute), stopped, 1)
		log.Record("orders", stopped, 2)
		time.Sleep(3 * time.Hour)
		f.Produce("t", 2, 5)

		b := f.collect(f.runner(nil, nil), diagnose.Request{}).Basics
		if !b.UnreadReading.OK() || len(b.Unread) != 1 || b.UnreadMore != 2 {
			t.Fatalf("%+v, want one group and two retired ones", b)
		}
		u := b.Unread[0]
		if u.Group != "orders" || u.Waiting != 20 || u.Assigns || u.LastClient != "client-a" || u.LastHost == "" {
			t.Errorf("%+v", u)
		}
		if !u.Left.Equal(stopped.UTC().Truncate(time.Millisecond)) || !u.Joined.Equal(u.Left.Add(-time.Hour)) || !u.LastCommit.Equal(u.Left.Add(-time.Minute)) {
			t.Errorf("joined %s, last commit %s, left %s; want %s", u.Joined, u.LastCommit, u.Left, stopped)
		}
		if off := u.Oldest.Sub(stopped).Abs(); off > 10*time.Minute {
			t.Errorf("oldest record of %s, want about %s", u.Oldest, stopped)
		}
		asked := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "retired"}}).Basics
		if len(asked.Unread) != 1 || asked.Unread[0].Group != "retired" || asked.UnreadMore != 0 {
			t.Errorf("asked about a retired group: %+v", asked.Unread)
		}
		for topic, want := range map[string]int{"t": 1, "other": 0} {
			if b := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Topic: topic}}).Basics; len(b.Unread) != want {
				t.Errorf("asked about topic %s: %+v, want %d", topic, b.Unread, want)
			}
		}
	})
}
