package mixed

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// healthyForms should wake nobody.
func healthyForms() []form {
	level := []proof{keepsUp}
	empty := []diagnose.Class{diagnose.GroupWithoutMembers}
	deployed := []diagnose.Class{diagnose.RollingDeploy}
	return append([]form{
		{name: "franz-go", libraries: []stage.Library{stage.Franz}, proofs: level},
		{name: "spring", libraries: []stage.Library{stage.Spring}, proofs: level},
		{name: "librdkafka", libraries: []stage.Library{stage.Librdkafka}, proofs: level},
		{name: "kafkajs", libraries: []stage.Library{stage.KafkaJS}, proofs: level},
		{name: "sarama", libraries: []stage.Library{stage.Sarama}, proofs: level},
		{name: "kafka-go", libraries: []stage.Library{stage.KafkaGo}, proofs: level},
		{name: "kafka-python", libraries: []stage.Library{stage.KafkaPython}, proofs: level},
		{name: "aiokafka", libraries: []stage.Library{stage.Aiokafka}, proofs: level},
		{name: "streams", libraries: []stage.Library{stage.Streams}, members: 1, commits: streamsCommits, proofs: level},
		{name: "connect", libraries: []stage.Library{stage.Connect}, members: 1, commits: connectCommits, proofs: level},
		{name: "old-timestamps", libraries: anyConsumer, timestamps: stage.OldTimestamps, proofs: level},
		{name: "absent-timestamps", libraries: anyConsumer, timestamps: stage.AbsentTimestamps, proofs: level},
		{name: "future-timestamps", libraries: anyConsumer, timestamps: stage.FutureTimestamps, proofs: level},
		{name: "trickle", libraries: []stage.Library{stage.Franz, stage.Spring}, rate: 1.0 / 200, proofs: level},
		{name: "rare-commits", libraries: []stage.Library{stage.Franz}, members: 1, period: 180, settings: settings{rareCommits: true}, proofs: level},
		{name: "bursts", libraries: anyConsumer, members: 1, period: 180, play: writeBursts, proofs: level},
		{name: "old-topic", libraries: anyConsumer, otherTopic: true, prepare: leaveOldOffsets, proofs: level},
		{name: "idle-transactional", libraries: []stage.Library{stage.Spring}, play: endWithMarkers, proofs: []proof{keepsUp, lagsByMarkers}},
		{name: "backlog", libraries: []stage.Library{stage.Franz, stage.Franz, stage.Librdkafka}, members: 1, rate: 1, settings: settings{offsetReset: "earliest"}, prepare: startBehind, proofs: []proof{catchesUp}},
		{name: "deploys", libraries: anyConsumer, members: 2, period: 210, play: deployForever, accepted: deployed, logged: []event{memberLeft}, proofs: level},
		{name: "scaled-out", libraries: anyConsumer, play: scaleOut, proofs: level},
		{name: "job", libraries: []stage.Library{stage.Franz, stage.Franz, stage.Librdkafka}, members: 1, period: 240, prepare: startNothing, play: runJob, accepted: empty, logged: []event{memberLeft}, proofs: level},
		{name: "abandoned", libraries: []stage.Library{stage.Franz}, members: 1, prepare: readOnce, accepted: empty, logged: []event{memberLeft}, proofs: []proof{allStall}},
		{name: "retired", libraries: []stage.Library{stage.Franz}, members: 1, prepare: retire, accepted: empty, logged: []event{memberLeft}, proofs: []proof{allStall}},
	}, oddReaders()...)
}

// writeBursts gives the consumer 40 s of work at once, every period.
func writeBursts(a *app) {
	a.tellAll(work, 20*time.Millisecond)
	for at := stage.Seconds(10); a.waitUntil(at); at += a.Period {
		a.writeToEach(2000 / a.Partitions)
	}
}

func leaveOldOffsets(a *app) {
	a.commitOffsets(a.otherTopic(), 0)
	a.startMembers()
}

func endWithMarkers(a *app) {
	a.setRate(0, a.allPartitions()...)
	for range 3 {
		a.sleep(8)
		a.writeTransaction(true, a.allPartitions()...)
	}
}

// startBehind leaves so much to read that the draw ends first.
func startBehind(a *app) {
	const perSecond = 20
	a.writeToEach(perSecond * int(a.stage.plan.Length+120) / a.Partitions)
	a.work = time.Second / perSecond
	a.startMembers()
}

func deployForever(a *app) {
	for at := a.Period / 2; a.waitUntil(at); at += a.Period {
		for i, old := range a.members {
			a.tell(old, closeConsumer, 0)
			a.sleep(8)
			a.members[i] = a.startConsumer(a.topic())
			a.sleep(15)
		}
	}
}

func scaleOut(a *app) {
	a.waitUntil(a.stage.plan.Length / 2)
	a.startConsumer(a.topic())
}

func runJob(a *app) {
	for at := stage.Seconds(0); a.waitUntil(at); at += a.Period {
		runJobOnce(a, 0)
	}
}

// runJobOnce keeps a consumer for 25 s, which takes that long for each record.
func runJobOnce(a *app, perRecord time.Duration) {
	a.work = perRecord
	c := a.startConsumer(a.topic())
	a.sleep(25)
	a.tell(c, closeConsumer, 0)
}

// readOnce is somebody who looked into a topic and never came back.
func readOnce(a *app) {
	a.writeToEach(100)
	a.startMembers()
	a.sleep(8)
	a.closeMembers()
}

// retire ends the producer, too, a few records after the consumer.
func retire(a *app) {
	readOnce(a)
	a.setRate(0, a.allPartitions()...)
	a.writeToEach(40)
}
