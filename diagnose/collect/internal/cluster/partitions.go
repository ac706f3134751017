package cluster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func SortPartitions(ps []diagnose.TopicPartition) { slices.SortFunc(ps, ComparePartitions) }

func ComparePartitions(a, b diagnose.TopicPartition) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}
