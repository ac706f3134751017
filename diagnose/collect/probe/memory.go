package probe

import (
	"maps"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

const (
	// maxKnownLogs bounds the partitions in a memory, and maxKnownRecords each of its two kinds of records.
	maxKnownLogs    = 20_000
	maxKnownRecords = 40_000
	// forgetAfter is how long a memory keeps what no diagnosis needs.
	forgetAfter = 5 * time.Minute
)

// LogMemory keeps what the leaders have said about the partitions of recently diagnosed groups. Diagnoses reach it
// through [Prober.Share]. It is safe for concurrent use.
type LogMemory struct {
	mu sync.Mutex
	// logs are by leader, since another leader may hold other records.
	logs     map[int32]map[diagnose.TopicPartition]*knownLog
	logCount int

	// Records belong to one knownLog, so replacing that forgets them.
	waiting map[logReader]knownRecord
	next    map[logMoment]knownRecord

	// quotas are those of all clients, as of quotasAt.
	quotas   kadm.DescribedClientQuotas
	quotasAt time.Time

	// turns are held by sending to them, while a shared request is under way.
	turns    map[leaderPosition]chan struct{}
	prunedAt time.Time
}

// NewLogMemory returns an empty memory.
func NewLogMemory() *LogMemory {
	return &LogMemory{
		logs:    map[int32]map[diagnose.TopicPartition]*knownLog{},
		waiting: map[logReader]knownRecord{},
		next:    map[logMoment]knownRecord{},
		turns:   map[leaderPosition]chan struct{}{},
	}
}

// position is a place in a log that changes with time.
type position int

const (
	logEnd position = iota
	stableEnd
	logStart
	// futureRecord is the first record whose timestamp has yet to come.
	futureRecord
	positionCount
)

type leaderPosition struct {
	leader   int32
	position position
}

// knownLog is one partition's log, for as long as it is neither truncated nor created anew.
type knownLog struct {
	identity  logIdentity
	neededAt  time.Time
	positions [positionCount]knownPosition

	// noTransactionAt is when the stable end was last read, if it was the log's end then.
	noTransactionAt time.Time
	// nearRetentionAt is when retention was last found to be near a group's unread records.
	nearRetentionAt time.Time
	// recordBytes is the mean size of its topic's records, as of sizedAt.
	recordBytes float64
	sizedAt     time.Time
}

type logIdentity struct {
	topicID [16]byte
	// ahead is the difference of the clocks that was taken off its records' times.
	ahead time.Duration
}

type knownPosition struct {
	offset      int64
	leaderEpoch int32
	askedAt     time.Time
}

// logReader names the record at which a group waits.
type logReader struct {
	log   *knownLog
	group string
}

// logMoment names the first record at or after a moment.
type logMoment struct {
	log    *knownLog
	unixMS int64
}

// knownRecord lies between two marks, like a [WaitingRecord]. Of a next record only "to" is set.
type knownRecord struct {
	offset   int64
	from, to cluster.Mark
	neededAt time.Time
}

// isWithin is false for a moment in the future, which a clock that was set back leaves behind.
func isWithin(span time.Duration, then, now time.Time) bool {
	return !then.After(now) && now.Sub(then) < span
}

// The methods below need the lock.

// addLog notes that a diagnosis needs a partition, if there is room for it.
func (m *LogMemory) addLog(leader int32, partition diagnose.TopicPartition, identity logIdentity, now time.Time) {
	log := m.logs[leader][partition]
	if log != nil && log.identity == identity {
		log.neededAt = now
		return
	}

	if log == nil {
		if m.logCount >= maxKnownLogs {
			return
		}
		m.logCount++
	}

	if m.logs[leader] == nil {
		m.logs[leader] = map[diagnose.TopicPartition]*knownLog{}
	}

	m.logs[leader][partition] = &knownLog{identity: identity, neededAt: now}
}

// keepPosition stores a leader's answer about a known log.
func (m *LogMemory) keepPosition(asked leaderPosition, partition diagnose.TopicPartition, answer knownPosition) {
	log := m.logs[asked.leader][partition]
	previous := log.positions[asked.position]

	if asked.position == logEnd && !previous.askedAt.IsZero() {
		// A log that was truncated may have grown again. Then only the election shows.
		mayBeTruncated := answer.offset < previous.offset || answer.leaderEpoch != previous.leaderEpoch
		if mayBeTruncated {
			log = &knownLog{identity: log.identity, neededAt: log.neededAt}
			m.logs[asked.leader][partition] = log
		}
	}

	if asked.position == stableEnd {
		log.noTransactionAt = time.Time{}

		end := log.positions[logEnd]
		if answer.offset >= end.offset && isWithin(endShared, end.askedAt, answer.askedAt) {
			log.noTransactionAt = answer.askedAt
		}
	}

	log.positions[asked.position] = answer
}

// keepRecord stores a record, if there is room for it.
func keepRecord[K comparable](records map[K]knownRecord, key K, record knownRecord) {
	if _, isKept := records[key]; isKept || len(records) < maxKnownRecords {
		records[key] = record
	}
}

// prune forgets what nobody has needed for long. It does so at most once a minute.
func (m *LogMemory) prune(now time.Time) {
	if isWithin(time.Minute, m.prunedAt, now) {
		return
	}

	m.prunedAt = now
	isOld := func(neededAt time.Time) bool { return !isWithin(forgetAfter, neededAt, now) }

	maps.DeleteFunc(m.waiting, func(_ logReader, record knownRecord) bool { return isOld(record.neededAt) })
	maps.DeleteFunc(m.next, func(_ logMoment, record knownRecord) bool { return isOld(record.neededAt) })

	m.logCount = 0
	for _, logs := range m.logs {
		maps.DeleteFunc(logs, func(_ diagnose.TopicPartition, log *knownLog) bool { return isOld(log.neededAt) })
		m.logCount += len(logs)
	}
}
