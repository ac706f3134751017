// Package history looks things up in a group's raw history: its snapshots, the records and commits of
// __consumer_offsets, and the samples of its lag. It measures nothing; package timeline does that.
package history

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// IsUnlisted reports whether the group was there, and no broker lists it now.
func IsUnlisted(g *diagnose.Group) bool {
	last, described := LastSnapshot(g)
	return g.Status == diagnose.StatusEmpty && described && last.At.Before(g.AsOf) && last.Until.Before(g.AsOf)
}

// State returns the group as it is now. One that is no longer listed is Dead, and has no members.
func State(g *diagnose.Group) (_ diagnose.GroupSnapshot, described bool) {
	if IsUnlisted(g) {
		return diagnose.GroupSnapshot{At: g.AsOf, Until: g.AsOf, State: string(groupstate.Dead)}, true
	}
	return LastSnapshot(g)
}

// FindRecordedState returns the group as its newest record has it, as a snapshot of a moment, and its protocol. No
// record shows a rebalance that is under way, so a group with members counts as Stable.
func FindRecordedState(g *diagnose.Group, at time.Time) (state diagnose.GroupSnapshot, protocol string, known bool) {
	record, found := LastRecord(g)
	if !found || record.Tombstone || !g.History.Usable() {
		return state, "", false
	}

	state = diagnose.GroupSnapshot{At: at, State: string(groupstate.Empty), Assignor: record.Assignor, Epoch: -1}
	for _, m := range record.Members {
		state.State = string(groupstate.Stable)
		state.Members = append(state.Members, diagnose.Member{
			ID:         m.ID,
			InstanceID: m.InstanceID,
			ClientID:   m.ClientID,
			Host:       m.Host,
			Epoch:      cmp.Or(m.Epoch, -1),
			Partitions: m.Partitions,
		})
	}

	if record.Protocol == "" {
		return state, "classic", true
	}

	// Each member of a KIP-848 group has its own records, and compaction removes those of one that has left since.
	state.Epoch = record.Generation
	return state, record.Protocol, g.History.Baseline
}

// LastSnapshot returns the group as it was last described.
func LastSnapshot(g *diagnose.Group) (_ diagnose.GroupSnapshot, found bool) { return last(g.Snapshots) }

// LastRecord returns the group's newest membership record.
func LastRecord(g *diagnose.Group) (_ diagnose.GroupRecord, found bool) {
	return last(g.History.Records)
}

// FirstRecord returns the oldest membership record that was read.
func FirstRecord(g *diagnose.Group) (_ diagnose.GroupRecord, found bool) {
	return last(g.History.Records[:min(1, len(g.History.Records))])
}

// LastCommit returns the group's newest commit.
func LastCommit(g *diagnose.Group) (_ diagnose.Commit, found bool) { return last(g.History.Commits) }

// LastLag returns the newest sample of the group's lag, unless its reading failed.
func LastLag(g *diagnose.Group) (_ diagnose.LagPoint, found bool) {
	p, found := last(g.Lag)
	return p, found && g.LagReading.Usable()
}

func last[T any](all []T) (x T, found bool) {
	if len(all) == 0 {
		return x, false
	}
	return all[len(all)-1], true
}

// StatePath is where a citation finds the last snapshot.
func StatePath(g *diagnose.Group) string {
	return diagnose.PathOfGroup(g.ID, fmt.Sprintf("snapshots[%d]", len(g.Snapshots)-1))
}

// Generations yields the membership that each rebalance left, oldest first.
func Generations(g *diagnose.Group) iter.Seq[diagnose.GroupRecord] {
	return slices.Values(g.History.Records)
}

// AllMembers yields past and present members, as often as they were listed: first by records, then by snapshots.
func AllMembers(g *diagnose.Group) iter.Seq[diagnose.RecordMember] {
	return func(yield func(diagnose.RecordMember) bool) {
		for _, r := range g.History.Records {
			for _, m := range r.Members {
				if !yield(m) {
					return
				}
			}
		}

		for _, s := range g.Snapshots {
			for _, m := range s.Members {
				if !yield(diagnose.RecordMember{ID: m.ID, InstanceID: m.InstanceID, ClientID: m.ClientID, Host: m.Host, Partitions: m.Partitions}) {
					return
				}
			}
		}
	}
}

// LastDescribedMembers returns the members of the newest snapshot that has any.
func LastDescribedMembers(g *diagnose.Group) []diagnose.Member {
	for _, s := range slices.Backward(g.Snapshots) {
		if len(s.Members) > 0 {
			return s.Members
		}
	}
	return nil
}

// LastRecordedMembers returns the members of the newest record that has any. Only records have their timeouts.
func LastRecordedMembers(g *diagnose.Group) []diagnose.RecordMember {
	for _, r := range slices.Backward(g.History.Records) {
		if len(r.Members) > 0 {
			return r.Members
		}
	}
	return nil
}

// FindMember returns a member as the newest record has it.
func FindMember(g *diagnose.Group, id string) (_ diagnose.RecordMember, found bool) {
	r, _ := LastRecord(g)
	if i := slices.IndexFunc(r.Members, func(m diagnose.RecordMember) bool { return m.ID == id }); i >= 0 {
		return r.Members[i], true
	}
	return diagnose.RecordMember{}, false
}

// FindJoin returns when the records first list a member, zero if they never do. One that the oldest record lists
// may have joined earlier.
func FindJoin(g *diagnose.Group, id string) (at time.Time, isExact bool) {
	for i, r := range g.History.Records {
		if slices.ContainsFunc(r.Members, func(m diagnose.RecordMember) bool { return m.ID == id }) {
			return r.At, i > 0
		}
	}
	return time.Time{}, false
}

// HadMembersAfter reports whether a record from after a moment lists a member.
func HadMembersAfter(g *diagnose.Group, at time.Time) bool {
	return slices.ContainsFunc(g.History.Records, func(r diagnose.GroupRecord) bool { return r.At.After(at) && len(r.Members) > 0 })
}

// FindNextMembership returns the time of the first record with members after a moment, zero without one.
func FindNextMembership(g *diagnose.Group, after time.Time) time.Time {
	for _, r := range g.History.Records {
		if r.At.After(after) && len(r.Members) > 0 {
			return r.At
		}
	}
	return time.Time{}
}

// HasRebalanced reports whether the records show more than one membership.
func HasRebalanced(g *diagnose.Group) bool { return len(g.History.Records) > 1 }

// HasUsedAssignor reports whether any snapshot or record names an assignor.
func HasUsedAssignor(g *diagnose.Group, name string) bool {
	return slices.ContainsFunc(g.Snapshots, func(s diagnose.GroupSnapshot) bool { return s.Assignor == name }) ||
		slices.ContainsFunc(g.History.Records, func(r diagnose.GroupRecord) bool { return r.Assignor == name })
}

// LastAssignor returns the assignor of the newest snapshot that names one, or else that of the newest record.
func LastAssignor(g *diagnose.Group) string {
	for _, snapshot := range slices.Backward(g.Snapshots) {
		if snapshot.Assignor != "" {
			return snapshot.Assignor
		}
	}

	if record, found := LastRecord(g); found && g.History.Usable() {
		return record.Assignor
	}

	return ""
}

// HasLed reports whether any record names a member as the group's leader.
func HasLed(g *diagnose.Group, id string) bool {
	return slices.ContainsFunc(g.History.Records, func(r diagnose.GroupRecord) bool { return r.Leader == id })
}

// FindLeader returns the leader in the last record up to a moment that names one. It leaves out the record at an
// index, unless that is -1.
func FindLeader(g *diagnose.Group, at time.Time, except int) (id string, found bool) {
	for i, record := range slices.Backward(g.History.Records) {
		if i != except && !record.At.After(at) && record.Leader != "" {
			return record.Leader, g.History.Usable()
		}
	}
	return "", false
}

// ListGenerations returns the last record with members of each generation in a window, and the one before the
// window. A KIP-848 group writes several records an epoch.
func ListGenerations(g *diagnose.Group, from, to time.Time) (generations []diagnose.GroupRecord) {
	if !g.History.Usable() {
		return nil
	}

	for _, record := range g.History.Records {
		if len(record.Members) == 0 || record.At.After(to) {
			continue
		}

		n := len(generations)
		isSameGeneration := n > 0 && generations[n-1].Generation == record.Generation
		isLaterBaseline := n == 1 && record.At.Before(from)

		if isSameGeneration || isLaterBaseline {
			generations = generations[:n-1]
		}

		generations = append(generations, record)
	}

	return generations
}

// FindAssignment returns when a partition got its owner, zero if that is unknown. Each rebalance of a classic group
// hands out all partitions anew; with KIP-848 consumers keep theirs and read on.
func FindAssignment(g *diagnose.Group, p diagnose.TopicPartition, owner string) (at time.Time) {
	records := g.History.Records
	if g.Protocol == "consumer" && len(records) > 0 {
		for i := len(records) - 1; i >= 0 && findAssignee(records[i], p) == owner; i-- {
			at = records[i].At
		}
		return at
	}

	if len(g.Snapshots) > 1 { // the only one says nothing of the time before it
		state, _ := State(g)
		at = state.At
	}

	for _, r := range records {
		if r.At.After(at) {
			at = r.At
		}
	}

	return at
}

func findAssignee(r diagnose.GroupRecord, p diagnose.TopicPartition) (id string) {
	for _, m := range r.Members {
		if slices.Contains(m.Partitions, p) {
			return m.ID
		}
	}
	return ""
}

// FindLossOfPartitions returns the rebalance since which no member has had a partition, if it left members, and the path that cites it.
func FindLossOfPartitions(g *diagnose.Group) (at time.Time, path string, found bool) {
	records := g.History.Records
	i := len(records)
	for i > 0 && !slices.ContainsFunc(records[i-1].Members, func(m diagnose.RecordMember) bool { return len(m.Partitions) > 0 }) {
		i--
	}

	if i == 0 || i == len(records) || len(records[i].Members) == 0 {
		return time.Time{}, "", false
	}

	return records[i].At, diagnose.PathOfGroup(g.ID, fmt.Sprintf("history.records[%d]", i)), true
}

// ListTopics returns the topics that members held in a snapshot, or that the group committed to. It may repeat them.
func ListTopics(g *diagnose.Group) (topics []string) {
	for _, s := range g.Snapshots {
		for _, m := range s.Members {
			for _, p := range m.Partitions {
				topics = append(topics, p.Topic)
			}
		}
	}

	for _, c := range g.History.Commits {
		topics = append(topics, c.Topic)
	}

	return topics
}

// FindCommit returns a partition's last commit up to a moment.
func FindCommit(g *diagnose.Group, p diagnose.TopicPartition, at time.Time) (_ diagnose.Commit, found bool) {
	for _, c := range slices.Backward(g.History.Commits) {
		if c.TopicPartition == p && !c.At.After(at) {
			return c, true
		}
	}
	return diagnose.Commit{Offset: -1}, false
}

// ListMoves returns a partition's commits, without those that repeat an offset.
func ListMoves(g *diagnose.Group, p diagnose.TopicPartition) (moves []diagnose.Commit) {
	for _, c := range g.History.Commits {
		if c.TopicPartition == p && (len(moves) == 0 || moves[len(moves)-1].Offset != c.Offset) {
			moves = append(moves, c)
		}
	}
	return moves
}

// CountMostCommitsAfter returns the most commits that any one partition got after a moment.
func CountMostCommitsAfter(g *diagnose.Group, at time.Time) (most int) {
	counts := map[diagnose.TopicPartition]int{}
	for _, c := range g.History.Commits {
		if c.At.After(at) {
			counts[c.TopicPartition]++
			most = max(most, counts[c.TopicPartition])
		}
	}

	return most
}

// FirstLag returns the oldest sample of the group's lag, and how many there are.
func FirstLag(g *diagnose.Group) (_ diagnose.LagPoint, samples int) {
	p, _ := last(g.Lag[:min(1, len(g.Lag))])
	return p, len(g.Lag)
}

// FindLag returns the last sample up to a moment, or else the first.
func FindLag(g *diagnose.Group, at time.Time) diagnose.LagPoint {
	found, _ := FirstLag(g)
	for _, p := range g.Lag {
		if p.At.After(at) {
			break
		}
		found = p
	}

	return found
}
