package matrix

// Trigger is the timer that evicts a member.
type Trigger string

// The triggers.
const (
	SessionTimeout Trigger = "session timeout"
	PollInterval   Trigger = "poll interval"
	JoinSync       Trigger = "join/sync"

	RebalanceTimeout Trigger = "rebalance timeout"
	NoEviction       Trigger = "no eviction"
)

// DefaultSession is session.timeout.ms of all libraries but kafkajs (30 s), and of KIP-848 groups.
const DefaultSession Seconds = 45
