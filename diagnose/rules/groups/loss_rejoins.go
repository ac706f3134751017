package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findRejoins works out under which member id each lost consumer went on. It sets rejoin if the same client joined
// after the drop, and successor if a new process of that client joined before the drop.
func (s *groupHistory) findRejoins() {
	if len(s.losses)+len(s.earlier) == 0 {
		return
	}

	var alone, succeeded []*loss

	for _, l := range slices.Concat(s.losses, s.earlier) {
		if l.successor == "" {
			l.successor = s.findSuccessor(l)
		}

		if l.wasSucceededOnItsHost() {
			succeeded = append(succeeded, l)
		} else {
			alone = append(alone, l)
		}
	}

	// Members without a successor are matched to newcomers first. In a crash loop, each crashed member already has its
	// successor. If it also took the next newcomer as its return, none would be left for the last crash, and that
	// consumer would seem to be still gone.
	s.matchRejoins(alone)
	s.matchRejoins(succeeded)
}

// matchRejoins sets, for each of the lost members, the new member as which its consumer came back. That is the first
// member with the same instance id or client id to join after the drop. No new member is used for two losses.
func (s *groupHistory) matchRejoins(losses []*loss) {
	if len(losses) == 0 {
		return
	}

	newcomers := s.queueNewcomers()

	for _, l := range losses {
		if l.rejoin != nil {
			continue
		}

		l.rejoin = s.findRejoin(l, newcomers)
		if l.rejoin != nil {
			newcomers.taken[l.rejoin.id] = true
		}
	}
}

func (l *loss) wasSucceededOnItsHost() bool {
	return l.successor != "" && l.lastListing >= 0 && l.history.listings[l.lastListing].Member(l.successor).Host == l.member.Host
}

// findRejoin finds the lost member's return: the first member to join after the drop that has the same instance id, or
// else the same client id. It returns nil without one. Replicas share a client id, so a new member that is already
// taken as another loss's return is skipped.
func (s *groupHistory) findRejoin(l *loss, newcomers newcomerQueues) *rejoin {
	first := l.dropListing
	if first < 0 { // only the watcher saw the loss, so start at the first listing after it
		first = slices.IndexFunc(s.listings, func(listed listing) bool { return !listed.From.Before(l.droppedAfter) })
	}
	if first < 0 {
		return nil
	}

	for i := first; i < len(s.listings); i++ {
		id, found := newcomers.findFirst(l.member, i)
		if !found {
			continue
		}

		listed := s.listings[i]

		return &rejoin{
			at:         timeline.Later(listed.From, l.droppedBy),
			id:         id,
			path:       listed.Path,
			reading:    listed.Reading,
			elsewhere:  listed.Member(id).Host != l.member.Host,
			sameRecord: listed.Record >= 0 && listed.Record == l.record,
		}
	}

	return nil
}

// newcomerQueues holds the new members that may be the return of a lost member. It has their ids by member list and by
// client, and notes which ones are already matched to a loss.
type newcomerQueues struct {
	ids map[newcomerKey][]string
	// taken has the ids that are already matched to a lost member.
	taken map[string]bool
}

type newcomerKey struct {
	listing     int
	client      clientKey
	fromAnyHost bool
}

func (s *groupHistory) queueNewcomers() newcomerQueues {
	queues := newcomerQueues{ids: map[newcomerKey][]string{}, taken: map[string]bool{}}

	for i, ids := range s.newMembers {
		for _, id := range ids {
			newcomer := s.listings[i].Member(id)
			key := newcomerKey{listing: i, client: keyOfClient(newcomer), fromAnyHost: true}

			// Pods may share a client id. A newcomer on a host that the group had before is that pod's return.
			if newcomer.InstanceID == "" && s.hadHostBy(newcomer.Host, i) {
				key = newcomerKey{listing: i, client: keyOfClientOnHost(newcomer)}
			}

			queues.ids[key] = append(queues.ids[key], id)
		}
	}

	return queues
}

// findFirst returns the id of a member that first appears in member list i and may be the lost member's return, because
// it belongs to the same client. It skips members that are already matched to another loss. Of several it takes the
// lowest id.
func (q newcomerQueues) findFirst(lost diagnose.RecordMember, i int) (first string, found bool) {
	isFree := func(id string) bool { return !q.taken[id] && id != lost.ID }
	keys := []newcomerKey{
		{listing: i, client: keyOfClient(lost), fromAnyHost: true},
		{listing: i, client: keyOfClientOnHost(lost)},
	}

	for _, key := range keys {
		queue := q.ids[key]
		for len(queue) > 0 && q.taken[queue[0]] {
			queue = queue[1:]
			q.ids[key] = queue
		}

		free := slices.IndexFunc(queue, isFree)
		if free >= 0 && (!found || queue[free] < first) {
			first = queue[free]
			found = true
		}
	}

	return first, found
}

// hadHostBy reports whether a consumer on the given host was in the group earlier: in any of the group's successive
// member lists before the one with index end. Pods may share a client id. So a member that joins from such a host is
// taken for that pod coming back, and not for the successor of a member that was lost on another host.
func (s *groupHistory) hadHostBy(host string, end int) bool {
	first, isKnown := s.indexHosts().firstListing[host]

	return isKnown && first < end
}

// sameClient reports whether two members have the same instance id or, without one, the same client id.
func sameClient(a, b diagnose.RecordMember) bool {
	return keyOfClient(a) == keyOfClient(b)
}

// findSuccessor returns the id of a new member with the lost member's instance id or client id that joined shortly
// before the drop, so that both were listed together. That happens when a killed process restarts before its old
// session has expired. It returns "" without such a member.
func (s *groupHistory) findSuccessor(l *loss) string {
	if l.lastListing < 0 {
		return ""
	}

	for i := 1; i <= l.lastListing; i++ {
		listed := s.listings[i]
		if !listed.Has(l.member.ID) || listed.From.Before(l.droppedBy.Add(-successorSpan(l))) {
			continue
		}

		if id := s.findNewcomerLike(l, i); id != "" {
			return id
		}
	}

	return ""
}

// successorSpan is how long before the member's drop a new process that replaces it can have joined. It allows one
// session timeout for the old session to run out, and another for the rebalance.
func successorSpan(l *loss) time.Duration {
	if l.sessionTimeout() == 0 {
		return time.Minute
	}
	return 2 * l.sessionTimeout()
}
