package readkafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// allowedKeys are the requests that may reach a broker: those that log in, and those that read.
var allowedKeys = []kmsg.Key{
	kmsg.ApiVersions,
	kmsg.SASLHandshake,
	kmsg.SASLAuthenticate,

	kmsg.Metadata,
	kmsg.Fetch,
	kmsg.ListOffsets,
	kmsg.DescribeConfigs,
	kmsg.DescribeACLs,
	kmsg.DescribeClientQuotas,
	kmsg.DescribeLogDirs,
	kmsg.DescribeQuorum,
	kmsg.ListPartitionReassignments,

	kmsg.DescribeProducers,
	kmsg.ListTransactions,
	kmsg.DescribeTransactions,

	kmsg.FindCoordinator, // only for groups that exist: see admin_groups.go
	kmsg.ListGroups,
	kmsg.DescribeGroups,
	kmsg.ConsumerGroupDescribe,
	kmsg.ShareGroupDescribe,
	kmsg.StreamsGroupDescribe,
	kmsg.OffsetFetch,
	kmsg.DescribeShareGroupOffsets,
}

// listAllowedVersions returns franz-go's versions of the allowed keys. A client that knows only these fails every
// other request before it is written, also one that kadm or franz-go sends by itself.
func listAllowedVersions() *kversion.Versions {
	allowed := new(kversion.Versions)
	kversion.Stable().EachMaxKeyVersion(func(key, version int16) {
		if slices.Contains(allowedKeys, kmsg.Key(key)) {
			allowed.SetMaxKeyVersion(key, version)
		}
	})
	return allowed
}
