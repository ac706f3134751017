package mixed

import (
	"slices"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

func faults() []form { return slices.Concat(outages(), twins(), lesserFaults()) }

// outages leave records unread or lose them until somebody acts.
func outages() []form {
	forms := []form{{
		name: "stuck", libraries: anyConsumer, play: func(a *app) { a.tellAll(pause, 0) },
		deadline: 180, accepted: []diagnose.Class{diagnose.StuckPartition}, proofs: []proof{firstStalls, commitsGoOn},
	}, {
		// Until max.poll.interval.ms is over, a hang may be a long batch. franz-go stays a member even then.
		name: "hang", libraries: []stage.Library{stage.Franz}, play: hang,
		deadline: 360, accepted: []diagnose.Class{diagnose.SlowBatch}, proofs: []proof{allStall},
	}, {
		name: "hang-evicted", libraries: []stage.Library{stage.Spring, stage.Librdkafka}, play: hang,
		deadline: 390, accepted: []diagnose.Class{diagnose.PollInterval}, proofs: []proof{allStall}, logged: []event{memberLeft}, tolerated: []event{pollLimit},
	}, {
		name: "stopped", libraries: anyConsumer, play: (*app).closeMembers,
		deadline: 180, accepted: []diagnose.Class{diagnose.GroupWithoutMembers}, proofs: []proof{allStall}, logged: []event{memberLeft},
	}, {
		name: "killed-last", libraries: []stage.Library{stage.Librdkafka, stage.KafkaJS}, members: 1, settings: settings{ownProcess: true}, play: kill,
		deadline: 180, accepted: []diagnose.Class{diagnose.ProcessGone, diagnose.GroupWithoutMembers}, proofs: []proof{allStall}, logged: []event{memberExpired},
	}, {
		name: "crash-loop", libraries: []stage.Library{stage.Franz, stage.Librdkafka, stage.KafkaJS}, members: 1, settings: settings{ownProcess: true}, play: crashForever,
		deadline: 300, accepted: []diagnose.Class{diagnose.CrashLoop}, proofs: []proof{firstStalls, repeats(crashed, 3)}, tolerated: []event{crashed, memberExpired, memberLeft},
	}, {
		name: "offset-gone", libraries: []stage.Library{stage.Librdkafka}, members: 1, settings: settings{ownProcess: true, offsetReset: "error"}, prepare: startAtZero, play: deleteUnread,
		deadline: 180, accepted: []diagnose.Class{diagnose.OffsetOutOfRange, diagnose.RecordsExpiring}, proofs: []proof{allStall, losesRecords}, logged: []event{crashed, memberLeft},
	}, {
		name: "retention", libraries: []stage.Library{stage.Franz}, members: 1, rate: 5, needsTimestamps: true, play: slowDown(10),
		topicConfig: map[string]*string{"retention.ms": new("180000"), "segment.ms": new("30000")},
		deadline:    360, accepted: []diagnose.Class{diagnose.RecordsExpiring, diagnose.OffsetOutOfRange}, proofs: []proof{losesRecords},
	}, {
		name: "unsubscribed", libraries: []stage.Library{stage.Franz}, members: 1, otherTopic: true, prepare: shareGroupID, play: (*app).closeMembers,
		deadline: 240, accepted: []diagnose.Class{diagnose.UnownedPartition}, proofs: []proof{allStall}, logged: []event{memberLeft},
	}, {
		// librdkafka reads committed records only by default.
		name: "open-transaction", libraries: []stage.Library{stage.Librdkafka}, play: func(a *app) { a.writeTransaction(false, 0) },
		deadline: 240, accepted: []diagnose.Class{diagnose.OpenTransaction}, proofs: []proof{firstStalls, commitsGoOn},
	}, {
		name: "connect-task-failed", libraries: []stage.Library{stage.Connect}, members: 1, commits: connectCommits, play: (*app).writePoison,
		deadline: 240, accepted: []diagnose.Class{diagnose.GroupWithoutMembers}, proofs: []proof{allStall}, logged: []event{crashed, memberLeft},
	}, {
		// Streams sends no LeaveGroup, so to the broker its process is gone.
		name: "streams-failed", libraries: []stage.Library{stage.Streams}, members: 1, commits: streamsCommits, needsTimestamps: true, play: (*app).writePoison,
		deadline: 240, accepted: []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.ProcessGone}, proofs: []proof{allStall}, logged: []event{crashed}, tolerated: []event{memberExpired, memberLeft},
	}}
	for i := range forms {
		forms[i].outage = true
	}
	return forms
}

// lesserFaults are slow or over: any alarm is right, an all-clear is not.
func lesserFaults() []form {
	behind := []proof{fallsBehind, commitsGoOn}
	rewound := []diagnose.Class{"offset-rewound"}
	return []form{{
		name: "slow", libraries: []stage.Library{stage.Franz, stage.Spring, stage.Librdkafka, stage.KafkaJS}, members: 1, rate: 2, play: slowDown(1.5),
		deadline: 420, accepted: []diagnose.Class{diagnose.LagStableGroup}, proofs: behind,
	}, {
		name: "very-slow", libraries: []stage.Library{stage.Franz, stage.Spring, stage.Librdkafka}, members: 1, rate: 10, play: slowDown(4),
		deadline: 300, accepted: []diagnose.Class{diagnose.LagStableGroup}, proofs: behind,
	}, {
		name: "hot", libraries: []stage.Library{stage.Franz}, members: 3, rate: 1, play: heatPartition,
		deadline: 360, accepted: []diagnose.Class{diagnose.HotPartition}, proofs: behind,
	}, {
		name: "quota", libraries: []stage.Library{stage.Franz}, members: 1, rate: 10, settings: settings{clientID: true}, play: throttle,
		deadline: 360, accepted: []diagnose.Class{diagnose.ThrottledClient}, proofs: behind,
	}, {
		// Not librdkafka: after a seek back its auto-commit leaves the higher offset in place.
		name: "rewind", libraries: []stage.Library{stage.Franz}, members: 1, prepare: readHistory, play: seekToStart,
		deadline: 120, accepted: rewound, proofs: []proof{rewinds},
	}, {
		name: "reset", libraries: []stage.Library{stage.Franz, stage.Spring, stage.Librdkafka}, members: 1, prepare: readHistory, play: resetOffsets,
		deadline: 120, accepted: rewound, proofs: []proof{rewinds}, logged: []event{memberLeft},
	}, {
		name: "probes", libraries: []stage.Library{stage.Franz, stage.Librdkafka}, play: probeForever,
		deadline: 240, accepted: []diagnose.Class{diagnose.RebalanceStorm}, proofs: []proof{repeats(rebalanced, 20)}, logged: []event{memberLeft}, tolerated: []event{memberExpired},
	}, {
		// Only the client's metrics tell a frozen process from a silent network.
		name: "frozen", libraries: []stage.Library{stage.Librdkafka, stage.KafkaJS}, members: 2, settings: settings{ownProcess: true}, play: freeze,
		deadline: 150, accepted: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable}, proofs: []proof{commitsGoOn}, logged: []event{memberExpired}, tolerated: []event{memberLeft},
	}, {
		name: "killed", libraries: []stage.Library{stage.Librdkafka, stage.KafkaJS}, members: 2, settings: settings{ownProcess: true}, play: kill,
		deadline: 180, accepted: []diagnose.Class{diagnose.ProcessGone}, proofs: []proof{commitsGoOn}, logged: []event{memberExpired},
	}, {
		name: "poll-limit", libraries: []stage.Library{stage.Spring, stage.Librdkafka}, members: 2, play: func(a *app) { a.tell(a.members[0], stall, 330*time.Second) },
		deadline: 390, accepted: []diagnose.Class{diagnose.PollInterval}, proofs: []proof{commitsGoOn}, logged: []event{pollLimit, memberLeft},
	}}
}

func hang(a *app) { a.tellAll(stall, a.stage.plan.Length.Duration()+time.Hour) }

func kill(a *app) { a.signal(syscall.SIGKILL) }

func freeze(a *app) {
	a.signal(syscall.SIGSTOP)
	a.sleep(70)
	a.signal(syscall.SIGCONT)
}

// slowDown makes the only consumer need that many seconds for the records of one second.
func slowDown(factor float64) func(*app) {
	return func(a *app) { a.tellAll(work, time.Duration(factor/a.totalRate()*float64(time.Second))) }
}

func heatPartition(a *app) {
	a.tellAll(work, time.Second/20)
	a.setRate(45, 0)
}

func throttle(a *app) { a.setQuota(a.totalRate() * float64(len(stage.Payload)) / 3) }

func crashForever(a *app) {
	a.writePoison()
	restartForever(a)
}

// restartForever backs off as Kubernetes does.
func restartForever(a *app) {
	for backoff := stage.Seconds(10); a.sleep(1); {
		if !a.members[0].alive() && a.sleep(backoff) {
			a.members = slices.DeleteFunc(a.members, func(c consumer) bool { return !c.alive() })
			for len(a.members) < a.Members {
				a.members = append(a.members, a.startConsumer(a.topic()))
			}
			backoff = min(2*backoff, 300)
		}
	}
}

// startAtZero is for a consumer that refuses to start without committed offsets.
func startAtZero(a *app) {
	a.commitOffsets(a.topic(), 0)
	a.startMembers()
}

func deleteUnread(a *app) {
	a.closeMembers()
	a.sleep(15)
	a.deleteRecords()
	a.members = append(a.members, a.startConsumer(a.topic()))
	restartForever(a)
}

// shareGroupID adds a second service with another topic, which stays.
func shareGroupID(a *app) {
	a.startMembers()
	a.startConsumer(a.otherTopic())
}

// At rereadWork a record, the history takes five minutes to read again.
const historyRecords, rereadWork = 15000, 20 * time.Millisecond

func readHistory(a *app) {
	a.writeToEach(historyRecords / a.Partitions)
	a.startMembers()
}

func seekToStart(a *app) {
	a.tellAll(work, rereadWork)
	a.tellAll(rewind, 0)
}

// resetOffsets does what kafka-consumer-groups --reset-offsets does, between a stop and a start.
func resetOffsets(a *app) {
	a.closeMembers()
	a.commitOffsets(a.topic(), 100)
	a.work = rereadWork
	a.startMembers()
}

// probeForever is a health check that joins the application's own group.
func probeForever(a *app) {
	for a.sleep(4) {
		probe := a.startConsumer(a.topic())
		a.sleep(6)
		a.tell(probe, closeConsumer, 0)
	}
}
