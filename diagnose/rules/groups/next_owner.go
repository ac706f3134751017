package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// nextOwner is the member that holds an evicted one's stuck records now.
type nextOwner struct {
	diagnose.RecordMember
	// joined is when it was first listed.
	joined time.Time
	// isNew says that it has had no time for a commit, so it isn't known to be stuck.
	isNew bool
}

// findNextOwner returns the owner of a partition that is stuck, or has stalled again. One that is stuck goes before one that is new.
func (p loop) findNextOwner() (owner nextOwner, found bool) {
	if !p.ongoing {
		return owner, false
	}
	s := p.lastLoss().history
	if len(s.listings) == 0 || p.lastLoss().timeSinceDrop() < firstCommitDelay && !s.hasStoppedAsWhole() {
		return owner, false
	}
	stall, stalled := s.findSign(diagnose.SignStalled)
	again := slices.DeleteFunc(slices.Clone(s.group.Progress.Partitions), func(x diagnose.PartitionProgress) bool { return !stalled || x.TopicPartition != stall.Partition })
	for _, x := range slices.Concat(p.stuck, again) {
		if m, listed := s.listings[len(s.listings)-1].members[x.Owner]; listed && (!found || owner.isNew) {
			joined := s.listings[slices.IndexFunc(s.listings, func(l listing) bool { return l.has(x.Owner) })].from
			owner, found = nextOwner{m, joined, s.facts.At().Sub(joined) < firstCommitDelay}, true
		}
	}
	return owner, found
}

// tellNextOwner says how the records' next owner fares. While they are stuck, "is back" would read as a recovery.
func (p loop) tellNextOwner(o *diagnose.Outcome, l *loss) {
	owner, found := p.findNextOwner()
	switch {
	case !found, !p.cause.byBatch, o.NamesOpen:
	case owner.isNew:
		o.Summary = "A consumer joined at " + say.Clock(owner.joined) + ", and has had no time to commit."
	default:
		o.Summary = "The consumer that took over is stuck too."
		if l.history.hasStoppedAsWhole() {
			cause := clause{lossScope(p.losses).formatCount(), p.cause.cause(l, 1).predicate}
			if o.Hedged {
				cause = cause.hedge()
			}
			o.Headline = l.history.title() + " is still stuck after " + cause.String()
		}
	}
}
