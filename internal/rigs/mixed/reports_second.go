package mixed

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// secondSet stands for all of secondReportForms in Spec.Forms.
const secondSet = "second-set"

const secondReportGap stage.Seconds = 10

// importWork is what a record of the import takes its consumer.
const importWork = 10 * time.Millisecond

func secondReportForms() []form {
	const mebibyte = "1048576" // the least segment.bytes that Kafka 4 allows
	return fillReportDefaults([]form{{
		name: "long-batch", libraries: []stage.Library{stage.Java}, play: repeatLongBatch,
		accepted: []diagnose.Class{diagnose.SlowBatch, diagnose.PollInterval}, proofs: []proof{firstStalls, repeats(pollLimit, 1)},
	}, {
		name: "parked", libraries: []stage.Library{stage.Java}, play: func(a *app) { a.tellAll(stall, time.Hour) },
		accepted: []diagnose.Class{diagnose.SlowBatch, diagnose.PollInterval}, proofs: []proof{allStall, repeats(pollLimit, 1)},
	}, {
		name: "new-partitions", libraries: []stage.Library{stage.KafkaGo}, play: addUnreadPartition,
		accepted: []diagnose.Class{diagnose.UnownedPartition}, proofs: []proof{commitsGoOn},
	}, {
		name: "missing-codec", libraries: []stage.Library{stage.KafkaJS}, settings: settings{ownProcess: true},
		play:     func(a *app) { a.setTopicConfig("compression.type", "lz4") },
		accepted: []diagnose.Class{diagnose.ClientMisconfigured, diagnose.CrashLoop}, proofs: []proof{allStall},
	}, {
		name: "constant-key", members: 3, rate: 3, leadIn: func(a *app) { a.tellAll(work, 100*time.Millisecond) }, play: writeToFirstPartition,
		accepted: []diagnose.Class{diagnose.HotPartition}, proofs: []proof{commitsGoOn, lagGrows},
	}, {
		name: "fenced-restart", libraries: []stage.Library{stage.Librdkafka}, play: fenceMember,
		settings: settings{ownProcess: true, properties: "group.instance.id=worker-1"},
		accepted: []diagnose.Class{diagnose.DuplicateStaticID}, proofs: []proof{allStall},
	}, {
		name: "orphaned-consumer", play: orphanMember,
		accepted: []diagnose.Class{diagnose.StuckPartition, diagnose.SlowBatch}, proofs: []proof{someStall, commitsGoOn},
	}, {
		name: "unstable-offsets", libraries: []stage.Library{stage.Java}, play: restartWithPendingOffsets,
		accepted: []diagnose.Class{diagnose.OpenTransaction}, proofs: []proof{allStall},
	}, {
		name: "spare-consumer", prepare: startMemberPerPartition, play: rejoinWithoutPartitions,
		accepted: []diagnose.Class{diagnose.RebalanceStorm}, proofs: []proof{repeats(rebalanced, 20)},
	}, {
		name: "retention-bytes", libraries: []stage.Library{stage.Java}, settings: settings{properties: "max.partition.fetch.bytes=16384"}, play: startImport,
		topicConfig: map[string]*string{"retention.bytes": new(mebibyte), "segment.bytes": new(mebibyte)},
		accepted:    []diagnose.Class{diagnose.RecordsExpiring, diagnose.OffsetOutOfRange}, proofs: []proof{skipsRecords},
	}, {
		name: "keyless-compacted", askTopic: true, play: compactTopic,
		accepted: []diagnose.Class{diagnose.WritesRejected}, proofs: []proof{writesFall},
	}, {
		name: "topic-prefix", play: writeToPrefixedTopic,
		accepted: []diagnose.Class{diagnose.TopicSilent}, proofs: []proof{writesFall},
	}})
}

func (a *app) setTopicConfig(name, value string) {
	altered, err := a.stage.Admin.AlterTopicConfigs(a.ctx, []kadm.AlterConfig{{Name: name, Value: &value}}, a.topic())
	for _, topic := range altered {
		err = errors.Join(err, topic.Err)
	}
	a.check("setting "+name, err)
}

// repeatLongBatch makes a poll of 500 records take 350 s, where 300 s are allowed.
func repeatLongBatch(a *app) {
	a.setRate(0.2, a.allPartitions()...)
	a.sleep(4)
	a.tellAll(work, 700*time.Millisecond)
	a.tellAll(commitSync, 0)
	a.writeAtOnce(a.newRecords(900, 0))
}

// addUnreadPartition proves its own fault, since the samples of offsets cover only the planned partitions.
func addUnreadPartition(a *app) {
	added := int32(a.Partitions)
	created, err := a.stage.Admin.CreatePartitions(a.ctx, 1, a.topic())
	a.check("adding a partition", errors.Join(err, created.Error()))
	a.sleep(2)
	a.stage.Producer.Client.ForceMetadataRefresh()
	a.setRate(a.Rate, added)
	if !a.waitUntil(a.ScoredFrom) {
		return
	}
	ends, endErr := a.stage.Admin.ListEndOffsets(a.ctx, a.topic())
	commits, err := a.stage.Admin.FetchOffsets(a.ctx, a.Name)
	if _, read := commits.Lookup(a.topic(), added); read || ends[a.topic()][added].Offset <= 0 {
		err = errors.Join(err, errors.New("it is read, or has no records"))
	}
	a.check("checking the added partition", errors.Join(endErr, err))
}

func writeToFirstPartition(a *app) {
	a.setRate(0, a.allPartitions()...)
	a.setRate(a.totalRate(), 0)
}

// fenceMember starts a twin of the static member, which closes once the member has met its fatal error.
func fenceMember(a *app) {
	twin := a.startConsumer(a.topic())
	a.sleep(15)
	a.tell(twin, closeConsumer, 0)
}

func orphanMember(a *app) {
	if orphan, ok := a.members[0].(*franzConsumer); ok {
		orphan.client.PauseFetchTopics(a.topic())
	}
	a.startConsumer(a.topic())
}

func restartWithPendingOffsets(a *app) {
	a.closeMembers()
	a.check("leaving offsets in a transaction", a.commitInOpenTransaction())
	a.startConsumer(a.topic())
}

// commitInOpenTransaction sends its own requests, since franz-go commits such offsets only as it ends the transaction.
func (a *app) commitInOpenTransaction() error {
	id := a.Name + ".tx"
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.TxnOffsetCommit.Int16(), 3) // later ones belong to transaction version 2
	client, err := stage.NewProducerClient(a.stage.Cluster.Info(), kgo.TransactionalID(id), kgo.TransactionTimeout(15*time.Minute), kgo.MaxVersions(versions))
	if err != nil {
		return err
	}
	defer client.Close()
	ends, endErr := a.stage.Admin.ListEndOffsets(a.ctx, a.topic())
	producerID, epoch, err := client.ProducerID(a.ctx)
	if err := errors.Join(endErr, err); err != nil {
		return err
	}
	add := kmsg.AddOffsetsToTxnRequest{TransactionalID: id, ProducerID: producerID, ProducerEpoch: epoch, Group: a.Name}
	added, err := add.RequestWith(a.ctx, client)
	if err != nil {
		return err
	}
	topic := kmsg.TxnOffsetCommitRequestTopic{Topic: a.topic()}
	for p, end := range ends[a.topic()] {
		topic.Partitions = append(topic.Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{Partition: p, Offset: end.Offset, LeaderEpoch: -1})
	}
	commit := kmsg.TxnOffsetCommitRequest{
		TransactionalID: id, ProducerID: producerID, ProducerEpoch: epoch, Group: a.Name, Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{topic},
	}
	committed, err := commit.RequestWith(a.ctx, client)
	if err != nil {
		return err
	}
	for _, t := range committed.Topics {
		for _, p := range t.Partitions {
			err = errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return errors.Join(kerr.ErrorForCode(added.ErrorCode), err)
}

// startEagerConsumer uses the sticky assignor, so that it is the newcomer who gets no partition.
func (a *app) startEagerConsumer() consumer {
	c, err := a.stage.hosts.startFranz(a.ctx, a.Group, a.topic(), settings{}, kgo.Balancers(kgo.StickyBalancer()))
	a.check("starting a consumer", err)
	return c
}

func startMemberPerPartition(a *app) {
	for range a.Partitions {
		a.startEagerConsumer()
	}
	a.waitForMembers(a.Partitions)
}

func rejoinWithoutPartitions(a *app) {
	for live := true; live; live = a.sleep(5) {
		spare := a.startEagerConsumer()
		a.sleep(5)
		a.tell(spare, closeConsumer, 0)
	}
}

func startImport(a *app) {
	a.tellAll(work, importWork)
	a.setRate(300, a.allPartitions()...)
}

// skipsRecords holds if the offsets went twice as far as the consumer could read. A reset is too quick for losesRecords to see.
func skipsRecords(o observed) error {
	var passed int64
	for p, before := range o.at(o.FaultAt).Partitions {
		passed += o.at(o.ScoredFrom).Partitions[p].Committed - before.Committed
	}
	if readable := int64((o.ScoredFrom - o.FaultAt).Duration() / importWork); passed < 2*readable {
		return fmt.Errorf("the offsets passed only %d records, and %d could be read", passed, readable)
	}
	return nil
}

func compactTopic(a *app) {
	a.setTopicConfig("cleanup.policy", "compact")
	a.writeRefused(4, kerr.InvalidRecord)
}

func writeToPrefixedTopic(a *app) {
	prefixed := "prod-" + a.topic()
	_, err := a.stage.Admin.CreateTopic(a.ctx, int32(a.Partitions), -1, nil, prefixed)
	a.check("creating "+prefixed, err)
	a.stopFeed()
	a.stage.Producer.SetRate(prefixed, a.allPartitions(), a.Rate, a.Timestamps)
}
