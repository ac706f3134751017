package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
)

const (
	// MinPatience is how long any group may leave records unread: a deploy, a session
	// timeout and a pause on purpose are each over within it.
	MinPatience = 2 * time.Minute
	// UsualPauses is how many of its usual pauses a group may take: sinks commit with each
	// file or checkpoint.
	UsualPauses = 3
	// MarkerLag is the lag that a transaction's marker leaves on an idle partition: most
	// clients commit the offset after their last record, and the marker follows that.
	MarkerLag = 1
	// FewMarkers is the lag that several producers' markers and an aborted transaction may leave.
	FewMarkers = 10
	// FewRecords is the lag below which rates over two minutes are noise.
	FewRecords = 20
	// shortestRate is the shortest span over which a rate is taken.
	shortestRate = 100 * time.Second
	// SmoothPause is the longest pause between commits at which that span holds enough
	// of them for a rate.
	SmoothPause = 20 * time.Second
)

// Partition is what follows from one partition's offsets. Health and rules read the same.
type Partition struct {
	diagnose.PartitionProgress
	// Lag is what the group is expected to read there.
	Lag int64
	// Dropped says that the group has offsets there and no longer reads the topic.
	Dropped bool
	// Moved says that it is dropped because its reader has a group of its own now.
	Moved bool
	// Arrived is when the oldest unread record came, at the latest; zero when unknown.
	Arrived time.Time
	// Waits is since when the offset has not moved with lag; zero without lag or when unknown. Rests is the same
	// under its present owner.
	Waits, Rests time.Time
	// MayBeInBatch says that its owner has enough in hand for a long batch.
	MayBeInBatch bool
	// DeclaredBatch is the poll limit that its owner chose, while one batch may be why it rests; else 0.
	DeclaredBatch time.Duration
	// Queued says that it rests because its owner works off a backlog elsewhere.
	Queued bool
	// Pause is the usual time between two moves of the offset, 0 when unknown.
	Pause time.Duration
	// Delay is how long its owner seems to hold each record on purpose, as on a retry topic.
	Delay time.Duration
	// HiddenDelay says that it seems to do so for an unknown time, so that no wait alone shows an outage.
	HiddenDelay bool
	// In and Out are what is written and what is committed.
	In, Out Rate
	// Rebalanced says that they were taken since the last rebalance only.
	Rebalanced bool
	// Held says that a member is known to have held a partition of its topic.
	Held bool
	// LockedOut says that its reader never joined, and can't commit since the group has members.
	LockedOut bool
	// SyncBlocked says that this reader is a mirror, which syncs the offsets of a standby.
	SyncBlocked bool
	// Untracked says that the group has no offsets at all, so that nothing shows what it has read.
	Untracked bool

	of *Timeline
	// handedOver is when its owner got it, if that is its first new one since it came to rest.
	handedOver time.Time
	// commitsWithin is how soon after their arrival the group was seen to commit records; 0 if that is unknown or long.
	commitsWithin time.Duration
	// lastBatch is how long its owner took for its last full batch, 0 without one.
	lastBatch time.Duration
	// step is the number of records in its last commit, 0 when unknown.
	step int64
}

func (t *Timeline) measurePartitions() []Partition {
	g := t.group
	now := t.now
	if !g.Progress.Usable() {
		return nil
	}

	out := make([]Partition, len(g.Progress.Partitions))
	untracked := !hasOffsets(g)
	batches := map[string]time.Duration{} // a consumer commits none of its partitions before its batch is done
	topicBatches := map[string]time.Duration{}

	for _, x := range g.Progress.Partitions {
		if x.Owner != "" && findOwnersCommit(g, x.Owner, now).Sub(x.Still) < time.Second && measureLastStep(g.History.Commits, x.TopicPartition) > 1 {
			took := measureLastBatch(g, x)
			batches[x.Owner], topicBatches[x.Topic] = max(batches[x.Owner], took), max(topicBatches[x.Topic], took)
		}
	}

	for i, x := range g.Progress.Partitions {
		p := Partition{PartitionProgress: x, of: t, Pause: time.Duration(max(x.PauseSeconds, g.Habit.CommitPauseSeconds)) * time.Second}
		p.Untracked = untracked
		if p.Owner == "" && t.Rebalancing { // DescribeGroups shows no assignment meanwhile
			p.Owner = t.owners[x.TopicPartition]
		}

		if p.Pause == 0 && t.born && x.StillLonger && x.Still.After(t.Started) && !g.History.CompleteFrom.After(t.Started) {
			p.Pause = x.Still.Sub(t.Started) // its only commit so far, and not the only one that compaction has left
		}

		p.lastBatch = max(measureLastBatch(g, x), batches[x.Owner])
		p.Pause = max(p.Pause, p.lastBatch)
		subscribers := FindTopic(g, x.Topic).Subscribers

		if subscribers < 0 && p.Owner == "" && slices.ContainsFunc(g.Progress.Partitions, func(y diagnose.PartitionProgress) bool { return y.Topic == x.Topic && y.Owner != "" }) {
			subscribers = 1
		}
		if p.Owner != "" && g.Kind != diagnose.ReaderConsumer {
			p.Delay, p.HiddenDelay = readers.Delay(x.Topic), readers.HidesDelay(g, x.Topic)
		}

		unwanted := p.Owner == "" && subscribers <= 0
		_, p.Held = t.readers[x.Topic]
		p.Moved = unwanted && FindTopic(g, x.Topic).MovedTo != ""
		p.LockedOut = unwanted && !p.Moved && !p.Held && t.locksOut(x)
		p.SyncBlocked = p.LockedOut && (readers.Of(g.Kind).Standby || (g.Kind == "" && FindTopic(g, x.Topic).Mirrored))
		p.Dropped = p.Moved || (unwanted && !p.LockedOut && t.droppedTopic(x.Topic))
		p.measureRates(now)

		if topicBatches[x.Topic] > 0 {
			p.measureRatesSinceRebalance(g, now)
		}

		// Whoever starts at the newest record has nothing to commit until another comes.
		expected := x.Committed >= 0 || (p.Owner != "" && p.In.PerMinute > 0 && !holdsState(g, x)) || (p.Owner == "" && subscribers > 0)
		if expected && !p.Dropped && ((x.Waiting() > MarkerLag && !p.lagIsMarkers()) || p.isLoneRecord()) {
			p.Lag = x.Waiting()
			p.dateLag(t.Started, now)
			p.handedOver = t.findHandover(p)
			p.awaitFirstBatch(g.History.Records, topicBatches[x.Topic])

			if p.Committed >= 0 {
				p.step = measureLastStep(g.History.Commits, x.TopicPartition)
			}
		}

		out[i] = p
	}

	limitPausesByWait(out, g, now)
	dropTopicPauses(out, g.Habit)
	markQueued(out, g, now)
	markLongBatches(out, now)
	markDeclaredBatches(out, g)
	t.ruleOutHiddenDelays(out)

	return out
}

// holdsState says that a partition's owner has it to restore from, as stream libraries have their changelogs: the
// topic is compacted and has no offset at all, while that member commits others.
func holdsState(g *diagnose.Group, x diagnose.PartitionProgress) bool {
	all := g.Progress.Partitions
	return FindTopic(g, x.Topic).Compacted &&
		!slices.ContainsFunc(all, func(y diagnose.PartitionProgress) bool { return y.Topic == x.Topic && y.Committed >= 0 }) &&
		slices.ContainsFunc(all, func(y diagnose.PartitionProgress) bool { return y.Owner == x.Owner && y.Committed >= 0 })
}

// endedAtLastCommit says that nothing was written since about the last commit, which is so when
// a consumer has read every record and only transaction markers follow.
func (p Partition) endedAtLastCommit() bool {
	soonAfter := p.Still.Add(time.Minute)
	grewLater := func(e diagnose.Sample) bool { return e.T.After(soonAfter) && int64(e.V) < p.End }
	return p.Committed >= 0 && p.Stable == p.End && p.Recheck.Written == 0 &&
		(p.Still.IsZero() || (!p.Oldest.After(soonAfter) && !slices.ContainsFunc(p.Ends, grewLater)))
}

// lagIsMarkers allows one marker for each transactional producer.
func (p Partition) lagIsMarkers() bool {
	return p.TransactionalProducers != nil && p.Waiting() <= int64(*p.TransactionalProducers) && p.endedAtLastCommit()
}

// LagMayBeMarkers holds unless the partition is known to have no transactional producer.
func (p Partition) LagMayBeMarkers() bool {
	return p.Lag <= FewMarkers && !p.lacksMarkers() && p.endedAtLastCommit()
}

// FindTopic returns what holds for one of a group's topics.
func FindTopic(g *diagnose.Group, name string) diagnose.TopicProgress {
	if i := slices.IndexFunc(g.Progress.Topics, func(t diagnose.TopicProgress) bool { return t.Topic == name }); i >= 0 {
		return g.Progress.Topics[i]
	}
	return diagnose.TopicProgress{Subscribers: -1}
}

// misdated says that the records' timestamps don't tell when they came. Those in the
// future show as a log that seems to have ended before what had been read of it.
func (p Partition) misdated() bool {
	return !p.EndsObserved && (p.Misdated || slices.ContainsFunc(p.Commits, func(c diagnose.Sample) bool {
		return slices.ContainsFunc(p.Ends, func(e diagnose.Sample) bool { return e.T.Equal(c.T) && e.V < c.V })
	}))
}

// measureLastStep is how far a partition's offset last moved, 0 without two commits.
func measureLastStep(commits []diagnose.Commit, of diagnose.TopicPartition) int64 {
	last := int64(-1)
	for _, c := range slices.Backward(commits) {
		switch {
		case c.TopicPartition != of:
		case last < 0:
			last = c.Offset
		case c.Offset != last:
			return max(0, last-c.Offset)
		}
	}

	return 0
}

// dateLag starts the clock at the later of the last move and the oldest unread record.
func (p *Partition) dateLag(started, now time.Time) {
	if !p.misdated() && len(p.Ends) > 0 {
		var absent time.Time // the record was not there yet
		p.Arrived = now
		for _, e := range p.Ends {
			if e.V > float64(max(p.Committed, p.Start)+MarkerLag) {
				p.Arrived = e.T
				break
			}
			absent = e.T
		}

		// A single record that had only just come at that sample may be a marker, but is more likely the first of many.
		if p.beginsWithRecord() {
			p.Arrived = earliest(p.Arrived, p.Oldest)
		} else if !p.Oldest.IsZero() && absent.Sub(p.Oldest) < SmoothPause {
			p.Arrived = earliest(p.Arrived, latest(absent, p.Oldest))
		}
	}

	if (!p.misdated() && len(p.Ends) == 0) || p.isLoneRecord() {
		p.Arrived = p.Oldest
	}

	still := p.Still
	if p.Committed < 0 {
		still = started
	}

	if !still.IsZero() {
		p.Rests = latest(still, p.Arrived)
		p.Waits = p.Rests
	}
}

// dropTopicPauses forgets the pause of a quiet partition whose owner has since read another to
// its end. That consumer doesn't let records wait.
func dropTopicPauses(all []Partition, habit diagnose.Habit) {
	for i, p := range all {
		if p.pausesForRecords() && habit.CommitPauseSeconds == 0 && slices.ContainsFunc(all, func(x Partition) bool {
			return x.Owner == p.Owner && x.Owner != "" && x.Lag == 0 && x.Still.Sub(p.Rests) > SmoothPause
		}) {
			all[i].Pause = 0
		}
	}
}

// median takes the shorter of the two in the middle, so that one outage is no habit.
func median(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[(len(all)-1)/2]
}

// HasOfflinePartition reports whether one that the group reads has no leader. No lag shows there, and nothing is read.
func (t *Timeline) HasOfflinePartition() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.Leader < 0 && !p.Dropped })
}
