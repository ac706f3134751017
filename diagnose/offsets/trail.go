package offsets

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Trail is where a group went in each partition: its commits in the order of the log,
// without those of aborted transactions. Of commits that follow each other within a second
// and don't go back, some are left out.
type Trail map[diagnose.TopicPartition][]Step

// Step is one commit.
type Step struct {
	At     time.Time
	Offset int64
}

// FollowCommits makes [Decoder.Trail] answer.
func (d *Decoder) FollowCommits() { d.follow = true }

type abortedBatch struct {
	first, last int64
	at          time.Time
}

// Abort says that the records from first to last belong to a transaction that was aborted at
// a moment. Such commits show that a member was alive, and are no progress.
func (d *Decoder) Abort(first, last int64, at time.Time) {
	d.aborted = append(d.aborted, abortedBatch{first, last, at})
}

func (d *Decoder) abortedFilter() func(record int64) bool {
	slices.SortFunc(d.aborted, func(a, b abortedBatch) int { return cmp.Compare(a.first, b.first) })
	return func(record int64) bool {
		i := sort.Search(len(d.aborted), func(i int) bool { return d.aborted[i].last >= record })
		return i < len(d.aborted) && d.aborted[i].first <= record
	}
}

// Trail returns the commits of a group by partition.
func (d *Decoder) Trail(group string) Trail {
	g := d.groups[group]
	if g == nil || !d.follow {
		return nil
	}

	aborted := d.abortedFilter()
	kept := make([][]commit, len(g.commits.partitions))
	for c := range g.commits.backward(g.commits.chunks) {
		if aborted(c.record) {
			continue
		}

		k := kept[c.partition]
		if n := len(k); n > 1 && k[n-2].ms-c.ms < time.Second.Milliseconds() && c.offset <= k[n-1].offset && k[n-1].offset <= k[n-2].offset {
			k[n-1] = c
		} else {
			kept[c.partition] = append(k, c)
		}
	}

	out := Trail{}
	for p, commits := range kept {
		steps := make([]Step, 0, len(commits))
		for _, c := range slices.Backward(commits) {
			steps = append(steps, Step{c.at(), c.offset})
		}
		out[g.commits.partitions[p].TopicPartition] = steps
	}

	return out
}

// Still is since when the last offset has been committed, as far as the trail reaches
// back, with the usual time between two changes before it (their median). Commits that
// repeat an offset are life without progress.
func Still(steps []Step) (since time.Time, usual time.Duration) {
	var pauses []time.Duration
	for i, s := range steps {
		if i > 0 && s.Offset == steps[i-1].Offset {
			continue
		}
		if i > 0 {
			pauses = append(pauses, s.At.Sub(since))
		}

		since = s.At
	}

	if len(pauses) == 0 {
		return since, 0
	}

	slices.Sort(pauses)
	return since, pauses[len(pauses)/2]
}

// CommittedAt is the offset that was committed at a moment, -1 when no commit before it
// was read.
func CommittedAt(steps []Step, at time.Time) int64 {
	n, _ := slices.BinarySearchFunc(steps, at, func(s Step, t time.Time) int {
		if s.At.After(t) {
			return 1
		}
		return -1
	})

	if n == 0 {
		return -1
	}

	return steps[n-1].Offset
}
