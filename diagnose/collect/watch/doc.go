// Package watch remembers what the groups and brokers of a cluster did in the last hour, and says what stands out.
//
// A [Watcher] has four parts. The poller decides what a round reads (poller.go). The brokers (brokers.go) and the
// groups (groups.go) hold what the rounds found, and the overrides (overrides.go) what people have said. The groups
// read the brokers and the overrides, and no part calls the watcher.
//
// One lock guards brokers, groups and overrides. The watcher's methods and a scrape take it, and the parts expect it
// to be held. Those methods are filed by their caller: a round (round.go), a diagnosis (recall.go), the server
// (report.go) and people (operator.go). Connectors, topics, diversions, the list of brokers and the change log are read
// beside the rounds.
//
// A round is one turn of the watcher's loop, and a sweep is what it read of all groups. The basics are the state of
// brokers, partitions, controllers and disks.
package watch
