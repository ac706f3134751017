package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// standstillAfter is how long a partition has to stand still to be remembered: Kafka's default of
// max.poll.interval.ms. A consumer may take that long over a batch.
const standstillAfter = 5 * time.Minute

// episodes sums up what has unsettled the groups of a cluster until somebody fetches it: one
// episode a group.
type episodes map[string]ledger.Episode

func (s episodes) add(x ledger.Episode) {
	if before, ok := s[x.Group]; ok {
		x = ledger.Join(before, x)
	}
	s[x.Group] = x
}

// noteChange takes two samples at a group that differ, and whom it has lost between them.
func (s episodes) noteChange(x ledger.Episode, was, now diagnose.GroupSnapshot, losses []diagnose.Loss) {
	x.From, x.To, x.Events = now.At, now.At, ledger.Of(losses, now.Members)
	if x.Rebalances = countRebalances(was, now); !x.Bare() {
		s.add(x)
	}
}

// noteStandstill takes the partition that has stood still longest.
func (s episodes) noteStandstill(x ledger.Episode, tp diagnose.TopicPartition, span time.Duration, now time.Time) {
	if span < standstillAfter {
		return
	}

	since := now.Add(-span)

	// What was remembered a moment ago goes on.
	x.From = now.Add(-min(span, standstillAfter))
	x.To = now
	x.Still = &ledger.Still{Topic: tp.Topic, Partition: tp.Partition, Since: since, Until: now}
	s.add(x)
}

// sorted are the episodes by the names of their groups.
func (s episodes) sorted() []ledger.Episode {
	out := make([]ledger.Episode, 0, len(s))
	for _, group := range slices.Sorted(maps.Keys(s)) {
		out = append(out, s[group])
	}
	return out
}

// countRebalances is how many began between two samples, as far as they tell. A KIP-848 group
// counts them itself. A classic one is seen in the middle of one, or with partitions dealt
// out anew.
func countRebalances(was, now diagnose.GroupSnapshot) int {
	if was.Epoch >= 0 && now.Epoch >= 0 {
		return int(max(0, now.Epoch-was.Epoch))
	}
	if groupstate.Of(was).IsJoiningOrSyncing() || len(now.Members) == 0 {
		return 0
	}
	if groupstate.Of(now).IsJoiningOrSyncing() || !maps.EqualFunc(mapAssignment(was), mapAssignment(now), slices.Equal) {
		return 1
	}

	return 0
}

// mapAssignment is who has which partitions, by names that outlive a restart of a static member.
func mapAssignment(s diagnose.GroupSnapshot) map[string][]diagnose.TopicPartition {
	out := map[string][]diagnose.TopicPartition{}
	for _, m := range s.Members {
		out[cmp.Or(m.InstanceID, m.ID)] = m.Partitions
	}
	return out
}
