package probe

// TotalDemand returns each broker's consumers plus followers, as [CountDemand] counts them without a census. It doesn't
// work out who they are, so it is cheap enough for the watcher's rounds.
func TotalDemand(in DemandInput) map[int32]int {
	members := countByLeader(in.Groups, in.Topology.Leader)
	followers := followersByBroker(in)

	totals := map[int32]int{}
	for _, broker := range in.Topology.Brokers {
		totals[broker.ID] = members[broker.ID].total + followers[broker.ID]
	}

	return totals
}
