// Package groups judges consumer groups: who left, and why.
//
// Lost members are weighed one by one by the table in clues.go. A row is one observation
// and what it says of the classes: it excludes some, fits others, or is proof of one.
// What is proven stands alone; else what fits is the finding, the commoner class first,
// and the others are its alternatives. A row that assumes a behaviour of the client can
// only make a class unlikely. A new kind of evidence comes in as a row.
//
// Begin at groups.go. What is known of a group is in history.go, of a lost member in
// history_loss.go, and what each source saw of that member in history_views.go. Other files
// fill that in from their source (timeline.go, signals.go, client.go, coordinator.go, pods.go,
// log_statements.go). finding.go makes findings of it, and finding_card.go words them. A
// finding's members and partitions all come from one scope (scope.go). rejections.go tells whose
// errors an alert counts.
//
// A class is one value in a file of its own (poll_interval.go): what it needs, the words
// of its card, and where one can read that it was this and nothing else.
package groups
