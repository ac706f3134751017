package sessions

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Consumers fetch from leaders, so the demand for sessions moves with them: away from a broker that restarts, to its
// neighbours, and back.

// hasLeadersBack reports whether the broker leads its own partitions again since its start. Unknown counts as yes.
func hasLeadersBack(b *facts.Broker) bool {
	if !b.Leaders.Known || b.Leaders.Plateau() {
		return true
	}

	// The number from before the start may include the partitions of a neighbour that was down.
	awaitsNone := b.Awaited != nil && *b.Awaited == 0
	scrapeIsBehind := b.Leaders.Now == 0 && leadsByTopology(b)

	return awaitsNone && !scrapeIsBehind
}

// leadsByTopology reports whether Kafka names the broker as the leader of partitions. Metrics are older by up to a scrape.
func leadsByTopology(b *facts.Broker) bool { return b.Leading != nil && *b.Leading > 0 }

// awaitsLeaders reports whether the broker has restarted, and its partitions are still to return.
func awaitsLeaders(b *facts.Broker) bool { return b.Young() && !hasLeadersBack(b) }

// findLeadersReturn returns when the broker first led partitions after its start, or else the start.
func findLeadersReturn(b *facts.Broker) time.Time { return facts.Latest(b.Start, b.Leaders.Back()) }

// isRefilling reports whether a restart has emptied the cache too recently for its sessions to show the demand.
func isRefilling(b *facts.Broker) bool {
	return awaitsLeaders(b) || (b.Young() && b.Scrapes.Last().Sub(findLeadersReturn(b)) < b.Facts.Wave())
}

// takeover is a span in which a broker led other brokers' partitions beside its own.
type takeover struct {
	// from is the last scrape before it, and zero if it began before the samples.
	from time.Time
	// to is the first scrape after it, and zero while it lasts.
	to time.Time
}

// covers reports whether a counter's increase came during the takeover, or at most slack later.
func (t takeover) covers(step facts.Step, slack time.Duration) bool {
	return step.At.After(t.from) && (t.to.IsZero() || !step.At.After(t.to.Add(slack)))
}

// listTakeovers lists the spans in which the broker led more partitions than its own, oldest first.
func listTakeovers(b *facts.Broker) []takeover {
	counts := b.Gauge(diagnose.SignalLeaders)
	own := countOwnLeaders(b, counts)
	if own <= 0 {
		return nil
	}

	var all []takeover
	var lastScrape time.Time
	lasts := false

	for _, count := range counts {
		switch more := count.V > own; {
		case more && !lasts:
			all = append(all, takeover{from: lastScrape})
			lasts = true
		case !more && lasts:
			all[len(all)-1].to = count.T
			lasts = false
		}

		lastScrape = count.T
	}

	if lasts && !servesOthersConsumers(b) {
		if all[0].from.IsZero() && len(all) == 1 {
			return nil // the metric counts topics that the bot may not see
		}
		all[len(all)-1].to = b.Facts.At() // Kafka knows of its end before the next scrape
	}

	return all
}

// countOwnLeaders returns how many partitions the broker leads when no other broker is away, or 0 if that isn't known.
func countOwnLeaders(b *facts.Broker, counts facts.Chain) float64 {
	switch {
	case servesOthersConsumers(b):
		return findLeastPositive(counts)
	case b.Leading != nil && b.Awaited != nil:
		return float64(*b.Leading + *b.Awaited)
	case awaitsLeaders(b):
		return 0
	default:
		return b.Leaders.Now
	}
}

// servesOthersConsumers reports whether some of the broker's consumers will leave with the next preferred election.
func servesOthersConsumers(b *facts.Broker) bool {
	preferred := b.Demand.PreferredConsumers
	return preferred != nil && *preferred < b.Demand.Consumers
}

func findLeastPositive(samples facts.Chain) float64 {
	least := 0.0
	for _, s := range samples {
		if s.V > 0 && (least == 0 || s.V < least) {
			least = s.V
		}
	}
	return least
}

// findLastLeaderChange returns the window's last scrape at which the broker's leader count changed. It is zero if there is
// none, or if the count isn't exported.
func findLastLeaderChange(b *facts.Broker) time.Time {
	var changed time.Time
	counts := b.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(counts); i++ {
		if counts[i].V != counts[i-1].V && !counts[i].T.Before(b.Facts.CacheFrom()) {
			changed = counts[i].T
		}
	}

	return changed
}
