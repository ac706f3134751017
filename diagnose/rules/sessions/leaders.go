package sessions

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Consumers fetch from leaders, so the demand for sessions moves with them: away from a broker that restarts, to its
// neighbours, and back.

// hasLeadersBack reports whether the broker leads its own partitions again since its start. Unknown counts as yes.
func hasLeadersBack(broker *facts.Broker) bool {
	if !broker.Leaders.Known || broker.Leaders.Plateau() {
		return true
	}

	// The number from before the start may include the partitions of a neighbour that was down.
	awaitsNone := broker.Awaited != nil && *broker.Awaited == 0
	scrapeIsBehind := broker.Leaders.Now == 0 && leadsByTopology(broker)

	return awaitsNone && !scrapeIsBehind
}

// leadsByTopology reports whether Kafka names the broker as the leader of partitions. Metrics are older by up to a
// scrape.
func leadsByTopology(broker *facts.Broker) bool { return broker.Leading != nil && *broker.Leading > 0 }

// awaitsLeaders reports whether the broker has restarted, and its partitions are still to return.
func awaitsLeaders(broker *facts.Broker) bool { return broker.Young() && !hasLeadersBack(broker) }

// findLeadersReturn returns when the broker first led partitions after its start, or else the start.
func findLeadersReturn(broker *facts.Broker) time.Time {
	return timeline.Later(broker.Start, broker.Leaders.Back())
}

// isRefilling reports whether a restart has emptied the cache too recently for its sessions to show the demand.
func isRefilling(broker *facts.Broker) bool {
	if awaitsLeaders(broker) {
		return true
	}

	leadingFor := broker.Scrapes.Last().Sub(findLeadersReturn(broker))
	return broker.Young() && leadingFor < broker.Facts.Wave()
}

// findLastLeaderChange returns the window's last scrape at which the broker's leader count changed. It is zero if
// there is none, or if the count isn't exported.
func findLastLeaderChange(broker *facts.Broker) time.Time {
	var changed time.Time
	counts := broker.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(counts); i++ {
		if counts[i].V != counts[i-1].V && !counts[i].T.Before(broker.Facts.CacheFrom()) {
			changed = counts[i].T
		}
	}

	return changed
}
