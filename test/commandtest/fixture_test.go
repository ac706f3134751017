//go:build long || lab

package commandtest

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// cluster is a lab. The test's own clients reach it in plain text, tools at bootstrap.
type cluster struct {
	version, plaintext, sasl string
	bootstrap, brokerLog     string
	tools                    lab.Tools
	client                   *kgo.Client
	admin                    *kadm.Client
}

// fixture is one proof's command, with a topic and a group of its own.
type fixture struct {
	*testing.T
	*cluster
	command, topic, group string
	// ofStreams makes its group a streams group (KIP-1071).
	ofStreams bool
}

// resumeAt is later than the records of fillTopic, and within the hour that brokers accept.
var resumeAt = time.Now().Add(55 * time.Minute).Truncate(time.Second)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newFixture has the playbooks fill the command in, as they do for a card.
func newFixture(t *testing.T, c *cluster, p proof) fixture {
	t.Helper()
	f := fixture{T: t, cluster: c, topic: p.name + "-in", group: p.name}
	if !p.plainGroup {
		f.group += ` it's $(false)`
	}
	facts := []diagnose.Fact{diagnose.FactText("resume_at", resumeAt.UTC().Format("2006-01-02T15:04:05.000Z"))}
	for name, text := range map[string]string{
		"group": f.group, "client": f.group, "topic": f.topic, "numbers": "0,1",
		"absent": p.name + "-new", "uncreated": p.name + "-new", "dead_letters": "dlq." + p.name,
	} {
		facts = append(facts, diagnose.FactText(name, text))
	}
	for name, n := range map[string]float64{
		"broker": 1, "number": 1, "offset": 4, "logged_offset": 6, "after": 5, "first": 10,
		"session_needed_ms": 55000, "lock_ms": 60000, "longer": 1209600000, "more": 20e9, "doubled": 2097152, "more_threads": 8,
	} {
		facts = append(facts, diagnose.FactCount(name, n))
	}
	if p.byHand {
		f.command = fillByHand(p.command, facts)
		return f
	}
	book := fmt.Sprintf("class: quiet\nsteps:\n  - {id: run, title: Run it, safety: look, command: %q}\n", p.command)
	set, err := playbooks.Load(fstest.MapFS{"quiet.yaml": {Data: []byte(book)}})
	check(t, err)
	step, ok := set.Next(diagnose.Diagnosis{
		Findings:   []diagnose.Finding{{Class: diagnose.Quiet, Facts: facts}},
		Connection: diagnose.Cluster{Version: c.version, Secured: true}.Connection(),
	}, nil)
	if !ok {
		t.Fatalf("newFixture lacks a value for %s", p.command)
	}
	f.command = step.View.Command
	return f
}

// fillByHand does what the manual asks of its reader: it replaces the values in braces, and names a login.
func fillByHand(command string, facts []diagnose.Fact) string {
	edits := []string{`"$BOOTSTRAP"`, `"$BOOTSTRAP" --command-config admin.properties`}
	for _, fact := range facts {
		word := say.ShellQuote(fact.Text)
		if fact.Unit == diagnose.UnitCount {
			word = fmt.Sprintf("%.0f", fact.Number)
		}
		edits = append(edits, "{"+fact.Name+"}", word)
	}
	return strings.NewReplacer(edits...).Replace(command)
}

func (f fixture) try(line string) (string, error) {
	ctx, cancel := context.WithTimeout(f.Context(), 3*time.Minute)
	defer cancel()
	cmd := f.tools.Command(ctx, line, "BOOTSTRAP="+f.bootstrap, "GROUP="+f.group)
	cmd.Dir, cmd.WaitDelay = f.tools.Dir, time.Second
	out, err := cmd.CombinedOutput()
	f.Logf("$ %s\n%.2000s", line, out)
	return string(out), err
}

// run runs the command, after the edits (old, new, …) that its step asks the reader for.
func (f fixture) run(edits ...string) string {
	f.Helper()
	out, err := f.try(strings.NewReplacer(edits...).Replace(f.command))
	check(f.T, err)
	return out
}

func (f fixture) expectOutput(pattern string, edits ...string) {
	f.Helper()
	if !regexp.MustCompile(pattern).MatchString(f.run(edits...)) {
		f.Errorf("the output doesn't match %s", pattern)
	}
}

// await polls, because a broker learns of a change after the controller has confirmed it.
func (f fixture) await(what string, holds func() bool) {
	f.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.Fatalf("never saw: %s", what)
		}
	}
}

func (f fixture) connect(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(f.plaintext), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(100*time.Millisecond))...)
	check(f.T, err)
	f.Cleanup(cl.Close)
	return cl
}

func (f fixture) createTopic(name string, partitions int32) {
	_, err := f.admin.CreateTopic(f.Context(), partitions, 1, nil, name)
	check(f.T, err)
	f.expectPartitions(name, int(partitions))
}

func (f fixture) expectPartitions(topic string, n int) {
	f.Helper()
	f.await(fmt.Sprintf("%s with %d partitions", topic, n), func() bool {
		topics, err := f.admin.ListTopics(f.Context())
		return err == nil && len(topics[topic].Partitions) == n
	})
}

// fillTopic writes ten records to each of two partitions, and commits offset 4 in both.
func (f fixture) fillTopic() {
	f.createTopic(f.topic, 2)
	var records []*kgo.Record
	for i := range int32(20) {
		records = append(records, &kgo.Record{Topic: f.topic, Partition: i / 10, Value: fmt.Appendf(nil, "record-%d-%d", i/10, i%10)})
	}
	check(f.T, f.client.ProduceSync(f.Context(), records...).FirstErr())
	f.commit(4)
	if f.ofStreams {
		f.createTopic(f.changelog(), 2)
		f.sendStreamsHeartbeat(join)
		f.sendStreamsHeartbeat(leave)
	}
}

func (f fixture) commit(at int64) {
	var offsets kadm.Offsets
	offsets.AddOffset(f.topic, 0, at, -1)
	offsets.AddOffset(f.topic, 1, at, -1)
	check(f.T, f.admin.CommitAllOffsets(f.Context(), f.group, offsets))
}

// expectOffsets takes the committed offset of each partition, -1 for none.
func (f fixture) expectOffsets(want ...int64) {
	f.Helper()
	offsets, err := f.admin.FetchOffsetsForTopics(f.Context(), f.group, f.topic)
	check(f.T, err)
	for partition, at := range want {
		if got, ok := offsets.Lookup(f.topic, int32(partition)); !ok || got.At != at {
			f.Errorf("partition %d is at offset %d, want %d", partition, got.At, at)
		}
	}
}

func (f fixture) joinGroup(topic string) *kgo.Client {
	cl := f.connect(kgo.ConsumerGroup(f.group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(), kgo.ClientID("reader"))
	f.await("a stable group", func() bool {
		groups, err := f.admin.DescribeGroups(f.Context(), f.group)
		return err == nil && groups[f.group].State == "Stable"
	})
	return cl
}

func (f fixture) expectConfig(kind kmsg.ConfigResourceType, name, key, want string) {
	f.Helper()
	f.await(key+"="+want, func() bool {
		req := kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kind, ResourceName: name, ConfigNames: []string{key}}}}
		resp, err := req.RequestWith(f.Context(), f.client)
		check(f.T, err)
		configs := resp.Resources[0].Configs
		return len(configs) == 1 && configs[0].Value != nil && *configs[0].Value == want
	})
}

// hangTransaction writes a transactional record at offset 10 of partition 1 that no coordinator knows of.
func (f fixture) hangTransaction() {
	f.fillTopic()
	f.writeUnregistered("lost", 424242, 0, time.Now().Add(-5*time.Minute))
	f.expectStableOffset(10)
}

// writeUnregistered writes a transactional record to partition 1 without telling the coordinator.
func (f fixture) writeUnregistered(transaction string, producer int64, epoch int16, written time.Time) {
	record := kmsg.Record{Value: []byte("hangs")}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	const transactional = 0x10
	at := written.UnixMilli()
	batch := kmsg.RecordBatch{Magic: 2, Attributes: transactional, FirstTimestamp: at, MaxTimestamp: at, ProducerID: producer, ProducerEpoch: epoch, NumRecords: 1, Records: record.AppendTo(nil)}
	raw := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[8:], uint32(len(raw)-12))
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	req := kmsg.ProduceRequest{TransactionID: &transaction, Acks: -1, TimeoutMillis: 30000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: f.topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: 1, Records: raw}}},
	}}
	// Newer requests register the partition with the coordinator (KIP-890).
	resp, err := req.RequestWith(f.Context(), f.connect(kgo.MaxVersions(kversion.V3_5_0())).Broker(1))
	check(f.T, err)
	check(f.T, kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode))
}

func (f fixture) expectStableOffset(want int64) {
	f.Helper()
	f.await(fmt.Sprint("last stable offset ", want), func() bool {
		offsets, err := f.admin.ListCommittedOffsets(f.Context(), f.topic)
		return err == nil && offsets[f.topic][1].Offset == want
	})
}

// Member epochs of a streams heartbeat.
const (
	join  = 0
	leave = -1
)

func (f fixture) changelog() string { return f.group + "-counts-changelog" }

// sendStreamsHeartbeat speaks for an application that counts the records of the topic.
func (f fixture) sendStreamsHeartbeat(epoch int32) *kmsg.StreamsGroupHeartbeatResponse {
	req := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	req.Group, req.MemberID, req.MemberEpoch = f.group, "instance", epoch
	if epoch == join {
		req.RebalanceTimeoutMillis, req.ProcessID = 300000, new("process")
		req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
		req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
			{SubtopologyID: "0", SourceTopics: []string{f.topic}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: f.changelog()}}},
		}}
	}
	resp, err := req.RequestWith(f.Context(), f.client.Broker(1))
	check(f.T, err)
	check(f.T, kerr.ErrorForCode(resp.ErrorCode))
	return resp
}

// holdStreamsTasks joins the streams group, and returns once the member has its tasks.
func (f fixture) holdStreamsTasks() {
	resp := f.sendStreamsHeartbeat(join)
	f.await("the member's tasks", func() bool {
		resp = f.sendStreamsHeartbeat(resp.MemberEpoch)
		return len(resp.ActiveTasks) > 0
	})
}
