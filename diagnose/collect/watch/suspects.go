package watch

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Suspect is a group that the watcher's samples don't clear. Only a diagnosis tells whether it is
// in trouble.
type Suspect struct {
	Group string
	// Sign and Urgency are the worst by the samples; empty where only its members changed.
	Sign    diagnose.SignKind
	Urgency diagnose.Urgency
	// Stopped says that the samples leave no doubt that the group has stopped, so that [Watcher.RecallStopped] answers.
	Stopped bool
	// Changed is when its members last changed, or its offsets went back.
	Changed time.Time
	// CalmUntil is set where only a lost member stands out. Until then its members had been the same for all of a
	// diagnosis's window.
	CalmUntil time.Time
}

// Suspicion is what the watcher finds worth a diagnosis.
type Suspicion struct {
	// Since is when the watch began, zero before Kafka has answered.
	Since  time.Time
	Groups []Suspect
	// Cluster says that brokers, partitions, controllers or disks stand out.
	Cluster bool
	// ClusterChanged is when a broker, or a partition's leader, last went or came back.
	ClusterChanged time.Time
}

const (
	// suspectFor is how long a lost member makes a group a suspect.
	suspectFor = 3 * time.Minute
	// unownedFor is how long partitions without an owner or a commit make a group a suspect. A client may take
	// 5 minutes to learn of new partitions.
	unownedFor = 30 * time.Minute
	// fullDisk is the share of free space below which a disk is worth a diagnosis.
	fullDisk = 0.1
)

// listSuspects returns the suspects by name. failedSinks has, by group, when its connector failed, and diverted the
// groups whose records go to a retry or dead-letter topic. window is how far a diagnosis looks back.
func (gs *watchedGroups) listSuspects(
	failedSinks map[string]time.Time, diverted map[string]bool, window time.Duration, now time.Time,
) []Suspect {
	var suspects []Suspect

	for id, group := range gs.byID {
		failedAt, hasFailed := failedSinks[id]

		hasOtherTrouble := hasFailed || diverted[id] || gs.showsTrouble(group, now)
		standsOut := hasOtherTrouble || group.wasJustDisrupted(now)
		if !standsOut || !gs.canDiagnose(id, group, now) {
			continue
		}

		if !hasFailed && gs.hasEndedOnPurpose(id, group, now) {
			continue
		}

		changed := timeline.Later(group.last().At, group.disruptedAt)
		suspect := Suspect{Group: id, Changed: timeline.Later(changed, failedAt)}

		if group.showsLagSign() {
			suspect.Sign = group.health.Signs[0].Kind
			suspect.Urgency = group.health.Urgency
			suspect.Stopped = gs.showsStopped(group, now)
		}

		if !hasOtherTrouble {
			suspect.CalmUntil = group.findEndOfCalm(now.Add(-window))
		}

		suspects = append(suspects, suspect)
	}

	slices.SortFunc(suspects, func(a, b Suspect) int { return cmp.Compare(a.Group, b.Group) })

	return suspects
}

// showsTrouble reports whether a group's own samples are worth a diagnosis, lost members aside.
func (gs *watchedGroups) showsTrouble(group *watchedGroup, now time.Time) bool {
	return group.showsLagSign() ||
		group.catchesUpSlowly() ||
		gs.mayBeResting(group) ||
		gs.hasLoneRecord(group, now) ||
		group.fellBehind ||
		group.unevenLag ||
		group.hasNewlyUnowned(now)
}

// canDiagnose reports whether a group is there, has been described, and isn't ignored.
func (gs *watchedGroups) canDiagnose(id string, group *watchedGroup, now time.Time) bool {
	return group.missed == 0 && group.last() != nil && !gs.overrides.isIgnored(id, now)
}

func (gs *watchedGroups) hasEndedOnPurpose(id string, group *watchedGroup, now time.Time) bool {
	switch {
	case gs.schedules[id].evidence().Replaced:
		return true
	case group.wasJustDisrupted(now):
		// A young group's only consumer may have been killed rather than closed, which a diagnosis tells.
		return false
	case gs.overrides.byGroup[id].IsJob():
		return false
	}

	return gs.wasBrief(group) || gs.schedules[id].hasEnded()
}

// showsLagSign reports whether the last sample of its lag has a sign, and doesn't show the group healthy.
func (g *watchedGroup) showsLagSign() bool {
	return g.health != nil && !g.health.Healthy() && len(g.health.Signs) > 0
}

func (g *watchedGroup) wasJustDisrupted(now time.Time) bool {
	return now.Sub(g.disruptedAt) < suspectFor
}

// findEndOfCalm returns until when the group was seen as it was at a moment. It is zero if the group wasn't seen
// stable then, or if no sample shows a change since.
func (g *watchedGroup) findEndOfCalm(since time.Time) time.Time {
	changed := slices.IndexFunc(g.snapshots, func(snapshot storedSnapshot) bool { return snapshot.At.After(since) })
	if changed <= 0 || diagnose.GroupStateOf(g.snapshots[changed-1].GroupSnapshot) != diagnose.GroupStable {
		return time.Time{}
	}

	return g.snapshots[changed-1].Until
}

// noteUnowned counts the partitions of a group's topics that no member holds and no commit names. The samples of the
// lag leave those out.
func (g *watchedGroup) noteUnowned(sample *sweep.Group, topo *cluster.Topology) {
	if g.last() == nil || diagnose.GroupStateOf(*g.last()) != diagnose.GroupStable {
		return
	}

	// covered has the partitions that are held or committed, for each topic of which a member holds any.
	covered := map[string][]int32{}
	for _, member := range g.last().Members {
		for _, held := range member.Partitions {
			covered[held.Topic] = append(covered[held.Topic], held.Partition)
		}
	}

	for _, commit := range sample.Commits {
		if partitions := covered[commit.Topic]; partitions != nil {
			covered[commit.Topic] = append(partitions, commit.Partition)
		}
	}

	unowned := 0
	for name, partitions := range covered {
		if topic := topo.Topics[name]; topic != nil {
			slices.Sort(partitions)
			distinct := slices.Compact(partitions)
			unowned += max(0, len(topic.Partitions)-len(distinct))
		}
	}

	unowned = min(unowned, math.MaxUint16)
	if unowned > int(g.unowned) {
		g.unownedAt = int32(sample.Lag.At.Unix() / 60) //nolint:gosec // it lasts for 4,000 years
	}

	g.unowned = uint16(unowned) //nolint:gosec // it was just bounded
}

func (g *watchedGroup) hasNewlyUnowned(now time.Time) bool {
	roseAt := time.Unix(int64(g.unownedAt)*60, 0)
	return g.unowned > 0 && now.Sub(roseAt) < unownedFor
}

// catchesUpSlowly reports whether a shrinking backlog will take minutes. The samples can't clear such a group: between
// two bursts of writes any pace makes a backlog shrink, and the sums don't show a partition that waits.
func (g *watchedGroup) catchesUpSlowly() bool {
	if g.health == nil {
		return false
	}

	return slices.ContainsFunc(g.health.Signs, func(sign diagnose.Sign) bool {
		behind := time.Duration(sign.BehindSeconds) * time.Second
		return sign.State == diagnose.Recovering && behind >= timeline.OutageWait
	})
}

// mayBeResting reports whether a partition with lag has not moved between two samples, in a group that isn't known to
// commit rarely. Samples date a stall up to two minutes late; a diagnosis reads the commit itself.
func (gs *watchedGroups) mayBeResting(group *watchedGroup) bool {
	if group.health == nil || !group.hasMembers() {
		return false
	}

	mayBeMarkers := group.lag.last.total() <= int64(len(group.rests)) // one for each partition
	if mayBeMarkers {
		return false
	}

	commitsRarely := gs.schedules[group.id].evidence().CommitPauseSeconds > 0
	if commitsRarely {
		return false
	}

	return slices.ContainsFunc(group.rests, func(rest restingOffset) bool { return gs.spansTwoSamples(group, rest) })
}

// spansTwoSamples reports whether an offset was already resting at the sample before the last.
func (gs *watchedGroups) spansTwoSamples(group *watchedGroup, rest restingOffset) bool {
	return group.lag.last.at().Sub(rest.since()) >= gs.cfg.LagInterval/2
}

// hasLoneRecord reports whether a lag of one has lasted between two samples, in a partition that was seen without it.
// That is no transaction's marker, which would have come together with its record.
func (gs *watchedGroups) hasLoneRecord(group *watchedGroup, now time.Time) bool {
	if group.health == nil {
		return false
	}

	for _, rest := range group.rests {
		if !gs.spansTwoSamples(group, rest) {
			continue
		}

		ends := gs.ends.Samples(rest.TopicPartition, now)
		if hasGrownByOne(ends, rest.offset) {
			return true
		}
	}

	return false
}

// hasGrownByOne reports whether a partition was seen to end at an offset, and now ends one record later.
func hasGrownByOne(ends []diagnose.Sample, offset int64) bool {
	if len(ends) == 0 {
		return false
	}

	oldest := int64(ends[0].V)
	newest := int64(ends[len(ends)-1].V)

	if oldest > offset || newest != offset+1 {
		return false
	}

	return slices.ContainsFunc(ends, func(end diagnose.Sample) bool { return int64(end.V) == offset })
}

// suspectsCluster reports whether brokers, partitions, controllers or disks are worth a diagnosis.
func (bs *watchedBrokers) suspectsCluster(now time.Time) bool {
	for _, broker := range bs.known {
		if broker.isLooping(now) || slices.ContainsFunc(broker.disks, isDiskSuspect) {
			return true
		}
	}

	basics := bs.basics
	if !basics.asked {
		return false
	}

	faults := len(basics.absent) + len(bs.failed) + bs.refused + basics.partitions.Leaderless + basics.partitions.UnderReplicated
	lacksController := basics.controllers.OK() && basics.controllers.Leader < 0

	return !basics.reachable || faults > 0 || lacksController
}

func isDiskSuspect(disk diagnose.Disk) bool {
	isNearlyFull := disk.Usable >= 0 && float64(disk.Usable) < fullDisk*float64(disk.Total)
	return disk.Failed || isNearlyFull
}
