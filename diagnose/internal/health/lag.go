package health

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

const (
	// sameRate is the factor within which reading and writing count as equally fast.
	sameRate = 1.1
	// rateNoise is what the timing of one commit adds to a rate over a few minutes.
	rateNoise = 0.02
	// smallestJump leaves out the stale commit of a former owner, and one skipped record.
	smallestJump = 50
)

// findBehind judges each consumer by itself, so that one hot partition isn't lost in the
// sum, and adds up those that do worst.
func (g *group) findBehind(parts []timeline.Partition) []diagnose.Sign {
	byOwner := map[string][]timeline.Partition{}
	for _, p := range parts {
		// A consumer that kept up until its last commit has stopped; it has no pace to be slow at.
		// Samples of the whole group's lag don't show whether it kept up.
		keptUp := p.Topic == "" || !p.Arrived.Before(p.Still.Add(-timeline.SmoothPause))
		stopped := g.Count > 0 && p.Resting() && keptUp
		if !p.Dropped && !p.Stalled() && !stopped {
			byOwner[p.Owner] = append(byOwner[p.Owner], p)
		}
	}

	var all []diagnose.Sign
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		if s, behind := g.measureBacklog(byOwner[owner]); behind {
			all = append(all, s)
		}
	}

	if len(all) == 0 {
		return nil
	}

	slices.SortStableFunc(all, func(a, b diagnose.Sign) int {
		return cmp.Or(diagnose.ByUrgency(a.Urgency, b.Urgency), cmp.Compare(b.BehindSeconds, a.BehindSeconds))
	})
	sum := all[0]

	for _, s := range all[1:] {
		if s.State == sum.State {
			sum.Count, sum.Records, sum.PerMinute, sum.Due = sum.Count+s.Count, sum.Records+s.Records, sum.PerMinute+s.PerMinute, facts.Latest(sum.Due, s.Due)
		}
	}

	return []diagnose.Sign{sum}
}

// measureBacklog judges the partitions of one consumer. Lag as time is how long the
// consumer needs for it at its present pace, which no record's timestamp can distort.
func (g *group) measureBacklog(parts []timeline.Partition) (diagnose.Sign, bool) {
	worst := slices.MaxFunc(parts, func(a, b timeline.Partition) int { return cmp.Compare(a.Lag, b.Lag) })
	s := diagnose.Sign{Kind: diagnose.SignBehind, Partition: worst.TopicPartition, HabitSeconds: int(worst.Pause.Seconds())}
	var in, out float64
	rated := true

	for _, p := range timeline.AlignRates(parts, g.now) {
		s.Records = s.Records + p.Lag
		in = in + p.In.PerMinute
		out = out + p.Out.PerMinute

		if p.Lag > 0 {
			s.Count++
			rated = rated && p.In.Known() && (p.Out.Known() || p.Committed < 0)
		}
	}

	patience := cmp.Or(g.MaxLag, g.allowLag(worst))
	age := g.now.Sub(worst.Arrived)
	if s.Records < timeline.FewRecords || (age < patience/2 && !worst.AwaitsPace()) {
		return s, false
	}

	if out == 0 { // too young for a pace
		s.Due = g.now.Add(timeline.MinPatience)
		return withUrgency(s, diagnose.UrgencyUnknown), (age >= patience || worst.AwaitsPace()) && !g.role.IsJob()
	}

	delay := timeline.Minutes(float64(s.Records) / out)
	s.BehindSeconds = int(delay.Seconds())
	s.PerMinute = math.Round(in - out)
	before := float64(s.Records) - (in-out)*timeline.MinPatience.Minutes()

	// Timestamps that show no record may just be old.
	arrivalSeen := in > 0 || worst.EndsObserved || out*worst.Recheck.Span().Minutes() >= 5 || worst.Topic == ""
	switch shrinks := out > sameRate*in && arrivalSeen; {
	case delay < patience && (!shrinks || delay < patience/4 || g.MaxLag > 0):
		return s, false
	case g.MaxLag > 0, shrinks && g.alerted():
		s = withUrgency(s, diagnose.Today)
	case shrinks && worst.In.Known():
		s.State = diagnose.Recovering
		s.Urgency = diagnose.NothingToDo
	case !rated || !arrivalSeen:
		if s.PerMinute, s.Due = 0, g.now.Add(timeline.MinPatience); !worst.Out.Known() {
			s.BehindSeconds = 0 // the pace leaves out the partition that it works on
		}
		return withUrgency(s, diagnose.UrgencyUnknown), true
	case age < patience && before < out/2:
		return s, false // a burst that has only just come
	case in < sameRate*out && delay < timeline.FarBehind && !g.alerted() && !worst.HadLessLag():
		s.PerMinute = 0
		return withUrgency(s, diagnose.UrgencyUnknown), true // a steady delay, as retry topics have on purpose
	case in < sameRate*out && delay < timeline.FarBehind:
		s = withUrgency(s, diagnose.CanWait)
		if math.Abs(in-out) < rateNoise*out {
			s.PerMinute = 0
		}
	case delay >= timeline.FarBehind && age >= timeline.FarBehind:
		s = withUrgency(s, diagnose.ActNow)
	case len(g.Runs) == 1 && g.now.Sub(g.Started) < timeline.MinPatience/2 && !g.alerted():
		// Its consumers are just back, so the pace is still that of their predecessors.
		return g.deferSign(s, g.Started.Add(timeline.MinPatience/2)), true
	default:
		s = withUrgency(s, diagnose.Today)
	}

	if out > sameRate*in {
		s.Due = g.now.Add(timeline.Minutes(float64(s.Records) / (out - in))).Truncate(time.Second)
	}

	return s, true
}

// allowLag returns how far behind a partition may be. A habit of rare commits explains lag; a slow batch only explains a pause.
func (g *group) allowLag(p timeline.Partition) time.Duration {
	if habit := max(p.PauseSeconds, g.Habit.CommitPauseSeconds); habit > 0 {
		p.Pause = min(p.Pause, time.Duration(habit)*time.Second)
	}
	return p.Patience()
}

// findDeleted finds unread records that retention has deleted, or will within a day.
func (g *group) findDeleted() []diagnose.Sign {
	var out []diagnose.Sign
	if gone := g.filter(func(p timeline.Partition) bool { return p.Deleted(timeline.FindTopic(g.Group, p.Topic), g.now) > 0 }); len(gone) > 0 {
		s := g.newSign(diagnose.SignDeleted, diagnose.ActNow, gone)
		s.Records = 0
		for _, p := range gone {
			s.Records += p.Start - p.Committed
		}

		out = append(out, s)
	}

	if soon := g.filter(func(p timeline.Partition) bool {
		return !p.ExpiresAt(timeline.FindTopic(g.Group, p.Topic), g.now).IsZero()
	}); len(soon) > 0 {
		s := g.newSign(diagnose.SignExpiring, diagnose.Today, soon)
		for _, p := range soon {
			if at := p.ExpiresAt(timeline.FindTopic(g.Group, p.Topic), g.now); s.Due.IsZero() || at.Before(s.Due) {
				s.Due = at
				s.Partition = p.TopicPartition
			}
		}

		if s.Due.Sub(g.now) <= time.Hour {
			s = withUrgency(s, diagnose.ActNow)
		}

		out = append(out, s)
	}

	return out
}

// findJumps finds offsets that were set back or ahead in the window, or whose records are
// still being read again.
func (g *group) findJumps() []diagnose.Sign {
	back := diagnose.Sign{Kind: diagnose.SignRewound}
	ahead := diagnose.Sign{Kind: diagnose.SignSkipped}
	for _, p := range g.parts {
		j := p.LastJump()
		s := &back
		size := j.From - j.To

		if size < 0 {
			s = &ahead
			size = -size
		}

		if s == &ahead && j.To > p.End { // no record lies past the end
			size = max(0, p.End-j.From)
		}

		// Past the end: the topic was created anew, and nothing is read twice.
		if p.Topic == "" || float64(size) <= p.In.PerMinute/2 || j.From > p.End || (j.At.Before(g.f.From()) && p.Committed >= j.From) {
			continue
		}
		if s == &ahead && g.wasJoining(j.At) {
			continue
		}

		if s.Count++; j.At.After(s.Since) {
			s.Since = j.At
			s.Partition = p.TopicPartition
		}

		s.Records += size
	}

	all := []diagnose.Sign{withUrgency(back, diagnose.Today), withUrgency(ahead, diagnose.Today)}
	return slices.DeleteFunc(all, func(s diagnose.Sign) bool { return s.Records < smallestJump })
}

// wasJoining says that the empty group's next rebalance was about to end. An evicted aiokafka consumer
// commits what it has read as it rejoins, and Kafka accepts that as it does an operator's reset.
func (g *group) wasJoining(at time.Time) bool {
	const within = 4 * time.Second // group.initial.rebalance.delay.ms, and a second
	next := history.FindNextMembership(g.Group, at)
	return !next.IsZero() && next.Sub(at) <= within
}

// judgeByWait lets the age of the oldest unread record decide what rates alone can't. A backlog is an outage where next to
// nothing of it is read, and trouble once it is overdue. A younger one may be a burst or a pause, unless it keeps growing.
func (g *group) judgeByWait(behind []diagnose.Sign) []diagnose.Sign {
	if g.MaxLag > 0 || g.role.IsJob() {
		return behind
	}

	waiting := g.filter(func(p timeline.Partition) bool { return p.Lag > 0 && !p.Resting() })
	isUnwell, wait := len(behind) > 0 && behind[0].State == diagnose.Unwell, g.MeasureWait()
	urgency := diagnose.Today

	switch starved := slices.DeleteFunc(g.ListStarved(), timeline.Partition.IsOutage); {
	case len(starved) > 0 && isUnwell:
		return []diagnose.Sign{withUrgency(behind[0], diagnose.ActNow)}
	case len(starved) > 0:
		urgency = diagnose.ActNow
		waiting = starved
	case isUnwell && wait > 0 && !g.alerted() && g.KeepsGrowing() == diagnose.No:
		return []diagnose.Sign{g.deferSign(behind[0], g.now.Add(timeline.OutageWait-wait))}
	case len(waiting) == 0, g.Progress.Since.IsZero(), len(behind) == 0 && !g.HasDoubtfulQueue(), len(behind) > 0 && (behind[0].State != diagnose.Recovering || !g.FallsShort()):
		return behind
	}

	s := g.newSign(diagnose.SignBehind, urgency, waiting)
	s.Since, s.BehindSeconds, s.PerMinute = time.Time{}, int(wait.Seconds()), math.Round(g.MeasureShortfall())
	if urgency != diagnose.ActNow && !g.IsOverdue() { // neither trouble yet, nor known to be well
		s = g.deferSign(s, g.now.Add(max(time.Minute, timeline.OutageWait-wait)))
	}

	return []diagnose.Sign{s}
}

// FindOutlook says when a lag that can wait for now becomes urgent. Nothing is known of any other health.
func FindOutlook(g *diagnose.Group, h diagnose.Health) timeline.Outlook {
	if g == nil || h.Urgency != diagnose.Today || g.MaxLagSeconds > 0 {
		return timeline.Outlook{}
	}

	s, _ := h.Sign(diagnose.SignBehind)
	outlook := timeline.FindOutlook(s)

	// The sign's rates reach back to before a change. Cards print those since, so the deadline follows from them too.
	if shift := timeline.FindShift(g); outlook.UrgentIn > 0 && shift.HasChanged() {
		outlook.UrgentIn = min(outlook.UrgentIn, cmp.Or(shift.Now.Project(s.Lag()).UrgentIn, outlook.UrgentIn))
	}

	return outlook
}
