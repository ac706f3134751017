package scriptedkafka

import (
	"context"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// BigGroupID is the id of a [BigGroup].
const BigGroupID = "big"

// BigGroup is one broker with one group, whose [BigScript] it shows as far as the clock has got. It is a [Replay] with the
// cheap log of a [Large] cluster. It never changes, so it is safe for concurrent use.
type BigGroup struct {
	replay     *Replay
	log        *largeLog
	commitKeys []string
	script     BigScript
}

// NewBigGroup returns a broker that advertises 127.0.0.1 and port, and whose script began at start.
func NewBigGroup(script BigScript, port int, start time.Time) *BigGroup {
	played := playBigScript(script, start)

	replay := NewReplay(&trace.Cluster{Brokers: 1, Groups: []trace.Group{played.group}}, start)
	replay.port = int32(port)

	return &BigGroup{replay: replay, log: played.log, commitKeys: encodeCommitKeys(&played.group), script: script}
}

// Dial connects in memory, so that it works in testing/synctest.
func (g *BigGroup) Dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	go g.serveConn(server)
	return client, nil
}

// Serve answers until the listener is closed.
func (g *BigGroup) Serve(ln net.Listener) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		go g.serveConn(conn)
	}
}

func (g *BigGroup) serveConn(conn net.Conn) {
	serveRequests(conn, func() bool { return true }, g.answer)
}

func (g *BigGroup) answer(req kmsg.Request) kmsg.Response {
	moment := replayMoment{g.replay, brokerID, time.Since(g.replay.start)}

	switch req := req.(type) {
	case *kmsg.FetchRequest:
		if g.script.DeniesOffsets {
			return answerFetch(req, nil)
		}
		return answerFetch(req, g.readLog)
	case *kmsg.ListOffsetsRequest:
		return answerOffsets(req, func(topic string, partition int32, timestamp int64) (offset, millis int64) {
			if topic == offsetsTopic {
				return g.cutLog(partition).findOffset(timestamp)
			}
			return moment.findOffset(moment.byTopic[topic].Partitions[partition].Ends, timestamp)
		})
	}

	return moment.answer(req)
}

func (g *BigGroup) readLog(asked kmsg.FetchRequestTopicPartition) (batches []byte, end int64) {
	log := g.cutLog(asked.Partition)
	listKeys := func(int32) []string { return g.commitKeys }

	return log.encodeFrom(asked.FetchOffset, int(asked.PartitionMaxBytes), listKeys), log.end
}

// cutLog returns a partition of __consumer_offsets without its future.
func (g *BigGroup) cutLog(partition int32) *largeLog {
	if partition != trace.FindOffsetsPartition(BigGroupID) {
		return &largeLog{}
	}
	return g.log.cutAfter(time.Now())
}
