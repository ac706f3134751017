// Package lost says why a consumer group lost members.
//
// Kafka rarely says why a consumer is out of its group, so the work has four steps:
//
//  1. A [Departure] says who went, and between which two moments (departure.go).
//  2. [Features] are what was measured of it (features.go). One file for each source fills them in.
//  3. The first [Row] that holds names the trigger, which is the timer that ran out (table.go). The first [Reason]
//     that holds says what held the consumer up (reasons.go). open.go lists the causes that nothing excludes.
//  4. The files card*.go put the losses of one cause into words, and into facts for the playbooks.
//
// A source measures, and never names a cause. A row compares features, and never reads evidence. Where other losses
// matter, as in a restart or a series of evictions, that is measured as a feature too (judge.go).
//
// A miss is mended by a better measurement, or by one row. A row must serve more than one recorded incident.
//
// # Terms
//
//   - A check is one diagnosis, and its window is the span of time that it judges.
//   - A loss is a member that went, for whatever reason. An eviction is a loss by a timeout or a crash. The drop is the
//     moment at which the coordinator took the member out.
//   - A listing is the member list of a group record in __consumer_offsets, or of a snapshot from the admin API. Only
//     records have the members' timeouts.
//   - The poll limit is max.poll.interval.ms.
//   - A successor is a new member of the same client that joined before the old one was dropped.
//   - Neighbours are the other groups of the same coordinator. A broker's counters don't tell its groups apart.
package lost
