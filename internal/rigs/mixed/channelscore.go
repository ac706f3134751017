package mixed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// This file scores a channel. Precision is the share of threads whose card names a group after its fault began.
// Recall is the share of outages that get a card and a mention while they last. Detection counts from when a fault
// is due, at its eviction or the end of its stall timeout, so it is negative for a card that came sooner.

const (
	watcherBar, alertBar, resetBar stage.Seconds = 60, 180, 180
	mostMessages                                 = 4
	// editLag is how much later than a mention its card may be edited.
	editLag stage.Seconds = 15
)

// reading is one set-up's channel beside the truth.
type reading struct {
	ChannelRun
	threads []*stage.Thread
	// faults have taken, and are due by now.
	faults      []Group
	deeds       []deed
	private     []stage.Version
	postmortems []postmortem
}

// Score holds what a set-up's Slack showed against the lab's truth.
func (r ChannelRun) Score(name stage.SetupName) []*stage.Bar {
	c := reading{ChannelRun: r, threads: stage.SplitThreads(r.Channels[name]), deeds: r.Deeds[name], private: r.Private[name], postmortems: r.Postmortems[name]}
	for _, g := range r.Groups {
		if g.Sick && g.ScoredFrom <= r.Until && r.findDoubt(g) == "" {
			c.faults = append(c.faults, g)
		}
	}
	detection := alertBar
	if name.Watches() {
		detection = watcherBar
	}
	if r.Scenario == ChannelLoops {
		return slices.Concat(c.scoreLoops(), c.scoreOutages(), c.scoreNoise(), []*stage.Bar{c.scoreMessages(), c.scoreThreadsPerFault()})
	}
	if r.Scenario == ChannelBrokers {
		return append(c.scoreBrokers(), c.scoreDetection(detection), c.scoreReset(), c.scoreMessages())
	}
	bars := slices.Concat(c.scoreOutages(), c.scoreNoise(), []*stage.Bar{c.scoreDetection(detection), c.scoreReset(), c.scoreMessages(), c.scoreThreadsPerFault()})
	if r.hasResponder() {
		bars = append(bars, c.scoreResponder()...)
	}
	return bars
}

func (r ChannelRun) observe(g Group) observed {
	return observed{Group: g, form: findForm(g.Form), samples: r.Offsets[g.Name]}
}

func (r ChannelRun) endOfFault(g Group) stage.Seconds {
	if g.Lasts == 0 {
		return r.Until
	}
	return min(g.mendedAt(), r.Until)
}

// findDoubt says how the offsets contradict the plan, if they do.
func (r ChannelRun) findDoubt(g Group) string {
	o := r.observe(g)
	if g.Doubt != "" || len(o.samples) == 0 {
		return cmp.Or(g.Doubt, "the lab couldn't read its offsets")
	}
	if (g.Sick || len(o.form.proofs) > 0) && r.Scenario != ChannelBrokers {
		if err := keepsUp(o); err != nil {
			return err.Error()
		}
	}
	if e := r.listEvictions(g); g.Trigger != "" && r.Until >= g.mendedAt() && (len(e) == 0 || e[len(e)-1]-e[0] < shortPollLimit) {
		return fmt.Sprintf("no loop: the broker logged lost members at %v s", e)
	}
	from, to := o.at(g.FaultAt+leastPatience/2), o.at(r.endOfFault(g)-1)
	read := to.Partitions[0].Committed - from.Partitions[0].Committed
	if read == 1 && slices.ContainsFunc(g.Acts, func(a Act) bool { return a.Action == restartForOne }) {
		return ""
	}
	if g.Outage && to.At > from.At && read != 0 {
		return "partition 0 was read during the outage"
	}
	return ""
}

// recoveredAt is the first sample after the mending in which a commit has moved partition 0,
// which every outage stops.
func (r ChannelRun) recoveredAt(g Group) (stage.Seconds, bool) {
	o := r.observe(g)
	if g.Lasts == 0 || len(o.samples) == 0 {
		return 0, false
	}
	before := o.at(g.mendedAt() - 1).Partitions[0].Committed
	for _, s := range o.samples {
		if s.At >= g.mendedAt() && s.Partitions[0].Committed > before {
			return s.At, true
		}
	}
	return 0, false
}

func (c reading) threadsAbout(groups ...Group) []*stage.Thread {
	return slices.DeleteFunc(slices.Clone(c.threads), func(t *stage.Thread) bool { return !isAboutAny(t, groups) })
}

// firstCardAt wants a card that shows an outage as trouble while it lasts.
func (c reading) firstCardAt(g Group) (stage.Seconds, bool) {
	var times []stage.Seconds
	for _, t := range c.threads {
		for _, v := range t.Cards {
			if namesFault(v, g) && (!g.Outage || v.ShowsTrouble() && v.At <= c.endOfFault(g)) {
				times = append(times, v.At)
			}
		}
	}
	if len(times) == 0 {
		return 0, false
	}
	return slices.Min(times), true
}

func (c reading) scoreOutages() []*stage.Bar {
	card, mention := &stage.Bar{Demand: "recall: an outage gets a card"}, &stage.Bar{Demand: "recall: an outage gets a mention"}
	green := &stage.Bar{Demand: "seconds of an outage green, closed or unnamed after its first card: 0"}
	for _, g := range c.faults {
		if !g.Outage {
			continue
		}
		first, found := c.firstCardAt(g)
		threads := c.threadsAbout(g)
		card.Judge(found, g.label())
		mention.Judge(c.isMentioned(g), g.label())
		if found {
			green.Limit(countHiddenSeconds(threads, g, first, c.endOfFault(g)), 0, g.label())
		}
	}
	return []*stage.Bar{card, mention, green}
}

func (c reading) isMentioned(g Group) bool {
	return slices.ContainsFunc(c.threadsAbout(g), func(t *stage.Thread) bool {
		mentions, _ := t.ListPosts()
		return slices.ContainsFunc(mentions, func(v stage.Version) bool { return v.At >= g.FaultAt && v.At <= c.endOfFault(g) })
	})
}

func countHiddenSeconds(threads []*stage.Thread, g Group, from, to stage.Seconds) (hidden int) {
	for at := from; at < to; at++ {
		if !slices.ContainsFunc(threads, func(t *stage.Thread) bool {
			v, posted := t.CardAt(at)
			return posted && v.ShowsTrouble() && namesGroup(v, g)
		}) {
			hidden++
		}
	}
	return hidden
}

func (c reading) scoreNoise() []*stage.Bar {
	precision := &stage.Bar{Demand: "precision: 90 % of threads are about a fault", Tolerated: 10}
	deserved := &stage.Bar{Demand: "a mention is for a fault"}
	groups := c.listTroubles()
	for _, t := range c.threads {
		precision.Judge(isAboutAny(t, groups), t.Describe())
		mentions, _ := t.ListPosts()
		for _, m := range mentions {
			before, _ := t.CardAt(m.At)
			after, _ := t.CardAt(m.At + editLag)
			deserved.Judge(slices.ContainsFunc(groups, func(g Group) bool { return namesFault(m, g) || namesFault(before, g) || namesFault(after, g) }),
				fmt.Sprintf("at %d s in the %s", m.At, t.Describe()))
		}
	}
	return []*stage.Bar{precision, deserved}
}

func (c reading) scoreDetection(most stage.Seconds) *stage.Bar {
	b := &stage.Bar{Demand: fmt.Sprintf("detection: seconds from the eviction or the end of patience to a card: %d", most)}
	for _, g := range c.faults {
		if first, found := c.firstCardAt(g); found {
			b.Limit(int(first-g.ScoredFrom), int(most), g.label())
		} else {
			b.Judge(false, g.label()+": no card")
		}
	}
	return b
}

func (c reading) scoreReset() *stage.Bar {
	b := &stage.Bar{Demand: fmt.Sprintf("reset: seconds from a thread's last recovery to green: %d", resetBar)}
	for _, t := range c.threadsAbout(c.faults...) {
		last, all := stage.Seconds(0), true
		for _, g := range c.Groups {
			if isAbout(t, g) {
				at, recovered := c.recoveredAt(g)
				last, all = max(last, at), all && recovered
			}
		}
		if all {
			b.LimitReset(t, last, resetBar)
		}
	}
	return b
}

// scoreMessages leaves out the threads of answered faults, where steps get replies.
func (c reading) scoreMessages() *stage.Bar {
	b := &stage.Bar{Demand: fmt.Sprintf("messages in a thread, mentions aside: %d", mostMessages)}
	for _, t := range c.threads {
		if !slices.ContainsFunc(c.listTroubles(), func(g Group) bool { return g.isAnswered() && isAbout(t, g) }) {
			_, others := t.ListPosts()
			b.Limit(len(others), mostMessages, t.Describe())
		}
	}
	return b
}

func (c reading) scoreThreadsPerFault() *stage.Bar {
	b := &stage.Bar{Demand: "threads about one fault: 1"}
	origin := func(g Group) string { return cmp.Or(g.Origin, g.label()) }
	for i, g := range c.faults {
		if slices.ContainsFunc(c.faults[:i], func(other Group) bool { return origin(other) == origin(g) }) {
			continue
		}
		hit := slices.DeleteFunc(slices.Clone(c.faults), func(other Group) bool { return origin(other) != origin(g) })
		if n := len(c.threadsAbout(hit...)); n > 0 {
			b.Limit(n, 1, origin(g))
		}
	}
	return b
}

func (g Group) label() string { return fmt.Sprintf("%s (%s, %s)", g.Name, g.Form, g.Library) }
