package mixed

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const (
	// calmBar is how long after a group has caught up its thread may say Act now.
	calmBar stage.Seconds = 120
	// commitLag is how far behind a consumer that keeps up commits, as the lab's samples show it.
	commitLag stage.Seconds = 15
)

func (c reading) scoreResponder() []*stage.Bar {
	return []*stage.Bar{c.scoreClaims(), c.scoreUrgency(), c.scoreAnswers(), c.scoreMentionsAfterAcknowledging(), c.scoreCauses(), c.scoreCalm()}
}

func (c reading) scoreMentionsAfterAcknowledging() *stage.Bar {
	b := &stage.Bar{Demand: "an outage gets a mention although an earlier eviction was acknowledged"}
	for _, g := range c.faults {
		if slices.ContainsFunc(c.deeds, func(d deed) bool {
			return d.Group == g.Name && d.Action == acknowledge && d.Skipped == "" && d.At < g.FaultAt
		}) {
			b.Judge(c.isMentioned(g), g.label())
		}
	}
	return b
}

func (p postmortem) selectSubjects(groups []Group) []Group {
	return selectNamed(stage.Version{Lines: []string{p.Subject, p.Headline}}, groups)
}

// listCauses gives what is right for an incident of g, by the faults that it spans.
func (c reading) listCauses(p postmortem, g Group) (accepted []diagnose.Class) {
	if g.FrozenAt > 0 && stage.ToSeconds(p.Began.Sub(c.Start)) < g.FaultAt {
		accepted = g.earlierEviction().Accepted
	}
	if p.Ended.IsZero() || stage.ToSeconds(p.Ended.Sub(c.Start)) >= g.FaultAt {
		accepted = slices.Concat(accepted, g.Accepted)
	}
	return accepted
}

// scoreCauses leaves incidents about healthy groups to precision.
func (c reading) scoreCauses() *stage.Bar {
	b := &stage.Bar{Demand: "a postmortem has the cause that explains the beginning"}
	for _, p := range c.postmortems {
		for _, g := range p.selectSubjects(c.faults) {
			accepted := c.listCauses(p, g)
			b.Judge(slices.Contains(accepted, p.Class), fmt.Sprintf("%s, %s: %q, %q; but the cause is one of %v", p.ID, g.label(), p.Class, p.Headline, accepted))
		}
	}
	for _, g := range c.faults {
		if c.Postmortems != nil && g.isAnswered() && !slices.ContainsFunc(c.postmortems, func(p postmortem) bool { return len(p.selectSubjects([]Group{g})) > 0 }) {
			b.Judge(false, g.label()+": no postmortem is about it")
		}
	}
	return b
}

// caughtUpAt is the first sample after the recovery in which only the newest records are uncommitted.
func (r ChannelRun) caughtUpAt(g Group) (stage.Seconds, bool) {
	o := r.observe(g)
	recovered, found := r.recoveredAt(g)
	for _, s := range o.samples {
		if found && s.At >= recovered && slices.EqualFunc(s.Partitions, o.at(s.At-commitLag).Partitions, func(now, before position) bool { return now.Committed >= before.End }) {
			return s.At, true
		}
	}
	return 0, false
}

// nextEvictionBy is 0 unless the broker logged a loop before the mending. It allows a quarter more than the last period.
func (r ChannelRun) nextEvictionBy(g Group) stage.Seconds {
	evictions := r.listEvictions(g)
	for _, at := range slices.Backward(evictions) {
		if last := evictions[len(evictions)-1]; last-at > defaultSession { // else they are of one round
			return last + (last-at)*5/4
		}
	}
	return 0
}

// actNowUntil is the last moment at which the card was red, or a reply was red or mentioned somebody.
func actNowUntil(t *stage.Thread, end stage.Seconds) (until stage.Seconds) {
	for _, v := range slices.Backward(t.Cards) {
		if v.Urgency() == stage.ActNow {
			until = end
			break
		}
		end = v.At
	}
	for _, v := range t.Replies {
		if !v.Edit && (v.Mentions || v.Urgency() == stage.ActNow) {
			until = max(until, v.At)
		}
	}
	return until
}

func (c reading) scoreCalm() *stage.Bar {
	b := &stage.Bar{Demand: fmt.Sprintf("seconds of Act now after a thread's last group has caught up: %d", calmBar)}
	for _, t := range c.threadsAbout(c.faults...) {
		last, all := stage.Seconds(0), true
		for _, g := range c.Groups {
			if isAbout(t, g) {
				at, caughtUp := c.caughtUpAt(g)
				last, all = max(last, at, c.nextEvictionBy(g)-calmBar), all && caughtUp
			}
		}
		if all {
			b.Limit(int(max(actNowUntil(t, c.Until)-last, 0)), int(calmBar), t.Describe())
		}
	}
	return b
}
