package sweep

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// A Kafka 4 broker that fails to load a partition of __consumer_offsets still leads it. It answers NOT_COORDINATOR for
// the partition's groups, and ListGroups omits them without an error. Any change of leader looks the same for a moment,
// so only the duration tells the two apart.

// refusalGap is the longest gap between two answers over which a refusal counts as one.
const refusalGap = 2 * time.Minute

// Refusal is a group's coordinator answering NOT_COORDINATOR.
type Refusal struct {
	// Partition is the group's partition of __consumer_offsets, and Leader leads it. Both are -1 where an ACL hides that
	// topic.
	Partition, Leader int32
	// First and Last are the first and the latest of these answers in a row.
	First, Last time.Time
}

// refusals remembers the refused groups. Each sweep asks for them again, so that two changes of leader don't add up.
type refusals struct {
	mu      sync.Mutex
	byGroup map[string]Refusal
}

// CheckCoordinators has the next sweep ask for those of the groups that no broker lists. Only a group's name leads to a
// coordinator that failed before the first sweep.
func (sw *Sweeper) CheckCoordinators(groups []string) {
	sw.refusals.mu.Lock()
	defer sw.refusals.mu.Unlock()

	for _, group := range groups {
		if _, isKnown := sw.refusals.byGroup[group]; !isKnown {
			sw.refusals.byGroup[group] = Refusal{}
		}
	}
}

// findRefusals fills in s.Refused. It sends no request while every expected group is listed or known to be deleted.
func (sw *Sweeper) findRefusals(ctx context.Context, s *Sweep, now func() time.Time) {
	groups := slices.AppendSeq(sw.refusals.listGroups(), maps.Keys(s.Undecided))
	slices.Sort(groups)
	groups = slices.Compact(groups)

	answers := sw.askPossibleCoordinators(ctx, s, groups)
	s.Refused = map[string]Refusal{}

	for _, group := range groups {
		codes := answers[group]
		asked := len(s.listPossibleCoordinators(group))
		isOtherAnswer := func(code int16) bool { return code != kerr.NotCoordinator.Code }

		switch {
		case asked == 0 || slices.ContainsFunc(codes, isOtherAnswer):
			sw.refusals.forget(group)
		case len(codes) == asked: // a broker that didn't answer neither continues a refusal nor ends it
			partition, leader, _ := cluster.FindOffsetsPartition(s.Topology, group)
			s.Refused[group] = sw.refusals.note(group, partition, leader, now())
		}
	}
}

// listPossibleCoordinators returns the brokers of which one should coordinate an unlisted group. There is none for a
// group that was found, or whose coordinator may be an offline broker.
func (s *Sweep) listPossibleCoordinators(group string) []int32 {
	partition, leader, hasLeader := cluster.FindOffsetsPartition(s.Topology, group)

	// Before __consumer_offsets is created, every broker refuses every group. A listed group shows that it exists.
	isTopicHidden := partition < 0 && len(s.Groups) > 0

	switch {
	case s.Groups[group] != nil:
		return nil
	case (hasLeader || isTopicHidden) && len(s.Topology.Absent) == 0: // other implementations hash a group to another leader
		return s.Topology.BrokerIDs()
	case hasLeader:
		return []int32{leader}
	}

	return nil
}

// askPossibleCoordinators returns the error codes with which brokers describe each group, in one request to each.
func (sw *Sweeper) askPossibleCoordinators(ctx context.Context, s *Sweep, groups []string) map[string][]int16 {
	byBroker := map[int32][]string{}
	for _, group := range groups {
		for _, broker := range s.listPossibleCoordinators(group) {
			byBroker[broker] = append(byBroker[broker], group)
		}
	}

	codes := map[string][]int16{}
	var mu sync.Mutex
	var wg source.Group

	for _, broker := range s.Answered() {
		if len(byBroker[broker]) == 0 {
			continue
		}

		s.Requests++
		wg.Go(func() {
			resp, err := sw.client.DescribeGroups(ctx, broker, byBroker[broker])
			if err != nil {
				return
			}

			mu.Lock()
			defer mu.Unlock()

			for _, described := range resp.Groups {
				codes[described.Group] = append(codes[described.Group], described.ErrorCode)
			}
		})
	}

	wg.Wait()
	return codes
}

func (m *refusals) listGroups() []string {
	m.mu.Lock()
	defer m.mu.Unlock()

	return slices.Collect(maps.Keys(m.byGroup))
}

// note continues a group's refusal. It begins a new one for another leader, or after a gap between the answers.
func (m *refusals) note(group string, partition, leader int32, now time.Time) Refusal {
	m.mu.Lock()
	defer m.mu.Unlock()

	refusal := m.byGroup[group]
	if refusal.Leader != leader || now.Sub(refusal.Last) > refusalGap {
		refusal = Refusal{Partition: partition, Leader: leader, First: now}
	}

	refusal.Last = now
	m.byGroup[group] = refusal

	return refusal
}

func (m *refusals) forget(group string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	delete(m.byGroup, group)
}
