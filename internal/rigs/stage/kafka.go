package stage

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

const (
	// SlotsSetting sizes a broker's fetch session cache.
	SlotsSetting = "max.incremental.fetch.session.cache.slots"
	// Wave is the age from which a fetch session can be evicted.
	Wave Seconds = 120
	// RolledBrokers is the size of a cluster whose brokers are restarted in turn.
	RolledBrokers = 3
)
