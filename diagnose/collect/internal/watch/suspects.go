package watch

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// Suspect is a group that the watcher's samples don't clear. Only a diagnosis tells whether it is
// in trouble.
type Suspect struct {
	Group string
	// Sign and Urgency are the worst by the samples; empty where only its members changed.
	Sign    diagnose.SignKind
	Urgency diagnose.Urgency
	// Stopped says that the samples leave no doubt of it, so that [Watcher.RecallStopped] answers.
	Stopped bool
	// Changed is when its members last changed, or its offsets went back.
	Changed time.Time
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
	// unownedFor is how long partitions without an owner or a commit do. A client may take 5 minutes to learn of new ones.
	unownedFor = 30 * time.Minute
	// fullDisk is the share of free space below which a disk is worth a diagnosis.
	fullDisk = 0.1
)

// listSuspects returns them by name. failedSinks has, by group, when its connector failed, and diverted the groups
// whose records go to a retry or dead-letter topic.
func (gs *watchedGroups) listSuspects(failedSinks map[string]time.Time, diverted map[string]bool, now time.Time) []Suspect {
	var all []Suspect
	for id, r := range gs.byID {
		failedAt, hasFailed := failedSinks[id]
		standsOut := hasFailed || diverted[id] || gs.showsTrouble(r, now)
		if !standsOut || !gs.canDiagnose(id, r, now) {
			continue
		}

		if !hasFailed && gs.hasEndedOnPurpose(id, r, now) {
			continue
		}

		s := Suspect{Group: id, Changed: facts.Latest(facts.Latest(r.last().At, r.disruptedAt), failedAt)}
		if r.showsLagSign() {
			s.Sign = r.health.Signs[0].Kind
			s.Urgency = r.health.Urgency
			s.Stopped = gs.showsStopped(r, now)
		}

		all = append(all, s)
	}

	slices.SortFunc(all, func(a, b Suspect) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

// showsTrouble reports whether a group's own samples are worth a diagnosis.
func (gs *watchedGroups) showsTrouble(r *watchedGroup, now time.Time) bool {
	return r.showsLagSign() ||
		r.catchesUpSlowly() ||
		gs.mayBeResting(r) ||
		gs.hasLoneRecord(r, now) ||
		r.fellBehind ||
		r.unevenLag ||
		r.hasJustLostMember(now) ||
		r.hasNewlyUnowned(now)
}

// canDiagnose reports whether a group is there, has been described, and isn't ignored.
func (gs *watchedGroups) canDiagnose(id string, r *watchedGroup, now time.Time) bool {
	return r.missed == 0 && r.last() != nil && !gs.overrides.isIgnored(id, now)
}

func (gs *watchedGroups) hasEndedOnPurpose(id string, r *watchedGroup, now time.Time) bool {
	switch {
	case gs.habits[id].evidence().Replaced:
		return true
	case r.hasJustLostMember(now):
		// A young group's only consumer may have been killed rather than closed, which a diagnosis tells.
		return false
	case gs.overrides.lessons[id].IsJob():
		return false
	}

	return r.wasBrief() || gs.habits[id].hasEnded()
}

func (r *watchedGroup) showsLagSign() bool {
	return r.health != nil && !r.health.Healthy() && len(r.health.Signs) > 0
}

func (r *watchedGroup) hasJustLostMember(now time.Time) bool {
	return now.Sub(r.disruptedAt) < suspectFor
}

// noteUnowned looks for partitions that the samples of lag leave out, as no commit names them, and that no member holds either.
func (r *watchedGroup) noteUnowned(g *sweep.Group, topo *cluster.Topology) {
	if r.last() == nil || groupstate.Of(*r.last()) != groupstate.Stable {
		return
	}

	known := map[string][]int32{}
	for _, m := range r.last().Members {
		for _, p := range m.Partitions {
			known[p.Topic] = append(known[p.Topic], p.Partition)
		}
	}

	for _, c := range g.Commits {
		if held := known[c.Topic]; held != nil {
			known[c.Topic] = append(held, c.Partition)
		}
	}

	count := 0
	for topic, held := range known {
		if t := topo.Topics[topic]; t != nil {
			slices.Sort(held)
			count += max(0, len(t.Partitions)-len(slices.Compact(held)))
		}
	}

	if count = min(count, math.MaxUint16); count > int(r.unowned) {
		r.unownedAt = int32(g.Lag.At.Unix() / 60) //nolint:gosec // it lasts for 4,000 years
	}

	r.unowned = uint16(count) //nolint:gosec // it was just bounded
}

func (r *watchedGroup) hasNewlyUnowned(now time.Time) bool {
	return r.unowned > 0 && now.Sub(time.Unix(int64(r.unownedAt)*60, 0)) < unownedFor
}

// catchesUpSlowly reports whether a shrinking backlog will take minutes. Between two dumps any pace makes it shrink, and the
// sums don't show a partition that waits.
func (r *watchedGroup) catchesUpSlowly() bool {
	return r.health != nil && slices.ContainsFunc(r.health.Signs, func(s diagnose.Sign) bool {
		return s.State == diagnose.Recovering && time.Duration(s.BehindSeconds)*time.Second >= timeline.OutageWait
	})
}

// mayBeResting reports whether a partition with lag has not moved between two samples, in a group
// that isn't known to commit rarely. Samples date a stall up to two minutes late; a diagnosis
// reads the commit itself.
func (gs *watchedGroups) mayBeResting(r *watchedGroup) bool {
	if r.health == nil || !r.hasMembers() || r.lag.last.total() <= int64(len(r.rests)) || gs.habits[r.id].evidence().CommitPauseSeconds > 0 {
		return false
	}
	return slices.ContainsFunc(r.rests, func(x restingOffset) bool { return r.lag.last.at().Sub(x.since()) >= gs.cfg.LagInterval/2 })
}

// hasLoneRecord reports whether a lag of one has lasted between two samples, in a partition that was seen without it.
// A transaction's marker comes with its record.
func (gs *watchedGroups) hasLoneRecord(r *watchedGroup, now time.Time) bool {
	return r.health != nil && slices.ContainsFunc(r.rests, func(x restingOffset) bool {
		if r.lag.last.at().Sub(x.since()) < gs.cfg.LagInterval/2 {
			return false
		}

		ends := gs.ends.Samples(x.TopicPartition, now)
		return len(ends) > 0 && int64(ends[0].V) <= x.offset && int64(ends[len(ends)-1].V) == x.offset+1 &&
			slices.ContainsFunc(ends, func(e diagnose.Sample) bool { return int64(e.V) == x.offset })
	})
}

func (bs *watchedBrokers) suspectsCluster(now time.Time) bool {
	b := bs.basics
	for _, known := range bs.known {
		if known.isLooping(now) || slices.ContainsFunc(known.disks, func(d diagnose.Disk) bool {
			return d.Failed || (d.Usable >= 0 && float64(d.Usable) < fullDisk*float64(d.Total))
		}) {
			return true
		}
	}

	return b.asked && (!b.reachable || len(b.absent)+len(bs.failed)+b.partitions.Leaderless+b.partitions.UnderReplicated > 0 ||
		(b.controllers.OK() && b.controllers.Leader < 0))
}
