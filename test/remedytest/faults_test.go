//go:build lab

package remedytest

import (
	"maps"
	"strconv"
	"time"
)

// A fault is played for three rounds before its step, and for three after it.
const (
	rounds      = 3
	roundLength = 48 * time.Second
)

// fault is what is wrong with an app. Its consumers have a session timeout of 10 s and a poll limit of 20 s.
type fault struct {
	name    string
	members int
	// rate is the number of records for each partition every 2 s; 0 means 1, -1 none.
	rate            int
	config          settings
	static, metered bool
	// prepare runs before the members start, round at the start of each round: 0 to 2, then 3 to 5.
	prepare func(*app)
	round   func(a *app, n int)
}

func (f fault) withMetrics() fault {
	f.name, f.metered = f.name+"-metered", true
	return f
}

func (f fault) withStaticIDs() fault {
	f.name, f.static = f.name+"-static", true
	return f
}

// once runs in the first round only.
func once(do func(*app)) func(*app, int) {
	return func(a *app, n int) {
		if n == 0 {
			do(a)
		}
	}
}

// oneBatchAFetch keeps a backlog from hiding the other partitions, and lets the producer decide the size of a poll.
const oneBatchAFetch = "max.partition.fetch.bytes"

var (
	// 500 records take 40 s.
	fullBatches = fault{name: "full-batches", members: 2, config: settings{"app.work.ms": "80", "enable.auto.commit": "false"}, round: once(func(a *app) {
		check(a.t, a.write(a.topic, "{}", 5000, 0))
	})}
	// It works off a backlog in small batches, which shows its pace, before it meets a full one.
	growingBatches = fault{
		name: "growing-batches", members: 1, rate: -1, config: settings{"app.work.ms": "80", "enable.auto.commit": "false", oneBatchAFetch: "1"},
		round: once(func(a *app) {
			for range 48 {
				check(a.t, a.write(a.topic, "{}", 25, 0))
			}
			check(a.t, a.write(a.topic, "{}", 3000, 0))
		}),
	}
	blockedCall = fault{name: "blocked-call", members: 2, round: func(a *app, _ int) { a.tell(1, "stall", "34000") }}
	hungForGood = fault{name: "hung", members: 1, round: once(func(a *app) { a.tell(1, "stall", "3600000") })}
	pauses      = fault{name: "pauses", members: 2, config: settings{"max.poll.interval.ms": "60000"}, prepare: pauseFor("16")}
	longPauses  = fault{
		name: "long-pauses", members: 2, config: settings{"session.timeout.ms": "30000", "max.poll.interval.ms": "90000"}, prepare: pauseFor("36"),
	}
	outages = fault{name: "network-outages", members: 2, prepare: connectThroughProxy, round: func(a *app, _ int) {
		a.proxy.Silence(true)
		a.sleep(16)
		a.proxy.Silence(false)
	}}
	blockedRevoke = fault{name: "blocked-revoke", members: 2, prepare: blockRevoke, round: addMember}
	hungAssignor  = fault{
		name: "hung-assignor", members: 2, config: settings{"partition.assignment.strategy": "Consumers$CallingAssignor"},
		round: func(a *app, n int) {
			if !a.mended {
				a.tell(1, "hang", "36000")
			}
			addMember(a, n)
		},
	}
	probes = fault{name: "probes", members: 2, round: func(a *app, _ int) {
		for range 3 {
			a.start(9)
			a.sleep(7)
			a.end("close", 9)
			a.sleep(7)
		}
	}}
	twins = fault{name: "twins", members: 2, static: true, round: once(func(a *app) {
		a.own[3] = settings{"group.instance.id": a.name + "-1"}
		a.start(3)
	})}
	poisonRecord = fault{name: "poison-record", members: 2, config: settings{"app.poison": "1", "enable.auto.commit": "false"}, round: once(func(a *app) {
		check(a.t, a.write(a.topic, "poison", 1, 0))
	})}
	// One consumer manages 10 of the 16 records a second.
	killedForGood = fault{name: "killed", members: 2, rate: 8, config: slowly(100), round: once(func(a *app) { a.end("kill", 2) })}
	stuckDeploy   = fault{name: "stuck-deploy", members: 2, rate: 8, config: slowly(100), round: func(a *app, n int) {
		if n == 1 {
			a.end("close", 2)
		}
	}}
	killedAtScaleIn = fault{name: "killed-at-scale-in", members: 4, round: func(a *app, n int) { a.stop(4 - n%rounds) }}
	killedAtDeploy  = fault{name: "killed-at-deploy", members: 2, round: func(a *app, n int) {
		a.stop(1 + n%2)
		a.sleep(2)
		a.start(1 + n%2)
	}}
	deploys = fault{name: "deploys", members: 2, round: func(a *app, n int) {
		a.end("close", 1+n%2)
		a.sleep(7)
		a.start(1 + n%2)
	}}
	outsider = fault{name: "outsider", members: 2, round: once(func(a *app) {
		a.own[3] = settings{"app.assign": "1", "enable.auto.commit": "false"}
		a.start(3)
	})}
	takenGroupID = fault{name: "taken-group-id", prepare: startReader, round: once(func(a *app) { a.start(1) })}
	// Of 40 records a second, a consumer manages 20, or 8.
	slow     = fault{name: "slow", members: 1, rate: 20, config: slowly(50)}
	verySlow = fault{name: "very-slow", members: 1, rate: 20, config: slowly(125)}
	hotKey   = fault{name: "hot-partition", members: 2, config: slowly(50), prepare: func(a *app) { a.feed(a.topic, 80, 0) }}
)

func pauseFor(seconds string) func(*app) {
	return func(a *app) { a.own[1] = settings{"app.pauses": seconds} }
}

func slowly(millis int) settings {
	return settings{"app.work.ms": strconv.Itoa(millis), "max.poll.records": strconv.Itoa(400 / millis), oneBatchAFetch: "1"}
}

// stop kills a member, until the app has learnt to close it.
func (a *app) stop(n int) {
	if a.mended {
		a.end("close", n)
	} else {
		a.end("kill", n)
	}
}

func connectThroughProxy(a *app) {
	var err error
	a.proxy, err = a.OpenProxy(0)
	check(a.t, err)
	a.t.Cleanup(func() { _ = a.proxy.Close() })
	a.own[1] = settings{"bootstrap.servers": a.proxy.Bootstrap()}
}

// Member 1 joins last, so its first revocation comes with the fault.
func blockRevoke(a *app) { a.own[1] = settings{"app.revoke.ms": "30000"} }

// addMember starts a rebalance.
func addMember(a *app, n int) { a.start(3 + n) }

// startReader commits for a second topic without joining the group.
func startReader(a *app) {
	topic := a.topic + "-read"
	check(a.t, a.CreateTopic(a.t.Context(), topic, 1, 1))
	a.feed(topic, 1, 0)
	a.own[3] = settings{"app.assign": "1", "app.topic": topic, "enable.auto.commit": "false"}
	a.start(3)
}

// begin starts the app, healthy as yet.
func (f fault) begin(a *app) {
	check(a.t, a.CreateTopic(a.t.Context(), a.topic, partitions, 1))
	maps.Copy(a.config, f.config)
	a.static = f.static
	if f.rate >= 0 {
		a.feed(a.topic, max(1, f.rate), 0, 1, 2, 3)
	}
	if f.prepare != nil {
		f.prepare(a)
	}
	for n := f.members; n > 0; n-- {
		a.join(n)
	}
}

// play plays three rounds from the first, and returns by how much a figure grew.
func (f fault) play(a *app, first int, harm figure) float64 {
	began, before := time.Now(), harm.read(a)
	for n := range rounds {
		if f.round != nil {
			f.round(a, first+n)
		}
		sleep(a.t, time.Until(began.Add(time.Duration(n+1)*roundLength)))
	}
	return harm.read(a) - before
}
