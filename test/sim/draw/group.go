package draw

import (
	"fmt"
	"time"
)

// Protocol is how a group rebalances.
type Protocol string

// The protocols.
const (
	Eager       Protocol = "eager"
	Cooperative Protocol = "cooperative"
	KIP848      Protocol = "KIP-848"
)

// CommitStyle is when a consumer commits.
type CommitStyle string

// The commit styles.
const (
	AutoCommit     CommitStyle = "automatically"
	AfterEachBatch CommitStyle = "after each batch"
	EveryMinute    CommitStyle = "every minute"
	InTransactions CommitStyle = "in transactions"
	// AfterEachRecord is drawn by no seed.
	AfterEachRecord CommitStyle = "after each record"
)

// Order is how a consumer shares its time among its partitions.
type Order string

// The orders.
const (
	// InTurn takes a part of each batch from every partition.
	InTurn Order = "all partitions in turn"
	// OneAfterAnother works off all that it has fetched of one partition before the next.
	OneAfterAnother Order = "one partition after another"
)

// longestBatch leaves a healthy consumer room for a hiccup within MaxPollInterval.
const longestBatch = 2 * time.Minute

// Group is a consumer group that reads one topic.
type Group struct {
	// Number is its place in the seed.
	Number      int
	Name, Topic string
	// Seed is for chance within the run: when records arrive, and which ids members get.
	Seed uint64
	// Shares are the partitions' parts of the records, and add up to 1.
	Shares            []float64
	ReplicationFactor int
	Traffic           Traffic
	// FirstReader is set if the topic is that of another group, which decides its records and its replicas.
	FirstReader *Group

	Members int
	// IsJob says that it has members only during a JobRun.
	IsJob  bool
	Client Client
	// ClientID replaces the library's own, which gives the library away. No seed draws one.
	ClientID string
	// Work is the time for one record, and Batch the most records of one poll.
	Work    time.Duration
	Batch   int
	Order   Order
	Commits CommitStyle

	Protocol Protocol
	Static   bool
	// ClosesSilently says that a consumer that closes doesn't tell the coordinator, as in Kafka Streams.
	ClosesSilently bool

	// KeepsHosts says that a restarted process has its old address, as on a virtual machine. MovesAtEachStart says that
	// even a process that crashed gets a new one, as on ECS. No seed draws either.
	KeepsHosts, MovesAtEachStart bool

	// Overtime is how much longer than [End] it runs. No seed draws any.
	Overtime time.Duration

	// Events are in order of time.
	Events []Event
	// Acts are in order of time. Only [Scenario.WithResponders] draws any.
	Acts []Act
}

var services = []string{"billing", "search", "mailer", "ledger", "fraud", "shipping", "pricing", "audit"}

func drawGroup(d dice, number int) Group {
	g := Group{
		Number: number, Name: fmt.Sprintf("%s%02d", services[number%len(services)], number), Topic: fmt.Sprintf("events%02d.v1", number),
		Seed: d.Uint64(), Shares: drawShares(d), ReplicationFactor: Brokers,
		Members: 1 + d.IntN(4), IsJob: d.chance(0.08), Client: pick(d, Java, Librdkafka),
		Work: toDuration(d.logBetween(0.001, 2)), Batch: pick(d, 1, 10, 100, 500, 500), Order: pick(d, InTurn, OneAfterAnother),
		Commits:  pick(d, AutoCommit, AutoCommit, AfterEachBatch, AfterEachBatch, EveryMinute, InTransactions),
		Protocol: pick(d, Eager, Cooperative, KIP848), Static: d.chance(0.25),
	}
	g.Batch = min(g.Batch, int(longestBatch/g.Work))
	g.ClosesSilently = !g.Static && g.Protocol != KIP848 && d.chance(0.12)
	if !g.IsJob && d.chance(0.1) {
		g.ReplicationFactor = 1
	}
	g.Traffic = drawTraffic(d, g)
	g.Events = drawEvents(d, g)
	return g
}

// drawShares skews a third of the topics: one partition then gets 40 to 80 % on top of its share of the rest.
func drawShares(d dice) []float64 {
	shares, hot := make([]float64, pick(d, 1, 2, 3, 4, 6, 6, 8, 12)), 0.0
	if d.chance(1.0 / 3) {
		hot = d.between(0.4, 0.8)
	}
	for p := range shares {
		shares[p] = (1 - hot) / float64(len(shares))
	}
	shares[d.IntN(len(shares))] += hot
	return shares
}

// FindHottestShare returns the largest partition's part of the records.
func (g Group) FindHottestShare() (share float64) {
	for _, s := range g.Shares {
		share = max(share, s)
	}
	return share
}

// findCapacity returns the records a second at which the busiest member has no time left, under any even assignment.
func (g Group) findCapacity() float64 {
	partitions, hottest := len(g.Shares), g.FindHottestShare()
	share := hottest
	if others := (partitions+g.Members-1)/g.Members - 1; others > 0 {
		share += (1 - hottest) * float64(others) / float64(partitions-1)
	}
	return 1 / (g.Work.Seconds() * share)
}

// ListReplicas returns the brokers of a partition, its preferred leader first.
func (g Group) ListReplicas(partition int) []int32 {
	if g.FirstReader != nil {
		return g.FirstReader.ListReplicas(partition)
	}

	replicas := make([]int32, g.ReplicationFactor)
	for i := range replicas {
		replicas[i] = int32(1 + (g.Number+partition+i)%Brokers)
	}
	return replicas
}

// DependsOn reports whether a broker has the only replica of one of the group's partitions.
func (g Group) DependsOn(broker int32) bool {
	for p := range g.Shares {
		if g.ReplicationFactor == 1 && g.ListReplicas(p)[0] == broker {
			return true
		}
	}
	return false
}

// String describes the group in three lines.
func (g Group) String() string {
	membership := string(g.Protocol)
	for _, trait := range []struct {
		has  bool
		name string
	}{{g.Static, "static"}, {g.ClosesSilently, "closes without LeaveGroup"}, {g.IsJob, "a job"}} {
		if trait.has {
			membership += ", " + trait.name
		}
	}
	return fmt.Sprintf("members: %d, %s, %s\npartitions: %d, the hottest with %.0f %%, replication factor %d; %s\nwork: %s a record, batches of %d, %s; commits %s",
		g.Members, g.Client, membership, len(g.Shares), 100*g.FindHottestShare(), g.ReplicationFactor, g.Traffic, g.Work, g.Batch, g.Order, g.Commits)
}
