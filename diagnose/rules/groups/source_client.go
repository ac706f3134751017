package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// pollMemory is how long time-between-poll-max remembers a poll: two metric
// samples of 30 s.
const pollMemory = 60 * time.Second

// newClientView sums up what a lost consumer's own metrics show around its loss: the longest time between two polls,
// gaps in which the process answered no scrape, and trouble such as a GC pause or a restart. These tell slow processing
// from a frozen or dead process. The result is zero if there are no such metrics.
func newClientView(l *loss) clientView {
	if !l.history.facts.Evidence.ClientsReading.Usable() {
		return clientView{}
	}

	client := l.pickClient()
	if client == nil {
		return clientView{}
	}

	from, to := l.clientMetricsSpan()
	view := clientView{
		known:              true,
		scrapeGap:          longestScrapeGap(client, from, to),
		scrapedWhileSilent: l.wasScrapedWhileSilent(client),
	}

	// Both time-between-poll-max and last-poll-seconds-ago show a stall. The one with the longer stall is cited.
	var lastPollCite diagnose.Citation
	view.longestPoll, view.cite = findPeak(client, diagnose.SignalPollMax, from, to, time.Millisecond, "longest time between two polls %s")
	view.sinceLastPoll, lastPollCite = findPeak(client, diagnose.SignalLastPoll, from, to, time.Second, "last poll %s ago")

	if view.sinceLastPoll > view.longestPoll {
		view.cite = lastPollCite
	}

	view.hasLastPollAge = len(clientSamples(client, diagnose.SignalLastPoll, from, l.droppedBy)) > 0
	view.scrapedAfterRejoin = l.rejoin != nil && len(clientSamples(client, diagnose.SignalPollMax, l.rejoin.at, to)) > 0
	view.ranOn = view.scrapedWhileSilent && view.scrapeGap == 0 && anyMetricChanged(client, l.droppedBy, to)

	var troubleCite diagnose.Citation
	if view.trouble, troubleCite = l.findClientTrouble(client); troubleCite.Path != "" {
		view.cite = troubleCite
	}

	if view.trouble == wasRestarted { // the later scrapes are of the new process, and say nothing about the loss
		view = clientView{known: true, trouble: wasRestarted, cite: view.cite}
	}

	if view.cite.Path == "" && view.scrapeGap == 0 {
		return clientView{}
	}

	return view
}

// clientMetricsSpan is the span in which the client's metrics can show why it was lost. It runs from the member's last
// sign of life until a minute after its return, or until now if it isn't back.
func (l *loss) clientMetricsSpan() (from, to time.Time) {
	from = l.silentSince()
	if !l.silence.known {
		longestTimeout := max(l.rebalanceTimeout(), l.sessionTimeout(), time.Minute)
		from = timeline.Earlier(from, l.droppedAfter.Add(-longestTimeout))
	}

	to = l.history.facts.At()
	if l.rejoin != nil {
		to = timeline.Earlier(to, l.rejoin.at.Add(pollMemory))
	}

	return from, to
}

// clientSamples returns the scraped values of one of a consumer's own metrics, such as last-poll-seconds-ago, between
// from and to inclusive. If the metric has several time series, their samples are merged, oldest first.
func clientSamples(client *diagnose.Client, signal diagnose.Signal, from, to time.Time) []diagnose.Sample {
	var samples []diagnose.Sample
	for _, chain := range facts.Chains(client.Signals[signal]) {
		for _, sample := range chain {
			if !sample.T.Before(from) && !sample.T.After(to) {
				samples = append(samples, sample)
			}
		}
	}

	slices.SortStableFunc(samples, func(a, b diagnose.Sample) int { return a.T.Compare(b.T) })

	return samples
}

// findPeak returns the highest value between from and to of a consumer's metric that measures time, such as the longest
// time between two polls. unit is the metric's unit. It also returns the line of evidence for a finding, which is
// format with the value filled in. Both are zero if there are no samples.
func findPeak(
	client *diagnose.Client, signal diagnose.Signal, from, to time.Time, unit time.Duration, format string,
) (time.Duration, diagnose.Citation) {
	samples := clientSamples(client, signal, from, to)
	if len(samples) == 0 {
		return 0, diagnose.Citation{}
	}

	highest := slices.MaxFunc(samples, func(a, b diagnose.Sample) int { return cmp.Compare(a.V, b.V) })
	peak := time.Duration(max(0, highest.V) * float64(unit))

	path := "clients[" + client.ClientID + "]." + string(signal)
	words := fmt.Sprintf(format, say.Seconds(peak))

	return peak, facts.Cite(path, words, client.Signals[signal].Reading)
}

// longestScrapeGap is the longest time between two scrapes of a client that overlaps a span. A gap of up to 2.5 scrape
// intervals counts as 0.
func longestScrapeGap(client *diagnose.Client, from, to time.Time) time.Duration {
	metric := client.Signals[diagnose.SignalPollMax]
	if len(metric.Series) == 0 {
		metric = client.Signals[diagnose.SignalLastHeartbeat]
	}

	var scrapes []time.Time
	for _, chain := range facts.Chains(metric) {
		scrapes = append(scrapes, sampleTimes(chain)...)
	}

	longest := longestOverlappingGap(scrapes, from, to)
	if 2*longest <= 5*facts.MedianGap(scrapes) {
		return 0
	}

	return longest
}

// wasScrapedWhileSilent reports whether the client's process kept answering scrapes from the member's last commit until
// its drop. There must be no gap in which it could have frozen for long enough to lose its session.
func (l *loss) wasScrapedWhileSilent(client *diagnose.Client) bool {
	minFreeze := l.minSilenceToExpire()
	if minFreeze <= 0 {
		return false
	}

	from := l.silentSince()
	for _, signal := range []diagnose.Signal{diagnose.SignalLastPoll, diagnose.SignalPollMax} {
		scrapes := sampleTimes(clientSamples(client, signal, from, l.droppedBy))
		if len(scrapes) > 0 && longestPause(scrapes, from, l.droppedBy) < minFreeze {
			return true
		}
	}

	return false
}

// anyMetricChanged reports whether any of a consumer's own metrics changed its value between from and to. That shows
// that its process was alive. Scrapes alone don't, because a push gateway serves a dead process's last values for ever.
func anyMetricChanged(client *diagnose.Client, from, to time.Time) bool {
	for _, metric := range client.Signals {
		for _, chain := range facts.Chains(metric) {
			for i := 1; i < len(chain); i++ {
				isInSpan := chain[i].T.After(from) && !chain[i].T.After(to)
				if isInSpan && chain[i].V != chain[i-1].V {
					return true
				}
			}
		}
	}

	return false
}

func (v clientView) longestStall() time.Duration {
	return max(v.longestPoll, v.sinceLastPoll, v.scrapeGap)
}

// processFroze tells from the client's metrics whether its process froze for long enough to lose its session. The
// answer is Yes if its polls or its scrapes have such a gap. It is Unknown if the gap would end the session only with
// an unusually long heartbeat interval.
func (l *loss) processFroze() diagnose.Answer {
	minFreeze := l.minSilenceToExpire()

	switch {
	case minFreeze <= 0 && l.client.trouble.isPause():
		return diagnose.Yes
	case minFreeze <= 0 && l.client.trouble == lostItsNetwork:
		return diagnose.No
	case !l.client.known || minFreeze <= 0:
		return diagnose.Unknown
	case l.ranWithoutPolling():
		return diagnose.Unknown
	case l.client.longestStall() >= l.silenceSureToExpire():
		return diagnose.Yes
	case l.client.longestStall() >= minFreeze:
		return diagnose.Unknown
	case l.client.scrapedWhileSilent && l.client.hasLastPollAge:
		return diagnose.No
	case l.hasLongestPollAfterRejoin():
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

// hasLongestPollAfterRejoin reports whether the client's gauge time-between-poll-max was scraped soon after the
// member's return. The gauge remembers about a minute, so it then shows whether the process had stopped polling.
func (l *loss) hasLongestPollAfterRejoin() bool {
	return l.rejoin != nil && l.client.scrapedAfterRejoin && l.client.longestPoll > 0
}

// metricsCoverSilence reports whether the client's metrics show what its process did between its last commit and its
// drop. Either they were scraped during all that time, or so soon after its return that time-between-poll-max still
// covers it.
func (l *loss) metricsCoverSilence() bool {
	if !l.client.known {
		return false
	}

	scrapedThroughout := l.client.scrapedWhileSilent && l.client.scrapeGap < l.minSilenceToExpire()

	return scrapedThroughout || l.client.scrapedAfterRejoin
}

// ranWithoutPolling reports whether the process answered scrapes while the member was silent, but didn't poll:
// only its polling thread was blocked.
func (l *loss) ranWithoutPolling() bool {
	minFreeze := l.minSilenceToExpire()
	ran := l.client.known && l.client.scrapedWhileSilent
	stoppedPolling := l.client.hasLastPollAge && minFreeze > 0 && l.client.sinceLastPoll >= minFreeze

	return ran && stoppedPolling
}

// exceededPollLimit tells from the client's metrics whether the time between two polls reached
// max.poll.interval.ms.
func (l *loss) exceededPollLimit() diagnose.Answer {
	switch {
	case !l.client.known || l.rebalanceTimeout() == 0:
		return diagnose.Unknown
	case max(l.client.longestPoll, l.client.sinceLastPoll) >= l.rebalanceTimeout():
		return diagnose.Yes
	case l.hasLongestPollAfterRejoin():
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}
