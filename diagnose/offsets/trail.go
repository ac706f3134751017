package offsets

import (
	"cmp"
	"encoding/binary"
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

// Trail returns the commits of a group by partition. For a big group, [Decoder.PackedTrail] takes far less memory.
func (d *Decoder) Trail(group string) Trail {
	packed := d.PackedTrail(group)
	if packed == nil {
		return nil
	}

	trail := Trail{}
	for partition, steps := range packed {
		trail[partition] = steps.Unpack()
	}

	return trail
}

// PackedTrail is a [Trail] whose partitions are unpacked one at a time. It shares no memory with its decoder.
type PackedTrail map[diagnose.TopicPartition]PackedSteps

// PackedSteps are one partition's steps in about 4 bytes each. The zero value has none.
type PackedSteps struct {
	count int
	// deltas has each step's time and offset less those of the next, newest first.
	deltas varints
}

// Len counts the steps.
func (p PackedSteps) Len() int { return p.count }

// Unpack returns the steps, oldest first.
func (p PackedSteps) Unpack() []Step {
	steps := make([]Step, p.count)

	var c commit
	for i := range slices.Backward(steps) {
		c.ms += p.deltas.next()
		c.offset += p.deltas.next()
		steps[i] = Step{c.at(), c.offset}
	}

	return steps
}

// PackedTrail returns the commits of a group by partition.
func (d *Decoder) PackedTrail(group string) PackedTrail {
	g := d.groups[group]
	if g == nil || !d.follow {
		return nil
	}

	aborted := d.abortedFilter()
	packers := make([]stepPacker, len(g.commits.partitions))
	for c := range g.commits.backward(g.commits.chunks) {
		if !aborted(c.record) {
			packers[c.partition].addEarlier(c)
		}
	}

	trail := make(PackedTrail, len(packers))
	for i, packer := range packers {
		packer.packPending()
		trail[g.commits.partitions[i].TopicPartition] = packer.steps
	}

	return trail
}

// stepPacker packs a partition's commits, newest first. Each is pending until the one before shows whether it is needed.
type stepPacker struct {
	steps           PackedSteps
	packed, pending commit
	hasPending      bool
}

func (p *stepPacker) addEarlier(c commit) {
	withinSecond := p.steps.count > 0 && p.packed.ms-c.ms < time.Second.Milliseconds()
	goesBack := c.offset > p.pending.offset || p.pending.offset > p.packed.offset
	if !withinSecond || goesBack {
		p.packPending()
	}

	p.pending = c
	p.hasPending = true
}

func (p *stepPacker) packPending() {
	if !p.hasPending {
		return
	}

	p.steps.deltas = binary.AppendVarint(p.steps.deltas, p.pending.ms-p.packed.ms)
	p.steps.deltas = binary.AppendVarint(p.steps.deltas, p.pending.offset-p.packed.offset)
	p.steps.count++
	p.packed = p.pending
}

// Still is since when the last offset has been committed, as far as the trail reaches
// back, with the usual time between two changes before it (their median). Commits that
// repeat an offset are life without progress.
func Still(steps []Step) (since time.Time, usual time.Duration) {
	pauses := make([]time.Duration, 0, len(steps))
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
