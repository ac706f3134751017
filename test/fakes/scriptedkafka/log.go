package scriptedkafka

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// batchRecords is the most records in one batch.
const batchRecords = 100

// The attributes of a batch in a transaction, and of the marker that ends one.
const transactionalFlag, controlFlag = 0x10, 0x20

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// offsetsLog is one partition of __consumer_offsets.
type offsetsLog struct {
	records []record
	end     int64
}

type record struct {
	offset, millis int64
	key            string
	value          []byte // nil = a tombstone
	transaction    transaction
}

// transaction is what the records of one batch share; the zero value is none.
type transaction struct {
	producer int64
	isMarker bool
}

func (l *offsetsLog) append(key string, value []byte, at time.Time) {
	l.records = append(l.records, record{offset: l.end, millis: at.UnixMilli(), key: key, value: value})
	l.end++
}

// compact keeps, of the records before a moment, the last one of each key that isn't deleted.
func (l *offsetsLog) compact(before time.Time) {
	old, last := l.searchTime(before.UnixMilli()), map[string]int64{}
	for _, r := range l.records[:old] {
		last[r.key] = r.offset
	}
	l.records = slices.DeleteFunc(l.records, func(r record) bool {
		return r.millis < before.UnixMilli() && (r.value == nil || last[r.key] != r.offset)
	})
}

func (l *offsetsLog) searchTime(millis int64) int {
	return sort.Search(len(l.records), func(i int) bool { return l.records[i].millis >= millis })
}

// encodeFrom returns whole batches from an offset on, until they reach maxBytes.
func (l *offsetsLog) encodeFrom(offset int64, maxBytes int) (out []byte) {
	first := sort.Search(len(l.records), func(i int) bool { return l.records[i].offset >= offset })
	for rest := l.records[first:]; len(rest) > 0; {
		n := 1
		for n < min(batchRecords, len(rest)) && rest[n].transaction == rest[0].transaction {
			n++
		}
		if out, rest = appendBatch(out, rest[:n]), rest[n:]; len(out) >= maxBytes {
			break
		}
	}
	return out
}

func appendBatch(out []byte, records []record) []byte {
	first, last := records[0], records[len(records)-1]
	b := kmsg.RecordBatch{
		FirstOffset: first.offset, Magic: 2, LastOffsetDelta: int32(last.offset - first.offset), FirstTimestamp: first.millis, MaxTimestamp: last.millis,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: int32(len(records)), Records: make([]byte, 0, 80*len(records)),
	}
	if t := first.transaction; t.producer != 0 {
		if b.ProducerID, b.ProducerEpoch, b.Attributes = t.producer, 0, transactionalFlag; t.isMarker {
			b.Attributes |= controlFlag
		}
	}
	one := make([]byte, 0, 128)
	for _, r := range records {
		one = (&kmsg.Record{TimestampDelta64: r.millis - first.millis, OffsetDelta: int32(r.offset - first.offset), Key: []byte(r.key), Value: r.value}).AppendTo(one[:0])
		body := one[1:] // without the length, which was 0
		b.Records = append(binary.AppendVarint(b.Records, int64(len(body))), body...)
	}
	// Where the length and the checksum stand in a batch; each covers what follows it.
	const lengthAt, crcAt = 8, 17
	start := len(out)
	out = b.AppendTo(out)
	raw := out[start:]
	binary.BigEndian.PutUint32(raw[lengthAt:], uint32(len(raw)-lengthAt-4))
	binary.BigEndian.PutUint32(raw[crcAt:], crc32.Checksum(raw[crcAt+4:], castagnoli))
	return out
}
