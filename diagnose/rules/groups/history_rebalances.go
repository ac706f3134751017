package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// storm is a number of rebalances, as counted from one source such as the group's records, with the times of the first
// and the last.
type storm struct {
	count int
	// from and to are the times of the first and the last.
	from, to time.Time
	cite     diagnose.Citation
}

func (s *groupHistory) countRebalances() storm { return s.countRebalancesSince(s.facts.From()) }

// countRebalancesSince returns how often the group has rebalanced since from. It counts separately in the group's
// records in __consumer_offsets, in the bot's snapshots of the group, and in the clients' metrics. Each source may miss
// some rebalances, so the highest count is returned. The records win a tie.
func (s *groupHistory) countRebalancesSince(from time.Time) storm {
	most := s.countRebalancesInRecords(from)

	if seen := s.countRebalancesInSnapshots(from); seen.count > most.count {
		most = seen
	}
	if counted := s.countRebalancesInClientMetrics(from); counted.count > most.count {
		most = counted
	}

	return most
}

// countRebalancesInRecords counts the group's rebalances since from, by the records in __consumer_offsets that raise
// its generation or epoch. The result also has the time that they span, and a line of evidence.
func (s *groupHistory) countRebalancesInRecords(from time.Time) storm {
	rebalances := s.keepStepsSince(from, s.membership.ListRecordedRebalances())
	if len(rebalances) == 0 {
		return storm{}
	}

	first := rebalances[0]
	last := rebalances[len(rebalances)-1].After
	found := storm{count: len(rebalances), from: first.After.At(), to: last.At()}

	span := say.Span(found.to.Sub(found.from))
	words := fmt.Sprintf("%s %d to %d in %s", s.generationWord(), first.Before.Generation, last.Generation, span)
	found.cite = facts.Cite(last.Path, words, last.Reading)

	return found
}

// keepStepsSince selects the rebalances to count for a group: those between the time from and the time of the check.
// Each step is a change from one of the group's member lists to the next, and is dated by the newer list.
func (s *groupHistory) keepStepsSince(from time.Time, steps []timeline.Step) []timeline.Step {
	return slices.DeleteFunc(steps, func(step timeline.Step) bool {
		return step.After.At().Before(from) || step.After.At().After(s.facts.At())
	})
}

// generationWord returns Kafka's name for the number that each rebalance raises: "generation" for a classic group, and
// "epoch" for a KIP-848 group.
func (s *groupHistory) generationWord() string {
	if s.isClassic() {
		return "generation"
	}
	return "epoch"
}

// countRebalancesInSnapshots counts the group's rebalances since from, as the bot's periodic descriptions of the group
// show them. A rebalance shows there as a change from Stable to another state, or as a higher group epoch. The result
// also has the times of the first and the last rebalance, and a line of evidence.
func (s *groupHistory) countRebalancesInSnapshots(from time.Time) storm {
	rebalances := s.keepStepsSince(from, s.membership.ListDescribedRebalances())
	if len(rebalances) == 0 {
		return storm{}
	}

	last := rebalances[len(rebalances)-1].After
	found := storm{count: len(rebalances), from: rebalances[0].After.At(), to: last.At()}

	words := fmt.Sprintf("seen rebalancing %s since %s", say.Plural(found.count, "time", "times"), say.Clock(found.from))
	found.cite = facts.Cite(last.Path, words, last.Reading)

	return found
}

// countRebalancesInClientMetrics counts the group's rebalances since from, using the rebalance-total metric of its
// present members' clients. Several members count the same rebalance, so the result is the highest increase of any one
// client, and not the sum.
func (s *groupHistory) countRebalancesInClientMetrics(from time.Time) storm {
	var most storm
	if !s.facts.Evidence.ClientsReading.Usable() || len(s.listings) == 0 {
		return most
	}

	isMember := map[string]bool{}
	for _, member := range s.listings[len(s.listings)-1].Members {
		isMember[member.ClientID] = true
	}

	for _, client := range s.facts.Evidence.Clients {
		if !isMember[client.ClientID] {
			continue
		}
		if counted := countClientRebalances(client, from, s.facts.At()); counted.count > most.count {
			most = counted
		}
	}

	return most
}

// countClientRebalances counts the rebalances that one consumer took part in between from and to, by the increase of
// its rebalance-total metric. The result also has the times of the first and the last increase, and a line of evidence.
func countClientRebalances(client diagnose.Client, from, to time.Time) storm {
	metric := client.Signals[diagnose.SignalRebalances]
	if !metric.Usable() {
		return storm{}
	}

	var found storm
	for _, samples := range facts.Chains(metric) {
		for i := 1; i < len(samples); i++ {
			previous := samples[i-1]
			sample := samples[i]
			increase := sample.V - previous.V
			isInSpan := sample.T.After(from) && !sample.T.After(to)

			if increase > 0 && isInSpan {
				if found.count == 0 {
					found.from = previous.T
				}

				found.count += int(increase)
				found.to = sample.T
			}
		}
	}

	path := "clients[" + client.ClientID + "]." + string(diagnose.SignalRebalances)
	words := fmt.Sprintf("%s since %s", say.Plural(found.count, "rebalance", "rebalances"), say.Clock(found.from))
	found.cite = facts.Cite(path, words, metric.Reading)

	return found
}

// rebalancesVisible reports whether __consumer_offsets or the watcher covers the whole window, so that a low count of
// rebalances can be trusted.
func (s *groupHistory) rebalancesVisible() bool {
	records := s.group.History
	if (records.Usable() && records.Baseline) || s.hasFirstRecord() {
		return true
	}

	_, wasDescribed := diagnose.LastSnapshot(s.group)

	return s.watchedWholeWindow() && wasDescribed
}
