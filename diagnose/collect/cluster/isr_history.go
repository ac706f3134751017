package cluster

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Each list of an ISRHistory has all of the last isrsWholeFor, and older entries while it has at most maxISRChanges.
const (
	isrsWholeFor  = time.Hour
	maxISRChanges = 1000
)

// ISRHistory is what successive Metadata answers showed of the ISRs. The brokers' counters
// say how often they changed, and name neither follower nor partition.
type ISRHistory struct {
	at time.Time
	// short holds the partitions without a full ISR, each as it last had a leader.
	short   map[diagnose.TopicPartition]diagnose.FaultyPartition
	drops   []diagnose.ISRDrop
	changes []diagnose.LeaderChange
}

// Add returns the history after one more answer, and leaves h as it is.
func (h ISRHistory) Add(t *Topology) ISRHistory {
	if !t.At.After(h.at) {
		return h
	}

	next := ISRHistory{t.At, map[diagnose.TopicPartition]diagnose.FaultyPartition{}, slices.Clone(h.drops), slices.Clone(h.changes)}
	seen := map[diagnose.ISRDrop]bool{}
	for _, p := range t.Faults {
		was, wasShort := h.short[p.TopicPartition]
		if p.Leader < 0 {
			if wasShort {
				next.short[p.TopicPartition] = was
			}
			continue
		}

		next.short[p.TopicPartition] = p
		wasInSync := func(id int32) bool { return !wasShort || slices.Contains(was.InSync, id) }
		if wasShort && !slices.ContainsFunc(p.InSync, wasInSync) {
			next.changes = append(next.changes, diagnose.LeaderChange{TopicPartition: p.TopicPartition, At: t.At, From: was.Leader, To: p.Leader})
		}

		for _, id := range p.Replicas {
			drop := diagnose.ISRDrop{At: t.At, Leader: p.Leader, Follower: id}
			if wasInSync(id) && !slices.Contains(p.InSync, id) && !seen[drop] {
				seen[drop], next.drops = true, append(next.drops, drop)
			}
		}
	}

	wholeFrom := t.At.Add(-isrsWholeFor)
	for len(next.drops) > maxISRChanges && next.drops[0].At.Before(wholeFrom) {
		next.drops = next.drops[1:]
	}
	for len(next.changes) > maxISRChanges && next.changes[0].At.Before(wholeFrom) {
		next.changes = next.changes[1:]
	}

	return next
}

// Within returns what was noticed from one moment to another.
func (h ISRHistory) Within(from, to time.Time) ([]diagnose.ISRDrop, []diagnose.LeaderChange) {
	outside := func(t time.Time) bool { return t.Before(from) || t.After(to) }
	return slices.DeleteFunc(slices.Clone(h.drops), func(d diagnose.ISRDrop) bool { return outside(d.At) }),
		slices.DeleteFunc(slices.Clone(h.changes), func(c diagnose.LeaderChange) bool { return outside(c.At) })
}
