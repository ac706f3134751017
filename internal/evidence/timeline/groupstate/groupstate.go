// Package groupstate names the states that Kafka reports for a group, and says what each of them means.
package groupstate

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// State is a group's state, as Kafka spells it. It is empty where a broker or a source gives none.
type State string

const (
	// Stable means that every member has its final assignment.
	Stable State = "Stable"
	// Empty means that the group has no members.
	Empty State = "Empty"
	// Dead means that the coordinator doesn't hold the group.
	Dead State = "Dead"

	// PreparingRebalance means that a classic group waits for its members to join.
	PreparingRebalance State = "PreparingRebalance"
	// CompletingRebalance means that a classic group waits for its leader's assignment.
	CompletingRebalance State = "CompletingRebalance"

	// Assigning means that the coordinator of a KIP-848 group has yet to work out the new assignment.
	Assigning State = "Assigning"
	// Reconciling means that the members of a KIP-848 group are taking up the new assignment.
	Reconciling State = "Reconciling"

	// NotReady means that a streams group can't be assigned its tasks, as while one of its topics is missing.
	NotReady State = "NotReady"
)

// Of returns the state that a snapshot shows.
func Of(snapshot diagnose.GroupSnapshot) State { return State(snapshot.State) }

// IsRebalancing reports whether the group's assignment isn't final, under any protocol, so that a partition may be
// between two owners. A state that is missing or unknown counts, since it doesn't show that the assignment is final.
func (s State) IsRebalancing() bool {
	return s != Stable && s != Empty && s != Dead
}

// IsJoiningOrSyncing reports whether the group is in a rebalance of the classic protocol. Every member has to take
// part in that, and DescribeGroups shows no assignment meanwhile.
func (s State) IsJoiningOrSyncing() bool {
	return s == PreparingRebalance || s == CompletingRebalance
}

// IsConsuming reports whether the group's members are expected to read. Those of a KIP-848 group read on while it
// rebalances.
func (s State) IsConsuming() bool {
	return s == Stable || s == Assigning || s == Reconciling
}
