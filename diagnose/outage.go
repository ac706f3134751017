package diagnose

import "time"

// GroupOutage is a time in which the brokers didn't serve a group, as far as the watcher saw.
type GroupOutage struct {
	Of OutageKind `json:"of"`
	// Broker is the one that was away.
	Broker int32 `json:"broker"`
	// From is the watcher's last round before it. To is the first one after it, and zero while it lasts.
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

// CoordinatorElection is a rise of the leader epoch in a group's partition of __consumer_offsets, as when its
// coordinator restarts or moves.
type CoordinatorElection struct {
	// After is the last record of any group under the old epoch, and By the first under the new one.
	After time.Time `json:"after"`
	By    time.Time `json:"by"`
}

// OutageKind says what a group was without.
type OutageKind string

// The kinds of a group's outage.
const (
	// OutageOfCluster says that no broker answered.
	OutageOfCluster OutageKind = "cluster"
	// OutageOfCoordinator says that its coordinator didn't answer, or that it had none.
	OutageOfCoordinator OutageKind = "coordinator"
	// OutageOfLeader says that one of its partitions had no leader.
	OutageOfLeader OutageKind = "leader"
)

// HeldUpGroups are the groups with members that the brokers don't serve now, wholly or in part.
type HeldUpGroups struct {
	// Names are the first of them in alphabetical order, and Count is the number of all.
	Names []string `json:"names"`
	Count int      `json:"count"`
	// Since is when the first of them was last served.
	Since time.Time `json:"since"`
}
