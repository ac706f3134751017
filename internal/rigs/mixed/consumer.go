package mixed

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// verb is a command to a consumer. The programs in apps/ read them from standard input as
// "VERB ID MILLISECONDS", after "start ID GROUP TOPIC LIBRARY [KEY=VALUE]...".
type verb string

const (
	work          verb = "work"   // take this long for each record
	stall         verb = "stall"  // don't poll for this long, once; not kafkajs
	pause         verb = "pause"  // stop reading partition 0; franz-go, Spring, librdkafka and kafkajs
	rewind        verb = "rewind" // seek to the start; franz-go only
	commitSync    verb = "commit" // after each batch; a refusal restarts the consumer. Plain Java only
	closeConsumer verb = "close"
)

// consumer is one member of a group. A record that is not JSON crashes it.
type consumer interface {
	tell(verb, time.Duration) error
	alive() bool
}

// hostedConsumer lives in another process.
type hostedConsumer struct {
	host *host
	id   int
}

func (c hostedConsumer) alive() bool { return c.host.Alive() }

func (c hostedConsumer) tell(v verb, d time.Duration) error {
	_, err := fmt.Fprintln(c.host.stdin, v, c.id, d.Milliseconds())
	return err
}

// franzConsumer lives in the lab's process.
type franzConsumer struct {
	group          Group
	client         *kgo.Client
	stop           context.CancelFunc
	work, stall    atomic.Int64
	rewind, closed atomic.Bool
}

func (c *franzConsumer) alive() bool { return !c.closed.Load() }

func (c *franzConsumer) tell(v verb, d time.Duration) error {
	switch v {
	case work:
		c.work.Store(int64(d))
	case stall:
		c.stall.Store(int64(d))
	case pause:
		c.client.PauseFetchPartitions(map[string][]int32{c.group.topic(): {0}, c.group.otherTopic(): {2}})
	case rewind:
		c.rewind.Store(true)
	case closeConsumer:
		c.stop()
	case commitSync:
		return fmt.Errorf("franz-go consumers can't %s", v)
	}
	return nil
}

func (c *franzConsumer) run(ctx context.Context, logger *log.Logger) {
	defer c.closed.Store(true)
	defer c.client.Close()
	for stage.Sleep(ctx, time.Duration(c.stall.Swap(0))) {
		if c.rewind.Swap(false) {
			start := map[int32]kgo.EpochOffset{}
			for p := range int32(c.group.Partitions) {
				start[p] = kgo.EpochOffset{Epoch: -1}
			}
			c.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{c.group.topic(): start})
		}
		fetches := c.client.PollRecords(ctx, 50)
		if err := fetches.Err(); err != nil && ctx.Err() == nil {
			logger.Println(c.group.Name, err)
		}
		for r := range fetches.RecordsAll() {
			if !json.Valid(r.Value) {
				logger.Println(c.group.Name, "crashed: the record is not JSON")
				return
			}
		}
		stage.Sleep(ctx, time.Duration(c.work.Load()*int64(fetches.NumRecords())))
	}
}
