//go:build e2e && lab

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// unseenShape is an application while it is healthy.
type unseenShape struct {
	group               string
	topics              []string
	partitions, members int
	// rate is in records a second and topic.
	rate int
	// work is what a record takes.
	work time.Duration
	// past is the time between a partition's records in the last 26 hours; 0: the topics are new.
	past time.Duration
	// session is 0 for 45 s.
	session time.Duration
	// replicas repeats over the partitions; nil: all three brokers.
	replicas [][]int32
}

// unseenHandler processes a record, and says whether its offset is to be committed.
type unseenHandler func(ctx context.Context, c *kgo.Client, r *kgo.Record) bool

// unseenRelease is how a consumer's process behaves. The zero value is healthy.
type unseenRelease struct {
	// crashesAfter is 0 for never.
	crashesAfter time.Duration
	// noReset makes an offset out of range fatal.
	noReset bool
}

// unseenProcess is a consumer under a supervisor, which restarts it until stop or kill.
type unseenProcess struct{ stop, kill func() }

// unseenApp is a running application: a producer and a group.
type unseenApp struct {
	unseenShape
	t       *testing.T
	s       *liveStage
	writes  atomic.Int32
	handler atomic.Pointer[unseenHandler]
	// starts counts the starts of consumers, restarts included.
	starts    atomic.Int32
	processes []unseenProcess
}

// unseenSleep says whether the whole time has passed.
func unseenSleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

func unseenTaking(d time.Duration) unseenHandler {
	return func(ctx context.Context, _ *kgo.Client, _ *kgo.Record) bool { return unseenSleep(ctx, d) }
}

func (a *unseenApp) handle(h unseenHandler) { a.handler.Store(&h) }

func (a *unseenApp) check(err error) {
	if err != nil && a.t.Context().Err() == nil {
		a.t.Errorf("%s: %v", a.group, err)
	}
}

func (a *unseenApp) createTopics() error {
	request := kmsg.NewPtrCreateTopicsRequest()
	for _, name := range a.topics {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, int32(a.partitions), 3
		if a.replicas != nil {
			topic.NumPartitions, topic.ReplicationFactor = -1, -1
			for p := range a.partitions {
				topic.ReplicaAssignment = append(topic.ReplicaAssignment,
					kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: a.replicas[p%len(a.replicas)]})
			}
		}
		request.Topics = append(request.Topics, topic)
	}
	response, err := request.RequestWith(a.t.Context(), a.s.client)
	if err != nil {
		return err
	}
	for _, topic := range response.Topics {
		err = errors.Join(err, kerr.ErrorForCode(topic.ErrorCode))
	}
	return err
}

// writePast fills the last 26 hours, and returns the offsets of a group that has read it all.
func (a *unseenApp) writePast() kadm.Offsets {
	var read kadm.Offsets
	var failed sync.Once
	done := func(_ *kgo.Record, err error) {
		if err != nil {
			failed.Do(func() { a.check(err) })
		}
	}
	value, now := []byte("{}"), time.Now()
	for _, topic := range a.topics {
		for p := range int32(a.partitions) {
			var count int64
			for at := now.Add(-26 * time.Hour); a.past > 0 && at.Before(now); at = at.Add(a.past) {
				a.s.client.Produce(a.t.Context(), &kgo.Record{Topic: topic, Partition: p, Timestamp: at, Value: value}, done)
				count++
			}
			read.AddOffset(topic, p, count, -1)
		}
	}
	a.check(a.s.client.Flush(a.t.Context()))
	return read
}

func (a *unseenApp) produce() {
	tick, value, sent := time.NewTicker(time.Second), make([]byte, 200), 0
	defer tick.Stop()
	for ctx := a.t.Context(); ctx.Err() == nil; <-tick.C {
		for range a.writes.Load() {
			for _, topic := range a.topics {
				// A partition without a leader must not hold up the others.
				a.s.client.TryProduce(ctx, &kgo.Record{Topic: topic, Partition: int32(sent % a.partitions), Value: value}, nil)
			}
			sent++
		}
	}
}

func (a *unseenApp) clientOptions() []kgo.Opt {
	return []kgo.Opt{kgo.SeedBrokers(strings.Split(a.s.Info().Bootstrap, ",")...), kgo.ClientID(a.group), kgo.ConsumeTopics(a.topics...)}
}

// consume is one life of a consumer. When running ends it leaves the group; when alive ends it can't.
func (a *unseenApp) consume(alive, running context.Context, release unseenRelease) {
	a.starts.Add(1)
	alive, crash := context.WithCancel(alive)
	defer crash()
	running, end := context.WithCancel(running)
	defer end()
	context.AfterFunc(alive, end)
	if release.crashesAfter > 0 {
		defer time.AfterFunc(release.crashesAfter, crash).Stop()
	}
	options := append(a.clientOptions(), kgo.WithContext(alive), kgo.ConsumerGroup(a.group), kgo.Balancers(kgo.RangeBalancer()), kgo.AutoCommitMarks())
	if a.session > 0 {
		options = append(options, kgo.SessionTimeout(a.session))
	}
	if release.noReset {
		options = append(options, kgo.ConsumeResetOffset(kgo.NoResetOffset()))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		a.check(err)
		return
	}
	defer client.Close()
	for running.Err() == nil {
		// One at a time, so that nothing is in hand when a handler pauses or seeks.
		fetches := client.PollRecords(running, 1)
		if errors.Is(fetches.Err(), kerr.OffsetOutOfRange) {
			return
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if (*a.handler.Load())(running, client, r) {
				client.MarkCommitRecords(r)
			}
		})
	}
}

func (a *unseenApp) startProcess(release unseenRelease) unseenProcess {
	const restartDelay = 10 * time.Second
	alive, kill := context.WithCancel(a.t.Context())
	running, stop := context.WithCancel(alive)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for again := true; again; again = unseenSleep(running, restartDelay) {
			a.consume(alive, running, release)
		}
	}()
	return unseenProcess{stop: func() { stop(); <-done }, kill: kill}
}

// roll replaces the consumers one by one.
func (a *unseenApp) roll(release unseenRelease, apart time.Duration) {
	for i, p := range a.processes {
		p.stop()
		a.processes[i] = a.startProcess(release)
		time.Sleep(apart)
	}
}

// startUnseenApps writes every past first, so that no running application feels that load.
func startUnseenApps(t *testing.T, s *liveStage, shapes []unseenShape) []*unseenApp {
	t.Helper()
	apps := make([]*unseenApp, len(shapes))
	for i, shape := range shapes {
		apps[i] = &unseenApp{unseenShape: shape, t: t, s: s}
		must(t, apps[i].createTopics())
	}
	for _, a := range apps {
		must(t, s.admin.CommitAllOffsets(t.Context(), a.group, a.writePast()))
	}
	for _, a := range apps {
		a.writes.Store(int32(a.rate))
		a.handle(unseenTaking(a.work))
		go a.produce()
		for range a.members {
			a.processes = append(a.processes, a.startProcess(unseenRelease{}))
		}
	}
	return apps
}

// unseenSample is what Kafka says of an application. Offsets are by topic, then partition.
type unseenSample struct {
	at                    time.Time
	state                 string
	members               []string
	start, end, committed []int64
	brokers, leaderless   int
	// starts is the one figure that the application gives.
	starts int
}

func unseenSum(offsets []int64) (sum int64) {
	for _, o := range offsets {
		sum += o
	}
	return sum
}

func (s unseenSample) lag() int64 { return unseenSum(s.end) - unseenSum(s.committed) }

// unseenChange is an incident's first and last sample, and one from half-way.
type unseenChange struct{ before, middle, after unseenSample }

// written and read count in the second half, when the fault has settled.
func (c unseenChange) written() int64 { return unseenSum(c.after.end) - unseenSum(c.middle.end) }

func (c unseenChange) read() int64 {
	return unseenSum(c.after.committed) - unseenSum(c.middle.committed)
}

// standing counts the partitions that got records but no commit in the second half.
func (c unseenChange) standing() (n int) {
	for p := range c.after.end {
		if c.after.end[p] > c.middle.end[p] && c.after.committed[p] == c.middle.committed[p] {
			n++
		}
	}
	return n
}

func (c unseenChange) sameMembers() bool { return slices.Equal(c.before.members, c.after.members) }

func (s unseenSample) String() string {
	var members []string
	for _, id := range s.members {
		members = append(members, id[max(0, len(id)-4):])
	}
	line := fmt.Sprintf("%s %s, members %v, %d starts, %d brokers, %d partitions without a leader",
		s.at.UTC().Format(time.TimeOnly), s.state, members, s.starts, s.brokers, s.leaderless)
	if s.end == nil {
		return line
	}
	return fmt.Sprintf("%s, lag %d\n         start %v\n         end %v\n         committed %v", line, s.lag(), s.start, s.end, s.committed)
}

// sample leaves the offsets out while a partition has no leader to ask.
func (a *unseenApp) sample() (unseenSample, error) {
	ctx, cancel := context.WithTimeout(a.t.Context(), 25*time.Second)
	defer cancel()
	s, admin := unseenSample{at: time.Now(), starts: int(a.starts.Load())}, a.s.admin
	metadata, err := admin.Metadata(ctx, a.topics...)
	if err != nil {
		return s, err
	}
	s.brokers = len(metadata.Brokers)
	metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		if p.Leader < 0 {
			s.leaderless++
		}
	})
	groups, err := admin.DescribeGroups(ctx, a.group)
	if err != nil {
		return s, err
	}
	s.state = groups[a.group].State
	for _, m := range groups[a.group].Members {
		s.members = append(s.members, m.MemberID)
	}
	slices.Sort(s.members)
	if s.leaderless > 0 {
		return s, nil
	}
	committed, commitErr := admin.FetchOffsets(ctx, a.group)
	start, startErr := admin.ListStartOffsets(ctx, a.topics...)
	end, endErr := admin.ListEndOffsets(ctx, a.topics...)
	for _, topic := range a.topics {
		for p := range int32(a.partitions) {
			s.start, s.end = append(s.start, start[topic][p].Offset), append(s.end, end[topic][p].Offset)
			s.committed = append(s.committed, committed[topic][p].At)
		}
	}
	return s, errors.Join(commitErr, startErr, endErr, committed.Error(), start.Error(), end.Error())
}
