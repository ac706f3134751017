package offsets

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
	"sort"
	"time"
	"unique"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// chunkBytes is the size at which a chunk is closed. A chunk is unpacked whole.
const chunkBytes = 16 << 10

// commitLog holds every commit of one group in log order, delta-encoded to about 5 bytes each.
// Which commits matter is known only once a member is lost, so none is left out beforehand.
type commitLog struct {
	partitions []committedPartition
	// index finds a partition by the end of a commit's key: topic and partition number.
	index map[string]int
	// chunks are sorted and don't overlap. The one before open takes the next commit; 0 = none.
	chunks []chunk
	open   int
	// opened counts the chunks that were ever opened.
	opened int
}

type committedPartition struct {
	diagnose.TopicPartition
	last lastOffset
}

// lastOffset is a partition's last offset in one chunk, from which its next is counted. It knows its chunk, so that a
// new one needn't reset all partitions.
type lastOffset struct {
	chunk  int
	offset int64
}

func (o lastOffset) in(chunk int) int64 {
	if o.chunk != chunk {
		return 0
	}
	return o.offset
}

// commit is one unpacked commit: record is its offset in the offsets topic, ms its Unix time.
type commit struct {
	record, ms, offset int64
	partition          int
}

func (c commit) at() time.Time { return time.UnixMilli(c.ms).UTC() }

type chunk struct {
	first, last, lastMS int64
	packed              []byte
}

// decode adds a commit record. partitionKey is what follows the group id in its key.
func (l *commitLog) decode(r Record, partitionKey []byte) Kind {
	if len(r.Value) == 0 { // the commit expired or was deleted
		return KindSkipped
	}

	var v kmsg.OffsetCommitValue
	if v.UnsafeReadFrom(r.Value) != nil {
		return KindMalformed
	}

	p, ok := l.findPartition(partitionKey)
	if !ok {
		return KindMalformed
	}

	// The commit's own timestamp is the moment the coordinator accepted it; the
	// record's may be later by the time an append took.
	ms := v.CommitTimestamp - r.Ahead.Milliseconds()
	if v.CommitTimestamp <= 0 {
		ms = r.At.UnixMilli()
	}

	l.add(commit{record: r.Offset, ms: ms, offset: v.Offset, partition: p})
	return KindCommit
}

// findPartition returns the place of a key's partition, and adds one that is new.
func (l *commitLog) findPartition(key []byte) (int, bool) {
	const unindexed = 16 // most groups have few, and an index would double their memory
	if p, known := l.index[string(key)]; known {
		return p, true
	}

	w := wire{b: key}
	topic := w.take(int(w.int16()))
	number := w.int32()
	n := len(l.partitions)

	if w.err != nil {
		return 0, false
	}

	for i, p := range l.partitions[:min(n, unindexed)] {
		if p.Partition == number && p.Topic == string(topic) {
			return i, true
		}
	}

	if n == unindexed {
		l.index = map[string]int{}
	}
	if n >= unindexed {
		l.index[string(key)] = n
	}

	tp := diagnose.TopicPartition{Topic: unique.Make(string(topic)).Value(), Partition: number}
	l.partitions = append(l.partitions, committedPartition{TopicPartition: tp})

	return n, true
}

func (l *commitLog) add(c commit) {
	if !l.fitsOpenChunk(c.record) {
		i := sort.Search(len(l.chunks), func(i int) bool { return l.chunks[i].last >= c.record })
		if i < len(l.chunks) && l.chunks[i].first <= c.record {
			l.insert(i, c)
			return
		}

		l.openChunk(i, c.record)
	}

	ch := &l.chunks[l.open-1]
	p := &l.partitions[c.partition]
	b := binary.AppendVarint(ch.packed, c.record-ch.last)
	b = binary.AppendVarint(b, c.ms-ch.lastMS)
	b = binary.AppendVarint(b, int64(c.partition))
	ch.packed = binary.AppendVarint(b, c.offset-p.last.in(l.opened))
	ch.last = c.record
	ch.lastMS = c.ms
	p.last = lastOffset{l.opened, c.offset}
}

func (l *commitLog) fitsOpenChunk(record int64) bool {
	return l.open > 0 && record > l.chunks[l.open-1].last && len(l.chunks[l.open-1].packed) < chunkBytes &&
		(l.open == len(l.chunks) || record < l.chunks[l.open].first)
}

func (l *commitLog) openChunk(i int, first int64) {
	if l.open > 0 { // give back what append reserved
		l.chunks[l.open-1].packed = slices.Clone(l.chunks[l.open-1].packed)
	}

	l.chunks = slices.Insert(l.chunks, i, chunk{first: first})
	l.open = i + 1
	l.opened++
}

// insert splits chunk i around a commit, unless it holds it already.
func (l *commitLog) insert(i int, c commit) {
	all := l.newUnpacker().unpack(l.chunks[i])
	n := sort.Search(len(all), func(k int) bool { return all[k].record >= c.record })
	if all[n].record != c.record {
		l.replace(i, i+1, slices.Concat(all[n:], all[:n], []commit{c}))
	}
}

// replace puts commits in the place of the chunks [from, to).
func (l *commitLog) replace(from, to int, with []commit) {
	l.chunks = slices.Delete(l.chunks, from, to)
	l.open = 0
	for _, c := range with {
		l.add(c)
	}
}

// unpacker unpacks one chunk after the other into the same memory.
type unpacker struct {
	chunks  int
	last    []lastOffset
	commits []commit
}

func (l *commitLog) newUnpacker() *unpacker {
	return &unpacker{last: make([]lastOffset, len(l.partitions))}
}

func (u *unpacker) unpack(ch chunk) []commit {
	u.chunks++
	u.commits = u.commits[:0]

	var c commit
	for packed := varints(ch.packed); len(packed) > 0; {
		c.record += packed.next()
		c.ms += packed.next()
		c.partition = int(packed.next())
		c.offset = u.last[c.partition].in(u.chunks) + packed.next()

		u.last[c.partition] = lastOffset{u.chunks, c.offset}
		u.commits = append(u.commits, c)
	}

	return u.commits
}

// varints are numbers that this package has packed.
type varints []byte

func (v *varints) next() int64 {
	value, size := binary.Varint(*v)
	*v = (*v)[size:]
	return value
}

// forward yields all commits, oldest first.
func (l *commitLog) forward() iter.Seq[commit] {
	return func(yield func(commit) bool) {
		u := l.newUnpacker()
		for _, ch := range l.chunks {
			for _, c := range u.unpack(ch) {
				if !yield(c) {
					return
				}
			}
		}
	}
}

// listUpTo returns all commits, unless there are more than a limit.
func (l *commitLog) listUpTo(limit int) (all []commit, fit bool) {
	for c := range l.forward() {
		if len(all) == limit {
			return nil, false
		}
		all = append(all, c)
	}

	return all, true
}

// export returns commits in the order of the log, each once.
func (l *commitLog) export(commits []commit) (out []diagnose.Commit) {
	slices.SortFunc(commits, func(a, b commit) int { return cmp.Compare(a.record, b.record) })

	for _, c := range slices.Compact(commits) {
		out = append(out, diagnose.Commit{At: c.at(), TopicPartition: l.partitions[c.partition].TopicPartition, Offset: c.offset})
	}

	return out
}

// backward yields the commits of some chunks, newest first.
func (l *commitLog) backward(chunks []chunk) iter.Seq[commit] {
	return func(yield func(commit) bool) {
		u := l.newUnpacker()
		for _, ch := range slices.Backward(chunks) {
			for _, c := range slices.Backward(u.unpack(ch)) {
				if !yield(c) {
					return
				}
			}
		}
	}
}

// forget drops the commits before a moment, except each partition's last few changes of
// offset and its last commit: they say since when it is stuck, and how often it moved before.
func (l *commitLog) forget(before time.Time, aborted func(record int64) bool) {
	ms := before.UnixMilli()
	n := 0
	for n < len(l.chunks) && l.chunks[n].lastMS < ms {
		n++
	}

	n = min(n+1, len(l.chunks))
	var kept []commit
	old := make([][]commit, len(l.partitions))

	for c := range l.backward(l.chunks[:n]) {
		switch o := old[c.partition]; {
		case c.ms >= ms:
			kept = append(kept, c)
		case aborted(c.record):
		case len(o) > 1 && o[len(o)-1].offset == c.offset:
			o[len(o)-1] = c
		case len(o) <= lastPerChange:
			old[c.partition] = append(o, c)
		}
	}

	kept = append(kept, slices.Concat(old...)...)
	sort.Slice(kept, func(i, j int) bool { return kept[i].record < kept[j].record })
	l.replace(0, n, kept)
}
