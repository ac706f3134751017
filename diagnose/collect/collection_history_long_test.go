//go:build long

package collect

import (
	"context"
	"flag"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var baselineHistories = flag.Int("baseline-histories", 4, "how many random histories TestPromisesOfUnreadCommits plays")

// Whatever a group did before the watcher came and since, leaving commits unread changes no verdict.
func TestPromisesOfUnreadCommits(t *testing.T) {
	sample.NeedsAll(t)
	spared := 0
	for seed := range uint64(*baselineHistories) {
		synctest.Test(t, func(t *testing.T) {
			kafka, g := newBusyPartition(t, 12*time.Minute)
			go kafka.Run(t.Context())
			draw, members := rand.New(rand.NewPCG(seed, 1)), 2
			changes := []func(){
				func() { g.Join(); members++ },
				func() { n := min(members, 1+draw.IntN(2)); g.Leave(n); members -= n },
				func() { g.Hang(draw.IntN(3)) },
				func() { g.Join(); g.Leave(1) },
			}
			time.Sleep(time.Second / 2) // so that nothing coincides with a commit
			for range draw.IntN(3) * draw.IntN(2) {
				changes[draw.IntN(len(changes))]()
				time.Sleep(time.Duration(1+draw.IntN(12)) * time.Minute)
			}
			r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, func(context.Context) {})
			w.Follower().Tails = &offsetstopic.Tails{}
			watchFor(t, w, 3)
			for step := range 2 {
				changes[draw.IntN(len(changes))]()
				watchFor(t, w, draw.IntN(5))
				if got, want := describeVerdict(askAbout(t, r, g.ID)), describeVerdict(askAfterReadingAll(t, r, g.ID)); got != want {
					t.Fatalf("seed %d, step %d:\n%s\nwant\n%s", seed, step, got, want)
				}
			}
			if h := askAbout(t, r, g.ID).Groups[0].History; h.Records[0].At.Before(h.From) { // older than all that was read
				spared++
			}
		})
	}
	if t.Logf("commits stayed unread in %d of %d histories", spared, *baselineHistories); spared == 0 || spared == *baselineHistories {
		t.Error("the histories must show both ways")
	}
}

// askAfterReadingAll asks about a group with every record of its coordinator in memory, and puts back what was there.
func askAfterReadingAll(t *testing.T, r *Runner, group string) diagnose.Evidence {
	t.Helper()
	f := r.watcher.Follower()
	kept := f.Tails
	f.Tails = &offsetstopic.Tails{}
	defer func() { f.Tails = kept }()

	c := r.newCollection(diagnose.Request{})
	c.topo = r.known()
	_, coordinator, _ := cluster.FindOffsetsPartition(c.topo, group)
	if scan := c.newHistoryReader().Scan(t.Context(), time.Time{}, coordinator); !scan.Reading.OK() {
		t.Errorf("the log wasn't read to its start: %+v", scan.Reading)
	}
	return askAbout(t, r, group)
}
