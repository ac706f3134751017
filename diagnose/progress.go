package diagnose

import (
	"cmp"
	"time"
)

// Progress is where a group stands in its partitions at one moment, and where it and
// the producers stood a few minutes before. The brokers answer for all of it: the ends
// of a log can be looked up by time, and commits have theirs. So one read tells who
// moves, who does not, and since when.
type Progress struct {
	Reading
	// Since is the moment from which commits are known; zero when the offsets topic
	// was not read.
	Since time.Time `json:"since,omitzero"`
	// Partitions are the group's: what it committed to, what its members hold, and the
	// other partitions of those topics; of more than MaxProgress, those that stand out, and
	// one for each member's others that are in the same state.
	Partitions []PartitionProgress `json:"partitions,omitempty"`
	// Rest sums up those that are not listed.
	Rest ProgressRest `json:"rest,omitzero"`
	// Topics are the topics of these partitions.
	Topics []TopicProgress `json:"topics,omitempty"`
	// BesideMirror says that MirrorMaker 2 keeps checkpoints in this cluster, and so may sync any group's offsets.
	BesideMirror bool `json:"beside_mirror,omitempty"`
	// BrokersAheadSeconds is how far the brokers' clocks were ahead of the bot's, negative for behind. All moments are by the bot's.
	BrokersAheadSeconds int `json:"brokers_ahead_seconds,omitempty"`
	// Transactions are those that hold back readers of committed records.
	TransactionsReading Reading       `json:"transactions_reading,omitzero"`
	Transactions        []Transaction `json:"transactions,omitempty"`
	// Quotas are the limits that may hold for the group's clients.
	QuotasReading Reading       `json:"quotas_reading,omitzero"`
	Quotas        []ClientQuota `json:"quotas,omitempty"`
}

// MaxProgress is how many partitions of a group are told one by one: those without a leader or
// an owner, those that stand still longest, and those with the most lag.
const MaxProgress = 200

// ProgressRest counts partitions that are not listed, and the records that wait there.
type ProgressRest struct {
	Partitions int   `json:"partitions"`
	Waiting    int64 `json:"waiting"`
	// Mixed says that partitions of different owners or topics had to be counted together.
	Mixed bool `json:"mixed,omitempty"`
}

// PartitionProgress is one partition as its group sees it.
type PartitionProgress struct {
	TopicPartition
	// Leader is a broker id, -1 without one.
	Leader int32 `json:"leader"`
	// Owner is the id of the member that holds it, empty for nobody.
	Owner string `json:"owner,omitempty"`
	// Start and End are the first offset and the one after the last, Stable is where
	// readers of committed records have to stop (read_committed). -1 when unknown.
	Start  int64 `json:"start"`
	End    int64 `json:"end"`
	Stable int64 `json:"stable"`
	// Committed is the group's offset, -1 when it never committed.
	Committed int64 `json:"committed"`
	// CommitAt is the last commit that is known, Still since when Committed has not
	// changed, or only in a loop. StillLonger says that it may be longer: commits are known from then on only.
	CommitAt time.Time `json:"commit_at,omitzero"`
	// CaughtUpAtCommit says that the group had read to the end of the log then. It is looked up
	// for a group that ran only once, and says nothing of the records that came later.
	CaughtUpAtCommit bool      `json:"caught_up_at_commit,omitempty"`
	Still            time.Time `json:"still,omitzero"`
	StillLonger      bool      `json:"still_longer,omitempty"`
	// PauseSeconds is the usual time between two changes before that.
	PauseSeconds int `json:"pause_seconds,omitempty"`
	// Oldest is when the first unread record was written at the latest, by its own
	// timestamp: mostly within 15 s or 5 % of its age. Zero when none waits or it is unknown.
	Oldest time.Time `json:"oldest,omitzero"`
	// FirstAt is the timestamp of the log's first record. It is looked up where Committed lies past End.
	FirstAt time.Time `json:"first_at,omitzero"`
	// TransactionalProducers is how many producers have ended a transaction there. It is looked up
	// where the lag is small enough to be their markers; nil means unknown.
	TransactionalProducers *int `json:"transactional_producers,omitempty"`
	// Ends and Commits are End and Committed a few moments before, oldest first. A
	// producer's clock that is wrong makes Ends wrong.
	Ends    []Sample `json:"ends,omitempty"`
	Commits []Sample `json:"commits,omitempty"`
	// EndsObserved says that the watcher read Ends at those moments, so that no timestamp
	// of a record went into them.
	EndsObserved bool `json:"ends_observed,omitempty"`
	// Misdated says that the records' timestamps were seen to be old, absent or in the future.
	Misdated bool `json:"misdated,omitempty"`
	// Recheck is a second read of the end, made where the first could not tell the arrival.
	Recheck Recheck `json:"recheck,omitzero"`
	// Jump is the largest recent commit that went back, or ahead while the group was empty.
	Jump OffsetJump `json:"jump,omitzero"`
	// Arrivals are the first records after the last commits of owners that have gone, oldest first.
	Arrivals []Arrival `json:"arrivals,omitempty"`
	// Gaps are the last long pauses between its commits, oldest first. One partition of a group has them at most, if there are several.
	Gaps []CommitGap `json:"gaps,omitempty"`
	// Alike is the part of [Progress.Rest] that this partition stands for: those of the same owner and topic that are
	// in the same state. In evidence of earlier releases, no partition stands for the rest.
	Alike ProgressRest `json:"alike,omitzero"`
}

// CommitGap is the time between two moves of an offset.
type CommitGap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Written is the timestamp of the first record after From; zero if there is none, or it wasn't looked up.
	Written time.Time `json:"written,omitzero"`
}

// Arrival is the first record that was written to a partition after a moment, by its own timestamp.
type Arrival struct {
	After  time.Time `json:"after"`
	Offset int64     `json:"offset"`
	// At is zero if none has come; Offset is the end of the log then.
	At time.Time `json:"at,omitzero"`
}

// Recheck is how many records were written to a partition in a moment after End was read.
type Recheck struct {
	AfterMS int64 `json:"after_ms"`
	Written int64 `json:"written"`
}

// Span is the time between the two reads, 0 without a second one.
func (r Recheck) Span() time.Duration { return time.Duration(r.AfterMS) * time.Millisecond }

// OffsetJump is a commit that did not follow from reading.
type OffsetJump struct {
	At   time.Time `json:"at"`
	From int64     `json:"from"`
	To   int64     `json:"to"`
}

// Waiting is the number of records that the group has not read: all that are there, for
// one that never committed.
func (p PartitionProgress) Waiting() int64 {
	switch {
	case p.End < 0:
		return 0
	case p.Committed < p.Start:
		return max(0, p.End-max(0, p.Start))
	default:
		return max(0, p.End-p.Committed)
	}
}

// OffsetDeleted reports whether the committed offset is below the log start offset.
func (p PartitionProgress) OffsetDeleted() bool { return p.Committed >= 0 && p.Committed < p.Start }

// OffsetInLog reports whether the committed offset is known to point at something in the log.
func (p PartitionProgress) OffsetInLog() bool {
	return p.Start >= 0 && p.Start <= p.Committed && p.Committed < p.End
}

// TopicProgress is what holds for all partitions of a topic.
type TopicProgress struct {
	Topic string `json:"topic"`
	// Subscribers is the number of members that subscribe to it, -1 when unknown.
	Subscribers int `json:"subscribers"`
	// RetentionMS and RetentionBytes are retention.ms and retention.bytes, -1 for no
	// limit, 0 when unknown.
	RetentionMS    int64 `json:"retention_ms,omitempty"`
	RetentionBytes int64 `json:"retention_bytes,omitempty"`
	// Compacted says that its cleanup.policy compacts: offsets have holes, and no record
	// goes by age alone.
	Compacted bool `json:"compacted,omitempty"`
	// Mirrored says that MirrorMaker 2 has a checkpoints topic for the alias that its name begins with.
	Mirrored bool `json:"mirrored,omitempty"`
	// MovedTo is the new group that took the topic over, when this one stopped reading it and went on with others.
	MovedTo string `json:"moved_to,omitempty"`
	// RecordBytes is the mean size of a record as it is stored and sent, 0 when unknown. It
	// is only asked for where a quota or a retention counts bytes.
	RecordBytes float64 `json:"record_bytes,omitempty"`
}

// Transaction is a transaction without an end yet.
type Transaction struct {
	TopicPartition
	ProducerID int64 `json:"producer_id"`
	// First is the offset where it begins.
	First int64 `json:"first"`
	// ID is the transactional id, State that of the coordinator (Ongoing, PrepareCommit …);
	// empty when unknown, or when the coordinator knows nothing of it.
	ID    string `json:"id,omitempty"`
	State string `json:"state,omitempty"`
	// Started is when it began, TimeoutMS after how long its coordinator ends it.
	Started   time.Time `json:"started,omitzero"`
	TimeoutMS int32     `json:"timeout_ms,omitempty"`
	// Listed says whether the coordinator counts the partition to the producer's present
	// transaction; nil when unknown. If not, State and Started are those of another transaction.
	Listed *bool `json:"listed,omitempty"`
	// Last is the producer's last record there.
	Last time.Time `json:"last,omitzero"`
}

// ClientQuota is one limit that a broker holds clients to.
type ClientQuota struct {
	// User and ClientID are who it is for: a name, * for the default, empty where it does
	// not say.
	User     string `json:"user,omitempty"`
	ClientID string `json:"client_id,omitempty"`
	// Key is consumer_byte_rate or request_percentage.
	Key   string  `json:"key"`
	Value float64 `json:"value"`
}

// Precedence is the place of the quota's entity in the order in which brokers look for one, from 0
// (a user with a client id) to 7 (the default client id). Only the first that matches applies.
func (q ClientQuota) Precedence() int {
	rank := func(name string) int {
		switch name {
		case "":
			return 2
		case "*":
			return 1
		}

		return 0
	}

	return 3*rank(q.User) + rank(q.ClientID)
}

// OfNamedUser reports whether the quota holds only for clients that log in as one user.
func (q ClientQuota) OfNamedUser() bool { return q.User != "" && q.User != "*" }

func sortedProgress(p Progress) Progress {
	p.Partitions = mapped(Ordered(p.Partitions, func(a, b PartitionProgress) int { return comparePartitions(a.TopicPartition, b.TopicPartition) }), func(x PartitionProgress) PartitionProgress {
		x.Ends, x.Commits = Ordered(x.Ends, compareSamples), Ordered(x.Commits, compareSamples)
		x.Gaps = Ordered(x.Gaps, func(a, b CommitGap) int { return a.From.Compare(b.From) })
		x.Arrivals = Ordered(x.Arrivals, func(a, b Arrival) int { return cmp.Or(a.After.Compare(b.After), cmp.Compare(a.Offset, b.Offset)) })
		return x
	})

	p.Topics = Ordered(p.Topics, func(a, b TopicProgress) int { return cmp.Compare(a.Topic, b.Topic) })
	p.Transactions = Ordered(p.Transactions, func(a, b Transaction) int {
		return cmp.Or(comparePartitions(a.TopicPartition, b.TopicPartition), cmp.Compare(a.First, b.First), cmp.Compare(a.ProducerID, b.ProducerID))
	})
	p.Quotas = Ordered(p.Quotas, func(a, b ClientQuota) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value))
	})

	return p
}
