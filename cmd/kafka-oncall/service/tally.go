package service

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// From the episodesAddUp-th episode of a fault within episodesWithin, their lengths add up. An upgrade restarts each broker twice.
const (
	episodesAddUp  = 3
	episodesWithin = 15 * time.Minute
)

// faultTally times the faults of a cluster's brokers, and keeps those that count as troubles. An old fault hides no new
// one, and the brokers of a rolling restart don't add up to an outage.
type faultTally struct {
	byFault  map[brokerFault]*faultHistory
	troubles map[incident.Subject]watcher.Trouble
}

type faultHistory struct {
	// episodes reach from the first to the last diagnosis that showed the fault, oldest first.
	episodes []faultEpisode
	// open says that the last diagnosis showed it.
	open bool
	// found is when the episode began with which it came to count, and reportedAs the subject that it got then. Both last
	// until the cluster is well: a restart hides an old fault for a while.
	found      time.Time
	reportedAs incident.Subject
}

type faultEpisode struct{ from, to time.Time }

func newFaultTally() faultTally {
	return faultTally{map[brokerFault]*faultHistory{}, map[incident.Subject]watcher.Trouble{}}
}

// observe takes in a diagnosis of the cluster.
func (t faultTally) observe(x assessment) {
	if x.State != diagnose.Healthy && x.State != diagnose.Unhealthy && !x.Pending { // it saw too little to end an episode
		return
	}

	t.extendEpisodes(x)
	current := map[incident.Subject]watcher.Trouble{}
	for _, f := range x.findings {
		news := t.countFaults(f, x)
		for _, fault := range f.faults {
			h := t.byFault[fault]
			if h.found.IsZero() {
				continue
			}

			trouble, named := current[h.reportedAs]
			if was, reported := t.troubles[h.reportedAs]; !named && reported && !news && t.hasYoung(f) {
				trouble.Reading = was.Reading // or the young fault would be reported without its wait
			} else if !named {
				trouble.Reading = f.health
				trouble.Subject = h.reportedAs
				trouble.At = x.At
			}

			if h.found.After(trouble.Found) {
				trouble.Found = h.found
			}

			current[h.reportedAs] = trouble
		}
	}

	if _, young := t.findNextToCount(); !young && !x.Pending { // else what is missing may only be hidden
		clear(t.troubles)
	}

	maps.Copy(t.troubles, current)
}

func (t faultTally) extendEpisodes(x assessment) {
	shown := map[brokerFault]bool{}
	for _, f := range x.findings {
		for _, fault := range f.faults {
			if shown[fault] = true; t.byFault[fault] == nil {
				t.byFault[fault] = &faultHistory{}
			}
		}
	}

	for fault, h := range t.byFault {
		switch {
		case shown[fault] && h.open:
			h.episodes[len(h.episodes)-1].to = x.At
		case shown[fault]:
			h.episodes = append(h.episodes, faultEpisode{x.At, x.At})
		case x.State == diagnose.Healthy:
			h.found = time.Time{}
		}

		h.open = shown[fault]
		if h.episodes = slices.DeleteFunc(h.episodes, func(s faultEpisode) bool { return x.At.Sub(s.to) > episodesWithin }); len(h.episodes) == 0 {
			delete(t.byFault, fault)
		}
	}
}

// countFaults marks the faults of a finding that have used up their patience, and reports whether there is a new one.
func (t faultTally) countFaults(f brokerFinding, x assessment) (news bool) {
	for _, fault := range f.faults {
		h := t.byFault[fault]
		if !h.found.IsZero() || h.measure() < fault.patience() {
			continue
		}

		h.found = h.episodes[len(h.episodes)-1].from
		h.reportedAs = wholeCluster
		news = true

		// A card on the cluster would show what leads: a group's trouble, or an older fault.
		isOlder := func(o brokerFault) bool {
			found := t.byFault[o].found
			return !found.IsZero() && h.found.Sub(found) > lasting
		}

		if first := x.findings[0]; !f.leads && (!first.leads || slices.ContainsFunc(first.faults, isOlder)) {
			h.reportedAs = fault.subject
		}
	}

	return news
}

func (t faultTally) hasYoung(f brokerFinding) bool {
	return slices.ContainsFunc(f.faults, func(fault brokerFault) bool { return t.byFault[fault].found.IsZero() })
}

// measure is how long the fault has lasted.
func (h *faultHistory) measure() (total time.Duration) {
	episodes := h.episodes
	if len(episodes) < episodesAddUp {
		episodes = episodes[len(episodes)-1:]
	}

	for _, s := range episodes {
		total += s.to.Sub(s.from)
	}

	return total
}

// findNextToCount returns how long the first of the faults that don't count yet has to go on until it does.
func (t faultTally) findNextToCount() (wait time.Duration, found bool) {
	for fault, h := range t.byFault {
		if left := fault.patience() - h.measure(); h.open && h.found.IsZero() && (!found || left < wait) {
			wait = left
			found = true
		}
	}
	return wait, found
}
