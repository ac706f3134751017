// Package offsetstopic reads what groups have done from __consumer_offsets: who joined and left, and every commit.
//
// A [Reader] serves one question, newest records first and within a limit of bytes. On a server a [Follower] keeps
// the ends of the partitions in memory, so that history is there before compaction removes it.
package offsetstopic
