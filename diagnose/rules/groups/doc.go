// Package groups judges consumer groups: who left, and why.
//
// Kafka rarely says why a consumer is out of its group. So this package first works out who went and when. It then
// gathers what each source saw around that moment, and weighs every lost member by the table of clues in clues.go.
//
// A row of that table is one observation, such as "it sent no LeaveGroup". A row can exclude some causes, fit others,
// or prove one. A proven cause stands alone. Otherwise the commonest of the causes that fit becomes the finding, and
// the others are its alternatives. A row that assumes how the client behaves can make a cause unlikely, but never
// excludes or proves one. A new kind of evidence comes in as a row.
//
// # Terms
//
//   - A check is one diagnosis, and its window is the span of time that it judges.
//   - A class is a kind of finding, such as a poll timeout. A loss is decided for the class that names its cause.
//   - A loss is one member that went from its group, for whatever reason. Its drop is the moment at which the
//     coordinator took it out. An eviction is a loss that a timeout or a crash caused.
//   - A group record is the member list that the coordinator writes to __consumer_offsets. Of Kafka's sources,
//     only these records have the members' timeouts. "Record" alone means a group record where the subject is
//     membership, and a message of a topic where the subject is lag or processing.
//   - A snapshot is an answer of the admin API about a group. The watcher is the part of the bot that keeps taking
//     snapshots and sampling committed offsets.
//   - A listing is the member list of one group record or snapshot.
//   - A member's silence is the time from its last commit to its drop. Where commits can't be read, the stall takes its
//     place: the time for which the watcher's samples show the member's offsets standing still.
//   - The poll limit is max.poll.interval.ms.
//   - A member's client is the consumer behind it, which outlives the member id. A successor is a new member of the
//     same client that joined before the old member was dropped.
//   - Neighbours are the other groups of the same coordinator. A broker's counters don't tell its groups apart.
//   - A step of a counter is its increase between two scrapes.
//
// # Files
//
// Begin at groups.go, which has the order of the work and the list of rules. A file's prefix names its part:
//
//	history   what is known of a group; history.go has the type
//	source    what one source saw: the group's records (source_timeline.go), samples of its offsets (source_offsets.go),
//	          the brokers' counters (source_signals.go), the coordinator, the client's metrics, pods, logs and an exporter
//	loss      one lost member (loss.go), and what follows from the sources: its silence, timeouts and return
//	departure the stored list of who went: what a check recalls of it and adds to it; loss_restart.go tells a restart
//	clues     the table, the type of its rows (clues_row.go), and how they are weighed (clues_weigh.go)
//	loop      evictions that repeat, and their card
//	class     one class each: what it needs, its own checks, and its words
//	finding   how weighed losses become a finding: its scope, its facts for the playbooks, and its sentences
//
// symptoms.go has the observations that are reported even if no class explains them.
//
// # Where a change goes
//
//   - A class gets a file class_NAME.go. A way to lose a member is a lossCause (class.go), as in
//     class_process_gone.go. It is listed in clues_weigh.go, and needs clues. Any other class is listed in [Rules],
//     as that of class_stray_commits.go is.
//   - A clue is a row in clues_departure.go, clues_timing.go, clues_samples.go, clues_rebalance.go, clues_log.go or
//     clues_people.go.
//   - A source gets a file source_NAME.go. What it saw of a lost member is a view (loss_views.go), which clues read.
//   - A sentence about one class stands in that class's file, and a clue's in its row. The headline and summary
//     about lost members are put together in finding_card.go, and those of a loop in loop_card.go. The steps are
//     not here, but in playbooks/data.
//   - A fact about lost members is declared in finding_facts.go, and gets its value in finding_fact_values.go.
package groups
