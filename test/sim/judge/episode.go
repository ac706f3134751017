package judge

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// outageWait is how long a record must wait in an outage.
	outageWait = 5 * time.Minute
	// paceWindow is the time before a fault that gives the earlier pace.
	paceWindow = 30 * time.Minute
	// recoveredWait is the most that a record waits in a group that has recovered.
	recoveredWait = time.Minute
	// hindsight is how long after a recovery the bot may still speak of the fault.
	hindsight = 5 * time.Minute
)

// episode runs from a group's fault until it has recovered, with the faults that began meanwhile.
type episode struct {
	truth.Span
	group  *truth.Group
	faults []draw.Event
	// outages don't overlap.
	outages []*outage
}

// outage is a record that waits for 5 minutes while its partition or its group reads nothing, or under a tenth of both
// its arrivals and its earlier pace.
type outage struct {
	// From is that record's arrival.
	truth.Span
	// stalled are the seconds at which that is so, and reading hasn't picked up in the last minute. Once the
	// faults are mended, a partition that waits for its turn while the group catches up no longer counts.
	stalled []time.Duration
	// isTotal says that the whole group read nothing.
	isTotal bool
}

func findEpisodes(g *truth.Group, brokerEvents []draw.Event) (episodes []*episode) {
	faults := slices.DeleteFunc(slices.Concat(g.Events, brokerEvents), func(e draw.Event) bool {
		return !e.Kind.IsFault() || e.Broker != 0 && !g.DependsOn(e.Broker) && !wasCutOffBy(g, e)
	})
	slices.SortStableFunc(faults, func(a, b draw.Event) int { return cmp.Compare(a.At, b.At) })
	for _, f := range faults {
		if n := len(episodes); n == 0 || f.At > episodes[n-1].To {
			episodes = append(episodes, &episode{Span: truth.Span{From: f.At}, group: g})
		}
		e := episodes[len(episodes)-1]
		e.faults, e.To = append(e.faults, f), max(e.To, findRecovery(g, f.End()))
	}
	for _, e := range episodes {
		e.outages = e.findOutages()
	}
	return episodes
}

// wasCutOffBy reports whether a broker's freeze cost the group a member.
func wasCutOffBy(g *truth.Group, e draw.Event) bool {
	return e.Kind == draw.BrokerFreeze && slices.ContainsFunc(g.Losses, func(l truth.Loss) bool {
		return l.Reason == truth.LostCoordinator && findEffects(e).Has(l.At)
	})
}

// findRecovery returns when all that was written before a fault's end is processed, and the group is up to date.
func findRecovery(g *truth.Group, mended time.Duration) time.Duration {
	at := mended
	for at < draw.End && g.MeasureWait(at) > min(recoveredWait, at-mended) {
		at += time.Second
	}
	return at
}

func (e *episode) findOutages() (outages []*outage) {
	var o *outage
	g := e.group
	for at := e.From.Truncate(time.Second); at <= e.To; at += time.Second {
		isUnmended := slices.ContainsFunc(e.faults, func(f draw.Event) bool { return f.At <= at && at < f.End() })
		holds, stands := false, false
		for i, p := range g.Partitions {
			if p.MeasureAge(p.Processed.At(at), at) < outageWait {
				continue
			}
			inPartition, stillInPartition := e.isStarved(g.Partitions[i:i+1], at)
			inGroup, stillInGroup := e.isStarved(g.Partitions, at)
			holds, stands = holds || inPartition || inGroup, stands || stillInGroup || stillInPartition && isUnmended
		}
		if !holds {
			continue
		}
		if window := (truth.Span{From: at - outageWait, To: at}); o == nil || window.From > o.To {
			o = &outage{Span: window, isTotal: countRead(g.Partitions, window) == 0}
			outages = append(outages, o)
		}
		if o.To = at; stands {
			o.stalled = append(o.stalled, at)
		}
	}
	return outages
}

// isStarved reports whether partitions read too little in the 5 minutes up to a moment, and whether they still do at
// the pace of the last minute.
func (e *episode) isStarved(partitions []truth.Partition, at time.Duration) (starved, still bool) {
	var arrived int64
	for _, p := range partitions {
		arrived += p.Written.Count(truth.Span{From: at - outageWait - time.Second, To: at})
	}
	atEarlierPace := float64(countRead(partitions, truth.Span{From: e.From - paceWindow, To: e.From})) * float64(outageWait) / float64(paceWindow)
	isTooLittle := func(lately time.Duration) bool {
		read := countRead(partitions, truth.Span{From: at - lately, To: at}) * int64(outageWait/lately)
		return read == 0 || 10*read < arrived && float64(10*read) < atEarlierPace
	}
	starved = isTooLittle(outageWait)
	return starved, starved && isTooLittle(time.Minute)
}

func countRead(partitions []truth.Partition, s truth.Span) (n int64) {
	for _, p := range partitions {
		n += p.Processed.Count(s)
	}
	return n
}

// withHindsight is the time in which the bot is right to speak of the episode.
func (e *episode) withHindsight() truth.Span { return truth.Span{From: e.From, To: e.To + hindsight} }

func (e *episode) has(kind draw.Kind) bool {
	return slices.ContainsFunc(e.faults, func(f draw.Event) bool { return f.Kind == kind })
}

// findFirstEffect returns when a record first waited, or a member was first lost. A card from before then is about something else.
func (e *episode) findFirstEffect() time.Duration {
	at := e.From
	for at < e.To && e.group.MeasureWait(at) <= inFlight && !slices.ContainsFunc(e.group.Losses, func(l truth.Loss) bool { return e.From <= l.At && l.At <= at }) {
		at += time.Second
	}
	return at
}

// findSlowerHarm returns when a fault without an outage came to deserve a card: a record had waited for 5 minutes,
// or the group lost a member to it while records waited.
func (e *episode) findSlowerHarm() (at time.Duration, found bool) {
	for at := e.From; at <= e.To; at += time.Second {
		if e.group.MeasureWait(at) >= outageWait {
			return at, true
		}
	}
	for _, l := range e.group.Losses {
		if e.Has(l.At) && leftRecordsWaiting(e.group, l) && !isInHarmlessEvent(e.group, l) {
			return l.At, true
		}
	}
	return 0, false
}

func leftRecordsWaiting(g *truth.Group, l truth.Loss) bool {
	return g.MeasureWait(l.At) >= draw.SessionTimeout/2
}

// isInHarmlessEvent reports whether a loss may be no more than a deploy's way of closing.
func isInHarmlessEvent(g *truth.Group, l truth.Loss) bool {
	return (l.Reason == truth.ClosedSilently || l.Reason == truth.Died) && slices.ContainsFunc(slices.Concat(g.Events, listRestarts(g)), func(e draw.Event) bool {
		return !e.Kind.IsFault() && findEffects(e).Has(l.At)
	})
}

// listRestarts returns the responders' restarts and deploys, as the harmless events that they are like.
func listRestarts(g *truth.Group) (restarts []draw.Event) {
	for _, a := range g.Acts {
		if a.Kind == draw.MakeChange && (a.Change == draw.Restart || a.Change == draw.Deploy) {
			restarts = append(restarts, draw.Event{Kind: draw.StopAndStart, At: a.At})
		}
	}
	return restarts
}

// hasStall reports whether a partition has read nothing for a minute while a record waited, at some time in a span.
func hasStall(g *truth.Group, s truth.Span) bool {
	for at := s.From; at <= s.To; at += 5 * time.Second {
		for _, p := range g.Partitions {
			if p.MeasureAge(p.Processed.At(at), at) >= time.Minute && p.Processed.Count(truth.Span{From: at - time.Minute, To: at}) == 0 {
				return true
			}
		}
	}
	return false
}

// commitsEveryMinute looks at the undisturbed time before the bot's start, and allows for a poll's delay.
func commitsEveryMinute(g *truth.Group) bool {
	const longestGap = 70 * time.Second
	last := draw.LeadIn - paceWindow
	for _, at := range g.CommitTimes {
		if at > last+longestGap || last >= draw.LeadIn {
			break
		}
		last = max(last, at)
	}
	return last+longestGap >= draw.LeadIn
}

func (e *episode) String() string {
	var kinds []string
	for _, f := range e.faults {
		kinds = append(kinds, string(f.Kind))
	}
	return strings.Join(kinds, ", then ")
}
