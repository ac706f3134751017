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

// newClientView reads the lost member's own poll metrics around its loss.
func newClientView(l *loss) clientView {
	if !l.history.facts.Evidence.ClientsReading.Usable() {
		return clientView{why: "client metrics are not in Prometheus"}
	}

	c, why := l.pickClient()
	if c == nil {
		return clientView{why: why}
	}

	from, to := l.clientMetricsSpan()
	v := clientView{known: true, scrapeGap: longestScrapeGap(c, from, to), scrapedWhileSilent: l.wasScrapedWhileSilent(c)}
	v.longestPoll, v.cite = findPeak(c, diagnose.SignalPollMax, from, to, time.Millisecond, "longest time between two polls %s")
	waiting, cite := findPeak(c, diagnose.SignalLastPoll, from, to, time.Second, "last poll %s ago")

	if v.sinceLastPoll = waiting; waiting > v.longestPoll {
		v.cite = cite
	}

	v.hasLastPollAge = len(clientSamples(c, diagnose.SignalLastPoll, from, l.droppedBy)) > 0
	v.scrapedAfterRejoin = l.rejoin != nil && len(clientSamples(c, diagnose.SignalPollMax, l.rejoin.at, to)) > 0
	v.ranOn = v.scrapedWhileSilent && v.scrapeGap == 0 && anyMetricChanged(c, l.droppedBy, to)

	if v.cite.Path == "" && v.scrapeGap == 0 {
		return clientView{why: "the client's poll metrics have no samples around the eviction"}
	}

	return v
}

// clientMetricsSpan is the time in which the client's metrics can show why it was lost.
func (l *loss) clientMetricsSpan() (from, to time.Time) {
	from = l.silentSince()
	if !l.silence.known {
		from = facts.Earliest(from, l.droppedAfter.Add(-max(l.rebalanceTimeout(), l.sessionTimeout(), time.Minute)))
	}

	to = l.history.facts.At()
	if l.rejoin != nil {
		to = facts.Earliest(to, l.rejoin.at.Add(pollMemory))
	}

	return from, to
}

// pickClient finds the client behind the member: by client id, and by host
// where several share it.
func (l *loss) pickClient() (*diagnose.Client, string) {
	var named, here []*diagnose.Client
	for i := range l.history.facts.Evidence.Clients {
		c := &l.history.facts.Evidence.Clients[i]
		if c.ClientID != l.member.ClientID {
			continue
		}

		named = append(named, c)
		if host := strings.TrimPrefix(l.member.Host, "/"); host != "" && strings.HasPrefix(c.Instance, host) {
			here = append(here, c)
		}
	}

	switch {
	case len(named) == 0:
		return nil, "no client metrics of " + l.member.ClientID
	case len(named) == 1:
		return named[0], ""
	case len(here) == 1:
		return here[0], ""
	default:
		return nil, fmt.Sprintf("%d clients share the id %s", len(named), l.member.ClientID)
	}
}

// clientSamples returns the samples of all series of a client's signal in a span, in the order of time.
func clientSamples(c *diagnose.Client, s diagnose.Signal, from, to time.Time) []diagnose.Sample {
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

// findPeak returns the highest value of a client's gauge in a span as a duration, and its citation.
func findPeak(c *diagnose.Client, s diagnose.Signal, from, to time.Time, unit time.Duration, words string) (time.Duration, diagnose.Citation) {
	all := clientSamples(c, s, from, to)
	if len(all) == 0 {
		return 0, diagnose.Citation{}
	}
	best := slices.MaxFunc(all, func(a, b diagnose.Sample) int { return cmp.Compare(a.V, b.V) })
	d := time.Duration(max(0, best.V) * float64(unit))
	return d, facts.Cite("clients["+c.ClientID+"]."+string(s), fmt.Sprintf(words, say.Seconds(d)), c.Signals[s].Reading)
}

// longestScrapeGap is the longest time between two scrapes of a client that overlaps a span; 0 up to 2.5 scrape
// intervals.
func longestScrapeGap(c *diagnose.Client, from, to time.Time) time.Duration {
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

// wasScrapedWhileSilent reports whether the client's scrapes leave no room for a freeze that would end its
// session.
func (l *loss) wasScrapedWhileSilent(c *diagnose.Client) bool {
	need := l.minSilenceToExpire()
	from := l.silentSince()
	return need > 0 && slices.ContainsFunc([]diagnose.Signal{diagnose.SignalLastPoll, diagnose.SignalPollMax}, func(s diagnose.Signal) bool {
		scrapes := sampleTimes(clientSamples(c, s, from, l.droppedBy))
		return len(scrapes) > 0 && longestPause(scrapes, from, l.droppedBy) < need
	})
}

// anyMetricChanged reports whether one of the client's metrics changed its value in a span.
func anyMetricChanged(c *diagnose.Client, from, to time.Time) bool {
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

// longestStall is the longest stall that the client's metrics show.
func (v clientView) longestStall() time.Duration {
	return max(v.longestPoll, v.sinceLastPoll, v.scrapeGap)
}

// processFroze tells from the client's metrics whether its process froze for a session timeout: its polls or its
// scrapes then have a gap that long. A gap that is only long enough with an unusual heartbeat interval leaves it
// unknown.
func (l *loss) processFroze() diagnose.Answer {
	need := l.minSilenceToExpire()
	switch {
	case !l.client.known || need <= 0:
		return diagnose.Unknown
	case l.ranWithoutPolling():
		return diagnose.Unknown
	case l.client.longestStall() >= l.silenceSureToExpire():
		return diagnose.Yes
	case l.client.longestStall() >= need:
		return diagnose.Unknown
	case l.client.scrapedWhileSilent && l.client.hasLastPollAge:
		return diagnose.No
	case l.rejoin != nil && l.client.scrapedAfterRejoin && l.client.longestPoll > 0:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

// metricsCoverSilence reports whether the client's metrics show what its process did while the member was
// silent: they were scraped all through, or so soon after its return that they still hold the longest poll.
func (l *loss) metricsCoverSilence() bool {
	return l.client.known && ((l.client.scrapedWhileSilent && l.client.scrapeGap < l.minSilenceToExpire()) || l.client.scrapedAfterRejoin)
}

// ranWithoutPolling reports whether the process answered scrapes while the member was silent, but didn't poll:
// only its polling thread was blocked.
func (l *loss) ranWithoutPolling() bool {
	need := l.minSilenceToExpire()
	return l.client.known && l.client.scrapedWhileSilent && l.client.hasLastPollAge && need > 0 && l.client.sinceLastPoll >= need
}

// exceededPollLimit tells from the client's metrics whether the time between two polls reached
// max.poll.interval.ms.
func (l *loss) exceededPollLimit() diagnose.Answer {
	switch {
	case !l.client.known || l.rebalanceTimeout() == 0:
		return diagnose.Unknown
	case max(l.client.longestPoll, l.client.sinceLastPoll) >= l.rebalanceTimeout():
		return diagnose.Yes
	case l.rejoin != nil && l.client.scrapedAfterRejoin && l.client.longestPoll > 0:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}
