package lost

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// sameScrape is how far apart two samples of one scrape may be. An agent that pushes metrics dates each by itself.
const sameScrape = time.Second

func inUnit(value float64, unit time.Duration) time.Duration {
	return time.Duration(max(0, value) * float64(unit))
}

// ListTimes returns when some samples were taken.
func ListTimes(samples []diagnose.Sample) []time.Time {
	times := make([]time.Time, len(samples))
	for i, sample := range samples {
		times[i] = sample.T
	}

	return times
}

// listSamples returns a client's samples of a metric within a span, oldest first.
func listSamples(client *diagnose.Client, signal diagnose.Signal, span timeline.Span) []diagnose.Sample {
	var samples []diagnose.Sample
	for _, chain := range facts.Chains(client.Signals[signal]) {
		first := sort.Search(len(chain), func(i int) bool { return !chain[i].T.Before(span.From) })
		end := sort.Search(len(chain), func(i int) bool { return chain[i].T.After(span.To) })
		samples = append(samples, chain[first:max(first, end)]...)
	}
	slices.SortStableFunc(samples, func(a, b diagnose.Sample) int { return a.T.Compare(b.T) })

	return samples
}

// findPeak returns the highest of a client's samples of a time within a span.
func findPeak(client *diagnose.Client, signal diagnose.Signal, span timeline.Span, unit time.Duration) (peak time.Duration) {
	for _, sample := range listSamples(client, signal, span) {
		peak = max(peak, inUnit(sample.V, unit))
	}

	return peak
}

// listScrapes returns when any of a client's metrics was scraped, oldest first.
func listScrapes(client *diagnose.Client) (scrapes []time.Time) {
	for _, metric := range client.Signals {
		for _, series := range metric.Series {
			scrapes = append(scrapes, ListTimes(series.Samples)...)
		}
	}
	slices.SortFunc(scrapes, time.Time.Compare)

	return slices.CompactFunc(scrapes, func(a, b time.Time) bool { return a.Sub(b).Abs() < sameScrape })
}

// CiteClient cites one of a client's metrics.
func CiteClient(client *diagnose.Client, signal diagnose.Signal, words string) diagnose.Citation {
	return facts.Cite("clients["+client.ClientID+"]."+string(signal), words, client.Signals[signal].Reading)
}

// listGaps returns the spans between sorted times that last at least some duration.
func listGaps(times []time.Time, shortest time.Duration) (gaps []timeline.Span) {
	for i := 1; i < len(times); i++ {
		if times[i].Sub(times[i-1]) >= shortest {
			gaps = append(gaps, timeline.Span{From: times[i-1], To: times[i]})
		}
	}

	return gaps
}

// findLongestGap returns the whole length of the longest such gap that reaches into a span.
func findLongestGap(times []time.Time, shortest time.Duration, span timeline.Span) (longest time.Duration) {
	for _, gap := range listGaps(times, shortest+1) {
		if gap.To.After(span.From) && gap.From.Before(span.To) {
			longest = max(longest, gap.Length())
		}
	}

	return longest
}

// findLongestPause returns the longest part of a span that has none of some sorted times.
func findLongestPause(times []time.Time, span timeline.Span) (longest time.Duration) {
	previous := span.From
	for _, at := range times {
		if span.Holds(at) {
			longest, previous = max(longest, at.Sub(previous)), at
		}
	}

	return max(longest, span.To.Sub(previous))
}

// measureGrowth returns how far a counter grew between the samples that enclose a span. It fails if that was reset.
func measureGrowth(samples facts.Chain, span timeline.Span) (growth float64, known bool) {
	first := slices.IndexFunc(samples, func(s diagnose.Sample) bool { return s.T.After(span.From) }) - 1
	last := slices.IndexFunc(samples, func(s diagnose.Sample) bool { return !s.T.Before(span.To) })
	if first < 0 || last <= first {
		return 0, false
	}

	rises := slices.IsSortedFunc(samples[first:last+1], func(a, b diagnose.Sample) int { return cmp.Compare(a.V, b.V) })
	return samples[last].V - samples[first].V, rises
}

// CountRebalances returns a client's rebalances within a span, and between which scrapes they came.
func CountRebalances(client *diagnose.Client, span timeline.Span) (count int, during timeline.Span) {
	for _, samples := range facts.Chains(client.Signals[diagnose.SignalRebalances]) {
		for i := 1; i < len(samples); i++ {
			if rise := samples[i].V - samples[i-1].V; rise > 0 && samples[i].T.After(span.From) && span.Holds(samples[i].T) {
				count += int(rise)
				during = timeline.Span{From: cmp.Or(during.From, samples[i-1].T), To: samples[i].T}
			}
		}
	}

	return count, during
}

// findAddress returns the host at which a client is scraped, in the form of a member's address.
func findAddress(client *diagnose.Client) string {
	host := client.Instance
	if bracketed, isIPv6 := strings.CutPrefix(host, "["); isIPv6 {
		host, _, _ = strings.Cut(bracketed, "]")
	} else if strings.Count(host, ":") == 1 { // an IPv6 address without brackets has more colons, and no port
		host, _, _ = strings.Cut(host, ":")
	}

	return diagnose.MemberAddress(host)
}

// isDefaultClientID reports whether a client id is what Java calls a consumer of the group: consumer-GROUP-1.
func isDefaultClientID(clientID, group string) bool {
	number, hasPrefix := strings.CutPrefix(clientID, "consumer-"+group+"-")
	_, err := strconv.ParseUint(number, 10, 32)

	return hasPrefix && err == nil
}
