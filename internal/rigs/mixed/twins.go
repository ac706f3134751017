package mixed

import (
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// twins are outages that look like what docs/maintainers/specification.md excuses.
func twins() []form {
	empty := []diagnose.Class{diagnose.GroupWithoutMembers}
	died := []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.ProcessGone}
	stuck, hung := []diagnose.Class{diagnose.StuckPartition}, []diagnose.Class{diagnose.SlowBatch}
	all, first, left := []proof{allStall}, []proof{firstStalls, commitsGoOn}, []event{memberLeft}
	forms := []form{{
		name: "job-gone", period: 150, prepare: startNothing, leadIn: runJobUntilFault,
		deadline: 270, accepted: empty, proofs: all, logged: left,
	}, {
		// It is empty between its runs, and hangs in each.
		name: "job-hangs", period: 150, prepare: startNothing, leadIn: runJobThatHangs,
		deadline: 330, accepted: []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.SlowBatch}, proofs: all, logged: left,
	}, {
		name: "crashed-young", startsAtFault: true, prepare: stopWrites, play: endYoung(45, (*app).writePoison),
		deadline: 240, accepted: died, proofs: all, logged: []event{crashed, memberLeft},
	}, {
		name: "killed-young", libraries: []stage.Library{stage.Librdkafka}, settings: settings{ownProcess: true}, startsAtFault: true, prepare: stopWrites, play: endYoung(15, kill),
		deadline: 240, accepted: died, proofs: all, logged: []event{memberExpired},
	}, {
		name: "shared-id-scaled", otherTopic: true, prepare: shareGroupID, play: stopWhileOtherScales,
		deadline: 240, accepted: []diagnose.Class{diagnose.UnownedPartition}, proofs: all, logged: left,
	}, {
		name: "assign-and-subscribe", otherTopic: true, prepare: startNothing, leadIn: commitWithoutJoining,
		deadline: 240, accepted: []diagnose.Class{diagnose.StrayCommits, diagnose.UnownedPartition}, proofs: all,
	}, {
		name: "burst-hangs", period: 150, leadIn: hangInBurst,
		deadline: 360, accepted: hung, proofs: all,
	}, {
		name: "starved-partition", rate: 2, play: starvePartition,
		deadline: 300, accepted: stuck, proofs: first,
	}, {
		name: "batch-hangs", rate: 0.2, play: hangAfterFullBatches,
		deadline: 420, accepted: hung, proofs: all,
	}, {
		name: "stuck-trickle", rate: 1.0 / 200, play: func(a *app) { a.tellAll(pause, 0); a.writeToEach(3) },
		deadline: 300, accepted: stuck, proofs: []proof{firstStalls},
	}}
	for i := range forms {
		if forms[i].outage, forms[i].members = true, 1; forms[i].libraries == nil {
			forms[i].libraries = []stage.Library{stage.Franz}
		}
	}
	return forms
}

// oddReaders are healthy, though their offsets look like an outage's.
func oddReaders() []form {
	only := []stage.Library{stage.Franz}
	return []form{
		{name: "never-commits", libraries: only, members: 1, prepare: func(a *app) { a.startFranz(a.topic(), kgo.DisableAutoCommit()) }, proofs: []proof{hasNoOffsets}},
		{name: "delay-queue", libraries: only, members: 1, period: 210, prepare: startNothing, play: delayRecords, proofs: []proof{keepsUp}},
		{name: "pattern", libraries: only, members: 1, period: 120, prepare: subscribeToPattern, play: addTopics, proofs: []proof{keepsUp, repeats(rebalanced, 2)}},
	}
}

func startNothing(*app) {}

func stopWrites(a *app) { a.setRate(0, a.allPartitions()...) }

// startFranz returns nil if the consumer didn't start.
func (a *app) startFranz(topic string, opts ...kgo.Opt) *franzConsumer {
	c, err := a.stage.hosts.startFranz(a.ctx, a.Group, topic, a.form.settings, opts...)
	a.check("starting a consumer", err)
	return c
}

func runJobUntilFault(a *app) {
	for at := stage.Seconds(0); at < a.FaultAt && a.waitUntil(at); at += a.Period {
		runJobOnce(a, 0)
	}
}

func runJobThatHangs(a *app) {
	runJobUntilFault(a)
	for at := (a.FaultAt + a.Period - 1) / a.Period * a.Period; a.waitUntil(at); at += a.Period {
		runJobOnce(a, time.Hour)
	}
}

// endYoung starts a new service, and its topic's writes, and ends the service for good.
func endYoung(life stage.Seconds, end func(*app)) func(*app) {
	return func(a *app) {
		a.setRate(a.Rate, a.allPartitions()...)
		a.startMembers()
		if a.sleep(life) {
			end(a)
		}
	}
}

// stopWhileOtherScales leaves the group as large as it was.
func stopWhileOtherScales(a *app) {
	a.closeMembers()
	a.sleep(20)
	a.startConsumer(a.otherTopic())
}

// commitWithoutJoining commits as a consumer with assign() does, also when a subscriber has taken the group id.
func commitWithoutJoining(a *app) {
	for joined := false; a.sleep(5); {
		if !joined && a.stage.Now() >= a.FaultAt {
			joined = a.startConsumer(a.otherTopic()) != nil
		}
		if ends, err := a.stage.Admin.ListEndOffsets(a.ctx, a.topic()); err == nil {
			_ = a.stage.Admin.CommitAllOffsets(a.ctx, a.Name, ends.Offsets()) // the proofs see which were refused
		}
	}
}

// hangInBurst times the bursts so that the fault comes 15 s into one.
func hangInBurst(a *app) {
	a.tellAll(work, 20*time.Millisecond)
	for at := (a.FaultAt - 15) % a.Period; a.waitUntil(at); at += a.Period {
		a.writeToEach(2000 / a.Partitions)
		if at == a.FaultAt-15 && a.waitUntil(a.FaultAt) {
			hang(a)
		}
	}
}

// starvePartition pauses partition 0 while the consumer works off another, which outlasts the draw.
func starvePartition(a *app) {
	const perSecond = 125
	a.tellAll(pause, 0)
	a.tellAll(work, time.Second/perSecond)
	backlog := a.newRecords(perSecond*int(a.stage.plan.Length-a.FaultAt+120), 1)
	a.check("writing a backlog", a.stage.Producer.Client.ProduceSync(a.ctx, backlog...).FirstErr())
}

// hangAfterFullBatches lets three batches of 40 s finish first.
func hangAfterFullBatches(a *app) {
	a.tellAll(work, 800*time.Millisecond)
	a.writeToEach(200)
	a.sleep(100)
	hang(a)
}

func hasNoOffsets(o observed) error {
	if p := o.last().Partitions[0]; p.Committed >= 0 || p.End == 0 {
		return errors.New("it has committed, or no record was written")
	}
	return nil
}

// polledRecords is a hook that gets each record as it is polled.
type polledRecords chan *kgo.Record

func (q polledRecords) OnFetchRecordUnbuffered(r *kgo.Record, polled bool) {
	if polled {
		q <- r
	}
}

// delayRecords is done with each record one period after it was written, as a retry topic's consumer is.
func delayRecords(a *app) {
	queue := make(polledRecords, 1<<16) // more than a draw writes
	c := a.startFranz(a.topic(), kgo.AutoCommitMarks(), kgo.WithHooks(queue))
	for a.sleep(1) {
		for len(queue) > 0 {
			if r := <-queue; stage.Sleep(a.ctx, time.Until(r.Timestamp.Add(a.Period.Duration()))) {
				c.client.MarkCommitRecords(r)
			}
		}
	}
}

func subscribeToPattern(a *app) {
	a.startFranz("^"+regexp.QuoteMeta(a.topic()), kgo.ConsumeRegex())
	a.waitForMembers(1)
}

// addTopics writes to each new topic at once. The consumer sees it at its next metadata refresh, within 5 minutes.
func addTopics(a *app) {
	for at := a.Period; a.waitUntil(at); at += a.Period {
		topic := fmt.Sprint(a.topic(), "-", at)
		_, err := a.stage.Admin.CreateTopic(a.ctx, int32(a.Partitions), -1, nil, topic)
		a.check("creating "+topic, err)
		a.stage.Producer.SetRate(topic, a.allPartitions(), a.Rate, a.Timestamps)
	}
}
