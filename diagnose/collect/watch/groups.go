package watch

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// maxEntries bounds the memory, in entries of about 150 B, see [countMemberEntries].
	maxEntries = 150_000
	// maxLosses is the number of losses that are remembered at least; twice as many at most.
	maxLosses = 5000
	// maxZeroSeries is the number of groups that have a series of lost members before they lose any.
	maxZeroSeries = 2000
	// maxDenseGroups is the largest cluster whose commits are sampled at every interval.
	maxDenseGroups = 2000
	// goneAfter is the number of complete lists without a group after which it
	// is believed to be gone, if it has no offsets either.
	goneAfter = 2
)

// watchedGroups is what the watcher remembers of the groups. The watcher's lock guards it.
type watchedGroups struct {
	cfg     *Config
	metrics *watcherMetrics
	log     *slog.Logger

	// overrides and brokers are only read from here.
	overrides *overrides
	brokers   *watchedBrokers

	// began is when all brokers first listed their groups.
	began     time.Time
	byID      map[string]*watchedGroup
	schedules map[string]*scheduleLearner
	// isStored says that a server has restored the schedules, and will store them.
	isStored bool
	// committedTopics has the topics of each group that commits without joining, since no assignment shows them.
	committedTopics map[string][]string
	// commonStops has the groups that have stopped together with others.
	commonStops map[string]commonStop
	// populated counts the groups with members, by coordinator.
	populated map[int32]int

	losses   []diagnose.Loss
	episodes episodes
	ends     probe.EndHistory

	// overflow counts the groups beyond MaxGroups.
	overflow int
	// shortenedTo is the moment to which the memory was cut, zero while it has its full length.
	shortenedTo time.Time
	// lossesCutAt is the time of the newest loss that was dropped to make room.
	lossesCutAt time.Time
}

func newWatchedGroups(
	cfg *Config, overrides *overrides, brokers *watchedBrokers, metrics *watcherMetrics, log *slog.Logger,
) watchedGroups {
	return watchedGroups{
		cfg:       cfg,
		metrics:   metrics,
		log:       log,
		overrides: overrides,
		brokers:   brokers,
		byID:      map[string]*watchedGroup{},
		schedules: map[string]*scheduleLearner{},
		episodes:  episodes{},

		commonStops: map[string]commonStop{},
	}
}

// hasChanged reports whether a broker's list shows a group differently from how it was last described.
func (gs *watchedGroups) hasChanged(listed sweep.Listing) bool {
	group := gs.byID[listed.ID]
	if group == nil || group.last() == nil {
		return true
	}

	if group.coordinator != listed.Coordinator || group.missed > 0 {
		return true
	}

	return listed.State.IsRebalancing() || listed.State != diagnose.GroupStateOf(*group.last())
}

// noteSweep takes in a sweep after the brokers have. complete says that every broker listed its groups.
// It returns the samples that are still to be judged, and reports whether a group is missing for the first time.
func (gs *watchedGroups) noteSweep(swept *sweep.Sweep, complete bool, now time.Time) (due []judgement, missesGroup bool) {
	gs.ends = gs.ends.Add(swept.Ends, now)

	ids := slices.AppendSeq(make([]string, 0, len(swept.Groups)), maps.Keys(swept.Groups))
	slices.Sort(ids)

	overflow := 0
	for _, id := range ids {
		sample := swept.Groups[id]

		group := gs.findOrAdd(sample.ID)
		if group == nil {
			overflow++
			continue
		}

		previous := group.lag.last
		gs.applySample(group, sample)

		if sample.LagReading.Usable() {
			due = append(due, judgement{group: group, sample: sample, previous: previous, oldHealth: group.health})
		}
	}

	if complete {
		missesGroup = gs.noteMissing(swept, now)
		gs.began = cmp.Or(gs.began, now)
	}

	if complete || overflow > gs.overflow {
		gs.noteOverflow(overflow)
	}

	gs.noteSeen(swept, now)
	gs.noteEndedGroups(now)
	gs.forget(now)

	gs.populated = map[int32]int{}
	for _, group := range gs.byID {
		if group.hasMembers() {
			gs.populated[group.coordinator]++
		}
	}

	gs.metrics.groups.Set(float64(len(gs.byID)))

	return due, missesGroup
}

// findOrAdd returns a group's memory. It returns nil for a new group when MaxGroups are kept already.
func (gs *watchedGroups) findOrAdd(id string) *watchedGroup {
	if group := gs.byID[id]; group != nil {
		return group
	}

	if len(gs.byID) >= gs.cfg.MaxGroups {
		return nil
	}

	group := &watchedGroup{id: id, firstListed: gs.brokers.lastAnswer}
	if !gs.began.IsZero() {
		group.createdAt = gs.brokers.lastAnswer
	}

	gs.byID[id] = group
	if len(gs.byID) <= maxZeroSeries {
		gs.metrics.addGroup(id)
	}

	return group
}

// applySample takes in what a sweep has read of one group. Its members and its lag may each have been skipped.
func (gs *watchedGroups) applySample(group *watchedGroup, sample *sweep.Group) {
	group.coordinator = sample.Coordinator
	group.missed = 0
	group.unlisted = sample.Unlisted
	group.undecided = diagnose.Reading{}

	if sample.Protocol != "" {
		group.protocol = sample.Protocol
	}
	if sample.ProtocolType != "" {
		group.protocolType = sample.ProtocolType
	}

	if sample.Reading.Known() != diagnose.StatusSkipped {
		group.reading = sample.Reading
	}

	if sample.Reading.OK() {
		group.hasHiddenTopics = len(sample.HiddenTopics) > 0
		gs.addSnapshot(group, sample.Snapshot)
	}

	if sample.LagReading.Known() != diagnose.StatusSkipped {
		gs.applyLag(group, sample)
	}
}

// applyLag takes in a sample of a group's lag.
func (gs *watchedGroups) applyLag(group *watchedGroup, sample *sweep.Group) {
	at := sample.Lag.At
	previous := group.lag.last

	group.addLag(sample.Lag, len(sample.Commits), sample.LagReading)
	group.hasReadablePart = sample.Lag.Hidden < len(sample.Commits)

	if sample.LagReading.OK() {
		group.noteTimeLag(sample.Commits, gs.ends, at)
	}

	if !sample.LagReading.Usable() {
		return
	}

	group.noteRestingOffsets(sample.Commits, at)
	gs.learnSchedule(group, sample)
	group.noteUnowned(sample, gs.brokers.lastTopo)

	interval := gs.cfg.lagSampleInterval()
	group.fellBehind = group.hasMembers() && fellBehindInGap(sample, previous, interval)

	mayBeUneven := group.unevenLag || group.lag.last.total() >= timeline.FewRecords
	group.unevenLag = mayBeUneven && group.showsRepeatedStalls()

	// Until this sample is judged, a group that had stopped may be recalled. Its commits must fit its lag then.
	if group.steady.commits != nil {
		group.steady.commits = new(sample.Commits)
	}
}

// addSnapshot takes a new description of a group, and remembers whom the group has lost.
func (gs *watchedGroups) addSnapshot(group *watchedGroup, snapshot diagnose.GroupSnapshot) {
	var previous diagnose.GroupSnapshot
	if last := group.last(); last != nil {
		previous = *last
	}

	losses := group.addSnapshot(snapshot)
	gs.addLosses(losses)

	// A snapshot that shows no change only extends the last one, which keeps its time.
	hasChanged := !previous.At.IsZero() && group.last().At.Equal(snapshot.At)
	if hasChanged {
		gs.episodes.noteChange(gs.newEpisode(group), previous, snapshot, losses)
	}
}

func (gs *watchedGroups) newEpisode(group *watchedGroup) ledger.Episode {
	return ledger.Episode{Cluster: gs.cfg.Cluster, Group: group.id, Broker: group.coordinator}
}

func (gs *watchedGroups) addLosses(losses []diagnose.Loss) {
	for _, loss := range losses {
		gs.losses = append(gs.losses, loss)
		gs.metrics.countLoss(loss.Group)
	}

	// The list grows to twice the limit before it is cut: a copy for each loss would be quadratic.
	if len(gs.losses) > 2*maxLosses {
		gs.lossesCutAt = gs.losses[len(gs.losses)-maxLosses-1].By

		newest := gs.losses[len(gs.losses)-maxLosses:]
		gs.losses = append([]diagnose.Loss(nil), newest...)
	}
}

// noteOverflow notes how many groups are beyond MaxGroups. It logs only when that begins and when it ends.
func (gs *watchedGroups) noteOverflow(overflow int) {
	switch {
	case overflow > 0 && gs.overflow == 0:
		gs.log.Warn("the cluster has more groups than the watcher keeps; members that the others lose are not counted",
			"kept", gs.cfg.MaxGroups, "not_watched", overflow)
	case overflow == 0 && gs.overflow > 0:
		gs.log.Info("all groups are watched again")
	}

	gs.overflow = overflow
	gs.metrics.unwatched.Set(float64(overflow))
}

// noteRecordedLosses takes, by group, when the offsets topic last showed that it lost a member or repeated a rebalance.
// That is zero if it didn't.
func (gs *watchedGroups) noteRecordedLosses(lostAt map[string]time.Time) {
	for id, at := range lostAt {
		if group := gs.byID[id]; group != nil {
			group.disruptedAt = timeline.Later(group.disruptedAt, at)
		}
	}
}

// takeDenseSample notes which offsets rest in a sweep between two samples of the lag, and keeps the sweep from counting
// as such a sample.
func (gs *watchedGroups) takeDenseSample(swept *sweep.Sweep) {
	swept.Ends = nil

	for id, sample := range swept.Groups {
		group := gs.byID[id]
		if group != nil && sample.LagReading.Usable() {
			group.noteRestingOffsets(sample.Commits, sample.Lag.At)
		}

		sample.LagReading = readkafka.ReadingSkipped("not asked for")
	}
}

// forget drops what is older than the memory's length, and more if the memory is too large.
func (gs *watchedGroups) forget(now time.Time) {
	cutoff := now.Add(-gs.cfg.Keep)
	gs.forgetBefore(cutoff)

	for id, group := range gs.byID {
		if group.missed >= goneAfter && group.missedAt.Before(cutoff) {
			delete(gs.byID, id)
			delete(gs.schedules, id)
			delete(gs.commonStops, id)
			gs.metrics.removeGroup(id)
		}
	}

	if gs.shortenedTo.Before(cutoff) {
		gs.shortenedTo = time.Time{}
	}

	if gs.countEntries() > maxEntries {
		gs.shortenMemory(now)
	}
}

// shortenMemory drops the oldest changes until three quarters of maxEntries are left, so that not every sample has to.
func (gs *watchedGroups) shortenMemory(now time.Time) {
	if gs.shortenedTo.IsZero() {
		gs.log.Warn("the groups change too much for the watcher's memory: it reaches less far back")
	}

	keep := gs.cfg.Keep * 3 / 4
	for gs.countEntries() > maxEntries*3/4 && keep > gs.cfg.Interval {
		gs.shortenedTo = now.Add(-keep)
		for _, group := range gs.byID {
			group.forget(gs.shortenedTo)
		}

		keep = keep * 3 / 4
	}
}

func (gs *watchedGroups) forgetBefore(cutoff time.Time) {
	for _, group := range gs.byID {
		group.forget(cutoff)
	}

	expired := 0
	for expired < len(gs.losses) && gs.losses[expired].By.Before(cutoff) {
		expired++
	}

	gs.losses = gs.losses[expired:]
}

func (gs *watchedGroups) countEntries() int {
	entries := 0
	for _, group := range gs.byID {
		entries += group.countEntries()
	}

	return entries
}

// excuseByOverrides marks the groups as well that a new override excuses. Otherwise their health would change only with
// the next sample of their lag.
func (gs *watchedGroups) excuseByOverrides(changed []string) {
	for _, id := range changed {
		group := gs.byID[id]
		if group == nil {
			continue
		}

		override := gs.overrides.byGroup[id]
		isBetweenRuns := override.IsJob() && !group.hasMembers()

		if override.Ignores(gs.cfg.Now()) || isBetweenRuns {
			group.health = &diagnose.Health{State: diagnose.Healthy}
		}
	}
}

// comparePolicies returns the groups whose policy isn't what it was before. It marks those as well that are ignored now.
func (gs *watchedGroups) comparePolicies(before GroupPolicies) (changed []string) {
	for id, group := range gs.byID {
		previous := before.Find(id)
		current := gs.overrides.groups.Find(id)

		previous.Match = current.Match // another pattern may say the same
		if previous == current {
			continue
		}

		changed = append(changed, id)
		if current.Ignore {
			group.health = &diagnose.Health{State: diagnose.Healthy}
		}
	}

	return changed
}
