package diagnose

import "slices"

// errorCauses leaves out the classes that tell of lost members, which all stand for [UnknownMemberID].
var errorCauses = map[ErrorName][]Class{
	FetchSessionIDNotFound: {
		RestartBurst, CacheThrash, FollowerChurn, MisroutedSessions, LeakingClient, DeadSessionTurnover,
	},
	InvalidFetchSessionEpoch: {EpochMismatch},
	UnknownMemberID:          {StrayCommits, CoordinatorTrouble, GroupMetadataLost, RemovedByAdmin},
}

// CanComeFrom reports whether a cause of this class can produce the error.
func (n ErrorName) CanComeFrom(c Class) bool {
	if n == UnknownMemberID && c.Is(TellsLosses) {
		return true
	}

	return slices.Contains(errorCauses[n], c)
}
