package cluster

import (
	"github.com/cespare/xxhash/v2"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// OffsetsTopic is where coordinators write what groups do.
const OffsetsTopic = "__consumer_offsets"

// No request says which partition of the offsets topic holds a group. It follows from a hash,
// and other implementations of the protocol have their own.

// FindOffsetsPartition finds a group's partition and its leader.
func FindOffsetsPartition(topo *Topology, group string) (partition, leader int32, ok bool) {
	info := topo.Topics[OffsetsTopic]
	if info == nil || len(info.Partitions) == 0 {
		return -1, -1, false
	}

	n := int32(len(info.Partitions))
	if partition = offsets.Partition(group, n); IsRedpanda(topo.ClusterID) {
		partition = jumpHash(xxhash.Sum64String(group), n)
	}

	leader = info.Partitions[partition].Leader
	return partition, leader, leader >= 0
}

// jumpHash is the jump consistent hash of Lamping and Veach (arXiv:1406.2294).
func jumpHash(key uint64, buckets int32) int32 {
	const multiplier = 2862933555777941757
	var bucket int64
	for next := int64(0); next < int64(buckets); {
		bucket = next
		key = key*multiplier + 1
		next = int64(float64(bucket+1) * (float64(1<<31) / float64(key>>33+1)))
	}

	return int32(bucket)
}
