//go:build long || lab

package commandtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

// proof shows that a command does what its step says.
type proof struct {
	name string
	// command is the text in the playbook or page.
	command string
	// needs4 says that Kafka 3.9 lacks it.
	needs4 bool
	// plainGroup is set where the group's name is part of topic names. Other groups need quoting.
	plainGroup bool
	// byHand is set for a procedure of the manual that can drop records, which a playbook doesn't fill in without proof.
	byHand bool
	prove  func(f fixture)
}

const (
	server       = `.sh --bootstrap-server "$BOOTSTRAP" `
	acls         = "kafka-acls" + server
	configs      = "kafka-configs" + server
	console      = "kafka-console-consumer" + server
	groups       = "kafka-consumer-groups" + server
	streams      = "kafka-streams-groups" + server
	topics       = "kafka-topics" + server
	transactions = "kafka-transactions" + server

	requestLog = configs + "--alter --entity-type broker-loggers --entity-name {broker} --add-config kafka.request.logger="
)

var proofs = []proof{
	{name: "lag", command: groups + "--describe --group {group}", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(f.topic + ` +1 +4 +10 +6 `)
	}},
	{name: "members", command: groups + "--describe --members --group {group}", prove: listsGroup(` +reader-.* reader +2`)},
	{name: "all-members", command: groups + "--describe --all-groups --members", prove: listsGroup(` +reader-.* reader +2`)},
	{name: "state", command: groups + "--describe --state --group {group}", prove: listsGroup(` +\S+ +\(1\) .* Stable +1`)},
	{name: "states", command: groups + "--list --state", prove: listsGroup(` +Stable`)},
	{name: "skip", byHand: true, command: groups + "--group {group} --topic {topic}:{number} --reset-offsets --to-offset {after} --dry-run", prove: func(f fixture) {
		f.fillTopic()
		f.run()
		f.expectOffsets(4, 4)
		f.run("--dry-run", "--execute")
		f.expectOffsets(4, 5)
		f.run("--to-offset 5", "--to-offset 4", "--dry-run", "--execute")
		f.expectOffsets(4, 4)
	}},
	{name: "log-start", command: groups + "--group {group} --topic {topic}:{number} --reset-offsets --to-earliest --dry-run", prove: func(f fixture) {
		f.fillTopic()
		var below kadm.Offsets
		below.AddOffset(f.topic, 1, 7, -1)
		_, err := f.admin.DeleteRecords(f.Context(), below)
		check(f.T, err)
		f.run("--dry-run", "--execute")
		f.expectOffsets(4, 7)
	}},
	{name: "rewind", command: groups + "--group {group} --topic {topic}:{numbers} --reset-offsets --to-earliest --dry-run", prove: func(f fixture) {
		f.fillTopic()
		f.commit(900)
		f.run("--dry-run", "--execute")
		f.expectOffsets(0, 0)
	}},
	{name: "resume", byHand: true, command: groups + "--group {group} --topic {topic}:{numbers} --reset-offsets --to-datetime {resume_at} --dry-run", prove: func(f fixture) {
		f.fillTopic()
		f.commit(900)
		check(f.T, f.client.ProduceSync(f.Context(), &kgo.Record{Topic: f.topic, Partition: 1, Timestamp: resumeAt}).FirstErr())
		f.run()
		f.expectOffsets(900, 900)
		f.run("--dry-run", "--execute")
		f.expectOffsets(10, 10)
	}},
	{name: "delete-offsets", byHand: true, command: groups + "--group {group} --topic {topic} --delete-offsets", prove: func(f fixture) {
		f.fillTopic()
		f.createTopic("still-read", 1)
		member := f.joinGroup("still-read")
		f.run()
		f.expectOffsets(-1, -1)
		member.LeaveGroup()
		f.run(" --delete-offsets", ":1 --reset-offsets --to-offset 4 --execute")
		f.expectOffsets(-1, 4)
	}},

	{name: "read-record", command: console + "--topic {topic} --partition {number} --offset {offset} --max-messages 1", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`record-1-4\nProcessed a total of 1 `)
	}},
	{name: "read-logged-record", command: console + "--topic {topic} --partition {number} --offset {logged_offset} --max-messages 1", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`record-1-6\nProcessed a total of 1 `)
	}},
	{name: "count-keys", prove: proveKeyCount, command: console +
		"--topic {topic} --partition {number} --max-messages 1000 --property print.key=true --property print.value=false | sort | uniq -c | sort -rn | head"},

	{name: "topics", command: topics + "--list", prove: prints(`(?m)^degraded$`)},
	{name: "under-replicated", command: topics + "--describe --under-replicated-partitions", prove: prints(`Topic: degraded\s+Partition: 0\s+Leader: 1\s+Replicas: 1,2\s+Isr: 1\s`)},
	{name: "unavailable", command: topics + "--describe --unavailable-partitions", prove: prints(`Topic: offline\s+Partition: 0\s+Leader: none`)},
	{name: "offsets-topic", command: topics + "--describe --topic __consumer_offsets", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`ReplicationFactor: 1\s.*cleanup.policy=compact`)
	}},
	{name: "create-topic", command: topics + "--create --topic {absent} --partitions PARTITIONS", prove: func(f fixture) {
		f.run("PARTITIONS", "3")
		f.expectPartitions("create-topic-new", 3)
	}},
	{name: "reassignments", command: "kafka-reassign-partitions" + server + "--list", prove: func(f fixture) {
		f.createTopic(f.topic, 1)
		var move kadm.AlterPartitionAssignmentsReq
		move.Assign(f.topic, 0, []int32{1, 2})
		_, err := f.admin.AlterPartitionAssignments(f.Context(), move)
		check(f.T, err)
		f.expectOutput(`reassignments-in-0: replicas: 1,2. adding: 2`)
	}},
	{name: "log-dirs", command: "kafka-log-dirs" + server + "--describe --broker-list {broker}", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`"partition":"log-dirs-in-1","size":[1-9]`)
	}},
	{name: "quorum", command: "kafka-metadata-quorum" + server + "describe --replication", prove: prints(`Lag.*\n1\s.*Leader`)},
	{name: "features", command: "kafka-features" + server + "describe", prove: func(f fixture) {
		f.expectOutput(map[byte]string{'3': `metadata.version\s.*3\.9`, '4': `group.version\s.*FinalizedVersionLevel: 1`}[f.version[0]])
	}},
	{name: "addresses", command: "kafka-broker-api-versions" + server + `| grep "id:"`, prove: func(f fixture) {
		f.expectOutput(f.sasl + ` \(id: 1 `)
	}},

	{name: "slots", prove: prints(`cache.slots=1000 `), command: configs +
		"--describe --all --entity-type brokers --entity-name {broker} | grep max.incremental.fetch.session.cache.slots"},
	{name: "topic-configs", command: configs + "--describe --entity-type topics --entity-name {topic}", prove: func(f fixture) {
		f.fillTopic()
		f.run("--describe", "--alter --add-config retention.ms=600000")
		f.expectOutput(`retention\.ms=600000`)
	}},
	{name: "size-limit", command: configs + "--describe --all --entity-type topics --entity-name {topic} | grep ' max.message.bytes='", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`(?m)^ +max\.message\.bytes=1048588 `)
	}},
	{name: "throttle", command: configs + "--describe --entity-type brokers --entity-name {broker}", prove: func(f fixture) {
		_, err := f.admin.AlterBrokerConfigs(f.Context(), []kadm.AlterConfig{{Name: "follower.replication.throttled.rate", Value: new("1024")}}, 1)
		check(f.T, err)
		f.expectOutput(`follower.replication.throttled.rate=1024`)
	}},
	{name: "io-threads", command: configs + "--alter --entity-type brokers --entity-name {broker} --add-config num.io.threads={more_threads}", prove: func(f fixture) {
		f.run()
		f.await("eight request handlers", func() bool {
			all, err := f.admin.DescribeBrokerConfigs(f.Context(), 1)
			return err == nil && len(all) == 1 && slices.ContainsFunc(all[0].Configs, func(c kadm.Config) bool { return c.Key == "num.io.threads" && c.MaybeValue() == "8" })
		})
	}},
	{name: "request-log-debug", command: requestLog + "DEBUG", prove: func(f fixture) { f.switchRequestLog(nil, []string{"DEBUG", "WARN"}) }},
	{name: "request-log-trace", command: requestLog + "TRACE", prove: func(f fixture) { f.switchRequestLog(nil, []string{"TRACE", "WARN"}) }},
	{name: "request-log-off", command: requestLog + "WARN", prove: func(f fixture) { f.switchRequestLog([]string{"WARN", "DEBUG"}, nil) }},
	{name: "retention-ms", command: configs + "--alter --entity-type topics --entity-name {topic} --add-config retention.ms={longer}", prove: setsTopicConfig("retention.ms", "1209600000")},
	{name: "retention-bytes", command: configs + "--alter --entity-type topics --entity-name {topic} --add-config retention.bytes={more}", prove: setsTopicConfig("retention.bytes", "20000000000")},
	{name: "quotas", command: configs + "--describe --entity-type clients", prove: listsQuota(`default client-id are`, kadm.ClientQuotaEntity{{Type: "client-id"}})},
	{name: "user-quotas", command: configs + "--describe --entity-type users", prove: listsQuota(`'batch' are`, kadm.ClientQuotaEntity{{Type: "user", Name: new("batch")}})},
	{name: "raise-quota", command: configs + "--alter --entity-type clients --entity-name {client} --add-config consumer_byte_rate={doubled}", prove: func(f fixture) {
		f.run()
		f.await("the quota", func() bool {
			quotas, err := f.admin.DescribeClientQuotas(f.Context(), true, []kadm.DescribeClientQuotaComponent{{Type: "client-id", MatchName: &f.group}})
			return err == nil && len(quotas) == 1 && quotas[0].Values[0].Value == 2097152
		})
	}},
	{name: "remove-quota", command: configs + "--alter --entity-type clients --entity-name enrichment --delete-config consumer_byte_rate", prove: func(f fixture) {
		client := new("enrichment")
		hasQuotas := func(want int) func() bool {
			return func() bool {
				quotas, err := f.admin.DescribeClientQuotas(f.Context(), true, []kadm.DescribeClientQuotaComponent{{Type: "client-id", MatchName: client}})
				return err == nil && len(quotas) == want
			}
		}
		_, err := f.admin.AlterClientQuotas(f.Context(), []kadm.AlterClientQuotaEntry{
			{Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: client}}, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 2048}}},
		})
		check(f.T, err)
		f.await("the quota", hasQuotas(1))
		f.run()
		f.await("its removal", hasQuotas(0))
	}},
	{name: "group-configs", needs4: true, command: configs + "--describe --all --entity-type groups --entity-name {group}", prove: func(f fixture) {
		f.fillTopic()
		f.expectOutput(`consumer.session.timeout.ms=6000 `)
	}},
	{name: "session", needs4: true, prove: setsGroupConfig("consumer.session.timeout.ms", "55000"), command: configs +
		"--alter --entity-type groups --entity-name {group} --add-config consumer.session.timeout.ms={session_needed_ms}"},
	{name: "sessions", needs4: true, command: configs + `--describe --all --entity-type groups --entity-name "$GROUP"`, prove: func(f fixture) {
		f.run("--describe --all", "--alter --add-config consumer.session.timeout.ms=55000")
		f.expectConfig(kmsg.ConfigResourceTypeGroupConfig, f.group, "consumer.session.timeout.ms", "55000")
		f.expectOutput(`consumer.session.timeout.ms=55000 `)
	}},
	{name: "share-lock", needs4: true, prove: setsGroupConfig("share.record.lock.duration.ms", "60000"), command: configs +
		"--alter --entity-type groups --entity-name {group} --add-config share.record.lock.duration.ms={lock_ms}"},
	{name: "dead-letters", needs4: true, plainGroup: true, command: topics + "--create --topic {dead_letters} --config errors.deadletterqueue.group.enable=true && " +
		configs + "--alter --entity-type groups --entity-name {group} --add-config errors.deadletterqueue.topic.name={dead_letters}", prove: func(f fixture) {
		setsGroupConfig("errors.deadletterqueue.topic.name", "dlq.dead-letters")(f)
		f.expectConfig(kmsg.ConfigResourceTypeTopic, "dlq.dead-letters", "errors.deadletterqueue.group.enable", "true")
	}},

	{name: "producers", command: transactions + "describe-producers --topic {topic} --partition {number}", prove: func(f fixture) {
		f.fillTopic()
		producer := f.connect(kgo.TransactionalID("ledger"), kgo.TransactionTimeout(10*time.Minute))
		check(f.T, producer.BeginTransaction())
		record, err := producer.ProduceSync(f.Context(), &kgo.Record{Topic: f.topic, Partition: 1}).First()
		check(f.T, err)
		f.expectOutput(fmt.Sprintf(`(?m)^%d\s.*\s10\s*$`, record.ProducerID))
		f.expectOutput(fmt.Sprintf(`ledger\s+1\s+%d\s+Ongoing`, record.ProducerID), "describe-producers --topic producers-in --partition 1", "list")
	}},
	{name: "hanging", command: transactions + "find-hanging --topic {topic} --partition {number} --max-transaction-timeout 1", prove: func(f fixture) {
		f.hangTransaction()
		f.expectOutput(`StartOffset.*\nhanging-in\s+1\s+424242\s+0\s+-1\s+10\s`)
	}},
	{name: "abort", byHand: true, command: transactions + "abort --topic {topic} --partition {number} --start-offset {first}", prove: func(f fixture) {
		f.hangTransaction()
		f.run()
		f.expectStableOffset(12)
	}},

	{name: "streams-state", needs4: true, plainGroup: true, command: streams + "--describe --group {group} --state", prove: func(f fixture) {
		f.fillTopic()
		f.createTopic(f.changelog(), 1)
		f.sendStreamsHeartbeat(join)
		f.expectOutput(`streams-state\s.*NotReady`)
	}},
	{name: "streams-reset", needs4: true, plainGroup: true, prove: proveStreamsReset, command: streams +
		"--reset-offsets --group {group} --all-input-topics --to-earliest --dry-run"},
	{name: "list-acls", command: acls + "--list --topic {uncreated} --resource-pattern-type match", prove: proveACLList},
	{name: "list-topic-acls", command: acls + "--list --topic {topic} --resource-pattern-type match", prove: proveACLList},
	{name: "grant", plainGroup: true, prove: proveGrant, command: acls +
		"--add --allow-principal User:NAME --operation Create --topic {group}- --resource-pattern-type prefixed"},
}

func prints(pattern string) func(fixture) {
	return func(f fixture) { f.expectOutput(pattern) }
}

func listsGroup(pattern string) func(fixture) {
	return func(f fixture) {
		f.fillTopic()
		f.joinGroup(f.topic)
		f.expectOutput(regexp.QuoteMeta(f.group) + pattern)
	}
}

func listsQuota(pattern string, entity kadm.ClientQuotaEntity) func(fixture) {
	return func(f fixture) {
		_, err := f.admin.AlterClientQuotas(f.Context(), []kadm.AlterClientQuotaEntry{
			{Entity: entity, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 9e6}}},
		})
		check(f.T, err)
		f.expectOutput(pattern + ` consumer_byte_rate=9000000`)
	}
}

func setsTopicConfig(key, value string) func(fixture) {
	return func(f fixture) {
		f.createTopic(f.topic, 1)
		f.run()
		f.expectConfig(kmsg.ConfigResourceTypeTopic, f.topic, key, value)
	}
}

func setsGroupConfig(key, value string) func(fixture) {
	return func(f fixture) {
		f.run()
		f.expectConfig(kmsg.ConfigResourceTypeGroupConfig, f.group, key, value)
	}
}

// switchRequestLog takes the edits with which the command turns the log on and off.
// Only a commit between the two may be logged, with its client's id and address.
func (f fixture) switchRequestLog(on, off []string) {
	f.fillTopic()
	commitAs := func(client string) (isLogged func() bool) {
		var offsets kadm.Offsets
		offsets.AddOffset(f.topic, 0, 5, -1)
		admin := kadm.NewClient(f.connect(kgo.ClientID(f.topic + client)))
		for range 2 { // the broker logs a request before it reads the connection's next one
			check(f.T, admin.CommitAllOffsets(f.Context(), f.group, offsets))
		}
		line := regexp.MustCompile(`"clientId":"` + f.topic + client + `".*"OFFSET_COMMIT".*"connection":"[\d.:]+-127\.0\.0\.1:\d+`)
		return func() bool {
			log, err := os.ReadFile(f.brokerLog)
			check(f.T, err)
			return line.Match(log)
		}
	}
	before := commitAs("-before")
	f.run(on...)
	f.await("the commit in the request log", commitAs("-during"))
	f.run(off...)
	if after := commitAs("-after"); before() || after() {
		f.Errorf("logged while the log was off: before = %t, after = %t", before(), after())
	}
}

func proveKeyCount(f fixture) {
	f.createTopic(f.topic, 2)
	ctx, stop := context.WithCancel(f.Context())
	var producing sync.WaitGroup
	defer producing.Wait()
	defer stop()
	producing.Go(func() {
		for tick := time.Tick(200 * time.Millisecond); ctx.Err() == nil; <-tick {
			for i := range 200 {
				key := []string{"hot", "hot", "hot", "cold"}[i%4]
				f.client.Produce(ctx, &kgo.Record{Topic: f.topic, Partition: 1, Key: []byte(key), Value: fmt.Append(nil, i)}, nil)
			}
		}
	})
	f.expectOutput(`750 hot\n +250 cold\n`)
}

func proveStreamsReset(f fixture) {
	f.fillTopic()
	f.createTopic(f.changelog(), 1) // the input has two partitions
	f.sendStreamsHeartbeat(join)
	f.sendStreamsHeartbeat(leave)
	f.run()
	f.expectOffsets(4, 4)
	f.expectPartitions(f.changelog(), 1)

	f.run("--dry-run", "--execute --delete-all-internal-topics")
	f.expectOffsets(0, 0)
	f.expectPartitions(f.changelog(), 0)
	f.sendStreamsHeartbeat(join)
	f.expectPartitions(f.changelog(), 2)
}

func proveGrant(f fixture) {
	app, err := kadm.NewOptClient(kgo.SeedBrokers(f.sasl), kgo.SASL(plain.Auth{User: "app", Pass: "app"}.AsMechanism()))
	check(f.T, err)
	defer app.Close()
	creationGives := func(want error) func() bool {
		return func() bool {
			created, err := app.ValidateCreateTopics(f.Context(), 1, 1, nil, f.changelog())
			return err == nil && errors.Is(created.Error(), want)
		}
	}
	f.await("a refusal", creationGives(kerr.TopicAuthorizationFailed))
	f.run("NAME", "app")
	f.await("the permission", creationGives(nil))
	f.run("NAME", "app", "--add", "--remove --force") // without a terminal it can't ask
	f.await("a refusal again", creationGives(kerr.TopicAuthorizationFailed))
}

func proveACLList(f fixture) {
	_, err := f.admin.CreateACLs(f.Context(), kadm.NewACLs().Topics("list-").ResourcePatternType(kadm.ACLPatternPrefixed).Allow("User:other").Operations(kadm.OpAll))
	check(f.T, err)
	f.expectOutput(`name=list-, patternType=PREFIXED.*\s+.*User:other`)
}
