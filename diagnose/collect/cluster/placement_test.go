package cluster

import (
	"math/rand/v2"
	"testing"

	"github.com/cespare/xxhash/v2"
)

// One more bucket takes its share of the keys from the others, and moves no key between them.
func TestJumpHash(t *testing.T) {
	for _, x := range []struct {
		key           uint64
		buckets, want int32
	}{{1, 1, 0}, {42, 57, 43}, {0xDEAD10CC, 666, 361}, {256, 1024, 520}} {
		if got := jumpHash(x.key, x.buckets); got != x.want {
			t.Errorf("%+v: %d", x, got)
		}
	}
	redpanda := &Topology{ClusterID: "redpanda.1", Topics: map[string]*Topic{OffsetsTopic: {Partitions: make([]Partition, 57)}}}
	if got, _, _ := FindOffsetsPartition(redpanda, "orders"); got != jumpHash(xxhash.Sum64String("orders"), 57) {
		t.Errorf("Redpanda keeps the group in another partition than %d", got)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		key, n := random.Uint64(), 1+random.Int32N(100)
		if was, is := jumpHash(key, n), jumpHash(key, n+1); was >= n || is != was && is != n {
			t.Fatalf("key %d is in bucket %d of %d, and in %d with one more", key, was, n, is)
		}
	}
}
