package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// measureReplicas finds partitions without a leader, and those whose replicas lag or are offline.
func measureReplicas(f *facts.Facts) []diagnose.Sign {
	partitions := f.Evidence.Basics.Partitions
	if !partitions.Usable() {
		return nil
	}

	leaderless := FaultyPartitions(f, IsLeaderless)
	signs := partitionSign(f, diagnose.SignLeaderless, diagnose.ActNow, partitions.Leaderless, leaderless)

	if lagging := LaggingPartitions(f); len(lagging) > 0 {
		urgency := LaggingUrgency(f, lagging)
		signs = append(signs, partitionSign(f, diagnose.SignUnderReplicated, urgency, len(lagging), lagging)...)
	}

	if offline := OfflineBrokers(f); len(offline) > 0 {
		affected := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
			return !IsLeaderless(p) && HasOfflineReplica(f, p)
		})

		urgency := OfflineUrgency(f, offline)
		count := CountOfflineCost(f).UnderReplicated
		signs = append(signs, partitionSign(f, diagnose.SignUnderReplicated, urgency, count, affected)...)
	}

	return signs
}

// partitionSign is the sign of a number of partitions, of which the evidence may list only some. There is none for 0.
func partitionSign(
	f *facts.Facts, kind diagnose.SignKind, urgency diagnose.Urgency, count int, listed []diagnose.FaultyPartition,
) []diagnose.Sign {
	signs := countSign(kind, urgency, count)
	if len(signs) > 0 && len(listed) > 0 {
		signs[0].Partition = listed[0].TopicPartition
		signs[0].Since = f.Evidence.Basics.Partitions.Since
	}

	return signs
}

// LaggingPartitions have replicas out of the ISR whose broker is online.
func LaggingPartitions(f *facts.Facts) []diagnose.FaultyPartition {
	return FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
		if IsLeaderless(p) || HasOfflineReplica(f, p) {
			return false
		}

		return len(OutOfSync(p)) > 0 || IsUnderMinISR(p)
	})
}

// LaggingUrgency is that of the worst partition. A reassignment lags by design, and so does a broker that has just
// started.
func LaggingUrgency(f *facts.Facts, lagging []diagnose.FaultyPartition) diagnose.Urgency {
	urgency := diagnose.CanWait

	for _, p := range lagging {
		switch {
		case IsUnderMinISR(p), !p.Moving && HasOneReplicaLeft(p):
			return diagnose.ActNow
		case !p.Moving && !isCatchingUp(f, p):
			urgency = diagnose.Today
		}
	}

	return urgency
}

// isCatchingUp reports whether all of a partition's lagging replicas are on brokers that have only just come back.
func isCatchingUp(f *facts.Facts, p diagnose.FaultyPartition) bool {
	hadTime := func(id int32) bool { return f.At().Sub(findReturnOf(f, id)) >= RestartTime }
	return !slices.ContainsFunc(OutOfSync(p), hadTime)
}

// findReturnOf returns when a broker last started or came back into the cluster, zero if neither was seen.
func findReturnOf(f *facts.Facts, id int32) (last time.Time) {
	if broker := f.Broker(id); broker != nil && len(broker.Scrapes.Starts) > 1 { // the first may be its very first start
		last = broker.Start
	}

	for _, returns := range f.Evidence.Basics.Returns {
		if returns.Broker == id && len(returns.At) > 0 {
			last = timeline.Later(last, returns.At[len(returns.At)-1])
		}
	}

	return last
}

// HasOneReplicaLeft says that the ISR has shrunk from three or more to the leader.
func HasOneReplicaLeft(p diagnose.FaultyPartition) bool {
	return len(p.InSync) <= 1 && len(p.Replicas) >= 3
}

// CountOfflineCost narrows the counts of faulty partitions to those that offline brokers account for.
func CountOfflineCost(f *facts.Facts) diagnose.Partitions {
	cost := f.Evidence.Basics.Partitions
	cost.Leaderless = countDueToOffline(f, cost.Leaderless, IsLeaderless)
	cost.BelowMin = countDueToOffline(f, cost.BelowMin, IsUnderMinISR)
	cost.UnderReplicated = countDueToOffline(f, cost.UnderReplicated, isUnderReplicated)

	return cost
}

// countDueToOffline counts the partitions with a fault that is due to offline brokers: their total, less those that are
// known to have another reason.
func countDueToOffline(f *facts.Facts, total int, hasFault func(diagnose.FaultyPartition) bool) int {
	otherReason := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
		return hasFault(p) && !HasOfflineReplica(f, p)
	})

	return max(0, total-len(otherReason))
}

// FaultyPartitions picks the partitions that stand out and fit.
func FaultyPartitions(f *facts.Facts, fits func(p diagnose.FaultyPartition) bool) []diagnose.FaultyPartition {
	var picked []diagnose.FaultyPartition
	for _, p := range f.Evidence.Basics.Partitions.Faulty {
		if fits(p) {
			picked = append(picked, p)
		}
	}

	return picked
}

// IsLeaderless says that the partition can be neither read nor written.
func IsLeaderless(p diagnose.FaultyPartition) bool { return p.Leader < 0 }

func isUnderReplicated(p diagnose.FaultyPartition) bool {
	return !IsLeaderless(p) && len(OutOfSync(p)) > 0
}

// IsUnderMinISR says that writes with acks=all are refused. A topic with fewer copies than
// min.insync.replicas needs only those that it has (measured on 3.9.2 and 4.4.0).
func IsUnderMinISR(p diagnose.FaultyPartition) bool {
	return !IsLeaderless(p) && len(p.InSync) < min(p.MinInSync, len(p.Replicas))
}

// OutOfSync are the brokers whose copy is not in sync.
func OutOfSync(p diagnose.FaultyPartition) []int32 {
	return slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return slices.Contains(p.InSync, id) })
}

// HasOfflineReplica says that a copy is missing because its broker is away. Without a leader
// the last copy in sync may be the one that is away (seen on 3.9.2).
func HasOfflineReplica(f *facts.Facts, p diagnose.FaultyPartition) bool {
	isOffline := func(id int32) bool { return IsOffline(f, id) }

	if IsLeaderless(p) {
		return slices.ContainsFunc(p.Replicas, isOffline)
	}

	return slices.ContainsFunc(OutOfSync(p), isOffline)
}
