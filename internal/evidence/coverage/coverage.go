// Package coverage accounts for what the watcher sees. Every group and broker is judged lately, ignored on purpose, or
// unseen for a reason.
package coverage

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Reason is why something is unseen. The set is closed.
type Reason string

// The reasons.
const (
	// Login says that a broker refuses the password, token or client certificate, Credentials that the bot can't load them.
	Login       Reason = "login"
	Credentials Reason = "credentials"
	Unreachable Reason = "unreachable"
	Timeout     Reason = "timeout"
	// Failed is any other error, most often of a coordinator that is moving or loading.
	Failed Reason = "failed"
	// Partitions says that some of a group's partitions could not be read.
	Partitions Reason = "partitions"
	// Behind says that a sample or a diagnosis is overdue.
	Behind      Reason = "behind"
	Forbidden   Reason = "forbidden"
	Unsupported Reason = "unsupported"
	OverLimit   Reason = "over-limit"
	// New is a group whose lag has yet to be read.
	New Reason = "new"
)

// Reasons are all of them, in the order in which they are told.
var Reasons = []Reason{Login, Credentials, Unreachable, Timeout, Failed, Partitions, Behind, Forbidden, Unsupported, OverLimit, New}

// ReasonOf is the reason for a request that failed with this status.
func ReasonOf(s diagnose.Status) Reason {
	switch s {
	case diagnose.StatusUnreachable:
		return Unreachable
	case diagnose.StatusTimeout:
		return Timeout
	case diagnose.StatusForbidden:
		return Forbidden
	case diagnose.StatusUnsupported:
		return Unsupported
	default:
		return Failed
	}
}

// IsPermanent reports whether only another ACL, service or configuration would end it.
func (r Reason) IsPermanent() bool { return r == Forbidden || r == Unsupported || r == OverLimit }

// LostAfter is how long a group that was judged may be unseen before people are told. A coordinator moves in less.
const LostAfter = 3 * time.Minute

// Gap is one group or broker that is unseen.
type Gap struct {
	// Name is empty for a group that the watcher has no place for.
	Name   string
	Reason Reason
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
	Unseen          []Gap
}

// Count counts those that are unseen for a reason.
func (c Census) Count(r Reason) (n int) {
	for _, g := range c.Unseen {
		if g.Reason == r {
			n++
		}
	}
	return n
}

// Cluster is the coverage of one cluster at a moment.
type Cluster struct {
	At              time.Time
	Groups, Brokers Census
	// Connect has a reason while Kafka Connect is configured and doesn't answer.
	Connect Gap
}

// HasLostConnect reports whether Connect has been unseen for [LostAfter].
func (c Cluster) HasLostConnect() bool {
	return c.Connect.Reason != "" && c.At.Sub(c.Connect.Since) >= LostAfter
}

// IsWhole reports whether the cluster has answered, and nothing in it is unseen.
func (c Cluster) IsWhole() bool {
	return c.Brokers.Judged > 0 && len(c.Brokers.Unseen)+len(c.Groups.Unseen) == 0 && c.Connect.Reason == ""
}

// HasPassingGaps reports whether something is unseen for a reason that may pass by itself.
func (c Cluster) HasPassingGaps() bool {
	return slices.ContainsFunc(slices.Concat(c.Groups.Unseen, c.Brokers.Unseen), func(g Gap) bool { return !g.Reason.IsPermanent() && g.Reason != New })
}

// ListLost lists the groups that have been unseen for [LostAfter]. What a service doesn't tell is no
// loss: a share group has no lag on a partition that it has not begun.
func (c Cluster) ListLost() []Gap {
	return slices.DeleteFunc(slices.Clone(c.Groups.Unseen), func(g Gap) bool {
		return g.Since.IsZero() || g.Reason == Unsupported || c.At.Sub(g.Since) < LostAfter
	})
}

// CountUnexplained counts the lost groups that no other report accounts for.
func (c Cluster) CountUnexplained() int {
	return len(slices.DeleteFunc(c.ListLost(), func(g Gap) bool { return g.Explained }))
}

// IsMostlyLost reports whether those are more than half of the groups that aren't ignored. A group doesn't count while its
// samples, or its other partitions, would show an outage: one deploy makes many suspects, and one broker leads some of nearly every group's.
func (c Cluster) IsMostlyLost() bool {
	whole := slices.DeleteFunc(c.ListLost(), func(g Gap) bool { return g.Explained || g.Sampled })
	return 2*len(whole) > c.Groups.Judged+len(c.Groups.Unseen)
}
