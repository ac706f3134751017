package sessions

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// This file tells what a broker's restart accounts for beside its session errors.

// RestartCovers says that a restart accounts for the rebalances right after it, of groups that the broker coordinates
// and that had their members then.
func RestartCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	return slices.ContainsFunc(f.Past, func(past facts.GroupPast) bool {
		return past.Stormed &&
			facts.OfGroup(past.Group) == symptom.Subject &&
			facts.OfBroker(past.Coordinator) == cause.Subject
	})
}

// listTouchedByStart lists what the broker's last start was seen to reach: groups that it coordinates, and brokers
// whose partitions were under-replicated meanwhile.
func listTouchedByStart(broker *facts.Broker) []diagnose.Touched {
	var touched []diagnose.Touched

	for _, past := range broker.Facts.Past {
		if past.Kept && past.Coordinator == broker.ID {
			touched = append(touched, diagnose.Touched{
				Subject: facts.OfGroup(past.Group),
				Until:   timeline.Earlier(broker.Start.Add(facts.AfterStart), broker.Facts.At()),
			})
		}
	}

	for _, peer := range broker.Facts.Brokers {
		if peer == broker {
			continue
		}
		if span, found := findUnderReplicationByRestart(peer, broker); found {
			touched = append(touched, diagnose.Touched{Subject: peer.Subject(), Until: span.to.Add(facts.AlertDelay)})
		}
	}

	return touched
}

// findUnderReplicationByRestart finds the span of under-replication on a leader that began with the last restart of
// another broker.
func findUnderReplicationByRestart(leader, restarted *facts.Broker) (underReplicatedSpan, bool) {
	stopped := restarted.Start
	if lastScrape := restarted.Scrapes.Before(restarted.Start); !lastScrape.IsZero() {
		stopped = lastScrape
	}

	earliest := stopped.Add(-shutdownLead)
	latest := restarted.Start.Add(shutdownLead + leader.Scrapes.Every)

	for _, span := range listUnderReplicatedSpans(leader) {
		if !span.from.Before(earliest) && !span.from.After(latest) {
			return span, true
		}
	}

	return underReplicatedSpan{}, false
}
