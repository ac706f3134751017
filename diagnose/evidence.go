package diagnose

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// SchemaVersion is the version that [Encode] writes. [Decode] reads it and all
// earlier ones.
const SchemaVersion = 1

// Evidence is everything the classifier may know about one target at one
// moment. It is plain data: it encodes to JSON, decodes to the same value and
// classifies the same on another machine.
type Evidence struct {
	Schema int `json:"schema"`
	// At is the only clock the classifier sees, UTC.
	At time.Time `json:"at"`
	// WindowSeconds is the span that is judged, ending at At. 600 by default,
	// never under 360: cache evictions come in waves of 120 s, so a shorter
	// window can fall into a silence (lab-measured).
	WindowSeconds int      `json:"window_seconds"`
	Trigger       *Trigger `json:"trigger,omitempty"`
	// Alert is what Prometheus says about the trigger's rule.
	Alert  Alert  `json:"alert,omitzero"`
	Target Target `json:"target"`
	// ErrorName is the error that the question or its alert names, if any.
	ErrorName ErrorName `json:"error_name,omitempty"`
	// FetchedFrom counts by broker the partitions of the target group or topic that it leads. It is only read
	// for an error about fetch sessions, and is empty where the leaders aren't known.
	FetchedFrom map[int32]int `json:"fetched_from,omitempty"`
	// TargetReading says whether the target exists: empty = there is no such
	// broker, group or topic, unreachable = a broker that is down. The zero value
	// says nothing.
	TargetReading Reading `json:"target_reading,omitzero"`
	// Near are the names that a typing error in the target may have meant, at most MaxNear.
	Near []string `json:"near,omitempty"`

	// Cluster is what the admin API says about the cluster as a whole.
	Cluster Cluster `json:"cluster"`
	// Basics is what every answer rests on: brokers, partitions, disks, controllers,
	// and groups that nobody reads.
	Basics Basics `json:"basics,omitzero"`
	// Metrics says which Prometheus dialect was read, and how well.
	Metrics MetricsSource `json:"metrics"`
	// Brokers are sorted by id.
	Brokers []Broker `json:"brokers,omitempty"`
	// GroupsReading covers listing and describing groups as a whole.
	GroupsReading Reading `json:"groups_reading"`
	// Groups are the described groups, sorted by id: the target group, or the
	// groups of a coordinator scan, or those that explain a broker's demand.
	Groups []Group `json:"groups,omitempty"`
	// Survey counts all groups, for a question about the whole cluster. Groups then holds
	// those that stand out.
	Survey Survey `json:"survey,omitzero"`
	// OtherLags are of the surveyed groups that Groups lacks: the three with the most lag, the worst first.
	OtherLags []GroupLag `json:"other_lags,omitempty"`
	// Exported is what a group exporter says, beside or instead of the admin API.
	Exported ExportedGroups `json:"exported_groups,omitzero"`
	// Watcher is what the background watcher saw in the last hour.
	Watcher Watcher `json:"watcher"`
	// Departures are the members that any group lost on the coordinators of those Groups whose
	// membership changed in the window.
	Departures Departures `json:"departures,omitzero"`
	// Clients are client-side metrics, sorted by client id.
	ClientsReading Reading  `json:"clients_reading"`
	Clients        []Client `json:"clients,omitempty"`
	// Pods says how reading pods went, PodList holds those of the groups' members,
	// sorted by namespace and name.
	Pods    Reading `json:"pods_reading"`
	PodList []Pod   `json:"pods,omitempty"`
	// Logs says how reading log text went, LogText what was found in it.
	Logs    Reading `json:"logs_reading"`
	LogText LogText `json:"logs,omitzero"`
	// Connect is read where it is configured and the question may concern a connector.
	Connect Connect `json:"connect,omitzero"`
	// Changes are those of the last hours that may touch the target; nil in older recordings.
	Changes *Changes `json:"changes,omitempty"`
	// Earlier is set where the server remembers something of the target.
	Earlier *Earlier `json:"earlier,omitempty"`
	// Silence answers [Request.Silence].
	Silence *Silence `json:"silence,omitempty"`
	// Overview answers [Request.Listing]. It is nil where Kafka didn't answer.
	Overview *Overview `json:"overview,omitempty"`
}

// MaxNear is one more than a person is asked to choose from.
const MaxNear = 21

// Mistyped says that what was asked about is not there and has left no trace.
func (e Evidence) Mistyped() bool {
	return e.TargetReading.Status == StatusEmpty && !slices.ContainsFunc(e.Groups, func(g Group) bool { return g.ID == e.Target.Group && g.Seen() })
}

// Unread reports whether neither Kafka nor Prometheus answered, and it is not known what
// stands between here and Kafka either: then there is no diagnosis to speak of, not even
// an undecided one.
func (e Evidence) Unread() bool {
	return len(e.Basics.Addresses) == 0 && !e.Cluster.Usable() && !e.Metrics.Usable() && !e.GroupsReading.Usable()
}

// Trigger is what started the diagnosis, nil for a question without an alert.
type Trigger struct {
	// AlertName is the alert's name as it came.
	AlertName string `json:"alert_name"`
	// Labels are the alert's labels, bounded by the receiver.
	Labels   map[string]string `json:"labels,omitempty"`
	StartsAt time.Time         `json:"starts_at,omitzero"`
	// EndsAt is when it was resolved, zero while it fires.
	EndsAt time.Time `json:"ends_at,omitzero"`
	// Severity is what the alert calls itself: critical, warning, page.
	Severity string `json:"severity,omitempty"`
	// RunbookURL is the page that the alert names for whoever gets it.
	RunbookURL string `json:"runbook_url,omitempty"`
	// Expression is what the alert's link says that it measures. Whoever can post an
	// alert can write it: it is shown, never sent to Prometheus.
	Expression string `json:"expression,omitempty"`
	// ErrorName is the error that its annotations name. It chooses what is read, and is no evidence.
	ErrorName ErrorName `json:"error_name,omitempty"`
}

// Target is what is asked about. Broker is nil, and the strings are empty,
// where the question does not name one.
type Target struct {
	Cluster string `json:"cluster"`
	Broker  *int32 `json:"broker"`
	Group   string `json:"group"`
	Topic   string `json:"topic"`
}

// Cluster is the cluster as the admin API shows it.
type Cluster struct {
	Reading
	ID string `json:"id,omitempty"`
	// ControllerID is the active controller's broker id, -1 when unknown.
	ControllerID int32 `json:"controller_id"`
	// Version is the release the brokers' ApiVersions point to, for example
	// "3.8 or newer"; an override from the configuration wins.
	Version string `json:"version,omitempty"`
	// ShardedCache is true from Kafka 3.8 on, where the fetch session cache has
	// 8 shards and a capacity of 8·⌊slots/8⌋ (KAFKA-9401). Nil when unknown.
	ShardedCache *bool `json:"sharded_cache,omitempty"`
	// Flavour is "apache" or the name of a Kafka-like system to which the
	// fetch-session classes do not apply.
	Flavour string `json:"flavour,omitempty"`
	// Secured says that it was read with TLS or SASL.
	Secured bool `json:"secured,omitempty"`
	// CommandConfig is the path of the user's client.properties, if Kafka's tools can read it.
	CommandConfig string `json:"command_config,omitempty"`
}

// MetricsSource is the Prometheus side as a whole.
type MetricsSource struct {
	Reading
	// Dialect is the exporter dialect that was resolved: "jmx-none" (MSK),
	// "jmx-examples", "strimzi", …
	Dialect string `json:"dialect,omitempty"`
	// Selector is the cluster matcher that was applied, as written in PromQL.
	Selector string `json:"selector,omitempty"`
	// ScrapeSeconds is the scrape interval seen in the samples (median gap),
	// 0 when unknown.
	ScrapeSeconds float64 `json:"scrape_seconds,omitempty"`
	// RangeSeconds is how far back the raw samples reach, at least
	// WindowSeconds.
	RangeSeconds int `json:"range_seconds,omitempty"`
}

// Broker is one broker. Its series are under Signals, by [Signal].
type Broker struct {
	ID   int32  `json:"id"`
	Host string `json:"host,omitempty"`
	Rack string `json:"rack,omitempty"`
	// Identity says how the metric series were matched to this broker
	// ("label broker_id", "advertised host", "unique leader count"), or why
	// they could not be (status not ok).
	Identity Reading `json:"identity"`
	// Signals holds raw samples by signal. A signal that is not in the map was
	// not asked for.
	Signals map[Signal]Metric `json:"signals,omitempty"`
	// Slots is max.incremental.fetch.session.cache.slots (DescribeConfigs).
	Slots Setting `json:"slots"`
	// Settings are the other configs rules use, by config name.
	Settings map[string]Setting `json:"settings,omitempty"`
	// Leading is the number of partitions this broker leads by metadata.
	Leading *int `json:"leading,omitempty"`
	// Awaited is the number of partitions whose preferred leader this broker is
	// and which another broker leads: what the next preferred election brings back.
	Awaited *int `json:"awaited,omitempty"`
	// Demand is how many fetch sessions this broker has to hold.
	Demand Demand `json:"demand"`
	// Software counts client connections by library (socket-server-metrics).
	SoftwareReading Reading    `json:"software_reading"`
	Software        []Software `json:"software,omitempty"`
	// SoftwareGone are libraries that were connected within the range that was read
	// (MetricsSource.RangeSeconds) and are not any more, with the most connections
	// that they had.
	SoftwareGoneReading Reading    `json:"software_gone_reading,omitzero"`
	SoftwareGone        []Software `json:"software_gone,omitempty"`
	// ConnectionsPeak bounds the client connections at any moment of that range: who
	// was there when something happened may have left since. 0 when unknown.
	ConnectionsPeak int `json:"connections_peak,omitempty"`
}

// Setting is one configuration value with its origin.
type Setting struct {
	Reading
	Value string `json:"value,omitempty"`
	// Origin is Kafka's config source, for example STATIC_BROKER_CONFIG.
	Origin string `json:"origin,omitempty"`
}

// Demand is the number of live fetch sessions that a broker must hold.
//
// Topology counts are exact for group consumers and follower fetchers; clients
// outside groups are not in them. Connections bound the demand from above,
// since one client holds at most one session per broker.
type Demand struct {
	Reading
	// Consumers is the number of group members with a partition led here,
	// without members of libraries that use no sessions (librdkafka, Sarama).
	Consumers int `json:"consumers"`
	// PreferredConsumers is that number once each partition is led by its preferred leader. It is nil where it is the same.
	PreferredConsumers *int `json:"preferred_consumers,omitempty"`
	// Unidentified is how many of the consumers may be of such a library after all. It is nil where that wasn't counted.
	Unidentified *int `json:"unidentified,omitempty"`
	// Followers is Σ over followers of min(num.replica.fetchers, partitions
	// they replicate from here).
	Followers int `json:"followers"`
	// Connections is the number of client connections on this broker, the
	// upper bound; -1 when not exported.
	Connections int `json:"connections"`
	// ByGroup names the biggest users, most first, at most ten.
	ByGroup []GroupDemand `json:"by_group,omitempty"`
	// ByClient counts the same members by client id, with * for what tells
	// instances apart (notifier-*), and ByHost by host; most first, at most ten each.
	ByClient []NamedDemand `json:"by_client,omitempty"`
	ByHost   []NamedDemand `json:"by_host,omitempty"`
}

// DemandNamed is the most that a list of Demand names.
const DemandNamed = 10

// GroupDemand is one group's share of a broker's demand.
type GroupDemand struct {
	Group   string `json:"group"`
	Members int    `json:"members"`
}

// NamedDemand is the share of a family of client ids, or of a host: members with a
// partition led by the broker, and in how many groups.
type NamedDemand struct {
	Name    string `json:"name"`
	Members int    `json:"members"`
	Groups  int    `json:"groups"`
}

// Software is a client library seen on a broker's connections.
type Software struct {
	Name        string `json:"name"`
	Version     string `json:"version"`
	Connections int    `json:"connections"`
}

// Metric is one signal of one broker or client: how it was read, and the raw
// samples. Several series stand side by side when one signal has several label
// sets (RequestsPerSec by version) or when the scrape target changed its name
// at a restart.
type Metric struct {
	Reading
	// Stale says that the samples end early: the broker is no longer scraped.
	Stale  bool     `json:"stale,omitempty"`
	Series []Series `json:"series,omitempty"`
}

// Series is one label set with its samples, oldest first.
type Series struct {
	// Labels are those that tell the series of one signal apart.
	Labels  map[string]string `json:"labels,omitempty"`
	Samples []Sample          `json:"samples"`
}

// Sample is one scraped value. It encodes as [unix milliseconds, value].
type Sample struct {
	T time.Time
	V float64
}

// Group is one consumer group.
type Group struct {
	Reading
	ID string `json:"id"`
	// Protocol is "classic", "consumer" (KIP-848), "share" or "streams".
	Protocol string `json:"protocol,omitempty"`
	// ProtocolType is "consumer", "connect" or what the group says.
	ProtocolType string `json:"protocol_type,omitempty"`
	// Coordinator is the broker id, -1 when unknown.
	Coordinator int32 `json:"coordinator"`
	// Snapshots are the group as described, oldest first, only where it
	// changed; the last one is the current state.
	Snapshots []GroupSnapshot `json:"snapshots,omitempty"`
	// Settings are settings of the group itself, by Kafka's names. A KIP-848 group
	// may have a session timeout and a heartbeat interval of its own
	// (consumer.session.timeout.ms, consumer.heartbeat.interval.ms), which replace
	// those of its coordinator. Absent where they were not asked for.
	Settings map[string]Setting `json:"settings,omitempty"`
	// History is the group's log in __consumer_offsets.
	History GroupHistory `json:"history"`
	// LostMembers has the sampled offsets of the members that have gone, where History can't be read.
	LostMembers []MemberOffsets `json:"lost_members,omitempty"`
	// Lag holds the total over time, oldest first.
	LagReading Reading    `json:"lag_reading"`
	Lag        []LagPoint `json:"lag,omitempty"`
	// Progress is the same by partition.
	Progress Progress `json:"progress,omitzero"`
	// Streams are the topics that a streams group needs, as its members described them.
	Streams []StreamsTopic `json:"streams,omitempty"`
	// Locks are about the records that a share group hands out; only read of the target.
	Locks *ShareLocks `json:"locks,omitempty"`
	// MaxLagSeconds is how far behind the configuration lets it be; 0 = its learned schedule decides.
	MaxLagSeconds int `json:"max_lag_seconds,omitempty"`
	// Kind is what the configuration says that its software is.
	Kind ReaderKind `json:"kind,omitempty"`
	// SessionTimeoutMS and MaxPollIntervalMS are what the configuration says of its consumers; 0 = not stated.
	SessionTimeoutMS  int32 `json:"session_timeout_ms,omitempty"`
	MaxPollIntervalMS int32 `json:"max_poll_interval_ms,omitempty"`
	// Diversions are the retry and dead-letter topics of what it reads, sorted. They are only read of the
	// group or topic that is asked about, and the reading is nil where it has none.
	DiversionsReading *Reading    `json:"diversions_reading,omitempty"`
	Diversions        []Diversion `json:"diversions,omitempty"`
	// Schedule is the schedule that a server has learned for it, across restarts.
	Schedule Schedule `json:"habit,omitzero"`
	// Outages are the last times that the watcher saw the brokers fail it, oldest first.
	Outages []GroupOutage `json:"outages,omitempty"`
	// StoppedWith counts the other groups that the watcher saw stop committing when this one did. It is 0 where they
	// are too few to matter, or the group is known to pause together with others.
	StoppedWith int `json:"stopped_with,omitempty"`
}

// Schedule is how long a group may let records wait between commits, and between its runs as a job; 0 = none is known.
type Schedule struct {
	CommitPauseSeconds int `json:"commit_pause_seconds,omitempty"`
	RunPauseSeconds    int `json:"run_pause_seconds,omitempty"`
	// CommitPauseOnceSeconds and RunPauseOnceSeconds are the parts of those pauses that were seen only once.
	CommitPauseOnceSeconds int `json:"commit_pause_once_seconds,omitempty"`
	RunPauseOnceSeconds    int `json:"run_pause_once_seconds,omitempty"`
	// Expected is about the wait that is under way, or would begin now. It is zero if none is expected.
	Expected ExpectedWait `json:"expected,omitzero"`
	// WaitedUntil is the last sample of a wait that was held back, unless that was a job's or a sink's of under an hour.
	WaitedUntil time.Time `json:"waited_until,omitzero"`
	// DelaySeconds is how long it was seen to hold each record, as the reader of a delay topic does.
	DelaySeconds int `json:"delay_seconds,omitempty"`
	// CommitsRegularly says that its reader never joins, and has committed often enough to be meant to run for good.
	CommitsRegularly bool `json:"commits_regularly,omitempty"`

	// UnprovenSince is since when a server has watched the group without seeing it work. For all it knows, the group
	// is a job between two runs if MayBeJob is set, and a sink between two commits if MayCommitRarely is.
	UnprovenSince   time.Time `json:"unproven_since,omitzero"`
	MayBeJob        bool      `json:"may_be_job,omitempty"`
	MayCommitRarely bool      `json:"may_commit_rarely,omitempty"`
	// IdleSince is when the last run of such a group ended, zero during a run and when unknown.
	IdleSince time.Time `json:"idle_since,omitzero"`

	// PlannedPause says that the pause before its last run was planned work.
	PlannedPause bool `json:"planned_pause,omitempty"`
	// IsNoJob says that its earlier pauses were outages.
	IsNoJob bool `json:"is_no_job,omitempty"`
	// StartsOnDemand says that its pauses have lasted only until records came, as under KEDA.
	StartsOnDemand bool `json:"starts_on_demand,omitempty"`
	// Replaced says that it was a pod's own group, and that its successor's took over.
	Replaced bool `json:"replaced,omitempty"`
	// Brief says that its only consumer left within an hour of its creation.
	Brief bool `json:"brief,omitempty"`

	// EarlierRunSeconds is how long the run before its last one lasted. Only earlier releases' evidence has it.
	EarlierRunSeconds int `json:"earlier_run_seconds,omitempty"`
	// InSeries says that it has ended like earlier short-lived groups. Only earlier releases' evidence has it.
	InSeries bool `json:"in_series,omitempty"`
}

// ExpectedWait is a wait like one that its group has had before.
type ExpectedWait struct {
	Basis WaitBasis `json:"basis"`
	// From is when it began, Seconds how long it should last, and Due when it becomes an outage.
	From    time.Time `json:"from,omitzero"`
	Seconds int       `json:"seconds,omitempty"`
	Due     time.Time `json:"due,omitzero"`
	// HasReaders says that the group's consumers stay meanwhile.
	HasReaders bool `json:"has_readers,omitempty"`
	// IsSure says that it rests on a person's word, or on a day of regular runs.
	IsSure bool `json:"is_sure,omitempty"`
}

// WaitBasis is why a wait is expected.
type WaitBasis string

// The reasons to expect a wait.
const (
	// WaitUsual is that of a job or a sink, which waits for longer than it works.
	WaitUsual WaitBasis = "usual"
	// WaitByHour began at about the same time of day as an earlier one.
	WaitByHour WaitBasis = "hour"
	// WaitShort is under ten minutes, like two before it.
	WaitShort WaitBasis = "short"
	// WaitConfirmed is one whose length the bot hasn't seen, but which somebody has called expected.
	WaitConfirmed WaitBasis = "confirmed"
)

// Seen says that the evidence holds a trace of the group: a check, a record, a commit.
func (g Group) Seen() bool {
	return len(g.Snapshots)+len(g.History.Records)+len(g.History.Commits) > 0
}

// GroupSnapshot is one answer of DescribeGroups or ConsumerGroupDescribe.
type GroupSnapshot struct {
	At time.Time `json:"at"`
	// Until is the last time the group was seen like this.
	Until    time.Time `json:"until,omitzero"`
	State    string    `json:"state"`
	Assignor string    `json:"assignor,omitempty"`
	// Epoch is the group epoch of a KIP-848 group, -1 for a classic one.
	Epoch   int32    `json:"epoch"`
	Members []Member `json:"members,omitempty"`
}

// Member is a group member as described.
type Member struct {
	ID         string `json:"id"`
	InstanceID string `json:"instance_id,omitempty"`
	ClientID   string `json:"client_id,omitempty"`
	Host       string `json:"host,omitempty"`
	// Epoch is the member epoch of KIP-848, -1 for a classic member.
	Epoch int32 `json:"epoch"`
	// OldProtocol says that the member of a KIP-848 group still speaks the classic protocol.
	OldProtocol bool             `json:"old_protocol,omitempty"`
	Partitions  []TopicPartition `json:"partitions,omitempty"`
}

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

// GroupHistory is what the group's partition of __consumer_offsets holds: the
// membership records, oldest first, and the commits that date them.
type GroupHistory struct {
	Reading
	// OffsetsPartition is the partition read, -1 when none was.
	OffsetsPartition int32 `json:"offsets_partition"`
	// From is the timestamp of the oldest record read.
	From time.Time `json:"from,omitzero"`
	// CompleteFrom is the moment from which no record is missing, up to AsOf.
	CompleteFrom time.Time `json:"complete_from,omitzero"`
	// Baseline says that a membership record from before the window was found,
	// so that "who left" is visible. Without it a verdict about membership is
	// never confirmed.
	Baseline bool          `json:"baseline"`
	Records  []GroupRecord `json:"records,omitempty"`
	Commits  []Commit      `json:"commits,omitempty"`
	// RecordsCut says that the window has more records than are kept. Whoever left before the first one isn't counted.
	RecordsCut bool `json:"records_cut,omitempty"`
	// Summary is set if Commits is a selection. Evidence of earlier releases has a selection without saying so.
	Summary *CommitSummary `json:"summary,omitempty"`
	// Elections are the times that the partition got a leader anew, oldest first.
	Elections []CoordinatorElection `json:"elections,omitempty"`
}

// GroupRecord is the group's membership at one moment: one GroupMetadata value
// of a classic group, as a rebalance left it, or what the records of a KIP-848
// group add up to after one change.
type GroupRecord struct {
	// At is the record's timestamp. For a KIP-848 group it is the moment of the
	// change itself: a member is written down as it joins, leaves or is fenced.
	At time.Time `json:"at"`
	// StateAt is currentStateTimestamp (value v2+): for a record that ends a
	// rebalance, the end of its join phase. Zero when unknown, and for KIP-848
	// groups, which have no join phase.
	StateAt time.Time `json:"state_at,omitzero"`
	// Tombstone says that the group was deleted.
	Tombstone bool `json:"tombstone,omitempty"`
	// Protocol is "consumer" for the records of a KIP-848 group, empty for
	// classic ones. A group that was converted has both.
	Protocol string `json:"protocol,omitempty"`
	// Generation is the generation of a classic group, the group epoch of a
	// KIP-848 group. Several records of one epoch show how its members take up
	// their new assignments.
	Generation int32          `json:"generation"`
	Assignor   string         `json:"assignor,omitempty"`
	Leader     string         `json:"leader,omitempty"`
	Members    []RecordMember `json:"members,omitempty"`
	// Changes stands for Members in stored evidence; see [Evidence.Packed].
	Changes *MemberChanges `json:"changes,omitempty"`
}

// RecordMember is a member inside a GroupRecord. The timeouts identify the
// client family and the limits without access to the client.
type RecordMember struct {
	ID         string `json:"id"`
	InstanceID string `json:"instance_id,omitempty"`
	ClientID   string `json:"client_id,omitempty"`
	Host       string `json:"host,omitempty"`
	// RebalanceTimeoutMS equals max.poll.interval.ms for Java and librdkafka.
	RebalanceTimeoutMS int32 `json:"rebalance_timeout_ms"`
	// SessionTimeoutMS is 0 for members of the KIP-848 protocol: theirs is a
	// setting of the coordinator or group and in no record.
	SessionTimeoutMS int32 `json:"session_timeout_ms"`
	// Partitions are those it holds, with KIP-848 those that it was asked to
	// give up included.
	Partitions []TopicPartition `json:"partitions,omitempty"`
	// Subscription is zero unless the member is a consumer in a classic group.
	Subscription SubscriptionFormat `json:"subscription,omitzero"`

	// The rest is for members of KIP-848 groups.

	// Epoch is the member's epoch, [EpochLeftForNow] for a static member that
	// left and may come back; 0 when unknown.
	Epoch int32 `json:"epoch,omitempty"`
	// State is how far the member has taken up its assignment: MemberStable,
	// MemberUnrevoked or MemberUnreleased; empty when unknown.
	State string `json:"state,omitempty"`
	// StateAt is since when epoch, state and partitions are as shown.
	StateAt time.Time `json:"state_at,omitzero"`
	// Revoking are the partitions that it was asked to give up and still holds.
	Revoking []TopicPartition `json:"revoking,omitempty"`
}

// SubscriptionFormat says how a consumer encoded its subscription, which differs between client libraries. It holds
// none of the content. The zero value means that the subscription wasn't read.
type SubscriptionFormat struct {
	Version  int16      `json:"version"`
	UserData FieldState `json:"user_data,omitempty"`
	// Sticky says that the user data has the layout of a sticky assignor's previous assignment.
	Sticky bool `json:"sticky,omitempty"`
	// Truncated says that it ends after the user data, although its version has more fields.
	Truncated bool `json:"truncated,omitempty"`
	// Rack is "" before version 3.
	Rack FieldState `json:"rack,omitempty"`
}

// FieldState says what a nullable field of Kafka's protocol holds.
type FieldState string

// The states of a nullable field.
const (
	FieldNull    FieldState = "null"
	FieldEmpty   FieldState = "empty"
	FieldPresent FieldState = "present"
)

// EpochLeftForNow is the member epoch of a static member that has left and is
// waited for until its session runs out (KIP-848, LEAVE_GROUP_STATIC_MEMBER_EPOCH).
const EpochLeftForNow = -2

// The states of a KIP-848 member (Kafka's MemberState).
const (
	// MemberStable has everything it was given.
	MemberStable = "stable"
	// MemberUnrevoked was asked to give up partitions and has not yet. If it
	// takes longer than its rebalance timeout, it is fenced.
	MemberUnrevoked = "unrevoked"
	// MemberUnreleased waits for partitions that others still hold.
	MemberUnreleased = "unreleased"
)

// Commit is one offset commit of one partition.
type Commit struct {
	At time.Time `json:"at"`
	TopicPartition
	Offset int64 `json:"offset"`
}

// LagPoint is a group's lag at one moment, in records.
type LagPoint struct {
	At    time.Time `json:"at"`
	Total int64     `json:"total"`
	// EndTotal and CommittedTotal are the sums it comes from: their growth
	// tells produce and consume rates.
	EndTotal       int64 `json:"end_total"`
	CommittedTotal int64 `json:"committed_total"`
	// Hidden is the number of partitions that could not be read.
	Hidden int `json:"hidden,omitempty"`
}

// Watcher is the background watcher's memory.
type Watcher struct {
	Reading
	// Since is the moment from which it has watched without a gap.
	Since time.Time `json:"since,omitzero"`
	// Losses are members that disappeared, oldest first, in all groups of the
	// cluster.
	Losses []Loss `json:"losses,omitempty"`
	// StableGroups is the number of groups on each coordinator that kept their
	// members through the window, by broker id.
	StableGroups []CoordinatorGroups `json:"stable_groups,omitempty"`
	// Gap is the last time that it reached no broker, if every broker has answered and every partition has had a
	// leader in the 3 minutes before that and ever since.
	Gap WatchGap `json:"gap,omitzero"`
}

// WatchGap is a span in which the watcher reached no broker.
type WatchGap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Commits says that __consumer_offsets got records throughout its last 3 minutes: only the watcher was cut off.
	Commits bool `json:"commits,omitempty"`
}

// Departures is what the offsets topic says about all groups of some coordinators. It tells
// whether other groups account for a broker's counters.
type Departures struct {
	// Reading is OK only if Losses lacks nobody.
	Reading
	// Losses are oldest first, from a minute before the window. By is the record that no longer
	// lists the member, After the earliest moment at which it can have gone.
	Losses []Loss `json:"losses,omitempty"`
	// StableGroups stands in for the watcher's where none has seen the whole window. It is set only if Losses lacks nobody.
	StableGroups []CoordinatorGroups `json:"stable_groups,omitempty"`
}

// CoordinatorGroups counts the groups of one coordinator.
type CoordinatorGroups struct {
	Broker int32 `json:"broker"`
	Stable int   `json:"stable"`
	Hurt   int   `json:"hurt"`
}

// Loss is one member that left a group between two samples of the watcher.
type Loss struct {
	Group       string `json:"group"`
	Coordinator int32  `json:"coordinator"`
	MemberID    string `json:"member_id"`
	ClientID    string `json:"client_id,omitempty"`
	Host        string `json:"host,omitempty"`
	// After and By bound the moment: last seen, first missed.
	After time.Time `json:"after"`
	By    time.Time `json:"by"`
}

// Client is one consumer process as its own metrics show it.
type Client struct {
	ClientID string `json:"client_id"`
	// Instance is the scrape target.
	Instance string            `json:"instance,omitempty"`
	Signals  map[Signal]Metric `json:"signals,omitempty"`
}

// ExportedGroups is what a group exporter (kminion, kafka_exporter, …) says
// about groups, beside or instead of the admin API. It counts members and lag
// and names nobody: it shows that somebody came or went, never who or why, so
// that nothing rests on it alone with certainty.
type ExportedGroups struct {
	Reading
	// Groups are sorted by id.
	Groups []ExportedGroup `json:"groups,omitempty"`
}

// ExportedGroup is one group over the range that was read.
type ExportedGroup struct {
	ID string `json:"id"`
	// Exporter is "kminion", "kafka_exporter", "kafka-lag-exporter", "Burrow" or
	// "Amazon MSK".
	Exporter string `json:"exporter"`
	// Members is the number of members, one sample a scrape; nil where the
	// exporter does not count them, or cannot for this group (see Doubt).
	Members []Sample `json:"members,omitempty"`
	// States is the group's state as scraped, oldest first; nil where the
	// exporter has none.
	States []StateSpan `json:"states,omitempty"`
	// Lag is the sum over partitions, in records.
	Lag []Sample `json:"lag,omitempty"`
	// Doubt says why the member count was left out: some exporters show 0
	// members, or none, for groups of the KIP-848 protocol (measured).
	Doubt string `json:"doubt,omitempty"`
}

// StateSpan is a group state and the scrapes between which it was seen.
type StateSpan struct {
	State string    `json:"state"`
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

func sortedExported(e ExportedGroups) ExportedGroups {
	e.Groups = mapped(Ordered(e.Groups, func(a, b ExportedGroup) int { return cmp.Compare(a.ID, b.ID) }), func(g ExportedGroup) ExportedGroup {
		g.Members, g.Lag = Ordered(g.Members, compareSamples), Ordered(g.Lag, compareSamples)
		g.States = Ordered(g.States, func(a, b StateSpan) int {
			return cmp.Or(a.From.Compare(b.From), a.Until.Compare(b.Until), cmp.Compare(a.State, b.State))
		})
		return g
	})

	return e
}

func (e ExportedGroups) validate(bad func(format string, args ...any)) {
	seen := map[string]bool{}
	for _, g := range e.Groups {
		switch {
		case g.ID == "":
			bad("field exported_groups: a group has no id")
		case seen[g.ID]:
			bad("field exported_groups: group %q is there twice", g.ID)
		}

		seen[g.ID] = true
	}
}

// LostStateSignals are the refusals that clients get after a coordinator has lost their group's state.
var LostStateSignals = [...]Signal{SignalCommit69, SignalCommit22, SignalGroupBeat69}

// Pod is the pod behind a member's address, as kube-state-metrics and cAdvisor
// show it.
type Pod struct {
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	// IP is the pod's address; members carry it as their host. It is empty where
	// other pods had it at the same time (host network).
	IP   string `json:"ip,omitempty"`
	Node string `json:"node,omitempty"`
	// HostIP is its node's address: what a broker sees of a pod on the host's
	// network, or behind address translation.
	HostIP string `json:"host_ip,omitempty"`
	// Started is the pod's start, not that of its containers.
	Started time.Time `json:"started,omitzero"`
	// FirstSeen and LastSeen bound the scrapes in which the pod was listed.
	FirstSeen time.Time `json:"first_seen,omitzero"`
	LastSeen  time.Time `json:"last_seen,omitzero"`
	// Signals holds raw samples, one series a container.
	Signals map[Signal]Metric `json:"signals,omitempty"`
}

// Pod signals, one series a container.
const (
	// SignalPodRestarts counts restarts [kube_pod_container_status_restarts_total].
	SignalPodRestarts Signal = "pod.restarts"
	// SignalPodTerminated is 1 for the reason of the last end, a label, for
	// example OOMKilled [kube_pod_container_status_last_terminated_reason].
	SignalPodTerminated Signal = "pod.last_terminated"
	// SignalPodOOM counts processes killed for memory [container_oom_events_total].
	SignalPodOOM Signal = "pod.oom_events"
	// SignalPodPeriods and SignalPodThrottled count the scheduler's periods of
	// 100 ms, and those in which the container used up its CPU quota
	// [container_cpu_cfs_periods_total, …_throttled_periods_total].
	SignalPodPeriods   Signal = "pod.cpu_periods"
	SignalPodThrottled Signal = "pod.cpu_throttled_periods"
)

// PodSignals lists every pod signal in the order of their names.
func PodSignals() []Signal {
	return slices.Sorted(slices.Values([]Signal{SignalPodRestarts, SignalPodTerminated, SignalPodOOM, SignalPodPeriods, SignalPodThrottled}))
}

func comparePods(a, b Pod) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.IP, b.IP), a.FirstSeen.Compare(b.FirstSeen))
}

func sortedPod(p Pod) Pod {
	p.Signals = sortedSignals(p.Signals)
	return p
}

// PodNames lists the names in a member's texts (client id, group.instance.id)
// that could be a pod's, longest first: the text itself and what is left without
// up to four parts that clients put behind it (orders-7f8b9c6d5-x2x9z-consumer-1).
// A pod's name ends in an ordinal or in five characters of a hash.
func PodNames(texts ...string) []string {
	var out []string
	for _, t := range texts {
		for _, chunk := range podChunks.FindAllString(t[:min(len(t), 300)], 20) {
			for range 5 {
				if podEnd.MatchString(chunk) && len(chunk) <= 253 && !slices.Contains(out, chunk) {
					out = append(out, chunk)
				}

				cut := strings.LastIndexByte(chunk, '-')
				if cut < 1 {
					break
				}

				chunk = chunk[:cut]
			}
		}
	}

	slices.SortStableFunc(out, func(a, b string) int { return len(b) - len(a) })
	return out
}

var (
	podChunks = regexp.MustCompile(`[a-z0-9][a-z0-9-]*`)
	podEnd    = regexp.MustCompile(`^[a-z0-9-]*-(?:[0-9]{1,4}|[a-z0-9]{5})$`)
	// PodHash is the end that a Deployment gives to its pods' names: the hash of
	// the template and five characters, from an alphabet without vowels
	// (k8s.io/apimachinery/pkg/util/rand).
	PodHash = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{6,10}-[bcdfghjklmnpqrstvwxz2456789]{5}$`)
)

// MemberAddress is a member's host as an IP address in its shortest form: Java writes
// "/10.1.2.3", "name/10.1.2.3", and IPv6 without "::". What is no address comes
// back as it is.
func MemberAddress(host string) string {
	host = host[strings.LastIndexByte(host, '/')+1:]
	if a, err := netip.ParseAddr(host); err == nil {
		return a.Unmap().WithZone("").String()
	}
	return host
}

// Status says how reading one piece of evidence ended.
type Status string

// The statuses. Absent is not zero: StatusEmpty means the source answered and
// had nothing, StatusNotExported means the source can never have it as it is
// configured now, StatusUnsupported that the thing cannot exist there.
const (
	StatusOK          Status = "ok"
	StatusPartial     Status = "partial"
	StatusEmpty       Status = "empty"
	StatusForbidden   Status = "forbidden"
	StatusTimeout     Status = "timeout"
	StatusUnreachable Status = "unreachable"
	StatusUnsupported Status = "unsupported"
	StatusNotExported Status = "not_exported"
	StatusSkipped     Status = "skipped"
	StatusFailed      Status = "failed"
)

// Reading tells where a piece of evidence comes from and how reading it ended.
// The zero Reading is "skipped": nobody asked.
type Reading struct {
	Status Status `json:"status"`
	// AsOf is the moment the source answered for, UTC.
	AsOf time.Time `json:"as_of,omitzero"`
	// DurationMS is how long the source took, in milliseconds.
	DurationMS int64 `json:"duration_ms,omitempty"`
	// Source is the exact query or API call, for example
	// `prometheus: kafka_server_…{cluster="x"}[20m]` or `kafka: DescribeGroups`.
	Source string `json:"source,omitempty"`
	// Link opens the same query for a person; empty when no base URL is configured.
	Link string `json:"link,omitempty"`
	// Error is safe to show: no URL, host name, secret or stack trace.
	Error string `json:"error,omitempty"`
	// Hint says what to change so that the evidence becomes readable, for
	// example which ACL is missing or which exporter rule drops the series.
	Hint string `json:"hint,omitempty"`
}

// OK reports whether the evidence was read whole.
func (r Reading) OK() bool { return r.Status == StatusOK }

// Usable reports whether the evidence may be used, whole or in part. An empty
// answer is usable: the source said there is nothing.
func (r Reading) Usable() bool {
	return r.Status == StatusOK || r.Status == StatusPartial || r.Status == StatusEmpty
}

// Known returns the status, with the zero value spelled out.
func (r Reading) Known() Status {
	if r.Status == "" {
		return StatusSkipped
	}
	return r.Status
}

// Words says how a reading ended, for people.
func (s Status) Words() string {
	switch s {
	case StatusOK:
		return "read"
	case StatusPartial:
		return "read in part"
	case StatusEmpty:
		return "nothing there"
	case StatusForbidden:
		return "access denied"
	case StatusTimeout:
		return "no answer in time"
	case StatusUnreachable:
		return "not reachable"
	case StatusUnsupported:
		return "not possible here"
	case StatusNotExported:
		return "not exported"
	case StatusFailed:
		return "reading failed"
	default:
		return "not looked at"
	}
}

// Alert is what Prometheus says about the alert that started the diagnosis: what
// its rule measures, and how that stands now. No list of alert names is needed.
type Alert struct {
	Reading
	// Expression is the rule's expression, empty where Prometheus did not show it.
	Expression string `json:"expression,omitempty"`
	// Comparison is the sign before the threshold: >, >=, <, <=, == or !=. Empty
	// where the expression ends in none.
	Comparison string `json:"comparison,omitempty"`
	// Threshold is what the value is compared with, nil where it is no fixed number.
	Threshold *float64 `json:"threshold,omitempty"`
	// Value is the measured value when the rule was last evaluated, nil when unknown.
	Value *float64 `json:"value,omitempty"`
	// Metrics are the series that the expression reads, by name; without the rule,
	// those of the trigger's expression.
	Metrics []AlertMetric `json:"metrics,omitempty"`
	// ActiveAt is since when the expression holds; the alert began the rule's `for` later.
	ActiveAt time.Time `json:"active_at,omitzero"`
	// History is the value over time, in whole minutes.
	History []Sample `json:"history,omitempty"`
	// Peers is the value for each PeerKind: each instance, topic or group. Many are thinned out.
	PeerKind string      `json:"peer_kind,omitempty"`
	Peers    []AlertPeer `json:"peers,omitempty"`
	// Traffic is the topic whose writes changed most around the alert's onset.
	Traffic TrafficChange `json:"traffic,omitzero"`
}

// TrafficChange is what was written to a topic before and after a moment, in bytes a second.
type TrafficChange struct {
	Topic  string  `json:"topic"`
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	// Total is what all topics got before.
	Total float64 `json:"total"`
}

// AlertPeer is what an alert's expression gives for one instance, topic or group.
type AlertPeer struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	// Alerted marks the one that the alert is about.
	Alerted bool `json:"alerted,omitempty"`
}

// FiresLow reports whether lower values are the worse ones.
func (a Alert) FiresLow() bool {
	return strings.HasPrefix(a.Comparison, "<") || (a.Comparison == "==" && a.Threshold != nil && *a.Threshold <= 0)
}

// AlertMeasure is what the firing alert measures; zero if that is unknown or none fires.
func (e *Evidence) AlertMeasure() alertrule.Measure {
	if !e.Trigger.Fires() {
		return alertrule.Unknown
	}
	if name := e.Trigger.ErrorName; name != "" {
		return alertrule.MeasureError(string(name))
	}
	return alertrule.MeasureAlert(cmp.Or(e.Alert.Expression, e.Trigger.Expression), e.Trigger.Labels, e.Trigger.AlertName)
}

// AlertMetric is one of the series that an alert's expression reads.
type AlertMetric struct {
	Name string `json:"name"`
	// Watched says that the rules read it too.
	Watched bool `json:"watched,omitempty"`
	// About says what it is: the part of Kafka that it comes from, or its HELP text.
	About string `json:"about,omitempty"`
}

// Fires reports whether an alert asks and has not ended.
func (t *Trigger) Fires() bool { return t != nil && t.EndsAt.IsZero() }

// Unwatched returns the first series that the rules do not read.
func (a Alert) Unwatched() (AlertMetric, bool) {
	i := slices.IndexFunc(a.Metrics, func(m AlertMetric) bool { return !m.Watched })
	if i < 0 {
		return AlertMetric{}, false
	}
	return a.Metrics[i], true
}
