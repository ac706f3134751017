// Package channelsim tests the promises of docs/channel.md over random histories, in fake time.
//
// A [History] is what happens to a small cluster and what two people do about it. A [World] plays it:
// it keeps the truth, answers diagnoses as fallibly as the rules do, and judges what a [Bot] shows.
// It imports nothing of the bot, so the same histories run on incident.Step and through the server.
package channelsim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// Kind is what happens in an [Act].
type Kind string

// The faults of a group. Under the first five it consumes nothing.
const (
	Hang        Kind = "hangs"
	HangEvicted Kind = "hangs until it is evicted"
	Stuck       Kind = "is stuck at an offset"
	Stopped     Kind = "closes all consumers"
	Killed      Kind = "has all consumers killed"
	Eviction    Kind = "has a consumer evicted"
	Loop        Kind = "begins a loop of evictions"
	CrashLoop   Kind = "has a consumer crash and restart, again and again"
	Slow        Kind = "slows down"
)

// How an outage grows.
const (
	Spreads  Kind = "has its other consumers hang too"
	Deserted Kind = "loses its last consumer"
)

// What somebody does to a group's consumers.
const (
	Mend        Kind = "is fixed, with a clean close"
	MendByKill  Kind = "is fixed, and its old consumers are killed"
	KillInVain  Kind = "has a consumer killed and restarted, in vain"
	TakeARecord Kind = "is restarted, takes one record and hangs"
	Redeploy    Kind = "is without consumers for a redeploy, in vain"
)

// What happens around the groups.
const (
	BrokerOutage Kind = "broker 1 is down"
	Blindness    Kind = "no health can be measured"
	FailingLooks Kind = "diagnoses fail"
	BotRestart   Kind = "the bot restarts"
	AlertEnds    Kind = "has its lag alert end, whatever the lag"
	AlertStands  Kind = "has its lag alert stand, whatever the lag"
	Ask          Kind = "is asked about"
)

// The buttons and orders.
const (
	Acknowledge  Kind = "acknowledge"
	Release      Kind = "release"
	Done         Kind = "done"
	LookAgain    Kind = "look again"
	Silence      Kind = "silence"
	Resolve      Kind = "resolve"
	NothingWrong Kind = "nothing is wrong"
	Job          Kind = "it's a job"
	Ignore       Kind = "ignore"
	Undo         Kind = "undo"
)

var (
	faults   = []Kind{Hang, Hang, HangEvicted, Stuck, Stopped, Killed, Eviction, Eviction, Loop, Slow}
	remedies = []Kind{Mend, Mend, MendByKill, MendByKill, KillInVain, TakeARecord}
	buttons  = []Kind{Acknowledge, Acknowledge, Acknowledge, Done, Done, Done, Release, LookAgain, Silence, Silence, Resolve, NothingWrong, Job, Ignore, Undo, Ask, Ask}
	mishaps  = []Kind{BrokerOutage, BrokerOutage, Blindness, FailingLooks, BotRestart, AlertEnds, AlertStands}
)

// Groups are the cluster's. The first two have their partitions on broker 1.
var Groups = []string{"prod.payments.settlement-service.v2", "prod.orders.fulfilment-worker.v11", "mail"}

// Act is one thing that happens.
type Act struct {
	At   time.Duration
	Kind Kind
	// Group is an index of [Groups]. A button is pressed on the newest card that names it, else on the newest of all.
	Group int
	// For is how long a silence, a gap, a redeploy or an outage of the broker lasts.
	For time.Duration
	By  string
	// Partly says that a hang or a stuck offset leaves the group's other partitions consumed.
	Partly bool
}

// Setup is how the bot hears of trouble.
type Setup struct {
	// Watcher opens threads, Shipped rules repeat its findings as alerts, and LagAlerts are the user's own.
	Watcher, Shipped, LagAlerts bool
	// CoordinatorAlerts count lost members, and name only the groups' coordinator.
	CoordinatorAlerts bool
	// AlertDelay is how late alerts begin and end. SlowLooks take a tick, so that events overtake them.
	AlertDelay time.Duration
	SlowLooks  bool
}

// History is a setup and its acts, in the order of time.
type History struct {
	Seed  uint64
	Setup Setup
	Acts  []Act
}

// Draw returns the history of a seed: a few faults, each with the answers of people, and mishaps.
func Draw(seed uint64) History {
	d := drawer{Rand: rand.New(rand.NewPCG(seed, 19))}
	setup := []Setup{{Watcher: true}, {Watcher: true}, {Shipped: true}, {LagAlerts: true}, {Watcher: true, LagAlerts: true}, {Watcher: true, Shipped: true}}[d.IntN(6)]
	setup.AlertDelay, setup.SlowLooks = d.between(10*time.Second, 4*time.Minute), d.IntN(3) == 0
	at, group, fault := time.Minute, d.IntN(len(Groups)), pick(d, faults)
	rounds, flaps := 1+d.IntN(3), d.IntN(16) == 0
	if flaps {
		rounds = 6
	}
	for range rounds {
		end := d.drawTrouble(at, group, fault)
		switch at = end + d.between(time.Minute, 12*time.Minute); {
		case flaps:
		case d.IntN(6) == 0:
			at += d.between(40*time.Minute, 2*time.Hour)
		case d.IntN(3) == 0:
			group = d.IntN(len(Groups))
		}
		if !flaps && d.IntN(2) == 0 || d.IntN(8) == 0 {
			fault = pick(d, faults)
		}
	}
	slices.SortStableFunc(d.acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })
	setup.CoordinatorAlerts = d.IntN(4) == 0
	return History{seed, setup, d.acts}
}

type drawer struct {
	*rand.Rand
	acts []Act
}

func pick[T Kind | string](d drawer, from []T) T { return from[d.IntN(len(from))] }

func (d *drawer) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(d.Int64N(int64(most-least)))).Truncate(Tick)
}

func (d *drawer) add(at time.Duration, kind Kind, group int) {
	lasts := d.between(2*time.Minute, 10*time.Minute).Truncate(time.Minute)
	if d.IntN(4) == 0 {
		lasts *= 10
	}
	d.acts = append(d.acts, Act{At: at, Kind: kind, Group: group, For: lasts, By: pick(*d, []string{"ana", "ben"})})
}

// drawTrouble adds a fault and what follows, and returns when it is fixed.
func (d *drawer) drawTrouble(at time.Duration, group int, fault Kind) time.Duration {
	end := at + d.between(2*time.Minute, 14*time.Minute)
	if d.IntN(10) == 0 {
		end += d.between(10*time.Minute, 80*time.Minute)
	}
	d.add(at, fault, group)
	if (fault == Hang || fault == Stuck) && d.IntN(2) == 0 {
		d.acts[len(d.acts)-1].Partly = true
	}
	if (fault == Hang || fault == Stuck) && d.IntN(2) == 0 {
		end = max(end, d.drawGrowth(at, group))
	}
	if other := (group + 1 + d.IntN(2)) % len(Groups); d.IntN(4) == 0 {
		d.add(at+d.between(0, 3*time.Minute), pick(*d, []Kind{fault, fault, pick(*d, faults)}), other)
		d.add(end+d.between(0, 6*time.Minute), pick(*d, remedies[:4]), other)
	}
	for range d.IntN(5) {
		d.add(d.between(at+time.Minute, end+6*time.Minute), pick(*d, buttons), group)
	}
	for range d.IntN(3) {
		tried := d.between(at+time.Minute, end+Tick)
		if d.add(tried, pick(*d, remedies[2:]), group); d.IntN(2) == 0 {
			d.add(tried, Done, group)
		}
	}
	if d.IntN(2) == 0 {
		d.add(d.between(at-time.Minute, end+10*time.Minute), pick(*d, mishaps), group)
	}
	d.add(end, pick(*d, remedies[:4]), group)
	return end
}

// drawGrowth adds an answer to an outage, then its growth or a redeploy that looks like it, and returns a later time.
func (d *drawer) drawGrowth(at time.Duration, group int) time.Duration {
	at += d.between(2*time.Minute, 7*time.Minute)
	d.add(at, pick(*d, []Kind{Acknowledge, Acknowledge, Silence, Resolve, NothingWrong}), group)
	for range 1 + d.IntN(2) {
		at += d.between(0, 6*time.Minute)
		kind := pick(*d, []Kind{Spreads, Deserted, Redeploy})
		if d.add(at, kind, group); kind == Redeploy {
			d.acts[len(d.acts)-1].For = d.between(Tick, patience+Tick)
		}
	}
	return at + d.between(time.Minute, 12*time.Minute)
}

func (a Act) String() string {
	switch {
	case a.Partly:
		return Groups[a.Group] + " " + string(a.Kind) + ", in part"
	case a.Kind == Redeploy:
		return fmt.Sprintf("%s %s, for %v", Groups[a.Group], a.Kind, a.For)
	case slices.Contains(mishaps[:4], a.Kind):
		return fmt.Sprintf("%s for %v", a.Kind, a.For)
	case a.Kind == BotRestart:
		return string(a.Kind)
	case a.Kind == Silence:
		return fmt.Sprintf("%s: silence %s for %v", a.By, Groups[a.Group], a.For)
	case a.Kind != Ask && slices.Contains(buttons, a.Kind):
		return fmt.Sprintf("%s: %s (%s)", a.By, a.Kind, Groups[a.Group])
	}
	return Groups[a.Group] + " " + string(a.Kind)
}
