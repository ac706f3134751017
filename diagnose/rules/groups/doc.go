// Package groups judges consumer groups: who left, and why.
//
// Lost members are weighed one by one by the table in clues.go. A row is one observation
// and what it says of the classes: it excludes some, fits others, or is proof of one.
// What is proven stands alone; else what fits is the finding, the commoner class first,
// and the others are its alternatives. A row that assumes a behaviour of the client can
// only make a class unlikely. A new kind of evidence comes in as a row.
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
// symptoms.go has what some class has to account for, and deprecated.go the former names.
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
