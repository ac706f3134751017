package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func measureReplicas(f *facts.Facts) []diagnose.Sign {
	p := f.Evidence.Basics.Partitions
	if !p.Usable() {
		return nil
	}

	out := partitionSign(f, diagnose.SignLeaderless, diagnose.ActNow, p.Leaderless, FaultyPartitions(f, IsLeaderless))
	if lagging := LaggingPartitions(f); len(lagging) > 0 {
		out = append(out, partitionSign(f, diagnose.SignUnderReplicated, LaggingUrgency(lagging), len(lagging), lagging)...)
	}

	if offline := OfflineBrokers(f); len(offline) > 0 {
		hit := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool { return !IsLeaderless(p) && HasOfflineReplica(f, p) })
		out = append(out, partitionSign(f, diagnose.SignUnderReplicated, OfflineUrgency(f, offline), CountOfflineCost(f).UnderReplicated, hit)...)
	}

	return out
}

// partitionSign counts n partitions, of which the evidence may list only some.
func partitionSign(f *facts.Facts, kind diagnose.SignKind, urgency diagnose.Urgency, n int, listed []diagnose.FaultyPartition) []diagnose.Sign {
	out := countSign(kind, urgency, n)
	if len(out) > 0 && len(listed) > 0 {
		out[0].Partition, out[0].Since = listed[0].TopicPartition, f.Evidence.Basics.Partitions.Since
	}
	return out
}

// LaggingPartitions have replicas out of the ISR whose broker is online.
func LaggingPartitions(f *facts.Facts) []diagnose.FaultyPartition {
	return FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
		return !IsLeaderless(p) && !HasOfflineReplica(f, p) && (len(OutOfSync(p)) > 0 || IsUnderMinISR(p))
	})
}

// LaggingUrgency is that of the worst partition. A reassignment lags by design.
func LaggingUrgency(lagging []diagnose.FaultyPartition) diagnose.Urgency {
	urgency := diagnose.CanWait
	for _, p := range lagging {
		switch {
		case IsUnderMinISR(p), !p.Moving && HasOneReplicaLeft(p):
			return diagnose.ActNow
		case !p.Moving:
			urgency = diagnose.Today
		}
	}

	return urgency
}

// HasOneReplicaLeft says that the ISR has shrunk from three or more to the leader.
func HasOneReplicaLeft(p diagnose.FaultyPartition) bool {
	return len(p.InSync) <= 1 && len(p.Replicas) >= 3
}

// CountOfflineCost narrows the counts of faulty partitions to those that offline brokers account for.
func CountOfflineCost(f *facts.Facts) diagnose.Partitions {
	parts := f.Evidence.Basics.Partitions
	parts.Leaderless = dueToAbsent(f, parts.Leaderless, IsLeaderless)
	parts.BelowMin = dueToAbsent(f, parts.BelowMin, IsUnderMinISR)
	parts.UnderReplicated = dueToAbsent(f, parts.UnderReplicated, func(p diagnose.FaultyPartition) bool { return !IsLeaderless(p) && len(OutOfSync(p)) > 0 })
	return parts
}

// FaultyPartitions picks the partitions that stand out and fit.
func FaultyPartitions(f *facts.Facts, fits func(p diagnose.FaultyPartition) bool) []diagnose.FaultyPartition {
	var out []diagnose.FaultyPartition
	for _, p := range f.Evidence.Basics.Partitions.Faulty {
		if fits(p) {
			out = append(out, p)
		}
	}
	return out
}

// IsLeaderless says that the partition can be neither read nor written.
func IsLeaderless(p diagnose.FaultyPartition) bool { return p.Leader < 0 }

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
	if IsLeaderless(p) {
		return slices.ContainsFunc(p.Replicas, func(a0 int32) bool { return IsOffline(f, a0) })
	}
	return slices.ContainsFunc(OutOfSync(p), func(a0 int32) bool { return IsOffline(f, a0) })
}

// dueToAbsent counts what is due to brokers that are away: all of a kind, less those
// that are known to have another reason.
func dueToAbsent(f *facts.Facts, all int, kind func(diagnose.FaultyPartition) bool) int {
	own := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool { return kind(p) && !HasOfflineReplica(f, p) })
	return max(0, all-len(own))
}
