package collect

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// A question without a subject judges every group. Most are cleared by their lag alone,
// in a few requests for all. Only those that are late or lost members have their commits read.

const (
	// maxSurveyed bounds the groups whose commits are read, maxReported those in the evidence.
	maxSurveyed = 500
	maxReported = 150
)

// surveys says that a person, or an alert on nobody's lag in particular, asks about the whole cluster as it is now.
func (c *collection) surveys() bool {
	asksWholeCluster := c.q.Scan && c.q.Target.Broker == nil
	if !asksWholeCluster || c.q.past || c.sweep.Sweep == nil {
		return false
	}

	return c.q.Trigger == nil || asksAnyGroup(c.q.Request)
}

// asksAnyGroup says that an alert is about lag or offsets, and has summed the group's name away.
func asksAnyGroup(r diagnose.Request) bool {
	t := r.Trigger
	return t.Fires() && r.Target == diagnose.Target{Cluster: r.Target.Cluster} && alertrule.MeasureAlert(t.Expression, t.Labels, t.AlertName).Has(alertrule.Lag|alertrule.Rewind)
}

// listSurveyed lists the groups that neither the configuration nor an override ignores.
func (c *collection) listSurveyed() []string {
	var ids []string
	for id := range c.sweep.Groups {
		if !c.ignores(id) {
			ids = append(ids, id)
		}
	}

	slices.Sort(ids)
	return ids
}

func (c *collection) ignores(id string) bool {
	return c.r.getPolicies().Find(id).Ignore || c.r.watcher.Override(id).Ignores(c.now())
}

func (c *collection) lostMembers(id string) bool {
	return slices.ContainsFunc(c.scan.Suspects, func(s offsetstopic.Suspect) bool { return s.Group == id })
}

// chooseSuspects picks the groups that their lag doesn't clear, those with members first.
func (c *collection) chooseSuspects(all []string) choice {
	c.survey.Groups = len(all)
	for id := range c.sweep.Refused { // no list has them
		if !c.ignores(id) {
			c.survey.Groups++
			c.survey.Unjudged++
		}
	}

	var ids []string
	for _, id := range all {
		switch g := c.sweep.Groups[id]; {
		case c.lostMembers(id), c.r.watcher.HasUnevenLag(id), c.ends != nil && c.ends.Late[id], g.Protocol == sweep.ProtocolShare && g.Lag.Total > 0, g.Lag.CommittedTotal > g.Lag.EndTotal,
			len(g.Snapshot.Members) > 0 && !slices.ContainsFunc(g.Snapshot.Members, func(m diagnose.Member) bool { return len(m.Partitions) > 0 }) && g.ProtocolType != "connect":
			ids = append(ids, id)
		case c.ends == nil, !g.Reading.Usable() && g.Reading.Status != diagnose.StatusUnsupported, !g.LagReading.Usable() && g.Reading.Usable(), g.Lag.Hidden > 0:
			c.survey.Unjudged++
		}
	}

	slices.SortStableFunc(ids, func(a, b string) int {
		x := c.sweep.Groups[a]
		y := c.sweep.Groups[b]
		return cmp.Or(source.TrueFirst(c.lostMembers(a), c.lostMembers(b)), source.TrueFirst(!x.IsUnread(), !y.IsUnread()), cmp.Compare(y.Lag.Total, x.Lag.Total))
	})

	c.survey.Unjudged += max(0, len(ids)-maxSurveyed)
	ids = ids[:min(len(ids), maxSurveyed)]

	return choice{ids: ids, withHistory: ids}
}

// keepWorst bounds the groups in the evidence. Those that go are well, or are counted.
func (c *collection) keepWorst() {
	if len(c.groups) <= maxReported {
		return
	}

	f := &facts.Facts{Evidence: &diagnose.Evidence{At: c.now(), WindowSeconds: int(c.q.Window.Seconds())}}
	urgency := map[string]diagnose.Urgency{}
	for i, g := range c.groups {
		if urgency[g.ID] = health.Group(f, &c.groups[i]).Urgency; urgency[g.ID] == diagnose.NothingToDo && c.lostMembers(g.ID) {
			urgency[g.ID] = diagnose.UrgencyUnknown
		}
	}

	slices.SortStableFunc(c.groups, func(a, b diagnose.Group) int { return diagnose.ByUrgency(urgency[a.ID], urgency[b.ID]) })
	for _, g := range c.groups[maxReported:] {
		if urgency[g.ID] != diagnose.NothingToDo {
			c.survey.Unjudged++
		}
	}

	c.groups = c.groups[:maxReported]
	slices.SortFunc(c.groups, func(a, b diagnose.Group) int { return cmp.Compare(a.ID, b.ID) })
}

// listOtherLags returns the largest lags of the surveyed groups that the evidence lacks. A busy group may be healthy,
// and still have the most lag of all.
func (c *collection) listOtherLags() []diagnose.GroupLag {
	if !c.surveys() {
		return nil
	}

	var lags []diagnose.GroupLag
	for _, id := range c.listSurveyed() {
		isReported := slices.ContainsFunc(c.groups, func(group diagnose.Group) bool { return group.ID == id })

		if swept := c.sweep.Groups[id]; !isReported && swept.LagReading.Usable() {
			lags = append(lags, diagnose.GroupLag{Group: id, Lag: swept.Lag.Total})
		}
	}

	return diagnose.PickFurthestBehind(lags)
}
