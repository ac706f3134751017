package diagnose

import (
	"cmp"
	"time"
)

// Basics is what every answer rests on, whatever was asked: is Kafka there, with
// its brokers, partitions, disks and controllers, and which groups does nobody
// read. Brokers and groups answer for it; no exporter is needed. The zero value
// says that nobody looked.
type Basics struct {
	// Past says that the evidence is of a past moment, of which Kafka shows none of this.
	Past bool `json:"past,omitempty"`
	// Addresses say how each bootstrap server answered. They are filled in only
	// where Kafka as a whole could not be reached.
	Addresses []Address `json:"addresses,omitempty"`
	// Absent are brokers that the cluster does not list although it knows them:
	// partitions are assigned to them, or the controllers remember them.
	Absent []AbsentBroker `json:"absent,omitempty"`
	// Returns are the brokers that the watcher has lately seen come back.
	Returns []BrokerReturns `json:"returns,omitempty"`
	// HeldUp is set where the watcher sees groups without their coordinator, or without a leader for a partition.
	HeldUp *HeldUpGroups `json:"held_up,omitempty"`
	// Silent are brokers that the cluster lists and that don't answer at their advertised address.
	Silent []SilentBroker `json:"silent,omitempty"`
	// NoCoordinator is set where the group asked about has no coordinator, or without one, where other groups have none.
	NoCoordinator *MissingCoordinator `json:"no_coordinator,omitempty"`
	// Partitions sums up all partitions of the cluster.
	Partitions Partitions `json:"partitions,omitzero"`
	// Disks are the brokers' log directories.
	DisksReading Reading `json:"disks_reading,omitzero"`
	Disks        []Disk  `json:"disks,omitempty"`
	// Controllers is the quorum, or the one controller of a ZooKeeper cluster.
	Controllers Controllers `json:"controllers,omitzero"`
	// Unread are groups without a member whose records wait, those that stopped
	// last first. UnreadMore counts those beyond the list.
	UnreadReading Reading       `json:"unread_reading,omitzero"`
	Unread        []UnreadGroup `json:"unread,omitempty"`
	UnreadMore    int           `json:"unread_more,omitempty"`
	// Activity is what producers and replicas did lately.
	Activity Activity `json:"activity,omitzero"`
}

// Address is one bootstrap server that was tried.
type Address struct {
	// Address is host:port as configured.
	Address string `json:"address"`
	// Said is what the connection said, in words: "connection refused".
	Said string `json:"said"`
	// Hint says what to check.
	Hint string `json:"hint,omitempty"`
	// Open says that something listens there, and does not answer as Kafka does.
	Open bool `json:"open,omitempty"`
	// Fault is set where nothing answered at all, or the login was refused. Older recordings lack it.
	Fault ConnectionFault `json:"fault,omitempty"`
}

// ConnectionFault is how a connection fails.
type ConnectionFault string

// The host refuses the connection, nothing answers the attempt, or the connection is accepted and then gets no answer.
const (
	ConnectionRefused ConnectionFault = "refused"
	ConnectionDropped ConnectionFault = "dropped"
	ConnectionHung    ConnectionFault = "hung"
	// ConnectionLoginRefused says that a broker answers, and refuses the password, token or client certificate.
	ConnectionLoginRefused ConnectionFault = "login-refused"
)

// AbsentBroker is a broker that is missing from the cluster.
type AbsentBroker struct {
	ID int32 `json:"id"`
	// Host is where it was, empty when nobody knows.
	Host string `json:"host,omitempty"`
	// Partitions is the number of partitions that have a copy on it.
	Partitions int `json:"partitions"`
	// LastSeen is when it was last known to live: the watcher saw it, or it kept
	// up with the controllers. Zero when unknown.
	LastSeen time.Time `json:"last_seen,omitzero"`
	// Disks are its log directories as the watcher last saw them.
	Disks []Disk `json:"disks,omitempty"`
}

// SilentBroker is a listed broker that doesn't answer.
type SilentBroker struct {
	// Reading is unreachable where no connection came about, else a timeout.
	Reading
	ID int32 `json:"id"`
	// Host and Port are what it advertises.
	Host string `json:"host"`
	Port int32  `json:"port"`
	// Since is when the bot first found it silent; zero if that is unknown.
	Since time.Time `json:"since,omitzero"`
	// Advance is a recent commit on a partition that it leads; zero if none was found.
	Advance Advance `json:"advance,omitzero"`
}

// ServesOthers says that consumers went on reading from the broker when it didn't answer.
func (s SilentBroker) ServesOthers() bool {
	return s.MayServeOthers() && !s.Since.IsZero() && s.Advance.At.After(s.ProofFrom())
}

// MayServeOthers says that commits still advance on the broker's partitions. That is also so
// for a moment after it has died, while consumers finish the records that they have fetched.
func (s SilentBroker) MayServeOthers() bool { return s.Advance.GoesOn(s.AsOf) }

// ProofFrom is the moment after which an advance shows that the broker has served a fetch during its silence.
// By then the group has committed what it had read before, and the cluster would have dropped a dead broker.
func (s SilentBroker) ProofFrom() time.Time {
	const brokerSession = 20 * time.Second // 9 s by default with KRaft, and 18 s with ZooKeeper

	since := s.Since
	if since.IsZero() {
		since = s.AsOf
	}
	return since.Add(max(brokerSession, time.Duration(s.Advance.PauseSeconds)*time.Second))
}

// Advance is a commit that moved a group's offset ahead.
type Advance struct {
	Group string `json:"group"`
	TopicPartition
	At time.Time `json:"at"`
	// PauseSeconds is the usual time between two changes of that offset.
	PauseSeconds int `json:"pause_seconds"`
}

// MaxAdvanceAge is the longest that an advance counts, however rarely its group commits.
const MaxAdvanceAge = 2 * time.Minute

// GoesOn says that the next advance isn't overdue at a moment.
func (a Advance) GoesOn(at time.Time) bool {
	const least = 20 * time.Second // four commits at Kafka's default interval
	return !a.At.IsZero() && at.Sub(a.At) <= min(MaxAdvanceAge, max(least, 2*time.Duration(a.PauseSeconds)*time.Second))
}

// MissingCoordinator says why no broker coordinates a group.
type MissingCoordinator struct {
	Reason CoordinatorReason `json:"reason"`
	// Partition is the group's partition of __consumer_offsets, where that topic exists.
	Partition int32 `json:"partition"`
	// Replicas is offsets.topic.replication.factor, where it exceeds the number of Brokers.
	Replicas int `json:"replicas,omitempty"`
	Brokers  int `json:"brokers,omitempty"`
	// Leader leads Partition and answers NOT_COORDINATOR. Where an ACL hides the topic it is nil, and every broker answers so.
	Leader *int32 `json:"leader,omitempty"`
	// RefusedSeconds is the time from the first to the last of these answers in a row, 0 for a single one.
	RefusedSeconds int `json:"refused_seconds,omitempty"`
}

// CoordinatorReason is one way of having no coordinator.
type CoordinatorReason string

// The group's partition of __consumer_offsets has no leader, its leader doesn't serve it
// yet, its leader answers NOT_COORDINATOR, or the topic can't be created.
const (
	CoordinatorLeaderless CoordinatorReason = "leaderless"
	CoordinatorLoading    CoordinatorReason = "loading"
	CoordinatorRefusing   CoordinatorReason = "refusing"
	CoordinatorUncreated  CoordinatorReason = "uncreated"
)

// Partitions sums up the partitions of a cluster.
type Partitions struct {
	Reading
	Total int `json:"total"`
	// Leaderless partitions can be neither read nor written.
	Leaderless int `json:"leaderless"`
	// UnderReplicated partitions have a leader and lack at least one copy in sync.
	UnderReplicated int `json:"under_replicated"`
	// BelowMin have fewer copies in sync than min.insync.replicas: writes with
	// acks=all are refused.
	BelowMin int `json:"below_min"`
	// Since is from when on some partition has been faulty at every sample of the
	// watcher; zero when unknown.
	Since time.Time `json:"since,omitzero"`
	// MinReading says whether min.insync.replicas could be read.
	MinReading Reading `json:"min_reading,omitzero"`
	// Faulty are the partitions that stand out: those that were asked about first,
	// then those without leader, then those that refuse writes. At most
	// [MaxFaulty]; the numbers above count all.
	Faulty []FaultyPartition `json:"faulty,omitempty"`
}

// MaxFaulty bounds Partitions.Faulty.
const MaxFaulty = 200

// FaultyPartition is a partition with its copies. Except in an [Overview], it lacks a leader or one of them.
type FaultyPartition struct {
	TopicPartition
	// Leader is -1 where there is none.
	Leader   int32   `json:"leader"`
	Replicas []int32 `json:"replicas"`
	InSync   []int32 `json:"in_sync"`
	// Offline are the copies on a broker that is away or on a failed disk.
	Offline []int32 `json:"offline,omitempty"`
	// MinInSync is min.insync.replicas, 0 when unknown.
	MinInSync int `json:"min_in_sync,omitempty"`
	// Moving says that a reassignment is copying it.
	Moving bool `json:"moving,omitempty"`
}

// Disk is one log directory of a broker.
type Disk struct {
	Reading
	Broker int32  `json:"broker"`
	Dir    string `json:"dir"`
	// Total and Usable are bytes of its file system, -1 before Kafka 3.3 (KIP-827).
	Total  int64 `json:"total"`
	Usable int64 `json:"usable"`
	// Failed says that the broker gave this directory up after an I/O error.
	Failed bool `json:"failed,omitempty"`
	// Before is an earlier sample of the watcher, for the pace; nil without one.
	Before *DiskPoint `json:"before,omitempty"`
}

// DiskPoint is how much of a disk was usable at a moment.
type DiskPoint struct {
	At     time.Time `json:"at"`
	Usable int64     `json:"usable"`
}

// Foretells says that a disk has lost enough since then to say when it will be full. A
// pace is followed for six times as long as it was watched: six hours after an hour, as
// the alert KafkaDiskFillingUp does.
func (p DiskPoint) Foretells(d Disk) bool { return d.Usable >= 0 && 6*(p.Usable-d.Usable) >= d.Usable }

// Controllers says who leads the cluster's metadata.
type Controllers struct {
	// Reading is a timeout where nobody leads: brokers hold the question back
	// until somebody does.
	Reading
	// Quorum is true for KRaft, false for a ZooKeeper cluster.
	Quorum bool `json:"quorum"`
	// Leader is the active controller, -1 for none.
	Leader int32   `json:"leader"`
	Voters []Voter `json:"voters,omitempty"`
}

// Voter is one controller of the quorum.
type Voter struct {
	ID int32 `json:"id"`
	// Behind is the number of metadata records that it lacks.
	Behind int64 `json:"behind"`
	// CaughtUp is when it last had all of them, zero when unknown.
	CaughtUp time.Time `json:"caught_up,omitzero"`
}

// UnreadGroup is a group without members whose records wait.
type UnreadGroup struct {
	Group       string `json:"group"`
	Coordinator int32  `json:"coordinator"`
	// Waiting is the number of records behind the committed offsets.
	Waiting int64 `json:"waiting"`
	// Assigns says that the group never had members: its readers assign their
	// partitions themselves and only commit (Flink, replay jobs).
	Assigns bool `json:"assigns,omitempty"`
	// Oldest is the time of the oldest record that waits, zero when unknown.
	Oldest time.Time `json:"oldest,omitzero"`
	// LastCommit is the last commit that was found, zero when none was.
	LastCommit time.Time `json:"last_commit,omitzero"`
	// Joined and Left bound the last time that it had members, zero when unknown.
	Joined time.Time `json:"joined,omitzero"`
	Left   time.Time `json:"left,omitzero"`
	// EmptyBeforeSeconds is how long nobody was there before them, 0 when unknown.
	EmptyBeforeSeconds int `json:"empty_before_seconds,omitempty"`
	// MostMembers is the group's largest size between Joined and Left, 0 when unknown.
	MostMembers int `json:"most_members,omitempty"`
	// LastClient and LastHost say who left last.
	LastClient string `json:"last_client,omitempty"`
	LastHost   string `json:"last_host,omitempty"`
}

func sortedBasics(b Basics) Basics {
	b.Absent = Ordered(b.Absent, func(x, y AbsentBroker) int { return cmp.Compare(x.ID, y.ID) })
	b.Silent = Ordered(b.Silent, func(x, y SilentBroker) int { return cmp.Compare(x.ID, y.ID) })
	b.Returns = Ordered(b.Returns, func(x, y BrokerReturns) int { return cmp.Compare(x.Broker, y.Broker) })
	b.Activity = sortedActivity(b.Activity)
	b.Disks = Ordered(b.Disks, compareDisks)
	b.Controllers.Voters = Ordered(b.Controllers.Voters, func(x, y Voter) int { return cmp.Compare(x.ID, y.ID) })
	b.Partitions.Faulty = Ordered(b.Partitions.Faulty, func(x, y FaultyPartition) int {
		return comparePartitions(x.TopicPartition, y.TopicPartition)
	})
	b.Unread = Ordered(b.Unread, func(x, y UnreadGroup) int {
		return cmp.Or(y.Left.Compare(x.Left), y.Oldest.Compare(x.Oldest), cmp.Compare(x.Group, y.Group))
	})

	return b
}

func compareDisks(x, y Disk) int {
	return cmp.Or(cmp.Compare(x.Broker, y.Broker), cmp.Compare(x.Dir, y.Dir))
}

// voterLate is how long a controller may lack metadata. A live one fetches twice a
// second.
const voterLate = time.Minute

// voterBehind is about a minute of metadata: the leader writes at least every 500 ms
// (metadata.max.idle.interval.ms). It counts where a controller never caught up.
const voterBehind = 120

// Late says that a controller has lacked metadata for too long.
func (v Voter) Late(now time.Time) bool {
	if v.CaughtUp.IsZero() {
		return v.Behind >= voterBehind
	}
	return v.Behind > 0 && now.Sub(v.CaughtUp) >= voterLate
}
