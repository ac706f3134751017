//go:build lab

package commandtest

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// newerTrials are of share and streams groups.
var newerTrials = []trial{
	{step: "share-lock-short/longer-lock", fault: playShare(8, 14), alike: playShare(20, 14), carryOut: pasteCommand, gauge: redeliveries},
	{step: "share-lock-short/smaller-batches", fault: playShare(20, 35), alike: playShare(8, 14), gauge: redeliveries, carryOut: func(s *stage) {
		s.stop()
		s.app.batch = s.findNumber(`max.poll.records=(\d+)`)
		s.startShareConsumer()
	}},
	{step: "share-lock-short/dead-letter-topic", fault: playSlowRecords, alike: playShareWithDeadLetters, carryOut: pasteCommand, gauge: deadLetters, stays: true},

	{step: "streams-not-ready/create-the-topic", fault: playStreams(topology{}), alike: playStreams(topology{inputs: []int32{2}}), gauge: activeTasks, carryOut: func(s *stage) {
		s.paste("PARTITIONS", "2")
	}},
	{
		step: "streams-not-ready/reset-the-internal-topics", fault: playStreams(topology{inputs: []int32{2}, changelog: 1}),
		alike: playStreams(topology{inputs: []int32{2}, changelog: 2}), gauge: activeTasks, carryOut: func(s *stage) {
			s.command = streams + `--reset-offsets --group "$GROUP" --all-input-topics --to-earliest --dry-run` // the manual's
			s.stop()
			s.paste()
			s.expectPartitions(s.changelog(), 1)
			s.paste("--dry-run", "--execute --delete-all-internal-topics")
			s.startStreams(topology{inputs: []int32{2}})
		},
	},
	{
		step: "streams-not-ready/same-partitions", fault: playStreams(topology{inputs: []int32{2, 3}, joined: true}),
		alike: playStreams(topology{inputs: []int32{2, 3}}), gauge: activeTasks, carryOut: func(s *stage) {
			s.stop()
			s.createTopic(s.secondTopic()+"-copy", 2)
			s.restartStreams(topology{inputs: []int32{2, 2}, joined: true, second: s.secondTopic() + "-copy"})
		},
	},
	{
		step: "streams-not-ready/fewer-copies", fault: playStreams(topology{inputs: []int32{2}, replicas: 3}),
		alike: playStreams(topology{inputs: []int32{2}, restricted: true}), gauge: activeTasks, carryOut: func(s *stage) {
			s.restartStreams(topology{inputs: []int32{2}, replicas: int16(s.findNumber(`to (\d+) or less`))})
		},
	},
	{
		step: "streams-not-ready/right-to-create", fault: playStreams(topology{inputs: []int32{2}, restricted: true}),
		alike: playStreams(topology{inputs: []int32{2}, replicas: 3}), gauge: activeTasks, carryOut: func(s *stage) {
			s.allow(kadm.NewACLs().Topics(s.group + "-").ResourcePatternType(kadm.ACLPatternPrefixed).Operations(kadm.OpCreate))
		},
	},
}

// shareWork lets a consumer keep up with a record a second, so that nothing but the lock is wrong.
const shareWork = 700 * time.Millisecond

// playShare takes the lock duration and the time of a batch, in seconds.
func playShare(lock, batch int) func(*stage) {
	return func(s *stage) {
		s.open(5*time.Minute, 1)
		s.setGroupConfig("share.record.lock.duration.ms", fmt.Sprint(1000*lock))
		s.setGroupConfig("share.auto.offset.reset", "earliest")
		s.app = app{batch: int(time.Duration(batch) * time.Second / shareWork), work: shareWork}
		s.startShareConsumer()
	}
}

// playSlowRecords has each record outlast the lock. A batch that does isn't enough to lose
// any, as the broker hands a record out alone for its last delivery.
func playSlowRecords(s *stage) {
	s.open(0, 1)
	s.setGroupConfig("share.record.lock.duration.ms", "8000")
	s.setGroupConfig("share.delivery.count.limit", "2")
	s.app = app{batch: 1, work: 12 * time.Second}
	s.startShareConsumer()
}

func (s *stage) setGroupConfig(key, value string) {
	s.setConfig(kmsg.ConfigResourceTypeGroupConfig, s.group, key, value)
}

func playShareWithDeadLetters(s *stage) {
	_, err := s.admin.CreateTopic(s.Context(), 1, 1, map[string]*string{"errors.deadletterqueue.group.enable": new("true")}, "dlq."+s.group)
	check(s.T, err)
	playSlowRecords(s)
	s.setGroupConfig("errors.deadletterqueue.topic.name", "dlq."+s.group)
}

// startShareConsumer counts redelivered records as handled.
func (s *stage) startShareConsumer() {
	a := s.app
	cl := s.connect(kgo.ShareGroup(s.group), kgo.ConsumeTopics(s.topic), kgo.ShareMaxRecords(int32(a.batch)), kgo.ShareMaxRecordsStrict(), kgo.ConnIdleTimeout(10*time.Minute))
	s.members = append(s.members, s.background(func(ctx context.Context) {
		defer cl.Close()
		for ctx.Err() == nil {
			for r := range cl.PollFetches(ctx).RecordsAll() {
				if pause(ctx, a.work) && r.DeliveryCount() > 1 {
					s.handled.Add(1)
				}
			}
		}
	}))
}

var (
	redeliveries = gauge{"records redelivered in 40 s", func(s *stage) float64 {
		return 40 * measureRate(40*time.Second, func() float64 { return float64(s.handled.Load()) })
	}, func(before, after float64) bool { return before > 0 && after == 0 }}

	deadLetters = gauge{"dead letters kept", func(s *stage) float64 {
		ends, _ := s.admin.ListEndOffsets(s.Context(), "dlq."+s.group) // at first there is no such topic
		return float64(max(0, ends["dlq."+s.group][0].Offset))
	}, rises}
)

// topology is a Streams application with one store, and the state of its topics.
type topology struct {
	// inputs are the partitions of its one or two source topics; without any, its one doesn't exist.
	inputs []int32
	second string
	joined bool
	// changelog are the partitions of the one that exists; replicas is its replication.factor.
	changelog int32
	replicas  int16
	// restricted says that it lacks the Create ACL.
	restricted bool
}

func playStreams(t topology) func(*stage) {
	return func(s *stage) {
		if len(t.inputs) > 0 {
			s.createTopic(s.topic, t.inputs[0])
		}
		if len(t.inputs) > 1 {
			s.createTopic(s.secondTopic(), t.inputs[1])
		}
		if t.changelog > 0 {
			s.createTopic(s.changelog(), t.changelog)
			s.feed(s.topic, time.Minute, 1, 1)
			s.rates.Store(&[]int{})
			s.commit(50)
		}
		s.startStreams(t)
	}
}

// restartStreams deletes the group, as a broker refuses a changed topology.
func (s *stage) restartStreams(t topology) {
	s.stop()
	_, err := s.admin.DeleteGroup(s.Context(), s.group)
	check(s.T, err)
	s.startStreams(t)
}

// startStreams speaks the streams protocol for one instance, which takes the tasks that it is given.
func (s *stage) startStreams(t topology) {
	part := kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
		SubtopologyID: "0", SourceTopics: []string{s.topic}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: s.changelog(), ReplicationFactor: t.replicas}},
	}
	if len(t.inputs) > 1 {
		part.SourceTopics = append(part.SourceTopics, cmp.Or(t.second, s.secondTopic()))
	}
	if t.joined {
		part.CopartitionGroups = []kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup{{SourceTopics: []int16{0, 1}}}
	}
	cl := s.client
	if t.restricted {
		s.allowReading()
		s.allow(kadm.NewACLs().Topics(s.group+"-").ResourcePatternType(kadm.ACLPatternPrefixed).Operations(kadm.OpDescribe, kadm.OpDescribeConfigs))
		var err error
		cl, err = kgo.NewClient(s.login(lab.SASLUser)...)
		check(s.T, err)
		s.Cleanup(cl.Close)
	}
	s.members = append(s.members, s.background(func(ctx context.Context) {
		req := kmsg.NewPtrStreamsGroupHeartbeatRequest()
		req.Group, req.MemberID, req.RebalanceTimeoutMillis, req.ProcessID = s.group, "instance", 300000, new("process")
		req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
		req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{part}}
		for pause(ctx, 3*time.Second) {
			resp, err := req.RequestWith(ctx, cl.Broker(1))
			if err != nil || resp.ErrorCode != 0 {
				s.Logf("heartbeat: %v, %+v", err, resp)
				continue
			}
			req.MemberEpoch, req.Topology = resp.MemberEpoch, nil
			if resp.ActiveTasks != nil {
				req.ActiveTasks = resp.ActiveTasks
			}
		}
		req.MemberEpoch, req.Topology = leave, nil
		_, _ = req.RequestWith(s.Context(), cl.Broker(1))
	}))
}

var activeTasks = gauge{"active tasks", func(s *stage) (n float64) {
	resp, err := (&kmsg.StreamsGroupDescribeRequest{Groups: []string{s.group}}).RequestWith(s.Context(), s.client.Broker(1))
	check(s.T, err)
	for _, m := range resp.Groups[0].Members {
		for _, tasks := range m.Assignment.ActiveTasks {
			n += float64(len(tasks.Partitions))
		}
	}
	return n
}, rises}
