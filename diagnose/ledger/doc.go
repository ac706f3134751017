// Package ledger sums up the past of consumer groups, small enough to keep for weeks. Each
// time that a group was unsettled is an [Episode]: how often it rebalanced, whom it lost, what
// stood still, and why, as far as a check has named the cause. Pure: no clock, no I/O.
package ledger
