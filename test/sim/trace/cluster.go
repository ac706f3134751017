package trace

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// OffsetsPartitions is the size of __consumer_offsets, which has a replica on every broker.
const OffsetsPartitions = offsets.DefaultPartitions

// Cluster is the past of the brokers, whose ids begin at 1, and of their groups.
type Cluster struct {
	Brokers  int32
	Absences []Absence
	Gaps     []Gap
	Groups   []Group
	// CacheSizes are in order of time. Without any, the brokers don't show the setting.
	CacheSizes []CacheSize
	// IsUnsharded says that the brokers are older than 3.8, so that their fetch session cache has one shard.
	IsUnsharded bool
	// HidesOffsetsTopic says that the bot may not see __consumer_offsets.
	HidesOffsetsTopic bool
}

// CacheSize is a broker's max.incremental.fetch.session.cache.slots from a moment on.
type CacheSize struct {
	Broker int32
	From   time.Duration
	Slots  int
}

// FindSlots returns the size of a broker's fetch session cache.
func (c *Cluster) FindSlots(broker int32, at time.Duration) (slots int, isSet bool) {
	for _, size := range slices.Backward(c.CacheSizes) {
		if size.Broker == broker && size.From <= at {
			return size.Slots, true
		}
	}
	return 0, false
}

// Gap is a span in which the bot reaches no broker, while all other clients do.
type Gap struct{ From, To time.Duration }

// HasGap reports whether the bot is cut off.
func (c *Cluster) HasGap(at time.Duration) bool {
	return slices.ContainsFunc(c.Gaps, func(g Gap) bool { return g.From <= at && at < g.To })
}

// Absence is a span in which a broker doesn't answer. It leads its partitions until it is Fenced.
type Absence struct {
	Broker           int32
	From, Fenced, To time.Duration
	// LeadsAgain is the election that gives it its partitions back, if that comes after To.
	LeadsAgain time.Duration
	// IsFrozen says that its connections stay open, so that consumers don't notice at once.
	IsFrozen bool
}

// Answers reports whether a broker runs.
func (c *Cluster) Answers(broker int32, at time.Duration) bool {
	return !slices.ContainsFunc(c.Absences, func(a Absence) bool { return a.Broker == broker && a.From <= at && at < a.To })
}

// IsFenced reports whether the controller takes a broker for gone.
func (c *Cluster) IsFenced(broker int32, at time.Duration) bool {
	return slices.ContainsFunc(c.Absences, func(a Absence) bool { return a.Broker == broker && a.Fenced <= at && at < a.To })
}

func (c *Cluster) awaitsElection(broker int32, at time.Duration) bool {
	return slices.ContainsFunc(c.Absences, func(a Absence) bool {
		return a.Broker == broker && a.To <= at && at < a.LeadsAgain
	})
}

// FindLeader returns the first replica that is neither fenced nor waits for its election, or -1.
func (c *Cluster) FindLeader(replicas []int32, at time.Duration) int32 {
	for _, broker := range replicas {
		if !c.IsFenced(broker, at) && !c.awaitsElection(broker, at) {
			return broker
		}
	}
	return -1
}

// ListOffsetsReplicas returns the brokers of a partition of __consumer_offsets, its preferred leader first.
func (c *Cluster) ListOffsetsReplicas(partition int32) []int32 {
	replicas := make([]int32, c.Brokers)
	for i := range c.Brokers {
		replicas[i] = 1 + (partition+i)%c.Brokers
	}
	return replicas
}

// FindOffsetsPartition returns a group's partition of __consumer_offsets.
func FindOffsetsPartition(group string) int32 { return offsets.Partition(group, OffsetsPartitions) }

// FindCoordinator returns the broker that coordinates a group.
func (c *Cluster) FindCoordinator(group string, at time.Duration) int32 {
	return c.FindLeader(c.ListOffsetsReplicas(FindOffsetsPartition(group)), at)
}
