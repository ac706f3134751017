package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// pollMemory is how long time-between-poll-max remembers a poll: two metric
// samples of 30 s.
const pollMemory = 60 * time.Second

func newClientView(l *loss) clientView {
	if !l.s.f.Evidence.ClientsReading.Usable() {
		return clientView{why: "client metrics are not in Prometheus"}
	}
	c, why := l.pickClient()
	if c == nil {
		return clientView{why: why}
	}
	from, to := l.clientSpan()
	v := clientView{known: true, gap: longestGap(c, from, to), covered: l.scrapedThrough(c)}
	v.poll, v.cite = peak(c, diagnose.SignalPollMax, from, to, time.Millisecond, "longest time between two polls %s")
	waiting, cite := peak(c, diagnose.SignalLastPoll, from, to, time.Second, "last poll %s ago")
	if v.waiting = waiting; waiting > v.poll {
		v.cite = cite
	}
	v.waited = len(within(c, diagnose.SignalLastPoll, from, l.by)) > 0
	v.after = l.back != nil && len(within(c, diagnose.SignalPollMax, l.back.at, to)) > 0
	v.lived = v.covered && v.gap == 0 && moved(c, l.by, to)
	if v.cite.Path == "" && v.gap == 0 {
		return clientView{why: "the client's poll metrics have no samples around the eviction"}
	}
	return v
}

// clientSpan is the time in which the cause shows in client metrics.
func (l *loss) clientSpan() (from, to time.Time) {
	from = l.quietSince()
	if !l.sil.known {
		from = facts.Earliest(from, l.after.Add(-max(l.rebalance(), l.session(), time.Minute)))
	}
	to = l.s.f.At()
	if l.back != nil {
		to = facts.Earliest(to, l.back.at.Add(pollMemory))
	}
	return from, to
}

// pickClient finds the client behind the member: by client id, and by host
// where several share it.
func (l *loss) pickClient() (*diagnose.Client, string) {
	var named, here []*diagnose.Client
	for i := range l.s.f.Evidence.Clients {
		c := &l.s.f.Evidence.Clients[i]
		if c.ClientID != l.m.ClientID {
			continue
		}
		named = append(named, c)
		if host := strings.TrimPrefix(l.m.Host, "/"); host != "" && strings.HasPrefix(c.Instance, host) {
			here = append(here, c)
		}
	}
	switch {
	case len(named) == 0:
		return nil, "no client metrics of " + l.m.ClientID
	case len(named) == 1:
		return named[0], ""
	case len(here) == 1:
		return here[0], ""
	default:
		return nil, fmt.Sprintf("%d clients share the id %s", len(named), l.m.ClientID)
	}
}

// within are the samples of a signal in a span, those of all its series in the order of
// time.
func within(c *diagnose.Client, s diagnose.Signal, from, to time.Time) []diagnose.Sample {
	var out []diagnose.Sample
	for _, ch := range facts.Chains(c.Signals[s]) {
		for _, x := range ch {
			if !x.T.Before(from) && !x.T.After(to) {
				out = append(out, x)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b diagnose.Sample) int { return a.T.Compare(b.T) })
	return out
}

// peak is the highest value of a gauge in a span, as a time, and what it means in words.
func peak(c *diagnose.Client, s diagnose.Signal, from, to time.Time, unit time.Duration, words string) (time.Duration, diagnose.Citation) {
	all := within(c, s, from, to)
	if len(all) == 0 {
		return 0, diagnose.Citation{}
	}
	best := slices.MaxFunc(all, func(a, b diagnose.Sample) int { return cmp.Compare(a.V, b.V) })
	d := time.Duration(max(0, best.V) * float64(unit))
	return d, facts.Cite("clients["+c.ClientID+"]."+string(s), fmt.Sprintf(words, say.Seconds(d)), c.Signals[s].Reading)
}

// longestGap is the longest time without a scrape that touches a span, 0 where it is
// nothing unusual.
func longestGap(c *diagnose.Client, from, to time.Time) time.Duration {
	m := c.Signals[diagnose.SignalPollMax]
	if len(m.Series) == 0 {
		m = c.Signals[diagnose.SignalLastHeartbeat]
	}
	var times []time.Time
	for _, ch := range facts.Chains(m) {
		times = append(times, sampleTimes(ch)...)
	}
	longest := longestOverlappingGap(times, from, to)
	if 2*longest <= 5*facts.MedianGap(times) {
		return 0
	}
	return longest
}

// scrapedThrough says that no part of the silence as long as a session timeout
// less a heartbeat is without a scrape of the client.
func (l *loss) scrapedThrough(c *diagnose.Client) bool {
	need, from := l.silentAtLeast(), l.quietSince()
	return need > 0 && slices.ContainsFunc([]diagnose.Signal{diagnose.SignalLastPoll, diagnose.SignalPollMax}, func(s diagnose.Signal) bool {
		scrapes := sampleTimes(within(c, s, from, l.by))
		return len(scrapes) > 0 && longestPause(scrapes, from, l.by) < need
	})
}

// moved says that a value of the client was scraped in a span and differs from the
// one before.
func moved(c *diagnose.Client, from, to time.Time) bool {
	for _, m := range c.Signals {
		for _, ch := range facts.Chains(m) {
			for i := 1; i < len(ch); i++ {
				if ch[i].T.After(from) && !ch[i].T.After(to) && ch[i].V != ch[i-1].V {
					return true
				}
			}
		}
	}
	return false
}

// longest is the longest stall that the client's metrics show.
func (v clientView) longest() time.Duration { return max(v.poll, v.waiting, v.gap) }

// stoodStill says whether the process stood still for the member's session
// timeout: its polls or its scrapes have a hole that long. One that is long enough
// only with an unusual heartbeat interval leaves it open.
func (l *loss) stoodStill() diagnose.Answer {
	need := l.silentAtLeast()
	switch {
	case !l.client.known || need <= 0:
		return diagnose.Unknown
	case l.busyAlive():
		return diagnose.Unknown
	case l.client.longest() >= l.surelySilent():
		return diagnose.Yes
	case l.client.longest() >= need:
		return diagnose.Unknown
	case l.client.covered && l.client.waited:
		return diagnose.No
	case l.back != nil && l.client.after && l.client.poll > 0:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

// coversDrop says that the client's own metrics show what its process did while the
// member was silent: they were scraped all through it, or after its return, when the
// longest poll is still remembered.
func (l *loss) coversDrop() bool {
	return l.client.known && (l.client.covered && l.client.gap < l.silentAtLeast() || l.client.after)
}

// busyAlive says that the process was scraped all through the silence and did not
// poll in that time: it was neither frozen nor gone, its polling thread was held.
func (l *loss) busyAlive() bool {
	need := l.silentAtLeast()
	return l.client.known && l.client.covered && l.client.waited && need > 0 && l.client.waiting >= need
}

// overslept says whether the time between two polls reached the poll limit.
func (l *loss) overslept() diagnose.Answer {
	switch {
	case !l.client.known || l.rebalance() == 0:
		return diagnose.Unknown
	case max(l.client.poll, l.client.waiting) >= l.rebalance():
		return diagnose.Yes
	case l.back != nil && l.client.after && l.client.poll > 0:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

// pace is how long a member takes for one record.
type pace struct {
	// perRecord is the processing time, 0 = unknown. Then atMost bounds it, where the
	// member committed, and missing says why it is no more than a bound.
	perRecord, atMost time.Duration
	missing           string
}

// timePerRecord takes the pace from the member's last commits before it fell silent. They
// show it only while the next record was waiting, else they show the producers' pace.
func (l *loss) timePerRecord() pace {
	if !l.sil.known {
		return pace{missing: "its commits are not known"}
	}
	own := l.s.requests(l.m.ID, time.Time{}, l.sil.last)
	own = own[max(0, len(own)-minRhythm-1):]
	from, to := l.commitAt(own[0]), l.sil.last
	records := l.s.movedOn(l.m.ID, from, to)
	if len(own) < minRhythm || records == 0 {
		return pace{missing: fmt.Sprintf("it did not commit new records %d times before it fell silent", minRhythm)}
	}
	each := to.Sub(from) / time.Duration(records)
	switch {
	case !l.s.g.LagReading.Usable():
		return pace{atMost: each, missing: "the group's lag at that time was not read, so its commits may show the producers' pace"}
	case !l.s.backlog(from, to, to.Sub(from)/time.Duration(len(own)-1)):
		return pace{atMost: each, missing: "the group had no backlog that was seen twice, so its commits may show the producers' pace"}
	default:
		return pace{perRecord: each}
	}
}

// movedOn is how many records a member got done in a span by its commits, or the whole
// group where none is named.
func (s *groupHistory) movedOn(id string, from, to time.Time) int64 {
	var n int64
	last := map[diagnose.TopicPartition]int64{}
	for i, c := range s.g.History.Commits {
		if c.At.Before(from.Add(-sameRequest)) || c.At.After(to) || id != "" && s.owners[i] != id {
			continue
		}
		if was, ok := last[c.TopicPartition]; ok {
			n += max(0, c.Offset-was)
		}
		last[c.TopicPartition] = c.Offset
	}
	return n
}

// backlog says that two looks before the end of a span saw more to do than a group leaves
// that keeps up: what comes in 10 s, or between a few commits. Later looks do not count,
// since the stall makes a lag of its own.
func (s *groupHistory) backlog(from, to time.Time, every time.Duration) bool {
	usual := float64(s.movedOn("", from, to)) / to.Sub(from).Seconds() * max(3*every, 10*time.Second).Seconds()
	looks := 0
	for _, x := range s.g.Lag {
		if x.At.Before(from.Add(-time.Minute)) || x.At.After(to) {
			continue
		}
		if looks++; float64(x.Total) < max(1, usual) {
			return false
		}
	}
	return looks >= 2
}
