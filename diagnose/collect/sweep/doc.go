// Package sweep reads the groups of a cluster from their coordinators: members, committed offsets and lag.
//
// A sweep takes a number of requests that does not depend on the number of groups: to each broker one each of
// ListGroups, DescribeGroups, ConsumerGroupDescribe, OffsetFetch and ListOffsets, and one Metadata. The broker that
// lists a group is its coordinator, so nobody has to be asked for it. The end offsets come after the commits, so that
// lag is never negative by order of reading.
//
// The group that a diagnosis is about is read through kadm (kadm.go), and all others with raw requests (raw.go).
// Both ways end in the same description and offsets, of which one piece of code makes a [Group]. No type of kadm or
// kmsg leaves the package.
package sweep
