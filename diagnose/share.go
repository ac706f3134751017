package diagnose

import "cmp"

// ShareLocks are the brokers' counters about one share group (KIP-932). A record that is
// handed out is locked for its consumer. When the lock runs out before the consumer is
// done, another one gets the record, too.
type ShareLocks struct {
	Reading
	Partitions []ShareLock `json:"partitions,omitempty"`
}

// ShareLock counts the records of a partition whose lock ran out, at one broker.
type ShareLock struct {
	TopicPartition
	RanOut []Sample `json:"ran_out,omitempty"`
}

func sortedLocks(l *ShareLocks) *ShareLocks {
	if l == nil {
		return nil
	}

	in := *l
	in.Partitions = mapped(Ordered(in.Partitions, func(a, b ShareLock) int {
		return cmp.Or(comparePartitions(a.TopicPartition, b.TopicPartition), cmp.Compare(len(a.RanOut), len(b.RanOut)))
	}), func(l ShareLock) ShareLock {
		l.RanOut = Ordered(l.RanOut, compareSamples)
		return l
	})

	return &in
}
