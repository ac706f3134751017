package eviction

// PollReason is why a poll was late, as far as the rules measured that. It is the fact "reason" of a poll timeout, by
// which the playbook chooses its steps.
type PollReason string

// The reasons.
const (
	// ReasonBadRecord is a record on which the consumer keeps failing.
	ReasonBadRecord PollReason = "bad-record"
	// ReasonRelease is a deploy since which the group has committed nothing.
	ReasonRelease PollReason = "release"
	// ReasonNoWork says that the consumer had no records, so its work wasn't slow.
	ReasonNoWork PollReason = "no-work"
	// ReasonDependency is a database or service whose errors the consumer logged.
	ReasonDependency PollReason = "dependency"
	// ReasonSlowWork is work that ends by itself, again and again.
	ReasonSlowWork PollReason = "slow-work"
	// ReasonSharedService is something that all consumers seem to wait for.
	ReasonSharedService PollReason = "shared-service"
	// ReasonBacklog is a large batch.
	ReasonBacklog PollReason = "backlog"
)
