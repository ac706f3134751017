package channelsim

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// Tick is the step of time.
	Tick = 10 * time.Second
	// Records that arrive in a tick, and that a group reads in one when it is healthy or slow.
	arriving, fast, slow = 100, 500, 30

	patience       = 2 * time.Minute
	sessionTimeout = 40 * time.Second
	pollLimit      = 5 * time.Minute
	loopPeriod     = 150 * time.Second
	// crashesShow is when the third crash makes a loop.
	crashesShow = 2 * loopPeriod
	// window is how long a diagnosis knows of a lost member.
	window = 10 * time.Minute
	// reconnect is how long consumers take to notice that their broker is back.
	reconnect = 50 * time.Second
)

// loss is a member that was evicted, or will be.
type loss struct {
	at    time.Time
	class diagnose.Class
	// period is the time since the one that it seems to repeat. alarms says that a diagnosis calls it Act now.
	period time.Duration
	alarms bool
}

// group is the truth about one group.
type group struct {
	name     string
	onBroker bool
	// fault is empty while there is none, and since is when that last changed.
	fault, lastFault Kind
	since            time.Time
	committed, end   int64
	// moved is the last commit that changed the offset; read the last that wasn't a single record.
	moved, read time.Time
	// resumes is when new consumers get their partitions.
	resumes time.Time
	losses  []loss
	// partly says that its fault spares some partitions. Its offsets are those of one that it doesn't.
	partly bool
	// away is its last redeploy, and partial the last moment at which it was in an outage and consumed elsewhere.
	away    span
	partial time.Time
	// outage is nil unless its own fault keeps it from consuming.
	outage *outage
	// causes are the classes that a card may blame.
	causes []diagnose.Class
	// began is when its last fault did, troubled when it last had one, caughtUp since when it has had no lag.
	began, troubled, caughtUp time.Time
	// lesson is what somebody has taught the bot about it, and when.
	taught   time.Time
	taughtBy string
	lesson   Kind
}

// outage is one unbroken time in which a group consumes nothing, or single records, in some partitions or all.
type outage struct {
	fault    Kind
	from, to time.Time
	// inSight is for how long it has been measurable without a break.
	inSight time.Duration
	before  *outage
	// total is for how much of that no partition has been consumed, and empty no consumer left. A redeploy is neither.
	total, empty time.Duration
	// grew says that it began in part of the group, and has become total.
	grew bool
}

// followsAny reports whether it began within a time of the end of another.
func (o *outage) followsAny(within time.Duration) bool {
	return o.before != nil && o.from.Sub(o.before.to) < within
}

var causesOf = map[Kind][]diagnose.Class{
	Hang:        {diagnose.SlowBatch},
	HangEvicted: {diagnose.SlowBatch, diagnose.PollInterval, diagnose.GroupWithoutMembers},
	Stuck:       {diagnose.StuckPartition},
	Stopped:     {diagnose.GroupWithoutMembers},
	Killed:      {diagnose.ProcessGone, diagnose.GroupWithoutMembers},
	Eviction:    {diagnose.SessionTimeout},
	Loop:        {diagnose.PollInterval},
	CrashLoop:   {diagnose.ProcessReplaced},
	Slow:        {diagnose.LagStableGroup},
}

func stops(fault Kind) bool { return slices.Contains(faults[:6], fault) }

func (g *group) lag() int64 { return g.end - g.committed }

func (g *group) isEmpty(now time.Time) bool {
	age := now.Sub(g.since)
	return g.away.holds(now, 0) || g.fault == Stopped || g.fault == Killed && age >= sessionTimeout || g.fault == HangEvicted && age >= pollLimit
}

// begin gives a group a fault, unless it has one that stops it.
func (g *group) begin(fault Kind, partly bool, now time.Time) {
	if g.outage != nil {
		return
	}
	g.lastFault, g.partly = fault, partly
	g.fault, g.since, g.began, g.troubled, g.causes = fault, now, now, now, append(g.causes, causesOf[fault]...)
	if l, known := g.findLoss(now.Add(sessionTimeout)); known { // it still leads the diagnosis
		g.causes = append(g.causes, l.class)
	}
	if fault == Eviction {
		g.fault, g.losses = "", append(g.losses, loss{at: now, class: diagnose.SessionTimeout})
	}
}

// grow stops the rest of a group whose consumers hang.
func (g *group) grow(how Kind, now time.Time) {
	if g.fault != Hang && g.fault != Stuck {
		return
	}
	if g.outage != nil {
		g.outage.grew = g.outage.grew || g.partly
	}
	if g.partly = false; how == Deserted {
		g.fault, g.since, g.causes = Stopped, now, append(g.causes, causesOf[Stopped]...)
	}
}

// kill ends consumers without a LeaveGroup, so that their successors wait for the session timeout. After
// a poll timeout that looks like the next one of a loop.
func (g *group) kill(now time.Time) diagnose.Class {
	g.resumes = now.Add(sessionTimeout)
	l := loss{at: g.resumes, class: diagnose.ProcessReplaced}
	if evicted := g.since.Add(pollLimit); g.fault == HangEvicted && now.After(evicted) {
		l.class, l.period = diagnose.PollInterval, l.at.Sub(evicted)
	} else if g.outage != nil {
		l.class = diagnose.ProcessGone
	}
	g.losses = append(g.losses, l)
	return l.class
}

// isLooping reports whether a diagnosis expects the next eviction.
func (l loss) isLooping(now time.Time) bool { return l.period > 0 && now.Sub(l.at) < l.period*3/2 }

// advance lets one tick pass. last is its latest outage, which it returns or replaces.
func (g *group) advance(now time.Time, cutOff bool, last *outage) *outage {
	age := now.Sub(g.since)
	switch {
	case g.fault == Killed && age == sessionTimeout:
		g.losses = append(g.losses, loss{at: now, class: diagnose.ProcessGone})
	case g.fault == HangEvicted && age == pollLimit:
		g.losses = append(g.losses, loss{at: now, class: diagnose.PollInterval})
	case g.fault == Loop && age%loopPeriod == Tick:
		g.losses = append(g.losses, loss{at: now, class: diagnose.PollInterval, period: min(age-Tick, loopPeriod)})
	case g.fault == CrashLoop && age%loopPeriod == Tick:
		l := loss{at: now, class: diagnose.ProcessReplaced}
		if age > crashesShow {
			l.period = loopPeriod
		}
		g.losses = append(g.losses, l)
	}
	if g.end += arriving; g.fault != "" {
		g.troubled = now
	}
	if g.partly && stops(g.fault) {
		g.partial = now
	}
	switch {
	case stops(g.fault) && g.outage == nil:
		g.outage = &outage{fault: g.fault, from: g.read, before: last}
		return g.outage
	case stops(g.fault), cutOff, now.Before(g.resumes):
		return last
	}
	pace := int64(fast)
	if g.fault == Slow {
		pace = slow
	}
	if g.committed, g.moved, g.read = min(g.end, g.committed+pace), now, now; g.outage != nil {
		g.outage.to, g.outage, g.troubled = now, nil, now
	}
	return last
}

// findLoss returns the newest loss that a diagnosis knows of.
func (g *group) findLoss(now time.Time) (loss, bool) {
	for _, l := range slices.Backward(g.losses) {
		if !l.at.After(now) {
			return l, now.Sub(l.at) < window
		}
	}
	return loss{}, false
}

// span is a stretch of time; the zero value holds none.
type span struct{ from, to time.Time }

func (s span) holds(t time.Time, after time.Duration) bool {
	return !t.Before(s.from) && t.Before(s.to.Add(after))
}
