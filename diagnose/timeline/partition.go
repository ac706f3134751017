package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

const (
	// MinStallTimeout is how long any group may leave records unread: a deploy, a session timeout and a pause on purpose
	// are each over within it.
	MinStallTimeout = 2 * time.Minute
	// UsualPauses is how many of its usual pauses a group may take: sinks commit with each file or checkpoint.
	UsualPauses = 3
	// FewRecords is the lag below which rates over two minutes are noise.
	FewRecords = 20
	// shortestRate is the shortest span over which a rate is taken.
	shortestRate = 100 * time.Second
	// SmoothPause is the longest pause between commits at which shortestRate holds enough of them for a rate.
	SmoothPause = 20 * time.Second
)

// Partition is what follows from one partition's offsets. Health and the rules read the same one.
//
// Its offset moves when the group commits a new one, and it rests while records wait and it doesn't move.
type Partition struct {
	diagnose.PartitionProgress

	// Lag is what the group is expected to read there.
	Lag int64
	// Dropped says that the group has offsets there and no longer reads the topic.
	Dropped bool
	// Moved says that the topic is dropped because its reader has a group of its own now.
	Moved bool

	// Arrived is when the oldest unread record came, at the latest; zero when unknown.
	Arrived time.Time
	// WaitingSince is when records began to wait at an unchanged offset; zero without lag or when unknown.
	WaitingSince time.Time
	// RestingSince is the same under the present owner.
	RestingSince time.Time

	// MayBeInBatch says that the owner has enough in hand for a long batch.
	MayBeInBatch bool
	// DeclaredBatch is the poll limit that the owner chose, while one batch may be why the partition rests; else 0.
	DeclaredBatch time.Duration
	// Queued says that the partition rests because its owner works off a backlog elsewhere.
	Queued bool
	// Pause is the usual time between two moves of the offset, 0 when unknown.
	Pause time.Duration
	// Delay is how long the owner seems to hold each record on purpose, as on a retry topic.
	Delay time.Duration
	// HiddenDelay says that the owner seems to do so for an unknown time, so that no wait alone shows an outage.
	HiddenDelay bool

	// In and Out are the rates at which records are written and committed.
	In, Out Rate
	// Rebalanced says that In and Out were measured since the last rebalance only.
	Rebalanced bool

	// Held says that a member is known to have held a partition of the topic.
	Held bool
	// LockedOut says that the partition's reader never joined, and can't commit since the group has members.
	LockedOut bool
	// SyncBlocked says that the reader which is locked out is a mirror, which syncs the offsets of a standby.
	SyncBlocked bool
	// Untracked says that the group has no offsets at all, so that nothing shows what it has read.
	Untracked bool

	timeline *Timeline
	// isMeantToBeRead says that what follows the committed offset counts as the group's lag.
	isMeantToBeRead bool
	// handedOver is when the owner got the partition, if that is its first new owner since it came to rest.
	handedOver time.Time
	// commitsWithin is how soon after their arrival the group was seen to commit records; 0 if that is unknown or long.
	commitsWithin time.Duration
	// lastBatch is how long the owner took for its last full batch, 0 without one.
	lastBatch time.Duration
	// lastCommitSize is the number of records in the last commit, 0 when unknown.
	lastCommitSize int64
}

// measurePartitions measures each partition by itself, and then adds what follows from the others. The timeline has
// no Partitions until it returns.
func (t *Timeline) measurePartitions() []Partition {
	group := t.group
	if !group.Progress.Usable() {
		t.index = t.indexEvidence(nil) // the history can still be asked about
		return nil
	}

	assigned := t.fillInOwners()
	t.index = t.indexEvidence(assigned)

	batches := t.measureLastBatches(assigned)
	isUntracked := !hasOffsets(group)

	partitions := make([]Partition, len(group.Progress.Partitions))
	for i, progress := range assigned {
		partitions[i] = t.measurePartition(progress, batches, isUntracked)
	}

	t.index.byOwner = indexByOwner(partitions)

	// Each of these uses what those before it have set.
	markDelays(partitions, group)
	limitPausesByWait(partitions, group, t.now)
	dropTopicPauses(partitions, group.Schedule)
	t.markQueued(partitions)
	markLongBatches(partitions, t.now)
	t.markDeclaredBatches(partitions)
	t.ruleOutHiddenDelays(partitions)

	return partitions
}

// fillInOwners returns the partitions with their owners. DescribeGroups shows no assignment during a rebalance, so
// the last known owners stand in, in a copy.
func (t *Timeline) fillInOwners() []diagnose.PartitionProgress {
	if !t.Rebalancing {
		return t.group.Progress.Partitions
	}

	assigned := slices.Clone(t.group.Progress.Partitions)
	for i, partition := range assigned {
		if partition.Owner == "" {
			assigned[i].Owner = t.owners[partition.TopicPartition]
		}
	}

	return assigned
}

// measurePartition works out one partition's usual pause, rates and lag.
func (t *Timeline) measurePartition(progress diagnose.PartitionProgress, batches lastBatches, isUntracked bool) Partition {
	topicBatch := batches.byTopic[progress.Topic]

	partition := Partition{PartitionProgress: progress, Untracked: isUntracked, timeline: t}
	_, partition.Held = t.sizeByTopic[progress.Topic]
	hasOwner := partition.Owner != ""

	partition.lastBatch = max(t.measureLastBatch(progress), batches.byOwner[progress.Owner])
	partition.Pause = max(t.findUsualPause(progress), partition.lastBatch)

	isUnwanted := !hasOwner && !t.hasSubscribers(progress.Topic)
	if isUnwanted {
		partition.explainUnwanted()
	}

	partition.measureRates(t.now)
	if topicBatch > 0 {
		partition.measureRatesSinceRebalance()
	}

	switch {
	case partition.Dropped:
		partition.isMeantToBeRead = false
	case progress.Committed >= 0:
		partition.isMeantToBeRead = true
	case hasOwner:
		// A consumer that starts at the newest record has nothing to commit until another comes.
		partition.isMeantToBeRead = partition.In.PerMinute > 0 && !t.isStateToRestore(progress)
	default:
		partition.isMeantToBeRead = !isUnwanted
	}

	if partition.isMeantToBeRead && partition.hasUnreadRecords() {
		partition.measureLag(topicBatch)
	}

	return partition
}

// hasSubscribers reports whether any member subscribes to a topic. Where subscriptions are unknown, a member that
// holds one of the topic's partitions shows it.
func (t *Timeline) hasSubscribers(name string) bool {
	topic := t.index.findTopic(name)
	if topic.Subscribers >= 0 {
		return topic.Subscribers > 0
	}

	return topic.hasOwner
}

// explainUnwanted notes why no member holds the partition or subscribes to its topic, where that is known.
func (p *Partition) explainUnwanted() {
	group := p.timeline.group
	topic := p.timeline.index.findTopic(p.Topic)

	switch {
	case topic.MovedTo != "":
		p.Moved = true
		p.Dropped = true
	case !p.Held && p.timeline.locksOut(p.PartitionProgress):
		p.LockedOut = true
		p.SyncBlocked = clients.ReaderProfileOf(group.Kind).Standby || (group.Kind == "" && topic.Mirrored)
	default:
		p.Dropped = p.timeline.hasDroppedTopic(p.Topic)
	}
}

// isStateToRestore reports whether a partition's owner only restores its state from it, as stream libraries do from
// their changelogs. Such a topic is compacted and has no committed offset at all, while the owner commits others.
func (t *Timeline) isStateToRestore(progress diagnose.PartitionProgress) bool {
	topic := t.index.findTopic(progress.Topic)
	return topic.Compacted && !topic.hasOffset && t.index.hasOffset[progress.Owner]
}

// measureLag sets the lag of a partition with unread records, and since when they wait. topicBatch is how long the
// last batches of its topic took.
func (p *Partition) measureLag(topicBatch time.Duration) {
	t := p.timeline

	p.Lag = p.Waiting()
	p.dateLag(t.Started, t.now)
	p.handedOver = p.findHandover()
	p.awaitFirstBatch(t.group.History.Records, topicBatch)

	if p.Committed >= 0 {
		p.lastCommitSize = measureLastCommitSize(t.index.commitsTo[p.TopicPartition])
	}
}

// dateLag starts the partition's clock at the later of the offset's last move and the oldest unread record's arrival.
// Without an offset, the group's start stands for the last move.
func (p *Partition) dateLag(groupStarted, now time.Time) {
	switch {
	case p.isMisdated():
		// The records' timestamps don't tell when they came.
	case len(p.Ends) == 0, p.isLoneRecord():
		p.Arrived = p.Oldest
	default:
		p.Arrived = p.findArrivalByEnds(now)
	}

	lastMove := p.Still
	if p.Committed < 0 {
		lastMove = groupStarted
	}

	if !lastMove.IsZero() {
		p.RestingSince = Later(lastMove, p.Arrived)
		p.WaitingSince = p.RestingSince
	}
}

// findArrivalByEnds returns when the oldest unread record came at the latest, by the samples of the log's end. The
// timestamp of the first unread offset makes that more exact, unless it may be that of an old transaction marker.
func (p Partition) findArrivalByEnds(now time.Time) time.Time {
	endWithoutRecord := float64(max(p.Committed, p.Start) + MarkerLag)

	// The record wasn't there at lastAbsent, and was at firstPresent.
	var lastAbsent time.Time
	firstPresent := now

	for _, end := range p.Ends {
		if end.V > endWithoutRecord {
			firstPresent = end.T
			break
		}
		lastAbsent = end.T
	}

	switch {
	case p.beginsWithRecord():
		return Earlier(firstPresent, p.Oldest)
	case !p.Oldest.IsZero() && lastAbsent.Sub(p.Oldest) < SmoothPause:
		// A single offset that had only just come at that sample may be a marker, but is more likely the first of
		// many records.
		return Earlier(firstPresent, Later(lastAbsent, p.Oldest))
	default:
		return firstPresent
	}
}

// hasDatedLag reports whether records wait, and the arrival of the oldest is known.
func (p Partition) hasDatedLag() bool { return p.Lag > 0 && !p.Arrived.IsZero() }

// isMisdated reports whether the records' timestamps don't tell when they came. Timestamps in the future show as a log
// that seems to have ended before what had been read of it.
func (p Partition) isMisdated() bool {
	if p.EndsObserved {
		return false
	}

	return p.Misdated || slices.ContainsFunc(p.Commits, func(commit diagnose.Sample) bool {
		return slices.ContainsFunc(p.Ends, func(end diagnose.Sample) bool {
			return end.T.Equal(commit.T) && end.V < commit.V
		})
	})
}

// measureLastCommitSize returns how far a partition's offset last moved, 0 without two commits.
func measureLastCommitSize(commits []diagnose.Commit) int64 {
	lastOffset := int64(-1)

	for _, commit := range slices.Backward(commits) {
		if lastOffset < 0 {
			lastOffset = commit.Offset
		} else if commit.Offset != lastOffset {
			return max(0, lastOffset-commit.Offset)
		}
	}

	return 0
}

// FindTopic returns what holds for one of a group's topics.
func FindTopic(group *diagnose.Group, name string) diagnose.TopicProgress {
	for _, topic := range group.Progress.Topics {
		if topic.Topic == name {
			return topic
		}
	}
	return diagnose.TopicProgress{Subscribers: -1}
}

// HasOfflinePartition reports whether a partition that the group reads has no leader. No lag shows there, and nothing
// is read.
func (t *Timeline) HasOfflinePartition() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.Leader < 0 && !p.Dropped })
}
