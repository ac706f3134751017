package mixed

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// defaultPollLimit is max.poll.interval.ms of every library that has one.
const defaultPollLimit stage.Seconds = 300

// loopForms evict consumers again and again until the advised change is made. Their deadline is
// the soonest first eviction; the broker's log tells the real one.
func loopForms() []form {
	slow, fast := 2*defaultPollLimit+120, stage.Seconds(300)
	forms := []form{
		{name: "slow-batches", trigger: stage.PollInterval, libraries: []stage.Library{stage.Java, stage.Spring, stage.KafkaPython}, members: 2, deadline: defaultPollLimit, lasts: slow, play: overfillBatches},
		{name: "blocking-calls", trigger: stage.PollInterval, libraries: []stage.Library{stage.Librdkafka, stage.Aiokafka, stage.Java, stage.KafkaPython}, deadline: defaultPollLimit, lasts: slow, play: blockAgain},
		{name: "short-poll-limit", trigger: stage.PollInterval, libraries: []stage.Library{stage.Java}, members: 1, settings: settings{pollRecords: 1}, deadline: shortPollLimit, lasts: fast, prepare: startImpatient, play: outlastPollLimit},
		{name: "pauses", trigger: stage.SessionTimeout, libraries: []stage.Library{stage.Java, stage.Librdkafka, stage.KafkaJS, stage.Sarama, stage.KafkaGo, stage.KafkaPython, stage.Aiokafka}, settings: settings{ownProcess: true}, deadline: 1, lasts: fast, play: freezeAgain},
		// Java gives up on SyncGroup after 30 s and joins again, which keeps its session alive.
		{name: "late-syncs", trigger: stage.JoinSync, libraries: []stage.Library{stage.Franz, stage.Librdkafka, stage.Sarama, stage.KafkaGo, stage.Aiokafka}, members: 1, deadline: 1, lasts: fast, play: syncLateAgain},
	}
	for i := range forms {
		forms[i].proofs = []proof{keepsUp}
	}
	return forms
}

// drawLoops goes through every pair of a loop and a library. A fifth of the sick groups fail in other ways.
func (p *Plan) drawLoops(r *rand.Rand, s Spec, numbers []int) error {
	var loops, healthy []form
	for _, f := range loopForms() {
		loops = append(loops, splitByLibrary(f, f.libraries...)...)
	}
	for _, f := range channelHealthyForms()[:2] {
		healthy = append(healthy, splitByLibrary(f, stage.Java, stage.Sarama, stage.KafkaGo, stage.KafkaPython, stage.Aiokafka, stage.Librdkafka)...)
	}
	r.Shuffle(len(loops), func(i, j int) { loops[i], loops[j] = loops[j], loops[i] })
	others := channelFaults()
	for i := range s.Groups {
		f := healthy[i%len(healthy)]
		if i < s.Sick/5 {
			f = others[i%len(others)]
		} else if i < s.Sick {
			f = loops[i%len(loops)]
		}
		g := drawGroup(r, f, numbers[i]+1)
		g.Rate, g.Timestamps, g.Period, g.Trigger = max(g.Rate, 0.5), "", stage.Between(r, f.period*2/3, f.period), f.trigger
		if g.Sick {
			latest := p.Length - fixBar - f.lasts
			if latest < p.WarmUp {
				return fmt.Errorf("%s and its fix don't fit into %s after a warm-up of %s: allow more time", f.name, s.Length, s.WarmUp)
			}
			g.schedule(f, stage.Between(r, p.WarmUp, latest), f.lasts)
		}
		p.Groups = append(p.Groups, g)
	}
	return nil
}

func splitByLibrary(f form, libraries ...stage.Library) (forms []form) {
	for _, l := range libraries {
		f.libraries = []stage.Library{l}
		forms = append(forms, f)
	}
	return forms
}

// redeploy replaces all consumers at once. The old ones close when their batch is over.
func (a *app) redeploy() {
	a.tellAll(closeConsumer, 0)
	a.members = nil
	a.sleep(10)
	for len(a.members) < a.Members {
		a.members = append(a.members, a.startConsumer(a.topic()))
	}
}

// overfillBatches makes the default batch of 500 records take 350 s, until max.poll.records is 100.
func overfillBatches(a *app) {
	a.setRate(0.1, a.allPartitions()...)
	a.work = 700 * time.Millisecond
	a.tellAll(work, a.work)
	a.writeAtOnce(a.newRecords(900, 0))
	a.waitUntil(a.mendedAt())
	a.form.settings.pollRecords = 100
	a.redeploy()
}

// writeAtOnce sends one batch, so that no fetch gets only a part.
func (a *app) writeAtOnce(records []*kgo.Record) {
	client, err := stage.NewProducerClient(a.stage.Cluster.Info(), kgo.ProducerBatchMaxBytes(1<<19), kgo.ProducerLinger(time.Second))
	if a.check("starting a producer", err); err == nil {
		defer client.Close()
		a.check("writing a backlog", client.ProduceSync(a.ctx, records...).FirstErr())
	}
}

func blockAgain(a *app) {
	const blocked, between = defaultPollLimit + 20, 40
	for at := a.FaultAt; at+blocked < a.mendedAt() && a.waitUntil(at); at += blocked + between {
		a.tell(a.members[0], stall, blocked.Duration())
	}
	a.waitUntil(a.mendedAt())
	a.redeploy()
}

const shortPollLimit stage.Seconds = 10

func startImpatient(a *app) {
	a.PollLimit = shortPollLimit
	a.startMembers()
}

// outlastPollLimit takes 15 s for each of three records, and commits it. The refused commit ends the consumer.
func outlastPollLimit(a *app) {
	a.setRate(0, a.allPartitions()...)
	a.sleep(8)
	a.work = 15 * time.Second
	a.tellAll(work, a.work)
	a.tellAll(commitSync, 0)
	a.writeAtOnce(a.newRecords(3, 0))
	a.waitUntil(a.mendedAt())
	a.PollLimit = 120
	a.redeploy()
}

// freezeAgain stops a process for a minute at a time. Where the library takes a longer session, the pauses go on after it.
func freezeAgain(a *app) {
	const frozen, between stage.Seconds = 60, 45
	freezeUntil := func(end stage.Seconds) {
		for a.stage.Now()+frozen < end && a.ctx.Err() == nil {
			a.signal(syscall.SIGSTOP)
			a.sleep(frozen)
			a.signal(syscall.SIGCONT)
			a.sleep(min(between, end-a.stage.Now()))
		}
		a.waitUntil(end)
	}
	freezeUntil(a.mendedAt())
	raised := !slices.Contains([]stage.Library{stage.KafkaJS, stage.Aiokafka}, a.Library) // aiokafka's requests time out after 40 s
	if raised {
		a.form.settings.session = 90
	}
	a.redeploy()
	if raised && a.sleep(between) {
		freezeUntil(a.stage.plan.Length - between)
	}
}

// syncLateAgain adds a consumer whose every SyncGroup arrives a minute late.
func syncLateAgain(a *app) {
	direct := a.form.settings
	a.form.settings.proxied, a.form.settings.syncDelay = true, time.Minute
	a.members = append(a.members, a.startConsumer(a.topic()))
	a.waitUntil(a.mendedAt())
	_ = a.proxy.Close() // aiokafka can't be closed while it joins
	a.form.settings, a.Members = direct, len(a.members)
	a.redeploy()
}
