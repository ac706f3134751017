package collect

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Suspect is a group that the watcher's samples don't clear. Only a diagnosis tells whether it is
// in trouble.
type Suspect struct {
	Group string
	// Sign and Urgency are the worst by the samples; empty where only its members changed.
	Sign    diagnose.SignKind
	Urgency diagnose.Urgency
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
}

const (
	// suspectFor is how long a lost member makes a group a suspect.
	suspectFor = 3 * time.Minute
	// briefLife is too short for anybody to depend on a lone consumer.
	briefLife = 5 * time.Minute
	// A pod's successor starts at most handover before its end, or lateSuccessor after it, once a failed deploy is mended.
	handover, lateSuccessor = 5 * time.Minute, 50 * time.Minute
	// fullDisk is the share of free space below which a disk is worth a diagnosis.
	fullDisk = 0.1
)

// Suspects returns what stands out in the latest samples.
func (w *Watcher) Suspects() Suspicion {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	out := Suspicion{Since: w.began, Cluster: w.suspectsCluster()}
	for id, r := range w.groups {
		late := r.health != nil && !r.health.Healthy() && len(r.health.Signs) > 0
		if !late && !w.hasPaused(r) && now.Sub(r.upset) >= suspectFor || r.missed > 0 || r.last() == nil || r.wasBrief() || w.habits[id].hasEnded() || w.cfg.Groups.match(id).Ignore {
			continue
		}
		s := Suspect{Group: id, Changed: latest(r.last().At, r.upset)}
		if late {
			s.Sign, s.Urgency = r.health.Signs[0].Kind, r.health.Urgency
		}
		out.Groups = append(out.Groups, s)
	}
	slices.SortFunc(out.Groups, func(a, b Suspect) int { return cmp.Compare(a.Group, b.Group) })
	return out
}

// hasPaused reports whether a partition with lag has not moved between two samples, in a group
// that isn't known to commit rarely. Samples date a stall up to two minutes late; a diagnosis
// reads the commit itself.
func (w *Watcher) hasPaused(r *groupRing) bool {
	if r.health == nil || !r.hasMembers() || r.lag.last.total() <= int64(len(r.rests)) || w.habits[r.id].evidence().CommitPauseSeconds > 0 {
		return false
	}
	return slices.ContainsFunc(r.rests, func(x rest) bool { return r.lag.last.at().Sub(x.since()) >= w.cfg.LagInterval/2 })
}

func (w *Watcher) suspectsCluster() bool {
	b := w.basics
	for _, known := range w.brokers {
		if slices.ContainsFunc(known.disks, func(d diagnose.Disk) bool {
			return d.Failed || d.Usable >= 0 && float64(d.Usable) < fullDisk*float64(d.Total)
		}) {
			return true
		}
	}
	return b.asked && (!b.reachable || len(b.absent)+len(w.failed)+b.partitions.Leaderless+b.partitions.UnderReplicated > 0 ||
		b.controllers.OK() && b.controllers.Leader < 0)
}

// wasBrief reports whether the group was created under the watcher's eyes, had one consumer
// for some minutes, and is empty: somebody read a topic, or a job ran for the first time. A
// pod's successor that dies young is an outage.
func (r *groupRing) wasBrief() bool {
	return !r.born.IsZero() && !r.succeeds && !r.hasMembers() && r.read.Sub(r.born) < briefLife && r.mostMembers <= 1 && r.memberless <= 1
}

// generated matches the end of a name that a deploy makes up: a UUID, a Kubernetes pod's suffix
// (which has no vowels), anything with a digit, a hash.
var generated = regexp.MustCompile(`[-_.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|` +
	`(-[2-9b-df-hj-np-tv-xz]{8,10})?-[2-9b-df-hj-np-tv-xz]{5}$|[-_.][0-9a-z]*[0-9][0-9a-z]*$|[-_.][a-f]{8,}$`)

// noteEndedGroups marks the groups that are empty on purpose, so that a restart of the bot
// doesn't take them for outages. The watcher is locked.
func (w *Watcher) noteEndedGroups(now time.Time) {
	var young []*groupRing
	for _, r := range w.groups {
		if r.hasMembers() && r.committed > 0 && now.Sub(r.born) < 2*handover {
			young = append(young, r)
		}
	}
	for id, r := range w.groups {
		l := w.habits[id]
		switch {
		case l == nil || r.last() == nil:
		case r.hasMembers():
			l.setEnd(false, false)
		case !l.Replaced && now.Sub(r.read) < lateSuccessor+handover:
			i := slices.IndexFunc(young, r.isReplacedBy)
			if l.setEnd(l.Brief || r.wasBrief(), i >= 0); i >= 0 {
				young[i].succeeds = true
			}
		}
	}
}

// isReplacedBy reports whether a new group with the same stem of its name took over all
// topics of this one when it ended.
func (r *groupRing) isReplacedBy(next *groupRing) bool {
	stem := generated.ReplaceAllString(r.id, "")
	if next == r || next.succeeds || r.read.Sub(next.born) > handover || next.born.Sub(r.read) > lateSuccessor || !next.born.After(r.born) || stem == r.id || stem != generated.ReplaceAllString(next.id, "") {
		return false
	}
	topics, taken := r.listLastTopics(), next.listLastTopics()
	return len(topics) > 0 && !slices.ContainsFunc(topics, func(t string) bool { return !slices.Contains(taken, t) })
}

func (r *groupRing) listLastTopics() (topics []string) {
	for _, s := range slices.Backward(r.snaps) {
		for _, m := range s.Members {
			for _, p := range m.Partitions {
				topics = append(topics, p.Topic)
			}
		}
		if len(topics) > 0 {
			break
		}
	}
	return slices.Compact(topics)
}
