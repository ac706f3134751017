package collect

import (
	"context"
	"encoding/binary"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// slowFetchConn stands for a server that is short of CPU: each piece of the offsets topic takes a while.
type slowFetchConn struct{ net.Conn }

func (c slowFetchConn) Write(request []byte) (int, error) {
	if kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.Fetch {
		time.Sleep(1800 * time.Millisecond)
	}
	return c.Conn.Write(request)
}

// watchSlowly returns the runner of a server that has just begun to watch a calm group.
func watchSlowly(t *testing.T, partitions int) *Runner {
	t.Helper()
	script := scriptedkafka.BigScript{
		Protocol: scriptedkafka.Classic, Members: 20, PartitionsEach: partitions / 20, Trigger: scriptedkafka.PollTimeout,
		Rounds: 1, CalmBefore: 10 * time.Minute,
	}

	broker := scriptedkafka.NewBigGroup(script, 9092, time.Now())
	time.Sleep(2 * time.Minute)

	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := broker.Dial(ctx, network, address)
		return slowFetchConn{conn}, err
	}

	t.Cleanup(func() { time.Sleep(time.Minute) }) // for a fetch that was given up
	runner, _ := watchScripted(t, readkafka.Options{Dialer: dial}, func(context.Context) {})

	return runner
}

func readsWholeWindow(t *testing.T, runner *Runner) bool {
	t.Helper()
	from := askAbout(t, runner, scriptedkafka.BigGroupID).Groups[0].History.CompleteFrom

	return !from.IsZero() && time.Since(from) > runner.cfg.Window
}

func TestBudgetFollowsTheGroupsSize(t *testing.T) {
	for partitions, want := range map[int]bool{5000: false, 5020: true} {
		synctest.Test(t, func(t *testing.T) {
			runner := watchSlowly(t, partitions)

			if got := readsWholeWindow(t, runner); got != want {
				t.Errorf("%d partitions: read the whole window = %t, want %t", partitions, got, want)
			}
		})
	}
}

func TestCheckThatRunsOutOfTimeCountsForTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runner := watchSlowly(t, 5000)

		if readsWholeWindow(t, runner) {
			t.Fatal("the first check has to run out of time")
		}

		for range 2 {
			time.Sleep(10 * time.Second)
			readsWholeWindow(t, runner)
		}

		// Catching up now takes more than half of a check's time.
		time.Sleep(time.Minute)
		if !readsWholeWindow(t, runner) {
			t.Error("what the earlier checks had read is lost")
		}
	})
}
