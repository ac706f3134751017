package groups

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// shareLockKey is the group's setting for the duration of an acquisition lock.
	shareLockKey = "share.record.lock.duration.ms"
	// defaultShareLock and defaultShareDeliveries are Kafka's defaults (class ShareGroupConfig).
	defaultShareLock       = 30 * time.Second
	defaultShareDeliveries = 5
	// maxShareLock is the default of group.share.max.record.lock.duration.ms.
	maxShareLock = 60 * time.Second
	// minExpiredBatches is in how many batches locks must have expired to show a slow consumer. If a consumer pauses
	// once, all its locks expire within one lock duration, which counts as one batch. A killed consumer's locks don't
	// expire, since the broker frees its records when the connection ends (measured on 4.4.0).
	minExpiredBatches = 3
)

func shareLockShortRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.ShareLockShort,
		Needs: []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"the group is a share group",
			"locks of a partition's records ran out in 3 batches or more, each at least one lock duration after the one before",
			"they still do: the last one ran out within three usual pauses between such batches",
		},
		Explains: []diagnose.Class{diagnose.LagStableGroup},
		Source:   "KIP-932, KIP-1191; the brokers' AcquisitionLockTimeoutPerSec; measured on 4.4.0: with batches of 8 s and a lock of 4 s records were handled several times, and the consumer wrote no line about it; with a lock of 20 s no lock ran out",
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "lock_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long Kafka waits for a consumer to finish a record, if the group's settings were read", Optional: true},
			{Name: "lock_ms", Unit: diagnose.UnitCount, Meaning: "the lock duration to set, where the brokers' default limit allows one that is long enough", Optional: true},
			{Name: "records", Unit: diagnose.UnitCount, Meaning: "how many records a batch may have to be done in half the lock duration"},
			{Name: "late_records", Unit: diagnose.UnitCount, Meaning: "the most records of one batch whose locks ran out"},
			{Name: "tries", Unit: diagnose.UnitCount, Meaning: "how often a record is handed out before Kafka gives it up"},
			{Name: "dead_letters", Unit: diagnose.UnitText, Meaning: "a dead-letter topic to create, where the group could have one and has none", Optional: true},
		},
	}
}

func judgeShareLocks(f *Membership) []diagnose.Outcome {
	isShareGroup := func(g *diagnose.Group) bool { return g.Protocol == "share" }
	return f.judgeGroupsWhere(isShareGroup, func(g *diagnose.Group) diagnose.Outcome { return judgeShareLock(f, g) })
}

// expiredBatch is a batch of records whose acquisition locks ran out.
type expiredBatch struct {
	at      time.Time
	records float64
}

// findExpiredBatches goes through the samples of a share partition's counter of expired acquisition locks, and groups
// the expiries since from into batches. The records of a batch are locked together, so expiries within one lock
// duration count as one batch.
func findExpiredBatches(samples []diagnose.Sample, from time.Time, lock time.Duration) []expiredBatch {
	var batches []expiredBatch

	for i := 1; i < len(samples); i++ {
		sample := samples[i]
		expired := sample.V - samples[i-1].V
		if expired < 0 {
			expired = sample.V // the counter was reset
		}

		if expired <= 0 || sample.T.Before(from) {
			continue
		}

		last := len(batches) - 1
		if last < 0 || sample.T.Sub(batches[last].at) >= lock {
			batches = append(batches, expiredBatch{at: sample.T, records: expired})
		} else {
			batches[last].records += expired
		}
	}

	return batches
}

// judgeShareLock tests whether a share group's consumers keep taking longer than their acquisition locks last, so that
// the broker delivers the same records again. It returns a finding if several batches of one partition have expired,
// and the expiries still go on. The answer is unknown if the broker's metrics on expired locks weren't read.
func judgeShareLock(f *Membership, group *diagnose.Group) diagnose.Outcome {
	if group.Locks == nil || !group.Locks.Usable() {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "how often locks ran out was not read")
	}

	lockMS := shareSetting(group, shareLockKey, int(defaultShareLock/time.Millisecond))
	lock := time.Duration(lockMS) * time.Millisecond

	var (
		worst      int            // the index of the partition with the most expired batches
		batches    []expiredBatch // the expired batches of that partition
		lastExpiry time.Time      // the last expiry on any partition
	)

	for i, partition := range group.Locks.Partitions {
		expired := findExpiredBatches(partition.RanOut, f.From(), lock)
		if len(expired) > len(batches) {
			worst = i
			batches = expired
		}
		if len(expired) > 0 {
			lastExpiry = timeline.Later(lastExpiry, expired[len(expired)-1].at)
		}
	}

	switch {
	case len(group.Locks.Partitions) == 0:
		return diagnose.Excluded("nobody took records of it")
	case len(batches) == 0:
		return diagnose.Excluded("its consumers finish their records in time")
	case len(batches) < minExpiredBatches:
		count := say.Plural(len(batches), "batch", "batches")
		return diagnose.Excluded("its consumers finish their records in time, but for %s", count)

	// Old expiries don't count, or a lock that was just raised would be raised again.
	case f.At().Sub(lastExpiry) > minExpiredBatches*medianBatchGap(batches):
		return diagnose.Excluded("its consumers have finished their records in time since %s", say.Clock(lastExpiry))
	default:
		return buildShareLockOutcome(group, worst, batches, lock)
	}
}

// buildShareLockOutcome builds the finding about a share group whose acquisition locks expire before its consumers
// finish a batch, so that records are delivered again. worst is the index of the most affected partition in
// group.Locks.Partitions, and batches are its expired batches. The finding proposes a longer lock and a smaller batch
// that would avoid the expiries.
func buildShareLockOutcome(group *diagnose.Group, worst int, batches []expiredBatch, lock time.Duration) diagnose.Outcome {
	partition := group.Locks.Partitions[worst]
	last := batches[len(batches)-1]
	largest := slices.MaxFunc(batches, func(a, b expiredBatch) int { return int(a.records - b.records) })
	deliveries := shareSetting(group, "share.delivery.count.limit", defaultShareDeliveries)

	path := diagnose.PathOfGroup(group.ID, fmt.Sprintf("locks.partitions[%d]", worst))
	words := fmt.Sprintf("%s-%d: locks ran out in %d batches, the last time at %s",
		partition.Topic, partition.Partition, len(batches), say.Clock(last.at))

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		At:        last.at,
		Scope:     diagnose.Scope{Partitions: []diagnose.TopicPartition{partition.TopicPartition}},
		Headline:  "Share group " + group.ID + " handles the same records again and again",
		Past:      "Share group " + group.ID + " handled records more than once",
		Citations: []diagnose.Citation{facts.Cite(path, words, group.Locks.Reading)},
		Facts: []diagnose.Fact{
			diagnose.FactText("group", group.ID),
			diagnose.FactCount("late_records", largest.records),
			diagnose.FactCount("tries", float64(deliveries)),
		},
	}

	isLockKnown := shareSetting(group, shareLockKey, 0) > 0
	if isLockKnown {
		outcome.Facts = append(outcome.Facts, diagnose.FactSeconds("lock_seconds", lock))
	} else {
		outcome.Missing = []string{"the group's lock duration: I assume Kafka's default"}
	}

	// The time that a batch takes can be measured only if one consumer has the partition to itself. Otherwise the
	// advice is the longest lock that brokers allow by default, and then a smaller batch.
	batchTime := lock
	neededLock := maxShareLock
	reason := fmt.Sprintf("Its consumers need longer for a batch than the acquisition lock of %s.", say.Span(lock))

	samples := partition.RanOut
	scrapeInterval := samples[len(samples)-1].T.Sub(samples[0].T) / time.Duration(len(samples)-1)
	if gap := medianBatchGap(batches); gap >= 2*scrapeInterval && hasSingleConsumer(group, partition.TopicPartition) {
		batchTime = gap
		neededLock = time.Duration(float64(gap) / kafkaconfig.PollShare).Round(time.Second)
		reason = fmt.Sprintf("Its consumer needs about %s for a batch, but the acquisition lock expires after %s.",
			say.Span(batchTime), say.Span(lock))
	}

	outcome.Summary = fmt.Sprintf("%s Records are redelivered, and dropped after %d deliveries.", reason, deliveries)

	if isLockKnown && neededLock > lock && neededLock <= maxShareLock {
		outcome.Facts = append(outcome.Facts, diagnose.FactCount("lock_ms", float64(neededLock/time.Millisecond)))
	}

	batchSize := int(largest.records * kafkaconfig.PollShare * lock.Seconds() / batchTime.Seconds())
	outcome.Facts = append(outcome.Facts, diagnose.FactCount("records", max(1, float64(batchSize))))

	deadLetters, exists := group.Settings["errors.deadletterqueue.topic.name"]
	if exists && deadLetters.Usable() && deadLetters.Value == "" {
		outcome.Facts = append(outcome.Facts, diagnose.FactText("dead_letters", "dlq."+group.ID)) // brokers require the prefix "dlq."
	}

	return outcome
}

// medianBatchGap is the median time between the lock expiries of two consecutive batches. A consumer fetches its next
// batch when it has finished one, so with a single consumer this is how long a batch takes to process.
func medianBatchGap(batches []expiredBatch) time.Duration {
	var gaps []time.Duration
	for i := 1; i < len(batches); i++ {
		gaps = append(gaps, batches[i].at.Sub(batches[i-1].at))
	}

	slices.Sort(gaps)

	return gaps[len(gaps)/2]
}

// shareSetting returns a numeric setting of a share group. It returns the fallback if the setting wasn't read, or isn't
// a positive number.
func shareSetting(group *diagnose.Group, name string, fallback int) int {
	setting := group.Settings[name]

	value, err := strconv.Atoi(setting.Value)
	if err != nil || value <= 0 || !setting.Usable() {
		return fallback
	}

	return value
}

// hasSingleConsumer reports whether the partition is assigned to exactly one member of a share group, in which several
// members may read the same partition.
func hasSingleConsumer(group *diagnose.Group, partition diagnose.TopicPartition) bool {
	state, _ := diagnose.LatestState(group)
	consumers := 0
	for _, member := range state.Members {
		if slices.Contains(member.Partitions, partition) {
			consumers++
		}
	}

	return consumers == 1
}
