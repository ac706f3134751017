package diagnose

// GroupState is a group's state, as Kafka spells it. It is empty where a broker or a source gives none.
type GroupState string

const (
	// GroupStable means that every member has its final assignment.
	GroupStable GroupState = "Stable"
	// GroupEmpty means that the group has no members.
	GroupEmpty GroupState = "Empty"
	// GroupDead means that the coordinator doesn't hold the group.
	GroupDead GroupState = "Dead"

	// GroupPreparingRebalance means that a classic group waits for its members to join.
	GroupPreparingRebalance GroupState = "PreparingRebalance"
	// GroupCompletingRebalance means that a classic group waits for its leader's assignment.
	GroupCompletingRebalance GroupState = "CompletingRebalance"

	// GroupAssigning means that the coordinator of a KIP-848 group has yet to work out the new assignment.
	GroupAssigning GroupState = "Assigning"
	// GroupReconciling means that the members of a KIP-848 group are taking up the new assignment.
	GroupReconciling GroupState = "Reconciling"

	// GroupNotReady means that a streams group can't be assigned its tasks, as while one of its topics is missing.
	GroupNotReady GroupState = "NotReady"
)

// GroupStateOf returns the state that a snapshot shows.
func GroupStateOf(snapshot GroupSnapshot) GroupState { return GroupState(snapshot.State) }

// IsRebalancing reports whether the group's assignment isn't final, under any protocol, so that a partition may be
// between two owners. A state that is missing or unknown counts, since it doesn't show that the assignment is final.
func (s GroupState) IsRebalancing() bool {
	return s != GroupStable && s != GroupEmpty && s != GroupDead
}

// IsJoiningOrSyncing reports whether the group is in a rebalance of the classic protocol. Every member has to take
// part in that, and DescribeGroups shows no assignment meanwhile.
func (s GroupState) IsJoiningOrSyncing() bool {
	return s == GroupPreparingRebalance || s == GroupCompletingRebalance
}

// IsConsuming reports whether the group's members are expected to read. Those of a KIP-848 group read on while it
// rebalances.
func (s GroupState) IsConsuming() bool {
	return s == GroupStable || s == GroupAssigning || s == GroupReconciling
}
