package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// findRejoins sets each lost member's rejoin and successor.
func (s *groupHistory) findRejoins() {
	taken := map[string]bool{} // new member ids that are somebody's return already

	for _, l := range slices.Concat(s.losses, s.earlier) {
		if l.successor == "" {
			l.successor = s.findSuccessor(l)
		}
		if l.rejoin != nil {
			continue
		}

		l.rejoin = s.findRejoin(l, taken)
		if l.rejoin != nil {
			taken[l.rejoin.id] = true
		}
	}
}

// findRejoin finds the first new member after the drop that is the same client:
// the same instance id, or else the same client id. Where all members share a client
// id, each new one counts once.
func (s *groupHistory) findRejoin(l *loss, taken map[string]bool) *rejoin {
	first := l.dropListing
	if first < 0 { // only the watcher saw the loss, so its time gives the listing
		first = slices.IndexFunc(s.listings, func(listed listing) bool { return !listed.From.Before(l.droppedAfter) })
	}
	if first < 0 {
		return nil
	}

	for i := first; i < len(s.listings); i++ {
		listed := s.listings[i]

		for _, id := range s.newMembers[i] {
			if taken[id] || id == l.member.ID {
				continue
			}

			newcomer := listed.Member(id)
			if !sameClient(l.member, newcomer) {
				continue
			}

			// Pods may share a client id. A newcomer on a host that the group had before is that pod's return.
			isElsewhere := newcomer.Host != l.member.Host
			if !l.isStatic() && isElsewhere && s.hadHostBy(newcomer.Host, i) {
				continue
			}

			return &rejoin{
				at:         facts.Latest(listed.From, l.droppedBy),
				id:         id,
				path:       listed.Path,
				reading:    listed.Reading,
				elsewhere:  isElsewhere,
				sameRecord: listed.Record >= 0 && listed.Record == l.record,
			}
		}
	}

	return nil
}

// hadHostBy reports whether a listing before the one with index end had a member on the host.
func (s *groupHistory) hadHostBy(host string, end int) bool {
	return slices.ContainsFunc(s.listings[:end], func(listed listing) bool { return listed.HasHost(host) })
}

// sameClient reports whether two members have the same instance id or, without one, the same client id.
func sameClient(a, b diagnose.RecordMember) bool {
	if a.InstanceID != "" || b.InstanceID != "" {
		return a.InstanceID == b.InstanceID
	}
	return a.ClientID == b.ClientID
}

// findSuccessor returns the id of a new member of the same client that was listed together with this one shortly
// before its drop.
func (s *groupHistory) findSuccessor(l *loss) string {
	if l.lastListing < 0 {
		return ""
	}

	for i := 1; i <= l.lastListing; i++ {
		listed := s.listings[i]
		if !listed.Has(l.member.ID) || listed.From.Before(l.droppedBy.Add(-successorSpan(l))) {
			continue
		}

		for _, id := range s.newMembers[i] {
			if id != l.member.ID && sameClient(l.member, listed.Member(id)) {
				return id
			}
		}
	}

	return ""
}

// successorSpan is how long before the drop a successor can have come: the session
// timeout that had to run out, and the others' rejoin.
func successorSpan(l *loss) time.Duration {
	if l.sessionTimeout() == 0 {
		return time.Minute
	}
	return 2 * l.sessionTimeout()
}

func (l *loss) isBackOnItsHost() bool { return l.rejoin != nil && !l.rejoin.elsewhere }
