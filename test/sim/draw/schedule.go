package draw

import (
	"cmp"
	"slices"
	"time"
)

const (
	quarterHour = 15 * time.Minute
	// settling is left free after a harmless event, so that two never add up to harm.
	settling = 5 * time.Minute
	// jobLoad is the most of its period that a job has work for.
	jobLoad = 0.15
	// Faults begin within these bounds: the bot has seen the group well, and has time to answer.
	firstFault, lastFault = LeadIn + 10*time.Minute, LeadIn + 45*time.Minute
)

// drawEvents gives a service a harmless event in each quarter of an hour. Most get a fault too: alone, during one
// of those events, or with a second one after it.
func drawEvents(d dice, g Group) (events []Event) {
	if g.IsJob {
		return drawJobRuns(d)
	}
	for quarter := range int(Watched / quarterHour) {
		events = append(events, drawHarmlessIn(d, g, quarter))
	}
	if d.chance(0.6) {
		fault := drawFault(d, g)
		fault.At = d.duration(firstFault, lastFault)
		if during := events[1+d.IntN(2)]; d.chance(0.25) {
			fault.At = during.At + d.duration(0, during.Lasts)
		}
		events = append(events, fault)
		next := drawFault(d, g)
		if next.At = fault.End() + d.duration(time.Second, 3*time.Minute); d.chance(0.3) && next.End() < End-settling {
			events = append(events, next)
		}
	}
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	return events
}

func drawJobRuns(d dice) (runs []Event) {
	period := d.duration(10*time.Minute, quarterHour)
	lasts := toDuration(jobLoad*period.Seconds()).Round(time.Second) + d.duration(30*time.Second, 90*time.Second)
	for at := d.duration(0, period/2); at < End; at += period {
		runs = append(runs, Event{Kind: JobRun, At: at, Lasts: lasts})
	}
	return runs
}

// drawHarmlessIn draws the event of one quarter of an hour. The first begins with the bot.
func drawHarmlessIn(d dice, g Group, quarter int) Event {
	e := drawHarmless(d, g)
	e.At = drawStartIn(d, quarter, e.Lasts)

	return e
}

func drawStartIn(d dice, quarter int, lasts time.Duration) time.Duration {
	return LeadIn + time.Duration(quarter)*quarterHour + d.duration(0, quarterHour-settling-lasts)
}

func drawHarmless(d dice, g Group) Event {
	e := Event{Kind: pick(d, RollingDeploy, StopAndStart, Scaling, Hiccup, Backlog)}
	switch e.Kind {
	case RollingDeploy:
		if !g.Static && d.chance(0.5) { // two processes can't share a group.instance.id
			e.Kind = SurgeDeploy
		}
		e.Pause = d.duration(3*time.Second, 30*time.Second)
		e.Lasts = time.Duration(g.Members) * (e.Pause + d.duration(5*time.Second, 30*time.Second))
	case StopAndStart:
		e.Lasts = toDuration(60 * drawSize(d)).Round(time.Second)
	case Scaling:
		e.Count, e.Pause = 1+d.IntN(3), d.duration(20*time.Second, 80*time.Second)
		e.Lasts = time.Duration(2*e.Count-1)*e.Pause + d.duration(0, 2*time.Minute)
	case Hiccup:
		e.Lasts = toDuration(90 * drawSize(d)).Round(time.Second)
	default:
		// What the usual traffic may have left waiting counts towards the 3 minutes.
		usual := g.Traffic.Rate * g.Traffic.Period.Seconds() / g.findCapacity()
		if g.Traffic.Shape == Wave {
			usual = 0
		}
		e.Lasts, e.Rate = time.Second, drawSize(d)*(180-usual)*g.findCapacity()
	}
	return e
}

// drawSize returns a part of what is still harmless. Half are close to all of it, where a fault is hardest to rule out.
func drawSize(d dice) float64 { return d.between(pick(d, 0.1, 0.85), 1) }

func drawFault(d dice, g Group) Event {
	kinds := []Kind{AllDead, AllDead, OneHung, PartitionBlocked, CrashLoop, WritesRise, Freezes, LongRecord}
	if g.Traffic.Shape != Sparse {
		kinds = append(kinds, TooSlow, TooSlow, LongBatches)
	}
	if g.Protocol != KIP848 && !g.Static && g.Members > 1 {
		kinds = append(kinds, MissingSync, MissingSync)
	}
	e := Event{
		Kind: pick(d, kinds...), Lasts: d.duration(8*time.Minute, 18*time.Minute),
		Member: d.IntN(g.Members), Partition: d.IntN(len(g.Shares)),
	}
	switch e.Kind {
	case AllDead:
		e.Clean = d.chance(0.4)
	case CrashLoop:
		e.Clean, e.Pause = d.chance(0.4), d.duration(5*time.Second, time.Minute)
	case TooSlow:
		overload := d.logBetween(1.5, 25)
		e.Lasts, e.Work = e.Lasts+5*time.Minute, toDuration(g.Work.Seconds()*overload*g.findCapacity()/g.Traffic.Rate)
	case WritesRise:
		e.Lasts, e.Rate = e.Lasts+5*time.Minute, d.between(1.3, 3)*g.findCapacity()
	case Freezes:
		e.Count, e.Pause = pick(d, 1, 1, 3, 4), SessionTimeout+d.duration(5*time.Second, 75*time.Second)
		e.Lasts = time.Duration(e.Count) * (e.Pause + d.duration(30*time.Second, 2*time.Minute))
	case LongRecord:
		e.Work = MaxPollInterval + d.duration(10*time.Second, 2*time.Minute)
		e.Lasts = e.Work
	case LongBatches:
		e.Lasts, e.Work = e.Lasts+5*time.Minute, toDuration(d.between(1.1, 1.6)*MaxPollInterval.Seconds()/float64(g.Batch))
	default:
	}
	return e
}

// drawBrokerEvents gives most seeds a restart and some an outage, each in its own half of the time for faults.
func drawBrokerEvents(d dice) (events []Event) {
	const half = (lastFault - firstFault) / 2
	restartFrom, outageFrom := firstFault, firstFault+half
	if d.chance(0.5) {
		restartFrom, outageFrom = lastFault, firstFault
	}
	if d.chance(0.7) {
		events = append(events, Event{Kind: BrokerRestart, At: restartFrom + d.duration(0, half/2), Lasts: d.duration(20*time.Second, 75*time.Second)})
	}
	if d.chance(0.3) {
		events = append(events, Event{Kind: BrokerOutage, At: outageFrom + d.duration(0, half/2), Lasts: d.duration(7*time.Minute, quarterHour)})
	}
	for i := range events {
		events[i].Broker = 1 + d.Int32N(Brokers)
	}
	slices.SortFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	return events
}
