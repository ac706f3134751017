package health

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// sameRate is the factor within which reading and writing count as equally fast.
	sameRate = 1.1
	// rateNoise is what the timing of one commit adds to a rate over a few minutes.
	rateNoise = 0.02
)

// findBehind judges each consumer by itself, so that one hot partition isn't lost in the
// sum, and adds up those that do worst.
func (g *group) findBehind(parts []timeline.Partition) []diagnose.Sign {
	byOwner := map[string][]timeline.Partition{}
	for _, p := range parts {
		if g.hasPace(p) {
			byOwner[p.Owner] = append(byOwner[p.Owner], p)
		}
	}

	var signs []diagnose.Sign
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		if sign, isBehind := g.findBacklog(byOwner[owner]); isBehind {
			signs = append(signs, sign)
		}
	}

	if len(signs) == 0 {
		return nil
	}

	slices.SortStableFunc(signs, func(a, b diagnose.Sign) int {
		return cmp.Or(diagnose.ByUrgency(a.Urgency, b.Urgency), cmp.Compare(b.BehindSeconds, a.BehindSeconds))
	})

	sum := signs[0]
	for _, sign := range signs[1:] {
		if sign.State == sum.State {
			sum.Count += sign.Count
			sum.Records += sign.Records
			sum.PerMinute += sign.PerMinute
			sum.Due = timeline.Later(sum.Due, sign.Due)
		}
	}

	return []diagnose.Sign{sum}
}

// hasPace reports whether a partition is being read, so that its reader can be too slow.
func (g *group) hasPace(p timeline.Partition) bool {
	// A consumer that kept up until its last commit has stopped; it has no pace to be slow at.
	// Samples of the whole group's lag, which have no topic, don't show whether it kept up.
	keptUp := p.Topic == "" || !p.Arrived.Before(p.Still.Add(-timeline.SmoothPause))
	hasStopped := g.Count > 0 && p.Resting() && keptUp

	return !p.Dropped && !p.Stalled() && !hasStopped
}

// backlog is what waits for one consumer.
type backlog struct {
	// worst is its partition with the most lag.
	worst timeline.Partition
	// records wait in so many partitions.
	records    int64
	partitions int
	// in and out are the records that are written and read a minute.
	in  float64
	out float64
	// hasRates says that both are known for every partition with lag.
	hasRates bool
	// age is that of the oldest unread record in the worst partition.
	age time.Duration
	// allowedAge is how far behind the consumer may be.
	allowedAge time.Duration
}

func (g *group) measureBacklog(parts []timeline.Partition) backlog {
	worst := slices.MaxFunc(parts, func(a, b timeline.Partition) int { return cmp.Compare(a.Lag, b.Lag) })

	waiting := backlog{
		worst:      worst,
		hasRates:   true,
		age:        g.now.Sub(worst.Arrived),
		allowedAge: cmp.Or(g.MaxLag, g.allowLag(worst)),
	}

	for _, p := range timeline.AlignRates(parts, g.now) {
		waiting.records += p.SumAlikeLag()
		waiting.in += p.Scale(p.In.PerMinute)
		waiting.out += p.Scale(p.Out.PerMinute)

		if p.Lag <= 0 {
			continue
		}

		waiting.partitions += p.CountAlike()

		hasRates := p.In.Known() && (p.Out.Known() || p.Committed < 0)
		if !hasRates {
			waiting.hasRates = false
		}
	}

	return waiting
}

// isArrivalSeen reports whether the rate of writes can be believed. Timestamps that show no new record may just be old.
func (b backlog) isArrivalSeen() bool {
	if b.in > 0 || b.worst.EndsObserved {
		return true
	}

	// Writes at the pace of the reads would have shown between the two readings of the end.
	wasRecheckedLongEnough := b.out*b.worst.Recheck.Span().Minutes() >= 5
	isTotal := b.worst.Topic == ""

	return wasRecheckedLongEnough || isTotal
}

// isFreshBurst reports whether the backlog has only just come: it was small a stall timeout ago.
func (b backlog) isFreshBurst() bool {
	earlierLag := float64(b.records) - (b.in-b.out)*timeline.MinStallTimeout.Minutes()
	return b.age < b.allowedAge && earlierLag < b.out/2
}

// findBacklog judges the partitions of one consumer, and reports whether it is behind.
func (g *group) findBacklog(parts []timeline.Partition) (_ diagnose.Sign, isBehind bool) {
	waiting := g.measureBacklog(parts)
	awaitsPace := waiting.worst.AwaitsPace()

	sign := diagnose.Sign{
		Kind:              diagnose.SignBehind,
		Partition:         waiting.worst.TopicPartition,
		UsualPauseSeconds: int(waiting.worst.Pause.Seconds()),
		Records:           waiting.records,
		Count:             waiting.partitions,
	}

	isYoung := waiting.age < waiting.allowedAge/2 && !awaitsPace
	if waiting.records < timeline.FewRecords || isYoung {
		return sign, false
	}

	if waiting.out == 0 { // the consumer is too young for a pace
		sign.Due = g.now.Add(timeline.MinStallTimeout)
		isBehind = (waiting.age >= waiting.allowedAge || awaitsPace) && !g.role.IsJob()

		return withUrgency(sign, diagnose.UrgencyUnknown), isBehind
	}

	return g.judgeByPace(sign, waiting)
}

// judgeByPace judges a backlog by how long its consumer needs for it at its present pace, which no record's timestamp
// can distort. The first case that fits decides.
func (g *group) judgeByPace(sign diagnose.Sign, waiting backlog) (_ diagnose.Sign, isBehind bool) {
	in := waiting.in
	out := waiting.out
	timeToRead := timeline.Minutes(float64(waiting.records) / out)

	sign.BehindSeconds = int(timeToRead.Seconds())
	sign.PerMinute = math.Round(in - out)

	readsFaster := out > sameRate*in
	shrinks := readsFaster && waiting.isArrivalSeen()
	isSteady := in < sameRate*out && timeToRead < timeline.FarBehind
	isJustBack := len(g.Runs) == 1 && g.now.Sub(g.Started) < timeline.MinStallTimeout/2

	// A backlog that shrinks stays a sign until a quarter of the allowed age is left, unless max_lag sets the limit.
	isCatchingUp := shrinks && timeToRead >= waiting.allowedAge/4 && g.MaxLag <= 0

	switch {
	case timeToRead < waiting.allowedAge && !isCatchingUp:
		return sign, false

	case g.MaxLag > 0, shrinks && g.alerted():
		sign = withUrgency(sign, diagnose.Today)

	case shrinks && waiting.worst.In.Known():
		sign.State = diagnose.Recovering
		sign.Urgency = diagnose.NothingToDo

	case !waiting.hasRates || !waiting.isArrivalSeen():
		sign.PerMinute = 0
		sign.Due = g.now.Add(timeline.MinStallTimeout)

		if !waiting.worst.Out.Known() {
			sign.BehindSeconds = 0 // the pace leaves out the partition that the consumer works on
		}

		return withUrgency(sign, diagnose.UrgencyUnknown), true

	case waiting.isFreshBurst():
		return sign, false

	case isSteady && !g.alerted() && !waiting.worst.HadLessLag():
		// The delay was always there, as retry topics have it on purpose.
		sign.PerMinute = 0
		return withUrgency(sign, diagnose.UrgencyUnknown), true

	case isSteady:
		sign = withUrgency(sign, diagnose.CanWait)
		if math.Abs(in-out) < rateNoise*out {
			sign.PerMinute = 0
		}

	case timeToRead >= timeline.FarBehind && waiting.age >= timeline.FarBehind:
		sign = withUrgency(sign, diagnose.ActNow)

	case isJustBack && !g.alerted():
		// The pace is still that of the consumers' predecessors.
		return g.deferSign(sign, g.Started.Add(timeline.MinStallTimeout/2)), true

	default:
		sign = withUrgency(sign, diagnose.Today)
	}

	if readsFaster {
		timeToCatchUp := timeline.Minutes(float64(waiting.records) / (out - in))
		sign.Due = g.now.Add(timeToCatchUp).Truncate(time.Second)
	}

	return sign, true
}

// allowLag returns how far behind a partition may be. A schedule of rare commits explains lag; a slow batch only explains
// a pause.
func (g *group) allowLag(p timeline.Partition) time.Duration {
	if schedule := max(p.PauseSeconds, g.Schedule.CommitPauseSeconds); schedule > 0 {
		p.Pause = min(p.Pause, seconds(schedule))
	}

	return p.StallTimeout()
}

// judgeByWait lets the age of the oldest unread record decide what rates alone can't. A backlog is an outage where next
// to nothing of it is read, and trouble once it is overdue. A younger one may be a burst or a pause, unless it keeps
// growing. behind is what [group.findBehind] returned: one sign, or none.
func (g *group) judgeByWait(behind []diagnose.Sign) []diagnose.Sign {
	if g.MaxLag > 0 || g.role.IsJob() {
		return behind
	}

	isUnhealthy := len(behind) > 0 && behind[0].State == diagnose.Unhealthy
	wait := g.MeasureWait()

	// A partition that is an outage already has the sign of a stall.
	starved := slices.DeleteFunc(g.ListStarved(), timeline.Partition.IsOutage)
	if len(starved) > 0 {
		if isUnhealthy {
			return []diagnose.Sign{withUrgency(behind[0], diagnose.ActNow)}
		}

		return []diagnose.Sign{g.newWaitSign(diagnose.ActNow, starved, wait)}
	}

	mayBeBurst := isUnhealthy && wait > 0 && g.KeepsGrowing() == diagnose.No
	if mayBeBurst && !g.alerted() {
		return []diagnose.Sign{g.deferSign(behind[0], g.now.Add(timeline.OutageWait-wait))}
	}

	waiting := g.filter(func(p timeline.Partition) bool { return p.Lag > 0 && !p.Resting() })
	if len(waiting) == 0 || g.Progress.Since.IsZero() || !g.doubtsGoodRates(behind) {
		return behind
	}

	sign := g.newWaitSign(diagnose.Today, waiting, wait)
	if !g.IsOverdue() { // it is neither trouble yet, nor known to be well
		sign = g.deferSign(sign, g.now.Add(max(time.Minute, timeline.OutageWait-wait)))
	}

	return []diagnose.Sign{sign}
}

// doubtsGoodRates reports whether the rates show a group well or catching up, and something else speaks against that.
func (g *group) doubtsGoodRates(behind []diagnose.Sign) bool {
	if len(behind) == 0 {
		return g.HasDoubtfulQueue()
	}

	return behind[0].State == diagnose.Recovering && g.FallsShort()
}

// newWaitSign is the sign of a group that is behind by the wait of its oldest unread record.
func (g *group) newWaitSign(urgency diagnose.Urgency, parts []timeline.Partition, wait time.Duration) diagnose.Sign {
	sign := g.newSign(diagnose.SignBehind, urgency, parts)
	sign.Since = time.Time{}
	sign.BehindSeconds = int(wait.Seconds())
	sign.PerMinute = math.Round(g.MeasureShortfall())

	return sign
}

// FindUrgentIn returns how long a lag that can wait for now takes to become urgent. It is 0 for any other health.
func FindUrgentIn(g *diagnose.Group, health diagnose.Health) time.Duration {
	if g == nil || health.Urgency != diagnose.Today || g.MaxLagSeconds > 0 {
		return 0
	}

	sign, _ := health.Sign(diagnose.SignBehind)
	urgentIn := timeline.FindUrgentIn(sign)

	// The sign's rates reach back to before a change. Cards print those since, so the deadline follows from them too.
	shift := timeline.FindShift(g)
	if urgentIn > 0 && shift.HasChanged() {
		sinceShift := shift.Now.Project(sign.Lag())
		if sinceShift != 0 {
			urgentIn = min(urgentIn, sinceShift)
		}
	}

	return urgentIn
}
