package readkafka

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Positions and flags in a record batch: https://kafka.apache.org/documentation/#recordbatch.
const (
	lengthAt, bodyAt, magicAt, attributesAt, lastDeltaAt, recordsAt = 8, 12, 16, 21, 23, 61

	codecMask, appendTimeFlag, transactionalFlag, controlFlag = 0x07, 0x08, 0x10, 0x20
)

var (
	castagnoli   = crc32.MakeTable(crc32.Castagnoli)
	decompressor = kgo.DefaultDecompressor()
	errCorrupt   = errors.New("it is corrupt")
)

// Record is one fetched record. It is valid only during the call that it is passed to.
type Record struct {
	Offset     int64
	At         time.Time
	Key, Value []byte
	// Transactional says that Producer wrote it in a transaction, Control that it is the marker that ends one.
	Transactional, Control bool
	Producer               int64
	// LeaderEpoch is that of the leader which wrote it.
	LeaderEpoch int32
}

// Aborts reports whether a control record is an abort marker.
func (r *Record) Aborts() bool { return len(r.Key) >= 4 && binary.BigEndian.Uint16(r.Key[2:]) == 0 }

// split finds the whole batches and the offset after them. Brokers cut the last one at the size limit.
func (f *Fetched) split(b []byte) {
	for len(b) > magicAt {
		size := bodyAt + int(int32(binary.BigEndian.Uint32(b[lengthAt:])))
		if size <= magicAt || size > len(b) {
			return
		}

		last := int64(binary.BigEndian.Uint64(b))
		if b[magicAt] == 2 && size >= recordsAt {
			last += int64(binary.BigEndian.Uint32(b[lastDeltaAt:]))
		}

		f.batches = append(f.batches, b[:size])
		f.Next = max(f.Next, last+1)
		b = b[size:]
	}
}

// Visit passes on the records with offsets in [from, to). Unlike kgo, it allocates nothing
// per record: most of a million records are skipped by their key.
func (f Fetched) Visit(from, to int64, visit func(*Record)) error {
	within := func(r *Record) {
		if r.Offset >= from && r.Offset < to {
			visit(r)
		}
	}

	var r Record
	for _, b := range f.batches {
		read := visitBatch
		if b[magicAt] != 2 {
			read = visitMessageSet
		}

		if err := read(b, &r, within); err != nil {
			return fmt.Errorf("decoding the record batch at offset %d: %w", binary.BigEndian.Uint64(b), err)
		}
	}

	return nil
}

func visitBatch(raw []byte, r *Record, visit func(*Record)) (err error) {
	var b kmsg.RecordBatch
	if b.UnsafeReadFrom(raw) != nil || uint32(b.CRC) != crc32.Checksum(raw[attributesAt:], castagnoli) {
		return errCorrupt
	}

	rest := b.Records
	if codec := kgo.CompressionCodecType(b.Attributes & codecMask); codec != kgo.CodecNone {
		if rest, err = decompressor.Decompress(rest, codec); err != nil {
			return err
		}
	}

	*r = Record{At: time.UnixMilli(b.MaxTimestamp), Producer: b.ProducerID, LeaderEpoch: b.PartitionLeaderEpoch,
		Transactional: b.Attributes&transactionalFlag != 0, Control: b.Attributes&controlFlag != 0}
	var rec kmsg.Record

	for range b.NumRecords {
		size, n := binary.Varint(rest)
		if n <= 0 || size < 0 || size > int64(len(rest)-n) || rec.UnsafeReadFrom(rest[:n+int(size)]) != nil {
			return errCorrupt
		}

		rest = rest[n+int(size):]
		r.Offset = b.FirstOffset + int64(rec.OffsetDelta)
		r.Key = rec.Key
		r.Value = rec.Value

		if b.Attributes&appendTimeFlag == 0 {
			r.At = time.UnixMilli(b.FirstTimestamp + rec.TimestampDelta64)
		}

		visit(r)
	}

	return nil
}

// visitMessageSet reads the format from before Kafka 0.11, which a compacted log may still hold.
func visitMessageSet(raw []byte, r *Record, visit func(*Record)) error {
	got, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: raw}, decompressor, nil)
	for _, m := range got.Records {
		*r = Record{Offset: m.Offset, At: m.Timestamp, Key: m.Key, Value: m.Value}
		visit(r)
	}
	return got.Err
}
