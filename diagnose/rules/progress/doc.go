// Package progress judges what is stuck, or falls behind, in a group that keeps its
// consumers: which partition, since when, and what holds it.
//
// Every rule looks at the same table, the group's partitions (table.go). A partition
// is stuck when records wait that its consumer may read, and the committed offset has
// not changed for longer than it usually takes. Why it does follows from what else moves:
//
//	the consumer's other partitions move       it polls: this one is stuck
//	none of them moves, and it polled lately   it hangs in one batch
//	the offset is where a transaction begins   the transaction holds it back
//	no consumer has the partition              nobody reads it
package progress
