package collect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// maxMemberNames bounds the client ids, and the addresses, that one collection looks up in Prometheus.
const maxMemberNames = 50

// memberNames are the names that are looked up, sorted, and how many there are in all.
type memberNames struct {
	picked []string
	all    int
}

func (c *collection) pickClientIDs() memberNames {
	ids := c.pickNames(func(m diagnose.RecordMember) string { return m.ClientID })

	// Where nothing shows the former members of an empty group, Java's default id may still find their metrics.
	hasNoPast := c.r.watcher == nil && len(c.groups) == 1 && !c.groups[0].History.Usable()
	if ids.all == 0 && hasNoPast && c.groups[0].Usable() {
		return memberNames{picked: []string{"consumer-" + c.groups[0].ID + "-1"}, all: 1}
	}

	return ids
}

// pickNames collects one name of the groups' members, present and past. Of too many, it picks those that went last.
func (c *collection) pickNames(nameOf func(diagnose.RecordMember) string) memberNames {
	if c.r.metrics == nil {
		return memberNames{}
	}

	lastLost := map[string]time.Time{}
	note := func(member diagnose.RecordMember, lost time.Time) {
		if name := nameOf(member); name != "" {
			lastLost[name] = timeline.Later(lastLost[name], lost)
		}
	}

	for _, group := range c.groups {
		for member := range diagnose.AllMembers(&group) {
			note(member, time.Time{})
		}

		for step := range timeline.WalkRecords(group.History.Records) {
			for _, member := range step.ListGone() {
				note(member, step.After.At())
			}
		}

		for _, loss := range c.watcher.Losses {
			if loss.Group == group.ID {
				note(diagnose.RecordMember{ClientID: loss.ClientID, Host: loss.Host}, loss.By)
			}
		}
	}

	names := slices.SortedFunc(maps.Keys(lastLost), func(a, b string) int {
		return cmp.Or(lastLost[b].Compare(lastLost[a]), cmp.Compare(a, b))
	})

	picked := names[:min(maxMemberNames, len(names))]
	slices.Sort(picked)

	return memberNames{picked: picked, all: len(names)}
}

// noteCut makes a reading partial if not all names were looked up.
func (n memberNames) noteCut(reading diagnose.Reading, noun string) diagnose.Reading {
	if reading.OK() && len(n.picked) < n.all {
		reading.Status = diagnose.StatusPartial
		reading.Error = fmt.Sprintf("Asked for %d of %d %s", len(n.picked), n.all, noun)
	}

	return reading
}
