package cluster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SortPartitions sorts by topic, then by number.
func SortPartitions(ps []diagnose.TopicPartition) { slices.SortFunc(ps, ComparePartitions) }

// ComparePartitions orders by topic, then by number.
func ComparePartitions(a, b diagnose.TopicPartition) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}
