package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// scrapeGap is a time in which a broker could not be scraped.
type scrapeGap struct{ from, to time.Time }

// findScrapeGaps returns the gaps in a broker's scrapes that may be freezes. A gap must last at least as long as
// silence, which is the time without heartbeats that would expire a session. A gap in which no other broker was scraped
// either is left out, since the monitoring was down then.
func findScrapeGaps(broker *facts.Broker, silence time.Duration) []scrapeGap {
	minGap := minScrapeGap(broker, silence)
	if minGap <= 0 {
		return nil
	}

	var gaps []scrapeGap
	for i := 1; i < len(broker.Scrapes.Times); i++ {
		gap := scrapeGap{from: broker.Scrapes.Times[i-1], to: broker.Scrapes.Times[i]}
		if gap.to.Sub(gap.from) >= minGap && !monitoringWasDown(broker.Facts, gap.from, gap.to, broker) {
			gaps = append(gaps, gap)
		}
	}

	return gaps
}

// answeredDuring reports whether the group's coordinator answered the watcher during a gap in its scrapes, so that it
// wasn't frozen. Answers don't count if the watcher saw an outage then, since they may be from a broker that took the
// group over.
func (s *groupHistory) answeredDuring(gap scrapeGap) bool {
	overlapsGap := func(outage diagnose.GroupOutage) bool {
		return outage.From.Before(gap.to) && (outage.To.IsZero() || outage.To.After(gap.from))
	}

	edge := max(s.coordinator().Scrapes.Every, watcherInterval)
	isWellWithin := func(at time.Time) bool { return at.Sub(gap.from) > edge && gap.to.Sub(at) > edge }

	return slices.ContainsFunc(s.listAnswerTimes(), isWellWithin) && !slices.ContainsFunc(s.group.Outages, overlapsGap)
}

// listAnswerTimes returns the moments at which the group's offsets are known to have been read from its coordinator,
// oldest first.
func (s *groupHistory) listAnswerTimes() []time.Time {
	return s.cache.answerTimes.get(func() (times []time.Time) {
		times = diagnose.ListLagTimes(s.group)

		for _, member := range s.group.LostMembers {
			for _, sample := range member.Samples {
				times = append(times, sample.At)
			}
		}

		slices.SortFunc(times, time.Time.Compare)

		return slices.CompactFunc(times, time.Time.Equal)
	})
}

// minScrapeGap is the shortest gap between a broker's scrapes that may be a harmful freeze. The gap must hold two
// missed scrapes, and last at least as long as silence, which is the time without heartbeats that would expire a
// session.
func minScrapeGap(broker *facts.Broker, silence time.Duration) time.Duration {
	return max(silence, 5*broker.Scrapes.Every/2)
}

// monitoringWasDown reports whether a gap in Prometheus's scrapes of one broker (except) is a failure of the
// monitoring, and so no sign that the broker froze. That is so if there are other brokers with metrics, and none of
// them was scraped between from and to either.
func monitoringWasDown(f *facts.Facts, from, to time.Time, except *facts.Broker) bool {
	hasOthers := false
	for _, broker := range f.Brokers {
		if broker == except || len(broker.Scrapes.Times) == 0 {
			continue
		}

		hasOthers = true
		for _, scraped := range broker.Scrapes.Times {
			if scraped.After(from.Add(broker.Scrapes.Every)) && scraped.Before(to.Add(-broker.Scrapes.Every)) {
				return false
			}
		}
	}

	return hasOthers
}

func (g scrapeGap) describe(broker *facts.Broker) string {
	return fmt.Sprintf("broker %d, the coordinator, could not be scraped for %s from %s",
		broker.ID, say.Span(g.to.Sub(g.from)), say.Clock(g.from))
}

func (g scrapeGap) cite(broker *facts.Broker) diagnose.Citation {
	words := fmt.Sprintf("broker %d sent no metrics from %s to %s", broker.ID, say.Clock(g.from), say.Clock(g.to))

	return broker.Cite(diagnose.SignalErrorsAny, words)
}
