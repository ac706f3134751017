package scriptedkafka

import (
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// largeLog is one partition of __consumer_offsets whose commit records are written when they are fetched.
type largeLog struct {
	entries []entry
	end     int64
	// membership has the keys and values of the records that are no commits.
	membership []record
}

// entry is one batch: the commit of an offset for a range of a group's partitions, or with an empty range a
// membership record by its number. It holds no pointer, so that millions cost the collector nothing.
type entry struct {
	offset, millis, value int64
	group, first, last    int32
}

func (e entry) countRecords() int64 { return int64(max(1, e.last-e.first)) }

func (l *largeLog) append(e entry, at time.Time) {
	if e.offset, e.millis = l.end, at.UnixMilli(); len(l.entries) > 0 {
		e.millis = max(e.millis, l.entries[len(l.entries)-1].millis)
	}
	l.entries, l.end = append(l.entries, e), l.end+e.countRecords()
}

func (l *largeLog) appendMembership(key string, value []byte, at time.Time) {
	l.append(entry{value: int64(len(l.membership))}, at)
	l.membership = append(l.membership, record{key: key, value: value})
}

// cutAfter returns the log as it was at a moment.
func (l *largeLog) cutAfter(at time.Time) *largeLog {
	next := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].millis > at.UnixMilli() })
	if next == len(l.entries) {
		return l
	}
	return &largeLog{entries: l.entries[:next], end: l.entries[next].offset, membership: l.membership}
}

func (l *largeLog) findOffset(timestamp int64) (offset, millis int64) {
	switch i := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].millis >= timestamp }); {
	case timestamp == atEnd:
		return l.end, -1
	case timestamp == atStart:
		return 0, -1
	case i < len(l.entries):
		return l.entries[i].offset, l.entries[i].millis
	}
	return -1, -1
}

// encodeFrom returns whole batches from the one with an offset on, until they reach maxBytes.
// It takes the keys of a group's partitions from listKeys.
func (l *largeLog) encodeFrom(offset int64, maxBytes int, listKeys func(group int32) []string) (out []byte) {
	first := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].offset+l.entries[i].countRecords() > offset })

	var records []record
	for _, e := range l.entries[first:] {
		records = records[:0]
		if e.first == e.last {
			stored := l.membership[e.value]
			records = append(records, record{offset: e.offset, millis: e.millis, key: stored.key, value: stored.value})
		}

		commit := kmsg.OffsetCommitValue{Version: 3, Offset: e.value, LeaderEpoch: -1, CommitTimestamp: e.millis}
		value := commit.AppendTo(make([]byte, 0, 24))
		for i, key := range listKeys(e.group)[e.first:e.last] {
			records = append(records, record{offset: e.offset + int64(i), millis: e.millis, key: key, value: value})
		}

		out = appendBatch(out, records)
		if len(out) >= maxBytes {
			break
		}
	}
	return out
}
