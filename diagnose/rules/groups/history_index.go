package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A group may lose thousands of members. So a question about one loss never goes through all members, partitions or
// losses: it looks them up in an index, which is made on first use.

// lazy is a value that is worked out once.
type lazy[V any] struct{ value *V }

func (l *lazy[V]) get(compute func() V) V {
	if l.value == nil {
		l.value = new(compute())
	}

	return *l.value
}

// lazyMap has values that are worked out once for each key.
type lazyMap[K comparable, V any] map[K]V

func (m *lazyMap[K, V]) get(key K, compute func() V) V {
	if *m == nil {
		*m = lazyMap[K, V]{}
	}

	value, known := (*m)[key]
	if !known {
		value = compute()
		(*m)[key] = value
	}

	return value
}

// groupCache holds values that are worked out once from a group's evidence. They don't depend on the causes of its
// losses, so they stay valid for the whole check.
type groupCache struct {
	hosts    lazy[hostIndex]
	progress lazy[progressIndex]
	role     lazy[timeline.Role]
	runs     lazy[[]timeline.Run]
	kind     lazy[clients.ReaderProfile]
	outages  lazy[[]diagnose.GroupOutage]
	logIndex lazy[logIndex]

	answerTimes    lazy[[]time.Time]
	clientArrivals lazy[map[string][]time.Time]

	// These four maps are keyed by the index of a listing.
	members, newcomers lazyMap[int, map[clientKey][]string]
	sizeBeforeScaleUp  lazyMap[int, int]
	joinedHosts        lazyMap[int, map[string]bool]

	joinedByRecord lazyMap[int, map[clientKey]bool]
	waitedAt       lazyMap[time.Time, bool]
	logOrigins     lazyMap[string, logOrigin]
}

// clientKey identifies a consumer across its member ids: by its group.instance.id, or by its client id if it has none.
// Only keyOfClientOnHost sets host.
type clientKey struct{ instance, clientID, host string }

func keyOfClient(member diagnose.RecordMember) clientKey {
	if member.InstanceID != "" {
		return clientKey{instance: member.InstanceID}
	}

	return clientKey{clientID: member.ClientID}
}

func keyOfClientOnHost(member diagnose.RecordMember) clientKey {
	key := keyOfClient(member)
	key.host = member.Host

	return key
}

func groupByClient(listed listing, ids []string) map[clientKey][]string {
	byClient := map[clientKey][]string{}
	for _, id := range ids {
		key := keyOfClient(listed.Member(id))
		byClient[key] = append(byClient[key], id)
	}

	return byClient
}

// listMembersOf returns the member ids that one client, known by its group.instance.id or else its client id, has in
// the group's member list with index i. Callers use it to see whether a lost consumer is back under a new member id.
func (s *groupHistory) listMembersOf(client clientKey, i int) []string {
	index := func() map[clientKey][]string { return groupByClient(s.listings[i], s.listings[i].IDs) }

	return s.cache.members.get(i, index)[client]
}

// findNewcomerLike returns the id of a member that first appears in member list i and has the lost member's instance id
// or client id, or "". Several pods may share a client id. So a newcomer doesn't count if it is on another host that
// the group already had, because it is then that host's own consumer coming back.
func (s *groupHistory) findNewcomerLike(l *loss, i int) string {
	index := func() map[clientKey][]string { return groupByClient(s.listings[i], s.newMembers[i]) }

	for _, id := range s.cache.newcomers.get(i, index)[keyOfClient(l.member)] {
		host := s.listings[i].Member(id).Host
		isOtherPod := !l.isStatic() && host != l.member.Host && s.hadHostBy(host, i)

		if id != l.member.ID && !isOtherPod {
			return id
		}
	}

	return ""
}

// hasJoinedIn reports whether a member with the same client id and host as the given one is new in the group's
// membership record with that index, among those read from __consumer_offsets. That is how an evicted consumer is
// recognised when it rejoins under a new member id.
func (s *groupHistory) hasJoinedIn(record int, member diagnose.RecordMember) bool {
	joined := s.cache.joinedByRecord.get(record, func() map[clientKey]bool {
		clients := map[clientKey]bool{}
		for _, newcomer := range s.compareRecords(record).joined {
			clients[keyOfClientOnHost(newcomer)] = true
		}

		return clients
	})

	return joined[keyOfClientOnHost(member)]
}

// hostIndex says when each host appears in the group's member lists. firstListing has the index of a host's first list,
// and newIn has the hosts that are new in each list.
type hostIndex struct {
	firstListing map[string]int
	newIn        map[int][]string
	// lastListing has the index of the last list with a member on the host. lastJoin has that of the last list in which
	// a member from the host is new.
	lastListing, lastJoin map[string]int
}

func (s *groupHistory) indexHosts() hostIndex {
	return s.cache.hosts.get(func() hostIndex {
		hosts := hostIndex{
			firstListing: map[string]int{},
			newIn:        map[int][]string{},
			lastListing:  map[string]int{},
			lastJoin:     map[string]int{},
		}

		for i, ids := range s.newMembers {
			for _, id := range ids {
				hosts.lastJoin[s.listings[i].Member(id).Host] = i
			}
		}

		for i, listed := range s.listings {
			for _, member := range listed.Members {
				hosts.lastListing[member.Host] = i

				if _, isKnown := hosts.firstListing[member.Host]; !isKnown {
					hosts.firstListing[member.Host] = i
					hosts.newIn[i] = append(hosts.newIn[i], member.Host)
				}
			}
		}

		return hosts
	})
}

// progressIndex finds the group's partitions by name or by their owner's member id. Its values are indexes into
// Progress.Partitions.
type progressIndex struct {
	byPartition map[diagnose.TopicPartition]int
	byOwner     map[string][]int
}

func (s *groupHistory) indexProgress() progressIndex {
	return s.cache.progress.get(func() progressIndex {
		index := progressIndex{byPartition: map[diagnose.TopicPartition]int{}, byOwner: map[string][]int{}}
		for i, partition := range s.group.Progress.Partitions {
			index.byPartition[partition.TopicPartition] = i
			index.byOwner[partition.Owner] = append(index.byOwner[partition.Owner], i)
		}

		return index
	})
}

// listHeldProgress returns the committed offset and the lag of each partition that the member held, as far as the
// evidence has them.
func (l *loss) listHeldProgress() []diagnose.PartitionProgress {
	return l.history.listProgressOf(l.member)
}

func (s *groupHistory) listProgressOf(member diagnose.RecordMember) (held []diagnose.PartitionProgress) {
	for _, partition := range member.Partitions {
		if i, isListed := s.indexProgress().byPartition[partition]; isListed {
			held = append(held, s.group.Progress.Partitions[i])
		}
	}

	return held
}

// readerKind tells what kind of software consumes in this group, such as Kafka Streams or Kafka Connect.
func (s *groupHistory) readerKind() clients.ReaderProfile {
	return s.cache.kind.get(func() clients.ReaderProfile { return clients.ProfileReader(s.group) })
}

// lossCache holds values that are worked out from a group's losses. It is emptied after each stage that changes the
// losses or their causes.
type lossCache struct {
	window, earlier lazy[lossIndex]
	atCoordinator   lazy[coordinatorLosses]
	repeated        lazy[repeatedEvictions]
	syncedAsLeader  lazy[[]*loss]
	crashSites      lazy[[]crashSite]
	lostAtRecord    lazy[map[unreadRecord][]*loss]
	logsHeldBack    lazy[bool]
	byHost          lazy[map[string][]*loss]
	stalledClients  lazy[map[clientKey]bool]
	departures      lazy[eviction.Departures]
	revised         lazy[[]diagnose.EarlierLoss]
}

// lossIndex finds the losses of a list by member id, so that a large group needn't be searched for each loss. Its maps
// hold ascending indexes into the field losses. It is of no use for losses that only a log shows, since those may lack
// ids.
type lossIndex struct {
	losses []*loss
	// byID is keyed by the lost member's id. byNextID is keyed by the ids under which its client came back or was
	// succeeded.
	byID, byNextID map[string][]int
}

func newLossIndex(losses []*loss) lossIndex {
	index := lossIndex{losses: losses, byID: map[string][]int{}, byNextID: map[string][]int{}}

	for i, l := range losses {
		index.byID[l.member.ID] = append(index.byID[l.member.ID], i)
		for _, id := range l.listNextIDs() {
			index.byNextID[id] = append(index.byNextID[id], i)
		}
	}

	return index
}

// listNextIDs returns the member ids under which the lost member's consumer may have continued. One is the id under
// which it rejoined after the drop, and the other that of a new process which joined before the drop.
func (l *loss) listNextIDs() (ids []string) {
	if l.rejoin != nil {
		ids = append(ids, l.rejoin.id)
	}
	if l.successor != "" {
		ids = append(ids, l.successor)
	}

	return slices.Compact(ids)
}

// listAdjacent returns the losses that may directly precede or follow l for the same consumer, oldest first. A consumer
// that is evicted as member A and rejoins as B makes the losses of A and B adjacent.
func (x lossIndex) listAdjacent(l *loss) (adjacent []*loss) {
	found := slices.Clone(x.byNextID[l.member.ID])
	for _, id := range l.listNextIDs() {
		found = append(found, x.byID[id]...)
	}

	slices.Sort(found)
	for _, i := range slices.Compact(found) {
		adjacent = append(adjacent, x.losses[i])
	}

	return adjacent
}

// listAdjacentLosses returns the losses that may be the same consumer's previous or next one, within the period that
// the diagnosis covers. For example, if a consumer is evicted as member A, rejoins as member B and is evicted again,
// the losses of A and B are adjacent. These are only candidates, which [loss.rejoinedAs] confirms.
func (l *loss) listAdjacentLosses() []*loss {
	past := l.history

	return past.lossCache.window.get(func() lossIndex { return newLossIndex(past.losses) }).listAdjacent(l)
}

// listAdjacentEarlier returns the losses from before the diagnosed time window that may be this same consumer's
// previous or next loss. Callers use them to recognise a consumer that is evicted again and again.
// [loss.listAdjacentLosses] does the same for the losses within the window.
func (l *loss) listAdjacentEarlier() []*loss {
	past := l.history

	return past.lossCache.earlier.get(func() lossIndex { return newLossIndex(past.earlier) }).listAdjacent(l)
}

// indexByPartition maps each partition to the lost members that held it, as ascending indexes into losses.
func indexByPartition(losses []*loss) map[diagnose.TopicPartition][]int {
	holders := map[diagnose.TopicPartition][]int{}
	for i, l := range losses {
		for _, partition := range l.member.Partitions {
			holders[partition] = append(holders[partition], i)
		}
	}

	return holders
}
