package groups

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/sizing"
)

const (
	// shareLock and shareTries are Kafka's defaults (class ShareGroupConfig), mostShareLock
	// that of group.share.max.record.lock.duration.ms.
	shareLock     = 30 * time.Second
	mostShareLock = 60 * time.Second
	shareTries    = 5
	// lateBatches tells a slow consumer from one that stood still for once: what that one had
	// locked runs out within one lock duration. Of a killed one the broker frees the records
	// as soon as its connection ends (measured on 4.4.0).
	lateBatches = 3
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

// lateBatch is one time at which locks ran out, with how many.
type lateBatch struct {
	at      time.Time
	records float64
}

// findLateBatches returns a partition's batches whose locks expired. Expiries within one lock duration are one
// batch.
func findLateBatches(samples []diagnose.Sample, from time.Time, lock time.Duration) []lateBatch {
	var out []lateBatch
	for i := 1; i < len(samples); i++ {
		n := samples[i].V - samples[i-1].V
		if n < 0 {
			n = samples[i].V // counted anew
		}

		switch last := len(out) - 1; {
		case n <= 0 || samples[i].T.Before(from):
		case last < 0 || samples[i].T.Sub(out[last].at) >= lock:
			out = append(out, lateBatch{samples[i].T, n})
		default:
			out[last].records += n
		}
	}

	return out
}

// judgeShareLock answers whether a share group's acquisition locks keep expiring, and works out a lock duration
// and a batch size that would do.
func judgeShareLock(f *Membership, g *diagnose.Group) diagnose.Outcome {
	if g.Locks == nil || !g.Locks.Usable() {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "how often locks ran out was not read")
	}

	lock := time.Duration(shareSetting(g, "share.record.lock.duration.ms", int(shareLock/time.Millisecond))) * time.Millisecond
	worst := 0
	most := []lateBatch(nil)
	latest := time.Time{}

	for i, p := range g.Locks.Partitions {
		late := findLateBatches(p.RanOut, f.From(), lock)
		if len(late) > len(most) {
			worst = i
			most = late
		}

		if len(late) > 0 {
			latest = facts.Latest(latest, late[len(late)-1].at)
		}
	}

	switch n := len(most); {
	case len(g.Locks.Partitions) == 0:
		return diagnose.Excluded("nobody took records of it")
	case n == 0:
		return diagnose.Excluded("its consumers finish their records in time")
	case n < lateBatches:
		return diagnose.Excluded("its consumers finish their records in time, but for %s", say.Plural(n, "batch", "batches"))
	case f.At().Sub(latest) > lateBatches*usualGap(most): // or a lock that was just raised would be raised again
		return diagnose.Excluded("its consumers have finished their records in time since %s", say.Clock(latest))
	}

	last := most[len(most)-1]
	records := slices.MaxFunc(most, func(a, b lateBatch) int { return int(a.records - b.records) }).records
	tries := shareSetting(g, "share.delivery.count.limit", shareTries)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: last.at, Scope: diagnose.Scope{Partitions: []diagnose.TopicPartition{g.Locks.Partitions[worst].TopicPartition}},
		Headline: "Share group " + g.ID + " handles the same records again and again", Past: "Share group " + g.ID + " handled records more than once",
		Facts: []diagnose.Fact{diagnose.FactText("group", g.ID), diagnose.FactCount("late_records", records), diagnose.FactCount("tries", float64(tries))},
		Citations: []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("locks.partitions[%d]", worst)),
			fmt.Sprintf("%s-%d: locks ran out in %d batches, the last time at %s", g.Locks.Partitions[worst].Topic, g.Locks.Partitions[worst].Partition, len(most), say.Clock(last.at)), g.Locks.Reading)},
	}

	known := shareSetting(g, "share.record.lock.duration.ms", 0) > 0
	if known {
		o.Facts = append(o.Facts, diagnose.FactSeconds("lock_seconds", lock))
	} else {
		o.Missing = []string{"the group's lock duration: I assume Kafka's default"}
	}

	// How long a batch takes is seen of a consumer that has the partition to itself. Otherwise
	// the longest lock is the best guess, and half of the records the next.
	takes := fmt.Sprintf("Its consumers need longer for a batch than the acquisition lock of %s.", say.Span(lock))
	batch := lock
	need := mostShareLock
	seen := g.Locks.Partitions[worst].RanOut
	scrape := seen[len(seen)-1].T.Sub(seen[0].T) / time.Duration(len(seen)-1)

	if every := usualGap(most); every >= 2*scrape && hasSingleConsumer(g, g.Locks.Partitions[worst].TopicPartition) {
		batch = every
		need = time.Duration(float64(every) / sizing.PollShare).Round(time.Second)
		takes = fmt.Sprintf("Its consumer needs about %s for a batch, but the acquisition lock expires after %s.", say.Span(batch), say.Span(lock))
	}

	o.Summary = fmt.Sprintf("%s Records are redelivered, and dropped after %d deliveries.", takes, tries)
	if known && need > lock && need <= mostShareLock {
		o.Facts = append(o.Facts, diagnose.FactCount("lock_ms", float64(need/time.Millisecond)))
	}

	o.Facts = append(o.Facts, diagnose.FactCount("records", max(1, float64(int(records*sizing.PollShare*lock.Seconds()/batch.Seconds())))))
	if t, ok := g.Settings["errors.deadletterqueue.topic.name"]; ok && t.Usable() && t.Value == "" {
		o.Facts = append(o.Facts, diagnose.FactText("dead_letters", "dlq."+g.ID)) // brokers want that prefix
	}

	return o
}

// usualGap is the median time from one late batch to the next: a consumer takes the next when
// it is done with one.
func usualGap(late []lateBatch) time.Duration {
	var gaps []time.Duration
	for i := 1; i < len(late); i++ {
		gaps = append(gaps, late[i].at.Sub(late[i-1].at))
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}

// shareSetting is a setting of the group, or Kafka's default where it was not read.
func shareSetting(g *diagnose.Group, name string, otherwise int) int {
	if n, err := strconv.Atoi(g.Settings[name].Value); err == nil && n > 0 && g.Settings[name].Usable() {
		return n
	}
	return otherwise
}

// hasSingleConsumer says that one consumer has the partition to itself.
func hasSingleConsumer(g *diagnose.Group, p diagnose.TopicPartition) bool {
	st, _ := facts.State(g)
	n := 0
	for _, m := range st.Members {
		if slices.Contains(m.Partitions, p) {
			n++
		}
	}

	return n == 1
}
