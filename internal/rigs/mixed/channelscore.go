package mixed

import (
	"cmp"
	"fmt"
	"slices"
)

// This file scores a channel. Precision is the share of threads whose card names a group after its fault began.
// Recall is the share of outages that get a card and a mention while they last. Detection counts from when a fault
// is due, at its eviction or the end of its stall timeout, so it is negative for a card that came sooner.

const (
	watcherBar, alertBar, resetBar Seconds = 60, 180, 180
	mostMessages                           = 4
	// editLag is how much later than a mention its card may be edited.
	editLag Seconds = 15
)

// Bar is a demand on a channel, with the cases that it was held against.
type Bar struct {
	Demand string
	Cases  int
	Misses []string
	// Tolerated is the share of cases that may miss, in percent.
	Tolerated int
	// values are the seconds or counts of the cases that have one.
	values []int
}

// Met is also true without cases.
func (b *Bar) Met() bool { return 100*len(b.Misses) <= b.Tolerated*b.Cases }

func (b *Bar) judge(met bool, miss string) {
	b.Cases++
	if !met {
		b.Misses = append(b.Misses, miss)
	}
}

func (b *Bar) limit(value, most int, subject string) {
	b.values = append(b.values, value)
	b.judge(value <= most, fmt.Sprintf("%s: %d", subject, value))
}

// reading is one set-up's channel beside the truth.
type reading struct {
	ChannelRun
	threads []*thread
	// faults have taken, and are due by now.
	faults      []Group
	deeds       []deed
	private     []version
	postmortems []postmortem
}

// Score holds what a set-up's Slack showed against the lab's truth.
func (r ChannelRun) Score(name SetupName) []*Bar {
	c := reading{ChannelRun: r, threads: splitThreads(r.Channels[name]), deeds: r.Deeds[name], private: r.Private[name], postmortems: r.Postmortems[name]}
	for _, g := range r.Groups {
		if g.Sick && g.ScoredFrom <= r.Until && r.findDoubt(g) == "" {
			c.faults = append(c.faults, g)
		}
	}
	detection := alertBar
	if name.watches() {
		detection = watcherBar
	}
	if r.Scenario == ChannelLoops {
		return slices.Concat(c.scoreLoops(), c.scoreOutages(), c.scoreNoise(), []*Bar{c.scoreMessages(), c.scoreThreadsPerFault()})
	}
	if r.Scenario == ChannelBrokers {
		return append(c.scoreBrokers(), c.scoreDetection(detection), c.scoreReset(), c.scoreMessages())
	}
	bars := slices.Concat(c.scoreOutages(), c.scoreNoise(), []*Bar{c.scoreDetection(detection), c.scoreReset(), c.scoreMessages(), c.scoreThreadsPerFault()})
	if r.hasResponder() {
		bars = append(bars, c.scoreResponder()...)
	}
	return bars
}

func (r ChannelRun) observe(g Group) observed {
	return observed{Group: g, form: findForm(g.Form), samples: r.Offsets[g.Name]}
}

func (r ChannelRun) endOfFault(g Group) Seconds {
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
func (r ChannelRun) recoveredAt(g Group) (Seconds, bool) {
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

func (c reading) threadsAbout(groups ...Group) []*thread {
	return slices.DeleteFunc(slices.Clone(c.threads), func(t *thread) bool { return !slices.ContainsFunc(groups, t.isAbout) })
}

// firstCardAt wants a card that shows an outage as trouble while it lasts.
func (c reading) firstCardAt(g Group) (Seconds, bool) {
	var times []Seconds
	for _, t := range c.threads {
		for _, v := range t.cards {
			if v.namesFault(g) && (!g.Outage || v.showsTrouble() && v.At <= c.endOfFault(g)) {
				times = append(times, v.At)
			}
		}
	}
	if len(times) == 0 {
		return 0, false
	}
	return slices.Min(times), true
}

func (c reading) scoreOutages() []*Bar {
	card, mention := &Bar{Demand: "recall: an outage gets a card"}, &Bar{Demand: "recall: an outage gets a mention"}
	green := &Bar{Demand: "seconds of an outage green, closed or unnamed after its first card: 0"}
	for _, g := range c.faults {
		if !g.Outage {
			continue
		}
		first, found := c.firstCardAt(g)
		threads := c.threadsAbout(g)
		card.judge(found, g.label())
		mention.judge(c.isMentioned(g), g.label())
		if found {
			green.limit(countHiddenSeconds(threads, g, first, c.endOfFault(g)), 0, g.label())
		}
	}
	return []*Bar{card, mention, green}
}

func (c reading) isMentioned(g Group) bool {
	return slices.ContainsFunc(c.threadsAbout(g), func(t *thread) bool {
		mentions, _ := t.listPosts()
		return slices.ContainsFunc(mentions, func(v version) bool { return v.At >= g.FaultAt && v.At <= c.endOfFault(g) })
	})
}

func countHiddenSeconds(threads []*thread, g Group, from, to Seconds) (hidden int) {
	for at := from; at < to; at++ {
		if !slices.ContainsFunc(threads, func(t *thread) bool {
			v, posted := t.cardAt(at)
			return posted && v.showsTrouble() && v.names(g)
		}) {
			hidden++
		}
	}
	return hidden
}

func (c reading) scoreNoise() []*Bar {
	precision := &Bar{Demand: "precision: 90 % of threads are about a fault", Tolerated: 10}
	deserved := &Bar{Demand: "a mention is for a fault"}
	groups := c.listTroubles()
	for _, t := range c.threads {
		precision.judge(slices.ContainsFunc(groups, t.isAbout), t.describe())
		mentions, _ := t.listPosts()
		for _, m := range mentions {
			before, _ := t.cardAt(m.At)
			after, _ := t.cardAt(m.At + editLag)
			deserved.judge(slices.ContainsFunc(groups, func(g Group) bool { return m.namesFault(g) || before.namesFault(g) || after.namesFault(g) }),
				fmt.Sprintf("at %d s in the %s", m.At, t.describe()))
		}
	}
	return []*Bar{precision, deserved}
}

func (c reading) scoreDetection(most Seconds) *Bar {
	b := &Bar{Demand: fmt.Sprintf("detection: seconds from the eviction or the end of patience to a card: %d", most)}
	for _, g := range c.faults {
		if first, found := c.firstCardAt(g); found {
			b.limit(int(first-g.ScoredFrom), int(most), g.label())
		} else {
			b.judge(false, g.label()+": no card")
		}
	}
	return b
}

func (c reading) scoreReset() *Bar {
	b := &Bar{Demand: fmt.Sprintf("reset: seconds from a thread's last recovery to green: %d", resetBar)}
	for _, t := range c.threadsAbout(c.faults...) {
		last, all := Seconds(0), true
		for _, g := range c.Groups {
			if t.isAbout(g) {
				at, recovered := c.recoveredAt(g)
				last, all = max(last, at), all && recovered
			}
		}
		if all {
			b.limitReset(t, last, resetBar)
		}
	}
	return b
}

func (b *Bar) limitReset(t *thread, recovered, most Seconds) {
	if since, green := t.greenSince(); green {
		b.limit(int(max(since-recovered, 0)), int(most), t.describe())
	} else {
		b.judge(false, fmt.Sprintf("%s: recovered at %d s, and not green at the end", t.describe(), recovered))
	}
}

// scoreMessages leaves out the threads of answered faults, where steps get replies.
func (c reading) scoreMessages() *Bar {
	b := &Bar{Demand: fmt.Sprintf("messages in a thread, mentions aside: %d", mostMessages)}
	for _, t := range c.threads {
		if !slices.ContainsFunc(c.listTroubles(), func(g Group) bool { return g.isAnswered() && t.isAbout(g) }) {
			_, others := t.listPosts()
			b.limit(len(others), mostMessages, t.describe())
		}
	}
	return b
}

func (c reading) scoreThreadsPerFault() *Bar {
	b := &Bar{Demand: "threads about one fault: 1"}
	origin := func(g Group) string { return cmp.Or(g.Origin, g.label()) }
	for i, g := range c.faults {
		if slices.ContainsFunc(c.faults[:i], func(other Group) bool { return origin(other) == origin(g) }) {
			continue
		}
		hit := slices.DeleteFunc(slices.Clone(c.faults), func(other Group) bool { return origin(other) != origin(g) })
		if n := len(c.threadsAbout(hit...)); n > 0 {
			b.limit(n, 1, origin(g))
		}
	}
	return b
}

func (g Group) label() string { return fmt.Sprintf("%s (%s, %s)", g.Name, g.Form, g.Library) }
