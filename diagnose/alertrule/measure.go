// Package alertrule tells what an alert measures, whichever exporter serves its series and
// whatever its rule is called. Each class's row in the catalogue says which measures it explains.
package alertrule

import "strings"

// Measure is a set of things that alerts measure. Most alerts have one.
type Measure uint32

// Unknown is the measure of an alert whose series, labels and name say nothing.
const Unknown Measure = 0

// The measures.
const (
	BrokerUp          Measure = 1 << iota // one broker, or its metrics, is gone
	BrokerCount                           // the cluster has too few brokers
	Restarts                              // a broker's process started anew
	Controller                            // the active controller, the quorum, ZooKeeper
	OfflinePartitions                     // partitions without a leader
	UnderReplicated                       // at and below min.insync.replicas too
	ISRChurn                              // ISR changes, leader elections, follower lag
	UncleanElection
	DiskSpace
	LogDir    // an offline log directory
	Load      // idle ratios, queues, request times, CPU
	Memory    // heap, GC, threads
	Balance   // leaders or partitions are skewed
	Inventory // counts, sizes, replication factors, versions
	Certificate
	Traffic // too much is written or read; dead letters arrive
	Silence // too little is written
	RequestErrors
	FetchSessions
	Lag
	Membership // lost members, rebalances, polls and heartbeats
	Rewind     // an offset went back
	Connect    // Connect and MirrorMaker
	Clock      // a host's clock is off
)

// Sets of measures.
const (
	// OfGroup is measured of a consumer group.
	OfGroup = Lag | Membership | Rewind
	// OfBroker is about the broker that reports it, and no other.
	OfBroker = BrokerUp | Restarts | DiskSpace | LogDir | Memory
	// OfCluster may have its cause on any broker: the one in its labels only reports it.
	OfCluster = BrokerCount | Controller | OfflinePartitions | UnderReplicated | ISRChurn | UncleanElection | Balance

	// Consumers is what moves when a group loses members.
	Consumers = Lag | Membership
	// Clients is what moves when clients can't read or write.
	Clients = Consumers | Silence | RequestErrors | Connect
	// Replication is what moves when a follower falls behind.
	Replication = UnderReplicated | ISRChurn
	// Outage is what moves when a broker stops serving.
	Outage = BrokerUp | BrokerCount | Restarts | OfflinePartitions | Replication | Balance | Clients
)

// Has reports whether the two sets overlap.
func (m Measure) Has(other Measure) bool { return m&other != 0 }

var names = map[Measure]string{
	BrokerUp: "broker availability", BrokerCount: "the number of brokers", Restarts: "restarts", Controller: "the controller",
	OfflinePartitions: "offline partitions", UnderReplicated: "under-replication", ISRChurn: "ISR and leader changes",
	UncleanElection: "unclean elections", DiskSpace: "disk space", LogDir: "offline log directories", Load: "broker load",
	Memory: "memory and threads", Balance: "skew", Inventory: "counts, sizes or versions", Certificate: "certificates",
	Traffic: "traffic", Silence: "missing writes", RequestErrors: "request errors", FetchSessions: "fetch sessions",
	Lag: "consumer lag", Membership: "group membership", Rewind: "rewound offsets", Connect: "Connect", Clock: "clocks",
}

// String completes "the alert is about".
func (m Measure) String() string {
	if m == Unknown {
		return "something unknown"
	}

	var out []string
	for one := BrokerUp; one <= Clock; one <<= 1 {
		if m.Has(one) {
			out = append(out, names[one])
		}
	}

	return strings.Join(out, " and ")
}
