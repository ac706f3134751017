package logs_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Old Java clients log no poll timeout. Their automatic commit runs inside poll(), so its rejection follows long work.
func TestARejectedCommitAfterLongWorkIsAPollTimeout(t *testing.T) {
	const rejected = "Commit cannot be completed since the group has already rebalanced and assigned the partitions to another member."

	java := func(clock, message string) string {
		return "[2025-01-02 " + clock + ",000] WARN [Consumer clientId=c-1, groupId=mailer] " + message + "\n"
	}
	rejoin := java("07:30:01", "(Re-)joining group")

	checkSpellings(t, []spelling{
		{"an automatic commit", java("07:30:00", "Synchronous auto-commit of offsets {mail-0=55} failed: "+rejected) + rejoin, diagnose.PollInterval, "probably exceeded", ""},
		{"the application's commit", java("07:30:00", "CommitFailedException: "+rejected) + rejoin, diagnose.Undecided, "can't tell", ""},
	})
}
