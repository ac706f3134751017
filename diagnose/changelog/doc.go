// Package changelog finds what changed in a cluster by comparing each reading with the last. It has no clock and no I/O.
//
// A [ChangeLog] promises:
//
//  1. Every difference between two readings of an entity is recorded once, and nothing else is.
//  2. A change's span holds the moment at which it happened.
//  3. A first reading, a failed one, one that comes late, and an entity that is hidden are no changes.
//  4. After a restart from any [Checkpoint], the recorded changes still lead from the first reading to the present.
//  5. An aspect is reported as compared only for the time between two of its readings.
//  6. Its memory is bounded, and it reports what a bound has cost.
package changelog
