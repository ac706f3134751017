package diagnose

import (
	"slices"
	"time"
)

// This file accounts for what the watcher sees. Every group and broker is judged lately, ignored on purpose, or
// unseen for a reason.

// GapReason is why something is unseen. The set is closed.
type GapReason string

// The reasons.
const (
	// GapLogin says that a broker refuses the password, token or client certificate, GapCredentials that the bot can't load them.
	GapLogin       GapReason = "login"
	GapCredentials GapReason = "credentials"
	GapUnreachable GapReason = "unreachable"
	GapTimeout     GapReason = "timeout"
	// GapFailed is any other error, most often of a coordinator that is moving or loading.
	GapFailed GapReason = "failed"
	// GapPartitions says that some of a group's partitions could not be read.
	GapPartitions GapReason = "partitions"
	// GapBehind says that a sample or a diagnosis is overdue.
	GapBehind      GapReason = "behind"
	GapForbidden   GapReason = "forbidden"
	GapUnsupported GapReason = "unsupported"
	GapOverLimit   GapReason = "over-limit"
	// GapNew is a group whose lag has yet to be read.
	GapNew GapReason = "new"
)

// GapReasons are all of them, in the order in which they are told.
var GapReasons = []GapReason{GapLogin, GapCredentials, GapUnreachable, GapTimeout, GapFailed, GapPartitions, GapBehind, GapForbidden, GapUnsupported, GapOverLimit, GapNew}

// GapReasonOf is the reason for a request that failed with this status.
func GapReasonOf(s Status) GapReason {
	switch s {
	case StatusUnreachable:
		return GapUnreachable
	case StatusTimeout:
		return GapTimeout
	case StatusForbidden:
		return GapForbidden
	case StatusUnsupported:
		return GapUnsupported
	default:
		return GapFailed
	}
}

// IsPermanent reports whether only another ACL, service or configuration would end it.
func (r GapReason) IsPermanent() bool {
	return r == GapForbidden || r == GapUnsupported || r == GapOverLimit
}

// CoverageLostAfter is how long a group that was judged may be unseen before people are told. A coordinator moves in less.
const CoverageLostAfter = 3 * time.Minute

// CoverageGap is one group or broker that is unseen.
type CoverageGap struct {
	// Name is empty for a group that the watcher has no place for.
	Name   string
	Reason GapReason
	// Since is when it was last judged, or else first listed. It is zero where an ACL or the service has always hidden it.
	Since time.Time
	// Explained says that an outage of brokers, which is reported itself, accounts for it.
	Explained bool
	// Sampled says that samples would still show its outage: only its diagnosis is missing, or only some of its partitions.
	Sampled bool
	// ServesOthers says of a broker that consumers go on reading from it.
	ServesOthers bool
}

// Census is the state of all groups, or of all brokers.
type Census struct {
	Judged, Ignored int
	Unseen          []CoverageGap
}

// Count counts those that are unseen for a reason.
func (c Census) Count(r GapReason) (n int) {
	for _, g := range c.Unseen {
		if g.Reason == r {
			n++
		}
	}
	return n
}

// Coverage is the coverage of one cluster at a moment.
type Coverage struct {
	At              time.Time
	Groups, Brokers Census
	// Connect has a reason while Kafka Connect is configured and doesn't answer.
	Connect CoverageGap
}

// HasLostConnect reports whether Connect has been unseen for [CoverageLostAfter].
func (c Coverage) HasLostConnect() bool {
	return c.Connect.Reason != "" && c.At.Sub(c.Connect.Since) >= CoverageLostAfter
}

// IsWhole reports whether the cluster has answered, and nothing in it is unseen.
func (c Coverage) IsWhole() bool {
	return c.Brokers.Judged > 0 && len(c.Brokers.Unseen)+len(c.Groups.Unseen) == 0 && c.Connect.Reason == ""
}

// HasPassingGaps reports whether something is unseen for a reason that may pass by itself.
func (c Coverage) HasPassingGaps() bool {
	return slices.ContainsFunc(slices.Concat(c.Groups.Unseen, c.Brokers.Unseen), func(g CoverageGap) bool { return !g.Reason.IsPermanent() && g.Reason != GapNew })
}

// ListLost lists the groups that have been unseen for [CoverageLostAfter]. What a service doesn't tell is no
// loss: a share group has no lag on a partition that it has not begun.
func (c Coverage) ListLost() []CoverageGap {
	return slices.DeleteFunc(slices.Clone(c.Groups.Unseen), func(g CoverageGap) bool {
		return g.Since.IsZero() || g.Reason == GapUnsupported || c.At.Sub(g.Since) < CoverageLostAfter
	})
}

// CountUnexplained counts the lost groups that no other report accounts for.
func (c Coverage) CountUnexplained() int {
	return len(slices.DeleteFunc(c.ListLost(), func(g CoverageGap) bool { return g.Explained }))
}

// IsMostlyLost reports whether those are more than half of the groups that aren't ignored. A group doesn't count while its
// samples, or its other partitions, would show an outage: one deploy makes many suspects, and one broker leads some of nearly every group's.
func (c Coverage) IsMostlyLost() bool {
	whole := slices.DeleteFunc(c.ListLost(), func(g CoverageGap) bool { return g.Explained || g.Sampled })
	return 2*len(whole) > c.Groups.Judged+len(c.Groups.Unseen)
}
