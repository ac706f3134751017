package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Cluster is what became of the members of all groups in the evidence.
type Cluster struct {
	*facts.Facts
	Groups []*Group

	// losses are those of the window by coordinator, also of groups that only the watcher saw.
	losses map[int32][]diagnose.Loss
	// moments counts, by group, at how many separate moments it lost members.
	moments map[string]int
}

// Loss is a departure with its cause.
type Loss struct {
	Features
	Row    Row
	Reason Reason

	group *Group
	// previous and next are the same consumer's losses before and after this one, and repeated is the eviction that
	// this one repeats, which may be that of its partitions' former owner.
	previous, next, repeated *Loss
}

// Judge names the cause of each departure. It does so even for groups that nobody asked about, because a broker counts
// requests for all its groups together.
func Judge(f *facts.Facts) *Cluster {
	c := &Cluster{Facts: f}
	for i := range f.Evidence.Groups {
		c.Groups = append(c.Groups, newGroup(c, &f.Evidence.Groups[i]))
	}
	c.listLosses()

	for _, g := range c.Groups {
		g.StateLoss = g.findStateLoss()
		if len(g.all) > 0 {
			g.measure()
			g.judge()
		}

		g.findPattern()
		g.reviseStored()
	}

	return c
}

// History returns what became of a group's members, or nil if the group wasn't read.
func (c *Cluster) History(group *diagnose.Group) *Group {
	i := slices.IndexFunc(c.Groups, func(g *Group) bool { return g.ID == group.ID })
	if i < 0 {
		return nil
	}

	return c.Groups[i]
}

// measure asks each source about each departure.
func (g *Group) measure() {
	for _, l := range g.all {
		f := &l.Features

		g.readTimers(f)
		if f.isListed() {
			g.readWork(f)
			g.readRebalance(f)
			g.readHosts(f)
		}

		g.readCounters(f)
		g.readCoordinator(f)
		g.readProcess(f)
		g.readPod(f)
	}

	g.readRepeats()
	g.readLog()
	g.readStored()
}

// judge chooses each loss's row by its own features, and again after each feature that compares it with other losses.
func (g *Group) judge() {
	for _, l := range g.all {
		l.Alone = findRow(&l.Features)
	}
	g.decide()

	g.forgetLeftOvers()
	for _, read := range []func(){g.readRestarts, g.readSeries, g.readSilentDeploy, g.readCrashSites, g.readLateWork} {
		read()
		g.decide()
	}
}

func (g *Group) decide() {
	for _, l := range g.all {
		l.Row = chooseRow(&l.Features)
		l.Reason = findReason(&l.Features, l.Row.Cause)
	}
}

// Class is the cause that a card names. That is the trigger, unless its reason has a class of its own.
func (l *Loss) Class() diagnose.Class {
	if l.Row.Cause == diagnose.PollInterval && l.Static {
		return diagnose.PollIntervalStatic
	}

	return cmp.Or(l.Reason.Class, l.Row.Cause)
}

// Group returns the group that lost the member.
func (l *Loss) Group() *Group { return l.group }

// Is reports whether the loss has one of some classes.
func (l *Loss) Is(classes ...diagnose.Class) bool { return slices.Contains(classes, l.Class()) }

// Losses are some losses, mostly of one group.
type Losses []*Loss

func (losses Losses) keep(holds func(*Loss) bool) (kept Losses) {
	for _, l := range losses {
		if holds(l) {
			kept = append(kept, l)
		}
	}

	return kept
}

// Any reports whether something holds for one of the losses.
func (losses Losses) Any(holds func(*Loss) bool) bool { return slices.ContainsFunc(losses, holds) }

// All reports whether something holds for each of the losses.
func (losses Losses) All(holds func(*Loss) bool) bool {
	return !losses.Any(func(l *Loss) bool { return !holds(l) })
}

// Of returns the losses of one class.
func (losses Losses) Of(class diagnose.Class) Losses {
	return losses.keep(func(l *Loss) bool { return l.Is(class) })
}

// Last returns the last of some losses.
func (losses Losses) Last() *Loss { return losses[len(losses)-1] }

// OldestFirst returns the losses in the order of their drops.
func (losses Losses) OldestFirst() Losses {
	return slices.SortedStableFunc(slices.Values(losses), func(a, b *Loss) int { return a.Out.To.Compare(b.Out.To) })
}
