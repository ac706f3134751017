package diagnose

// PathOfGroup is the path of a group's section, as citations have it.
//
// A path is a chain of JSON field names and indexes. Brokers are found by id, groups and clients by name, and the items
// of other lists by their position in [Evidence.Sorted]:
//
//	brokers[3].slots                     brokers[3].errors.fetch_session_id_not_found
//	groups[orders].history.records[2]    clients[c1].client.time_between_poll_max_ms
//	watcher.losses[0]                    cluster.sharded_cache
func PathOfGroup(id, rest string) string {
	if rest == "" {
		return "groups[" + id + "]"
	}
	return "groups[" + id + "]." + rest
}
