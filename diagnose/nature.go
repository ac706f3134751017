package diagnose

import (
	"cmp"
	"time"
)

// Nature is a set of ways in which a class behaves over time. One diagnosis needs none of it; an
// incident does, to tell a new cause from the next phase of the one that it has.
type Nature uint16

// The natures.
const (
	// Symptom says how a group suffers rather than why.
	Symptom Nature = 1 << iota
	// StopsGroup is a phase of consumers that hang or die: a hang ends in an eviction, and that in an empty group.
	StopsGroup
	// Hangs is a phase of consumers that stay members and commit nothing.
	Hangs
	// FollowsRestart is how a consumer that somebody restarts may look.
	FollowsRestart
	// ProcessDied says that a consumer's process ended without closing.
	ProcessDied
	// Recurs can evict a consumer again and again.
	Recurs
	// KillsMembers makes consumers drop out, so that their losses look like evictions.
	KillsMembers
	// CutsOffClients is an outage of brokers that stops groups.
	CutsOffClients
	// BrokerAway comes with any restart of a broker, for a while.
	BrokerAway
	// FullCache says that the fetch session cache is too small.
	FullCache
	// Continuous lasts without a break, so that one diagnosis without it shows that it has gone.
	Continuous
	// TellsLosses rests on consumers that dropped out, and so may be the effect of what kills members.
	TellsLosses
	// Lags says why a group reads too slowly. Whether that is trouble yet is for its health to say.
	Lags
	// BareWait is what a healthy job or sink gets too, for nothing but its wait.
	BareWait
)

var familyNatures = map[Family]Nature{
	FamilyBasics:          Continuous,
	FamilyStall:           Continuous,
	FamilyEvictionTrigger: StopsGroup | TellsLosses,
	FamilySustainedThrash: FullCache,
	FamilyNone:            Symptom,
}

var classNatures = map[Class]Nature{
	KafkaUnreachable:    CutsOffClients,
	BrokerDown:          CutsOffClients | BrokerAway,
	AdvertisedAddress:   CutsOffClients,
	BrokerUnresponsive:  CutsOffClients,
	NoCoordinator:       CutsOffClients | BrokerAway,
	PartitionsOffline:   CutsOffClients,
	UnderReplicated:     BrokerAway,
	GroupWithoutMembers: Symptom | StopsGroup | BareWait,
	CacheNearLimit:      FullCache,
	SessionTimeout:      Recurs | FollowsRestart,
	ClientUnreachable:   Recurs | FollowsRestart,
	ProcessGone:         FollowsRestart | ProcessDied,
	ProcessReplaced:     FollowsRestart | ProcessDied,
	PollInterval:        Recurs,
	PollIntervalStatic:  Recurs,
	JoinSyncRace:        Recurs,
	SickLeader:          Recurs,
	RebalanceTimeout:    Recurs,
	RemovedByAdmin:      FollowsRestart,
	RollingDeploy:       Symptom | FollowsRestart | BareWait,
	RebalanceStorm:      Symptom,
	CrashLoop:           KillsMembers | TellsLosses,
	ConnectTaskFailed:   KillsMembers,
	OffsetOutOfRange:    KillsMembers,
	StuckPartition:      Hangs | BareWait,
	SlowBatch:           Symptom | StopsGroup | Hangs | BareWait,
	HotPartition:        Symptom | Lags,
	LagStableGroup:      Symptom | Lags | BareWait,
	Anomaly:             Symptom,
	Undecided:           StopsGroup | Hangs | FollowsRestart | BareWait,
}

// Is reports whether the class has any of these natures.
func (c Class) Is(n Nature) bool {
	e, _ := Lookup(c)
	return (classNatures[c]|familyNatures[e.Family])&n != 0
}

var triggers = map[Class]Class{
	PollInterval: PollInterval, PollIntervalStatic: PollInterval,
	SessionTimeout: SessionTimeout, ClientUnreachable: SessionTimeout, ProcessGone: SessionTimeout,
	JoinSyncRace: JoinSyncRace, SickLeader: JoinSyncRace,
}

// Trigger returns the class that stands for the timeout that evicted a member: the poll interval,
// the session or the join. It is empty for a class that names no eviction.
func (c Class) Trigger() Class { return triggers[c] }

// The settings that playbooks advise to raise and that Kafka lets a client read.
const (
	SettingCacheSlots     = "max.incremental.fetch.session.cache.slots"
	SettingSessionTimeout = "session.timeout.ms"
	SettingPollInterval   = "max.poll.interval.ms"
)

// How long a fault must stay away to show that a change has fixed it.
const (
	// CachePeriod is two waves of evictions: a broker evicts no session younger than 120 s, so the
	// first wave after a restart shows nothing.
	CachePeriod = 4 * time.Minute
	// EvictionPeriod outlasts the default max.poll.interval.ms.
	EvictionPeriod = 6 * time.Minute
)

// Raise is a setting whose higher value fixes a cause, and how long that takes to show.
type Raise struct {
	Setting string
	Period  time.Duration
}

var raises = map[Class]Raise{
	CacheThrash:        {SettingCacheSlots, CachePeriod},
	CacheSaturated:     {SettingCacheSlots, CachePeriod},
	CacheNearLimit:     {SettingCacheSlots, CachePeriod},
	FollowerChurn:      {SettingCacheSlots, CachePeriod},
	LeakingClient:      {SettingCacheSlots, CachePeriod},
	PollInterval:       {SettingPollInterval, EvictionPeriod},
	PollIntervalStatic: {SettingPollInterval, EvictionPeriod},
	SessionTimeout:     {SettingSessionTimeout, EvictionPeriod},
	ClientUnreachable:  {SettingSessionTimeout, EvictionPeriod},
}

// Raise is zero for a class that no readable setting fixes.
func (c Class) Raise() Raise { return raises[c] }

// Batches says how the batches of a consumer that exceeded its poll limit are.
type Batches string

// The values of the fact "batches".
const (
	BatchesFull      Batches = "full"
	BatchesSmall     Batches = "small"
	BatchesFinishing Batches = "finishing"
)

// Dropout is what a finding's facts say of a lost member. What they don't say is zero.
type Dropout struct {
	// At is when it was out of the group, at the latest.
	At time.Time
	// Period is the time between two evictions of a loop, while the next one is to be expected.
	Period  time.Duration
	Batches Batches
}

// IsSameCause reports whether two classes name one cause, at different times or in more or less detail.
func (c Class) IsSameCause(other Class) bool {
	areBothHangs := c.Is(Hangs) && other.Is(Hangs) && c.Decides() == other.Decides()
	return areBothHangs || c.Timeout() == other.Timeout()
}

// Timeout returns the timeout that ends, or has ended, a consumer with this trouble. Without one it is the class itself.
func (c Class) Timeout() Class {
	if c == SlowBatch {
		return PollInterval
	}
	return cmp.Or(c.Trigger(), c)
}

// Dropout reads the facts on a lost member.
func (f Finding) Dropout() Dropout {
	dropped, _ := f.Fact("dropped_at")
	period, _ := f.Fact("loop_seconds")
	batches, _ := f.Fact("batches")
	var at time.Time

	if dropped.Text != "" {
		at, _ = time.Parse(time.RFC3339, dropped.Text) // FactTime wrote it
	}

	return Dropout{At: at, Period: time.Duration(period.Number) * time.Second, Batches: Batches(batches.Text)}
}

// EarlierRates reads the facts of a finding about lag. It is nil unless that says which rate has changed.
func (f Finding) EarlierRates() *EarlierRates {
	written, hasWritten := f.Fact("produce_before_per_second")
	read, hasRead := f.Fact("consume_before_per_second")
	if !hasWritten || !hasRead {
		return nil
	}

	rose, _ := f.Fact("writes_rose")
	fell, _ := f.Fact("reads_fell")
	changed, _ := f.Fact("rates_changed_at")
	changedAt, _ := time.Parse(time.RFC3339, changed.Text) // FactTime wrote it

	return &EarlierRates{
		Written:    written.Number,
		Read:       read.Number,
		ChangedAt:  changedAt,
		WritesRose: rose.Text == "yes",
		ReadsFell:  fell.Text == "yes",
	}
}
